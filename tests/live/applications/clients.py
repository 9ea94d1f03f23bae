"""clients.py write|blpop|xreadgroup|subscribe: uses redis-py behind Sentinels as an application does, until it is killed.

All applications here print a line for each thing that they have done, "MS NUMBER", and for each error, "MS TEXT".
"""
import itertools
import os
import sys
import time

from redis.sentinel import Sentinel

SENTINELS = [("127.0.0.1", int(port)) for port in os.environ["SENTINELS"].split()]
PASSWORD = os.environ["PASSWORD"]
SLOWER = float(os.environ.get("SLOWER", 1))  # stretches the pauses between two writes


def say(what):
    print(round(time.time() * 1000), " ".join(str(what).split()), flush=True)


def again_and_again(begin):
    """Call the function that begin() returns with 0, 1, 2... After an error get a new one, and go on with the next number."""
    numbers = itertools.count()
    while True:
        try:
            work = begin()
            for number in numbers:
                work(number)
                say(number)
        except Exception as error:  # pylint: disable=broad-except
            say(f"{type(error).__name__}: {error}")
            time.sleep(0.02)


def write(master):
    def add(number):
        master.sadd("redis-py", number)
        time.sleep(0.004 * SLOWER)

    return add


def blpop(master):
    return lambda _: master.blpop("list")


def xreadgroup(master):
    return lambda _: master.xreadgroup("group", "consumer", {"stream": ">"}, block=0)


def subscribe(master):
    channel = master.pubsub(ignore_subscribe_messages=True)
    channel.subscribe("channel")
    return lambda _: next(channel.listen())


if __name__ == "__main__":
    client = Sentinel(SENTINELS, sentinel_kwargs={"socket_timeout": 2}).master_for("mymaster", password=PASSWORD)
    again_and_again(lambda: globals()[sys.argv[1]](client))
