# shellcheck shell=bash disable=SC2317
# What goes wrong on production servers without any of them dying, as moves of the torture. Each is undone some
# seconds later, and again until that works: its server may be down or paused just then.
#
#   fault_begin KIND      one, at random, on the running demo
#   faults_mend [all]     what is due, or everything

FAULTS_SENTINEL=(memory disk replicas script clients pause password unwatched priority by_hand links reset promotion)
FAULTS_CLUSTER=(memory disk replicas script clients pause reshard forget open_slot by_hand links)
UNDO=$WORK/undo
: >"$UNDO"

at_node() {
	timeout 5 "$BREAK" cli "$@" 2>&1
}

# later SECONDS PORT COMMAND...: an undo. Words have no blanks.
later() {
	local due=$((SECONDS + $1))
	shift
	echo "$due $*" >>"$UNDO"
}

# The last word on how the nodes are is their own.
masters_of() {
	local port role _
	while read -r port role _; do
		[[ $role =~ $1 ]] && [ "$(at_node "$port" role | head -n 1)" = master ] && echo "$port"
	done <"$FOLDER/nodes.txt"
}

node_folder() {
	at_node "$1" config get dir | sed -n 2p
}

fault_memory() { at_node "$1" config set maxmemory 1 && later "$2" "$1" config set maxmemory 0; }
fault_replicas() { at_node "$1" config set min-replicas-to-write 9 && later "$2" "$1" config set min-replicas-to-write 0; }
# The undo needs the same connection: a full server takes no new one.
fault_clients() {
	({ echo config set maxclients 1 && sleep "$2" && echo config set maxclients 1000; } | timeout 20 "$BREAK" cli "$1" &)
	later "$2" "$1" ping
}
fault_pause() { at_node "$1" client pause $(($2 * 500)) WRITE; }
fault_script() {
	(timeout 20 "$BREAK" cli "$1" eval 'while true do end' 0 >/dev/null 2>&1 &)
	later "$2" "$1" script kill
}
fault_links() { at_node "$1" client kill type replica; }

# The file of the snapshot is a folder: no save succeeds.
fault_disk() {
	local folder
	folder=$(node_folder "$1")
	[ -d "$folder" ] || return
	rm -f "$folder/dump.rdb" && mkdir -p "$folder/dump.rdb"
	at_node "$1" config set save "3600 1"
	at_node "$1" bgsave
	later "$2" "$1" mend-disk "$folder"
}

fault_password() {
	local port
	for port in $(judge_ports '^sentinel'); do
		at_node "$port" sentinel set mymaster auth-pass wrong
		later "$2" "$port" sentinel set mymaster auth-pass "$(judge_secret data)"
	done
}

fault_unwatched() {
	local port master
	port=$(judge_ports '^sentinel' | shuf -n 1)
	master=$(at_node "$port" sentinel get-master-addr-by-name mymaster | sed -n 2p)
	[ -n "$master" ] || return
	at_node "$port" sentinel remove mymaster
	later "$2" "$port" watch-again "$master"
}

fault_priority() {
	local port
	for port in $(judge_ports '^(master|replica)'); do
		at_node "$port" config set replica-priority 0
		later "$2" "$port" config set replica-priority 100
	done
}

fault_by_hand() {
	local port
	if [ "$KIND" = sentinel ]; then
		at_node "$(judge_ports '^sentinel' | shuf -n 1)" sentinel failover mymaster
		return
	fi
	port=$(judge_ports '^cluster' | shuf -n 1)
	[ "$(at_node "$port" role | head -n 1)" != slave ] || at_node "$port" cluster failover
}

fault_reset() {
	local port
	for port in $(judge_ports '^sentinel' | shuf -n $((RANDOM % 3 + 1))); do at_node "$port" sentinel reset mymaster; done
}

fault_promotion() { at_node "$(judge_ports '^(master|replica)' | grep -vx "$1" | shuf -n 1)" replicaof no one; }

fault_reshard() {
	local others to
	others=$(masters_of '^cluster' | grep -v "^$1\$" | head -n 1)
	[ -n "$others" ] || return
	to=$(at_node "$others" cluster myid)
	(REDISCLI_AUTH=$(judge_secret data) timeout 60 "$REDIS_CLI" --cluster reshard "127.0.0.1:$1" \
		--cluster-from "$(at_node "$1" cluster myid)" --cluster-to "$to" --cluster-slots 300 --cluster-yes \
		>/dev/null 2>&1 &)
}

# The others tell it of the forgotten one again after a minute.
fault_forget() {
	local other
	other=$(masters_of '^cluster' | grep -v "^$1\$" | head -n 1)
	[ -n "$other" ] && at_node "$1" cluster forget "$(at_node "$other" cluster myid)"
}

fault_open_slot() {
	local other slot=$((RANDOM % 16384))
	other=$(masters_of '^cluster' | grep -v "^$1\$" | head -n 1)
	[ -n "$other" ] || return
	at_node "$1" cluster setslot "$slot" importing "$(at_node "$other" cluster myid)"
	later "$2" "$1" cluster setslot "$slot" stable
}

fault_begin() {
	local KIND=$1 port fault
	[ "$KIND" != all ] || { random_of sentinel cluster; KIND=$REPLY; }
	if [ "$KIND" = sentinel ]; then
		random_of "${FAULTS_SENTINEL[@]}"
		port=$(masters_of '^(master|replica)' | shuf -n 1)
	else
		random_of "${FAULTS_CLUSTER[@]}"
		port=$(masters_of '^cluster' | shuf -n 1)
	fi
	fault=$REPLY
	[ -n "$port" ] || return
	FAULTS_DONE[$fault]=$((${FAULTS_DONE[$fault]:-0} + 1))
	echo "$(date +%T) $(now_ms) fault $fault $KIND $port" >>"$MOVES"
	"fault_$fault" "$port" $((RANDOM % 9 + 4)) >/dev/null 2>&1
}
declare -A FAULTS_DONE

undo_one() {
	local port=$1 verb=$2
	shift 2
	case $verb in
	mend-disk)
		rmdir "$1/dump.rdb" 2>/dev/null
		at_node "$port" config set save "" && at_node "$port" bgsave
		;;
	watch-again)
		at_node "$port" sentinel monitor mymaster 127.0.0.1 "$1" 2
		at_node "$port" sentinel set mymaster auth-pass "$(judge_secret data)" \
			down-after-milliseconds 5000 failover-timeout 10000
		;;
	script) at_node "$port" script kill; return 0 ;;
	*) at_node "$port" "$verb" "$@" ;;
	esac
}

faults_mend() {
	local due port rest words answer
	[ -s "$UNDO" ] || return
	mv "$UNDO" "$UNDO.now" && : >"$UNDO"
	while read -r due port rest; do
		if [ "$due" -gt "$SECONDS" ] && [ "${1:-}" != all ]; then
			echo "$due $port $rest" >>"$UNDO"
			continue
		fi
		read -ra words <<<"$rest"
		answer=$(undo_one "$port" "${words[@]}")
		# It is down or hangs: once more when it is back. What it refuses it will refuse again.
		if grep -Eq 'Could not connect|LOADING|^BUSY|timed out' <<<"$answer" || [ -z "$answer" ]; then
			[ "${1:-}" = all ] || echo "$((SECONDS + 3)) $port $rest" >>"$UNDO"
		fi
	done <"$UNDO.now"
}
