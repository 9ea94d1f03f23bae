/* The :failover action: how it is prepared, described and followed for each kind of deployment. Switchovers and other
 * actions use parts of it. */
#ifndef FAILOVER_FAILOVER_H
#define FAILOVER_FAILOVER_H

#include "actions/failover/mode_table.h"
#include "actions/switchover/switchover.h"
#include "model/failover/failovers.h"
#include "analysis/failover/manual_failover.h"
#include "analysis/failover/forecast.h"
#include "analysis/failover/promotion_plan.h"
#include "analysis/replication/data_loss.h"
#include "analysis/failover/master_contact.h"

/* replication.c: FAILOVER without TIMEOUT pauses writes for as long as it takes. */
#define FAILOVER_PLAIN_TIMEOUT_TEXT "10000"
#define FAILOVER_PLAIN_TIMEOUT_MS   10000
#define FAILOVER_GRACE_MS           5000
#define FAILOVER_STILL_WRITES       "but the old master still accepts writes that WILL BE LOST"
#define FAILOVER_CUT_OFF            "%s is cut off from the master, and cannot get its latest writes"

/* --- failover.c --- */
/* Returns how long writes waited for the action, or FACT_UNKNOWN. */
int64_t failover_waited_ms(const struct action *a);
bool failover_node_is_up(const struct node *n);
/* True if n runs and has loaded its data, by its own reply or else its peers' reports. n may be NULL. */
bool failover_node_serves(const struct model *m, const struct node *n);
bool failover_hides_replicas(const struct model *m, const struct group *g);
/* True if a provider manages failovers, or a required server is hidden. Writes the alternative. */
bool failover_is_elsewhere(const struct model *m, const struct group *g, char out[SENTENCE_BYTES]);
/* For a node that redoubt cannot query, returns the role that Sentinels read after since_ms. */
enum role failover_reported_role(const struct model *m, const struct node *n, int64_t since_ms);
/* As the server said it; what it did not say is no number. */
const char *failover_exact(int64_t value, char *out);

/* --- failover_modes.c --- */
/* Lists the modes, and prepares the requested one, or else the safest that can work. */
bool failover_prepare_mode(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);
void failover_offer_mode(struct action *a, const struct failover_mode *mode);
bool failover_offers(const struct action *a, enum failover_mode_id id);
/* Returns the index in a->failover.offered of the mode that Tab selects. At least one must be offered. */
size_t failover_next_tab(const struct action *a);
/* True if a replica may have been promoted, and the dialog has promised to demote the old master later. */
bool failover_owes_demotion(const struct action *a);
bool failover_graceful_works(const struct action *a, const struct model *m, int64_t now_ms);
/* After a failure, or a change that blocked the dialog: returns the safest untried mode that can work, or NULL.
 * *on opens it. */
const struct failover_mode *failover_next_mode(const struct action *a, const struct model *m, int64_t now_ms,
					       struct action_context *on);
/* Returns the hint for Tab in a dialog that is blocked or has failed, or NULL. */
const char *failover_keys(const struct action *a, const struct model *m, int64_t now_ms);
/* True if the master is stalled, and the action will use its next reply. */
bool failover_awaits_master(const struct action *a, const struct model *m);
bool failover_can_demote(const struct model *m, const struct node *master);
/* True if clients cannot write, so that no wait for a shorter pause helps them. */
bool failover_writes_fail(const struct action *a, const struct model *m);

/* These two rebuild the dialog, while nothing was sent. The first selects a->failover.offered[index]; false: that mode
 * cannot be chosen. */
bool failover_select_mode(struct action *a, const struct model *m, size_t index, int64_t now_ms);
/* The operator wants the failover although `worse` speaks against it. */
void failover_insist(struct action *a, const struct model *m, int64_t now_ms);

/* --- failover_prepare.c --- */
/* These three list the usual modes in a->failover.offered, and return the entry to prepare: a->failover.mode if that can be kept, else
 * the wanted mode or its replacement. NULL: no mode can work, and the action is blocked. */
const struct failover_mode *failover_choose_sentinel(struct action *a, const struct model *m, const struct group *g,
						     enum failover_mode_id wanted);
const struct failover_mode *failover_choose_cluster(struct action *a, const struct model *m, const struct group *g,
						    enum failover_mode_id wanted);
const struct failover_mode *failover_choose_plain(const struct action *a, const struct model *m, const struct group *g,
						  int64_t now_ms);
/* failover_prepare_* implement `prepare` of struct failover_mode. */
bool failover_prepare_sentinel_graceful(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);
bool failover_prepare_sentinel_coordinated(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);
bool failover_prepare_sentinel_immediate(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);
/* True if the Sentinel reaches that replica; for chosen_id 0, any replica. */
bool failover_sentinel_reaches(const struct model *m, const struct group *g, const struct node *sentinel, uint32_t chosen_id);
/* True if the action bypasses Sentinels that cannot continue their election. Its hello ends that election. */
bool failover_overrides_election(const struct action *a, const struct model *m, const struct group *g);
bool failover_prepare_cluster(struct action *a, const struct model *m, const struct group *g,
			      int64_t now_ms);
/* True for CLUSTER FAILOVER with FORCE or TAKEOVER. */
bool failover_forces_cluster(const struct action *a);
/* So long a replica may take to catch up with its paused master, by their own settings. */
int64_t failover_hand_over_ms(const struct model *m, uint32_t candidate_id, uint32_t master_id);
bool failover_prepare_plain(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);

bool failover_ask_sentinel(const struct action *a, const struct model *m, size_t questions, struct action_command *out);
bool failover_ask_cluster(const struct action *a, const struct model *m, size_t questions, struct action_command *out);
bool failover_ask_standalone(const struct action *a, const struct model *m, size_t questions, struct action_command *out);
/* Switches to the mode's fallback if the user may not send one of its commands; `instead` says why. A name that
 * is typed already was meant for another command. False: there is no need. */
bool failover_fall_back(struct action *a, const struct model *m, int64_t now_ms);
/* True if the user lacks a permission that the mode's fallback does not need. */
bool failover_may_fall_back(const struct action *a);
/* True if a standalone master has refused FAILOVER, and now a command of the fallback. Either permission would do. */
bool failover_lacks_both_ways(const struct action *a);
void failover_brief_permission(struct action *a, const struct model *m, int64_t now_ms);
void failover_brief_load(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);

/* --- failover_rescue.c: the master is empty, and a replica not yet --- */
bool failover_is_rescue(const struct model *m, const struct group *g, struct data_loss *out);
/* The Sentinel that is asked would promote one that has the data; else the action is blocked. */
bool failover_rescue_fits(struct action *a, const struct model *m, const struct group *g);
void failover_brief_rescue(struct action *a, const struct model *m, const struct group *g,
			   const struct data_loss *loss);

/* --- failover_candidate.c: what clients would have with the new master --- */
struct forecast;
/* Returns the best replica that the Sentinel of forecast f can be steered to, or NULL. */
const struct node *failover_best_listed(const struct model *m, const struct group *g, const struct forecast *f);
/* Returns that replica if the Sentinel might choose a worse one by itself; else NULL. */
const struct node *failover_preferred_replica(const struct action *a, const struct model *m, const struct group *g);
/* True if this failover can make n the master. */
bool failover_may_promote(const struct action *a, const struct model *m, const struct node *n);
/* Returns the selected node, or the preferred replica if the choice decides whether clients are harmed. */
uint32_t failover_required_replica(const struct action *a, const struct model *m, const struct group *g);
/* Sets `worse`; false and the action blocked: the move is planned, and clients would be worse off. */
bool failover_successor_fits(struct action *a, const struct model *m, const struct group *g);
void failover_brief_successor(struct action *a, const struct model *m, const struct group *g);

/* --- failover_brief.c: the sheet before anything is sent --- */
void failover_brief(struct action *a, const struct model *m, int64_t now_ms);

/* --- failover_summary.c, failover_modes.c: callbacks of struct action_kind --- */
void failover_summarize(const struct action *a, const struct model *m, int64_t now_ms, struct sheet_summary *s);
bool failover_next_candidate(const struct action *a, const struct model *m, bool backwards, uint32_t *node_id);

/* --- failover_election.c: a cluster's replica that was in an election a moment ago --- */
/* Returns how many questions there are; an answer may add some. */
size_t failover_election_questions(const struct action *a, const struct model *m);
bool failover_election_ask(const struct action *a, size_t question, struct action_command *out);
bool failover_election_on_reply(struct action *a, const struct action_reply *reply, int64_t now_ms);
/* With a line of the sheet. */
void failover_hold_back(struct action *a, const struct model *m, int64_t now_ms);

/* failover_brief_cluster.c: what the replica has, what the form risks, and who needs help next. */
void failover_brief_cluster(struct action *a, const struct model *m, const struct group *g, int64_t now_ms);

/* --- failover_follow.c --- */
/* For the modes in which Sentinels or the cluster promote the replica. */
void failover_follow(struct action *a, const struct model *m, int64_t now_ms);
/* Not the master that the sheet was opened on: by process, since a moving address keeps its id. */
bool failover_is_another(const struct model *m, const struct action *a, const struct node *n);
/* The process that was bound, wherever its id went; NULL. */
const struct node *failover_bound_node(const struct model *m, uint32_t deployment_id, const struct action_bound *b);
/* The old master likewise. */
const struct node *failover_old_master(const struct action *a, const struct model *m,
				       uint32_t deployment_id);
bool failover_says_master_since(const struct node *n, int64_t since_ms);
/* The time line of what was sent; NULL: none yet. */
const struct failover_record *failover_record_of(const struct action *a, const struct model *m,
						 const struct group *g);
/* Members that follow `master` by their own word and are linked, of all but it and the old master. */
size_t failover_attached(const struct action *a, const struct model *m, const struct group *g,
			 const struct node *master, size_t *of);

/* Counts the Sentinels that name this master. *asked is the number of those that answer. */
size_t failover_sentinels_naming(const struct model *m, const struct group *g, const struct node *master, size_t *asked);

/* --- failover_retry.c --- */
/* True if the reply only reports an election that cannot be won. The action then waits for its end. */
bool failover_retry_begin(struct action *a, const struct model *m, const struct action_reply *reply, int64_t now_ms);
/* Has the command sent again once that election is over, or ends the action. */
void failover_retry_follow(struct action *a, const struct model *m, int64_t now_ms);

/* --- failover_coordinated.c: what the master makes of it, which the Sentinels don't hear --- */
#define COORDINATED_PERMISSIONS "+failover and +client|pause"
/* A line of the sheet, where clients wait, or it does not go on. */
void failover_describe_coordinated(struct action *a, const struct model *m, const struct group *g,
			      const struct failover_record *f, const struct node *old, int64_t now_ms);
/* The Sentinels gave up: ends it where the master knows why. */
bool failover_end_coordinated(struct action *a, const struct failover_record *f, const struct node *old,
			      int64_t now_ms);
/* For so long clients waited; 0: not seen. */
int64_t failover_coordinated_paused_ms(const struct action *a);

#endif
