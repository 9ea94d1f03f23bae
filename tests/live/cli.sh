#!/bin/bash
# :cli opens the real client: its login, who may open it, the terminal's signals, and SSH. The servers accept only TLS.
#
# Functions are called through check and wait_for.
# shellcheck disable=SC2317
# shellcheck source-path=SCRIPTDIR source=lib.sh
. "$(dirname "$0")/lib.sh"
need_redoubt
for program in tmux openssl; do command -v "$program" >/dev/null || skip_all "no $program here"; done
server_has 602 || skip_all "needs ACLs and TLS"
"$REDIS_SERVER" --tls-port 0 --port -1 2>&1 | grep -q 'port.*-1' || skip_all "this server has no TLS"
unset SUDO_USER SSH_CONNECTION SSH_CLIENT SSH_TTY
cd "$WORK" || exit 1
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2 -subj /CN=node \
	-addext subjectAltName=IP:127.0.0.1 -keyout node.key -out node.crt 2>/dev/null || bail "a certificate is made"
TLS=(--tls --cacert node.crt --cert node.crt --key node.key)
OPS=ops-$PASSWORD
(umask 077 && echo "$OPS" >ops.pass)

# configure PORT LINE...
configure() {
	mkdir "$1"
	printf '%s\n' "$(common_conf 0)" "tls-port $1" "tls-replication yes" "tls-ca-cert-file $WORK/node.crt" \
		"tls-cert-file $WORK/node.crt" "tls-key-file $WORK/node.key" "${@:2}" >"$1/node.conf"
}

start_data() {
	configure "$1" "requirepass $PASSWORD" "masterauth $PASSWORD" "repl-diskless-sync-delay 0" \
		"user ops on >$OPS ~* &* +@all" "${@:2}"
	launch_node "$1"
}

lists_replica() {
	scli "$SENTINEL" "${TLS[@]}" sentinel replicas mymaster | grep -A 1 -x master-link-status | grep -qx ok
}

shell_line() {
	screen_keys -l "$1"
	screen_keys Enter
}

# dashboard PREFIX [OPTION...]: types the command into the shell.
dashboard() {
	shell_line "clear; $1 $REDOUBT ${TLS[*]} --user ops --sentinel-pass-file $SENTINEL_PASS_FILE --log audit.log ${*:2}"
	wait_screen "Clients can write"
}

last_line_is() {
	[[ $(screen_text | grep . | tail -n 1) == *"$1" ]]
}

leave() {
	screen_keys q
	wait_lacks "Clients can write"
}

# says COMMAND REGEX
says() {
	shell_line "$1"
	wait_screen "$2"
}

at_prompt() {
	screen_lacks "Clients can write" && last_line_is "127.0.0.1:$1>"
}

opens() {
	type_line "cli $1"
	wait_for 30 "the client prompts" at_prompt "$1"
}

returns() {
	screen_keys "$@"
	wait_screen "Clients can write"
}

refuses() {
	screen_keys C
	wait_screen "cli: $1"
}

# The client of this test's terminal.
client_pid() {
	ps -o pid=,comm= -t "$(tm display-message -p '#{pane_tty}')" | awk '$2 ~ /-cli$/ { print $1 }'
}

logs() {
	[ "$(grep -c -- " $1 " audit.log)" = "$2" ]
}

free_ports 5
MASTER=${PORTS[0]} REPLICA=${PORTS[1]} SENTINEL=${PORTS[2]} NODE=${PORTS[3]} SSH_PORT=${PORTS[4]}
start_data "$MASTER"
start_data "$REPLICA" "replicaof 127.0.0.1 $MASTER"
wait_for 60 "the replica is linked" eval "cli $MASTER ${TLS[*]} info replication | grep -q state=online"
configure "$SENTINEL" "requirepass $SENTINEL_PASSWORD" "sentinel monitor mymaster 127.0.0.1 $MASTER 1" \
	"sentinel auth-pass mymaster $PASSWORD" "sentinel down-after-milliseconds mymaster 3000"
launch_node "$SENTINEL" --sentinel
wait_for 60 "the Sentinel lists the replica" lists_replica
TARGET=127.0.0.1:$SENTINEL
screen_start 100x30 env PS1='shell$ ' HISTFILE=/dev/null bash --norc

# --- the login ---

dashboard "REDISCLI_AUTH=$OPS" "$TARGET"
screen_keys C
check "the key opens the selected server" wait_screen ":$MASTER>"
check "as redoubt's user, with the exported password" says "ACL WHOAMI" '"ops"'
equal "no argument is a password, or -c" 0 "$(tr '\0' '\n' <"/proc/$(client_pid)/cmdline" | grep -c -e "$OPS" -e '^-c$')"
equal "it has no other password" 0 "$(grep -ac "$SENTINEL_PASSWORD" "/proc/$(client_pid)/environ")"
check "the dashboard returns" returns quit Enter
equal "no history is kept" 0 "$(find "$WORK" -name '*cli_history' | wc -l)"
wait_check 30 "the audit log has the start" logs +cli 1
wait_check 30 "and the end" logs -cli 1
type_line "cli $SENTINEL"
check "a password from a file is prompted for" wait_screen "input password"
shell_line "$SENTINEL_PASSWORD"
wait_screen ":$SENTINEL>"
check "at a Sentinel" says "SENTINEL CKQUORUM mymaster" "OK 1 usable"
returns C-d
screen_keys -l $':cli\rSET typed ahead\r'
wait_for 30 "the client prompts" at_prompt "$MASTER"
check "keys for the dashboard do not reach the client" says "EXISTS typed" "integer\) 0"

returns C-d
type_line "set hz 17"
check "advice shows the bare command" wait_screen "run +CONFIG SET hz 17"
screen_keys C
check "and its key opens the client on the first server" wait_for 30 "the client prompts" at_prompt "$REPLICA"
equal "which has run nothing" 10 "$(cli "$REPLICA" "${TLS[@]}" config get hz | tail -n 1)"
screen_keys C-d
check "the dialog then offers the next server" wait_screen "C: [a-z]+-cli on $MASTER"
screen_keys C
wait_for 30 "the client prompts" at_prompt "$MASTER"
screen_keys C-d
wait_screen "C: [a-z]+-cli on $REPLICA"
leave_sheet
opens "$MASTER"

# --- signals ---

says MONITOR '^OK'
screen_keys C-z
check "Ctrl-Z leads to the shell" wait_screen "Stopped"
shell_line fg
cli "$MASTER" "${TLS[@]}" echo after-fg >/dev/null
check "and fg back to the client" wait_screen after-fg
tm resize-window -x 120 -y 35
check "Ctrl-\\ ends only the client" returns "C-\\"
check "the dashboard has the new size" wait_screen '^.{115}'
opens "$MASTER"
shell_line "BLPOP nothing 0"
wait_for 30 "the client blocks" eval "cli $MASTER ${TLS[*]} info clients | grep -q blocked_clients:1"
check "Ctrl-C ends only the client" returns C-c
opens "$MASTER"
kill -KILL "$(client_pid)"
wait_screen "Clients can write"
leave
check "a killed client leaves the terminal's modes intact" says "stty -a | grep -o ' -\\?icanon' | sed 's/^/mode/'" "mode icanon"

# --- who may open it ---

printf '[ui]\ncli = %s\n' yes >yes.conf
printf '[ui]\ncli = %s\n' no >no.conf
FROM_FILE=(--pass-file ops.pass "$TARGET")
dashboard "" --read-only -c yes.conf "${FROM_FILE[@]}"
check "--read-only overrides cli = yes" refuses "disabled in read-only mode"
leave
dashboard "" -c no.conf "${FROM_FILE[@]}"
check "cli = no" refuses "disabled by cli = no"
leave
dashboard SUDO_USER=anna "${FROM_FILE[@]}"
check "under sudo" refuses "under sudo"
leave
dashboard SUDO_USER=anna -c yes.conf "${FROM_FILE[@]}"
opens "$SENTINEL"
check "cli = yes permits that, and passes on the password of a file" says PING PONG
returns C-d
leave
mkdir -p etc/redoubt
cp no.conf etc/redoubt/redoubt.conf
cp -r /etc/ld.so.cache /etc/terminfo etc 2>/dev/null
if unshare -rm true 2>/dev/null; then
	dashboard "unshare -rm sh -c 'mount --bind etc /etc && exec \"\$@\"' sh" -c yes.conf "${FROM_FILE[@]}"
	check "the system's cli = no overrides -c and targets" refuses "disabled by cli = no"
	leave
else
	skip "the system's cli = no" "no user namespaces"
fi

# --- a cluster node ---

start_data "$NODE" "cluster-enabled yes" "tls-cluster yes" "cluster-config-file nodes.conf"
wait_for 30 "the node has all slots" eval "cli $NODE ${TLS[*]} cluster addslots $(seq -s ' ' 0 16383) | grep -q OK"
wait_for 30 "the cluster is up" eval "cli $NODE ${TLS[*]} cluster info | grep -q state:ok"
dashboard "" -a "$OPS" "127.0.0.1:$NODE"
opens "$NODE"
check "a cluster node, with a typed password" says "CLUSTER KEYSLOT b" 3300
returns C-d
leave

# --- SSH, a failover and a hangup ---

start_sshd() {
	local private=()
	[ -x /usr/sbin/sshd ] || return
	# As root, it needs a directory that only its service creates.
	[ "$(id -u)" != 0 ] || private=(unshare -m sh -c 'mount -t tmpfs -o mode=755 none /run && mkdir /run/sshd && exec "$@"' sh)
	ssh-keygen -q -t ed25519 -N "" -f key
	printf '%s\n' "ListenAddress 127.0.0.1:$SSH_PORT" "HostKey $WORK/key" "AuthorizedKeysFile $WORK/key.pub" "StrictModes no" \
		"PermitUserRC no" "PidFile none" "SetEnv HOME=$WORK XDG_RUNTIME_DIR=$WORK/run PATH=$PATH LC_ALL=C.UTF-8" >sshd.conf
	"${private[@]}" /usr/sbin/sshd -D -e -f "$WORK/sshd.conf" 2>sshd.log &
	OTHER_PIDS+=($!)
	SSH="ssh -F none -t -i key -p $SSH_PORT -o BatchMode=yes -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null 127.0.0.1"
	wait_for 10 "sshd admits this user" eval "$SSH true </dev/null 2>/dev/null"
}

if start_sshd; then
	dashboard "$SSH cd $WORK '&&'" "${FROM_FILE[@]}"
	check "as the command of an SSH session" refuses "over SSH"
	leave
	wait_for 30 "ssh has exited" last_line_is 'shell$'
	says "clear; $SSH cd $WORK '&&' PS1=remote: HISTFILE=/dev/null bash --norc" "^remote:"
else
	skip "over SSH" "no usable sshd"
fi
printf '[ui]\nbell = yes\n' >bell.conf
dashboard "REDISCLI_AUTH=$OPS" -c bell.conf "$TARGET"
check "from an interactive shell" opens "$REPLICA"
sleep 7 # what is critical within five seconds of the start does not ring
tm pipe-pane "cat >$WORK/terminal.out"
kill_node "$MASTER"
wait_check 30 "the bell rings while the client is open" grep -q $'\a' terminal.out
wait_check 90 "polling continues through a failover" logs +switch-master 1
says PING "closed|reset|PONG|rror" # the Sentinel has closed its connection
check "whose result the client shows" says ROLE '1\) "master"'
CLIENT=$(client_pid) STARTS=$(grep -c ' +cli ' audit.log)
screen_stop
wait_check 30 "a hangup ends the session in the audit log" logs -cli "$STARTS"
[ -z "$CLIENT" ] || wait_check 30 "and the client" eval "! kill -0 $CLIENT 2>/dev/null"
finish
