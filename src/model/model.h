/* The fleet: everything that the program believes, with who said it and when.
 *
 * Structures, from the outside in:
 *
 *   model ─┬─ deployments ─┬─ groups    a master and its replicas: a master that Sentinels watch,
 *          │               │            a cluster's shard, or a plain replication set
 *          │               └─ cluster   slot owners, the cluster's own state
 *          ├─ nodes                     one per server process, Sentinels as well
 *          └─ events                    the log
 *
 * Everything refers to nodes, groups and deployments by id: ids are never reused, and two nodes
 * that turn out to be one process are merged (the younger id forwards to the older one).
 * model_apply is the only writer. No clock is read here: time comes with the observation.
 *
 * A node separates the state of redoubt's connection (`link`), its own reports (`info`,
 * `cluster_info`, `role_fast`), and the reports of others (`said_down`, `member`). It has the
 * address that its deployment announces, and may be reached at another (route.c). A group has
 * one view for each Sentinel, so a disagreement stays visible, and keeps its id across a
 * failover. Callbacks carry ids or tags, never pointers into the model. */
#ifndef MODEL_MODEL_H
#define MODEL_MODEL_H

#include "model/alert/alerts.h"
#include "model/copies/data_set.h"
#include "model/events/event.h"
#include "model/facts.h"
#include "model/health/pressure.h"
#include "model/load/rates.h"
#include "model/observation.h"
#include "model/plan/answer.h"
#include "model/presence.h"
#include "model/zone.h"
#include "model/server_config.h"
#include "model/streak.h"

/* What changed, as returned by model_apply and model_tick. */
enum topic {
	TOPIC_NODES    = 1u << 0, /* nodes or deployments appeared, left, merged, changed kind */
	TOPIC_TOPOLOGY = 1u << 1, /* roles, who follows whom, groups, slots */
	TOPIC_HEALTH   = 1u << 2, /* links, flags, states: something got better or worse */
	TOPIC_EVENTS   = 1u << 3, /* the log */
	TOPIC_VALUES   = 1u << 4, /* numbers only: lag, ops, memory */
	TOPIC_SELECTED = 1u << 5, /* a replica was selected for promotion: poll it fast */
	TOPIC_STARTER  = 1u << 6, /* who started a failover is to be asked for: at once, or it is gone */
};

enum deployment_kind { KIND_UNKNOWN, KIND_SENTINEL, KIND_CLUSTER, KIND_REPLICATION };
enum health { HEALTH_OK, HEALTH_UNKNOWN, HEALTH_WARNING, HEALTH_CRITICAL }; /* by badness */

/* A ring of samples for sparklines and trends. */
#define FAILOVER_OBSERVERS_MAX 32 /* nodes whose word on one failover is told apart */
#define HISTORY_SAMPLES 64
struct history {
	int64_t at_ms[HISTORY_SAMPLES];
	int64_t value[HISTORY_SAMPLES]; /* FACT_UNKNOWN: a gap */
	uint16_t count, next;
};

/* Our own connection to a node, as the link reported it. */
struct node_link {
	enum link_state state;
	int64_t since_ms;        /* when it came into this state */
	int64_t last_reply_ms;   /* 0: never */
	int64_t lost_ms;         /* when trouble began, 0 while well: "down since" */
	int64_t resumed_ms;      /* when its last stall or outage ended; 0: none was seen */
	enum server_error error; /* class of the trouble */
	enum link_cause cause;
	bool open;               /* up, with neither a password nor TLS */
	bool was_off;            /* during this trouble, it has exited after a hang, or the operator said so */
	bool fell_silent;        /* the trouble began with a reply that was overdue */
	bool was_reset;          /* the trouble began with a reset that a firewall may have sent */
	bool woke;               /* silent, and something came: it is up with the next answer to a question */
	bool lost_with_all;      /* the trouble began in a gap or a loss of contact (contact.h): lost_ms says nothing about the server */
	bool is_unlogged;        /* ... and +link-lost is withheld */
	int32_t rtt_us;          /* of the last INFO, -1 unknown */
	int32_t least_rtt_us;    /* the shortest round trip on this connection: load and queues only add to it */
	int32_t round_trips;     /* how many it was taken from; pipelined commands count once */
	char reason[WITH_ADDRESSES(1, 160)]; /* in words, "" while well */
};

/* One cluster node's opinion that another is down, or that it does not know it. In clusters of more nodes than
 * this, one that is down is kept for seconds only: the turn comes round slowly. */
#define CLAIMS_KEPT_NODES 64
enum claim_how { CLAIM_DOWN, CLAIM_NOADDR, CLAIM_HANDSHAKE, CLAIM_MISSING };
struct fail_claim {
	uint32_t by;   /* node id of the observer */
	bool fail;     /* fail; else fail? */
	enum claim_how how;
	int64_t since_ms, at_ms;
};

/* One cluster node that repeats another's latest claim on slots. */
struct claim_echo {
	uint32_t by;   /* node id of the observer */
	int64_t at_ms; /* first heard */
};

#define CLUSTER_NODE_BIT(node_id) (UINT32_C(1) << (node_id) % 32)

/* What other cluster nodes say of a node, from the latest believed CLUSTER NODES. */
struct cluster_member {
	uint32_t flags;          /* enum cluster_flag without MYSELF; PFAIL and FAIL follow claims */
	char master_id[ID_BYTES];
	char hostname[ENDPOINT_HOST_BYTES]; /* that it announces: MOVED may name it, and its certificate */
	uint16_t bus_port;       /* by its own word; 0 not known */
	int64_t config_epoch;
	bool link_connected;
	uint32_t claimed_by;     /* node id of the observer */
	int64_t at_ms;           /* 0: never listed */
	int64_t pong_ms;         /* its last answer to another node, by that one's clock; 0 not known */
	int64_t ping_ms;         /* it owes that one an answer since then; 0: none */
	bool self_claimed;       /* slots are from the node's own myself line */
	int64_t self_ms;
	struct slot_range *slots; /* owned */
	size_t slot_count;
	struct open_slot *open;   /* owned; from its own myself line */
	size_t open_count;
	int64_t wanted_ms;        /* its own word is asked for, if it is older */
	struct fail_claim *claims; /* who flags it fail? or fail now, or has lost it; owned */
	size_t claim_count, claim_cap;
	uint32_t seconded_by;     /* another node that listed it as master of these slots */
	int64_t seconded_ms;
	int64_t claim_ms;         /* its latest claim on slots was first heard; 0: that is no news */
	struct claim_echo *echoes; /* who named it so by now, while that is news; owned */
	size_t echo_count;
	int64_t fail_since_ms;    /* 0: not flagged fail */
	int64_t pfail_since_ms;
	uint32_t unlinked;        /* CLUSTER_NODE_BIT of those that it lists as disconnected, but not as failed */
	uint32_t empty_masters;   /* CLUSTER_NODE_BIT of those that it lists as masters without slots */
	struct endpoint own_addr, peer_addr; /* in its own CLUSTER NODES, and in that of a node that reaches it */
	bool own_addr_fails, own_addr_works; /* the result of a test connection: address.h */
	struct endpoint sought_addr; /* where node sought_by got no reply at misplaced_ms; unset: it has no address */
	uint32_t sought_by;
	int64_t misplaced_ms, reached_ms; /* reached_ms: of the last pong at peer_addr; 0: never */
};

/* A question that a node would not answer. */
struct refusal {
	enum question question;
	enum server_error error;
	int64_t at_ms;         /* last time */
	char arg[MASTER_NAME_BYTES];  /* master name, or "" */
	char text[WITH_ADDRESSES(1, 128)]; /* in its words */
};

/* The cluster's state by CLUSTER INFO: model/cluster/agreement_cluster.h names the fields. */
#define CLUSTER_DISSENT_MAX 10

/* Full synchronisations, by the count of the node that serves them: model/replication/full_resync.h. */
struct sync_state {
	/* of who serves them */
	int64_t due;             /* counted, but nobody knows yet whose they were */
	int64_t due_ms;          /* the first of those; 0: none */
	/* of a replica */
	bool listed_busy;        /* its master lists it as waiting for the data, or being sent it */
	bool told;               /* the one that it is busy with was told */
	int64_t told_ms;         /* when that was so last */
	int64_t took_ms;         /* its own INFO shows one that nobody has counted yet; 0: none */
	int64_t began_ms, began_offset; /* the start of the latest attempt, and its master's offset then; 0: none */
	bool has_overflowed;     /* the writes during the attempt before it exceeded the master's output buffer */
	bool has_timed_out;      /* that attempt had stopped advancing */
	bool has_failed_unseen;  /* attempts failed before the first poll, perhaps many */
	int64_t tries;           /* begun since its link last held */
	int64_t completed_try;   /* the last of those after which it replicated again; 0: none */
	int64_t down_ms;         /* its link is down since, as far as we saw; 0: it is up */
	int64_t stuck_ms;        /* +replica-stuck was said then; 0: not, or it is over */
	int64_t emptied;         /* keys that it had before a failed one threw them away; 0: none */
	int64_t skipped, skipped_ms; /* commands of its master that it failed at, and when it did last; 0: none */
};

/* A load or a full resync that is under way: model/phase.h. */
struct phase_record {
	int64_t advanced_ms;     /* 0: none is under way */
	int64_t ended_ms;        /* when the last phase ended; 0: none was seen */
	int64_t first_ms, first_bytes; /* the first sample of the transfer */
	int64_t keys_saved;      /* keys that its master has written to the snapshot */
	bool was_shut_down;      /* the previous process had begun a SHUTDOWN */
};

/* A replica's measured lag: model/replication/lag_meter.h. */
#define LAG_MARKS 4
struct offset_mark { int64_t at_ms, offset; };
struct lag_meter {
	uint32_t master_id;      /* the node that the marks belong to */
	bool known;              /* bytes and delay_ms are valid */
	uint8_t mark_count;
	struct offset_mark marks[LAG_MARKS]; /* the master's offset over time, from the replica's position to now */
	int64_t period_ms;       /* between the master's last two samples */
	int64_t sampled_ms;      /* the replica's INFO that was used; 0: none, so bytes is an upper bound */
	int64_t bytes, delay_ms; /* delay_ms may be FACT_UNKNOWN */
};

/* Whether a replica keeps up with its master: model/replication/catch_up.h. */
struct in_step {
	bool kept, behind;       /* it reached the last mark in time, or it did not; neither: there was none yet */
	bool errors_grew;        /* since its first INFO */
	int64_t mark, mark_ms;   /* an offset of its master that it has to reach; mark_ms 0: none */
	int64_t errors_ms;       /* unexpected_error_replies was first seen at its present count; 0: that is 0 */
};

/* What a data node's answers, one after the other, say of commands that it refuses: availability.h judges it. */
struct node_denials {
	double per_s;            /* refused between the last two INFOs; negative unknown */
	int64_t oom_ms, misconf_ms, noreplicas_ms; /* when INFO last counted more of these errors; 0 never */
	int64_t turned_away_ms;  /* the same of clients that found no room */
	int64_t no_login_ms;     /* the same of those that gave no password, or a wrong one */
	int64_t aborted_ms;      /* the same of transactions that it did not run */
	int64_t paused_ms;       /* since when it says that writes are paused; 0: they are not */
	int64_t paused_seen_ms;  /* when it said so last */
	/* CLIENT LIST, of servers whose INFO has no word on pauses */
	int64_t clients_ms;      /* not before that again */
	int64_t waiting;         /* so many blocked clients were found to wait by themselves */
	int64_t most_blocked;    /* the recent peak of blocked clients, outside a pause */
	int64_t most_blocked_ms; /* when it was last reached */
	bool moved, still;       /* it took writes since then; none between the last two INFOs */
	int64_t own;             /* refusals of our own questions since the last INFO: it counts them, too */
	int64_t own_forbidden;   /* the same for want of a permission */
	int64_t own_forbidden_ever; /* ... since redoubt started, up to a small limit */
	enum server_error ping;  /* what it answered to the last PING; ERROR_NONE: PONG, or not asked */
	int64_t ping_ms;
};

/* Whether a master takes new connections: connect_probe.h. */
struct knocks {
	int64_t connected_ms;    /* when it was last seen to take one */
	int64_t failed;          /* tries of redoubt since then */
	int64_t failed_ms;       /* the first of them */
	bool is_shut;
};

/* A counter of INFO while it grows unusually. */
struct surge {
	int64_t count;           /* at the last look */
	int64_t since_ms;        /* 0: it does not */
	int64_t from, last_ms;   /* the count when it began; when it grew last */
};
/* What surges.c remembers of a data node from look to look. */
struct node_surges {
	int64_t looked_ms;       /* 0: never */
	struct surge evicted, refused;
	double evicts_usual;     /* keys a second */
	int64_t clients, clients_ms; /* so many were told of last, and when; 0: never */
};

/* Errors of one kind that a server gives its clients again and again: model/clients/client_errors.h. */
struct error_run {
	enum client_fault fault;
	int64_t begin_ms;        /* the last INFO before them */
	int64_t first_ms, last_ms; /* INFOs that counted more */
	int64_t looks, count;    /* such INFOs; errors */
	bool said;               /* they are a problem, and the log has its beginning */
};

/* A master with data that was told to follow a server from outside its set. */
struct capture {
	int64_t since_ms;        /* 0: it was not */
	bool said;               /* nothing has shown that the other one went on with its data */
	int64_t keys, expiring;  /* before; all, and those with a TTL */
	enum loss_verdict verdict; /* once a resync has replaced its data */
	char replid[ID_BYTES];   /* of its own history */
	char replid2[ID_BYTES];  /* of the history that its own continued */
};

/* model/replication/link_age.h */
struct link_age {
	enum role role;          /* of the node when it replied; ROLE_UNKNOWN: no reply yet */
	int64_t since_ms;        /* 0: unknown */
};

/* A replica that only its replication id places in a group: model/replication/stale_replica.h. */
struct stale_replica {
	uint32_t master_id;      /* 0: it is no such replica */
	bool may_have_own_data;  /* it is writable, was parked, or has had more keys than that master */
};

enum restart_cause { RESTART_UNKNOWN, RESTART_LOADING, RESTART_DISK };

/* See analysis/restart/planned_stop.h. */
enum planned_reason { PLANNED_NONE, PLANNED_DRAIN, PLANNED_ROLL };
struct planned_stop {
	int64_t wall_ms; /* when it was planned */
	enum planned_reason reason;
	char by[36];     /* the operator's user name */
};

struct node {
	uint32_t id;
	uint32_t deployment_id;
	uint32_t group_id;       /* 0: none (Sentinels, unassigned) */
	uint32_t upstream_id;    /* replica: the node it follows, 0 unknown */
	uint32_t successor_id;   /* a plain set's master that went on with this one's data; 0 none is known */
	uint32_t replaced_by;    /* the server that was promoted in its place before this one's first reply; 0: none */
	int64_t replaced_ms;     /* when that was noted */
	int64_t family;          /* model/replication/shared_history.h; 0: none is known */
	uint32_t history_peer_id; /* model/replication/shared_history.h; 0: none was found */
	uint32_t leads_to;       /* another member, whose server answers at this address; 0: as it should be */
	uint32_t listed_by;      /* the master whose INFO listed it last, 0 none */
	bool is_target;          /* named by the operator: polled even after it has left */
	bool is_sentinel;        /* by its own word or a Sentinel's */
	bool mode_known;         /* it answered INFO once */
	bool gone;               /* left or merged: freed before the next observation */
	bool is_stranger;        /* it joined its plain set only because a master was told to follow it */
	bool is_hidden;          /* redoubt's access never let it query the node: analysis/reach/access.h */
	bool was_reset;          /* taken out of its cluster: that it lists itself makes it no member */
	bool joined_by_answer;   /* only the answer "same" put it into its deployment: model/plan/relation.h */
	bool has_reported_watchers; /* it has answered or refused the request for `watchers` */
	struct stale_replica stale;
	/* Scans over all nodes read these, so they share the first cache lines. */
	int64_t info_at_ms;
	int64_t role_fast_at_ms;
	struct cluster_member *member; /* cluster nodes only; owned */
	struct refusal *refusals; /* at most one a question; owned */
	size_t refusal_count, refusal_cap;
	enum question refused;   /* of the first of them; ASK_NONE: none */
	enum server_error refused_error;
	struct clients *clients;      /* model/clients/clients.h; owned; NULL until something calls for it */
	struct node_link link;   /* command link */

	struct node_key *keys;   /* what it is found by; the model's own */
	struct endpoint addr;    /* identity: as announced by its deployment, else as given */
	struct endpoint dial;    /* how the target was written, when it differs; else unset */
	char host_addrs[96];     /* what its host name stands for here, with blanks between; "" no name */
	char announced_addrs[96]; /* with a `dial`, the same as host_addrs for the host of addr */
	struct node_labels *labels; /* model/inventory/node_labels.h; owned; NULL: none */
	char *host_name;         /* model/host_names.h; owned; NULL: none */
	char named_address[NUMERIC_HOST_BYTES]; /* the host of addr when host_name was stored */
	char run_id[ID_BYTES];   /* of the process, from INFO */
	char sentinel_id[ID_BYTES]; /* SENTINEL MYID */
	char cluster_id[ID_BYTES];
	int64_t claimed_ms;      /* when anybody last listed it */
	int64_t monitored_ms;    /* when a Sentinel last did; 0: never */
	bool said_down;          /* its deployment (Sentinel, cluster) says that it is down */
	int64_t said_down_ms;    /* since when */
	uint32_t said_down_by;   /* the Sentinel that said so first; 0: all of them, or the cluster */
	int64_t joined_ms;
	int64_t unfinished_wall_ms; /* start of an unfinished switchover of its group; 0: none */
	uint32_t unfinished_id;  /* the node for which that was reported */
	struct node_link event_link; /* Sentinels: pub/sub link */
	char *refused_text;      /* in its words, "and N more"; owned; NULL: none */

	int64_t watchers;        /* data node: Sentinels that listen there; 0 none or not known */
	/* A replica's PUBLISH calls, which include the Sentinels' hellos: model/failover/manager.h */
	int64_t publish_calls, publish_calls_ms; /* the count, and when it was first seen; 0: never */
	bool publish_was_unlinked; /* its link was down at that time */
	bool publish_has_paused;   /* for longer than any Sentinel pauses */
	bool publish_is_direct;    /* since then, the count has risen without a link */
	uint32_t also_listed_in; /* data node: another group whose Sentinels list it as their replica; 0 none */
	int64_t masters_at_ms;   /* Sentinel: its last SENTINEL MASTERS; 0 never */
	int64_t masters_listed;  /* ... and how many it watches */
	int64_t config[CONFIG_COUNT]; /* its settings, read through server_config_of */
	enum server_error config_refused; /* CONFIG GET is: NOPERM, or there is no such command; ERROR_NONE */
	bool rewrites_fail;      /* each CONFIG REWRITE since its start has failed */
	struct certificate_facts certificate;
	int64_t certificate_s;   /* of that handshake, since 1970; 0: there was none */
	struct info_facts info;  /* its own word; valid when info_at_ms != 0 */
	int64_t role_ms;         /* since when it says this role, as far as we saw */
	int64_t repointed_ms;    /* when it was seen to change its role or its master; 0: never */
	int64_t changed_ms, outdated_ms; /* its own last change, and the last one around it: model/change.h */
	int64_t tilt_seen_ms;    /* when a Sentinel was last seen to enter TILT mode; 0: never */
	int64_t exited_ms;       /* when its peers last confirmed that the process is down */
	int64_t returned_ms;     /* when it answered again after an outage; 0: none was seen */
	bool is_known_server;    /* a stored result: ask model/known_server.h */
	bool has_served;         /* it was seen as a linked replica, a master with keys or slots, or a Sentinel */
	int64_t rejoined_ms;     /* the last sign of CLUSTER RESET: model/cluster/reset.h; 0: none */
	struct role_facts role_fast; /* ROLE during a promotion */
	struct cluster_info_facts cluster_info;
	int64_t cluster_info_at_ms;
	int64_t cluster_dissent_ms[CLUSTER_DISSENT_MAX]; /* since when it stands alone; 0: it does not */

	/* derived from consecutive INFOs */
	double hit_rate;              /* 0..1, of the last interval with reads; negative unknown */
	double reads_per_s;           /* in that interval; 0: unknown */
	double repl_rate_bytes_s;     /* growth of master_repl_offset; negative unknown */
	struct history lag_bytes;     /* replica: the results of lag_meter */
	struct lag_meter lag_meter;
	int64_t lag_now_bytes;        /* not yet acknowledged to its master; FACT_UNKNOWN */
	int64_t lag_now_s;            /* silence on the link, from the master's view */
	int64_t lag_at_ms;
	struct sync_state sync;
	struct phase_record phase;
	int64_t hidden_lost_ms;       /* when the peers lost such a node; 0: they reach it */
	struct relayed_facts relayed;
	int64_t relayed_ms, relayed_delay_ms; /* when the peer had those facts (0: never); the delay may be FACT_UNKNOWN */
	struct link_age link_age;
	struct in_step in_step;
	struct streak restarts, relinks; /* relinks: its replicas lost their link, and went on */
	enum restart_cause restart_cause; /* by what INFO said before the restarts, or since */
	struct streak failed_saves;
	struct streak silences; /* it stopped answering, although its connection stayed open */
	int64_t save_relapses;        /* of those, the ones that followed a good save */
	struct capture capture;
	struct copy_record copy;
	struct node_answer answer;
	struct error_run *error_runs; /* at most one for each fault; owned */
	size_t error_run_count;
	struct culprit *culprits;     /* the same */
	size_t culprit_count;
	int64_t culprits_ms;          /* when CLIENT LIST was searched for them */
	struct knocks knocks;
	bool announced_fails, announced_works; /* a standalone replica's test connection: announced.h */
	struct node_denials denials;
	struct node_surges surges;
	struct node_pressure pressure;
	struct node_rates rates;
	struct planned_stop planned_stop;
	struct load *load;            /* a master's: model/load/load.h; owned, else NULL */
	struct load_past *load_past;  /* a master's, and of one that was: model/load/load_history.h; owned, else NULL */
	struct node_settings *settings; /* model/node_settings.h; owned; NULL before the first reply */
	struct series *series;        /* the last ten minutes; owned, NULL until the first INFO */
};

/* A struct sentinel_instance without its long texts: 500 masters under five Sentinels have 18,000 of these. */
struct listed_facts {
	int64_t addr_digest;      /* listed_digest of its address there; 0: its name does not resolve at the Sentinel */
	uint32_t flags;
	enum role role_reported;
	LISTED_NUMBERS(FACT_NUMBER)
	int64_t master_link_ok;
	char run_id[ID_BYTES], voted_leader[ID_BYTES];
};
struct listed_facts listed_facts_of(const struct sentinel_instance *f);
int64_t listed_digest(const struct endpoint *addr);

/* A Sentinel's word on a replica or a peer Sentinel of one master. */
struct member_view {
	uint32_t node_id;
	uint32_t sentinel_id;     /* who said so */
	int64_t at_ms;
	struct listed_facts facts;
};
struct member_view *member_view_find(struct member_view *list, size_t count, uint32_t node_id); /* or NULL */

/* Binding and other fields in which a Sentinel may stand alone: model/sentinel/agreement.h names them. */
#define AGREEMENT_FIELDS_MAX 16

/* Two entries of one Sentinel that lead to the same process: address.h. */
struct duplicate_entry {
	struct endpoint first, second;
};

/* One Sentinel's word on one master, and on whom it lists there. */
struct sentinel_view {
	uint32_t sentinel_id;     /* node */
	int64_t at_ms;            /* of the last MASTERS that listed it */
	int64_t switched_ms;      /* +switch-master came after that; 0: no */
	int64_t freed_ms;         /* a reset or switch ended its wait after a failover; 0: none was seen */
	bool is_foreign;          /* only a copied id links its Sentinel to the group: sentinel/sides.h */
	bool is_outvoted;         /* its Sentinel is silent, and a majority has reported since */
	struct sentinel_instance facts;
	struct member_view *replicas, *peers; /* its own lists, by node id; owned */
	size_t replica_count, replica_cap, peer_count, peer_cap;
	struct duplicate_entry *duplicates;   /* owned */
	size_t duplicate_count;
	int64_t replicas_at_ms, peers_at_ms;  /* of the last ones; 0: not asked yet */
	struct ckquorum_facts ckquorum;
	int64_t ckquorum_at_ms;
	int64_t dissent_ms[AGREEMENT_FIELDS_MAX]; /* since when it stands alone; 0: it does not */
};

enum failover_phase {
	PHASE_NONE, PHASE_TRY, PHASE_ELECTED, PHASE_SELECT, PHASE_SELECTED, PHASE_PROMOTION,
	PHASE_RECONF, PHASE_ENDED, PHASE_ABORTED,
};

/* The latest failover of a group with Sentinels: made from its records, see failovers.h. */
struct failover {
	enum failover_phase phase;
	int64_t started_ms, phase_ms, ended_ms; /* monotonic; 0 unknown */
	bool phase_found;         /* it had come so far when redoubt came: no age */
	uint32_t leader_id;       /* Sentinel node that leads */
	uint32_t selected_id;     /* replica chosen */
	int64_t role_master_ms;   /* when the chosen one first said role:master to us */
	char abort_reason[48];    /* wire name of the abort event */
};

/* Whether its master takes writes, as of the last look. */
struct group_writes {
	bool looked;             /* it was known before: since_ms is when it changed */
	bool refused;
	bool said;               /* +writes-refused was; not yet the end */
	int said_causes;         /* a bit for each enum denial that it was said for */
	int64_t since_ms;        /* 0: refused when we came */
	int64_t said_ms;
};

/* A master's clients, and what became of them in its last outage: analysis/clients/client_recovery.h. */
#define COMEBACK_CLIENTS_MAX INT32_MAX
#define COMEBACK_UNCOUNTED   (-1)
struct comeback {
	/* The master, as of its last INFO. */
	uint32_t master_id, left_id; /* left_id: the master before it */
	char run_id[ID_BYTES];
	int64_t counted_ms;          /* the time of that INFO; 0: there was none */
	int64_t last_count;          /* its clients; COMEBACK_UNCOUNTED: the master is new */
	int64_t first_count;         /* its clients when it was new, such as a replica's readers */
	int64_t clients, earlier_clients; /* connections that stayed for two looks: now, and one look before */
	int64_t established, established_ms; /* clients without the latest arrivals; when that was last all of them */
	int64_t redoubts;            /* connections of other redoubt processes, by CLIENT LIST */
	int64_t listed_ms, listed_total; /* the time and the length of that list */
	int64_t changes;             /* its rdb_changes_since_last_save */
	int64_t written_ms;          /* the time of the last INFO with new writes */
	int64_t writing_looks;       /* such INFOs in a row, one a second at most */
	int64_t writers;             /* clients at the last of many writes; 0: the writes were few */
	bool has_password, has_events; /* has_events: it sends keyspace events */
	/* The last outage, and the master before it. */
	int64_t began_ms, ended_ms;  /* 0: there was no outage */
	int64_t before;              /* clients; COMEBACK_UNCOUNTED: the outage began before redoubt came */
	int64_t looks_before;        /* writing_looks when the outage began */
	int64_t write_polls;         /* INFOs with new writes since it ended; only the first few are counted */
	bool had_password, had_events;
	bool lacks_user;             /* the new master lacks a user of the old one */
	int64_t lacked_database;     /* the old master had keys in this one, which the new one lacks; 0: none */
	bool is_out;                 /* the outage goes on */
	bool is_held;                /* clients may wait at a server that hangs or loads */
	int64_t held_ms;             /* the time when is_held was last true */
	bool awaits_write;           /* clients wrote steadily before, and none has since */
	bool has_failed;             /* none has, although they have had their time */
};

enum loss_cause {
	LOSS_NONE,
	LOSS_RESTART,  /* the master came back without them */
	LOSS_FAILOVER, /* the new master did not have them */
	LOSS_DELETED,  /* by a command */
	LOSS_HINT,     /* empty since a restart, when we came; a replica has held much */
	LOSS_DOUBT,    /* an old master may have taken writes: before redoubt came, or as it resumed */
};

/* The verdict on the latest restart, failover or resync. A loss stays until it is acknowledged. */
struct loss_record {
	enum loss_verdict verdict;
	int64_t at_ms, from_ms; /* of the verdict, and of the first lost write; 0: unknown */
	int64_t bytes;          /* of lost writes; 0: unknown */
	int64_t keys_after;
	int64_t more_keys, more_bytes; /* of smaller losses that have no record of their own */
	int64_t acked_until_ms;        /* :ack off brings the loss back until then */
	struct data_set lost;
	struct stream_position fork;      /* where the master's history leaves that of `lost` */
	char backup[ENDPOINT_TEXT_BYTES]; /* the server whose backup has the lost data */
	bool is_restart, is_announced, is_acknowledged;
	bool is_after_return; /* an old master accepted the writes after it had restarted */
	bool is_remainder;    /* a later master has restored the older part of the lost data */
	bool is_span_open;    /* lost.written_ms is from before the old master fell silent */
	bool is_unseen;       /* the old master ran on out of sight, and has proved nothing since */
	bool is_final;        /* the replaced process has shown all its data, so the amount is exact */
	bool has_backup_loaded; /* the master has since loaded as many keys, of an unknown age */
};

/* The keys that a group's master had last, and what became of them: analysis/replication/data_loss.h. */
struct loss {
	uint32_t master_id;
	char run_id[ID_BYTES];
	int64_t first_ms, at_ms;           /* of the first and the latest INFO of a master; 0: none */
	int64_t keys, expiring, ttl_ms;    /* as in its INFO */
	int64_t gone;                      /* expired and evicted by it since its start */
	struct data_set served;            /* its data */
	int64_t unsaved, saved_ms;         /* changes since its snapshot, and the time of that */
	int64_t saved_keys;                /* in that snapshot, or FACT_UNKNOWN */
	int64_t shrunk_ms;                 /* when clients last reduced its key count */
	int64_t doubt_ms;                  /* when an unknown verdict was replaced; 0: never */
	uint32_t old_master_id;            /* it still runs as master, so its writes are not judged yet */
	char old_run_id[ID_BYTES];         /* the only process that can show where its writes ended */
	int64_t old_stream;                /* data_stream_of its replication id */
	int64_t cutover_stream;            /* of the data that a cutover left behind; 0: none did */
	struct stream_position acknowledged; /* loss_branch of the last acknowledged loss */
	struct loss_record earlier;        /* the largest unacknowledged loss before `record` */
	struct loss_record record;
	enum loss_cause cause;
	int64_t since_ms;                  /* of the alert; 0: there is none */
	int64_t before;                    /* keys; for LOSS_DOUBT, bytes */
	int64_t drop_ms;                   /* they fell then, and slots may have moved; 0: no */
	int64_t full_ms;                   /* of the last INFO before they fell */
	int64_t drop_slots;                /* that it had before */
	bool is_out_of_sight;              /* since at_ms, the master has run where redoubt could not poll it */
	bool old_master_hung;              /* its process was stalled, not cut off, while it was replaced */
	bool dumps_only;                   /* it had an RDB file, and no append-only file */
	bool dump_unread;                  /* the restart that lost them switched the append-only file on */
	int64_t dump_saved_s;              /* rdb_last_save_time right after that restart */
};

#define ACK_FAULTS_MAX 16
/* A struct fault (analysis/alert/fault.h) that an operator has acknowledged. */
struct acked_fault {
	char name[40];
	uint32_t node_id;
};

/* How many replicas a group should have: analysis/replication/redundancy.h. */
struct redundancy {
	bool is_known, is_configured, has_no_slots;
	int64_t wanted;
	int64_t known_ms;      /* members that joined later are additions or replacements */
	int64_t accepted_ms;   /* when an operator last accepted a reduction; 0: never */
	int64_t seen, seen_ms; /* the current count, and since when it is unchanged */
};

/* Lasting problems that have the events +problem and -problem: problem_log.c. */
#define PROBLEM_LOG_MAX 16
struct logged_problem {
	char name[32];            /* of its row */
	char summary[WITH_ADDRESSES(2, 160)]; /* for -problem; "" in older recordings */
	uint32_t node_id;         /* 0: it is about no single one */
	bool is_told, has_subject; /* has_subject: the summary names the server */
	int64_t first_ms, last_ms; /* when it was found */
};
struct problem_log {
	struct logged_problem *items; /* owned */
	size_t count;
};

/* A setting that prevented a failover, and is unchanged: analysis/failover/past_obstacle.h. */
struct past_obstacle {
	uint32_t barred_id; /* a replica that was not allowed to be promoted; 0: none */
	int64_t quorum;     /* that a majority of the Sentinels did not reach; 0: none */
};

struct group {
	uint32_t id;
	uint32_t deployment_id;
	struct group *next_in_bucket; /* of the model's index */
	uint64_t member_change;   /* the model's count of changes at the last observation of a member */
	char name[NAME_BYTES];    /* Sentinel's name of the master; else the master's address */
	uint32_t master_id;       /* node; 0 unknown */
	unsigned first_slot;      /* of its master, for the order of shards; SLOT_COUNT: none */
	unsigned letter;          /* a shard's on the map of slots, from 1: kept while slots move; 0: none yet */
	uint32_t *member_ids;     /* nodes, master first, then by address; owned */
	size_t member_count, member_cap;
	/* Sentinel deployments only */
	struct sentinel_view *views; /* one per Sentinel; owned */
	size_t view_count, view_cap;
	struct member_view *replicas; /* by node id; owned */
	size_t replica_count, replica_cap;
	struct member_view *peers;    /* Sentinels as listed, by node id; owned */
	size_t peer_count, peer_cap;
	struct ckquorum_facts ckquorum;
	uint32_t ckquorum_from;       /* Sentinel node */
	int64_t ckquorum_at_ms;
	struct failover failover;
	struct loss loss;
	struct redundancy redundancy;
	uint32_t led_by;              /* the last master known, also while there is none */
	struct peaks *peaks;          /* of the last day: model/peaks.h; owned, NULL at first */
	struct probe *probe;          /* the probe: model/probe/probe.h; owned, NULL until it is on */
	struct kept_writes *kept;     /* of old masters: model/lost_writes/lost_writes.h; owned, latest last */
	size_t kept_count;
	int64_t disagreement_ms;      /* +disagreement on settings was said then; 0: not, or it is over */
	int64_t epoch_ms;             /* the same on the epoch; each has its own end */
	int64_t split_ms;             /* the same on whom they name as master */
	uint32_t stray_id;            /* node of which +disagreement said that it is a second master */
	int64_t gone_since_ms;        /* no Sentinel lists it any more since */
	char rival_name[MASTER_NAME_BYTES];  /* under which other Sentinels watch its master, by their hello */
	char rival_addr[ENDPOINT_TEXT_BYTES];          /* of one of those */
	int64_t rival_ms;             /* of that hello; 0: none came */
	struct group_writes writes;
	struct comeback comeback;
	struct past_obstacle past_obstacle;
	uint32_t blocked_lookup_id;   /* the member whose name stalls the Sentinels: analysis/sentinel/tilt.h; 0: none */
	int64_t usual_errors_ms;      /* its master last gave ERRs that its clients live with; 0: never */
	struct problem_log problem_log;
	/* The last verdict on it (health.c), for who asks again at the same moment: as long as nothing was applied. */
	void *judged;                 /* a struct verdict up to the end of its text; owned; NULL: none yet */
	size_t judged_bytes;
	uint64_t judged_change;
	int64_t judged_ms;
};

/* Slots on their way from one master to another: told when the first ones went, and when it is over. */
#define MOVE_RANGES_MAX 16
struct slot_move {
	uint32_t from, to;            /* nodes; 0: nobody */
	uint32_t untold;              /* slots */
	struct slot_range ranges[MOVE_RANGES_MAX]; /* of those, in order; not all of very many */
	size_t range_count;
	uint32_t total;               /* told of */
	int64_t since_ms, last_ms;
};

/* An atomic migration of slots: see model/cluster/migrations.h. */
struct slot_migration {
	char name[ID_BYTES];
	uint32_t from, to;            /* nodes; 0: no member that is known */
	struct slot_range ranges[MIGRATION_RANGES_MAX]; /* the first of them */
	size_t range_count;
	uint32_t slots;
	char state[24], message[120]; /* in the server's words */
	int64_t remaining_bytes;      /* behind its snapshot; FACT_UNKNOWN */
	int64_t since_ms, heard_ms;
	int64_t over_ms;              /* 0: it runs */
	/* Keys in its snapshot when that number was first seen to grow, and when it last did. */
	int64_t first_keys, first_keys_ms, last_keys, last_keys_ms;
	int64_t progress_ms;          /* when it last advanced; 0: not since it was first seen */
	int64_t target_bytes;         /* the target's memory at that time */
};

/* Keys and load of each slot, while somebody looks: see analysis/cluster/slot_heat.h. FACT_UNKNOWN: not told. */
enum heat_figure { HEAT_KEYS, HEAT_LOAD, HEAT_CPU, HEAT_TOLD_MS, HEAT_FIGURES };
struct slot_heat {
	int64_t at_ms;                /* of the last answer */
	enum server_error refused;    /* that was one */
	int64_t by_slot[HEAT_FIGURES][SLOT_COUNT];
};

/* The unanswered pings of one cluster node: model/cluster/bus_reports.h. */
#define BUS_REPORTS_MAX 64
struct bus_ping {
	uint32_t node_id;
	uint16_t port;
	bool is_flagged;              /* as fail? or fail */
	int64_t sent_ms;
};
struct bus_report {
	uint32_t by;
	int64_t at_ms;
	int64_t oldest_pong_ms;       /* of all other peers; 0: unknown */
	struct bus_ping *pings;       /* by node id; owned */
	size_t ping_count, ping_cap;
};

/* A handshake that got no reply on the cluster bus: analysis/cluster/bus.h. */
struct bus_wait {
	uint32_t node_id;             /* the node that waits; 0: none does */
	struct endpoint peer;         /* with its port for clients */
	uint16_t bus_port;
	bool is_handshake;
	int64_t first_ms, last_ms;    /* when CLUSTER NODES showed it */
};

struct slot_shares;

struct cluster_votes {
	size_t voting;   /* masters with slots */
	size_t up;       /* of those, the ones that can exchange messages with the replica */
	size_t disputed; /* running ones that a peer flags or does not know */
	size_t needed;   /* a majority */
};

struct cluster {
	uint16_t owner[SLOT_COUNT];   /* index into owners, 0xffff uncovered */
	uint32_t *owners;             /* node ids; owned */
	size_t owner_count, owner_cap;
	size_t assigned;              /* slots with an owner */
	struct slot_shares *shares;   /* what each of them has: slot_map.c; owned; NULL: nobody asked since the last change */
	uint32_t *spares;             /* a cache of analysis/host/spare_replicas.c; owned */
	size_t spare_count, spare_cap;
	uint64_t spares_change;
	struct cluster_votes votes;   /* a cache of analysis/failover/cluster_votes.c */
	uint64_t votes_change;
	int64_t nodes_at_ms;          /* last CLUSTER NODES applied */
	bool mapped;                  /* the slot map was filled once */
	int64_t given_ms;             /* a move was told by another than the new owner */
	struct slot_move *moves;      /* of the last minutes; owned */
	size_t move_count;
	int64_t resharded;            /* slots moved since `moves` was last empty, except by failovers */
	struct slot_migration *migrations; /* atomic ones that run, or ended lately; owned */
	size_t migration_count;
	struct slot_heat *heat;       /* owned; NULL: nobody asked lately */
	bool down;                    /* for clients: see model/cluster/cluster_state.h */
	int64_t down_since_ms;
	int64_t outage_ms;            /* cluster_down_since at the last tick; 0: it is not down */
	int64_t uncreated_ms;         /* when it last had no slots, keys or peers; 0: never */
	bool state_due;               /* whether it is down must be judged anew, at the next tick */
	/* What the last whole CLUSTER NODES came to, for answers that are like it: nodes_digest.h */
	uint64_t said;                /* digest; 0: the next one is read whole */
	int64_t said_ms;
	uint32_t said_by;             /* node */
	size_t said_members;
	int64_t epoch;                /* the highest that a node has told; 0: none yet */
	char dead_id[ID_BYTES];       /* a member that failed and has no address, or one that another has now */
	int64_t dead_id_ms;           /* a node listed it last */
	bool hides_members;           /* the last whole CLUSTER NODES had a secret for the address of an unknown node */
	uint32_t dead_id_master;      /* node whose replica it was, if another server has its address now; else 0 */
	char lost_owner[ID_BYTES];    /* a master with slots whose address another server has, and that nobody calls failed */
	int64_t lost_owner_slots;     /* by the last whole CLUSTER NODES; 0: there is no such master */
	int64_t owner_failed_ms;      /* when such a master was first listed as failed */
	struct bus_wait bus_wait;
	struct bus_report *reports;   /* owned */
	size_t report_count;
	int64_t reports_wanted_ms;
};

/* A loss of contact with all servers of a deployment: model/contact.h. */
struct contact {
	bool is_lost;
	bool is_logged;               /* +no-contact was logged */
	int64_t since_ms;             /* the last reply before it */
	int64_t heard_ms;             /* the same, or later if the servers fell silent again during the reconnection */
	int64_t back_ms;              /* the first sign of life after that; 0: none yet */
};

/* A period that redoubt did not watch: model/contact.h. */
#define GAPS_MAX 8
struct gap {
	int64_t from_ms, to_ms;
	bool is_unexamined; /* its failovers are not inferred yet */
};

/* A member that left, whose name stays reserved: model/short_names.h. */
struct former_member {
	struct endpoint addr;
	bool is_sentinel;
	int64_t joined_ms;
	char host_name[ENDPOINT_HOST_BYTES]; /* "": none */
};

/* A cause for which +cause was logged: analysis/reach/cause_log.c. */
#define LOGGED_CAUSES_MAX 32
struct logged_cause {
	uint8_t kind;                 /* enum root_kind */
	uint32_t size;                /* its hosts or servers */
	int64_t first_ms, last_ms;
	char text[SENTENCE_BYTES];
};

struct deployment {
	uint32_t id;
	enum deployment_kind kind;
	char name[NAME_BYTES];
	uint32_t profile;             /* settings that reach its members; see struct target_facts */
	bool named;                   /* by its section: the name stays */
	uint32_t named_after_id;      /* the older deployment whose name it took in a merge; 0: none */
	bool name_settled;            /* a plain set or cluster was seen whole: so does its name */
	bool gone;                    /* merged into another */
	struct recovery_plan *plan;   /* a cache: analysis/plan/plan.h; owned */
	struct root_causes *causes;   /* a cache: analysis/reach/cause.h; owned */
	struct logged_cause *logged_causes; /* owned */
	size_t logged_cause_count;
	int64_t cause_ended_ms;       /* the last of them that is over; 0: none */
	bool regroup;                 /* groups must be worked out anew */
	bool has_plain_names;         /* a cache: all members have sent INFO, and none has an alias (model/alias.h) */
	bool judge;                   /* so must who agrees with whom, at the next tick */
	int64_t listed_ms;            /* last time a member listed the others */
	int64_t complete_ms;          /* first time that happened; 0: not yet */
	int64_t settling_ms;          /* since when replies after a change are awaited: model/change.h; 0: none is */
	struct contact contact;
	struct gap gaps[GAPS_MAX];    /* newest first */
	size_t gap_count;
	bool has_pacemaker;           /* its placeholder was seen: model/failover/manager.h */
	struct endpoint virtual_ip;   /* model/endpoint/virtual_ip.h; unset: no target seems to be one */
	bool past_told;               /* what happened before is in the log */
	struct problem_log problem_log; /* of the whole, and of nodes without a master */
	struct group **groups;        /* owned, by name */
	size_t group_count, group_cap;
	uint32_t *member_ids;         /* all its nodes, by id; owned */
	size_t member_count, member_cap;
	struct former_member *former; /* owned */
	size_t former_count;
	int64_t sentinels_wanted;     /* analysis/replication/redundancy.h; 0: no Sentinel has left */
	struct name_table *names;     /* the cache of model/short_names.c; owned, or NULL */
	bool full;                    /* more were listed than are watched: MEMBERS_MAX */
	struct cluster *cluster;      /* owned; cluster only */
	struct roll_goal *roll;       /* of a rolling restart: model/restart/roll_goal.h; owned, NULL: none */
	struct peaks *peaks;          /* of all masters: model/peaks.h; owned, NULL at first */
	struct earlier_peaks *earlier_peaks; /* model/history/import_peaks.h; owned */
	size_t earlier_peak_count, earlier_peak_cap;
	struct outage_checkpoint *outage_checkpoint; /* a cache of analysis/health/outages.c; owned */
	uint32_t seed_ids[2];         /* model_seed's; looked for once after each change */
	uint64_t seeds_change;
	bool found_answers;           /* a member that nobody named answers; found with the seeds */
};

/* The setting failover-manager: model/failover/manager.h. */
#define MANAGER_NAME_BYTES 33
struct named_manager {
	uint32_t profile;
	char name[MANAGER_NAME_BYTES];
};

/* An operator knows of a trouble: analysis/alert/ack.h. */
struct ack {
	uint32_t deployment_id, group_id, node_id; /* whose trouble it is: struct alert_subject */
	char kind[24];                /* alert_kind_name */
	struct acked_fault faults[ACK_FAULTS_MAX];
	size_t fault_count;           /* 0: it covers all faults of that kind */
	enum health health;
	int64_t noted_wall_ms, until_ms, until_wall_ms;
	int64_t seen_ms;              /* it was there then */
	char by[160];                 /* as in the log of actions */
};

/* More nodes than this come from a broken or hostile server, not from a deployment. */
#define MEMBERS_MAX 20000

struct model; /* opaque: reached through the functions below */

struct model *model_new(size_t event_capacity);
void model_free(struct model *m);
/* Both return TOPIC_ bits. model_tick ages things: members that nobody lists, debounced flags. */
unsigned model_apply(struct model *m, const struct observation *obs);
unsigned model_tick(struct model *m, int64_t now_ms, int64_t wall_ms);
/* How long a member may go unlisted before it counts as gone follows from the poll interval. */
void model_set_interval(struct model *m, int64_t interval_ms);
/* Who said nothing for longer owes us a reply. 0: no interval was set. */
int64_t model_late_after(const struct model *m);
/* Thresholds of the operator's; ALERTS_DEFAULT until then. */
void model_set_alerts(struct model *m, const struct alerts *alerts);
const struct alerts *model_alerts(const struct model *m);
void model_add_zone(struct model *m, const struct zone *zone);
const struct zone *model_zones(const struct model *m, size_t *count); /* of all deployments */

/* Reading. Pointers are borrowed until the next model_apply or model_tick. */
const struct node *model_node(const struct model *m, uint32_t id);  /* follows merges; NULL if none or gone */
uint32_t model_node_resolve(const struct model *m, uint32_t id);    /* follows merges; 0 if gone */
const struct deployment *model_deployment(const struct model *m, uint32_t id);
const struct group *model_group(const struct model *m, uint32_t id);
/* Finds a master by the name that its Sentinels use. NULL for any other kind of deployment. */
const struct group *model_monitored_group(const struct model *m, uint32_t deployment_id, const char *name);
/* Grows with each observation of a member of g, and with any change of the model other than of numbers. Never 0. */
uint64_t group_revision(const struct model *m, const struct group *g);
/* The other group that has g's master: Sentinels were told to watch one address under two names. NULL:
 * none, as it is of the group that has the members. */
const struct group *group_namesake(const struct model *m, const struct group *g);
const struct event_log *model_events(const struct model *m);
/* Iteration: *cursor starts at 0; NULL at the end. Gone ones are left out. */
const struct node *model_next_node(const struct model *m, size_t *cursor);
const struct deployment *model_next_deployment(const struct model *m, size_t *cursor);
/* Nodes of one deployment, linear in that deployment. */
const struct node *model_next_member(const struct model *m, uint32_t deployment_id, size_t *cursor);
/* These skip members that are gone, and Sentinels that do not answer. g may be NULL. */
const struct node *group_next_member(const struct model *m, const struct group *g, size_t *cursor);
const struct sentinel_view *group_next_answering(const struct model *m, const struct group *g, size_t *cursor);
#define FOR_EACH_MEMBER(n, m, g)         FOR_EACH_OF(node, n, group_next_member, m, g)
#define FOR_EACH_ANSWERING_VIEW(v, m, g) FOR_EACH_OF(sentinel_view, v, group_next_answering, m, g)
#define FOR_EACH_NODE(n, m, deployment_id) FOR_EACH_OF(node, n, model_next_member, m, deployment_id)
#define FOR_EACH_MODEL_NODE(n, m)        FOR_EACH_OF(node, n, model_next_node, m)
#define FOR_EACH_DEPLOYMENT(d, m)        FOR_EACH_OF(deployment, d, model_next_deployment, m)
/* The outer loop only declares the cursor, so break and continue work as usual. */
#define FOR_EACH_OF(type, x, next, ...)                                                            \
	for (size_t x##_cursor = 0; x##_cursor != SIZE_MAX; x##_cursor = SIZE_MAX)                 \
		for (const struct type *x; (x = next(__VA_ARGS__, &x##_cursor)) != NULL;)
/* A target that answers, by which the others were found, on another host than the one given; NULL: none. */
const struct node *model_seed(const struct model *m, uint32_t deployment_id, const char *host);
/* Only targets answer, and none of those that they name: a forwarded port, a jump host. */
bool model_is_seen_from_outside(const struct model *m, uint32_t deployment_id);
/* In the address space of that deployment: two networks may announce the same addresses. */
const struct node *model_find_node(const struct model *m, uint32_t deployment_id,
				   const struct endpoint *addr);
/* Whoever compares addresses to tell nodes apart asks these two: a server may be listed by a name here and
 * by its address there. Both addresses lead to one node of that deployment; two unknown ones are one by
 * their text alone. */
bool model_same_node(const struct model *m, uint32_t deployment_id, const struct endpoint *a,
		     const struct endpoint *b);
/* The address by which the node there is shown; of an unknown one the same again. */
const struct endpoint *model_known_as(const struct model *m, uint32_t deployment_id, const struct endpoint *addr);
/* Returns where redoubt reaches n, before --map is applied. */
const struct endpoint *node_dial(const struct node *n);
/* The address leads to that node. */
bool node_is_at(const struct model *m, const struct node *n, const struct endpoint *addr);
size_t model_node_count(const struct model *m);
/* That an operator's command was refused for want of that permission ("+sentinel|failover"); NULL: not
 * since it last worked. */
const struct refusal *node_action_refusal(const struct node *n, const char *permission);
/* Since when we have lost it; 0: we have not, or never had it. */
int64_t node_lost_since(const struct node *n);
/* When its process started, by its uptime; 0: unknown. */
int64_t node_started_ms(const struct node *n);
bool status_failed(const char *status); /* for INFO fields such as rdb_last_bgsave_status */
/* True if its process may have started at or after that time. The uptime can be a second too long. */
bool node_may_have_started_since(const struct node *n, int64_t since_ms);
/* What it does not let us ask; NULL: it does, or was not asked. */
const struct refusal *node_refusal(const struct node *n, enum question q);
/* It is master by its latest word, and can be asked: INFO, or ROLE where a promotion asked that since. */
bool node_says_master(const struct node *n);
/* The same of a replica. */
bool node_says_replica(const struct node *n);
/* True if its deployment takes n for the master of g. Both may be NULL. */
bool node_is_master_of(const struct model *m, const struct node *n, const struct group *g);
/* True if a cluster's node claims slots. n may be NULL. */
bool node_has_slots(const struct node *n);
size_t node_slot_count(const struct node *n);
bool node_has_open_slot(const struct node *n, unsigned slot);
bool member_has_slot(const struct cluster_member *cm, unsigned slot);
/* A cluster's master without slots: a failover or a migration took them, or it never had any. */
bool node_is_former_master(const struct node *n);
/* The server is of that version or a later one, by its own word. Valkey began at 7.2. */
bool node_version_from(const struct node *n, int64_t major, int64_t minor);
/* Of the latest observation or tick: monotonic. */
int64_t model_now_ms(const struct model *m);
/* The wall clock at that moment, by that of the latest one. */
int64_t model_wall_ms(const struct model *m, int64_t at_ms);
size_t model_deployment_count(const struct model *m);
/* The moment at which something began, unless that was before the first poll or in a gap: then 0, not known. */
int64_t deployment_saw_since(const struct deployment *d, int64_t since_ms);
/* The same of what one node says: 0 when it said so already when the connection came up. */
int64_t node_said_since(const struct node *n, int64_t since_ms);
/* Sentinels of a deployment that watch the group and answer us now / are known. */
size_t group_sentinels_known(const struct model *m, const struct group *g);
size_t group_sentinels_reachable(const struct model *m, const struct group *g);
/* One that answers can ask as many as its quorum wants, itself included. */
bool group_may_reach_quorum(const struct model *m, const struct group *g);
/* The Sentinels are too few for their quorum, and more listen at that node, their master, than are known:
 * the others may have the id of one that is known. Their hellos lead to them. */
bool sentinels_sought(const struct model *m, const struct node *n);
/* True for a master under Sentinels. */
bool node_is_watched_master(const struct model *m, const struct node *n);
/* True if more clients listen to the hellos at such a master than its Sentinels. own: how many of those are ours. */
bool sentinels_may_have_rivals(const struct model *m, const struct node *n, int64_t own);
/* The believed word of the Sentinels on the master: the view with the highest config epoch, the
 * freshest of those; NULL outside Sentinel deployments. */
const struct sentinel_view *group_best_view(const struct group *g);
/* The node that a Sentinel's view names as master, also one without an address; NULL: none is known. */
const struct node *group_named(const struct model *m, const struct group *g, const struct sentinel_view *v);
/* What that Sentinel says of the group; NULL: nothing. */
const struct sentinel_view *group_view_of(const struct model *m, const struct group *g,
					  uint32_t sentinel_id);
/* True if the master answers that Sentinel's PING with errors. sentinel_ping_period is 1 s, and they come as often. */
#define SENTINEL_REPLIES_MS 3000
bool group_view_is_refused(const struct sentinel_view *v);
/* The Sentinel answers now: its view is no last word. */
bool group_view_answers(const struct model *m, const struct sentinel_view *v);
/* Of those that answer now the best informed one; NULL: none does. */
/* The server's words up to their first full stop: "NOQUORUM 1 usable Sentinels". */
#define CKQUORUM_WORDS_BYTES 100
const char *ckquorum_words(const struct ckquorum_facts *f, char out[CKQUORUM_WORDS_BYTES]);
const struct sentinel_view *group_best_answering(const struct model *m, const struct group *g);
/* True if no Sentinel answers, but some run and reject redoubt: the stored views may be outdated. */
bool group_sentinels_reject_us(const struct model *m, const struct group *g);
/* The latest CKQUORUM that agrees with most answering Sentinels; in a tie, a failure. NULL: none was asked. */
const struct sentinel_view *group_ckquorum_view(const struct model *m, const struct group *g);
/* True if the last CKQUORUM of v failed, but other reports show enough Sentinels now. */
bool group_noquorum_may_be_over(const struct model *m, const struct sentinel_view *v);
/* The Sentinels' name of the master cannot be sent back to them. */
bool group_name_was_cleaned(const struct group *g);
const struct member_view *group_replica_view(const struct group *g, uint32_t node_id);
/* The latest word on it of the Sentinels that answer now; NULL: none of them lists it. */
const struct member_view *group_replica_answering(const struct model *m, const struct group *g,
						  uint32_t node_id);

const char *deployment_kind_name(enum deployment_kind k); /* sentinel cluster replication unknown */
/* Returns the address in an unnamed cluster's name, and any other name whole. Key frames store only the name. */
const char *deployment_name_without_kind(const char *name);

/* True for a former master that never followed the one that took over (*master): it takes writes of its own, or will when
 * it is back. Only of plain sets: elsewhere somebody demotes it. In lineage.c. */
bool left_behind_by(const struct model *m, const struct node *n, const struct node **master);
/* True if n last reported the master role, or did so in the previous session and has not replied since. */
bool node_was_master(const struct node *n);

#endif
