#!/bin/bash
# A client endpoint that follows a failover late: alerts, timeline, probe, stuck clients, replay and --switchover.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "a graceful switchover needs Redis 6.2"
# shellcheck source=endpoint/service.sh
. "$SRC/tests/live/endpoint/service.sh"

free_ports 4
A=${PORTS[0]} B=${PORTS[1]} SENTINEL=${PORTS[2]} SERVICE=${PORTS[3]}
# The name does not resolve: only the map leads there.
ARGS=(--timeout 10 --endpoint db.invalid:6379 --map "db.invalid:6379=127.0.0.1:$SERVICE" "127.0.0.1:$SENTINEL")

has_client() {
	cli "$1" client list | grep -q " name=$2 "
}

lacks_client() {
	node_answers "$1" && ! has_client "$@"
}

has_probe_key() {
	[ -n "$(cli "$1" keys 'redoubt:probe:*')" ]
}

fail_over() {
	[ "$(scli "$SENTINEL" sentinel failover mymaster)" = OK ]
}

switch_over() {
	redoubt --switchover mymaster --yes "${ARGS[@]}" >"$WORK/steps" </dev/null
}

start_node "$A"
start_node "$B" "replicaof 127.0.0.1 $A"
wait_for 60 "the replica is linked" is_linked "$B"
start_sentinel "$SENTINEL" "$A" 1 60000
sentinels_hurry "$SENTINEL"
wait_for 60 "the Sentinel is ready" sentinel_is_settled "$SENTINEL" 1 0
route "$SERVICE" "$A"
watcher_start --record "$WORK/run.rec" "${ARGS[@]}"
expect_fact "the endpoint leads to the master" "$(leads master "$A") and (alert(\"endpoint\") | not)"
equal "nothing is written" 0 "$(cli "$A" dbsize)"

retry_for 60 "the Sentinel starts a failover" fail_over
wait_equal 60 "the replica is promoted" "127.0.0.1:$B" sentinel_master "$SENTINEL"
wait_for 60 "the old master is demoted" is_linked "$A"
expect_fact "the endpoint leads to a replica" "$(leads replica "$A") and alert(\"endpoint\") and .health == \"critical\""
expect_fact "the failover waits for it" '.failovers[-1].endpoint_followed == false'
check "a client agrees" grep -q READONLY <<<"$(cli "$SERVICE" set a b)"
check "it is logged" logged '\+endpoint-wrong'
wait_check 60 "a replay shows it" recording_holds "$WORK/run.rec" "$(leads replica "$A")"
wait_check 60 "as a mere target it is shown without an alert" \
	once_holds "$(leads replica "$A") and (alert(\"endpoint\") | not)" "127.0.0.1:$SERVICE"

exec {STUCK}<>"/dev/tcp/127.0.0.1/$SERVICE" {DIRECT}<>"/dev/tcp/127.0.0.1/$B"
printf 'AUTH %s\r\nCLIENT SETNAME shop\r\n' "$PASSWORD" >&"$STUCK"
printf 'AUTH %s\r\nCLIENT SETNAME shop\r\n' "$PASSWORD" >&"$DIRECT"
wait_for 30 "a client is on the old master" has_client "$A" shop
screen_redoubt 120x40 --probe "${ARGS[@]}"
check "the probe writes through the endpoint" wait_screen 'NO WRITE for' 60
equal "and not to the master" 0 "$(cli "$B" dbsize)"
wait_check 60 "clients are not disconnected before it has followed" line_says disconnect-stuck 'would not reach the master'
leave_sheet

route "$SERVICE" "$B"
expect_fact "the timeline has the step" "$(leads master "$B") and .endpoints[0].last_delay_ms > 0 and
	(.failovers[-1] | .endpoint_followed and any(.phases[]; .phase == \"endpoint followed\"))"
check "the end is logged" logged ' -endpoint-wrong'
wait_check 60 "the probe follows" has_probe_key "$B"
wait_check 60 "the stuck client is listed" line_says disconnect-stuck 'shop.*: 1 connection'
sheet_listens && answer shop
wait_check 60 "it is disconnected" lacks_client "$A" shop
check "the master's client is not" has_client "$B" shop
screen_stop
watcher_stop

(wait_for 120 "--switchover waits" grep -q 'waiting for the endpoint' "$WORK/steps" && route "$SERVICE" "$A") &
OTHER_PIDS+=($!)
wait_for 60 "the Sentinel is ready" sentinel_is_settled "$SENTINEL" 1 0
unhurried "$WORK/steps" switch_over
equal "--switchover ends when the endpoint has followed" "0 OK" "$? $(cli "$SERVICE" set a b)"
check "it warns with the delay of the earlier session" grep -q 'warning: endpoint: .* last time' "$WORK/steps"
[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
finish
