"""Judges the alerts, the plan and the list of failovers in a life cycle."""
import collections
import time

from lifecycle_cluster import Cluster
from lifecycle_facts import compare, needs_history, unplaced_targets

# History may add a past failover, a loss or a missing member, which a new redoubt can at most infer.
NEEDS_HISTORY = {"failovers-repeat", "failovers-needless", "writes-kept", "writes-lost", "replicas-missing",
                 "sentinels-missing"}
LOSSES = {"data-lost", "keys-deleted", "data-doubted"}
OUTLASTS_FAULTS = {"no-replica", "tilt"}
DOWN = {"down", "silent", "lost", "unreachable", "out-of-reach"}
RAISE_S = 600  # a higher number of replicas is learned after this time


def alerts_of(state):
    down = [alert for alert in state["alerts"] if alert["problem"] in DOWN and alert["severity"] == "warning"]
    return {"problems": {(alert["problem"], alert["severity"]) for alert in state["alerts"] if alert not in down},
            "alerts for dead servers": {alert["addr"] for alert in down}}


class AlertJudge:
    def __init__(self, deployment, has_learned):
        self.deployment, self.has_learned = deployment, has_learned
        self.miscounted = collections.Counter()  # promotions that an earlier step has already reported
        self.step, self.joined = 0, {}  # the step at which each address became a member
        self.last_ran = {}  # the last step at which each address answered
        self.last_group, self.last_role = {}, {}  # of each data node, when it last ran
        self.learned = self.count = len(deployment.running("replica"))
        self.counted_at = time.monotonic()
        self.sentinels = len(deployment.running("sentinel"))

    def note_members(self):
        deployment = self.deployment
        self.step += 1
        self.joined = {one.address: self.joined.get(one.address, self.step) for one in deployment.members}
        self.last_ran.update({one.address: self.step for one in deployment.running()})
        for master in deployment.running("master"):
            group = {master, *deployment.replicas_of(master)}
            group |= {one for one in self.last_group.get(master, ()) if not one.runs}
            for member in group:
                self.last_group[member] = group
                self.last_role[member] = member.role if member.runs else self.last_role[member]
        if time.monotonic() - self.counted_at > RAISE_S:
            self.learned = max(self.learned, self.count)
        if self.count != len(deployment.running("replica")):
            self.count, self.counted_at = len(deployment.running("replica")), time.monotonic()

    def wanted(self, rows):
        """The number of replicas that the service has learned for each master, from the rows of its metric."""
        deployment = self.deployment
        masters = deployment.running("master") + [
            one for one in deployment.members if not one.runs and deployment.is_lost_master(one)]
        return {master: rows[key] for master in masters for key in (deployment.name, master.address) if key in rows}

    def healthy(self, master):
        """Replicas stay linked to a hung master until repl-timeout."""
        return sum("connected" in replica.call("ROLE") for replica in self.deployment.replicas_of(master))

    def is_surplus(self, member, wanted):
        """A replica was stopped after its group had grown, and the wanted number is still healthy."""
        group = [one for one in self.last_group.get(member, ()) if one.runs]
        return (member.fault == "dead" and self.last_role.get(member) == "replica"
                and any(self.joined[one.address] > 1 for one in [member, *group])
                and any(self.healthy(one) >= wanted[one] for one in self.last_group[member] if one in wanted))

    def is_short(self, wanted):
        return any(self.healthy(master) < count for master, count in wanted.items())

    def against_former_size(self, state, wanted):
        deployment, found = self.deployment, []
        if not (self.has_learned and deployment.is_original):
            return []
        if type(deployment) is not Cluster:
            found += [f"the service wants {wanted.get(master)} replicas, not {self.learned}"
                      for master in deployment.running("master") if wanted.get(master) != self.learned]
        has_shrunk = not deployment.running("replica") or len(deployment.running("sentinel")) < self.sentinels
        if has_shrunk and state["health"] == "ok":
            found.append("the service reports OK with fewer replicas or Sentinels than before")
        return found

    def against_redundancy(self, state, wanted):
        is_short = self.is_short(wanted)
        problems = {alert["problem"] for alert in state["alerts"]}
        if is_short and not problems & {"replicas-missing", "no-replica", "cluster-down", *DOWN}:
            return ["the service has no alert for a missing replica"]
        has_lone_master = not all(map(self.deployment.replicas_of, self.deployment.running("master")))
        if not is_short and not has_lone_master and "replicas-missing" in problems:
            return ["the service misses a replica, although all are there"]
        return []

    def current_problems(self, state):
        """The problems that the deployment's history does not explain."""
        past = {(name, "warning") for name in NEEDS_HISTORY}
        if self.deployment.may_have_lost_data:
            past |= {(name, severity) for name in LOSSES for severity in ("warning", "critical")}
        has_dead_member = not all(member.runs for member in self.deployment.members)
        if has_dead_member and not self.deployment.running("replica"):
            past.add(("no-election", "warning"))  # only history shows the shard of a dead node
        followers = {alert["addr"] for alert in state["alerts"] if alert["problem"] == "follows-stranger"}
        overwritten = self.deployment.overwritten
        if overwritten and overwritten.runs and followers == {overwritten.address}:
            past.add(("follows-stranger", "critical"))
        return alerts_of(state)["problems"] - past

    def problems_of_layout(self):
        """The warnings that can be true without a fault."""
        deployment = self.deployment
        if not deployment.is_monitored:
            return {"watches-nobody", "tilt"}
        if type(deployment) is Cluster and len(deployment.running("master")) < 3:
            return OUTLASTS_FAULTS | {"no-election"}
        return OUTLASTS_FAULTS

    def maybe_replaced(self):
        """The data nodes that failed before another joined. against_redundancy still requires an alert for too few."""
        addresses = [member.address for member in self.deployment.members if not member.is_sentinel]
        last_join = max(self.joined[address] for address in addresses)
        return {address for address in addresses if self.last_ran[address] < last_join}

    def dead_servers(self, wanted):
        """Returns the addresses that must have an alert, and further ones that may."""
        deployment = self.deployment
        dead = {member.address for member in deployment.members
                if not (member.runs or deployment.is_lost_master(member) or self.is_surplus(member, wanted))}
        replaced = dead & self.maybe_replaced()
        if deployment.lists_dead_members:
            listed = deployment.listed()
            unlisted = {member.address for member in deployment.may_stay()} - listed
            return (dead - replaced) & listed, unlisted | (replaced & listed)
        # Nothing tells a removed standalone replica from a dead one, unless it has been replaced.
        may_be_needed = not wanted or self.is_short(wanted)
        removed = {member.address for member in deployment.retired if may_be_needed or member in deployment.targets}
        return dead - replaced, removed | replaced

    def against_servers(self, who, state, wanted, is_new=False):
        deployment = self.deployment
        alerted = alerts_of(state)["alerts for dead servers"]
        required, optional = self.dead_servers(wanted)
        if not deployment.is_original:  # the number of replicas may have been learned while one was down
            optional |= {member.address for member in deployment.members if self.is_surplus(member, wanted)}
        if is_new:
            optional |= unplaced_targets(state, deployment)
        if is_new and needs_history(deployment):
            required &= alerted
        found = compare(who, {"alerts for dead servers": alerted - optional}, {"alerts for dead servers": required})
        if not deployment.faulty():
            possible = self.problems_of_layout()
            found += [f"{who} reports {name} without a fault" for name, severity in self.current_problems(state)
                      if name not in possible or severity != "warning"]
        if state["health"] == "ok" and any(member.address in deployment.listed() for member in deployment.faulty()):
            found.append(f"{who} reports OK despite a fault")
        if not deployment.may_have_lost_data:
            found += [f"{who} claims a loss: {group['loss']['message']}" for group in state["masters"] + state["shards"]
                      if group["loss"] and group["loss"]["verdict"] == "lost"]
        gone = {member.address for member in deployment.retired if member not in deployment.may_stay()}
        if is_new and not deployment.is_writable():  # nobody leaves without a working master
            gone -= unplaced_targets(state, deployment)
        return found + [f"{who} advises for a retired server: {step['text']}" for step in state["plan"]["steps"]
                        if step["kind"] == "start" and gone.intersection(step["servers"])]

    def miscount(self, state):
        count = collections.Counter(failover["new_master"] for failover in state["failovers"]
                                    if failover["new_master"] and not failover["aborted"])
        count.subtract(self.deployment.promotions())
        return collections.Counter({address: excess for address, excess in count.items() if excess})

    def against_logs(self, state):
        found = []
        if self.miscount(state) != self.miscounted:
            found.append(f"failovers listed minus logged: {dict(self.miscount(state))}, before {dict(self.miscounted)}")
        if state["writes"]["ok"]:
            found += [f"failover {failover['id']} is not over" for failover in state["failovers"]
                      if not failover["over"]]
        return found

    def against_fresh(self, state, fresh):
        old, new = self.current_problems(state), self.current_problems(fresh)
        # An old master that only the service remembers is the missing replica, and has its own alert.
        old_masters = {member.address for member in self.deployment.may_stay() if member.failed_as_master}
        if alerts_of(state)["alerts for dead servers"] & (old_masters - self.deployment.listed()):
            old |= new & {("no-replica", "warning")}
        return compare("the service against a new redoubt", {"problems": old}, {"problems": new})

    def differences(self, state, fresh, wanted_rows):
        wanted = self.wanted(wanted_rows)
        found = (self.against_servers("the service", state, wanted) + self.against_former_size(state, wanted)
                 + self.against_redundancy(state, wanted) + self.against_logs(state)
                 + self.against_servers("a new redoubt", fresh, {}, is_new=True))
        if not self.deployment.running("master") and state["writes"]["ok"] is None:
            found.append("the service still does not know that writes fail")
        if not needs_history(self.deployment):
            found += self.against_fresh(state, fresh)
        return found
