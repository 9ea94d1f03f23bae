#!/bin/bash
# The examples of docs/config.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_two_deployments() {
	use_password_files /etc/redoubt
	mkdir -p .config/redoubt
	block file >.config/redoubt/redoubt.conf
	printf '%s\n' '[deployment sessions]' 'targets = db2:6380' 'keep-writes = no' >wrong.conf
	example wrong-section 64

	start_data_node db2:6380
	start_data_node db3:6380 "replicaof 10.0.0.2 6380"
	stage_sentinel
	await_replica db3:6380
	VARIES='leads to' await_example choose # the targets are in the order of their replies
}

run_scenes docs/config.md
