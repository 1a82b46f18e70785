#!/usr/bin/env python3
"""./dev bench balancer: what health checks cost in Systole's ldirectord, Debian's ldirectord and keepalived."""
import argparse
import contextlib
import json
import os
import pathlib
import shutil
import socket
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

HERE = pathlib.Path(__file__).resolve().parent
OURS = pathlib.Path(os.environ.get("SYSTOLE_BIN", HERE.parent.parent / "build/release/bin")).resolve() / "ldirectord"
METHOD = """Each program checks the same addresses of one nginx on loopback, in turn, in a network namespace: GET on a new
connection, then the status code and a regular expression. None writes to the kernel's table, which a director in a steady
state does not change: Systole runs with --dry-run, Debian's ldirectord with a stub for ipvsadm, and keepalived with a
preloaded stub for the IPVS socket options. CPU is the user and system time of the program's processes after warm-up,
divided by the requests that nginx counted."""
Figures = dict[str, float]


def until(condition: Callable[[], bool], what: str, seconds: float = 60) -> None:
    end = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > end:
            raise TimeoutError(f"{what} did not happen within {seconds} s")
        time.sleep(0.05)


@contextlib.contextmanager
def running(command: list[str], **environment: str) -> Iterator[int]:
    with open("output", "w+", encoding="utf-8") as log:
        process = subprocess.Popen(command, stdout=log, stderr=log, env=os.environ | environment)
        try:
            yield process.pid
        except TimeoutError as error:
            sys.exit(f"{error}\n{pathlib.Path('output').read_text(errors='replace')[-2000:]}")
        finally:
            process.terminate()
            process.wait()


def write(name: str, text: str) -> str:
    path = pathlib.Path(name).resolve()
    path.write_text(text, encoding="utf-8")
    return str(path)


def threads_of(pid: int) -> list[pathlib.Path]:
    """Those of its children too."""
    threads = list(pathlib.Path(f"/proc/{pid}/task").iterdir())
    children = subprocess.run(["ps", "-o", "pid=", "--ppid", str(pid)], capture_output=True, text=True, check=False).stdout
    return threads + [thread for child in children.split() for thread in threads_of(int(child))]


def cpu_seconds(pid: int) -> float:
    return sum(int((thread / "schedstat").read_text().split()[0]) for thread in threads_of(pid)) / 1e9


def peak_mib(pid: int) -> float:
    return int(pathlib.Path(f"/proc/{pid}/status").read_text().split("VmHWM:")[1].split()[0]) / 1024


def requests_served() -> int:
    try:
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open("http://127.0.0.1/count") as reply:
            return int(reply.read().splitlines()[2].split()[2])
    except OSError:
        return 0


def services(count: int) -> list[tuple[str, list[str]]]:
    """Virtual addresses with up to 100 real servers each."""
    return [(f"192.0.2.{first // 100 + 1}", [f"127.1.{first // 100}.{n + 1}" for n in range(min(100, count - first))])
            for first in range(0, count, 100)]


def ldirectord_file(count: int, interval: int) -> str:
    return f"supervised=yes\ncleanstop=no\ncheckinterval={interval}\n" + "".join(
        f'virtual={virtual}:80\n\trequest="/ok"\n\treceive="alive"\n' + "".join(f"\treal={real}:80 gate\n" for real in reals)
        for virtual, reals in services(count))


def keepalived_file(count: int, interval: int) -> str:
    check = "HTTP_GET {\nurl {\npath /ok\nstatus_code 200\nregex alive\n}\n}\n"
    return "".join(f"virtual_server {virtual} 80 {{\ndelay_loop {interval}\nlvs_sched wrr\nlvs_method DR\nprotocol TCP\n"
                   + "".join(f"real_server {real} 80 {{\n{check}}}\n" for real in reals) + "}\n"
                   for virtual, reals in services(count))


def systole(text: str) -> contextlib.AbstractContextManager[int]:
    return running([str(OURS), "--dry-run", write("ours.cf", text), "start"], SYSTOLE_LVS_DIR=os.getcwd())


def measure(name: str, program: contextlib.AbstractContextManager[int], count: int, seconds: float) -> Figures:
    print(f"measuring {name} with {count} servers", file=sys.stderr, flush=True)
    warm = requests_served() + 2 * count + 100
    with program as pid:
        until(lambda: requests_served() > warm, f"The warm-up of {name}", 180)
        cpu, served, began = cpu_seconds(pid), requests_served(), time.monotonic()
        time.sleep(seconds)
        cpu, served, elapsed = cpu_seconds(pid) - cpu, requests_served() - served - 1, time.monotonic() - began
        return {"servers": count, "checks_per_second": served / elapsed, "cpu_us_per_check": cpu / served * 1e6,
                "cores": cpu / elapsed} | ({"peak_mib": peak_mib(pid)} if name == "systole" else {})


def first_server_state() -> str:
    with socket.socket(socket.AF_UNIX) as status:
        if status.connect_ex("ldirectord.ours.cf.sock") != 0:
            return "starting"
        return str(json.load(status.makefile())["services"][0]["servers"][0]["state"])


def detection_seconds() -> float:
    """The slowest of three: a server stops answering while 100 others hang. Interval and timeout are 1 s and 2 s."""
    print("measuring detection beside 100 hanging servers", file=sys.stderr, flush=True)
    text = ("supervised=yes\ncheckinterval=1\nnegotiatetimeout=2\nvirtual=192.0.2.1:80\n\treal=127.0.0.1:80 gate\n"
            '\trequest="/switch"\nvirtual=192.0.2.2:81\n\treal=127.1.0.1->127.1.0.100:81 gate\n\tservice=http\n')
    times = []
    with socket.create_server(("", 81), backlog=4096), systole(text):
        for _ in range(3):
            pathlib.Path("dead").unlink(missing_ok=True)
            until(lambda: first_server_state() == "up", "The server's return")
            time.sleep(0.1)
            write("dead", "")
            began = time.monotonic()
            until(lambda: first_server_state() == "down", "The server's removal")
            times.append(time.monotonic() - began)
    return max(times)


def run_all(options: argparse.Namespace) -> dict[str, Any]:
    subprocess.run(["ip", "link", "set", "lo", "up"], check=True)
    subprocess.run(["mount", "-t", "tmpfs", "tmpfs", "/run"], check=True)
    subprocess.run(["mount", "--bind", shutil.which("true") or "/bin/true", "/sbin/ipvsadm"], check=True)
    subprocess.run(["gcc", "-O2", "-shared", "-fPIC", "-o", "no_ipvs.so", HERE / "no_ipvs.c"], check=True)
    nginx = write("nginx.conf", f"""daemon off; master_process off; pid /run/nginx.pid; events {{ worker_connections 1000; }}
        http {{ access_log off; server {{ listen 80 backlog=4096; location = /ok {{ return 200 "alive"; }}
        location = /count {{ stub_status; }}
        location = /switch {{ if (!-f {os.getcwd()}/dead) {{ return 200; }} proxy_pass http://127.0.0.1:81; }} }} }}""")
    count, text = options.servers, ldirectord_file(options.servers, 1)
    keepalived = ["/usr/sbin/keepalived", "-nlGC", "-f", write("keepalived.conf", keepalived_file(count, 1))]
    programs = {"systole": systole(text), "ldirectord": running(["/usr/sbin/ldirectord", write("perl.cf", text), "start"]),
                "keepalived": running(keepalived, LD_PRELOAD=os.path.abspath("no_ipvs.so"))}
    with running(["/usr/sbin/nginx", "-e", "stderr", "-c", nginx]):
        until(lambda: requests_served() > 0, "The start of nginx")
        compared = {name: measure(name, program, count, options.seconds) for name, program in programs.items()}
        large = measure("systole", systole(ldirectord_file(options.large, 5)), options.large, options.seconds)
        detection = detection_seconds()
    cost = {name: figures["cpu_us_per_check"] for name, figures in compared.items()}
    targets = {"at most a tenth of ldirectord's CPU per check": cost["systole"] <= cost["ldirectord"] / 10,
               "no more CPU per check than keepalived": cost["systole"] <= cost["keepalived"],
               f"{options.large} checks every 5 s in half a core and 100 MiB":
                   large["checks_per_second"] > 0.95 * options.large / 5 and large["cores"] < 0.5 and large["peak_mib"] < 100,
               "a death is noticed within interval plus timeout": detection <= 3}
    return {"method": METHOD.replace("\n", " "), "compared": compared, "large": large, "detection_seconds": detection,
            "targets": targets}


def show(results: dict[str, Any]) -> None:
    print(f"{METHOD}\n\n{'program':<12}{'servers':>8}{'checks/s':>10}{'CPU us/check':>14}{'cores':>8}{'peak MiB':>10}")
    for name, row in [*results["compared"].items(), ("systole", results["large"])]:
        memory = f"{row['peak_mib']:.0f}" if "peak_mib" in row else "-"
        print(f"{name:<12}{row['servers']:>8}{row['checks_per_second']:>10.0f}{row['cpu_us_per_check']:>14.1f}"
              f"{row['cores']:>8.3f}{memory:>10}")
    print(f"\nBeside 100 hanging servers, a death was noticed after {results['detection_seconds']:.2f} s",
          "(interval 1 s, timeout 2 s).\n")
    for target, met in results["targets"].items():
        print(f"{'met   ' if met else 'MISSED'} {target}")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--json", action="store_true", help="print the results as JSON")
    parser.add_argument("--servers", type=int, default=300, help="servers in the comparison, checked each second (300)")
    parser.add_argument("--large", type=int, default=10000, help="servers in Systole's large run, checked every 5 s (10000)")
    parser.add_argument("--seconds", type=float, default=10, help="length of each measurement (10)")
    options = parser.parse_args()
    if os.geteuid() != 0:
        sys.exit("This benchmark needs root for its network namespace")
    if "BALANCER_NAMESPACE" not in os.environ:
        packages = ["ldirectord", "keepalived", "ipvsadm", "nginx-light", "gcc"]
        subprocess.run([str(HERE.parent / "testbeds/install-packages"), *packages], check=True)
        os.execvpe("unshare", ["unshare", "--net", "--mount", sys.executable, *sys.argv], os.environ | {"BALANCER_NAMESPACE": "1"})
    with tempfile.TemporaryDirectory() as directory, contextlib.chdir(directory):
        results = run_all(options)
    if options.json:
        print(json.dumps(results, indent=2))
    else:
        show(results)


if __name__ == "__main__":
    main()
