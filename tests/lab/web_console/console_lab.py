"""A lab with systole-web, and a client of its API.

    with console_lab(suite) as console:       # console.lab, console.cluster; lab.console.Console has the rest
        alice = console.login("alice")        # alice and bob are in haclient; mallory is not
        alice.get("/api/v1/overview")["nodes"]
        console.url("n1"), console.password   # for a browser on this machine
"""
import contextlib
import dataclasses
import http.client
import json
import ssl
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Any

from lab.console import Console
from lab.harness import FENCING, Cluster, Lab, LabError, Suite, expect

PATIENCE = 90  # Seconds.


@dataclasses.dataclass
class Answer:
    status: int
    headers: http.client.HTTPMessage
    text: str

    @property
    def json(self) -> Any:
        return json.loads(self.text)

    @property
    def code(self) -> str:
        """The code of an error."""
        return str(self.json["error"]["code"]) if self.status >= 400 else ""


class Events:
    """An open event stream."""

    def __init__(self, response: http.client.HTTPResponse) -> None:
        self.response = response

    def next(self) -> tuple[str, Any]:
        """The next event's name and data; ("", None) when the server has closed the stream."""
        name, data, _ = (self.response.readline().decode().partition(": ")[2].strip() for _ in range(3))
        return name, json.loads(data) if name else None

    def until(self, wanted: str, condition: Callable[[Any], object] = lambda _: True) -> Any:
        """The data of the next event of that name for which `condition` holds."""
        latest, last = time.monotonic() + PATIENCE, None
        while time.monotonic() < latest:
            name, data = self.next()
            if name == wanted and condition(data):
                return data
            if not name:
                break
            last = last if name == "ping" else (name, data)
        raise LabError(f"the expected event {wanted} did not come; the last one was {last}")

    def close(self) -> None:
        self.response.close()


class Client:
    """Keeps the cookie and the CSRF token, as the page does."""

    def __init__(self, port: int, tls: ssl.SSLContext | None = None, source: str = "127.0.0.1") -> None:
        self.port, self.tls, self.cookie, self.csrf = port, tls, "", ""
        self.source, self.token = source, ""  # Its own address; an API token.

    def _send(self, method: str, path: str, body: Any, headers: dict[str, str]) -> http.client.HTTPResponse:
        usual = {"Cookie": self.cookie, "Connection": "close", "Authorization": self.token and f"Bearer {self.token}"}
        if method == "POST":
            usual |= {"Content-Type": "application/json", "X-CSRF-Token": self.csrf}
        connection = (http.client.HTTPSConnection("127.0.0.1", self.port, timeout=PATIENCE, context=self.tls) if self.tls
                      else http.client.HTTPConnection("127.0.0.1", self.port, timeout=PATIENCE))
        connection.source_address = (self.source, 0)
        connection.request(method, path, body if body is None or isinstance(body, bytes) else json.dumps(body),
                           {name: value for name, value in (usual | headers).items() if value})
        return connection.getresponse()

    def request(self, method: str, path: str, body: Any = None, headers: dict[str, str] | None = None) -> Answer:
        """`body` is sent as JSON unless it is bytes. A header with an empty value is left out."""
        with self._send(method, path, body, headers or {}) as response:
            return Answer(response.status, response.headers, response.read().decode())

    def get(self, path: str) -> Any:
        """The JSON of an answer that must be 200."""
        return _accepted(path, self.request("GET", path))

    def download(self, path: str) -> bytes:
        with self._send("GET", path, None, {}) as response:
            content = response.read()
        expect(response.status == 200, f"{path}: {response.status} {content!r}")
        return content

    def post(self, path: str, body: Any) -> Any:
        return _accepted(path, self.request("POST", path, body))

    def act(self, action: dict[str, Any], **options: Any) -> Any:
        """Previews and confirms. Returns the preview."""
        preview = self.post("/api/v1/preview", action)
        self.post("/api/v1/confirm", action | options | {"token": preview["token"]})
        return preview

    def log_in(self, user: str, password: str) -> Answer:
        answer = self.request("POST", "/api/v1/login", {"user": user, "password": password})
        if answer.status == 200:
            self.cookie, self.csrf = answer.headers["Set-Cookie"].split(";")[0], answer.json["csrf"]
        return answer

    def events(self) -> Events:
        response = self._send("GET", "/api/v1/events", None, {})
        if response.status != 200:
            with response:
                raise LabError(f"/api/v1/events: {response.status} {response.read().decode()}")
        return Events(response)


def refused(answer: Answer, status: int, code: str) -> None:
    expect((answer.status, answer.code) == (status, code), f"{answer.status} {answer.text}, not {status} {code}")


def _accepted(path: str, answer: Answer) -> Any:
    if answer.status != 200:
        raise LabError(f"{path}: {answer.status} {answer.text}")
    return answer.json


class ConsoleLab(Console):
    def __init__(self, lab: Lab) -> None:
        super().__init__(lab)
        self.cluster = Cluster(lab)

    def client(self, node: str = "n1") -> Client:
        return Client(self.port(node))

    def login(self, user: str, node: str = "n1") -> Client:
        client = self.client(node)
        _accepted("/api/v1/login", client.log_in(user, self.password))
        return client

    def metrics(self, node: str = "n1") -> Answer:
        return self.client(node).request("GET", "/metrics", headers={"Authorization": f"Bearer {self.token}"})


@contextlib.contextmanager
def console_lab(suite: Suite, count: int = 3, serving: Sequence[str] = ("n1",), fencing: bool = True,
                **description: Any) -> Iterator[ConsoleLab]:
    """`count` online nodes with the fencing device `fencing`, and systole-web on the nodes in `serving`."""
    with suite.laboratory(count, **description) as lab, ConsoleLab(lab) as console:
        console.cluster.wait_online(*lab.names, seconds=PATIENCE)
        if fencing:
            console.cluster.load("n1", FENCING.format(nodes=" ".join(lab.names)))
        for node in serving:
            console.start(node)
        try:
            yield console
        except Exception:
            for node in serving:
                print(f"---- {node}'s log of systole-web\n" + "\n".join(console.log(node).splitlines()[-25:]), flush=True)
            raise
