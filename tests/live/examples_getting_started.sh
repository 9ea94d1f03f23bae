#!/bin/bash
# The examples of docs/getting-started.md that show their output. deployments.sh runs the page's deployments.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_healthy() {
	use_passwords
	stage_sentinel
	await_example once
}

run_scenes docs/getting-started.md
