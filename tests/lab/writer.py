"""writer.py SETTINGS: writes through redis-py until it is killed. writers.py describes the settings and the output."""
import itertools
import json
import os
import sys
import threading
import time

import redis
import redis.cluster

SETTINGS = json.loads(sys.argv[1])
LOGIN = {"username": "application", "password": SETTINGS["password"], **SETTINGS.get("timeouts", {})}
TLS = SETTINGS["tls"]
if TLS:
    LOGIN.update(ssl_ca_certs=SETTINGS["ca"], ssl_certfile=SETTINGS["cert"], ssl_keyfile=SETTINGS["key"])


class MasterConnection(redis.SSLConnection if TLS else redis.Connection):
    """Stands in for the DNS name or virtual IP that leads applications to a standalone master."""

    nodes = [redis.Redis(host, port, ssl=TLS, **LOGIN) for host, port in SETTINGS["seeds"]]

    def _connect(self):
        for (self.host, self.port), node in itertools.cycle(zip(SETTINGS["seeds"], self.nodes)):
            try:
                if node.execute_command("ROLE")[0] == b"master":
                    return super()._connect()
            except redis.ConnectionError:
                pass
            time.sleep(0.01)


def connect():
    if SETTINGS["kind"] == "sentinel":
        sentinels = redis.Sentinel(SETTINGS["seeds"], sentinel_kwargs={"ssl": TLS, **LOGIN})
        return sentinels.master_for(SETTINGS["master_name"], ssl=TLS, **LOGIN)
    if SETTINGS["kind"] == "cluster":
        return redis.cluster.RedisCluster(*SETTINGS["seeds"][0], ssl=TLS, **LOGIN)
    for node in MasterConnection.nodes:
        node.ping()
    return redis.Redis(connection_pool=redis.ConnectionPool(connection_class=MasterConnection, **LOGIN))


def report(connection, event, detail):
    os.write(1, f"{time.time():.3f} {connection} {event} {' '.join(detail.split())}\n".encode())


def write(connection, client, start):
    """The connections take turns, so each one is idle for `connections` intervals between its writes."""
    keys, interval, connections = SETTINGS["keys"], SETTINGS["interval"], SETTINGS["connections"]
    period = interval * connections
    waiting_since = None
    for number in itertools.count(connection, connections):
        if waiting_since is None:
            time.sleep(period - (time.monotonic() - start - connection * interval) % period)
            waiting_since = time.monotonic()
        try:
            client.sadd(keys[number % len(keys)], number)
        except Exception as error:
            report(connection, "error", f"{type(error).__name__}: {error}")
            time.sleep(SETTINGS.get("retry_delay", 0.02))
        else:
            report(connection, "ack", f"{number} {time.monotonic() - waiting_since:.3f}")
            waiting_since = None


if __name__ == "__main__":
    clients = [connect() for _ in range(SETTINGS["connections"])]
    for arguments in enumerate(clients):
        threading.Thread(target=write, args=(*arguments, time.monotonic())).start()
