#!/bin/bash
# On a host that is set up as docs/monitoring.md describes, an operator who arrives after a failover recovers the service's kept
# writes by following the advice of the screen or of the alert. The accounts and files exist only in a private mount namespace.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
if [ "${1:-}" != --inside ] && [ "$UID" = 0 ] && unshare --mount true 2>/dev/null; then
	exec unshare --mount bash "$0" --inside
fi
. "$(dirname "$0")/lib.sh"
# shellcheck source=prometheus/http.sh
. "$SRC/tests/live/prometheus/http.sh"
# shellcheck source=host/private.sh
. "$SRC/tests/live/host/private.sh"
need_redoubt
[ "${1:-}" = --inside ] || skip_all "needs root and mount namespaces"
PATH=$PATH:/usr/sbin
for program in sudo tmux useradd; do command -v "$program" >/dev/null || skip_all "no $program here"; done
can_serve || skip_all "built without libmicrohttpd"
server_has 602 || skip_all "lost writes are kept from Redis 6.2 on"
# shellcheck source=switchover/set.sh
. "$SRC/tests/live/switchover/set.sh"

# --- the host ---------------------------------------------------------------------------------------

{ private_empty /run /var/lib /var/log && private_copy /etc /usr/local/bin; } || skip_all "no tmpfs or overlayfs here"
install "$REDOUBT" /usr/local/bin/redoubt
chmod 711 "$WORK"
rm -rf /etc/redoubt
for account in test-operator test-stranger; do
	useradd --home-dir "$WORK/$account" --create-home "$account" || bail "accounts can be created"
done
echo 'test-operator ALL=(redoubt) NOPASSWD: ALL' >/etc/sudoers.d/test-operator
sed -n '/^useradd/,/^```/ { /```/d; s/ACCOUNT/test-operator/; p; }' "$SRC/docs/monitoring.md" | bash
cat "$PASS_FILE" >/etc/redoubt/production.pass
install -m 640 -g redoubt "$SENTINEL_PASS_FILE" /etc/redoubt/sentinel.pass

start_set
cli "$(master_port)" set before 1 >/dev/null # an empty master raises a warning of its own
{
	sed -n "/^\[ui\]/,/^\`\`\`/ { /\`\`\`/d; s/^targets = .*/targets = 127.0.0.1:${S[0]}/; p; }" "$SRC/docs/monitoring.md" |
		sed '/^\[ui\]/a keep-writes = yes'
	echo "sentinel-pass-file = /etc/redoubt/sentinel.pass"
} >/etc/redoubt/redoubt.conf
chmod 644 /etc/redoubt/redoubt.conf

# login ACCOUNT: sets LOGIN, the prefix of a command that runs as that user.
login() {
	LOGIN=(setpriv --reuid "$1" --regid "$1" --init-groups --pdeathsig KILL env -i -C / PATH=/usr/local/bin:/usr/bin:/bin
		LANG=C.UTF-8 TERM=tmux-256color USER="$1" HOME="$(getent passwd "$1" | cut -d: -f6)")
}

# Does what systemd does with the unit's directories, Environment, UMask and ExecStart.
start_service() {
	local unit=$SRC/contrib/systemd/redoubt.service words
	free_ports 1
	HTTP=${PORTS[0]}
	install -d -o redoubt -g redoubt /var/lib/redoubt /var/log/redoubt
	install -d -o redoubt -g redoubt -m 700 /run/redoubt
	read -ra words < <({
		sed -n 's,%S,/var/lib,; s,%t,/run,; s/^Environment=//p' "$unit"
		sed -n "s/--serve/&=127.0.0.1:$HTTP/; s/^ExecStart=//p" "$unit"
	} | paste -sd' ')
	login redoubt
	(umask 077 && exec "${LOGIN[@]}" "${words[@]}") >"$WORK/serve" 2>&1 </dev/null &
	SERVE=$!
	OTHER_PIDS+=($!)
	disown
	wait_for 60 "the service is healthy" service_has '.health == "ok" and (.nodes | length) == 6' ||
		bail "the service watches the deployment" "$(cat "$WORK/serve")"
	login test-operator
}

service_has() {
	http_get "$HTTP" /snapshot | jq -ers ".[0].deployments[0] | $1"
}

# lose_write KEY
lose_write() {
	wait_for 120 "the servers settle" settled
	fail_over
	cli "$old" set "$1" paid >/dev/null
	wait_check 60 "the service keeps the write" service_has '[.. | .kept_writes? | objects | .count] | max == 1'
	cli "$old" replicaof 127.0.0.1 "$new" >/dev/null
	wait_check 60 "the service's alert advises a command" alert_command
}

alert_command() {
	service_has '.alerts[] | select(.id == "lost-writes") | .advice | capture("\\((?<command>sudo [^)]*)\\)").command'
}

# operator_runs COMMAND: in a shell of the operator, who answers the prompt.
operator_runs() {
	tm new-window "${NOTE_STATUS[@]}" "${LOGIN[@]}" sh -c "$1"
	wait_screen "$(prompt_for mymaster)" && screen_keys mymaster Enter
	equal "$1" 0 "$(screen_status)"
	screen_history | grep -E ' (done|refused|failed)' | sed 's/^/# /'
	tm kill-window
}

# --- the screen's advice ----------------------------------------------------------------------------

start_service
lose_write order
history_has_resync() {
	recording_holds /var/lib/redoubt/*.rec "replica($old).link == \"up\" and .failovers[-1].over"
}
wait_for 60 "the service's history has the old master's resync" history_has_resync
screen_start 80x24 "${LOGIN[@]}" redoubt production
check "an operator who arrives later is advised to give the write back" wait_for 60 "the advice" status_has 'give back 1 missing write to .* \(:give-back\)'
type_line give-back
check ":give-back shows a command" wait_screen 'run: sudo '
advised=$(screen_text | sed -n 's/.*run: \(sudo .*[^ ]\) *$/\1/p')
equal "the alert advises the same" "$advised" "$(alert_command)"

# ask_shared ACCOUNT REQUEST: prints the last line of the reply of the socket in the history.
ask_shared() {
	local LOGIN
	login "$1"
	"${LOGIN[@]}" perl -MIO::Socket::UNIX -e '$s = IO::Socket::UNIX->new(shift) or die "$!\n"; print $s shift, "\n"; print <$s>' \
		/var/lib/redoubt/*.sock "$2" 2>&1 | tail -n 1
}
equal "the group can query the counts" =0 "$(ask_shared test-operator known)"
for request in give save plan dismiss list; do
	equal "but cannot $request" =64 "$(ask_shared test-operator "$request"$'\ttext\tmymaster')"
done
equal "other users cannot connect" "Permission denied" "$(ask_shared test-stranger known)"
"${LOGIN[@]}" redoubt --give-back mymaster --yes --anyway >/dev/null 2>&1
equal "without sudo, the operator gives nothing back" "5 0" "$? $(cli "$new" exists order)"

operator_runs "$advised"
equal "the new master has the write" paid "$(cli "$new" get order)"
wait_check 60 "the alert ends" service_has 'all(.alerts[]; .id != "lost-writes")'
check "and the warning on the screen" wait_for 60 "the status" eval '! status_has "kept|missing|LOST"'

# --- the advice of a read-only service with two deployments -----------------------------------------

screen_stop
signal_child TERM "$SERVE"
wait_for 30 "the service ends" is_gone "$SERVE"
free_ports 1
start_node "${PORTS[0]}"
printf '%s\n' 'read-only = yes' '[deployment other]' "targets = 127.0.0.1:${PORTS[0]}" \
	'pass-file = /etc/redoubt/production.pass' >>/etc/redoubt/redoubt.conf
wait_for 120 "the servers settle" settled
start_service
lose_write invoice
screen_start 80x24 "${LOGIN[@]}" redoubt production
check "the screen advises saving" wait_for 60 "the advice" status_has 'save [0-9]+ missing writes? of .* to a file'
operator_runs "$(alert_command)"
check "a file has the write" grep -q invoice /var/lib/redoubt/redoubt-writes-*.resp
finish
