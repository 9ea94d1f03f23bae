"""Prints the results in the format of the live tests."""
import collections

TARGET_SHARE = 0.99
SMALL_SAMPLE, SMALL_SAMPLE_SHARE = 10, 0.9  # with fewer seeds, a single group of left keys can exceed 1 %
KEYS_PER_RULE = 2


def comment(text):
    for line in text.splitlines():
        print(f"# {line[:400]}")


def readable(command):
    words = [word[:50] for word in command]
    return " ".join(word if word.isascii() and word.isprintable() and word else ascii(word) for word in words)


def print_result(result):
    print(f"{'not ok' if result.failures else 'ok'} - {result.topology}, seed {result.seed}: {result.scenario}")
    comment("; ".join([format_counts(result.outcomes)] + result.notes))
    by_rule = collections.defaultdict(dict)
    for failure in result.failures:
        by_rule[failure.rule][failure.key] = failure
    for rule, failures in by_rule.items():
        comment(f"{rule} ({len(failures)})")
        histories = {key: [f"    db {database}: {readable(command)}" for database, command in result.stream
                           if key and key[1] in command] for key in failures}
        for key in sorted(failures, key=lambda key: len(histories[key]))[:KEYS_PER_RULE]:
            if key:
                comment(f"  db {key[0]}, key {ascii(key[1])}")
            comment("\n".join([f"  {line}" for line in failures[key].detail.splitlines()] + histories[key][-25:]))


def format_counts(counts):
    return ", ".join(f"{name} {count}" for name, count in counts.most_common())


def print_share(label, results, excluded=0):
    outcomes = sum((result.outcomes for result in results), collections.Counter())
    total = sum(outcomes.values()) - excluded
    share = outcomes["given back"] / total if total else None
    if total:
        comment(f"{label}: {share:.2%} of {total} keys in {len(results)} seeds ({format_counts(outcomes)})")
    return share


def print_summary(results):
    """Return whether enough keys were given back."""
    interrupted = sum(result.was_interrupted for result in results)
    effective = sum((result.effective for result in results), collections.Counter())
    evictions = effective.pop("(eviction)", 0)
    comment(f"{len(effective)} different commands changed data, {evictions} keys were evicted, "
            f"{interrupted} give-backs were resumed half-way")
    quiet = [result for result in results if result.scenario.is_quiet and not result.scenario.keyless]
    print_share("saved to a file, without client writes", [r for r in quiet if r.scenario.mode == "file"])
    quiet = [result for result in quiet if result.scenario.mode != "file"]
    print_share("no client writes on the new master", quiet)
    print_share("  without the keys that it expired itself", quiet, sum(result.expired_left for result in quiet))
    quiet = [result for result in quiet if not result.scenario.base_expiry]
    share = print_share("  without the seeds in which it did", quiet)
    if share is None:
        return True
    target = TARGET_SHARE if len(quiet) >= SMALL_SAMPLE else SMALL_SAMPLE_SHARE
    print(f"{'ok' if share >= target else 'not ok'} - at least {target:.0%} of the keys are given back")
    return share >= target
