/* One thing that the program learnt: who was asked what, when, and the answer or its absence.
 * A live link and a recording are two sources of the same stream. */
#ifndef MODEL_OBSERVATION_H
#define MODEL_OBSERVATION_H

#include "model/facts.h"
#include "model/local_facts.h"
#include "model/lost_writes/lost_writes_facts.h"

struct reply; /* io/redis/reply.h: the model never looks inside */
struct applications_facts; /* model/clients/clients.h */
struct command_traits;     /* model/clients/command_traits.h */
struct endpoint_facts;     /* model/endpoint/endpoint_facts.h */
struct settings_facts;     /* model/node_settings.h */

/* X(id, name): what was asked. The name is used in logs and recordings. */
#define QUESTIONS(X)                                                                               \
	X(ASK_NONE, "none")                                                                        \
	X(ASK_TARGET, "target")                         /* a target of the command line */        \
	X(ASK_LINK, "link")                             /* state of a connection changed */       \
	X(ASK_INFO, "info")                                                                        \
	X(ASK_ROLE, "role")                                                                        \
	X(ASK_SENTINEL_MYID, "sentinel myid")                                                      \
	X(ASK_SENTINEL_MASTERS, "sentinel masters")                                                \
	X(ASK_SENTINEL_REPLICAS, "sentinel replicas")   /* arg: master name */                    \
	X(ASK_SENTINEL_SENTINELS, "sentinel sentinels") /* arg: master name */                    \
	X(ASK_SENTINEL_CKQUORUM, "sentinel ckquorum")   /* arg: master name */                    \
	X(ASK_SENTINEL_WATCHERS, "pubsub numsub")       /* of a data node: do Sentinels listen? */ \
	X(ASK_SENTINEL_HELLO, "hello")                  /* a Sentinel's hello on a data node */   \
	X(ASK_CLUSTER_INFO, "cluster info")                                                        \
	X(ASK_CLUSTER_NODES, "cluster nodes")                                                      \
	X(ASK_MESSAGE, "message")                       /* pub/sub, unsolicited */                 \
	X(ASK_ACTION, "action")                         /* an operator's command, each stage */    \
	X(ASK_PROBE, "probe")                           /* what redoubt's own writes came to */    \
	X(ASK_CONFIG, "config get")                     /* arg: names, with blanks between. Recordings have these by number */ \
	X(ASK_PING, "ping")                             /* refused like a write where a save failed */ \
	X(ASK_CLIENTS, "client list")                   /* do writes wait? Where INFO does not say */ \
	X(ASK_RESOLVED, "resolved")                     /* the addresses of its host name, here */ \
	X(ASK_STARTERS, "client list type normal")      /* who has just failed over by hand? */ \
	X(ASK_MIGRATIONS, "cluster getslotmigrations")  /* atomic ones; with an arg: as Redis names it */ \
	X(ASK_SLOT_KEYS, "cluster countkeysinslot")     /* arg: an open slot */                    \
	X(ASK_SLOT_STATS, "cluster slot-stats")         /* arg: the first slot and the last, with a blank between */ \
	X(ASK_KEPT, "kept writes")                      /* what redoubt keeps of an old master's writes */ \
	X(ASK_CULPRITS, "client list, picked")          /* which client writes to a replica, or does not read? */ \
	X(ASK_ACL_LOG, "acl log, picked")               /* which client is refused? */ \
	X(ASK_REWRITES, "info commandstats, rewrites")  /* does CONFIG REWRITE fail? */            \
	X(ASK_CERTIFICATE, "certificate")               /* what a TLS handshake showed */ \
	X(ASK_COMMANDS, "info commandstats")            /* which command takes a master's time? */ \
	X(ASK_APPLICATIONS, "client list, by application") /* with an arg: only those that run MONITOR */ \
	X(ASK_FUNCTION, "function stats, picked")       /* which function blocks it? */ \
	X(ASK_SLOW_LOG, "slowlog get, stripped")        /* which call, and whose? */ \
	X(ASK_LARGE_REPLIES, "commandlog get, stripped") /* who gets large replies? */ \
	X(ASK_SETTINGS, "config get, harmless")         /* to compare after a restart; with an arg: only that one */ \
	X(ASK_USERS, "acl users")                                                                  \
	X(ASK_UNWRITTEN, "info commandstats, unwritten") /* was anything set, and no file written? */ \
	X(ASK_KNOCK, "quit")                            /* does a new connection get through? */ \
	X(ASK_INFO_BRIEF, "info, brief")                /* some sections only: brief_info.h */ \
	X(ASK_ENDPOINT, "endpoint")                     /* where a new connection to a client endpoint arrives */ \
	X(ASK_COMPARED_SETTINGS, "config get, compared") /* with an arg: only that one */          \
	X(ASK_ACL_RULES, "acl list, stripped")                                                     \
	/* since format 5; see local_facts.h */                                                    \
	X(ASK_NOTE, "note")                                                                        \
	X(ASK_ACK, "ack")                                                                          \
	X(ASK_SAVED_ACK, "saved ack")                                                              \
	X(ASK_ON_ALERT, "on alert")                                                                \
	X(ASK_WRITE_PAUSE, "write pause")                                                          \
	X(ASK_ROLL_LINE, "roll line")                                                              \
	X(ASK_UNFINISHED, "unfinished")                                                            \
	X(ASK_POLL_LAG, "poll lag")                                                                \
	X(ASK_LABEL, "label")                                                                      \
	X(ASK_ADD_TARGET, "add target")                                                            \
	X(ASK_DROP_TARGET, "drop target") \
	X(ASK_LINK_AGE, "client list type")             /* arg: master or slave; link_age.h */ \
	X(ASK_ANSWER, "answer")                         /* a local fact, since format 6 */ \
	X(ASK_REPLICAS, "replicas") \
	X(ASK_STREAM, "stream") \
	X(ASK_INFO_CACHE, "sentinel info-cache")        /* since format 8; arg: master name */ \
	X(ASK_CLUSTER_SHARDS, "cluster shards") \
	X(ASK_BACKUP_PAUSE, "backup pause") \
	X(ASK_DETACHED, "detached")                     /* since format 9 */ \
	X(ASK_HOST_NAME, "host name")                   /* since format 10 */ \
	X(ASK_COMMAND_INFO, "command info")             /* arg: a command; model/clients/command_traits.h */ \
	X(ASK_RELATION, "relation")                     /* a local fact, since format 11 */ \
	X(ASK_SAVED_ROLE, "saved role")                 /* a local fact, since format 12 */ \
	X(ASK_CLI, "cli")                               /* a local fact, since format 12 */

enum question {
#define X(id, name) id,
	QUESTIONS(X)
#undef X
	ASK_COUNT
};

enum answer {
	ANSWER_OK,
	ANSWER_REFUSED,   /* an error reply: error and text */
	ANSWER_MALFORMED, /* could not be understood: text */
	ANSWER_TIMEOUT,   /* no reply within the deadline */
	ANSWER_LOST,      /* the link broke before the reply */
};

enum link_state {
	LINK_NONE,       /* never tried */
	LINK_RESOLVING,
	LINK_CONNECTING,
	LINK_UP,         /* connected, authenticated or no password needed */
	LINK_FAILED,     /* connect refused, unreachable, name unknown: retried with backoff */
	LINK_LOST,       /* was up and broke */
	LINK_SILENT,     /* connected, a reply is overdue */
	LINK_AUTH_ERROR, /* credentials missing or refused */
	LINK_PROTOCOL,   /* answers, but not as a Redis server: text says what */
};

/* What the state does not say of trouble with a connection: whether the server's process may still run. */
enum link_cause {
	LINK_CAUSE_NONE,  /* there is no trouble */
	LINK_CAUSE_OTHER,
	LINK_CAUSE_REFUSED, /* nobody listens there: the process is gone */
	LINK_CAUSE_WANTS_TLS, /* probably: it closed a plain connection without a reply */
	LINK_CAUSE_NO_TLS,
	LINK_CAUSE_AUTHORITY, /* its certificate is from an unknown CA */
	LINK_CAUSE_NAME,      /* its certificate is for other names */
	LINK_CAUSE_AUTHORITY_AND_NAME,
	LINK_CAUSE_OWN_CERTIFICATE, /* redoubt's is missing or refused */
	LINK_CAUSE_PROXY,           /* the proxy sent its own error message; LINK_LOST: a firewall may have reset it */
	LINK_CAUSE_LOOKUP,          /* its host name did not resolve */
	LINK_CAUSE_HUNG,            /* another host has acknowledged the request, so the network works */
	LINK_CAUSE_DESCRIPTORS,     /* redoubt may open no more files, so it did not try to connect */
	LINK_CAUSE_COUNT
};

/* A member as named on the command line or in the config file. */
struct target_facts {
	struct endpoint addr;
	uint32_t profile; /* which section's settings reach it; 0: the command line's */
	const char *name; /* of the section, or NULL */
};

struct link_facts {
	enum link_state state;
	bool events;       /* the pub/sub link of a Sentinel, not the command link */
	bool open;         /* up, and whoever reaches it gets in: it is not encrypted, and wants no password */
	enum link_cause cause;
};

/* ACTION_NONE: nothing was sent but the question whether our user may; outcome: the refusal, "": he may. */
enum action_stage { ACTION_NONE, ACTION_SENT, ACTION_ACCEPTED, ACTION_REFUSED, ACTION_VERIFIED,
		    ACTION_FAILED, ACTION_UNKNOWN /* no answer, no proof either way */ };

#define ACTION_CANCELLED "cancelled" /* the outcome of an ACTION_FAILED that the operator chose */
struct action_facts {
	uint32_t action_id;          /* of this run, from 1 */
	enum action_stage stage;
	char name[24];               /* "failover", "ckquorum" */
	char subject[NAME_BYTES];    /* master name, or address */
	const char *command;         /* as sent, without secrets */
	const char *operator_name;   /* user, and where from */
	const char *outcome;         /* words */
};

enum probe_news {
	PROBE_OFF,
	PROBE_ON,
	PROBE_SUMMARY, /* once a second, while anything is to be said */
	PROBE_BROKE,   /* the first write that failed; text: why */
	PROBE_MENDED,  /* the first good one after that */
	PROBE_MISSED,  /* none failed, but acknowledged ones are not on the master of now */
	PROBE_BARRED,  /* nothing can be written at all, and it is not the clients' trouble; text: why */
};

/* The probe's result for one group: see model/probe/probe.h. */
struct probe_facts {
	enum probe_news news;
	uint32_t group_id;
	int64_t acknowledged, failed;   /* writes since it is on */
	int64_t latency_us;             /* of the last acknowledged one; FACT_UNKNOWN */
	int64_t first_failed_ms;        /* of the outage: when that write was begun; 0: there is none */
	int64_t outage_failed;          /* writes failed in it so far */
	int64_t lost;                   /* MENDED, MISSED: acknowledged and not there; FACT_UNKNOWN */
};

struct relayed_list {
	struct relayed_facts *items;
	size_t count, cap;
	const struct info_facts *master; /* INFO-CACHE: its INFO, or NULL */
};

struct observation {
	enum question question;
	enum answer answer;
	uint32_t node_id;            /* who was asked; 0 for ASK_TARGET */
	const char *arg;             /* master name, or NULL */
	int64_t sent_ms, recv_ms;    /* monotonic; sent 0: unsolicited */
	int64_t wall_ms;             /* of recv, for display only */
	int32_t rtt_us;              /* round trip, -1: not measured */
	enum server_error error;
	const char *text;            /* cleaned; error reply or reason; or NULL */
	/* ASK_CLUSTER_NODES, live: of what all nodes of a settled cluster say alike; 0: it was not made. Again: others
	 * have just said that, and u has nothing but the line of who was asked (nodes_digest.h) */
	uint64_t digest;
	bool again;
	bool follows_brief;          /* ASK_INFO, live: the previous one of this node was brief */
	uint16_t action_errors;      /* live: the node's error replies to actions and their probes since its last reply */
	const struct reply *raw;     /* as it came, for the recorder: what parse_reply was given */
	union {                      /* by question; borrowed for the call */
		const struct target_facts *target;
		const struct link_facts *link;
		const struct info_facts *info;
		const struct role_facts *role;
		const char *myid;
		const struct sentinel_list *list;
		const struct relayed_list *relayed;
		const struct ckquorum_facts *ckquorum;
		const struct cluster_info_facts *cluster_info;
		const struct cluster_nodes_facts *cluster_nodes;
		const struct sentinel_message *message;
		const struct sentinel_hello *hello;
		int64_t watchers;             /* subscribers of the hello channel */
		const struct action_facts *action;
		const union local_facts *local;
		const struct probe_facts *probe;
		const struct endpoint_facts *endpoint;
		const char *addrs;            /* numeric, with a space between two */
		const struct clients_facts *clients;
		const struct command_traits *command_traits;
		const struct starters_facts *starters;
		const struct migrations_facts *migrations;
		int64_t slot_keys;
		int64_t link_age_s;           /* of the oldest; FACT_UNKNOWN: there is none */
		const struct slot_stats_facts *slot_stats;
		const struct commands_facts *commands;
		const struct slow_log_facts *slow_log;
		const struct kept_facts *kept;
		const struct culprits_facts *culprits;
		const struct applications_facts *applications;
		const char *function;         /* its name; "": none runs */
		const struct settings_facts *settings;
		const char *acl_rules;        /* io/redis/acl_rules.h */
		struct {
			bool all_fail;
			int64_t successes;
		} rewrites;
		const struct certificate_facts *certificate;
	} u;
};

const char *question_name(enum question q);
const char *link_state_name(enum link_state s);
/* By its state the server works at it no longer. */
bool migration_has_ended(const struct migration_facts *f);

#endif
