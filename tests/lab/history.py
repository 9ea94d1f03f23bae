"""Counts failovers from three kinds of evidence: the data nodes' logs, epochs, and replication ids."""
import datetime
import itertools
import re

from servers import MASTER_NAME

# A server logs this whenever it turns from replica into master, whatever the cause.
PROMOTION = re.compile(r"^\d+:\w (\d+ \w+ \d+ [\d:.]+) . Setting secondary replication ID", re.M)
# Each of these lines is an epoch that ended with a promotion. An aborted attempt raises the epoch without one.
EPOCH_WON = re.compile(r"\+promoted-slave|configEpoch set to \d+ after successful failover")


class History:
    """What happened to a group since this object was created."""

    def __init__(self, deployment, group, old_master):
        self.deployment, self.group, self.old_master = deployment, group, old_master
        self.log_sizes = {server: len(server.log.read_text()) for server in group + deployment.sentinels}
        self.replication_id = old_master.info("replication")["master_replid"]
        self.first_epoch = self._epoch(old_master)

    def log(self, server):
        return server.log.read_text()[self.log_sizes[server]:]

    def promotions(self):
        """[(time, address)], in order"""
        return sorted((datetime.datetime.strptime(stamp, "%d %b %Y %H:%M:%S.%f").timestamp(), node.address)
                      for node in self.group for stamp in PROMOTION.findall(self.log(node)))

    def failovers(self, master):
        """The number of failovers, and the evidence as text. `master` is the current master, or None."""
        # A rollback that makes the old master a master again, with no other master in between, is no failover.
        sequence = [self.old_master.address] + [address for _, address in self.promotions()]
        masters = [address for address, _ in itertools.groupby(sequence)]
        epochs_won = sum(len(EPOCH_WON.findall(self.log(server))) for server in self.log_sizes)
        count = max(len(masters) - 1, epochs_won)
        evidence = f"masters: {' -> '.join(masters)}; epochs with a promotion: {epochs_won}"
        if master is not None:
            info = master.info("replication")
            ids = [info["master_replid"], info["master_replid2"], self.replication_id]
            generations = ids.index(self.replication_id)  # 2 stands for two or more
            rollbacks = len(sequence) - len(masters)
            count = max(count, generations - rollbacks)
            evidence += f"; epoch {self.first_epoch} -> {self._epoch(master)}; new replication ids: {generations}"
        return count, evidence

    def _epoch(self, master):
        if self.deployment.kind == "cluster":
            return int(re.search(r"cluster_current_epoch:(\d+)", master.call("CLUSTER", "INFO"))[1])
        views = [sentinel.fields("SENTINEL", "MASTER", MASTER_NAME) for sentinel in self.deployment.sentinels]
        return max((int(view["config-epoch"]) for view in views), default=0)
