/*
 * The copies of a group's data: what each server holds or was last seen with, and what it would
 * load after a restart. This is the only place that decides which of two copies is better.
 * Unknown data never counts as empty. overwrite.h applies the comparison to a change of master, and
 * copy_text.h formats the results.
 *
 * Servers are polled at different times, so a running replica that is in sync equals its master.
 * Under a steady load, a silent replica is credited with two more poll intervals of writes, unless
 * its master has stopped listing it, and any replica may lack the last 250 ms of its dead master,
 * which were in flight.
 *
 * If neither copy contains the other, the order is only a suggestion. An AOF that was first seen
 * after a restart ranks by the time until which peers saw its server replicate. Stopped replicas
 * rank by their last known data, then by which ran longer. Otherwise the copy with more keys wins.
 */
#ifndef COPIES_COPIES_H
#define COPIES_COPIES_H

#include "model/model.h"

/* Replication is asynchronous: a replica that is in sync lacks the writes of up to this time. */
#define IN_FLIGHT_MS 250
/* Servers report the age of their links in whole seconds. */
#define SAME_TIME_MS 1500

enum copy_state {
	COPY_RUNNING,
	COPY_LOADING,
	COPY_LOCKED,  /* it runs, but refuses redoubt's login or INFO */
	COPY_SILENT,  /* hung, cut off or without power: its memory may be intact */
	COPY_STOPPED, /* its port is closed, or the operator said that it is off */
	COPY_GONE,    /* the operator said that it will not return: `survives` is empty */
};

struct copy {
	const struct node *node;
	enum copy_state state;

	bool may_have_saved; /* `restarted` assumes a crash; a clean shutdown saved all of `held` */
	enum restart_source loads;
	struct data_set held;        /* in memory: now, or when last seen */
	struct data_set restarted;   /* after a restart; at_ms is the time of the snapshot */
	struct data_set survives;    /* `restarted` if the process has ended, else `held` */
	int64_t replicated_until_ms; /* by its own reply, or a Sentinel's if never seen; else 0 */
};

enum copy_order { COPY_UNKNOWN, COPY_EQUAL, COPY_NEWER, COPY_OLDER, COPY_DIVERGED };

struct copy copy_of(const struct model *m, const struct node *n);
/* True if the server got its data from clients or a master, not only from a file. It may be stale. */
bool copy_was_replicated(const struct copy *c);
/* True if a save may erase keys: n loaded its AOF instead of the RDB file, or most keys were deleted. */
bool copy_file_may_be_better(const struct node *n);
/* True if a start would load the backup in preload-file, although n has data files of its own. */
bool copy_preload_hides_files(const struct node *n);
/* Call before each observation. Keeps what peers report of unseen servers. */
void copies_observe(struct model *m, const struct node *source);
/*
 * Iterates over the servers that may have a copy of g's data: its members, then standalone servers
 * that have left it. *cursor starts at 0. Returns NULL at the end.
 */
const struct node *copies_next(const struct model *m, const struct group *g, size_t *cursor);
#define FOR_EACH_COPY(n, m, g) FOR_EACH_OF(node, n, copies_next, m, g)
/* Returns the best surviving copy in n's group; of equal ones, the first that is running. */
struct copy copy_best(const struct model *m, const struct node *n);

/*
 * Returns how a relates to b. A replica that was in sync equals its master and its peers, although
 * their offsets were sampled at different times. COPY_NEWER means that a has all of b, while b is
 * not known to have all of a.
 */
enum copy_order copy_compare(const struct data_set *a, const struct data_set *b);
/* True if a is equal to b or newer. */
bool copy_covers(const struct data_set *a, const struct data_set *b);
/* True if a has every write that b was seen with, without any allowance for sampling. */
bool copy_covers_exactly(const struct data_set *a, const struct data_set *b);
/* True if both have keys, and the history does not order them: only the operator can choose. */
bool copy_needs_choice(const struct data_set *a, const struct data_set *b);
/*
 * Returns > 0 if a is the better one to keep, < 0 if b is, else 0. Unknown data ranks between keys
 * and none. Where copy_needs_choice holds, the result is only a suggestion: the one with more keys.
 */
int copy_prefer(const struct data_set *a, const struct data_set *b);
/* The same for two servers. It follows the operator's choice: a discarded copy comes last. */
int copy_rank(const struct model *m, const struct copy *a, const struct copy *b);
/* False if n, or a running replica that it replicates through, receives no writes. */
bool copy_chain_is_linked(const struct model *m, const struct node *n);
/* Returns a's position in the latest stream that b has too, or NULL. */
const struct stream_position *copy_fork(const struct data_set *a, const struct data_set *b);

/* Evidence other than the replication history of two data sets. 0 and false mean unknown. */
struct loss_evidence {
	int64_t
	    lasting_keys; /* keys of the old set that cannot have expired, though they have a TTL */
	int64_t replaced_ms; /* the old set's server was no longer the master from then on */
	bool is_unsaved,
	    is_saved;    /* a restart found clients' changes outside the snapshot, or none */
	bool lacks_keys; /* the new master started with fewer keys, and no deletion explains that */
	bool is_unseen;  /* clients may have written to the old set after its last poll */
	bool may_be_copied; /* the keys may have reached the new master without replication */
};
/*
 * Judges whether `kept` lacks client writes that `old` had. Expiry, eviction and heartbeats do
 * not count. For writes that were in flight or not observed, the verdict is unknown.
 */
enum loss_verdict copy_verdict(const struct data_set *old, const struct data_set *kept,
			       struct loss_evidence e);

/* The data that one copy has and another lacks. Each number may be FACT_UNKNOWN. */
struct copy_gap {
	bool is_related; /* they share a replication id */
	int64_t bytes;   /* of the replication stream */
	int64_t span_ms; /* between their last writes */
};
struct copy_gap copy_gap_of(const struct data_set *lost, const struct data_set *kept);

#endif
