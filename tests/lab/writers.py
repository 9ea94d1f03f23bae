"""Runs the applications of a lab and evaluates their logs.

A writer adds consecutive numbers to sets, one every `interval` seconds, without a timeout. It prints:

    TIME CONNECTION ack NUMBER WAIT     WAIT: seconds since the first attempt after the previous acknowledgement
    TIME CONNECTION error TEXT
    TIME CONNECTION close               a closed connection that the library did not report as an error
"""
import collections
import json
import math
import os
import subprocess
import time
from pathlib import Path

from credentials import PASSWORD
from servers import MASTER_NAME, SHARD_TAGS, master_of
from waiting import LabError, require

HERE = Path(__file__).resolve().parent
Ack = collections.namedtuple("Ack", "time connection number wait")
Disturbance = collections.namedtuple("Disturbance", "time connection event text")


class Writer:
    def __init__(self, spec, deployment, name, groups, interval=0.01, connections=1):
        self.name, self.groups, self.connections = name, groups, connections
        self.keys = [f"{{{tag}}}{name}" for tag in SHARD_TAGS[:len(groups)]]
        self.acks, self.disturbances = [], []
        settings = {"kind": spec.kind, "master_name": MASTER_NAME, "keys": self.keys, "password": PASSWORD,
                    "seeds": [(server.ip, server.port) for server in deployment.sentinels or deployment.nodes],
                    "ca": f"{spec.shared}/ca.crt", "cert": f"{spec.shared}/lab.crt", "key": f"{spec.shared}/lab.key",
                    "tls": spec.tls, "interval": interval, "connections": connections}
        program = ["node", HERE / "writer.js"] if name == "ioredis" else [spec.python, HERE / "writer.py"]
        if connections > 1:
            program = ["nice", "-n", "19", *program]  # the pool's TLS handshakes must not delay the timed writers
        # redis-py would load all of the system's certificate authorities for each new connection.
        environment = {**os.environ, "SSL_CERT_FILE": settings["ca"]}
        with open(f"{name}.out", "w") as output:
            self.process = subprocess.Popen([*program, json.dumps(settings)], env=environment,
                                            stdin=subprocess.DEVNULL, stdout=output)
        self._log, self._partial_line = open(f"{name}.out"), ""

    def read(self):
        *lines, self._partial_line = (self._partial_line + self._log.read()).split("\n")
        for line in lines:
            stamp, connection, event, text = line.split(" ", 3)
            if event == "ack":
                number, wait = text.split()
                self.acks.append(Ack(float(stamp), int(connection), int(number), float(wait)))
            else:
                self.disturbances.append(Disturbance(float(stamp), int(connection), event, text))

    def has_written_since(self, moment):
        if self.process.poll() is not None:
            raise LabError(f"the writer {self.name} ended with status {self.process.returncode}")
        self.read()
        return len({ack.connection for ack in self.acks[-100:] if ack.time > moment}) == self.connections

    def longest_wait(self, since):
        """Includes a wait that has not ended."""
        self.read()
        return max([ack.wait for ack in self.acks if ack.time > since] + [time.time() - self.acks[-1].time])

    def held(self, since):
        """The longest wait, up to the moment at which the server closed the connection: without the reconnect."""
        self.read()
        ack = max((ack for ack in self.acks if ack.time > since), key=lambda ack: ack.wait)
        start = ack.time - ack.wait
        return min([item.time for item in self.disturbances if start < item.time < ack.time] + [ack.time]) - start

    def lost(self, until=math.inf):
        """The number of acknowledged writes that are not on the master; if there are several, not on all."""
        self.read()
        missing = set()
        for index, (key, group) in enumerate(zip(self.keys, self.groups)):
            expected = {ack.number for ack in self.acks if ack.number % len(self.keys) == index and ack.time < until}
            master = master_of(group)
            for node in [master] if master else [node for node in group if node.is_master()] or group:
                missing |= expected - set(map(int, node.call("SMEMBERS", key)))
        return len(missing)


def start(spec, deployment, groups, with_slow_pool=False, interval=0.01):
    writers = [Writer(spec, deployment, name, groups, interval) for name in ("redis-py", "ioredis")]
    if with_slow_pool:
        writers.append(Writer(spec, deployment, "slow-pool", groups, interval=0.1, connections=8))
    require("all writers work", lambda: all_write_since(writers, 0))
    return writers


def all_write_since(writers, moment):
    return all(writer.has_written_since(moment) for writer in writers)
