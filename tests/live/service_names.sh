#!/bin/bash
# The usual Docker Compose deployment: the master has a name that only the containers resolve, and that vanishes when its
# container stops. redoubt reaches only the published ports.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016,SC2034
# shellcheck source-path=SCRIPTDIR source=lib.sh

. "$(dirname "$0")/containers/namespace.sh" --net --mount
. "$(dirname "$0")/lib.sh"
. "$(dirname "$0")/containers/far.sh"

echo "172.18.0.2 redis-master" >"$WORK/hosts"
cat >"$WORK/contained" <<END
#!/bin/sh
exec unshare --mount sh -c 'mount --bind "\$0" /etc/hosts && exec "\$@"' "$WORK/hosts" "$REDIS_SERVER" "\$@"
END
chmod +x "$WORK/contained"
REDIS_SERVER=$WORK/contained

far_node a 172.18.0.2
far_node b 172.18.0.3 "replicaof redis-master 6379"
far_node c 172.18.0.4 "replicaof redis-master 6379"
publish 6379 a
publish 6380 b
publish 6381 c
SHAPE='[.health, (.deployments[].nodes | map(select(.role != "sentinel") | .addr | tostring) | sort[])] | join(" ")'
THREE="172.18.0.2:6379 172.18.0.3:6379 172.18.0.4:6379"
wait_equal 60 "without Sentinels, there are three servers" "ok $THREE" says "$SHAPE" localhost:{6379..6381}

ADDRESS["name"]=redis-master
for i in 1 2 3; do
	far_sentinel "s$i" "172.18.0.1$i" name mymaster "sentinel resolve-hostnames yes"
	far_cli "s$i" sentinel debug info-period 500 publish-period 200 >/dev/null
	publish $((26378 + i)) "s$i"
done
for i in 1 2 3; do
	wait_for 60 "s$i sees all" far_is_settled "s$i" mymaster || bail "s$i sees all"
done
ALL=(localhost:{26379..26381} localhost:{6379..6381})
wait_equal 60 "with Sentinels too" "ok $THREE" says "$SHAPE" "${ALL[@]}"
watcher_start --timeout 20 "${ALL[@]}"

shape() {
	watcher_json | jq -r "$SHAPE"
}
mentions() {
	watcher_json | jq -e --arg text "$1" 'any(.. | strings; contains($text))'
}

far_cli a config set repl-diskless-sync yes >/dev/null
far_cli a config set repl-diskless-sync-delay 3 >/dev/null
# A backup must coincide with a Sentinel's INFO. Before 7.0, that is sent only every 10 s.
backup_is_listed() {
	far_cli a --rdb "$WORK/backup.rdb" >/dev/null 2>&1
	far_cli s1 sentinel replicas mymaster | grep -q ':0$'
}
wait_for 60 "a Sentinel lists the backup" backup_is_listed
wait_check 60 "entry-no-port is found" mentions entry-no-port
wait_equal 60 "a backup is no server" "ok $THREE" shape

: >"$WORK/hosts"
close_gate 6379
kill_node a
if ! server_has 700; then
	wait_equal 60 "the stopped master keeps its one row" "warning $THREE" shape
	skip "a Sentinel of 6.2.6 forgets an old master whose name does not resolve"
	finish
fi
wait_check 90 "entry-no-name is found" mentions entry-no-name
wait_equal 60 "the stopped master keeps its one row" "warning $THREE" shape
wait_equal 60 "a new redoubt sees that a server is down" "warning ${THREE#* } null" \
	says "$SHAPE" localhost:{26379..26381} localhost:{6380..6381}

far_start a
publish 6379 a
wait_check 60 "without its name it stays a master, and the plan demotes it" \
	fact_holds 'any(.plan.steps[]; .kind == "replicate" and .servers[0] == "172.18.0.2:6379")'
wait_check 60 "the reason is given" mentions "cannot resolve its name"

echo "172.18.0.2 redis-master" >"$WORK/hosts"
wait_check 60 "with its name, the Sentinels list it twice" mentions "by name and by address"
equal "it still has one row" "$THREE" "$(shape | cut -d' ' -f2-)"

finish
