"""The check that a cluster which was built as the manual says gets no finding from `crm cluster examine`."""
import re
import subprocess

from .harness import expect

EXAMINE = "crm cluster examine"


def expect_no_finding(done: subprocess.CompletedProcess[str], *resources: str) -> None:
    """`done` is a run of EXAMINE on a node. Each of `resources` must have been examined, because "not examined" proves nothing."""
    said = done.stdout + (done.stderr or "")
    verdicts = re.findall(r"^(\S+) on \S+: (ready|partly examined|not examined|not ready|differs)$", said, re.M)
    expect(done.returncode == 0 and not any(verdict in ("not ready", "differs") for _, verdict in verdicts),
           f"{EXAMINE} exited with {done.returncode}:\n{said}")
    examined = {resource for resource, verdict in verdicts if verdict != "not examined"}
    expect(examined >= set(resources), f"not examined: {' '.join(sorted(set(resources) - examined))}\n{said}")
    print("".join(f"     {line}\n" for line in said.splitlines()), end="", flush=True)
