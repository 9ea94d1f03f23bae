/*
 * Lists the forms of steps: FORM(id, kind, precondition, other members of struct form_row). Among steps
 * of one phase that are ready, the form listed first comes first. plan_reasons.c enforces the
 * precondition (precondition.h).
 *
 * The texts are templates (problem_format.h): {said} names the step's servers, and {other} their
 * common target. A wait has its expectation's {actor}, {how long} and {time limit}.
 *
 * The status line shows `text` or `brief` alone, and the plan shows `reason` below either one. So
 * each names its subject, and the shorter one fits 58 columns. A step that would puzzle without its
 * reason has a `line`, which the status line shows instead of `text`.
 */

#define CAN_RETURN  "Can it be brought back?"
#define REALLY_OFF  "Is it really off?"
#define SEE_LOG     "check {its log|their logs} for the cause. "
#define ACCEPT      "[{on screen}type :accept-replicas|run redoubt --accept-replicas {group}]"
#define SAVE_IN_LOG " (log: \"final RDB snapshot\", then \"DB saved\")"
#define WAIT_UNTIL(verb)                                                                           \
	"[wait {how long} for {said} to " verb "|wait for {said} to " verb                         \
	"[{in full} (investigate if it stalls for {time limit})]]"

/* --- restoring writes --- */

#define RESCUE "promote {said} NOW: [{it has|they have} {lost data}|{it|they} may have newer data]"
FORM(STEP_RESCUE, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "failover", .text = RESCUE,
     .reason = "the master {lost its data}, and the next resync erases this copy",
     .provides = GATE_RESYNC)
FORM(STEP_RESCUE_DIRECTLY, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "repoint", .text = RESCUE,
     .reason = "the master {lost its data}, and the Sentinels may choose another replica",
     .provides = GATE_RESYNC)
FORM(STEP_CHECK_FORWARDS, PLAN_FIX, WHEN_REPORTED,
     .text = "change no server until redoubt's port forwarding works",
     .reason = "all ports closed together. If only the tunnel has ended, the servers still run")
FORM(STEP_KEEP_WRITES, PLAN_KEEP_WRITES, WHEN_MASTER, .action = "keep-writes", .is_typed = true,
     .text = "keep the writes of {said} NOW",
     .reason = "[{other}|the master] lacks these writes. Save them before {said} is demoted, or "
	       "its backlog overflows")
FORM(STEP_BACK_UP, PLAN_BACKUP, WHEN_MEMBER, .action = "bgsave", .text = "back up {said} NOW",
     .line = "back up {said} NOW: {it has|they have} data that the master may lack",
     .reason = "{it has|they have} data that [{other}|the master] may lack",
     .question = "Is the backup done?", .answers = {ANSWER_SAVED},
     .provides = GATE_RESYNC | GATE_TWIN)
FORM(STEP_BACK_UP_LAST, PLAN_BACKUP, WHEN_MEMBER, .action = "bgsave",
     .text = "stop writes to {said}, and back {it|them} up NOW", .brief = "back up {said} NOW",
     .reason = "{it has|they have} data that [{other}|the master] may lack",
     .question = "Is the backup done?", .answers = {ANSWER_SAVED},
     .provides = GATE_RESYNC | GATE_TWIN)
FORM(STEP_BACK_UP_ALL, PLAN_BACKUP, WHEN_MEMBER, .text = "back up {said}",
     .reason = "they may have writes that [{other}|the master] lacks. Keep a silent server's "
	       "network blocked meanwhile",
     .question = "Are the backups done?", .answers = {ANSWER_SAVED})
#define MANAGER_REASON                                                                             \
	.reason = "it may be about to act, or undo your change. Continue only if it is stuck or "  \
		  "suspended"
FORM(STEP_MANAGER_PROMOTES, PLAN_FIX, WHEN_REPORTED,
     .text = "do not promote {said} while {manager} may act", MANAGER_REASON)
FORM(STEP_MANAGER_CHOOSES, PLAN_FIX, WHEN_REPORTED,
     .text = "do not demote {said} if {manager} wants it as master",
     .reason = "it may be changing the master. The next steps assume that it does not",
     .brief = "do not demote {said} if {manager} wants it")
FORM(STEP_CONFIRM_RELATIVE, PLAN_CONFIRM, WHEN_REPORTED,
     .text = "decide whether {other} has replaced {said} as master",
     .line = "decide whether {other}, a related master, has replaced {said}",
     .brief = "has {other} replaced {said}?",
     .reason =
	 "it has a replication id or a replica of this group, so it is a successor or a clone. "
	 "Until you answer, no step makes another master",
     .question = "Do both serve the same applications?", .answers = {ANSWER_SAME, ANSWER_SEPARATE})
FORM(STEP_MANAGER_STARTS, PLAN_FIX, WHEN_REPORTED,
     .text = "do not start {said} while {manager} may act",
     .reason = "it may start {said} by itself, or choose its role")
FORM(STEP_STOP_RELATIVE, PLAN_STOP, WHEN_NOT_STOPPED, .text = "stop the second master {said}",
     .reason = "[{other}|another server] has better data, and its promotion beside a master would "
	       "split the group")
FORM(STEP_REPLACE_LOADING, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "failover",
     .text = "promote {said}: {it has|they have} the data",
     .reason = "the master refuses all clients until it has loaded its files",
     .provides = GATE_RESYNC)
FORM(STEP_REPLACE_BLOCKED, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "failover",
     .text = "promote {said}[{in full}: a script blocks {other}]",
     .reason = "the script has written, so it cannot be killed. A promotion discards its writes")
FORM(STEP_STOP_LOADING, PLAN_STOP, WHEN_NOT_STOPPED,
     .text = "stop {said} now[, to promote {other}]",
     .line = "stop {said} now: [{other}|a replica] may have newer data",
     .brief = "stop {said} now: {its|their} data may be old",
     .reason = "its snapshot may lack the last writes, and [{other}|the replicas] would copy it. "
	       "Let it load only if it saved at shutdown" SAVE_IN_LOG,
     .provides = GATE_RESYNC)
FORM(
    STEP_STOP_RIVAL, PLAN_STOP, WHEN_NOT_STOPPED, .text = "stop {said}[ until {other} is back]",
    .reason = "an automatic failover would promote {its|their} older data, and erase the best copy")
FORM(STEP_FENCE, PLAN_STOP, WHEN_NOT_STOPPED, .text = "make sure that {said} is stopped",
     .reason = "if that master returns, its replicas copy its older data", .question = REALLY_OFF,
     .answers = {ANSWER_OFF, ANSWER_GONE})
FORM(STEP_START_BEST, PLAN_START, WHEN_DOWN, .text = "start {said}",
     .reason = SEE_LOG "{Its|Their} files may have the best copy of the data",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_START_TO_COMPARE, PLAN_START, WHEN_DOWN,
     .text = "start {said} as {a replica|replicas}[ of {other}], not as the master",
     .brief = "start {said} as {a replica|replicas}[ of {other}]",
     .reason = "{its|their} files may have the best copy of the data. Without a master, no resync "
	       "can overwrite them",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_RECONNECT_BEST, PLAN_RECONNECT, WHEN_SILENT,
     .text = "reconnect {said}, which may have the best data", .brief = "reconnect {said}",
     .reason = "check that the {host has|hosts have} power, then check the network",
     .question = REALLY_OFF, .answers = {ANSWER_OFF, ANSWER_GONE})
FORM(STEP_RESUME_BEST, PLAN_RECONNECT, WHEN_SILENT,
     .text = "unblock {said}, which may have the best data", .brief = "unblock {said}",
     .reason = "the process may be suspended, swapping or busy with a long command",
     .question = REALLY_OFF, .answers = {ANSWER_OFF, ANSWER_GONE})
FORM(STEP_POWER_BEST, PLAN_RECONNECT, WHEN_DOWN, .text = "power on the {host|hosts} of {said}",
     .reason = "{its|their} files may have the best copy of the data", .question = CAN_RETURN,
     .answers = {ANSWER_GONE})
FORM(STEP_START_MASTER, PLAN_START, WHEN_DOWN, .text = "start {said}",
     .reason = SEE_LOG "No other server has more data than {it has|they have} on disk",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_CONFIRM, PLAN_RECONNECT, WHEN_SILENT,
     .text = "[check whether the {address|addresses} of {said} {has|have} {changed}; if so, name "
	     "the new {one|ones} as targets|check from an application's host whether {said} still "
	     "{works|work}]",
     .brief = "check whether [the {address|addresses} of {said} {changed}|{said} {is|are} off]",
     .reason =
	 "[{doubter} has not reached {it|them} since its start, and has the addresses from its "
	 "nodes.conf. If they have changed, run redoubt HOST:PORT HOST:PORT with the new address "
	 "of every node; it then joins them. If not, make sure that {it is|they are} off before "
	 "you answer off|if {it still runs|they still run}, "
	 "repair the network for all at once: a promotion here would create a second master]",
     .question = REALLY_OFF, .answers = {ANSWER_OFF, ANSWER_GONE})
FORM(STEP_RESUME_MASTER, PLAN_RECONNECT, WHEN_SILENT,
     .text = "unblock {said}, or stop it before you promote",
     .reason = "a master that hangs can resume at any time, beside the new one",
     .question = REALLY_OFF, .answers = {ANSWER_OFF})
FORM(STEP_PROMOTE, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "failover",
     .text = "promote {said}[, or start {other}]",
     .reason = "it has the newest available data, and no automatic failover will promote it")
FORM(STEP_TAKEOVER, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "failover",
     .text = "promote {said} with TAKEOVER", .brief = "promote {said}",
     .reason = "it has the newest available data, and [{old epoch}|too few masters can vote]")
FORM(STEP_PROMOTE_DIRECTLY, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "repoint",
     .text = "promote {said}[{in full} without the Sentinels]",
     .reason = "it has the newest available data, and [{replaced late}|the Sentinels would not "
	       "promote it]")
FORM(STEP_PROMOTE_ORPHAN, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "assign-slots",
     .text = "promote {said}",
     .reason = "its master lost its node id, and a resync would erase the keys",
     .provides = GATE_RESYNC)
FORM(STEP_PROMOTE_UNLISTED, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "repoint", .is_typed = true,
     .text = "promote {said}",
     .reason = "it has the newest available data, and the Sentinels have forgotten it")
FORM(STEP_DETACH, PLAN_PROMOTE, WHEN_NOT_MASTER, .action = "repoint",
     .text = "if unwanted, make {said} a master again[{in full}; it may be an intruder: change the "
	     "password]",
     .brief = "if {said} should be master, detach it",
     .reason = "it was the master, and replicates from a server outside its group"
	       "[. If {other} is its intended master, restore that link instead]")
FORM(STEP_REPOINT, PLAN_REPOINT, WHEN_REPORTED, .action = "repoint", .is_typed = true,
     .text = "point the Sentinels at {said}",
     .reason = "the Sentinels send clients [to the former address of {other}|to another server, "
	       "and would demote this one]")
FORM(STEP_SEPARATE, PLAN_FIX, WHEN_REPORTED,
     .text = "give Sentinel {said} its own id, then restart redoubt",
     .brief = "give Sentinel {said} its own id",
     .reason =
	 "only a copied id links [{other}|its master] to this group, so demote neither master. "
	 "Delete 'sentinel myid' from the stopped Sentinel's file")
FORM(STEP_CHOOSE_MASTER, PLAN_CONFIRM, WHEN_REPORTED,
     .text = "decide whether {said} should replicate from [{other}|the master]",
     .brief = "decide whether to demote {said}",
     .reason =
	 "{it|they} may have the data to keep, or serve another deployment. Before you agree, "
	 "stop {its|their} writes and back {it|them} up[. To keep this one instead, type :answer "
	 "{other} discard]",
     .question = "May it be overwritten?", .answers = {ANSWER_SAVED, ANSWER_DISCARD})
FORM(STEP_UNITE, PLAN_REPOINT, WHEN_MASTER, .action = "repoint",
     .text = "point all Sentinels at {said}",
     .reason = "they then make [{other}|the other master] a replica, which erases its data")
FORM(STEP_DEMOTE, PLAN_REPLICATE, WHEN_MASTER, .action = "demote",
     .text = "make {said} {a replica|replicas}[{in full} of {other}]",
     .reason = "writes to {said} never reach [{other}|the master]. Point the clients at "
	       "[{other}|the master]")
FORM(STEP_STOP_SECOND, PLAN_STOP, WHEN_NOT_STOPPED, .text = "stop the old {master|masters} {said}",
     .reason = "it was replaced[ by {other}], cannot be demoted, and may still accept writes")
FORM(STEP_MEET, PLAN_MEET, WHEN_NOT_STOPPED, .action = "meet", .provides = GATE_JOINED,
     .text = "rejoin {said} with CLUSTER MEET",
     .reason = "[{outdated entry}|the other nodes do not know {its|their} address or id]")
FORM(STEP_JOIN, PLAN_MEET, WHEN_NOT_STOPPED, .action = "meet",
     .text = "join {said} to the cluster[ of {other}]",
     .reason = "it is empty, and a master there has lost its replica")
FORM(
    STEP_CLEAR, PLAN_FIX, WHEN_NOT_STOPPED,
    .text = "if {said} lost nodes.conf, copy {its|their} data files, then run FLUSHALL and CLUSTER "
	    "RESET there",
    .brief = "if {said} lost nodes.conf, back up and reset {it|them}",
    .reason =
	"[{other}|another master] serves those slots, and only an empty node can join as a replica")
FORM(STEP_RESOLVE, PLAN_RECONNECT, WHEN_REPORTED, .text = "repair the DNS {name|names} of {said}",
     .reason = "open connections still work, but new ones fail")
FORM(STEP_RESTORE_NAME, PLAN_RECONNECT, WHEN_REPORTED,
     .text = "end the DNS stalls: add {dns name} to each Sentinel's /etc/hosts",
     .brief = "DNS stalls the Sentinels: add the dead host to /etc/hosts",
     .reason =
	 "lookups of that name seem to block, which keeps the Sentinels in TILT mode. Use its "
	 "last address[, {last ip}], until the server is back. They can fail over 30 s later")
FORM(STEP_FIX_FIRST, PLAN_FIX, WHEN_REPORTED, .text = NULL)
FORM(STEP_UNLOCK, PLAN_FIX, WHEN_SILENT, .text = "restore access to {said}[{in full}: {options}]",
     .line = "[let redoubt query {said}: {options}|give redoubt a route to {said}, and permission "
	     "for INFO]",
     .brief = "give redoubt access to {said}",
     .reason = "it may have the best data, but redoubt cannot query it",
     .question = "Continue without its data?", .answers = {ANSWER_SAVED, ANSWER_DISCARD})
FORM(STEP_CHECK_FAILOVER, PLAN_FIX, WHEN_SILENT,
     .text = "let redoubt reach the replicas of {said}[{in full}: --proxy or --map]",
     .reason = "redoubt reaches none of them, and one may have replaced it")
FORM(STEP_ASK_PROVIDER, PLAN_FIX, WHEN_REPORTED, .text = "leave the repair to {who}",
     .reason = "the provider operates these servers")
FORM(STEP_REPAIR_NETWORK, PLAN_RECONNECT, WHEN_REPORTED, .text = NULL)
FORM(STEP_ASSIGN_SLOTS, PLAN_ASSIGN_SLOTS, WHEN_DOWN, .action = "assign-slots",
     .text = "assign the slots of {said} to [{other}|another master]",
     .reason = "the whole shard is gone")
FORM(STEP_REBUILD, PLAN_RESTORE, WHEN_DOWN,
     .text = "start a new master from a backup, at the address of {said}",
     .brief = "restore {said} from a backup", .reason = "all servers of the group are gone")
FORM(STEP_REDIRECT, PLAN_FIX, WHEN_MASTER, .text = "point the applications at {said}",
     .reason = "no client has written to it since it replaced [{other}|the old master]. Without "
	       "Sentinels, clients are not redirected")
FORM(STEP_CHECK_ELECTION, PLAN_FIX, WHEN_REPORTED,
     .text = "do not count on the failover of {said}: it is overdue",
     .reason = "it may never finish. If clients cannot write there, fail over manually",
     .brief = "the failover of {said} is overdue")
FORM(STEP_CHECK_TILT, PLAN_FIX, WHEN_REPORTED,
     .text = "do not count on the Sentinels: their TILT mode recurs",
     .reason = "each stall or jump of the clock suspends failovers for another 30 s")
FORM(STEP_CHECK_STALLED, PLAN_FIX, WHEN_NOT_STOPPED,
     .text = "[read the log of {said}: {its|their} {failing phase} keeps failing|do not count on "
	     "{said}: {it makes|they make} no progress][{in full}; stop it, and promote {other}]",
     .reason = "[this {failing phase} is likely to fail like the earlier ones|{its|their} load, "
	       "resync or shutdown has stalled]")
FORM(STEP_AWAIT_FAILOVER, PLAN_WAIT, WHEN_REPORTED, .overdue = STEP_CHECK_ELECTION,
     .text = "wait [{how long} ]for the failover of {said}",
     .reason = "{actor} should complete the failover[ within {time limit}]")
FORM(STEP_AWAIT_CLUSTER, PLAN_WAIT, WHEN_REPORTED, .overdue = STEP_CHECK_ELECTION,
     .text = "wait [{how long} ]for the cluster to serve clients",
     .brief = "wait [{how long} ]for {said} to serve clients",
     .reason = "every slot has a master again. After a partition, masters wait up to 5 s before "
	       "they serve clients")
FORM(STEP_AWAIT_SENTINELS, PLAN_WAIT, WHEN_REPORTED, .overdue = STEP_CHECK_TILT,
     .text = "wait [{how long} ]for the Sentinels to leave TILT mode",
     .reason = "Sentinels do not act for 30 s after a stall")
FORM(STEP_AWAIT_PEERS, PLAN_WAIT, WHEN_REPORTED, .overdue = STEP_CHECK_ELECTION,
     .text = "wait [{how long} ]for the servers to reconnect",
     .reason = "the servers' reports about each other are out of date", .provides = GATE_SETTLED)
FORM(STEP_AWAIT_CLEARED, PLAN_WAIT, WHEN_MASTER, .overdue = STEP_CHECK_ELECTION,
     .text = "wait [{how long} ]until {said} is no longer flagged",
     .reason = "it has returned, but a replica that reconnects now can be elected with older data")
FORM(STEP_AWAIT_REPORTS, PLAN_WAIT, WHEN_REPORTED, .overdue = STEP_CHECK_FORWARDS,
     .text = "wait[ {how long}]: redoubt's own network may be failing",
     .reason = "servers on several hosts have timed out, but none of their peers has lost them")
FORM(STEP_AWAIT_LOAD, PLAN_WAIT, WHEN_NOT_STOPPED, .overdue = STEP_CHECK_STALLED,
     .text = WAIT_UNTIL("load") "[{in full}, or stop it and promote {other}]",
     .reason = "a server that loads refuses all clients")
FORM(STEP_CONFIRM_ONLY, PLAN_CONFIRM, WHEN_GUARD_MAY_STOP_OLD_MASTER, .is_last = true,
     .text = "if writes cannot wait, confirm that no replica of {said} was promoted",
     .brief = "was a replica of {said} promoted?",
     .reason = "redoubt does not reach them all. If one is a master, min-replicas-to-write is all "
	       "that prevents a split brain; if none is, the next step lowers it",
     .question = "Is it the only master?", .answers = {ANSWER_ONLY})
FORM(STEP_LOWER_MIN_REPLICAS, PLAN_FIX, WHEN_GUARD_STOPS_ONLY_MASTER, .is_last = true,
     .text = "if writes cannot wait, lower min-replicas-to-write on {said}, and risk losing them",
     .brief = "lower min-replicas-to-write on {said} (!)",
     .reason = "a failover loses the writes that no replica has")

/* --- restoring redundancy --- */

FORM(STEP_CONFIRM_SAME, PLAN_CONFIRM, WHEN_REPORTED,
     .text = "decide whether the masters {said} and {other} are one deployment",
     .brief = "are {said} and {other} one deployment?",
     .reason = "they share a name or a history, and one may be a lost member of the other's group. "
	       "Until you answer, no step builds up the smaller side",
     .question = "Are they one deployment?", .answers = {ANSWER_SAME, ANSWER_SEPARATE})
FORM(STEP_COPY_FILES, PLAN_BACKUP, WHEN_MEMBER, .text = "back up the data files of {said}",
     .line = "back up the data files of {said}: the master may lack writes",
     .reason = "a resync erases any writes that [{other}|the master] lacks",
     .question = "Is the backup done?", .answers = {ANSWER_SAVED, ANSWER_GONE})
FORM(STEP_BACK_UP_ISOLATED, PLAN_BACKUP, WHEN_MEMBER,
     .text = "back up {said} before {it reconnects|they reconnect}, unless {it is|they are} gone "
	     "for good",
     .brief = "back up {said}, if {it|they} can return",
     .reason = "it may have writes that [{other}|the master] lacks. Block its network, start it if "
	       "needed, and copy its data",
     .question = "Is the backup done?", .answers = {ANSWER_SAVED, ANSWER_GONE})
FORM(STEP_START_SENTINEL, PLAN_START, WHEN_DOWN,
     .text = "start {Sentinel|Sentinels} {said}[{in full}, unless {it was|they were} {retired}]",
     .reason = SEE_LOG "An automatic failover needs a majority of the Sentinels",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_MANAGER_CHANGES, PLAN_FIX, WHEN_REPORTED,
     .text = "do not change {said} while {manager} may act", MANAGER_REASON)
FORM(STEP_REPLICATE, PLAN_REPLICATE, WHEN_NOT_STOPPED, .action = "repoint", .is_typed = true,
     .text = "make {said} {a replica|replicas}[ of {other}][, but {before resync}]",
     .reason = "{it does|they do} not replicate from the master")
FORM(STEP_START_AS_REPLICA, PLAN_START, WHEN_DOWN,
     .text = "start {said} as {a replica|replicas}[ of {other}]",
     .reason = SEE_LOG "Set replicaof in {its|their} configuration first, or {it may start as a "
		       "master|they may start as masters}",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_START, PLAN_START, WHEN_DOWN, .text = "start {said}[, but {before resync}]",
     .reason = SEE_LOG
     "Once started, {it rejoins as a replica|they rejoin as replicas}[{on screen}|. If {it "
     "was|they were} removed on purpose, run redoubt --accept-replicas {group}]",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_RECONNECT, PLAN_RECONNECT, WHEN_SILENT, .text = "power on or reconnect {said}",
     .reason = "the {server does|servers do} not respond", .question = CAN_RETURN,
     .answers = {ANSWER_GONE}, .needs = GATE_SETTLED)
FORM(STEP_CHECK_HIDDEN, PLAN_RECONNECT, WHEN_SILENT, .text = "start or reconnect {said}",
     .reason = "from here, a crash, a hang and a lost host look the same", .question = CAN_RETURN,
     .answers = {ANSWER_GONE}, .needs = GATE_SETTLED)
FORM(STEP_RESUME, PLAN_RECONNECT, WHEN_SILENT,
     .text = "unblock {said}[{in full}: clients may hang on {it|them}]",
     .reason = "the process may be suspended, swapping or busy with a long command, or its port "
	       "may be blocked",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_FIX, PLAN_FIX, WHEN_REPORTED, .text = NULL)
FORM(STEP_START_UNKNOWN, PLAN_START, WHEN_DOWN,
     .text =
	 "start {said}, replicas before masters, unless {its address is|their addresses are} wrong",
     .brief = "start {said}, unless {its address is|they are} wrong",
     .reason = "{its role is|their roles are} unknown", .question = CAN_RETURN,
     .answers = {ANSWER_GONE})
FORM(STEP_START_STRANGER, PLAN_START, WHEN_DOWN,
     .text = "start {said}, unless {its address is|their addresses are} wrong",
     .brief = "start {said}", .reason = "a master that was replaced must start as a replica",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_CHECK_TARGET, PLAN_FIX, WHEN_SILENT,
     .text = "if {said} {was|were} retired, remove {it|them} from redoubt's targets; else start "
	     "{it|them}[ as {a replica|replicas} of {other}]",
     .brief = "decide whether {said} {was|were} retired", .reason = "no server lists {it|them}",
     .question = CAN_RETURN, .answers = {ANSWER_GONE})
FORM(STEP_FIND, PLAN_RECONNECT, WHEN_SILENT,
     .text = "power on or reconnect {said}[{in full}, unless {its address is|their addresses are} "
	     "wrong]",
     .reason = "the {server does|servers do} not respond", .question = CAN_RETURN,
     .answers = {ANSWER_GONE})
FORM(STEP_REATTACH, PLAN_REPLICATE, WHEN_MASTER, .action = "repoint",
     .text = "if unintended, make {said} a replica[ of {other}] again",
     .brief = "if {said} left by mistake, reattach it",
     .reason = "it has left the group; if that is intended, " ACCEPT)
FORM(STEP_MOVE_REPLICA, PLAN_REPLICATE, WHEN_NOT_STOPPED, .action = "replicate",
     .text = "make {said} {a replica|replicas}[ of {other}]",
     .reason = "that master lacks a replica, and no other master needs this node")
FORM(STEP_RESTORE_MIN_REPLICAS, PLAN_FIX, WHEN_MASTER,
     .text = "raise min-replicas-to-write on {said} again",
     .reason = "it was lowered after refused writes, and enough replicas are in sync now")
FORM(STEP_AWAIT_EXIT, PLAN_WAIT, WHEN_NOT_STOPPED, .overdue = STEP_CHECK_STALLED,
     .text = "wait [{how long} ]for {said} to shut down",
     .reason = "a server does not answer during its last save")
FORM(STEP_AWAIT_DEMOTION, PLAN_WAIT, WHEN_MASTER, .overdue = STEP_CHECK_ELECTION,
     .text = "wait [{how long} ]for the demotion of {said}",
     .reason = "{actor} should turn the old master into a replica")
FORM(STEP_AWAIT_SYNC, PLAN_WAIT, WHEN_NOT_STOPPED, .overdue = STEP_CHECK_STALLED,
     .text = WAIT_UNTIL("sync"), .reason = "the group is redundant again afterwards")

/* --- cleaning up --- */

#define REWRITE_HARM                                                                               \
	"then a server with a user or module in an include or on its command line may not start"
FORM(STEP_SAVE_ROLE, PLAN_CONFIRM, WHEN_NOT_STOPPED, .action = "rewrite",
     .text = "save the new {role|roles} of {said}: a restart would undo {it|them}"
	     "[{on screen}|. Correct replicaof in the configuration, or use :rewrite: " REWRITE_HARM
	     "]",
     .brief = "a restart would undo the {role|roles} of {said}",
     .reason = "correct replicaof in the configuration, and type :answer SERVER configured. Or "
	       "use :rewrite: " REWRITE_HARM,
     .question = "Does its configuration have this role?", .answers = {ANSWER_CONFIGURED})
#define OR_INTENDED "[{on screen}, or type :answer {said} intended]"
FORM(
    STEP_ALLOW_PROMOTION, PLAN_FIX, WHEN_MASTER_NOT_AT_STAKE,
    .text = "allow the automatic promotion of {said}" OR_INTENDED,
    .brief = "allow the automatic promotion of {said}",
    .reason = "its replica-priority of 0, or cluster-replica-no-failover, has prevented a failover",
    .question = "Should the setting stay?", .answers = {ANSWER_INTENDED})
FORM(STEP_LOWER_QUORUM, PLAN_FIX, WHEN_REPORTED,
     .text = "lower the quorum of {group} to {of}" OR_INTENDED,
     .brief = "lower the Sentinels' quorum to {of}",
     .reason = "the quorum of {needed} has prevented a failover, although most Sentinels agreed",
     .question = "Should the setting stay?", .answers = {ANSWER_INTENDED})
FORM(STEP_FORGET, PLAN_FORGET, WHEN_LISTED, .action = "forget",
     .text = "make the cluster forget {said}",
     .reason = "cluster nodes list a dead member for ever")
FORM(STEP_FORGET_ID, PLAN_FORGET, WHEN_REPORTED, .action = "forget",
     .text = "forget the old node id[ of the replica of {node}]",
     .reason = "another node has its address now")
FORM(STEP_RESET, PLAN_FORGET, WHEN_LISTED, .action = "reset", .is_typed = true,
     .text = "remove {said} from the Sentinels", .brief = "remove the entry of {said}",
     .reason = "Sentinels list a dead member for ever")
FORM(
    STEP_RESET_DUPLICATE, PLAN_FORGET, WHEN_REPORTED, .action = "reset", .is_typed = true,
    .text = "remove the second entry of {said}[{in full} (SENTINEL RESET, one Sentinel at a time)]",
    .reason = "Sentinels keep a former address of {said} for ever")
FORM(STEP_UNMONITOR, PLAN_FORGET, WHEN_REPORTED, .action = "unmonitor",
     .text = "remove {group} from its Sentinels",
     .reason = "{said} is a replica; clients must use the name of its master[ {other}]")
FORM(STEP_ADD_REPLICA, PLAN_ADD_REPLICA, WHEN_NO_SPARE_REPLICA,
     .text = "add a replica to {said}, or " ACCEPT, .brief = "add a replica to {said}",
     .reason = "{it has|they have} fewer replicas than expected"
	       "[{on screen}. :replicate ADDRESS attaches a new server]")
FORM(STEP_ADD_SENTINEL, PLAN_FIX, WHEN_REPORTED, .text = "replace {Sentinel|Sentinels} {said}",
     .reason = "with fewer than three, the loss of one prevents an automatic failover")
FORM(STEP_RESTORE, PLAN_RESTORE, WHEN_REPORTED, .text = "restore a backup to {said}",
     .reason = "{said} lost keys that no running replica has")
FORM(STEP_CHECK_WRITES, PLAN_RESTORE, WHEN_REPORTED,
     .text = "check which writes {said} lacks, then type :ack",
     .reason = "clients may have retried these writes, so repeating one can apply it twice. "
	       "Restoring a backup would undo newer writes")
FORM(STEP_REMOVE_TARGET, PLAN_FIX, WHEN_SILENT, .text = "remove {said} from redoubt's targets",
     .reason = "redoubt keeps reporting a target that is down")

/* --- what must not be done yet --- */

FORM(HOLD_START, PLAN_START, WHEN_MEMBER, .is_hold = true, .text = "do not start {said} yet",
     .reason = "replicas would copy {its|their} old or empty data")
FORM(HOLD_CRASHED, PLAN_START, WHEN_MEMBER, .is_hold = true,
     .text = "do not start {said} yet, unless {it|they} saved at shutdown",
     .line = "starting {said} now would lose unsaved writes", .brief = "do not start {said} yet",
     .reason = "replicas would copy {its|their} old or empty data without that save" SAVE_IN_LOG)
FORM(HOLD_REBOOT, PLAN_START, WHEN_MEMBER, .is_hold = true,
     .text = "do not start {said} yet (if {it|one} restarted, stop it before you reconnect it)",
     .brief = "do not start {said} yet",
     .reason = "replicas would copy {its|their} old or empty data")
FORM(HOLD_STALE, PLAN_START, WHEN_MEMBER, .is_hold = true, .text = "do not start {said} yet",
     .reason = "the Sentinels could elect {it|them} with older data")
FORM(HOLD_REJOIN, PLAN_START, WHEN_MEMBER, .is_hold = true, .text = "do not start {said} yet",
     .reason = "a resync would overwrite data that the master may lack")
FORM(HOLD_UNKNOWN, PLAN_START, WHEN_MEMBER, .is_hold = true,
     .text = "do not start {said} yet if {it|one} is a master",
     .reason = "its replicas must run first, because they may have better data")
FORM(HOLD_RECONNECT, PLAN_RECONNECT, WHEN_MEMBER, .is_hold = true,
     .text = "do not reconnect {said} yet",
     .reason = "a resync could overwrite newer data with older data")
FORM(HOLD_RESTART, PLAN_STOP, WHEN_MEMBER, .is_hold = true, .text = "do not restart {said}",
     .reason = "{its|their} files may lack data that is in memory")
FORM(HOLD_PROMOTE, PLAN_PROMOTE, WHEN_REPORTED, .is_hold = true,
     .text = "do not promote {said} yet", .reason = "[{other}|another server] may have more data")
FORM(HOLD_UNDO, PLAN_START, WHEN_MEMBER, .is_hold = true, .text = "do not start {said} yet",
     .reason = "the Sentinels would demote [{other}|the new master]")

#undef MANAGER_REASON
#undef CAN_RETURN
#undef REALLY_OFF
#undef SEE_LOG
#undef RESCUE
#undef ACCEPT
#undef OR_INTENDED
#undef SAVE_IN_LOG
