#!/bin/bash
# The playbooks in contrib/ansible restart and reboot three hosts over SSH, and a client loses no acknowledged write.
# The hosts are namespaces (playbooks/host), in a network that leads nowhere else.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
ALONE=(unshare --net --mount --pid --fork --mount-proc --kill-child)
if [ "${1:-}" != --inside ] && [ "$UID" = 0 ] && "${ALONE[@]}" true 2>/dev/null; then
	exec "${ALONE[@]}" bash "$0" --inside
fi
. "$(dirname "$0")/lib.sh"
# shellcheck source=host/private.sh
. "$SRC/tests/live/host/private.sh"
need_redoubt
[ "${1:-}" = --inside ] || skip_all "needs root and namespaces"
PATH=$PATH:/usr/sbin
for program in ansible-playbook sshd ip; do command -v "$program" >/dev/null || skip_all "no $program here"; done
/usr/bin/python3 -c 'import redis' 2>/dev/null || skip_all "no python3-redis here"
server_has 602 || skip_all "writes can be paused from Redis 6.2 on"

HOSTS=(192.0.2.1 192.0.2.2 192.0.2.3)
export REDIS_SERVER REDIS_CLI REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD

# --- the hosts --------------------------------------------------------------------------------------

# Ansible must never find the real shutdown and systemctl.
{ private_empty /run && private_copy /usr/sbin; } || skip_all "no tmpfs or overlayfs here"
for program in shutdown systemctl; do
	{ rm -f "/usr/sbin/$program" && install "$SRC/tests/live/playbooks/request" "/usr/sbin/$program"; } || bail "$program is replaced"
done
[ /sbin/shutdown -ef /usr/sbin/shutdown ] || skip_all "/sbin is not /usr/sbin"
{ ip link set lo up && ip link add lan type bridge && ip address add 192.0.2.9/24 dev lan && ip link set lan up; } ||
	skip_all "no bridges here"
ssh-keygen -q -t ed25519 -N '' -f "$WORK/key"

configure_host() {
	mkdir -p "$WORK/$1/redis-server" "$WORK/$1/redis-sentinel"
	printf '%s\n' "bind $1" "requirepass $PASSWORD" "masterauth $PASSWORD" "save 3600 1" "repl-diskless-sync-delay 0" \
		>"$WORK/$1/redis-server/conf"
	[ "$1" = "${HOSTS[0]}" ] || echo "replicaof ${HOSTS[0]} 6379" >>"$WORK/$1/redis-server/conf"
	printf '%s\n' "bind $1" "port 26379" "${SENTINEL_SECRETS[@]}" "sentinel monitor mymaster ${HOSTS[0]} 6379 2" \
		"sentinel auth-pass mymaster $PASSWORD" "sentinel down-after-milliseconds mymaster 5000" >"$WORK/$1/redis-sentinel/conf"
	printf '%s\n' "ListenAddress $1" "HostKey $WORK/key" "AuthorizedKeysFile $WORK/key.pub" "AuthenticationMethods publickey" \
		"StrictModes no" "PermitUserRC no" "PidFile none" "SetEnv HOME=$WORK/$1 PATH=/usr/sbin:/usr/bin" >"$WORK/$1/sshd.conf"
}

# power_on HOST LINK: boots the host again whenever it has shut down. Meanwhile its link is down.
power_on() {
	while ip link set "$2" up && (cd "$WORK/$1" && ip netns exec "$1" unshare --mount --pid --fork --mount-proc \
		setpriv --bounding-set -sys_boot bash "$SRC/tests/live/playbooks/host"); do
		ip link set "$2" down
		sleep 3
	done
}

for i in 0 1 2; do
	host=${HOSTS[$i]}
	configure_host "$host"
	ip netns add "$host"
	ip link add "host$i" master lan type veth peer name eth0 netns "$host"
	printf '%s\n' "address add $host/24 dev eth0" "link set eth0 up" "link set lo up" | ip -n "$host" -batch -
	power_on "$host" "host$i" >"$WORK/$host/console" 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
done

is_healthy() {
	"$REDOUBT" --once --format json "${HOSTS[0]}:26379" | jq -e '.health == "ok" and (.deployments[0].nodes | length) == 6'
}
wait_for 90 "all is healthy" is_healthy || bail "the hosts boot" "$(tail -n 5 "$WORK"/*/console)"
# Sentinels discover replicas up to 10 s later, and a drain is refused until then.
for host in "${HOSTS[@]}"; do
	"$REDOUBT" --wait-ready "$host" --within 60 "${HOSTS[0]}:26379" >"$WORK/ready" || bail "$host is ready" "$(cat "$WORK/ready")"
done

# --- the playbooks ----------------------------------------------------------------------------------

printf '%s\n' '[redis]' "db1 ansible_host=${HOSTS[0]}" "db2 ansible_host=${HOSTS[1]}" "${HOSTS[2]}" >"$WORK/inventory"
echo "* $(cat "$WORK/key.pub")" >"$WORK/known_hosts"
jq -n --arg redoubt "$REDOUBT" --arg work "$WORK" '{redoubt: $redoubt, targets: $ARGS.positional,
	within_seconds: 90, back_within_seconds: 90, ansible_python_interpreter: "/usr/bin/python3", ansible_pipelining: true,
	ansible_ssh_timeout: 30, ansible_remote_tmp: "/run/ansible", ansible_ssh_private_key_file: "\($work)/key",
	ansible_ssh_common_args: "-F none -o IdentityAgent=none -o UserKnownHostsFile=\($work)/known_hosts"}' \
	--args "${HOSTS[0]}:26379" "${HOSTS[1]}:26379" >"$WORK/vars.json"

# play PLAYBOOK [OPTION...]
play() {
	local since=$SECONDS
	ANSIBLE_NOCOLOR=1 ansible-playbook -v -i "$WORK/inventory" -e "@$WORK/vars.json" "$SRC/contrib/ansible/$1" "${@:2}" \
		>"$WORK/played" 2>&1 </dev/null || bail "$* succeeds" "$(grep -A 3 '^fatal' "$WORK/played" || tail "$WORK/played")"
	pass "$* succeeds"
	echo "# in $((SECONDS - since)) s"
}

# requests PROGRAM: prints how often it ran on each host.
requests() {
	local host
	for host in "${HOSTS[@]}"; do grep -c "^$1" "$WORK/$host/requests"; done | paste -sd' '
}

epoch() {
	REDISCLI_AUTH=$SENTINEL_PASSWORD timeout 10 "$REDIS_CLI" -h "${HOSTS[0]}" -p 26379 sentinel master mymaster |
		sed -n '/^config-epoch$/ { n; p; }'
}

/usr/bin/python3 "$SRC/tests/live/playbooks/writer.py" "${HOSTS[@]}" >"$WORK/written" 2>&1 </dev/null &
WRITER=$!
OTHER_PIDS+=($!)

play roll.yml --check
play reboot.yml --check
equal "check mode changes nothing" "0 0 0, 0 0 0, 0" "$(requests systemctl), $(requests shutdown), $(epoch)"
play roll.yml
equal "each host's servers were restarted, with one switchover" "1 1 1, 1" "$(requests systemctl), $(epoch)"
play reboot.yml
equal "each host was rebooted" "1 1 1" "$(requests shutdown)"
equal "only replicas were stopped" 6 "$(cat "$WORK"/*/requests | grep -c 'role:slave')"
check "all is healthy at the end" is_healthy

signal_child TERM "$WRITER"
wait "$WRITER"
equal "the client lost no acknowledged write" 0 $?
sed 's/^/# /' "$WORK/written"
finish
