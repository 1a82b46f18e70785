#!/usr/bin/env python3
"""ocf:systole:Process by itself: what its program gets, and that a stop ends every descendant and nothing else."""
import contextlib
import os
import pathlib
import pwd
import resource
import select
import shutil
import signal
import socket
import subprocess
import sys
import tempfile
import time

from lab.harness import binaries, expect, main, wait_for

AGENT = str(pathlib.Path(binaries()).parent / "resource.d/systole/Process")
# Each worker holds the file "alive" open, so the test sees it whatever the agent believes. One ends slowly, one ignores
# the signal, and one has left its parent, its session and its environment.
WORKERS = """exec 9>>alive
perl -e '$SIG{TERM} = sub { select undef, undef, undef, 0.3; open F, ">ended-slowly"; exit }; open F, ">slow"; sleep 600' &
(setsid env -i /bin/sh -c 'echo >escaped; exec /bin/sleep 600' &)
[ -z "$1" ] || (trap '' TERM; echo >deaf; exec sleep 600) &
wait
"""


class Place:
    def __init__(self, folder):
        self.folder = pathlib.Path(folder)
        self.folder.chmod(0o777)
        self.names = set()
        self.wrapper = []  # A command that runs the agent.

    def script(self, text, name="program"):
        (self.folder / name).write_text("#!/bin/sh\n" + text)
        (self.folder / name).chmod(0o755)
        return str(self.folder / name)

    def act(self, action, code, name="app", timeout=20000, **parameters):
        self.names.add(name)
        given = {"directory": self.folder, "start_wait": "50ms", "CRM_meta_timeout": timeout, **parameters}
        variables = {"HA_RSCTMP": str(self.folder / "state"), "OCF_RESOURCE_INSTANCE": name, "PRIVATE": "1", "SYSTOLE_WATCHES": "1",
                     "SYSTOLE_LOG": str(self.folder / "log"), **{f"OCF_RESKEY_{key}": str(value) for key, value in given.items()}}
        done = subprocess.run([*self.wrapper, AGENT, action], env=variables, capture_output=True, text=True, timeout=60,
                              check=False)
        expect(done.returncode == code, f"{action} returned {done.returncode}, not {code}: {done.stderr}")
        return done.stdout + done.stderr

    def text(self, name):
        return wait_for(lambda: (self.folder / name).exists() and (self.folder / name).read_text(), 30, name)

    def record(self, name="app"):
        return self.folder / "state" / f"Process-{name}"

    def pids(self, name="app"):
        """The keeper's and the program's."""
        return [int(word) for word in self.record(name).read_text().split()[2:4]]

    def workers(self):
        found = []
        for link in pathlib.Path("/proc").glob("[0-9]*"):
            with contextlib.suppress(OSError):
                if os.readlink(link / "fd/9") == str(self.folder / "alive"):
                    found.append(int(link.name))
        return found

    def start_workers(self, deaf=False):
        signs = [self.folder / name for name in ("slow", "escaped", "deaf")[:3 if deaf else 2]]
        for sign in (*signs, self.folder / "ended-slowly"):
            sign.unlink(missing_ok=True)
        self.act("start", 0, command=self.script(WORKERS), arguments="deaf" if deaf else "")
        wait_for(lambda: all(sign.exists() for sign in signs), 30, "the workers")


@contextlib.contextmanager
def fresh_place():
    with tempfile.TemporaryDirectory(prefix="systole-process-") as folder:
        place = Place(folder)
        try:
            yield place
        finally:
            for name in list(place.names):
                place.act("stop", 0, name, stop_signal="KILL")


def has_ended(pid):
    try:
        return pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[0] == "Z"
    except OSError:
        return True


def kill(pid):
    os.kill(pid, signal.SIGKILL)
    wait_for(lambda: has_ended(pid), 30, f"the end of {pid}")


def launching(suite):
    with fresh_place() as place:
        with suite.step("arguments and variables arrive as they were written, and nothing of the agent's environment"):
            program = place.script('printf "<%s>" "$@" "$A" "$B" "$PWD" "$PRIVATE$OCF_RESKEY_command" >seen; exec sleep 600')
            place.act("monitor", 7, command=program)
            place.act("start", 0, command=program, arguments="""'a b' $(id) "*" ; '' c\\ d""", environment="A='1 2' B=$HOME")
            expect(place.text("seen") == f"<a b><$(id)><*><;><><c d><1 2><$HOME><{place.folder}><>", place.text("seen"))
        with suite.step("a second start changes nothing, and a monitor offers the program to be watched"):
            pids = place.pids()
            place.act("start", 0, command=program)
            expect(place.pids() == pids and place.act("monitor", 0).startswith(f"app {pids[1]} "), place.record().read_text())
        with suite.step("both of its streams reach the log under the resource's name, and the stop sends stop_signal"):
            chatty = place.script("trap 'echo by QUIT; exit' QUIT; echo one; printf '\\033two\\n' >&2\n"
                                  "while :; do sleep 0.05; done")
            place.act("start", 0, "chatty", command=chatty)
            wait_for(lambda: "two" in place.text("log"), 30, "the output")
            place.act("stop", 0, "chatty", stop_signal="SIGQUIT")
            lines = [line for line in place.text("log").splitlines() if " chatty[" in line and "Quit" not in line]
            expect([line.split("info: ")[1] for line in lines] == ["one", "?two", "by QUIT"], place.text("log"))
        if os.geteuid() != 0:
            return suite.skip("a program runs as another user", "that needs root")
        with suite.step("a program runs as its user, without root's groups, and is stopped"):
            nobody = pwd.getpwnam("nobody")
            place.act("start", 0, "modest", user="nobody", command=place.script(
                "set -e; echo hello >/dev/stderr; echo $(id -u; id -G) $USER >user; exec sleep 600"))
            expect(place.text("user") == f"{nobody.pw_uid} {nobody.pw_gid} nobody\n", place.text("user"))
            program = place.pids("modest")[1]
            place.act("stop", 0, "modest")
            expect(has_ended(program), "it runs")
    return None


def allowances(suite):
    def limits(pid):
        rows = pathlib.Path(f"/proc/{pid}/limits").read_text().splitlines()
        return {row[4:26].strip(): row[26:].split()[:2] for row in rows}
    hard = resource.getrlimit(resource.RLIMIT_NOFILE)[1]
    with fresh_place() as place:
        program = place.script("umask >$1; exec sleep 600")
        place.wrapper = ["sh", "-c", 'ulimit -Sn 1024; umask 077; exec "$@"', "sh"]
        with suite.step("by default a program may open more than 1024 files, and has the umask 0022"):
            place.act("start", 0, "usual", command=program, arguments="usual")
            found = limits(place.pids("usual")[1])
            expect(found["open files"] == [str(min(hard, 65536)), str(hard)] and place.text("usual") == "0022\n", found)
        with suite.step("limits and the umask are given to the program, and do not bind its keeper"):
            place.act("start", 0, command=program, arguments="given", umask="027", limit_nofile="16:64", limit_core="0",
                      limit_memlock="4K:8K", limit_stack="2M", limit_nproc="2000")
            keeper, found = (limits(pid) for pid in place.pids())
            wanted = {"open files": ["16", "64"], "core file size": ["0", "0"], "locked memory": ["4096", "8192"],
                      "stack size": ["2097152"] * 2, "processes": ["2000"] * 2}
            expect(wanted.items() <= found.items() and keeper["open files"][0] == "1024", found)
            expect(place.text("given") == "0027\n", place.text("given"))
        if os.geteuid() != 0:
            return suite.skip("another user binds a low port", "that needs root")
        with suite.step("another user can bind a low port with its capability, and has no other"):
            place.wrapper = ["unshare", "--net"]
            given = {"user": "nobody", "command": place.script(
                "set -e; perl -MIO::Socket::INET -e 'IO::Socket::INET->new(LocalPort => 80, Listen => 1) or die $!'\n"
                "grep -E 'Cap(Prm|Eff)' /proc/self/status >rights; exec sleep 600", "server")}
            expect("Permission denied" in place.act("start", 1, "low", start_wait="19s", **given), "it needs no right")
            place.act("start", 0, "low", ambient_capabilities="CAP_NET_BIND_SERVICE", **given)
            expect([int(word, 16) for word in place.text("rights").split()[1::2]] == [1 << 10] * 2, place.text("rights"))
        with suite.step("a start fails with the reason if the node cannot grant what is asked"):
            place.wrapper = ["setpriv", "--bounding-set", "-net_raw,-sys_resource"]
            for words, given in (("cannot grant CAP_NET_RAW", {"ambient_capabilities": "CAP_NET_RAW"}),
                                 ("cannot raise limit_nofile above", {"limit_nofile": hard + 1})):
                expect(words in place.act("start", 1, "denied", command=program, **given), words)
    return None


def reloading(suite):
    with fresh_place() as place:
        with suite.step("a reload sends reload_signal to the program alone, and reload-agent sends nothing"):
            place.act("reload", 7, reload_signal="HUP")
            place.act("start", 0, command=place.script(
                "trap 'echo HUP >>heard' HUP; trap 'echo USR1 >>heard' USR1; sleep 600 & echo $! >worker\n"
                "while :; do sleep 0.02; done"))
            worker = int(place.text("worker"))
            place.act("reload-agent", 0, reload_signal="HUP")
            place.act("reload", 0, reload_signal="SIGUSR1")
            expect(place.text("heard") == "USR1\n" and not has_ended(worker), place.text("heard"))
        with suite.step("without a signal it says what to set, and a wrong one is refused but keeps no program down"):
            expect("ocf-exit-reason:set the parameter reload_signal" in place.act("reload", 3), "no advice")
            for action in ("reload", "validate-all"):
                expect('reload_signal is "KILL"' in place.act(action, 6, command="sleep", reload_signal="KILL"), action)
            place.act("start", 0, "other", command="sleep", arguments="600", reload_signal="KILL")


def journal(suite):
    def field(name, value):
        return f"{name}\n".encode() + len(value).to_bytes(8, "little") + f"{value}\n".encode()
    with fresh_place() as place, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as entries:
        with suite.step("a line in the journal has the fields by which health advises to look for it"):
            (place.folder / "run/systemd/journal").mkdir(parents=True)
            entries.bind(str(place.folder / "run/systemd/journal/socket"))
            entries.settimeout(30)
            place.wrapper = ["unshare", "--map-root-user", "--mount", "sh", "-c",
                             'mount --bind "$0" /run && exec env -u SYSTOLE_LOG "$@"', place.folder / "run"]
            place.act("start", 0, CRM_meta_on_node="n1", command=place.script(
                "echo hello; for part in 1 2 3; do until [ -e go$part ]; do sleep 0.02; done; seq 4000; done; echo last; exit 1"))
            place.wrapper = []
            entry = entries.recv(4096)
            for name, value in (("SYSTOLE_RESOURCE", "app"), ("SYSTOLE_NODE", "n1"), ("SYSLOG_IDENTIFIER", "app"),
                                ("MESSAGE", "[output] info: hello")):
                expect(field(name, value) in entry, entry)
        with suite.step("a program gets 10,000 lines into the journal within 30 s, and the log says that the rest is dropped"):
            for part, lines in ((1, 4000), (2, 4000), (3, 2000)):  # In parts, so that the queue of the log has room.
                (place.folder / f"go{part}").touch()
                entry = [entries.recv(4096) for _ in range(lines)][-1]
            expect(b"its output is dropped" in entry and field("SYSTOLE_RESOURCE", "app") in entry, entry)
            wait_for(lambda: place.record().read_text().startswith("process 1 - "), 30, "the program's end")
            expect("4000 | last" in place.act("monitor", 7), "the reason lacks the dropped lines")
            expect(not select.select([entries], [], [], 0.2)[0], "more lines were logged")


def refusals(suite):
    with fresh_place() as place:
        with suite.step("a failed start quotes the program's last lines, and the monitor says how it ended"):
            program = place.script("seq 100; echo 'port 80 is in use' >&2; exit 3")
            said = place.act("start", 1, command=program, start_wait="19s")
            expect("exited with status 3. Its last output: 99 | 100 | port 80 is in use\n" in said, said)
            expect("exited with status 3" in place.act("monitor", 7), "no reason")
        with suite.step("a password that the program prints is hidden in the log and in the reason"):
            said = place.act("start", 1, command=place.script('printf "no login with $DB_PASSWORD"; exit 1'), start_wait="19s",
                             environment="A=1 DB_PASSWORD=hunter2")
            place.act("stop", 0)
            expect("no login with ***" in said and "no login with ***" in place.text("log"), said + place.text("log"))
        with suite.step("a program that makes itself a daemon is told to stay in the foreground, and its daemon is stopped"):
            said = place.act("start", 1, command=place.script("exec 9>>alive; setsid sleep 600 &"), start_wait="19s")
            expect("must stay in the foreground" in said and "has left" in place.act("monitor", 1), said)
            place.act("stop", 0)
            expect(not place.workers(), place.workers())
        (place.folder / "text").write_text("touch by-shell\n")
        (place.folder / "text").chmod(0o755)
        for code, words, parameters in (
                (6, "command is missing", {"command": ""}), (6, "relative path", {"command": "./program"}),
                (5, "does not exist", {"command": "/nowhere/app"}), (6, "parameter arguments", {"command": "/bin/sleep 5"}),
                (5, "user nemo does not", {"user": "nemo"}), (5, "group nemo does not", {"group": "nemo"}),
                (5, "directory /nowhere", {"directory": "/nowhere"}), (6, "closing quote", {"arguments": "'a"}),
                (6, "word 2 of", {"environment": "A=1 hunter2"}), (6, "stop_signal is", {"stop_signal": "STOP"}),
                (6, "no duration", {"start_wait": "soon"}), (6, "shorter than", {"start_wait": "20s"}),
                (6, "no octal mask", {"umask": "0089"}), (6, "write a number", {"limit_nofile": "64K"}),
                (6, "a size such as", {"limit_core": "-1"}), (6, "above the hard one", {"limit_stack": "infinity:1G"}),
                (6, 'has "CAP_PORTS"', {"ambient_capabilities": "CAP_NET_RAW CAP_PORTS"}),
                (1, "needs a first line", {"command": place.folder / "text"})):
            with suite.step(f"a start says '{words}', while the probe and the stop succeed"):
                given = {"command": "sleep", "arguments": "600", **parameters}
                said = place.act("start", code, **given)
                expect(words in said and "hunter2" not in said and not (place.folder / "by-shell").exists(), said)
                place.act("monitor", 7, **given)
                place.act("stop", 0, **given)


def stopping(suite):
    def stop_ends_all(timeout=20000):
        place.act("stop", 0, timeout=timeout)
        expect(not place.workers(), f"these still run: {place.workers()}")
        place.act("monitor", 7)
        place.act("monitor", 0, "neighbour")
    with fresh_place() as place, fresh_place() as other_node:
        place.act("start", 0, "neighbour", command="sleep", arguments="600")
        other_node.act("start", 0, command="sleep", arguments="600")
        with suite.step("a stop waits for a slow worker, and ends one that has left the session and the environment"):
            place.start_workers()
            stop_ends_all()
            expect((place.folder / "ended-slowly").exists(), "the slow worker was killed")
        with suite.step("when the program is dead, the monitor fails, and a stop kills a worker that ignores the signal"):
            place.start_workers(deaf=True)
            kill(place.pids()[1])
            expect("died of signal 9" in place.act("monitor", 1), "no reason")
            stop_ends_all(timeout=3000)
        with suite.step("the same when the keeper is killed too, and its file is lost"):
            place.start_workers()
            for pid in place.pids():
                kill(pid)
            place.act("monitor", 1)
            place.record().unlink()
            place.act("monitor", 1)
            stop_ends_all()
        with suite.step("a stop continues suspended processes, so that they end in order"):
            place.start_workers()
            for pid in (*place.workers(), place.pids()[0]):
                os.kill(pid, signal.SIGSTOP)
            stop_ends_all()
            expect((place.folder / "ended-slowly").exists(), "the slow worker was killed")
        with suite.step("a start without a stop first ends what a crash has left"):
            place.start_workers()
            kill(place.pids()[1])
            left = place.workers()
            place.start_workers()
            expect(left and not set(left) & set(place.workers()), left)
            stop_ends_all()
        with suite.step("a stop catches a worker that keeps handing over to a new process"):
            hopper = "$SIG{TERM} = 'IGNORE'; for (1 .. 5000) { fork and exit; select undef, undef, undef, 0.002 }"
            place.act("start", 0, command=place.script('exec 9>>alive; perl -e "$1"; exec sleep 600'),
                      arguments=f'"{hopper}"')
            stop_ends_all(timeout=3000)
        with suite.step("a file whose ids now belong to other processes gets none of them a signal"):
            place.record().write_text(place.record("neighbour").read_text())
            place.act("monitor", 7)
            stop_ends_all()
            other_node.act("monitor", 0)


def order_of_the_stop(suite):
    def start(text):
        for name in ("ready", "told"):
            (place.folder / name).unlink(missing_ok=True)
        (place.folder / "program.pl").write_text(text)
        place.act("start", 0, command="perl", arguments="program.pl")
        place.text("ready")
    with fresh_place() as place:
        with suite.step("a program that waits for its worker's job gets the signal alone"):
            start("""
                $SIG{TERM} = sub { open F, ">told" };
                fork or do { $SIG{TERM} = 'DEFAULT'; `echo >ready`; select undef, undef, undef, 0.02 until -e "told";
                             select undef, undef, undef, 0.4; exit };
                wait; print "the job ended with $?\\n";""")
            place.act("stop", 0)
            expect("the job ended with 0\n" in place.text("log"), place.text("log"))
        with suite.step("the worker of a program that does not end is told before the kill, and nobody is told twice"):
            start("""
                $| = 1; $who = "program"; $SIG{TERM} = sub { print "$who is told\\n" };
                fork or do { $who = "worker"; `echo >ready` };
                sleep 600 while 1;""")
            place.act("stop", 0, timeout=2000)
            told = [line.split("info: ")[1] for line in place.text("log").splitlines() if "is told" in line]
            expect(told == ["program is told", "worker is told"], told)
        for kind, text in (("a program", "exec sleep 600"), ("a wrapper script", "sleep 600; exit")):
            with suite.step(f"the stop of {kind} does not list the node's processes, which would make many stops quadratic"):
                if not shutil.which("strace"):
                    suite.skip("the cost of a stop", "strace is not installed")
                    break

                def lists_nothing(text=text):
                    place.act("start", 0, command=place.script(text))
                    place.wrapper = ["strace", "-e", "trace=openat"]
                    calls = place.act("stop", 0)
                    place.wrapper = []
                    return "Process-app" in calls and '"/proc",' not in calls
                wait_for(lists_nothing, 10, "a stop without a list")  # It does list them if the keeper is slow to answer.


def debugging(suite):
    if os.geteuid() != 0 or not shutil.which("gdb"):
        return suite.skip("a program under a debugger", "that needs root and gdb")
    threads = "-c 'import threading, time; threading.Thread(target=time.sleep, args=[600]).start()'"
    for command, arguments in (("sleep", "600"), (sys.executable, threads)):
        with fresh_place() as place, suite.step(f"a stop succeeds while a debugger holds {command}, and the next start lasts"):
            place.act("start", 0, command=command, arguments=arguments, start_wait="300ms")
            keeper, program = place.pids()
            with subprocess.Popen(["gdb", "-nx", "-q", "--readnever", "-iex", "set auto-load off", "-p", str(program),
                                   "-ex", "shell echo >attached"],
                                  cwd=place.folder, stdin=subprocess.PIPE, stdout=subprocess.DEVNULL) as debugger:
                try:
                    place.text("attached")
                    debugger.send_signal(signal.SIGSTOP)
                    place.act("stop", 0, timeout=4000)
                    expect(has_ended(keeper) and has_ended(program) and os.path.exists(f"/proc/{program}"), "it was not held")
                    place.act("monitor", 7)
                    place.act("start", 0, command="sleep", arguments="600")
                finally:
                    debugger.kill()
            place.act("monitor", 0)
    return None


def watching(suite):
    def switches(pid):
        return [line for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines() if line.startswith("voluntary")]

    def subject(number, pid):
        ticks = int(pathlib.Path(f"/proc/{pid}/stat").read_text().rsplit(")", 1)[1].split()[19])
        return f"r{number} {pid} {ticks * 10**9 // os.sysconf('SC_CLK_TCK')}"
    with suite.step("one process watches 1,000 programs without waking, and names the one that ends"):
        programs = [subprocess.Popen(["sleep", "600"]) for _ in range(1000)]
        try:
            subjects = [subject(number, program.pid) for number, program in enumerate(programs)]
            with subprocess.Popen([AGENT, "watch", *subjects], stdout=subprocess.PIPE, text=True) as watcher:
                def sleeps():
                    before = switches(watcher.pid)
                    time.sleep(1.5)
                    return switches(watcher.pid) == before and len(os.listdir(f"/proc/{watcher.pid}/fd")) > 1000
                try:
                    wait_for(sleeps, 30, "a watcher that sleeps")
                finally:
                    programs[617].kill()
                expect(watcher.communicate(timeout=30)[0] == subjects[617] + "\n", "it named another")
        finally:
            for program in programs:
                program.kill()
                program.wait()


if __name__ == "__main__":
    main("process-agent", launching, allowances, reloading, journal, refusals, stopping, order_of_the_stop, debugging, watching)
