"""Makes a node's losing disk (losing_disk.py) hang, return EIO or turn read-only. Tests use Lab.spoil_disk() and Lab.thaw_disk().

A process that writes to a frozen file system cannot even be killed. So the freeze belongs to a process of its own, which is this
file run as a program. It thaws the disk when its standard input ends, and that also happens when the warden is killed.
"""
import fcntl
import os
import signal
import struct
import subprocess
import sys

KINDS = ("hang", "eio", "readonly")

_FIFREEZE, _FITHAW = 0xC0045877, 0xC0045878
_EXT4_IOC_SHUTDOWN, _FLUSHING_THE_JOURNAL = 0x8004587D, 1


def _open(root: str, device: str) -> int:
    descriptor = os.open(root, os.O_RDONLY)
    if os.fstat(descriptor).st_dev != os.stat(device).st_rdev:
        os.close(descriptor)
        raise OSError(f"{root} is not on the lab's own disk {device}")
    return descriptor


class Sickness:
    """What is wrong with the file system of `device`, which is mounted at `root` with errors=remount-ro."""

    def __init__(self, root: str, device: str) -> None:
        self.root, self.device = root, device
        self.lasting: str | None = None  # The kind that returns at each boot.
        self._freezer: subprocess.Popen | None = None

    def begin(self, kind: str) -> None:
        if kind not in KINDS:
            raise KeyError(f"a disk cannot be spoiled by {kind}, only by one of {' '.join(KINDS)}")
        self.thaw()
        disk = _open(self.root, self.device)
        try:
            if kind == "hang":
                self._freeze(disk)
            elif kind == "eio":
                fcntl.ioctl(disk, _EXT4_IOC_SHUTDOWN, struct.pack("I", _FLUSHING_THE_JOURNAL))
            else:
                with open(f"/sys/fs/ext4/{os.path.basename(self.device)}/trigger_fs_error", "w", encoding="ascii") as file:
                    file.write("the lab spoils this disk")
        finally:
            os.close(disk)

    def _freeze(self, disk: int) -> None:
        self._freezer = subprocess.Popen([sys.executable, "-I", os.path.abspath(__file__), str(disk)], pass_fds=[disk],
                                         stdin=subprocess.PIPE, stdout=subprocess.PIPE, start_new_session=True)
        if not self._freezer.stdout.readline():
            self.thaw()
            raise OSError(f"{self.root} cannot be frozen; see the warden's log")

    def hangs(self) -> bool:
        return self._freezer is not None

    def thaw(self) -> None:
        if self._freezer:
            self._freezer.communicate()
            self._freezer = None


def _hold_frozen(disk: int) -> None:
    signal.pthread_sigmask(signal.SIG_BLOCK, {signal.SIGTERM, signal.SIGHUP, signal.SIGINT})
    fcntl.ioctl(disk, _FIFREEZE, 0)
    try:
        print("frozen", flush=True)
        sys.stdin.read()
    finally:
        fcntl.ioctl(disk, _FITHAW, 0)


if __name__ == "__main__":
    _hold_frozen(int(sys.argv[1]))
