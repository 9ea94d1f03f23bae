"""Runs redoubt on the deployment of a life cycle: as a service, anew, and on the service's recording."""
import http.client
import json
import re
import subprocess
from pathlib import Path

from campaign import HTTP_PORT
from lifecycle_deployment import PASSWORD, USER
from stage import wait_for

NEIGHBOUR = "neighbour"


def fetch(path):
    connection = http.client.HTTPConnection("127.0.0.1", HTTP_PORT, timeout=60)
    connection.request("GET", path)
    with connection.getresponse() as response:
        return response.read().decode()


def parse_snapshot(text):
    """Returns the largest deployment, with the time, the neighbour and the names of any others."""
    snapshot = json.loads(text)
    neighbour = next((one for one in snapshot["deployments"] if one["name"] == NEIGHBOUR), None)
    own = [one for one in snapshot["deployments"] if one is not neighbour]
    *others, state = sorted(own, key=lambda one: len(one["nodes"]))
    return {**state, "time": snapshot["time"], "neighbour": neighbour, "others": [other["name"] for other in others]}


def config_section(name, deployment):
    targets = ", ".join(target.address for target in deployment.current_targets())
    return (f"[deployment {name}]\ntargets = {targets}\nuser = {USER}\n"
            f"pass-file = password\nsentinel-user = {USER}\nsentinel-pass-file = password\n")


class Redoubt:
    def __init__(self, options, deployment, neighbour):
        self.options, self.deployment, self.section = options, deployment, deployment.name
        self.neighbour = neighbour
        Path("password").write_text(PASSWORD)
        self.write_config("config")
        self.service = subprocess.Popen([options.redoubt, "--config", "config", f"--serve=127.0.0.1:{HTTP_PORT}",
                                         "--no-history", "--record", "run.rec", "--log", "events"])
        wait_for(Path("events").exists, 60, "redoubt starts")

    def write_config(self, path):
        muted = f"[alerts]\nmute = {self.options.mute}\n" if self.options.mute else ""
        neighbour = config_section(NEIGHBOUR, self.neighbour) if self.neighbour else ""
        Path(path).write_text(muted + config_section(self.section, self.deployment) + neighbour)

    def once(self, *arguments):
        return parse_snapshot(subprocess.run([self.options.redoubt, "--once", "--format", "json", *arguments],
                                             stdout=subprocess.PIPE, timeout=120).stdout)

    def served(self):
        return parse_snapshot(fetch("/snapshot"))

    def fresh(self):
        self.write_config("new-config")
        Path("new.rec").unlink(missing_ok=True)
        return self.once("--config", "new-config", "--no-history", "--deployment", self.section, "--record", "new.rec")

    def replayed(self, moment):
        return self.once("--replay", "run.rec", "--at", moment)

    def wanted_replicas(self):
        rows = re.findall(r'redoubt_replicas_wanted{deployment="(.*?)",master="(.*?)"} (\d+)', fetch("/metrics"))
        return {master: int(count) for name, master, count in rows if name != NEIGHBOUR}

    def stop(self):
        """Returns whether the service ended normally."""
        self.service.terminate()
        return self.service.wait(30) in (0, 143, -15)
