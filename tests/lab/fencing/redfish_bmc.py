#!/usr/bin/env python3
"""redfish_bmc.py --address IP --port N --cert PEM --command CMD NODE: one Redfish BMC, after the DMTF's specification.

Power is wired to `CMD status|on|off NODE` (status: exit code 0 = on), like tests/testbeds/ipmi-bmc. The login is admin/secret, by
Basic authentication or a session. Every request is logged to standard output. It imitates what real BMCs are reported to do:
  --conflict     409 for a reset to the state that the system already has
  --slow-off S   "PoweringOff" for S seconds after ForceOff, while the node still runs
  --latency S    every answer takes S seconds
  --lag S        PowerState shows a reset only after S seconds, and a reset to the true state gets 409
  --settle S     On gets 409 for S seconds after ForceOff
  --done STATUS  the status of a reset that is carried out
A test that runs the class RedfishBmc in its own process can set further quirks.
"""
import argparse
import base64
import collections
import http.server
import json
import secrets
import shlex
import ssl
import subprocess
import threading
import time

ROOT = "/redfish/v1"
SYSTEMS, SESSIONS = ROOT + "/Systems", ROOT + "/SessionService/Sessions"
RESET = "/Actions/ComputerSystem.Reset"
# `credentials` is "token", "basic" or "".
Request = collections.namedtuple("Request", "method path credentials headers")


def make_certificate(path, *addresses):
    """A self-signed certificate for these addresses, and its key, in one file."""
    subprocess.run(["openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj", "/CN=bmc",
                    "-addext", "subjectAltName=" + ",".join(f"IP:{address}" for address in addresses),
                    "-keyout", path, "-out", path], check=True, capture_output=True)


def link(path):
    return {"@odata.id": path}


def refusal(code, name):
    return code, {"error": {"code": "Base.1.8." + name, "message": name}}, {}


class Switch:
    """Power that is only a variable."""

    def __init__(self):
        self.on, self.stuck = True, False

    def __call__(self, action):
        if action != "status" and not self.stuck:
            self.on = action == "on"
        return self.on


class Handler(http.server.BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def log_message(self, form, *values):
        self.server.log(f"{self.client_address[0]} {form % values}")

    def serve(self):
        bmc, began = self.server, time.perf_counter()
        credentials = "token" if self.headers["X-Auth-Token"] else "basic" if self.headers["Authorization"] else ""
        request = Request(self.command, self.path, credentials, self.headers)
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"] or 0)) or "{}")
        bmc.requests.append(request)
        code, content, headers = bmc.intercept(request) or bmc.answer(request, body)
        time.sleep(bmc.latency)
        data = content if isinstance(content, bytes) else b"" if content is None else json.dumps(content).encode()
        bmc.busy_seconds += time.perf_counter() - began
        self.send_response(code)
        usual = {"Content-Type": "application/json", "Content-Length": len(data), "OData-Version": "4.0"}
        for name, value in (usual | headers).items():
            self.send_header(name, str(value))
        self.end_headers()
        self.wfile.write(data)
        self.close_connection |= "Content-Length" in headers

    do_GET = do_POST = do_DELETE = do_CONNECT = serve


class RedfishBmc(http.server.ThreadingHTTPServer):
    request_queue_size = 64

    def __init__(self, certificate, address="127.0.0.1", port=0, power=None):
        super().__init__((address, port), Handler)
        self.port = self.server_address[1]
        self.context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.context.load_cert_chain(certificate)
        self.power = power or Switch()
        self.systems = {"1": self.power}
        self.password, self.basic, self.slots = "secret", True, 16
        self.conflict = None  # The status for a reset to the present state.
        self.slow_off = self.latency = self.lag = self.settle = 0.0
        self.done, self.switched_at = 204, float("-inf")
        self.overrides = {}  # Properties of each system.
        self.intercept = lambda request: None  # May return (status, body, headers) in place of the answer.
        self.log = lambda line: None
        self.tokens, self.issued, self.going_off = set(), [], set()
        self.requests, self.connections, self.busy_seconds = [], 0, 0.0
        self.lock = threading.Lock()

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def get_request(self):
        connection, client = super().get_request()
        self.connections += 1
        return self.context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), client

    def handle_error(self, request, client_address):
        """Clients hang up when they refuse the certificate or lose patience."""
        self.log(f"{client_address[0]} broke off")

    def state(self, name):
        shown = self.systems[name]("status") != (time.monotonic() - self.switched_at < self.lag)
        return "PoweringOff" if name in self.going_off else "On" if shown else "Off"

    def answer(self, request, body):
        path = request.path.rstrip("/")
        if (request.method, path) == ("GET", "/redfish"):
            return 200, {"v1": ROOT + "/"}, {}
        if (request.method, path) == ("GET", ROOT):
            return 200, {**link(path), "RedfishVersion": "1.6.0", "Systems": link(SYSTEMS),
                         "SessionService": link(ROOT + "/SessionService"), "Links": {"Sessions": link(SESSIONS)}}, {}
        if (request.method, path) == ("POST", SESSIONS):
            return self.log_in(body)
        basic = "Basic " + base64.b64encode(f"admin:{self.password}".encode()).decode()
        if not (self.basic and request.headers["Authorization"] == basic or request.headers["X-Auth-Token"] in self.tokens):
            return refusal(401, "NoValidSession")
        if request.method == "DELETE":
            self.tokens.discard(path.removeprefix(SESSIONS + "/"))
            return 204, None, {}
        name = path.removeprefix(SYSTEMS + "/").removesuffix(RESET)
        if request.method == "POST" and path.endswith(RESET) and name in self.systems:
            return self.reset(name, {"On": "On", "ForceOff": "Off"}.get(body.get("ResetType")))
        content = self.resource(path) if request.method == "GET" else None
        if content is None:
            return refusal(404, "ResourceMissingAtURI")
        return 200, {**link(path), "Id": path.split("/")[-1], "Name": "Simulated", **content}, {}

    def resource(self, path):
        if path in (SYSTEMS, SESSIONS):
            members = [link(f"{path}/{name}") for name in list(self.systems if path == SYSTEMS else self.tokens)]
            return {"Members@odata.count": len(members), "Members": members}
        if path == ROOT + "/SessionService":
            return {"Sessions": link(SESSIONS)}
        if (name := path.removeprefix(SYSTEMS + "/")) in self.systems:
            reset = {"target": path + RESET, "ResetType@Redfish.AllowableValues": ["On", "ForceOff"]}
            return {"@odata.type": "#ComputerSystem.v1_5_0.ComputerSystem", "PowerState": self.state(name), "Boot": {},
                    "SerialNumber": name, "Actions": {"#ComputerSystem.Reset": reset}, **self.overrides}
        return None

    def log_in(self, body):
        if (body.get("UserName"), body.get("Password")) != ("admin", self.password):
            return refusal(401, "NoValidSession")
        with self.lock:
            if len(self.tokens) >= self.slots:
                return refusal(503, "SessionLimitExceeded")
            self.tokens.add(token := secrets.token_hex(8))
            self.issued.append(token)
        return 201, {"Id": token}, {"X-Auth-Token": token, "Location": f"{SESSIONS}/{token}"}

    def reset(self, name, wanted):
        if not wanted:
            return refusal(400, "ActionParameterNotSupported")
        needless = self.lag and self.systems[name]("status") == (wanted == "On")
        if needless or wanted == "On" and time.monotonic() - self.switched_at < self.settle:
            return refusal(409, "GeneralError")
        if self.conflict and self.state(name) in (wanted, "PoweringOff"):
            return refusal(self.conflict, "NoOperation")
        if wanted == "Off" and self.slow_off:
            self.going_off.add(name)
            threading.Timer(self.slow_off, self.finish_off, [name]).start()
        else:
            self.systems[name](wanted.lower())
        self.switched_at = time.monotonic()
        return refusal(self.done, "GeneralError") if self.done >= 400 else (self.done, None, {})

    def finish_off(self, name):
        self.systems[name]("off")
        self.going_off.discard(name)


def main():
    parser = argparse.ArgumentParser(usage=__doc__)
    parser.add_argument("--address", default="127.0.0.1")
    parser.add_argument("--port", type=int, default=443)
    parser.add_argument("--cert", required=True)
    parser.add_argument("--command", required=True)
    parser.add_argument("--conflict", action="store_const", const=409)
    parser.add_argument("--slow-off", type=float, default=0)
    for name in ("--latency", "--lag", "--settle"):
        parser.add_argument(name, type=float, default=0)
    parser.add_argument("--done", type=int, default=204)
    parser.add_argument("node")
    args = parser.parse_args()

    def power(action):
        return subprocess.run([*shlex.split(args.command), action, args.node], capture_output=True, check=False).returncode == 0

    bmc = RedfishBmc(args.cert, args.address, args.port, power)
    bmc.conflict, bmc.slow_off, bmc.latency = args.conflict, args.slow_off, args.latency
    bmc.lag, bmc.settle, bmc.done = args.lag, args.settle, args.done
    bmc.log = lambda line: print(f"{time.time():.3f} {args.node} {line}\n", end="", flush=True)
    bmc.log("listens")
    bmc.serve_forever()


if __name__ == "__main__":
    main()
