#!/usr/bin/env python3
"""Types the commands of the tutorials on MariaDB's replicas, Galera and Redis into three nodes, while a client writes."""
import os
import time

from lab.clusters import recipes
from lab.clusters.recipes import CONFIGURE, GALERA, MARIADB, PATIENCE, PREPARE, REDIS, Site
from lab.examination import EXAMINE, expect_no_finding
from lab.harness import Suite, expect, main, switched_off, wait_for
from lab.write_judge import longest_gap, lost
from lab.writer import Writer

ROWS = 10
IN_FLIGHT = 1  # Redis may lose what it has acknowledged in so many seconds before a crash.
FALSE_ALARMS = {"not-ready", "file-differs", "no-takeover", "replication", "empties-replicas"}


def more_rows(site: Site, writer: Writer) -> None:
    now = time.monotonic()
    wait_for(lambda: len(writer.since(now)) >= ROWS, PATIENCE, f"{ROWS} more acknowledged rows", every=0.5,
             last=lambda: site.cluster.text(site.members()[0]))


def expect_rows(site: Site, writer: Writer, crashes: tuple[float, ...] = ()) -> None:
    """All three servers have every acknowledged row, except those from just before a crash of Redis."""
    site.wait_replicating()
    more_rows(site, writer)
    writes = [write for write in list(writer.writes)
              if not any(crash - IN_FLIGHT < write.sent < crash for crash in crashes)]
    for node in site.lab.names:
        def missing() -> int:
            return len(lost(writes, site.store.rows(site.lab.address(node)) or ()))
        wait_for(lambda: not missing(), 30, f"every acknowledged row on {node}", every=1, last=lambda: f"it lacks {missing()}")
    print(f"     {len(writer.writes)} rows; the longest outage so far was {longest_gap(writer.writes):.1f} s", flush=True)


def last_power_off(site: Site) -> float:
    """By time.monotonic()."""
    return max(event["time"] for event in site.lab.events() if event["what"] == "off") - time.time() + time.monotonic()


def expect_health(site: Site) -> None:
    found = [each for each in site.findings() if each["grade"] == "wrong" or each["kind"] in FALSE_ALARMS]
    expect(not found, found)
    expect_no_finding(site.lab.exec("n1", *EXAMINE.split()), f"{site.recipe.clone}-address")


def expect_failover(site: Site, old: str) -> None:
    expect(switched_off(site.lab) == [old], switched_off(site.lab))
    expect(site.primary() != old, f"the address is on {old} again")


def switch_over(suite: Suite, site: Site, writer: Writer) -> None:
    with suite.step(f"{site.recipe.page}: the page has built three copies, and health has no objection"):
        expect_rows(site, writer)
        expect_health(site)
    with suite.step("a switchover loses no row"):
        old = site.primary()
        site.follow("Switch over")
        expect_rows(site, writer)
        expect(site.primary() != old, f"the address is still on {old}")
        expect_health(site)


def mariadb(suite: Suite) -> None:
    with recipes.running(MARIADB, suite) as site, site.writer() as writer:
        switch_over(suite, site, writer)
        with suite.step("the loss of the primary costs no row, and it returns as the page says"):
            old = site.primary()
            site.follow("Lose the primary")

            def has_diverged() -> bool:
                return "(1236)" in site.cluster.text(site.primary())
            wait_for(lambda: site.store.copies(MARIADB.address) == 3 or has_diverged(), PATIENCE, f"the return of {old}", every=2)
            if has_diverged():
                print(f"     {old} has logged a transaction that no replica has", flush=True)
                site.follow("Give a replica a new copy", names=[site.primary(), old, *set(site.replicas()) - {old}])
            expect_rows(site, writer)
            expect_health(site)
        with suite.step("a replica gets a new copy"):
            site.follow("Give a replica a new copy")
            expect_rows(site, writer)
            expect_health(site)
            expect_failover(site, old)


def galera(suite: Suite) -> None:
    with recipes.running(GALERA, suite) as site, site.writer() as writer:
        switch_over(suite, site, writer)
        with suite.step("the loss of the server with the address costs no row, and it returns by itself"):
            old = site.primary()
            site.follow("Lose a server")
            expect_rows(site, writer)
            expect_health(site)
            expect_failover(site, old)


def redis(suite: Suite) -> None:
    with recipes.running(REDIS, suite) as site, site.writer() as writer:
        switch_over(suite, site, writer)
        with suite.step("the loss of the primary costs only its last writes, and it returns by itself"):
            old = site.primary()
            site.follow("Lose the primary")
            expect_rows(site, writer, (last_power_off(site),))
            expect_health(site)
            expect_failover(site, old)


def crash(site: Site, node: str) -> float:
    site.lab.exec(node, "sh", "-c", "kill -KILL $(pidof redis-server)", check=True)  # The node has its own process ids.
    return time.monotonic()


def redis_crashes(suite: Suite) -> None:
    with recipes.running(REDIS, suite) as site, site.writer() as writer:
        with suite.step("a replica takes over from a primary that has crashed with old data on its disk"):
            first = site.primary()
            site.ask(first, "config set appendonly no")
            more_rows(site, writer)
            crashes = [crash(site, first)]
            more_rows(site, writer)
            expect(site.primary() != first, "it was restarted in place")
        with suite.step("Redis returns by itself, and with its rows, after it has crashed on the other nodes too"):
            for _ in range(2):
                crashes.append(crash(site, site.primary()))
                more_rows(site, writer)
            expect_rows(site, writer, tuple(crashes))
            expect(not switched_off(site.lab), switched_off(site.lab))


def wait_for_broken(site: Site, *nodes: str) -> None:
    """Until health fails for exactly these replicas."""
    def named() -> list[str]:
        texts = [each["text"] for each in site.findings() if (each["kind"], each["grade"]) == ("replication", "wrong")]
        return [node for node in site.lab.names if any(f"on {node} does not replicate" in text for text in texts)]
    wait_for(lambda: named() == sorted(nodes), 90, f"findings on the replicas {nodes}", every=3, last=site.findings)


def expect_refused(site: Site, *commands: str) -> None:
    primary = site.primary()
    for command in commands:
        before = site.cluster.crm(primary, "configure", "show").stdout
        done = site.lab.exec(primary, *command.split())
        expect(done.returncode != 0 and "--may-lose-data" in done.stderr,
               f"{command} exited with {done.returncode}:\n{done.stdout}{done.stderr}")
        expect(site.cluster.crm(primary, "configure", "show").stdout == before, f"{command} has changed the configuration")


def repaired(suite: Suite, site: Site, writer: Writer, nodes: list[str], statement: str) -> None:
    with suite.step("after the repair, health passes and no row is lost"):
        for node in nodes:
            site.ask(node, statement)
        expect_rows(site, writer)
        wait_for(lambda: all(each["kind"] != "replication" for each in site.findings()), 30, "the end of the findings", every=2,
                 last=site.findings)
        expect_health(site)


def mariadb_stops_replicating(suite: Suite) -> None:
    with recipes.running(MARIADB, suite) as site, site.writer() as writer:
        primary, replicas = site.primary(), site.replicas()
        with suite.step("health names the replica that has stopped, and writes go on"):
            site.ask(replicas[0], "stop slave")
            wait_for_broken(site, replicas[0])
            more_rows(site, writer)
        with suite.step("when both have stopped, commits wait, and a standby of the primary is refused"):
            site.ask(replicas[1], "stop slave")
            stopped = time.monotonic()
            wait_for_broken(site, *replicas)
            expect_refused(site, f"crm node standby {primary}", f"crm resource ban db {primary}")
            expect(not writer.since(stopped), "a row that no replica has was acknowledged")
        repaired(suite, site, writer, replicas, "start slave")


def redis_stops_replicating(suite: Suite) -> None:
    with recipes.running(REDIS, suite) as site, site.writer() as writer:
        primary, replicas = site.primary(), site.replicas()
        with suite.step("health names the replicas whose link is down"):
            site.ask(primary, "acl setuser default -psync -sync\nclient kill type replica")
            wait_for_broken(site, *replicas)
            expect(all("master_link_status:down" in site.ask(node, "info replication") for node in replicas), "a link is up")
        with suite.step("no planned change promotes one of them"):
            expect_refused(site, f"crm resource move cache {replicas[0]}", f"crm resource move cache-address {replicas[1]}",
                           f"crm_resource --move -r cache --promoted -N {replicas[0]}", f"crm node standby {primary}",
                           f"crm_resource --move -r cache-address -N {replicas[0]}", f"crm resource ban cache {primary}")
        repaired(suite, site, writer, [primary], "acl setuser default +psync +sync")


def mariadb_without_a_position(suite: Suite) -> None:
    with recipes.empty(MARIADB, suite) as site, suite.step("health quotes the agent when a new database gets no primary"):
        site.follow(PREPARE, edit=lambda text: text.replace("set global gtid_slave_pos = '0-1-1';", ""))
        site.follow(CONFIGURE)
        wait_for(lambda: any(each["kind"] == "no-primary" and "the agent says: Unable to read GTID" in each["text"]
                             for each in site.findings()), PATIENCE, "the agent's reason", every=3, last=site.findings)


def needs_root(suite: Suite) -> None:
    suite.skip("recipes", "the agents change their user, which needs root")


if __name__ == "__main__":
    main("recipes", *([mariadb, galera, redis, redis_crashes, mariadb_stops_replicating, redis_stops_replicating,
                       mariadb_without_a_position] if os.geteuid() == 0 else [needs_root]))
