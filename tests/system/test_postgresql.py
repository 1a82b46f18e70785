#!/usr/bin/env python3
"""PostgreSQL on two nodes, with only the address configured: the first copy, a failover, a return, and a restore."""
import os
import pathlib

from lab import write_judge as judge
from lab.examination import EXAMINE, expect_no_finding
from lab.harness import Suite, expect, main, wait_for
from lab.leases import writers_held
from lab.postgresql import archiving
from lab.postgresql.faults import is_keeper
from lab.postgresql.site import PATIENCE, Site


def failover_and_return(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("PostgreSQL", "it runs as a user of its own: run as root")
        return
    with Site.up(f"postgresql-{os.getpid()}", 2, token=1000) as site, site.writer() as clients:
        suite.lab = site.lab

        def await_writes(node: str) -> None:
            count = len(clients.writes)
            wait_for(lambda: any(write.node == node and write.through_address for write in clients.writes[count:]), PATIENCE,
                     f"a write to {node} through the address", last=site.state)

        def keepers() -> dict[int, list[str]]:
            return {pid: words for pid, words in site.processes("n1").items() if is_keeper(words)}

        with suite.step("the node with the database is promoted, and the empty one gets its copy"):
            site.configure()
            expect(site.wait_ready() == "n1", "n2 is the primary")
            await_writes("n1")
        with suite.step("the examination of standbys finds nothing"):
            site.cluster.idle("n1")
            expect_no_finding(site.lab.exec("n1", *EXAMINE.split()), "db-address")
        with suite.step("other users cannot read the agent's log"):
            for node in site.lab.names:
                mode = site.lab.exec(node, "stat", "-c", "%a", f"{site.installation.data}.log", check=True).stdout
                expect(mode == "640\n", mode)
        with suite.step("an unlogged table outlasts a restart of the resource"):
            expect(site.query("n1", "create unlogged table sessions as select 1") == [], "it cannot be made")
            site.cluster.crm("n1", "-w", "resource", "restart", "db-clone")
            expect(site.wait_ready() == "n1" and site.query("n1", "table sessions") == [["1"]], site.state())
        with suite.step("a changed parameter takes effect, and restarts no server"):
            before = site.postmasters()
            site.cluster.crm("n1", "-w", "resource", "param", "db", "set", "wal_limit", "3GB")
            wait_for(lambda: site.query("n1", "show max_slot_wal_keep_size") == [["3GB"]], PATIENCE, "the limit", last=site.state)
            expect(site.wait_ready() == "n1" and site.postmasters() == before, site.state())
            await_writes("n1")
        with suite.step("the primary loses power, and the replica takes writes"):
            site.power_off("n1")
            await_writes("n2")
        with suite.step("the old primary streams again without a command, and both nodes have every acknowledged row"):
            site.power_on("n1")
            expect(site.wait_ready() == "n2", "n1 is the primary again")
            clients.close()

            def violations() -> list[judge.Violation]:
                rows = {node: site.store.rows(node) or set() for node in site.nodes}
                return judge.missing_rows(clients.writes, rows) + judge.two_writers(clients.writes)
            wait_for(lambda: not violations(), PATIENCE, "all rows on both nodes", 0.1, lambda: str(violations()))
            root = f"/proc/{site.lab.pid('n1')}/root"
            keeper, (agent, _) = min(keepers().items())
            environment = pathlib.Path(f"{root}/proc/{keeper}/environ").read_text().rstrip("\0").split("\0")
        with suite.step("a stop ends a server that has been started, but is still reading its configuration"):
            def servers() -> dict[int, list[str]]:
                return {pid: words for pid, words in site.processes("n2").items()
                        if words[0].endswith("/postgres") and "-C" not in words}
            config = f"/etc/postgresql/{site.installation.version}/main/postgresql.conf"
            site.cluster.crm("n1", "-w", "resource", "demote", "db-clone")
            site.lab.exec("n2", "sh", "-ec", f"mkfifo {config}.slow; echo \"include '{config}.slow'\" >>{config}", check=True)
            site.cluster.crm("n1", "configure", "location", "db-on-n1", "db-clone", "inf:", "n1")
            site.cluster.crm("n1", "resource", "promote", "db-clone")
            wait_for(servers, PATIENCE, "the start as a replica")
            site.cluster.crm("n1", "-w", "resource", "stop", "db-clone")
            expect(not servers(), f"after the stop: {servers()}")
        with suite.step("if an action is killed before a stop could find its keeper, the keeper ends by itself"):
            with writers_held(f"{root}/run/resource-agents/PostgreSQL-db/keeper") as is_waiting:
                action = site.lab.spawn("n1", "env", *environment, agent, "start")
                wait_for(lambda: is_waiting() or action.poll() is not None, PATIENCE, "the keeper at its lock")
                expect(action.poll() is None, f"the start exited with {action.returncode}")
                site.lab.end_of(action)
                wait_for(lambda: [agent, "start"] not in site.processes("n1").values(), PATIENCE, "the action's end")
                expect(keepers(), "the keeper was killed with its action")
            wait_for(lambda: not keepers(), PATIENCE, "the keeper's end")


def interrupted_promotion(suite: Suite) -> None:
    if os.geteuid() != 0:
        suite.skip("PostgreSQL's archive", "it runs as a user of its own: run as root")
        return
    with archiving.up() as pair:
        suite.lab = pair.lab
        pair.begin_with_trap()
        with suite.step("a node loses power during its promotion, and a restore of an earlier backup has every later row"):
            skipped = pair.halt_promotion("n2")
            pair.site.power_off("n2")
            pair.take_over("n1", skipped)
            pair.expect_complete_alone("n1")


if __name__ == "__main__":
    main("postgresql", failover_and_return, interrupted_promotion)
