/*
 * Internal interface of the files that build the headline. Each builder chooses a row of
 * headline_sentences.h and fills in its values; it returns false if its case does not apply.
 */
#ifndef STATUS_LINE_HEADLINE_PRIVATE_H
#define STATUS_LINE_HEADLINE_PRIVATE_H

#include "base/text.h"
#include "analysis/failover/latest_failover.h"
#include "analysis/failover/readiness.h"
#include "analysis/status_line/headline.h"

enum headline_sentence_id {
#define LINE(id, ...) LINE_##id,
#include "analysis/status_line/headline_sentences.h"
#undef LINE
	LINE_COUNT
};

struct headline_ctx {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the group that the headline is about; NULL: no single one */
	const struct verdict *verdict;
	int64_t now_ms;
	bool is_of_group;    /* the text is for one group's alert, not for the whole deployment */
	bool counts_servers; /* the text only counts unresponsive servers */
	bool is_outage;      /* writes have failed since h->since_ms */
	bool
	    needs_patience; /* the plan may be outdated in a moment, so the screen gives no order */
	bool omits_advice;
	bool is_electing; /* a cluster is down for the second or two of an election */
	struct format_ctx format;
	bool is_for_screen, omits_cause;
	struct short_names names;
	/* Supplies the values for the placeholders; initially the most severe problem. */
	struct problem about;
	char detail[SENTENCE_BYTES]; /* the text that replaces the placeholder {said} */
	struct headline *h;
	const struct group
	    *ready_group; /* the group whose failover readiness is cached in `ready` */
	struct readiness ready;
};

/* PUT formats into `text`, and ADD appends to it. `text` must be an array, not a pointer. */
#define PUT(text, ...) text_format(text, sizeof(text), __VA_ARGS__)
#define ADD(text, ...) text_append(text, sizeof(text), __VA_ARGS__)

#define WRITE(t, template, text)                                                                   \
	problem_expand_template(&(t)->format, &(t)->about, template, text, sizeof(text))

/* Formats the sentence `id` of headline_sentences.h into the headline t->h. Always returns true. */
bool headline_format(struct headline_ctx *t, enum headline_sentence_id id);
/* Names the cause, or reports a partial view. */
void headline_add_cause(struct headline_ctx *t);
/* Adds an unreachable cluster bus port to a problem that it explains. */
void headline_add_bus_fault(struct headline_ctx *t);
/*
 * Sets the headline's state text and severity. If state is NULL, the severity's name is used, such
 * as "WARNING".
 */
void headline_set_state(struct headline *h, const char *state, enum health health);
/* Sets the effect on clients, unless a builder has. */
void headline_add_effect(struct headline_ctx *t);
/*
 * Returns the group's failover readiness. The result is cached, and valid until the next call for
 * another group.
 */
const struct readiness *headline_readiness(struct headline_ctx *t, const struct group *g);

/* --- headline_news.c: shown while there is nothing worse --- */
/* Returns the group of the latest failover, if that explains the verdict; else NULL. */
const struct group *headline_changed_group(const struct headline_ctx *t);
/* Reports a change of master that is in progress. */
bool headline_failover_running(struct headline_ctx *t);
/* Reports a switchover in place of the pause, the fence and the reconnections that it causes. */
bool headline_switchover_running(struct headline_ctx *t);
/* Reports a failover that redoubt saw complete in the last minutes. */
bool headline_recovered(struct headline_ctx *t);
/*
 * Reports that an outage has ended but clients may not have reconnected yet. headline_recovered
 * covers outages that ended in a failover.
 */
bool headline_recovering(struct headline_ctx *t);
/* Reports that the servers are healthy, but the clients that were writing have disconnected. */
bool headline_quiet(struct headline_ctx *t);
/* In the first minutes, reports a failover, restart or full resync of the hour before. */
bool headline_prior_failover(struct headline_ctx *t);
/*
 * Adds a warning about writes that only g's old master accepted, until the operator has decided
 * what to do with them. Does nothing while the headline reports an outage. g may be NULL.
 */
void headline_add_lost_writes(struct headline_ctx *t, const struct group *g);

/* --- headline_many_down.c --- */
/* Reports the end of an election: some nodes still refuse clients, until gossip reaches them. */
bool headline_promotion_spreads(struct headline_ctx *t);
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
/*
 * Adds "no automatic failover" to the existing headline if any master of the deployment has none.
 */
void headline_add_no_failover(struct headline_ctx *t);

#endif
