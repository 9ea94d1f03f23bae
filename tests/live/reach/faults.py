"""The faults of the campaign. Each function draws one, and returns what redoubt has to say about it."""
import signal
from dataclasses import dataclass, field
from typing import Callable

from stage import BASTION, BUS_OFFSET


@dataclass
class Fault:
    inject: Callable
    kinds: set                                   # one must be the cause or an alternative
    subjects: list                               # the acceptable sets of affected servers
    hidden: list = field(default_factory=list)   # servers that do not answer redoubt
    stopped: list = field(default_factory=list)
    is_noticed: bool = True                      # by the servers
    majority_works: bool = False                 # out of redoubt's sight, or without any failover
    port: str = ""


def servers_on(stage, hosts):
    return [server for server in stage.servers if server.host in hosts]


def ips(hosts):
    return [host.ip for host in hosts]


def split(stage, draw, count):
    chosen = draw.sample(stage.hosts, count)
    return chosen, [host for host in stage.hosts if host not in chosen]


def zones(stage):
    return [stage.hosts[first:first + 2] for first in range(0, len(stage.hosts), 2)]


def signal_process(stage, draw, number, kind):
    server = draw.choice(stage.servers)
    return Fault(lambda: server.process.send_signal(number), {kind}, [[server]], [server], [server])


def process_down(stage, draw):
    return signal_process(stage, draw, signal.SIGKILL, "process-down")


def process_hung(stage, draw):
    return signal_process(stage, draw, signal.SIGSTOP, "process-hung")


def power_off(stage, hosts, kind):
    servers = servers_on(stage, hosts)

    def inject():
        stage.cut(ips(hosts), [BASTION, *ips(stage.hosts)])
        for server in servers:
            server.process.kill()

    return Fault(inject, {kind}, [servers], servers, servers)


def host_down(stage, draw):
    return power_off(stage, [draw.choice(stage.hosts)], "host-down")


def zone_down(stage, draw):
    return power_off(stage, draw.choice([zone for zone in zones(stage) if len(zone) > 1]), "zone-down")


def separate(stage, these, those):
    kinds = {"host-isolated"} if len(these) == 1 else {"partition", "zone-isolated"}
    sides = [these, those] if len(these) == len(those) else [these]
    return Fault(lambda: stage.cut(ips(these), ips(those)), kinds, [servers_on(stage, side) for side in sides])


def host_isolated(stage, draw):
    return separate(stage, *split(stage, draw, 1))


def partition(stage, draw):
    return separate(stage, *split(stage, draw, len(stage.hosts) // 2))


def small_side(stage, draw):
    """A partition with redoubt among the minority."""
    few, many = split(stage, draw, (len(stage.hosts) - 1) // 2)
    hidden = servers_on(stage, many)
    return Fault(lambda: stage.cut([BASTION, *ips(few)], ips(many)), {"partition", "zone-isolated"}, [hidden], hidden,
                 majority_works=True)


def rejected_side(stage, draw):
    """The same through a firewall that refuses connections."""
    few, many = split(stage, draw, (len(stage.hosts) - 1) // 2)
    hidden = servers_on(stage, many)
    return Fault(lambda: stage.cut([BASTION, *ips(few)], ips(many), "reject"),
                 {"partition", "zone-isolated", "port-blocked"}, [hidden], hidden, majority_works=True)


def link_blocked(stage, draw):
    ends = draw.sample(stage.hosts, 2)
    return Fault(lambda: stage.cut([ends[0].ip], [ends[1].ip]), {"link-blocked"}, [servers_on(stage, ends)],
                 majority_works=True)


def port_blocked(stage, draw):
    server = draw.choice(stage.servers)
    port = server.port + (0 if stage.voters[0].is_sentinel else BUS_OFFSET)
    return Fault(lambda: stage.drop(f"ip daddr {server.host.ip} tcp dport {port}"), {"port-blocked"},
                 [servers_on(stage, [server.host])], port=str(port))


def redoubt_cut_off(stage, draw):
    hosts, _ = split(stage, draw, draw.randrange(1, len(stage.hosts) - 1))
    hidden = servers_on(stage, hosts)
    return Fault(lambda: stage.cut([BASTION], ips(hosts)), {"redoubt-cut-off"}, [hidden], hidden, is_noticed=False,
                 majority_works=True)


FAULTS = [process_down, process_hung, host_down, zone_down, host_isolated, partition, small_side, link_blocked,
          port_blocked, redoubt_cut_off]
