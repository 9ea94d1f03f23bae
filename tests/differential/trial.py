"""One seed: a failover, lost writes, a give-back in one of several modes, and the verdict."""
import collections
import random
import shutil
import subprocess
import time
import traceback

import snapshot
import workload
from connection import CLIENT_NAME, ServerError
from generator import SHORT_TTL_MS, Generator
from history import History
from oracle import Failure, Oracle, check_status, differing
from processes import Sandbox, SetupError
from redoubt import Redoubt
from topologies import TOPOLOGIES

MODES = ("quiet", "writes-before", "writes-during", "sigkill", "file",
         "quiet", "keyless", "sigterm", "client-kill", "quiet")
INTERRUPTIONS = ("sigkill", "sigterm", "client-kill")
EXIT_REFUSED = 5
MORE_THAN_EXPIRY_BYTES = 50000

UNLISTED_S = 8  # by then redoubt drops a node that no other lists, unless that node is losing writes


class Scenario:
    """What a seed does. Its last digit chooses the mode."""

    def __init__(self, seed):
        def sometimes(share):
            return source.random() < share

        source = random.Random(f"scenario {seed}")
        self.mode = MODES[seed % len(MODES)]
        self.wide, self.evictions, self.base_expiry = sometimes(0.2), sometimes(0.4), sometimes(0.3)
        self.after_expiry = sometimes(0.5)
        self.writes_before = self.mode == "writes-before" or (self.mode != "quiet" and sometimes(0.35))
        self.overflow = self.writes_before and sometimes(0.6)
        self.bulk = self.mode in INTERRUPTIONS + ("writes-during",)
        self.keyless = 2 if self.mode == "keyless" else int(self.mode == "file" and sometimes(0.3))
        self.lazy_expiry = sometimes(0.6 if self.base_expiry else 0.3)  # as in a large database
        self.dry_run = sometimes(0.7)  # not always, because its reads make a server notice expired keys
        self.plain_yes = sometimes(0.5)  # first a script without --anyway
        self.is_quiet = not self.writes_before and self.mode != "writes-during"

    def __str__(self):
        return " ".join([self.mode] + [name for name, value in vars(self).items()
                                       if value and name not in ("mode", "bulk", "is_quiet", self.mode)])


class Result:
    def __init__(self, seed, topology):
        self.seed, self.topology, self.scenario = seed, topology, Scenario(seed)
        self.failures, self.notes, self.stream = [], [], []
        self.outcomes, self.effective = collections.Counter(), collections.Counter()
        self.expired_left = 0  # left keys that the new master itself has expired
        self.was_interrupted = False


class Trial:
    def __init__(self, options, result, sandbox):
        self.options, self.result, self.sandbox, self.scenario = options, result, sandbox, result.scenario
        self.random, self.failures = random.Random(f"trial {result.seed}"), result.failures
        self.pair = TOPOLOGIES[result.topology](sandbox, options.server)
        labels = ("first", "second") if self.scenario.mode == "sigkill" else ("first",)
        self.redoubts = [Redoubt(sandbox, options.redoubt, self.pair, label, options.legacy) for label in labels]

    def generator(self, connection, label):
        return Generator(random.Random(f"{label} {self.result.seed}"), connection, self.pair.databases,
                         self.scenario.wide, self.scenario.wide and self.pair.is_cluster)

    def run(self):
        self.lose_writes()
        if self.scenario.after_expiry:
            self.wait_for_short_ttls()
        if self.scenario.plain_yes and not self.options.legacy:
            self.run_without_anyway()
        worker = self.sandbox.connect(self.pair.new_port)
        worker.send(["BLPOP", *workload.QUEUES, 0])
        prediction = self.dry_run() if self.scenario.dry_run and not self.options.legacy else None
        racer = workload.NewMasterClient(self.pair.new, self.random, sorted(self.oracle.lost - self.oracle.protected))
        run = self.give_back(racer)
        if self.scenario.mode not in ("file", "writes-during"):
            self.redoubts[-1].apply().finish()  # asking again must do no harm
        self.wait_for_short_ttls()
        if worker.has_reply():
            self.failures.append(Failure("a worker received a finished job", (0, worker.read()[0])))
        self.judge(run, racer, prediction)

    def lose_writes(self):
        pair, generator = self.pair, self.generator(self.pair.old, "old")
        for server in (pair.old, pair.new):
            server.call("DEBUG", "SET-ACTIVE-EXPIRE", int(not self.scenario.lazy_expiry))
        pair.old.pipeline(generator.base_data())
        for redoubt in self.redoubts:
            redoubt.wait_until_watching()
        self.expiring = workload.expire_soon(generator) if self.scenario.base_expiry else set()
        pair.wait_for_replica()
        base = snapshot.take(pair.old)
        pair.fail_over()
        self.lost = workload.LostWrites(generator, self.scenario, pair.is_cluster)
        self.lost.send()
        self.result.effective = self.lost.effective
        client = workload.NewMasterClient(pair.new, self.random, [key[:2] for key in generator.all_keys()])
        if self.scenario.writes_before:
            self.write_to_new_master(client)
        self.short_ttls_end = time.monotonic() + SHORT_TTL_MS / 1000 + 0.1
        old = snapshot.take(pair.old)
        if pair.is_cluster and self.result.seed % 10 == 0:
            time.sleep(UNLISTED_S)
        for redoubt in self.redoubts:
            redoubt.wait_for_state("growing")
        self.history = History(self.sandbox, pair)
        pair.demote()
        for redoubt in self.redoubts:
            redoubt.wait_for_state("complete")
        self.oracle = Oracle(base, old, snapshot.take(pair.new), client.wrote)
        self.oracle.tolerate(self.history.replay(self.options.server))

    def write_to_new_master(self, client):
        generator = self.generator(self.pair.new, "new")
        self.pair.new.call("SCRIPT", "LOAD", snapshot.DESCRIBE)
        for _ in range(20):
            client.change_one()
            self.pair.new.pipeline(generator.step())
        if self.scenario.overflow:
            client.overflow_backlog()

    def run_without_anyway(self):
        run = self.redoubts[0].give_back("--yes").finish()
        self.expect_no_change("a script without --anyway changes a key")
        if run.status != EXIT_REFUSED:
            self.failures.append(Failure("a script without --anyway is not refused", detail=f"status {run.status}"))

    def wait_for_short_ttls(self):
        time.sleep(max(0, self.short_ttls_end - time.monotonic()))

    def expect_no_change(self, rule):
        actual = snapshot.take(self.pair.new)
        self.failures += [self.oracle.failure(rule, key, actual) for key in differing(actual, self.oracle.untouched)]

    def dry_run(self):
        run = self.redoubts[0].give_back("--dry-run").finish()
        self.expect_no_change("the dry run changes a key")
        self.failures += self.oracle.check_dry_run(run.listing)
        return run

    def give_back(self, racer):
        if self.scenario.mode == "file" and not self.options.legacy:
            return self.save_and_load()
        if self.scenario.mode in INTERRUPTIONS:
            return self.interrupt_and_resume()
        trigger = self.sandbox.connect(self.pair.new_port)
        trigger.send(["XREAD", "BLOCK", 0, "STREAMS", workload.TRIGGER, 0])
        run = self.redoubts[0].apply()
        while self.scenario.mode == "writes-during" and run.is_running() and racer.untried and len(racer.wrote) < 150:
            racer.change_one()
            time.sleep(0.001 if trigger.has_reply() else 0.02)
        return run.finish()

    def save_and_load(self):
        run = self.redoubts[0].give_back("--save", "--yes").finish()
        self.expect_no_change("saving changes a key")
        self.wait_for_short_ttls()
        client = shutil.which("redis-cli") or shutil.which("valkey-cli")
        for path in self.sandbox.directory.glob("redoubt-writes-*.resp"):
            if not path.name.endswith(".review.resp"):
                load = subprocess.run([client, "-h", "127.0.0.1", "-p", str(self.pair.new_port), "--pipe"],
                                      input=path.read_bytes(), capture_output=True, timeout=60)
                if load.returncode:
                    self.failures.append(Failure("the file loads with errors", detail=repr(load.stderr[:500])))
        return run

    def interrupt_and_resume(self):
        """The server itself pauses writes as soon as the trigger key arrives, so the interruption is never late."""
        new, trigger = self.pair.new, self.sandbox.connect(self.pair.new_port)
        trigger.send(["XREAD", "BLOCK", 0, "STREAMS", workload.TRIGGER, 0], ["CLIENT", "PAUSE", 20000, "WRITE"])
        first = self.redoubts[0].apply()
        while first.is_running() and not trigger.has_reply(0.02):
            pass
        if trigger.has_reply():
            time.sleep(self.random.choice((0, 0.05)))
            self.interrupt(first)
            time.sleep(self.random.choice((0, 0.05)))
        offset = new.call("ROLE")[1]
        new.call("CLIENT", "UNPAUSE")
        first.finish()
        trigger.close()
        self.failures += self.oracle.check_states(snapshot.take(new))
        run = self.resume()
        self.result.was_interrupted = new.call("ROLE")[1] - offset > MORE_THAN_EXPIRY_BYTES
        return run

    def interrupt(self, run):
        if self.scenario.mode == "sigkill":
            self.redoubts[0].process.kill()
        elif self.scenario.mode == "sigterm":
            run.process.terminate()
        else:
            self.kill_connections(everything=self.random.random() < 0.5)

    def kill_connections(self, everything):
        """Close the connection that the pause has blocked, or all but the test's own, replicas included."""
        for line in self.pair.new.call("CLIENT", "LIST").splitlines():
            client = dict(field.split("=", 1) for field in line.split())
            if client["name"] != CLIENT_NAME and (everything or "b" in client["flags"] or client["multi"] != "-1"):
                self.pair.new.call("CLIENT", "KILL", "ID", client["id"])

    def resume(self):
        """Ask again, as an operator would, while redoubt is busy or reconnects."""
        redoubt = self.redoubts[-1]
        for _ in range(10):
            run = redoubt.apply().finish()
            if run.status == 0 or run.listing.left:
                return run
            state = redoubt.lost_writes()
            if state.get("state") == "given-back" and not state["left"]:
                run.status = 0  # the interruption came too late, and nothing is kept any more
                return run
            time.sleep(0.3)
        return run

    def judge(self, run, racer, prediction):
        final = snapshot.take(self.pair.new)
        self.failures += [self.oracle.failure("a client's change during the give-back is overwritten", key, final)
                          for key, state in racer.wrote.items() if final.get(key) != state]
        actual = {key: state for key, state in {**final, **racer.found}.items() if state}
        self.failures += self.oracle.check_states(actual)
        if not (self.options.legacy and run.status):
            self.failures += self.oracle.check_listing(actual, run.listing, racer.wrote)
            self.failures += check_status(run.status, run.listing, self.lost.sent_keyless)
        if prediction and self.scenario.mode in ("quiet", "keyless") and not self.scenario.base_expiry:
            if prediction.status != run.status:
                self.failures.append(Failure("the dry run predicts another status", detail=f"{prediction.status}"))
            self.failures += [Failure("the dry run predicts another action", key)
                              for key in prediction.listing.reasons.keys() ^ run.listing.reasons.keys()]
        if self.redoubts[-1].process.poll() is not None:
            self.failures.append(Failure("redoubt has ended", detail=f"status {self.redoubts[-1].process.returncode}"))
        self.result.outcomes = self.oracle.outcomes(actual, run.listing)
        self.result.expired_left = len(self.expiring & self.oracle.lost & differing(actual, self.oracle.old))
        self.result.notes.append(f"status {run.status}")
        if self.oracle.tolerated:
            self.result.notes.append(f"{len(self.oracle.tolerated)} keys as on a replica, which the server gets wrong")
        if self.failures:
            self.result.notes.append("".join(run.text.splitlines()[-1:]))
            self.result.stream = self.history.lost_commands()


def run_seed(options, topology, seed):
    result = Result(seed, topology)
    with Sandbox(options.keep) as sandbox:
        try:
            Trial(options, result, sandbox).run()
        except (SetupError, ServerError, OSError, subprocess.TimeoutExpired):
            result.failures.append(Failure("the seed did not run to its end", detail=traceback.format_exc(limit=4)))
        if options.keep:
            result.notes.append(str(sandbox.directory))
    return result
