"""The hosts of one lab, each a network namespace:

    laptop --access-- bastion --wan-- application host --bridge-- db1, db2, db3

The calling process is the application host. It must have its own network and mount namespaces (see runner.py).
"""
import subprocess
from pathlib import Path

from link import Link

SERVER_HOSTS = {"db1": "10.36.0.11", "db2": "10.36.0.12", "db3": "10.36.0.13"}
OPERATOR_HOSTS = {"bastion": "10.36.1.2", "bastion2": "10.36.3.2"}  # as the servers see them
GATEWAY = "10.36.0.1"
BASTION = "10.36.2.1"  # as the laptop sees it


def on(host, *command):
    """The command line that runs a command on a host, without an intermediate process."""
    return ["nsenter", f"--net=/run/netns/{host}", *map(str, command)]


def _ip(host, *commands):
    command = on(host, "ip") if host else ["ip"]
    subprocess.run([*command, "-batch", "-"], input="\n".join(["link set lo up", *commands, ""]), text=True, check=True)


class Network:
    def __init__(self, round_trip):
        subprocess.run(["mount", "-t", "tmpfs", "-o", "mode=755", "lab", "/run"], check=True)
        Path("/proc/sys/net/ipv4/ip_forward").write_text("1")
        self.wan = Link("wan", round_trip)
        self.access = Link("access", 0)
        _ip(None, *(f"netns add {host}" for host in (*SERVER_HOSTS, "bastion", "laptop")),
            "link add lan up type bridge", f"address add {GATEWAY}/24 dev lan",
            *(f"link add {host} up master lan type veth peer name eth0 netns {host}" for host in SERVER_HOSTS),
            "address add 10.36.1.1/24 dev wan0", "link set wan0 up",
            "link set wan1 netns bastion", "link set access0 netns bastion", "link set access1 netns laptop")
        for host, address in SERVER_HOSTS.items():
            _ip(host, f"address add {address}/24 dev eth0", "link set eth0 up", f"route add default via {GATEWAY}")
        _ip("bastion", "address add 10.36.1.2/24 dev wan1", "link set wan1 up", "route add default dev wan1",
            f"address add {BASTION}/24 dev access0", "link set access0 up")
        _ip("laptop", "address add 10.36.2.2/24 dev access1", "link set access1 up")

    def add_second_bastion(self, round_trip):
        """The host bastion2, with its own link to the application host."""
        Link("second", round_trip)
        _ip(None, "netns add bastion2", "address add 10.36.3.1/24 dev second0", "link set second0 up",
            "link set second1 netns bastion2")
        _ip("bastion2", f"address add {OPERATOR_HOSTS['bastion2']}/24 dev second1", "link set second1 up",
            "route add default dev second1")
