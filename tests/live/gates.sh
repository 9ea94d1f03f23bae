#!/bin/bash
# --ok-to-stop, --wait-ready and the hooks of a pod, around restarts in a Sentinel set. The long trials are run by hand:
# gates/mistakes.sh, gates/kills.sh and gates/playbook.sh.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=gates/sets.sh
. "$(dirname "$0")/gates/sets.sh"

HURRIED=1 start_watched 3
M=${DATA[0]} A=${DATA[1]} B=${DATA[2]}
cli "$M" eval 'for i = 1, 200 do redis.call("set", "key" .. i, i) end' 0 >/dev/null

# has_reason KIND [ADDRESS]: a regex for that reason in the JSON of --ok-to-stop.
has_reason() {
	echo "\"kind\":\"$1\",\"verdict\":\"[a-z-]+\"${2:+[^\}]*\"$2\"}"
}

expect "a replica may stop" 0 "^yes: $(at "$A") \(replica" --ok-to-stop "$(at "$A")"
expect "the master may not" 2 '"kind":"master","verdict":"no"' --ok-to-stop "$(at "$M")" --format json
expect "a host stands for its replica and its Sentinel" 1 "$(has_reason bare-majority)" --ok-to-stop 127.0.0.2 --format json
expect "two Sentinels may not stop together" 2 "$(has_reason no-majority)" --format json --ok-to-stop "$(at "${S[0]}"),$(at "${S[1]}")"
expect "an address that nobody lists is unknown" 3 "$(has_reason unasked)" --format json --ok-to-stop 127.0.0.1:1
screen_redoubt 120x10 --ok-to-stop 127.0.0.1:1 --within 120 "${TARGETS[@]}"
check "a person is told what it waits for" wait_screen "waiting.*127.0.0.1:1 "
screen_stop
free_ports 1
expect "so is a host, while another deployment cannot be asked" 3 "$(has_reason unasked)" --format json \
	--ok-to-stop 127.0.0.2 "127.0.0.1:${PORTS[0]}"
expect "a version must be one" 64 "--to" --wait-ready 127.0.0.2 --to new

since=$(utc_now)
expect "the old process is not ready" 2 '"waits_for":"restart".*"outcome":"late"' --format json \
	--wait-ready 127.0.0.2 --since "$since" --within 1
stop "$A"
stop "${S[1]}"
expect "the next replica has to wait" 2 "$(has_reason not-ready "$(at "$A")")" --format json --ok-to-stop "$(at "$B")"
expect "so has the next Sentinel" 2 "$(has_reason no-majority)" --format json --ok-to-stop "$(at "${S[2]}")"
cli "$M" set missed 1 >/dev/null
start "$A" --key-load-delay 5000
start "${S[1]}"
check "the host becomes ready" answers 0 '"outcome":"ready"' --wait-ready 127.0.0.2 --since "$since" --within 120 --format json
sentinels_hurry "${S[1]}"
equal "then its replica has what it missed" 1 "$(cli "$A" get missed)"
expect "another version than wanted is not waited for" 2 '"waits_for":"version".*"outcome":"stuck"' --format json \
	--wait-ready "$(at "$A")" --since "$since" --to 99

mkdir "$WORK/bin"
ln -s "$REDOUBT" "$WORK/bin/redoubt"
hook() {
	env PATH="$WORK/bin:$PATH" REDIS_ADDRESS="$(at "$M")" TARGETS="${TARGETS[*]}" "$SRC/contrib/kubernetes/roll-hook" "$1"
}
wait_check 120 "the stop hook of the master's pod succeeds" hook stop
equal "it has moved the master" slave "$(role_of "$M")"
stop "$M"
start "$M"
wait_check 120 "the startup probe succeeds" hook ready
check "then the server follows" is_linked "$M"
finish
