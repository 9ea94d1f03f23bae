#!/bin/bash
# The steps of the recovery plan work with TLS and the documented ACL users: see guards/plan_actions.py.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
command -v openssl >/dev/null || skip_all "no openssl command"
server_has 700 || skip_all "the documented ACLs need Redis 7.0 or later"
"$REDIS_SERVER" --tls-port 0 --no-such-setting 1 2>&1 | grep -q tls-port && skip_all "the server has no TLS"

openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=node \
	-addext subjectAltName=IP:127.0.0.1,IP:127.0.0.2 -keyout "$WORK/node.key" -out "$WORK/node.crt" 2>/dev/null
free_ports 120
export WORK REDOUBT REDIS_SERVER SRC
FREE_PORTS=${PORTS[*]} python3 -B "$SRC/tests/live/guards/plan_actions.py" >"$WORK/results" 2>&1 || fail "all cases run"
adopt_results "$WORK/results"
finish
