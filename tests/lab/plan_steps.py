"""Carries out the steps of a dashboard's recovery plan. It reads only their structured fields, never their text.

`site` does what redoubt cannot. Its methods take an address, and return whether they succeeded:
send(address, argv), keep_files(address, line), start(address, options), stop(address), back_up(address, held),
reconnect(address, held) and fix(address, problem).
`held` are the servers that must not start, restart or reconnect yet.
site.truth(address) lists the answers that are true of a server, the strongest first.
site.has_restarted_unseen(address) is true if the server has started while its host was cut off.
"""
import time
from collections import defaultdict

REACTION_S = 1  # a step must stand this long before the operator acts
EFFECT_S = 8  # the operator waits this long for a finished step to disappear
RETRY_S = 3
TRIES = 4


def identity(step):
    return step["kind"], tuple(step["servers"]), step["target"], step["kind"] == "fix" and step["problem"]


def continues(new, old):
    """With a flapping link, servers enter and leave a step."""
    return new == old or (new[0] == old[0] == "reconnect" and not set(new[1]).isdisjoint(old[1]))


class Operator:
    def __init__(self, dashboard, site, uses_dialogs):
        self.dashboard, self.site, self.uses_dialogs = dashboard, site, uses_dialogs
        self.plan = {"steps": [], "do_not": []}
        self.on_saved = lambda: None  # called between a save and its answer
        self.seen_at, self.failed_at, self.done_at = {}, {}, defaultdict(list)

    def read(self):
        """Reads the plan again. Returns its ready steps, except for waiting."""
        self.plan = self.dashboard.plan()
        ready = [step for step in self.plan["steps"] if step["ready"] and step["kind"] != "wait"]
        self.seen_at = {key: min((at for old, at in self.seen_at.items() if continues(key, old)),
                                 default=time.monotonic()) for key in map(identity, ready)}
        return ready

    def due_steps(self):
        """Yields the steps to try, in the plan's order. The caller stops at the first one that it has done."""
        for step in self.read():
            key, now = identity(step), time.monotonic()
            done_at = self.done_at[key]
            if now < self.seen_at[key] + REACTION_S or (done_at and now < done_at[-1] + EFFECT_S):
                return
            if len(done_at) < TRIES and now > self.failed_at.get(key, 0) + RETRY_S:
                yield step

    def has_work(self):
        return any(key not in self.failed_at and not self.done_at[key] for key in self.seen_at)

    def do(self, step):
        """Returns whether anything was done."""
        if is_done := self._carry_out(step):
            self.done_at[identity(step)].append(time.monotonic())
            self.seen_at = {}
        else:
            self.failed_at[identity(step)] = time.monotonic()
        return is_done

    def _carry_out(self, step):
        site, servers = self.site, step["servers"]
        kind = "fix" if step["problem"] == "network" else step["kind"]
        if step["action"] and kind != "backup" and (self.uses_dialogs or not step["commands"]):
            return self.dashboard.do_step(step["number"])
        if step["action"] == "bgsave":
            return self._back_up_running(step)
        if kind == "confirm":
            return self._confirm(step)
        if step["kind"] == "reconnect":
            self._stop_restarted()
        is_sent = any([site.send(command["server"], command["argv"]) for command in step["commands"]])
        held = self._held()
        by_hand = {"start": lambda server: self._start(step, server),
                   "stop": site.stop,
                   "backup": lambda server: site.back_up(server, held),
                   "reconnect": lambda server: site.reconnect(server, held),
                   "fix": lambda server: site.fix(server, step["problem"])}.get(kind, lambda _: is_sent)
        done = [server for server in servers if by_hand(server)]
        if kind == "backup" and done:
            return self._answer(step, done, "saved")
        if kind == "stop":
            return self._answer_truthfully(step) or bool(done) or is_sent
        return bool(done) or is_sent or self._answer_truthfully(step)

    def _start(self, step, server):
        lines = [kept["shell"] for kept in step["keep_files"] if kept["server"] == server]
        are_kept = all(self.site.keep_files(server, line) for line in lines)
        return are_kept and self.site.start(server, step["start_options"])

    def _confirm(self, step):
        """All servers are one deployment. Of two masters, the operator keeps the one that the plan suggests."""
        offered = [choice["answer"] for choice in step["answers"]]
        if "same" in offered:
            return self.dashboard.do_step(step["number"], "same")
        if "saved" in offered:
            saved = [server for server in step["servers"] if self.site.back_up(server, self._held())]
            return bool(saved) and self.dashboard.answer(saved, "saved")
        return self._answer_truthfully(step)

    def _held(self):
        return {server for hold in self.plan["do_not"] if hold["kind"] != "promote" for server in hold["servers"]}

    def _back_up_running(self, step):
        """Only the dialog ends its own write pause. It opens on the first server of the step with that number."""
        server = step["servers"][0]
        commands = [command["argv"] for command in step["commands"] if command["server"] == server]
        is_first = step is next(other for other in self.plan["steps"] if other["number"] == step["number"])
        if is_first and (self.uses_dialogs or commands != [["BGSAVE"]]):
            self.dashboard.do_step(step["number"])
        else:
            for argv in commands:
                self.site.send(server, argv)
        self.on_saved()
        return self.site.back_up(server, self._held()) and self.dashboard.answer([server], "saved")

    def _stop_restarted(self):
        for hold in self.plan["do_not"]:
            for server in hold["servers"]:
                if hold["stop_if_restarted"] and self.site.has_restarted_unseen(server):
                    self.site.stop(server)

    def _answer_truthfully(self, step):
        offered, servers_by_answer = [choice["answer"] for choice in step["answers"]], defaultdict(list)
        for server in step["servers"]:
            if true := [answer for answer in self.site.truth(server) if answer in offered]:
                servers_by_answer[true[0]].append(server)
        return any([self._answer(step, servers, answer) for answer, servers in servers_by_answer.items()])

    def _answer(self, step, servers, answer):
        if self.uses_dialogs and servers == step["servers"] and answer == "off":
            return self.dashboard.do_step(step["number"], answer)
        return self.dashboard.answer(servers, answer)
