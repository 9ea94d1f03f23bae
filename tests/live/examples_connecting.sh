#!/bin/bash
# The examples of docs/connecting.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_one_password() {
	PASSWORD=correct-horse-battery
	use_password_files .
	stage_replication
	VARIES='leads to' await_example file # the targets are in the order of their replies
}

# Starts sshd on the host bastion, and makes it the only way to the servers.
start_bastion() {
	local host
	add_host db4
	echo "10.0.0.4 bastion" >>/etc/hosts
	ssh-keygen -q -t ed25519 -N '' -f key
	printf '%s\n' "HostKey $PWD/key" "AuthorizedKeysFile $PWD/key.pub" "AuthenticationMethods publickey" \
		"StrictModes no" "PermitUserRC no" "PidFile none" >sshd.conf
	printf '%s\n' "IdentityFile $PWD/key" "UserKnownHostsFile /dev/null" "StrictHostKeyChecking no" \
		"BatchMode yes" "LogLevel quiet" >/etc/ssh/ssh_config
	mkdir -p /run/sshd
	on db4 /usr/sbin/sshd -E "$PWD/sshd.log" -f "$PWD/sshd.conf"
	wait_for 60 "the bastion host accepts logins" ssh bastion true
	for host in "${HOSTS[@]}"; do ip route add unreachable "$(ip_of "$host")"; done
}

# sshd cannot change its user in a user namespace.
can_run_sshd() {
	[ -x /usr/sbin/sshd ] && command -v ssh >/dev/null && grep -q ' 4294967295$' /proc/self/uid_map
}

scene_sentinel() {
	use_password_files .
	(umask 077 && echo last-years-password >old.pass)
	stage_sentinel
	await_example two-passwords
	await_example wrong-password

	can_run_sshd || { skip "the tunnels need root, ssh and sshd" && return; }
	start_bastion
	export REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD
	await_example socks
	await_example forwarded-ports
}

# certificate NAME [OPTION...]: self-signed, unless the options name an authority.
certificate() {
	openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -subj "/CN=$1" \
		-keyout "$1.key" -out "$1.crt" "${@:2}" 2>/dev/null
}

scene_tls() {
	local signed=(-CA ca.crt -CAkey ca.key)
	server_has 602 || skip_all "the ACL needs Redis 6.2 or later"
	"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
	{ certificate ca && certificate client "${signed[@]}"; } || skip_all "it needs OpenSSL 3"
	certificate server "${signed[@]}" -addext subjectAltName=DNS:db1,DNS:db2,DNS:db3,IP:10.0.0.1,IP:10.0.0.2,IP:10.0.0.3
	DATA_CONF+=("port 0" "tls-port 6379" "tls-replication yes" "tls-ca-cert-file $PWD/ca.crt"
		"tls-cert-file $PWD/server.crt" "tls-key-file $PWD/server.key")
	use_passwords
	stage_replication
	VARIES='leads to' await_example user # the targets are in the order of their replies
}

run_scenes docs/connecting.md
