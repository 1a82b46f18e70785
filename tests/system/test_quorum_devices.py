#!/usr/bin/env python3
"""Two nodes and something outside that votes: a real systole-qnetd over TLS on a host of its own, and a quorum disk. The
network between the nodes is cut, a node loses power, the device goes away: the service runs on exactly one side."""
import os
import re
import subprocess
import time

from lab.clusters.quorum_devices import Qnetd, configure, quorum
from lab.harness import Cluster, Watch, binaries, expect, main, own_ring, rewrite, wait_for

SERVICE = "10.77.0.100"


def service(cluster):
    cluster.wait_online("n1", "n2", seconds=60)
    cluster.load("n1", "property stonith-enabled=false", "property no-quorum-policy=stop",
                 f"primitive Service ocf:heartbeat:IPaddr2 params ip={SERVICE} cidr_netmask=24 op monitor interval=5s",
                 "location home Service 50: n1")
    cluster.wait_running("Service", "n1")


def views(lab):
    return [re.search(r"= (.*)", lab.exec(n, "corosync-cmapctl", "-g", "stats.ring.views").stdout) for n in lab.names]


@own_ring("the quorum devices")
def arbitrator(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("an arbitrator between two nodes", "it needs network namespaces")
        cluster, qnetd = Cluster(lab), Qnetd(lab)
        qnetd.certify()
        qnetd.start()
        configure(lab, f"    model: net\n    votes: 1\n    timeout: 3000\n    net {{\n      host: {lab.address('host')}\n"
                       "      tls: required\n      algorithm: ffsplit\n    }\n")
        with Watch(lab, SERVICE, "ping") as ping:
            try:
                steps_of_arbitrator(suite, lab, cluster, qnetd, ping)
            finally:
                print(qnetd.log() if suite.failed else "", end="")
                qnetd.kill()
    return None


@own_ring("the quorum devices")
def late_certificates(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("certificates that come late", "it needs network namespaces")
        cluster, qnetd = Cluster(lab), Qnetd(lab)
        qnetd.start()
        configure(lab, f"    model: net\n    votes: 1\n    net {{\n      host: {lab.address('host')}\n    }}\n")
        cluster.wait_online("n1", "n2", seconds=60)
        try:
            with suite.step("nodes without certificates get no vote; their logs say why, the arbitrator's says it once"):
                wait_for(lambda: "copy them here, then run  crm cluster reload" in lab.log("n1"), 10, "the remedy in the log",
                         last=lambda: lab.log("n1")[-2000:])
                time.sleep(3)  # They try again every second.
                expect(quorum(lab, "n1")[:2] == (True, 2), str(quorum(lab, "n1")))
                expect(qnetd.log().count("does not use TLS") == 2, qnetd.log())
            with suite.step("the certificates are copied, and a reload has all nodes use them"):
                qnetd.certify()
                lab.exec("n1", "crm", "cluster", "reload", check=True)
                for node in lab.names:
                    wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), 15, f"three votes on {node}", last=qnetd.log)
        finally:
            qnetd.kill()
    return None


@own_ring("the quorum devices")
def lost_with_arbitrator(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("a node lost while the arbitrator is down", "it needs network namespaces")
        cluster, qnetd = Cluster(lab), Qnetd(lab)
        qnetd.certify()
        qnetd.start()
        try:
            configure(lab, f"    model: net\n    votes: 1\n    timeout: 3000\n    net {{\n      host: {lab.address('host')}\n    }}\n")
            service(cluster)
            wait_for(lambda: quorum(lab, "n2")[:2] == (True, 3), 15, "three votes", last=qnetd.log)
        finally:
            qnetd.kill()
        with suite.step("a node that is lost while the arbitrator is down is not replaced until start-without"):
            cluster.wait_without("n1", "n2", lab.kill("n1"), 30)
            wait_for(lambda: quorum(lab, "n2")[:2] == (False, 1), 30, "n2 without quorum")
            expect(cluster.holders(SERVICE) == [], "the service runs without quorum")
            cluster.crm("n2", "-F", "cluster", "start-without", "n1")
            wait_for(lambda: cluster.holders(SERVICE) == ["n2"], 30, "the service on n2", last=lambda: cluster.text("n2"))
    return None


@own_ring("the quorum devices")
def changed_while_running(suite):
    with suite.laboratory(2, token=4000, two_node=True) as lab:
        if lab.loopback:
            return suite.skip("an arbitrator that changes", "it needs network namespaces")
        old, new = Qnetd(lab), Qnetd(lab, 5404)
        old.start()
        new.start()
        try:
            steps_of_change(suite, lab, old, new)
        finally:
            old.kill()
            new.kill()
    return None


def steps_of_change(suite, lab, old, new):
    cluster = Cluster(lab)
    service(cluster)
    cluster.idle("n1")
    with open(lab.disk("n1", "/etc/corosync/corosync.conf"), encoding="utf-8") as file:
        two_node = file.read()
    last_start = lambda: re.findall(r'<lrm_rsc_op [^>]*operation="start"[^>]*>', lab.exec("n1", "cibadmin", "-Q", check=True).stdout)
    started = last_start()
    logged = {node: len(lab.log(node)) for node in lab.names}

    def reload(qnetd):
        device = qnetd and f"device {{\n model: net\n timeout: 4000\n net {{\n host: {lab.address('host')}\n port: {qnetd.port}\n }}\n }}"
        rewrite(lab, lambda _: two_node.replace("two_node: 1", device) if qnetd else two_node)
        return lab.exec("n2", "crm", "cluster", "reload")

    def expect_done(answer, votes, flag):
        expect(answer.returncode == 0, answer.stderr)
        for node in lab.names:
            expect(quorum(lab, node)[:2] == (True, votes) and flag in quorum(lab, node)[2], f"{node}: {quorum(lab, node)}")

    def expect_refused(answer, why, votes):
        expect(answer.returncode != 0 and why in answer.stderr, answer.stderr)
        expect(quorum(lab, "n1")[:2] == (True, votes), str(quorum(lab, "n1")))

    with suite.step("one reload takes two nodes from two_node to an arbitrator, and returns when it votes"):
        old.certify()
        expect_done(reload(old), 3, "Qdevice")
    with suite.step("another arbitrator is refused until the nodes have its certificates, and then takes over"):
        expect_refused(reload(new), "Could not reach the quorum device", 3)
        new.certify()
        expect_done(reload(new), 3, "Qdevice")
        expect(new.tool("-l").count("ACK (ACK)") == 2 and not old.tool("-l"), old.tool("-l") + new.tool("-l"))
    with suite.step("its removal is refused while the nodes could not be fenced without it, and otherwise restores two_node"):
        cluster.crm("n1", "-F", "configure", "property", "maintenance-mode=true", "stonith-enabled=true")
        expect_refused(reload(None), "could not be fenced", 3)
        cluster.crm("n1", "-F", "configure", "property", "maintenance-mode=false", "stonith-enabled=false")
        expect_done(reload(None), 2, "2Node")
    with suite.step("no node has lost its quorum, and the service was never stopped"):
        for node in lab.names:
            news = lab.log(node)[logged[node]:]
            expect(news.count("All nodes now count their votes") == 3, news)
            expect("without quorum" not in news and "lost quorum" not in news, news)
        expect(len(started) == 1 and last_start() == started, f"{started} {last_start()}")
        expect(cluster.holders(SERVICE) == ["n1"], cluster.text("n1"))


def steps_of_arbitrator(suite, lab, cluster, qnetd, ping):
    with suite.step("two nodes and an arbitrator have three votes, and the tools say so"):
        service(cluster)
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n) == (True, 3, ["Quorate", "Qdevice"]), 20, f"three votes on {node}",
                     last=lambda n=node: str(quorum(lab, n)) + qnetd.log())
        listed = qnetd.tool("-l")
        expect(f'Cluster "{lab.lab["name"]}"' in listed and listed.count("ACK (ACK)") == 2, listed)
        wait_for(lambda: ping.answers, 5, "the service answering")
    with suite.step("one node does not reach the arbitrator: its health says so before it needs the vote, and so do its partner's tools"):
        lab.cut("n2", peer="host")
        rows = lambda n: re.findall(r" (\S+,\S+,NMW) (n\d)", lab.exec(n, "corosync-quorumtool", "-s").stdout)
        for node in lab.names:
            wait_for(lambda n=node: rows(n) == [("A,V,NMW", "n1"), ("A,NV,NMW", "n2")], 15, f"on {node} n2 without the vote",
                     last=lambda n=node: str(rows(n)))
        health = lambda n: lab.exec(n, "crm", "cluster", "health").stdout
        # The vote's lease may end a moment before the connection does.
        for node, finding in (("n2", r"^WRONG +quorum +Could not reach the quorum device at "),
                              ("n1", r"^note +quorum +n2 \(2\) does not get the quorum device's vote")):
            wait_for(lambda n=node, f=finding: re.search(f, health(n), re.M), 10, f"the finding on {node}", last=lambda n=node: health(n))
        lab.heal()
        for node in lab.names:
            wait_for(lambda n=node: "quorum device" not in health(n), 15, f"no complaint on {node}", last=lambda n=node: health(n))
    with suite.step("the arbitrator is killed: a connected pair loses its vote and nothing else; it returns"):
        before, began = [v[1] for v in views(lab)], ping.answers[-1][0]
        qnetd.kill()
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 2), 15, f"two votes on {node}", last=lambda n=node: str(quorum(lab, n)))
        qnetd.start()
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), 15, f"three votes on {node} again", last=qnetd.log)
        expect([v[1] for v in views(lab)] == before, "the view changed")
        expect(ping.outage(began)[0] < 1, f"the service was silent for {ping.outage(began)[0]:.2f} s")
    with suite.step("an arbitrator that cannot start forgets nothing"):
        state = f"{qnetd.folder}/kept"
        with open(state, "w", encoding="utf-8") as file:
            file.write("7 2 1 1,2, other\nwhole")
        failed = subprocess.run([f"{binaries()}/systole-qnetd", "-l", "192.0.2.1", "-s", "off", "--state", state, "--socket",
                                 f"{qnetd.folder}/other"], text=True, capture_output=True, check=False)
        with open(state, encoding="utf-8") as file:
            expect(failed.returncode and file.read().startswith("7 2 1 1,2, other"), f"{failed.returncode}: {failed.stderr}")
    with suite.step("the nodes are cut from each other: exactly one stays quorate, and the service stays there"):
        began = ping.answers[-1][0]
        lab.cut("n1", peer="n2")
        wait_for(lambda: sorted(quorum(lab, n)[:2] for n in lab.names) == [(False, 1), (True, 2)], 20, "one side quorate",
                 last=lambda: str([quorum(lab, n) for n in lab.names]) + qnetd.log())
        winner = next(n for n in lab.names if quorum(lab, n)[0])
        wait_for(lambda: cluster.holders(SERVICE) == [winner], 20, f"the service on {winner} alone",
                 last=lambda: str(cluster.holders(SERVICE)))
        end = time.monotonic() + 5
        while time.monotonic() < end:
            expect([quorum(lab, n)[0] for n in lab.names].count(True) == 1, "quorum moved")
            expect(len(cluster.holders(SERVICE)) <= 1, "the service is on both sides")
        expect(winner == "n1", "the tie breaker is the lowest node")
        print(f"     the service was silent for {ping.outage(began)[0] * 1000:.0f} ms")
        expect(ping.outage(began)[0] < 1, f"the service was silent for {ping.outage(began)[0]:.2f} s")
    with suite.step("the network heals: both are quorate with three votes"):
        lab.heal()
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), 30, f"three votes on {node}", last=qnetd.log)
        cluster.wait_online("n1", "n2")
    with suite.step("n1 loses power: n2 gets the vote and takes the service over"):
        cluster.idle("n2")
        began = time.monotonic()
        lab.kill("n1")
        wait_for(lambda: quorum(lab, "n2")[:2] == (True, 2), 20, "n2 quorate with the arbitrator's vote",
                 last=lambda: str(quorum(lab, "n2")) + qnetd.log())
        print(f"     n2 was quorate {time.monotonic() - began:.1f} s after n1's power loss")
        expect(time.monotonic() - began < 3, "a dead node's lease was waited for, although the survivor was in its ring")
        wait_for(lambda: cluster.holders(SERVICE) == ["n2"], 20, "the service on n2", last=lambda: cluster.text("n2"))


@own_ring("the quorum devices")
def disk(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("a quorum disk of two nodes", "it needs network namespaces")
        cluster, path = Cluster(lab), f"{lab.directory}/shared/qdisk"
        subprocess.run([f"{binaries()}/mkqdisk", "-c", path, "-l", lab.lab["name"], "-s", "516"], check=True, stdout=subprocess.DEVNULL)
        configure(lab, "    model: disk\n    votes: 1\n    timeout: 3000\n    disk {\n      device: /run/lab/qdisk\n"
                       "      interval: 300\n    }\n")
        with Watch(lab, SERVICE, "ping") as ping:
            steps_of_disk(suite, lab, cluster, path, ping)
    return None


@own_ring("the quorum devices")
def late_disk(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("a quorum disk that comes late", "it needs network namespaces")
        cluster, path = Cluster(lab), f"{lab.directory}/shared/qdisk"
        make = lambda label: subprocess.run([f"{binaries()}/mkqdisk", "-c", path, "-l", label, "-s", "516"], check=True,
                                            stdout=subprocess.DEVNULL)
        with suite.step("the quorum disk is missing when the nodes start: they have quorum without it, and say so"):
            configure(lab, "    model: disk\n    votes: 1\n    timeout: 3000\n    disk {\n      device: /run/lab/qdisk\n"
                           "      interval: 300\n    }\n")
            cluster.wait_online("n1", "n2", seconds=60)
            for node in lab.names:
                expect(quorum(lab, node)[:2] == (True, 2), str(quorum(lab, node)))
                expect("cannot open the quorum disk /run/lab/qdisk: No such file" in lab.log(node), lab.log(node)[-2000:])
        with suite.step("it is there, for root alone: the nodes use it"):
            make(lab.lab["name"])
            for node in lab.names:
                wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), 20, f"three votes on {node}",
                         last=lambda n=node: str(quorum(lab, n)) + lab.log(n)[-2000:])
        with suite.step("another cluster's disk: the node does not start"):
            lab.exec("n2", "crm", "cluster", "stop", check=True)
            wait_for(lambda: not lab.status()["daemons"].get("n2"), 15, "the end of n2's daemon")
            os.remove(path)
            make("other")
            lab.start("n2")
            wait_for(lambda: "but of other: format it" in lab.log("n2"), 15, "the reason", last=lambda: lab.log("n2")[-2000:])
    return None


@own_ring("the quorum devices")
def mistyped_heuristics(suite):
    with suite.laboratory(1, start=False) as lab:
        if lab.loopback:
            return suite.skip("heuristics of a quorum disk", "it needs network namespaces")
        subprocess.run([f"{binaries()}/mkqdisk", "-c", f"{lab.directory}/shared/qdisk", "-l", lab.lab["name"], "-s", "516"], check=True,
                       stdout=subprocess.DEVNULL)
        with suite.step("a heuristics command that is mistyped: the log says what is wrong with it"):
            configure(lab, "    model: disk\n    votes: 1\n    disk {\n      device: /run/lab/qdisk\n    }\n"
                           "    heuristics {\n      mode: on\n      exec_ping: /no/such/ping x\n    }\n")
            wait_for(lambda: "fail: ping (/no/such/ping: No such file or directory)" in lab.log("n1"), 15, "the reason in the log")
    return None


def steps_of_disk(suite, lab, cluster, path, ping):
    slots = lambda: subprocess.run([f"{binaries()}/mkqdisk", "-L", path], text=True, capture_output=True, check=False).stdout
    with suite.step("two nodes and a quorum disk have three votes; one of them holds the disk's"):
        service(cluster)
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n) == (True, 3, ["Quorate", "Qdevice"]), 20, f"three votes on {node}",
                     last=lambda n=node: str(quorum(lab, n)) + slots())
        wait_for(lambda: slots().count("holds the vote") == 1, 5, "a slot that says so", last=slots)
        wait_for(lambda: ping.answers, 5, "the service answering")
    with suite.step("mkqdisk does not erase the disk of a running cluster"):
        again = subprocess.run([f"{binaries()}/mkqdisk", "-c", path, "-l", "other"], text=True, capture_output=True, check=False)
        expect(again.returncode == 1 and "is writing to this quorum disk" in again.stderr, again.stderr)
        expect(f"Label: {lab.lab['name']}" in slots(), slots())
    with suite.step("the nodes are cut from each other: the disk's holder stays quorate, with the service"):
        holder = "n" + re.search(r"Node (\d+): .*holds the vote", slots())[1]
        if holder != "n1":
            cluster.crm("n1", "resource", "move", "Service", holder)
        wait_for(lambda: cluster.holders(SERVICE) == [holder], 20, f"the service on {holder}")
        began = ping.answers[-1][0]
        lab.cut("n1", peer="n2")
        wait_for(lambda: sorted(quorum(lab, n)[:2] for n in lab.names) == [(False, 1), (True, 2)], 20, "one side quorate",
                 last=lambda: str([quorum(lab, n) for n in lab.names]) + slots())
        end = time.monotonic() + 5
        while time.monotonic() < end:
            expect(quorum(lab, holder)[0] and [quorum(lab, n)[0] for n in lab.names].count(True) == 1, "quorum moved")
            expect(cluster.holders(SERVICE) == [holder], str(cluster.holders(SERVICE)))
        expect(ping.outage(began)[0] < 1, f"the service was silent for {ping.outage(began)[0]:.2f} s")
    with suite.step("the network heals: both are quorate with three votes"):
        lab.heal()
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 3), 30, f"three votes on {node}", last=slots)
        cluster.wait_online("n1", "n2")
    with suite.step("the holder loses power: the other takes the disk's vote and the service"):
        other = next(n for n in lab.names if n != holder)
        cluster.idle(other)
        began = time.monotonic()
        lab.kill(holder)
        wait_for(lambda: quorum(lab, other)[:2] == (True, 2), 20, f"{other} quorate with the disk's vote",
                 last=lambda: str(quorum(lab, other)) + slots())
        print(f"     {other} was quorate {time.monotonic() - began:.1f} s after {holder}'s power loss")
        wait_for(lambda: cluster.holders(SERVICE) == [other], 20, f"the service on {other}", last=lambda: cluster.text(other))
    with suite.step("the disk goes bad: its vote is gone, nothing hangs, and the log says so"):
        lab.start(holder)
        cluster.wait_online("n1", "n2", seconds=60)
        os.truncate(path, 0)
        for node in lab.names:
            wait_for(lambda n=node: quorum(lab, n)[:2] == (True, 2), 20, f"two votes on {node}", last=lambda n=node: str(quorum(lab, n)))
            expect("The quorum disk /run/lab/qdisk failed" in lab.log(node), lab.log(node)[-2000:])


@own_ring("the quorum devices")
def change_of_an_absent_node(suite):
    with suite.laboratory(2, token=1000, start=False) as lab:
        if lab.loopback:
            return suite.skip("the change of an absent node", "it needs network namespaces")
        cluster = Cluster(lab)
        subprocess.run([f"{binaries()}/mkqdisk", "-c", lab.shared("qdisk"), "-l", lab.lab["name"], "-s", "516"], check=True,
                       stdout=subprocess.DEVNULL)
        configure(lab, "    model: disk\n    votes: 1\n    timeout: 3000\n    disk {\n      device: /run/lab/qdisk\n"
                       "      interval: 300\n    }\n")
        has_vote = lambda node: wait_for(lambda: quorum(lab, node)[:2] == (True, 2), 30, f"quorum for {node} alone", every=0.1)
        with suite.step("n1 stops a service while it is alone; then n2 carries on alone, without that change"):
            cluster.wait_online("n1", "n2", seconds=60)
            cluster.load("n1", "property stonith-enabled=false", "primitive web ocf:pacemaker:Dummy")
            lab.stop("n2")
            has_vote("n1")
            cluster.crm("n1", "-w", "resource", "stop", "web")
            lab.stop("n1")
            lab.start("n2")
            has_vote("n2")
            cluster.wait_running("web", "n2", asking="n2")
        with suite.step("when n1 returns, its change takes effect, and nothing is dropped"):
            lab.start("n1")
            cluster.wait_online("n1", "n2")
            cluster.wait("n2", lambda view: view.resource("web").get("role") == "Stopped", 20, "web stopped")
            health = lab.exec("n1", "crm", "cluster", "health").stdout
            expect("dropped" not in health, health)
    return None


if __name__ == "__main__":
    main("quorum-devices", arbitrator, late_certificates, lost_with_arbitrator, changed_while_running, disk, late_disk, mistyped_heuristics,
         change_of_an_absent_node)
