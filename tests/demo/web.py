#!/usr/bin/env python3
"""./dev demo --web: three nodes with a few services, and the web console of each on a port of this machine."""
import argparse
import contextlib
import os
import sys
import time

from lab import web
from lab.client import Lab, LabError, end_orderly
from lab.cluster_view import FENCING, Cluster
from lab.console import PORT, Console

SERVICES = [
    'primitive address ocf:systole:IPaddr2 description="Service address" params ip=10.77.0.100 op monitor interval=10s',
    'primitive web ocf:heartbeat:nginx description="Web server" params configfile=/srv/nginx.conf op monitor interval=10s',
    "group site address web",
    'primitive db ocf:pacemaker:Stateful description="Stands for a replicated database" '
    "op monitor interval=10s role=Promoted op monitor interval=11s role=Unpromoted",
    "clone db-replicas db meta promotable=true",
    "order db-before-site Optional: db-replicas:promote site:start",
    'primitive reports ocf:pacemaker:Dummy description="Can run on n3 only" params state=/run/reports.state '
    "op monitor interval=2s",
    "location reports-on-n3 reports rule -inf: #uname ne n3",
    "rsc_defaults resource-stickiness=100",
]


def prepare(lab, console):
    cluster = Cluster(lab)
    cluster.wait_online(*lab.names, seconds=60)
    web.install(lab)
    cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)), *SERVICES)
    console.enable_acls()
    for node in lab.names:
        console.start(node)
    cluster.wait_running("web", seconds=60)


def invitation(lab, console):
    port = console.port("n1")
    return f"""
    Open {console.url("n1")}

    Log in as alice (may change everything) or bob (may only read), with the password {console.password}
    These accounts exist only inside the demo.

The other nodes' views:  n2 {console.url("n2")}   n3 {console.url("n3")}
From another computer:   ssh -L {port}:127.0.0.1:{port} THIS-MACHINE

Try in another terminal, and watch the page:
    ./dev cluster kill n2 --lab {lab.name}      n2 loses power, is fenced and boots again
    ./dev cluster exec n3 --lab {lab.name} -- rm /run/reports.state      reports fails and is restarted
    curl -H 'Authorization: Bearer {console.token}' {console.url("n1")}metrics

Ctrl-C ends the demo and removes its nodes."""


def keep_serving(lab, console):
    """A node that has booted again gets its console back, as from an enabled unit."""
    while True:
        time.sleep(0.5)
        for node in lab.names:
            if not console.running(node):
                with contextlib.suppress(LabError):  # It is still off.
                    console.start(node)


def main():
    arguments = argparse.ArgumentParser(prog="./dev demo --web", description=__doc__)
    arguments.add_argument("--web", action="store_true", help=argparse.SUPPRESS)
    arguments.add_argument("--port", type=int, default=PORT, metavar="N",
                           help=f"n1's port on 127.0.0.1, if it is free (default: {PORT}); n2 and n3 get the next two")
    options = arguments.parse_args()
    if not 1 <= options.port <= 65533:
        arguments.error("--port takes a number from 1 to 65533")
    end_orderly()
    print("Starting three nodes, their services and their consoles…", flush=True)
    try:
        with Lab.up(3, name=f"demo-{os.getpid()}", token=1000) as lab, Console(lab, first_port=options.port) as console:
            prepare(lab, console)
            print(invitation(lab, console), flush=True)
            keep_serving(lab, console)
    except LabError as error:
        sys.exit(f"./dev demo --web: {error}")
    except KeyboardInterrupt:
        print()


if __name__ == "__main__":
    main()
