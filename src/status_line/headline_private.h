/*
 * Internal interface of the files that build the headline. Each builder chooses a row of
 * headline_sentences.h and fills in its values; it returns false if its case does not apply.
 */
#ifndef STATUS_LINE_HEADLINE_PRIVATE_H
#define STATUS_LINE_HEADLINE_PRIVATE_H

#include "base/text.h"
#include "failover/latest_failover.h"
#include "failover/readiness.h"
#include "health/start_advice.h"
#include "status_line/headline.h"

enum headline_sentence_id {
#define LINE(id, ...) LINE_##id,
#include "status_line/headline_sentences.h"
#undef LINE
	LINE_COUNT
};

struct headline_ctx {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the group that the headline is about; NULL: no single one */
	const struct verdict *verdict;
	int64_t now_ms;
	struct format_ctx speech;
	struct problem about;      /* values for the templates; initially the verdict's lead */
	char said[SENTENCE_BYTES]; /* the value of {said} */
	struct headline *h;
	const struct group *weighed; /* the group whose readiness is cached in `ready` */
	struct readiness ready;
};

/* `text` must be an array, not a pointer. */
#define PUT(text, ...) text_format(text, sizeof(text), __VA_ARGS__)
#define ADD(text, ...) text_append(text, sizeof(text), __VA_ARGS__)

/* Formats that row into t->h. Always returns true. */
bool headline_format(struct headline_ctx *t, enum headline_sentence_id id);
/* Sets the state and the health. A NULL state selects the name of the health. */
void headline_set_state(struct headline *h, const char *state, enum health health);
/* Writes the advice for a problem: that of its kind, or else to start the server. */
void headline_advise(struct headline_ctx *t, const struct problem *p);
/* Writes the advice on which servers to start. Returns false if there are none. */
bool headline_advise_start(struct headline_ctx *t, enum start_scope which, uint32_t id);
/* Offers the failover key, if all placeholders of the template `does` have values. */
void headline_offer_failover(struct headline_ctx *t, const char *does);
/*
 * Adds "clients can write" if they can. After an outage it uses a weaker phrase until the clients
 * are known to be back.
 */
void headline_add_writable(struct headline_ctx *t);
/* Returns the group's cached readiness, valid until the next call for another group. */
const struct readiness *headline_readiness(struct headline_ctx *t, const struct group *g);

/* --- headline_news.c: shown while there is nothing worse --- */
/* Reports a change of master that is in progress. */
bool headline_failover_running(struct headline_ctx *t);
/* Reports a failover that redoubt saw complete in the last minutes. */
bool headline_recovered(struct headline_ctx *t);
/* Reports that any other outage is over, but clients may not be back yet. */
bool headline_recovering(struct headline_ctx *t);
/* Reports that the servers are healthy, but the clients that were writing have disconnected. */
bool headline_quiet(struct headline_ctx *t);
/* Reports a failover from shortly before redoubt started, while it explains the current state. */
bool headline_prior_failover(struct headline_ctx *t);
/*
 * Adds the undecided writes of g's old master to the headline, unless that reports an outage. g may
 * be NULL.
 */
void headline_add_lost_writes(struct headline_ctx *t, const struct group *g);

/* --- headline_many_down.c --- */
void headline_cluster_down(struct headline_ctx *t);
/* Reports that a large part of the servers does not respond, most likely for one common cause. */
bool headline_many_down(struct headline_ctx *t);
/* Reports that several servers are down while clients can still write. */
bool headline_several_down(struct headline_ctx *t);
/* Reports that several masters of a cluster are down. */
bool headline_masters_down(struct headline_ctx *t);

/* --- headline_outage.c --- */
/* Reports that the master is down, or does not respond to redoubt. */
void headline_master_down(struct headline_ctx *t);
/* Reports that the master is up, but would have no automatic failover. */
bool headline_no_failover(struct headline_ctx *t);
/* Adds that warning, for this master or another one, to the existing headline. */
void headline_add_no_failover(struct headline_ctx *t);

#endif
