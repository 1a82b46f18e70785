"""Lab: one laboratory, as tests, the demo and the benchmarks use it.

    with Lab.up(3, name="mine", token=1000) as lab:
        lab.exec("n1", "crm_mon", "-1").stdout
        lab.kill("n2")
"""
import json
import os
import shutil
import signal
import socket
import subprocess
import sys
import time

from . import files, invariants, kernel, machine, packages, process, software as node_software
from .paths import ROOT

HOST = "host"
# Without the right to real-time priority, with which it could starve the laboratories that run beside it.
COROSYNC = ["/usr/bin/setpriv", "--bounding-set=-sys_nice", "/usr/sbin/corosync", "-f"]


class LabError(Exception):
    """Something that the person who asked can act on."""


def end_orderly():
    """A program that is asked to end takes its laboratories down first."""
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda received, _: sys.exit(128 + received))


def labs_directory():
    return os.environ.get("SYSTOLE_LAB_DIR", f"/tmp/systole-labs-{os.getuid()}")


def binaries():
    """Where systoled and its tools are: SYSTOLE_BIN, or the release build."""
    return os.path.abspath(os.environ.get("SYSTOLE_BIN") or f"{ROOT}/build/release/bin")


def beside_programs(*places):
    """The first of these directories that exists, relative to the one that has binaries(). Otherwise the first."""
    paths = [os.path.normpath(f"{binaries()}/../{place}") for place in places]
    return next(filter(os.path.isdir, paths), paths[0])


def agents_directory():
    """A build calls it resource.d, and an installation agents."""
    return beside_programs("resource.d", "agents")


def describe(count, name="default", nets=1, token=None, two_node=False, options=None, start=True, mode="auto",
             state_size=None, boot_delay=None, daemon=None, host_bits=200,
             provider=None, software=None, links=None, release=None, remotes=0, remote_daemon=None, layers=(),
             losing_disks=0):
    """A lab's description: what goes into lab.json. Times in milliseconds. Provider: ring, or corosync (Debian's, started
    on every node before the daemon); by default what SYSTOLE_LAB_PROVIDER says. Software: see software.py.
    Links: the networks that corosync.conf names; by default all. Remotes: so many further hosts r1, r2… run systole-remote.
    Layers: directories from packages.unpacked(), whose files the nodes have as if they were installed.
    Losing disks: each node has one of so many megabytes for /srv and the cluster's state (losing_disk.py)."""
    provider = provider or os.environ.get("SYSTOLE_LAB_PROVIDER", "ring")
    if provider not in ("ring", "corosync"):
        raise LabError(f"provider {provider} is not known: ring or corosync")
    if boot_delay is None:  # A Corosync must not be back before the others have lost it: docs/guide/providers.md.
        boot_delay = 1000 if provider == "ring" else 5000
    if not 1 <= count <= count + remotes <= 99 or not 1 <= nets <= 8:
        raise LabError("a lab has 1 to 99 nodes and 1 to 8 networks")
    loopback = mode == "loopback"
    if remotes and loopback:
        raise LabError("a lab with remote nodes needs namespaces")
    if losing_disks and (mode != "root" or state_size):
        raise LabError("a lab with losing disks needs the mode root, and cannot have a state_size")
    if software and (loopback or provider == "corosync"):
        raise LabError(f"a {software} lab needs namespaces, and the provider ring")
    # Labs on loopback share this host's addresses, so each process takes another subnet.
    address = lambda net, i: f"127.{77 + net}.{os.getpid() % 256}.{i}" if loopback else f"10.77.{net}.{i}"
    nodes = [{"name": f"n{i}", "id": i, "addresses": [address(net, i) for net in range(nets)]}
             for i in range(1, count + 1)]
    host = {"name": HOST, "id": 0, "role": HOST, "addresses": [address(net, host_bits) for net in range(nets)]}
    bin_dir = binaries()
    nodes += [{"name": f"r{i}", "id": count + i, "addresses": [address(net, count + i) for net in range(nets)],
               "remote": remote_daemon or [f"{files.LAB_BIN}/systole-remote"]} for i in range(1, remotes + 1)]
    return {"name": name, "nets": nets, "provider": provider, "token": token, "two_node": two_node, "options": options or {},
            "mode": mode,
            "start": start, "state_size": state_size, "boot_delay": boot_delay, "nodes": nodes, "host": host,
            "links": list(links or range(nets)), "software": software, "release": release, "layers": list(layers), "hidden": [],
            "losing_disks": losing_disks, "invariants": invariants.wanted(),
            "bin": bin_dir, "agents": agents_directory(), "alerts": beside_programs("alerts", "../../share/systole/alerts"),
            "libraries": beside_programs("lib"),  # A package brings its C++ library.
            "companion": COROSYNC if provider == "corosync" else None,
            "daemon": daemon or [f"{bin_dir if loopback else files.LAB_BIN}/systoled"]}


class Lab:
    def __init__(self, name="default"):
        self.name, self.directory = name, f"{labs_directory()}/{name}"
        try:
            with open(f"{self.directory}/lab.json", encoding="utf-8") as file:
                self.lab = json.load(file)
        except FileNotFoundError:
            raise LabError(f"no lab {name} is up: ./dev cluster up 3 --lab {name}") from None
        self._machines = {}
        self.violation_files = [self.shared(invariants.FILE)]

    # Up and down ------------------------------------------------------------------------------------------

    @classmethod
    def up(cls, count, name="default", mode="auto", **description):
        """Builds the lab and starts its nodes. Mode auto: namespaces as root or as an ordinary user, or else, saying
        so, loopback. Raises LabError."""
        directory = f"{labs_directory()}/{name}"
        if os.path.exists(f"{directory}/lab.json") and cls(name).running():
            raise LabError(f"lab {name} is already up: ./dev cluster down --lab {name}")
        modes = [mode] if mode != "auto" else (["root"] if os.geteuid() == 0 else []) + ["user", "loopback"]
        if mode == "auto" and (description.get("software") or description.get("remotes")):
            modes.remove("loopback")
        reasons = []
        for each in modes:
            lab = describe(count, name=name, mode=each, **description)
            problem = cls._try(directory, lab)
            if problem is None:
                if each == "loopback" and reasons:
                    print(f"This machine allows no namespaces ({reasons[0]}): the nodes run on loopback addresses, "
                          "without floating addresses and without cuts.", file=sys.stderr)
                return cls(name)
            reasons.append(f"{each}: {problem}")
        raise LabError("the lab cannot be built: " + "; ".join(reasons))

    @staticmethod
    def _try(directory, lab):
        """None, or why a lab of this mode cannot be built here."""
        shutil.rmtree(directory, ignore_errors=True)
        os.makedirs(directory, mode=0o755)
        if lab["software"]:
            try:
                layers, lab["hidden"] = node_software.prepare(lab["software"], lab["bin"], f"{directory}/software", lab["release"])
                lab["layers"] += layers
            except packages.PackageError as error:
                shutil.rmtree(directory, ignore_errors=True)
                raise LabError(str(error)) from None
        files.write(f"{directory}/lab.json", json.dumps(lab, indent=1))
        read, write = os.pipe()
        warden = os.path.join(os.path.dirname(os.path.abspath(__file__)), "warden.py")
        with open(f"{directory}/warden.log", "w", encoding="utf-8") as log:
            child = subprocess.Popen([sys.executable, warden, directory, str(write)], pass_fds=[write],
                                     stdin=subprocess.DEVNULL, stdout=log, stderr=log, start_new_session=True, cwd="/")
        os.close(write)
        files.write(f"{directory}/warden.json", json.dumps({"pid": child.pid, "started": process.start_time(child.pid)}))
        message = os.read(read, 65536).decode(errors="replace")
        os.close(read)
        if message == "ok":
            child.returncode = 0  # It outlives this process; not ours to wait for.
            return None
        child.wait()
        with open(f"{directory}/warden.log", encoding="utf-8", errors="replace") as log:
            problem = message or log.read().strip().rsplit("\n", 1)[-1] or "its warden ended without a word"
        shutil.rmtree(directory, ignore_errors=True)
        return problem

    def _warden(self):
        try:
            with open(f"{self.directory}/warden.json", encoding="utf-8") as file:
                return json.load(file)
        except FileNotFoundError:
            return {"pid": 0, "started": ""}

    def running(self):
        warden = self._warden()
        return process.alive(warden["pid"], warden["started"])

    def down(self):
        """Ends every process of the lab, and its folder. Raises LabError if a daemon has ever violated an invariant."""
        warden = self._warden()
        if self.running():
            try:
                self.ask("down")
            except (OSError, LabError):
                pass
            if not self._gone(warden, 10):
                process.send([warden["pid"]], signal.SIGKILL)  # The nodes die with it.
                self._gone(warden, 10)
        violations = invariants.collect(self.violation_files)
        shutil.rmtree(self.directory, ignore_errors=True)
        if violations:
            raise LabError("\n".join(violations))

    @staticmethod
    def _gone(warden, seconds):
        deadline = time.monotonic() + seconds
        while process.alive(warden["pid"], warden["started"]):
            if time.monotonic() > deadline:
                return False
            time.sleep(0.005)
        return True

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.down()

    # Orders -----------------------------------------------------------------------------------------------

    def ask(self, what, **request):
        with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as sock:
            sock.settimeout(60)
            try:
                sock.connect(f"{self.directory}/control")
            except OSError as error:
                raise LabError(f"lab {self.name}'s warden does not answer ({error}): "
                               f"./dev cluster down --lab {self.name}") from None
            sock.sendall(json.dumps({"do": what, **request}).encode() + b"\n")
            data = b""
            while not data.endswith(b"\n"):
                chunk = sock.recv(1 << 20)
                if not chunk:
                    if what == "down":
                        return {}
                    raise LabError(f"lab {self.name}'s warden ended; see {self.directory}/warden.log")
                data += chunk
        answer = json.loads(data)
        if "error" in answer:
            raise LabError(answer["error"])
        return answer

    def status(self):
        status = self.ask("status")
        self._machines = status["machines"]
        return status

    def kill(self, node):
        """Power loss. Returns the wall-clock second at which it began."""
        return self.ask("kill", node=node)["time"]

    def start(self, node, daemon=True):
        self._machines = {}
        return self.ask("start", node=node, daemon=daemon)

    def stop(self, node, seconds=60):
        """Orderly: SIGTERM to the node's daemon, and waits for its end. Returns its exit status."""
        return self._end_daemon(node, signal.SIGTERM, seconds)

    def kill_daemon(self, node):
        """SIGKILL to the node's main daemon only: its resources stay. Waits for its end, before which start() does nothing."""
        self._end_daemon(node, signal.SIGKILL, 60)

    def _end_daemon(self, node, number, seconds):
        killed = self.ask("signal", node=node, number=int(number))["daemon"]
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            state = self.ask("daemon", node=node)
            if state["daemon"] is None or state["daemon"] != killed:
                return state["exit"]
            time.sleep(0.005)
        raise LabError(f"the daemon on {node} did not stop within {seconds} s")

    def main_thread_held(self, node):
        """A context in which the main thread of the node's daemon stands still, and its other threads go on."""
        inside = process.in_pid_namespace(self.pid(node))
        return kernel.thread_held(next(pid for pid in inside if process.name(pid) == "systoled"))

    def freeze(self, node):
        self.ask("freeze", node=node)

    def thaw(self, node):
        self.ask("thaw", node=node)

    def spoil_disk(self, node, kind, lasting=False):
        """Makes the node's losing disk "hang", return "eio" or turn "readonly". A power loss repairs it, unless it is `lasting`.
        Returns the wall-clock second at which it began. The caller must not itself write to a disk that hangs."""
        return self.ask("spoil_disk", node=node, kind=kind, lasting=lasting)["time"]

    def thaw_disk(self, node):
        """Ends a hang, if there is one. After any other kind, even a lasting one, the next power loss repairs the disk."""
        self.ask("thaw_disk", node=node)

    def cut(self, node, peer=None, net=None, oneway=False):
        """Returns the cut, for heal()."""
        return self.ask("cut", node=node, **{"from": peer}, net=net, oneway=oneway)

    def unplug(self, node, net=None):
        """As cut(), but the node sees that its link has no carrier."""
        return self.ask("cut", node=node, net=net, unplugged=True)

    def slow(self, node, milliseconds):
        """All that the node sends and hears takes so much longer, until heal()."""
        self.ask("cut", node=node, delay=milliseconds)

    def heal(self, cut=None):
        """Ends that cut, or all."""
        self.ask("heal", cut=cut)

    def power(self, action, node):
        answer = self.ask("power", action=action, node=node, by="a person")
        return answer["code"], answer["text"]

    def events(self):
        with open(f"{self.directory}/events.jsonl", encoding="utf-8") as file:
            return [json.loads(line) for line in file]

    # Nodes ------------------------------------------------------------------------------------------------

    @property
    def names(self):
        return [node["name"] for node in self.lab["nodes"] if "remote" not in node]

    @property
    def remotes(self):
        return [node["name"] for node in self.lab["nodes"] if "remote" in node]

    @property
    def loopback(self):
        return self.lab["mode"] == "loopback"

    def address(self, node, net=0):
        return next(n["addresses"][net] for n in self.lab["nodes"] + [self.lab["host"]] if n["name"] == node)

    def pid(self, node):
        return self._record(node)["pid"]

    def disk(self, node, path):
        """Where a file of the node's disk (an absolute path as the node sees it) is on this host."""
        for folder, target in files.DISK.items():
            if path == target or path.startswith(target + "/"):
                mounted = self.lab["state_size"] and folder in files.STATE and not self.loopback
                mounted = mounted or (self.lab.get("losing_disks") and folder in files.LOSING)
                root = f"/proc/{self._warden()['pid']}/root" if mounted else ""
                return f"{root}{self.directory}/nodes/{node}/{folder}{path[len(target):]}"
        raise LabError(f"{path} is not on a node's own disk: {' '.join(files.DISK.values())}")

    def write(self, node, path, text, mode=0o644):
        files.write(self.disk(node, path), text, mode)

    def shared(self, name):
        """A file that all nodes see as /run/lab/NAME, on this host."""
        return f"{self.directory}/shared/{name}"

    def log(self, node, program="systole"):
        try:
            with open(self.disk(node, f"/var/log/{program}.log"), encoding="utf-8", errors="replace") as file:
                return file.read()
        except FileNotFoundError:
            return ""

    def _record(self, node):
        record = self._machines.get(node)
        if not record or not process.alive(record["pid"], record["started"]):
            if self.loopback and node == HOST:
                return {"pid": 0, "environment": machine.base_environment()}
            record = self.status()["machines"].get(node)
            if record is None:
                raise LabError(f"this lab has no node {node}; it has {' '.join(self._machines)}")
            if not record["on"]:
                raise LabError(f"{node} is off: ./dev cluster start {node} --lab {self.name}")
        return record

    def command(self, node, *argv):
        """(argv, environment) that run `argv` inside a node, or in the client's namespace (`host`)."""
        record = self._record(node)
        environment = dict(record["environment"])
        if self.loopback:
            if node == HOST:
                environment["PATH"] = f"{self.lab['bin']}:{environment['PATH']}"
            return ["/usr/bin/env", "-C", "/", *argv], environment
        inside = ["nsenter", "-t", str(record["pid"]), "-m", "-n", "-p", "-u", "-i", "-w"]
        if self.lab["mode"] == "user":
            inside += ["-U", "--preserve-credentials"]
        return [*inside, "--", *argv], environment

    def exec(self, node, *argv, check=False, timeout=60, input=None):  # pylint: disable=redefined-builtin
        """Runs to its end. Returns the CompletedProcess, with text output."""
        full, environment = self.command(node, *argv)
        result = subprocess.run(full, env=environment, input=input, text=True, stdout=subprocess.PIPE,
                                stderr=subprocess.PIPE, timeout=timeout, check=False, errors="replace",
                                **({} if input is not None else {"stdin": subprocess.DEVNULL}))
        if check and result.returncode != 0:
            raise LabError(f"{node}: {' '.join(argv)} exited with {result.returncode}:\n{result.stdout}{result.stderr}")
        return result

    def spawn(self, node, *argv, **options):
        """Starts `argv` inside a node and returns the Popen, in a session of its own: see end_of()."""
        full, environment = self.command(node, *argv)
        return subprocess.Popen(full, env=environment, start_new_session=True, **options)

    @staticmethod
    def end_of(child):
        """Kills what spawn() started: nsenter, and the command in the node that it only watches."""
        try:
            os.killpg(child.pid, signal.SIGKILL)
        except ProcessLookupError:
            pass
        child.wait()


def all_labs():
    try:
        return sorted(n for n in os.listdir(labs_directory()) if os.path.exists(f"{labs_directory()}/{n}/lab.json"))
    except FileNotFoundError:
        return []
