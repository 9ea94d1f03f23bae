#!/bin/bash
# A switchover under Sentinels to a chosen replica loses no acknowledged write, and leaves no setting changed.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=lib/transcript.sh
. "$SRC/tests/live/lib/transcript.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
build_tool judge
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

switch_over() {
	redoubt --switchover mymaster --to "127.0.0.1:$CHOSEN" --format json "$@" "127.0.0.1:${S[0]}" >"$WORK/steps" </dev/null
}

outcome() {
	jq -r 'select(.event == "end") | "\(.outcome) \(.status)"' "$WORK/steps"
}

# The wait is that of the writers if they have reconnected in time, and otherwise the length of the pause.
steps() {
	steps_text "$WORK/steps" | sed -E 's/writes were paused for/writes waited/; s/; [0-9]+ clients? ha(s|ve) not reconnected.*//'
}

# The promotion closes redoubt's connection to the new master. If reconnecting takes longer than the Sentinels' announcement,
# redoubt parks the old master first. That server's log tells which of the two happened.
was_parked() {
	grep -q 'REPLICAOF 127.0.0.1:0 enabled' "$WORK/$1/node.log"
}

settings() {
	local port
	for port in "${DATA[@]}"; do
		cli "$port" config get 'min-replicas-*' | paste - - | sort
		cli "$port" config get replica-priority
	done
	for port in "${S[@]}"; do sentinel_field "$port" failover-timeout; done
}

start_set
choose
old=$(master_port) syncs=$(full_syncs) before=$(settings)

name_role REPLICA "${DATA[@]}"
name_role MASTER "$old"
name_role CHOSEN "$CHOSEN"
name_role SENTINEL "${S[@]}"
# The fence needs Redis 6.2.7.
variant=
[[ $(info_field "$old" server redis_version) != 6.2.[0-6] ]] || variant=-unfenced
await_transcript "sentinel-dialog$variant" prompt_text "$REDOUBT" --pass-file "$PASS_FILE" --no-history \
	--sentinel-pass-file "$SENTINEL_PASS_FILE" --switchover mymaster --to "127.0.0.1:$CHOSEN" "127.0.0.1:${S[0]}"

switch_over --no-history
equal "without --yes nothing is sent" "unconfirmed 4 $old" "$(outcome) $(master_port)"

if server_has 700; then
	cli "$old" acl setuser default '-client|pause' >/dev/null
	redoubt --switchover mymaster --format json --no-history --yes "127.0.0.1:${S[0]}" >"$WORK/steps" </dev/null
	equal "--yes does not fall back to a mode that can lose writes" "refused $old" "$(outcome | cut -d' ' -f1) $(master_port)"
	check "and names the option that would" grep -q "needs --may-lose-writes" "$WORK/steps"
	cli "$old" acl setuser default +@all >/dev/null
fi

# A ping between the promotion and the demotion would force a full resync, whatever redoubt does.
cli "$old" config set repl-ping-replica-period 3600 >/dev/null
count count
unhurried "$WORK/steps" switch_over --yes
equal "the switchover is verified" "0 verified 0" "$? $(outcome)"
! was_parked "$old" || variant+=-parked
expect_transcript "sentinel-steps$variant" steps
count_over
check "four writers lost no acknowledged write" nothing_lost
for port in "${S[@]}"; do equal "a Sentinel names the chosen replica" "127.0.0.1:$CHOSEN" "$(sentinel_master "$port")"; done
equal "the old master replicates from it" "slave $CHOSEN" \
	"$(info_field "$old" replication role) $(info_field "$old" replication master_port)"
for port in "${DATA[@]}"; do
	[ "$port" = "$CHOSEN" ] || check "a replica's file names the new master" file_names_master "$WORK/$port/node.conf" 127.0.0.1 "$CHOSEN"
done
equal "all settings are restored" "$before" "$(settings)"
check "in the files too" priorities_are_back
wait_check 60 "both replicas are linked" settled
equal "without a full resync" "$syncs" "$(full_syncs)"
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
finish
