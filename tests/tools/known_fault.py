#!/usr/bin/env python3
"""known_fault.py CHECKER COMMAND...: runs one seed of the simulator, and succeeds only if exactly that checker fails it."""
import re
import subprocess
import sys


def main() -> int:
    if len(sys.argv) < 3:
        sys.exit(__doc__)
    checker, *command = sys.argv[1:]
    done = subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False)
    print(done.stdout, end="")
    if done.returncode == 0:
        print("FAIL The seed passes now. If its fault is mended, move the seed from KNOWN_FAULTS in tests/run.py to the mended\n"
              "seeds, and delete the entry in docs/known-faults.md. If the seed only draws another story, find a new one.")
        return 1
    if done.returncode != 1 or not re.search(rf"^seed \d+: {re.escape(checker)}: ", done.stdout, re.M):
        print(f"FAIL The seed should fail with '{checker}', but it failed in another way (exit status {done.returncode}).")
        return 1
    print(f"ok   The seed still fails with '{checker}'.")
    return 0


if __name__ == "__main__":
    sys.exit(main())
