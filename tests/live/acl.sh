#!/bin/bash
# The ACLs of docs/security.md: its very lines are applied to real servers, and nothing in them is missing
# and nothing too much. What is refused is said with the permission that would allow it.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=actions/dialog.sh
. "$SRC/tests/live/actions/dialog.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
DOC=$SRC/docs/security.md
JSON=$WORK/snapshot.json
ACL_PASSWORD=live-acl-$$-$RANDOM
ACL_PASS_FILE=$WORK/acl-pass
(umask 077 && echo "$ACL_PASSWORD" >"$ACL_PASS_FILE")

# --- the lines -------------------------------------------------------------------------------------

# acl_line watch|operate sentinel|data|cluster|replication: the one line of that block.
acl_line() {
	awk -v fence="\`\`\`acl $1 $2" '$0 == "```" { inside = 0 } inside { print } $0 == fence { inside = 1 }' "$DOC"
}

# apply_acl LINE PORT...: at Sentinels as well, whose password is another one.
apply_acl() {
	local line=${1//PASSWORD/$ACL_PASSWORD} port words
	shift
	read -ra words <<<"$line"
	for port; do
		[ "$(node_cli "$port" "${words[@]}")" = OK ] || { node_cli "$port" "${words[@]}"; return 1; }
	done
}

# apply_without PERMISSION LINE PORT...: before 7.0, a single subcommand cannot be revoked.
apply_without() {
	local line="$2 "
	apply_acl "${line/ "$1" / }" "${@:3}"
}

node_cli() {
	if is_sentinel "$1"; then scli "$@"; else cli "$@"; fi
}

is_sentinel() {
	[[ " ${S[*]-} " == *" $1 "* ]]
}

# The user that a line makes, and the permissions that it gives.
user_of() {
	awk '{ print $3 }' <<<"$1"
}

permissions_of() {
	tr ' ' '\n' <<<"$1" | grep -E '^(\+|&)'
}

for line in 'reset sentinel' 'set sentinel' 'flushconfig sentinel' 'rewrite data' 'bgsave data' 'probe data' \
	'close-slot cluster' 'meet cluster' 'replicate cluster' 'forget cluster'; do
	# shellcheck disable=SC2086
	equal "docs/security.md has one line for $line" "1 ACL SETUSER" \
		"$(acl_line $line | wc -l) $(acl_line $line | cut -d' ' -f1,2)"
done

for who in watch operate; do
	for where in sentinel data cluster replication; do
		equal "docs/security.md has one line to $who: $where" "1 ACL SETUSER" \
			"$(acl_line "$who" "$where" | wc -l) $(acl_line "$who" "$where" | cut -d' ' -f1,2)"
	done
done

# --- helpers ---------------------------------------------------------------------------------------

# Options for the user under test. Keeping lost writes has permissions of its own, which kept.sh tests: redoubt tries them
# whenever a replica stalls or leaves.
USERS=()

as_user() {
	USERS=(--user "$1" --pass-file "$ACL_PASS_FILE" --sentinel-user "$1" --sentinel-pass-file "$ACL_PASS_FILE" --no-keep-writes)
}

as_default() {
	USERS=(--pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE")
}

snapshot() {
	timeout 60 "$REDOUBT" --once --format json "${USERS[@]}" "$@" >"$JSON" 2>"$WORK/once.err"
	echo $? >"$WORK/once.status"
}

# Every place in the snapshot with the type of what is there: null where a fact is missing. What is
# found wrong, and what would be lost, differs from poll to poll in its numbers. Only an ACL user leaves secrets uncompared.
filled() {
	jq -c '.deployments |= map(del(.findings) |
		walk(if type == "object" then del(.loss_ms, .loss_bytes, .candidate, .excluded, .reasons, .not_compared) else . end) |
		walk(if type == "array" and (.[0] | type) == "object"
			then sort_by(.addr // .sentinel // .name // .master.addr // "") else . end)) |
		paths(type != "object" and type != "array") as $p | [$p, (getpath($p) | type)]' "$JSON"
}

error_of() {
	jq -r --arg addr "127.0.0.1:$1" '.deployments[0].nodes[] | select(.addr == $addr) | .error // ""' "$JSON"
}

# Prints the first ACL rule in the message on standard input.
first_rule() {
	grep -oE '[+~][a-z|]+' | head -n 1
}

# Ignores the optional commands of docs/security.md. redoubt requests the slow log whenever a busy machine stalls a server.
acl_log_is_empty() {
	local port parents=()
	server_has 700 || parents=(-e config -e acl -e sentinel -e slowlog) # its ACL LOG omits the subcommand
	for port; do
		! node_cli "$port" acl log | grep -A 1 '^object$' | grep -vFx -e object -e -- -e 'config|get' -e 'acl|users' -e 'pubsub|numsub' -e pubsub -e 'config|set' -e 'sentinel|set' \
			-e 'cluster|migration' -e 'slowlog|get' -e 'commandlog|get' "${parents[@]}" || return 1
	done
}

reset_acl_log() {
	local port
	for port; do
		node_cli "$port" acl log reset >/dev/null
	done
}

# sees_as_default TARGET: the user under test sees as much as one who may do everything.
sees_as_default() {
	local user=("${USERS[@]}")
	as_default
	snapshot "$1"
	filled >"$WORK/expected"
	USERS=("${user[@]}")
	snapshot "$1"
	filled >"$WORK/actual"
	cat "$WORK/once.err"
	[ -s "$WORK/expected" ] && diff "$WORK/expected" "$WORK/actual" && [ "$(cat "$WORK/once.status")" = 0 ]
}

# same_as_default WHAT TARGET: the servers move between the two looks, so there may be several.
same_as_default() {
	wait_check 90 "$1: all that a user with every permission sees" sees_as_default "127.0.0.1:$2"
	equal "$1: exit status" 0 "$(cat "$WORK/once.status")"
}

# Not from within check, which is a subshell: the terminal is this shell's.
operator_screen() {
	screen_start 120x40 "$REDOUBT" "${USERS[@]}" --log "$LOG" "${@:2}" "127.0.0.1:$1"
}

# sends NAME COMMAND...: waits until the command has opened its dialog, and confirms it. The dialog is blocked if its facts
# change before Enter; it is closed then.
sends() {
	wait_for 120 "the dialog for $1" "${@:2}" && sheet_listens && submit "$1" &&
		wait_for 20 "it is taken" screen_lacks "$PROMPT" && screen_lacks "$BLOCKED" && return
	leave_sheet
	return 1
}

# send_failover NAME
send_failover() {
	wait_node '[0-9]+' replica || return 1
	screen_keys 2 b g
	retry_for 120 "the failover of $1" sends "$1" sheet_opens "$1"
}

# That of the next row, if it is not this one's; from the last one back to the first.
TRIES=0
sheet_opens() {
	screen_keys f
	wait_for 20 "a sheet" screen_has "$SHEET" && wait_for 1 "it is that" screen_has "$(prompt_for "$1")" && return
	leave_sheet
	TRIES=$((TRIES + 1))
	if [ $((TRIES % 12)) -eq 0 ]; then screen_keys g; else screen_keys j; fi
	return 1
}

# is_blocked_by PERMISSION
is_blocked_by() {
	dialog_has "$BLOCKED.*$(literal "$1")"
}

# The sheet of a row that can fail over, which is blocked as soon as the server has answered.
sheet_is_blocked() {
	screen_keys f
	wait_for 20 "a sheet" screen_has "$SHEET" && wait_for 5 "it is blocked" is_blocked_by "$1" && return
	leave_sheet
	screen_keys j
	return 1
}

# refused_without PERMISSION: the sheet is blocked and names it, and the dashboard says it from then on.
refused_without() {
	local before
	before=$(times_sent failover)
	check "$1 is missing: watched" wait_node '[0-9]+' replica
	screen_keys 2 b g
	check "$1 is missing: the sheet is blocked" wait_for 90 "such a sheet" sheet_is_blocked "$1"
	check "$1 is missing: it says at which server" wait_dialog "$(literal "$1") at [0-9]{5}"
	leave_sheet
	check "$1 is missing: readiness says so" wait_screen "manual failover.*$(literal "$1")"
	equal "$1 is missing: nothing was sent" "$before" "$(times_sent failover)"
	screen_stop
}

linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}

# send_action LINE CONFIRM
send_action() {
	retry_for 120 "the action $1" sends "$2" line_says "$1" "$(prompt_for "$2")"
}

# try_action LINE CONFIRM PERMISSION BLOCK PORT...: refused without the permission, verified with the line
# of its block in the document and nothing more. On the operator's screen.
try_action() {
	local line=$1 confirm=$2 permission=$3 block=$4 action=${1% [0-9]*}
	action=${action// /-}
	shift 4
	if [[ $action = bgsave || $action = set-* ]]; then
		check "$permission is missing: the dialog names it" \
			wait_for 60 "that dialog" line_says "$line" "$BLOCKED.*$(literal "$permission")"
		equal "$permission is missing: nothing was sent" 0 "$(times_sent "$action")"
	else
		check "$line of an operator without $permission is sent" send_action "$line" "$confirm"
		check "$permission is missing: the result names it" action_ends "$action" 'refused|failed' "$(literal "$permission").*NOPERM"
	fi
	leave_sheet
	# shellcheck disable=SC2086
	check "$line: its line is taken" apply_acl "$(acl_line $block)" "$@"
	reset_acl_log "${S[@]}" "${DATA[@]}"
	check "$line of an operator is sent" send_action "$line" "$confirm"
	if [ "$action" != flushconfig ] || server_has 700; then
		check "$line is verified" action_ends "$action" verified '' 180
	else
		check "$line is accepted, but cannot be verified before 7.0" action_ends "$action" 'outcome unknown' 'OK from 3 of 3'
	fi
	leave_sheet
	check "$line: nothing that was asked for was refused" acl_log_is_empty "${S[@]}" "${DATA[@]}"
}

# --- Sentinel --------------------------------------------------------------------------------------

free_ports 6
M=${PORTS[0]} R1=${PORTS[1]} R2=${PORTS[2]}
DATA=("${PORTS[@]:0:3}") S=("${PORTS[@]:3:3}")
start_node "$M"
for port in "$R1" "$R2"; do
	start_node "$port" "replicaof 127.0.0.1 $M"
done
for port in "$R1" "$R2"; do
	wait_for 60 "replica is linked" linked "$port" || bail "replica $port synchronises"
done
for port in "${S[@]}"; do
	start_sentinel "$port" "$M" 2 5000
done
for port in "${S[@]}"; do
	wait_for 90 "Sentinel sees all" sentinel_is_settled "$port" 2 2 || bail "Sentinel $port sees all"
done

apply_all() {
	apply_acl "$(acl_line "$1" sentinel)" "${S[@]}" && apply_acl "$(acl_line "$1" data)" "${DATA[@]}"
}
check "Sentinel: the lines to watch are taken" apply_all watch
check "Sentinel: the lines to operate are taken" apply_all operate
WATCH=$(user_of "$(acl_line watch sentinel)")
OPERATE=$(user_of "$(acl_line operate sentinel)")

as_user "$WATCH"
same_as_default "Sentinel, to watch" "${S[0]}"
as_user "$OPERATE"
same_as_default "Sentinel, to operate" "${S[0]}"

# Each of them is needed.
as_user "$WATCH"
node_says() {
	snapshot "127.0.0.1:${S[0]}"
	jq -e --arg text "$1" \
		'[.deployments[].nodes[].error | strings | select(sub("NOPERM.*"; "") | contains($text))] | length > 0' "$JSON"
}
is_watched() {
	jq -r --arg addr "127.0.0.1:$1" '.deployments[0].nodes[] | select(.addr == $addr) | .status' "$JSON"
}
# names_and_watches PERMISSION: it is named, and of the rest the master is known and watched.
names_and_watches() {
	node_says "$1" || return
	case $1 in +info | '+sentinel|masters') return ;; esac
	[ "$(jq -r '.deployments[0].masters[0].addr' "$JSON") $(is_watched "$M")" = "127.0.0.1:$M up" ]
}
for permission in $(permissions_of "$(acl_line watch sentinel)" | grep -Ev '^(&|\+ping|\+psubscribe)'); do
	apply_without "$permission" "$(acl_line watch sentinel)" "${S[@]}"
	wait_check 60 "Sentinel without $permission: it is named, and the rest is watched" names_and_watches "$permission"
	apply_acl "$(acl_line watch sentinel)" "${S[@]}"
done
one_lacks_info() {
	node_says +info && [ "$(error_of "$R1" | first_rule)" = +info ] &&
		[ "$(is_watched "$R2") $(error_of "$R2")" = "up " ]
}
apply_acl "ACL SETUSER $WATCH -info" "$R1"
wait_check 60 "data node without +info: it is named, that one, and the other is watched" one_lacks_info
apply_acl "$(acl_line watch data)" "$R1"

# The client's eye: no outage without its permissions, each of them named; and with its line nothing
# more is wanted.
client() {
	snapshot --probe "127.0.0.1:${S[0]}"
	echo "$(query master.client.writable <"$JSON") $(query master.client.message <"$JSON" | first_rule)"
}
client_says() {
	wait_equal 60 "$1" "$2" client
}
PROBE_LINE=$(acl_line probe data)
client_says "the probe of a watcher is no outage" "null +set"
for permission in +set +get; do
	apply_acl "$PROBE_LINE" "${DATA[@]}"
	apply_acl "ACL SETUSER $WATCH -${permission#+}" "${DATA[@]}"
	client_says "the probe without $permission: it is named" "null $permission"
done
apply_acl "$PROBE_LINE" "${DATA[@]}"
apply_acl "ACL SETUSER $WATCH resetkeys" "${DATA[@]}"
client_says "the probe without its keys: they are named" "null ~redoubt"
apply_acl "$PROBE_LINE" "${DATA[@]}"
reset_acl_log "${DATA[@]}"
# Each time its key is gone when it has ended.
writes_and_tidies() {
	snapshot --probe "127.0.0.1:${S[0]}"
	jq '.deployments[0].masters[0].client' "$JSON"
	[ "$(jq -r '.deployments[0].masters[0].client.writable' "$JSON")" = true ] &&
		[ "$(cli "$M" --scan --pattern 'redoubt:*' | wc -l)" = 0 ]
}
wait_check 60 "the probe with its line: it writes, and takes its key away" writes_and_tidies
check "the probe with its line: nothing is refused" acl_log_is_empty "${DATA[@]}"
as_watcher_writes() {
	REDISCLI_AUTH=$ACL_PASSWORD "$REDIS_CLI" -p "$M" --user "$WATCH" set other 1
}
check "the probe with its line: it could write nothing else" eval 'as_watcher_writes 2>&1 | grep -q NOPERM'
apply_acl "$(acl_line watch data)" "${DATA[@]}"

# Events, and nothing else that would be refused.
reset_acl_log "${S[@]}" "${DATA[@]}"
"$REDOUBT" "${USERS[@]}" --events --format json "127.0.0.1:${S[0]}" >"$WORK/events" 2>/dev/null </dev/null &
LISTENER=$!
OTHER_PIDS+=("$LISTENER")
disown
marker_seen() {
	scli "${S[1]}" sentinel set mymaster failover-timeout 10000 >/dev/null
	saw_event "$WORK/events" +set
}
check "Sentinel, to watch: events arrive" wait_for 60 "an event" marker_seen
signal_child TERM "$LISTENER"

for permission in '&*' +psubscribe; do
	if [ "$permission" = '&*' ]; then
		apply_acl "ACL SETUSER $WATCH resetchannels &+sdown" "${S[@]}"
	else
		apply_acl "ACL SETUSER $WATCH -psubscribe" "${S[@]}"
	fi
	screen_start 120x40 "$REDOUBT" "${USERS[@]}" "127.0.0.1:${S[0]}"
	check "without $permission: the screen names it" wait_screen "$(literal "$permission")"
	check "without $permission: all else is watched" wait_node "$R1" replica
	screen_stop
	apply_acl "$(acl_line watch sentinel)" "${S[@]}"
done

reset_acl_log "${S[@]}" "${DATA[@]}"
operator_screen "${S[0]}"
refused_without '+sentinel|failover'
reset_acl_log "${S[@]}" "${DATA[@]}"

as_user "$OPERATE"
operator_screen "${S[0]}"
# Each of the safe form's permissions is needed: without one of these two there is the quick form only.
quick_without() {
	screen_keys f
	wait_dialog "$(literal "$1") at [0-9]{5}" 10 && wait_screen "$IMMEDIATE" 1 &&
		wait_dialog "$(literal '+client|pause +client|unpause +client|kill +replicaof')" 1 && return
	leave_sheet
	return 1
}
check "the operator watches" wait_node '[0-9]+' replica
screen_keys 2 b g
for permission in '+client|pause' +replicaof; do
	[ "$permission" = +replicaof ] || server_has 700 || continue
	apply_acl "ACL SETUSER $OPERATE -${permission#+}" "${DATA[@]}"
	check "without $permission: the sheet names it, and has the quick form" \
		wait_for 90 "that sheet" quick_without "$permission"
	leave_sheet
	apply_acl "$(acl_line operate data)" "${DATA[@]}"
done
screen_stop
# The master is slow to say it: who has read "safe" has typed the name by then, and that is no consent to the other one.
types_too_early() {
	pause_node "$M"
	screen_keys f
	wait_screen "$GRACEFUL" 10 && sheet_listens && type_answer mymaster 10 &&
		screen_has "$GRACEFUL" && resume_node "$M" && wait_screen "$IMMEDIATE" 10 && return
	resume_node "$M"
	leave_sheet
	return 1
}
if server_has 700; then
	apply_acl "ACL SETUSER $OPERATE -client|pause" "${DATA[@]}"
	screen_start 120x40 "$REDOUBT" "${USERS[@]}" --timeout 20 --log "$LOG" "127.0.0.1:${S[0]}"
	check "a slow master: the operator watches" wait_node '[0-9]+' replica
	screen_keys 2 b g
	before=$(times_sent failover)
	check "a slow master: the name is typed before it refuses" retry_for 90 "typing before the master answers" types_too_early
	check "it has to be typed again" screen_lacks '[^-]> mymaster'
	check "and why is said" dialog_has "$FELL_BACK.{0,30}\+client\|pause"
	check "Enter alone sends nothing" eval 'sheet_listens && screen_keys Enter && wait_screen "$WRONG_NAME"'
	equal "a slow master: nothing was sent" "$before" "$(times_sent failover)"
	leave_sheet
	screen_stop
	apply_acl "$(acl_line operate data)" "${DATA[@]}"
fi
operator_screen "${S[0]}"
check "the operator watches again" wait_node '[0-9]+' replica
screen_keys 2 b g
reset_acl_log "${S[@]}" "${DATA[@]}"
check "the failover of an operator is sent" send_failover mymaster
check "Sentinel, to operate: the failover is verified, and lost nothing" \
	action_ends failover verified 'no write was lost'
check "nothing that was asked for was refused" acl_log_is_empty "${S[@]}" "${DATA[@]}"
leave_sheet
# To choose the replica takes two more: the second only where the Sentinel was quicker than we are.
selected_says() {
	select_node "${1##*:}" && screen_keys f && wait_screen "$2" 10 && return
	leave_sheet
	return 1
}
chosen=$(sentinel_master "${S[0]}")
for port in "${DATA[@]}"; do [ "127.0.0.1:$port" = "$chosen" ] || chosen_replica=127.0.0.1:$port; done
check "without +config|set: the Sentinel chooses, and the sheet says so" wait_for 90 "that sheet" \
	selected_says "$chosen_replica" " ${chosen_replica##*:} may not be the one"
check "it names what is missing" wait_dialog '\+config\|set at [0-9]{5}'
leave_sheet
apply_acl "$(acl_line choose data)" "${DATA[@]}"
reset_acl_log "${S[@]}" "${DATA[@]}"
check "with it the replica is chosen" wait_for 90 "that sheet" selected_says "$chosen_replica" "$PERMITTED"
check "and its sheet says so" wait_dialog "$(promotes "${chosen_replica##*:}").*$SELECTED"
check "nothing of that was refused" acl_log_is_empty "${S[@]}" "${DATA[@]}"
leave_sheet
screen_keys Escape 2 b g
# The other two are asked for on its way.
refused_on_the_way() {
	local port
	for port in "${DATA[@]}"; do cli "$port" acl log; done | grep -Fx -e 'client|unpause' -e 'client|kill' | sort -u | paste -sd' '
}
if server_has 700; then
	apply_acl "ACL SETUSER $OPERATE -client|unpause -client|kill" "${DATA[@]}"
	check "without them the next one is sent" send_failover mymaster
	check "and verified as well" action_ends failover verified
	wait_equal 60 "its ACL LOG has both" 'client|kill client|unpause' refused_on_the_way
	leave_sheet
	apply_acl "$(acl_line operate data)" "${DATA[@]}"
fi
screen_keys 2 b g
try_action "set quorum 2" mymaster '+sentinel|set' 'set sentinel' "${S[@]}"
try_action flushconfig mymaster '+sentinel|flushconfig' 'flushconfig sentinel' "${S[@]}"
try_action reset mymaster '+sentinel|reset' 'reset sentinel' "${S[@]}"
now_master=$(sentinel_master "${S[0]}")
try_action bgsave "$now_master" +bgsave 'bgsave data' "${DATA[@]}"
mark_log
type_line ping
check "the test of the connection takes nothing more" action_ends ping verified
check "nor is anything of it refused" acl_log_is_empty "${S[@]}" "${DATA[@]}"
screen_stop
for port in "${PORTS[@]}"; do
	kill_node "$port"
done

# --- a plain replication set -----------------------------------------------------------------------

S=()
free_ports 2
M=${PORTS[0]} R1=${PORTS[1]}
start_node "$M"
start_node "$R1" "replicaof 127.0.0.1 $M"
wait_for 60 "replica is linked" linked "$R1" || bail "replica $R1 synchronises"
check "replication: the lines are taken" eval \
	'apply_acl "$(acl_line watch replication)" "$M" "$R1" && apply_acl "$(acl_line operate replication)" "$M" "$R1"'
as_user "$(user_of "$(acl_line watch replication)")"
same_as_default "replication, to watch" "$M"
check "replication: nothing that was asked for was refused" acl_log_is_empty "$M" "$R1"
NAME=$(jq -r '.deployments[0].masters[0].name' "$JSON")
# Any other redoubt would count a subscription to the Sentinels' channel as a Sentinel, and refuse a switchover.
has_subscriber() { [ "$(info_field "$1" stats pubsub_channels)" = 1 ]; }
apply_without '+pubsub|numsub' "$(acl_line watch replication)" "$M" "$R1"
for port in "$M" "$R1"; do
	cli "$port" subscribe news >/dev/null 2>&1 &
	wait_check 10 "an application subscribes at $port" has_subscriber "$port"
done
snapshot "$M"
check "+pubsub|numsub is missing: redoubt does not subscribe on a suspicion" \
	grep -q '^calls=1,' <<<"$(info_field "$R1" commandstats cmdstat_subscribe)"
apply_acl "$(acl_line watch replication)" "$M" "$R1"
reset_acl_log "$M" "$R1"
operator_screen "$M"
check "+failover is missing: watched" wait_node '[0-9]+' replica
screen_keys 2 b g
check "+failover is missing, and +client|pause: the sheet is blocked" wait_for 90 "such a sheet" \
	sheet_is_blocked +failover
check "+failover is missing: the sheet says at which server" wait_dialog '\+failover at [0-9]{5}'
screen_stop
reset_acl_log "$M" "$R1"
as_user "$(user_of "$(acl_line operate replication)")"
operator_screen "$M" --rewrite-config try
check "replication: the failover of an operator is sent" send_failover "$NAME"
check "replication, to operate: the failover is verified" action_ends failover verified
screen_stop
wait_equal 60 "replication: the replica is master" master info_field "$R1" replication role
check "replication: the old master's file has its new role" grep -Eq "^replicaof \"?127.0.0.1\"? $R1" "$WORK/$M/node.conf"
check "replication: nothing that was asked for was refused" acl_log_is_empty "$M" "$R1"
# Whoever may send FAILOVER, and not pause writes, moves the master with that.
follows() { linked "$1" && [ "$(info_field "$1" replication master_port)" = "$2" ]; }
wait_for 60 "the old master follows" follows "$M" "$R1"
apply_acl "ACL SETUSER ${USERS[1]} -client -multi -exec +failover" "$M" "$R1"
operator_screen "$R1" --rewrite-config try
check "replication, with +failover alone: it is sent" send_failover "127.0.0.1:$R1"
check "replication, with +failover alone: it is verified" action_ends failover verified
screen_stop
check "replication, with +failover alone: by that command" grep -q "failover sent: FAILOVER TO 127.0.0.1 $M" "$LOG"
kill_node "$M"
kill_node "$R1"

# --- a cluster -------------------------------------------------------------------------------------

free_ports 6
# Nothing fails here, so no node need be missed soon.
CLUSTER_NODE_TIMEOUT=15000
start_cluster "${PORTS[@]}"
check "cluster: the lines are taken" eval \
	'apply_acl "$(acl_line watch cluster)" "${PORTS[@]}" && apply_acl "$(acl_line operate cluster)" "${PORTS[@]}"'
as_user "$(user_of "$(acl_line watch cluster)")"
same_as_default "cluster, to watch" "${PORTS[0]}"
check "cluster: nothing that was asked for was refused" acl_log_is_empty "${PORTS[@]}"
shards() {
	snapshot "127.0.0.1:${PORTS[1]}"
	jq '.deployments[0].shards | length' "$JSON"
}
error_of_first() {
	snapshot "127.0.0.1:${PORTS[1]}"
	error_of "${PORTS[0]}" | first_rule
}
for permission in $(permissions_of "$(acl_line watch cluster)" | grep -v '^+ping'); do
	apply_without "$permission" "$(acl_line watch cluster)" "${PORTS[0]}"
	if [ "$permission" = '+cluster|nodes' ]; then
		# Another node was asked, or it was this one's turn.
		wait_equal 60 "cluster, one node without $permission: the others tell" 3 shards
	else
		wait_equal 60 "cluster without $permission: it is named" "$permission" error_of_first
	fi
	apply_acl "$(acl_line watch cluster)" "${PORTS[0]}"
done
reset_acl_log "${PORTS[@]}"

slave=$(cli "${PORTS[0]}" cluster nodes | awk '/slave/ { sub(/@.*/, "", $2); print $2; exit }')
operator_screen "${PORTS[0]}"
refused_without '+cluster|failover'
as_user "$(user_of "$(acl_line operate cluster)")"
reset_acl_log "${PORTS[@]}"
operator_screen "${PORTS[0]}"
check "cluster: the failover of an operator is sent" send_failover "$slave"
check "cluster, to operate: the failover is verified" action_ends failover verified "$slave"
screen_stop
wait_equal 60 "cluster: the replica is master" master info_field "${slave##*:}" replication role
check "cluster: nothing else that was asked for was refused" acl_log_is_empty "${PORTS[@]}"

# --- actions on its nodes --------------------------------------------------------------------------

# try_member PORT LINE PERMISSION...: its sheet is blocked while one is missing; with the line of its block it is
# sent, verified, and nothing is refused.
try_member() {
	local port=$1 line=$2 permission
	shift 2
	for permission; do
		check "$line without $permission: its sheet is blocked" wait_for 150 "that sheet" \
			node_dialog_has "$port" "$line" "$BLOCKED.*$(literal "$permission")"
		apply_acl "ACL SETUSER ${USERS[1]} $permission" "${UP[@]}"
	done
	if server_has 700; then
		apply_acl "ACL SETUSER ${USERS[1]} ${*/#+/-}" "${UP[@]}"
	else
		apply_acl "$(acl_line operate cluster)" "${UP[@]}"
	fi
	check "$line: its line is taken" apply_acl "$(acl_line "$line" cluster)" "${UP[@]}"
	reset_acl_log "${UP[@]}"
	check "$line of an operator is sent" retry_for 150 "the action $line" \
		sends "127.0.0.1:$port" node_dialog_has "$port" "$line" "$(prompt_for "127.0.0.1:$port")"
	check "$line is verified" action_ends "$line" verified
	check "$line: nothing that was asked for was refused" acl_log_is_empty "${UP[@]}"
}

UP=("${PORTS[@]}")
knows_heir() {
	cli "$1" cluster nodes | grep -Eq " $slave@[^ ]+ (myself,)?master "
}
for port in "${PORTS[@]}"; do wait_for 60 "node $port knows the new master" knows_heir "$port"; done
replica=$(cli "${PORTS[0]}" cluster nodes | awk '/slave/ { sub(/@.*/, "", $2); sub(/.*:/, "", $2); print $2; exit }')
master=$(info_field "$replica" replication master_port)
other=$(cli "$master" cluster nodes | awk '$3 == "master" && NF > 8 { print $1; exit }')
state=migrating owner=myself
! hides_moved_keys "$master" || state=importing owner=^$other # only an import can be closed there
slot=$(cli "$master" cluster nodes | awk -v owner="$owner" '$0 ~ owner { split($9, r, "-"); print r[1] }')
operator_screen "${PORTS[0]}"
check "cluster: watched" wait_node '[0-9]+' replica
cli "$master" cluster setslot "$slot" "$state" "$other" >/dev/null
try_member "$master" close-slot '+cluster|setslot' '+cluster|countkeysinslot'
cli "$replica" cluster reset >/dev/null
try_member "$replica" meet '+cluster|meet'
try_member "$replica" replicate '+cluster|replicate'
kill_node "$replica"
UP=()
for port in "${PORTS[@]}"; do [ "$port" = "$replica" ] || UP+=("$port"); done
try_member "$replica" forget '+cluster|forget'
screen_stop

finish
