#!/usr/bin/env python3
"""PCMK_node_start_state on a member whose DC has the previous release."""
from lab.clusters.start_state import fenced_member
from lab.harness import main


def mixed(suite):
    fenced_member(suite, old=("n1", "n2"))


if __name__ == "__main__":
    main("mixed-start-state", mixed)
