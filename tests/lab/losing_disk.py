"""A disk that loses what was not synced when its node loses power: ext4 on a loop device, whose image is in memory.

A power loss shuts the file system down without writing its journal or its cached pages. The next mount replays the journal.
It cannot show a missing sync of a directory once another file has been synced, because ext4 has one journal for all files.
"""
import contextlib
import errno
import fcntl
import os
import struct
import subprocess
import time

from . import kernel
from .sick_disks import Sickness

_EXT4_IOC_SHUTDOWN, _WITHOUT_FLUSHING = 0x8004587D, 2
# Otherwise ext4 would sync every 5 s, and also a file that replaces another. Discarding frees the image's memory.
_OPTIONS = "commit=600,noauto_da_alloc,discard,noinit_itable,errors=remount-ro"


def _run(*argv: str) -> str:
    done = subprocess.run(argv, text=True, capture_output=True, check=False)
    if done.returncode != 0:
        raise OSError(f"{' '.join(argv)} failed: {done.stderr.strip()}")
    return done.stdout.strip()


class LosingDisk:
    def __init__(self, directory: str, folders: tuple[str, ...], megabytes: int) -> None:
        """It takes the place of these folders of `directory`, with their contents, in this process's mount namespace."""
        self.directory, self.folders, self.root = directory, folders, f"{directory}/losing"
        with open(os.memfd_create("disk"), "wb") as image:
            image.truncate(megabytes << 20)
            self.device = _run("losetup", "--find", "--show", f"/proc/{os.getpid()}/fd/{image.fileno()}")
        self.sickness = Sickness(self.root, self.device)
        self.held = os.open(self.device, os.O_RDONLY)
        _run("losetup", "--detach", self.device)  # The kernel does so when this process has ended.
        _run("mkfs.ext4", "-q", "-b", "4096", "-J", "size=16", "-E", "lazy_journal_init=1", self.device)
        self._mount()
        _run("mv", *(f"{directory}/{folder}" for folder in folders), self.root)
        _run("sync", "--file-system", self.root)
        self._bind()

    def _mount(self) -> None:
        os.mkdir(self.root)
        kernel.mount(self.device, self.root, "ext4", 0, _OPTIONS)

    def _bind(self) -> None:
        for folder in self.folders:
            os.mkdir(f"{self.directory}/{folder}")
            kernel.mount(f"{self.root}/{folder}", f"{self.directory}/{folder}", None, kernel.MS_BIND)

    def _shut_down(self) -> None:
        root = os.open(self.root, os.O_RDONLY)
        fcntl.ioctl(root, _EXT4_IOC_SHUTDOWN, struct.pack("I", _WITHOUT_FLUSHING))
        os.close(root)

    def fail_hanging_writes(self) -> None:
        """A process that waits for a frozen disk does not end. A thaw alone would let its write outlast the power loss."""
        if self.sickness.hangs():
            self._shut_down()
            self.sickness.thaw()

    def lose_power(self) -> None:
        """The node's processes must have ended. Afterwards the folders hold what its next boot finds."""
        self._shut_down()
        for path in (*(f"{self.directory}/{folder}" for folder in self.folders), self.root):
            kernel.detach(path)
            os.rmdir(path)  # This also removes the copies of the mount that the other nodes got when they booted.
        self._await_release()
        self._mount()
        self._bind()

    def _await_release(self) -> None:
        deadline = time.monotonic() + 20
        while time.monotonic() < deadline:
            with contextlib.suppress(OSError):  # It is busy while it is mounted anywhere.
                return os.close(os.open(self.device, os.O_RDONLY | os.O_EXCL))
            time.sleep(0.002)
        raise OSError(errno.EBUSY, f"a process outside the node still uses its disk {self.device}")
