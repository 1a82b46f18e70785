#!/usr/bin/env python3
"""The attribute in which a PostgreSQL primary of release 0.5.0 names its linked pg_wal (tests/fixtures) keeps its meaning."""
import os

from lab.harness import Suite, expect, main
from lab.paths import TESTS
from lab.postgresql.installation import HOME, Installation
from lab.postgresql.pair import SMALL_WAL, Pair


def wal_link(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("a linked pg_wal", "PostgreSQL's own account needs root")
        return
    stored = (TESTS / "fixtures" / "f1406bde" / "postgresql" / "wal-link").read_text()
    wal = f"{HOME}/disk/wal"
    with Pair.up(Installation(segment=1, settings=SMALL_WAL), token=10000) as pair:
        pair.as_owner("n1", f"mkdir disk; mv {pair.data}/pg_wal {wal}; ln -s {wal} {pair.data}/pg_wal")
        pair.as_owner("n2", "mkdir disk")
        pair.begin()
        with suite.step("a primary with the same link has the same attribute"):
            said = pair.shell("n1", "attrd_updater --name db-wal-link --query")
            expect(f'value="{stored}"' in said, said)
        with suite.step("the first copy has its WAL at that place"):
            expect((place := pair.shell("n2", f"readlink -f {pair.data}/pg_wal").strip()) == wal, place)


if __name__ == "__main__":
    main("stored-wal-link", wal_link)
