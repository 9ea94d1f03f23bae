#!/bin/bash
# on-alert: what is run says what the screen says, once when a master dies and once when it is back; nothing waits for a command
# that hangs; who acknowledges has his peace; a replay runs nothing; the examples in contrib/alerts.
# Functions are called through check and wait_for.
# shellcheck disable=SC2317,SC2016
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
# shellcheck source=same/moment.sh
. "$(dirname "$0")/same/moment.sh"
need_redoubt

free_ports 4
M=${PORTS[0]} R=${PORTS[1]} HTTP=${PORTS[2]} CHAT=${PORTS[3]}
start_node "$M"
start_node "$R" "replicaof 127.0.0.1 $M"

# Quotes, a backslash and more than ASCII: a name may hold them.
NAME='the "old" \ cachÉ'
export MY_SECRET=$PASSWORD REDISCLI_AUTH=another-secret
TOLD=$WORK/told # a file for each run
mkdir "$TOLD"
cat >"$WORK/on alert" <<END
#!/bin/bash
fds=(/proc/\$\$/fd/*) # 3 reads that folder, 255 this script
{
	env
	echo "ARGUMENTS=\$# \$1"
	echo "FDS=\${fds[*]##*/}"
	echo "INPUT=\$(readlink /proc/\$\$/fd/0)"
} >"$TOLD/new.\$\$"
mv "$TOLD/new.\$\$" "$TOLD/\$(date +%s%N)"
END
chmod +x "$WORK/on alert"

# configure COMMAND LINE...: the lines go to [alerts].
configure() {
	printf '%s\n' "[alerts]" "critical-for-seconds = 1" "warning-for-seconds = 3600" "on-alert = $1" "${@:2}" \
		"[deployment $NAME]" "targets = 127.0.0.1:$M 127.0.0.1:$R" "pass-env = MY_SECRET" >"$WORK/conf"
}

told_count() {
	find "$TOLD" -name '[0-9]*' | wc -l
}

# told N FIELD: of the Nth run.
told() {
	find "$TOLD" -name '[0-9]*' | sort | sed -n "$1p" | xargs -d '\n' sed -n "s/^REDOUBT_ALERT_$2=//p"
}

# --- without a terminal --------------------------------------------------------------------------

get() {
	curl --silent --max-time "${2:-5}" "http://127.0.0.1:$HTTP$1"
}

# Ages go on.
no_age() {
	sed -E 's/(for |\()[0-9]+ s/\1N s/g'
}

# says_the_same N HEALTH: the text of the Nth run is the headline of a deployment with that health.
says_the_same() {
	local told headline
	told=$(told "$1" TEXT | no_age)
	headline=$(get /snapshot | query "select(.health == \"$2\").headline" | no_age)
	printf '%s\n' "$told" "$headline"
	[ -n "$told" ] && [ "$told" = "$headline" ]
}

serve() {
	"$REDOUBT" -c "$WORK/conf" --serve="127.0.0.1:$HTTP" --log "$LOG" "$@" >"$WORK/serve" 2>&1 </dev/null &
	SERVER=$!
	OTHER_PIDS+=("$SERVER")
	wait_for 60 "it sees both" eval '[ "$(get /snapshot | jq ".deployments[0].nodes | map(select(.status == \"up\")) | length")" = 2 ]'
}

end_server() {
	signal_child TERM "$SERVER"
	wait "$SERVER"
}

configure "'$WORK/on alert' 'two words'"
equal "--print-config has it as it stands in the file" "on-alert = '$WORK/on alert' 'two words'" \
	"$("$REDOUBT" -c "$WORK/conf" --print-config | grep on-alert\ =)"
serve --record "$WORK/rec"
kill_node "$M"
check "a dead master is told" wait_for 60 "a run" eval '[ "$(told_count)" = 1 ]'
equal "it fires" "firing no-master critical" "$(told 1 STATE) $(told 1 ID) $(told 1 SEVERITY)"
wait_check 60 "and says what the screen says" says_the_same 1 critical
equal "where" "$NAME 127.0.0.1:$M" "$(told 1 DEPLOYMENT) $(told 1 ADDRESS)"
check "since when" grep -Eq '^20..-..-..T..:..:..\....Z$' <(told 1 SINCE)
advice() {
	get /snapshot | jq -r '.deployments[0].alerts[0].advice'
}
wait_equal 60 "and what to do" "$(told 1 TODO)" advice
check "its words are kept" grep -q '^ARGUMENTS=1 two words$' -r "$TOLD"
check "no password is in its environment" eval '! grep -rq -e "$PASSWORD" -e another-secret "$TOLD"'
check "nothing comes in" grep -rqx INPUT=/dev/null "$TOLD"
equal "no descriptor is inherited" "FDS=0 1 2 255 3" "$(grep -rh ^FDS= "$TOLD")"
restart_node "$M"
check "so is that it is back" wait_for 60 "a run" eval '[ "$(told_count)" = 2 ]'
equal "by the same names" "resolved $(told 1 ID) $(told 1 SUBJECT)" "$(told 2 STATE) $(told 2 ID) $(told 2 SUBJECT)"
wait_check 60 "and how it is now" says_the_same 2 ok
end_server

# --- a command that hangs ------------------------------------------------------------------------

configure "/bin/sh -c 'echo \$\$ >$WORK/pid; echo I am stuck; sleep 600'" "on-alert-timeout-seconds = 10"
serve
kill_node "$M"
check "it runs" wait_for 60 "a run" [ -s "$WORK/pid" ]
STUCK=$(identity "$(cat "$WORK/pid")")
equal "and the server answers meanwhile" "ok, deployments: critical" "$(get /healthz)"
check "until it is killed" wait_for 60 "its end" is_gone "$STUCK"
check "that is logged" logged '\+alert-failed .*\b10 s.*I am stuck'
wait_check 60 "and said" grep -q 'on-alert failed: killed after 10 s: I am stuck' "$WORK/serve"
end_server
restart_node "$M"
is_linked() {
	[ "$(info_field "$R" replication master_link_status)" = up ]
}
wait_for 60 "the master is back, and its replica knows" is_linked

# --- on the screen -------------------------------------------------------------------------------

configure "'$WORK/on alert'" "critical-for-seconds = 15"
rm -f "$TOLD"/*
export USER=ada
unset SUDO_USER SSH_CONNECTION
screen_start 120x30 "$REDOUBT" -c "$WORK/conf" --log "$LOG.screen" --record "$WORK/rec.ack"
wait_screen "$STATE_OK"
kill_node "$M"
check "the screen says that it is down" wait_screen "$STATE_NO_MASTER"
screen_keys A
ACKNOWLEDGED='any(.alerts[]; .id == "no-master" and .severity == "critical" and .acknowledged.by == "ada" and .acknowledged.until != null)'
wait_check 30 "who knows of it" recording_holds "$WORK/rec.ack" "$ACKNOWLEDGED"
LOG=$LOG.screen
check "is in the log" logged '\+acknowledged .*no-master.*\bada\b'
screen_keys q
wait_for 60 "it ends" screen_ended
KEPT=$(find "$HOME/.local/state/redoubt" -name '*.acks')
equal "that is kept, for its owner only" "600 1" "$(stat -c %a "$KEPT") $(grep -c "critical.no-master.*ada$" "$KEPT")"
screen_start 120x30 "$REDOUBT" -c "$WORK/conf" --log "$LOG" --record "$WORK/rec.kept"
wait_check 30 "and holds after a restart" recording_holds "$WORK/rec.kept" "$ACKNOWLEDGED"
# The 15 seconds count from the restart.
DUE=$(($(now_ms) + 17000))
is_overdue() { [ "$(now_ms)" -gt "$DUE" ]; }
wait_for 60 "the time after which it would fire" is_overdue
check "it has lasted" recording_holds "$WORK/rec.kept" "$ACKNOWLEDGED"
equal "and nothing was run" 0 "$(told_count)"
type_line 'ack off'
check "until somebody takes it back" wait_for 60 "a run" eval '[ "$(told_count)" = 1 ]'
wait_for 60 "the file goes with it" [ ! -e "$KEPT" ]
mkdir "$KEPT"
screen_keys A
check "where it cannot be written the screen says so" wait_screen 'acknowledgements are not kept'
rmdir "$KEPT"
wait_check 60 "and it is written as soon as it can be" grep -q 'ada$' "$KEPT"
type_line 'ack off'
wait_for 60 "the file goes again" [ ! -e "$KEPT" ]
screen_keys q
wait_for 60 "it ends" screen_ended
check "and nothing is kept of it" [ ! -e "$KEPT" ]
(umask 077 && printf 'redoubt acknowledgements 1\nada\n' >"$KEPT")
screen_stop
noted=$("$REDOUBT" --replay "$WORK/rec.ack" --events --format json | jq -r 'select(.event == "+acknowledged") | .time')
check "and in a recording" [ -n "$noted" ]
same_moment "acknowledged" "$WORK/rec.ack" --at "$noted"

configure "/bin/sleep 600" "critical-for-seconds = 0"
screen_start 120x30 "$REDOUBT" -c "$WORK/conf"
check "what is damaged is not used, and that is said" wait_screen 'earlier acknowledgements are not used, damaged'
check "a command hangs" wait_for 60 "it runs" eval 'pgrep -P "$(tm display-message -p "#{pane_pid}")" -x sleep'
screen_keys 7
check "and keys answer" wait_screen '^┌ Nodes ' 30
screen_keys q
screen_stop

# --- a replay ------------------------------------------------------------------------------------

configure "'$WORK/on alert'" "critical-for-seconds = 0"
rm -f "$TOLD"/*
screen_start 120x30 "$REDOUBT" -c "$WORK/conf" --replay "$WORK/rec" --speed 0.5
wait_screen REPLAY
check "a replay shows it" wait_screen "$STATE_OUTAGE" 60
screen_keys '$'
wait_screen "$STATE_OK"
screen_stop
equal "and runs nothing" 0 "$(told_count)"

# --- a command that is not there -----------------------------------------------------------------

configure "/nowhere/at/all"
"$REDOUBT" -c "$WORK/conf" --print-config >"$WORK/out" 2>&1
equal "--print-config refuses it" 64 $?
check "with the place" grep -q "conf:4: on-alert: /nowhere/at/all: No such file or directory" "$WORK/out"

# --- the examples --------------------------------------------------------------------------------

export REDOUBT_ALERT_{ID=no-master,STATE=firing,SEVERITY=critical,DEPLOYMENT="$NAME",SUBJECT="my \"master\"",TODO='start C:\x',HELD_BACK=}
export REDOUBT_ALERT_TEXT='NO MASTER  for 8 s: é "quoted" \ and $HOME `id` %s \n' REDOUBT_ALERT_ADDRESS= REDOUBT_ALERT_SINCE=

cat >"$WORK/chat.py" <<'END'
import http.server, os, sys

class Chat(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = self.rfile.read(int(self.headers["Content-Length"]))
        with open(sys.argv[2] + ".new", "wb") as out:
            out.write(body)
        os.rename(sys.argv[2] + ".new", sys.argv[2])
        self.send_response(200 if self.path == "/hook" else 404)
        self.end_headers()

http.server.HTTPServer(("127.0.0.1", int(sys.argv[1])), Chat).serve_forever()
END
if command -v python3 >/dev/null && command -v curl >/dev/null; then
	python3 "$WORK/chat.py" "$CHAT" "$WORK/chat" >/dev/null 2>&1 </dev/null &
	OTHER_PIDS+=($!)
	disown
	wait_for 60 "the chat listens" eval '! port_is_free "$CHAT"'
	echo "url = \"http://127.0.0.1:$CHAT/hook\"" >"$WORK/webhook"
	check "an alert goes to a chat" "$SRC/contrib/alerts/chat" "$WORK/webhook"
	equal "as it is" "[critical] $NAME, my \"master\": $REDOUBT_ALERT_TEXT. To do: start C:\\x" "$(jq -r .text "$WORK/chat")"
	echo "url = \"http://127.0.0.1:$CHAT/else\"" >"$WORK/webhook"
	check "a refusal is an error" eval '! "$SRC/contrib/alerts/chat" "$WORK/webhook" 2>"$WORK/err" && grep -q 404 "$WORK/err"'
else
	skip "an alert goes to a chat: no python3 or no curl here"
fi

mkdir "$WORK/bin"
printf '#!/bin/sh\necho "$@" >%q\ncat >>%q\n' "$WORK/mail" "$WORK/mail" >"$WORK/bin/sendmail"
chmod +x "$WORK/bin/sendmail"
PATH=$WORK/bin:$PATH "$SRC/contrib/alerts/mail" oncall@example.org
equal "a mail goes to" "-i oncall@example.org" "$(sed -n 1p "$WORK/mail")"
check "with a subject" grep -qx 'Subject: \[critical\] my "master": no-master' "$WORK/mail"
check "and the text as it is" grep -qxF "$REDOUBT_ALERT_TEXT" "$WORK/mail"
finish
