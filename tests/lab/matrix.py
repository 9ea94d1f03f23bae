#!/usr/bin/env -S python3 -B
"""Interrupts switchovers with every fault at every step, and judges each run by four rules. See docs/dev/testing.md."""
import runner
from faults import FAULTS
from steps import STEPS

RUN_TIMEOUT = 900
ALL_STEPS = list(dict.fromkeys(step for steps in STEPS.values() for step in steps))


def select_runs():
    parser = runner.option_parser(__doc__, jobs=8)
    parser.add_argument("--faults", type=runner.list_of(FAULTS), default=[name for name in FAULTS if name != "none"],
                        help=",".join(FAULTS) + "; default all but none")
    parser.add_argument("--steps", type=runner.list_of(ALL_STEPS), default=ALL_STEPS, help=",".join(ALL_STEPS))
    parser.add_argument("--rtt", type=int, default=80, metavar="MS", help="round trip to the servers; default 80")
    parser.add_argument("runs", nargs="*", metavar="KIND/FAULT/STEP", help="exactly these runs")
    options = parser.parse_args()
    known = {f"{kind}/{fault}/{step}": {"kind": kind, "fault": fault, "step": step, "rtt": options.rtt}
             for kind in STEPS for fault in FAULTS for step in STEPS[kind]}
    names = options.runs or [name for name, spec in known.items() if spec["kind"] in options.kinds
                             and spec["fault"] in options.faults and spec["step"] in options.steps]
    if not names or set(names) - known.keys():
        parser.error(f"no such run: {', '.join(set(names) - known.keys()) or 'that kind has no such step'}")
    return options, {name: known[name] for name in sorted(names, key=lambda name: -expected_seconds(known[name]))}


def expected_seconds(spec):
    fault = 25 if spec["fault"] == "sigkill-both" else FAULTS[spec["fault"]].seconds
    return fault + (25 if spec["kind"] == "sentinel" else 0)


def report(labs, name, result):
    """Prints the verdict, and returns the run's cell of the summary table."""
    for key, summary, cell in (("error", "the lab failed", "ERROR"), ("missed", "the step was not hit", "MISSED")):
        if key in result:
            labs.report(name, summary, [result[key]])
            return cell
    violations = [f"rule {number}: {text}" for number, text in result["violations"]]
    summary = (f"status {result['status']}, {sum(result['lost'].values())} of {result['acknowledged']} writes lost, "
               f"failovers {result['failovers']}, repair {'needed' if result['needed_repair'] else 'not needed'}, "
               f"longest wait {result['longest_wait']:.1f} s{', outcome unknown' if result['unknown'] else ''} "
               f"({result['seconds']:.0f} s)")
    details = [f"before the repair: {text}" for text in result["needed_repair"] if text not in result["left_behind"]]
    if result["closing_line"] and (violations or result["unknown"]):
        details.append(f"closing line: {result['closing_line']}")
    if result["still_running"]:
        details.append("redoubt or its guard was still running when the repair began")
    labs.report(name, summary, violations, details)
    broken = ",".join(sorted({str(number) for number, _ in result["violations"]}))
    marks = ("R" if result["needed_repair"] else "") + ("?" if result["unknown"] else "")
    return f"{'FAIL ' + broken if broken else 'ok'} {result['longest_wait']:.1f} {marks}"


def print_summary(cells, results):
    for kind, steps in STEPS.items():
        rows = [[fault] + [cells.get(f"{kind}/{fault}/{step}", "-") for step in steps] for fault in FAULTS]
        rows = [row for row in rows if set(row[1:]) != {"-"}]
        if rows:
            runner.print_table([[kind, *steps], *rows])
    print("#\n# Cells: verdict with the broken rules, longest client wait in s, R: repair needed, ?: outcome unknown")
    counts = {label: sum(bool(result.get(key)) for result in results) for label, key in (
        ("broke a rule", "violations"), ("missed their step", "missed"), ("lab errors", "error"),
        ("needed a repair", "needed_repair"), ("unknown outcomes", "unknown"))}
    longest = max(result.get("longest_wait", 0) for result in results)
    print(f"# {len(results)} runs: " + ", ".join(f"{count} {label}" for label, count in counts.items())
          + f"; longest client wait {longest:.1f} s")


def main():
    options, specs = select_runs()
    labs = runner.Runner(options)
    if not labs.common["can_repair"]:
        print("# this redoubt has no --repair: the runs are judged without a repair")
    cells, results = {}, []
    for name, result in labs.run("trial", specs, RUN_TIMEOUT):
        cells[name] = report(labs, name, result)
        results.append(result)
    print_summary(cells, results)
    labs.finish()


if __name__ == "__main__":
    main()
