#!/usr/bin/env python3
"""./dev demo lvs: a client, two clustered directors and two real servers, each in a virtual machine."""
import os
import subprocess
import sys

from lab.client import LabError, end_orderly
from lab.lvs.balancer_lab import AGENTS, VIP, BalancerLab, Node, balancer_lab, eventually
from lab.lvs.director_pair import SERVICE, DirectorPair, knows_connection

REAL1, REAL2 = "10.77.0.14", "10.77.0.15"
SERVERS = f"{REAL1},weight=3 {REAL2}"
TRAFFIC = "/run/vmlab/share/traffic.py"


def heading(text: str) -> None:
    print(f"\n== {text}", flush=True)


def show(node: Node, command: str) -> None:
    print(f"{node.name}# {command}\n{node.output(command)}", flush=True)


def show_requests(client: Node) -> None:
    print(f"12 requests to {VIP} were answered by {client.output(f'python3 {TRAFFIC} ask {VIP} 12')}", flush=True)


def set_up(lab: BalancerLab) -> DirectorPair:
    heading(f"The real servers accept the virtual address: LVSRealServer start ip={VIP}")
    for name in ("real1", "real2"):
        lab.guests[name].shell(f"{AGENTS}/LVSRealServer start ip={VIP}")
        lab.serve_in(name)
    heading("The directors form a cluster with this configuration, and IPMI fencing")
    print(SERVICE.format(servers=SERVERS), end="", flush=True)
    pair = DirectorPair(lab)
    pair.form()
    pair.configure(SERVERS)
    return pair


def lose_real_server(lab: BalancerLab, active: Node) -> None:
    heading("real1's web server dies")
    lab.guests["real1"].shell("kill -9 $(cat /run/web.pid)")
    eventually(active.weights, {REAL2: 1})
    show(active, "crm lvs status")
    show_requests(lab.guests["client"])
    heading("It returns")
    lab.serve_in("real1")
    eventually(active.weights, {REAL1: 3, REAL2: 1})
    show_requests(lab.guests["client"])


def lose_director(client: Node, pair: DirectorPair, active: Node, standby: Node) -> None:
    heading("The client opens a connection and keeps it")
    command = [*map(str, client.prefix), "python3", TRAFFIC, "talk", VIP]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as talk:
        def say(word: str) -> None:
            assert talk.stdin and talk.stdout
            print(word, file=talk.stdin, flush=True)
            answer = talk.stdout.readline().split()
            if not answer:
                raise LabError("the connection broke")
            print(f'The client sends "{word}", and {answer[0]} answers "{answer[2]}"', flush=True)

        if not talk.stdout or not talk.stdout.readline():
            raise LabError("the client could not connect")
        say("before")
        eventually(lambda: knows_connection(standby), True)
        heading(f"{active.name}, the active director, loses power")
        pair.cut_power(active)
        eventually(lambda: pair.holders(standby), [standby.name])
        show(standby, "crm_mon -1")
        heading(f"The same connection goes on through {standby.name}")
        say("after")
    show_requests(client)


def main() -> None:
    if sys.argv[1:] or os.geteuid() != 0:
        sys.exit("usage, as root: ./dev demo lvs")
    end_orderly()  # type: ignore[no-untyped-call]
    heading("Booting five virtual machines")
    with balancer_lab("client", "dir1", "dir2", "real1", "real2") as lab:
        pair = set_up(lab)
        active, standby = pair.active_and_standby()
        heading("Requests are spread by weight")
        eventually(active.weights, {REAL1: 3, REAL2: 1})
        show(active, "ipvsadm -Ln")
        show_requests(lab.guests["client"])
        lose_real_server(lab, active)
        lose_director(lab.guests["client"], pair, active, standby)


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"The demo failed: {error}")
