#!/bin/bash
# one_layout.sh LAYOUT: the part of kubernetes.sh for one chart or operator, in a Kubernetes namespace of that name.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
: "${TEST_HOSTS_FILE:?run tests/live/kubernetes.sh instead}"
# shellcheck source-path=SCRIPTDIR source=../lib.sh
. "$(dirname "$0")/../lib.sh"
# shellcheck source=cluster.sh
. "$SRC/tests/live/kubernetes/cluster.sh"

# expect TEXT FILTER: about the running dashboard.
expect() {
	wait_check 90 "$LAYOUT: $1" recording_holds "$WORK/$LAYOUT.rec" "def pod(\$i): .nodes[] | select(.name == \"$POD-\\(\$i)\"); $2"
}

no_password_is_visible() {
	! grep -rqsF -f "$PASS_FILE" -f "$SENTINEL_PASS_FILE" "$WORK/tmp" "$WORK/.kube" "/proc/$(tm display-message -p '#{pane_pid}')/cmdline"
}

test_dashboard() {
	screen_start 120x40 kubectl redoubt -n "$LAYOUT" cache -- --no-history --record "$WORK/$LAYOUT.rec"
	check "$LAYOUT: the dashboard shows pod names" wait_screen "$POD-2 +replica" 90
	expect "six healthy servers have names, workers and zones" '.health == "ok" and (.nodes | length == 6 and
		all(.status == "up" and .name != null)) and (pod(1) | .host == "worker-1" and .zone == "zone-1")'
	check "$LAYOUT: no argument or file has a password" no_password_is_visible
	[ "$LAYOUT" != bitnami ] || return 0
	type_line failover
	check "$LAYOUT: the dialog warns of the operator" wait_screen ' operator  '
	leave_sheet
}

sentinel_knows_all() {
	[ "$(pod_sentinel "$1" sentinel replicas mymaster | grep -cx -e slave -e ok)" = 6 ] &&
		[ "$(pod_sentinel "$1" sentinel sentinels mymaster | grep -cx sentinel)" = 2 ]
}

test_replacement() {
	local i
	delete_pod "$POD-2"
	expect "a deleted pod keeps its name" 'pod(2).status != "up"'
	recreate_pod "$POD-2" "$NET.0.22" worker-1
	expect "its replacement is reached at another address" 'pod(2) | .status == "up" and .host == "worker-1"'
	for i in 0 1 2; do # as the operators do
		pod_sentinel "$SENTINEL_POD-$i" sentinel reset mymaster >/dev/null
		wait_for 90 "Sentinel $i" sentinel_knows_all "$SENTINEL_POD-$i"
	done
}

switch_over() {
	kubectl redoubt -n "$LAYOUT" cache -- --switchover mymaster --to "$POD-2" --yes >"$WORK/steps" 2>&1 </dev/null
}

has_written() {
	[ "$(wc -l <"$WORK/acknowledged")" -gt "$1" ]
}

test_switchover() {
	local writer
	PASSWORD=$PASSWORD background python3 "$HERE/writer.py" "$NET".0.{10,11,22} >"$WORK/acknowledged"
	writer=$!
	wait_for 60 "writes" has_written 0
	unhurried "$WORK/steps" switch_over
	equal "$LAYOUT: a switchover to the new pod is verified" 0 $?
	[ "$FAILED" = 0 ] || sed 's/^/# /' "$WORK/steps"
	wait_check 60 "$LAYOUT: writes continue" has_written $(($(wc -l <"$WORK/acknowledged") + 50))
	signal_child KILL "$writer"
	wait_for 30 "the writer ends" is_gone "$writer"
	equal "$LAYOUT: none of $(wc -l <"$WORK/acknowledged") acknowledged writes is lost" 0 \
		"$(comm -23 <(sort "$WORK/acknowledged") <(pod_cli "$POD-2" smembers written | sort) | wc -l)"
	expect "the dashboard shows the new master" 'pod(2).role == "master" and pod(0).role == "replica"'
}

service_leads_to() {
	expect "the master's Service leads to: $1" "any(.endpoints[]; .kind == \"endpoint\" and (.state | test(\"^($1)$\")))"
}

# After the switchover. HAProxy follows by itself; otherwise the test moves the label, as the operator would.
test_service() {
	if [ "$MASTER_LABEL" ]; then
		service_leads_to 'replica|old-master'
		k label pod "$POD-2" "$MASTER_LABEL"
		service_leads_to several
		k label pod "$POD-0" "$POD-2" "${MASTER_LABEL%=*}-"
		service_leads_to unreachable
		k label pod "$POD-2" "$MASTER_LABEL"
	fi
	service_leads_to master
}

# fails_with REGEX ARG...
fails_with() {
	local message
	message=$(kubectl redoubt -n "$LAYOUT" "${@:2}" -- --once 2>&1)
	echo "$? $message" | tee /dev/stderr | grep -Eq "^3 .*$1"
}

# allow VERB RESOURCE
allow() {
	k create role "${2#*/}" --verb "$1" --resource "$2"
	k create rolebinding "${2#*/}" --role "${2#*/}" --user guest
}

selector_works() {
	kubectl redoubt -n "$LAYOUT" --as guest -l statefulset.kubernetes.io/pod-name -- --once --format json |
		json_holds '[.nodes[] | select(.status == "up" and .host != null and .zone == null)] | length == 6'
}

test_messages() {
	local needed
	for needed in 'list pods' 'list services' 'create pods/portforward' 'get secrets'; do
		wait_check 30 "a missing permission is named: $needed" fails_with "${needed/ /.*}" --as guest cache
		allow "${needed% *}" "${needed#* }"
	done
	wait_check 60 "a selector works, without permission to read nodes" selector_works
	check "an unknown name lists the deployments" fails_with "not found.*$LAYOUT/cache" other
	k create --validate=false -f <(manifests ot | jq '.items[] | select(.kind == "Pod")')
	check "an ambiguous name lists the choices" fails_with 'ambiguous.*ot/cache, spotahome/cache' cache
}

install_programs
use_layout "$1"
deploy
test_dashboard
test_replacement
test_switchover
test_service
expect "it is healthy again" '.health == "ok"'
screen_stop
[ "$LAYOUT" != spotahome ] || test_messages
wait_check 90 "$LAYOUT: the plugin's processes end, and remove their files" rmdir "$WORK/tmp"
finish
