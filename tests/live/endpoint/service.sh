# shellcheck shell=bash disable=SC2317
# Addresses in front of the servers, for the tests of client endpoints.
command -v python3 >/dev/null || skip_all "no python3 here"
PATH=$PATH:/usr/sbin

listens() {
	! port_is_free "$1"
}

# start_listener PORT COMMAND...
start_listener() {
	"${@:2}" >"$WORK/listener-$1" 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
	wait_for 60 "port $1 is open" listens "$1" || bail "$2 starts" "$(cat "$WORK/listener-$1")"
}

# route PORT BACKEND...: new connections to PORT go to the backends in turn.
route() {
	echo "${*:2}" >"$WORK/backends" && mv "$WORK/backends" "$WORK/backends-$1"
	[ -e "$WORK/listener-$1" ] || start_listener "$1" python3 "$SRC/tests/live/endpoint/service.py" "$1" "$WORK/backends-$1"
}

# leads STATE PORT...: prints a filter for the first endpoint.
leads() {
	local IFS=,
	echo "(.endpoints[0] | .state == \"$1\" and (.servers | sort) == ([${*:2}] | map(address) | sort))"
}

is_linked() {
	[ "$(info_field "$1" replication master_link_status)" = up ]
}
