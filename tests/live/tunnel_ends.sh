#!/bin/bash
# The tunnel to an idle master ends, and its replica is promoted. The old master may still accept writes.
#
# Functions are called through wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/containers/far.sh"

OLD=7001 NEW=7002

is_linked() {
	far_cli new info replication | grep -q master_link_status:up
}

# promote_unseen TEXT ARGUMENT...
promote_unseen() {
	far_cli new replicaof 172.18.0.2 6379 >/dev/null
	wait_for 60 "the replica is linked" is_linked || bail "the replica is linked"
	publish "$OLD" old
	watcher_start "${@:2}"
	expect_fact "$1: both servers are found" \
		'master.addr == "172.18.0.2:6379" and [.nodes[].status] == ["up", "up"]'
	close_gate "$OLD"
	wait_for 60 "the old master is lost" fact_holds 'node("172.18.0.2:6379").status != "up"'
	far_cli new replicaof no one >/dev/null
	equal "$1: the old master accepts a write" OK "$(far_cli old set unseen "$1")"
	wait_for 60 "the promotion is seen" fact_holds 'master.addr == "172.18.0.3:6379"'
	expect_fact "$1: the loss is not denied" 'master.loss.verdict == "unknown"' 20
	watcher_stop
}

far_node old 172.18.0.2
far_node new 172.18.0.3
far_cli old set order 1 >/dev/null
publish "$NEW" new

promote_unseen "mapped addresses" --map "172.18.0.2:6379=127.0.0.1:$OLD" --map "172.18.0.3:6379=127.0.0.1:$NEW" \
	172.18.0.2 172.18.0.3
promote_unseen "forwarded ports" "127.0.0.1:$OLD" "127.0.0.1:$NEW"
finish
