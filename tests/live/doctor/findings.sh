# shellcheck shell=bash
# What the doctor finds, for a live test that sourced lib.sh: of the deployment at ONE, or of the configured one where that is
# empty, looked at with OPTIONS.
# tests/unit/features/doctor/test_doctor.c wants each rule's id behind `rule`, `found` or `names` in one of these tests, or as "ID is found".

OPTIONS=()

# findings: the ids of all, the worst first.
findings() {
	local passwords=(--pass-file "$PASS_FILE" --sentinel-pass-file "$SENTINEL_PASS_FILE")
	[ -n "$ONE" ] || passwords=() # the configuration has its own
	timeout 60 "$REDOUBT" "${passwords[@]}" "${OPTIONS[@]}" --once --format json ${ONE:+"$ONE"} |
		jq -r '[.deployments[0].findings[].id] | join(" ")'
}

# found ID...: all of them.
found() {
	local all id
	all=$(findings | tee /dev/stderr)
	for id; do [[ " $all " == *" $id "* ]] || return; done
}

# is_quiet ID...: none of them, but something.
is_quiet() {
	local all id
	all=$(findings | tee /dev/stderr)
	[ -n "$all" ] || return
	for id; do [[ " $all " != *" $id "* ]] || return; done
}

# rule ID COMMAND...: the command makes its condition.
rule() {
	local id=$1
	shift
	wait_check 60 "$id is silent" is_quiet "$id"
	"$@" >/dev/null || fail "$id: $*"
	wait_check 60 "$id is found" found "$id"
}

first_is() {
	[[ "$(findings | tee /dev/stderr) " == "$1 "* ]]
}

# names ID [ADDRESS]: it is the first of all. Servers take their time to tell.
names() {
	ONE=${2:-$ONE}
	wait_check 60 "$1 stands first" first_is "$1"
}
