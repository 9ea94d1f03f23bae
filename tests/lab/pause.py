#!/usr/bin/env -S python3 -B
"""Measures the write pause of undisturbed switchovers. Fails if a write is lost, or if a client sees anything but
one closed connection. Timings are only printed.

The pause runs from the first waiting write of redis-py or ioredis until its connection is closed or the write is
answered. A third writer uses eight connections in turn, so that first writes arrive in the middle of the pause.
Measure on an idle machine, and with TMPDIR=/dev/shm unless the disk is to be part of the result: Sentinels and
replicas sync their files within the pause.
"""
import statistics

import runner


def main():
    parser = runner.option_parser(__doc__, jobs=4)
    parser.add_argument("--count", type=int, default=5, help="switchovers for each kind and round trip; default 5")
    parser.add_argument("--rtt", type=lambda text: [int(item) for item in text.split(",")], default=[0, 30, 80, 200],
                        metavar="MS,...", help="round trips to the servers; default 0,30,80,200")
    options = parser.parse_args()
    if options.count < 1:
        parser.error("--count must be at least 1")
    specs = {f"{kind}/{rtt}ms": {"kind": kind, "rtt": rtt, "count": options.count}
             for kind in options.kinds for rtt in options.rtt}
    labs = runner.Runner(options)
    rows = {}
    for name, result in labs.run("series", specs, 300 + 120 * options.count):
        if "error" in result:
            labs.report(name, "the lab failed", [result["error"]])
            continue
        pauses, spec = result["pauses"], specs[name]
        details = ["pauses in s: " + " ".join(f"{pause:.2f}" for pause in pauses)]
        details += [f"{count} x {text}" for text, count in sorted(result["seen"].items())]
        labs.report(name, f"{len(pauses)} switchovers, {result['lost']} of {result['acknowledged']} writes lost",
                    result["failures"], details)
        times = (statistics.median(pauses), max(pauses), 0.6 + 6 * spec["rtt"] / 1000, result["predicted"],
                 statistics.median(result["waits"]), max(result["waits"]))
        rows[name] = [spec["kind"], f"{spec['rtt']} ms", *("-" if time is None else f"{time:.2f} s" for time in times),
                      result["lost"], len(result["failures"])]
    runner.print_table([["kind", "round trip", "median", "worst", "bound", "predicted", "with reconnect", "worst",
                         "lost", "failures"],
                        *(rows[name] for name in specs if name in rows)])
    labs.finish()


if __name__ == "__main__":
    main()
