#!/usr/bin/env python3
"""Debian's redis, galera and pgsql agents in podman bundles keep every acknowledged row, wherever they do under Pacemaker."""
from lab.harness import Suite, main
from services import Galera, Postgres, Redis
from trial import CONTAINER, HOLDER, HOST, Layout, compare

# n3 has no replica, and holds the connection to r1. The client begins on r1, and is on a member after r1's loss.
THREE = Layout(members=3, remotes=1, hosts=("r1", "n1", "n2"), bundle=True)


def redis(suite: Suite) -> None:
    compare(suite, "Redis in a bundle", Redis(), THREE, HOLDER, HOST, CONTAINER, HOST)


def galera(suite: Suite) -> None:
    compare(suite, "Galera in a bundle", Galera(), THREE, HOLDER, HOST, CONTAINER, HOST)


def pgsql(suite: Suite) -> None:
    compare(suite, "PostgreSQL in a bundle", Postgres(), Layout(members=3, remotes=1, hosts=("n1", "n2"), bundle=True), HOST)


if __name__ == "__main__":
    main("in-bundles", redis, galera, pgsql)
