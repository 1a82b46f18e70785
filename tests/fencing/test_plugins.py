#!/usr/bin/env python3
"""systole-fence-ipmi and systole-fence-pdu by themselves, against simulated devices on loopback."""
import concurrent.futures
import os
import signal
import subprocess
import threading
import xml.etree.ElementTree as ET

from lab.fencing.devices import LOOPBACK, Device, Relay, Server, udp_socket
from lab.fencing.power_lab import install_devices
from lab.harness import binaries, expect, main, wait_for
from scripted_bmc import COMMANDS, SETUP, ScriptedBmc, frame

ON, FAILED, OFF, LOGIN_REFUSED = 0, 1, 2, 3
BY_FENCER = {"SYSTOLE_FENCE_TIME_MS": "600000"}
SECRETS = ("secret", "hunter2", "private")
LOGIN = {"ipmi": "username=admin password=secret", "pdu": ""}
V3 = "snmp_version=3 username=admin password=authsecret snmp_auth_prot=SHA snmp_priv_prot=AES snmp_priv_passwd=privsecret"
SIGNED = f"{V3} snmp_priv_prot= snmp_priv_passwd="
IMPATIENT = "login_timeout=1 shell_timeout=1 power_timeout=0.5"
DEFAULT_LIMITS = "login_timeout=5 shell_timeout=3"
LOGIN_MESSAGES = {"lanplus=1": ("capabilities", "open_session", "rakp1", "rakp3", "privilege"),
                  "lanplus=0": ("capabilities", "challenge", "activate", "privilege")}


def call(kind, port, options, code, *texts, **environment):
    """Runs a plugin as the fencer does, and checks its exit code and that it prints `texts` and no secret."""
    lines = f"ip={LOOPBACK} ipport={port} nodename=n1 off_time=0 shell_timeout=20 login_timeout=20 {LOGIN[kind]} {options}"
    result = subprocess.run([f"{binaries()}/systole-fence-{kind}"], input="\n".join(lines.split()), text=True, timeout=120,
                            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, check=False, env=os.environ | environment)
    expect(result.returncode == code and all(text in result.stdout for text in texts) and "Sanitizer" not in result.stdout,
           f"{options}: exit {result.returncode}, expected {code} and {texts}: {result.stdout}")
    expect(not any(secret in result.stdout for secret in SECRETS), f"{options}: a secret was printed: {result.stdout}")
    return result.stdout


def switches(kind, device, options):
    device.reset()
    for action, code, state in (("monitor", 0, "on"), ("status", ON, "on"), ("off", 0, "off"), ("status", OFF, "off"),
                                ("on", 0, "on"), ("reboot", 0, "on")):
        call(kind, device.port, f"action={action} verbose=1 {options}", code)
        expect(device.state("n1") == state, f"n1 is {device.state('n1')} after {action}")
    expect(device.history() == ["off n1", "on n1"] * 2, f"{device.history()}")


def flipped(datagram, index):
    changed = bytearray(datagram)
    changed[index] ^= 1
    return bytes(changed)


def after(count, change):
    """For Relay: the first `count` answers pass."""
    return lambda answers: answers[-1:] if len(answers) <= count else change(answers)


def protocol(suite):
    with suite.step("the metadata has old and new names, and validate-all accepts both"):
        for kind in LOGIN:
            root = ET.fromstring(subprocess.check_output([f"{binaries()}/systole-fence-{kind}", "-o", "metadata"]))
            replaced = {p.get("name"): p.get("obsoletes") for p in root.iter("parameter")}
            expect([replaced[n] for n in ("ip", "username", "password", "plug")] == ["ipaddr", "login", "passwd", "port"], replaced)
        call("ipmi", 1, f"action=validate-all ip= ipaddr={LOOPBACK} login=a passwd=hunter2 lanplus=true pcmk_host_list=n1", 0)
    with suite.step("a parameter that cannot be honoured is refused by name"):
        for kind, options, name in (
                ("ipmi", "target=0x82", "target"), ("ipmi", "use_sudo=1", "use_sudo"), ("ipmi", "cipher=0", "cipher"),
                ("ipmi", "pasword=hunter2", "pasword"), ("ipmi", "lanplus=maybe", "lanplus"), ("ipmi", "ip=", "ip"),
                ("ipmi", "lanplus=1 auth=md5", "auth"), ("ipmi", "hexadecimal_kg=hunter2", "hexadecimal_kg"),
                ("ipmi", "plug=127.0.0.2", "port_as_ip"), ("ipmi", "password_script=/bin/true", "password_script"),
                ("ipmi", "ipport=70000", "ipport"), ("ipmi", "delay=-1", "delay"), ("ipmi", "action=diag", "diag"),
                ("ipmi", "hunter2", "NAME=VALUE"), ("pdu", "snmpget_path=/x", "snmpget_path"), ("pdu", "action=off", "plug"),
                ("pdu", "password=hunter2", "snmp_version"), ("pdu", "state_oid=.1.3", "state_on"),
                ("pdu", f"{V3} snmp_sec_level=authNoPriv", "snmp_sec_level")):
            call(kind, 1, f"action=validate-all {options}", FAILED, name)
    with suite.step("a password given as a flag is overwritten in the process list"), udp_socket() as silent:
        silent.settimeout(60)
        command = [f"{binaries()}/systole-fence-ipmi", "-a", LOOPBACK, f"-u{silent.getsockname()[1]}", "-Pp", "hunter2",
                   "--action=status", "--login-timeout", "60"]
        with subprocess.Popen(command) as child:
            silent.recv(1024)
            with open(f"/proc/{child.pid}/cmdline", encoding="utf-8") as file:
                shown = file.read()
            child.kill()
        expect("status" in shown and "hunter2" not in shown, shown)
    with suite.step("a silent device is unknown, never off"), udp_socket() as silent:
        for kind, device in (("ipmi", "BMC"), ("pdu", "PDU")):
            for action in ("status", "off"):
                call(kind, silent.getsockname()[1], f"action={action} plug=1 {IMPATIENT}", FAILED,
                     f"Action {action} failed for node n1 on {device} {LOOPBACK}: connecting", "within 1 s", "Check ip")


def ipmi(suite):
    with Device("bmc", "n1") as bmc:
        for options in ("", "lanplus=1 cipher=3", "lanplus=0", "auth=password", "auth=none"):
            with suite.step(f"ipmi switches and reads back with {options or 'its defaults'}"):
                switches("ipmi", bmc, options)
        with suite.step("password_script, port_as_ip and method=cycle"):
            call("ipmi", bmc.port, "action=status password= password_script=/bin/false", FAILED, "password_script")
            script = f"{bmc.directory}/password"
            with open(script, "w", encoding="utf-8") as file:
                file.write("#!/bin/sh\necho secret\n")
            os.chmod(script, 0o700)
            call("ipmi", bmc.port, f"action=status password= passwd_script={script}", ON)
            call("ipmi", bmc.port, f"action=status ip= port_as_ip=1 port={LOOPBACK}", ON)
            bmc.reset()
            call("ipmi", bmc.port, "action=reboot method=cycle", 0)
            wait_for(lambda: bmc.history() == ["off n1", "on n1"], 30, "off and on")
        with suite.step("wrong credentials switch nothing"):
            bmc.reset()
            for options, remedy in (("password=hunter2", "password"), ("username=nobody", "unknown user"), ("cipher=17", "cipher"),
                                    (f"lanplus=0 password=hunter2 {IMPATIENT}", "password"),
                                    ("hexadecimal_kg=0x01", "hexadecimal_kg"), ("privlvl=user", "privlvl")):
                call("ipmi", bmc.port, f"action=off {options}", FAILED, "node n1", remedy)
            expect(not bmc.history(), f"{bmc.history()}")
        with suite.step('"ok" from a BMC that leaves the power on is a failure'), bmc.stuck():
            for action in ("off", "reboot", "reboot method=cycle"):
                call("ipmi", bmc.port, f"action={action} power_timeout=0.3", FAILED, "the chassis is still on")
        for version, login_answers in (("lanplus=0", 4), ("cipher=3", 5)):
            with suite.step(f"{version}: altered, truncated and replayed answers are dropped"):
                for change, reason in ((lambda a: [flipped(a[-1], -5)], "integrity"), (lambda a: [a[-1][:20]], "malformed"),
                                       (lambda a: [a[login_answers - 1]], "sequence number")):
                    with Relay(bmc.port, after(login_answers, change)) as relay:
                        call("ipmi", relay.port, f"action=status {version} shell_timeout=2", FAILED, "reading the power", reason)
            with suite.step(f"{version}: late duplicates and noise before each answer do no harm"):
                bmc.reset()
                with Relay(bmc.port, lambda a: [b"", b"\x06\0\xff\x07\x06", *a[-3:]]) as relay:
                    call("ipmi", relay.port, f"action=off {version}", 0)
                expect(bmc.state("n1") == "off", "n1 is on")
        with suite.step("a lost answer is asked for again"), Relay(bmc.port, lambda a: [] if len(a) in (1, 7) else a[-1:]) as relay:
            call("ipmi", relay.port, "action=status cipher=3", OFF)


def suite_17(suite):
    install_devices()
    for kg in (None, b"\x01\x02\xab"):
        with suite.step(f"cipher suite 17 {'with' if kg else 'without'} a BMC key, as ipmitool speaks it"), ScriptedBmc(kg) as bmc:
            command = ["ipmitool", "-I", "lanplus", "-C", "17", "-H", LOOPBACK, "-p", str(bmc.port), "-U", "admin", "-P", "secret",
                       *(["-y", kg.hex()] if kg else []), "chassis", "power", "status"]
            expect("is on" in subprocess.run(command, capture_output=True, text=True, check=False).stdout, "ipmitool fails")
            call("ipmi", bmc.port, f"action=off verbose=1 hexadecimal_kg={kg.hex() if kg else ''}", 0, "cipher suite 17")
            expect(not bmc.on, "the BMC is on")
            wait_for(lambda: bmc.open_sessions == 0, 20, "the session closed")
    off = bytes(4)
    for what, forge, reason in (
            ("without a signature", lambda b, m: frame(0, b.respond(m, off) + bytes(16), b.console, 9), "integrity"),
            ("for another session", lambda b, m: b.wrap(b.respond(m, off), session=b"else"), "another session"),
            ("with a used sequence number", lambda b, m: b.wrap(b.respond(m, off), sequence=1), "sequence number"),
            ("far ahead in sequence", lambda b, m: b.wrap(b.respond(m, off), sequence=5000), "sequence number"),
            ("to an earlier request", lambda b, m: b.wrap(b.respond(m[:4] + b"\4" + m[5:], off)), "another request"),
            ("with a wrong checksum", lambda b, m: b.wrap(flipped(b.respond(m), 7)), "checksum"),
            ("that is too short", lambda b, m: b.wrap(b.respond(m, bytes(2))), "too short"),
            ("with an error code", lambda b, m: b.wrap(b.respond(m, b"\xc0" + bytes(3))), "busy")):
        with suite.step(f'an "off" {what} is not believed'), ScriptedBmc(forge=forge) as bmc:
            call("ipmi", bmc.port, "action=status shell_timeout=1", FAILED, reason)


def side_by_side(function, cases):
    with concurrent.futures.ThreadPoolExecutor(len(cases)) as pool:
        list(pool.map(lambda case: function(*case), cases))


def switches_off(options, behaviour, slots_left=0):
    """With the default time limits. At most `slots_left` slots stay taken."""
    with ScriptedBmc(**behaviour) as bmc:
        try:
            call("ipmi", bmc.port, f"action=off verbose=1 {DEFAULT_LIMITS} {options}", 0)
            expect(not bmc.on, "the BMC is on")
            wait_for(lambda: len(bmc.sessions) <= slots_left and bmc.open_sessions <= ("lost_answers" in behaviour) * slots_left,
                     30, "the slots freed")
        except Exception as error:
            error.args = (f"{behaviour}: {error}",)
            raise


def slow_bmc(suite):
    install_devices()
    with suite.step("IPMI 1.5 as ipmitool speaks it"), ScriptedBmc() as bmc:
        command = ["ipmitool", "-I", "lan", "-A", "MD5", "-H", LOOPBACK, "-p", str(bmc.port), "-U", "admin", "-P", "secret",
                   "chassis", "power", "status"]
        expect("is on" in subprocess.run(command, capture_output=True, text=True, check=False).stdout, "ipmitool fails")
    for version, messages in LOGIN_MESSAGES.items():
        # IPMI 1.5 has no message that gives a challenge back, so each repeated one keeps its slot until it expires.
        kinds = [[name] for name in messages] + [[*SETUP.values(), *COMMANDS.values()]]
        with suite.step(f"{version}: each message of the login may take 0.6, 1.2 or 3 s, and so may all"):
            side_by_side(switches_off, [
                (version, {"slow": dict.fromkeys(kind, seconds), "overlapping": overlapping}, 2 * (kind == ["challenge"]))
                for kind in kinds for seconds in (0.6, 1.2, 3) for overlapping in (False, True)])
        with suite.step(f"{version}: one slot is enough for a slow login"):
            side_by_side(switches_off, [(version, {"slow": {name: 1.2}, "slots": 1}) for name in messages])
        with suite.step(f"{version}: any request or answer may be lost"):
            side_by_side(switches_off, [(version, {"lost_requests": [name]}) for name in (*messages, "status", "control", "close")]
                         + [(version, {"lost_answers": [name]}, int(name in ("open_session", "challenge", "activate")))
                            for name in (*messages, "status", "control")])
    with suite.step("a slow BMC may ignore the cipher suite that it lacks"):
        side_by_side(switches_off, [("", {"slow": {"open_session": seconds}, "silent_on_suites": True})
                                    for seconds in (0, 0.6, 1.2)])


def ends_by_signal(options, message, behaviour):
    with ScriptedBmc(**behaviour) as bmc:
        command = [f"{binaries()}/systole-fence-ipmi", "-a", LOOPBACK, f"-u{bmc.port}", "-ladmin", "-psecret", *options.split()]
        with subprocess.Popen([*command, "--login-timeout=60", "--shell-timeout=60"], stderr=subprocess.DEVNULL) as child:
            wait_for(lambda: bmc.received[message], 60, message)
            child.terminate()
            expect(child.wait(60) == -signal.SIGTERM, f"{options}, {message}: exit {child.returncode}")
        wait_for(lambda: not bmc.sessions, 60, f"{options}, {message}: the slots freed")
        expect(bmc.on == (message != "control"), f"{options}, {message}: a command was sent after the signal")


def session_slots(suite):
    with suite.step("a fast BMC gets no message that is not needed"), ScriptedBmc(slots=1) as bmc:
        call("ipmi", bmc.port, "action=status", ON)
        expect({name for name, count in bmc.received.items() if count} == {*LOGIN_MESSAGES["lanplus=1"], "status", "close"},
               f"{bmc.received}")
    with suite.step("a failed login or action leaves no slot taken"), ScriptedBmc(forge=lambda b, m: None) as bmc:
        for options, remedy in (("password=hunter2", "password"), ("username=nobody", "unknown user"), ("cipher=3", "cipher"),
                                ("shell_timeout=0.2", "reading the power state")):
            call("ipmi", bmc.port, f"action=off {options}", FAILED, remedy)
            wait_for(lambda: not bmc.sessions, 20, f"{options}: the slots freed")
    for message, step in (("status", "reading the power state"), ("control", "switching off")):
        with suite.step(f"a timeout in {step} names its parameter"), ScriptedBmc(slow={message: 5}, overlapping=True) as bmc:
            call("ipmi", bmc.port, "action=off shell_timeout=1", FAILED, step, "raise shell_timeout")
    for version, first in (("lanplus=1", "open_session"), ("lanplus=0", "challenge")):
        with suite.step(f"{version}: a BMC without a free slot is named, and asked again"), ScriptedBmc(slots=0) as bmc:
            call("ipmi", bmc.port, f"action=status {version} login_timeout=1", FAILED, "no free session", "other programs")
            asked = bmc.received[first]
            with concurrent.futures.ThreadPoolExecutor() as pool:
                status = pool.submit(call, "ipmi", bmc.port, f"action=status {version}", ON)
                wait_for(lambda: bmc.received[first] > asked + 2, 20, "the login")
                bmc.slots = 1
                status.result()
    with suite.step("SIGTERM frees the slot at any stage, and no command follows it"):
        side_by_side(ends_by_signal, [
            *((f"-o off {flag}", name, {"slow": {name: 3}}) for flag, names in (
                ("-P", ("open_session", "rakp1", "rakp3", "privilege", "status")), ("-Amd5", ("activate", "privilege", "status")))
              for name in names),
            ("-o off --power-wait=600", "control", {}), ("-o reboot --off-time=600", "control", {})])


class RefusingPdu(Server):
    """Stands before a PDU, and answers the first requests of SNMP 2c to switch with these error statuses."""

    def __init__(self, port, statuses):
        super().__init__()
        self.device, self.statuses = (LOOPBACK, port), statuses

    def answer(self, request):
        kind = request.index(b"private") + len(b"private")
        if request[kind] == 0xA3 and self.statuses:
            status = kind + 4 + request[kind + 3] + 2  # After the header of the request, and its number.
            return [request[:kind] + b"\xa2" + request[kind + 1:status] + bytes([self.statuses.pop(0)]) + request[status + 1:]]
        with udp_socket() as upstream:
            upstream.settimeout(60)
            upstream.sendto(request, self.device)
            return [upstream.recv(65536)]


def passing_refusals(suite):
    busy, wrong_state, no_privilege, general_error, no_access = 0xC0, 0xD5, 0xD4, 5, 6
    with suite.step("a BMC that is busy, or refuses in its present state, is asked again"):
        side_by_side(switches_off, [("", {"refusals": {name: [code]}}) for name, code in (
            ("privilege", busy), ("status", busy), ("control", busy), ("control", wrong_state))])
    with suite.step("a BMC without a free slot is asked for longer than login_timeout"), ScriptedBmc(slots=0) as bmc:
        threading.Timer(1.5, setattr, (bmc, "slots", 1)).start()
        call("ipmi", bmc.port, "action=off login_timeout=0.5", 0, **BY_FENCER)
    with suite.step("a missing privilege and a wrong password give way at once"):
        with ScriptedBmc(refusals={"control": [no_privilege]}) as bmc:
            call("ipmi", bmc.port, "action=off", FAILED, "privlvl", **BY_FENCER)
            call("ipmi", bmc.port, "action=off cipher=3", FAILED, "cipher", **BY_FENCER)
            for wrong in ("password=hunter2", "username=nobody"):
                call("ipmi", bmc.port, f"action=off {wrong}", LOGIN_REFUSED, **BY_FENCER)
            expect(bmc.on and bmc.received["rakp1"] == 3, f"{bmc.received}")
    with suite.step("a PDU's general error may pass; a missing right and a wrong password do not"), Device("pdu", "n1") as device:
        with RefusingPdu(device.port, [no_access]) as refusing:
            call("pdu", refusing.port, "action=off plug=1 snmp_version=2c", FAILED, "may write", **BY_FENCER)
        call("pdu", device.port, f"action=off plug=1 {V3} password=hunter2hunter2", LOGIN_REFUSED, **BY_FENCER)
        expect(not device.history(), f"{device.history()}")
        with RefusingPdu(device.port, [general_error]) as refusing:
            call("pdu", refusing.port, "action=off plug=1 snmp_version=2c", 0, **BY_FENCER)
            expect(not refusing.statuses and device.state("n1") == "off", f"{device.history()}")


def pdu(suite):
    table = ".1.3.6.1.4.1.318.1.1.4.4.2.1"
    custom = f"state_oid={table}.3 state_on=1 state_off=2 control_oid={table}.3 control_on=1 control_off=2 name_oid={table}.4"
    with Device("pdu", "n1", "n2", "N2", "spare") as device:
        for what, options in (("version 1", "plug=1"), ("version 2c, by name", "snmp_version=2c port=n1"),
                              ("version 3", f"{V3} plug=1"), ("a named model", "model=apc-masterswitch plug=n1"),
                              ("the user's OIDs", f"{custom} plug=n1")):
            with suite.step(f"pdu switches and reads back with {what}"):
                switches("pdu", device, options)
        with suite.step("several feeds are all off before any comes on, and one feed is enough to be on"):
            for plug in ("2,3", "n2"):
                device.reset()
                call("pdu", device.port, f"action=reboot plug={plug}", 0)
                expect([line.split()[0] for line in device.history()] == ["off", "off", "on", "on"], f"{device.history()}")
            call("pdu", device.port, "action=off plug=2", 0)
            call("pdu", device.port, "action=status plug=2,3", ON)
            call("pdu", device.port, "action=list", 0, "1,n1\n2,n2\n3,N2\n4,spare\n")
            call("pdu", device.port, "action=list-status separator=;", 0, "1;n1;ON\n2;n2;OFF\n")
        with suite.step("wrong credentials, outlets and tables switch nothing"):
            device.reset()
            for options, remedy in (
                    (f"community=hunter2 {IMPATIENT}", "community"), ("community=public", "may write"),
                    ("plug=1,9", "outlet 1 and 9"),
                    ("plug=9 snmp_version=2c", "pcmk_host_map"), ("plug=n1,n9", '"n9"'), ("model=apc-rpdu2", "model"),
                    (f"{V3} password=hunter2hunter2", "passwords"), (f"{V3} username=nobody", "username"),
                    (f"{V3} snmp_priv_passwd=hunter2hunter2 {IMPATIENT}", "passwords"), (f"{V3} password=hunter2", "8 characters"),
                    (f"{custom} state_on=7", "neither on (7) nor off (2)"), (f"{custom} state_oid={table}.4", "not an integer")):
                call("pdu", device.port, f"action=off plug=1 {options}", FAILED, "node n1", remedy)
            expect(not device.history(), f"{device.history()}")
        with suite.step('"ok" from a PDU that leaves the outlet on is a failure'), device.stuck():
            call("pdu", device.port, "action=reboot plug=1 power_timeout=0.3", FAILED, "outlet 1 is still on")
        with suite.step("truncated, late and altered answers are not believed"):
            for options, passed, change in (
                    ("", 1, lambda a: [a[-1][:-3]]), ("", 1, lambda a: a[:1]),
                    ("", 1, lambda a: [a[-1][:-4] + b"\2\2\1\2"]),  # Another outlet, which is off.
                    # Changed to off: under the old signature, as another user, and marked as unsigned.
                    (SIGNED, 2, lambda a: [a[-1][:-1] + b"\2"]),
                    (SIGNED, 2, lambda a: [a[-1][:-1].replace(b"admin", b"other") + b"\2"]),
                    (SIGNED, 2, lambda a: [a[-1][:-1].replace(b"\4\1\1\2\1\3", b"\4\1\0\2\1\3") + b"\2"]),
                    (V3, 2, lambda a: [flipped(a[-1], -1)])):
                with Relay(device.port, after(passed, change)) as relay:
                    call("pdu", relay.port, f"action=status plug=1 shell_timeout=1 {options}", FAILED, "reading outlet 1")
        with suite.step("a timeout names its parameter"), Relay(device.port, after(1, lambda a: [])) as relay:
            call("pdu", relay.port, "action=status plug=1 shell_timeout=1", FAILED, "reading outlet 1", "shell_timeout")
        with suite.step("a lost answer is asked for again"), Relay(device.port, lambda a: [] if len(a) == 2 else a[-1:]) as relay:
            call("pdu", relay.port, "action=status plug=1", ON)


if __name__ == "__main__":
    main("plugins", protocol, ipmi, suite_17, slow_bmc, session_slots, passing_refusals, pdu)
