"""Seeded virtual services in ldirectord.cf and in keepalived.conf, each with real servers of its own."""
import dataclasses
import hashlib
import itertools
import random

from scripted_servers import BODY, ELSEWHERE, LINES, MAIL, NEWS, PORT, SIP, WEB

DEBIAN = "10.78.200"  # Addresses in this /24 lead to Debian's servers.
SHARE = "/run/vmlab/share"
FILES = {"five": 5, "zero": 0, "minus3": -3, "minus20": -20, "lowest": -2147483648, "word": "none"}


@dataclasses.dataclass
class Kind:
    """A check, and the servers that it meets: scripted ones, or without `behaviours` Debian's."""
    settings: str
    port: int
    behaviours: dict = None
    tls: bool = False
    on_real_line: str = ""
    differs: str = ""  # For a difference that the reference names: words of its warning.


@dataclasses.dataclass
class Real:
    address: str
    behaviours: list  # Their names, one for each phase.


@dataclasses.dataclass
class Service:
    name: str  # As ipvsadm prints it.
    kind: Kind
    reals: list
    text: str = ""


def web(settings, **more):
    return [Kind(f"service=http; {settings}", 80, WEB, **more), Kind(f"service=http; {settings}", 8080, WEB, **more),
            Kind(f"service=https; {settings}", 443, WEB, tls=True, **more)]


GOOD, BAD = 'login="u"; passwd="secret"; ', 'login="v"; passwd="wrong"; '
LDAP, PGSQL = 'request="cn=Monitor"; login="cn=u,cn=Monitor"; ', 'service=pgsql; login="u"; passwd="secret"; database="postgres"; '
LDIRECTORD_SCRIPTED = [
    *web('request="health"; receive="GOOD"'), *web('request="/health"'), *web('request="health"; httpmethod=HEAD'),
    *web('request="/health"; receive="^GOOD$"; virtualhost="www.test"'), *web(f'request="http://{ELSEWHERE}/health"'),
    Kind("service=http", 80, WEB, on_real_line=' "http://u:secret@{}/health", "GOOD"'),
    Kind("service=smtp", 25, MAIL), Kind("service=submission", 587, MAIL), Kind("service=nntp", 119, NEWS),
    Kind(r'service=simpletcp; request="a\n"; receive="^GOOD$"', 7, LINES), Kind('service=sip; login="a@test"', 5060, SIP),
    Kind("checktype=connect; service=http", 80, PORT), Kind("checktype=connect", 81, PORT), Kind("service=none", 81, PORT),
    *(Kind(f"checktype={name}", 81, PORT) for name in ("on", "off", "ping")),
    Kind(f'checktype=external; checkcommand="{SHARE}/has-port-3306"', 3306, PORT),
]
LDIRECTORD_DEBIAN = [
    *(Kind(f"{login}service={name}", port) for login in (GOOD, BAD, "")
      for name, port in (("pop", 110), ("pops", 995), ("imap", 143), ("imaps", 993))),
    Kind("service=smtp", 25), *(Kind(f'{login}service=radius; secret="shared"; protocol=udp', 1812) for login in (GOOD, BAD)),
    *(Kind(f'service=dns; protocol=udp; request="{name}"; receive="{answer}"', 53) for name, answer in (
        ("www.test", "192.0.2.7"), ("www.test", "192.0.2.8"), ("192.0.2.7", "www"), ("none.test", "192"))),
    Kind('service=dns; protocol=udp; request="www.test"', 53, differs="accepts any answer"),
    *(Kind(f'{LDAP}service=ldap; passwd="{password}"; receive="{text}"', 389)
      for password, text in (("secret", "Monitor"), ("secret", "other"), ("wrong", "Monitor"))),
    Kind(f'{LDAP}service=ldaps; passwd="secret"', 636), Kind('service=ldap; request="cn=none,cn=Monitor"', 389),
    *(Kind(f"service=ftp; {settings}", 21) for settings in (
        'request="small"; receive="alive"', 'request="small"; receive="dead"', 'request="none"; receive="alive"',
        'request="none"', BAD[:-2])),
    Kind(PGSQL + 'request="SELECT 1"', 5432), Kind(PGSQL + 'request="SELECT 1 WHERE false"', 5432),
    Kind('service=mysql; login="u"; database="d"; request="SELECT 1"', 3306),
    Kind('service=https; request="ok"; receive="hello"', 443), Kind('service=http; request="moved"; receive="hello"', 80),
]


RESETS = {name: WEB[name] for name in ("status script", "reset in the body", "reset after the body")}
WEB_WITHOUT_RESETS = {name: talk for name, talk in WEB.items() if name not in RESETS}
# keepalived's verdict on these two over TLS differs between identical servers, and from one check to the next.
WEB_OVER_TLS = {name: talk for name, talk in WEB.items() if name not in ("long body", "trickle")}


def get(url, checker=""):
    block = f"{{ {checker}url {{ {url} }} }}"
    return [Kind(f"HTTP_GET {block}", 80, WEB_WITHOUT_RESETS), Kind(f"SSL_GET {block}", 443, WEB_OVER_TLS, tls=True)]


KEEPALIVED_SCRIPTED = [
    *get("path /health"), *get("path /health; status_code 200 302 400-404"), *get("path /health; regex GOOD"),
    *get("path /health; regex ^GOOD; regex_options multiline; regex_no_match"),
    *get("path /health; regex GOOD; regex_max_offset 50"),
    *get(f"path /health; digest {hashlib.md5(BODY).hexdigest()}"), *get(f"path http://{ELSEWHERE}/health"),
    *get("path /health", "http_protocol 1.1; virtualhost www.test; "), Kind("HTTP_GET { connect_timeout 3 }", 80, PORT),
    Kind("HTTP_GET { url { path /health } }", 80, RESETS, differs="resets the connection"),
    Kind("SMTP_CHECK { connect_timeout 3 }", 25, MAIL), Kind("TCP_CHECK { connect_timeout 3 }", 81, PORT),
    Kind("SMTP_CHECK { host { connect_port 26 }; host { connect_port 25 } }", 25, MAIL),
    Kind("TCP_CHECK { connect_port none }", 81, PORT), Kind("PING_CHECK { connect_timeout 3 }", 81, PORT),
    *(Kind(f"FILE_CHECK {{ track_file {name}; {weight} }}", 81, PORT) for name, weight in (
        *((name, "") for name in FILES), ("five", "weight 0"), ("zero", "weight 0 reverse"), ("minus3", "weight 2 reverse"))),
    *(Kind(f"MISC_CHECK {{ misc_path \"{SHARE}/exit {code}\"; misc_timeout 20; {dynamic} }}", 81, PORT)
      for code, dynamic in ((0, ""), (7, ""), (1, "misc_dynamic"), (2, "misc_dynamic"), (7, "misc_dynamic"))),
]
KEEPALIVED_DEBIAN = [
    *(Kind(f"DNS_CHECK {{ type {kind}; name {name} }}", 53)
      for kind, name in (("A", "www.test"), ("MX", "www.test"), ("A", "no.test"))),
    Kind("SMTP_CHECK { connect_timeout 3 }", 25), Kind("HTTP_GET { url { path plain } }", 80),
    Kind("SSL_GET { enable_sni; virtualhost v.test; url { path /ok; regex sni=v.test } }", 443),
    Kind("SSL_GET { url { path /; regex client=CN=test } }", 444),
]


class Generator:
    """Every kind of check comes once, and the behaviours come in turn, so one seed meets nearly all of them."""

    def __init__(self, seed, phases):
        self.random, self.phases, self.numbers, self.decks = random.Random(seed), phases, itertools.count(1), {}

    def behaviour(self, kind):
        deck = self.decks.setdefault(id(kind.behaviours), [])
        if not deck:
            deck += self.random.sample(list(kind.behaviours), len(kind.behaviours))
        return deck.pop()

    def service(self, kind):
        number = next(self.numbers)
        if kind.behaviours is None:
            return number, [Real(f"{DEBIAN}.{number}", [])]
        count = 1 if kind.behaviours is PORT else min(4, len(kind.behaviours))
        return number, [Real(f"10.78.{number}.{host}", [self.behaviour(kind) for _ in range(self.phases)])
                        for host in range(1, count + 1)]

    def sometimes(self, *lines):
        return [line for line in lines if self.random.random() < 0.25]

    def ldirectord_section(self, kind):
        number, reals = self.service(kind)
        settings, udp = kind.settings.split("; "), "protocol=udp" in kind.settings
        name, port = f"10.79.0.{number}:{kind.port}", f":{kind.port}"
        shapes = ["plain", "plain", "checkport"] + ([] if kind.port in (7, 81, 8080) else ["no port"])
        if (shape := self.random.choice(shapes)) == "no port":
            port = ""
        elif shape == "checkport":
            name, port, settings = f"10.79.0.{number}:99", ":99", [*settings, f"checkport={kind.port}"]
        if self.random.random() < (0.5 if "dns" in kind.settings else 0 if udp else 0.2):
            name, settings = str(number), [line for line in settings if line != "protocol=udp"] + ["protocol=fwm"]
        method = self.random.choice(["gate", "masq"])
        options = self.sometimes("quiescent=yes", "fallback=10.78.254.1 gate", "scheduler=sh", "persistent=60s")
        if not port and "quiescent=yes" in options:  # With gate the original never gives it a weight, as the reference says.
            method = "masq"
        lines = [f"real={real.address}{port} {method} {self.random.randint(0 if kind.behaviours is PORT else 1, 4)}"
                 + kind.on_real_line.format(real.address) for real in reals]
        lines += settings + options
        return Service(name, kind, reals, f"virtual={name}\n" + "".join(f"\t{line}\n" for line in lines))

    def keepalived_section(self, kind):
        number, reals = self.service(kind)
        text = f"virtual_server 10.79.0.{number} {kind.port} {{ protocol TCP; "
        text += "delay_loop 3; delay_before_retry 0.2; connect_timeout 3; "
        text += "; ".join([self.random.choice(["lb_kind DR", "lb_kind NAT"]), *self.sometimes(
            "alpha", "inhibit_on_failure", f"sorry_server 10.78.254.1 {kind.port}", "lb_algo mh", "lb_algo loadbalance",
            self.random.choice(["quorum 0", "quorum 8"]))])
        for real in reals:
            text += f"; real_server {real.address} {kind.port} {{ weight {self.random.randint(1, 12)}; {kind.settings} }}"
        return Service(f"10.79.0.{number}:{kind.port}", kind, reals,
                       (text + " }\n").replace("; ", "\n").replace("{ ", "{\n").replace(" }", "\n}"))

    def ldirectord(self):
        head = 'checkinterval=3\nchecktimeout=3s\nnegotiatetimeout=3\nlogfile="/run/lvs.log"\n'
        return head, [self.ldirectord_section(kind) for kind in LDIRECTORD_SCRIPTED + LDIRECTORD_DEBIAN]

    def keepalived(self):
        head = (f"global_defs {{\nscript_user root\n}}\nSSL {{\nca {SHARE}/other-ca.pem\ncertificate {SHARE}/cert.pem\n"
                f"key {SHARE}/key.pem\n}}\n" + "".join(f"track_file {name} {{\nfile {SHARE}/{name}\n}}\n" for name in FILES))
        return head, [self.keepalived_section(kind) for kind in KEEPALIVED_SCRIPTED + KEEPALIVED_DEBIAN]
