#!/usr/bin/env python3
"""The agent vrrp-track, and how the tools show and predict the nodes that it or vrrp-notify holds back."""
import contextlib
import os
import shutil
import signal
import subprocess
import tempfile
from pathlib import Path

from harness import expect, main, wait_for
from tools.doc_links import ROOT

PATIENCE = 60


class LoneTracker:
    """The agent without a cluster. Its calls of attrd_updater and vrrp-notify are recorded."""

    def __init__(self, folder):
        self.folder, self.calls = Path(folder), Path(folder, "calls")
        shutil.copy(ROOT / "agents/vrrp/vrrp-track", folder)
        for name in ("attrd_updater", "vrrp-notify"):
            (self.folder / name).write_text(f'#!/bin/sh\nprintf "%s\\n" "$*" >>{self.calls}\n')
            (self.folder / name).chmod(0o755)

    def act(self, action, **parameters):
        self.calls.write_text("")
        own = {f"OCF_RESKEY_{key}": str(value) for key, value in {"name": "up", **parameters}.items()}
        own |= {"HA_RSCTMP": str(self.folder), "PATH": f"{self.folder}:{os.environ['PATH']}"}
        done = subprocess.run([self.folder / "vrrp-track", action], env=own, capture_output=True, timeout=PATIENCE, check=False)
        expect(done.returncode == 0, done)
        return self.calls.read_text().splitlines()

    def expect(self, action, calls, **parameters):
        expect((made := self.act(action, **parameters)) == calls, f"{action} {parameters}: {made}")


@contextlib.contextmanager
def lone_tracker():
    with tempfile.TemporaryDirectory() as folder:
        yield LoneTracker(folder)


def agent(suite):
    broken = "echo first; echo 'no answer' >&2; echo; exit 3"
    reason = "-p -n up-reason -U the script exited with 3: no answer"
    with suite.step("the notifiers hear of a change before the cluster, and the reason comes last"), lone_tracker() as tracker:
        tracker.expect("start", ["tracked up 1", "-n up -U 1"], script="true")
        tracker.expect("monitor", ["-n up -U 1"], script=broken, fall=2)
        tracker.expect("monitor", ["tracked up 0", "-n up -U 0", reason], script=broken, fall=2)
        tracker.expect("monitor", ["-n up -U 0", reason], script="date; false")
        tracker.expect("monitor", ["tracked up 1", "-n up -U 1", "-n up-reason -D"], script="true")
    with suite.step("a reload keeps the verdict, also one that release 0.3.0 has stored"), lone_tracker() as tracker:
        (tracker.folder / "vrrp-track-default").write_text("1 1\n")
        tracker.expect("reload-agent", ["tracked up 1", "-n up -U 1"], script=broken, init_fail="true")
        tracker.expect("monitor", ["-n up -U 1"], script=broken, fall=2)
        tracker.act("monitor", script=broken, fall=2)
        tracker.expect("reload-agent", ["-n up -U 0", reason], script="true")
        tracker.expect("stop", ["-n up -D", "-n up-reason -D"], script="true")
    with suite.step("a reload applies a file's new weight at once"), lone_tracker() as tracker:
        (path := tracker.folder / "number").write_text("2\n")
        tracker.expect("start", ["tracked up 274", "-n up -U 274"], file=path, weight=10)
        tracker.expect("reload-agent", ["tracked up 234", "-n up -U 234", "-p -n up-reason -U the file holds 2"], file=path, weight=-10)
    with suite.step("the last words are short and plain"):
        for script, words in ((r"printf '\033[31mred\033[0m\ta\377b $(id) *'; false", "exited with 1: red ab $(id) *"),
                              ("printf 'x%.0s' {1..5000}; false", "exited with 1: " + "x" * 200), ("exit 9", "exited with 9"),
                              ("echo waiting; sleep 30", "timed out: waiting")):
            with lone_tracker() as tracker:
                told = tracker.act("start", script=script, timeout=2 if "sleep" in script else PATIENCE)[-1]
                expect(told == f"-p -n up-reason -U the script {words}", told)
    with suite.step("a service that the script starts holds nothing up, and can go on writing"), lone_tracker() as tracker:
        service = f"until [ -e {tracker.folder}/go ]; do sleep 0.1; done; seq 100000 && touch {tracker.folder}/done"
        try:
            tracker.expect("start", ["tracked up 1", "-n up -U 1"], script=f"({service}) & echo $! >{tracker.folder}/pid")
            (tracker.folder / "go").touch()
            wait_for((tracker.folder / "done").exists, PATIENCE, "the service's end")
        finally:
            with contextlib.suppress(ProcessLookupError):
                os.kill(int((tracker.folder / "pid").read_text()), signal.SIGKILL)


if __name__ == "__main__":
    main("trackers", agent)
