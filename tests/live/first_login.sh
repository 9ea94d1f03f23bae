#!/bin/bash
# With separate passwords for data nodes and Sentinels, starting redoubt causes no failed login at either.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
server_has 602 || skip_all "RESET needs Redis 6.2"

free_ports 2
M=${PORTS[0]} S=${PORTS[1]}
start_node "$M"
start_sentinel "$S" "$M" 1 30000

check "a Sentinel as the target" once_holds "node($S).status == \"up\"" "127.0.0.1:$S"
check "a data node as the target" once_holds "node($M).status == \"up\"" "127.0.0.1:$M"
equal "the Sentinel rejected no login" "(empty array)" "$(scli "$S" --no-raw acl log)"
equal "the data node rejected no login" "(empty array)" "$(cli "$M" --no-raw acl log)"

(umask 077 && echo '"quoted"' >"$WORK/quoted")
check "a refusal points out the quotes in a password file" \
	grep -q "quotes and spaces" <("$REDOUBT" --once --pass-file "$WORK/quoted" "127.0.0.1:$M" 2>&1)
finish
