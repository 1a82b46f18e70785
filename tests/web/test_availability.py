#!/usr/bin/env python3
"""The availability record against a client that pings the service every 10 ms."""
import json
import os
import time

from lab import previous_release
from lab.harness import FENCING, Cluster, Watch, deadline, expect, main, wait_for

VIP = "10.77.0.100"
MONITOR = 1.0  # Seconds.
HEARTBEAT = 0.2


def record(lab, node, *words):
    return json.loads(lab.exec(node, "crm", "availability", "--output-as=json", *words, check=True).stdout)


def figures(lab, node, resource="vip"):
    return record(lab, node, resource)["resources"][0]


def recovered(lab, node, count):
    """The newest outage, once there are `count` and the resource is up again."""
    def done():
        vip = figures(lab, node)
        return vip["state"] == "up" and len(vip["outages"]) >= count and vip
    vip = wait_for(done, 60, f"outage {count} and its end in the record", last=lambda: figures(lab, node))
    expect(len(vip["outages"]) == count, f"not {count} outages: {vip}")
    return vip["outages"][0]


def measured(ping, since, outage):
    """(from, to) of the client's longest wait since `since`."""
    wait_for(lambda: ping.answered_since(outage["end"]), 30, "the address answering again")
    return ping.outage(since, ping.answered_since(outage["end"])[0])[1:]


def compare(ping, since, outage, cause, planned, begins_within):
    """Both saw one outage. How close their edges are depends on the machine, so that is only a deadline."""
    began, ended = measured(ping, since, outage)
    expect((outage["cause"], outage["planned"]) == (cause, planned), f"not {cause}: {outage}")
    expect(outage["begin"] < ended and began < outage["end"], f"the client was not served from {began} to {ended}: {outage}")
    expect(abs(outage["end"] - outage["begin"] - outage["down_seconds"]) < 0.1, f"part of it is unknown: {outage}")
    print(f"     the client measured {ended - began:.3f} s, the record has {outage['down_seconds']:.3f} s")
    deadline(abs(outage["begin"] - began), begins_within + 0.3, "their beginnings differ by")
    deadline(abs(outage["end"] - ended), 1.2, "their ends differ by")
    return began, ended


def same_everywhere(lab, nodes, previous=None):
    """The node `previous` has the previous release, which does not list a resource's periods of unknown time."""
    until = ("--until", f"@{int(time.time()) - 1}")

    def answer(node):
        whole = record(lab, node, *until)
        if node == previous:
            whole["resources"] = [resource | {"unknown": []} for resource in whole["resources"]]
        return json.dumps(whole)

    def answers():
        return {answer(node) for node in nodes}
    wait_for(lambda: len(answers()) == 1, 30, "the same answer on all nodes", last=answers)


def configure(lab, cluster):
    cluster.wait_online(*lab.names, seconds=60)
    cluster.load("n2", FENCING.format(nodes=" ".join(lab.names)), "rsc_defaults resource-stickiness=100",
                 f"primitive vip ocf:systole:IPaddr2 params ip={VIP} op monitor interval={MONITOR:.0f}s")
    cluster.wait_running("vip", seconds=60)
    cluster.idle("n2")


def move(cluster, node):
    cluster.crm("n2", "resource", "move", "vip", node)
    cluster.wait_running("vip", node, asking="n2", seconds=60)
    cluster.crm("n2", "resource", "clear", "vip")
    cluster.idle("n2")


def remove_address(lab, cluster):
    holder = cluster.holders(VIP)[0]
    shown = lab.exec(holder, "ip", "-o", "address", "show", "to", VIP, check=True).stdout.split()
    lab.exec(holder, "ip", "address", "del", shown[3], "dev", shown[1], check=True)
    return holder


def outages(suite):
    with suite.laboratory(3, token=1000) as lab, Watch(lab, VIP) as ping:
        cluster, count = Cluster(lab), 0
        with suite.step("a new resource has no outage"):
            configure(lab, cluster)
            wait_for(lambda: figures(lab, "n3")["state"] == "up" and ping.answers, 30, "the resource in the record")
            vip = figures(lab, "n3")
            expect((vip["availability"], vip["mtbf_seconds"], vip["outages"]) == (1, None, []), vip)
        with suite.step("a failure that the agent finds is unplanned"):
            since, holder = time.time(), remove_address(lab, cluster)
            outage = recovered(lab, "n3", count := count + 1)
            began, _ = compare(ping, since, outage, "failure", False, MONITOR)
            expect(outage["begin"] > began and outage["node"] == holder and "monitor" in outage["detail"], outage)
        with suite.step("a move is planned"):
            since, target = time.time(), next(n for n in ("n3", "n2") if n not in cluster.holders(VIP))
            move(cluster, target)
            outage = recovered(lab, "n1", count := count + 1)
            compare(ping, since, outage, "move", True, 0)
            expect((outage["recovered_on"], outage["detail"]) == (target, "root"), outage)
        for victim, what in ((target, "a node"), ("n1", "the DC, which records")):
            with suite.step(f"the loss of {what}: the outage begins with its last heartbeat, and it learns of that later"):
                if cluster.holders(VIP) != [victim]:
                    move(cluster, victim)
                    recovered(lab, "n2", count := count + 1)
                survivor = next(n for n in lab.names if n != victim)
                expect(victim != "n1" or cluster.view("n1").dc == "n1", "n1 is not the DC")
                since = time.time()
                lab.kill(victim)
                outage = recovered(lab, survivor, count := count + 1)
                compare(ping, since, outage, "node-lost", False, HEARTBEAT)
                fenced = [e["time"] for e in lab.events() if e["what"] == "off" and e["node"] == victim][-1]
                expect(outage["begin"] < fenced - 0.5, f"it was fenced at {fenced}: {outage}")
                cluster.wait_online(*lab.names, seconds=90)
                cluster.idle(survivor)
                same_everywhere(lab, lab.names)
                expect(figures(lab, victim)["unknown_seconds"] == 0, figures(lab, victim))
        with suite.step("after all nodes lose power, the time without knowledge is unknown and the rest is kept"):
            # The address could otherwise be back within 50 ms of the daemons' start, before a recorder watches it.
            cluster.load("n1", "primitive slow ocf:pacemaker:Dummy params op_sleep=1", "order slow-first Optional: slow vip")
            cluster.idle("n1")
            before = figures(lab, "n1")
            since = time.time()
            for node in lab.names:
                lab.kill(node)
            time.sleep(3)
            os.remove(lab.disk("n1", "/var/lib/systole/availability"))
            torn = lab.disk("n2", "/var/lib/systole/availability")
            os.truncate(torn, os.path.getsize(torn) - 5)
            for node in lab.names:
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=90)
            outage = recovered(lab, "n1", count := count + 1)
            began, ended = measured(ping, since, outage)
            same_everywhere(lab, lab.names)
            expect(figures(lab, "n1")["outages"][-len(before["outages"]):] == before["outages"], figures(lab, "n1"))
            # Between the last node's death and the first one's return nothing can be known.
            dark = record(lab, "n3", "vip", "--since", f"@{int(began) + 2}", "--until", f"@{int(began) + 2}")
            expect(dark["resources"][0]["up_seconds"] == 0 and dark["resources"][0]["unknown_seconds"] > 0.9, dark)
            vip = figures(lab, "n3")
            print(f"     the client measured {ended - began:.3f} s; {vip['unknown_seconds']:.3f} s are unknown, "
                  f"{outage['down_seconds']:.3f} s down")
            expect("damaged" in lab.log("n2"), "n2 did not log the torn write")
        with suite.step("the figures follow from the outages"):
            vip = figures(lab, "n2")
            failures = [o["down_seconds"] for o in vip["outages"] if not o["planned"]]
            expect(abs(vip["mttr_seconds"] - sum(failures) / len(failures)) < 0.002, vip)
            cycle = vip["mtbf_seconds"] + vip["mttr_seconds"]
            expect(abs(vip["availability"] * cycle - vip["mtbf_seconds"]) < 0.002, vip)  # Both are rounded to milliseconds.
            text = cluster.crm("n2", "availability", "--since", "1h").stdout
            print("     " + text.replace("\n", "\n     ").rstrip())
            for words in ("MTBF", "failed on", "moved from", "was lost", "Nothing was recorded"):
                expect(words in text, f"no '{words}' in the text")
        with suite.step("bad arguments are refused"):
            for words, message in ((["nothing"], "not configured"), (["--since", "soon"], "not a time"),
                                   (["--since"], "not a time"), (["--since", "2199-01-01"], "future"),
                                   (["--output-as=xml"], "usage"), (["--since", "1h", "--until", "2h"], "before")):
                done = cluster.crm("n1", "availability", *words, check=False)
                expect(done.returncode != 0 and message in done.stderr, f"{words}: {done.stdout}{done.stderr}")


def clean_restart(suite):
    with suite.laboratory(3, token=1000) as lab:
        cluster = Cluster(lab)
        with suite.step("stopping the cluster node by node and starting it again is planned"):
            configure(lab, cluster)
            wait_for(lambda: figures(lab, "n3")["state"] == "up", 30, "the resource in the record")
            for node in lab.names:
                lab.stop(node)
            for node in lab.names:
                lab.start(node)
            cluster.wait_online(*lab.names, seconds=90)
            cluster.wait_running("vip", seconds=60)
            wait_for(lambda: figures(lab, "n1")["state"] == "up", 30, "the resource up in the record")
            same_everywhere(lab, lab.names)
            vip = figures(lab, "n1")
            expect({o["cause"] for o in vip["outages"]} == {"shutdown"} and vip["availability"] == 1, vip)
            expect(vip["outages"][0]["unknown_seconds"] > 0, vip)


def old_dc(suite):
    with suite.laboratory(3, token=1000, start=False, daemon=previous_release.DAEMON) as lab, Watch(lab, VIP) as ping:
        cluster = Cluster(lab)
        with suite.step("the failure of a resource on a DC of the previous release is in every node's record"):
            previous_release.install(lab, "n1")
            for node in lab.names:
                lab.start(node)
            configure(lab, cluster)
            move(cluster, "n1")
            wait_for(lambda: figures(lab, "n3")["state"] == "up" and ping.answered_since(time.time() - 0.1), 30, "it is up")
            count = len(figures(lab, "n3")["outages"])
            since, _ = time.time(), remove_address(lab, cluster)
            compare(ping, since, recovered(lab, "n3", count + 1), "failure", False, MONITOR)
            same_everywhere(lab, lab.names, previous="n1")
            expect(cluster.view("n2").dc == "n1", "n1 is not the DC")


if __name__ == "__main__":
    main("availability", outages, clean_restart, old_dc)
