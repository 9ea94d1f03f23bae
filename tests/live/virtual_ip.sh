#!/bin/bash
# A target that is a virtual IP, and one that is a published port, with addresses that exist only in this test's namespace.
#
# shellcheck source-path=SCRIPTDIR source=containers/namespace.sh
. "$(dirname "$0")/containers/namespace.sh" --net
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
[ -n "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "namespaces are not allowed here"
{ command -v tmux && command -v ip && command -v python3; } >/dev/null || skip_all "no tmux, ip or python3 here"
server_has 700 || skip_all "these servers cannot choose their source address"

ip link set lo up
for n in 1 2 100 200; do ip address add "10.9.0.$n/32" dev lo; done
start_node 7001 "bind 127.0.0.1 10.9.0.1 10.9.0.100" "bind-source-addr 10.9.0.1"
start_node 7002 "bind 127.0.0.1 10.9.0.2" "bind-source-addr 10.9.0.2" "replicaof 10.9.0.1 7001"
wait_for 60 "the replica is in sync" cluster_is_linked 7002

python3 - "$WORK/published" <<'END' &
import select, socket, sys
listener, peers = socket.create_server(("10.9.0.200", 7001)), {}
open(sys.argv[1], "w").close()
while ready := select.select([listener, *peers], [], [], 600)[0]:
    end = ready[0]
    if end is listener:
        client, server = listener.accept()[0], socket.create_connection(("10.9.0.1", 7001))
        peers.update({client: server, server: client})
        continue
    try:
        peers[end].sendall(data := end.recv(65536))
    except OSError:
        data = b""
    if not data:
        peers.pop(peers.pop(end))
END
OTHER_PIDS+=($!)
disown
wait_for 30 "the port is published" test -e "$WORK/published"

# open_dialog ARG...: presses f once redoubt knows both servers.
open_dialog() {
	screen_redoubt 120x40 --timeout 20 "$@"
	wait_screen '2/2 nodes'
	wait_screen 'Clients can write'
	screen_keys f
}
close_dashboard() {
	leave_sheet
	screen_keys q
	wait_for 30 "the dashboard ends" screen_ended
}

open_dialog 10.9.0.100:7001
check "the dialog warns of a virtual IP" wait_screen '10\.9\.0\.100:7001 seems to be a virtual IP'
check "and advises a check" wait_screen 'CHECK FIRST'
close_dashboard

open_dialog 10.9.0.200:7001
check "a published port is no virtual IP" wait_screen 'manager +none known'
close_dashboard

open_dialog --failover-manager keepalived 10.9.0.1:7001
check "a named manager must be checked" wait_screen 'CHECK FIRST: keepalived'
check "and no file is rewritten" screen_has 'config files +not rewritten'
close_dashboard

# rewrites_after_switchover MASTER ARG...: prints how many servers have rewritten their files by then.
rewrites_after_switchover() {
	redoubt --timeout 20 --switchover "$1" --yes "${@:2}" "$1" >&2 || return
	for port in 7001 7002; do cli "$port" INFO commandstats; done | grep -c '^cmdstat_config|rewrite:'
}
check "a script rewrites no file under a named manager" \
	test "$(rewrites_after_switchover 10.9.0.1:7001 --failover-manager keepalived)" = 0
wait_for 60 "the old master is in sync" cluster_is_linked 7001
check "unless it is told to" \
	test "$(rewrites_after_switchover 10.9.0.2:7002 --failover-manager keepalived --rewrite-config try)" = 2
finish
