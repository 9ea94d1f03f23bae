#!/bin/bash
# kubectl redoubt against a real API server, with real servers behind the pods of four layouts. Only port-forward is a
# stand-in, and no operator runs. TEST_KUBERNETES names a directory with kubectl, kube-apiserver and etcd.
# shellcheck source-path=SCRIPTDIR source=containers/namespace.sh
. "$(dirname "$0")/containers/namespace.sh" --net --mount
# shellcheck source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
for program in kubectl kube-apiserver etcd; do
	[ -x "${TEST_KUBERNETES:-}/$program" ] || skip_all "TEST_KUBERNETES names no directory with $program"
done
for program in python3 haproxy openssl tmux ip setpriv; do
	command -v "$program" >/dev/null || skip_all "no $program here"
done
[ "${REDOUBT_IN_NAMESPACE:-}" ] || skip_all "no network namespace is allowed"
server_has 700 || skip_all "SENTINEL DEBUG needs Redis 7.0"
# shellcheck source=kubernetes/cluster.sh
. "$SRC/tests/live/kubernetes/cluster.sh"

export KUBECONFIG=$WORK/kubeconfig TEST_HOSTS_FILE=$WORK/hosts
echo '127.0.0.1 localhost' >"$WORK/hosts"
{ ip link set lo up && ip address add 10.0.0.1/8 dev lo && mount --bind "$WORK/hosts" /etc/hosts; } ||
	skip_all "the namespace cannot be configured"
install_programs
start_api_server
manifests workers | kubectl create --validate=false -f - >/dev/null

declare -A RUNS
for layout in bitnami redis-ha ot spotahome; do
	TMPDIR=${WORK%/*} setpriv --pdeathsig TERM bash "$HERE/one_layout.sh" "$layout" >"$WORK/$layout.tap" 2>&1 &
	RUNS[$layout]=$!
done
for layout in "${!RUNS[@]}"; do
	wait "${RUNS[$layout]}"
	adopt_results "$WORK/$layout.tap"
	check "$layout: ran to its end" grep -q '^1\.\.' "$WORK/$layout.tap"
done
finish
