"""Valkey 9.1 as a peer."""
