#!/bin/bash
# Modules, settings and ACL rules that differ between a master and its replica, and their parting.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "before 7.0 a replica does not count skipped commands"
${CC:-cc} -shared -fPIC -o "$WORK/tiny.so" "$SRC/tests/live/servers/module.c" || skip_all "cannot compile a module"

free_ports 2
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} TARGET=127.0.0.1:${PORTS[0]}
start_node "$MASTER" "enable-module-command yes"
start_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA" || bail "the replica is linked"

ROWS='[.findings[].differences[]? | .item] | sort | join(",")'
items() {
	redoubt --once --format json "$@" "$TARGET" | query "$ROWS"
}

cli "$MASTER" acl setuser app on '>first-secret' '~a:*' '~b:*' +get +set >/dev/null
cli "$REPLICA" acl setuser app on '>first-secret' '~b:*' '~a:*' +set +get >/dev/null
wait_check 30 "equal rules in another order are no difference" once_holds \
	'.health == "ok" and (finding("members-differ") | not)' "$TARGET"

cli "$MASTER" module load "$WORK/tiny.so" >/dev/null
cli "$MASTER" acl setuser reports on nopass >/dev/null
cli "$REPLICA" acl setuser app resetpass '>second-secret' -set >/dev/null
cli "$REPLICA" config set timeout 300 maxmemory-policy allkeys-lru >/dev/null
WITHOUT_ACL="maxmemory-policy,module tiny,timeout"
ALL="$WITHOUT_ACL,user app commands,user app login,user reports"
wait_equal 30 "members-differ is found" "$ALL" items

replayed_items() {
	rm -f "$WORK/record"
	redoubt --once --record "$WORK/record" "$TARGET" >"$WORK/text"
	recorded_fact "$WORK/record" "$ROWS"
}
wait_equal 30 "a recording has the table" "$ALL" replayed_items
build_tool unpack
"$TOOL" "$WORK/record" >"$WORK/unpacked"
check "the unpacked recording has ACL rules" grep -aq 'user app on' "$WORK/unpacked"
{ cli "$MASTER" acl list && cli "$REPLICA" acl list; } | grep -Eo '#[0-9a-f]{12}' | cut -c 2- >"$WORK/hashes"
equal "but neither it nor the text has a hash" 0 "$(cat "$WORK/unpacked" "$WORK/text" | grep -acFf "$WORK/hashes")"

for port in "$MASTER" "$REPLICA"; do
	cli "$port" acl setuser watcher on ">$PASSWORD" +ping +info +role '+config|get' >/dev/null
done
wait_equal 30 "a restricted user compares the rest" "$WITHOUT_ACL" items --user watcher
equal "and does not try ACL LIST" 0 "$(cli "$MASTER" acl log | grep -cFx 'acl|list')"
for port in "$MASTER" "$REPLICA"; do cli "$port" acl setuser watcher '+acl|list' >/dev/null; done
printf '%s\n' '[deployment one]' "targets = $TARGET" "user = watcher" "pass-file = $PASS_FILE" "compare-acls = yes" >"$WORK/conf"
configured_items() {
	"$REDOUBT" -c "$WORK/conf" --once --format json | query "$ROWS"
}
wait_equal 30 "unless compare-acls is set" "$ALL" configured_items

# The old master's masterauth is outdated, so the new one would have no replica, and refuse all writes.
for port in "$MASTER" "$REPLICA"; do
	cli "$port" acl setuser operator on ">$PASSWORD" '~*' '&*' +@all
	cli "$port" config set min-replicas-to-write 1
done >/dev/null
cli "$MASTER" config set masterauth outdated-secret >/dev/null
cli "$MASTER" acl deluser app reports >/dev/null
switch_over() {
	redoubt --switchover "$TARGET" --yes --user operator --rewrite-config never --record "$WORK/$1" "$TARGET" >"$WORK/text" 2>&1
	echo "$? $(grep -c masterauth "$WORK/text")"
}
equal "a switchover compares masterauth with the ACL" "9 1" "$(switch_over with-acl)"
for port in "$MASTER" "$REPLICA"; do cli "$port" acl setuser operator '-acl|list' >/dev/null; done
equal "or else with requirepass" "9 1" "$(switch_over without-acl)"
check "which may be outdated, so it names the better way" grep -qF '+acl|list' "$WORK/text"
equal "and records neither" 0 "$("$TOOL" "$WORK/without-acl" | grep -acF -e outdated-secret -e "$PASSWORD")"
for port in "$MASTER" "$REPLICA"; do cli "$port" config set min-replicas-to-write 0 >/dev/null; done

cli "$MASTER" tiny.touch >/dev/null
wait_check 30 "a skipped command makes the module a problem" once_holds \
	'.health == "warning" and any(.todo[]; contains("loadmodule"))' "$TARGET"
kill_node "$REPLICA"
restart_node "$REPLICA" --rename-command REPLICAOF hidden
wait_check 30 "a renamed command is a doubt" once_holds \
	'any(.masters[].readiness.reasons[]; contains("has no command REPLICAOF"))' "$TARGET"

# A promoted replica and its master drop their common replication id.
kill_node "$REPLICA"
restart_node "$REPLICA"
wait_for 60 "the replica is linked" cluster_is_linked "$REPLICA"
printf '%s\n' '[deployment one]' "targets = $TARGET 127.0.0.1:$REPLICA" "pass-file = $PASS_FILE" >"$WORK/conf"
"$REDOUBT" -c "$WORK/conf" --once >/dev/null
cli "$REPLICA" replicaof no one >/dev/null
for port in "$MASTER" "$REPLICA"; do
	cli "$port" config set repl-backlog-ttl 1 >/dev/null
	wait_equal 30 "the backlog is freed" 0 info_field "$port" replication repl_backlog_active
done
second_masters() {
	"$REDOUBT" -c "$WORK/conf" --once "$@" | grep -c 'are both masters'
}
equal "two masters stay related without their ids" 1 "$(second_masters --record "$WORK/masters")"
equal "also in a replay" 1 "$("$REDOUBT" --replay "$WORK/masters" --once | grep -c 'are both masters')"
equal "but not without a history" 0 "$(second_masters --no-history)"

# Format 1, filled with the run ids of servers that have ended.
FAMILIES=$HOME/.local/state/redoubt/families.json
family_of() {
	printf '"%s":{"family":%d,"seen_ms":%d000}' "$1" "$2" $((EPOCHSECONDS - 2 * 86400))
}
{
	printf '{"format":1,"servers":{"damaged":[],'
	for ((i = 1; i <= 10000; i++)); do family_of "ended-$i" "$i" && printf ,; done
	family_of "$(info_field "$MASTER" server run_id)" 20000 && printf ,
	family_of "$(info_field "$REPLICA" server run_id)" 20000 && printf '}}'
} >"$FAMILIES"
equal "a file of format 1 relates them" 1 "$(second_masters)"
equal "and loses its oldest entries" "10000 ended-3" "$(jq -r '.servers | "\(length) \(keys_unsorted[0])"' "$FAMILIES")"
finish
