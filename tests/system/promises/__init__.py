"""The workloads of the table of promises, and their runner."""
