"""The runner behind ./dev test: tiers of stages, their stamps, and the report."""
