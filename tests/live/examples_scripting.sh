#!/bin/bash
# The examples of docs/scripting.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_healthy() {
	use_passwords
	stage_sentinel
	await_example once
}

run_scenes docs/scripting.md
