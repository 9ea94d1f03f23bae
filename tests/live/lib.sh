# shellcheck shell=bash disable=SC2317
# Harness of the live tests: real servers on loopback, started here and gone when the test ends,
# whatever way that is. A test sources it, does its work, and ends with `finish`.
#
# The output is TAP. TEST_SERVERS names a directory with other server binaries than those in PATH.
# Needs bash, redis-server, redis-cli, jq, and tmux for the screen helpers.

set -u

unset REDISCLI_AUTH VALKEYCLI_AUTH REDOUBT_SENTINEL_AUTH NO_COLOR TMUX XDG_STATE_HOME KUBERNETES_SERVICE_HOST
export LC_ALL=C.UTF-8

WORK=$(mktemp -d "${TMPDIR:-/tmp}/redoubt-live-XXXXXX") || exit 1
# Nothing of the user's may be read or written.
export HOME=$WORK XDG_CONFIG_HOME=$WORK/config XDG_RUNTIME_DIR=$WORK/run TMUX_TMPDIR=$WORK
mkdir -m 700 "$XDG_CONFIG_HOME" "$XDG_RUNTIME_DIR"

SRC=${REDOUBT_SRCDIR:-$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)}
REDOUBT=${REDOUBT:-$SRC/build/redoubt}
if [ -n "${TEST_SERVERS:-}" ]; then
	# Under the name that the demo, the labs and the compose files look for first.
	mkdir "$WORK/servers"
	for program in server cli benchmark; do
		found=$(PATH=$TEST_SERVERS command -v "valkey-$program" "redis-$program")
		[ -z "$found" ] || ln -s "$(realpath "${found%%$'\n'*}")" "$WORK/servers/redis-$program"
	done
	[ -x "$WORK/servers/redis-server" ] || { echo "Bail out! no server in TEST_SERVERS=$TEST_SERVERS" && rm -rf "$WORK" && exit 1; }
	PATH=$WORK/servers:$PATH
fi
REDIS_SERVER=$(command -v redis-server || command -v valkey-server || command -v redis6-server)
REDIS_CLI=$(command -v redis-cli || command -v valkey-cli || command -v redis6-cli)
# One that does not say is taken for a new one.
SERVER_VERSION=$("$REDIS_SERVER" --version 2>/dev/null |
	sed -n 's/.* v=\([0-9]*\)\.\([0-9]*\)\..*/\1 \2/p' | awk '{ print $1 * 100 + $2 }')
SERVER_VERSION=${SERVER_VERSION:-9900}
# server_has VERSION: the servers are of that one or a later one; 602 is 6.2.
server_has() {
	[ "$SERVER_VERSION" -ge "$1" ]
}

PASSWORD=live-data-$$-$RANDOM           # of data nodes
SENTINEL_PASSWORD=live-sentinel-$$-$RANDOM
PASS_FILE=$WORK/pass
SENTINEL_PASS_FILE=$WORK/sentinel-pass
(umask 077 && echo "$PASSWORD" >"$PASS_FILE" && echo "$SENTINEL_PASSWORD" >"$SENTINEL_PASS_FILE")
# Lines of a Sentinel's configuration. Before 6.2 it takes its own password for its peers and refuses the other.
SENTINEL_SECRETS=("requirepass $SENTINEL_PASSWORD")
! server_has 602 || SENTINEL_SECRETS+=("sentinel sentinel-pass $SENTINEL_PASSWORD")

PORTS=()            # set by free_ports
PORT_NEXT=0 PORT_END=0 # what is left of the block that was taken last
LOG=$WORK/log       # where --log goes, for `logged`
declare -A NODE_PID # port: pid of the server
OTHER_PIDS=()       # of everything else that was started in the background
TMUX_SOCKET=redoubt-live-$$.0

# shellcheck source=lib/tap.sh
. "$SRC/tests/live/lib/tap.sh"
# shellcheck source=lib/facts.sh
. "$SRC/tests/live/lib/facts.sh"
# shellcheck source=lib/labels.sh
. "$SRC/tests/live/lib/labels.sh"
# shellcheck source=lib/once.sh
. "$SRC/tests/live/lib/once.sh"
# shellcheck source=lib/tilt.sh
. "$SRC/tests/live/lib/tilt.sh"

# --- waiting -------------------------------------------------------------------------------------

# A pipe that nobody writes to: to read from it for a while sleeps without a process.
exec {SILENCE}<> <(:)

# The status of a wait that timed out. Unless a caller tests it (check, if, ||), the test fails and ends at that line: later
# results would describe another situation. KEEP_GOING=1 fails without ending. Write `|| :` after an optional wait.
TIMED_OUT=199
UNMET_WAIT=
TAP_OUTPUT=$(readlink "/proc/$$/fd/1")

fail_unstaged() {
	local i callers=
	[ -n "$UNMET_WAIT" ] || return 0 # an inner function has reported it
	for ((i = 1; i < ${#BASH_SOURCE[@]}; i++)); do callers+=" ${BASH_SOURCE[i]##*/}:${BASH_LINENO[i - 1]}"; done
	tap_text "not ok -" "could not stage the test: $UNMET_WAIT, at$callers" >>"$WORK/unstaged"
	UNMET_WAIT=
	# In a subshell, or while the output is redirected, the report must wait for the test's own finish.
	[[ -n ${KEEP_GOING:-} || $BASHPID != "$$" || $(readlink "/proc/$$/fd/1") != "$TAP_OUTPUT" ]] || finish
}
set -o errtrace
trap '[ $? != "$TIMED_OUT" ] || fail_unstaged' ERR

# wait_for SECONDS TEXT COMMAND...: polls until the command succeeds. Only a failing test waits for the whole limit, so it
# can be generous. The last attempt starts after the limit, in case the machine stalled.
#
# The pause is ten times the quickest attempt, between 0.1 s and 0.5 s: starting jq or a sanitized redoubt costs far more
# than reading the screen. In a long wait, the pause of such a command grows to 0.9 s.
wait_for() {
	local text=$2 begun_ms=$((${EPOCHREALTIME/[^0-9]/} / 1000)) limit_ms=$(($1 * 1000)) over=
	local waited_ms attempt_at_ms=0 costly_pause_ms=500 least_pause_ms
	# Nobody would see a report of leaks here, and the search is half of a short run.
	local -x ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0
	shift 2
	until "$@" >/dev/null 2>&1; do
		if [ "$over" ]; then
			echo "# timed out: $text"
			UNMET_WAIT="timed out: $text"
			return "$TIMED_OUT"
		fi
		waited_ms=$((${EPOCHREALTIME/[^0-9]/} / 1000 - begun_ms))
		[ "$waited_ms" -lt "$limit_ms" ] || over=1
		((10 * (waited_ms - attempt_at_ms) >= costly_pause_ms)) || costly_pause_ms=$((10 * (waited_ms - attempt_at_ms)))
		least_pause_ms=$((waited_ms < 2000 ? 100 : 200))
		((costly_pause_ms < 300 || waited_ms < 5000)) || least_pause_ms=$((waited_ms < 9000 ? waited_ms / 10 : 900))
		# The first attempt may have been slow by chance.
		read -rt "0.$((attempt_at_ms > 0 && costly_pause_ms > least_pause_ms ? costly_pause_ms : least_pause_ms))" -u "$SILENCE" || :
		attempt_at_ms=$((${EPOCHREALTIME/[^0-9]/} / 1000 - begun_ms))
	done
	return 0
}

# retry_for SECONDS TEXT COMMAND...: wait_for, for a command that acts. Each repetition is counted.
retry_for() {
	local retry_text=$2 retry_count=0
	wait_for "$1" "$2" counted_attempt "${@:3}"
}

counted_attempt() {
	[ $((retry_count++)) = 0 ] || note_retry "$retry_text"
	"$@"
}

now_ms() {
	local now=${EPOCHREALTIME/[^0-9]/}
	echo $((now / 1000))
}

# wait_check SECONDS TEXT COMMAND...: passes once the command succeeds, and says what it said last.
wait_check() {
	local seconds=$1 text=$2
	shift 2
	if wait_for "$seconds" "$text" "$@" >/dev/null; then
		pass "$text"
	else
		fail "$text" "not within $seconds s: $*" "$("$@" 2>&1)"
	fi
}

# wait_equal SECONDS TEXT EXPECTED COMMAND...: what the command prints becomes EXPECTED.
wait_equal() {
	local seconds=$1 text=$2 expected=$3
	shift 3
	prints_expected() { [ -n "$expected" ] && [ "$("$@")" = "$expected" ]; }
	wait_for "$seconds" "$text" prints_expected "$@" >/dev/null && pass "$text" && return
	fail "$text" "not within $seconds s: $*" "expected: $expected" "actual:   $("$@" 2>&1)"
}

# wait_same SECONDS TEXT COMMAND COMMAND: both print the same, and something. What moves between the two
# looks at it is looked at again.
wait_same() {
	local seconds=$1 text=$2 one=$3 other=$4 expected actual
	both_print_the_same() {
		expected=$($one 2>&1)
		actual=$($other 2>&1)
		[ -n "$expected" ] && [ "$expected" = "$actual" ]
	}
	wait_for "$seconds" "$text" both_print_the_same >/dev/null && pass "$text" && return
	fail "$text" "not within $seconds s" "$one: $expected" "$other: $actual"
}

# wait_verdicts SECONDS COMMAND...: a function with verdicts of its own on servers that move between two
# looks: again and again until none fails. Those of the last time count.
wait_verdicts() {
	local seconds=$1
	shift
	rm -f "$WORK/verdicts"
	none_fails() {
		if [ -e "$WORK/verdicts" ]; then
			note_retry "$(grep -m 1 '^not ok - ' "$WORK/verdicts" | cut -c 10-)"
			grep -v '^ok' "$WORK/verdicts" | note_retry_cause
		fi
		("$@") >"$WORK/verdicts" 2>&1
		grep -q '^ok - ' "$WORK/verdicts" && ! grep -q '^not ok - ' "$WORK/verdicts"
	}
	wait_for "$seconds" "$*" none_fails "$@" || :
	adopt_results "$WORK/verdicts"
	grep -Eq '^(not )?ok - ' "$WORK/verdicts" || fail "$*: it ended without a verdict"
}

# logged REGEX [SECONDS]: a line of LOG has it, by then. It is written a moment after what it tells.
logged() {
	wait_for "${2:-30}" "a line of the log with /$1/" grep -Eqs -- "$1" "$LOG" && return
	tail -n 15 "$LOG"
	return "$TIMED_OUT"
}

# --- end -----------------------------------------------------------------------------------------

# Called by finish: every recording and history file of the test plays to its end. A file that is still open, or was cut
# short, may end early, but it is never damaged.
replay_recordings() {
	local file errors status count=0
	local -x ASAN_OPTIONS=${ASAN_OPTIONS:-}:detect_leaks=0
	while IFS= read -r -d '' file; do
		errors=$(timeout 120 "$REDOUBT" -c /dev/null --replay "$file" --events 2>&1 >/dev/null </dev/null)
		status=$?
		if [[ $status -ge 124 || $errors == *damaged* || $errors == *Sanitizer* || $errors == *"runtime error"* ]]; then
			fail "${file#"$WORK"/} replays to its end" "status $status" "$errors"
			return
		fi
		[ "$status" != 0 ] || count=$((count + 1))
	done < <(find "$WORK" -xdev -type f -name '*.rec' -print0 2>/dev/null)
	[ "$count" = 0 ] || pass "$count recordings replay to their end"
}

cleanup() {
	local pid
	trap '' INT TERM HUP
	tmux -L "$TMUX_SOCKET" kill-server 2>/dev/null
	for pid in ${OTHER_PIDS[@]+"${OTHER_PIDS[@]}"} ${NODE_PID[@]+"${NODE_PID[@]}"}; do
		signal_child KILL "$pid"
	done
	wait 2>/dev/null
	find "$WORK" -name 'kept-*.sock' -delete # ends dashboards that have outlived their terminal
	[ "${KEEP_WORK:-}" ] || rm -rf "$WORK"
}
trap cleanup EXIT
trap 'exit 130' INT
trap 'exit 143' TERM HUP

# A number whose process has ended is soon given to another one where many tests run, a server of
# theirs maybe: so a signal goes to what is a child of this shell only.
is_child() {
	local stat
	read -r stat 2>/dev/null <"/proc/$1/stat" && [[ ${stat##*) } == ?" $$ "* ]]
}

# signal_child NAME PID
signal_child() {
	is_child "$2" && kill -"$1" "$2" 2>/dev/null
}

# identity PID: the number and when it began, which no other process has; is_alive and is_gone take it too.
identity() {
	local stat
	[ -n "$1" ] || return
	stat=$(cat "/proc/$1/stat" 2>/dev/null) || return
	read -ra stat <<<"${stat##*) }"
	echo "$1:${stat[19]}"
}

is_alive() {
	local pid=${1%%:*}
	[ -n "$pid" ] || return
	# A killed server's main thread can be a zombie while its other threads still hold the port.
	grep -Eq '^(State:[[:space:]]*[^Z[:space:]]|Threads:[[:space:]]*([2-9]|1[0-9]))' "/proc/$pid/status" 2>/dev/null || return 1
	[ "$pid" = "$1" ] || [ "$(identity "$pid")" = "$1" ]
}

is_gone() {
	! is_alive "$1"
}

# --- servers -------------------------------------------------------------------------------------

port_is_free() {
	! (exec 3<>"/dev/tcp/127.0.0.1/$1") 2>/dev/null
}

# A dashboard or guard outlives its test while it finishes a switchover. It does not inherit the lock, but still logs in.
block_is_in_use() {
	local owner
	read -r owner <"$1" && grep -qszxF "TMUX_TMPDIR=$owner" /proc/[0-9]*/environ
}

# Between looking whether a port is free and its server's taking it another test could take it, so each
# has blocks of a hundred ports of its own: it holds a lock on their files as long as it or a server of
# its runs. Ports and, 10000 above them, those of the cluster bus are below the ephemeral range, and away
# from those that demos take (from 6379, 7000, 17000 and 26379 on).
take_port_block() {
	local folder=${TMPDIR:-/tmp}/redoubt-live-ports-$UID block lock
	mkdir -m 700 "$folder" 2>/dev/null
	for _ in {1..1000}; do
		block=$((100 + RANDOM % 62))
		# Tests search screens for ports, so no port may equal another number there: a round setting such as
		# maxclients 10000, or the slot boundary 10922.
		[ "$block" != 109 ] || continue
		PORT_NEXT=$((block * 100 + 1)) PORT_END=$((block * 100 + 100))
		# In a user namespace of its own, where that folder may be another's, so are the ports.
		[ -w "$folder" ] && command -v flock >/dev/null || return 0
		exec {lock}>>"$folder/$block" || return 0
		flock -n "$lock" && ! block_is_in_use "$folder/$block" && echo "$WORK" >"$folder/$block" && return
		exec {lock}>&-
	done
	bail "ports that no other test has"
}

# free_ports COUNT: sets PORTS. None is given twice: a server of before would have left its files.
free_ports() {
	PORTS=()
	while [ "${#PORTS[@]}" -lt "$1" ]; do
		[ "$PORT_NEXT" -lt "$PORT_END" ] || take_port_block
		if port_is_free "$PORT_NEXT" && port_is_free $((PORT_NEXT + 10000)); then
			PORTS+=("$PORT_NEXT")
		fi
		PORT_NEXT=$((PORT_NEXT + 1))
	done
}

# launch_node NAME [OPTION...]: runs a server in the background that dies with this shell, and notes its pid. Never from
# within $( ): the parent that it dies with would be the subshell. NODE_NETWORK names another network namespace.
# With --sentinel, it waits for the Sentinel and keeps it out of TILT.
launch_node() {
	local port=$1 prefix=() is_sentinel=
	shift
	[ -z "${NODE_NETWORK:-}" ] || prefix=(nsenter "--net=$NODE_NETWORK")
	if setpriv --pdeathsig KILL true 2>/dev/null; then
		prefix+=(setpriv --pdeathsig KILL)
	fi
	if [ "${1:-}" = --sentinel ]; then
		is_sentinel=1
		set -- --unixsocket "$TILT_SOCKET" "$@"
	fi
	# A server that was killed comes back with what it or a Sentinel wrote to its file.
	(cd "$WORK/$port" && exec ${prefix[@]+"${prefix[@]}"} "$REDIS_SERVER" ./node.conf "$@" \
		</dev/null >>out 2>&1) &
	NODE_PID[$port]=$!
	disown
	[ -z "$is_sentinel" ] || sentinel_never_tilts "$port"
}

common_conf() {
	cat <<-END
		bind 127.0.0.1
		port $1
		protected-mode yes
		dir .
		logfile node.log
		loglevel notice
	END
}

# bus_conf LINE...: prints what a cluster node without TLS needs besides these lines, if the server has that option.
bus_conf() {
	local option=cluster-bus-port-protected-mode
	[[ $* == *"cluster-enabled yes"* ]] || return 0
	# A server without a port exits right after it has accepted its configuration.
	[[ $("$REDIS_SERVER" --port 0 --$option no </dev/null 2>&1) != *"not listen anywhere"* ]] || echo "$option no"
}

# file_names_master FILE HOST PORT: the file's replicaof matches these patterns. Valkey 9.2 quotes the host.
file_names_master() {
	grep -qx "replicaof \"\?$2\"\? $3" "$1"
}

# last_words DIRECTORY: the end of a server's log and output. An error in the configuration is only in the output.
last_words() {
	tail -q -n 5 "$1/node.log" "$1/out" 2>/dev/null
}

# start_node PORT [LINE...]: a data node with PASSWORD; the lines are added to its configuration.
start_node() {
	local port=$1
	shift
	mkdir -p "$WORK/$port"
	{
		common_conf "$port"
		printf '%s\n' "requirepass $PASSWORD" "masterauth $PASSWORD" 'save ""' \
			"repl-diskless-sync-delay 0" "$@"
		bus_conf "$@"
	} >"$WORK/$port/node.conf"
	launch_node "$port"
	wait_for 30 "server on port $port answers" node_answers "$port" ||
		bail "server on port $port starts" "$(last_words "$WORK/$port")"
}

# start_sentinel PORT MASTER_PORT QUORUM DOWN_AFTER_MS [MASTER_HOST]
start_sentinel() {
	local port=$1
	mkdir -p "$WORK/$port"
	{
		common_conf "$port"
		printf '%s\n' "${SENTINEL_SECRETS[@]}" \
			"sentinel monitor mymaster ${5:-127.0.0.1} $2 $3" \
			"sentinel auth-pass mymaster $PASSWORD" \
			"sentinel down-after-milliseconds mymaster $4" \
			"sentinel failover-timeout mymaster 10000" \
			"sentinel parallel-syncs mymaster 1"
	} >"$WORK/$port/node.conf"
	launch_node "$port" --sentinel
	wait_for 30 "Sentinel on port $port answers" sentinel_answers "$port" ||
		bail "Sentinel on port $port starts" "$(last_words "$WORK/$port")"
}

# sentinels_hurry PORT...: they ask servers and tell of themselves more often, from 7.0 on.
sentinels_hurry() {
	local port
	for port; do scli "$port" sentinel debug info-period 500 publish-period 200 >/dev/null 2>&1; done
}

# sentinels_reconnect_to PORT...: before 7.0, Sentinels use changed credentials only for new connections.
sentinels_reconnect_to() {
	local port
	server_has 700 && return
	for port; do
		cli "$port" client kill type pubsub >/dev/null
		cli "$port" client kill type normal >/dev/null
	done
}

# add_slots PORT FIRST LAST: CLUSTER ADDSLOTSRANGE needs 7.0.
add_slots() {
	local slots
	mapfile -t slots < <(seq "$2" "$3")
	cli "$1" cluster addslots "${slots[@]}"
}

# source_conf ADDRESS: before 7.0, a server always connects from the first address that it binds.
source_conf() {
	! server_has 700 || echo "bind-source-addr $1"
}

# Once more with the configuration it has written itself.
restart_node() {
	launch_node "$@"
}

kill_node() {
	local server
	server=$(identity "${NODE_PID[$1]}")
	signal_child KILL "${NODE_PID[$1]}"
	wait_for 30 "server on port $1 is gone" is_gone "$server"
	unset "NODE_PID[$1]"
}

# For a deployment that the test has finished with: even idle servers use CPU.
kill_all_nodes() {
	local port
	for port in "${!NODE_PID[@]}"; do
		signal_child KILL "${NODE_PID[$port]}"
		unset "NODE_PID[$port]"
	done
}

is_stopped() {
	grep -q '^State:[[:space:]]*T' "/proc/$1/status"
}

pause_node() {
	signal_child STOP "${NODE_PID[$1]}"
	wait_for 30 "server on port $1 stops" is_stopped "${NODE_PID[$1]}"
}

resume_node() {
	signal_child CONT "${NODE_PID[$1]}"
}

# cli PORT COMMAND...: at a data node.
cli() {
	local port=$1
	shift
	REDISCLI_AUTH=$PASSWORD timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$port" "$@"
}

# scli PORT COMMAND...: at a Sentinel.
scli() {
	local port=$1
	shift
	REDISCLI_AUTH=$SENTINEL_PASSWORD timeout 10 "$REDIS_CLI" -h 127.0.0.1 -p "$port" "$@"
}

node_answers() {
	[ "$(cli "$1" ping)" = PONG ]
}

sentinel_answers() {
	[ "$(scli "$1" ping)" = PONG ]
}

# info_field PORT SECTION FIELD
info_field() {
	cli "$1" info "$2" | sed -n "s/\r//; s/^$3://p"
}

# Valkey says a Redis version as well, for clients that look for one.
server_version() {
	local version
	version=$(info_field "$1" server valkey_version)
	echo "${version:-$(info_field "$1" server redis_version)}"
}

# hides_moved_keys PORT: since Redis 8.4, a node counts no keys in a slot that it neither owns nor imports.
hides_moved_keys() {
	server_has 804 && [ -z "$(info_field "$1" server valkey_version)" ]
}

# sentinel_field PORT FIELD: of SENTINEL MASTER mymaster.
sentinel_field() {
	scli "$1" sentinel master mymaster | awk -v name="$2" 'found { print; exit } $0 == name { found = 1 }'
}

# sentinel_master PORT: "127.0.0.1:6379"
sentinel_master() {
	scli "$1" sentinel get-master-addr-by-name mymaster | paste -sd:
}

# One whose INFO it has not read yet cannot be promoted, and has the default priority.
sentinel_has_read_replicas() {
	scli "$1" sentinel replicas mymaster | awk '
		$0 == "flags" { getline flags }
		$0 == "info-refresh" { getline age; if (flags !~ /s_down/ && (age == 0 || age > 1e9)) unread = 1 }
		END { exit unread }'
}

# sentinel_is_settled PORT REPLICAS OTHER_SENTINELS
sentinel_is_settled() {
	local fields
	fields=$(scli "$1" sentinel master mymaster)
	[[ ${fields//$'\n'/ } == *" flags master "*" num-slaves $2 num-other-sentinels $3 "* ]] && sentinel_has_read_replicas "$1" &&
		[[ $(scli "$1" sentinel ckquorum mymaster) == OK* ]]
}

# A node that became a replica is a master without slots to the others until it tells them.
cluster_is_settled() {
	local info nodes
	info=$(cli "$1" cluster info | tr -d '\r')
	nodes=$(cli "$1" cluster nodes)
	[[ $info == *cluster_state:ok* && $info == *cluster_known_nodes:$2* ]] &&
		[[ ! $nodes =~ handshake|fail ]] && [ "$(grep -c 'slave ' <<<"$nodes")" -eq $(($2 / 2)) ]
}

# A replica that was never linked has no data to be elected with.
cluster_is_linked() {
	[ "$(info_field "$1" replication role)" = master ] ||
		[ "$(info_field "$1" replication master_link_status)" = up ]
}

# start_cluster PORT...: six nodes, three masters and three replicas.
start_cluster() {
	local port
	for port; do
		start_node "$port" "cluster-enabled yes" "cluster-config-file nodes.conf" \
			"cluster-node-timeout ${CLUSTER_NODE_TIMEOUT:-2000}"
	done
	REDISCLI_AUTH=$PASSWORD timeout 120 "$REDIS_CLI" --cluster create "${@/#/127.0.0.1:}" \
		--cluster-replicas 1 --cluster-yes >"$WORK/create.log" 2>&1 ||
		bail "the cluster is created" "$(tail -n 5 "$WORK/create.log")"
	for port; do
		wait_for 60 "node $port sees the whole cluster" cluster_is_settled "$port" $# ||
			bail "the cluster settles" "$(cli "$port" cluster nodes 2>&1)"
		wait_for 60 "node $port has its data" cluster_is_linked "$port" ||
			bail "the cluster synchronises" "$(cli "$port" info replication 2>&1)"
	done
}

# --- writers that count what was acknowledged: COUNTERS are their pids, each writes to count-N -----------

# Sets counted. Not within $( ), which has no children to wait for.
count_over() {
	local pid
	for pid in "${COUNTERS[@]}"; do signal_child TERM "$pid"; done
	wait "${COUNTERS[@]}"
	counted=$(cat "$WORK"/count-?)
	echo "# ${counted//$'\n'/$'\n'# }"
}

# All four wrote, and none lost a write.
nothing_lost() {
	[ "$(grep -c '^acked [1-9][0-9]* lost 0 ' <<<"$counted")" = 4 ]
}

# Whether it was built with libmicrohttpd.
can_serve() {
	"$REDOUBT" --no-history --serve=name:1 127.0.0.1:1 2>&1 </dev/null | grep -q "must be an address and a port"
}

# --- tools of tests/tools ------------------------------------------------------------------------

# build_tool NAME: sets TOOL. `make check` has built it beside redoubt; else it is compiled here.
build_tool() {
	local libs=()
	[ "$1" != judge ] || libs=(-lhiredis)
	[ "$1" != unpack ] || libs=(-lzstd)
	TOOL=$(dirname "$REDOUBT")/tests/tools/$1
	[ "$TOOL" -nt "$SRC/tests/tools/$1.c" ] && return
	TOOL=$WORK/$1
	mkdir -p "$WORK/include" && : >"$WORK/include/config.h" # an installed redoubt has none beside it
	[ -x "$TOOL" ] || ${CC:-cc} -std=c11 -D_GNU_SOURCE -I "$WORK/include" -o "$TOOL" \
		"$SRC/tests/tools/$1.c" ${libs[@]+"${libs[@]}"} || bail "tests/tools/$1.c compiles"
}

# --- simulated servers: tests/sim/README ---------------------------------------------------------

# start_sim ARG...: sets SIM_TARGET, the address to begin with.
start_sim() {
	local sim
	sim=$(dirname "$REDOUBT")/tests/sim/sim
	[ -x "$sim" ] || skip_all "no tests/sim/sim beside redoubt: make tests/sim/sim builds it"
	[ "$(uname)" = Linux ] || skip_all "not every address of 127.0.0.0/8 is there"
	rm -f "$WORK/sim.in" "$WORK/sim.out" # or the address of an earlier one is found
	mkfifo "$WORK/sim.in"
	"$sim" "$@" <"$WORK/sim.in" >"$WORK/sim.out" 2>&1 &
	OTHER_PIDS+=($!)
	disown
	exec {SIM_IN}>"$WORK/sim.in"
	wait_for 30 "simulated servers" grep -q '^127\.' "$WORK/sim.out" ||
		bail "servers are simulated" "$(cat "$WORK/sim.out")"
	# shellcheck disable=SC2034
	SIM_TARGET=$(head -n 1 "$WORK/sim.out")
}

# sim_do COMMAND...
sim_do() {
	echo "$*" >&"$SIM_IN"
}

# --- redoubt -------------------------------------------------------------------------------------

# A test that sets REWRITE gets that as --rewrite-config, wherever servers are polled.
with_rewrite() {
	[ -n "${REWRITE:-}" ] && [[ " $* " != *" --replay"* && " $* " != *" --explain"* ]]
}

need_redoubt() {
	[ -x "$REDOUBT" ] || bail "redoubt is built" "no program at $REDOUBT"
	[ -n "$REDIS_SERVER" ] || skip_all "no redis-server and no valkey-server here"
	[ -n "$REDIS_CLI" ] || skip_all "no redis-cli here"
}

# redoubt ARG...: with both passwords.
redoubt() {
	with_rewrite "$@" && set -- --rewrite-config "$REWRITE" "$@"
	timeout 60 "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "$@"
}

# What redoubt says of a planned move that it gave up because the machine stood still meanwhile.
TOO_SLOW='nothing was changed: .*(in time|was delayed|within 15 s|had to be renewed|can be promoted now)'

# unhurried FILE COMMAND...: a planned move that writes to FILE what comes of it; once more where it was too slow.
unhurried() {
	local file=$1 status attempt
	shift
	for attempt in 1 2 3 4 5; do
		[ "$attempt" = 1 ] || note_retry "$(grep -Eo -m 1 "$TOO_SLOW" "$file")"
		"$@"
		status=$?
		grep -Eq "$TOO_SLOW" "$file" || break
	done
	return "$status"
}

# start_events FILE ARG...: the event stream as JSON lines into the file.
start_events() {
	local file=$1
	shift
	[[ " $* " == *" --record "* ]] || set -- --record "$WORK/events-${#OTHER_PIDS[@]}.rec" "$@"
	[[ $* =~ --record\ ([^ ]+) ]] && EVENTS_RECORDING=${BASH_REMATCH[1]}
	once_follows events "$@"
	"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" \
		--events --format json "$@" >"$file" 2>"$file.err" </dev/null &
	OTHER_PIDS+=($!)
	disown
	EVENTS_PROCESS=$(identity "${OTHER_PIDS[-1]}")
}

# is_polled PORT [COUNT]: that many clients have sent more than their greeting. CLIENT LIST shows only the last command of
# each, and a poll may end with CONFIG GET or another optional command every time.
is_polled() {
	[ "$(cli "$1" client list type normal | grep addr= | grep -Ecv 'cmd=(NULL|auth|hello|ping|client)')" -ge "${2:-1}" ]
}

# saw_event FILE EVENT
saw_event() {
	grep -qF -- "\"$2\"" "$1" || return # much cheaper than jq
	jq -e -n --arg event "$2" 'first(inputs | select(.event == $event))' "$1" && compare_with_once events
}

# --- a terminal ----------------------------------------------------------------------------------

tm() {
	tmux -L "$TMUX_SOCKET" "$@"
}

# screen_start WxH COMMAND...: a command in a terminal of its own.
screen_start() {
	local size=$1
	shift
	once_follows screen
	cat >"$WORK/tmux.conf" <<-END
		set -g status off
		set -g remain-on-exit on
		set -g escape-time 0
		set -g default-terminal tmux-256color
	END
	tm kill-server 2>/dev/null
	# A server that was told to end may still hold its socket.
	TMUX_SOCKET=${TMUX_SOCKET%.*}.$((${TMUX_SOCKET##*.} + 1))
	tmux -u -L "$TMUX_SOCKET" -f "$WORK/tmux.conf" new-session -d -x "${size%x*}" -y "${size#*x}" "$@"
}

# screen_redoubt WxH ARG...
# Each one starts anew, unless REMEMBERS is set.
screen_redoubt() {
	local size=$1
	shift
	[ -n "${REMEMBERS:-}" ] || set -- --no-history "$@"
	with_rewrite "$@" && set -- --rewrite-config "$REWRITE" "$@"
	screen_start "$size" "$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "$@"
	[ -n "${REMEMBERS:-}" ] || once_follows screen "$@" # the history shows past faults
}

screen_keys() {
	tm send-keys "$@"
}

screen_text() {
	tm capture-pane -p
}

# With what has scrolled off: the notice of a dead pane pushes the first line out.
screen_history() {
	tm capture-pane -p -S -
}

# For a failure's report. Without blank rows, a short excerpt of it still shows the notice of a dead pane.
show_screen() {
	screen_history | sed '/^ *$/d; s/^/# /'
}

screen_has() {
	screen_text | grep -Eq -- "$1"
}

screen_lacks() {
	local text
	if ! text=$(tm display-message -p '#{pane_dead}' \; capture-pane -p) || [[ $text != 0*[![:space:]]* ]]; then
		echo "# there is no screen: the terminal is missing or blank, or its program has ended"
		return 1
	fi
	grep -Eq -- "$1" <<<"${text#0?}"
	[ $? = 1 ]
}

# type_answer TEXT [SECONDS]: types into the open dialog, and waits until the text is drawn. redoubt rejects an earlier
# Enter, because it may be part of a paste.
type_answer() {
	screen_keys -l "$1"
	wait_screen "[^-]> $1" "${2:-30}" # not an event's "old -> new" behind the dialog
}

answer() {
	type_answer "$1" && screen_keys Enter
}

# wait_screen REGEX [SECONDS]
wait_screen() {
	wait_for "${2:-30}" "screen shows /$1/" screen_has "$1" && compare_with_once screen && return
	show_screen
	return "$TIMED_OUT"
}

# wait_lacks REGEX [SECONDS]
wait_lacks() {
	wait_for "${2:-30}" "screen without /$1/" screen_lacks "$1" && return
	show_screen
	return "$TIMED_OUT"
}

# A sheet hears nothing in its first half second: presses a harmless key until it shows.
sheet_hears() {
	screen_keys C-u Z
	screen_has '> Z' && screen_keys C-u && wait_lacks '> Z' 10
}

# The sheet takes what is typed, and nothing is typed there yet.
sheet_listens() {
	wait_for 30 "the sheet listens" sheet_hears
}

# type_line TEXT: behind `:`.
type_line() {
	screen_keys :
	screen_keys -l "$1"
	screen_keys Enter
}

# A time as it is shown, of what may have begun long ago on a slow machine.
# shellcheck disable=SC2034
AGE='([0-9]+ m )?[0-9]+ s'

leave_sheet() {
	screen_keys Escape
	wait_lacks "$SHEET"
}

# line_says LINE REGEX: opens a sheet behind `:` and looks whether it says so, and leaves it if not: for
# what comes to be so after a while, within wait_for.
line_says() {
	type_line "$1"
	wait_for 10 "a sheet" screen_has "$SHEET" && wait_for 1 "it says so" screen_has "$2" && return
	leave_sheet
	return 1
}

screen_ended() {
	[ "$(tm display-message -p '#{pane_dead}')" = 1 ]
}

# Before the command of a screen whose exit status is asked for: tmux 3.3 misses some.
# shellcheck disable=SC2034,SC2016
NOTE_STATUS=(sh -c 'rm -f "$0"; "$@"; echo $? >"$0.new"; mv "$0.new" "$0"' "$WORK/status")

screen_status() {
	wait_for 30 "a status" [ -s "$WORK/status" ]
	cat "$WORK/status"
}

screen_stop() {
	tm kill-server 2>/dev/null
}
