#!/bin/bash
# Each error on the way to a server with mutual TLS and a password names the option that fixes it.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
cd "$WORK" || exit 1
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj /CN=node -keyout key -out crt \
	-addext subjectAltName=DNS:redis.test,IP:192.0.2.1 2>/dev/null || skip_all "no openssl command"
free_ports 3
PLAIN=${PORTS[0]} TLS=${PORTS[1]}
start_node "$PLAIN" "tls-port $TLS" "tls-ca-cert-file $WORK/crt" "tls-cert-file $WORK/crt" "tls-key-file $WORK/key"

# advises REGEX ARG...
advises() {
	timeout 60 "$REDOUBT" --once --timeout 5 "${@:2}" >out 2>&1
	grep -E "to do .*$1" out || { cat out && false; }
}

check "a closed port" advises '-p PORT' -p "${PORTS[2]}"
check "TLS at a plain port" advises 'omit --tls' -p "$PLAIN" --tls
set -- -p "$TLS"
check "no TLS" advises '--tls --cacert.*--cert.*--key.*--sentinel-pass-file' "$@"
set -- "$@" --tls
check "an unknown CA and a wrong name" advises '--cacert.*--sni' "$@"
check "with the certificate's names" grep -q 'issued for redis.test, 192.0.2.1, not 127.0.0.1' out
set -- "$@" --cacert crt
check "a wrong name" advises 'add --sni' "$@"
set -- "$@" --sni redis.test
check "no client certificate" advises '--cert FILE --key' "$@"
set -- "$@" --cert crt --key key
check "no password" advises 'use --pass-file' "$@"
check "a wrong password" advises 'check --pass-file' "$@" -a mistyped
check "the variable of valkey-cli" env VALKEYCLI_AUTH="$PASSWORD" "$REDOUBT" --once "$@"
finish
