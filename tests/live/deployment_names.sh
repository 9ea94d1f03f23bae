#!/bin/bash
# `redoubt NAME`, the system-wide file, and the completion of names. Runs in namespaces with a private /etc and no network.
#
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
mkdir -p "$WORK/etc/redoubt" "$XDG_CONFIG_HOME/redoubt"
cp /etc/ld.so.cache "$WORK/etc" 2>/dev/null
echo "hosts: files" >"$WORK/etc/nsswitch.conf"
echo "127.0.0.1 cache" >"$WORK/etc/hosts"
{
	printf '[ui]\nread-only = yes\nlog = /service.log\n'
	printf '[deployment %s]\ntargets = 127.0.0.1:%s\n' production 1 staging 2 cache 3
} >"$WORK/etc/redoubt/redoubt.conf"

on_bastion() {
	# shellcheck disable=SC2016 # expanded by the inner shell
	unshare -rmn sh -c 'mount --bind "$0" /etc && exec "$@"' "$WORK/etc" "$@"
}

targets() {
	on_bastion "$REDOUBT" --print-config "$@" >"$WORK/out" 2>&1
	sed -n 's/^targets = \(127.0.0.1:\)\?//p' "$WORK/out" | paste -sd ' '
}

completions() {
	# shellcheck disable=SC2016 # expanded by the inner shell
	on_bastion bash -c 'eval "$("$0" --completion bash)"; COMP_WORDS=("$0" "$@") COMP_CWORD=$#; _redoubt; echo "${COMPREPLY[@]}"' \
		"$REDOUBT" "$@"
}

on_bastion true 2>/dev/null || skip_all "no mount namespace"
equal "the system-wide file serves a user without a file" "1 2 3" "$(targets)"
equal "but a check of the local server stays local" none "none$(targets --once)"
equal "a name selects a deployment" 2 "$(targets staging)"
equal "which is read-only, but has no other setting of the service" "read-only = yes" "$(grep 'only = yes\|service.log' "$WORK/out")"
equal "a name that is also a host is refused" none "none$(targets cache)"
check "with both ways out" grep -q -e '--deployment cache, or cache:6379' "$WORK/out"
equal "--deployment selects the deployment" 3 "$(targets --deployment cache)"
equal "and a port selects the host" cache:6379 "$(targets cache:6379)"
equal "a name beside an address is refused" none "none$(targets staging 127.0.0.1:9)"
equal "and so is a name that a proxy might resolve" none "none$(targets --proxy socks5://127.0.0.1:9 staging)"
check "for that reason" grep -q 'staging can mean' "$WORK/out"
equal "-c replaces both files" staging:6379 "$(targets -c /dev/null staging)"

printf '[deployment staging]\ntargets = 127.0.0.1:4\n' >"$XDG_CONFIG_HOME/redoubt/redoubt.conf"
equal "a user's deployments remain the default" 4 "$(targets)"
equal "and hide only those of the same name" "4 1" "$(targets staging production)"
equal "an argument is completed" production "$(completions p)"
equal "--deployment is completed" "staging production cache" "$(completions --deployment '')"
equal "from the file of -c" staging "$(completions -c "$XDG_CONFIG_HOME/redoubt/redoubt.conf" '')"
finish
