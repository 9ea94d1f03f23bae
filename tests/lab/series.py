"""A series of undisturbed switchovers, inside its namespaces: what the clients saw of each."""
import collections
import re
import time

import topology
import writers
from network import Network
from redoubt import Command, last_line
from servers import Deployment, master_of
from waiting import require

# How the libraries report a connection that the server has closed.
CLOSED = re.compile(r"Connection closed by server|Connection reset by peer|Broken pipe|EOF occurred|ECONNRESET|EPIPE")
PREDICTION = re.compile(r"\bwrites pause for about (\d+\.\d) s\b")


def predicted_pause(redoubt):
    _, dialog = redoubt.run("dialog", "--dump", "160x60", "--keys", "f")
    match = PREDICTION.search(dialog)
    return match and float(match[1])


def observe(writer, since):
    """Returns what the writer saw as {text: count}, and a list of what it should not have seen."""
    writer.read()
    seen, unexpected = collections.Counter(), []
    closed = collections.defaultdict(collections.Counter)
    for item in writer.disturbances:
        if item.time > since:
            text = f"{writer.name}: {item.text or 'connection closed'}"
            seen[text] += 1
            if item.event == "close" or CLOSED.search(item.text):
                closed[item.connection][item.event] += 1  # ioredis can report one reset both ways
            elif text not in unexpected:
                unexpected.append(text)
    for events in closed.values():
        if max(events.values()) > 1:
            unexpected.append(f"{writer.name}: a connection was closed {max(events.values())} times")
    return seen, unexpected


def run(spec):
    Network(spec.rtt / 1000)
    deployment = Deployment(spec)
    redoubt = Command(spec, deployment)

    def wait_until_ready():
        require("the deployment is ready", lambda: topology.is_ready(deployment), 90, 0.5)

    wait_until_ready()
    clients = writers.start(spec, deployment, deployment.groups, with_slow_pool=True)
    predicted = predicted_pause(redoubt)
    pauses, waits, seen, failures = [], [], collections.Counter(), []
    for number in range(1, spec.count + 1):
        # The shards of a cluster take turns, because a node cannot be elected again for a minute.
        group = deployment.groups[(number - 1) % len(deployment.groups)]
        master, start = master_of(group), time.time()
        status, output = redoubt.run(f"switchover-{number}", "--switchover", deployment.name_of(master), "--yes")
        wait_until_ready()
        end = time.time()
        require("all writers continue", lambda: writers.all_write_since(clients, end))
        if status != 0 or master_of(group) is master:
            failures.append(f"switchover {number}: status {status}: {last_line(output)}")
        pauses.append(max(client.held(start) for client in clients if client.connections == 1))
        waits.append(max(client.longest_wait(start) for client in clients if client.connections == 1))
        for client in clients:
            texts, unexpected = observe(client, start)
            seen += texts
            failures += [f"switchover {number}: {text}" for text in unexpected]
    lost = sum(client.lost() for client in clients)
    if lost:
        failures.append(f"{lost} acknowledged writes were lost")
    return {"pauses": pauses, "waits": waits, "predicted": predicted, "lost": lost, "seen": seen,
            "failures": failures, "acknowledged": sum(len(client.acks) for client in clients)}
