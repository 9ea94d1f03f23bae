# shellcheck shell=bash
# Results in the Test Anything Protocol. The plan comes last, so the harness notices a test that ended early or printed a
# result from a subshell.

PASSED=0 FAILED=0 SKIPPED=0

# A description is one line, and "#" would start a directive in it.
tap_text() {
	local text=${2//$'\n'/ }
	echo "$1 ${text//#/(no.)}"
}

pass() {
	PASSED=$((PASSED + 1))
	tap_text "ok -" "$1"
}

# fail TEXT [DETAIL...]
fail() {
	FAILED=$((FAILED + 1))
	tap_text "not ok -" "$1"
	shift
	local line
	for line; do
		echo "# ${line//$'\n'/$'\n'# }"
	done
}

# skip TEXT: what cannot be tested here, and why.
skip() {
	SKIPPED=$((SKIPPED + 1))
	tap_text "ok # SKIP" "$1"
}

# adopt_results FILE: prints and counts the results that another process wrote there.
adopt_results() {
	grep -v '^1\.\.[0-9]' "$1"
	PASSED=$((PASSED + $(grep -c '^ok - ' "$1")))
	FAILED=$((FAILED + $(grep -c '^not ok - ' "$1")))
	SKIPPED=$((SKIPPED + $(grep -c '^ok # SKIP' "$1")))
}

# note_retry TEXT: must precede every repeated attempt. A file collects them, since the caller's output may be captured.
note_retry() {
	echo "# retry: ${1//$'\n'/ }" >>"$WORK/retries"
}

# Adds standard input to the log of retries, as evidence of why an attempt failed.
note_retry_cause() {
	sed 's/^/#     /' >>"$WORK/retries"
}

finish() {
	[ ! -e "$WORK/unstaged" ] || adopt_results "$WORK/unstaged"
	! declare -F report_once_comparisons >/dev/null || report_once_comparisons
	! declare -F replay_recordings >/dev/null || replay_recordings
	[ ! -e "$WORK/retries" ] || cat "$WORK/retries"
	echo "1..$((PASSED + FAILED + SKIPPED))"
	echo "# $PASSED passed, $FAILED failed"
	[ "$FAILED" -eq 0 ]
	exit
}

# bail TEXT [DETAIL...]: ends the test, for a step that all later ones need.
bail() {
	fail "$@"
	finish
}

# skip_all TEXT: skips the rest of the test.
skip_all() {
	skip "$1"
	finish
}

# check TEXT COMMAND...: passes if the command succeeds, and no untested wait in it times out.
check() {
	local text=$1 output status
	shift
	# Not as the condition of an `if`, where bash runs no ERR trap.
	output=$(
		trap '[ $? != "${TIMED_OUT:-}" ] || exit 1' ERR
		"$@" 2>&1
	)
	status=$?
	if [ "$status" = 0 ]; then
		pass "$text"
	else
		fail "$text" "failed: $*" "$output"
	fi
}

# equal TEXT EXPECTED ACTUAL. An empty expectation fails: a server that did not answer must not agree with a program that
# printed nothing.
equal() {
	if [ -n "$2" ] && [ "$2" = "$3" ]; then
		pass "$1"
	else
		fail "$1" "expected: $2" "actual:   $3"
	fi
}
