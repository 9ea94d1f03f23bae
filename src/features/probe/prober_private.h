/* Inside the probe: one target a master: its link, its key, and the one write that is on its way.
 *
 *   IDLE -> (100 ms) -> WAITING for a connection -> SENT -> good or failed -> IDLE
 *
 * The key holds the number of the last acknowledged write. A write that failed leaves it, so that the
 * difference between what was acknowledged and what a new connection finds there is what was lost. */
#ifndef PROBE_PROBER_PRIVATE_H
#define PROBE_PROBER_PRIVATE_H

#include <uthash.h>

#include "io/net/link.h"
#include "features/probe/prober.h"
#include "io/net/resolver.h"

#define KEY_BYTES 64

enum probe_write_state { WRITE_IDLE, WRITE_WAITING, WRITE_SENT };

struct target {
	UT_hash_handle hh;            /* by group, until it is leaving */
	struct prober *prober;
	uint32_t deployment_id, group_id;
	unsigned generation;          /* of the last prober_follow that met it */
	char key[KEY_BYTES];
	unsigned slot;                /* cluster only */
	uint32_t named_id;            /* the master, by whom clients go */
	uint32_t node_id;             /* who is written to: that one, or another after MOVED or a failure */
	struct link *link;            /* to node_id */
	bool has_endpoint;            /* new connections start at a client endpoint */
	bool via_endpoint;            /* the link goes there, and node_id is only the expected server */
	bool leaving;                 /* only the UNLINK is waited for */
	int64_t leave_by_ms;

	enum probe_write_state state;
	uint32_t number;              /* of the try, for the tags */
	int64_t begun_ms;
	int64_t held_up_ms;           /* when this process went on that had stood still meanwhile; 0: it did not */
	unsigned hops;
	bool set_ok;                  /* its SET was acknowledged */
	bool there;                   /* the key is: a SET of it was acknowledged */
	bool look;                    /* the next write on this connection looks first */
	bool seen_known;
	int64_t seen;                 /* what was there then */

	int64_t value;                /* in the key: the last acknowledged write's */
	int64_t value_ms;             /* when it was acknowledged */
	int64_t latency_us;
	int64_t acknowledged, failed; /* since it is on */
	int64_t outage_ms;            /* first failed write was begun; 0: none */
	int64_t outage_failed;
	unsigned failures;            /* one after the other: whose turn it is next in a cluster */
	int64_t barred_until_ms;      /* 0: it may write */
	int64_t told_ms;
	bool untold;
	bool tried;
};

struct prober {
	struct prober_config config;
	struct resolver *resolver;    /* NULL until there is somebody to dial */
	ev_timer timer;
	int64_t ticked_ms, awake_ms;  /* the last turn; when this process went on after it stood still */
	struct target **targets;      /* owned */
	size_t target_count, target_cap;
	struct target *by_group;
	bool all;                     /* it is on, but for the exceptions; else off but for them */
	uint32_t *exceptions;         /* deployments; owned */
	size_t exception_count, exception_cap;
	uint32_t *groups;             /* of one prober_follow; owned */
	size_t group_cap;
	unsigned generation;
};

/* What has come of it, as an observation. The sink may change the model. why may be NULL. */
void prober_tell(struct target *t, enum probe_news news, int64_t lost, const char *why);

/* --- keys (prober_key.c) --- */
/* Its slot belongs to the shard and is not on the move. */
bool prober_fits_shard(const struct model *m, const struct deployment *d, uint32_t group_id, unsigned slot);
/* Another one: what is on its way with the old one counts for nothing. False: the shard has no slot
 * that could be written to. */
bool prober_choose_key(struct target *t, const struct deployment *d);
/* A key with n in it that is in that slot. */
bool prober_key_in_slot(char out[KEY_BYTES], uint64_t n, unsigned slot);

/* --- writes (prober_write.c) --- */
void prober_begin_write(struct target *t);
void prober_fail_write(struct target *t, const char *why);
void prober_close_link(struct target *t);
/* False: there is no connection to take the key away over. */
bool prober_unlink_key(struct target *t);

#endif
