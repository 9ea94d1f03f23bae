"""The operating conditions that a drill draws, independently of its deployment and its faults."""
import argparse
import random

# name: probability
CONDITIONS = {
    "default-timeouts": 0.3,  # the servers' own failure timeouts and resync delay, instead of short ones
    "supervisor": 0.35,  # restarts a server that exits, until its service is stopped
    "passwords": 0.5,  # one for the data nodes, another for the Sentinels
    "priority-0": 0.35,  # on one replica; in a cluster, cluster-replica-no-failover
    "expiring-keys": 0.4,  # most keys expire during the outage
    "new-addresses": 0.4,  # a host boots with another IP address; its name, which is redoubt's target, follows
    "slow-backups": 0.4,  # writing an RDB file takes seconds, and so does copying it
}


def parse_conditions(text):
    names = [] if text == "none" else text.split(",")
    if not set(names) <= CONDITIONS.keys():
        raise argparse.ArgumentTypeError(f"expected none, or any of {','.join(CONDITIONS)}")
    return names


class Conditions:
    def __init__(self, seed, programs, names=None):
        """names: replaces the drawn conditions."""
        draw = random.Random(f"conditions {seed}")
        drawn = [name for name, probability in CONDITIONS.items() if draw.random() < probability]
        self.names = drawn if names is None else names
        self.restart_s = draw.choice([0.1, 1, 4])  # systemd, a container runtime, a first back-off
        self.arrives_before_timeout = draw.random() < 0.5
        self.replica_index = draw.choice([0, -1])
        self.program = draw.choice(programs)

    def __contains__(self, name):
        assert name in CONDITIONS
        return name in self.names
