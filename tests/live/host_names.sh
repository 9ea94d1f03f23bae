#!/bin/bash
# Host names from reverse lookups, with a hosts file and a name server that exist only in this test's namespaces.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=containers/namespace.sh
. "$(dirname "$0")/containers/namespace.sh" --net --mount
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "namespaces are not allowed here"
{ command -v tmux && command -v ip && command -v python3; } >/dev/null || skip_all "no tmux, ip or python3 here"
server_has 700 || skip_all "these servers cannot choose their source address"

ip link set lo up
cat >"$WORK/hosts" <<END
127.0.0.1 localhost
10.9.0.1 db-1.example.test
10.9.0.2 db-2.example.test
10.9.0.3 ip-10-9-0-3.example.test
10.9.0.4 pool.example.test
10.9.0.99 pool.example.test
END
echo "hosts: files dns" >"$WORK/nsswitch.conf"
printf '%s\n' "nameserver 127.0.0.1" "options timeout:30 attempts:5" >"$WORK/resolv.conf"
for file in hosts nsswitch.conf resolv.conf; do
	mount --bind "$WORK/$file" "/etc/$file" || skip_all "/etc/$file cannot be replaced"
done
export RESOLV_MULTI=on

# It calls 10.9.0.5 by a name that belongs to another address, and never answers about 10.9.0.6.
python3 - "$WORK/queries" <<'END' &
import socket, sys
server = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
server.bind(("127.0.0.1", 53))
server.settimeout(600)
with open(sys.argv[1], "w", buffering=1) as log:
    while True:
        query, peer = server.recvfrom(512)
        question = query[12:query.index(0, 12) + 5]
        first, kind = question[1:1 + question[0]].decode(), question[-4:-2]
        print(first, file=log)
        data = b"\x05other\x04test\0" if first == "5" else bytes([10, 9, 0, 77])
        if first != "6":
            record = b"\xc0\x0c" + kind + b"\0\1\0\0\0\0\0" + bytes([len(data)]) + data
            server.sendto(query[:2] + b"\x81\x80\0\1\0\1\0\0\0\0" + question + record, peer)
END
OTHER_PIDS+=($!)
disown
wait_for 30 "the name server listens" test -e "$WORK/queries"

start_at() {
	ip address add "10.9.0.$1/32" dev lo
	start_node "700$1" "bind 127.0.0.1 10.9.0.$1" "bind-source-addr 10.9.0.$1" "${@:2}"
}
start_at 1
for n in 2 3 4 5 6; do start_at $n "replicaof 10.9.0.1 7001"; done
for n in 2 3 4 5 6; do wait_for 60 "replica $n is in sync" cluster_is_linked "700$n"; done
TARGET=10.9.0.1:7001

# shows_no_name ARG...: the dashboard shows addresses, and has asked the name server nothing.
shows_no_name() {
	local before
	before=$(wc -l <"$WORK/queries")
	redoubt --dump 100x30 "$@" "$TARGET" | grep -E '10\.9\.0\.1:7001 +master' &&
		[ "$(wc -l <"$WORK/queries")" = "$before" ]
}
printf '%s\n' "[ui]" "reverse-dns = no" >"$WORK/off.conf"
check "the setting turns the lookups off" shows_no_name --config "$WORK/off.conf"
maps=()
for n in 1 2 3 4 5 6; do maps+=(--map "10.9.0.$n=127.0.0.1"); done
check "a mapped address is not looked up" shows_no_name "${maps[@]}"

screen_redoubt 100x30 --record "$WORK/names.rec" "$TARGET"
check "the master has its host's name" wait_screen 'db-1:7001 +master'
check "and so has a replica" wait_screen 'db-2:7002 +replica'
wait_for 30 "the name server is asked about the last host" grep -qx 6 "$WORK/queries"
wait_for 30 "the name of 10.9.0.5 is checked" grep -qx other "$WORK/queries"
check "a lookup that hangs delays no connection" wait_screen '10\.9\.0\.6:7006 +replica +up'

type_line "node db-2.example.test:7002"
check "a command accepts the whole name, and the details have the address" wait_screen 'db-2:7002 +10\.9\.0\.2:7002'
screen_keys Escape
wait_lacks 'db-2:7002 +10\.9\.0\.2:7002'

# The file is mounted, so it must keep its inode.
renamed=$(sed s/db-2/db-9/ "$WORK/hosts")
echo "$renamed" >"$WORK/hosts"
kill_node 7002
restart_node 7002
check "a new run id brings a new lookup" wait_screen 'db-9:7002 +replica +up'
check "a name that spells the address is ignored" screen_has '10\.9\.0\.3:7003 +replica'
check "so is the name of several addresses" screen_has '10\.9\.0\.4:7004 +replica'
check "and a name that leads elsewhere" screen_has '10\.9\.0\.5:7005 +replica'

type_line "drain db-1"
wait_screen "$DIALOG_ASKS"
screen_keys C-o
check "a dialog's details have the name and the address" wait_screen 'db-1:7001 is 10\.9\.0\.1:7001'
check "also of a host" screen_has 'db-1 is 10\.9\.0\.1'
leave_sheet

type_line "promote db-9:7002"
check ":promote opens the dialog for that replica" wait_screen '(→|->) db-9:7002'
leave_sheet
kill_node 7003
wait_screen '10\.9\.0\.3:7003 .*down'
type_line "node 10.9.0.3:7003"
screen_keys f
check "f on a dead server says that another one is preselected" wait_screen '7003 is down, so the best candidate'
check "and is no dead end" screen_lacks 'FIX FIRST'
leave_sheet
restart_node 7003
wait_for 60 "replica 3 is in sync again" cluster_is_linked 7003
screen_keys q
wait_check 30 "a lookup that hangs does not delay the exit" screen_ended

# Each of these waits for the lookup that hangs, so they run together.
redoubt --ok-to-stop db-9 --format json "$TARGET" >"$WORK/gate" &
gate=$!
redoubt --switchover db-1:7001 --to db-1 --yes "$TARGET" >"$WORK/switchover" 2>&1 &
wait "$gate" $!
check "a gate accepts the screen's host name" grep -F '"10.9.0.2:7002"' "$WORK/gate"
check "and so does a switchover" grep -F 'db-1 is already master' "$WORK/switchover"

: >"$WORK/hosts"
check "a replay has the recorded names" grep -E 'db-1:7001 +master' <("$REDOUBT" --replay "$WORK/names.rec" --at -1s --dump 100x30)
for format in text json; do
	equal "--once keeps addresses, $format" "$TARGET" \
		"$("$REDOUBT" --replay "$WORK/names.rec" --at -1s --once --format $format | grep -oE "db-[0-9]|$TARGET" | sort -u)"
done
finish
