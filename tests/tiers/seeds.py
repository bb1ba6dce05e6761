"""Gives the random tests other seeds than their fixed ones."""

import os

# The Python tests read these. test_inputs.py checks that none is missing.
VARIABLES = [f"GUCCHO_{name}_SEED" for name in ("TEST", "FULL", "SOAK", "MOVES", "HISTORIES", "DISASTERS", "MONEY", "PIPELINES")]
SEEDS_OF_A_RUN = 1000  # no run of a simulator plays more, so two numbers share no seed


def choose(number: int) -> None:
    os.environ.update(dict.fromkeys(VARIABLES, str(number)), GUCCHO_SEED_OFFSET=str(number * SEEDS_OF_A_RUN))
