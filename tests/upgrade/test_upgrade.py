#!/usr/bin/env python3
"""A cluster under load is upgraded from the previous release and downgraded again, node by node, with failovers in between."""
import contextlib
import json
from typing import Iterator

from lab import previous_release
from lab.harness import FENCING, Cluster, Lab, Suite, expect, main, wait_for
from load import ADDRESS, INIT_SCRIPT, RESOURCES, Load

PATIENCE = 120
OLD = previous_release.PREVIOUS.version


class Site(Cluster):
    """A cluster that begins with the previous release, and what the test knows to be true of it."""

    def __init__(self, lab: Lab, load: Load) -> None:
        super().__init__(lab, every=0.2)
        self.traffic = load
        self.new = lab.exec("n1", "systoled", "--version", check=True).stdout.split()[1]
        self.releases = dict.fromkeys(lab.names, OLD)
        self.victims: list[str] = []

    def begin(self) -> None:
        for node in self.lab.names:
            self.lab.write(node, "/etc/init.d/store", INIT_SCRIPT, 0o755)
            previous_release.install(self.lab, node)
            self.lab.start(node)
        self.wait_online(*self.lab.names, seconds=PATIENCE)
        self.load("n1", FENCING.format(nodes=" ".join(self.lab.names)), *RESOURCES)
        self.settle()

    def fenced(self) -> list[str]:
        return [event["node"] for event in self.lab.events() if event["what"] == "power" and event["action"] != "on"]

    def await_load(self) -> None:
        load = self.traffic
        written, changed = len(load.writes), len(load.changed)
        wait_for(lambda: load.second_copies() or (len(load.writes) > written + 1 and len(load.changed) > changed), PATIENCE,
                 "a write to Redis and a change of the configuration", self.every)
        expect(not load.second_copies(), f"a second copy of Redis was started on {load.second_copies()}")

    def settle(self) -> None:
        self.wait_online(*self.lab.names, seconds=PATIENCE)
        self.traffic.spared = ""
        self.idle("n1", PATIENCE)
        self.await_load()
        expect(self.fenced() == self.victims, f"{self.fenced()} were fenced, and not {self.victims}")

    def health(self, node: str) -> list[tuple[str, str]]:
        findings = json.loads(self.crm(node, "cluster", "health", "--output-as=json", check=False).stdout)["findings"]
        return [(finding["grade"], finding["text"]) for finding in findings if finding["area"] == "release"]

    def replace(self, node: str, release: str) -> None:
        previous_release.install(self.lab, node, release == OLD)
        if release == self.new:
            self.expect_outdated_daemon(node)
        self.traffic.spared = node
        expect(self.lab.stop(node, PATIENCE) == 0, f"the daemon on {node} ended with an error")
        self.await_load()
        self.lab.start(node)
        self.releases[node] = release
        self.settle()

    def expect_outdated_daemon(self, node: str) -> None:
        wanted = f"daemon is still Systole {OLD}, but {self.new} is installed"
        for command in (["status"], ["cluster", "status"], ["cluster", "health"]):
            said = self.crm(node, *command, check=False).stdout
            expect(wanted in said, f"crm {' '.join(command)} does not name the old daemon:\n{said}")

    def expect_releases_named(self) -> None:
        present = sorted(set(self.releases.values()))
        members = "; ".join(f"{each} on {', '.join(n for n in self.lab.names if self.releases[n] == each)}" for each in present)
        mixed = len(present) > 1
        for node in (name for name in self.lab.names if self.releases[name] == self.new):
            text = self.text(node)
            expect(("MIXED-VERSION" in text) == mixed and (f"Releases: {members}\n" in text) == mixed, text)
            expect(f"Releases:  {members}\n" in (text := self.crm(node, "cluster", "status").stdout), text)
            wanted = ("note", f"the members run different releases: {members}") if mixed else ("ok", f"Systole {members}")
            expect(self.health(node) == [wanted], self.health(node))
            ring = json.loads(self.lab.exec(node, "systole", "ring", "--output-as=json", check=True).stdout)
            expect(int(ring["protocol"][0]["level"]) == (5 if mixed else 6), ring["protocol"])
            for name, release in self.releases.items():
                logged = self.lab.log(node).rpartition(f"Node {name} runs Systole ")[2]
                expect(logged.startswith(f"{release} "), f"the log of {node} lacks that of {name}")

    def expect_long_changes_shared(self) -> None:
        """Long messages have another form than short ones."""
        for writer in self.lab.names:
            value = writer * 4000
            self.lab.exec(writer, "crm_attribute", "--name", "long", "--update", value, check=True)
            for reader in self.lab.names:
                wait_for(lambda: value in self.lab.exec(reader, "crm_attribute", "--name", "long", "--query").stdout,
                         PATIENCE, f"the long value of {writer} on {reader}", self.every)

    def fail_over(self, victim: str, by_cut: bool) -> None:
        others = [name for name in self.lab.names if name != victim]
        self.crm(victim, "configure", "location", "here", "service", "inf:", victim)
        self.wait_running("address", victim, seconds=PATIENCE)
        self.crm(victim, "configure", "delete", "here")
        self.settle()
        self.traffic.spared = victim
        self.victims.append(victim)
        if by_cut:  # It goes on serving the client until it has noticed, or is fenced.
            for other in others:
                self.lab.cut(victim, other)
        else:
            self.lab.kill(victim)
        self.wait_running("address", *others, seconds=PATIENCE, asking=others[0])
        self.await_load()
        self.lab.heal()
        wait_for(lambda: self.lab.status()["machines"][victim]["on"], PATIENCE, f"the boot of {victim}", self.every)
        self.lab.start(victim)
        self.settle()

    def expect_nothing_lost(self) -> None:
        load = self.traffic
        load.close()
        print(f"     {len(load.writes)} writes and {len(load.changed)} changes were acknowledged", flush=True)
        expect(not load.second_copies(), f"a second copy of Redis was started on {load.second_copies()}")
        expect(not (lost := load.lost_writes()), f"Redis has lost the writes {lost}")
        for node in self.lab.names:
            expect(not (lost := load.lost_changes(node)), f"{node} has lost the changes {lost}")
            expect(not self.view(node).failures, self.text(node))


@contextlib.contextmanager
def old_cluster(suite: Suite, count: int, provider: str, judged: bool = True) -> Iterator[Site]:
    with suite.laboratory(count, token=3000, two_node=count == 2, provider=provider, start=False,
                          daemon=previous_release.DAEMON) as lab, Load(lab) as load:
        with suite.step(f"{count} nodes of {OLD} with the provider {provider} serve a client"):
            site = Site(lab, load)
            site.begin()
        yield site
        if judged:
            with suite.step("no acknowledged write or change is lost, and Redis never ran twice"):
                site.expect_nothing_lost()


def there_and_back(suite: Suite, count: int, provider: str) -> None:
    with old_cluster(suite, count, provider) as site:
        first, last = site.lab.names[0], site.lab.names[-1]
        for release in (site.new, OLD):
            for node in site.lab.names:
                with suite.step(f"{node} gets {release}"):
                    site.replace(node, release)
                    site.expect_releases_named()
                    site.expect_long_changes_shared()
                if node == last:
                    continue
                # Of two nodes that lose each other, the first one wins.
                with suite.step(f"{first} with {site.releases[first]} loses power, and the service fails over"):
                    site.fail_over(first, by_cut=False)
                with suite.step(f"{last} with {site.releases[last]} is cut off, and the service fails over"):
                    site.fail_over(last, by_cut=True)


def two_nodes_on_the_ring(suite: Suite) -> None:
    there_and_back(suite, 2, "ring")


def three_nodes_on_the_ring(suite: Suite) -> None:
    there_and_back(suite, 3, "ring")


def two_nodes_over_corosync(suite: Suite) -> None:
    there_and_back(suite, 2, "corosync")


def three_nodes_over_corosync(suite: Suite) -> None:
    there_and_back(suite, 3, "corosync")


def crash_after_installation(suite: Suite) -> None:
    with old_cluster(suite, 3, "ring") as site:
        lab, node = site.lab, site.wait_running("store")
        for release in (site.new, OLD):
            with suite.step(f"a daemon crashes and restarts as {release}: it keeps its service and its attributes"):
                lab.exec(node, "attrd_updater", "--name", "mark", "--update", release, check=True)
                redis = lab.exec(node, "cat", "/run/store.pid", check=True).stdout
                previous_release.install(lab, node, release == OLD)
                lab.kill_daemon(node)
                wait_for(lambda: not lab.status()["daemons"].get(node), PATIENCE, "the end of the daemon")
                lab.start(node)
                site.settle()
                expect(lab.exec(node, "cat", "/run/store.pid").stdout == redis, "Redis was restarted")
                expect(f'value="{release}"' in (said := lab.exec(node, "attrd_updater", "--name", "mark", "--query").stdout), said)


def causes_of_fencing(suite: Suite) -> None:
    with old_cluster(suite, 3, "ring") as site:
        def history(node: str) -> list[tuple[str, str]]:
            events = json.loads(site.crm(node, "fencing", "history", "--output-as=json").stdout)["events"]
            return [(event["origin"], event.get("cause", "")) for event in reversed(events)]

        def fence(asked: str) -> None:
            site.traffic.spared = "n3"
            site.victims.append("n3")
            site.lab.exec(asked, "stonith_admin", "--reboot", "n3", check=True)
            wait_for(lambda: site.lab.status()["machines"]["n3"]["on"], PATIENCE, "the boot of n3", site.every)
            site.lab.start("n3")
            site.settle()

        origins = [f"stonith_admin by root on {node}" for node in ("n1", "n2")]
        events = [(origin, "administrator") for origin in origins]
        with suite.step("a request has its cause in both releases, whichever was asked"):
            site.replace("n2", site.new)
            fence("n1")
            fence("n2")
            for node in ("n1", "n2"):
                expect(history(node) == events, history(node))
                expect("malformed" not in site.lab.log(node), site.lab.log(node))
        with suite.step(f"{OLD} opens the history and the availability record that this release has written"):
            site.replace("n2", OLD)
            expect(history("n2") == events, history("n2"))
            site.crm("n2", "availability")
            started = site.lab.log("n2")
            expect("empty fencing history" not in started and "damaged" not in started, started)


def the_judges_notice(suite: Suite) -> None:
    with old_cluster(suite, 2, "ring", judged=False) as site, suite.step("the judges notice lost data and a second copy"):
        load = site.traffic
        load.close()
        site.lab.exec("host", "redis-cli", "-h", ADDRESS, "srem", "orders", str(load.writes[0].number), check=True)
        expect(load.lost_writes() == [load.writes[0].number], load.lost_writes())
        site.lab.exec("n1", "crm_attribute", "--name", f"change-{load.changed[0]}", "--delete", check=True)
        expect(load.lost_changes("n1") == load.changed[:1], load.lost_changes("n1"))
        site.load("n1", "property stonith-enabled=false")
        site.lab.cut("n1", "n2")
        wait_for(load.second_copies, PATIENCE, "a second copy without fencing", site.every)


if __name__ == "__main__":
    main("upgrade", two_nodes_on_the_ring, three_nodes_on_the_ring, two_nodes_over_corosync, three_nodes_over_corosync,
         crash_after_installation, causes_of_fencing, the_judges_notice)
