"""writer.py cluster|plain: sets the keys redis-py:0, redis-py:1... until it is killed, and prints lines as clients.py does.

writer.py judge-cluster|judge-plain FOLDER FROM UNTIL MOVES: every acknowledged key of each NAME.write there must exist, and each
move may have closed one connection.
"""
import os
import pathlib
import sys
import time

import redis
from redis.cluster import ClusterNode, RedisCluster

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "applications"))
os.environ.setdefault("SENTINELS", "")
from clients import PASSWORD, again_and_again  # pylint: disable=wrong-import-position
from judge import STANDSTILL_MS, Application  # pylint: disable=wrong-import-position

PORTS = [int(port) for port in os.environ["DATA_PORTS"].split()]


def cluster():
    return RedisCluster(startup_nodes=[ClusterNode("127.0.0.1", port) for port in PORTS], password=PASSWORD)


def plain():
    """Return the master, over one connection: a new one might lead to a replica."""
    while True:
        for port in PORTS:
            try:
                server = redis.Redis(port=port, password=PASSWORD, single_connection_client=True)
                if server.info("replication")["role"] == "master":
                    return server
            except redis.ConnectionError:
                pass
        time.sleep(0.01)


def write(server):
    def put(number):
        server.set(f"redis-py:{number}", number)
        time.sleep(0.004)

    return put


def judge(server, folder, begin, end, moves):
    wrong = False
    for one in (Application(file, begin, end) for file in sorted(folder.glob("*.write"))):
        pipe = server.pipeline(transaction=False)
        for number in one.done:
            pipe.get(f"{one.name}:{number}")
        lost = pipe.execute().count(None)
        print(f"{one.name}: {len(one.done)} acknowledged, {lost} lost, longest wait {one.longest(begin, end)} ms, errors {one.errors}")
        wrong |= lost > 0 or one.longest(begin, end) >= STANDSTILL_MS or not len(one.errors) == one.closed() <= moves
    return wrong


if __name__ == "__main__":
    connect = globals()[sys.argv[1].removeprefix("judge-")]
    if len(sys.argv) > 2:
        sys.exit(judge(connect(), pathlib.Path(sys.argv[2]), *map(int, sys.argv[3:])))
    again_and_again(lambda: write(connect()))
