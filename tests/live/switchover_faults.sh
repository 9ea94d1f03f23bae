#!/bin/bash
# What fails while a set is switched over: servers that hang or die at the worst moment, somebody else who fails over as
# well, and redoubt itself killed. Each time writes go on, the set is whole again afterwards, and what redoubt said at its
# end is held against what four writers lost.
#
#   SWITCHOVER_FAULTS='a b ...'  those alone, or all; the names of the functions below without stage_
#   SWITCHOVER_KILLS='A|B|...'   stage killed: behind which steps; as --switchover prints them
#   SWITCHOVER_TIMEOUT=180000    the Sentinels' failover-timeout, in ms
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
build_tool judge

QUICK='replica_hangs sentinel_dies_late redoubt_hangs'
ALL='replica_hangs replica_hangs_late replica_hangs_for_long replica_hangs_before replica_dies
	sentinel_dies sentinel_dies_late sentinel_hangs
	master_hangs master_hangs_before master_dies master_dies_before
	second_operator_first second_operator second_operator_late second_operator_back unpaused redoubt_hangs chosen_while_busy removed killed'
TIMEOUT_MS=${SWITCHOVER_TIMEOUT:-180000}
KILLS=${SWITCHOVER_KILLS:-timed for the shortest pause|writes paused|replicas have every write|failover requested|replica promoted|Sentinels name the new master|old master replicates from the new one|writes resumed}
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

# --- the set ----------------------------------------------------------------------------------------

# Each node has a priority of its own: the one that is chosen is what the Sentinels would take, and nobody waits until
# they have read another.
order_replicas() {
	local i
	for i in 0 1 2; do
		cli "${DATA[$i]}" config set replica-priority $(((i + 1) * 10))
		cli "${DATA[$i]}" config rewrite
	done
}

failover_timeout() {
	local port
	for port in "${S[@]}"; do scli "$port" sentinel set mymaster failover-timeout "$1" >/dev/null; done
}

# PORT:PRIORITY of every replica.
order() {
	local i master
	master=$(master_port)
	for i in 0 1 2; do
		[ "${DATA[$i]}" = "$master" ] || echo "${DATA[$i]}:$(((i + 1) * 10))"
	done
}

sentinels_know_the_order() {
	local port expected
	expected=$(order)
	for port in "${S[@]}"; do
		[ "$(scli "$port" sentinel replicas mymaster |
			awk '$0 == "port" { getline port } $0 == "slave-priority" { getline; print port ":" $0 }' | sort)" = \
			"$expected" ] || return 1
	done
}

lowest() {
	local port master
	master=$(master_port)
	for port in "${DATA[@]}"; do
		[ "$port" = "$master" ] || break
	done
	CHOSEN=$port
}

# The other one: redoubt has to change a priority, and to wait until the Sentinel has read it.
not_lowest() {
	local port
	lowest
	for port in "${DATA[@]}"; do
		[ "$port" != "$CHOSEN" ] && [ "$port" != "$(master_port)" ] && break
	done
	CHOSEN=$port
}

# Leaves the Sentinels no other replica to promote. Two that fail over in the same epoch and choose different replicas
# never agree again.
only_lowest() {
	not_lowest
	cli "$CHOSEN" config set replica-priority 0 >/dev/null
	wait_for 60 "the Sentinels know the priority" sentinels_know_priority_0 || bail "the Sentinels read the priority"
	lowest
}

sentinels_know_priority_0() {
	local port
	for port in "${S[@]}"; do
		scli "$port" sentinel replicas mymaster | grep -A 1 '^slave-priority$' | grep -qx 0 || return 1
	done
}

timeouts_are_back() {
	local port
	for port in "${S[@]}"; do [ "$(sentinel_field "$port" failover-timeout)" = "$TIMEOUT_MS" ] || return 1; done
}

one_master() {
	local port masters=0
	for port in "${DATA[@]}"; do [ "$(info_field "$port" replication role)" != master ] || masters=$((masters + 1)); done
	[ "$masters" = 1 ]
}

is_whole() {
	settled && one_master && sentinels_know_the_order
}

# A pause that somebody forgot would hold it.
takes_writes() {
	[ "$(REDISCLI_AUTH=$PASSWORD timeout 1 "$REDIS_CLI" -p "$(master_port)" set after-the-switchover yes)" = OK ]
}

# --- a stage: begin STEP, what fails, end, verdict NAME ---------------------------------------------

# Polls without starting a process, since the next step may follow within milliseconds.
reaches() {
	local alive=1
	start_switch "$WORK/steps"
	while read -rd '' steps_text <"$WORK/steps" || :; do
		[[ $steps_text != *"$1"* ]] || return 0
		[ "$alive" ] || break
		kill -0 "$SWITCH" 2>/dev/null || alive=
		read -rt 0.002 -u "$SILENCE"
	done
	wait "$SWITCH"
	echo "# refused with status $?: $steps_text"
	return 1
}

# begin STEP [HOW]: returns as soon as redoubt has said that step. HOW the replica is chosen: lowest or not_lowest.
begin() {
	wait_for 180 "it settles" is_whole || bail "the set is whole before '$1'"
	failover_timeout "$TIMEOUT_MS"
	"${2:-lowest}"
	old=$(master_port)
	promotions=$(promotions_of "$CHOSEN")
	count
	reaches "$1" || bail "redoubt comes to '$1'"
	asked=${steps_text#*, to 127.0.0.1:}
	asked=${asked%% *}
}

# strike STEP FAULT TOO_LATE [HOW]: the fault comes right behind that step. Where the machine stood still in between another
# thing failed than is meant: once more.
strike() {
	while
		begin "$1" "${4:-lowest}"
		"$2"
		"$3"
	do
		note_retry "the fault came too late after '$1'"
		resume_node "$CHOSEN"
		end
		order_replicas >/dev/null
		failover_timeout 5000
		count_over >/dev/null
	done
}

chosen_hangs() {
	pause_node "$CHOSEN"
}

# By its log, since it may hang.
promotions_of() {
	grep -c 'MASTER MODE enabled' "$WORK/$1/node.log"
}

chosen_was_promoted() {
	[ "$(promotions_of "$CHOSEN")" -gt "$promotions" ]
}

# Without a process: the command has to arrive before the first Sentinel promotes its replica.
another_is_asked() {
	local port socket
	for port in "${S[@]}"; do [ "$port" = "$asked" ] || break; done
	exec {socket}<>"/dev/tcp/127.0.0.1/$port"
	printf 'AUTH %s\r\nSENTINEL FAILOVER mymaster\r\n' "$SENTINEL_PASSWORD" >&"$socket"
	read -rt 10 -u "$socket" && read -rt 10 -u "$socket"
	exec {socket}<&-
}

# Sets said and status.
end() {
	wait "$SWITCH"
	status=$?
	said=$(tail -n 1 "$WORK/steps" | cut -d' ' -f 5-)
}

# What was lost is said, and what is said not to be lost is there.
agrees() {
	if [ "$lost" -gt 0 ]; then
		grep -Eiq 'lost' <<<"$said" && ! grep -q 'no write was lost' <<<"$said"
	else
		! grep -Eq 'were lost|are lost' <<<"$said"
	fi
}

verdict() {
	wait_check 60 "$1: the Sentinels' failover-timeout is as before" timeouts_are_back
	failover_timeout 5000 # after that they point a replica at the right master
	wait_check 180 "$1: the set is whole again" is_whole
	wait_check 30 "$1: no pause is left" takes_writes # one that nobody ends runs out after 3 s
	count_over >/dev/null
	lost=$(awk '{ sum += $4 } END { print sum }' <<<"$counted")
	check "$1: what redoubt says agrees with what the writers lost" agrees
	echo "# | $1 | $(stood_still) ms | $lost | $status: $said |"
	[ -z "${SWITCHOVER_FAULTS:-}" ] || sed 's/^/#   /' "$WORK/steps"
}

lost_nothing() {
	equal "$1: no acknowledged write is lost" 0 "$lost"
}

# --- what fails -------------------------------------------------------------------------------------

stage_replica_hangs() {
	strike 'failover requested' chosen_hangs chosen_was_promoted
	end
	# Long enough for writes that would be lost if it were promoted now.
	wait_for 60 "writes go on" takes_writes
	resume_node "$CHOSEN"
	verdict "the chosen replica hangs, the Sentinel was asked"
	lost_nothing "the chosen replica hangs"
}

# By its own word it was master already, and the Sentinel had not read that yet.
stage_replica_hangs_late() {
	begin 'replica promoted'
	pause_node "$CHOSEN"
	end
	resume_node "$CHOSEN"
	verdict "the chosen replica hangs right after its promotion"
	lost_nothing "the chosen replica hangs late"
}

# redoubt may not make the Sentinel give up. The fence stays, since the replica is promoted whenever it wakes up.
stage_replica_hangs_for_long() {
	begin 'failover requested'
	scli "$asked" acl setuser default '-sentinel|set' >/dev/null
	pause_node "$CHOSEN"
	end
	check "the old master refuses writes" grep -q NOREPLICAS <(cli "$old" set key value 2>&1)
	resume_node "$CHOSEN"
	wait_for 60 "it is promoted all the same" is_master "$CHOSEN"
	scli "$asked" acl setuser default +@all >/dev/null
	verdict "the chosen replica hangs, redoubt lacks +sentinel|set"
	lost_nothing "the chosen replica hangs for long"
}

stage_replica_hangs_before() {
	strike 'writes paused' chosen_hangs chosen_was_promoted
	end
	resume_node "$CHOSEN"
	verdict "the chosen replica hangs, writes were paused"
	lost_nothing "the chosen replica hangs before"
}

stage_replica_dies() {
	begin 'failover requested'
	kill_node "$CHOSEN"
	end
	restart_node "$CHOSEN"
	verdict "the chosen replica dies, the Sentinel was asked"
	lost_nothing "the chosen replica dies"
}

stage_sentinel_dies() {
	begin 'failover requested'
	kill_node "$asked"
	end
	restart_node "$asked" --sentinel
	verdict "the Sentinel dies when it was asked"
	lost_nothing "the Sentinel dies"
}

stage_sentinel_dies_late() {
	begin 'replica promoted'
	kill_node "$asked"
	end
	restart_node "$asked" --sentinel
	verdict "the Sentinel dies when the replica is promoted"
	lost_nothing "the Sentinel dies late"
}

stage_sentinel_hangs() {
	begin 'failover requested'
	pause_node "$asked"
	end
	resume_node "$asked"
	verdict "the Sentinel hangs when it was asked"
}

stage_master_hangs() {
	begin 'failover requested'
	pause_node "$old"
	end
	resume_node "$old"
	verdict "the old master hangs, the Sentinel was asked"
}

stage_master_hangs_before() {
	begin 'writes paused'
	pause_node "$old"
	end
	resume_node "$old"
	verdict "the old master hangs, writes were paused"
}

stage_master_dies_before() {
	begin 'writes paused'
	kill_node "$old"
	end
	restart_node "$old"
	verdict "the old master dies, writes were paused"
}

stage_master_dies() {
	begin 'failover requested'
	kill_node "$old"
	end
	restart_node "$old"
	verdict "the old master dies before a replica is promoted"
}

# His command alone loses writes, whatever redoubt does.
stage_second_operator_first() {
	begin 'replica-priority set' not_lowest
	scli "$asked" sentinel failover mymaster >/dev/null
	end
	verdict "somebody else fails over, nothing was sent yet"
}

stage_second_operator() {
	strike 'writes paused' another_is_asked chosen_was_promoted only_lowest
	end
	order_replicas >/dev/null
	verdict "somebody else fails over, writes were paused"
}

stage_second_operator_late() {
	strike 'failover requested' another_is_asked chosen_was_promoted only_lowest
	end
	order_replicas >/dev/null
	verdict "somebody else fails over, the Sentinel was asked"
}

# The old master is the only replica that can be promoted.
stage_second_operator_back() {
	begin 'writes resumed' only_lowest
	wait_for 30 "the Sentinel can promote the old master" can_fail_back "${S[2]}"
	equal "somebody else fails back: the Sentinel accepts it" OK "$(scli "${S[2]}" sentinel failover mymaster)"
	wait_check 90 "somebody else fails back: redoubt ends" is_gone "$SWITCH"
	end
	order_replicas >/dev/null
	verdict "somebody else fails back to the old master"
}

can_fail_back() {
	[ "$(sentinel_master "$1")" = "127.0.0.1:$CHOSEN" ] && sentinel_is_settled "$1" 2 2
}

# The pause is not renewed, and the old master must take no write after it.
stage_redoubt_hangs() {
	begin 'failover requested'
	signal_child STOP "$SWITCH"
	wait_for 60 "the replica is master" is_master "$CHOSEN"
	wait_check 30 "redoubt hangs, the Sentinel was asked: the old master has stepped down" is_replica "$old"
	signal_child CONT "$SWITCH"
	end
	verdict "redoubt hangs, the Sentinel was asked"
	lost_nothing "redoubt hangs"
}

is_replica() {
	[ "$(info_field "$1" replication role)" = slave ]
}

# Somebody takes the pause for a forgotten one.
stage_unpaused() {
	begin 'failover requested'
	cli "$old" client unpause >/dev/null
	end
	verdict "somebody ends the pause, the Sentinel was asked"
	lost_nothing "somebody ends the pause"
}

# --- settings and commands that are to be taken back ------------------------------------------------

priority_is() {
	[ "$(cli "$1" config get replica-priority | tail -n 1)" = "$2" ]
}

# The guard puts the priority back when redoubt is killed, and must wait for a script to end.
stage_chosen_while_busy() {
	local before
	wait_for 90 "it settles" is_whole
	not_lowest
	before=$(cli "$CHOSEN" config get replica-priority | tail -n 1)
	cli "$CHOSEN" config set lua-time-limit 50 >/dev/null
	start_switch "$WORK/steps"
	wait_for 30 "its priority is changed" priority_is "$CHOSEN" 1
	(cli "$CHOSEN" eval 'for i = 1, 2e8 do end' 0 >/dev/null 2>&1 &)
	wait_for 10 "a script runs" is_busy "$CHOSEN"
	signal_child KILL "$SWITCH"
	wait_check 60 "redoubt is killed while a script runs: the priority is as before" priority_is "$CHOSEN" "$before"
	check "its guard was refused before" was_refused "$CHOSEN"
}

was_refused() {
	cli "$1" info commandstats | grep -Eq '^cmdstat_config(.[gs]et)?:.*rejected_calls=[1-9]'
}

is_busy() {
	[[ $(cli "$1" ping 2>&1) == *BUSY* ]]
}

stage_removed() {
	local port
	begin 'failover requested'
	pause_node "$CHOSEN"
	for port in "${S[@]}"; do scli "$port" sentinel remove mymaster >/dev/null; done
	end
	resume_node "$CHOSEN"
	equal "the set is removed from the Sentinels: its master takes writes" OK \
		"$(REDISCLI_AUTH=$PASSWORD timeout 5 "$REDIS_CLI" -p "$old" set key value)"
	echo "# | the set is removed from the Sentinels | | | $status: $said |"
	for port in "${S[@]}"; do
		scli "$port" sentinel monitor mymaster 127.0.0.1 "$old" 2
		scli "$port" sentinel set mymaster auth-pass "$PASSWORD" down-after-milliseconds 5000 failover-timeout "$TIMEOUT_MS"
	done >/dev/null
	count_over >/dev/null
	# It may have been told to be master, and no Sentinel knows it any more.
	cli "$CHOSEN" replicaof 127.0.0.1 "$old" >/dev/null
	wait_check 90 "the set is removed from the Sentinels: it can be watched again" is_whole
}

stage_killed() {
	local step steps
	IFS='|' read -ra steps <<<"$KILLS"
	for step in "${steps[@]}"; do
		begin "$step"
		signal_child KILL "$SWITCH"
		end 2>/dev/null
		said="(killed)"
		verdict "redoubt is killed behind '$step'"
		lost_nothing "killed behind '$step'"
	done
}

start_set
order_replicas >/dev/null
stages=${SWITCHOVER_FAULTS:-$QUICK}
[ "$stages" != all ] || stages=$ALL
for name in $stages; do "stage_$name"; done
finish
