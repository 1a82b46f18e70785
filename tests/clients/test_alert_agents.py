#!/usr/bin/env python3
"""The shipped alert agents against a real HTTP server, and Debian's Alertmanager and snmptrapd (docs/guide/alerts.md)."""
import contextlib
import os
import pathlib
import secrets
import subprocess
import tempfile
import threading
import time

from alert_receivers import AGENTS, Webhook, alertmanager, free_udp_address, snmptrapd
from lab.harness import expect, main, wait_for

AWKWARD = """-v "a\\b" 'c' $(id) `id` %s é @/etc/hostname"""
PROBLEM = {"kind": "health", "cluster": "web", "node": "", "desc": AWKWARD, "summary": AWKWARD, "timestamp": "12:00",
           "timestamp_epoch": "1800000000", "timestamp_usec": "0", "health_state": "begin", "health_id": "00ff",
           "health_kind": "not-running", "health_object": "db", "health_remedy": "crm explain db"}
ENGINE = "0x8000000001020304"


def call(agent, recipient, event=None, **attributes):
    """Returns the exit status and the standard error."""
    variables = {f"CRM_alert_{name}": value for name, value in {**PROBLEM, **(event or {}), "recipient": recipient}.items()}
    done = subprocess.run([AGENTS / agent], env={"PATH": os.environ["PATH"], "LC_ALL": "C", **variables, **attributes},
                          capture_output=True, text=True, errors="replace", check=False, timeout=60)
    return done.returncode, done.stderr.strip()


def succeeds(*arguments, **attributes):
    outcome = call(*arguments, **attributes)
    expect(outcome == (0, ""), outcome)


def fails(why, *arguments, **attributes):
    status, errors = call(*arguments, **attributes)
    expect(status == 1 and why in errors and "\n" not in errors, f"{status}, and not '{why}': {errors}")
    return errors


def command_lines_with(text):
    found = []
    for path in pathlib.Path("/proc").glob("[0-9]*/cmdline"):
        with contextlib.suppress(OSError):
            found += [line for line in [path.read_text(errors="replace")] if text in line]
    return found


def webhook(suite):
    secret = secrets.token_hex(8)
    with Webhook() as server:
        with suite.step("the webhook gets valid JSON of awkward text, and no command line has the URL or the token"):
            exposed = []
            server.meanwhile = lambda: exposed.extend(command_lines_with(secret))
            succeeds("alert_webhook", f"{server.url}/{secret}?a={{1,2}}&b=[3]",
                     {"health_remedy": "a\nurl = b\t\udcff\udcf8\udc88c"}, webhook_token=f'{secret}"\\')
            (path, headers), body = server.requests[0], server.bodies[0]
            expect(len(server.requests) == 1 and path == f"/{secret}?a={{1,2}}&b=[3]", server.requests)
            expect(headers["Authorization"] == f'Bearer {secret}"\\' and headers["Content-Type"] == "application/json", headers)
            wanted = {**PROBLEM, "text": f"[web] {AWKWARD}", "health_remedy": "a url = b c", "reported_by": os.uname().nodename}
            del wanted["summary"]
            expect(body == wanted, body)
            expect(not exposed, exposed)
        with suite.step("an error, a redirection and a bad URL are failures"):
            for server.status in (500, 302):
                fails(f"HTTP status {server.status}", "alert_webhook", server.url)
            fails("http or https URL", "alert_webhook", "ops@example.com")
            fails("control character", "alert_webhook", f"{server.url}/\nx")
            fails("control character", "alert_webhook", server.url, webhook_token="a\r\nb")
            expect(len(server.requests) == 3, server.requests)
        with suite.step("a refusal is explained in one short line, without the secrets that the server repeats"):
            server.status = 400
            server.explanation = f"\n no hook /{secret}/x\r\n\0for t0k or k3y ".encode() + "é".encode() * 50000
            said = fails("HTTP status 400: no hook /***/x for *** or *** éé", "alert_webhook", f"{server.url}/{secret}/x",
                         webhook_token="t0k", webhook_format="pagerduty", webhook_routing_key="k3y")
            expect(len(said.encode()) <= 300 and said.endswith("é"), said)
        with suite.step("a format that cannot work is refused"):
            fails("must be plain, alertmanager", "alert_webhook", server.url, webhook_format="slack")
            fails("needs webhook_routing_key", "alert_webhook", server.url, webhook_format="pagerduty")
            fails("needs webhook_format=pagerduty", "alert_webhook", server.url, webhook_routing_key="k3y")
    with suite.step("a server that is down is a failure, whose message lacks the URL's secrets"):
        expect(secret not in fails("connect", "alert_webhook", server.url.replace("//", f"//me:{secret}@") + f"/{secret}"), "shown")
    with tempfile.NamedTemporaryFile() as pem, suite.step("the server's certificate is verified"):
        made = subprocess.run(["openssl", "req", "-x509", "-newkey", "ed25519", "-nodes", "-subj", "/CN=test", "-keyout", "-",
                               "-addext", "subjectAltName=IP:127.0.0.1"], check=True, capture_output=True)
        pathlib.Path(pem.name).write_bytes(made.stdout)
        with Webhook(pem.name) as server:
            fails("certificate", "alert_webhook", server.url)
            succeeds("alert_webhook", server.url, webhook_cacert=pem.name)
            expect(len(server.bodies) == 1, server.bodies)


def utc(epoch):
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime(epoch))


def to_alertmanager(suite):
    began = int(time.time()) - 60
    begin = {"timestamp_epoch": str(began), "health_since": str(began), "health_affects": "a b"}
    with Webhook() as oncall, alertmanager(oncall.url) as (url, active):
        def send(event):
            succeeds("alert_webhook", url, event, webhook_format="alertmanager")

        def notified(status, **labels):
            return wait_for(lambda: [alert for body in list(oncall.bodies) for alert in body["alerts"]
                                     if alert["status"] == status and labels.items() <= alert["labels"].items()],
                            60, f"the notification {status} of {labels}", last=lambda: str(oncall.bodies))[0]

        with suite.step("Alertmanager passes an incident on, and keeps it longer than an event that came after it"):
            send(begin)
            alert = notified("firing", incident="00ff")
            expect(alert["labels"] == {"alertname": "SystoleIncident", "severity": "critical", "cluster": "web",
                                       "kind": "not-running", "object": "db", "incident": "00ff"}, alert)
            expect(alert["annotations"] == {"summary": f"[web] {AWKWARD}", "description": AWKWARD, "remedy": "crm explain db",
                                            "affects": "a b"}, alert)
            send({"kind": "node", "node": "n1", "health_state": "", "health_id": "", "timestamp_epoch": str(began)})
            wait_for(lambda: len(active()) == 1, 60, "the end of the event", last=lambda: str(active()))
            expect(active()[0]["labels"] == alert["labels"], active())
        with suite.step("the end resolves it, also in the second of its beginning"):
            send({**begin, "health_state": "end", "timestamp_epoch": str(began + 30)})
            alert = notified("resolved", incident="00ff")
            expect((alert["startsAt"], alert["endsAt"]) == (utc(began), utc(began + 30)), alert)
            for state in ("begin", "end"):
                send({**begin, "health_id": "short", "health_state": state})
            expect(active() == [], active())
        with suite.step("a beginning that is repeated stays one alert, with its distant end"):
            for _ in range(3):
                send({**begin, "health_id": "repeated"})
            expect([alert["endsAt"][:4] for alert in active()] == ["2200"], active())
            send({**begin, "health_id": "repeated", "health_state": "end", "timestamp_epoch": str(began + 30)})
            expect(active() == [], active())
        with suite.step("a test alert reaches the receiver although its end follows at once"):
            for state in ("begin", "end"):
                send({**begin, "health_id": "trial", "health_state": state, "test": "true"})
            notified("firing", incident="trial", test="true")
        day = 86400
        for name, at_begin, at_end in (("slightly-ahead", -60, 30), ("ahead", day, day + 60), ("behind", -day, 60 - day),
                                       ("put-forward", -60, day), ("put-back", day, 0), ("put-far-back", -60, -day)):
            with suite.step(f"an incident is passed on and resolved with a clock that is {name.replace('-', ' ')}"):
                now = int(time.time())
                incident = {"health_id": name, "health_since": str(now + at_begin)}
                send({**incident, "timestamp_epoch": str(now + at_begin)})
                notified("firing", incident=name)
                send({**incident, "timestamp_epoch": str(now + at_end), "health_state": "end"})
                expect(not any(alert["labels"].get("incident") == name for alert in active()), active())
                notified("resolved", incident=name)
        with suite.step("an event is passed on with a clock that is a day ahead, and ends by itself"):
            send({"kind": "node", "node": "n9", "health_state": "", "health_id": "", "timestamp_epoch": str(began + day)})
            notified("firing", node="n9")
            notified("resolved", node="n9")
        with suite.step("its refusal of the plain format is shown"):
            fails("cannot unmarshal object", "alert_webhook", url, begin)


def to_pagerduty_and_teams(suite):
    """The expected bodies follow PagerDuty's "Send an Alert Event", and Microsoft's schema of Adaptive Cards 1.2."""
    key = secrets.token_hex(16)
    with Webhook() as server:
        def sent(event=None, **attributes):
            succeeds("alert_webhook", server.url, event, **attributes)
            return server.bodies[-1]

        pagerduty = {"webhook_format": "pagerduty", "webhook_routing_key": key}
        with suite.step("PagerDuty gets a trigger and a resolve with one dedup_key, and no command line has the routing key"):
            exposed = []
            server.meanwhile = lambda: exposed.extend(command_lines_with(key))
            body = sent(**pagerduty)
            details = body["payload"].pop("custom_details")
            expect(body == {"routing_key": key, "dedup_key": "00ff", "event_action": "trigger", "client": "Systole",
                            "payload": {"summary": f"[web] {AWKWARD}", "source": "web", "severity": "critical", "group": "web",
                                        "timestamp": "2027-01-15T08:00:00Z", "component": "db", "class": "not-running"}}, body)
            expect(details["health_remedy"] == "crm explain db" and key not in str(details) and not exposed, (details, exposed))
            body = sent({"health_state": "end"}, **pagerduty)
            expect(body == {"routing_key": key, "dedup_key": "00ff", "event_action": "resolve"}, body)
        with suite.step("its summary has at most 1024 characters, and another event has no dedup_key"):
            summary = sent({"summary": "x" + "é" * 2000}, **pagerduty)["payload"]["summary"]
            expect(summary == "[web] x" + "é" * 508, summary)
            body = sent({"kind": "node", "node": "n1", "health_state": "", "health_id": ""}, **pagerduty)
            expect("dedup_key" not in body and (body["payload"]["severity"], body["payload"]["source"]) == ("info", "n1"), body)
        with suite.step("Teams gets a message with one card, whose texts are not Markdown"):
            for state, color, remedy in (("begin", "attention", ["Remedy: crm explain db"]), ("end", "good", [])):
                body = sent({"health_state": state}, webhook_format="teams")
                blocks = body["attachments"][0]["content"].pop("body")
                expect(body == {"type": "message", "attachments": [{
                    "contentType": "application/vnd.microsoft.card.adaptive", "contentUrl": None,
                    "content": {"$schema": "http://adaptivecards.io/schemas/adaptive-card.json", "type": "AdaptiveCard",
                                "version": "1.2"}}]}, body)
                runs = [run for block in blocks if block["type"] == "RichTextBlock" for run in block["inlines"]
                        if run["type"] == "TextRun"]
                expect([run["text"] for run in runs] == [f"[web] {AWKWARD}", *remedy, "Incident 00ff"], blocks)
                expect(runs[0]["color"] == color, blocks)


def snmp(suite):
    secret = secrets.token_hex(8)
    password = f'{secret} "a\\b" #c'
    quoted = password.replace("\\", "\\\\").replace('"', '\\"')
    configuration = (f'authCommunity log {secret}\nauthUser log ops priv\ncreateUser ops SHA "{quoted}" AES "{quoted}"\n'
                     f'createUser -e {ENGINE} ops SHA-256 "{quoted}" AES "{quoted}"\n')
    version3 = {"snmp_version": "3", "snmp_user": "ops", "snmp_auth_password": password, "snmp_priv_password": password}
    with snmptrapd(configuration) as (address, received):
        def sent(event=None, **attributes):
            before = len(received())
            succeeds("alert_snmp", address, event, **attributes)
            new = wait_for(lambda: received()[before:], 30, "the notification")
            expect(len(new) == 1, new)
            _, (_, notification), *objects = new[0].items()
            return {"": notification, **{name.removeprefix("systole").removesuffix(".0"): value for name, value in objects}}

        problem = {"": "systoleProblem", "Cluster": "web", "Kind": "health", "Summary": AWKWARD, "Node": "", "Object": "db",
                   "Time": "1800000000", "Incident": "00ff", "Finding": "not-running", "Remedy": "crm explain db"}
        with suite.step("snmptrapd reads each notification by the MIB"):
            expect(sent(snmp_community=secret) == problem, received())
            end = sent({"health_state": "end", "summary": "x" + "é" * 400}, snmp_community=secret)
            expect(end == {**problem, "": "systoleResolved", "Summary": "x" + "é" * 249}, end)
            expect(sent({"health_affects": "a b"}, snmp_community=secret) == {**problem, "Affects": "a b"}, received())
            event = sent({"kind": "node", "node": "n1", "summary": "Node n1 is lost", "health_object": ""}, snmp_community=secret)
            expect(event == {"": "systoleEvent", "Cluster": "web", "Kind": "node", "Summary": "Node n1 is lost", "Node": "n1",
                             "Object": "", "Time": "1800000000"}, event)
        with suite.step("informs, and repeated encrypted traps of version 3, arrive"):
            expect(sent(snmp_community=secret, snmp_inform="true") == problem, received())
            expect(sent(snmp_inform="true", **version3) == problem, received())
            for _ in range(2):
                expect(sent(snmp_engine_id=ENGINE, snmp_auth_protocol="SHA-256", **version3) == problem, received())
        with suite.step("settings that cannot work are refused"):
            fails("HOST[:PORT]", "alert_snmp", "")
            fails("2c or 3", "alert_snmp", address, snmp_version="1")
            fails("need snmp_version=3", "alert_snmp", address, snmp_user="ops")
            fails("needs snmp_engine_id", "alert_snmp", address, **version3)
            fails("true or false", "alert_snmp", address, snmp_inform="maybe")
            fails("control character", "alert_snmp", address, snmp_community="a\nb")
    with suite.step("an inform that nobody acknowledges is a failure, and no command line has the community"):
        exposed = []
        look = threading.Thread(target=lambda: (time.sleep(1), exposed.extend(command_lines_with(secret))))
        look.start()
        fails("Timeout", "alert_snmp", free_udp_address(), snmp_inform="true", snmp_community=secret)
        look.join()
        expect(not exposed, exposed)


def file_and_mail(suite):
    with tempfile.TemporaryDirectory() as directory, suite.step("the file and the mail name the problem and its incident"):
        log, client = pathlib.Path(directory, "log"), pathlib.Path(directory, "sendmail")
        succeeds("alert_file", str(log))
        expect(log.read_text(encoding="utf-8") == f"12:00 {AWKWARD} [00ff]\n", log.read_text(encoding="utf-8"))
        client.write_text(f"#!/bin/sh\ncat > {log}\n")
        client.chmod(0o755)
        succeeds("alert_mail", "ops@example.com", {"summary": "Problem (resource): db is down", "test": "true",
                                                   "health_affects": "a b"},
                 email_client=str(client), only_failures="true")
        mail = log.read_text(encoding="utf-8")
        for line in ("Subject: [cluster] Test: Problem (resource): db is down (cluster web)", "Remedy:          crm explain db",
                     "Incident:        00ff", "Cluster:         web", "Affects:         a b"):
            expect(line in mail.splitlines(), mail)


if __name__ == "__main__":
    main("alert-agents", webhook, to_alertmanager, to_pagerduty_and_teams, snmp, file_and_mail, needs_programs=False)
