"""Samples one server over its Unix socket. It never waits, so a silent server delays no other sample."""
import bisect
import re
import socket
import time

SLOW_S, SILENT_S = 0.5, 1
LISTS_EVERY = 4  # a Sentinel's lists of peers cost more than all else
FIELD = re.compile(r"\n(role|loading|master_\w+|slave_repl_offset|min_slaves_good_slaves):(\S*)")
END = re.compile(r"(PONG|cluster_enabled:.\r\n)\r\n$")
VALUE = r"\r\n.*\n(.*)\r\n"
PEER = re.compile(rf"\nname{VALUE}.*\nip{VALUE}.*\nport{VALUE}(?:.*\n){{5}}flags{VALUE}")
NAMED = re.compile(r"\*2\r\n\$.*\n(.*)\r\n.*\n(\d+)\r")


def own_slots(nodes):
    own = re.search(r"myself.*", nodes)
    ends = [word.split("-") for word in (own[0] if own else "").split()[6:] if word[0] != "["]
    return [range(int(pair[0]), int(pair[-1]) + 1) for pair in ends]


def of_group(attribute, group):
    return f"{attribute}-{group}" if group else attribute


class Sampler:
    def __init__(self, truth, server):
        self.truth, self.site, self.server, self.process = truth, truth.site, server, server.process
        self.connection, self.asked, self.text, self.count = None, None, "", 0
        self.has_loaded = self.is_retry = False
        self.flagged = []  # the addresses of the peers that it considers down
        self.log = None

    def _commands(self):
        if not self.server.is_sentinel:
            return [*["CLUSTER NODES", "CLUSTER INFO"] * (self.site.kind == "cluster"),
                    "INFO replication persistence cluster"]  # with INFO last, redoubt takes it for no application
        verbs = ["GET-MASTER-ADDR-BY-NAME", "MASTER", *["REPLICAS", "SENTINELS"] * (self.count % LISTS_EVERY == 0)]
        return [*(f"SENTINEL {verb} {name}" for verb in verbs for name in self.site.names), "INFO sentinel", "PING"]

    def ask(self):
        if self.asked:
            self.read()
        elif self.connection:
            self._receive()  # notices that a change of role has closed it
        is_retry = bool(self.asked)
        if is_retry and (self.is_retry or time.time() - self.asked < SILENT_S):
            return
        # A forked child keeps a connection open that the server has closed, so only a new one proves a silence.
        self.is_retry, self.connection = is_retry, None if is_retry else self.connection
        commands = self._commands()
        try:
            if not self.connection:
                self.connection = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM | socket.SOCK_NONBLOCK)
                self.connection.connect(self.server.socket)
                commands.insert(0, f"AUTH {self.server.password}")
            self.connection.sendall("\r\n".join([*commands, ""]).encode())
            self.asked, self.text = self.asked or time.time(), ""
        except OSError:
            self.connection = self.asked = None

    def read(self):
        label = self.server.label
        if self.process.poll() is not None:
            self.flagged = []
            self.truth.set(label, role="down", phase="serving")
        elif self.asked and self._receive():
            self.truth.set(label, **(self._of_sentinel() if self.server.is_sentinel else self._of_node()))
            self.asked, self.count = None, self.count + 1
        elif self.asked and time.time() - self.asked > SILENT_S:
            self.truth.set(label, phase="silent")
        elif self.asked and time.time() - self.asked > SLOW_S:
            self.truth.set(label, self.asked, phase="slow")

    def _receive(self):
        try:
            data = self.connection.recv(65536)
        except BlockingIOError:
            return False
        except OSError:
            data = b""
        if not data:
            self.connection = self.asked = None
        self.text += data.decode()
        if "-BUSY" in self.text:  # counts as silence, but the end of the script must be noticed
            self.is_retry = False
            return False
        return END.search(self.text[-30:])

    def _of_sentinel(self):
        peers = PEER.findall(self.text)
        if self.count % LISTS_EVERY == 0:
            flagged = [(ip, port) for _, ip, port, flags in peers if "s_down" in flags]
            for address, age_ms in zip(flagged, re.findall(rf"\ns-down-time{VALUE}", self.text)):
                if address not in self.flagged:  # it may have been set several rounds ago
                    self.truth.flag(self.site.label_at(*address), time.time() - int(age_ms) / 1000)
            self.flagged = flagged
        is_unready = re.search(r"sentinel_tilt:1|slaves=0|sentinels=[12]\r", self.text[self.text.rfind("#"):])
        state = {"role": "sentinel", "phase": "serving", "ready": "no" if is_unready else "yes"}
        for group, (named, (*_, flags)) in enumerate(zip(NAMED.findall(self.text), peers)):
            state[of_group("master", group)] = self.site.label_at(*named)
            state[of_group("status", group)] = "down" if "s_down" in flags else "ok"
        return {**state, "failover": "yes" if "failover_in_progress" in self.text else "no"}

    def _was_down_between_samples(self):
        """An election can end a cluster's outage before the next sample, but the server logs it."""
        if not self.log:
            self.log = open(self.server.directory / "log", "rb", buffering=0)
            self.log.read()
        return b"Cluster state changed: fail" in self.log.read()

    def _of_node(self):
        info = dict(FIELD.findall(self.text))
        self.has_loaded |= info["loading"] == "0"
        state = {"phase": "starting" if not self.has_loaded else "loading" if info["loading"] == "1" else "serving"}
        if info["role"] == "master" and "myself,slave" in self.text:  # the role follows just after the load
            return {**state, "link": "down", "role": "replica"}
        if self.site.kind == "cluster" and not self.has_loaded:  # until then, INFO calls every node a master
            is_replica = "myself,slave" in (self.server.directory / "nodes.conf").read_text()
            return {**state, "link": "down", "role": "replica" if is_replica else "master"}
        offsets = self.truth.offsets[info["master_replid"]]
        if info["role"] == "master":
            offsets.append((int(info["master_repl_offset"]), time.time()))
            is_unready = self.server.refuses_writes or info.get("min_slaves_good_slaves") == "0"
            state.update(role="master", ready="no" if is_unready else "yes")
        else:
            self.truth.replicated[self.server.label] = time.time()
            # The lag is the age of the oldest write that the replica lacks.
            first = bisect.bisect(offsets, (int(info["slave_repl_offset"]) + 1,))
            is_behind = first < len(offsets) and info["master_link_status"] == "up"
            state.update(role="replica", master=self.site.label_at(info["master_host"], info["master_port"]),
                         link=info["master_link_status"], lag=int(time.time() - offsets[first][1]) if is_behind else 0)
        if "cluster_state" in self.text and "myself" in self.text:
            self.flagged = re.findall(r" (\S+):(\d+)@\S+ \S*fail", self.text) if ",fail" in self.text else []
            self.server.slots = own_slots(self.text)
            if self._was_down_between_samples():
                self.truth.set(self.server.label, cluster="fail")
            own_ip = re.search(r" (\S*):\d+@\S+ myself", self.text)[1]
            state["announces"] = "own" if own_ip in ("", self.server.host.ip) else "old"
            state.update(slots=sum(map(len, self.server.slots)), cluster="ok" if "state:ok" in self.text else "fail")
        return state
