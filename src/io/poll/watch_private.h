/* What the files of a watch share: its entries and groups, and who asks and who answers. */
#ifndef POLL_WATCH_PRIVATE_H
#define POLL_WATCH_PRIVATE_H

#include <uthash.h>

#include "io/net/link.h"
#include "io/poll/schedule.h"
#include "io/poll/watch.h"

#define DENIED_RETRY_MS 600000 /* each denial adds to the server's ACL LOG */

#define NODES_FROM_ALL_MAX 100 /* in clusters up to this size all are asked for CLUSTER NODES */

/* Of CLUSTER NODES, kept instead of the text, which is 100 kB in a large cluster. */
struct nodes_digest {
	uint64_t all; /* what nodes say alike: neither who is asked nor time stamps nor the order; never 0 */
	uint64_t own; /* who is asked */
};

#define QUESTION_BIT(q) (UINT64_C(1) << (q))
#define QUESTION_BITS   ASK_RELATION /* from this one on, they are local facts */
_Static_assert(QUESTION_BITS <= 64, "an entry has a bit for each question that is sent");

struct request_budget { /* watch_budget.c */
	double spare;      /* requests, as of at_ms and the link's request number `count` */
	int64_t at_ms;
	uint64_t count;
	int64_t served_ms; /* INFO last showed new writes, or no blocked client */
	int64_t paused_ms; /* writes were last known to be paused; 0: never */
	bool had_blocked, may_be_paused;
};

struct entry { /* a node that is watched */
	UT_hash_handle hh;
	uint32_t id;
	size_t index;            /* in watch->entries */
	struct watch *watch;
	struct link *link;
	struct link *events;     /* subscribed: Sentinels, and data nodes for their Sentinels' hello */
	int64_t hello_since_ms;  /* when it began to wait for hellos; 0 if it does not wait */
	unsigned ways_failed;    /* of a target whose kind is open, where the kinds are reached differently */
	bool other_way;          /* the second of the two ways is tried now */
	enum link_state state;   /* of link */
	enum server_mode mode;   /* by its INFO */
	unsigned slice;          /* in which slice of this round it is polled */
	struct entry *next_in_slice;
	bool had_round;          /* its last poll was that of a round, which replaces a fast one */
	bool poll_deferred;      /* a replica whose poll waits for replica_timer */
	unsigned generation;     /* of the last reconcile that met it */
	uint64_t asked, done;    /* bits by question, since the link came up */
	uint16_t action_errors;  /* for the next observation */
	bool accepts_sections, was_brief; /* watch_large.c */
	int64_t full_until_ms;   /* no brief INFO before this time */
	struct request_budget budget;
	bool have_cluster_info;
	struct cluster_info_facts cluster_info;
	char addrs[160];         /* what its host name stood for last */
	struct nodes_digest nodes; /* of the last CLUSTER NODES applied */
	int64_t nodes_applied_ms;
	int64_t polled_change_ms; /* the last change for which it was polled: watch_change.c */
	uint64_t masters;        /* what a Sentinel's INFO said of its masters: hash */
	int64_t masters_news_ms; /* that, SENTINEL MASTERS or a message said something new */
	int64_t migrations_mark;  /* migrations_change_counter, when it was asked for atomic migrations */
	int64_t migrations_ms;    /* not before that again */
	int64_t rewrites_ms, rewrites_errors; /* when it was asked about CONFIG REWRITE, and its count of ERR then */
	struct link *handshake;   /* for a new look at its certificate; mostly NULL */
	int64_t handshake_ms;     /* of the last one */
	unsigned stats_from;      /* the slot from which on it is asked for their figures next */
	int64_t stats_ms;         /* not before that for those from the first on */
	int64_t slot_keys_ms;     /* when it was asked for an open slot's keys; not before that again */
	int64_t config_ms[CONFIG_COUNT]; /* when each setting was asked for, since the link came up */
	struct dump_check *dump_check; /* watch_rdb_file.c; NULL: none */
	int64_t config_refused_ms; /* 0: it was not */
	int64_t settings_ms;     /* watch_settings.c asks not before that */
	bool settings_round;     /* its questions are on their way */
	struct link *greeting;   /* a second link that watch_connect_probe.c makes for a moment; owned */
	int64_t greeting_ms;     /* the next one is not made before this time */
	bool was_missed;         /* by its peers in the last round, while it refused our login */
	struct link *knock;      /* a second link that watch_connect_probe.c makes for a moment; owned */
	bool knocks_announced;   /* that link goes to the address that the node announces */
	int64_t sentinel_user_ms; /* the next CLIENT LIST for the Sentinels' user is due then */
	int64_t knock_ms;        /* the next one is not made before this time */
	tls_session *knock_session; /* the TLS session of the last test connection; owned, or NULL */
	bool knock_cannot_resume; /* test connections use full handshakes until the command link reconnects */
	int64_t command_info_ms; /* after a refusal of COMMAND INFO: when it may be sent again */
	int64_t users_ms;        /* watch_settings.c asked last; after a refusal a later time; 0: never */
	int64_t compared_round;  /* watch_settings.c; 0: none yet on this connection */
	bool was_compared;       /* on any connection */
	bool acl_list_refused, relay_refused;
	int64_t logins_ms;       /* watch_settings.c sent ACL LIST last */
	int64_t switchover_until_ms; /* a switchover needs its logins until then; 0: none has read them */
	bool logins_differ;      /* in its group, at the last reply */
	bool has_new_logins;     /* watch_confirm_logins has yet to compare them */
	bool has_asked_commands; /* on this connection */
	int64_t sentinel_errors; /* a Sentinel's count of errors at its last ACL LOG */
	int64_t culprits_ms, acl_log_ms, rivals_ms; /* watch_culprits.c asks not before these */
	int64_t connections;     /* total_connections_received when commandstats were asked for last */
	bool listened;           /* to the hellos itself, when it last counted who does */
	uint32_t starter_of;     /* the failover for which its clients were asked for last */
	bool has_name;           /* its link has a client name */
	bool is_named;           /* its link, after the operator */
	enum { LOOK_NONE, LOOK_WAITS, LOOK_DONE } second_look; /* INFO once more, for --once */
	int64_t second_look_ms;  /* not before that */
	bool has_checked_virtual_ip;
	enum { ADDRESS_OPEN, ADDRESS_WAITS, ADDRESS_TOLD } address; /* its own, of a target that nobody lists */
	uint16_t own_port;
	struct endpoint announced; /* the name that watch_address.c looked up last */
	struct resolver_query *announced_query;
	int64_t announced_ms;
};

#define FIRST_SENTINELS_MAX 5 /* sets up to this size are asked whole the first time */
#define FIRST_MASTERS_MAX   8 /* where they watch no more masters than that */

/* What one Sentinel was asked about a master the first time. */
struct first_words {
	uint32_t sentinel_id;    /* 0: whichever, in a large set */
	uint64_t asked, done;    /* bits by question */
};

struct group_entry {
	UT_hash_handle hh;
	uint32_t id;
	unsigned generation;
	struct first_words first[FIRST_SENTINELS_MAX + 1];
	size_t first_count;
	uint64_t hurried;        /* bits by question: extra ones without an answer yet */
	unsigned hurries;        /* counts them, for whose turn it is */
	int64_t trouble_ms;      /* when something was wrong last; 0 never */
};

struct pending_action {
	struct pending_action *next;
	uint32_t token, tag;
	uint32_t node_id;
	watch_action_done *done;
	void *owner;
};

struct watch {
	struct watch_config config;
	struct resolver *resolver;
	struct parser *parser;
	struct entry *by_id;
	struct entry **entries;  /* owned; in no order */
	size_t entry_count, entry_cap;
	struct group_entry *groups;
	struct retired_link *retired;
	struct pending_action *actions;
	struct pending_client_list *censuses;
	int64_t masters_news_ms; /* of any Sentinel */
	int64_t acted_ms;        /* a command of an action was sent last */
	int64_t cluster_changed_ms; /* any node's CLUSTER INFO changed last */
	uint32_t last_token;
	ev_prepare follow;
	ev_timer look_timer, slice_timer, replica_timer, hurry_timer, promotion_timer, scan_timer;
	unsigned round, slice, slices;
	struct entry **slice_entries; /* a list for each slice; owned */
	size_t slice_cap;
	unsigned deferred_slice;      /* its replicas wait for replica_timer */
	bool slices_dirty;            /* nodes or groups have changed since the lists were made */
	int64_t sliced_ms;            /* when the last slice ran */
	int64_t lag_ms, last_lag_ms;  /* by how much the slices of this round and of the last one were late, in sum */
	int64_t lag_since_ms;         /* when lag_ms began to count */
	unsigned lag_slices;          /* how many slices it covers */
	unsigned nodes_on_change; /* CLUSTER NODES asked in this round because of a change */
	unsigned lists_on_change; /* the same in watch_change.c */
	unsigned generation;
	bool nodes_dirty;        /* the links do not follow the model yet */
	bool has_new_logins;     /* some entry has */
	bool kinds_open;         /* of some targets it is not known whether they are Sentinels: groups may tell */
	bool groups_dirty;       /* something got better or worse */
	bool groups_now;         /* groups may have come: not to be put off */
	bool details_waiting;    /* a link was full */
	int64_t scanned_ms;
	size_t sentinel_groups;  /* masters that Sentinels watch, at the last scan */
	struct watch_roles roles_of[WATCH_ROLES_MAX];
	size_t roles_count;
	bool lists_due;          /* every other time */
	uint32_t hurry_first;    /* the group whose turn it is to be first */
	double hurry_tokens;
	int64_t hurry_tokens_ms;
	int64_t named_ms;        /* when a link was named last; 0: none is */
	uint32_t stats_of;       /* a deployment whose slots' figures are looked at */
	int64_t stats_until_ms;  /* so long */
	uint32_t clients_of;     /* a node whose clients are looked at */
	int64_t clients_until_ms; /* so long */
	uint32_t load_of;        /* a master whose load is looked at */
	int64_t load_until_ms;
	uint32_t settings_of;    /* a deployment whose settings are compared; 0: all */
	int64_t settings_until_ms;
	struct buf picked;       /* the few lines of a long answer that are read */
	struct password_numbers *password_numbers; /* owned; NULL until the first ACL LIST */
};

/* watch.c: entries */

/* To the sink; notes what has to follow from the topics that changed. */
unsigned watch_give(struct watch *w, const struct observation *obs);
struct entry *watch_find_entry(const struct watch *w, uint32_t node_id);
/* The entry whose command link can be asked, or NULL. */
struct entry *watch_find_up(const struct watch *w, uint32_t node_id);
enum server_mode watch_entry_mode(const struct entry *e);
bool watch_kind_is_open(const struct watch *w, const struct node *n);
void watch_try_other_way(struct entry *e, enum server_error error);
/* A data node of a set that no Sentinel is known to watch, or too few for their quorum. */
bool watch_is_plain(const struct entry *e);

/* watch_groups.c */

void watch_init_groups(struct watch *w);
struct group_entry *watch_find_group(const struct watch *w, uint32_t group_id);
void watch_forget_groups(struct watch *w);

void watch_init_hurry(struct watch *w);
bool watch_take_hurry_token(struct watch *w, enum question q);
void watch_follow_promotion(struct watch *w); /* a replica was selected */

/* watch_retired.c */
void watch_follow_retired(struct watch *w);
void watch_forget_retired(struct watch *w);
void watch_forget_unanswered(struct watch *w);
void watch_note_group_answer(struct entry *e, enum question q, uint32_t group_id, enum answer answer);
/* Whom it takes to know the group have answered once what is asked about it. */
bool watch_group_is_known(const struct watch *w, const struct group *g);
/* One of the Sentinels that watch it and can be asked, another one each turn; or NULL. */
struct entry *watch_sentinel_in_turn(const struct watch *w, const struct group *g, unsigned turn);
bool watch_hurries(const struct group_entry *ge, int64_t now_ms); /* in trouble, or lately so */
void watch_scan_groups(struct watch *w);
void watch_scan_groups_if_due(struct watch *w);

/* watch_poll.c: the schedule */

/* CLUSTER NODES is asked of all nodes at once where that is worth it, not of some a round. */
bool watch_asks_all(const struct watch *w, int64_t nodes);

void watch_init_rounds(struct watch *w);
void watch_start_rounds(struct watch *w); /* anew, after the interval changed */
void watch_leave_slice(struct entry *e);  /* before it is freed */
void watch_poll_all_now(struct watch *w);
bool watch_ask(struct entry *e, enum question q, const struct group *g);
bool watch_ask_once(struct entry *e, enum question q);
void watch_poll_entry(struct entry *e, bool hurry);
/* In a hurry, ge is the group's entry; else NULL. */
void watch_poll_group(struct watch *w, const struct group *g, struct group_entry *ge);
/* What a node is asked besides INFO as soon as its kind is known. */
void watch_ask_follow_ups(struct entry *e);
/* A snapshot has no rounds, so it requests CLUSTER SHARDS when a running node proves unreachable. */
void watch_ask_peer_about(struct entry *lost);
void watch_ask_in_doubt(struct entry *e); /* after each INFO */
void watch_look_twice(struct entry *e);   /* and after what was asked then */
void watch_look_soon(struct watch *w);    /* a member cannot be reached: others may have to tell who they are */

/* watch_change.c */

void watch_poll_changes(struct watch *w, const struct deployment *d);
/* If n has just returned, polls a peer that still reports it down. n may be NULL. */
void watch_poll_reporter(struct watch *w, const struct node *n);

/* watch_large.c */

/* Sends a brief INFO if that is enough. Returns the bits of the questions that it replaces in this round. */
uint64_t watch_poll_briefly(struct entry *e);
/* Marks a brief reply as such. Returns false if it must not be applied: a full INFO follows. */
bool watch_accept_info(struct entry *e, struct observation *obs);
void watch_note_version(struct entry *e); /* after each full INFO */

/* It said something that it had not said before. */
void watch_sentinel_has_news(struct entry *e);
/* After each INFO of a Sentinel. */
void watch_note_masters(struct entry *e, const struct reply *info);
/* False: what it said last still holds, by its INFO. */
bool watch_masters_are_due(const struct entry *e);
/* In how many rounds lists of replicas and Sentinels are asked for once. */
unsigned watch_lists_every(const struct watch *w);

struct nodes_digest watch_digest_nodes(const char *text, size_t len);
/* True if no line of CLUSTER NODES has waited long for a pong at server_ms, by the server's clock. */
bool watch_pings_are_recent(const char *text, size_t len, int64_t server_ms);
/* True when the model was told the same by this node a moment ago: nothing to parse. Else obs has the digest, and
 * is `again` if other nodes have just said the same. */
bool watch_knows_nodes(struct entry *e, const struct reply *reply, struct observation *obs);
/* Of such a reply the line of who was asked, in *out. */
const struct reply *watch_own_line(const struct reply *reply, struct reply *out);

/* watch_address.c */

void watch_ask_address(struct entry *e); /* after each INFO */
void watch_check_virtual_ip(struct entry *e); /* after each INFO */
bool watch_address_is_due(const struct entry *e); /* for --once */
/* Gives the model an ASK_RESOLVED with that argument, which may be NULL. */
void watch_report_resolved(struct entry *e, const char *arg, const char *text);

struct resolved;
void watch_format_addresses(const struct resolved *addrs, struct buf *out);
void watch_resolve_announced(struct entry *e, const struct node *n);
bool watch_announced_is_due(const struct entry *e); /* for --once */

/* --- watch_settings.c --- */
void watch_ask_settings(struct entry *e, enum question answered);
void watch_note_settings(struct entry *e, const struct observation *obs, bool is_barred); /* after each reply */
bool watch_compared_is_pending(const struct entry *e);

/* Returns ACL LIST without password hashes, in *out; or the reply itself if it is an error. */
const struct reply *watch_strip_acl_rules(struct entry *e, const char *arg, const struct reply *reply, struct reply *out);
/* Call after a reply to ASK_ACL_RULES has been applied. */
void watch_note_logins(struct entry *e, const struct observation *obs);
void watch_confirm_logins(struct watch *w);

void watch_ask_users(struct entry *e);
void watch_note_users(struct entry *e, bool is_barred); /* after each answer */

/* --- watch_connect_probe.c --- */
void watch_knock(struct entry *e); /* after each INFO */

/* Reconnects at once to a server that refused our login, if its peers have just lost it. */
void watch_recheck_rejection(struct entry *e);
void watch_look_for_password(struct entry *e); /* after each INFO */

void watch_note_handshake(struct entry *e, const struct link *l); /* after each report of a link */
void watch_look_at_certificate(struct entry *e);                  /* after each INFO */

/* --- watch_credentials.c --- */

void watch_update_credentials(struct watch *w); /* before links to new nodes are made */

/* watch_slots.c: keys of slots, while that matters */

void watch_count_open_slot(struct entry *e); /* after each INFO, and each list of its slots */
void watch_note_slot_keys(struct entry *e, bool is_barred);
void watch_ask_slot_stats(struct entry *e); /* after each INFO */
void watch_note_slot_stats(struct entry *e, bool is_barred);
void watch_ask_migrations(struct entry *e); /* after each CLUSTER INFO, which follows INFO */
void watch_note_migrations(struct entry *e, bool is_barred);

/* watch_load.c: what a master spends its time on */

/* A master whose answers may queue is asked for INFO as often as in a hurry. */
bool watch_samples(const struct watch *w, const struct group *g);
void watch_take_sample(struct watch *w, const struct group *g);
void watch_ask_load(struct entry *e);   /* after each INFO */
void watch_ask_logs(struct entry *e);   /* after commandstats */
void watch_ask_behind(struct entry *e); /* while an INFO waits for its answer */
void watch_ask_with_look(struct entry *e); /* behind the INFO of --once's second look */
/* Returns a slow log without users' data, in *out; or the reply itself if it is an error. */
const struct reply *watch_strip_log(struct entry *e, const struct reply *reply, struct reply *out);

/* watch_culprits.c */

void watch_ask_culprits(struct entry *e); /* after each INFO */
void watch_note_culprits(struct entry *e, enum question q, bool is_barred);
/* Returns the few lines of that reply that matter, in *out; or the reply itself if it is an error. */
const struct reply *watch_pick_culprits(struct entry *e, enum question q, const struct reply *reply,
					struct reply *out);

void watch_ask_starters(struct watch *w);
/* Of a reply to that the few lines that matter, in *out; or the reply itself. */
const struct reply *watch_pick_starters(struct watch *w, const struct reply *reply, struct reply *out);
/* After that command: a failover. Its link says for a while who sent it, to other redoubts. */
void watch_name_link(struct entry *e, int argc, const char *const *argv);
/* Names a new connection, so that another redoubt does not take it for an application. */
void watch_introduce(struct entry *e);
void watch_drop_names(struct watch *w); /* where the while is over */

/* watch_clients.c */

void watch_ask_applications(struct entry *e); /* after each INFO and commandstats */
void watch_look_for_monitor(struct entry *e); /* after each INFO */
const struct reply *watch_pick_function(const struct reply *reply, struct reply *out);
/* Returns the summary of that reply, in *out; or the reply itself if it is an error. */
const struct reply *watch_pick_applications(struct entry *e, const struct reply *reply, struct reply *out);

/* Call with a reply to CLIENT LIST; e may be NULL. */
void watch_ask_about_commands(struct entry *e, const struct reply *list);
void watch_note_command_info(struct entry *e, bool is_barred);

/* False: that reply is to something else. reply is NULL where there was none. */
bool watch_take_clients(struct watch *w, uint32_t token, const struct reply *reply, enum answer failure);
void watch_abandon_censuses(struct watch *w, uint32_t node_id);
void watch_forget_censuses(struct watch *w); /* calls nothing back */

/* watch_link_age.c */
void watch_ask_link_ages(struct watch *w, uint32_t node_id); /* after each INFO */

/* watch_observe.c: replies */

extern const struct link_callbacks watch_command_callbacks, watch_event_callbacks;
void watch_abandon_actions(struct watch *w, uint32_t node_id);

/* watch_rdb_file.c: returns the answer to CONFIG GET with the value of CONFIG_UNREAD_DUMP in place of the server's folder. */
struct picked_dump {
	struct reply whole, value, *elements[2 * CONFIG_COUNT];
	char text[24];
};
const struct reply *watch_pick_dump(struct entry *e, const struct reply *reply, struct picked_dump *out);
/* True for a short time while the directory is read. */
bool watch_dump_is_pending(const struct entry *e);
void watch_forget_dump(struct entry *e);

/* watch_budget.c */
#define POLL_RESERVE 2 /* spare requests that extra polls leave for the prefetch of lost writes */
void watch_note_pause(struct entry *e, const struct node *n); /* after each INFO */
/* True if q lists the clients of a large server during a pause, a failover or the reconnects. */
bool watch_defers_client_list(const struct entry *e, enum question q);

#endif
