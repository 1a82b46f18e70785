"""Real servers that answer well or badly, each on an address of its own, and that can change their behaviour."""
import base64
import contextlib
import socket
import struct
import threading
import time

from server_bed import answer, dialogue, hang

NETWORK = "10.78.0.0/16"
ELSEWHERE, NOWHERE = "10.78.255.1", "10.78.255.2"  # A healthy web server that is no real server, and an address without one.
OK, BODY = b"HTTP/1.1 200 OK\r\n", b"GOOD\n"
PAGE = OK + b"Content-Length: 5\r\n\r\n" + BODY
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"


def status(code, header=""):
    return f"HTTP/1.1 {code} Words\r\n{header}Content-Length: 5\r\n\r\n".encode() + BODY


def reset(peer):
    time.sleep(0.2)
    peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))


def then(text, end):
    def talk(peer):
        answer(text)(peer)
        end(peer)
    return talk


def by_request(reply):
    """`reply` gets the request as text, and the server's address."""
    return lambda peer: peer.sendall(reply(peer.recv(4096).decode("latin-1"), peer.getsockname()[0]))


def demands(text):
    return by_request(lambda request, _: PAGE if text in request else status(404))


def redirect(code, location):
    return by_request(lambda request, own: PAGE if " /there " in request else status(code, f"Location: {location.format(own)}\r\n"))


def status_script(peer):
    """As behind xinetd: it never reads the request, so closing resets the connection."""
    time.sleep(0.05)
    peer.sendall(OK + b"Content-Type: text/plain\r\n\r\n" + BODY)
    time.sleep(0.2)


def in_pieces(peer):
    peer.recv(4096)
    for piece in (PAGE[:12], PAGE[12:30], PAGE[30:-3], PAGE[-3:]):
        peer.sendall(piece)
        time.sleep(0.05)


# None: nothing listens.
WEB = {
    "healthy": answer(PAGE), "closed": None, "other text": answer(PAGE.replace(b"GOOD", b"POOR")), "in pieces": in_pieces,
    "empty body": answer(OK + b"Content-Length: 0\r\n\r\n"), "status 204": answer(b"HTTP/1.1 204 None\r\n\r\n"),
    **{f"status {code}": answer(status(code)) for code in (201, 299, 302, 304, 401, 404, 503)},
    "text in a header": answer(OK + b"X-State: GOOD\r\nContent-Length: 2\r\n\r\nno"),
    "text on a later line": answer(OK + b"\r\nfirst\nGOOD\nlast\n"),
    "long body": answer(OK + b"\r\n" + b"x" * 6000 + b"\n" + BODY),
    "only /health": demands(" /health "), "only a full URL": demands(" http://"), "only a URL as path": demands(" /http://"),
    "only www.test": demands("Host: www.test"), "only GET": demands("GET "), "only HTTP/1.1": demands(" HTTP/1.1\r\n"),
    "only with a login": demands("Basic " + base64.b64encode(b"u:secret").decode()),
    "redirect": redirect(302, "/there"), "lasting redirect": redirect(308, "there"), "redirect 300": redirect(300, "/there"),
    "redirect by address": redirect(301, "http://{}/there"), "redirect loop": redirect(302, "/again"),
    "redirect elsewhere": redirect(302, f"http://{ELSEWHERE}/there"), "redirect nowhere": redirect(302, f"http://{NOWHERE}/there"),
    "chunks": answer(CHUNKED + b"2\r\nGO\r\n3\r\nOD\n\r\n0\r\n\r\n"), "one chunk": answer(CHUNKED + b"5\r\nGOOD\n\r\n0\r\n\r\n"),
    "no last chunk": answer(CHUNKED + b"5\r\nGOOD\n\r\n"), "no chunks": answer(CHUNKED + BODY),
    "interim status": answer(b"HTTP/1.1 100 Continue\r\n\r\n" + PAGE), "bare LF": answer(PAGE.replace(b"\r", b"")),
    "no header": answer(BODY * 3), "status line alone": answer(OK), "unended header": answer(OK + b"Server: x\r\n"),
    "no reason": answer(PAGE.replace(b" OK", b"")), "lower case": answer(PAGE.replace(b"HTTP", b"http")),
    "empty first line": answer(b"\r\n" + PAGE), "no colon": answer(status(200, "odd line\r\n")),
    "folded header": answer(status(200, "X-Long: a\r\n b\r\n")), "space before colon": answer(status(200, "X-Odd : a\r\n")),
    "length is no number": answer(PAGE.replace(b": 5", b": five")), "short body": answer(PAGE.replace(b": 5", b": 50")),
    "body beyond its length": answer(PAGE.replace(b": 5", b": 2")), "no length": answer(OK + b"\r\n" + BODY),
    "status script": status_script, "reset in the body": then(PAGE.replace(b": 5", b": 50"), reset),
    "reset after the body": then(PAGE, reset), "reset at once": then(b"", reset), "no reply": answer(b""), "silent": hang,
    "stays open": then(PAGE, hang), "stays open without length": then(OK + b"\r\n" + BODY, hang),
    "trickle": answer(OK + b"\r\n" + BODY, b"x", 0.3), "silent in the body": then(PAGE.replace(b": 5", b": 50"), hang),
}


def full_name_only(peer):
    peer.sendall(b"220 ready\r\n")
    for line in peer.makefile("rb"):
        peer.sendall(b"221 bye\r\n" if line.startswith(b"QUIT") else b"250 fine\r\n" if b"." in line else b"504 no\r\n")


BYE = {b"QUIT": b"221 bye\r\n"}
MAIL = {
    "healthy": dialogue(b"220 hi\r\n", {b"HELO": b"250 ok\r\n", b"EHLO": b"250-a\r\n250 b\r\n", **BYE}), "closed": None,
    "long greeting": dialogue(b"220-a\r\n220 b\r\n", {**BYE, b"": b"250 ok\r\n"}), "full name only": full_name_only,
    "HELO only": dialogue(b"220 hi\r\n", {b"HELO": b"250 ok\r\n", **BYE, b"": b"502 no\r\n"}),
    "EHLO only": dialogue(b"220 hi\r\n", {b"EHLO": b"250 ok\r\n", **BYE, b"": b"502 no\r\n"}),
    "refuses all": dialogue(b"220 hi\r\n", {**BYE, b"": b"550 no\r\n"}), "busy": dialogue(b"421 busy\r\n", {b"": b"421 busy\r\n"}),
    "other greeting": dialogue(b"250 hi\r\n", {**BYE, b"": b"250 ok\r\n"}),
    "no reply to QUIT": dialogue(b"220 hi\r\n", {b"QUIT": b"", b"": b"250 ok\r\n"}), "silent": hang, "no reply": lambda peer: None,
}
NEWS = {"healthy": dialogue(b"200 hi\r\n", BYE), "read only": dialogue(b"201 hi\r\n", BYE), "busy": dialogue(b"400 no\r\n", BYE),
        "closed": None, "no reply": lambda peer: None}
LINES = {"healthy": answer(BODY), "other text": answer(b"POOR\n"), "later line": answer(b"a\nGOOD\nb\n"), "closed": None,
         "no line end": answer(b"GOOD"), "stays open": then(BODY, hang), "no reply": answer(b""), "reset": then(BODY, reset)}
SIP = {"healthy": answer(b"SIP/2.0 200 OK\r\n\r\n"), "busy": answer(b"SIP/2.0 503 No\r\n\r\n"), "closed": None,
       "trying first": answer(b"SIP/2.0 100 Trying\r\n\r\nSIP/2.0 200 OK\r\n\r\n"),
       "other reason": answer(b"SIP/2.0 200 Fine\r\n\r\n")}
PORT = {"healthy": hang, "closed": None, "no reply": lambda peer: None}


class ScriptedServer:
    def __init__(self, address, port, tls=None):
        self.endpoint, self.tls, self.listener, self.talk, self.clients = (address, port), tls, None, None, []

    def behave(self, talk):
        self.talk = talk
        if talk is None and self.listener:
            self.listener.shutdown(socket.SHUT_RDWR)
            self.listener.close()
            self.listener = None
        elif talk and not self.listener:
            self.listener = socket.create_server(self.endpoint)
            threading.Thread(target=self.accept, args=[self.listener], daemon=True).start()

    def accept(self, listener):
        with contextlib.suppress(OSError):
            while True:
                connection, client = listener.accept()
                self.clients.append(client[0])
                threading.Thread(target=self.serve, args=[connection, self.talk or hang], daemon=True).start()

    def serve(self, connection, talk):
        connection.settimeout(30)
        with contextlib.suppress(OSError), (self.tls.wrap_socket(connection, server_side=True) if self.tls else connection) as peer:
            talk(peer)
