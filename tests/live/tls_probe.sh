#!/bin/bash
# Test connections to idle masters over TLS: they resume a session where the server allows it, raise no false alarm where it does
# not, and still find a master that accepts no new connections.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 700 || skip_all "a server moves to another port from 7.0 on"
"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
cd "$WORK" || exit 1
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=node -addext subjectAltName=IP:127.0.0.1 \
	-keyout node.key -out node.crt 2>/dev/null || skip_all "no openssl command"
TLS=(--tls --cacert "$WORK/node.crt" --cert "$WORK/node.crt" --key "$WORK/node.key")

# start_tls_master PORT [LINE...]
start_tls_master() {
	mkdir "$1"
	printf '%s\n' "$(common_conf 0)" "loglevel verbose" "tls-port $1" "tls-ca-cert-file $WORK/node.crt" \
		"tls-cert-file $WORK/node.crt" "tls-key-file $WORK/node.key" "requirepass $PASSWORD" "${@:2}" >"$1/node.conf"
	launch_node "$1"
	wait_for 30 "the master starts" cli "$1" "${TLS[@]}" ping >/dev/null || bail "the master starts"
}

# The log is read instead of INFO, because another client would postpone the next test connection.
has_accepted() {
	[ "$(grep -c 'Accepted 127' "$1/node.log")" -ge "$2" ]
}

failed_handshakes() {
	grep -c 'Error accepting' "$1/node.log"
}

free_ports 4
DEFAULT=${PORTS[0]} ONLY_13=${PORTS[1]} NO_CACHE=${PORTS[2]} ELSEWHERE=${PORTS[3]}
start_tls_master "$DEFAULT"
start_tls_master "$ONLY_13" "tls-protocols TLSv1.3"
start_tls_master "$NO_CACHE" "tls-session-caching no"
watcher_start "${TLS[@]}" "127.0.0.1:$DEFAULT" "127.0.0.1:$ONLY_13" "127.0.0.1:$NO_CACHE"
expect_fact "all is well at first" '.health == "ok"'

for port in "$DEFAULT" "$ONLY_13" "$NO_CACHE"; do
	expected[port]=$(($(grep -c 'Accepted 127' "$port/node.log") + 4))
done
for port in "$DEFAULT" "$ONLY_13" "$NO_CACHE"; do
	wait_check 60 "test connections continue" has_accepted "$port" "${expected[port]}"
done
equal "a server with default settings logs no failed handshake" 0 "$(failed_handshakes "$DEFAULT")"
equal "a server without TLS 1.2 logs one" 1 "$(failed_handshakes "$ONLY_13")"
check "a server without a session cache logs at most one" [ "$(failed_handshakes "$NO_CACHE")" -le 1 ]
equal "no alarm was raised" 0 "$(grep -c 'no new connection' "$LOG")"

has_alarm() {
	grep -q "$DEFAULT.*no new connection" "$LOG"
}
cli "$DEFAULT" "${TLS[@]}" config set tls-port "$ELSEWHERE" >/dev/null
wait_check 60 "a closed port is found" has_alarm
finish
