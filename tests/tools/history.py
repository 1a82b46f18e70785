"""What git says about the files of this checkout."""
import pathlib
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
FIRST_RELEASE = "8d8b9e7"


class GitError(Exception):
    pass


def git(*arguments: str, root: pathlib.Path = ROOT) -> list[str]:
    done = subprocess.run(["git", "-c", "core.quotePath=false", *arguments], cwd=root, capture_output=True, text=True)
    if done.returncode != 0:
        raise GitError(f"git {' '.join(arguments)}: {done.stderr.strip()}")
    return done.stdout.splitlines()


def changed_files(revision: str, root: pathlib.Path = ROOT) -> set[str]:
    """Files that were changed, added or removed since this branch left `revision`, committed or not."""
    base = git("merge-base", revision, "HEAD", root=root)[0]
    return set(git("diff", "--name-only", "--no-renames", base, root=root) +
               git("ls-files", "--others", "--exclude-standard", root=root))


def new_files(release: str = FIRST_RELEASE, root: pathlib.Path = ROOT) -> set[str]:
    """Files that did not exist in `release`, under this or an earlier name."""
    old = set(git("ls-tree", "-r", "--name-only", release, root=root))
    renames = ["--find-renames", "-l0", "--diff-filter=R", "--name-status"]
    for line in (git("log", "--reverse", "--format=", *renames, f"{release}..HEAD", root=root) +
                 git("diff", *renames, "HEAD", root=root)):
        _, before, after = line.split("\t")
        if before in old:
            old.add(after)
    present = git("ls-files", "--cached", "--others", "--exclude-standard", root=root)
    return {name for name in present if name not in old and (root / name).is_file()}
