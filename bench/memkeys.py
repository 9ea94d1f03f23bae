#!/usr/bin/python3
"""Measures :memkeys beside redis-cli --memkeys, on a replica and then on its master. Prints "name value" lines."""
import argparse
import collections
import concurrent.futures
import contextlib
import multiprocessing
import os
import random
import re
import signal
import socket
import subprocess
import tempfile
import time
from typing import Any, Iterator

import redis  # type: ignore

HOST = "127.0.0.1"
NAMES = ["cache:recommend", "cache:page", "order", "session", "cart", "rate-limit", "feed:home", "job"]
UNITS = {"B": 1, "kB": 1 << 10, "MB": 1 << 20, "GB": 1 << 30}
ROW = re.compile(r"^. ?(\S+):\* +~?([\d.]+) (\w+) +<?(\d+) %", re.M)


def report(name: str, value: float) -> None:
    print(f"memkeys.{name} {value:.4g}", flush=True)


def wait_until(condition: Any, seconds: float = 900, pause: float = 0.1) -> None:
    deadline = time.monotonic() + seconds
    while time.monotonic() < deadline:
        with contextlib.suppress(redis.ConnectionError):
            if condition():
                return
        time.sleep(pause)
    raise TimeoutError


@contextlib.contextmanager
def server(options: argparse.Namespace, port: int, bus_port: int) -> Iterator[Any]:
    version = subprocess.check_output([options.server, "--version"], text=True)
    arguments = ["--port", str(port), "--bind", HOST, "--save", "", "--repl-diskless-sync-delay", "0"]
    if "v=6." not in version:
        arguments += ["--enable-debug-command", "local"]
    if options.cluster:
        arguments += ["--cluster-enabled", "yes", "--cluster-port", str(bus_port),
                      "--cluster-node-timeout", "120000"]
    with tempfile.TemporaryDirectory(dir=options.work) as directory, subprocess.Popen(
            [options.server, *arguments], cwd=directory, stdout=subprocess.DEVNULL) as process:
        try:
            client = redis.Redis(HOST, port)
            wait_until(client.ping, 30)
            yield client
        finally:
            process.kill()


def populate(client: Any, keys: int, seed: int) -> None:
    """One prefix has only 10,000 large keys."""
    draw = random.Random(seed)
    rare, *names = draw.sample(NAMES, 6)
    weights = [draw.uniform(1, 10) for _ in names]
    client.execute_command("DEBUG", "POPULATE", 10000, rare, keys // 10000 * draw.randint(40, 70))
    for name, weight in zip(names, weights):
        count = int((keys - 20000) * weight / sum(weights))
        client.execute_command("DEBUG", "POPULATE", count, name, draw.randint(10, 150))


def fill(master: Any, replica: Any, keys: int, seed: int) -> None:
    """DEBUG POPULATE is not replicated, and running it on both is faster than a sync. Some keys need TTLs."""
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda client: populate(client, keys, seed), (master, replica)))
    pipeline = master.pipeline(transaction=False)
    for number in range(10000):
        pipeline.set(f"token:{number}", "x", ex=86400)
    pipeline.execute()
    wait_until(lambda: replica.dbsize() == master.dbsize(), 30)


def true_sizes(port: int) -> dict[str, int]:
    """An independent scan. These names have no line breaks, so the replies can be split."""
    sizes: dict[bytes, int] = collections.Counter()
    with socket.create_connection((HOST, port)) as connection:
        def ask(commands: bytes) -> list[bytes]:
            connection.sendall(commands + b"PING\r\n")
            reply = b""
            while not reply.endswith(b"+PONG\r\n"):
                reply += connection.recv(1 << 20)
            return reply.split(b"\r\n")[:-2]

        ask(b"READONLY\r\n")
        cursor = b""
        while cursor != b"0":
            lines = ask(b"SCAN %s COUNT 5000\r\n" % (cursor or b"0"))
            cursor, names = lines[2], lines[5::2]
            for name, size in zip(names, ask(b"".join(b"MEMORY USAGE %s\r\n" % name for name in names))):
                sizes[name.rpartition(b":")[0]] += int(size[1:])
    return {name.decode(): size for name, size in sizes.items()}


def cpu_seconds(client: Any) -> float:
    info = client.info("cpu")
    return float(info["used_cpu_user"] + info["used_cpu_sys"])


def measured_keys(client: Any) -> int:
    stats = client.info("commandstats")
    return int(stats.get("cmdstat_memory|usage", stats.get("cmdstat_memory", {"calls": 0}))["calls"])


def p99_ms(port: int, seconds: float) -> float:
    waits, end = [], time.monotonic() + seconds
    with socket.create_connection((HOST, port)) as connection:
        while time.monotonic() < end:
            start = time.perf_counter()
            connection.sendall(b"PING\r\n")
            connection.recv(64)
            waits.append(time.perf_counter() - start)
            time.sleep(random.uniform(0, 0.004))
    return 1000 * sorted(waits)[len(waits) * 99 // 100]


class Dashboard:
    def __init__(self, options: argparse.Namespace, stack: contextlib.ExitStack) -> None:
        home = stack.enter_context(tempfile.TemporaryDirectory(dir=options.work, ignore_cleanup_errors=True))
        self.tmux = ["tmux", "-u", "-S", home + "/tmux"]
        self.pid = int(self.run("new-session", "-dPF", "#{pane_pid}", "-x", "120", "-y", "35", "env", f"HOME={home}",
                                f"XDG_STATE_HOME={home}", f"XDG_RUNTIME_DIR={home}", "LC_ALL=C.UTF-8",
                                options.redoubt, "--read-only", f"{HOST}:{options.ports[0]}"))
        stack.callback(os.kill, self.pid, signal.SIGTERM)
        wait_until(lambda: " master " in self.screen(), 30)
        time.sleep(1.5)

    def run(self, *arguments: str) -> str:
        return subprocess.check_output([*self.tmux, *arguments], text=True)

    def screen(self) -> str:
        return self.run("capture-pane", "-p")

    def rows(self) -> dict[str, tuple[str, str, int]]:
        return {name: (number, unit, int(share)) for name, number, unit, share in ROW.findall(self.screen())}

    def start_scan(self, where: str, truth: dict[str, int]) -> None:
        """Reports how far the three largest prefixes are from their shares after 2 s."""
        self.run("send-keys", ":memkeys", "Enter")
        time.sleep(1.95)
        rows, total = self.rows(), sum(truth.values())
        report(f"{where}.share_error", max(abs(rows[name][2] - 100 * truth[name] / total) if name in rows else 100
                                           for name in sorted(truth, key=truth.__getitem__)[-3:]))
        assert f"source: {where}" in self.screen(), self.screen()

    def has_ended(self) -> bool:
        screen = self.screen()
        assert "stopped at" not in screen and "not scanned" not in screen, screen
        return "scan complete" in screen

    def wrong_sums(self, truth: dict[str, int]) -> int:
        """Compares them to the last digit that the screen shows."""
        def is_right(size: int, number: str, unit: str) -> bool:
            return abs(size / UNITS[unit] - float(number)) <= (0.0501 if "." in number else 0.501)

        rows = self.rows()
        return sum(name not in rows or not is_right(size, *rows[name][:2]) for name, size in truth.items())


def measure_master(options: argparse.Namespace, master: Any, truth: dict[str, int]) -> None:
    with multiprocessing.Pool(1) as pool, contextlib.ExitStack() as stack:
        dashboard = Dashboard(options, stack)
        report("idle.p99_ms", p99_ms(options.ports[0], 3))
        cpu, start = cpu_seconds(master), time.monotonic()
        latency = pool.apply_async(p99_ms, (options.ports[0], 4))
        dashboard.start_scan("master", truth)
        report("master.p99_ms", latency.get())
        report("master.cpu_percent", 100 * (cpu_seconds(master) - cpu) / (time.monotonic() - start))


def measure_replica(options: argparse.Namespace, replica: Any, truth: dict[str, int]) -> float:
    """Returns the server's CPU time."""
    with contextlib.ExitStack() as stack:
        dashboard = Dashboard(options, stack)
        keys, cpu, start = measured_keys(replica), cpu_seconds(replica), time.monotonic()
        dashboard.start_scan("replica", truth)
        wait_until(dashboard.has_ended, pause=0.1)
        cpu, seconds = cpu_seconds(replica) - cpu, time.monotonic() - start
        report("replica.cpu_s", cpu)
        report("replica.wall_s", seconds)
        report("replica.cpu_percent", 100 * cpu / seconds)
        report("wrong_sums", dashboard.wrong_sums(truth))
        report("missed_keys", abs(replica.dbsize() - (measured_keys(replica) - keys)))
        with open(f"/proc/{dashboard.pid}/status") as status:
            report("peak_kb", int(next(line for line in status if line.startswith("VmHWM")).split()[1]))
    return cpu


def measure_cli(options: argparse.Namespace, client: Any, port: int) -> float:
    """Returns the server's CPU time. A run that is cut short is extrapolated by the keys that it has measured."""
    keys, cpu, start = measured_keys(client), cpu_seconds(client), time.monotonic()
    with contextlib.suppress(subprocess.TimeoutExpired):
        subprocess.run([options.cli, "-h", HOST, "-p", str(port), "--memkeys"], stdout=subprocess.DEVNULL,
                       timeout=options.cli_seconds, check=True)
    cpu, seconds = cpu_seconds(client) - cpu, time.monotonic() - start
    share = (measured_keys(client) - keys) / client.dbsize()
    report("cli.cpu_s", cpu / share)
    report("cli.wall_s", seconds / share)
    report("cli.percent_run", 100 * share)
    return cpu / share


def attach(options: argparse.Namespace, master: Any, replica: Any) -> None:
    if options.cluster:
        master_id = master.execute_command("CLUSTER", "MYID")
        replica.execute_command("CLUSTER", "MEET", HOST, options.ports[0], options.ports[2])
        wait_until(lambda: master_id in replica.execute_command("CLUSTER", "NODES"), 30)
        replica.execute_command("CLUSTER", "REPLICATE", master_id)
    else:
        replica.replicaof(HOST, options.ports[0])
    wait_until(lambda: replica.info("replication").get("master_link_status") == "up")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    for name in ("--redoubt", "--server", "--cli", "--work"):
        parser.add_argument(name, required=True)
    parser.add_argument("--keys", type=int, default=1000000)
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--cluster", action="store_true", help="a cluster of one shard; needs 7.0 or later")
    parser.add_argument("--cli-seconds", type=float, default=600, help="ends redis-cli after that time")
    parser.add_argument("ports", type=int, nargs=4)
    options = parser.parse_args()
    with server(options, *options.ports[0::2]) as master, server(options, *options.ports[1::2]) as replica:
        if options.cluster:
            master.execute_command("CLUSTER", "ADDSLOTSRANGE", 0, 16383)
            wait_until(lambda: b"cluster_state:ok" in master.execute_command("CLUSTER", "INFO"), 30)
        attach(options, master, replica)
        fill(master, replica, options.keys, options.seed)
        truth = true_sizes(options.ports[1])
        cpu = measure_replica(options, replica, truth)
        # Before 7.2, redis-cli cannot read a cluster's replica.
        client, port = (master, options.ports[0]) if options.cluster else (replica, options.ports[1])
        report("cpu_ratio", cpu / measure_cli(options, client, port))
        os.kill(replica.info("server")["process_id"], signal.SIGKILL)
        measure_master(options, master, truth)


if __name__ == "__main__":
    main()
