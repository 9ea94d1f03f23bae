#!/bin/bash
# The proxy of kubectl redoubt serves only the user who started it.
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
command -v python3 >/dev/null || skip_all "no python3 here"

greet_as() {
	python3 "$SRC/tests/live/kubernetes/proxy_client.py" "$SRC/contrib/kubernetes/kubectl-redoubt" "$1"
}

equal "its own user is served" served "$(greet_as "$UID")"
if [ "$UID" = 0 ] && [ -r /proc/net/tcp ] && python3 -c 'import os; os.seteuid(65534)' 2>/dev/null; then
	equal "another user is refused" refused "$(greet_as 65534)"
else
	skip "a second user needs root on Linux"
fi
finish
