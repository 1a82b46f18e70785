#!/usr/bin/env python3
"""Debian's redis agent, promotable, on nodes without Pacemaker's tools: a failover keeps the data."""
from lab.harness import main
from lab.scenarios.redis import redis_without_pacemakers_tools


if __name__ == "__main__":
    main("redis", redis_without_pacemakers_tools)
