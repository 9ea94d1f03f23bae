#!/bin/bash
# Where an old master's writes cannot be kept, redoubt makes nothing worse, and says what is lost: a user who may not read the
# stream, a master that wants replicas, and a full disk.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/containers/namespace.sh" --mount
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
command -v tmux >/dev/null || skip_all "no tmux here"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"
# shellcheck source=actions/give_back.sh
. "$SRC/tests/live/actions/give_back.sh"

# all_nodes COMMAND...
all_nodes() {
	local port
	for port in "${DATA[@]}"; do cli "$port" "$@" >/dev/null; done
}

# late COUNT: as many writes for the old master, in one go.
late() {
	local i
	for ((i = 1; i <= $1; i++)); do printf 'SET late:%d %0100d\r\n' "$i" 0; done |
		REDISCLI_AUTH=$PASSWORD timeout 60 "$REDIS_CLI" -h 127.0.0.1 -p "$old" --pipe 2>&1 | tail -n 1
}

# reason: of the last ones that were lost.
reason() {
	redoubt --lost-writes --format json | jq -rs '[.[] | select(.state == "lost")][-1].reason'
}

says() {
	reason | grep -Eq "$1" || { redoubt --lost-writes; return 1; }
}

# loses TEXT REGEX COUNT: a failover by hand, after which the old master takes so many writes.
loses() {
	local before
	wait_for 180 "it settles" settled
	fail_over
	before=$(info_field "$old" stats sync_full)
	echo "# $(late "$3")"
	check "$1: it says that they are lost, and why" wait_for 60 "the reason" says "$2"
	equal "$1: the old master was asked for no copy" "$before" "$(info_field "$old" stats sync_full)"
}

start_set
cli "$(master_port)" set before 1 >/dev/null # a master without keys is a worry of its own

# --- who may not ---------------------------------------------------------------------------------------

all_nodes acl setuser watcher on ">$PASSWORD" '~*' '&*' +@all -psync
start_redoubt --user watcher --no-history
loses "no permission" "psync|permission" 300
stop_redoubt

# --- a master that wants replicas ---------------------------------------------------------------------

start_redoubt --no-history
all_nodes config set min-replicas-to-write 1
wait_for 180 "it settles" settled
fail_over
equal "min-replicas-to-write: the old master refuses all, as without redoubt" "errors: 300, replies: 300" "$(late 300)"
stop_redoubt
start_redoubt --no-history
wait_for 60 "the Sentinels demote it" eval '[ "$(info_field "$old" replication role)" = slave ]'
wait_for 180 "it settles" settled
equal "min-replicas-to-write: after a late start, hellos are no lost writes" null "$(reason)"
all_nodes config set min-replicas-to-write 0
stop_redoubt

# --- a full disk ---------------------------------------------------------------------------------------

if [ -n "${REDOUBT_IN_NAMESPACE:-}" ] && mkdir "$WORK/small" && mount -t tmpfs -o size=64k tmpfs "$WORK/small" 2>/dev/null; then
	all_nodes config set repl-backlog-size 64mb
	wait_for 180 "it settles" settled
	cd "$WORK/small" || exit
	screen_redoubt 140x40 --keep-writes "127.0.0.1:${S[0]}"
	wait_sentinels 3
	fail_over
	echo "# $(late 3000)"
	open_give_back 3000
	save_to_file mymaster
	check "a full disk: it says so" wait_screen 'No space left on device' 30
	check "no half of a file stays" eval '[ -z "$(ls "$WORK/small")" ]'
	leave_sheet
	check "the writes are still kept" open_give_back 3000
	screen_stop
	cd "$WORK" || exit
	umount -l "$WORK/small" # the terminal may still be in it
else
	skip "a full disk: no file system can be mounted here"
fi
finish
