"""writer.py SENTINEL_HOST...: writes through the Sentinels until SIGTERM, and fails if a write was lost."""
import itertools
import os
import signal
import sys
import threading
import time

import redis  # type: ignore

stop = threading.Event()
signal.signal(signal.SIGTERM, lambda *_: stop.set())
sentinels = redis.Sentinel([(host, 26379) for host in sys.argv[1:]],
                           sentinel_kwargs={"password": os.environ["REDOUBT_SENTINEL_AUTH"], "socket_timeout": 0.5})
master = sentinels.master_for("mymaster", password=os.environ["REDISCLI_AUTH"], socket_timeout=10)
acknowledged = set()
last, longest = time.monotonic(), 0.0
for number in itertools.count():
    if stop.is_set():
        break
    try:
        master.sadd("numbers", number)
        acknowledged.add(number)
        longest, last = max(longest, time.monotonic() - last), time.monotonic()
    except redis.RedisError:
        pass
    time.sleep(0.02)
lost = acknowledged - {int(number) for number in master.smembers("numbers")}
print(f"{len(acknowledged)} writes acknowledged, {len(lost)} lost, longest wait {longest:.2f} s")
sys.exit(1 if lost or not acknowledged else 0)
