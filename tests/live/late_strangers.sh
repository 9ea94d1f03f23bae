#!/bin/bash
# Remembered members and server logs that may belong to another deployment, and incomplete results.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
export XDG_STATE_HOME=$WORK/state
umask 077
mkdir -p "$XDG_STATE_HOME/redoubt"

quit_screen() {
	screen_keys q
	wait_for 30 "the dashboard ends" screen_ended
}

agree() {
	wait_for 60 "the question about remembered members" screen_has 'Send the password'
	screen_keys Enter
}

# start_remembering SECONDS_AGO PORT...
start_remembering() {
	jq -n --arg key "127.0.0.1:$DEAD [] " --arg id "$REPLID" --argjson seen "$(($(date +%s) - $1))000" \
		'{format: 1, targets: {($key): {seen_ms: $seen, members:
			[$ARGS.positional[] | {addr: "127.0.0.1:\(.)", kind: "replication", id: $id, run_id: ""}]}}}' \
		--args "${@:2}" >"$XDG_STATE_HOME/redoubt/members.json"
	screen_redoubt 120x24 "127.0.0.1:$DEAD"
}

export REMEMBERS=1
free_ports 3
DEAD=${PORTS[0]} MASTER=${PORTS[1]} DETACHED=${PORTS[2]}
start_node "$MASTER"
start_node "$DETACHED" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$DETACHED"
REPLID=$(info_field "$MASTER" replication master_replid)
cli "$DETACHED" replicaof no one >/dev/null

cli "$MASTER" config resetstat >/dev/null
start_remembering 60 "$DETACHED" "$MASTER"
check "the dialog names a remembered member" wait_screen "needed for.* 127.0.0.1:$MASTER" 30
screen_keys Escape
check "after Esc, it is only suggested" wait_screen "type :password to use remembered member" 30
equal "the only login is that of this test" calls=1 "$(info_field "$MASTER" commandstats cmdstat_auth | cut -d, -f1)"
screen_keys :password Enter
agree
check "a detached replica is named, but not used" wait_screen "$DETACHED was promoted or detached.* member 127.0.0.1:$MASTER" 30
quit_screen

signal_child STOP "${NODE_PID[$DETACHED]}"
start_remembering 60 "$DETACHED"
check "a silent member is reported" wait_screen 'no longer the same deployment' 30
signal_child CONT "${NODE_PID[$DETACHED]}"
agree
check "and tried again" wait_screen "member 127.0.0.1:$DETACHED .promoted or detached" 60
quit_screen

unset REMEMBERS
cat >"$WORK/two.log" <<END
500:X 30 Sep 2025 15:00:00.000 # +switch-master m 127.0.0.1 $DEAD 127.0.0.1 $MASTER
600:X 30 Sep 2025 15:02:00.000 # +switch-master m test1.invalid 1 test2.invalid 1
END
equal "servers without a shared event are no error" 0 "$("$REDOUBT" --explain "$WORK/two.log" >/dev/null 2>&1; echo $?)"
screen_redoubt 120x24 --log "$LOG" --server-logs "$WORK/two.log" "127.0.0.1:$MASTER"
check "the logs are imported" wait_screen 'from the server logs' 30
quit_screen
equal "without the other deployment's failover" "1 0" "$(grep -c +switch-master "$LOG") $(grep -c test2 "$LOG")"

for ((i = 0; i < 2600; i++)); do
	echo "500:X $((1759244400 + 100 * i))000 # +reboot master m 127.0.0.1 $MASTER"
done >"$WORK/long.log"
screen_redoubt 120x24 --server-logs "$WORK/long.log" "127.0.0.1:$MASTER"
check "events beyond the limit are counted" wait_screen '100 older ones are left out' 30
quit_screen
finish
