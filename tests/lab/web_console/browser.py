"""Drives a headless Chromium through ChromeDriver's WebDriver protocol.

    with Browser.start() as browser:
        browser.open(url)
        browser.click("button", "Log in")

An element is named by a CSS selector and, optionally, a text that it shows or has as its aria-label. Each method waits until
such an element is visible. While a modal dialog is open, only its contents count, as for a user.
"""
import base64
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

from lab.client import LabError
from lab.cluster_view import wait_for
from lab.paths import TESTS

PATIENCE = 60
TAB, ENTER, ESCAPE, DOWN, UP, CONTROL, BACKSPACE = "\ue004", "\ue007", "\ue00c", "\ue015", "\ue013", "\ue009", "\ue003"
RELEASE_KEYS = "\ue000"
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"
FLAGS = ["--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
         "--disable-component-update", "--disable-sync", "--disable-dev-shm-usage", "--no-proxy-server", "--hide-scrollbars",
         "--host-resolver-rules=MAP n1.localhost 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1, EXCLUDE localhost"]
FIND = """
    const [selector, text] = arguments;
    const modal = [...document.querySelectorAll("dialog[open]")].at(-1);
    return [...document.querySelectorAll(selector)].filter((element) =>
        (!modal || modal.contains(element)) && element.checkVisibility({visibilityProperty: true}) &&
        `${element.innerText ?? element.textContent} ${element.ariaLabel ?? ""}`.includes(text));
"""


class BrowserError(LabError):
    def __init__(self, kind, message):
        super().__init__(message)
        self.kind = kind


def install():
    if not (shutil.which("chromium") and shutil.which("chromedriver")):
        subprocess.run([TESTS / "testbeds" / "install-packages", "chromium", "chromium-driver", "fonts-liberation"], check=True)


@contextlib.contextmanager
def chromedriver(directory):
    """Yields its port. Ends it, and the browsers that it started, as one process group."""
    log = pathlib.Path(directory, "chromedriver.log")
    with open(log, "wb") as output:
        driver = subprocess.Popen(["chromedriver", "--port=0"], stdin=subprocess.DEVNULL, stdout=output, stderr=output,
                                  env=os.environ | {"HOME": directory, "TMPDIR": directory}, start_new_session=True)
    try:
        started = wait_for(lambda: re.search(r"successfully on port (\d+)", log.read_text()), PATIENCE, "ChromeDriver listens",
                           last=log.read_text)
        yield int(started[1])
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(driver.pid, signal.SIGKILL)
        driver.wait()


def request(port, method, path, body=None):
    with contextlib.closing(http.client.HTTPConnection("127.0.0.1", port, timeout=3 * PATIENCE)) as connection:
        connection.request(method, path, None if body is None else json.dumps(body), {"Content-Type": "application/json"})
        response = connection.getresponse()
        value = json.load(response)["value"]
    if response.status != 200:
        raise BrowserError(value["error"], value["message"])
    return value


class Browser:
    def __init__(self, port, session):
        self.port, self.session = port, session

    @classmethod
    @contextlib.contextmanager
    def start(cls):
        install()
        with tempfile.TemporaryDirectory(prefix="browser-", ignore_cleanup_errors=True) as directory, \
                chromedriver(directory) as port:
            flags = [*FLAGS, f"--user-data-dir={directory}/profile", *(["--no-sandbox"] if os.geteuid() == 0 else [])]
            wanted = {"goog:chromeOptions": {"binary": shutil.which("chromium"), "args": flags},
                      "goog:loggingPrefs": {"browser": "ALL"}}
            browser = cls(port, request(port, "POST", "/session", {"capabilities": {"alwaysMatch": wanted}})["sessionId"])
            browser.resize(1280, 900)
            yield browser

    def command(self, path, **body):
        return request(self.port, "POST", f"/session/{self.session}/{path}", body)

    def devtools(self, method, **parameters):
        return self.command("goog/cdp/execute", cmd=method, params=parameters)

    def run(self, script, *arguments):
        """The result of a function body in the page. A promise is awaited."""
        return self.command("execute/sync", script=script, args=arguments)

    def open(self, url):
        self.command("url", url=url)

    def resize(self, width, height):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width, height=height, deviceScaleFactor=1, mobile=False)

    def prefer(self, colour_scheme):
        self.devtools("Emulation.setEmulatedMedia", features=[{"name": "prefers-color-scheme", "value": colour_scheme}])

    def screenshot(self, path):
        pathlib.Path(path).write_bytes(base64.b64decode(self.devtools("Page.captureScreenshot")["data"]))

    def messages(self):
        """The warnings and errors on the browser's console since the last call."""
        return [entry["message"] for entry in self.command("se/log", type="browser") if entry["level"] in ("WARNING", "SEVERE")]

    # Reading the page --------------------------------------------------------------------------------------

    def visible(self, selector, text=""):
        return self.run(FIND, selector, text)

    def page_text(self):
        return self.run("return document.body.innerText")

    def wait(self, condition, what):
        return wait_for(condition, PATIENCE, what, every=0.1, last=lambda: f"The page shows:\n{self.page_text()[:3000]}")

    def find(self, selector, text=""):
        return self.wait(lambda: self.visible(selector, text), f"the page shows {selector} {text}")[0]

    def gone(self, selector, text=""):
        self.wait(lambda: not self.visible(selector, text), f"the page no longer shows {selector} {text}")

    def value(self, selector):
        return self.run("return arguments[0].value", self.find(selector))

    def has_focus(self, selector, text=""):
        return self.run("return document.activeElement") in self.visible(selector, text)

    # Acting as a user --------------------------------------------------------------------------------------

    def act(self, selector, text, action, /, **body):
        """Tries again if a live update replaced or moved the element in between."""
        def done():
            try:
                element = self.find(selector, text)
                self.run("arguments[0].scrollIntoView({block: 'nearest'})", element)
                self.command(f"element/{element[ELEMENT]}/{action}", **body)
                return True
            except BrowserError as error:
                if error.kind not in ("stale element reference", "element click intercepted"):
                    raise
                return False
        self.wait(done, f"{selector} {text} can be used")

    def click(self, selector, text=""):
        self.act(selector, text, "click")

    def fill(self, selector, keys):
        """Types over what the field holds."""
        self.act(selector, "", "value", text=f"{CONTROL}a{RELEASE_KEYS}{BACKSPACE}{keys}")

    def choose(self, selector, value):
        script = "return [...arguments[0].options].find((each) => each.value === arguments[1])"
        option = self.run(script, self.find(selector), value)
        if not option:
            raise LabError(f"{selector} does not offer {value}")
        self.command(f"element/{option[ELEMENT]}/click")

    def press(self, keys):
        """Sends keys to whatever has the focus."""
        strokes = [{"type": kind, "value": key} for key in keys for kind in ("keyDown", "keyUp")]
        self.command("actions", actions=[{"type": "key", "id": "keyboard", "actions": strokes}])

    def tab_to(self, selector, text="", most=80):
        self.find(selector, text)
        for _ in range(most):
            if self.has_focus(selector, text):
                return
            self.press(TAB)
        raise LabError(f"{most} presses of Tab did not reach {selector} {text}")
