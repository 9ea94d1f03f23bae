"""Runs each seed of a campaign as process 1 of its own namespaces, in a temporary directory."""
import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ISOLATE = ["setpriv", "--pdeathsig", "KILL", "unshare", "--net", "--pid", "--mount-proc", "--fork", "--kill-child"]
FAILED = 3  # the exit status of a run that has printed its failure
RESULT = "result.json"  # a run may leave its figures in this file


def option_parser(description, seeds, seed_type=int):
    parser = argparse.ArgumentParser(description=description, conflict_handler="resolve",
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("seeds", nargs="*", type=seed_type, default=seeds)
    parser.add_argument("--redoubt", type=os.path.abspath, default=os.environ.get("REDOUBT", "build/redoubt"))
    parser.add_argument("--server", default=shutil.which("redis-server") or "valkey-server")
    parser.add_argument("--jobs", type=int, default=6)
    parser.add_argument("--keep", action="store_true", help="keep the files of passed runs too, with the servers' logs")
    parser.add_argument("--inside", type=int, help=argparse.SUPPRESS)
    return parser


def run_isolated(options, seed, timeout):
    work = tempfile.mkdtemp(prefix=f"redoubt-reach-{seed}-")
    command = [*ISOLATE, sys.executable, "-B", os.path.abspath(sys.argv[0]), *sys.argv[1:],
               "--redoubt", options.redoubt, "--inside", str(seed)]
    with open(f"{work}/trace", "w") as trace:
        try:
            status = subprocess.call(command, cwd=work, stderr=trace, timeout=timeout,
                                     env={**os.environ, "HOME": work, "XDG_STATE_HOME": work, "XDG_RUNTIME_DIR": work})
        except subprocess.TimeoutExpired:
            status = None
    result = json.loads(Path(work, RESULT).read_text()) if Path(work, RESULT).exists() else None
    if status not in (0, FAILED):
        print(f"not ok - seed {seed} did not run to its end", flush=True)
    if status != 0 or options.keep:
        print(f"# kept the trace and the recording in {work}", flush=True)
    else:
        shutil.rmtree(work)
    return status == 0, result


def run_seeds(options, trial, timeout, summarize=None):
    """trial(options, seed).run() prints its result, and returns whether it passed.

    summarize(the contents of the RESULT files) yields lines to print at the end.
    """
    if options.inside is not None:
        sys.exit(0 if os.getpid() == 1 and trial(options, options.inside).run() else FAILED)
    with ThreadPoolExecutor(options.jobs) as pool:
        passed, results = zip(*pool.map(lambda seed: run_isolated(options, seed, timeout), options.seeds))
    if summarize:
        for line in summarize(list(filter(None, results))):
            print("#", line)
        if None in results:
            print(f"# {results.count(None)} more runs ended without a result")
    print(f"# {sum(passed)} of {len(passed)} runs passed")
    return all(passed)
