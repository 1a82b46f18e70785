"""An IPMI 2.0 BMC with cipher suite 17 and a BMC key, which ipmi_sim lacks. Its test first shows that ipmitool accepts it."""
import ctypes
import hmac
import os
import struct

from devices import Server

CRYPTO = ctypes.CDLL("libcrypto.so.3")
GUID, SESSION, USER, PASSWORD = bytes(range(16)), b"\x11\x22\x33\x44", b"admin", b"secret"
RMCP = b"\x06\x00\xff\x07"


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


class ScriptedBmc(Server):
    """`forge(bmc, message)` may return the datagram that is sent in place of the answer to Get Chassis Status."""

    def __init__(self, kg=None, forge=None):
        super().__init__()
        self.kg, self.forge, self.on, self.open_sessions = kg, forge, True, 0
        self.console = self.nonce = self.own_nonce = self.identity = self.k1 = self.k2 = b""
        self.sequence = 0

    def answer(self, request):
        if request[3] != 7:
            return []
        if request[4] == 0:
            message = self.respond(request[14:14 + request[13]])
            return [RMCP + bytes(9) + bytes([len(message)]) + message]
        kind, payload = request[5], request[16:16 + struct.unpack_from("<H", request, 14)[0]]
        if kind in (0x10, 0x12, 0x14):
            body = {0x10: self.open_session, 0x12: self.rakp1, 0x14: self.rakp3}[kind](payload)
            return [frame(kind + 1, payload[:1] + body)]
        if kind != 0xC0 or sign(self.k1, request[4:-16])[:16] != request[-16:]:
            return []
        plain = aes_cbc(False, self.k2, payload[:16], payload[16:])
        message = plain[:-1 - plain[-1]]
        forged = self.forge and (message[1] >> 2, message[5]) == (0, 1)
        return [self.forge(self, message) if forged else self.wrap(self.respond(message))]

    def open_session(self, payload):
        self.console = payload[4:8]
        if (payload[12], payload[20], payload[28]) != (3, 4, 1):
            return b"\x11\0\0" + self.console
        return b"\0\4\0" + self.console + SESSION + payload[8:32]

    def rakp1(self, payload):
        self.nonce, self.own_nonce, self.identity = payload[8:24], os.urandom(16), payload[24:25] + payload[27:]
        if payload[28:] != USER:
            return b"\x0d\0\0" + self.console
        code = sign(PASSWORD, self.console, SESSION, self.nonce, self.own_nonce, GUID, self.identity)
        return bytes(3) + self.console + self.own_nonce + GUID + code

    def rakp3(self, payload):
        if payload[8:] != sign(PASSWORD, self.own_nonce, self.console, self.identity):
            return b"\x0f\0\0" + self.console
        key = sign(self.kg or PASSWORD, self.nonce, self.own_nonce, self.identity)
        self.k1, self.k2, self.sequence = sign(key, b"\1" * 20), sign(key, b"\2" * 20), 0
        self.open_sessions += 1
        return bytes(3) + self.console + sign(key, self.nonce, SESSION, GUID)[:16]

    def respond(self, message, data=None):
        """The response to an IPMI request; `data` begins with the completion code."""
        command = (message[1] >> 2, message[5])
        if command == (0, 2):
            self.on = message[6] == 1
        if command == (6, 0x3C):
            self.open_sessions -= 1
        known = {(6, 0x38): b"\0\1\x80\4\2" + bytes(4), (6, 0x3B): b"\0" + message[6:7], (6, 0x3C): b"\0",
                 (0, 1): bytes([0, self.on, 0, 0]), (0, 2): b"\0"}
        data = known.get(command, b"\xc1") if data is None else data
        return checksummed(bytes([message[3], message[1] + 4])) + checksummed(message[:1] + message[4:6] + data)

    def wrap(self, message, session=None, sequence=None):
        self.sequence += 1
        pad, iv = 15 - len(message) % 16, os.urandom(16)
        payload = iv + aes_cbc(True, self.k2, iv, message + bytes(range(1, pad + 1)) + bytes([pad]))
        covered = frame(0xC0, payload, session or self.console, sequence or self.sequence) + b"\xff\xff\2\7"
        return covered + sign(self.k1, covered[4:])[:16]
