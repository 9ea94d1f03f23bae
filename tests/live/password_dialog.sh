#!/bin/bash
# The dashboard asks for each password that turns out to be missing.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux"

free_ports 2
M=${PORTS[0]} S=${PORTS[1]}
start_node "$M"
start_sentinel "$S" "$M" 1 30000
ALL_UP='1/1 sentinel.* 1/1 node'

# enter_password PROMPT PASSWORD
enter_password() {
	check "the dialog asks: $1" wait_screen "$1"
	screen_keys -l "$2"
	check "the input is masked" wait_screen "Password: \*{${#2}} "
	screen_keys Enter
}

screen_start 80x24 "$REDOUBT" --log "$LOG" "127.0.0.1:$S"
enter_password "A password is needed for .*$S" mistyped
enter_password "Another password is needed for .*$S" "$SENTINEL_PASSWORD"
check "the data nodes need their own" wait_screen 'Password of the data nodes'
screen_keys Escape
check "Esc closes the dialog" wait_lacks 'Password: '
type_line password
enter_password 'Password of the data nodes' "$PASSWORD"
check "all servers are up" wait_screen "$ALL_UP"
scli "$S" client kill type normal >/dev/null
SENTINEL_IS_POLLED="PASSWORD=$SENTINEL_PASSWORD is_polled $S"
wait_check 30 "the Sentinel's password is kept for new connections" eval "$SENTINEL_IS_POLLED"
equal "the log has no password" 0 "$(grep -c -e "$PASSWORD" -e "$SENTINEL_PASSWORD" "$LOG")"

screen_start 80x24 "$REDOUBT" --no-history --askpass "127.0.0.1:$S"
wait_screen '^Password:' && screen_keys "$PASSWORD" Enter
enter_password 'Password of the target' "$SENTINEL_PASSWORD"
check "--askpass is no dead end" wait_screen "$ALL_UP"

# Behind published ports, a data node is not known to be a member before the login.
free_ports 1
start_node "${PORTS[0]}"
scli "$S" sentinel remove mymaster >/dev/null
screen_start 80x24 "$REDOUBT" --no-history --sentinel-pass-file "$SENTINEL_PASS_FILE" "127.0.0.1:$S" "127.0.0.1:${PORTS[0]}"
check "it asks for a target outside the shown deployment" wait_screen "password is needed for .*${PORTS[0]}"
finish
