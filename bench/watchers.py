#!/usr/bin/python3
"""Measures what watchers cost the master of a running Sentinel deployment. Prints "name value" lines for bench/run."""
import argparse
import contextlib
import functools
import http.client
import os
import signal
import socket
import subprocess
import sys
import tempfile
import threading
import time
from typing import Any, Callable, Iterator

import redis  # type: ignore

HOST = "127.0.0.1"
CLIENTS = 9000
PAUSE_SECONDS = int(os.environ.get("BENCH_PAUSE_S", 165))
VALUE = "x" * 40000  # 50 of them a second are 2 MB/s


@contextlib.contextmanager
def repeated(action: Callable[[], object], seconds: float) -> Iterator[None]:
    stop = threading.Event()

    def run() -> None:
        due = time.monotonic()
        while not stop.wait(max(0, due - time.monotonic())):
            with contextlib.suppress(redis.RedisError, OSError):
                action()
            due = max(due + seconds, time.monotonic())

    thread = threading.Thread(target=run)
    thread.start()
    try:
        yield
    finally:
        stop.set()
        thread.join()


def scrape(port: int) -> None:
    with contextlib.closing(http.client.HTTPConnection(HOST, port, timeout=5)) as connection:
        connection.request("GET", "/metrics")
        connection.getresponse().read()


def counters(server: Any) -> dict[str, float]:
    info = server.info("everything")
    commands = [value for name, value in info.items() if name.startswith("cmdstat_") and name != "cmdstat_set"]
    replies = info["total_net_output_bytes"] - info.get("total_net_repl_output_bytes", 0)
    return {"commands": sum(command["calls"] for command in commands),
            "time": sum(command["usec"] for command in commands) / 1000, "replies": replies / 1000}


def load_on(server: Any, seconds: int) -> dict[str, float]:
    before, start, streams, buffers = counters(server), time.monotonic(), 0, 0
    for _ in range(4 * seconds):
        time.sleep(0.25)
        info = server.info("default")
        streams = max(streams, str(info).count("redoubt_tail"))
        buffers = max(buffers, info["mem_clients_slaves"] + info["mem_clients_normal"])
    rates = {name: (value - before[name]) / (time.monotonic() - start) for name, value in counters(server).items()}
    return {**rates, "streams": streams, "buffers": buffers / 1e6}


class Bench:
    def __init__(self, options: argparse.Namespace) -> None:
        self.options = options
        self.servers = {port: redis.Redis(HOST, port, socket_timeout=20) for port in options.ports[:3]}
        self.sentinels = [redis.Redis(HOST, port, socket_timeout=20) for port in options.ports[3:6]]
        self.target = f"{HOST}:{options.ports[3]}"

    def settled_master(self) -> int:
        for _ in range(300):
            views = [sentinel.sentinel_master("mymaster") for sentinel in self.sentinels]
            port = int(views[0]["port"])
            upstream = [server.info("replication") for server in self.servers.values()]
            if all((view["port"], view["flags"]) == (port, "master") for view in views) and sum(
                    info.get("master_port") == port and info["master_link_status"] == "up" for info in upstream) == 2:
                return port
            time.sleep(0.2)
        sys.exit("bench: the deployment does not settle")

    @contextlib.contextmanager
    def watchers(self, dashboards: int = 0, services: int = 0, exporters: int = 0) -> Iterator[None]:
        """Each has its own home, like a separate user. They run at low priority, as if on other hosts."""
        def redoubt(*arguments: str) -> list[str]:
            home = tempfile.mkdtemp(dir=self.options.work)
            return ["nice", "env", f"HOME={home}", f"XDG_RUNTIME_DIR={home}", f"XDG_STATE_HOME={home}",
                    self.options.redoubt, "--keep-writes", *arguments, self.target]

        def start(command: list[str]) -> None:
            process = subprocess.Popen(command, stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
            stack.enter_context(process)
            stack.callback(process.terminate)

        ports, tmux = self.options.ports[6:], ["tmux", "-S", tempfile.mkdtemp(dir=self.options.work) + "/tmux"]
        with contextlib.ExitStack() as stack:
            for _ in range(dashboards):
                pid = subprocess.check_output([*tmux, "new-session", "-dPF", "#{pane_pid}", *redoubt()])
                # After a mere hangup, a dashboard with kept writes would continue to poll.
                stack.callback(os.kill, int(pid), signal.SIGTERM)
            for port in ports[:services]:
                start(redoubt(f"--serve={HOST}:{port}"))
            for port in ports[:exporters]:
                start([self.options.exporter, "-web.listen-address", f"{HOST}:{port}",
                       "-redis.addr", f"{HOST}:{self.settled_master()}"])
                stack.enter_context(repeated(functools.partial(scrape, port), 1))
            yield

    def load_with(self, **counts: int) -> dict[str, dict[str, float]]:
        """The incident is SENTINEL FAILOVER, after which the old master accepts writes for over 8 s."""
        master = self.servers[self.settled_master()]
        with self.watchers(**counts), repeated(lambda: master.set("page", VALUE), 0.02):
            time.sleep(8)
            healthy = load_on(master, 15)
            self.sentinels[0].sentinel_failover("mymaster")
            return {"healthy": healthy, "incident": load_on(master, 8)}

    def burden(self) -> None:
        runs = {"redoubt1": {"services": 1}, "redoubt10": {"services": 1, "dashboards": 9}}
        if self.options.exporter:
            runs.update(exporter1={"exporters": 1}, exporter10={"exporters": 10})
        unwatched = self.load_with()
        for name, counts in runs.items():
            for state, figures in self.load_with(**counts).items():
                for figure, value in figures.items():
                    print(f"{name}.{state}.{figure} {max(0, value - unwatched[state][figure]):.3f}")

    def switch_over(self, name: str, dashboards: int) -> None:
        """The pause is the time between a client's last write to the old master and its first to the new one."""
        port = self.settled_master()
        order, writes = [port, *set(self.servers) - {port}], []

        def write() -> None:
            try:
                self.servers[order[0]].set("probe", 1)
                writes.append((order[0] == port, time.monotonic()))
            except redis.RedisError:
                order.append(order.pop(0))

        def lists() -> int:
            return int(self.servers[port].info("commandstats").get("cmdstat_client|list", {}).get("calls", 0))

        with contextlib.ExitStack() as stack:
            for number in range(CLIENTS):
                stack.enter_context(socket.create_connection((HOST, port))).sendall(b"GET probe\r\n")
                if number % 100 == 0:
                    self.servers[port].ping()  # lets the accept queue drain
            with self.watchers(dashboards), repeated(write, 0.002):
                time.sleep(3)
                before = lists()
                result = subprocess.run([self.options.redoubt, "--switchover", "mymaster", "--yes", self.target],
                                        capture_output=True, text=True, timeout=60)
                calls = lists() - before
        if result.returncode != 0:
            print("bench: no sample:", *result.stdout.splitlines()[-1:], file=sys.stderr)
            return
        seconds = min(at for is_old, at in writes if not is_old) - max(at for is_old, at in writes if is_old)
        print(f"{name}.pause_ms {seconds * 1000:.1f}\n{name}.lists {calls}")

    def pause(self) -> None:
        end, longest = time.monotonic() + PAUSE_SECONDS, 0.0
        runs = [("unwatched", 0), ("watched", 10)]
        while (start := time.monotonic()) + longest < end:
            for run in runs:
                self.switch_over(*run)
            runs.reverse()
            longest = max(longest, time.monotonic() - start)


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("mode", choices=("burden", "pause"))
    for option in ("--redoubt", "--exporter", "--work"):
        parser.add_argument(option, required=True)
    parser.add_argument("ports", type=int, nargs=16, help="three servers, three Sentinels, and ten free ports")
    arguments = parser.parse_args()
    getattr(Bench(arguments), arguments.mode)()
