#!/bin/bash
# An application's connection string finds the whole deployment, with no other option.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt

free_ports 3
SENTINEL_PASSWORD=$PASSWORD
SENTINEL_SECRETS=("requirepass $PASSWORD")
start_node "${PORTS[0]}"
for port in "${PORTS[@]:1}"; do start_sentinel "$port" "${PORTS[0]}" 2 30000; done
node=127.0.0.1:${PORTS[0]} a=127.0.0.1:${PORTS[1]} b=127.0.0.1:${PORTS[2]}

reaches_master() {
	"$REDOUBT" -c /dev/null --once --format json "$1" >"$WORK/out" 2>&1
	cat "$WORK/out" >>"$WORK/all"
	json_holds ".writes.ok and node(${PORTS[0]}).role == \"master\"" <"$WORK/out"
}

wait_check 30 Harbor reaches_master "redis+sentinel://:$PASSWORD@$a,$b/mymaster/0"
wait_check 30 Lettuce reaches_master "redis-sentinel://$PASSWORD@$a,$b/0#mymaster"
wait_check 30 Celery reaches_master "sentinel://:$PASSWORD@$a;sentinel://:$PASSWORD@$b"
wait_check 30 StackExchange.Redis reaches_master "$a,$b,serviceName=mymaster,password=$PASSWORD,ssl=False"
wait_check 30 "a database and options" reaches_master "redis://:$PASSWORD@$node/2?protocol=3"
equal "no output has the password" 0 "$(grep -cF -- "$PASSWORD" "$WORK/all")"
finish
