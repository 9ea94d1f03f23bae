#!/bin/bash
# Every node of a deployment is restarted by following the screen of :roll alone, while applications work: no acknowledged write
# is lost, and they notice nothing but the moves. When redoubt is killed and started again, the plan is the same.
#
# Without variables a Sentinel set is restarted under one writer. The long form has all applications, kills redoubt after
# each step, and can upgrade:
#
#   ROLL="sentinel cluster plain hosts"   the deployments, one after the other
#   ROLL_TO="FOLDER..."                   each of them goes to the server in each of these folders
#   ROLL_SHOW=1                           prints the screen at each step
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016,SC2153 source-path=SCRIPTDIR
if [ -n "${ROLL:-}" ] && [ -z "${ROLL_ONE:-}" ]; then
	status=0
	read -ra folders <<<"${ROLL_TO:-}"
	for folder in "${folders[@]:-}"; do
		for kind in $ROLL; do
			echo "# $kind${folder:+, to $folder}"
			ROLL_ONE=$kind ROLL_TO=$folder bash "$0" || status=1
		done
	done
	exit "$status"
fi

# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"
# shellcheck source=applications/run.sh
. "$SRC/tests/live/applications/run.sh"
# shellcheck source=roll/deployments.sh
. "$SRC/tests/live/roll/deployments.sh"

KIND=${ROLL_ONE:-sentinel} LONG=${ROLL_ONE:-} GOAL=
NEW_SERVER=$REDIS_SERVER
if [ -n "${ROLL_TO:-}" ]; then
	NEW_SERVER=$(PATH=$ROLL_TO command -v valkey-server redis-server | head -n 1)
	VERSION=$("$NEW_SERVER" --version | sed -n 's/.* v=\([0-9]*\.[0-9]*\)\..*/\1/p')
	GOAL=" to $VERSION"
fi
[ "$KIND" != hosts ] || GOAL+=" hosts"

# --- the operator: reads the screen, and nothing else -------------------------------------------------

STEP='│ now +(restart|reboot|Enter|all done)'

start_screen() {
	# shellcheck disable=SC2016
	screen_start 100x30 sh -c 'echo $$ >"$0"; exec "$@"' "$WORK/pid" "$REDOUBT" --config "$WORK/config.ini" --log "$LOG"
	wait_screen "$NODES/$NODES nodes" 60 || bail "redoubt finds all nodes"
}

rows() {
	screen_text | grep -E '^│ +([^ ]+ +)?(127\.0\.0\.)?[0-9]+(:[0-9]+)? +(replica|MASTER|Sentinel)|of [0-9]+ done'
}

has_rows() {
	[ "$(rows)" = "$1" ]
}

is_at_a_step() {
	local screen
	screen=$(screen_text)
	grep -Eq "$STEP" <<<"$screen" && ! grep -Eq 'let redoubt read' <<<"$screen" && ! grep -qF "$DID" <<<"$screen"
}

survives_a_kill() {
	local before
	# A row says how its node came back a moment after the tick; never, if the node went before redoubt had seen it.
	wait_for 10 "how each came back" screen_lacks '[0-9] +done +│' >/dev/null || :
	before=$(rows)
	kill -KILL "$(cat "$WORK/pid")"
	start_screen
	type_line roll
	wait_for 60 "the same rows" has_rows "$before" && wait_for 60 "the step" is_at_a_step && return
	printf '# before:\n%s\n# after:\n%s\n' "$before" "$(screen_text)"
	return 1
}

# restart PORT...: as a service manager does it, all at once.
restart() {
	local port REDIS_SERVER=$NEW_SERVER
	for port; do signal_child TERM "${NODE_PID[$port]}"; done
	for port; do
		wait_for 60 "server on port $port ends" is_gone "${NODE_PID[$port]}"
		if [[ " ${S[*]} " == *" $port "* ]]; then restart_node "$port" --sentinel; else restart_node "$port"; fi
	done
}

# Types the name that the sheet asks for. On a busy machine a proof may be late just then, or the move too slow: it is
# the next step again.
confirm() {
	local name
	screen_keys Enter
	wait_screen "$PROMPT|$BLOCKED|no next step now|no switchover is possible" 30 || return
	if screen_has 'no next step now'; then
		screen_text | sed 's/^/# /'
		note_retry "the step was withdrawn: $DID"
		DID=$NOTHING
		wait_lacks 'no next step now' 30
		return
	fi
	screen_has "$PROMPT" && sheet_listens || return
	name=$(prompted_name)
	answer "$name" && wait_screen 'Done|Promoted|Failed|[Nn]ot sent' 90 || return
	screen_has Done || { screen_text | sed 's/^/# /' && note_retry "the step failed: $DID" && DID=$NOTHING; }
	screen_keys Escape
	wait_lacks "$DIALOG_EXIT"
}

take_step() {
	local screen host
	screen=$(screen_text)
	[ -z "${ROLL_SHOW:-}" ] || echo "$screen"
	DID=$(grep -Eo 'now +(restart|reboot) [^ ]+|now +Enter (switches master|writes the file of) [^ ]+' <<<"$screen")
	[[ $DID != *restart* ]] || ! grep -Eq '→ [^ ]+ +Sentinel' <<<"$screen" || grep -q "keep  *the Sentinel's configuration file" <<<"$screen" ||
		fail "a Sentinel's step says that its file must stay" "$screen"
	case $DID in
	*"Enter switches"*) confirm && { [ "$DID" = "$NOTHING" ] || MOVES=$((MOVES + 1)); } ;;
	*Enter*) confirm ;;
	*reboot*)
		host=${DID##* }
		# shellcheck disable=SC2086
		restart ${ON_HOST[${host%:}]}
		;;
	*restart*) restart "$(sed -n 's/.*│ type  *service restart [a-z]*-\([0-9]*\) .*/\1/p' <<<"$screen")" ;;
	*) DID=$NOTHING ;; # the plan has changed its mind since the last look
	esac
}

NOTHING='no step yet' MOVES=0
follow_the_screen() {
	local step
	DID=$NOTHING
	for ((step = 0; step < 40; step++)); do
		wait_for 120 "a next step" is_at_a_step || bail "the plan goes on after: $DID" "$(screen_text)"
		if [ "$step" -gt 0 ] && { [ "$LONG" ] || [ "$step" = 1 ]; }; then
			if survives_a_kill; then pass "the same plan after a kill, behind: ${DID#now  *       }"; else bail "the same plan after a kill"; fi
		fi
		! screen_has 'now +all done' || return 0
		take_step || bail "the step is taken: $DID" "$(screen_text)"
	done
	bail "the plan comes to an end" "$(screen_text)"
}

# --- the trial ----------------------------------------------------------------------------------------

plan() {
	"$REDOUBT" --config "$WORK/config.ini" --roll --format json </dev/null | jq -r "$1"
}

"start_${KIND}_deployment"
cat >"$WORK/config.ini" <<-END
	[deployment orders]
	targets = $TARGETS
	pass-file = $PASS_FILE
	restart-command = service restart {kind}-{port}
END
chmod 600 "$WORK/config.ini"
mkdir "$FELT"
export PASSWORD SENTINELS="${S[*]}" DATA_PORTS="${DATA[*]}" NODE_PATH=$MODULES/node_modules PYTHONDONTWRITEBYTECODE=1 \
	PYTHONWARNINGS=ignore C_FORCE_ROOT=1
"run_${KIND}_applications"
wait_for 180 "all applications work" all_go_on 0 || bail "all applications work" "$(tail -n 3 "$FELT"/* "$WORK"/*.err 2>&1)"
cli "${DATA[1]}" config set maxmemory 12gb >/dev/null

begin=$(now_ms)
start_screen
type_line "roll$GOAL"
wait_screen "0 of $STEPS done" 60 || bail "the plan opens"
wait_equal 60 "--roll says that the first step is safe" "1 0 $STEPS next" plan '"\(.status) \(.done) \(.total) \(.steps[0].state)"'
follow_the_screen

[ -z "${ROLL_SHOW:-}" ] || screen_text
check "a setting that was in no file is named" wait_screen "${DATA[1]} changed its maxmemory" 30
wait_equal 60 "--roll says that all is done" "0 $STEPS" plan '"\(.status) \(.done)"'
for port in "${DATA[@]}" "${S[@]}"; do
	[ -z "${VERSION:-}" ] || equal "$port runs the new version" "$VERSION" "$(version_at "$port" | cut -d. -f1,2)"
done
check "the log has the beginning" logged ' \+roll '
check "... a step" logged ' \+roll-step .*is done'
check "... and the end" logged ' -roll .*done'
check "the state folder has no password" eval '! grep -rqF "$PASSWORD" "$HOME/.local/state/redoubt" --include="*.roll"'

wait_for 30 "all applications go on" all_go_on "$(now_ms)" || :
if all_live >"$WORK/ended"; then pass "all applications are alive"; else fail "all applications are alive" "$(cat "$WORK/ended")"; fi
wait_check 60 "no acknowledged write is lost, and only the moves ($MOVES) were noticed" "judge_$KIND" "$begin" "$(now_ms)"
sed 's/^/# /' "$WORK/judged"

screen_keys Enter
wait_check 30 "Enter ends the plan, and its file goes" eval '! ls "$HOME"/.local/state/redoubt/*.roll'
finish
