"""Cuts a master off from its peers and from redoubt, while a client on its side keeps writing. Needs root, ip and nft.

The seed decides the deployment, its persistence, whether the master was idle before, whether redoubt starts before or
after the cut, and when it reaches the master again. With an odd seed, the old master is killed and restarted before the
network heals. The truth is the client's list of acknowledged writes.
From the promotion on, no output may deny the loss, or give an upper limit below it.
"""
import http.client
import json
import random
import re
import subprocess
import sys
import threading
import time
from pathlib import Path
from typing import Any, Iterator

from seeds import RESULT, option_parser, run_seeds
from stage import BASTION, Server, Stage, wait_for

HTTP_PORT = 9121
TIMEOUT_MS = 5000
TAG = "{b}"  # of a slot in the first shard
DENIAL = re.compile(r"lost no write|no write (to it )?was lost|no loss seen|nothing was lost|no data (\w+ )*lost"
                    r"|master had all writes|data is back|no writes after all")
LIMIT = re.compile(r"(?:up to|at most) ([\d.]+) (k?)B|only the last [\d.]+ m?s")
COUNT = re.compile(r"(at least )?\b(\d+) (?:of \d+ )?keys (?:\([^)]*\) )?lost|lost (at least )?(\d+) (?:of \d+ )?keys")
RESET = "tcp flags & rst == 0 reject with tcp reset"
PERSISTENCE = {"RDB": "save 3600 1", "AOF": 'save ""\nappendonly yes'}


def fetch(path: str) -> str:
    connection = http.client.HTTPConnection("127.0.0.1", HTTP_PORT, timeout=10)
    try:
        connection.request("GET", path)
        return connection.getresponse().read().decode()
    except OSError:
        return ""
    finally:
        connection.close()


def snapshot() -> dict[str, Any]:
    deployments = json.loads(fetch("/snapshot") or "{}").get("deployments")
    return deployments[0] if deployments else {}


def is_master(server: Server) -> bool:
    return bool(server.call("ROLE")[:1] == ["master"])


class PersistentStage(Stage):
    def __init__(self, program: str, kind: str, settings: str) -> None:
        self.settings = settings
        super().__init__(program, kind, 3, TIMEOUT_MS, 0)
        for sentinel in filter(lambda server: server.is_sentinel, self.servers):
            sentinel.call("SENTINEL SET mymaster failover-timeout 10000")  # repeats a split vote soon

    def data_settings(self, _host: object, _directory: object) -> str:
        return self.settings


class Writer:
    """Writes a new key at a time through the master's Unix socket, which no partition affects."""

    def __init__(self, master: Server) -> None:
        self.master, self.is_stopped = master, False
        self.acknowledged: list[str] = []
        self.thread = threading.Thread(target=self._write, daemon=True)

    def _write(self) -> None:
        while not self.is_stopped:
            key = f"{TAG}order{len(self.acknowledged)}"
            if self.master.call(f"SET {key} 1") == "OK":
                self.acknowledged.append(key)
            time.sleep(0.03)

    def stop(self) -> None:
        self.is_stopped = True
        self.thread.join()

    def missing_on(self, server: Server) -> list[str]:
        return sorted(set(self.acknowledged) - set(server.call("KEYS *order*")))


class Judge:
    def __init__(self, lost: list[str], old: Server, new: Server) -> None:
        self.keys, self.addresses = len(lost), {old.address, new.address}
        self.bytes = sum(len(f"*3\r\n$3\r\nSET\r\n${len(key)}\r\n{key}\r\n$1\r\n1\r\n") for key in lost)
        self.failures: set[str] = set()
        self.verdict = ""

    def text(self, output: str, text: str) -> None:
        text = " ".join(text.replace("│", " ").split())
        wrong = [match[0] for match in DENIAL.finditer(text)]
        # Sizes are rounded to two digits.
        wrong += [match[0] for match in LIMIT.finditer(text)
                  if float(match[1] or 0) * (1024 if match[2] else 1) < 0.95 * self.bytes]
        wrong += [match[0] for match in COUNT.finditer(text)
                  if not (match[1] or match[3]) and int(match[2] or match[4]) < self.keys]
        self.failures.update(f"{output}: {claim}" for claim in wrong)

    def state(self, state: dict[str, Any]) -> None:
        for group in state.get("masters", []) + state.get("shards", []):
            master = json.dumps([group.get("addr"), group.get("master")])
            if any(f'"{address}"' in master for address in self.addresses):
                self.verdict = group["loss"]["verdict"]
                self.text("JSON", json.dumps(group["loss"]))
        if self.verdict == "none":
            self.failures.add("JSON: the verdict is none")
        for failover in state.get("failovers", []):
            limit = failover["lost_bytes_at_most"]
            if failover["old_master"] in self.addresses and limit is not None and limit < self.bytes:
                self.failures.add(f"JSON: lost_bytes_at_most is {limit}")
        self.text("JSON", state.get("headline", ""))

    def metrics(self, text: str) -> None:
        if re.search(r"^redoubt_lost_write_bytes\S* 0$", text, re.M):
            self.failures.add("metrics: redoubt_lost_write_bytes is 0")


class Trial:
    def __init__(self, options: Any, seed: int) -> None:
        draw = random.Random(seed)
        self.options, self.restarts = options, seed % 2 == 1
        self.kind = options.kind or ("sentinel", "cluster")[seed // 2 % 2]
        persistence = ("RDB", "AOF")[seed // 4 % 2]
        self.was_idle, self.is_seen_late = draw.random() < 0.3, draw.random() < 0.5
        self.starts_as_replica = self.kind != "cluster" and draw.random() < 0.6
        self.starts_late = draw.random() < 0.25
        restart = f"restart as {'replica' if self.starts_as_replica else 'master'}" if self.restarts else "no restart"
        self.title = (f"seed {seed}: {self.kind}, {persistence}, {'idle' if self.was_idle else 'busy'}, {restart}"
                      + ", started late" * self.starts_late + ", reached late" * self.is_seen_late)
        self.stage = PersistentStage(options.server, self.kind,
                                     f"{PERSISTENCE[persistence]}\nrepl-diskless-sync-delay {draw.choice([0, 5])}")
        self.old = self.stage.servers[0]
        self.peers = [server for server in self.stage.servers if server.host is not self.old.host]
        self.replicas = [server for server in self.peers
                         if f"master_host:{self.old.host}\r\nmaster_port:6379" in server.call("INFO replication")]
        self.writer = Writer(self.old)

    def start_redoubt(self) -> None:
        target = self.peers[-1].address
        self.redoubt = subprocess.Popen([self.options.redoubt, f"--serve=127.0.0.1:{HTTP_PORT}", "--no-history",
                                         "--record", "run.rec", "--log", "events", target], stdout=sys.stderr)
        wait_for(lambda: snapshot().get("health") == "ok" or (self.starts_late and snapshot()), 90, "redoubt starts")

    def partition(self) -> Server:
        """Returns the new master."""
        if not self.was_idle:
            self.writer.thread.start()
        time.sleep(4)
        self.old.call("SAVE")
        time.sleep(2)
        self.stage.cut([self.old.host.ip], [BASTION, *{server.host.ip for server in self.peers}],
                       RESET if self.options.reset else "drop")
        if self.was_idle:
            self.writer.thread.start()
        if self.kind == "standalone":
            time.sleep(TIMEOUT_MS / 1000)
            self.replicas[0].call("REPLICAOF NO ONE")
            self.replicas[1].call(f"REPLICAOF {self.replicas[0].host} 6379")
        wait_for(lambda: any(map(is_master, self.replicas)), 90, "the failover")
        time.sleep(2)
        self.writer.stop()
        return next(filter(is_master, self.replicas))

    def watch(self, judge: Judge, seconds: float) -> None:
        deadline = time.monotonic() + seconds
        while time.monotonic() < deadline:
            judge.state(snapshot())
            judge.metrics(fetch("/metrics"))
            time.sleep(0.5)

    def restart(self, new: Server) -> None:
        self.old.kill()
        self.old.start(["--replicaof", new.host.ip, "6379"] * self.starts_as_replica)

    def heal(self, judge: Judge, new: Server) -> None:
        address = self.old.host.ip
        self.stage.drop(f"ip saddr {address} ip daddr {BASTION}", table="bastion")
        subprocess.run(["nft", "delete", "table", "ip", "fault"], check=True)
        if not self.is_seen_late:
            self.stage.heal()
            self.watch(judge, 4)
        if self.kind == "standalone":
            self.old.call(f"REPLICAOF {new.host} 6379")
        deadline = time.monotonic() + 90
        while "link_status:up" not in self.old.call("INFO replication") and time.monotonic() < deadline:
            self.watch(judge, 1)
        self.watch(judge, 3)
        self.stage.heal()

    def output(self, *arguments: str) -> str:
        text = subprocess.run([self.options.redoubt, *arguments], capture_output=True, text=True).stdout
        print(*arguments, text, file=sys.stderr)
        if not text:
            raise RuntimeError(f"no output of {arguments}")
        return text

    def final_outputs(self) -> Iterator[tuple[str, str]]:
        replay = ["--replay", "run.rec"]
        yield "events", Path("events").read_text()
        yield "text", self.output(*replay, "--once")
        yield "screen", self.output(*replay, "--dump", "200x60")
        yield "Failovers", self.output(*replay, "--dump", "200x60", "--keys", "9")
        self.output(*replay, "--dump", "80x24", "--keys", ":write report.md<Enter>")
        yield "report", Path("report.md").read_text()
        yield "--explain", self.output("--explain", *(str(server.directory / "log") for server in self.stage.servers))

    def run(self) -> bool:
        self.old.call("MSET " + " ".join(f"{TAG}old{number} 0" for number in range(500)))
        if not self.starts_late:
            self.start_redoubt()
        new = self.partition()
        if self.starts_late:
            self.start_redoubt()
            time.sleep(5)
        judge = Judge(self.writer.missing_on(new), self.old, new)
        self.watch(judge, 3)
        if self.restarts:
            self.restart(new)
        self.heal(judge, new)
        self.watch(judge, 12)
        self.redoubt.terminate()
        self.redoubt.wait(30)
        if not judge.keys or not judge.verdict or len(self.writer.missing_on(self.old)) != judge.keys:
            raise RuntimeError("the partition was not staged")
        for name, text in self.final_outputs():
            judge.text(name, text)
        Path(RESULT).write_text(json.dumps(judge.verdict))
        print(f"{'not ok' if judge.failures else 'ok'} - {self.title}: {judge.keys} writes lost, "
              f"verdict {judge.verdict}", *sorted(judge.failures), sep="\n# ", flush=True)
        return not judge.failures


def summarize(verdicts: list[str]) -> Iterator[str]:
    yield "final verdicts: " + ", ".join(f"{verdicts.count(name)} {name}" for name in sorted(set(verdicts)))


def main() -> bool:
    parser = option_parser(__doc__, range(20))
    parser.add_argument("--kind", choices=["sentinel", "cluster", "standalone"],
                        help="by default, Sentinel and cluster alternate")
    parser.add_argument("--reset", action="store_true", help="cut it off with a firewall that resets connections")
    return bool(run_seeds(parser.parse_args(), Trial, 400, summarize))


if __name__ == "__main__":
    sys.exit(not main())
