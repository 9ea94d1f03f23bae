#!/bin/bash
# playbook.sh sentinel|cluster [NEW_SERVER]: contrib/ansible/roll.yml upgrades three hosts from the redis-server on PATH to that
# program, or restarts them, while applications work. Needs ansible-playbook and python3-redis; Celery, and with NODE_PATH
# ioredis, are used where they are installed.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=sets.sh
. "$(dirname "$0")/sets.sh"
command -v ansible-playbook >/dev/null || skip_all "no ansible-playbook here"
for PYTHON in python3 /usr/bin/python3 ""; do "${PYTHON:-false}" -c 'import redis' 2>/dev/null && break; done
[ -n "$PYTHON" ] || skip_all "the package python3-redis is not here"

KIND=$1 NEW=${2:-} FELT=$WORK/felt
DOWN_AFTER_MS=10000
if [ "$KIND" = cluster ]; then start_shards; else start_watched 3; fi

# run NAME.WORK COMMAND...: an application that prints what it does, as applications/clients.py says.
run() {
	local name=$1
	shift
	(cd "$SRC/tests/live/applications" && exec nice -n 10 "$@") >"$FELT/$name" 2>"$WORK/$name.err" </dev/null &
	PID[$name]=$!
	OTHER_PIDS+=($!)
	disown
}

has_ioredis() {
	node -e 'require("ioredis")' 2>/dev/null
}

run_under_sentinels() {
	local work
	cli "${DATA[0]}" xgroup create stream group 0 mkstream >/dev/null
	run redis-py.write "$PYTHON" clients.py write
	for work in blpop xreadgroup subscribe; do run "$work.hear" "$PYTHON" clients.py "$work"; done
	! has_ioredis || run ioredis.write node ioredis.js write
	"$PYTHON" -c 'import celery' 2>/dev/null || return 0
	run celery.send "$PYTHON" tasks.py
	run celery.work "$PYTHON" -m celery --quiet -A tasks worker --pool solo --without-gossip --without-mingle
}

run_in_cluster() {
	run redis-py.write "$PYTHON" ../gates/cluster.py
	! has_ioredis || run ioredis.write node ../gates/cluster.js
}

master_port() {
	if [ "$KIND" = cluster ]; then echo "${DATA[0]}"; else sentinel_field "${S[0]}" port; fi
}

# all_go_on SINCE_MS
all_go_on() {
	local file
	[ "$KIND" = cluster ] || printf '%s\n' "rpush list 1" "xadd stream * a 1" "publish channel 1" | cli "$(master_port)"
	for file in "$FELT"/*; do
		tail -n 20 "$file" | awk -v since="$1" '$1 > since && $2 ~ /^[0-9]+$/ { found = 1 } END { exit !found }' || return
	done
}

mkdir "$FELT"
declare -A PID=()
export PASSWORD SENTINELS="${S[*]}" NODES="${TARGETS[*]}" PYTHONDONTWRITEBYTECODE=1 PYTHONWARNINGS=ignore C_FORCE_ROOT=1
if [ "$KIND" = cluster ]; then run_in_cluster; else run_under_sentinels; fi
wait_for 60 "all applications work" all_go_on 0 || bail "all applications work" "$(tail -n 3 "$FELT"/* "$WORK"/*.err)"

# --- the playbook -----------------------------------------------------------------------------------

# The servers are children of this shell: the playbook's command asks it to restart those of a host.
restart_host() {
	local port ports=()
	for port in "${!HOST_OF[@]}"; do [ "${HOST_OF[$port]}" != "$1" ] || ports+=("$port"); done
	for port in "${ports[@]}"; do stop "$port"; done
	for port in "${ports[@]}"; do REDIS_SERVER=${NEW:-$REDIS_SERVER} start "$port"; done
}

# shellcheck disable=SC2120 # check passes the arguments
play() {
	local host
	ANSIBLE_NOCOLOR=1 ANSIBLE_PIPELINING=1 ansible-playbook -v -i "$WORK/inventory" -e "@$WORK/vars.json" \
		"$SRC/contrib/ansible/roll.yml" "$@" >"$WORK/played" 2>&1 </dev/null &
	playbook=$!
	OTHER_PIDS+=($!)
	while is_alive "$playbook"; do
		read -rt 1 -u "$asked" host || continue
		echo "# restarting $host"
		restart_host "$host"
	done
	wait "$playbook"
}

mkfifo "$WORK/asked"
exec {asked}<>"$WORK/asked"
printf '%s\n' '[redis]' 127.0.0.{1,2,3} >"$WORK/inventory"
VERSION=$("${NEW:-$REDIS_SERVER}" --version | sed 's/.* v=\([0-9.]*\) .*/\1/')
jq -n --arg redoubt "$REDOUBT" --arg fifo "$WORK/asked" --arg version "${NEW:+$VERSION}" --arg python "$(command -v "$PYTHON")" '
	{ansible_connection: "local", ansible_become: false, ansible_python_interpreter: $python, redoubt: $redoubt,
	 targets: $ARGS.positional, within_seconds: 60, restart_command: "echo {{ host }} >\($fifo)"} +
	if $version != "" then {version: $version} else {} end' --args "${TARGETS[@]}" >"$WORK/vars.json"
check "check mode succeeds" play --check
equal "and reports three restarts" 3 "$(grep -c 'would be drained and restarted' "$WORK/played")"
if play; then pass "the playbook ends well"; else bail "the playbook ends well" "$(tail -n 12 "$WORK/played")"; fi
grep -E '^ +"(yes|  warning)' "$WORK/played" | sed 's/^ */# /'
equal "all run $VERSION" "$VERSION" "$({
	for port in "${DATA[@]}"; do server_version "$port"; done
	for port in "${S[@]}"; do scli "$port" info server | tr -d '\r' | sed -n 's/^\(redis\|valkey\)_version://p' | tail -n 1; done
} | sort -u)"

# --- what the applications noticed ------------------------------------------------------------------

wait_check 30 "all applications go on" all_go_on "$(now_ms)"
end=$(now_ms)
for name in "${!PID[@]}"; do [[ $name == *.work ]] || signal_child KILL "${PID[$name]}"; done
queue_is_empty() {
	[ "$(cli "$(master_port)" exists celery unacked)" = 0 ]
}
[ "$KIND" = cluster ] || wait_for 60 "the worker has done its queue" queue_is_empty

# numbers FILE: that were acknowledged before the end.
numbers() {
	awk -v end="$end" 'NF == 2 && $2 ~ /^[0-9]+$/ && (!end || $1 <= end) { print $2 }' "$1" | sort -u
}

# arrived NAME.WORK: the numbers that the servers have, or that the worker has done.
arrived() {
	local key
	case $1 in
	*.send) end=0 numbers "$FELT/${1%.*}.work" ;;
	*) for key in "${1%.*}" {"{a}","{b}","{c}"}"${1%.*}"; do cli "$(master_port)" -c smembers "$key"; done | sort -u ;;
	esac
}

for file in "$FELT"/*; do
	name=${file##*/}
	case $name in *.write | *.send)
		lost=$(comm -23 <(numbers "$file") <(arrived "$name") | wc -l)
		longest=$(awk 'NF == 2 && $2 ~ /^[0-9]+$/ { if (last && $1 - last > most) most = $1 - last; last = $1 } END { print most }' "$file")
		# Celery can drop the task in its hand when its connection closes: see applications/judge.py.
		allowed=0
		[[ $name != *.send ]] || allowed=$(grep -c 'Connection to broker lost' "$FELT/${name%.*}.work")
		check "$name: $lost of $(numbers "$file" | wc -l) acknowledged are lost, longest wait $longest ms" \
			[ "$lost" -le "$allowed" ]
		;;
	esac
	grep -Ev '^[0-9]+ [0-9]+$' "$file" | cut -d' ' -f 2- | cut -c 1-150 | sort | uniq -c | sed "s/^ */# $name: /"
done
echo "# moves: $(grep -o '"stdout_lines": .*' "$WORK/played" | grep -o '  moved: ' | wc -l)"
finish
