"""A BMC with what ipmi_sim lacks: cipher suite 17, a BMC key, slow answers and few session slots. It speaks IPMI 1.5 with MD5, too.

Its tests first show that ipmitool accepts it.
"""
import collections
import ctypes
import hashlib
import hmac
import os
import select
import struct
import time

from lab.fencing.devices import Server

CRYPTO = ctypes.CDLL("libcrypto.so.3")
GUID, USER, PASSWORD = bytes(range(16)), b"admin", b"secret"
RMCP = b"\x06\x00\xff\x07"
MD5 = 2
SETUP = {0x10: "open_session", 0x12: "rakp1", 0x14: "rakp3"}
COMMANDS = {(6, 0x38): "capabilities", (6, 0x39): "challenge", (6, 0x3A): "activate", (6, 0x3B): "privilege", (6, 0x3C): "close",
            (0, 1): "status", (0, 2): "control"}


def aes_cbc(encrypt, key, iv, data):
    schedule, out = ctypes.create_string_buffer(512), ctypes.create_string_buffer(len(data))
    (CRYPTO.AES_set_encrypt_key if encrypt else CRYPTO.AES_set_decrypt_key)(key[:16], 128, schedule)
    CRYPTO.AES_cbc_encrypt(data, out, ctypes.c_size_t(len(data)), schedule, ctypes.create_string_buffer(iv), int(encrypt))
    return out.raw


def sign(key, *parts):
    return hmac.digest(key, b"".join(parts), "sha256")


def checksummed(data):
    return data + bytes([-sum(data) & 0xFF])


def frame(kind, payload, session=bytes(4), sequence=0):
    return RMCP + bytes([6, kind]) + session + struct.pack("<IH", sequence, len(payload)) + payload


def lan_code(session, message, sequence):
    password = PASSWORD.ljust(16, b"\0")
    return hashlib.md5(password + session + message + sequence + password).digest()


def command_of(message):
    return COMMANDS.get((message[1] >> 2, message[5]))


class Session:
    """It holds a slot from the first message of its login."""

    def __init__(self, console=b""):
        self.id, self.console, self.is_open, self.sequence = os.urandom(3) + b"\1", console, False, 0
        self.nonce = self.own_nonce = self.identity = self.k1 = self.k2 = b""


class ScriptedBmc(Server):
    """The options name messages as SETUP and COMMANDS do.

    forge(bmc, message)  returns the datagram that is sent in place of the answer to Get Chassis Status
    slow                 the seconds that each kind of message takes; one at a time, unless `overlapping`
    lost_requests        kinds of messages of which the first does not arrive
    lost_answers         kinds of messages of which the first is carried out, but its answer does not arrive
    slots                how many sessions it can hold, open or not; none ever expires
    refusals             for kinds of requests, the completion codes with which the first ones are refused
    silent_on_suites     it does not answer a proposal of a cipher suite that it lacks
    """

    def __init__(self, kg=None, forge=None, slow=None, overlapping=False, lost_requests=(), lost_answers=(), slots=4,
                 silent_on_suites=False, refusals=None):
        super().__init__()
        self.refusals = refusals or {}
        self.kg, self.forge, self.slow, self.overlapping, self.slots = kg, forge, slow or {}, overlapping, slots
        self.lost_requests, self.lost_answers, self.silent_on_suites = set(lost_requests), set(lost_answers), silent_on_suites
        self.on, self.sessions, self.current, self.received = True, {}, Session(), collections.Counter()

    @property
    def open_sessions(self):
        return sum(session.is_open for session in list(self.sessions.values()))

    @property
    def console(self):
        return self.current.console

    def _serve(self):
        due = []  # Answers on their way: (time, datagram, client).
        while not self.stopping:
            if select.select([self.sock], [], [], 0.01)[0]:
                request, client = self.sock.recvfrom(65536)
                name, handle = self.decode(request)
                self.received[name] += 1
                first, seconds = self.received[name] == 1, self.slow.get(name, 0)
                if first and name in self.lost_requests:
                    continue
                if not self.overlapping:
                    time.sleep(seconds)
                datagram = handle()
                if datagram and not (first and name in self.lost_answers):
                    due.append((time.monotonic() + seconds * self.overlapping, datagram, client))
            for entry in [entry for entry in due if entry[0] <= time.monotonic()]:
                due.remove(entry)
                self.sock.sendto(*entry[1:])

    def decode(self, request):
        """Returns the kind of the message, and a function that carries it out and returns the answer, if there is one."""
        ignored = None, lambda: None
        if request[3] != 7:
            return ignored
        if request[4] == 0:
            message = request[14:14 + request[13]]
            return command_of(message), lambda: self.outside_session(message)
        if request[4] == MD5:
            message, session = request[30:30 + request[29]], self.sessions.get(request[9:13])
            if not session or lan_code(session.id, message, request[5:9]) != request[13:29]:
                return ignored
            return command_of(message), lambda: self.in_lan_session(session, message)
        kind, payload = request[5], request[16:16 + struct.unpack_from("<H", request, 14)[0]]
        if kind in SETUP:
            name = "cancel" if kind == 0x14 and payload[1] else SETUP[kind]
            return name, lambda: (body := getattr(self, name)(payload)) and frame(kind + 1, payload[:1] + body)
        session = self.sessions.get(request[6:10])
        if kind != 0xC0 or not session or not session.is_open or sign(session.k1, request[4:-16])[:16] != request[-16:]:
            return ignored
        plain = aes_cbc(False, session.k2, payload[:16], payload[16:])
        message = plain[:-1 - plain[-1]]
        return command_of(message), lambda: self.in_lanplus_session(session, message)

    def take_slot(self, console=b""):
        if len(self.sessions) >= self.slots:
            return None
        session = Session(console)
        self.sessions[session.id] = session
        return session

    def open_session(self, payload):
        console = payload[4:8]
        if (payload[12], payload[20], payload[28]) != (3, 4, 1):
            return None if self.silent_on_suites else b"\x11\0\0" + console
        session = self.take_slot(console)
        return b"\0\4\0" + console + session.id + payload[8:32] if session else b"\1\0\0" + console

    def rakp1(self, payload):
        session = self.sessions.get(payload[4:8])
        if not session or session.is_open:
            return b"\2" + bytes(6)
        session.nonce, session.own_nonce, session.identity = payload[8:24], os.urandom(16), payload[24:25] + payload[27:]
        if payload[28:] != USER:
            return b"\x0d\0\0" + session.console
        code = sign(PASSWORD, session.console, session.id, session.nonce, session.own_nonce, GUID, session.identity)
        return bytes(3) + session.console + session.own_nonce + GUID + code

    def rakp3(self, payload):
        session = self.sessions.get(payload[4:8])
        if not session or session.is_open:
            return b"\2" + bytes(6)
        if payload[8:] != sign(PASSWORD, session.own_nonce, session.console, session.identity):
            del self.sessions[session.id]
            return b"\x0f\0\0" + session.console
        key = sign(self.kg or PASSWORD, session.nonce, session.own_nonce, session.identity)
        session.k1, session.k2, session.is_open = sign(key, b"\1" * 20), sign(key, b"\2" * 20), True
        return bytes(3) + session.console + sign(key, session.nonce, session.id, GUID)[:16]

    def cancel(self, payload):
        """A RAKP 3 that reports an error."""
        if payload[4:8] in self.sessions and not self.sessions[payload[4:8]].is_open:
            del self.sessions[payload[4:8]]

    def outside_session(self, message):
        data = b"\0\1\x84\4\2" + bytes(4) if command_of(message) == "capabilities" else b"\xc1"
        if command_of(message) == "challenge":
            data = self.challenge(message[7:23].rstrip(b"\0"))
        response = self.respond(message, data)
        return RMCP + bytes(9) + bytes([len(response)]) + response

    def challenge(self, user):
        if user != USER:
            return b"\x81"
        session = self.take_slot()
        if not session:
            return b"\xc0"
        session.own_nonce = os.urandom(16)
        return b"\0" + session.id + session.own_nonce

    def in_lan_session(self, session, message):
        self.current, data = session, None
        activates = command_of(message) == "activate"
        if activates == session.is_open or (activates and message[8:24] != session.own_nonce):
            return None
        if activates:
            session.is_open, session.sequence = True, struct.unpack_from("<I", message, 24)[0]
            data = bytes([0, MD5]) + session.id + b"\1\0\0\0" + message[7:8]
        response, sequence = self.respond(message, data), struct.pack("<I", session.sequence)
        session.sequence = (session.sequence + 1) % 2**32
        code = lan_code(session.id, response, sequence)
        return RMCP + bytes([MD5]) + sequence + session.id + code + bytes([len(response)]) + response

    def in_lanplus_session(self, session, message):
        self.current = session
        return self.forge(self, message) if self.forge and command_of(message) == "status" else self.wrap(self.respond(message))

    def respond(self, message, data=None):
        """The response to an IPMI request; `data` begins with the completion code."""
        command = command_of(message)
        if data is None and self.refusals.get(command):
            data = bytes([self.refusals[command].pop(0)])
        if data is None:
            if command == "control":
                self.on = message[6] == 1
            if command == "close":
                self.sessions.pop(message[6:10], None)
            known = {"privilege": b"\0" + message[6:7], "close": b"\0", "status": bytes([0, self.on, 0, 0]), "control": b"\0"}
            data = known.get(command, b"\xc1")
        return checksummed(bytes([message[3], message[1] + 4])) + checksummed(message[:1] + message[4:6] + data)

    def wrap(self, message, session=None, sequence=None):
        current = self.current
        current.sequence += 1
        pad, iv = 15 - len(message) % 16, os.urandom(16)
        payload = iv + aes_cbc(True, current.k2, iv, message + bytes(range(1, pad + 1)) + bytes([pad]))
        covered = frame(0xC0, payload, session or current.console, sequence or current.sequence) + b"\xff\xff\2\7"
        return covered + sign(current.k1, covered[4:])[:16]
