"""What a round needs beyond the lab's products: their units, their equal chances, and the processes that a fault kills."""
import contextlib
import functools
import os
import shlex
import subprocess
from collections.abc import Iterator

from lab import files
from lab.client import Lab, binaries
from lab.clusters.quorum_devices import with_arbitrator
from lab.files import LAB_BIN
from lab.products import PEER, Manager
from lab.roll.bed import systemd_layer
from plan import SICK_DISKS, TOKEN, Fault, Plan
from shapes import Shape

HERE = "/run/lab/chaos"  # Where the nodes see the files of node/.


def lacks(product: Manager, shape: Shape) -> str:
    """Why it cannot run the shape, or nothing."""
    return "the lab has no corosync-qnetd" if product is PEER and shape.arbitrator else ""


def has_process_agent() -> bool:
    """Releases up to 0.3.0 lack it."""
    return os.path.exists(f"{os.path.dirname(binaries())}/resource.d/systole/Process")


@functools.cache
def has_rollouts() -> bool:
    """Releases up to 0.4.0 lack them, and their restarts end with the command."""
    return "rollout-wait" in subprocess.run([f"{binaries()}/crm", "resource", "help", "restart"], stdin=subprocess.DEVNULL,
                                            capture_output=True, text=True, check=False).stdout


def device(product: Manager, shape: Shape) -> dict[str, object]:
    """Without a delay two nodes of Pacemaker would fence each other. This one equals Systole's head start."""
    return {"pcmk_delay_base": "n1:5s;n2:0s"} if product is PEER and shape.two_node else {}


def victims(product: Manager) -> dict[Fault, tuple[str, ...]]:
    return {Fault.CRASH: product.daemons, Fault.CONTROLLER: product.controller, Fault.EXECUTOR: product.executor}


@contextlib.contextmanager
def lab_for(product: Manager, name: str, plan: Plan) -> Iterator[Lab]:
    """Its nodes are on, and their daemons have not started. Corosync would lengthen the token for each further node.

    On a smaller disk, health would always fail for lack of space. Chores need ssh and the stand-in for systemd.
    """
    shape, unit = plan.hosts, [f"{HERE}/unit", product.final_statuses]
    if product is PEER:
        daemon = [f"{HERE}/unit", "--corosync", product.final_statuses, "pacemakerd"]
    else:
        unit += ["env", f"SYSTOLE_FENCE_DIR={HERE}"]
        daemon = [*unit, f"{LAB_BIN}/systoled"]
    disks = {"losing_disks": 200} if plan.has(SICK_DISKS) else {"state_size": "100m"}
    with (systemd_layer() if plan.agenda else contextlib.nullcontext() as layer,
          product.up(shape.size, name, mode="root", nets=shape.links, token=TOKEN * 1000, two_node=shape.two_node,
                     options={"totem.token_coefficient": "0"}, remotes=int(shape.remote), **disks, start=False,
                     boot_delay=0, provider=shape.provider, daemon=[f"{HERE}/boot"] if layer else daemon,
                     remote_daemon=[*unit, product.remote_daemon()], layers=[layer] if layer else []) as lab,
          with_arbitrator(lab) if shape.arbitrator else contextlib.nullcontext()):
        if layer:
            files.write(lab.shared("supervisor.systole.service"), f"#!/bin/sh\nexec {shlex.join(daemon)}\n", 0o755)
        product.prepare(lab)
        yield lab
