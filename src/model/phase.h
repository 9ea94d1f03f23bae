/*
 * Follows a server through the phases whose length depends on its data, by its own replies. Such a
 * phase is overdue when it stops advancing. analysis/state/server_state.h adds the peers' reports.
 *
 * INFO shows a SHUTDOWN only while it waits for replicas, so a replica's last save looks like a
 * hang. One poll shows a stalled transfer, and a snapshot without a saved key, because the servers
 * date them; other stalls need several. A load has a time left only once it has advanced. A resync
 * has no percentage while it waits for its snapshot, or loads one without a size from the socket.
 */
#ifndef MODEL_PHASE_H
#define MODEL_PHASE_H

#include "model/model.h"

/* X(id, name in JSON) */
#define SERVER_PHASES(X)                                                                           \
	X(SERVER_UNKNOWN, "unknown")                                                               \
	X(SERVER_SERVING, "serving")                                                               \
	X(SERVER_PAUSED, "paused")                                                                 \
	X(SERVER_SHUTTING_DOWN, "shutting-down") /* it waits for replicas, or saves silently */    \
	X(SERVER_LOADING, "loading")             /* its own files, or its master's snapshot */     \
	X(SERVER_CONNECTING, "connecting")       /* a replica without a link */                    \
	X(SERVER_RECEIVING, "receiving")         /* also while its master prepares the snapshot */ \
	X(SERVER_FLUSHING, "flushing") /* it frees its old data, before it loads the snapshot */   \
	X(SERVER_SILENT, "silent")                                                                 \
	X(SERVER_DOWN, "down")

enum server_phase {
#define X(id, name) id,
	SERVER_PHASES(X)
#undef X
};

struct phase_progress {
	int percent;              /* negative: unknown */
	int64_t left_ms;          /* FACT_UNKNOWN */
	int64_t patience_left_ms; /* until it is overdue, unless it advances */
	int64_t stalled_ms; /* how long an overdue phase has not advanced; 0: it is not overdue */
};

/* n may be NULL. Never returns SERVER_DOWN, which requires the peers' reports. */
enum server_phase node_phase(const struct model *m, const struct node *n);
struct phase_progress node_phase_progress(const struct model *m, const struct node *n);
/* Writes "58 %, 40 s left", "58 %, stalled for 1 m", or "". Returns out. */
#define PHASE_TEXT_BYTES 64
char *node_phase_text(const struct model *m, const struct node *n,
		      char out[static PHASE_TEXT_BYTES]);
/* True while n loads, and redoubt has not seen it advance. */
bool node_load_is_unproven(const struct node *n);
/* True if a load, or the flush before it, explains why n does not reply. n may be NULL. */
bool node_loads_silently(const struct model *m, const struct node *n);
/* True while n loads, receives, flushes or shuts down, and is not overdue. n may be NULL. */
bool node_is_busy(const struct model *m, const struct node *n);
/* Returns since_ms, or the later time at which n was last busy: the start of the next step's timer. */
int64_t node_free_since(const struct model *m, const struct node *n, int64_t since_ms);
/* The same for the busiest member of g, which may be NULL. */
int64_t group_free_since(const struct model *m, const struct group *g, int64_t since_ms);
/* Returns the time that n may need to save, load or free its data. */
int64_t node_data_time_ms(const struct node *n);
/* True if the server loads the files that it started with, not its master's snapshot. */
bool info_loads_files(const struct info_facts *f);

/* Call before f replaces n->info. */
void phase_observe(struct model *m, struct node *n, const struct info_facts *f);
bool info_shuts_down(const struct info_facts *f);

#endif
