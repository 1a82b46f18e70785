"""The directories of this checkout."""
import pathlib

ROOT = pathlib.Path(__file__).resolve().parents[2]
TESTS = ROOT / "tests"
TESTBEDS = TESTS / "testbeds"
