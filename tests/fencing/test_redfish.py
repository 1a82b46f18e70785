#!/usr/bin/env python3
"""systole-fence-redfish against a simulated BMC: by itself on loopback, beside fence_redfish, and in a cluster."""
import base64
import concurrent.futures
import hashlib
import json
import os
import pathlib
import signal
import socket
import ssl
import subprocess
import time
import warnings
import xml.etree.ElementTree as ET

from lab.fencing.devices import LOOPBACK
from lab.fencing.observer import RESOURCE, Observer
from lab.fencing.redfish_bmc import RESET, ROOT, SESSIONS, SYSTEMS, RedfishBmc, Switch, link, make_certificate, refusal
from lab.fencing.redfish_lab import RedfishLab
from lab.fencing.redfish_plugin import FAILED, LOGIN_REFUSED, OFF, ON, bench, plugin
from lab.harness import Cluster, expect, main, wait_for
from lab.paths import TESTBEDS

SYSTEM = SYSTEMS + "/1"
PEER = "/usr/sbin/fence_redfish"


def same(got, wanted):
    expect(got == wanted, f"{got}, expected {wanted}")


def parameters(suite):
    with suite.step("what cannot be honoured is refused by name, before any request"), bench() as b:
        for options, name in (
                ("ssl=0", "ssl=0"), ("ssl_secure=0", "ssl_secure"), ("ssl_ca_file= ssl_secure=1 ssl_insecure=1", "ssl_secure"),
                ("ssl_insecure=1", "only one"), ("ssl_ca_file= ssl_pin=abc", "ssl_pin"), ("ssl_ca_file=ca.pem", "ssl_ca_file"),
                ("gnutlscli_path=/x", "gnutlscli_path"), ("plug_separator=;", "plug_separator"), ("action=diag", "diag"),
                ("username=", "username"), ("password=", "password"), ("ip=", "ip"), (f"ip={LOOPBACK}:443", "ipport"),
                (f"ip=x@{LOOPBACK}", "for ip"), ("plug=127.0.0.2", "port_as_ip"), ("systems_uri=1", "systems_uri"),
                (f"systems_uri=//{LOOPBACK}/x", "systems_uri"), (f"redfish_uri=https://{LOOPBACK}/", "redfish_uri"),
                ("state_dir=here", "state_dir"), ("version=1", "version"), ("help=1", "help")):
            same(b.call(f"action=off {options}", FAILED, name), [])
        for address in ("::1", "[::1]", "localhost"):
            b.call(f"action=validate-all ip={address}", 0)
    with suite.step("old names, password_script and port_as_ip work"), bench() as b:
        (script := b.directory / "password").write_text("#!/bin/sh\necho secret\n")
        script.chmod(0o700)
        b.call(f"action=status login=admin password= passwd_script={script} systems-uri={SYSTEM} redfish-uri={ROOT}/ ssl=1", ON)
        b.call(f"action=status ip= port_as_ip=1 port={LOOPBACK}", ON)
        same(b.call("action=monitor ip= port_as_ip=1", 0, "No BMC"), [])


def requests(suite):
    with bench(conflict=409) as b:
        with suite.step("the first reading finds the system and opens a session; then status takes one request, and off two"):
            same(b.call("action=status", ON), ["GET basic"] * 3 + ["POST", "GET token"])
            same(b.call("action=status", ON), ["GET token"])
            same(b.call("action=off", 0), ["POST token", "GET token"])
            same(b.call("action=status", OFF), ["GET token"])
            same(b.call("action=off", 0), ["POST token", "GET token"])
            same(b.call("action=on", 0), ["GET token", "POST token", "GET token"])
            b.call("action=reboot", 0, "Rebooted")
            expect(b.bmc.power.on and len(b.bmc.issued) == 1, f"{b.bmc.issued}")
            expect(all(request.headers["Cache-Control"] == "no-cache" for request in b.bmc.requests), "a cache may answer")
        with suite.step("a command that follows no recent reading reads first"):
            b.edit_state(read_at=0)
            same(b.call("action=off", 0), ["GET token", "POST token", "GET token"])
        with suite.step("an expired session costs one request, and is replaced only when the node reads as on"):
            b.bmc.tokens.clear()
            same(b.call("action=status", OFF), ["GET token", "GET basic"])
            same(b.call("action=on", 0), ["GET basic", "POST basic", "GET basic"])
            same(b.call("action=status", ON), ["GET basic", "POST", "GET token"])
            b.bmc.tokens.clear()
            same(b.call("action=off", 0), ["POST token", "POST basic", "GET basic"])
    with suite.step("fencing with nothing kept does not log in"), bench() as b:
        same(b.call("action=off", 0), ["GET basic"] * 3 + ["POST basic", "GET basic"])
        same(b.call(f"action=off systems_uri={SYSTEM}", 0), ["GET basic", "POST basic", "GET basic"])


def false_off(suite):
    with bench() as b:
        b.call("action=status", ON)
        for state, code in (("PoweringOff", ON), ("PoweringOn", ON), ("Paused", ON), (None, FAILED), ("", FAILED), ("off", FAILED),
                            ("Unknown", FAILED), (0, FAILED), (["Off"], FAILED)):
            with suite.step(f"the PowerState {state!r} is not off"):
                b.bmc.overrides = {"PowerState": state}
                b.call("action=status", code)
                b.call("action=off power_timeout=0.1", FAILED)
        b.bmc.overrides = {}
        off = b.bmc.answer(b.bmc.requests[-1]._replace(method="GET", path=SYSTEM), {})[1]
        same(off["PowerState"], "Off")
        text = json.dumps(off).encode()
        b.bmc.power.on = b.bmc.power.stuck = True
        for what, code, body, headers, said in (
                ("without a PowerState", 200, {k: v for k, v in off.items() if k != "PowerState"}, {}, "no PowerState"),
                ("from a cache", 200, off, {"Age": 30}, "cache"), ("with the status 202", 202, off, {}, "202"),
                ("with the status 503", 503, off, {}, "503"), ("that is cut short", 200, text[:-1], {}, "JSON"),
                ("that breaks off", 200, text, {"Content-Length": len(text) + 9}, "Check ip"),
                ("of a chassis", 200, {"@odata.type": "#Chassis.v1_0_0.Chassis", "PowerState": "Off"}, {}, "not a ComputerSystem"),
                ("in HTML", 200, b"<html>Off</html>", {}, "JSON"), ("that is a list", 200, [off], {}, "JSON"),
                ("of 3 MB", 200, off | {"Oem": "x" * 3000000}, {}, "exceeds"),
                ("nested 400,000 deep", 200, b'{"Actions":' + b"[" * 400000 + b"]" * 400000 + b"}", {}, "not a ComputerSystem")):
            with suite.step(f"an answer {what} is not off"):
                b.answer(SYSTEM, code, body, **headers)
                b.call("action=status", FAILED, said)
                b.call("action=off power_timeout=0.1", FAILED)
    with suite.step("a system that wrongly reads as off still gets the command"), bench(overrides={"PowerState": "Off"}) as b:
        b.call("action=off", 0)
        expect(not b.bmc.power.on, "it still runs")
    with suite.step("a silent or slow BMC is never off"), bench(latency=1) as b, socket.create_server((LOOPBACK, 0)) as silent:
        b.bmc.power.on = False
        for action in ("status", "off"):
            b.call(f"action={action} shell_timeout=0.3", FAILED, f"Action {action} failed for node n1 on BMC", "no answer within")
            b.call(f"action={action} ipport={silent.getsockname()[1]} login_timeout=0.3", FAILED, "no answer within")


def resets(suite):
    for code in (200, 202, 204):
        with suite.step(f"a reset that is accepted with {code} and does nothing is a failure"), bench() as b:
            b.answer(SYSTEM + RESET, code, None)
            b.call("action=reboot power_timeout=0.2", FAILED, "the system is still on")
    for code in (400, 403, 409, 500):
        with suite.step(f"a reset that is refused with {code} succeeds only for a system that is off"), bench() as b:
            b.answer(SYSTEM + RESET, code, {"error": {"code": "Base.1.8.GeneralError", "message": "secret is wrong"}})
            b.call("action=off power_timeout=0.1", FAILED, f"{code} (Base.1.8.GeneralError)")
            b.bmc.power.on = False
            b.call("action=off", 0)
    with bench(slow_off=1, conflict=409) as b:
        with suite.step("off waits through PoweringOff, also if its own command is refused"):
            b.call("action=off power_timeout=0.1", FAILED)
            b.call("action=off", 0)
            expect(not b.bmc.power.on, "it still runs")
        with suite.step("on does not take PoweringOff for on"):
            b.bmc.power.on = True
            b.call("action=off power_timeout=0.1", FAILED)
            b.call("action=on", 0)
            same(b.bmc.state("1"), "On")
    with suite.step("the monitor fails for a system that cannot be reset"), bench(overrides={"Actions": {}}) as b:
        b.call("action=monitor", FAILED, "ComputerSystem.Reset")


def refuses(b, path, code, seconds):
    end = time.monotonic() + seconds
    b.bmc.intercept = lambda request: refusal(code, "GeneralError") if request.path == path and time.monotonic() < end else None


def passing_refusals(suite):
    with suite.step("a BMC that reports an error and switches all the same is read until it is off"), bench(done=500, lag=1.5) as b:
        b.call("action=off", 0)
    for path, code, basic in ((SYSTEM + RESET, 409, True), (SYSTEM + RESET, 503, True), (SYSTEM, 503, True),
                              (SESSIONS, 503, False)):
        with suite.step(f"a request for {path} that gets {code} for a while is repeated"), bench(basic=basic) as b:
            refuses(b, path, code, 0.5)
            got = b.call("action=off", 0)
            expect(not b.bmc.power.on and (basic or got.count("GET basic") == 2), f"{got}")
    with suite.step("in the race of two nodes, a refused off is repeated only at the node's next start"), bench() as b:
        refuses(b, SYSTEM + RESET, 503, 1)
        began = time.monotonic()
        b.call("action=off", 0, SYSTOLE_FENCE_TIME_MS="60000", SYSTOLE_FENCE_TURNS_MS="0 4000")
        expect(len(b.resets()) == 2 and time.monotonic() - began >= 4, f"{b.resets()}")
    with suite.step("on is repeated while the BMC settles"), bench(settle=1.5) as b:
        b.call("action=reboot", 0, "Rebooted")
    with suite.step("the wait ends with the fencer's time, or with a shorter power_timeout, and names the refusal"), bench() as b:
        refuses(b, SYSTEM + RESET, 409, 600)
        b.call("action=off", FAILED, "still on after 1.", "409", SYSTOLE_FENCE_TIME_MS="2000")
        b.call("action=off power_timeout=0.3", FAILED, "still on after 0.", SYSTOLE_FENCE_TIME_MS="600000")
    with suite.step("a refused user, path or login gives way at once; only the fencer gets a status for the login"), bench() as b:
        for code in (403, 404):
            refuses(b, SYSTEM + RESET, code, 600)
            expect(len(b.call("action=off", FAILED, str(code), SYSTOLE_FENCE_TIME_MS="600000")) < 7, "it went on asking")
        b.bmc.intercept = lambda request: None
        same(b.call("action=off password=hunter2", LOGIN_REFUSED, SYSTOLE_FENCE_TIME_MS="600000"), ["POST basic", "POST"])
        b.call("action=off password=hunter2", FAILED)
    with suite.step("a plugin whose host has stood still does not repeat its command"), bench() as b:
        refuses(b, SYSTEM + RESET, 503, 2)
        # The long pause makes sure that the plugin is stopped between two requests.
        stall = 'exec 3<&0; "$0" <&3 & sleep 0.8; kill -STOP $!; sleep 3; kill -CONT $!; wait $!'
        b.call("action=off stonith_status_sleep=5", FAILED, "stood still", wrapper=["sh", "-c", stall])
        expect(b.bmc.power.on, "it was switched off")
    with suite.step("nor does it if the host stood still during a reading"), bench() as b:
        def stall_in_reading(request):
            if request.path == SYSTEM and len(b.resets()) == 1:
                pid = int((b.directory / "pid").read_text())
                os.kill(pid, signal.SIGSTOP)
                time.sleep(2.5)
                os.kill(pid, signal.SIGCONT)
            return refusal(503, "GeneralError") if request.path.endswith(RESET) and len(b.resets()) == 1 else None
        b.bmc.intercept = stall_in_reading
        b.call("action=off", FAILED, "stood still", wrapper=["sh", "-c", f'echo $$ >{b.directory}/pid; exec "$0"'])
        same(len(b.resets()), 1)
    with suite.step("a slow reading is no standstill"), bench() as b:
        def slow_reading(request):
            if len(b.resets()) == 1 and request.path == SYSTEM:
                time.sleep(2.5)
            return refusal(503, "GeneralError") if request.path.endswith(RESET) and len(b.resets()) == 1 else None
        b.bmc.intercept = slow_reading
        b.call("action=off", 0)
    with suite.step("a BMC that has only TLS 1.1 is named as such"), bench() as b, warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        b.bmc.context.minimum_version = b.bmc.context.maximum_version = ssl.TLSVersion.TLSv1_1
        b.bmc.context.set_ciphers("DEFAULT:@SECLEVEL=0")
        b.call("action=status", FAILED, "TLS handshake failed (", "SSL routines", "TLS 1.2 or later")


def logins(suite):
    for code, name, status in ((401, "NoValidSession", LOGIN_REFUSED), (400, "GeneralError", LOGIN_REFUSED),
                               (400, "CreateLimitReachedForResource", FAILED), (401, "SessionLimitExceeded", FAILED),
                               (403, "SessionLimitExceeded", FAILED), (404, "ResourceMissingAtURI", FAILED)):
        with suite.step(f"a login that gets {code} {name} exits with {status}"), bench(basic=False) as b:
            b.answer(SESSIONS, *refusal(code, name)[:2])
            b.call("action=status", status, name, SYSTOLE_FENCE_TIME_MS="600000")
    with suite.step("a BMC without sessions refuses a password with Basic alone, but a wrong root says nothing"), bench() as b:
        b.answer(ROOT, 200, {"Systems": link(SYSTEMS)})
        b.call("action=status password=hunter2", LOGIN_REFUSED, "offers no login", SYSTOLE_FENCE_TIME_MS="600000")
        b.answer(ROOT, 404, {})
        b.call("action=status password=hunter2", FAILED, "404", SYSTOLE_FENCE_TIME_MS="600000")
    with suite.step("a fencing logs in three times, seconds apart, if Basic is refused and the login is busy"), bench() as b:
        times = []

        def busy_login(request):
            if request.path != SESSIONS:
                return None
            times.append(time.monotonic())
            return refusal(429, "GeneralError")
        b.bmc.intercept = busy_login
        b.call("action=off password=hunter2", FAILED, "429", "username and password", SYSTOLE_FENCE_TIME_MS="600000")
        expect(len(times) == 3 and times[1] - times[0] >= 5 and times[2] - times[1] >= 5, f"{times}")


def systems(suite):
    with suite.step("of several systems none is guessed, and a changed systems_uri counts at once"), bench() as b:
        other = b.bmc.systems["2"] = Switch()
        b.bmc.power.on = False
        for action in ("status", "off", "monitor"):
            b.call(f"action={action}", FAILED, "2 systems", SYSTEMS + "/2", "systems_uri")
        b.call(f"action=status systems_uri={SYSTEM}", OFF)
        b.call(f"action=status systems_uri={SYSTEMS}/2", ON)
        b.call(f"action=off systems_uri={SYSTEMS}/2", 0)
        expect(not other.on and b.resets() == [f"{SYSTEMS}/2{RESET}"], f"{b.resets()}")
        b.call(f"action=status systems_uri={SYSTEMS}", FAILED, "not a ComputerSystem")
    with suite.step("the first page of a longer list is not taken for the only system"), bench() as b:
        for more in ({"Members@odata.count": 2}, {"Members@odata.nextLink": SYSTEMS + "?$skip=1"}):
            b.answer(SYSTEMS, 200, {"Members": [link(SYSTEM)], **more})
            b.call("action=status", FAILED, "systems_uri")
    with suite.step("a kept path is given up if another machine answers there, or the monitor finds a second system"):
        for overrides, action in (({"SerialNumber": "other"}, "status"), ({}, "monitor")):
            with bench() as b:
                b.call("action=status", ON)
                b.bmc.systems["2"], b.bmc.overrides, b.bmc.power.on = Switch(), overrides, False
                b.call(f"action={action}", FAILED, "2 systems")
                b.call("action=off", FAILED, "2 systems")
                same(b.resets(), [])
    with suite.step("a system that has moved is found again"), bench() as b:
        b.call("action=status", ON)
        b.bmc.systems = {"Self": b.bmc.power}
        b.call("action=off", 0)
        expect(not b.bmc.power.on, "it still runs")
    with suite.step("another BMC gets neither the kept path nor the token"), bench() as b, RedfishBmc(b.certificate) as other:
        b.call("action=status", ON)
        other.systems = {"1": Switch(), "2": Switch()}
        b.call(f"action=off ipport={other.port}", FAILED, "2 systems")
        same({request.credentials for request in other.requests}, {"basic"})


def at_once(b, calls):
    with concurrent.futures.ThreadPoolExecutor(len(calls)) as pool:
        list(pool.map(lambda options: b.call(options, 0), calls))


def sessions(suite):
    for version, commit in (("0.3.0", "7153e374"), ("0.4.0", "aa109139")):
        with suite.step(f"a session that release {version} has kept is used"), bench() as b:
            stored = (pathlib.Path(__file__).resolve().parents[1] / f"fixtures/{commit}/redfish-session").read_text()
            b.call("action=status", ON)
            next(b.state.iterdir()).write_text(stored)
            b.bmc.tokens = {json.loads(stored)["token"]}
            same(b.call("action=status", ON), ["GET token"])
    with suite.step("eight nodes keep two sessions of four, and the others do not try again"), bench(slots=4) as b:
        for node in list(range(8)) * 2:
            b.call(f"action=status state_dir={b.state}{node}", ON)
        same((len(b.bmc.tokens), len(b.bmc.issued)), (2, 8))
    with suite.step("eight nodes at once keep no more, and eight calls on one node keep one"):
        for suffixes, most in ((range(8), 2), ([""] * 8, 1)):
            with bench(slots=4, latency=0.05) as b:
                at_once(b, [f"action=status state_dir={b.state}{suffix}" for suffix in suffixes])
                at_once(b, [f"action=off state_dir={b.state}{suffix}" for suffix in suffixes])
                expect(len(b.bmc.tokens) <= most, f"{len(b.bmc.tokens)} sessions are open")
    with suite.step("a BMC without a free session still fences"), bench(slots=0) as b:
        for action in ("monitor", "status", "reboot"):
            b.call(f"action={action}", 0)
    with suite.step("the monitor keeps its session alive, and gives it back when others log in"), bench() as b:
        b.call("action=monitor", 0)
        same(b.call("action=monitor", 0), ["GET basic"] * 3 + ["GET token"])
        b.bmc.tokens |= {"a", "b"}
        b.call("action=monitor", 0)
        same(b.bmc.tokens, {"a", "b"})
    with suite.step("if the sessions cannot be counted, only the monitor keeps one"), bench() as b:
        b.bmc.intercept = lambda request: refusal(403, "InsufficientPrivilege") if request[:2] == ("GET", SESSIONS) else None
        b.call(f"action=status state_dir={b.state}2", ON)
        same(len(b.bmc.tokens), 0)
        b.call("action=monitor", 0)
        same(len(b.bmc.tokens), 1)
    with suite.step("a session that is refused with another status than 401 is given up"), bench() as b:
        b.call("action=status", ON)
        b.bmc.intercept = lambda request: refusal(400, "GeneralError") if request.credentials == "token" else None
        b.call("action=status", ON)
    with suite.step("a kept session hides no wrong password, and a refused one is tried only twice"), bench() as b:
        b.call("action=status", ON)
        same(b.call("action=off password=hunter2", FAILED, "username and password"),
             ["DELETE token", "POST basic", "POST"])
        b.call("action=status", ON)
        b.bmc.password = "changed"
        b.call("action=monitor", FAILED, "username and password")
        same(b.bmc.tokens, set())
    with suite.step("a BMC that refuses Basic authentication works through one session"), bench(basic=False) as b:
        for action in ("status", "monitor", "reboot", "monitor"):
            b.call(f"action={action}", 0)
            same(len(b.bmc.tokens), 1)
        same(b.call("action=status", ON), ["GET token"])
        b.bmc.tokens.clear()
        same(b.call("action=off", 0), ["POST token", "POST", "POST token", "GET token", "GET token"])
        at_once(b, ["action=off"] * 6)
        same(len(b.bmc.tokens), 1)
    with suite.step("a login that hangs does not fail the reading"), bench() as b:
        b.bmc.intercept = lambda request: time.sleep(3) if request.path == SESSIONS else None
        b.call("action=status shell_timeout=2", ON, "No session is kept")
        same(b.call("action=status", ON), ["GET basic"])


def state_files(suite):
    with suite.step("only the owner can read the token, and no file has the password"), bench() as b:
        b.call(f"action=status debug_file={b.directory}/trace", ON, wrapper=["sh", "-c", 'umask 0; exec "$0"'])
        b.call(f"action=status password=hunter2 debug_file={b.directory}/trace", FAILED)
        b.call("action=status", ON)
        (kept,) = b.state.iterdir()
        same((b.state.stat().st_mode & 0o777, kept.stat().st_mode & 0o777), (0o700, 0o600))
        expect(b.bmc.issued[-1] in kept.read_text() and "secret" not in kept.read_text(), kept.read_text())
        same((b.directory / "trace").stat().st_mode & 0o777, 0o640)
        trace = (b.directory / "trace").read_text()
        expect("DELETE" in trace and not any(word in trace for word in ("secret", "hunter2", *b.bmc.issued)), trace)
    with suite.step("a damaged file, or one of a later format, counts as empty"), bench() as b:
        b.call("action=status", ON)
        (kept,) = b.state.iterdir()
        good = kept.read_text()
        for text in (good[:-5], "", "[]", json.dumps(json.loads(good) | {"format": 2}), '{"format":1,"system":7,"token":"a\\nb"}'):
            kept.write_text(text)
            same(b.call("action=off", 0)[:3], ["GET basic"] * 3)
    with suite.step("nothing is kept in a directory that others can read"), bench() as b:
        b.state.mkdir()
        b.state.chmod(0o755)
        b.call("action=status", ON, "other users")
        same((list(b.state.iterdir()), b.bmc.issued), ([], []))
    full = ["unshare", "--map-root-user", "--mount", "sh", "-c",
            'mount -t tmpfs -o size=4k,mode=700 full "$0" && head -c 4096 /dev/zero >"$0/filler" && exec "$1"']
    for basic in (True, False):
        with suite.step(f"with a full disk it fences and leaves no session, {'with' if basic else 'without'} Basic authentication"):
            with bench(basic=basic) as b:
                b.state.mkdir()
                for action in ("monitor", "status", "off"):
                    b.call(f"action={action}", 0, "could not be written", wrapper=[*full, b.state])
                expect(not b.bmc.power.on and not b.bmc.tokens, f"{b.bmc.tokens}")


def other_hosts(suite):
    with suite.step("a certificate that is unknown, for another name or with another key gets no request"), bench() as b:
        key = subprocess.check_output(["openssl", "pkey", "-in", b.certificate, "-pubout", "-outform", "DER"])
        make_certificate(b.directory / "other.pem", LOOPBACK)
        for options, said in (("ssl_ca_file=", "not trusted"), (f"ssl_ca_file={b.directory}/other.pem", "not trusted"),
                              ("ip=localhost", "not for localhost"), (f"ssl_ca_file={b.directory}/none", "ssl_ca_file"),
                              (f"ssl_ca_file= ssl_pin={'A' * 43}=", "another key")):
            same(b.call(f"action=off {options}", FAILED, said), [])
        b.call(f"action=status ip=localhost ssl_ca_file= ssl_pin={base64.b64encode(hashlib.sha256(key).digest()).decode()}", ON)
        b.call("action=status ssl_ca_file= ssl_insecure=1", ON)
    with bench() as b, RedfishBmc(b.certificate) as other:
        elsewhere = f"//{LOOPBACK}:{other.port}"
        with suite.step("a redirect or link to another host is not followed"):
            for target in (elsewhere, f"https:{elsewhere}", f"https://{LOOPBACK}:{b.bmc.port}@{LOOPBACK}:{other.port}",
                           f"http://{LOOPBACK}:{b.bmc.port}", f"https://localhost:{b.bmc.port}"):
                b.answer(ROOT, 200, {"Systems": link(target + SYSTEMS)})
                b.call("action=off", FAILED, "no credentials")
                b.answer(ROOT, 307, None, Location=target + ROOT)
                b.call("action=off", FAILED, "no credentials")
            b.answer(ROOT, 200, {"Systems": link(SYSTEMS), "Links": {"Sessions": link(elsewhere + SESSIONS)}})
            b.bmc.overrides = {"Actions": {"#ComputerSystem.Reset": {"target": elsewhere + SYSTEM + RESET}}}
            b.call("action=status", ON)
            b.call("action=off", FAILED, "ComputerSystem.Reset")
            b.bmc.overrides = {}
            same(other.connections, 0)
        with suite.step("a redirect on the BMC is followed, but not for ever"):
            for path in (ROOT, SYSTEM + RESET):
                b.bmc.power.on = True
                b.answer(path, 308, None, Location=f"https://{LOOPBACK}:{b.bmc.port}{path}/")
                b.call("action=monitor", 0)
                b.call("action=off", 0)
            b.answer(SYSTEM, 302, None, Location=SYSTEM)
            b.call("action=status", FAILED, "redirects")
        with suite.step("the environment can neither name a proxy nor have the TLS keys written down"):
            b.answer("", 0, None)
            proxies = dict.fromkeys(("https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"), f"http:{elsewhere}")
            b.call("action=status", OFF, **proxies, no_proxy="", NO_PROXY="", SSLKEYLOGFILE=f"{b.directory}/keys")
            expect(other.connections == 0 and not (b.directory / "keys").exists(), "the environment was used")


def beside_fence_redfish(suite):
    subprocess.run([f"{TESTBEDS}/install-packages", "fence-agents"], check=True)
    with suite.step("each parameter of fence_redfish is taken or refused by name"), bench() as b:
        ours, theirs = ({parameter.get("name") for parameter in ET.fromstring(subprocess.check_output([program, "-o", "metadata"]))
                         .iter("parameter")} for program in (plugin(), PEER))
        for name in theirs - ours:
            b.call(f"action=validate-all {name}=1", FAILED, f"{name} is not supported")
    with suite.step("both end each action alike, and ours needs fewer requests"):
        outcomes, counts = [], []
        for program in (plugin(), PEER):
            with bench(conflict=409) as b:
                outcomes.append([])
                own = f"state_dir={b.state} off_time=0" if program != PEER else ""
                for action in ("monitor", "status", "on", "off", "status", "off", "monitor", "reboot", "reboot",
                               "off password=wrong"):
                    lines = f"ip={LOOPBACK} ipport={b.bmc.port} username=admin password=secret ssl_insecure=1 {own} action={action}"
                    done = subprocess.run([program], input="\n".join(lines.split()), text=True, capture_output=True, check=False,
                                          env={"PATH": os.defpath}, timeout=120)
                    outcomes[-1].append((action, done.returncode, b.bmc.power.on))
                counts.append(len(b.bmc.requests))
        same(*outcomes)
        expect(counts[0] < counts[1], f"{counts}")


def in_a_cluster(suite):
    with suite.laboratory(3, token=2000) as lab:
        if lab.loopback:
            suite.skip("Redfish in a cluster", "the simulated BMCs need network namespaces")
            return
        cluster, bmcs, observer = Cluster(lab), RedfishLab(lab, "--conflict", "--slow-off", "2"), Observer(lab)
        with suite.step("crm fencing check reads every node's power from every other"):
            cluster.wait_online(*lab.names, seconds=60)
            cluster.load("n1", *bmcs.configuration(), RESOURCE, "location home writer 50: n3", "property no-quorum-policy=freeze")
            cluster.wait_running("writer", "n3", seconds=60)
            cluster.idle("n1")
            said = cluster.crm("n1", "fencing", "check").stdout
            expect("n1: on, n2: on" in said, said)
        with suite.step("a node that is cut off goes on writing while it is PoweringOff, and the service never runs twice"):
            wait_for(lambda: observer.writer() == "n3", 30, "writes from n3")
            lab.cut("n3")
            wait_for(lambda: observer.writer() != "n3", 90, "writes from another node", last=lambda: cluster.text("n1"))
            lab.heal()
            cluster.wait_online(*lab.names, seconds=90)
            same(observer.overlaps(), [])


if __name__ == "__main__":
    main("redfish", parameters, requests, false_off, resets, passing_refusals, logins, systems, sessions, state_files,
         other_hosts, beside_fence_redfish, in_a_cluster)
