"""Faults under a supervisor that restarts servers. `replay --verdict` compares redoubt's verdict with the ledger.

Needs root, ip, nft, tmux, redis-py and npm.
"""
import os
import random
import shutil
import subprocess
import sys
import time
from pathlib import Path

from deployment import PATIENCE_S, Deployment
from record import TIMEOUT_S, find_libraries, version_of
from routines import await_promotion, begin, switchover
from seeds import option_parser, run_seeds  # deployment adds tests/live/reach to the path
from stage import BASTION, Stage, wait_for

KINDS = ("sentinel", "cluster", "standalone")


def supervise(site, *servers):
    """The delays of systemd, of a container runtime, and of a first back-off."""
    time.sleep(site.draw.choice((0.1, 1, 4)))
    for server in servers:
        site.start(server)


def replicas_of(site, master):
    return [server for server in site.having("replica") if site.truth.get(server, "master") == master.label]


def save(site, master):
    site.send(master, "BGSAVE")
    site.pause(site.draw.choice((0.5, 2, 3, 10)))


def kill(site):
    master = begin(site)
    save(site, master)
    site.crash(master)
    supervise(site, master)


def kill_all(site):
    master = begin(site)
    servers = [master, *replicas_of(site, master)]
    save(site, master)
    for server in servers:
        site.crash(server)
    supervise(site, *site.draw.sample(servers, len(servers)))


def lose_files(site):
    master = begin(site)
    site.crash(master)
    shutil.rmtree(master.directory / "appendonlydir", ignore_errors=True)
    (master.directory / "dump.rdb").unlink(missing_ok=True)
    supervise(site, master)


def restart_cleanly(site):
    master = begin(site)
    if site.kind != "cluster":
        master.call("EVAL \"for i = 1, 9000 do redis.call('SET', 'session:' .. i, i, 'PX', i) end return 0\" 0")
    site.pause(2)
    site.stop(master)
    supervise(site, master)


def crash(site, unreplicated_s=0):
    master, masters = begin(site), site.having("master")
    if unreplicated_s:
        Stage.drop(*(f"ip saddr {master.host.ip} ip daddr {replica.host.ip} tcp sport 6379"
                     for replica in replicas_of(site, master)))
        site.pause(unreplicated_s)
    site.crash(master)
    await_promotion(site, masters)
    Stage.heal()
    site.pause(3)
    supervise(site, master)


def crash_with_lag(site):
    crash(site, site.draw.choice((2, 4, 8)))


def hang(site):
    """A liveness probe kills the master, or it resumes."""
    master, masters = begin(site), site.having("master")
    with site.truth.lock:
        site.truth.step(f"suspend {master.label}")
        site.servers.remove(master)
        site.truth.set(master.label, role="down")
    site.await_sample()
    master.set_hung(True)
    await_promotion(site, masters)
    site.pause(3)
    if site.draw.random() < 0.5:
        master.set_hung(False)
    else:
        site.crash(master)
        master.start()
    site.servers.append(master)


def isolate(site):
    """The application and redoubt still reach the master."""
    master, masters = begin(site), site.having("master")
    site.truth.step(f"isolate {master.label}")
    Stage.drop(*(f"ip {near} {master.host.ip} ip {far} != {{{site.application_host.ip}, {BASTION}}}"
                 for near, far in (("saddr", "daddr"), ("daddr", "saddr"))))
    await_promotion(site, masters)
    site.pause(3)
    Stage.heal()


FAULTS = (kill, crash_with_lag, restart_cleanly, lose_files, switchover, kill, crash, kill_all, hang, isolate)
NEED_FAILOVER = (crash, crash_with_lag, hang, isolate)


class Drill:
    def __init__(self, options, seed):
        self.options, self.seed = options, seed

    def run(self):
        options, draw, fault = self.options, random.Random(self.seed), FAULTS[self.seed % len(FAULTS)]
        programs = options.server.split(",")
        kind = draw.choice(KINDS[:2] if fault in NEED_FAILOVER else KINDS)
        site = Deployment(kind, programs[self.seed % len(programs)], draw, options)
        site.has_aof = draw.random() < 0.35
        fault(site)
        site.await_replication()
        wait_for(lambda: len(site.having("master")) == (3 if kind == "cluster" else 1),
                 PATIENCE_S, "the old master's demotion")
        site.pause(12)
        site.finish()
        product, (major, minor) = version_of(site.program)
        name = f"{self.seed}-{kind}-{fault.__name__}-{product}{major}{minor}-{'aof' if site.has_aof else 'rdb'}"
        Path(f"{name}.truth").write_text(site.truth.text(name, site.origin))
        os.rename("first.rec", f"{name}.rec")
        return subprocess.call([options.replay, "--verdict", "--dir", ".", name]) == 0


def main():
    parser = option_parser(__doc__ + "--server takes a list with commas.", range(30))
    parser.add_argument("--replay", type=os.path.abspath, default="build/tests/routines/replay")
    parser.set_defaults(dashboards=1)
    options = parser.parse_args()
    options.python = find_libraries(options.redoubt, os.environ)
    sys.argv += ["--replay", options.replay]  # each drill runs in another directory
    return run_seeds(options, Drill, TIMEOUT_S)


if __name__ == "__main__":
    sys.exit(not main())
