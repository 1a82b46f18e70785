"""An administrator at the console of a new cluster, in Chromium."""
import contextlib
import functools
import os

from lab.harness import expect
from lab.web_console.browser import ENTER, Browser
from lab.web_console.console_lab import console_lab

CLEANUP = contextlib.ExitStack()


@functools.cache
def shared_browser(_node="n1"):
    return CLEANUP.enter_context(Browser.start())


class User:
    """What an administrator does in the console of a node. Each node has a browser of its own."""

    def __init__(self, console, node="n1"):
        self.console, self.node, self.browser = console, node, shared_browser(node)

    def log_in(self, name):
        self.browser.fill("input[name=user]", name)
        self.browser.fill("input[name=password]", self.console.password + ENTER)
        self.browser.find(".status-bar", "Live")

    def log_out(self):
        self.browser.click("button.account")
        self.browser.click("[role=menuitem]", "Log out")

    def visit(self, page):
        self.browser.open(f"{self.console.url(self.node).rstrip('/')}/#/{page}")

    def pick(self, subject, action):
        self.browser.click(f"button[aria-label='Actions for {subject}']")
        self.browser.click("[role=menuitem]", action)

    def pledge(self):
        """The box can be ticked only when the preview is on show."""
        self.browser.click("input[name=pledge]:enabled")

    def confirm(self, command, step=None):
        """Confirms the open dialog, once it shows that command and that step of the transition."""
        self.browser.find(".command pre", command)
        if step:
            self.browser.find(".transition tr", step)
        self.browser.click("button[name=confirm]")
        self.browser.gone("dialog.action")

    def sees(self, resource, state, nodes):
        self.browser.find(f"tr[data-resource='{resource}'][data-state='{state}'][data-nodes='{nodes}']")

    def configuration(self):
        return self.console.cluster.crm("n1", "configure", "show").stdout


@contextlib.contextmanager
def visiting(suite, *configuration, **lab):
    """A new cluster, with the login form on show. Afterwards the browser's console must be clean."""
    with console_lab(suite, **lab) as console:
        if configuration:
            console.cluster.load("n1", *configuration)
            console.cluster.idle("n1")
        user = User(console)
        try:
            user.browser.messages()
            user.visit("overview")
            yield user, user.browser, console.cluster
            with suite.step("there was no script error and no violation of the content security policy"):
                # Chromium also logs each request that the API refuses or that fails.
                messages = [text for text in user.browser.messages() if not ("/api/v1/" in text and "Failed to load" in text)]
                expect(not messages, "\n".join(messages))
        finally:
            user.browser.open("about:blank")


LOOKS = {"light": ("light", 1280), "dark": ("dark", 1280), "narrow": ("light", 390)}
UNNAMED_CONTROLS = """
    return [...document.querySelectorAll("a, button, input, select, textarea")]
        .filter((each) => !(each.ariaLabel || each.labels?.length || each.matches("a, button") && each.textContent.trim()))
        .map((each) => each.outerHTML);
"""


def inspect_page(browser, name):
    expect(not browser.run(UNNAMED_CONTROLS), f"controls without a name: {browser.run(UNNAMED_CONTROLS)}")
    for look, (scheme, width) in LOOKS.items():
        browser.prefer(scheme)
        browser.resize(width, 700)
        needed_width, height = browser.run("return [document.documentElement.scrollWidth, document.documentElement.scrollHeight]")
        if directory := os.environ.get("SYSTOLE_SCREENSHOTS"):
            browser.resize(width, min(height, 2400))
            browser.screenshot(f"{directory}/{name.replace('?', '-').replace('=', '-')}-{look}.png")
        expect(needed_width <= width, f"{name} is {needed_width} pixels wide in a window of {width}")
    browser.resize(1280, 900)
