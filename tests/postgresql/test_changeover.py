#!/usr/bin/env python3
"""A running pair under Debian's pgsql or under PAF is changed over to ocf:systole:PostgreSQL, with no new copy and no lost row."""
import glob
import os
from collections.abc import Callable

from lab import packages
from lab.harness import FENCING, Suite, deadline, expect, main, wait_for
from lab.postgresql.installation import HOME, LOGS, Installation
from lab.postgresql.site import ADDRESS, PATIENCE, RESOURCES, Site
from lab.write_judge import longest_gap, lost
from lab.writer import Writer


class WithPaf(Installation):
    def layers(self) -> list[str]:
        return [*super().layers(), packages.unpacked("paf")]


DEBIAN = WithPaf()
BIN, DATA, ETC = DEBIAN.bin, DEBIAN.data, f"/etc/postgresql/{DEBIAN.version}/main"
PGSQL = (f"primitive old ocf:heartbeat:pgsql params pgctl={BIN}/pg_ctl psql={BIN}/psql pgdata={DATA} config={ETC}/postgresql.conf "
         f'socketdir=/run/postgresql tmpdir={HOME}/tmp logfile={LOGS}/old.log rep_mode=sync node_list="n1 n2" '
         f"master_ip={ADDRESS} repuser=replicator restore_command=false")
PAF = f'primitive old ocf:heartbeat:pgsqlms params bindir={BIN} pgdata={DATA} start_opts="-c config_file={ETC}/postgresql.conf"'
OPERATIONS = "op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted"
WITNESS = f"{DEBIAN.stored_data}/witness"  # A new copy or a rewind would replace it by the other node's.


def other(site: Site, node: str) -> str:
    return next(each for each in site.nodes if each != node)


def as_postgres(site: Site, node: str, script: str) -> None:
    site.lab.exec(node, "runuser", "-u", "postgres", "--", "sh", "-ec", script, check=True, timeout=PATIENCE)


def copy_by_hand(site: Site) -> None:
    for node in site.nodes:  # Both agents call the cluster's tools by this path.
        site.lab.exec(node, "sh", "-c", "ln -sf /usr/lib/systole/bin/* /usr/sbin/", check=True)
    control = f"{BIN}/pg_ctl -D {ETC} -l {LOGS}/old.log"
    as_postgres(site, "n1", f"{control} start")
    as_postgres(site, "n2", f"{BIN}/pg_basebackup --no-sync -c fast -h {site.lab.address('n1')} -U replicator -D {DATA}\n"
                            f"touch {DATA}/standby.signal")
    as_postgres(site, "n1", f"{control} stop")
    for node in site.nodes:
        as_postgres(site, node, f"echo {node} >{WITNESS}")


def start_old(site: Site, primitive: str) -> str:
    """Returns the primary, once the other node streams from it."""
    around = [line.replace("db-clone", "old-clone") for line in RESOURCES[2:]]
    site.cluster.load("n1", FENCING.format(nodes="n1 n2"), "op_defaults timeout=120s", f"{primitive} {OPERATIONS}",
                      "clone old-clone old meta promotable=true notify=true", *around)
    wait_for(lambda: site.query(ADDRESS, "select state from pg_stat_replication") == [["streaming"]], PATIENCE,
             "a replica under the old agent", 0.5, site.state)
    site.cluster.idle("n1")
    return site.primaries()[0]


def wait_for_more(site: Site, writer: Writer) -> None:
    count = len(writer.writes)
    wait_for(lambda: len(writer.writes) >= count + 10, PATIENCE, "more acknowledged rows", last=site.state)


def expect_rows(site: Site, writer: Writer) -> None:
    """Further rows are acknowledged, and both nodes have all."""
    wait_for_more(site, writer)
    writes = list(writer.writes)
    for node in site.nodes:
        wait_for(lambda: not lost(writes, site.store.rows(node) or ()), 30, f"every acknowledged row on {node}", 0.2, site.state)


def expect_same_copies(site: Site) -> None:
    for node in site.nodes:
        expect(site.run(node, "cat", WITNESS) == f"{node}\n", f"the data of {node} was copied or rewound")
        aside = glob.glob(site.lab.disk(node, f"{DEBIAN.stored_data}.kept-*"))
        expect(not aside, f"{node} has put data aside: {aside}")


def change_over(suite: Suite, name: str, primitive: str, prepare: Callable[[Site, str], None], tidy: str,
                behind: bool = False) -> None:
    """`prepare` configures a node for the old agent, and the script `tidy` undoes that. `behind`: the replica misses rows."""
    if os.geteuid() != 0:
        suite.skip(f"changeover from {name}", "PostgreSQL's own user needs root")
        return
    with Site.up(f"changeover-{os.getpid()}", 2, DEBIAN) as site, Writer(site.store, [ADDRESS], pause=0.05) as writer:
        with suite.step(f"a primary and a replica run under {name}"):
            copy_by_hand(site)
            for node in site.nodes:
                prepare(site, node)
            primary = start_old(site, primitive)
            expect_rows(site, writer)
        if behind:
            with suite.step("the replica stops, and the primary goes on alone"):
                site.cluster.crm("n1", "--wait", "resource", "ban", "old-clone", other(site, primary))
                wait_for_more(site, writer)
        with suite.step("the old resource is stopped and deleted while the client writes"):
            site.cluster.crm("n1", "--wait", "resource", "stop", "old-clone")
            site.cluster.crm("n1", "configure", "delete", "db-address", "old-clone", "old")
            for node in site.nodes:
                as_postgres(site, node, tidy)
        with suite.step("the new resource has every row, and both copies as they were"):
            site.configure()
            primary = site.wait_ready()  # Of two equal copies, either may be promoted.
            expect_rows(site, writer)
            expect_same_copies(site)
        with suite.step("a switchover then copies nothing either, and no action has failed"):
            successor, earlier = other(site, primary), len(writer.writes)
            site.lab.exec("n1", "crm_resource", "--move", "-r", "db-clone", "--promoted", "--node", successor, check=True)
            wait_for(lambda: site.ready_primary() == successor, PATIENCE, f"{successor} as the primary", 0.2, site.state)
            expect_rows(site, writer)
            deadline(longest_gap(writer.writes[earlier - 1:]), 60, "the client could not write for")
            expect_same_copies(site)
            expect(not site.cluster.view("n1").failures, site.state())


def from_pgsql(suite: Suite) -> None:
    change_over(suite, "pgsql", PGSQL, lambda *_: None, f"sed -i '\\|^include.*{HOME}/tmp/|d' {ETC}/postgresql.conf")


def from_paf(suite: Suite, behind: bool = False) -> None:
    def prepare(site: Site, node: str) -> None:
        source = f"host={ADDRESS} user=replicator application_name={node} passfile={HOME}/.pgpass"
        as_postgres(site, node, f"echo \"primary_conninfo = '{source}'\" >>{ETC}/postgresql.conf")
        for own in (ADDRESS, site.lab.address(node)):
            as_postgres(site, node, f"sed -i '1i host replication all {own}/32 reject' {ETC}/pg_hba.conf")

    change_over(suite, "PAF", PAF, prepare, f"sed -i /^primary_conninfo/d {ETC}/postgresql.conf", behind)


def from_paf_with_a_replica_behind(suite: Suite) -> None:
    from_paf(suite, behind=True)


if __name__ == "__main__":
    main("changeover", from_pgsql, from_paf, from_paf_with_a_replica_behind)
