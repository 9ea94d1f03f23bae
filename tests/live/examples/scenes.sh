# shellcheck shell=bash disable=SC2317 source-path=SCRIPTDIR
# Runs the examples of one page of the manual. The test tests/live/examples_PAGE.sh sources this file, defines a function
# scene_NAME for each scene that the page's markers name, and ends with `run_scenes docs/PAGE.md`.
#
# Each scene has its own network, processes, /etc, /run and home directory, which vanish when it ends.
# ONLY=SCENE runs one scene, and UPDATE_EXAMPLES=1 writes the real output into the page.

# shellcheck source=../lib.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib.sh"
# shellcheck source=../host/private.sh
. "$SRC/tests/live/host/private.sh"
# shellcheck source=servers.sh
. "$SRC/tests/live/examples/servers.sh"
need_redoubt

TEST=$(realpath "$0")
REDOUBT=$(realpath "$REDOUBT")
# The pages show the output for Redis 7.0. With other servers, only the exit statuses count.
[ "$SERVER_VERSION" = 700 ] || export STATUS_ONLY=1

page() {
	python3 "$SRC/tests/live/examples/page.py" "$1" "$PAGE" "${@:2}"
}

# block NAME: prints a marked block that is no session, such as a configuration file.
block() {
	echo "$SCENE $1" >>"$USED_BLOCKS"
	page print "$SCENE" "$1"
}

# example NAME [STATUS]: runs a console block, whose last command must exit with STATUS (default 0). A failure ends the scene.
# VARIES=REGEX before the call names lines of the page that are not always printed.
# ANSWER=TEXT runs the block in a terminal, and types that text at each of redoubt's prompts.
example() {
	judge_example 1 "$@"
}

# await_example NAME [STATUS]: the same for commands that change nothing. They are repeated until the servers have settled.
await_example() {
	judge_example 5 "$@"
}

judge_example() {
	local attempts=$1 name=$2 attempt errors
	echo "$SCENE $name" >>"$USED_BLOCKS"
	for ((attempt = 1; ; attempt++)); do
		errors=$(page run "$SCENE" "$name" "${3:-0}" 2>&1) && break
		[ "$attempt" -lt "$attempts" ] || bail "$SCENE $name" "$errors"
		note_retry "$SCENE $name: ${errors%%$'\n'*}"
		sleep $((2 * attempt))
	done
	pass "$SCENE $name"
}

# open_screen ARGUMENT...: redoubt in a terminal, for screen_keys, type_line and the like.
open_screen() {
	command -v tmux >/dev/null || skip_all "tmux is not installed"
	screen_start 80x24 redoubt "$@"
}

# screen_example NAME TITLE REGEX: once the screen shows REGEX, the block must match the dialog or pane with that title.
# ROWS=/FIRST/,/LAST/ before the call selects a part of it.
screen_example() {
	echo "$SCENE $1" >>"$USED_BLOCKS"
	wait_screen "$3" 90 || bail "$SCENE $1"
	wait_for 30 "the box '$2' matches" judge_box "$1" "$2" || bail "$SCENE $1" "$(judge_box "$1" "$2" 2>&1)"
	pass "$SCENE $1"
}

judge_box() {
	screen_text | sed -n "/^┌ $2/,/^└/p" | sed -n "${ROWS:-}p" | page screen "$SCENE" "$1"
}

# --- inside a scene's namespaces -------------------------------------------------------------------

play_scene() {
	trap - EXIT # everything ends with this process
	private_copy /etc || skip_all "no overlay file system here"
	create_hosts || bail "the hosts are created"
	mkdir /run/bin
	ln -s "$REDOUBT" /run/bin/redoubt
	ln -s "$REDIS_CLI" /run/bin/redis-cli
	unset -f redoubt
	unset SUDO_USER SSH_CONNECTION XDG_CONFIG_HOME
	export PATH=/run/bin:$PATH USER=oncall TZ=UTC
	cd "$HOME" || exit
	"scene_${SCENE//-/_}"
	finish
}

# --- outside ---------------------------------------------------------------------------------------

isolated() {
	unshare --net --uts --pid --fork --mount-proc --kill-child \
		sh -c 'mount -t tmpfs -o mode=755 tmpfs /run && TMPDIR=/run exec "$@"' sh "$@"
}

# A stall of the machine changes what redoubt reports, so a scene is staged up to three times. An outdated example fails each time.
run_scene() {
	local results=$WORK/$1.tap attempt attempts=3
	[ -z "${ONLY:-}${UPDATE_EXAMPLES:-}" ] || attempts=1
	for ((attempt = 1; ; attempt++)); do
		SCENE=$1 REDOUBT=$REDOUBT isolated bash "$TEST" >"$results" 2>&1 && break
		grep -q '^not ok' "$results" || echo "not ok - the scene $1 runs to its end" >>"$results"
		[ "$attempt" -lt "$attempts" ] || break
		note_retry "the scene $1"
		grep -v '^ok' "$results" | note_retry_cause
	done
	adopt_results "$results"
}

# run_scenes PAGE
run_scenes() {
	local scene
	PAGE=$SRC/$1
	[ -z "${SCENE:-}" ] || play_scene
	command -v python3 >/dev/null || skip_all "python3 is not installed"
	isolated sh -c 'ip netns add probe && ip link add type veth && ip link add type bridge' 2>/dev/null ||
		skip_all "it needs root and network namespaces"
	export USED_BLOCKS=$WORK/used-blocks
	for scene in ${ONLY:-$(page list | awk '!seen[$1]++ { print $1 }')}; do run_scene "$scene"; done
	[ -n "${ONLY:-}" ] || [ $((FAILED + SKIPPED)) != 0 ] ||
		equal "the scenes use every marked block of $1" "$(page list | sort)" "$(sort -u "$USED_BLOCKS")"
	finish
}
