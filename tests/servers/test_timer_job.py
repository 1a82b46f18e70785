#!/usr/bin/env python3
"""The job of docs/guide/deploying.md on two virtual machines with systemd and a BMC each.

The units and the command are those of the page. Only the schedule is replaced, by a drop-in.
"""
import contextlib
import dataclasses
import os
import re
import shlex
import shutil
import tempfile
import textwrap
import time

from lab.examination import EXAMINE, expect_no_finding
from lab.guests.servers import NETWORK, PATIENCE, run
from lab.guests.watchdog import SHARE, Guests
from lab.harness import binaries, expect, main, wait_for
from lab.paths import ROOT, TESTBEDS

PAGE = ROOT / "docs/guide/deploying.md"
LINGER = 25  # Seconds. The default timeout of a stop is shorter.
OFTEN = "*:*:0/2"
# A run makes directories on this machine, which stamps them with one clock for all guests. It goes on until it has
# lingered after a SIGTERM, or until the test ends it.
JOB = f"""#!/usr/bin/perl
use Sys::Hostname;
my $run = "{SHARE}/ticks/" . hostname() . "-" . time() . "-$$";
my ($end, $tick);
mkdir $run or die;
$SIG{{TERM}} = sub {{ $end = time() + {LINGER} }};
until (-e "/run/finish" or $end && time() > $end) {{
  mkdir "$run/" . ++$tick;
  select undef, undef, undef, 0.2;
}}
mkdir "$run/end";
"""
INSTALL = f"""
cp {SHARE}/systole.service {SHARE}/nightly.* /etc/systemd/system/
install {SHARE}/nightly /usr/local/bin/
mkdir /etc/systemd/system/nightly.timer.d
echo SYSTOLE_LOG={SHARE}/$(hostname).log >/etc/default/systole
systemctl daemon-reload
systemctl start systole
"""


def recipe():
    """The units by their names, and the command that makes the resource."""
    section = PAGE.read_text().split("\n## A job that runs on one node\n")[1].split("\n## ")[0]
    units = {name: textwrap.dedent(text) for name, text in re.findall(r"`/etc/systemd/system/(\S+)`:\n((?:    .*\n|\n)+)", section)}
    commands = re.findall(r"^    (crm .*)", section, re.M)
    expect(sorted(units) == ["nightly.service", "nightly.timer"] and len(commands) == 1, f"the page has {units} and {commands}")
    return units, commands[0]


@dataclasses.dataclass(order=True)
class Run:
    first: float
    last: float
    node: str
    has_ended: bool  # By itself, and not by SIGKILL or a power loss.


class JobGuests(Guests):
    def install(self, units):
        for name, text in {**units, "nightly": JOB}.items():
            (self.share / name).write_text(text)
        shutil.copy(f"{binaries()}/systole-fence-ipmi", self.share)
        self.on_each(f"cp {SHARE}/systole-fence-ipmi /usr/local/lib/systole/bin/\n{INSTALL}")

    def schedule(self, calendar):
        self.on_each(f"printf '[Timer]\\nOnCalendar=\\nOnCalendar={calendar}\\nAccuracySec=1s\\n' "
                     ">/etc/systemd/system/nightly.timer.d/schedule.conf; systemctl daemon-reload")

    def runs(self):
        found = []
        for directory in (self.share / "ticks").iterdir():
            if times := [tick.stat().st_mtime for tick in directory.iterdir()]:
                found.append(Run(min(times), max(times), directory.name.split("-")[0], (directory / "end").exists()))
        return sorted(found)

    def wait_runs(self, *nodes):
        """Waits for as many runs as there are `nodes`. They must have been on these, one after the other."""
        wait_for(lambda: len(self.runs()) >= len(nodes), PATIENCE, f"the job has run {len(nodes)} times", every=1)
        time.sleep(2)  # A run that goes on beside the new one leaves more marks.
        runs = self.runs()
        expect(all(a.last < b.first for a, b in zip(runs, runs[1:])), f"the job ran twice at once: {runs}")
        expect(tuple(each.node for each in runs) == nodes, f"the job should have run on {nodes}: {runs}")
        return runs

    def states(self, name):
        return self.shell(name, "systemctl is-active nightly.timer nightly.service", check=False).stdout.split()

    def move(self, name):
        self.shell(name, f"crm -w resource move nightly {name}")
        view = self.wait_view(name, lambda view: view.running_on("nightly") == [name], f"the timer is on {name}")
        expect(view.online == self.names and not view.failures, self.shell(name, "crm_mon -1").stdout)


@contextlib.contextmanager
def guests(suite):
    run(TESTBEDS / "install-packages", "dbus", "systemd", timeout=None)
    lab = JobGuests(2, timers="token: 20000")
    with tempfile.TemporaryDirectory(prefix="systole-job-") as directory:
        try:
            with suite.step("two guests boot with systemd, and keep their files through a power loss"):
                lab.boot("--systemd", "--root-disk", "512M")
                run(TESTBEDS / "ipmi-bmc", "start", "--dir", directory, "--netns", f"vmlab-{lab.share.parent.name}",
                    "--command", shlex.join(map(str, [*lab.command, "power"])), *(f"{n}={NETWORK}20{n[1:]}" for n in lab.names))
            suite.lab = lab
            yield lab
        finally:
            suite.lab = None
            run(TESTBEDS / "ipmi-bmc", "stop", "--dir", directory, check=False)
            lab.vmlab("down")


def begins_on_one_node(suite, lab):
    with suite.step("with the units and the command of the page, the job runs on one node"):
        units, command = recipe()
        lab.install(units)
        lab.schedule(OFTEN)
        lab.wait_view("n1", lambda view: view.online == lab.names, "both nodes are online")
        lines = ["property stonith-action=off", "rsc_defaults resource-stickiness=100",
                 *(f"primitive bmc-{n} stonith:ipmi params ip={NETWORK}20{n[1:]} username=admin password=secret pcmk_host_list={n}"
                   for n in lab.names)]
        lab.shell("n1", "crm configure load update - <<'END'\n" + "\n".join(lines) + f"\nEND\n{command}")
        holder, = lab.wait_view("n1", lambda view: view.running_on("nightly"), "the timer runs").running_on("nightly")
        lab.wait_runs(holder)
        expect_no_finding(lab.shell("n1", EXAMINE, check=False), "nightly")
        return holder


def timer_job(suite):
    if os.geteuid() != 0:
        suite.skip("the job", "virtual machines need root")
        return
    with guests(suite) as lab:
        first = begins_on_one_node(suite, lab)
        second = lab.other(first)
        with suite.step("a move during a run waits until the run has ended, although that is slow"):
            lab.move(second)
            runs = lab.wait_runs(first, second)
            expect(runs[0].has_ended, f"the run was killed: {runs}")
        with suite.step("after a power loss during a run, the other node takes the timer"):
            lab.shell(first, "crm -w resource clear nightly")
            lab.shell(second, "sync")
            lab.vmlab("kill", second)
            missed = lab.wait_runs(first, second, first)[-1].first
        with suite.step("the lost node boots and joins, and starts neither unit"):
            lab.vmlab("power", "on", second)
            wait_for(lambda: lab.shell(second, ":", check=False).returncode == 0, PATIENCE, f"{second} has booted", every=1)
            lab.shell(second, "systemctl start timers.target systole; test -e /etc/systemd/system/nightly.timer")
            lab.wait_view(first, lambda view: view.online == lab.names, "both nodes are online")
            lab.shell(first, f"crm_resource --wait --timeout={PATIENCE}s")
            expect(lab.states(second) == ["inactive", "inactive"], lab.states(second))
            lab.wait_runs(first, second, first)
        with suite.step("on the way back, the timer does not repeat the run that was due while its node was off"):
            lab.schedule(time.strftime("%F %T UTC", time.gmtime(missed - 1)))
            lab.shell(first, "touch /run/finish")
            lab.move(second)
            time.sleep(5)  # A persistent timer would elapse at once.
            expect(lab.states(second) == ["active", "inactive"], lab.states(second))
            lab.wait_runs(first, second, first)
        with suite.step("the next run that is due is on that node"):
            lab.schedule(OFTEN)
            lab.shell(second, "systemctl restart nightly.timer")  # systemd looks no further at a timer that has elapsed.
            lab.wait_runs(first, second, first, second)


if __name__ == "__main__":
    main("timer-job", timer_job)
