/* A switchover: the replacement of a master in several commands, by one of three protocols.
 * A fourth (direct_switchover.h) has only steps, and so no operations for journal and rollback.
 *
 * It must end correctly even if any one command is the last that arrives. The steps of a protocol
 * are the fast path: they act on the model, and each leaves the servers in a state that loses no
 * write. The journal (journal.h) is stored before the first command. The recovery (recovery.h) ends
 * every switchover, so the code that handles a lost connection runs every time.
 *
 * The :failover action owns the switchover. Its modes that send a single command have none. */
#ifndef SWITCHOVER_SWITCHOVER_H
#define SWITCHOVER_SWITCHOVER_H

#include "actions/action/action.h"
#include "actions/switchover/journal.h"

/* The state of a safeguard at the old master: the queued demotion or the placeholder replicas. */
enum safeguard_state {
	SAFEGUARD_CONNECTING,
	SAFEGUARD_READY,
	SAFEGUARD_PLACED,    /* the server has confirmed it */
	SAFEGUARD_TRIGGERED, /* the pause has ended, and the demotion has run */
	SAFEGUARD_IMPOSSIBLE,
};
enum safeguard_need { SAFEGUARD_UNWANTED, SAFEGUARD_SOON, SAFEGUARD_NOW };

/* A write pause delays PUBLISH. Nobody subscribes to this channel; ACLs refer to its name. */
#define PAUSE_CHANNEL "redoubt:order"

/* The transaction that demotes the old master when its pause ends (queued_demotion.h). */
struct switchover_demotion {
	enum safeguard_state state;
	bool was_sent;
	char client_id[24];               /* closing this connection cancels the demotion */
	char why[WITH_ADDRESSES(1, 160)]; /* the reason for SAFEGUARD_IMPOSSIBLE */
};

#define FENCE_PROBES       3
#define FENCE_REPLICAS_MAX 16

/* The raised min-replicas-to-write of the old master (sentinel_fence.c). */
struct switchover_fence {
	size_t probes;                    /* number of probes that the master has answered */
	char why[WITH_ADDRESSES(1, 160)]; /* why the fence is impossible, or "" */
	int64_t before, max_lag_s;        /* the master's original settings */
	bool is_promised;                 /* the confirmed dialog has shown the fence */
	int64_t replicas; /* the temporary value, and the number of placeholders; 0: no fence */
	int64_t offset;   /* the replication offset at which the placeholders attach */
	enum safeguard_state placeholders;
};

/* The claim about lost writes in the protocol's final message. */
enum loss_claim { CLAIM_NOTHING, CLAIM_NO_LOSS, CLAIM_NOT_PROVED };

/* The operations of a protocol. None of them does I/O. */
struct switchover_ops {
	/* Writes the next command to *out. Returns false if none is due. */
	bool (*next)(struct action *a, const struct model *m, int64_t now_ms,
		     struct action_command *out);
	void (*replied)(struct action *a, const struct model *m, size_t index,
			const struct action_reply *reply, int64_t now_ms);
	/* Aborts if that is still possible. Returns true while commands remain to be sent. */
	bool (*stop)(struct action *a, int64_t now_ms);
	/* True while `stop` would leave all roles unchanged. */
	bool (*can_cancel)(const struct action *a);
	/* The step in which `next` must call rollback_next (rollback.h). */
	int rollback_step;
	/* Ends the action, now or later, after the rollback has released the clients. */
	void (*rolled_back)(struct action *a, int64_t now_ms);
	/* Updates the journal's progress before each command and after each reply. */
	void (*progress)(const struct action *a, struct journal *j);
	/* Returns how long client writes waited, or FACT_UNKNOWN. */
	int64_t (*waited_ms)(const struct action *a);

	/* The remaining operations may be NULL. */

	/* Handles the reply to a test of an optional permission. False: it was another test. */
	bool (*probe_replied)(struct action *a, const struct action_reply *reply);
	/* Adds the settings that may change to a new journal. */
	void (*journal)(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms, struct journal *j);
	/* Adds the main steps, completed or not, to the dialog. */
	void (*checklist)(const struct action *a, struct sheet_summary *out);
	/* Handles the reply to a command of `next` that lists clients. */
	void (*listed)(struct action *a, size_t index, const struct client_list_reply *list);
	/* Returns whether the old master, *node_id, needs its safeguards yet. */
	enum safeguard_need (*safeguards)(const struct action *a, uint32_t *node_id);
	/* Returns a node whose clients must be listed in parallel to the steps, or 0. */
	uint32_t (*node_to_list)(struct action *a, const struct model *m, const struct group *g);
	/* Returns false if node_to_list did not request this list. */
	bool (*handle_list)(struct action *a, uint32_t node_id,
			    const struct client_list_reply *list);
};

struct switchover {
	const struct switchover_ops *ops;
	/* The state of the protocol. Exactly one is set. */
	struct sentinel_switchover *sentinel;
	struct standalone_switchover *standalone;
	struct cluster_switchover *cluster;
	struct direct_switchover *direct;
	struct steps *steps; /* the part of that state which all protocols have */

	bool is_graceful; /* false for a direct switchover, and without a working master */
	bool has_steps;   /* false if only CLUSTER FAILOVER can be sent */
	bool must_wait;   /* the preflight has found a busy server, so the pause must not begin */
	struct switchover_demotion demotion;
	struct switchover_fence fence;
	enum loss_claim claim;
	bool reported_resyncs;  /* the final message of the steps counts the full resyncs */
	bool reported_unlinked; /* it asks the operator to reconfigure a replica */
};

/* Gives the action a graceful switchover. The caller adds the state of the protocol. */
struct switchover *switchover_new(struct action *a, const struct switchover_ops *ops,
				  struct steps *steps);
/* Accepts NULL. */
void switchover_free(struct switchover *s);

/* The following functions accept any action. */
bool switchover_is_graceful(const struct action *a);
bool switchover_is_sentinel(const struct action *a);
bool switchover_is_standalone(const struct action *a);
bool switchover_is_direct(const struct action *a);
/* True while a switchover waits for its replicas or Sentinels, before it pauses writes. */
bool switchover_is_preparing(const struct action *a);
/* Extends the write pause by the action's allowance for stalls. Call before the first command. */
void switchover_allow_stalls(struct action *a);
/* Fills the journal before the first command. Returns false unless the switchover is graceful. */
bool switchover_journal(struct action *a, const struct model *m, int64_t now_ms,
			struct journal *out);
enum safeguard_need switchover_safeguards(const struct action *a, uint32_t *node_id);

#endif
