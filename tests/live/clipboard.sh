#!/bin/bash
# y copies an address, an event, an advised command and a timeline, also through a tmux with its default settings.
# The test's own tmux plays the operator's terminal: it stores what it receives by OSC 52.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
printf '%s\n' "tmux 3.2" "$(tmux -V)" | sort -VC || skip_all "tmux is older than 3.2"

# copies REGEX KEY...
copies() {
	screen_keys "${@:2}" y
	wait_for 30 "the clipboard has /$1/" clipboard_has "$1"
}

clipboard_has() {
	tm show-buffer | grep -Ex -- "$1"
}

RECORDING=$(cd "$(dirname "$0")/../golden" && pwd)/valkey-crash.rec
free_ports 3
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} SENTINEL=${PORTS[2]}
start_node "$MASTER"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER" "replica-priority 0"
wait_for 60 "the replica is in sync" cluster_is_linked "$REPLICA"
start_sentinel "$SENTINEL" "$MASTER" 1 30000
COMMAND=("$REDOUBT" --no-history --rewrite-config try --timeout 20 --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" "127.0.0.1:$SENTINEL")

screen_start 80x24 env -u TMUX "${COMMAND[@]}"
tm set -s set-clipboard on
check "the status has advice" wait_screen 'to do: CONFIG SET' 60
screen_keys '!'
check "! lists the problems" wait_screen '^┌ Problems +[1-9]' 60
check "y copies the advised command" copies \
	"\(unset REDISCLI_AUTH VALKEYCLI_AUTH; redis-cli -e --askpass -h 127.0.0.1 -p $REPLICA CONFIG SET replica-priority 100\)"
type_line "node $REPLICA"
check "and a server's full address" copies "127.0.0.1:$REPLICA"
type_line "note disk ü full"
screen_keys 5
type_line "filter disk"
wait_screen '\+note' 60
check "and an event" copies '[0-9T:.Z-]+ \+note .*disk ü full.*'

echo 'set -s exit-unattached on' >"$WORK/inner.conf"
screen_start 80x24 env -u TMUX TERM=xterm-256color tmux -u -L inner -f "$WORK/inner.conf" new-session "${COMMAND[@]}"
tm set -s set-clipboard on
wait_screen 'to do: CONFIG SET' 60
check "through tmux" copies "127.0.0.1:$MASTER"
tmux -L inner kill-server

screen_start 80x24 env -u TMUX "$REDOUBT" --replay "$RECORDING" --at -1
tm set -s set-clipboard on
wait_screen REPLAY 60
check "a failover's timeline" copies '# odown +[0-9]+ +[0-9]+' 9
equal "a shell would run none of its lines" 0 "$(tm show-buffer | grep -cv '^# ')"
screen_stop
finish
