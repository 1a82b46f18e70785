"""./dev bench ring, second part: how long rings take to form and to lose a member, by their number of nodes.

In namespaces with real processes as far as the machine carries it, beside Debian's corosync where that is installed, both
with a token of 1 s and the default consensus. Beyond that in the simulator, where nothing waits for a processor.
Each figure stands beside its target. Last, how fast the simulator is.
"""
import json
import os
import re
import resource
import select
import statistics
import subprocess
import time

from lab.client import LabError, binaries
from ring import Namespaces, peer_is_installed, running

SIMULATED = (3, 16, 32, 64, 128)
REAL = (3, 16, 32)  # With 64, two processors are what is measured.
TIMERS = "token: 1000\ntoken_coefficient: 0\n"  # For corosync, those of our load program.
SILENT_MS, KILLED_MS = 3200, 100  # A silent host is waited for during 2200 ms.
CALM = 2.0  # Seconds between one trouble and the next, as in the simulator.
PATIENCE = 120  # Seconds for a view.
PEER_RUNS, PEER_NODES = 2, 16  # At most.
SPEED = 1000  # Node-hours of simulated clusters a minute and processor.


def simulate(nodes, runs):
    """A dictionary, as ring_formation --json prints it. What it takes grows with the square of the nodes, and more."""
    program = f"{binaries()}/ring_formation"
    if not os.access(program, os.X_OK):
        raise LabError(f"{program} is not there: ./dev build release all")
    done = subprocess.run([program, "--json", "--runs", str(max(1, min(runs, 200 // nodes))), "--nodes", str(nodes)],
                          stdout=subprocess.PIPE, text=True, check=False)
    if done.returncode != 0:
        raise LabError(f"a simulated ring of {nodes} did not come to a view")
    return json.loads(done.stdout)


def tell(nodes, numbers, line):
    for number in numbers:
        nodes.processes[number - 1].stdin.write(line + "\n")
        nodes.processes[number - 1].stdin.flush()


def slowest(nodes, numbers):
    """The answers to what was told: milliseconds, the last node's."""
    end, answers = time.monotonic() + PATIENCE, []
    for number in numbers:
        answer = nodes.processes[number - 1].stdout
        if not select.select([answer], [], [], max(0, end - time.monotonic()))[0]:
            raise LabError(f"there is no view within {PATIENCE} s")
        answers.append(answer.readline().split())
    if not all(len(answer) == 2 for answer in answers):
        raise LabError("a load program ended while it was asked")
    return max(float(answer[1]) for answer in answers)


def lose(spaces, nodes, kill):
    """Until the others are one view without a host that falls silent, then without a process that `kill` ends: for each
    milliseconds, and packets that all nodes sent meanwhile."""
    figures = {}
    here = list(nodes.all())
    for name, trouble in (("silent", spaces.unplug), ("killed", kill)):
        victim = here.pop()
        time.sleep(CALM)
        tell(nodes, here, f"view {len(here)}")
        before = spaces.packets()
        trouble(victim)
        figures[name] = slowest(nodes, here)
        figures[f"{name}_packets"] = spaces.packets() - before
    return figures


def real(count, peer):
    """One run, of ours or of corosync: milliseconds and packets from the start of the daemons to the view of all, and as
    lose() says."""
    with Namespaces(count) as spaces:
        began = time.monotonic()
        with running(spaces, peer, subprocess.DEVNULL, TIMERS) as (nodes, daemons):  # They tell of lost links.
            tell(nodes, nodes.all(), f"view {count}")
            formed = slowest(nodes, nodes.all())
            figures = {"started": 1000 * (time.monotonic() - began), "started_packets": spaces.packets()}
            if not peer:
                figures["formed"] = formed  # Once the processes run.
            return figures | lose(spaces, nodes, lambda number: daemons[number - 1].kill())


def cell(median, most, target=None):
    text = f"{median:.0f} ({most:.0f})"
    return text + ("" if target is None or most <= target else " MISSED")


def in_namespaces(runs, say):
    """Prints the table; a dictionary by nodes and whose ring it is, with the figures of each run."""
    say(f"   views in namespaces, milliseconds: median (slowest) of {runs} runs, and packets of all nodes together; "
        f"silent <= {SILENT_MS}, killed <= {KILLED_MS}")
    say(f"   {'nodes':>5} {'':8}  {'started':>16} {'packets':>8}  {'formed':>12}  {'silent':>20} {'packets':>8}  {'killed':>20} {'packets':>8}")
    figures = {}
    for count in REAL:
        sides = ["ours", "corosync"] if peer_is_installed() and count <= PEER_NODES else ["ours"]
        for side in sides:
            peer = side == "corosync"
            taken = [real(count, peer) for _ in range(min(runs, PEER_RUNS) if peer else runs)]
            phases = {name: [run[name] for run in taken] for name in taken[0]}
            figures.setdefault(str(count), {})[side] = phases
            line = f"   {count:5} {side:8}"
            for name, target, width in (("started", None, 16), ("formed", None, 12), ("silent", SILENT_MS, 20), ("killed", KILLED_MS, 20)):
                values = phases.get(name)
                line += f"  {cell(statistics.median(values), max(values), None if peer else target) if values else '':>{width}}"
                if f"{name}_packets" in phases:
                    line += f" {statistics.median(phases[f'{name}_packets']):8.0f}"
            say(line)
    return figures


def in_simulator(runs, say):
    """Prints the table; a list of its rows."""
    rows = []
    say(f"   in the simulator, virtual milliseconds: median (slowest) of at most {runs}, and datagrams of all nodes together")
    say(f"   {'nodes':>5}  {'formed':>14} {'grams':>8}  {'silent':>20} {'grams':>8}  {'killed':>14} {'grams':>8}  "
        f"{'joined':>14} {'grams':>8}  idle grams/s")
    for nodes in SIMULATED:
        row = simulate(nodes, runs)
        rows.append(row)
        columns = []
        for name, target, width in (("formed", None, 14), ("silent", SILENT_MS, 20), ("killed", KILLED_MS, 14), ("joined", None, 14)):
            phase = row[name]
            columns.append(f"{cell(phase['ms'], phase['ms_most'], target):>{width}} {phase['datagrams']:8.0f}")
        say(f"   {row['nodes']:5}  " + "  ".join(columns) + f"  {row['idle_datagrams_per_second']:12.0f}")
    return rows


def speed(say):
    """Of whole simulated clusters of five nodes with faults: node-hours a minute of a processor's time, whoever else works."""
    before = resource.getrusage(resource.RUSAGE_CHILDREN)
    done = subprocess.run([f"{binaries()}/systole-sim", "--profile", "long", "--nodes", "5", "--seeds", "20", "--jobs", "1"],
                          stdout=subprocess.PIPE, text=True, check=False)
    after = resource.getrusage(resource.RUSAGE_CHILDREN)
    found = re.search(r"([0-9.]+) node-hours", done.stdout)
    if done.returncode != 0 or not found:
        raise LabError(f"the simulator says: {done.stdout}")
    value = 60 * float(found[1]) / (after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime)
    say(f"   the simulator runs {value:.0f} node-hours of clusters of five nodes with faults in a minute of one processor; "
        f">= {SPEED}" + ("" if value >= SPEED else "  MISSED"))
    return value


def measure(options, say=print):
    """Prints the tables; returns what --json writes."""
    runs = options.runs or 5
    return {"real": in_namespaces(runs, say), "simulated": in_simulator(runs, say), "simulator_node_hours_per_minute": speed(say)}
