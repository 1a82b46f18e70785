#!/usr/bin/env python3
"""One seeded file under our ldirectord and under Debian's ldirectord or keepalived: the kernel's tables must have the same
servers with the same weights, also after the servers have changed their behaviour. $LVS_SEEDS lists the seeds."""
import contextlib
import ctypes
import os
import shutil
import ssl
import time

from debian_servers import ALL_SERVERS, install_servers
from generated_services import DEBIAN, FILES, SHARE, Generator
from lab.harness import expect, main
from lab.lvs.balancer_lab import CLONE_NEWNET, balancer_lab, run
from lab.paths import TESTBEDS
from scripted_servers import ELSEWHERE, NETWORK, PAGE, ScriptedServer
from server_bed import ServerBed, answer, hang, until

SERVERS, THEIRS, LAST = "10.77.0.21", "10.77.0.12", "10.78.253.1"
PHASES = 2
SHORTEST_ROUND = 15  # Seconds: an interval, and a check that times out twice.


class Ldirectord:
    name = "ldirectord"
    # It checks one server after the other, so a visit to this one ends a round.
    tail = f"virtual=10.79.1.1:80\n\treal={LAST}:80 gate\n\tchecktype=connect\n"
    start = f"SSL_CERT_FILE={SHARE}/cert.pem PERL_LWP_SSL_CA_FILE={SHARE}/cert.pem /usr/sbin/ldirectord {{}} start"
    pid_files = "/var/run/ldirectord.*.pid"


class Keepalived:
    name = "keepalived"
    tail = f"virtual_server 10.79.1.1 80 {{\ndelay_loop 3\nprotocol TCP\nreal_server {LAST} 80 {{\nTCP_CHECK {{\n}}\n}}\n}}\n"
    start = "setsid /usr/sbin/keepalived -nlGC -p /run/keepalived.pid -c /run/keepalived-checks.pid -f {} >/run/lvs.log 2>&1 &"
    pid_files = "/run/keepalived.pid /run/keepalived-checks.pid"


def weights(guest):
    """By service and address."""
    table = {}
    for rule in (line.split() for line in guest.table() if line.startswith("-a")):
        table.setdefault(rule[2], {})[rule[rule.index("-r") + 1].rpartition(":")[0]] = int(rule[rule.index("-w") + 1])
    return table


def differing(lab, services):
    """Also those whose known difference has gone."""
    ours, theirs = (weights(guest) for guest in lab.guests.values())
    return [service for service in services if (ours.get(service.name) != theirs.get(service.name)) != bool(service.kind.differs)]


def describe(lab, service, phase):
    ours, theirs = (weights(guest).get(service.name, {}) for guest in lab.guests.values())
    network = service.reals[0].address.removesuffix("1")
    log = "\n".join(f"log of {name}:\n" + guest.output(f"grep -hsF {network} /run/lvs.log | tail -20")
                    for name, guest in lab.guests.items())
    behaviours = [real.behaviours[:phase + 1] for real in service.reals]
    return f"{service.text}behaviours: {behaviours}\nours:   {ours}\ntheirs: {theirs}\n{log}\n"


def next_round(last):
    """Returns a function that tells whether every server has been checked since."""
    began, visits = time.monotonic(), last.clients.count(THEIRS)
    return lambda: last.clients.count(THEIRS) >= visits + (2 if visits else 1) and time.monotonic() > began + SHORTEST_ROUND


def lasting_differences(lab, services, last):
    """In a slow guest a check times out now and then, so a difference counts if it lasts for another round."""
    until(next_round(last), "a round of the original's checks", 900)
    ended, limit = next_round(last), time.monotonic() + 900
    while (services := differing(lab, services)) and not ended() and time.monotonic() < limit:
        time.sleep(3)
    return services


def compare(suite, lab, tls, program, seed):
    head, services = getattr(Generator(seed, PHASES), program.name)()
    ours, theirs = lab.guests.values()
    text = head + "".join(service.text for service in services) + program.tail
    (lab.share / f"{program.name}-{seed}").write_text(text)
    path = f"{SHARE}/{program.name}-{seed}"
    scripted = [(ScriptedServer(real.address, service.kind.port, tls if service.kind.tls else None), service.kind, real)
                for service in services for real in service.reals if real.behaviours]
    last = ScriptedServer(LAST, 80)
    with contextlib.ExitStack() as cleanup:
        for server in (last, *(server for server, _, _ in scripted)):
            cleanup.callback(server.behave, None)
        cleanup.callback(ours.shell, f"ldirectord {path} stop")
        cleanup.callback(theirs.shell, f"kill -9 $(cat {program.pid_files}); rm -f {program.pid_files}; ipvsadm -C", check=False)
        with suite.step(f"{program.name}, seed {seed}: validate warns of each known difference"):
            said = ours.output(f"ldirectord {path} validate")
            expect(all(service.kind.differs in said for service in services), said)
        last.behave(hang)
        for phase in range(PHASES):
            with suite.step(f"{program.name}, seed {seed}, phase {phase + 1}: {len(services)} services have the same servers"):
                for server, kind, real in scripted:
                    server.behave(kind.behaviours[real.behaviours[phase]])
                if phase == 0:
                    ours.shell(f": >/run/lvs.log; ln -sf /run/lvs.log /var/log/ldirectord.log; ldirectord {path} start")
                    theirs.shell(program.start.format(path))
                found = [describe(lab, service, phase) for service in lasting_differences(lab, services, last)]
                expect(not found, f"{len(found)} differ:\n" + "\n".join(found))
                serving = sum(weight > 0 for servers in weights(theirs).values() for weight in servers.values())
                total = sum(len(service.reals) for service in services)
                print(f"     {serving} entries serve, of {total} real servers and their fallbacks", flush=True)
                expect(total / 5 < serving < total, "that proves too little")


@contextlib.contextmanager
def servers_in(lab):
    """Moves this thread into the servers' namespace."""
    host = lab.namespace("servers", 21, 0)
    host.shell(f"ip route add local {NETWORK} dev lo; nft 'table ip debian {{ chain in {{ type nat hook prerouting priority -100; "
               f"ip daddr {DEBIAN}.0/24 dnat to {SERVERS}; }}; }}'")
    for guest in lab.guests.values():
        guest.shell(f"ip route add {NETWORK} via {SERVERS}; modprobe ip_vs")
    with open(f"/run/netns/{host.netns}", "rb") as handle:
        expect(ctypes.CDLL(None).setns(handle.fileno(), CLONE_NEWNET) == 0, "could not enter the namespace")
    with ServerBed(SERVERS) as bed:
        shutil.copy(bed.certificate("other-ca")[0], lab.share / "other-ca.pem")
        files = bed.certificate(addresses=[f"{DEBIAN}.{number}" for number in range(1, 255)])
        for file in files:
            shutil.copy(file, lab.share)
        for start in ALL_SERVERS:
            start(bed)
        ScriptedServer(ELSEWHERE, 80).behave(answer(PAGE))
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        tls.load_cert_chain(*files)
        yield tls


def same_verdicts(suite):
    install_servers()
    run(TESTBEDS / "install-packages", "ldirectord", "keepalived", "libdbd-mysql-perl", "libdbd-pg-perl")
    with balancer_lab("ours", "theirs") as lab, servers_in(lab) as tls:
        scripts = {"exit": '#!/bin/sh\nexit "$1"\n', "has-port-3306": '#!/bin/sh\n[ "$4" = 3306 ]\n'}
        for name, content in (FILES | scripts).items():
            (lab.share / name).write_text(f"{content}\n")
            (lab.share / name).chmod(0o755)
        for seed in os.environ.get("LVS_SEEDS", "1").split():
            for program in (Keepalived, Ldirectord):
                if os.environ.get("LVS_ONLY", "") in program.name:
                    suite.scenario(compare, lab, tls, program, int(seed))


if __name__ == "__main__":
    main("lvs-differential", same_verdicts)
