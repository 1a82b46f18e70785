#!/usr/bin/env python3
"""The configuration changes under what runs: the old address goes, and not only the new one comes."""
from lab.harness import main
from lab.scenarios.reconfigured import while_it_runs, while_the_daemon_is_away


if __name__ == "__main__":
    main("reconfigured", while_it_runs, while_the_daemon_is_away)
