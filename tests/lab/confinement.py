"""Wrappers that treat a program's descriptors as SELinux does when the program enters a confined domain."""
import pathlib

_CONFINE = pathlib.Path(__file__).resolve().parents[1] / "inputs" / "confine"


def confined(program: str) -> str:
    """The text of a script that runs `program` with /dev/null in place of each socket and each file in memory."""
    first, rest = _CONFINE.read_text(encoding="utf-8").split("\n", 1)
    return f'{first}\nset -- {program} "$@"\n{rest}'


def silenced(program: str) -> str:
    """The same under a policy that does not let the program write to a pipe either."""
    return f'#!/bin/sh\nexec {program} "$@" >/dev/null 2>&1\n'
