"""Writes the file `timeline`: what the lab did, and each change of the servers' state."""
import datetime
import re
import time

import topology
from servers import MASTER_NAME
from waiting import wait_until


class Timeline:
    def __init__(self, deployment):
        self.deployment = deployment
        self.states = {}

    def note(self, text):
        with open("timeline", "a") as file:
            print(datetime.datetime.now(datetime.timezone.utc).strftime("%T.%f")[:-3], text, file=file)

    def sample(self):
        for server in self.deployment.groups[0] + self.deployment.sentinels:
            state = self._state(server)
            if self.states.get(server) != state:
                self.states[server] = state
                self.note(f"  {state}")

    def wait_until(self, condition, seconds):
        return wait_until(lambda: self.sample() or condition(), seconds, interval=0.5)

    def sleep(self, seconds):
        end = time.monotonic() + seconds
        self.wait_until(lambda: end - time.monotonic() < 1, seconds)
        time.sleep(max(0, end - time.monotonic()))

    def _state(self, server):
        if server in self.deployment.sentinels:
            view = server.fields("SENTINEL", "MASTER", MASTER_NAME)
            details = {name: view[name] for name in ("flags", "config-epoch", "failover-timeout")}
            text = f"Sentinel {server.address} names {view['ip']}"
        else:
            details = server.fields("CONFIG", "GET", "replica-priority", "min-replicas-to-write")
            text = re.sub(r"\((connect|connecting|handshake)\)", "(no link)", topology.describe(server))
        return text + "".join(f", {name} {value}" for name, value in sorted(details.items()))
