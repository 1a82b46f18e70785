#!/usr/bin/env python3
"""./dev bench address: what a client notices when the holder of an address fails, with Systole and with Debian's keepalived.

keepalived runs a keepalived.conf, and Systole runs what `crm import keepalived` makes of it. Each row is a set of timers
and a fault of the holder. A row's faults are spread evenly over the interval of the advertisements, or of the script.

timers  default      an advertisement each second
        fast         advert_int 0.1
faults  power        the holder loses power
        cut          the switch drops its frames, and it keeps its carrier
        daemon       its main process is killed; as under their systemd units, Systole restarts after 1 s and keepalived ends
        script       its track script fails; it serves until it gives the address up
        move         its daemon is stopped in an orderly way
        deleted      another program deletes the address (gaps only)
        notify       as script, but each change of state runs a notify script of 10 s (gaps only)
parts   gaps         how long echo requests, one each millisecond, get no answer. The nodes are namespaces and have no
                     virtual server, because this host need not have IPVS and guests are too slow to be timed
        connections  how many of 10 busy TCP connections, 3 s old, are lost in one run of each row. The nodes are guests,
                     with a virtual server, two real servers and connection sync
        pauses       which pauses of the holder's processes pass without the backup giving it up
        load         how often the backup gives the holder up or takes the address, beside eight busy processes for each processor
        routed       a routed address, with BIRD and with FRR, and without keepalived: how long new TCP connections, one each
                     5 ms, are lost in a planned move, and with anycast in a planned stop and a power loss

Both run with their defaults, so Systole's ring has real-time priority and keepalived has none. In the rows `daemon`,
Systole's address stays where it is: they compare a restart with a takeover.

The exit status is 1 if a run failed or a target is missed.
"""
import argparse
import concurrent.futures
import contextlib
import dataclasses
import itertools
import json
import os
import subprocess
import sys
import threading
import time
from collections.abc import Iterator

from lab import kernel, packages
from lab.benchmarks.address_directors import CONNECTIONS, running_directors
from lab.benchmarks.address_pair import CONNECTION_FAULTS, FAULTS, Pair, running_pair
from lab.benchmarks.address_products import INTERVALS, PRODUCTS, AddressKeeper
from lab.benchmarks.address_routed import ROWS, routed_runs
from lab.benchmarks.address_table import Results
from lab.client import Lab, LabError, binaries, end_orderly
from lab.clusters.routed import DAEMONS

PARTS = ("gaps", "connections", "pauses", "load", "routed")
# In advertisement intervals. With the backup's priority of 100, keepalived survives 2.61 to 3.61, depending on the phase.
PAUSES = (2.3, 2.55, 2.85, 3.3)
PAUSE_PHASES = (0.1, 0.5, 0.9)
BUSY = ("while :; do :; done", "while :; do /bin/true; done")


def parse() -> argparse.Namespace:
    arguments = argparse.ArgumentParser(prog="./dev bench address", description=__doc__,
                                        formatter_class=argparse.RawDescriptionHelpFormatter)
    selections = {"timers": tuple(INTERVALS), "fault": FAULTS, "part": PARTS}
    for name, choices in selections.items():
        arguments.add_argument(f"--{name}", nargs="+", action="extend", choices=choices, metavar="NAME",
                               help=f"only these of {', '.join(choices)}")
    arguments.add_argument("--runs", type=int, default=3, metavar="N", help="gaps to measure for each row (default: 3)")
    arguments.add_argument("--load-seconds", type=int, default=30, metavar="N", help="how long the load lasts (default: 30)")
    arguments.add_argument("--json", type=argparse.FileType("w"), metavar="FILE", help="also write the figures to FILE")
    arguments.add_argument("--logs", metavar="DIR", help="keep the nodes' logs in DIR")
    options = arguments.parse_args()
    if options.runs < 1 or options.load_seconds < 1:
        arguments.error("--runs and --load-seconds must be 1 or more")
    if os.geteuid() != 0:
        arguments.error("keepalived and the guests need root")
    if not os.access(f"{binaries()}/systoled", os.X_OK):
        arguments.error(f"there is no systoled in {binaries()}")
    if options.fault and not options.part:
        options.part = ["gaps", "connections"]
    elif options.fault and not {"gaps", "connections"} & set(options.part):
        arguments.error("--fault applies only to the parts gaps and connections")
    if options.fault and "gaps" not in options.part and not set(options.fault) <= set(CONNECTION_FAULTS):
        arguments.error("the faults deleted and notify apply only to the part gaps")
    for name, choices in selections.items():
        setattr(options, name, [choice for choice in choices if choice in (getattr(options, name) or choices)])
    return options


class Benchmark:
    """Each of PARTS is a method."""

    def __init__(self, options: argparse.Namespace) -> None:
        self.options, self.results, self.began = options, Results(), time.monotonic()
        self.sides = list(itertools.product(options.timers, PRODUCTS))

    def say(self, text: str) -> None:
        print(f"[{time.monotonic() - self.began:.0f} s] {text}\n", end="", flush=True)

    @contextlib.contextmanager
    def attempt(self, what: str) -> Iterator[None]:
        try:
            yield
        except (LabError, subprocess.TimeoutExpired, OSError) as error:
            self.say(f"{what}: FAILED: {error}")
            self.results.failed.append(what)

    def logs(self, part: str, timers: str, product: AddressKeeper) -> str | None:
        return f"{self.options.logs}/{part}-{timers}-{product.name}" if self.options.logs else None

    @contextlib.contextmanager
    def all_pairs(self, part: str) -> Iterator[list[Pair]]:
        with contextlib.ExitStack() as labs:
            yield [labs.enter_context(running_pair(product, timers, self.logs(part, timers, product)))
                   for timers, product in self.sides]

    def gaps(self) -> None:
        """One lab at a time, so that none delays another."""
        count = self.options.runs
        labs = [(notifies, list(faults)) for notifies, faults in itertools.groupby(self.options.fault, "notify".__eq__)]
        for (timers, product), (notifies, faults) in itertools.product(self.sides, labs):
            logs = self.logs("notify" if notifies else "gaps", timers, product)
            with (self.attempt(f"gaps of {product.name} with {timers} timers"),
                  running_pair(product, timers, logs, notifies) as pair):
                for fault in faults:
                    runs = [pair.run(fault, (index + 0.5) / count) for index in range(count)]
                    self.results.gaps.setdefault(f"{timers} {fault}", {})[product.name] = runs
                    self.say(f"{timers} {fault}, {product.name}: {' '.join(f'{run.gap * 1000:.0f}' for run in runs)} ms")

    def connections(self) -> None:
        faults = [fault for fault in self.options.fault if fault in CONNECTION_FAULTS]
        for timers, product in self.sides if faults else ():
            with (self.attempt(f"connections of {product.name} with {timers} timers"),
                  running_directors(product, timers, self.logs("connections", timers, product)) as directors):
                for fault in sorted(faults, key=lambda name: name == "power"):
                    lost = directors.lost_connections(fault)
                    self.results.connections.setdefault(f"{timers} {fault}", {})[product.name] = lost
                    self.say(f"{timers} {fault}, {product.name}: {lost} of {CONNECTIONS} connections lost")

    def pauses(self) -> None:
        stopping = threading.Event()

        def pause(pair: Pair) -> dict[int, list[bool]]:
            found = {}
            for length in (round(intervals * pair.interval * 1000) for intervals in PAUSES):
                found[length] = [pair.survives_pause(length / 1000, phase) for phase in PAUSE_PHASES if not stopping.is_set()]
                self.say(f"{pair.timers}, {pair.product.name}: {sum(found[length])} of {len(found[length])} pauses "
                         f"of {length} ms survived")
            return found
        with self.attempt("pauses"), self.all_pairs("pauses") as pairs, concurrent.futures.ThreadPoolExecutor() as pool:
            try:
                for pair, survived in zip(pairs, pool.map(pause, pairs)):
                    self.results.pauses.setdefault(pair.timers, {})[pair.product.name] = survived
            finally:
                stopping.set()

    def load(self) -> None:
        """All labs at once, so that they meet the same load."""
        with self.attempt("load"), self.all_pairs("load") as pairs:
            self.say(f"loading the machine for {self.options.load_seconds} s")
            before = [pair.takeovers() for pair in pairs]
            with contextlib.ExitStack() as busy:
                for script in BUSY * 4 * len(os.sched_getaffinity(0)):
                    # The kernel may share the processors out by session.
                    busy.callback(Lab.end_of, subprocess.Popen(["sh", "-c", script], start_new_session=True,
                                                               preexec_fn=kernel.die_with_parent))
                time.sleep(self.options.load_seconds)
            for pair, earlier in zip(pairs, before):
                pair.settle()
                self.results.load.setdefault(pair.timers, {})[pair.product.name] = pair.takeovers() - earlier

    def routed(self) -> None:
        for daemon in DAEMONS:
            with self.attempt(f"a routed address with {daemon}"), routed_runs(daemon) as runs:
                for row in ROWS:
                    outages = [each for _ in range(self.options.runs) for each in runs.run(row)]
                    self.results.routed.setdefault(row, {})[daemon] = outages
                    self.say(f"routed {row}, {daemon}: {' '.join(f'{each.gap * 1000:.0f}' for each in outages)} ms")


def main() -> None:
    options = parse()
    end_orderly()
    packages.unpacked("keepalived")
    if options.logs:
        os.makedirs(options.logs, exist_ok=True)
    benchmark, load = Benchmark(options), os.getloadavg()[0]
    print(f"Measuring {', '.join(options.part)}. The load is {load:.1f}.", flush=True)
    for part in options.part:
        getattr(benchmark, part)()
    results = benchmark.results
    print(*results.lines(), sep="\n")
    if options.json:
        with options.json:
            json.dump({"processors": os.cpu_count(), "load_before": load, "targets": results.targets()}
                      | dataclasses.asdict(results), options.json, indent=1)
    if results.failed:
        sys.exit(f"./dev bench address: these could not be measured: {', '.join(results.failed)}")
    sys.exit(0 if all(results.targets().values()) else 1)


if __name__ == "__main__":
    try:
        main()
    except (packages.PackageError, OSError) as error:
        sys.exit(f"./dev bench address: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
