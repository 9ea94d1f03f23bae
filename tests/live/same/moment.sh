# shellcheck shell=bash
# One recorded moment in all outputs, for a live test that sourced lib.sh.

# one_space: tables and sentences alike.
one_space() {
	sed -E 's/^ +//; s/ +$//; s/  +/ /g'
}

replayed() {
	TZ=UTC "$REDOUBT" -c /dev/null --replay "$@"
}

# in_snapshot FILTER: of the deployment in $json.
in_snapshot() {
	jq -r ".deployments[0] | $1" <<<"$json"
}

# The screen names servers on loopback by their port.
without_host() {
	sed -E 's/127\.0\.0\.1:([0-9])/\1/g'
}

# same_moment STATE RECORDING ARGUMENT...: findings, alerts and acknowledgements of its one deployment.
same_moment() {
	local state=$1 json text metrics doctor say
	shift
	json=$(replayed "$@" --once --format json)
	text=$(replayed "$@" --once)
	metrics=$(replayed "$@" --once --format prometheus)
	doctor=$(replayed "$@" --dump 250x60 --keys 8)
	equal "$state: text: its findings" \
		"$(in_snapshot '.findings[] | "\(.severity) \(.subject)\(if .others > 0 then " and \(.others) more" else "" end): \(.message) (\(.id))"')" \
		"$(sed -En 's/^ (doctor|      )     (critical|warning|info)  /\2 /p' <<<"$text" | one_space)"
	equal "$state: Prometheus: its findings" \
		"$(in_snapshot '.name as $name | .findings[] | "redoubt_finding{deployment=\($name | @json),id=\"\(.id)\",severity=\"\(.severity)\"} \(.others + 1)"')" \
		"$(grep '^redoubt_finding' <<<"$metrics")"
	equal "$state: the screen: its findings" \
		"$(in_snapshot '.findings[] | "\(.subject)\(if .others > 0 then " +\(.others)" else "" end) \(.message)"' | without_host)" \
		"$(sed -En '/where .* finding/,/^│ *│$/s/^│[✖◐•](.*)│$/\1/p' <<<"$doctor" | grep -v 'if it fails, ' | one_space | without_host)"
	equal "$state: Prometheus: which servers are up" \
		"$(in_snapshot '.name as $name | .nodes[] | "redis_up{deployment=\($name | @json),instance=\(.addr | @json)} \(if .status == "up" or .status == "loading" then 1 else 0 end)"' | sort)" \
		"$(grep '^redis_up{' <<<"$metrics" | sort)"
	equal "$state: Prometheus: its alerts" \
		"alerts:$(in_snapshot '.name as $name | .alerts[] | "redoubt_alert{deployment=\($name | @json),subject=\(.subject | @json),id=\"\(.id)\",severity=\"\(.severity)\"} \(if .acknowledged then 0 else 1 end)"')" \
		"alerts:$(grep '^redoubt_alert' <<<"$metrics")"
	equal "$state: text: who has acknowledged what" \
		"acks:$(in_snapshot '.alerts[] | select(.acknowledged) | "acknowledged by \(.acknowledged.by) until \(.acknowledged.until[11:16]): \(.subject) \(.id)"')" \
		"acks:$(grep '^ acknowledged by ' <<<"$text" | one_space | without_day)"
	equal "$state: the screen: who has acknowledged the worst" \
		"ack:$(in_snapshot '.alerts[0].acknowledged // empty | "acknowledged by \(.by | split(" ")[0]) until \(.until[11:16])"')" \
		"ack:$(sed -n 2p <<<"$doctor" | without_day | grep -Eo 'acknowledged by .* until [0-9:]+')"
}

# outputs_agree STATE RECORDING: no output contradicts another one, at any moment of it.
outputs_agree() {
	local judge
	judge=$(dirname "$REDOUBT")/tests/unit/output/test_outputs_agree
	if [ -x "$judge" ]; then
		# With the options of a unit test: it has no callbacks that could outlive their frame.
		ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_stack_use_after_return=0 check "$1: no output contradicts another one" "$judge" "$2"
	else
		skip "$1: whether outputs contradict each other: make tests/unit/output/test_outputs_agree builds what tells"
	fi
}

# An acknowledgement that ends after midnight also shows its day.
without_day() {
	sed -E 's/until [0-9]{2}-[0-9]{2} /until /'
}
