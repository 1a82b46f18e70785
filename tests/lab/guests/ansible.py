"""Runs the Ansible role against virtual servers."""
import contextlib
import functools
import json
import os
import pathlib
import re

from lab import packages, releases
from lab.harness import expect
from lab.paths import ROOT, TESTBEDS

from .installation import build_packages, scratch_directory
from .servers import NETWORK, PATIENCE, run

OLDEST, CURRENT = BOTH = releases.BOOKWORM, releases.TRIXIE
CONFIGURATION = (ROOT / "packaging/ansible/cluster.crm").read_text()


@functools.cache
def ansible_playbook(release):
    """The words that run it."""
    run(TESTBEDS / "install-packages", "ansible-core", timeout=None)
    if release == CURRENT and "SYSTOLE_ANSIBLE" in os.environ:
        words = [os.environ["SYSTOLE_ANSIBLE"]]
    else:
        root = packages.unpacked("ansible", release)
        words = [f"PYTHONPATH={root}/usr/lib/python3/dist-packages", packages.PYTHON, f"{root}/usr/bin/ansible-playbook"]
    words = ["env", "LC_ALL=C.UTF-8", *words]
    version = re.search(r"\[core (\d+)\.(\d+)", run(*words, "--version").stdout)
    expect((int(version[1]), int(version[2])) >= (2, 19) if release == CURRENT else version[0].endswith("2.14"), version[0])
    print(f"     ansible-core {version[1]}.{version[2]}", flush=True)
    return words


class Control:
    """The machine that runs Ansible: this one, in the guests' network."""

    def __init__(self, lab):
        self.lab, self.directory = lab, scratch_directory()
        self.key = pathlib.Path(os.environ.get("VMLAB_STATE", "/run/vmlab"), lab.name, "share", "key")
        (self.directory / "cluster.crm").write_text(CONFIGURATION)
        inventory = (ROOT / "packaging/ansible/inventory.yml").read_text()
        for example, ours in (("192.0.2.200", "100"), ("192.0.2.10", "20"), ("192.0.2.", "1")):
            inventory = inventory.replace(example, NETWORK + ours)
        inventory = re.sub(r"^    (n\d):.*\n", lambda host: host[0] if host[1] in lab.names else "", inventory, flags=re.M)
        (self.directory / "inventory.yml").write_text(inventory)

    def provide(self, suffix=""):
        """The packages beside the inventory, with `suffix` added to their version."""
        for old in self.directory.glob("*.deb"):
            old.unlink()
        for name in ("systole", "systole-compat"):
            tree = scratch_directory() / name
            run("dpkg-deb", "--raw-extract", build_packages()[name], tree)
            control = tree / "DEBIAN/control"
            control.write_text(re.sub(r"^(Version: .*)", rf"\g<1>{suffix}", control.read_text(), flags=re.M))
            run("dpkg-deb", "-Znone", "--build", tree, self.directory)

    @contextlib.contextmanager
    def configured(self, text):
        (self.directory / "cluster.crm").write_text(text)
        yield
        (self.directory / "cluster.crm").write_text(CONFIGURATION)

    def play(self, release, *options, fails=False, **variables):
        """(changed tasks by host, the whole output)"""
        known = self.directory / "known_hosts"
        known.write_text("".join(
            f"{NETWORK}1{name[1:]} {self.lab.output(name, 'cat /etc/ssh/ssh_host_ed25519_key.pub')}\n" for name in self.lab.names))
        variables |= {"ansible_user": "root", "ansible_become": False, "ansible_python_interpreter": "/usr/bin/python3",
                      "ansible_ssh_private_key_file": str(self.key), "ansible_ssh_common_args": f"-o UserKnownHostsFile={known}",
                      "ansible_pipelining": True, "ansible_control_path_dir": str(self.directory)}
        variables.setdefault("systole_update_package_lists", False)  # The guests have no repository.
        variables.setdefault("systole_wait_seconds", PATIENCE)
        done = self.lab.vmlab("exec", "host", "--", "env", f"ANSIBLE_HOME={self.directory}", *ansible_playbook(release),
                              "--timeout=60", "-i", self.directory / "inventory.yml", "-e", json.dumps(variables), *options,
                              ROOT / "packaging/ansible/site.yml", check=False, timeout=1200)
        expect((done.returncode != 0) == fails, f"ansible-playbook ended with {done.returncode}:\n{done.stdout[-5000:]}")
        expect("password=secret" not in done.stdout, "the output has a password")
        expect("DEPRECATION" not in done.stdout, f"a later Ansible will refuse the role:\n{done.stdout}")
        return {host: int(count) for host, count in re.findall(r"^(n\d) +: ok=\d+ +changed=(\d+)", done.stdout, re.M)}, done.stdout


def daemons(lab):
    return [lab.unit(name, "systole", "MainPID") for name in lab.names]
