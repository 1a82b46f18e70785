#!/usr/bin/env python3
"""A move that nobody clears does not promote an empty copy of Debian's Redis."""
from lab.harness import Suite, expect, main, wait_for
from lab.scenarios.redis import PATIENCE, promoted, redis_without_pacemakers_tools


def move_and_return(suite, cluster, redis):
    lab = cluster.lab
    with suite.step("a move that nobody clears does not give the role back to a copy that has restarted without its data"):
        first = promoted(cluster.wait("n1", promoted, PATIENCE, "redis promoted"))[0]
        target = next(name for name in lab.names if name != first)
        cluster.crm("n1", "resource", "move", "redis-clone", target)
        cluster.wait("n1", lambda v: promoted(v) == [target], PATIENCE, f"redis promoted on {target}")
        cluster.crm("n1", "-w", "node", "standby", target)
        primary = promoted(cluster.wait("n1", lambda v: set(promoted(v)) - {target}, PATIENCE, "another primary"))[0]
        expect(redis(primary, "set", "meanwhile", "written") == "OK", "the primary refused the write")
        # The copy is empty when it starts, and a primary waits so long before it sends its data.
        lab.exec(target, "rm", "-f", "/run/redis/dump.rdb", check=True)
        redis(primary, "config", "set", "repl-diskless-sync-delay", "3")
        cluster.crm("n1", "-w", "node", "online", target)
        expect((now := promoted(cluster.wait("n1", promoted, PATIENCE, "a primary"))) == [primary], f"{now} is promoted")
        wait_for(lambda: redis(target, "get", "meanwhile") == "written", PATIENCE, f"the value on {target}", every=0.2)


def forgotten_move(suite: Suite) -> None:
    redis_without_pacemakers_tools(suite, move_and_return)


if __name__ == "__main__":
    main("forgotten-move", forgotten_move)
