#!/bin/bash
# Through a SOCKS5 proxy, as `ssh -D` is one: servers to which nothing else leads from here, by names that only the proxy
# knows, with a password, with TLS, and while it is gone for a moment.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh

. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/containers/far.sh"


is_well() { # ARGUMENT...: all six, under their own addresses
	[ "$(says '[.deployments[].nodes[] | select(.status == "up") | .addr | split(":")[0]] | sort | join(" ")' "$@")" = \
		"172.18.0.11 172.18.0.12 172.18.0.13 172.18.0.2 172.18.0.3 172.18.0.4" ]
}
text_says() { # REGEX ARGUMENT...
	redoubt --once "${@:2}" 2>&1 | tee "$WORK/text" | grep -Eq -- "$1" && return
	cat "$WORK/text"
	return 1
}

far_node a 172.18.0.2
far_node b 172.18.0.3 "replicaof 172.18.0.2 6379"
far_node c 172.18.0.4 "replicaof 172.18.0.2 6379"
for i in 1 2 3; do
	# On a busy machine one that is alive may not answer for seconds.
	far_sentinel "s$i" "172.18.0.1$i" a mymaster "sentinel down-after-milliseconds mymaster 30000"
done
for i in 1 2 3; do
	wait_for 60 "s$i sees all" far_is_settled "s$i" mymaster || bail "s$i sees all"
done

# --- who is reached, and how ---------------------------------------------------------------------------

open_gate 1080 socks sentinel-1.pod=172.18.0.11
PROXY=(--proxy socks5://localhost:1080)
wait_check 60 "all members are reached where they announce themselves" is_well "${PROXY[@]}" 172.18.0.12:26379
wait_check 60 "and from a name that only the proxy knows" is_well "${PROXY[@]}" sentinel-1.pod:26379
check "which was given to it as it is" grep -qx sentinel-1.pod:26379 "$WORK/asked"
printf '%s\n' '[deployment far]' 'targets = 172.18.0.11' "pass-file = $PASS_FILE" \
	'proxy = socks5://localhost:1080' >"$WORK/far.conf"
sed -i 's/= 172.18.0.11$/= 172.18.0.2/' "$WORK/far.conf"
wait_check 60 "the same by the configuration file" eval \
	'"$REDOUBT" -c "$WORK/far.conf" --once --format json | query "node(\"172.18.0.2:6379\").status" | grep -x up'

wait_check 60 "a server that refuses: by the proxy's word" text_says \
	'proxy localhost:1080: the server refused the connection' "${PROXY[@]}" 172.18.0.2:1
wait_check 60 "no proxy there: that is the cause" text_says 'proxy localhost:1081: Connection refused' \
	--proxy socks5://localhost:1081 172.18.0.2:6379
publish 1082 a
wait_check 60 "a port that is none" text_says 'proxy localhost:1082: (not a SOCKS5 proxy|no connection within|it closed)' \
	--proxy socks5://localhost:1082 172.18.0.2:6379

# --- as ssh does it --------------------------------------------------------------------------------------

open_gate 1083 ssh
wait_check 60 "ssh -D" is_well --proxy socks5h://127.0.0.1:1083 172.18.0.12:26379
wait_check 60 "where it does not reach the server" text_says \
	'proxy 127.0.0.1:1083: closed without a reply: it may not reach the server' --proxy socks5://127.0.0.1:1083 172.18.0.2:1

# --- with a password ---------------------------------------------------------------------------------------

SECRET=pr0xy-secret-$RANDOM
open_gate 1084 socks -u "me:$SECRET"
wait_check 60 "user and password" is_well --proxy "socks5://me:$SECRET@localhost:1084" 172.18.0.12:26379
wait_check 60 "wrong ones" text_says 'proxy localhost:1084: wrong user or password' \
	--proxy socks5://me:other@localhost:1084 172.18.0.12:26379
wait_check 60 "none" text_says 'proxy localhost:1084: it needs a user and a password' \
	--proxy socks5://localhost:1084 172.18.0.12:26379
"$REDOUBT" --pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE" --events --record "$WORK/record" \
	--proxy "socks5://me:$SECRET@localhost:1084" 172.18.0.12:26379 >"$WORK/events" 2>&1 </dev/null &
WATCHING=$!
OTHER_PIDS+=("$WATCHING")
watched() { "$REDOUBT" --replay "$WORK/record" --once | grep -q mymaster; }
wait_for 60 "it has recorded something" watched
check "the process list does not have it" eval \
	'tr "\0" " " <"/proc/$WATCHING/cmdline" | tee "$WORK/args" | grep -q 172.18.0.12 && ! grep -q "$SECRET" "$WORK/args"'
signal_child INT "$WATCHING"
wait "$WATCHING"
"$REDOUBT" --replay "$WORK/record" --once --format json >"$WORK/replayed"
check "nor does what a recording tells" eval 'grep -q mymaster "$WORK/replayed" && ! grep -q "$SECRET" "$WORK/replayed"'
check "nor --print-config" eval \
	'"$REDOUBT" --print-config --proxy "socks5://me:$SECRET@localhost:1084" 172.18.0.12 | tee "$WORK/text" |
		grep -q "^proxy = socks5://me:\*\*\*\*\*\*@localhost:1084$" && ! grep -q "$SECRET" "$WORK/text"'

# --- while redoubt watches -----------------------------------------------------------------------------------

watcher_start "${PROXY[@]}" 172.18.0.11:26379
ALL_UP='(.nodes | length == 6) and all(.nodes[]; .status == "up" and .error == null)'
expect_fact "a running redoubt reaches all" "$ALL_UP"' and master.addr == "172.18.0.2:6379"'
close_gate 1080
expect_fact "the proxy is gone: the nodes' errors name it" 'any(.nodes[].error | strings; contains("localhost:1080"))'
open_gate 1080 socks
expect_fact "and it is back" "$ALL_UP"
moves() {
	redoubt --switchover mymaster --yes "${PROXY[@]}" 172.18.0.11:26379 >"$WORK/switchover" 2>&1
}
unhurried "$WORK/switchover" moves
equal "a planned failover" 0 $?
expect_fact "the running redoubt has the new master" 'master.addr | IN("172.18.0.3:6379", "172.18.0.4:6379")'
watcher_stop

# --- TLS -------------------------------------------------------------------------------------------------------

if command -v openssl >/dev/null; then
	cd "$WORK" || exit 1
	openssl req -x509 -newkey rsa:2048 -nodes -keyout tls.key -out tls.crt -days 2 -subj /CN=tls.pod \
		-addext subjectAltName=DNS:tls.pod 2>/dev/null
	far_node tls 172.18.0.5 "tls-port 6390" "tls-cert-file $WORK/tls.crt" "tls-key-file $WORK/tls.key" \
		"tls-ca-cert-file $WORK/tls.crt" "tls-auth-clients no"
	open_gate 1080 socks tls.pod=172.18.0.5
	wait_check 60 "ssh that does not reach a server with TLS" text_says 'proxy 127.0.0.1:1083: connection closed' \
		--proxy socks5://127.0.0.1:1083 --tls --cacert "$WORK/tls.crt" 172.18.0.5:1
	wait_equal 60 "TLS, with the certificate of the name" "tls.pod:6390 up" says '.deployments[0].nodes[0] | "\(.addr) \(.status)"' \
		"${PROXY[@]}" --tls --cacert "$WORK/tls.crt" tls.pod:6390
fi
finish
