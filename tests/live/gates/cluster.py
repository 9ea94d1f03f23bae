"""cluster.py: writes to three shards with redis-py until it is killed. Prints lines as applications/clients.py does."""
import itertools
import os
import time

from redis.cluster import ClusterNode, RedisCluster

NODES = [ClusterNode(host, int(port)) for host, port in (node.split(":") for node in os.environ["NODES"].split())]
client = RedisCluster(startup_nodes=NODES, password=os.environ["PASSWORD"], socket_timeout=2)
for number in itertools.count():
    try:
        client.sadd(f"{{{'abc'[number % 3]}}}redis-py", number)
        what = number
    except Exception as error:  # pylint: disable=broad-except
        what = " ".join(f"{type(error).__name__}: {error}".split())
    print(round(time.time() * 1000), what, flush=True)
    time.sleep(0.005)
