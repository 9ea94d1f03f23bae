"""What the servers are busy with when a seeded switchover starts."""
import threading
import time

from credentials import OPERATOR, PASSWORD
from resp import Client, ServerError
from servers import MASTER_NAME
from waiting import LabError, require

FORKS = ("save-master", "save-candidate", "rewrite-master", "rewrite-candidate")
MUST_WAIT = (*FORKS, "resync-other", "pause", "pause-then-save")
# Scripts rely on the refusal of a candidate that is in a full resync.
MUST_REFUSE = ("migrating", "importing", "login-candidate", "resync-candidate")
# redoubt never reads a password from a server, so only the verification can find these.
MUST_REPORT = ("masterauth-master", "masterauth-other")
STATES = ("idle", "lag", *FORKS, "resync-candidate", "resync-other", "pause", "pause-then-save", "migrating",
          "importing", *MUST_REPORT, "login-candidate")
KEY_COUNT = 40
MIGRATED_TAGS = ("f", "g")  # slots 3168 and 7233, of the first two shards; the writers use neither


def is_possible(state, kind, passwords):
    if state.startswith(("masterauth", "login")) and passwords == "none":
        return False
    return not state.endswith("-other") if kind == "cluster" else state not in ("migrating", "importing")


class State:
    """Stages spec.state. The servers stay busy at least until `busy_until`; undo() corrects a wrong password."""

    def __init__(self, spec, deployment):
        self.spec, self.deployment = spec, deployment
        self.group = deployment.groups[0]
        self.master = self.group[0]
        self.busy_until = self.paused_until = 0
        self.keys, self.undo = [], lambda: None
        for number in range(KEY_COUNT):
            self.master.call("SET", f"{{b}}{number}", number)
        self.master.call("WAIT", len(self.group) - 1, 5000)
        name, _, member = spec.state.partition("-")
        self.affected = self.group[{"candidate": 1, "other": 2}.get(member, 0)]
        if name != "idle":
            getattr(self, f"_{name}")(self.affected)

    def unreadable_keys(self):
        return [f"{key}: {value}" for key in self.keys if (value := self._get(key)) != key]

    def _slow_fork(self, node, start):
        """The child keeps the delay, which stands in for a large data set and needs no CPU."""
        node.call("CONFIG", "SET", "rdb-key-save-delay", int(self.spec.busy * 1e6 / KEY_COUNT))
        self.busy_until = time.time() + self.spec.busy
        start()
        node.call("CONFIG", "SET", "rdb-key-save-delay", 0)

    def _save(self, node):
        self._slow_fork(node, lambda: node.call("BGSAVE"))

    def _rewrite(self, node):
        self._slow_fork(node, lambda: node.call("BGREWRITEAOF"))

    def _resync(self, node):
        def start():
            node.restart()
            node.call("CONFIG", "REWRITE")
            require("the full resync starts", lambda: self.master.info("persistence")["rdb_bgsave_in_progress"] == "1")

        self.master.call("CONFIG", "SET", "repl-diskless-sync-delay", 0)
        self._slow_fork(self.master, start)
        self.master.call("CONFIG", "SET", "repl-diskless-sync-delay", 5)
        require("the Sentinels reconnect", lambda: not any(
            "disconnected" in str(each.call("SENTINEL", "REPLICAS", MASTER_NAME))
            for each in self.deployment.sentinels))

    def _pause(self, node):
        self.busy_until = self.paused_until = time.time() + self.spec.busy
        node.call("CLIENT", "PAUSE", int(self.spec.busy * 1000), "WRITE")
        if self.spec.state == "pause-then-save":  # only a preflight that runs again after its wait sees this save
            threading.Timer(self.spec.busy - 1, self._save, [Client(node.path)]).start()

    def _lag(self, _):
        for replica in self.group[1:]:  # a paused replica answers, but does not apply the replication stream
            replica.call("CLIENT", "PAUSE", 1900, "WRITE")

    def _masterauth(self, node):
        node.call("CONFIG", "SET", "masterauth", "")
        self.undo = lambda: (node.call("CONFIG", "SET", "masterauth", PASSWORD), node.call("CONFIG", "REWRITE"))

    def _login(self, node):
        user = OPERATOR if self.spec.passwords == "acl" else "default"
        node.call("ACL", "SETUSER", user, "resetpass", ">rotated")
        self.undo = lambda: node.call("ACL", "SETUSER", user, "resetpass", f">{PASSWORD}")

    def _migrating(self, node):
        self._open_slot(MIGRATED_TAGS[0], node, self.deployment.groups[1][0])

    def _importing(self, node):
        self._open_slot(MIGRATED_TAGS[1], self.deployment.groups[1][0], node)

    def _open_slot(self, tag, source, target):
        self.keys = [f"{{{tag}}}{number}" for number in range(KEY_COUNT)]
        for key in self.keys:
            source.call("SET", key, key)
        slot = source.call("CLUSTER", "KEYSLOT", tag)
        target.call("CLUSTER", "SETSLOT", slot, "IMPORTING", source.call("CLUSTER", "MYID"))
        source.call("CLUSTER", "SETSLOT", slot, "MIGRATING", target.call("CLUSTER", "MYID"))
        source.call("MIGRATE", target.ip, target.port, "", 0, 5000, "AUTH2", "admin", PASSWORD, "KEYS", *self.keys[::2])
        if self.unreadable_keys():
            raise LabError(f"keys are unreadable before the switchover: {self.unreadable_keys()}")

    def _get(self, key):
        """The value or the error that a client gets after following redirections."""
        nodes = {node.address: node for node in self.deployment.nodes}
        node = self.deployment.nodes[-1]
        for _ in range(8):
            try:
                return node.call("GET", key)
            except ServerError as error:
                code, *_, address = str(error).split()
                if code not in ("MOVED", "ASK"):
                    return str(error)
                node = nodes[address]
                if code == "ASK":
                    node.call("ASKING")
        return "endless redirections"
