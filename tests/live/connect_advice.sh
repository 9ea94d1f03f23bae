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
check "with the option to paste" grep -F '(--sni redis.test)' out
check "with a password, no advice on passwords" advises 'its certificate$' "$@" --pass-file "$PASS_FILE"
set -- "$@" --sni redis.test
check "no client certificate" advises '--cert FILE --key' "$@"
set -- "$@" --cert crt --key key
check "no password" advises 'use --pass-file' "$@"
check "a wrong password" advises 'check --pass-file' "$@" -a mistyped
check "the variable of valkey-cli" env VALKEYCLI_AUTH="$PASSWORD" "$REDOUBT" --once "$@"
for name in 'a;id' '*.redis.test' --insecure; do
	openssl req -x509 -key key -subj /CN=node -out "$name.crt" -addext "subjectAltName=DNS:$name"
	cli "$PLAIN" config set tls-cert-file "$WORK/$name.crt" >/dev/null
	check "$name is refused" advises '--sni NAME' -p "$TLS" --tls --cacert crt
	equal "and not offered" 0 "$(grep -cF '(--sni' out)"
done

# with_command COMMAND
with_command() {
	printf '%s\n' '[deployment a]' "targets = 127.0.0.1:$PLAIN" 'sentinel-pass-env = OTHER' "pass-command = $1" >conf
	chmod 600 conf
}

export OTHER=secret
with_command './missing --token=secret'
check "--print-config names a missing command" grep 'conf:4: pass-command: ./missing cannot' <("$REDOUBT" -c conf --print-config 2>&1)
with_command "sh -c 'printenv OTHER || cat $PASS_FILE'"
check "the command inherits no password" "$REDOUBT" -c conf --once
mkfifo held
with_command "sh -c 'exec 3>held; touch started; sleep 60'"
(timeout 25 cat held && touch ended) &
"$REDOUBT" -c conf --once &
OTHER_PIDS+=($!)
wait_for 20 "the command runs" test -e started
signal_child TERM "${OTHER_PIDS[-1]}"
wait_check 25 "the command ends with redoubt" test -e ended
finish
