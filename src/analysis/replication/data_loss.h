/*
 * The one verdict on data loss. A loss is a rollback or an overwritten better copy, judged by
 * replication history (loss_detection.c). For a few seconds, a replica may still have the data.
 */
#ifndef REPLICATION_DATA_LOSS_H
#define REPLICATION_DATA_LOSS_H

#include "base/text.h"
#include "model/model.h"

/* How long a loss is a problem, with an alert and an exit status. */
#define DATA_LOSS_ALERT_MS 3600000

/* Returns the worst current loss verdict on the group's changes of master, and describes it. */
enum loss_verdict data_loss_verdict(const struct model *m, const struct group *g,
				    char text[static SENTENCE_BYTES]);
/* Returns "none", "unknown" or "lost". */
const char *loss_verdict_name(enum loss_verdict verdict);

/* What is still missing: keys where they can be counted, and else bytes of the stream. */
struct loss_amount {
	int64_t keys, bytes;
};
struct loss_amount data_loss_amount(const struct loss_record *r);

/* In +data-lost: the length of the detail without its advice. */
enum { LOSS_SUMMARY_BYTES = KEYS_AFTER + 1 };
/* Writes that part of a +data-lost, with the final figures if its loss is still recorded. */
void data_loss_describe_event(const struct model *m, const struct event *e, char *out, size_t size);

struct data_loss {
	enum loss_cause cause;
	int64_t since_ms;
	int64_t before, now; /* numbers of keys before the loss and now, or FACT_UNKNOWN */
	/* Node id of a responding server that still has lost data; 0: none. */
	uint32_t holder_id;
	/*
	 * The server that still has the keys is a second master, not a replica that could be
	 * promoted.
	 */
	bool at_master;
	bool in_dump; /* the master's RDB file still has the keys */
	char text[WITH_ADDRESSES(2, 240)];
	size_t summary_at, summary_len; /* the part of `text` without age and advice */
	char summary[160]; /* describes the loss, without advice; empty for LOSS_DELETED */
};

/* Fills in the group's data loss while its alert lasts. Returns false otherwise. */
bool data_loss_of(const struct model *m, const struct group *g, int64_t now_ms,
		  struct data_loss *out);
/*
 * True if the master is up without its data, and a replica that still has the data is about to copy
 * the empty data set. out->holder_id is that replica. This is the most urgent problem.
 */
bool data_loss_is_imminent(const struct model *m, const struct group *g, int64_t now_ms,
			   struct data_loss *out);
/* False if that would undo a failover whose new master has writes too, unless the operator wants it. */
bool data_loss_justifies_rescue(const struct model *m, const struct group *g,
				const struct node *holder);
/* True if n responds and still has data that the group's master has lost. */
bool data_loss_node_has_keys(const struct model *m, const struct group *g, const struct node *n);
/* Returns the size of the RDB file that n ignored when it started with an empty AOF; or 0. */
int64_t data_loss_unread_dump_bytes(const struct node *n);
/* Returns the cause's name: "restart", "failover", "deleted" or "hint". */
const char *loss_cause_name(enum loss_cause c);
/* True if the master lacks only some writes, so that restoring a backup would lose more. */
bool data_loss_is_partial(const struct loss_record *r);

#endif
