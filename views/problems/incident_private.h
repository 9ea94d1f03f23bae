/* The top of the Problems screen: the impact, the cause, the copies, and what must not be done. */
#ifndef PROBLEMS_INCIDENT_PRIVATE_H
#define PROBLEMS_INCIDENT_PRIVATE_H

#include "analysis/plan/plan_text.h"
#include "views/parts.h"

#define LABEL_COLUMNS 8

/* The levels of detail, from the most generous. The screen uses the first one that fits. */
enum density { DENSITY_FULL, DENSITY_SPACED, DENSITY_COMPACT, DENSITY_BRIEF };

/* Draws paragraphs from top to bottom. Without a pane, it only counts their lines. */
struct page {
	const struct pane *pane;
	int y, width;
	enum density density;
};

void page_label(const struct page *p, const char *label);
void page_text(struct page *p, int x, enum style_role role, const char *text);
void page_gap(struct page *p);

#define INCIDENT_ROWS_MAX  12
#define INCIDENT_HOLDS_MAX 6
enum copy_column { COPY_SERVER, COPY_STATE, COPY_HELD, COPY_RESTARTED, COPY_NOTE, COPY_COLUMNS };

/* The texts are in the arena that incident_of was given. */
struct incident {
	enum health health;
	const char *state; /* the status word of the impact */
	bool is_pane; /* on the dashboard, where the status line has the impact and the cause */
	const char
	    *effect; /* the impact without the leading problem; NULL if it says more than that */
	const char *impact, *brief_impact, *cause, *brief_cause;
	const char *demotion; /* the pending one, or NULL */
	const char *copies[INCIDENT_ROWS_MAX][COPY_COLUMNS];
	const char *holds[INCIDENT_HOLDS_MAX], *brief_holds[INCIDENT_HOLDS_MAX];
	size_t copy_count, hold_count; /* including those that found no room */
};

void incident_of(const struct view_context *c, const struct verdict *status, struct arena *texts,
		 struct incident *out);
/* Takes the impact from the status line if that has another status word, as while it is held. */
void incident_follow_status(const struct view_context *c, struct arena *texts, struct incident *in);
void incident_draw(struct page *p, const struct incident *incident);
/* Describes a step or a hold with the short names of the screen. */
void incident_describe(const struct view_context *c, const struct plan_step *step,
		       struct plan_text *out);

#endif
