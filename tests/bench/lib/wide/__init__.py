"""The parts of `./dev bench wide`."""
