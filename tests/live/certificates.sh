#!/bin/bash
# Certificates that expire while redoubt has a connection from before, and their renewal.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=doctor/findings.sh
. "$(dirname "$0")/doctor/findings.sh"
need_redoubt
command -v openssl >/dev/null || skip_all "no openssl command"
"$REDIS_CLI" --help 2>&1 | grep -q -e --tls || skip_all "this server has no TLS"

cd "$WORK" || exit 1
openssl ecparam -name prime256v1 -genkey -out key
openssl req -x509 -key key -out ca.crt -days 300 -subj /CN=ca
openssl req -new -key key -out request -subj /CN=server
openssl req -x509 -key key -out stranger.crt -days 300 -subj /CN=stranger
printf '%s\n' '[ca]' 'default_ca=own' '[own]' 'database=index' 'serial=serial' 'new_certs_dir=.' 'default_md=sha256' \
	'policy=any' 'unique_subject=no' '[any]' 'commonName=supplied' '[names]' 'subjectAltName=IP:127.0.0.1' >ca.conf
: >index
echo 01 >serial

# certificate FILE SECONDS: an old one that has so long left.
certificate() {
	local end
	end=$(jq -nr "now + $2 | floor | strftime(\"%Y%m%d%H%M%SZ\")")
	openssl ca -batch -notext -config ca.conf -extensions names -cert ca.crt -keyfile key -in request -out "$1" \
		-startdate 20200101000000Z -enddate "$end" 2>/dev/null
}

# shows PORT FILE: from now on.
shows() {
	cp "$2" "$1.crt"
	cli "$1" config set tls-cert-file "$WORK/$1.crt" >/dev/null
}

# Each server has a plain port for the test, and one with TLS for redoubt.
free_ports 4
A=${PORTS[0]} B=${PORTS[1]} A_TLS=${PORTS[2]} B_TLS=${PORTS[3]}
certificate good.crt 8640000
certificate soon.crt 400000
for i in 0 1; do
	cp good.crt "${PORTS[i]}.crt"
	start_node "${PORTS[i]}" "tls-port ${PORTS[i + 2]}" "tls-cert-file $WORK/${PORTS[i]}.crt" "tls-key-file $WORK/key" \
		"tls-ca-cert-file $WORK/ca.crt" "tls-auth-clients optional"
done
TLS=(--tls --cacert "$WORK/ca.crt")
OPTIONS=("${TLS[@]}") ONE=127.0.0.1:$A_TLS

json_has() { # FILTER [OPTION...]
	redoubt "${TLS[@]}" --once --format json "${@:2}" "$ONE" | jq -e ".deployments[0] | $1" >/dev/null
}

rule certificate-ends shows "$A" soon.crt
wait_check 60 "JSON has the time that is left" json_has '.nodes[0].certificate_left_seconds | . > 390000 and . <= 400000'
OPTIONS+=(--cert "$WORK/soon.crt" --key "$WORK/key")
wait_check 60 "own-certificate-ends is found" found own-certificate-ends

# --- while it is watched -------------------------------------------------------------------------------

certificate brief.crt 8
shows "$A" brief.crt
shows "$B" brief.crt
watcher_start "${TLS[@]}" --record "$WORK/run.rec" "$ONE" "127.0.0.1:$B_TLS"
expect_fact "a running redoubt knows that it has expired" \
	'.health == "critical" and .writes.ok == false and .nodes[0].certificate_left_seconds <= 0'
wait_check 60 "--once, which cannot connect, says so too" \
	json_has '.health == "critical" and (.headline | startswith("EXPIRED")) and .nodes[0].certificate_left_seconds <= 0'
is_no_writes() {
	timeout 60 "$REDOUBT" --replay "$WORK/run.rec" --once --format json |
		jq -e '.deployments[0].writes | .ok == false and (.reason | test("certificate"))'
}
wait_check 60 "and so does the field writes" is_no_writes
wait_check 60 "but not with --insecure" json_has '.health == "ok"' --insecure
# On a slow machine the first connections came too late.
if is_polled "$A" && is_polled "$B"; then
	shows "$A" good.crt
	shows "$B" stranger.crt
	expect_fact "a renewal is noticed" '.writes.ok and .nodes[0].certificate_left_seconds > 8000000'
	is_refused() {
		timeout 60 "$REDOUBT" --replay "$WORK/run.rec" --once | grep "$B_TLS .*new certificate that we refuse"
	}
	wait_check 60 "and so is a wrong one, also in the recording" is_refused
else
	skip "renewal: redoubt did not connect within 8 s"
fi
finish
