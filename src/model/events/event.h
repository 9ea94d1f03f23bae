/* The event log: one bounded ring for the whole fleet, in order of arrival. The same event from
 * several Sentinels is one event with several sources.
 *
 * A message joins an entry within its kind's window (EVENT_KINDS), unless the opposite was said in between. Each different
 * string is kept once (base/pool.h), so a further event costs little. */
#ifndef EVENTS_EVENT_H
#define EVENTS_EVENT_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/endpoint.h"

#define EVENT_RING_DEFAULT 10000
#define EVENT_RING_ONE_LOOK 500 /* of a snapshot, which has next to none */
#define EVENT_SOURCES_MAX  32 /* further sources are counted, not listed */
#define EVENT_SECONDED_MS  15000 /* so long other nodes of a cluster may join one of redoubt's own */

enum severity { SEVERITY_INFO, SEVERITY_NOTICE, SEVERITY_WARNING, SEVERITY_CRITICAL };

enum event_origin { ORIGIN_SENTINEL, ORIGIN_OWN };

/* X(id, wire name, origin, severity, merge window ms, help). Within the window the same event from
 * another Sentinel joins the first one, and so does another cluster node that says the same (event_sources.c).
 * Sentinel's kinds: sentinel.c:sentinelEvent callers. */
#define EVENT_KINDS(X)                                                                                                       \
	X(EVENT_UNKNOWN, "?", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "a message unknown to redoubt")   \
	X(EVENT_MONITOR, "+monitor", ORIGIN_SENTINEL, SEVERITY_NOTICE, 2000, "a Sentinel started to watch a master") \
	X(EVENT_UNMONITOR, "-monitor", ORIGIN_SENTINEL, SEVERITY_WARNING, 2000, "a Sentinel no longer watches a master")      \
	X(EVENT_SET, "+set", ORIGIN_SENTINEL, SEVERITY_NOTICE, 2000, "SENTINEL SET changed an option")                        \
	X(EVENT_RESET_MASTER, "+reset-master", ORIGIN_SENTINEL, SEVERITY_WARNING, 2000, "SENTINEL RESET")                     \
	X(EVENT_SLAVE, "+slave", ORIGIN_SENTINEL, SEVERITY_INFO, 15000, "a replica was discovered")                           \
	X(EVENT_SENTINEL, "+sentinel", ORIGIN_SENTINEL, SEVERITY_INFO, 15000, "a Sentinel was discovered")                    \
	X(EVENT_SENTINEL_ADDRESS_SWITCH, "+sentinel-address-switch", ORIGIN_SENTINEL, SEVERITY_NOTICE, 5000, "a Sentinel has a new address") \
	X(EVENT_SENTINEL_INVALID_ADDR, "+sentinel-invalid-addr", ORIGIN_SENTINEL, SEVERITY_NOTICE, 5000, "another Sentinel has this one's address now") \
	X(EVENT_SENTINEL_ADDRESS_UPDATE, "+sentinel-address-update", ORIGIN_SENTINEL, SEVERITY_INFO, 5000, "a Sentinel's address was corrected") \
	X(EVENT_DUP_SENTINEL, "-dup-sentinel", ORIGIN_SENTINEL, SEVERITY_NOTICE, 5000, "a duplicate Sentinel was removed")      \
	X(EVENT_REBOOT, "+reboot", ORIGIN_SENTINEL, SEVERITY_WARNING, 12000, "a server restarted")                         \
	X(EVENT_SDOWN, "+sdown", ORIGIN_SENTINEL, SEVERITY_WARNING, 15000, "subjectively down")                               \
	X(EVENT_SDOWN_OVER, "-sdown", ORIGIN_SENTINEL, SEVERITY_NOTICE, 15000, "no longer subjectively down")                 \
	X(EVENT_ODOWN, "+odown", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 15000, "objectively down: the quorum agrees")            \
	X(EVENT_ODOWN_OVER, "-odown", ORIGIN_SENTINEL, SEVERITY_NOTICE, 15000, "no longer objectively down")                  \
	X(EVENT_NEW_EPOCH, "+new-epoch", ORIGIN_SENTINEL, SEVERITY_INFO, 5000, "the current epoch grew")                      \
	X(EVENT_TRY_FAILOVER, "+try-failover", ORIGIN_SENTINEL, SEVERITY_WARNING, 0, "a Sentinel starts a failover")          \
	X(EVENT_VOTE_FOR_LEADER, "+vote-for-leader", ORIGIN_SENTINEL, SEVERITY_INFO, 5000, "a Sentinel voted")                \
	X(EVENT_ELECTED_LEADER, "+elected-leader", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "the leader of the failover")         \
	X(EVENT_FAILOVER_SELECT_SLAVE, "+failover-state-select-slave", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "looking for a replica to promote") \
	X(EVENT_SELECTED_SLAVE, "+selected-slave", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "the replica that will be promoted")  \
	X(EVENT_FAILOVER_SEND_SLAVEOF_NOONE, "+failover-state-send-slaveof-noone", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "promoting the replica") \
	X(EVENT_FAILOVER_WAIT_PROMOTION, "+failover-state-wait-promotion", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "waiting for the promotion") \
	X(EVENT_PROMOTED_SLAVE, "+promoted-slave", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "the replica is master") \
	X(EVENT_FAILOVER_RECONF_SLAVES, "+failover-state-reconf-slaves", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "pointing the other replicas at the new master") \
	X(EVENT_SLAVE_RECONF_SENT, "+slave-reconf-sent", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "a replica was pointed at the new master") \
	X(EVENT_SLAVE_RECONF_INPROG, "+slave-reconf-inprog", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "a replica replicates from the new master") \
	X(EVENT_SLAVE_RECONF_DONE, "+slave-reconf-done", ORIGIN_SENTINEL, SEVERITY_INFO, 0, "a replica is linked to the new master") \
	X(EVENT_SLAVE_RECONF_TIMEOUT, "-slave-reconf-sent-timeout", ORIGIN_SENTINEL, SEVERITY_WARNING, 0, "a replica was not reconfigured within 10 s") \
	X(EVENT_SLAVE_RECONF_SENT_BE, "+slave-reconf-sent-be", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "a replica was pointed there again after a timeout") \
	X(EVENT_FAILOVER_END_FOR_TIMEOUT, "+failover-end-for-timeout", ORIGIN_SENTINEL, SEVERITY_WARNING, 0, "the failover ended with a timeout") \
	X(EVENT_FAILOVER_END, "+failover-end", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "the failover ended")                     \
	X(EVENT_SWITCH_MASTER, "+switch-master", ORIGIN_SENTINEL, SEVERITY_WARNING, 30000, "the master has a new address")    \
	X(EVENT_CONFIG_UPDATE_FROM, "+config-update-from", ORIGIN_SENTINEL, SEVERITY_INFO, 5000, "a Sentinel adopted a newer configuration") \
	X(EVENT_ABORT_NOT_ELECTED, "-failover-abort-not-elected", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 0, "failover aborted: no majority elected this Sentinel") \
	X(EVENT_ABORT_NO_GOOD_SLAVE, "-failover-abort-no-good-slave", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 0, "failover aborted: no replica can be promoted") \
	X(EVENT_ABORT_SLAVE_TIMEOUT, "-failover-abort-slave-timeout", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 0, "failover aborted: the chosen replica was not promoted in time") \
	X(EVENT_ABORT_MASTER_TIMEOUT, "-failover-abort-master-timeout", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 0, "coordinated failover aborted: the master did not answer") \
	X(EVENT_CONVERT_TO_SLAVE, "+convert-to-slave", ORIGIN_SENTINEL, SEVERITY_NOTICE, 5000, "an old master that came back is being made a replica") \
	X(EVENT_FIX_SLAVE_CONFIG, "+fix-slave-config", ORIGIN_SENTINEL, SEVERITY_NOTICE, 5000, "a replica replicated from the wrong master") \
	X(EVENT_ROLE_CHANGE, "+role-change", ORIGIN_SENTINEL, SEVERITY_INFO, 12000, "the role is as configured again") \
	X(EVENT_ROLE_CHANGE_BAD, "-role-change", ORIGIN_SENTINEL, SEVERITY_NOTICE, 12000, "the role is not as configured") \
	X(EVENT_TILT, "+tilt", ORIGIN_SENTINEL, SEVERITY_CRITICAL, 0, "a Sentinel is in TILT mode and does not act")      \
	X(EVENT_TILT_OVER, "-tilt", ORIGIN_SENTINEL, SEVERITY_NOTICE, 0, "a Sentinel acts again")                             \
	X(EVENT_SCRIPT_ERROR, "-script-error", ORIGIN_SENTINEL, SEVERITY_WARNING, 0, "a notification script failed")          \
	X(EVENT_SCRIPT_TIMEOUT, "-script-timeout", ORIGIN_SENTINEL, SEVERITY_WARNING, 0, "a notification script was killed")  \
	X(EVENT_LINK_LOST, "+link-lost", ORIGIN_OWN, SEVERITY_WARNING, 0, "redoubt lost the node: no connection, or a reply is overdue") \
	X(EVENT_LINK_BACK, "-link-lost", ORIGIN_OWN, SEVERITY_NOTICE, 0, "redoubt reaches the node again")                    \
	X(EVENT_NO_CONTACT, "+no-contact", ORIGIN_OWN, SEVERITY_WARNING, 0, "all servers fell silent at once: redoubt's network or the whole deployment is down") \
	X(EVENT_NO_CONTACT_OVER, "-no-contact", ORIGIN_OWN, SEVERITY_NOTICE, 0, "redoubt reaches the servers again") \
	X(EVENT_CAUSE, "+cause", ORIGIN_OWN, SEVERITY_WARNING, 0, "why servers are unreachable: a process, a host, a zone or the network") \
	X(EVENT_CAUSE_OVER, "-cause", ORIGIN_OWN, SEVERITY_NOTICE, 0, "that cause has not been seen for 10 s") \
	X(EVENT_NODE_PFAIL, "+node-pfail", ORIGIN_OWN, SEVERITY_WARNING, EVENT_SECONDED_MS, "a cluster node suspects that another one is down") \
	X(EVENT_NODE_PFAIL_OVER, "-node-pfail", ORIGIN_OWN, SEVERITY_NOTICE, EVENT_SECONDED_MS, "no cluster node suspects it any longer") \
	X(EVENT_NODE_FAIL, "+node-fail", ORIGIN_OWN, SEVERITY_CRITICAL, EVENT_SECONDED_MS, "down: the cluster's majority agrees") \
	X(EVENT_NODE_FAIL_OVER, "-node-fail", ORIGIN_OWN, SEVERITY_NOTICE, EVENT_SECONDED_MS, "a cluster node that was down is back") \
	X(EVENT_OWN_ROLE_CHANGED, "+role-changed", ORIGIN_OWN, SEVERITY_WARNING, 0, "the role changed") \
	X(EVENT_SLOTS_MOVED, "+slots-moved", ORIGIN_OWN, SEVERITY_NOTICE, EVENT_SECONDED_MS, "slots have another owner")                      \
	X(EVENT_CLUSTER_DOWN, "+cluster-down", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "the cluster refuses all keys (cluster_state:fail)") \
	X(EVENT_CLUSTER_UP, "-cluster-down", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the cluster serves keys again") \
	X(EVENT_RESYNC, "+resync", ORIGIN_OWN, SEVERITY_WARNING, 0, "a master sent a replica a full resync") \
	X(EVENT_REPLICA_STUCK, "+replica-stuck", ORIGIN_OWN, SEVERITY_WARNING, 0, "a replica gets no data: it cannot reach its master, or each full resync fails") \
	X(EVENT_REPLICA_STUCK_OVER, "-replica-stuck", ORIGIN_OWN, SEVERITY_NOTICE, 0, "a replica replicates from its master again") \
	X(EVENT_DATA_LOST, "+data-lost", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "writes are lost: a master restarted without them, or was promoted without them") \
	X(EVENT_DATA_BACK, "-data-lost", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the data is back, the loss was acknowledged, or an hour has passed") \
	X(EVENT_FLUSHED, "+flushed", ORIGIN_OWN, SEVERITY_WARNING, 0, "nearly all keys were deleted at once, by FLUSHALL or the like") \
	X(EVENT_STARTED_BY, "+failover-by", ORIGIN_OWN, SEVERITY_NOTICE, 0, "which client started a manual failover") \
	X(EVENT_STOPPED, "+stopped", ORIGIN_OWN, SEVERITY_WARNING, 0, "the log of the server shows a shutdown or a crash") \
	X(EVENT_RESTARTED, "+restarted", ORIGIN_OWN, SEVERITY_WARNING, 0, "the server restarted")  \
	X(EVENT_NODE_JOINED, "+node", ORIGIN_OWN, SEVERITY_INFO, EVENT_SECONDED_MS, "a member joined")                                        \
	X(EVENT_NODE_LEFT, "-node", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the member is no longer listed") \
	X(EVENT_DISAGREEMENT, "+disagreement", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "two masters, or epochs or settings that differ") \
	X(EVENT_DISAGREEMENT_OVER, "-disagreement", ORIGIN_OWN, SEVERITY_NOTICE, 0, "one master, one epoch or the same settings again")  \
	X(EVENT_CLIENT_OUTAGE, "+client-outage", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "a write of --probe failed, so those of clients do too")  \
	X(EVENT_CLIENT_OUTAGE_OVER, "-client-outage", ORIGIN_OWN, SEVERITY_NOTICE, 0, "writes of --probe succeed again") \
	X(EVENT_ENDPOINT_WRONG, "+endpoint-wrong", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "a client endpoint does not lead to its master alone, or cannot be checked") \
	X(EVENT_ENDPOINT_WRONG_OVER, "-endpoint-wrong", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the endpoint leads to its master again") \
	X(EVENT_ENDPOINT_MOVED, "+endpoint-moved", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an endpoint or a forwarded target leads to another server, without a problem") \
	X(EVENT_WRITES_REFUSED, "+writes-refused", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "a master refuses writes, or new clients") \
	X(EVENT_WRITES_REFUSED_OVER, "-writes-refused", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the master accepts writes again")       \
	X(EVENT_CLIENTS_REFUSED, "+clients-refused", ORIGIN_OWN, SEVERITY_WARNING, 0, "a server refuses new clients: maxclients is reached") \
	X(EVENT_CLIENTS_REFUSED_OVER, "-clients-refused", ORIGIN_OWN, SEVERITY_NOTICE, 0, "no client was refused for 30 s") \
	X(EVENT_CLIENT_ERRORS, "+client-errors", ORIGIN_OWN, SEVERITY_WARNING, 0, "a client fails again and again: it writes to a replica, or lacks the password or a permission") \
	X(EVENT_CLIENT_ERRORS_OVER, "-client-errors", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the server counts no more of these errors") \
	X(EVENT_LINK_FLAPS, "+link-flaps", ORIGIN_OWN, SEVERITY_WARNING, 0, "a master loses its replicas again and again") \
	X(EVENT_SAVE_FAILED, "+save-failed", ORIGIN_OWN, SEVERITY_WARNING, 0, "a server could not save its data to disk") \
	X(EVENT_CAPTURED, "+follows-stranger", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "a master with data was made the replica of a server outside its replication group") \
	X(EVENT_CLIENTS_DOUBLED, "+clients-doubled", ORIGIN_OWN, SEVERITY_WARNING, 0, "a server has twice as many clients as a minute ago") \
	X(EVENT_SLOW, "+slow", ORIGIN_OWN, SEVERITY_WARNING, 0, "a master lets its clients wait again and again, and why") \
	X(EVENT_SLOW_OVER, "-slow", ORIGIN_OWN, SEVERITY_NOTICE, 0, "it was not slow for 10 s, or is no master any more") \
	X(EVENT_STOOD_STILL, "+stood-still", ORIGIN_OWN, SEVERITY_WARNING, 0, "a long command or a fork stalled a master once") \
	X(EVENT_EVICTIONS, "+evictions", ORIGIN_OWN, SEVERITY_WARNING, 0, "a server suddenly evicts many keys: its memory is full") \
	X(EVENT_EVICTIONS_OVER, "-evictions", ORIGIN_OWN, SEVERITY_NOTICE, 0, "it evicts no more than usual again") \
	X(EVENT_PROBLEM, "+problem", ORIGIN_OWN, SEVERITY_WARNING, 0, "a lasting problem that has no event of its own, with the text and severity of the status line") \
	X(EVENT_PROBLEM_OVER, "-problem", ORIGIN_OWN, SEVERITY_NOTICE, 0, "such a problem is no longer found") \
	X(EVENT_REFUSED, "+refused", ORIGIN_OWN, SEVERITY_WARNING, 0, "a node refuses a command: redoubt's user lacks a permission") \
	X(EVENT_REFUSED_OVER, "-refused", ORIGIN_OWN, SEVERITY_NOTICE, 0, "the node no longer refuses it")                  \
	X(EVENT_ACTION, "+action", ORIGIN_OWN, SEVERITY_WARNING, 0, "an operator's action")  \
	X(EVENT_NOTE, "+note", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator's note (:note)")       \
	X(EVENT_ACK, "+acknowledged", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator acknowledged a problem: no bell and no on-alert until the given time") \
	X(EVENT_ACK_OVER, "-acknowledged", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an acknowledgement ended") \
	X(EVENT_ANSWER, "+answer", ORIGIN_OWN, SEVERITY_WARNING, 0, "an operator stated that a server is off or gone, or that its data is saved (:answer)") \
	X(EVENT_ANSWER_OVER, "-answer", ORIGIN_OWN, SEVERITY_NOTICE, 0, "such an answer lapsed, or was withdrawn") \
	X(EVENT_ALERT_FAILED, "+alert-failed", ORIGIN_OWN, SEVERITY_WARNING, 0, "on-alert could not be run, or failed") \
	X(EVENT_ALERT_WORKS, "-alert-failed", ORIGIN_OWN, SEVERITY_NOTICE, 0, "on-alert works again") \
	X(EVENT_ROLL, "+roll", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator began a rolling restart (:roll)") \
	X(EVENT_ROLL_STEP, "+roll-step", ORIGIN_OWN, SEVERITY_NOTICE, 0, "a node of a rolling restart is done or skipped, or the masters are held") \
	X(EVENT_ROLL_OVER, "-roll", ORIGIN_OWN, SEVERITY_NOTICE, 0, "a rolling restart is done, or an operator ended it") \
	X(EVENT_BEFORE, "+before", ORIGIN_OWN, SEVERITY_NOTICE, 0, "something that happened before redoubt started, as far as the servers report it") \
	X(EVENT_REPLICA_MOVED, "+replica-moved", ORIGIN_OWN, SEVERITY_NOTICE, EVENT_SECONDED_MS, "a cluster's replica replicates from the master of another shard") \
	X(EVENT_ADDRESS_CHANGED, "+address-changed", ORIGIN_OWN, SEVERITY_WARNING, EVENT_SECONDED_MS, "a cluster node has another address") \
	X(EVENT_CLUSTER_EPOCH, "+cluster-epoch", ORIGIN_OWN, SEVERITY_INFO, EVENT_SECONDED_MS, "the cluster's epoch grew: somebody was elected, or slots moved") \
	X(EVENT_UNWATCHED, "+not-watched", ORIGIN_OWN, SEVERITY_NOTICE, 0, "redoubt was not running for a while, and what is different since then") \
	X(EVENT_MIGRATION, "+slot-migration", ORIGIN_OWN, SEVERITY_NOTICE, 0, "a master began to send slots to another one, atomically (Valkey 9)") \
	X(EVENT_MIGRATION_OVER, "-slot-migration", ORIGIN_OWN, SEVERITY_NOTICE, 0, "such a migration is over: moved, cancelled or failed") \
	X(EVENT_WRITES_KEPT, "+writes-kept", ORIGIN_OWN, SEVERITY_WARNING, 0, "redoubt keeps writes that an old master accepted after it was replaced") \
	X(EVENT_WRITES_LOST, "+writes-lost", ORIGIN_OWN, SEVERITY_CRITICAL, 0, "writes that only a replaced master had are permanently lost") \
	X(EVENT_WRITES_GIVEN_BACK, "+writes-given-back", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator gave kept writes to the new master") \
	X(EVENT_WRITES_SAVED, "+writes-saved", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator saved kept writes to a file") \
	X(EVENT_WRITES_DISMISSED, "+writes-dismissed", ORIGIN_OWN, SEVERITY_WARNING, 0, "an operator discarded kept writes, or acknowledged their loss") \
	X(EVENT_WRITES_KEPT_OVER, "-writes-kept", ORIGIN_OWN, SEVERITY_NOTICE, 0, "no writes were lost after all, or another redoubt stopped tracking them") \
	X(EVENT_STREAM, "+stream", ORIGIN_OWN, SEVERITY_INFO, 0, "redoubt starts to read a server's replication stream") \
	X(EVENT_STREAM_OVER, "-stream", ORIGIN_OWN, SEVERITY_INFO, 0, "redoubt stops reading that stream") \
	X(EVENT_DETACHED, "+detached", ORIGIN_OWN, SEVERITY_NOTICE, 0, "a dashboard has lost its terminal, and continues in the background") \
	X(EVENT_DETACHED_OVER, "-detached", ORIGIN_OWN, SEVERITY_NOTICE, 0, "that process exits") \
	X(EVENT_CLI, "+cli", ORIGIN_OWN, SEVERITY_NOTICE, 0, "an operator opened redis-cli on a server (:cli); its commands are not logged") \
	X(EVENT_CLI_OVER, "-cli", ORIGIN_OWN, SEVERITY_NOTICE, 0, "that client exited")

/* X(id, its name in recordings). What an event tells where its kind leaves that open. */
#define EVENT_WHATS(X)                                                                             \
	X(WHAT_ELSE, "else")                   /* none of those below */                          \
	X(WHAT_REPLICA, "replica")             /* a Sentinel's message is about a replica */      \
	X(WHAT_SENTINEL, "sentinel")           /* ... about a Sentinel */                         \
	X(WHAT_PROMOTION, "promotion")         /* +role-changed, +before: a promotion */          \
	X(WHAT_RESET, "reset")                 /* ... because it left its cluster */              \
	X(WHAT_RESYNC, "resync")               /* +before: a full resync; +replica-stuck: several */ \
	X(WHAT_SERVED, "served")               /* +resync: said of the master */                  \
	X(WHAT_FAILED_SYNCS, "failed-syncs")   /* +replica-stuck: each full resync fails */       \
	X(WHAT_NO_REPLICA, "no-replica")       /* -replica-stuck: it is none any more */          \
	X(WHAT_LONE_SENTINEL, "lone-sentinel") /* +disagreement: it differs from the others */    \
	X(WHAT_NEW_CLIENTS, "new-clients")     /* +writes-refused: only those are refused */      \
	X(WHAT_CHANGE, "change")               /* +not-watched: what changed meanwhile */      \
	X(WHAT_NEXT_CAUSE, "next-cause")       /* +writes-refused: that goes on, for another reason */ \
	X(WHAT_SAME_LOSS, "same-loss")         /* +data-lost, +writes-lost: the other one reports this loss too */ \
	X(WHAT_RESTART, "restart")             /* +data-lost: a restart of the master caused it */

enum event_what {
#define X(id, name) id,
	EVENT_WHATS(X)
#undef X
	EVENT_WHAT_COUNT
};

/* The details of some begin with this, and their sentences leave it out. */
#define EVENT_DETAIL_NEW_MASTER    "new master "
#define EVENT_DETAIL_LONE_SENTINEL "this Sentinel "
#define EVENT_DETAIL_MEANWHILE     "meanwhile "

/* The numbers of an event are its kind's. Those about slots have where their detail can be cut: slots_text_cut. */
#define EVENT_NUMBERS 3
enum { ODOWN_AGREE, ODOWN_NEEDED }; /* +odown: Sentinels; 0 needed: not told */
/* +cause: the length of its detail without roles, its enum root_kind, and its number of servers; 0: not known */
enum { CAUSE_BRIEF_BYTES, CAUSE_KIND, CAUSE_SERVERS };
enum { CONTACT_SILENT_MS };         /* +no-contact, -no-contact, +not-watched: the time without replies */
enum { KEYS_BEFORE, KEYS_AFTER };   /* +data-lost of a master; 0 before: not known */
enum { EPOCH_NOW };                 /* +cluster-epoch */
enum { BEFORE_IS_BOUND };           /* +before: 1 if its time is only a limit */
enum { DETAIL_HAS_SUBJECT };        /* +problem, -problem: 1 if its detail names the server */
enum { REFUSED_QUESTION };          /* +refused: enum question */
/* +link-lost, -link-lost: 1 if it is not notable; the number of servers whose events it summarizes;
 * 1 if it only concerns how redoubt first got access. Otherwise the last number of +link-lost is
 * LINK_NEVER_REPLIED, or the time since the last reply if it is a timeout. */
enum { LINK_IS_MINOR, LINK_SERVERS, LINK_IS_SETUP, LINK_SILENT_MS = LINK_IS_SETUP };
#define LINK_NEVER_REPLIED 2
/* +writes-refused: for how long writes had been refused already; the enum denial */
enum { REFUSED_EARLIER_MS, REFUSED_WHY };
/* +stood-still: its length; 0 for a script that still runs */
enum { STALL_LENGTH_MS };
/* +action of a check: 1 if it has no result yet; the place of the result in the detail */
enum { CHECK_IS_PENDING, CHECK_RESULT_AT, CHECK_RESULT_BYTES };

/* The time that such a summary covers. Reconnections are spread by their backoff. */
#define LINKS_LOST_WITHIN_MS 3000
#define LINKS_BACK_WITHIN_MS 10000

enum event_kind {
#define X(id, name, origin, severity, window, help) id,
	EVENT_KINDS(X)
#undef X
	EVENT_KIND_COUNT
};

struct event_kind_info {
	const char *name;
	enum event_origin origin;
	enum severity severity;
	int64_t merge_window_ms;
	const char *help;
};

/* The strings of an event are the log's: each different one is kept once. */
struct event_source {
	const char *addr; /* of the Sentinel or the node; "redoubt": it found that itself */
	int64_t mono_ms;  /* when its message arrived */
};

struct event {
	uint64_t seq;           /* from 1, by order of arrival, never reused */
	enum event_kind kind;
	enum severity severity; /* usually the kind's own */
	bool brief;             /* a lost connection that was back within a second, and its end */
	int64_t mono_ms, wall_ms; /* of the first source */
	int64_t last_ms;        /* monotonic, of the latest source */
	uint32_t deployment_id, node_id, group_id; /* 0: none */
	uint32_t source_total;
	uint8_t source_count;
	const char *name;       /* wire name: the kind's, or an unknown channel's */
	const char *deployment; /* its name at that time */
	const char *subject;    /* master name, or address */
	const char *addr;       /* "host:port" or "" */
	const char *detail;     /* for people: what the program needs of it is in what and n */
	enum event_what what;
	int64_t n[EVENT_NUMBERS];
	const char *about;      /* of a disagreement: "master", "epoch" or "settings"; else "" */
	uint32_t servers;       /* to which it happened within a second, in a large deployment; 0: others are told alone */
	const char *others;     /* their addresses but the first, with a space between two; not all of very many */
	const char *evidence;   /* "FILE:LINE" of a server log, or NULL */
	uint64_t inserted_at;   /* of a past event: the log's last number after its insertion; else 0 */
	struct event_source *sources; /* owned */
	uint64_t generation;    /* the log's when it last changed */
};

const struct event_kind_info *event_kind_info(enum event_kind kind);
enum event_kind event_kind_find(const char *wire_name); /* EVENT_UNKNOWN if none */
/* Of +odown, from a Sentinel's "quorum 3/2". */
void event_read_quorum(const char *words, int64_t n[static EVENT_NUMBERS]);
const char *severity_name(enum severity s);             /* info notice warning critical */
/* One of those that tell the story: what is critical always, steps of another event not. */
bool event_is_notable(const struct event *e);
bool event_is_of_link(const struct event *e); /* +link-lost or -link-lost */
/* One of redoubt's own, which it took from what nodes said: those are the sources. */
bool event_is_by_nodes(const struct event *e);

struct event_log; /* ring */

/* Takes the ring's memory at once: what a program holds must not depend on how long it has run. */
struct event_log *event_log_new(size_t capacity);
void event_log_free(struct event_log *log);
size_t event_log_count(const struct event_log *log);
/* index 0 is the oldest that is still held; borrowed until the next add. */
const struct event *event_log_at(const struct event_log *log, size_t index);
/* The oldest with seq >= the given one, or NULL. */
const struct event *event_log_from(const struct event_log *log, uint64_t seq);
uint64_t event_log_last_seq(const struct event_log *log); /* 0: none yet */
/* Bumped whenever anything in the log changed, merges as well. */
uint64_t event_log_generation(const struct event_log *log);
/* How often events were removed or inserted, which renumbers others. */
unsigned event_log_cuts(const struct event_log *log);
/* The highest inserted_at of its events. */
uint64_t event_log_last_insertion(const struct event_log *log);

/* What event_log_add copies. */
struct event_draft {
	enum event_kind kind;
	enum severity severity;
	uint32_t deployment_id, node_id, group_id;
	int64_t mono_ms, wall_ms;
	const char *name;    /* NULL: the kind's */
	const char *deployment, *subject, *addr, *detail, *source;
	enum event_what what;
	int64_t n[EVENT_NUMBERS];
	const char *about;   /* NULL: "" */
	bool of_many;        /* in a large deployment: may be one event with the same of other servers */
};
/* Adds, or merges into an equal recent one from another source; returns the event's seq. */
uint64_t event_log_add(struct event_log *log, const struct event_draft *draft);
/* Another one says what that event says. False: nothing new, or it has left the ring. */
bool event_log_second(struct event_log *log, uint64_t seq, const char *source, int64_t mono_ms);
/* Two deployments became one: its events follow. */
void event_log_redirect(struct event_log *log, uint32_t from_deployment, uint32_t to_deployment);

#endif
