/* Write access to the model: its structure, and the functions that change it. Only the directories that
 * scripts/check-layers lists may include this; all other code reads through model.h. */
#ifndef MODEL_STORE_H
#define MODEL_STORE_H

#include <uthash.h>

#include "model/lost_writes/keep_policy.h"
#include "model/model.h"

/* Finds nodes by any text that names them: "host:port", "run:<id>", "sentinel:<id>",
 * "cluster:<id>". A node has several. */
#define NODE_KEY_BYTES (ENDPOINT_TEXT_BYTES + 24)
struct node_key {
	UT_hash_handle hh;     /* beside the text: thousands are looked up each second */
	uint32_t node_id;
	struct node_key *next; /* of the same node */
	char text[];
};

/* An address that a node took from another one, which goes by it as well: who lost it, in order. */
struct lost_addr {
	char text[NODE_KEY_BYTES];
	uint32_t *ids;
	size_t count, cap;
	UT_hash_handle hh;
};

/* Remembers the node that a key of an address led to, because each poll lists the same addresses again. */
#define ADDRESS_CACHE_SLOTS 16384
struct cached_address {
	uint64_t hash;         /* of scope and address */
	uint32_t node_id;
	uint32_t keys_moved;   /* the model's count at that time */
};

/* Group ids count up, so the remainder is a perfect hash for up to this many groups. */
#define GROUP_BUCKETS 2048

/* The store is below the episodes and calls nothing of them: model_new gives it these, for what happens in the middle
 * of its own work. */
struct event_args;
struct store_listener {
	void (*event)(struct model *m, const struct event_args *args, uint64_t seq);
	void (*master_changed)(struct model *m, struct group *g);
	void (*views_differ)(struct model *m, struct group *g);
	void (*deployments_merged)(struct model *m, uint32_t from_id, uint32_t to_id);
	void (*group_goes)(const struct model *m, struct group *from, struct group *heir); /* heir may be NULL */
	bool (*was_replaced_by)(const struct model *m, const struct node *n, const struct node **master);
};
struct model *store_new(size_t event_capacity, const struct store_listener *listener);
void store_free(struct model *m);

/* Entries of a recording name nodes by id, so a replay must add, merge and remove nodes as the recording release did. */
enum model_rules { RULES_1_4, RULES_1_5, RULES_1_6, RULES_1_7, RULES_1_8, RULES_2_1, RULES_CURRENT = RULES_2_1 };

struct model {
	const struct store_listener *listener;
	struct node **nodes;          /* index: id - 1; NULL: gone */
	size_t node_count, node_cap;
	uint32_t *forwards;           /* index: id - 1; != 0: that id means this one now */
	size_t forward_cap;
	struct node **dead;           /* gone while this observation is applied: freed after it */
	size_t dead_count, dead_cap;
	struct deployment **deployments; /* index: id - 1 */
	size_t deployment_count, deployment_cap;
	uint32_t next_group_id;
	struct group **groups;        /* GROUP_BUCKETS chains; the deployments own the groups */
	struct node_key *keys;        /* uthash */
	uint32_t keys_moved;          /* how often a key left its node */
	struct cached_address *addresses; /* ADDRESS_CACHE_SLOTS; owned */
	struct lost_addr *lost_addrs; /* uthash */
	uint32_t scope;               /* profile of the observation being applied: keys are within one */
	struct event_log *events;
	unsigned changed;             /* TOPIC_ bits collected during one apply */
	uint64_t change;              /* how often something was applied, so may have changed */
	uint64_t state_change;        /* that count when a topic other than TOPIC_VALUES changed last */
	int64_t now_ms, wall_ms;      /* of the observation being applied */
	struct alerts alerts;
	struct zone *zones;           /* owned */
	size_t zone_count, zone_cap;
	struct named_manager *managers; /* owned */
	size_t manager_count, manager_cap;
	uint8_t *rewrite_policies; /* by profile; owned */
	size_t rewrite_policy_count;
	bool has_labels;              /* a node has had a label: model/inventory/node_labels.h */
	struct ack *acks;             /* owned */
	size_t ack_count, ack_cap;
	struct client_endpoint *endpoints; /* model/endpoint/client_endpoint.h; owned */
	size_t endpoint_count;
	int64_t leave_after_ms;
	enum keep_policy keep_policy;
	enum model_rules rules;
	struct retired_target *retired; /* model/retired_targets.h; owned */
	size_t retired_count, retired_cap;
	struct relation *relations;   /* model/plan/relation.h; owned */
	size_t relation_count, relation_cap;
	int64_t late_after_ms;
	int64_t poll_lag_ms;          /* poll_lag.h */
	int64_t swept_ms;             /* last look for members that nobody lists */
	struct imported_copies *imported_copies; /* model/history/import_copies.h; owned, or NULL */
	struct adopted *adopted;      /* of the session before; owned, NULL: none */
	unsigned log_imports;         /* import_logs.h, import_copies.h */
	unsigned history_doubts;      /* history_import_doubt_count */
	struct failover_record *failovers; /* ring; grows to FAILOVERS_MAX before it wraps */
	size_t failover_first, failover_count, failover_cap;
	uint32_t last_failover_id;
	size_t failovers_live;        /* not over, or over a moment ago: looked at with each reply */
	uint32_t heard_id;            /* node whose answer is being applied; 0: redoubt looks for itself */
	bool merged;                  /* two nodes became one: who named both has to be judged anew */
	uint32_t role_changed_id;     /* node whose word on its role changed with this observation */
	int64_t last_as_master_ms;    /* ... and when it last said master, if it did; 0 */
};

void adopted_free(struct adopted *a); /* NULL is legal */

/* --- nodes (node.c) --- */
void node_release(struct node *n); /* frees what it owns; the struct stays */
struct node *node_new(struct model *m, uint32_t deployment_id, const struct endpoint *addr);
void nodes_free_dead(struct model *m); /* gone ones, when nobody holds them any more */
struct node *node_get(const struct model *m, uint32_t id); /* follows merges; NULL if gone */
/* The i-th node of a deployment, by id. */
struct node *member_at(const struct model *m, const struct deployment *d, size_t i);
/* Where an id is, or would be. */
size_t deployment_member_place(const struct deployment *d, uint32_t id);
struct node *node_by_key(const struct model *m, const char *prefix, const char *id);
struct node *node_by_addr(const struct model *m, const struct endpoint *addr);
/* Finds or makes the node at addr in a deployment; a node of another deployment at that address
 * draws the two deployments together. Marks it as claimed now. */
struct node *node_obtain(struct model *m, uint32_t deployment_id, const struct endpoint *addr,
			 bool is_sentinel);
/* The same for an entry of a Sentinel's list that has no address: found again by its name in that group, 0
 * for Sentinels. It is shown, and nobody dials it. */
#define NODE_UNPLACED "its name does not resolve at the Sentinels"
struct node *node_obtain_unplaced(struct model *m, uint32_t deployment_id, uint32_t group_id,
				  const struct sentinel_instance *f);
/* In the index; whoever asks for it puts it into the node's own list. */
struct node_key *node_key_new(struct model *m, const char *text, uint32_t node_id);
void node_add_key(struct model *m, struct node *n, const char *prefix, const char *id);
void node_drop_key(struct model *m, struct node *n, const char *prefix, const char *id);
/* In a model that was loaded: another one has the node's address. */
void node_note_lost_addr(struct model *m, const struct node *n);
void lost_addrs_free(struct model *m);
/* After a merge: lists that have a node twice, and Sentinels that named it by both addresses. */
void deployment_settle_merges(struct model *m, struct deployment *d);
/* Two ids turned out to be one process: keeps the older, returns it. */
struct node *node_merge(struct model *m, struct node *a, struct node *b);
/* What it was goes on elsewhere: all that names the process is taken from the node. */
void node_part(struct model *m, struct node *n);
void node_remove(struct model *m, struct node *n);
void deployment_merge(struct model *m, uint32_t a_id, uint32_t b_id);
/* The same, if the caller chooses which one keeps its groups. That one must not be of a lesser kind. */
void deployment_absorb(struct model *m, struct deployment *keep, struct deployment *drop);
/* --- deployments (deployment.c) --- */
struct deployment *deployment_new(struct model *m);
void deployment_release(struct model *m, struct deployment *d); /* its groups and its cluster */
struct deployment *deployment_get(const struct model *m, uint32_t id);
void deployment_set_kind(struct model *m, struct deployment *d, enum deployment_kind kind);
/* A target at that address, with the settings of like. */
void target_add(struct model *m, const struct deployment *like, const struct endpoint *addr);

/* --- groups (group.c) --- */
struct group *group_get(const struct model *m, uint32_t id); /* or NULL */
void group_index(struct model *m, struct group *g); /* lets group_get find it */
struct group *group_find(struct deployment *d, const char *name);
/* Frees what the view owns. */
void view_release(struct sentinel_view *v);
struct sentinel_view *group_view(const struct group *g, uint32_t sentinel_id); /* or NULL */
struct sentinel_view *group_view_obtain(const struct model *m, struct group *g, const struct node *sentinel);
void group_view_remove(struct model *m, struct group *g, size_t index);
/* Whom the one that they name follows, if that is what says master and is followed; else the one named. */
const struct node *group_real_master(const struct model *m, const struct sentinel_view *best,
				     const struct node *named);
/* Masters and replicas as the Sentinels list them (placement.c). */
void groups_place_listed(struct model *m, struct deployment *d);
/* Works the groups out anew where the named one has said since that it follows another master. */
void groups_look_for_masters(const struct model *m, struct deployment *d);
/* What the Sentinels of a deployment that goes said of their masters (group_views.c). */
void deployment_take_groups(struct model *m, struct deployment *keep, struct deployment *drop);
struct group *group_obtain(struct model *m, struct deployment *d, const char *name);
void group_free(struct model *m, struct group *g);
void group_member_add(struct model *m, struct group *g, struct node *n);
/* Where a node is in a list by node id, or would be. */
size_t member_view_place(const struct member_view *list, size_t count, uint32_t node_id);
/* Returns the node's entry in the list, and inserts an empty one if necessary. */
struct member_view *member_view_obtain(struct member_view **list, size_t *count, size_t *cap, uint32_t node_id);
/* Masters of a plain set that have become a set of their own. */
void deployment_look_for_loners(struct model *m, struct deployment *d);
/* Works out anew who follows whom and which node is in which group. Linear in the deployment. */
void deployment_regroup(struct model *m, struct deployment *d);

/* --- events --- */
struct event_args {
	enum event_kind kind;
	enum severity severity;   /* 0 with use_severity false: the kind's */
	bool use_severity;
	uint32_t deployment_id, node_id, group_id;
	const char *name, *subject, *addr, *detail, *source, *about;
	enum event_what what;
	int64_t n[EVENT_NUMBERS];
	const struct node *by;    /* without a source: who said so; NULL: redoubt itself found it */
};
uint64_t model_event(struct model *m, const struct event_args *args); /* its number */
/* Whose answer is being applied; NULL: nobody's. */
const struct node *model_heard(const struct model *m);
/* An event of redoubt's own about a node. detail may be NULL. */
void model_node_event(struct model *m, enum event_kind kind, const struct node *n,
		      const char *detail);
void model_node_event_what(struct model *m, enum event_kind kind, enum event_what what,
			   const struct node *n, const char *detail);
/* As that node says. NULL: redoubt itself found it. */
uint64_t model_node_event_by(struct model *m, enum event_kind kind, const struct node *n,
			     const char *detail, const struct node *by);
/* So does that one. */
void model_event_second(struct model *m, uint64_t seq, const struct node *by);
/* Its role changed, by its own word: WHAT_PROMOTION, WHAT_RESET, or WHAT_ELSE for a new replica. */
void node_say_role(struct model *m, const struct node *n, enum event_what what);
/* The same with all that an event may have; where, and about whom, is filled in. */
uint64_t model_event_of(struct model *m, const struct node *n, struct event_args args);

/* --- one handler a question --- */
void apply_target(struct model *m, const struct observation *obs);
void apply_link(struct model *m, const struct observation *obs, struct node *n);
void apply_info(struct model *m, const struct observation *obs, struct node *n);
void apply_role(struct model *m, const struct observation *obs, struct node *n);
void apply_myid(struct model *m, const struct observation *obs, struct node *n);
void apply_sentinel_masters(struct model *m, const struct observation *obs, struct node *n);
void apply_sentinel_replicas(struct model *m, const struct observation *obs, struct node *n);
void apply_sentinel_sentinels(struct model *m, const struct observation *obs, struct node *n);
void apply_ckquorum(struct model *m, const struct observation *obs, struct node *n);
void apply_relayed(struct model *m, const struct observation *obs, struct node *by);
void apply_watchers(struct model *m, const struct observation *obs, struct node *n);
void apply_hello(struct model *m, const struct observation *obs, struct node *n);
/* Any answer to CONFIG GET: whether it may be asked. */
void config_answer(struct model *m, const struct observation *obs, struct node *n);
void apply_rewrites(struct model *m, const struct observation *obs, struct node *n);
void apply_certificate(struct model *m, const struct observation *obs, struct node *n);
void node_forget_config(struct node *n); /* another process may have other settings */
void apply_cluster_info(struct model *m, const struct observation *obs, struct node *n);
void apply_cluster_nodes(struct model *m, const struct observation *obs, struct node *n);
void apply_migrations(struct model *m, const struct observation *obs, struct node *n);
void apply_slot_keys(struct model *m, const struct observation *obs, struct node *n);
void apply_slot_stats(struct model *m, const struct observation *obs, struct node *n);
void slot_stats_refused(struct model *m, const struct node *n, enum server_error error);
void apply_message(struct model *m, const struct observation *obs, struct node *n);
void apply_action(struct model *m, const struct observation *obs, struct node *n);
/* Returns false if the observation has no local facts. n may be NULL. */
bool apply_local(struct model *m, const struct observation *obs, struct node *n);
void apply_probe(struct model *m, const struct observation *obs);
void apply_kept(struct model *m, const struct observation *obs);
/* As it was in the session before: no event tells it again. */
struct kept_writes;
void kept_adopt(const struct model *m, uint32_t group_id, const struct kept_writes *k);
/* Hands what is kept of a group's old masters to another group; NULL: to the one that has the new master now. */
void kept_move(const struct model *m, struct group *from, struct group *to);
/* --- what clients are refused (apply_refusals.c) --- */
/* Each answer, before its facts are taken; INFO with what it says now. */
void denials_answer(struct node *n, const struct observation *obs);
void denials_info(struct node *n, const struct info_facts *f, int64_t now_ms);
void apply_clients(struct model *m, const struct observation *obs, struct node *n);
/* After an INFO was taken: evictions, refused clients and clients that suddenly grew (surges.c). */
void surges_note(struct model *m, struct node *n);
/* foreign_master.c. f is newer than n->info. */
void capture_note(struct model *m, struct node *n, const struct info_facts *f);
/* repeat_counts.c. f is newer than n->info; at a restart n->info is the last one of the old process. */
void repeats_note(struct model *m, struct node *n, const struct info_facts *f);
void repeats_note_restart(struct model *m, struct node *n);
/* What an operator's command was refused for, or that it no longer is. Of a refusal obs has the class and
 * the server's own words. */
void node_note_action(struct model *m, struct node *n, const struct observation *obs);
/* Its master lists it, now. */
void sync_listed(struct node *n, bool online, int64_t now_ms);
/* Before the new INFO takes the place of the last one (full_resync.c). */
void sync_note(struct model *m, struct node *n, const struct info_facts *f);
/* --- who is who (identity.c) --- */
/* The node at a line's address, or at the host name that it announces. */
struct node *node_by_line(const struct model *m, const struct cluster_node_line *line);
/* It goes by that name as well from now on. */
void member_take_hostname(struct model *m, struct node *n, const struct cluster_node_line *line);
/* n answers with the id of another member: where both were restarted, that one lives at n's address now, and n at its. */
void members_exchange(struct model *m, struct node *n, struct node *other);
/* Two processes that answer have one id: machines were cloned with their nodes.conf. */
bool members_are_clones(const struct model *m, const struct node *known, const struct node *n);
/* What its host name stands for here. */
void apply_resolved(struct model *m, const struct observation *obs, struct node *n);
/* It does not say who it is: the same server may be listed by its name as well, or by its address. */
void node_join_twin(struct model *m, struct node *n);
/* Applies the ASK_RESOLVED for the name that a target announces. */
void apply_announced_addrs(struct model *m, const struct observation *obs, struct node *n);
/* After a Sentinel's word on a group: its master is there, with an address or without. */
void group_claim_master(struct model *m, const struct group *g);
/* The node that the view names. */
struct node *group_master_by(struct model *m, const struct group *g, const struct sentinel_view *v);
/* Returns the deployment's Sentinel with that id, or NULL. Before 1.7, it could be in any deployment. */
struct node *sentinel_by_id(const struct model *m, uint32_t deployment_id, const char *id);
/* The Sentinel of that run id, under whatever address it is known, else the one at that address. */
struct node *sentinel_obtain(struct model *m, const struct node *lister, const struct sentinel_instance *f);
/* Names the Sentinel of v by its target if it has moved, and its peers cannot learn the new address. */
void sentinel_leave_address(struct model *m, const struct group *g, const struct sentinel_view *v);
/* Merges n with the Sentinel of the same id, unless its SENTINEL MASTERS shows that it may be a copy. */
void sentinel_match_id(struct model *m, struct node *n);
/* Another member, whose server answers at this one's address; NULL: none as far as is known. */
struct node *node_leads_to(const struct model *m, const struct node *n, const char *run_id);
/* --- members reached at a target's address instead of their own (route.c) --- */
/* Of a node that has just told its run id; the node to go on with. */
struct node *way_by_run_id(struct model *m, struct node *n);
/* Of a data node as a Sentinel lists it; the node to go on with. */
struct node *way_listed(struct model *m, struct node *n, const struct sentinel_instance *f);
/* What answers is neither the member that was met there nor the same one after a restart. */
bool way_leads_elsewhere(const struct model *m, const struct node *n, const struct info_facts *f);
/* The member is without a way in, and who answers there a target that is yet to be known. */
void way_lost(struct model *m, struct node *n);
/* A reply, or its lack, says how the node is: called for every answered question. */
void apply_answer(struct model *m, const struct observation *obs, struct node *n);
/* Its deployment's word on whether the node is down; true when that changed. by: who says so, and
 * whose word alone takes it back while he can be asked; 0 for the deployment as a whole. */
bool node_set_said_down(struct model *m, struct node *n, bool down, uint32_t by);
/* Refusals that nothing has confirmed for long, or whose group went. */
void node_expire_refusals(struct model *m, struct node *n);
/* What no server can mean counts as not given: numbers are added and multiplied later. */
static inline void bound_number(int64_t *value)
{
	const int64_t limit = INT64_C(1) << 53;
	if (*value < -limit || *value > limit)
		*value = FACT_UNKNOWN;
}
/* The Sentinels' views of the master, after any of them changed. */
void group_judge_master_down(struct model *m, struct group *g);
/* Who stands alone with what (agreement.c). Linear in the fields, quadratic in the few Sentinels of one
 * master: called when something of it changed. */
void group_judge_agreement(struct model *m, struct group *g);
/* +disagreement when a Sentinel repeats what it stands alone with, -disagreement when none does. */
void group_say_agreement(struct model *m, struct group *g);
/* Switches that should have shown by now. */
void group_expire(struct model *m, struct group *g);
void node_list_replicas_again(struct model *m, struct node *master);
/* What is shown of clusters up to this size does not wait for the next tick. */
#define JUDGED_AT_ONCE 64
/* Whether it is down for clients (cluster_state.c), with its events. Linear in the nodes. */
void cluster_judge_state(struct model *m, struct deployment *d);
/* The same because of what one node said, or that it fell silent: hundreds may do so at once. */
void cluster_state_received(struct model *m, struct deployment *d);
/* Who stands alone with what in CLUSTER INFO (agreement_cluster.c); linear in the nodes. */
void cluster_judge_agreement(struct model *m, struct deployment *d);
void cluster_member_free(struct cluster_member *cm);
void cluster_free(struct cluster *c);
/* It left: told by those who no longer list it. */
void log_node_left(struct model *m, const struct node *n);
void cluster_map_rebuild(struct model *m, struct deployment *d);
/* Letters for shards that have none yet, by their first slot. */
void cluster_letter_shards(struct deployment *d);
/* Slots that moved and were not told yet, once no more follow. */
void cluster_moves_expire(struct model *m, struct deployment *d);
/* Drops the claim of a dead master whose slots all have new owners. After CLUSTER FORGET, no reply corrects it. */
void cluster_claims_expire(struct model *m, struct deployment *d);
/* Before n leaves: later nobody could name it. */
void cluster_moves_end(struct model *m, struct deployment *d, const struct node *n);
/* Atomic migrations that were over long ago (migrations.c). */
void migrations_expire(struct model *m, struct deployment *d);
/* Figures of slots that nobody asks for any more (apply_slot_stats.c). */
void slot_heat_expire(const struct model *m, struct deployment *d);

/* --- failover records (failovers.c, failovers_sentinel.c, failovers_members.c) --- */
/* Each event as it is logged; each Sentinel's message with what it names; each stage of an action. */
void failovers_event(struct model *m, const struct event_args *args, uint64_t seq);
bool failovers_end_is_wanted(const struct model *m, const struct group *g, const struct node *sentinel);
void failovers_message(struct model *m, struct group *g, struct node *sentinel, enum event_kind kind,
		       const struct sentinel_message *msg);
void failovers_action(struct model *m, const struct action_facts *a, const struct node *n);
void failovers_waited(struct model *m, const struct node *n, const char *master, int64_t ms);
/* A Sentinel's SENTINEL MASTERS, for failovers whose events were missed. */
void failovers_leader_state(struct model *m, struct group *g, const struct node *sentinel,
			    const struct sentinel_instance *f);
/* True when a failover waited for the node to say master. */
/* lineage.c: call when these facts of a master's INFO are others than before. */
bool succession_changes(const struct info_facts *a, const struct info_facts *b);
void node_note_succession(struct model *m, struct node *n);
/* Call before an INFO with that role is stored. A replaced master stays replaced until it is a replica. */
void node_note_replacement(struct model *m, struct node *n, enum role role);
bool node_note_promotion(struct model *m, const struct node *n);
/* Of a shard whose failover redoubt has asked for, and nobody has said master yet. */
bool node_takes_over(const struct model *m, const struct node *n);
void failovers_master_changed(struct model *m, struct group *g);
/* After an observation was applied and the groups worked out: what it means for the live records. */
void failovers_settle(struct model *m, const struct observation *obs);
void failovers_expire(struct model *m);
/* What clients felt of the live ones (probe.c). */
void failovers_client(struct model *m, const struct group *g);
/* Its master takes writes, which it has refused since refused_ms. */
void failover_note_served(struct model *m, const struct group *g, int64_t refused_ms);
void failovers_redirect(struct model *m, uint32_t from_deployment, uint32_t to_deployment);
/* A blank newest one; the oldest goes when there are FAILOVERS_MAX. Also for loading. */
struct failover_record *failover_add(struct model *m);
void failovers_clear(struct model *m);
void failovers_free(struct model *m);

#endif
