/*
 * Internal interface of the status line. First the functions below choose a statement from the
 * state; each returns false if its case does not apply. Then headline_word writes all text, once.
 */
#ifndef STATUS_LINE_HEADLINE_PRIVATE_H
#define STATUS_LINE_HEADLINE_PRIVATE_H

#include "analysis/failover/latest_failover.h"
#include "analysis/health/health_checks.h"
#include "analysis/health/liveness.h"
#include "analysis/health/prior_failover.h"
#include "analysis/reach/access.h"
#include "analysis/state/group_state.h"
#include "analysis/state/transition.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "base/units.h"

enum headline_sentence_id {
#define LINE(id, ...) LINE_##id,
#include "analysis/status_line/headline_sentences.h"
#undef LINE
	LINE_COUNT
};

struct line {
	const char *state; /* NULL: the name of the severity */
	enum health least; /* the minimum severity; the verdict may raise it */
	enum headline_topic topic;
	const char *brief, *more; /* the short text, and the rest of the full text */
	const char *text;         /* if set, replaces brief + more as the full text */
	const char *shortest, *note, *todo;
	bool names_old_master;               /* the text reports it as down */
	const char *effect;                  /* NULL: derived from write availability */
	bool is_outage;                      /* writes have failed since h->since_ms */
	bool counts_servers, counts_masters; /* the text has a count, and names no group */
	bool
	    needs_patience; /* the plan may be outdated in a moment, so the screen gives no order */
};

struct headline_ctx {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the group that the statement is about; NULL: no single one */
	const struct verdict *verdict;
	int64_t now_ms;
	bool is_of_group; /* the text is for one group's alert, not for the whole deployment */
	bool is_for_screen, omits_cause;
	char access[SENTENCE_BYTES]; /* describes limited access, if nothing else is wrong */
	bool hides_master;
	struct format_ctx format;
	struct deployment_state all;
	const struct group *state_of; /* the group whose state is cached */
	struct group_state state;
	struct headline *h;

	/* --- the choice --- */
	struct line line;
	struct problem about;                   /* the values of its placeholders */
	char detail[SENTENCE_BYTES];            /* the value of {said} */
	const struct failover_record *change;   /* the change of master that is reported */
	const struct readiness_reason *blocker; /* what prevents a failover of state_of */
	bool blocks_several;
	const struct root_cause *cause;
	bool cause_replaces; /* the statement would only be a symptom of that cause */
	bool counts_exits;   /* the statement counts all servers that have exited */
	bool is_electing;    /* a cluster is down for the second or two of an election */
};

/* These write into `text`, which must be an array. */
#define PUT(text, ...) text_format(text, sizeof(text), __VA_ARGS__)
#define ADD(text, ...) text_append(text, sizeof(text), __VA_ARGS__)

/* Chooses a row of headline_sentences.h. Always returns true. */
bool headline_choose(struct headline_ctx *t, enum headline_sentence_id id);
/* The result is valid until the next call for another group. */
const struct group_state *headline_group(struct headline_ctx *t, const struct group *g);
/* Returns the server whose progress is the verdict, or else one that is joining; or NULL. */
const struct node *headline_node_in_progress(const struct headline_ctx *t);
void headline_word(struct headline_ctx *t);
const char *headline_effect(const struct headline_ctx *t);

/* --- headline_news.c --- */
/* Returns the group of the latest failover, if that explains the verdict; else NULL. */
const struct group *headline_changed_group(const struct headline_ctx *t);
/* True if the latest change of master is recent enough to show. */
bool headline_has_change(const struct headline_ctx *t);
bool headline_failover_running(struct headline_ctx *t);
/* Reports a switchover instead of the pause, the fence and the reconnections that it causes. */
bool headline_switchover_running(struct headline_ctx *t);
/* Clients that left, or a recent failover, outage, restart or resync. */
bool headline_news(struct headline_ctx *t);

/* --- headline_many_down.c --- */
/* The end of an election: some nodes still refuse clients, until gossip reaches them. */
bool headline_promotion_spreads(struct headline_ctx *t);
bool headline_cluster_down(struct headline_ctx *t);
/* A large part of the servers does not respond, most likely for one common cause. */
bool headline_many_down(struct headline_ctx *t);
/* Several servers are down while clients can still write. */
bool headline_several_down(struct headline_ctx *t);
bool headline_masters_down(struct headline_ctx *t, bool is_certain);

/* --- headline_outage.c --- */
bool headline_master_down(struct headline_ctx *t);
bool headline_no_failover(struct headline_ctx *t);
/* Returns why a master has no automatic failover, unless the statement says so; or NULL. */
const struct readiness_reason *headline_unprotected(struct headline_ctx *t);
void headline_describe_blocker(const struct headline_ctx *t, const struct readiness_reason *why,
			       char out[static SENTENCE_BYTES]);

#endif
