#!/bin/bash
# --serve stays correct when both passwords, the CA and all certificates are replaced, and a failover follows.
# One instance gets SIGHUP; the other learns of the rotation only from refused connections.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
can_serve || skip_all "built without libmicrohttpd"
server_has 700 || skip_all "needs Redis 7.0 or later"
"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
cd "$WORK" || exit 1
umask 077

# certificate NAME [OPTION...]
certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 90 -subj "/CN=$1" \
		-keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null
}

# install_certificates GENERATION CA...
install_certificates() {
	cp "$1.crt" node.crt && cp "$1.key" node.key && cat "${@:2}" >ca.crt
}

TLS=(--tls --cacert ca.crt --cert node.crt --key node.key)

# configure PORT LINE...
configure() {
	mkdir "$1"
	printf '%s\n' "$(common_conf 0)" "tls-port $1" "tls-replication yes" "tls-ca-cert-file $WORK/ca.crt" \
		"tls-cert-file $WORK/node.crt" "tls-key-file $WORK/node.key" "${@:2}" >"$1/node.conf"
}

# serve NAME PORT
serve() {
	cat >"$1.conf" <<-END
		[deployment team]
		targets = 127.0.0.1:$S
		pass-file = ~/pass
		sentinel-pass-command = sh -c 'echo >>$1.runs; cat sentinel-pass'
	END
	"$REDOUBT" -c "$1.conf" "${TLS[@]}" --serve="127.0.0.1:$2" --no-history --log "$1.log" >"$1.out" 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
}

# both_report TEXT MASTER
both_report() {
	for WATCHER_PORT in "${HTTP[@]}"; do
		wait_check 90 "$1" fact_holds "node($2).role == \"master\" and ([node($S, $R, $2).status] | unique) == [\"up\"]"
	done
}

runs() {
	wc -l <"$1.runs"
}

for age in old new; do
	certificate "$age-ca"
	certificate "$age" -CA "$age-ca.crt" -CAkey "$age-ca.key" -addext subjectAltName=IP:127.0.0.1 || skip_all "needs OpenSSL 3"
done
install_certificates old old-ca.crt
free_ports 5
M=${PORTS[0]} R=${PORTS[1]} S=${PORTS[2]} HTTP=("${PORTS[@]:3}")
configure "$M" "requirepass $PASSWORD" "masterauth $PASSWORD" "repl-diskless-sync-delay 0"
configure "$R" "requirepass $PASSWORD" "masterauth $PASSWORD" "replicaof 127.0.0.1 $M"
configure "$S" "requirepass $SENTINEL_PASSWORD" "sentinel monitor mymaster 127.0.0.1 $M 1" "sentinel auth-pass mymaster $PASSWORD" \
	"sentinel down-after-milliseconds mymaster 60000" "sentinel failover-timeout mymaster 10000"
launch_node "$M"
launch_node "$R"
wait_for 60 "the replica is linked" eval "cli $R ${TLS[*]} info | grep -q link_status:up"
launch_node "$S" --sentinel
serve refused "${HTTP[0]}"
serve signalled "${HTTP[1]}"
both_report "all servers are up" "$M"

# First both generations are valid, then only the new one.
OLD=(--tls --cacert both.crt --cert old.crt --key old.key)
cat old-ca.crt new-ca.crt >both.crt
install_certificates new both.crt
for port in "$M" "$R"; do
	cli "$port" "${OLD[@]}" acl setuser default ">new-$PASSWORD"
	cli "$port" "${OLD[@]}" config set tls-ca-cert-file "$WORK/both.crt" masterauth "new-$PASSWORD" \
		tls-cert-file "$WORK/old.crt" tls-key-file "$WORK/old.key"
done >/dev/null
kill_node "$S"
sed -i "/^user /d; s/$PASSWORD/new-&/; s/$SENTINEL_PASSWORD/new-&/" "$S/node.conf"
PASSWORD=new-$PASSWORD SENTINEL_PASSWORD=new-$SENTINEL_PASSWORD
echo "$PASSWORD" >pass
echo "$SENTINEL_PASSWORD" >sentinel-pass
signal_child HUP "${OTHER_PIDS[-1]}"
wait_equal 30 "SIGHUP runs the command again" 2 runs signalled
for port in "$M" "$R"; do
	equal "the old secrets are revoked" OK "$(cli "$port" "${TLS[@]}" config set requirepass "$PASSWORD" \
		tls-ca-cert-file "$WORK/new-ca.crt" tls-cert-file "$WORK/new.crt" tls-key-file "$WORK/new.key")"
done
install_certificates new new-ca.crt
restart_node "$S" --sentinel
both_report "all servers are up after the rotation" "$M"

scli "$S" "${TLS[@]}" sentinel set mymaster down-after-milliseconds 3000 >/dev/null
kill_node "$M"
both_report "the new master is up after the failover" "$R"
equal "the new master refused no login" "(empty array)" "$(cli "$R" "${TLS[@]}" --no-raw acl log)"

mv sentinel-pass gone
signal_child HUP "${OTHER_PIDS[-1]}"
wait_check 30 "a failing command is reported" grep -q 'exited with status 1' signalled.out
scli "$S" "${TLS[@]}" client kill type normal >/dev/null
both_report "and the last password stays in use" "$R"
check "refusals run the command at most every 5 s" [ "$(runs refused)" -le $((1 + SECONDS / 5)) ]
equal "no output has a password" 0 "$(cat ./*.log ./*.out | grep -c 'live-\(data\|sentinel\)-')"
finish
