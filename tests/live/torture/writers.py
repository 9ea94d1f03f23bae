"""writers.py KIND: runs real applications on a deployment of the demo until it is killed: redis-py, ioredis, and under Sentinels
Celery, which has no transport for a cluster. As a supervisor would, it starts a program again that ends or stands still.

Each application has a file in $FELT, with a line for each write, "MS BEGUN_MS", and for each error, "MS TEXT". A writer adds
BEGUN_MS to the sorted set {TAG}:NAME, so that acknowledged writes can be looked for.
"""
import logging
import os
import pathlib
import random
import re
import shutil
import socket
import subprocess
import sys
import threading
import time

import redis

from demo import FOLDER, HOST, NAME, SECRETS, TAGS, now_ms, ports_of

FELT = pathlib.Path(os.environ["FELT"])
TIMEOUTS = {"socket_timeout": 1, "socket_connect_timeout": 1}
STANDSTILL_MS = 35000
resolve = socket.getaddrinfo


def resolve_demo_only(host, port, *rest, **more):
    """Fail as a resolver does for a redirection to "?", without asking one."""
    if host != HOST or not (FOLDER / "nodes" / str(int(port))).is_dir():
        raise socket.gaierror(socket.EAI_NONAME, f"cannot resolve '{host}'")
    return resolve(host, port, *rest, **more)


socket.getaddrinfo = resolve_demo_only
logging.getLogger("redis.cluster").disabled = True  # it prints a traceback for every retry
sys.unraisablehook = lambda _: None  # and one for every node of a client that could not be made


def say(name, what):
    with open(FELT / name, "a", encoding="utf-8") as file:
        print(now_ms(), " ".join(str(what).split())[:200], file=file)


def last_success(name):
    """Return when the application last did its work; 0 if not lately."""
    with open(FELT / name, "a+b") as file:
        file.seek(max(0, file.seek(0, os.SEEK_END) - 60000))
        lines = [line.split() for line in file.readlines()[1:]]
    return max((int(line[0]) for line in lines if len(line) == 2 and line[1].isdigit()), default=0)


def keep_writing(name, write, pause=0.1, over=None):
    over = over or threading.Event()
    say(name, "started")
    while not over.wait(pause):
        begun = now_ms()
        try:
            write(begun)
            say(name, begun)
        except Exception as error:  # pylint: disable=broad-except
            say(name, f"{type(error).__name__}: {error}")
    say(name, "stopped")


def sentinel_client():
    sentinels = [(HOST, port) for port in ports_of("sentinel")]
    return redis.Sentinel(sentinels, sentinel_kwargs={"password": SECRETS["sentinel"], **TIMEOUTS}).master_for(
        NAME, password=SECRETS["data"], **TIMEOUTS)


def cluster_client():
    """Try the seeds one by one: given all at once, redis-py 4.3 fails when the first is down."""
    for port in (seeds := random.sample(ports_of("cluster"), 6)):
        try:
            return redis.RedisCluster(HOST, port, password=SECRETS["data"], **TIMEOUTS)
        except (redis.RedisError, redis.exceptions.RedisClusterException):
            if port == seeds[-1]:
                raise
    return None


def cluster_writer(tag, name="redis-py"):
    """Return a writer that takes a new client when the old one gives up."""
    client = None

    def write(number):
        nonlocal client
        try:
            client = client or cluster_client()
            client.zadd(f"{{{tag}}}:{name}", {number: number})
        except redis.exceptions.RedisClusterException:
            if client:
                client.disconnect_connection_pools()
            client = None
            raise

    return write


def is_asked_to_restart(names, begun):
    """Return whether the operator has followed the advice to restart failing clients, and this one fails."""
    asked = FELT / f"restart-{names[0].partition('.')[0]}"
    return asked.exists() and asked.stat().st_mtime * 1000 > max(begun, now_ms() - 3000) and now_ms() - min(map(last_success, names)) > 1000


def supervise(names, command):
    """Keep a program running that writes to the files of these names."""
    while True:
        begun = now_ms()
        for name in names:
            say(name, "started")
        with subprocess.Popen(["setpriv", "--pdeathsig", "KILL", *command], cwd=pathlib.Path(__file__).parent) as child:
            while child.poll() is None and now_ms() - max(begun, min(map(last_success, names))) < STANDSTILL_MS:
                time.sleep(0.5)
                if is_asked_to_restart(names, begun):
                    break
                if any(now_ms() - last_success(re.sub(r"\..*\.", ".redis-py.", name)) > 2000 for name in names):
                    begun = now_ms()  # it is not the program's fault
            why = "stood still" if child.poll() is None else "ended"
            child.kill()
        for name in names:
            say(name, f"restarted: it {why}")


def main(kind):
    def run(*words):
        threading.Thread(target=words[0], args=words[1:]).start()

    if kind == "sentinel":
        import queued  # pylint: disable=import-outside-toplevel
        master = sentinel_client()
        run(keep_writing, "sentinel.redis-py.b", lambda number: master.zadd("{b}:redis-py", {number: number}))
        run(keep_writing, "sentinel.celery-sender.b", queued.done.delay)
        run(supervise, ["sentinel.celery-worker.b"], [sys.executable, "-m", "celery", "--quiet", "-A", "queued", "worker", "--pool",
                                                     "solo", "--without-gossip", "--without-mingle", "--without-heartbeat"])
    else:
        for tag in TAGS[kind]:
            run(keep_writing, f"cluster.redis-py.{tag}", cluster_writer(tag), 0.25)
    if os.environ.get("NODE_PATH") and shutil.which("node"):
        os.environ.update(PASSWORD=SECRETS["data"], SENTINEL_PASSWORD=SECRETS["sentinel"])
        run(supervise, [f"{kind}.ioredis.{tag}" for tag in TAGS[kind]], ["node", "writers.js", kind, *map(str, ports_of(kind))])
    threading.Event().wait()


if __name__ == "__main__":
    main(sys.argv[1])
