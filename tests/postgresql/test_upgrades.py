#!/usr/bin/env python3
"""Major upgrades of PostgreSQL, a second instance on the same hosts, and upgrades of the agent itself."""
import os

from lab import previous_release
from lab.harness import expect, main
from lab.postgresql.faults import Fault
from lab.postgresql.installation import HOME, Installation
from lab.postgresql.old_agent import install_agent
from lab.postgresql.pair import SMALL_WAL, Pair


class TwoVersions(Installation):
    def layers(self):
        return [*super().layers(), *Installation(version=17).layers()]


def second_instance(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL)) as pair:
        site, version = pair.site, pair.site.installation.version
        pair.begin()

        def others():
            return [pair.ask_outsider(node, 5433, "select pg_postmaster_start_time()") for node in site.nodes]

        with suite.step("the resource restarts and switches over beside a second instance, which it leaves alone"):
            for node in site.nodes:  # Its name comes first in the alphabet.
                pair.shell(node, f"pg_createcluster {version} another --locale C --port 5433 --start -- --no-sync")
            before = others()
            pair.shell("n1", "crm -w resource restart db-clone")
            pair.switch_over(pair.other(pair.wait_whole()))
            expect(others() == before, "the second instance was restarted")
            pair.wait_healthy()
        with suite.step("the agent still knows its own instance after a power loss of both nodes"):
            pair.faults.strike(Fault.BLACKOUT, "n1")()
            pair.wait_whole()
            pair.wait_healthy()


def major_upgrade(suite):
    with Pair.up(TwoVersions(version=15)) as pair:
        site, new = pair.site, f"{HOME}/17/main"
        pair.begin()
        pair.remake_table("n1")
        pair.switch_over("n2")
        with suite.step("the last primary is upgraded from 15 to 17 while the resource is stopped"):
            pair.wait_healthy()
            pair.shell("n2", f"""crm -w resource stop db-clone
                rm {pair.data}/standby.signal
                sed -i /^synchronous_standby_names/d {pair.data}/postgresql.auto.conf
                pg_upgradecluster -v 17 -m upgrade --no-start 15 main""")
        with suite.step("the other node gets the new version's configuration, and an empty data directory"):
            pair.shell("n1", f"install -d -o postgres -g postgres {HOME}/17")
            packed = pair.shell("n2", "tar -C /etc/postgresql -c 17 | base64")  # The lab has no ssh.
            pair.lab.exec("n1", "sh", "-ec", "base64 -d | tar -C /etc/postgresql -x", input=packed, check=True)
        with suite.step("the upgraded copy is chosen, and both nodes run 17 with every row"):
            pair.shell("n2", f"""crm resource param db set data_directory {new}
                crm node status-attr n2 set db-chosen true
                crm -w resource start db-clone""")
            pair.wait_whole("n2")
            for node in site.nodes:
                expect(pair.value(node, "show server_version_num").startswith("17"), pair.state())
            pair.wait_healthy()
        with suite.step("the old version is dropped, and a failover and a rewind work"):
            for node in site.nodes:
                pair.shell(node, "pg_dropcluster 15 main")
            site.run("n1", "sed", "-i", "/keeper.log/d", "/run/lab/mounts")
            pair.lose_diverged("n2")
            site.power_on("n2")
            pair.wait_whole("n1")
            pair.wait_healthy()


def mixed_agents(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL)) as pair:
        site = pair.site
        install_agent(pair, "n2", previous=True)
        pair.begin()
        for primary in ("n2", "n1"):
            with suite.step(f"with the previous release's agent on n2, {primary} takes over, drops its replica and readmits it"):
                pair.switch_over(primary)
                before = site.postmasters()
                reconnect = pair.faults.strike(Fault.PORT, primary)
                pair.write(primary)
                reconnect()
                pair.wait_whole(primary)
                expect(site.postmasters() == before, f"a server was restarted\n{pair.state()}")
                pair.wait_healthy()
        for primary in ("n1", "n2"):
            with suite.step(f"{primary} loses power as the primary, and is rewound"):
                successor = pair.lose_diverged(primary)
                site.power_on(primary)
                pair.wait_whole(successor)
                expect([name[-4:] for name in pair.kept(primary)] == ["-wal"], pair.state())
        with suite.step("both nodes lose power, and need no command"):
            pair.faults.strike(Fault.BLACKOUT, "n1")()
            pair.wait_whole()
            pair.wait_healthy()


def agent_of_the_older_release(suite):
    with Pair.up(Installation(segment=1, settings=SMALL_WAL)) as pair:
        with suite.step("health names the nodes where an agent of 0.3.0 still runs, and a standby of each ends it"):
            for node in pair.site.nodes:
                install_agent(pair, node, previous=True, release=previous_release.OLDER)
            pair.begin()
            for node in pair.site.nodes:
                install_agent(pair, node, previous=False)
            for node, named in (("n2", "on n1, n2 "), ("n1", "on n1 ")):
                pair.wait_finding("n1", "postgresql-old-agent", named)
                pair.shell("n1", f"crm --force --wait node standby {node}; crm --wait node online {node}")
            pair.wait_whole()
            pair.wait_healthy()


def without_root(suite):
    suite.skip("upgrades", "PostgreSQL's own account needs root")


if __name__ == "__main__":
    SCENARIOS = (second_instance, major_upgrade, mixed_agents, agent_of_the_older_release)
    main("postgresql-upgrades", *(SCENARIOS if os.geteuid() == 0 else (without_root,)))
