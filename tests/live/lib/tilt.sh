# shellcheck shell=bash
# After a stall of 2 s, a Sentinel enters TILT and does not act for 30 s. A busy machine causes such stalls, so the tests
# raise that limit. SENTINEL DEBUG does so from Redis 7.0 on, and a restart undoes it.

# Reaches a Sentinel whatever its address, network namespace and TLS settings. It is in the Sentinel's directory.
TILT_SOCKET=tilt.sock
NEVER_TILT_MS=600000

# set_tilt_trigger NAME MILLISECONDS. A test may run an older Sentinel beside the others, which lacks the command.
set_tilt_trigger() (
	cd "$WORK/$1" || exit
	password=$(sed -n 's/"//g; s/^requirepass //p' node.conf | tail -n 1)
	# redis-cli 6.2 stops if it may not log in with an empty password.
	unset REDISCLI_AUTH
	reply=$(env ${password:+"REDISCLI_AUTH=$password"} timeout 10 "$REDIS_CLI" -s "$TILT_SOCKET" sentinel debug tilt-trigger "$2")
	[[ $reply == OK || $reply == *[Uu]nknown*subcommand* ]]
)

# sentinel_never_tilts NAME: launch_node calls it.
sentinel_never_tilts() {
	wait_for 60 "Sentinel $1 answers" set_tilt_trigger "$1" "$NEVER_TILT_MS" ||
		bail "Sentinel $1 starts" "$(last_words "$WORK/$1")"
}

# sentinels_may_tilt NAME...: restores the default, for a test of TILT.
sentinels_may_tilt() {
	local name
	for name; do set_tilt_trigger "$name" 2000 2>/dev/null || bail "Sentinel $name may enter TILT"; done
}

# demo_never_tilts: the same for the running Sentinels of the demo in REDOUBT_DEMO, which redoubt starts itself.
demo_never_tilts() {
	local port role state
	while read -r port role _ state; do
		[ "$role $state" = "sentinel running" ] || continue
		"$SRC/scripts/demo-break" cli "$port" sentinel debug tilt-trigger "$NEVER_TILT_MS" >/dev/null 2>&1 </dev/null
	done <"$REDOUBT_DEMO/nodes.txt"
}
