# shellcheck shell=bash disable=SC2317
# Clients as the judge of the torture: beside the redoubt that is tortured a quiet one watches the same servers for the whole
# round, and a new one each incident. Plain clients and real applications work on each master. verdict.py holds what line 2
# said against what they felt.
#
#   judges_start KIND     once the demo is ready
#   oncall_start MODE S   incidents on each deployment, as oncall.py says; none begins later than in S seconds
#   oncall_began          whether those of a storm have chosen their servers
#   oncall_runs           whether they still go on
#   oncall_mended         afterwards: whether all is well again
#   judges_stop           before the demo ends
#   judges_verdict        of all rounds

HERE=$SRC/tests/live/torture
JUDGE_SOCKET=redoubt-live-$$-judge
JUDGE_PIDS=()
ROUNDS=0
# A tag for each third of the slots: its shard at the beginning, and later another's maybe.
JUDGE_TAGS=(b c a)
export JUDGE_SOCKET MOVES REDOUBT PYTHONDONTWRITEBYTECODE=1 PYTHONWARNINGS=ignore C_FORCE_ROOT=1

for PYTHON in python3 /usr/bin/python3 ""; do "${PYTHON:-false}" -c 'import redis.cluster, celery' 2>/dev/null && break; done
[ -n "$PYTHON" ] || skip_all "redis or celery (the packages python3-redis and python3-celery) are not here"

# ioredis is taken from NODE_PATH, else installed beside redoubt, where applications.sh has it.
has_ioredis() {
	node -e 'require("ioredis")' 2>/dev/null
}
if ! has_ioredis; then
	export NODE_PATH=${REDOUBT%/*}/applications/node_modules
	has_ioredis || npm install --prefix "${NODE_PATH%/*}" --no-audit --no-fund ioredis >"$WORK/npm.log" 2>&1 </dev/null
fi
if has_ioredis; then
	export NODE_PATH=${NODE_PATH:-.}
else
	unset NODE_PATH
	skip "ioredis: no node here, or npm did not install it"
fi

judge_tm() {
	tmux -u -L "$JUDGE_SOCKET" "$@"
}
trap 'judge_tm kill-server 2>/dev/null; cleanup' EXIT

judge_secret() {
	awk -v kind="$1" '$1 == kind { print $2 }' "$FOLDER/passwords"
}

# judge_ports ROLE: of the demo's nodes; "cluster" for those of the cluster.
judge_ports() {
	awk -v role="$1" '$2 ~ role { print $1 }' "$FOLDER/nodes.txt"
}

# judge_run FILE COMMAND...: in the background until judges_stop.
judge_run() {
	local file=$1
	shift
	"$@" >>"$JUDGES/$file" 2>&1 </dev/null &
	JUDGE_PIDS+=($!)
	OTHER_PIDS+=($!)
	disown
}

judge_client() {
	PASSWORD=$(judge_secret data) SENTINEL_PASSWORD=$(judge_secret sentinel) judge_run "$1" "$TOOL" "${@:2}"
}

read_line_2() {
	local line
	while line=$(judge_tm capture-pane -p -S 0 -E 2 -t "=$1:" 2>/dev/null); do
		read -r line < <(status_rows <<<"$line")
		echo "$((${EPOCHREALTIME/[^0-9]/} / 1000)) $line"
		read -rt 0.25 -u "$SILENCE"
	done
}

# judge_deployment NAME PORT: the quiet redoubt, with its line 2 in NAME.all.screen, and the applications.
judge_deployment() {
	local name=$1 port=$2
	judge_tm new-session -d -s "$name" -x 200 -y 24 env REDISCLI_AUTH="$(judge_secret data)" \
		REDOUBT_SENTINEL_AUTH="$(judge_secret sentinel)" "$REDOUBT" -c /dev/null --read-only --no-history \
		--record "$JUDGES/$name.all.rec" --interval 1 "127.0.0.1:$port"
	judge_run "$name.all.screen" read_line_2 "$name"
	judge_run "$name.errors" "$PYTHON" "$HERE/writers.py" "$name"
	DEPLOYMENTS+=("$name")
}

judges_start() {
	local kind=$1 ports port work tag
	build_tool judge
	ROUNDS=$((ROUNDS + 1))
	DEPLOYMENTS=()
	export JUDGES=$WORK/round-$ROUNDS FELT=$WORK/round-$ROUNDS/felt
	mkdir -p "$FELT"
	judge_tm -f /dev/null new-session -d -s keep -x 10 -y 3 cat
	judge_tm set -g status off
	mapfile -t ports < <(judge_ports '^sentinel')
	if [ "$kind" != cluster ]; then
		judge_client sentinel.read read sentinel mymaster "${ports[@]}"
		# Each asks another Sentinel first: while they disagree clients go to different masters.
		for port in "${ports[@]}"; do
			judge_client "sentinel.write-$port" write sentinel mymaster "${ports[@]}"
			ports=("${ports[@]:1}" "$port")
		done
		judge_deployment sentinel "${ports[0]}"
	fi
	mapfile -t ports < <(judge_ports '^cluster')
	if [ "$kind" != sentinel ]; then
		for tag in "${JUDGE_TAGS[@]}"; do
			for work in write read; do
				judge_client "cluster.$work-$tag" "$work" cluster "{$tag}" "${ports[@]}"
			done
		done
		judge_deployment cluster "${ports[0]}"
	fi
}

judges_stop() {
	local pid log
	for log in "$FOLDER"/nodes/*/server.log; do cp "$log" "$JUDGES/$(basename "${log%/*}").log"; done
	judge_tm kill-server 2>/dev/null
	for pid in ${JUDGE_PIDS[@]+"${JUDGE_PIDS[@]}"}; do signal_child TERM "$pid"; done
	JUDGE_PIDS=()
}

oncall_start() {
	local name
	ONCALL_PIDS=()
	for name in "${DEPLOYMENTS[@]}"; do
		"$PYTHON" "$HERE/oncall.py" "$name" "$SEED" $(($(now_ms) + $2 * 1000)) "$1" >>"$JUDGES/$name.errors" 2>&1 </dev/null &
		ONCALL_PIDS+=($!)
		OTHER_PIDS+=($!)
	done
}

oncall_began() {
	[ "$(wc -l <"$JUDGES/storm")" = "${#DEPLOYMENTS[@]}" ]
}

oncall_runs() {
	local pid
	for pid in "${ONCALL_PIDS[@]}"; do is_child "$pid" && is_alive "$pid" && return; done
	return 1
}

oncall_mended() {
	local pid status=0
	for pid in "${ONCALL_PIDS[@]}"; do
		signal_child TERM "$pid"
		wait "$pid" && continue
		[ $? != 1 ] || fail "oncall.py works" "$(tail -n 15 "$JUDGES"/*.errors)"
		status=1
	done
	return "$status"
}

judges_verdict() {
	local count text
	"$PYTHON" "$HERE/verdict.py" "$WORK" 2>&1 | tee "$WORK/summary" | sed 's/^/# /'
	[ -s "$WORK/checks" ] || bail "there is a verdict"
	while read -r count text; do
		if [ "$count" = 0 ]; then pass "$text"; else fail "$text: $count times not so"; fi
	done <"$WORK/checks"
}
