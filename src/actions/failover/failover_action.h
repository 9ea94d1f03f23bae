/* The members of struct action that only a failover sets. They stay zero in every other action. */
#ifndef FAILOVER_FAILOVER_ACTION_H
#define FAILOVER_FAILOVER_ACTION_H

#include "model/action/sheet.h"

struct failover_mode;

/* The expected effect of a failover, as the dialog last showed it. */
struct failover_effect {
	uint32_t candidate_id;      /* the new master, also if a Sentinel chooses it; 0: none */
	bool is_tie;                /* the Sentinel may choose another replica */
	bool master_is_reported;    /* it runs, but only its peers say so */
	bool demotes_later;         /* redoubt demotes the old master when it answers */
	int64_t pause_ms;           /* of writes; 0: unknown */
	const char *loss_condition; /* static; limits the promise that no write is lost; or NULL */
};

struct failover_action {
	/* Set by prepare. A mode (mode_table.h) that is set before it overrides on.mode. */
	const struct failover_mode *mode;
	const struct failover_mode *offered[SUMMARY_MODES_MAX]; /* the dialog's tabs; may be none */
	size_t offered_count;
	char instead[SENTENCE_BYTES]; /* why the requested mode was replaced */
	char worse
	    [SENTENCE_BYTES]; /* what clients would lose with the new master, while the old one answers */
	bool loses_writes; /* it does not wait for the replica to catch up */
	int64_t
	    stall_allowance_ms; /* extends each wait for a master that has stalled recently; else 0 */

	/* While the dialog is open. */
	bool anyway;           /* the operator wants it despite `worse` */
	bool lacks_permission; /* for the usual mode, so it has taken the fallback */
	bool opened_in_stall;
	struct failover_effect effect;
	int64_t linked_ms, node_timeout_ms; /* as a cluster's candidate reports them; 0: unknown */
	int64_t
	    rival_won_ms;   /* at the latest, by its master's oldest replication link; 0: unknown */
	int64_t risk_bytes; /* not replicated at the last poll */

	/* After the confirmation. */
	bool unconsented;    /* the cluster has failed over by itself, without the old master */
	int64_t inprog_ms;   /* when an electing Sentinel refused the command; 0: it has not */
	int64_t give_up_ms;  /* when redoubt stops repeating that command */
	int64_t promoted_ms; /* when the new master reported its role */
	int64_t agreed_ms;   /* when all responding servers named it */
};

#endif
