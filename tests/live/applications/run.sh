# shellcheck shell=bash disable=SC2317,SC2153
# Starts the real applications of this folder, and looks whether they go on. The test has master_port.

HERE=$SRC/tests/live/applications
FELT=$WORK/felt # what each application prints
declare -A PROGRAM=() PID=()

for PYTHON in python3 /usr/bin/python3 ""; do "${PYTHON:-false}" -c 'import redis, celery' 2>/dev/null && break; done
[ -n "$PYTHON" ] || skip_all "redis or celery (the packages python3-redis and python3-celery) are not here"

# Installs the modules for node beside redoubt, once for all runs.
MODULES=$(dirname "$REDOUBT")/applications
find_modules() {
	command -v node >/dev/null || return
	[ -d "$MODULES/node_modules/bullmq" ] ||
		npm install --prefix "$MODULES" --no-audit --no-fund ioredis bullmq >"$WORK/npm.log" 2>&1 </dev/null
}

# run NAME.WORK COMMAND...: an application that prints what it does.
run() {
	local name=$1
	shift
	PROGRAM[$name]=$(printf '%q ' "$@")
	start "$name"
}

# Once they have loaded, applications run at a lower priority, so that they do not slow down the servers and redoubt. Workers
# keep theirs, or their queues would grow without end on a busy machine.
lower_priority() {
	local name
	for name in "${!PID[@]}"; do
		[[ $name == *.work ]] || ! is_child "${PID[$name]}" || renice -n 10 -p "${PID[$name]}" >/dev/null
	done
}

start() {
	(cd "$HERE" && eval "exec ${PROGRAM[$1]}") >>"$FELT/$1" 2>>"$WORK/$1.err" </dev/null &
	PID[$1]=$!
	OTHER_PIDS+=($!)
	disown
}

run_all() {
	local work
	run redis-py.write "$PYTHON" clients.py write
	for work in blpop xreadgroup subscribe; do run "$work.hear" "$PYTHON" clients.py "$work"; done
	run celery.send "$PYTHON" tasks.py
	run celery.work "$PYTHON" -m celery --quiet -A tasks worker --pool solo --without-gossip --without-mingle
	if find_modules; then
		run ioredis.write node ioredis.js write
		run bullmq.send node ioredis.js send
		run bullmq.work node ioredis.js work
	else
		skip "ioredis and BullMQ: no node here, or npm did not install them"
	fi
}

run_others() {
	local program
	for program in "$APPLICATIONS_OTHER"/*; do run "${program##*/}" "$program"; done
}

# Fails if an application has ended, and starts it again for the next move.
all_live() {
	local name status=0
	for name in "${!PROGRAM[@]}"; do
		is_alive "${PID[$name]}" && continue
		echo "$name ended: $(tail -n 3 "$FELT/$name" "$WORK/$name.err")"
		start "$name"
		status=1
	done
	return "$status"
}

# all_go_on SINCE_MS: each did something after that.
all_go_on() {
	local name
	hear_something
	for name in "${!PROGRAM[@]}"; do
		tail -n 20 "$FELT/$name" | awk -v since="$1" '$1 > since && $2 ~ /^[0-9]+$/ { found = 1 } END { exit !found }' || return
	done
}

hear_something() {
	printf '%s\n' "rpush list 1" "xadd stream * a 1" "publish channel 1" | cli "$(master_port)"
}
