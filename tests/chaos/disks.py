"""The stored state of a round's hosts: how it is made, saved, lost and replaced. No daemon runs on a host whose state changes."""
import fcntl
import os
import pathlib
import shutil
import subprocess

from configuration import trial_configuration
from etc_corosync import EtcCorosync
from events import NAME, OLD_AGE, Disk, Trial
from lab import files
from lab.client import Lab, binaries
from lab.paths import ROOT
from products import HERE

JOURNAL, EXPORT = "systole/journal.sqlite*", "pacemaker/cib/cib.xml*"
OLD_JOURNALS = pathlib.Path(ROOT, "build", "chaos-journals")
AGEING = 900  # Seconds that the making of an old journal may take on a busy machine.


def _copy(source: pathlib.Path, target: pathlib.Path) -> None:
    """With owners and modes."""
    subprocess.run(["cp", "--archive", "--no-target-directory", source, target], check=True)


class Disks:
    """A saved state is a folder like a node's disk, with the folders of files.STATE."""

    def __init__(self, lab: Lab, etc: EtcCorosync) -> None:
        self.lab, self.etc, self.shelf = lab, etc, pathlib.Path(lab.directory, "saved")

    def _disk(self, node: str) -> pathlib.Path:
        return pathlib.Path(self.lab.disk(node, files.DISK["systole"])).parent

    def save(self, node: str, folder: pathlib.Path) -> None:
        folder.mkdir(parents=True)
        for name in files.STATE:
            _copy(self._disk(node) / name, folder / name)

    def snapshot(self, node: str, folder: pathlib.Path) -> None:
        """Of a running host, as its hypervisor would take it."""
        self.lab.freeze(node)
        try:
            self.save(node, folder)
        finally:
            self.lab.thaw(node)

    def _delete(self, node: str, *patterns: str) -> None:
        for path in [path for pattern in patterns for path in self._disk(node).glob(pattern) if not path.is_dir()]:
            path.unlink()

    def _wipe(self, node: str) -> None:
        """The folders stay, as a package has made them."""
        self._delete(node, *(f"{name}/**/*" for name in files.STATE))

    def change(self, node: str, how: Disk, saved: pathlib.Path) -> None:
        """`saved` is the state that a backup, a clone or a foreign host brings."""
        if how is Disk.EMPTY_JOURNAL:
            for path in self._disk(node).glob(JOURNAL):
                os.truncate(path, 0)
        elif how in (Disk.NO_JOURNAL, Disk.NO_EXPORT):
            self._delete(node, JOURNAL if how is Disk.NO_JOURNAL else EXPORT)
        elif how is not Disk.KEPT:
            self._wipe(node)
            for name in files.STATE if how is not Disk.BLANK else ():
                _copy(saved / name, self._disk(node) / name)

    def make_trial(self, node: str, trial: Trial, folder: pathlib.Path) -> None:
        """Before the round's cluster first starts. Without its cib.xml, the host is as `pcs cluster destroy` leaves it."""
        self.etc.write_alone(node, trial.name, trial.uuid)
        self.lab.exec(node, f"{HERE}/alone", str(trial.starts), "cibadmin", "--modify", "--allow-create", "--xml-text",
                      trial_configuration(trial.admin_epoch), check=True, timeout=120)
        if not trial.export:
            self._delete(node, "pacemaker/cib/*")
        self.save(node, folder)
        self._wipe(node)

    def _old_journal(self) -> pathlib.Path:
        """It takes half a minute of processor time, so it is made once for each build of the daemon, and then kept."""
        folder = OLD_JOURNALS / str(os.stat(f"{binaries()}/systoled").st_mtime_ns)
        OLD_JOURNALS.mkdir(parents=True, exist_ok=True)
        with open(OLD_JOURNALS / "lock", "wb") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if not folder.exists():
                commands = "".join(f"node attribute n1 set age {age}\n" for age in range(OLD_AGE))
                files.write(self.lab.shared("chaos/ageing"), commands)
                self.etc.write_alone("n1", NAME, "")
                self.lab.exec("n1", f"{HERE}/alone", "1", "crm", "--file", f"{HERE}/ageing", check=True, timeout=AGEING)
                for earlier in sorted(OLD_JOURNALS.glob("*/"), key=os.path.getmtime)[:-2]:
                    shutil.rmtree(earlier, ignore_errors=True)
                shutil.rmtree(unfinished := OLD_JOURNALS / "unfinished", ignore_errors=True)
                self.save("n1", unfinished)
                self._wipe("n1")
                unfinished.rename(folder)
        return folder

    def age(self, nodes: list[str]) -> None:
        """Before the round's cluster first starts."""
        old = self._old_journal()
        for node in nodes:
            for path in (*old.glob(JOURNAL), *old.glob(EXPORT)):
                _copy(path, self._disk(node) / path.relative_to(old))
