"""Lets a script that is run directly import the package `lab`, and after it whatever else is in tests/.

Python searches only the script's own directory, so each directory of scripts has a link to this file. The first import of `lab`
runs it, and gets the package in its place.
"""
import importlib
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
del sys.modules["lab"]
importlib.import_module("lab")
