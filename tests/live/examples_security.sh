#!/bin/bash
# The examples of docs/security.md.
#
# shellcheck disable=SC2317 source-path=SCRIPTDIR source=examples/scenes.sh
. "$(dirname "$0")/examples/scenes.sh"

scene_sentinel() {
	server_has 700 || skip_all "the documented ACLs need Redis 7.0 or later"
	use_password_files .
	stage_sentinel
	await_example read-only
	export REDISCLI_AUTH=$PASSWORD REDOUBT_SENTINEL_AUTH=$SENTINEL_PASSWORD
	example audit-log
}

run_scenes docs/security.md
