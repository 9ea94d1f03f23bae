#!/bin/bash
# The examples of docs/troubleshooting.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_errors() {
	use_passwords
	stage_replication
	await_example wrong-password 3
	await_example refused 3
	await_example no-tls 3
	await_example bug-report
}

run_scenes docs/troubleshooting.md
