#!/usr/bin/env python3
"""./dev bench web: how soon a change is on the page, how soon a large overview appears, and the server's memory.

Chromium, three nodes and systole-web all run on this machine. A time ends when the browser has drawn the result.
"""
import argparse
import contextlib
import json
import os
import pathlib
import statistics
import sys
import time

from lab.client import Lab, LabError, end_orderly
from lab.web_console.browser import ENTER, Browser
from lab.web_console.console_lab import ConsoleLab

PATIENCE = 900
NODES, RESOURCES, MANY_RESOURCES, PAGES = 3, 200, 2000, 50
CHANGE_GOAL_MS, OVERVIEW_GOAL_MS, MEMORY_GOAL_MIB = 250, 1000, 40
PROPERTIES = "property stonith-enabled=false enable-startup-probes=false"
ONE_RESOURCE = [(f"crm resource {verb} r0000", f"tr[data-resource=r0000][data-state={state}]")
                for verb, state in (("stop", "stopped"), ("start", "started"))]
STANDBY = [(f"crm_attribute -N n3 -l reboot -n standby -v {value}", f"[data-node=n3][data-state={state}]")
           for value, state in (("on", "standby"), ("off", "online"))]
# window.drawn becomes the Unix time, in milliseconds, of the first frame with an element that matches.
WATCH = """
    window.drawn = new Promise((resolve) => {
        const observer = new MutationObserver(() => {
            if (!document.querySelector(%s)) return;
            observer.disconnect();
            requestAnimationFrame(() => setTimeout(() => resolve(Date.now())));
        });
        observer.observe(document, {subtree: true, childList: true, attributes: true});
    });
"""


def run_resources(console, first, last):
    lines = [f"primitive r{i:04} ocf:pacemaker:Dummy params fake=value{i} op monitor interval=1h timeout=60s"
             for i in range(first, last)]
    console.lab.exec("n1", "crm", "--force", "configure", "load", "update", "-", input="\n".join([PROPERTIES, *lines]) + "\n",
                     check=True, timeout=PATIENCE)
    console.lab.exec("n1", "crm_resource", "--wait", check=True, timeout=PATIENCE)
    states = [row["state"] for row in console.login("alice").get("/api/v1/overview")["resources"]]
    if states != ["started"] * last:
        raise LabError(f"{states.count('started')} of {last} resources run")


def change_delays(console, browser, changes):
    """From the start of a command on another node, so the cluster's own time is included."""
    for change, selector in changes:
        browser.run(WATCH % json.dumps(selector))
        command = f"echo $EPOCHREALTIME; {change}"
        began = float(console.lab.exec("n2", "bash", "-c", command, check=True).stdout.split()[0].replace(",", "."))
        yield browser.run("return window.drawn") - began * 1000
        console.lab.exec("n1", "crm_resource", "--wait", check=True, timeout=PATIENCE)
        time.sleep(0.5)


def overview_times(console, browser, runs):
    """From the start of the navigation. No other page is open, so the server has no overview at hand."""
    browser.devtools("Page.addScriptToEvaluateOnNewDocument", source=WATCH % json.dumps("tr[data-resource]"))
    for _ in range(runs):
        browser.open("about:blank")
        time.sleep(2)
        browser.open(console.url("n1"))
        yield browser.run("return window.drawn.then((at) => at - performance.timeOrigin)")


def peak_memory(console):
    """MiB: the peak resident size of the server and its login helper, with two users' pages and a resource that changes."""
    with contextlib.ExitStack() as stack:
        pages = [stack.enter_context(contextlib.closing(console.login(user).events())) for user in ("alice", "bob") * (PAGES // 2)]
        for verb, state in (("stop", "stopped"), ("start", "started")) * 5:
            console.cluster.crm("n1", "resource", verb, "r0000")
            for page in pages:
                page.until("overview", lambda overview: overview["resources"][0]["state"] == state)
        lines = [line for pid in console.pids("n1") for line in pathlib.Path(f"/proc/{pid}/status").read_text().splitlines()]
        return sum(int(line.split()[1]) for line in lines if line.startswith("VmHWM:")) / 1024


def report(what, samples, unit, goal):
    median, most = statistics.median(samples), max(samples)
    spread = f" (median of {len(samples)}; at most {most:.0f})" if len(samples) > 1 else ""
    print(f"{what}: {median:.1f} {unit}{spread}; goal {goal}: {'met' if median <= goal else 'MISSED'}", flush=True)
    return {"what": what, "unit": unit, "median": round(median, 1), "most": round(most, 1), "goal": goal}


def measure(runs):
    with Lab.up(NODES, name=f"bench-web-{os.getpid()}", token=10000) as lab, ConsoleLab(lab) as console, Browser.start() as browser:
        console.cluster.wait_online(*lab.names, seconds=PATIENCE)
        console.start("n1")
        print(f"Starting {RESOURCES} resources on {NODES} nodes...", flush=True)
        run_resources(console, 0, RESOURCES)
        yield report(f"memory with {PAGES} open pages", [peak_memory(console)], "MiB", MEMORY_GOAL_MIB)
        browser.open(console.url("n1"))
        browser.fill("input[name=user]", "alice")
        browser.fill("input[name=password]", console.password + ENTER)
        browser.find("tr[data-resource]")
        for what, changes in (("a resource that stops or starts", ONE_RESOURCE), ("standby, while a third of all move", STANDBY)):
            yield report(f"{what}: on the page after", list(change_delays(console, browser, changes * runs)), "ms", CHANGE_GOAL_MS)
        browser.open("about:blank")
        print(f"Starting {MANY_RESOURCES} resources...", flush=True)
        run_resources(console, RESOURCES, MANY_RESOURCES)
        yield report(f"the overview of {MANY_RESOURCES} resources appears after", list(overview_times(console, browser, runs)),
                     "ms", OVERVIEW_GOAL_MS)


def main():
    arguments = argparse.ArgumentParser(prog="./dev bench web", description=__doc__)
    arguments.add_argument("--runs", type=int, default=5, metavar="N", help="page loads, and pairs of changes (default: 5)")
    arguments.add_argument("--json", metavar="FILE", help="also write the figures to FILE")
    options = arguments.parse_args()
    if options.runs < 1:
        arguments.error("--runs must be 1 or more")
    end_orderly()
    rows = list(measure(options.runs))
    if options.json:
        pathlib.Path(options.json).write_text(json.dumps({"processors": os.cpu_count(), "results": rows}, indent=1))


if __name__ == "__main__":
    try:
        main()
    except LabError as error:
        sys.exit(f"./dev bench web: {error}")
