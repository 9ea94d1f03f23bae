#!/bin/bash
# Servers that accept only TLS with client certificates, and the users of docs/security.md: one may watch, the other may switch over.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=lib/transcript.sh
. "$SRC/tests/live/lib/transcript.sh"
need_redoubt
command -v tmux >/dev/null || skip_all "no tmux here"
command -v openssl >/dev/null || skip_all "no openssl command"
server_has 700 || skip_all "the documented ACLs need Redis 7.0 or later"
cd "$WORK" || exit 1

# certificate NAME [OPTION...]: self-signed, unless the options name an authority.
certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj "/CN=$1" \
		-keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null
}

# The line of that block of docs/security.md, as a line of redis.conf.
documented_user() {
	grep -A 1 -xF "\`\`\`acl $1" "$SRC/docs/security.md" | sed -n "s/^ACL SETUSER/user/; s/PASSWORD/user-$PASSWORD/p"
}

tls_cli() {
	cli "$1" --tls --cacert ca.crt --cert node.crt --key node.key "${@:2}"
}

role() {
	tls_cli "$1" role | head -n 1
}

# start_tls_node PORT [LINE...]
start_tls_node() {
	mkdir "$1"
	printf '%s\n' "$(common_conf 0)" "tls-port $1" "tls-replication yes" "tls-ca-cert-file $WORK/ca.crt" \
		"tls-cert-file $WORK/node.crt" "tls-key-file $WORK/node.key" "requirepass $PASSWORD" "masterauth $PASSWORD" \
		"repl-diskless-sync-delay 0" "$(documented_user 'watch replication')" "$(documented_user 'operate replication')" \
		"${@:2}" >"$1/node.conf"
	launch_node "$1"
}

# as USER ARGUMENT...: prints redoubt's exit status, and leaves its output in the file `out`.
as() {
	REDISCLI_AUTH=${USER_PASSWORD:-user-$PASSWORD} timeout 60 "$REDOUBT" --user "$1" --tls --cacert "${AUTHORITY:-ca.crt}" \
		--cert node.crt --key node.key --format json "${@:2}" "127.0.0.1:$MASTER" >out 2>&1 </dev/null
	echo $?
}

switch_over() {
	exit_status=$(as "$1" --switchover "127.0.0.1:$MASTER" --yes --rewrite-config try)
}

for authority in ca other; do certificate "$authority" || bail "an authority is made"; done
certificate node -CA ca.crt -CAkey ca.key -addext subjectAltName=IP:127.0.0.1 || skip_all "needs OpenSSL 3"
"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
free_ports 2
MASTER=${PORTS[0]} REPLICA=${PORTS[1]}
start_tls_node "$MASTER"
wait_equal 30 "the master starts" master role "$MASTER"
start_tls_node "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_equal 60 "the watching user finds all well" 0 as redoubt --once
wait_equal 60 "and the replica" "0 up" eval "echo \$(as redoubt --once) \$(query 'replica($REPLICA).link' <out)"

equal "a certificate of another authority is refused" "3 unreachable" \
	"$(AUTHORITY=other.crt as redoubt --once) $(query '.nodes[0].status' <out)"
equal "a wrong password is reported" "3 auth-error" \
	"$(USER_PASSWORD=wrong-$PASSWORD as redoubt --once) $(query '.nodes[0].status' <out)"
equal "but not repeated" 0 "$(grep -cF "$PASSWORD" out)"

name_role MASTER "$MASTER"
name_role REPLICA "$REPLICA"
switch_over redoubt
equal "the watching user may not switch over" "5 master slave" "$exit_status $(role "$MASTER") $(role "$REPLICA")"
expect_transcript standalone-refusal steps_text out
await_transcript standalone-dialog prompt_text env "REDISCLI_AUTH=user-$PASSWORD" "$REDOUBT" --user redoubt-operator --no-history \
	--tls --cacert ca.crt --cert node.crt --key node.key --rewrite-config try --switchover "127.0.0.1:$MASTER" "127.0.0.1:$MASTER"
unhurried out switch_over redoubt-operator
equal "the operator may" "0 slave master" "$exit_status $(role "$MASTER") $(role "$REPLICA")"
expect_transcript standalone-steps steps_text out
[ "$FAILED" = 0 ] || sed 's/^/# /' out
finish
