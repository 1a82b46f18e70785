"""The parts of ./dev test and ./dev lint."""
