#!/usr/bin/env python3
"""Debian's redis, galera and pgsql agents on remote nodes keep every acknowledged row, wherever they do under Pacemaker."""
from lab.harness import Suite, main
from services import Galera, Postgres, Redis
from trial import HOST, Layout, compare

# The connections are held by different members.
TWO = Layout(members=2, remotes=2, hosts=("r1", "r2"), bundle=False)
THREE = Layout(members=2, remotes=3, hosts=("r1", "r2", "r3"), bundle=False)


def redis(suite: Suite) -> None:
    compare(suite, "Redis on remote nodes", Redis(), THREE, HOST)


def galera(suite: Suite) -> None:
    compare(suite, "Galera on remote nodes", Galera(), THREE, HOST)


def pgsql(suite: Suite) -> None:
    compare(suite, "PostgreSQL on remote nodes", Postgres(), TWO, HOST)


if __name__ == "__main__":
    main("on-remote-nodes", redis, galera, pgsql)
