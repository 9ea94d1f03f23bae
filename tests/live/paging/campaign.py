"""Checks the shipped rules in a real Prometheus: ordinary life fires none, and each fault fires until its repair.

Needs root. Writes its files into the current directory, which should be empty.

One --serve watches 17 deployments. Ten have a fault. Seven must fire nothing: a drained queue, a full cache, a
growing pool, replaced replicas, an accepted reduction, backups with switchovers, and resharding.
"""
import argparse
import http.client
import json
import os
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from deployments import FAULTS, ORDINARY
from stage import BASTION, run, wait_for

RULES = Path(__file__).resolve().parents[3] / "contrib/prometheus/redoubt.rules.yml"
LEARNING_S, FIRING_S, RESOLVING_S = 70, 150, 90


def firing(deployment):
    """Includes the alerts that belong to no deployment."""
    connection = http.client.HTTPConnection("127.0.0.1", 9090, timeout=60)
    connection.request("GET", "/api/v1/alerts")
    alerts = json.load(connection.getresponse())["data"]["alerts"]
    connection.close()
    return {a["labels"].get("problem", a["labels"]["alertname"]) for a in alerts
            if a["state"] == "firing" and a["labels"].get("deployment", deployment.name) == deployment.name}


def samples(deployment, until):
    while time.monotonic() < until:
        time.sleep(max(0, min(4, until - time.monotonic())))
        yield firing(deployment)


def judge_ordinary(deployment, end):
    rounds = 0
    while time.monotonic() < end:
        rounds += 1
        for seconds in deployment.live():
            for fired in samples(deployment, min(end, time.monotonic() + seconds)):
                assert not fired, f"fired {fired} in round {rounds}"
            if time.monotonic() >= end:
                break
    return f"nothing fired in {rounds} rounds"


def judge_fault(deployment, end):
    assert not firing(deployment), "fired before the fault"
    steps, began = deployment.fail(), time.monotonic()
    next(steps)
    assert any(deployment.problem in fired for fired in samples(deployment, began + FIRING_S)), \
        f"fired only {firing(deployment)}"
    fired_at = time.monotonic()
    for fired in samples(deployment, end - RESOLVING_S):
        assert deployment.problem in fired, f"resolved by itself after {time.monotonic() - began:.0f} s"
    names, repaired = sorted(firing(deployment)), time.monotonic()
    assert "network" not in names, "the network is blamed"
    next(steps, None)
    wait_for(lambda: not firing(deployment), RESOLVING_S, "still fires after the repair")
    return (f"{names} fired after {fired_at - began:.0f} s, for {repaired - fired_at:.0f} s, "
            f"and resolved {time.monotonic() - repaired:.0f} s after the repair")


def judge(deployment, end):
    try:
        result = (judge_fault if type(deployment) in FAULTS else judge_ordinary)(deployment, end)
    except (AssertionError, OSError, subprocess.SubprocessError) as error:
        print(f"not ok - {deployment.name}: {error}\n", end="", flush=True)
        return False
    print(f"ok - {deployment.name}: {result}\n", end="", flush=True)
    return True


def start_monitoring(options, deployments):
    Path("redoubt.conf").write_text("".join(f"[deployment {d.name}]\ntargets = {d.target.address}\n"
                                            for d in deployments))
    Path("prometheus.yml").write_text(json.dumps({
        "global": {"scrape_interval": "10s", "evaluation_interval": "10s"}, "rule_files": [str(RULES)],
        "scrape_configs": [{"job_name": "redoubt", "honor_labels": True,
                            "static_configs": [{"targets": ["127.0.0.1:9379"]}]}]}))
    subprocess.Popen([options.redoubt, "-c", "redoubt.conf", "--serve", "--log", "events.log"])
    subprocess.Popen(["prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=tsdb", "--log.level=warn",
                      "--web.listen-address=127.0.0.1:9090"])


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("redoubt", type=os.path.abspath)
    parser.add_argument("--minutes", type=float, default=60)
    parser.add_argument("--server", default="redis-server")
    parser.add_argument("--cli", default="redis-cli")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not options.inside or os.getpid() != 1:
        os.execvp("unshare", ["unshare", "--net", "--pid", "--mount-proc", "--kill-child", sys.executable, "-B",
                              *sys.argv, "--inside"])
    os.environ.update(dict.fromkeys(["HOME", "XDG_STATE_HOME", "XDG_RUNTIME_DIR"], os.getcwd()))
    run("mount", "-t", "tmpfs", "stage", "/run")
    run("ip", "-batch", "-", script=f"link set lo up\naddress add {BASTION} dev lo\n")
    Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
    deployments = [kind(options) for kind in ORDINARY + FAULTS]
    with ThreadPoolExecutor(len(deployments)) as pool:
        list(pool.map(lambda d: d.create(), deployments))
        start_monitoring(options, deployments)
        time.sleep(LEARNING_S)
        end = time.monotonic() + 60 * options.minutes
        return all(list(pool.map(lambda d: judge(d, end), deployments)))


if __name__ == "__main__":
    sys.exit(not main())
