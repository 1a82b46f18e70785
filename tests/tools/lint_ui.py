"""Checks the web console's pages in web/ui: types with tsc, lint and format with Biome.

Both come from npm, in the versions of web/ui/package-lock.json. `npm run format` in web/ui fixes the format.
"""
import pathlib
import shutil
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
DIRECTORY = "web/ui/"
UI = ROOT / DIRECTORY


def npm(*arguments: str) -> str:
    """The output of a command that failed, or nothing."""
    done = subprocess.run(["npm", *arguments], cwd=UI, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True)
    return "" if done.returncode == 0 else done.stdout.strip() or f"npm {' '.join(arguments)} failed"


def install() -> str:
    lock, installed = UI / "package-lock.json", UI / "node_modules" / "installed-lock.json"
    if installed.exists() and installed.read_bytes() == lock.read_bytes():
        return ""
    problem = npm("ci", "--include=dev")
    if not problem:
        shutil.copyfile(lock, installed)
    return problem


def complaints() -> str:
    """What the checks found, or nothing."""
    if not shutil.which("npm"):
        return f"npm is needed to check {DIRECTORY}: apt-get install npm"
    return install() or npm("run", "--silent", "check")
