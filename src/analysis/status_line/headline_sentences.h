/*
 * Lists the status line sentences that say more than a single problem does. headline*.c choose one,
 * and headline_word formats it.
 *
 * Each row is LINE(id, members of struct line). The templates have the syntax of problem_format.h,
 * and take their values from headline_ctx.about. This file is included twice: for the ids in
 * headline_private.h, and for the rows in headline.c.
 */

LINE(PROBLEM, .text = NULL) /* the templates of the problem's kind */
LINE(MASTER_LOADS, .state = "NO SERVICE", .brief = "{node} is loading[: {progress}]",
     .text = "{node} is loading its data[: {progress}], which triggers no failover",
     .shortest = "{node} is loading")
LINE(UNWITNESSED, .state = "PARTIAL VIEW",
     .text = "the cluster's state is unknown: redoubt reaches only {node}, which is "
	     "[{silence}|loading[: {progress}]]",
     .brief = "no fresh data: {node} is [{silence}|loading]",
     .shortest = "{node} is [{silence}|loading]")
LINE(NO_FAILOVER, .text = "no automatic failover: {said}", .shortest = "no automatic failover")
LINE(CANDIDATE_LOADS, .text = "no automatic failover: {said}",
     .brief = "no failover while {node} loads")
LINE(NO_QUORUM, .text = "no automatic failover: {said}")
LINE(FAILOVER_DOUBTED, .text = "failover may fail: {said}", .shortest = "failover may fail")

/* --- a healthy deployment --- */

#define HEALTHY(id, ...) LINE(id, .topic = HEADLINE_HEALTHY, __VA_ARGS__)
#define NEXT             "[{other}|a replica]"

HEALTHY(ALL_WELL, .text = "{said}")
HEALTHY(PROGRESS, .is_progress = true, .text = "{said}")
HEALTHY(MASTER_WELL, .text = "{master} is master")
HEALTHY(MASTER_EMPTY, .text = "master {master} is empty, and was started {time} ago",
	.brief = "master {master} is empty")
HEALTHY(MASTER_GUARDED, .text = "{master} is master", .note = "if it fails, " NEXT " is promoted",
	.notes_candidate = true)
HEALTHY(MASTERS_WELL, .text = "{all} {master|masters}[ of {said}] {is|are} up")
HEALTHY(MASTER_REPORTED, .text = "{master} is master, and its peers report no problem",
	.brief = "master {master} is reported up")
HEALTHY(MASTERS_REPORTED, .text = "redoubt does not reach every master, but their peers do",
	.brief = "their peers report all masters up")
#define RECONNECTING "[{count} of {of} clients {is|are} back|clients may still be reconnecting]"
HEALTHY(CLIENTS_RETRY, .state = "RECOVERING", .text = "[{master} is master|all masters are up]",
	.note = RECONNECTING)
#define HAVE_LEFT ": {count} of {of} clients {has|have} left"
HEALTHY(QUIET, .state = "QUIET", .brief = "no write to {master} for {time}" HAVE_LEFT)
HEALTHY(SOME_QUIET, .state = "QUIET", .brief = "no write to some masters for {time}" HAVE_LEFT)
HEALTHY(CLUSTER_WELL, .text = "all keys are served by {count} {master|masters}")

/* --- a change of master; {other} is the old master --- */

#define CHANGE(id, ...)                                                                            \
	LINE(id, .min_health = HEALTH_WARNING, .needs_patience = true, .topic = HEADLINE_CHANGE,   \
	     __VA_ARGS__)
#define OLD "[{other}|a removed server]"

#define CHANGED(id, when)                                                                          \
	HEALTHY(id, .text = "{master} replaced " OLD " as master " when,                           \
		.brief = "{master} is master (was " OLD ")", .shortest = "{master} is master now")

CHANGE(PREPARING, .text = "redoubt prepares to replace " OLD, .note = "writes will pause briefly")
CHANGE(CHOOSING, .text = "a replica is replacing " OLD, .adds_wait = true)
CHANGE(CHANGING, .text = "[{node}|a replica] is replacing " OLD, .adds_wait = true)
LINE(CHANGE_OVERDUE, .min_health = HEALTH_WARNING,
     .text = "the replacement of " OLD "[ by {node}] is overdue")
CHANGED(CHANGED, "at {said}")
CHANGED(CHANGED_AFTER, "after {said}")
HEALTHY(CHANGED_BEFORE, .names_old_master = true, .state = "RECOVERED",
	.min_health = HEALTH_WARNING, .brief = "{other} was promoted; {node} is [{hung}|down]",
	.text = "{other} was promoted {said}; {node} is [{hung}|down]")
HEALTHY(PROMOTED_BEFORE, .brief = "{other} was promoted {said}",
	.more = "[; {node} was started {time} ago]")
HEALTHY(RESTARTED_BEFORE, .text = "{node} was started {time} ago")
HEALTHY(RESYNCED_BEFORE, .text = "{node} had a full resync {time} ago (inferred)")

/* --- a master is down; {other} is the replica to be promoted --- */

#define OUTAGE(id, word, ...)                                                                      \
	LINE(id, .state = (word), .min_health = HEALTH_CRITICAL, .is_outage = true, __VA_ARGS__)
#define NO_MASTER(id, ...) OUTAGE(id, "NO MASTER", __VA_ARGS__)
#define IS_DOWN            "{master} [{never answered}|is [{silence}|{hung}|down]]"
#define STAYS_DOWN         "{master} [{never answered}|{silence}|{hung}|down]; won't fail over"
#define ARE_DOWN           "[{count} of {of}|{all}] masters are down[, on host {said}]"
#define MASTERS(id, ...)   NO_MASTER(id, .counts_masters = true, .brief = ARE_DOWN, __VA_ARGS__)
#define SOON               "[ {when}| shortly]"
#define SENTINELS_REPLACE  .note = "the Sentinels replace it" SOON, .note_brief = "failover" SOON
#define REPLICA_REPLACES   .note = NEXT " replaces it" SOON, .note_brief = "failover" SOON

OUTAGE(REPLACING, "FAILOVER", .topic = HEADLINE_CHANGE, .text = IS_DOWN,
       .note = "the Sentinels are promoting " NEXT, .adds_wait = true,
       .note_brief = "failover running")
NO_MASTER(STUCK, .text = IS_DOWN "; no automatic failover: {said}",
	  .brief = "no automatic failover: {said}", .shortest = STAYS_DOWN)
NO_MASTER(SHARD_STUCK, .text = IS_DOWN "; no automatic failover: {said}",
	  .brief = IS_DOWN "; won't fail over: {said}", .shortest = STAYS_DOWN)
NO_MASTER(OVERDUE, .text = IS_DOWN ", and its automatic failover is overdue",
	  .brief = IS_DOWN "; failover overdue")
NO_MASTER(DOWN, .brief = IS_DOWN, .more = "[; {said}]")
NO_MASTER(MAY_FAIL_OVER, .brief = IS_DOWN, .more = "[; {said}]",
	  .note_brief = "a failover may come" SOON)
NO_MASTER(UNSAFE_FAILOVER, .brief = IS_DOWN, .more = "[; {said}]",
	  .note = "an unsafe failover to " NEXT " follows" SOON,
	  .note_brief = "unsafe failover" SOON)
NO_MASTER(MAY_RESTART, .needs_patience = true, .text = IS_DOWN,
	  .note = "if it stays down, promote " NEXT "[ in {time limit}]",
	  .note_brief = "fail over if it stays down")
NO_MASTER(MANAGER_ACTS, .text = IS_DOWN, .note = "its failover is up to {manager}")
NO_MASTER(SENTINELS_ACT, .text = IS_DOWN, SENTINELS_REPLACE)
NO_MASTER(REPLICA_ACTS, .text = IS_DOWN, REPLICA_REPLACES)
MASTERS(SENTINELS_ACT_ALL, .note = "the Sentinels replace them" SOON, .note_brief = "failover" SOON)
MASTERS(REPLICAS_ACT, .note = "their replicas replace them" SOON, .note_brief = "failover" SOON)
MASTERS(ALL_MAY_FAIL_OVER, .note_brief = "a failover may come" SOON)
#define BLOCKED(id, why, briefly)                                                                  \
	NO_MASTER(id, .counts_masters = true, .brief = ARE_DOWN why,                               \
		  .shortest = "[{count} of {of}|{all}] masters are down" briefly)
BLOCKED(REPLICAS_WAIT, ", and no replica is promoted automatically", "; won't fail over")
BLOCKED(REPLICAS_NONE, ", and no replica can be promoted", "; won't fail over")
BLOCKED(REPLICAS_SOME, ", {needed} without a promotable replica", "; {needed} won't fail over")

/* --- redoubt seems to be the only one that has lost the master --- */

#define NO_ANSWER(id, ...)                                                                         \
	LINE(id, .state = "NO ANSWER", .min_health = HEALTH_CRITICAL, __VA_ARGS__)
#define AGE  "[ ({duration})]"
#define FROM "master {node} does not answer" AGE

NO_ANSWER(ALL_LOST, .counts_masters = true,
	  .text = "[{count} of {of}|{all}] masters do not answer" AGE "[, on host {said}]")
NO_ANSWER(UNPROVEN, .text = "{other} replicates from {node}, which has never answered",
	  .brief = "{node} has never answered")
NO_ANSWER(LOST, .brief = FROM, .more = ": {reason}")
NO_ANSWER(LOST_HERE, .brief = FROM ", but others reach it", .more = ": {reason}")
NO_ANSWER(LOST_AT_PROXY, .brief = FROM ", but others reach it")
NO_ANSWER(HANGS, .brief = "{node} hangs{for}",
	  .text = "master {node} hangs{for}; its replicas are still linked to it")
NO_ANSWER(STALLED, .text = FROM "[, likely because of {said}]", SENTINELS_REPLACE)
NO_ANSWER(SLOW, .brief = FROM, .more = "; it {said}")
NO_ANSWER(LATE, .brief = FROM, .more = ": it runs, but each answer comes too late")
NO_ANSWER(HELD_UP, .brief = FROM, .more = ", likely because of {said}")

/* --- several servers; {said} is their common zone or network --- */

#define CLUSTER(id, ...) OUTAGE(id, "CLUSTER DOWN", __VA_ARGS__)
#define REFUSED          "all keys are refused"
#define SLOTS            "{count} {slot has|slots have} no master"

CLUSTER(CLUSTER_DOWN, .text = REFUSED "[: " SLOTS "]", .brief = "[" SLOTS "|" REFUSED "]")
CLUSTER(OWNER_FAILED, .text = REFUSED ": " SLOTS, .brief = "master {node} {said}")
CLUSTER(CLUSTER_MENDS, .text = REFUSED, .note = "the cluster is electing a new master",
	.adds_wait = true, .note_brief = "election pending")
CLUSTER(CLUSTER_GONE, .counts_servers = true,
	.text = REFUSED ": no answer from {count} of {of} servers{said}",
	.brief = "{count} of {of} servers do not answer")
LINE(MANY_GONE, .counts_servers = true, .state = "NO ANSWER", .min_health = HEALTH_WARNING,
     .brief = "{count} of {of} servers{said} do not answer" AGE,
     .more = "[: {needed} of them are masters]",
     .shortest = "{count} of {of} servers do not answer")
LINE(SEVERAL_DOWN, .counts_exits = true, .text = "{count} servers are down" AGE)
LINE(SENTINELS_DOWN, .counts_exits = true, .text = "{count} Sentinels are down" AGE)
