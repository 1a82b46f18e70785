"""systole-fence-redfish by itself, against a simulated BMC on loopback."""
import contextlib
import json
import os
import pathlib
import subprocess
import tempfile

from lab.harness import binaries, expect

from .devices import LOOPBACK
from .redfish_bmc import RESET, RedfishBmc, make_certificate

ON, FAILED, OFF, LOGIN_REFUSED = 0, 1, 2, 3


def plugin():
    return f"{binaries()}/systole-fence-redfish"


class Bench:
    """A BMC, and the directory in which the plugin keeps its state."""

    def __init__(self, directory, bmc):
        self.directory, self.bmc = pathlib.Path(directory), bmc
        self.certificate, self.state = self.directory / "bmc.pem", self.directory / "state"

    def call(self, options, code, *texts, wrapper=(), **environment):
        """Runs the plugin as the fencer does. It must exit with `code`, and print `texts` and no secret. Gives the requests."""
        lines = (f"ip={LOOPBACK} ipport={self.bmc.port} username=admin password=secret nodename=n1 off_time=0 verbose=1 "
                 f"ssl_ca_file={self.certificate} state_dir={self.state} {options}")
        before = len(self.bmc.requests)
        result = subprocess.run([*wrapper, plugin()], input="\n".join(lines.split()), text=True, timeout=120, check=False,
                                stdout=subprocess.PIPE, stderr=subprocess.STDOUT, env=os.environ | environment)
        expect(result.returncode == code and all(text in result.stdout for text in texts) and "Sanitizer" not in result.stdout,
               f"{options}: exit {result.returncode}, expected {code} and {texts}: {result.stdout}")
        expect(not any(secret in result.stdout for secret in ("secret", "hunter2", *self.bmc.issued)),
               f"{options}: a secret was printed: {result.stdout}")
        return [f"{request.method} {request.credentials}".strip() for request in self.bmc.requests[before:]]

    def answer(self, path, code, body, **headers):
        self.bmc.intercept = lambda request: (code, body, headers) if request.path == path else None

    def edit_state(self, **changes):
        for path in self.state.iterdir():
            path.write_text(json.dumps(json.loads(path.read_text()) | changes))

    def resets(self):
        return [request.path for request in self.bmc.requests if request.path.endswith(RESET)]


@contextlib.contextmanager
def bench(**quirks):
    with tempfile.TemporaryDirectory(prefix="systole-redfish-") as directory:
        make_certificate(f"{directory}/bmc.pem", LOOPBACK)
        with RedfishBmc(f"{directory}/bmc.pem") as bmc:
            vars(bmc).update(quirks)
            yield Bench(directory, bmc)
