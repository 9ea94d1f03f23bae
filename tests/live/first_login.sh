#!/bin/bash
# With separate passwords for data nodes and Sentinels, starting redoubt causes no failed login at either.
# Functions are called through check.
# shellcheck disable=SC2317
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

# blames_padding ARGUMENT...: the refusal names the cause, but not the password.
blames_padding() {
	"$REDOUBT" --once "$@" >"$WORK/refusal" 2>&1
	grep "starts or ends" "$WORK/refusal" && ! grep hunter2 "$WORK/refusal"
}
for password in '"hunter2"' 'hunter2  ' $'\thunter2' $'hunter2\xc2\xa0'; do
	(umask 077 && echo "$password" >"$WORK/padded")
	check "a refusal points out what surrounds the password <$password> in a file" \
		blames_padding --pass-file "$WORK/padded" "127.0.0.1:$M"
done
printf '[deployment a]\ntargets = 127.0.0.1:%s\npass-command = cat %s\n' "$M" "$WORK/padded" >"$WORK/padded.conf"
check "and in a command's output" blames_padding -c "$WORK/padded.conf"
REDISCLI_AUTH=$'hunter2\n' check "and in the environment" blames_padding "127.0.0.1:$M"

(umask 077 && echo wrong >"$WORK/wrong")
scli "$S" acl setuser default '>hunter2 ' >/dev/null
(umask 077 && echo 'hunter2 ' >"$WORK/padded")
check "a data node's refusal is not blamed on the Sentinels' password" grep -F "(--pass-file, --user)" \
	<("$REDOUBT" --once --pass-file "$WORK/wrong" --sentinel-pass-file "$WORK/padded" "127.0.0.1:$S" 2>&1)
finish
