"""A client on the lab's own network. It proves that the records tell what the drawn services really answer."""
import socket

from lab import kernel
from lab.client import HOST, Lab
from services import Agent, Design
from truth import Truth

PATIENCE = 2  # Seconds for an answer.
GLANCE = 0.3  # Seconds for one that should not come. The whole visit must fit into the pause of a crash loop.
CLOSED_PORT = 9  # Nothing listens there, so whoever has the address refuses the connection.


def _ask(lab: Lab, address: str, port: int, expected: bool) -> str | None:
    """The body of a good answer. It is empty after a refusal or a bad answer, and None after silence."""
    with kernel.in_network_of(lab.pid(HOST)):
        connection = socket.socket()
    with connection:
        connection.settimeout(PATIENCE if expected else GLANCE)
        try:
            connection.connect((address, port))
            connection.sendall(b"GET / HTTP/1.0\r\n\r\n")
            head, _, body = connection.recv(4096).decode().partition("\r\n\r\n")
        except ConnectionError:
            return ""
        except OSError:
            return None
    return body if " 200 " in head else ""


def surprises(lab: Lab, design: Design, truth: Truth) -> list[str]:
    """Where the client finds something else than the records say."""
    found = []
    for name, service in design.services.items():
        if service.agent is Agent.ADDRESS:
            held = bool(truth.answering(name))
            if (reached := _ask(lab, service.address, CLOSED_PORT, held) is not None) != held:
                found.append(f"{name} is {'reached' if reached else 'not reached'}")
            continue
        for node in filter(truth.awake, truth.nodes):
            recorded = truth.copies[name][node].state.value if node in truth.answering(name) else ""
            answer = "" if truth.isolations[node] else _ask(lab, lab.address(node), service.port, bool(recorded)) or ""
            if answer != recorded:
                found.append(f"{name} on {node} answers '{answer}'")
    return found
