#!/usr/bin/env python3
"""Differential test of --give-back against real servers (Redis 7.0 or later, Valkey).

Each seed stages a failover, sends random writes to the old master, and gives them back. Afterwards each key must be
what the old master would hold by now, or untouched and listed. A seed fixes the commands, but not their timing.
"""
import argparse
import concurrent.futures
import os
import shutil
import sys

import report
from completeness import coverage_failures
from topologies import TOPOLOGIES
from trial import run_seed


def seed_range(text):
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def program(name):
    path = shutil.which(name)
    if not path:
        raise argparse.ArgumentTypeError(f"{name} is not an executable file")
    return os.path.abspath(path)


def parse_options():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("seeds", nargs="+", type=seed_range, metavar="SEED[-SEED]")
    parser.add_argument("--redoubt", type=program, default=os.environ.get("REDOUBT", "build/redoubt"), metavar="FILE")
    parser.add_argument("--server", type=program, default="redis-server", metavar="FILE")
    parser.add_argument("--topology", choices=TOPOLOGIES, action="append", help="default: each seed runs on all")
    parser.add_argument("--jobs", type=int, default=2, help="seeds that run at the same time")
    parser.add_argument("--keep", action="store_true", help="keep each seed's logs and the old master's stream")
    parser.add_argument("--legacy", action="store_true", help="for redoubt 1.0: no --dry-run, --save or list of keys")
    return parser.parse_args()


def main():
    options = parse_options()
    sys.stdout.reconfigure(line_buffering=True)
    uncovered = coverage_failures(options.server)
    print(f"{'not ok' if uncovered else 'ok'} - every write command is generated or excluded")
    report.comment("\n".join(uncovered))
    results = []
    with concurrent.futures.ProcessPoolExecutor(options.jobs) as pool:
        futures = [pool.submit(run_seed, options, topology, seed)
                   for seeds in options.seeds for seed in seeds for topology in options.topology or TOPOLOGIES]
        try:
            for future in futures:
                results.append(future.result())
                report.print_result(results[-1])
        finally:
            pool.shutdown(cancel_futures=True)
    has_share = report.print_summary(results)
    failed = sum(bool(result.failures) for result in results)
    print(f"# {len(results) - failed} seeds passed, {failed} failed")
    return int(bool(failed or uncovered or not has_share))


if __name__ == "__main__":
    sys.exit(main())
