#!/usr/bin/env -S python3 -B
"""Switchovers on busy servers that others operate too. A seed draws each run.

A seed draws the servers' state (states.py), the passwords, the network, and a second operator or a fault. Seeds 1 to
60 have every state for every kind. seeded_rules.py adds rules for the rewritten files, the reported pause, the keys
of an open slot, two writable masters, the operator who must yield, and the decision to wait or refuse. Use at most
two jobs per idle core, because the reported pause must be within 0.3 s of the measured one.

Two races can fail a run. An operator whose first connection is closed by the other's switchover gets status 3 instead
of a refusal. And the lab expects a wait or refusal for a busy replica even if redoubt promotes the other one.
"""
import collections
import random

import runner
import states
from seeded_trial import ACCOUNTS
from steps import STEPS

RUN_TIMEOUT = 480
ROUND_TRIPS = (0, 2, 30, 80, 150)


def draw(seed):
    """Kinds take turns, and states are dealt from a shuffled deck, so that seeds 1 to 60 have every pair."""
    turn, kind = (seed - 1) // 3, runner.KINDS[(seed - 1) % 3]
    deck = [state for state in states.STATES if states.is_possible(state, kind, "acl")] + ["idle"] * 6 + ["lag"]
    random.Random(f"{kind} {turn // len(deck)}").shuffle(deck)
    state, pick = deck[turn % len(deck)], random.Random(seed).choice
    layouts = ("acl", "one", "separate" if kind == "sentinel" else "acl", "none")
    spec = {"seed": seed, "kind": kind, "state": state, "rtt": pick(ROUND_TRIPS), "fault": "none", "step": None,
            "passwords": pick([layout for layout in layouts if states.is_possible(state, kind, layout)]),
            # The closing message of TLS hides that a forked child keeps a connection open. A TLS cluster gives
            # no usable redirections to the lab's Unix sockets.
            "tls": pick((True, False, False)) and state not in ("save-master", "migrating", "importing"),
            "chooses": pick((True, False)) or state.endswith(("-candidate", "-other")),
            # A switchover waits up to 10 s for a Sentinel's poll in any case.
            "busy": pick((5, 6, 7)) + (7 if kind == "sentinel" and state != "pause-then-save" else 0),
            "delay": pick((0, pick(range(50)), pick(range(301)))), "other_candidate": pick((True, True, False))}
    spec["second_rtt"] = pick((spec["rtt"], pick(ROUND_TRIPS)))
    # Another tool would cause the very harm that redoubt must avoid in the other states.
    spec["second"] = pick([*ACCOUNTS, "other-host", None, None, None] + ["tool" if state == "idle" else None] * 4)
    if state == "lag":  # widens the race between two operators
        spec["second"] = pick(("other-account", "other-host"))
    if spec["second"] == "tool":
        spec["step"] = pick((None, "paused"))
    elif not spec["second"] and state not in states.MUST_REFUSE + states.MUST_REPORT and "pause" not in state and pick(
            (True, False, False)):
        spec.update(fault=pick(("cut-2", "sigkill")), rtt=80,
                    step=pick([step for step in STEPS[kind] if step not in ("priority", "timeout")]))
    return spec


def describe(spec):
    words = [spec["kind"], spec["state"], f"passwords {spec['passwords']}", f"{spec['rtt']} ms" + " TLS" * spec["tls"]]
    if spec["second"]:
        words.append(f"{spec['second']} {spec['delay']} ms after {spec['step'] or 'start'}")
    if spec["fault"] != "none":
        words.append(f"{spec['fault']} at {spec['step']}")
    return ", ".join(words)


def seeds(text):
    first, _, last = text.partition("-")
    return range(int(first), int(last or first) + 1)


def report(labs, name, spec, result):
    """Prints the verdict, and returns the labels under which the summary counts the run."""
    if "error" in result:
        labs.report(name, f"{describe(spec)}: the lab failed", [result["error"]])
        return ["lab errors"]
    violations = [f"rule {number}: {text}" for number, text in result["violations"]]
    operators = [{**result["winner"], "line": result["closing_line"]}, *result["losers"]]
    omitted = result["reported"] is None
    summary = (f"{describe(spec)}: status {' and '.join(str(each['status']) for each in operators)}, "
               f"failovers {result['failovers']}, pause {'omitted' if omitted else result['reported']}, "
               f"measured {result['measured'][0]:.1f} to {result['measured'][-1]:.1f} s ({result['seconds']:.0f} s)")
    labs.report(name, summary, violations, [f"{each['identity']}: {each['line']}" for each in operators if violations])
    labels = {f"status {result['status']}": True, "status 0 without a pause figure": omitted and result["status"] == 0,
              "faults that missed their step": result["fault"] != spec["fault"],
              "needed a repair": result["needed_repair"], "unknown outcomes": result["unknown"],
              **{f"broke rule {number:2}": True for number, _ in result["violations"]}}
    return [label for label, applies in labels.items() if applies]


def main():
    parser = runner.option_parser(__doc__, jobs=4)
    parser.set_defaults(acl="rewrite")
    parser.add_argument("--list", action="store_true", help="print what the seeds draw, and run nothing")
    parser.add_argument("seeds", nargs="*", type=seeds, default=[seeds("1-60")], metavar="SEED[-SEED]",
                        help="default 1-60")
    options = parser.parse_args()
    drawn = [draw(seed) for group in options.seeds for seed in group]
    specs = {f"seed-{spec['seed']}": spec for spec in drawn if spec["kind"] in options.kinds}
    if not specs:
        parser.error("no seed is selected")
    if options.list:
        print("\n".join(f"{name}: {describe(spec)}" for name, spec in specs.items()))
        return
    labs, counts = runner.Runner(options), collections.Counter()
    for name, result in labs.run("seeded_trial", specs, RUN_TIMEOUT):
        counts.update(report(labs, name, specs[name], result))
    runner.print_table([("runs", len(specs)), *sorted(counts.items())])
    labs.finish()


if __name__ == "__main__":
    main()
