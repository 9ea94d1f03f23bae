"""One checkpoint of a life cycle: waits until the servers have settled, and times redoubt's agreement with them."""
import json
import time
from pathlib import Path

from lifecycle_alerts import alerts_of
from lifecycle_facts import compare, disagreements, facts_at_servers, facts_of

SAMPLE_S = 1
SETTLE_S = 120
FLUSH_S = 2  # until the recording has reached the disk


class Checkpoint:
    def __init__(self, options, deployment, redoubt, alert_judge):
        self.options, self.deployment, self.redoubt, self.alert_judge = options, deployment, redoubt, alert_judge
        self.state = self.fresh = None  # the last snapshots of the service and of a new redoubt
        self.settled_at = self.agreed_after = None

    def elapsed(self):
        return time.monotonic() - self.settled_at

    def watch(self, truth):
        """Returns the disagreements at the limit, or None if the servers' facts change, which restarts the clock."""
        self.settled_at, self.agreed_after, is_fresh_right = time.monotonic(), None, False
        while True:
            sampled_after, self.state = self.elapsed(), self.redoubt.served()
            is_last = sampled_after + SAMPLE_S > self.options.limit
            found = disagreements("the service", self.state, self.deployment, truth)
            if not is_fresh_right and (is_last or not found):
                found += self.check_fresh(truth)
                is_fresh_right = not found
            if facts_at_servers(self.deployment) != truth:
                return None
            if found:
                self.agreed_after = None
            elif self.agreed_after is None:
                self.agreed_after = sampled_after
            if is_last or (not found and sampled_after >= self.options.watch):
                return found
            time.sleep(max(0, sampled_after + SAMPLE_S - self.elapsed()))

    def check_fresh(self, truth):
        self.fresh = self.redoubt.fresh()
        return disagreements("a new redoubt", self.fresh, self.deployment, truth, is_new=True)

    def check_facts(self):
        deadline, found = time.monotonic() + SETTLE_S, None
        while found is None:
            if time.monotonic() > deadline:
                raise TimeoutError("the servers settle")
            time.sleep(SAMPLE_S / 2)
            self.deployment.settle()
            if truth := facts_at_servers(self.deployment):
                found = self.watch(truth)
        if not found and self.agreed_after > self.options.limit:
            return [f"agreement was first seen after {self.agreed_after:.1f} s"]
        return found

    def check_alerts(self):
        while True:
            found = self.alert_judge.differences(self.state, self.fresh, self.redoubt.wanted_replicas())
            if not found or self.elapsed() > self.options.alert_limit:
                return found
            time.sleep(3)
            self.fresh, self.state = self.redoubt.fresh(), self.redoubt.served()

    def check_replay(self):
        time.sleep(FLUSH_S)
        replayed = self.redoubt.replayed(self.state["time"])
        return compare("the replay", facts_of(replayed) | alerts_of(replayed),
                       facts_of(self.state) | alerts_of(self.state))

    def check_neighbour(self):
        """Nothing happens to the service's other deployment."""
        neighbour, state = self.redoubt.neighbour, self.state["neighbour"]
        if not neighbour:
            return []
        if not state:
            return ["the service has lost the neighbour"]
        truth = facts_at_servers(neighbour)
        if not truth:
            raise TimeoutError("the neighbour stays settled")
        found = compare("the neighbour", facts_of({**state, "others": []}), truth)
        found += [f"the neighbour has failover {failover['id']}" for failover in state["failovers"]]
        return found + [f"the neighbour reports {alert['problem']}" for alert in state["alerts"]
                        if alert["problem"] != "tilt"]

    def run(self):
        """Returns the disagreements."""
        found = self.check_facts()
        self.alert_judge.note_members()
        found = found or self.check_alerts()
        self.alert_judge.miscounted = self.alert_judge.miscount(self.state)
        return found + self.check_neighbour() + self.check_replay()

    def keep_evidence(self, number):
        """Saves both snapshots and the new redoubt's recording, and returns lines that describe them."""
        Path(f"{number}.json").write_text(json.dumps({"service": self.state, "new": self.fresh}, indent=1))
        Path("new.rec").rename(f"{number}-new.rec")
        return [f"the service: {self.state['headline']}", f"a new redoubt: {self.fresh['headline']}",
                f"redoubt --replay {Path('run.rec').resolve()} --at {self.state['time']}"]
