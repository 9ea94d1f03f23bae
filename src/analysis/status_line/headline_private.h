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

/* A row of headline_sentences.h. Its texts are templates, or NULL. */
struct line {
	const char *state;      /* NULL: the name of the severity */
	enum health min_health; /* the verdict may raise it */
	enum headline_topic topic;
	const char *brief, *more;            /* the short text, and the rest of the full text */
	const char *text;                    /* if set, replaces brief + more as the full text */
	const char *shortest;                /* if even `brief` does not fit */
	const char *note, *note_brief;       /* what the servers do next */
	bool names_old_master;               /* the text reports it as down */
	bool is_outage;                      /* writes have failed since h->since_ms */
	bool counts_servers, counts_masters; /* the text has a count, and names no group */
	bool counts_exits;                   /* the text counts all servers that have exited */
	bool is_progress;                    /* the text is what a server is doing by itself */
	bool notes_candidate;                /* the note names about.other_id as the candidate */
	bool adds_wait;                      /* the note ends with how long to wait for `about` */
	bool needs_patience;                 /* the plan may change soon, so give no order */
};

/* What the statement is about. Missing data can replace the line that was chosen. */
enum headline_subject { SUBJECT_LINE, SUBJECT_KEPT_WRITES, SUBJECT_LOSS };

struct headline_ctx {
	const struct model *m;
	const struct deployment *d;
	const struct group *g; /* the group that the statement is about; NULL: no single one */
	const struct verdict *verdict;
	const struct headline_risk *risk; /* of the doctor, if one is news; or NULL */
	int64_t now_ms;
	bool is_alert;               /* it is about one problem, not the whole deployment */
	bool is_for_screen;          /* servers have their short names */
	bool has_panes;              /* the dashboard shows all facts besides the statement */
	bool omits_cause;            /* the caller lists the root causes */
	char access[SENTENCE_BYTES]; /* describes limited access, if nothing else is wrong */
	enum health access_health;   /* the severity of that limit */
	bool hides_master;           /* that limit keeps redoubt from querying a master */
	struct format_ctx format;
	struct deployment_state all;
	struct writes_state writes;
	const struct group *failover_of; /* the group whose failover state is cached */
	struct failover_state failover;
	struct headline *h;

	/* --- the choice --- */
	struct line line;
	struct problem about;                 /* the values of its placeholders */
	char detail[SENTENCE_BYTES];          /* the value of {said} */
	const struct failover_record *change; /* the completed change of master that is reported */
	const struct root_cause *cause;
	bool cause_replaces;            /* the statement would only be a symptom of that cause */
	bool is_electing;               /* a cluster is down for the second or two of an election */
	const struct group *kept_group; /* has an old master's writes that await a decision */
	const struct kept_writes *kept; /* those writes */
	const struct group *lost_group; /* has a loss that nobody has acknowledged */
	enum headline_subject subject;
	const struct group *unprotected; /* has no automatic failover, which the line omits */
	bool has_more_unprotected;
	bool states_planned_stop;
	const struct node *noted_node; /* the server whose activity is the note */
};

/* One statement in three lengths. An empty form means the next longer one. */
struct wording {
	char text[SENTENCE_BYTES], brief[SENTENCE_BYTES], least[SENTENCE_BYTES];
};

/* These write into `text`, which must be an array. */
#define PUT(text, ...) text_format(text, sizeof(text), __VA_ARGS__)
#define ADD(text, ...) text_append(text, sizeof(text), __VA_ARGS__)
/* These return a text that is valid until the end of the enclosing block. */
#define SCRATCH                ((char[SENTENCE_BYTES]){""})
#define EXPAND(t, p, template) headline_expand(t, p, template, SCRATCH)
#define SHORTEN(t, text)       problem_shorten_addresses(&(t)->format, text, SCRATCH, SENTENCE_BYTES)

/* Chooses a row of headline_sentences.h. Always returns true. */
bool headline_choose(struct headline_ctx *t, enum headline_sentence_id id);
/* Returns the failover state of g. It is valid until the next call for another group. */
const struct failover_state *headline_failover(struct headline_ctx *t, const struct group *g);

/* Sets the advice to the plan's next step, preferably one about the statement's group. */
void headline_advise_next(const struct headline_ctx *t);

/* --- headline_wording.c --- */
/* Writes all text of t->h from what was chosen. */
void headline_word(struct headline_ctx *t);
/* Expands a template with the values of p. Returns out. */
char *headline_expand(const struct headline_ctx *t, const struct problem *p, const char *template,
		      char out[static SENTENCE_BYTES]);
/* Appends a clause, if it is not empty. Names g (may be NULL) if the Sentinels monitor several. */
void headline_append(const struct headline_ctx *t, char text[static SENTENCE_BYTES],
		     const struct group *g, const char *clause);

/* Words the statement for lost_group. */
void headline_word_loss(const struct headline_ctx *t, struct wording *out);

/* --- headline_facts.c --- */
/* Appends what the dashboard shows in its panes. */
void headline_add_facts(struct headline_ctx *t);
/* Appends that g has no automatic failover, and why unless that is known from the statement. */
void headline_add_no_failover(struct headline_ctx *t, const struct group *g);
/* Writes the warning alone, such as "no automatic failover of 7001". g must lack its failover. */
void headline_word_no_failover(struct headline_ctx *t, const struct group *g,
			       char out[static SENTENCE_BYTES]);

/* --- headline_news.c --- */
/* The only warning is about a server that is catching up. */
bool headline_progress(struct headline_ctx *t);
/* The only warning is about servers that are down as planned. */
bool headline_planned_stop(struct headline_ctx *t);
/* Beside another statement, uses a free second row to say why those servers get no step. */
void headline_note_planned_stop(const struct headline_ctx *t);
/* Returns a server that is catching up or joining while nothing else is wrong; or NULL. */
const struct node *headline_active_node(const struct headline_ctx *t);
/* Returns the template for what that server is doing. */
const char *headline_activity(const struct headline_ctx *t, const struct node *n);

/* Returns the group of the latest failover, if that explains the verdict; else NULL. */
const struct group *headline_changed_group(const struct headline_ctx *t);
/* Reports a change of master instead of the pause, the fence and the reconnections that it causes. */
bool headline_change_running(struct headline_ctx *t);
/* Clients that left, or a recent failover, outage, restart or resync. */
bool headline_news(struct headline_ctx *t);

/* --- headline_outage.c --- */
/* The end of an election: some nodes still refuse clients, until gossip reaches them. */
bool headline_promotion_spreads(struct headline_ctx *t);
bool headline_cluster_down(struct headline_ctx *t);
/* A large part of the servers does not respond, most likely for one common cause. */
bool headline_many_down(struct headline_ctx *t);
/* Several servers are down while clients can still write. */
bool headline_several_down(struct headline_ctx *t);

/* The leading problem is a master that does not respond. Always returns true. */
bool headline_master_down(struct headline_ctx *t);
/* The master is up, but the Sentinels could not replace it. */
bool headline_no_failover(struct headline_ctx *t);
/* True if the obstacle only describes the replica whose failing resync is the leading problem. */
bool headline_is_failing_resync(const struct headline_ctx *t, const struct problem *obstacle);
/* Sets t->unprotected, preferably to the statement's own group. */
void headline_find_unprotected(struct headline_ctx *t);
/* True if too few Sentinels can vote. */
bool headline_lacks_sentinels(const struct problem *p);
/* Writes why a failover would not work, such as "2 of 3 Sentinels are down". */
void headline_describe_blocker(const struct headline_ctx *t, const struct readiness_reason *why,
			       char out[static SENTENCE_BYTES]);

#endif
