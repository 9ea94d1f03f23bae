/* A view: one pane's worth of the model. Reads a const model, draws with tui/, returns wishes. */
#ifndef VIEWS_VIEW_H
#define VIEWS_VIEW_H

#include "analysis/action/action_target.h"
#include "base/arena.h"
#include "analysis/status_line/headline.h"
#include "model/model.h"
#include "tui/graph.h"
#include "tui/keys.h"
#include "tui/list.h"
#include "tui/pane.h"
#include "tui/prompt.h"
#include "views/filter.h"
#include "views/graph_span.h"
#include "views/keymap.h"

struct plan_step;
struct timeline;

/* What a deployment's settings say of it. */
struct view_settings {
	const char *label;         /* shown as a badge; or NULL */
	bool read_only;
	const char *restart_command; /* or NULL */
};

/* The health of the deployment that is shown, judged once for all that want it: of 500 masters that takes a
 * while. */
struct judged {
	uint32_t deployment_id; /* 0: not yet */
	struct verdict verdict;
	enum headline_key key; /* that line 2 named for it */
	size_t problem_count;  /* as on the Problems screen; 0: not counted yet */
	bool is_worded;        /* its headline is cached in struct shown_status */
};

/* The status line of the previous frame. */
struct shown_status {
	uint32_t deployment_id;
	int64_t at_ms, held_ms; /* when it was built; since when it stands in for newer ones, or 0 */
	struct headline headline;
	uint32_t candidate_id; /* the replica that it visibly names as the candidate; or 0 */
};

/* A command of the `:` line that takes an argument or has no key. */
struct typed_command {
	const char *name, *argument, *help;
	enum key_use use;
};

/* What the views may look at; filled by the app before each rebuild. */
/* What every screen shows of the risks that have done no harm yet. */
struct risk_summary {
	size_t warnings; /* including critical ones */
	bool has_critical;
	const struct headline_risk *news; /* or NULL */
};

struct view_context {
	const struct model *model;
	int64_t now_ms, wall_ms;   /* now_ms stands still while the screen is frozen */
	int64_t live_now_ms;       /* goes on: for the alert line, which is never frozen */
	const struct model *live_model; /* as well; model is that of the freeze */
	int64_t interval_ms;
	bool low_bandwidth;        /* the clock has no seconds: frames are seconds apart */
	uint32_t deployment_id;    /* the one shown */
	int64_t shown_wall_ms;     /* of now_ms */
	int64_t looked_ms;         /* what happened until then is no news to the operator; 0: all is */
	bool discovering;          /* redoubt has just started, and some servers have not replied yet */
	bool past;                 /* frozen at a moment of the history */
	uint32_t node_id;          /* of a node's own screen, or whose details the dashboard shows; 0 elsewhere */
	size_t deployment_index, deployment_count; /* "1/3" */
	const char *label;         /* of the deployment's settings, shown as a badge; or NULL */
	bool read_only, frozen;
	bool is_demo;              /* redoubt owns the servers, and can start them */
	int64_t frozen_at_ms;      /* monotonic */
	const char *notice;        /* one-line message for the operator, or "" */
	enum health notice_health;
	const char *log_error;     /* --log's trouble, or "" */
	/* Of any deployment, for the fleet; NULL: nothing is known of the others. */
	struct view_settings (*settings)(const void *owner, uint32_t deployment_id);
	const void *settings_owner;
	bool recording;            /* --record */
	int64_t recording_bytes;   /* written so far */
	const char *recording_error; /* why it stopped, or "" */
	bool replay;               /* --replay: nothing is live */
	const char *replay_name;   /* of its file */
	const struct timeline *timeline; /* of a replay; NULL live */
	const struct keymap *keys; /* in force; NULL: as built in */
	bool (*typed_command_at)(size_t index, struct typed_command *out); /* false behind the last; or NULL */
	struct shown_status *status; /* NULL: the status line keeps nothing between frames */
	struct judged *judged;     /* NULL: each judges for itself */
	const struct risk_summary *risks; /* of the live deployment; or NULL */
	const struct endpoint *pending_demotion; /* the old master that redoubt will demote; or NULL */
	enum graph_style graph;    /* of [ui] */
	enum graph_span span;
	const char *muted_findings; /* of the doctor; or NULL */
	bool dashboard;            /* several panes: Tab and zoom do something */
	bool is_fleet;             /* the screen shows all deployments */
	bool is_load;              /* the screen is Load */
	bool has_selection;        /* the operator has selected a node */
	bool zoomed;               /* one of them alone */
};

/* What a view wishes for; the app carries it out. */
enum effect {
	EFFECT_NONE   = 0,      /* not mine: try the next one */
	EFFECT_REDRAW = 1u << 0,
	EFFECT_DONE   = 1u << 1, /* handled, nothing to draw */
	EFFECT_OPEN_NODE       = 1u << 2, /* the screen of the selection's node; Esc comes back */
	EFFECT_OPEN_DEPLOYMENT = 1u << 3, /* the dashboard of the selection's deployment */
	EFFECT_OPEN_FAILOVERS  = 1u << 4, /* the screen of all of them */
	EFFECT_ZOOM            = 1u << 5, /* the pane alone; Esc comes back */
	EFFECT_LIST_CLIENTS    = 1u << 6, /* the selection's node is asked for them, however many */
	EFFECT_OPEN_STEP       = 1u << 7, /* the dialog or the question of problems_view_step */
};

/* What is selected: for actions. Any may be 0. */
struct selection {
	uint32_t deployment_id, group_id, node_id;
	struct action_target aim; /* what is selected within that node */
};

struct view;
struct view_ops {
	const char *name, *title;
	unsigned topics;     /* TOPIC_ bits that make it stale */
	size_t state_size;   /* of the view's own struct, whose first member is struct view */
	bool uses_filter;
	bool of_all;         /* its rows are of every deployment, whichever is shown */
	const char *filter_help;  /* a filter that is a question: its name for the footer; else NULL */
	const char *filter_asks;  /* and for the prompt */
	/* Commands for which its act does something of its own, moving apart; the most useful first,
	 * ends with CMD_NONE. Hints in the footer come from it. NULL: none. */
	const enum command *takes;
	const char *enter_hint; /* for the footer; NULL: the label of the key */
	enum command first_hints[3]; /* the footer keeps these however narrow it is */
	/* For `:sort` and `:columns`: names of its columns, NULL at the end; and to sort by one (again:
	 * the other way round), or to show a list "a,b,c" of them. False: it has no such column. */
	const char *const *columns;
	bool (*sort)(struct view *v, const char *column);
	bool (*choose)(struct view *v, const char *list);
	/* For CMD_BY and `:by`: what it can be arranged by, NULL at the end; a hint for the footer. */
	const char *const *ways, *by_hint;
	bool (*by)(struct view *v, const char *way); /* false: not by that */
	void (*init)(struct view *v);
	void (*done)(struct view *v);
	/* Model to rows: the only callback that walks the model. */
	void (*rebuild)(struct view *v, const struct view_context *c);
	void (*draw)(struct view *v, const struct view_context *c, const struct pane *p, bool focused);
	unsigned (*act)(struct view *v, const struct view_context *c, enum command cmd);
	/* Rows it would like to have, for sharing out a screen; <= 0: all it can get. */
	int (*wanted_height)(const struct view *v, const struct view_context *c, int width);
	void (*selection)(const struct view *v, struct selection *out);
	/* Opens the fold that hides s, for the next rebuild. NULL: the view has no folds. */
	void (*reveal)(struct view *v, const struct selection *s);
	/* Appends the text for the clipboard. NULL, or no text: the selected server's address is copied. */
	void (*copy)(struct view *v, const struct view_context *c, struct buf *out);
	/* True when it makes sense for this kind of deployment (the slot map: clusters only). */
	bool (*applies)(enum deployment_kind kind);
};

struct view {
	const struct view_ops *ops;
	struct list list;
	struct arena texts;        /* the strings of its rows; a rebuild that uses it clears it first */
	char filter[PROMPT_BYTES]; /* "" none; a leading '!' inverts */
	struct filter_state filter_state;
	bool is_sorted;            /* by the operator: the cursor then stays with its row, moved or not */
	bool stale;                /* rebuild before the next draw */
	uint32_t opens;            /* with EFFECT_OPEN_NODE: this node; 0: the selection's */
};

struct view *view_new(const struct view_ops *ops);
void view_free(struct view *v);
void view_set_filter(struct view *v, const char *filter);
/* The operator has chosen another order. A cursor that nobody has moved returns to the first row. */
void view_order_changed(struct view *v, bool is_sorted);
/* Rebuilds the rows; twice if the filter changes between phrase and words. */
void view_rebuild(struct view *v, const struct view_context *c);
/* True when text passes the view's filter. A server or host that it mentions is found by its name and by its
 * address. A rebuild must test every row. */
bool view_matches_servers(struct view *v, const struct view_context *c, uint32_t deployment_id, const char *text);
/* The same for a node's row: it is found by its address and its host too. */
bool view_matches_node(struct view *v, const struct view_context *c, uint32_t node_id, const char *text);
/* Draws it; what the filter looks for is marked. */
void view_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused);
/* A command for which its act does something of its own. */
bool view_takes(const struct view *v, enum command cmd);
/* Moves the cursor to the row of that node, or else of its group. False: the view has neither. */
bool view_select(struct view *v, const struct view_context *c, const struct selection *s);
/* The stock handling of the moving commands on v->list. */
unsigned view_list_act(struct view *v, enum command cmd);

extern const struct view_ops agreement_view, map_view, topology_view, replication_view, slots_view, events_view,
	fleet_view, nodes_view, node_view, trends_view, last_failover_view, failovers_view, problems_view;
/* What Enter does to the selected group of servers: "open" or "close"; NULL: none is selected. */
const char *topology_view_enter(const struct view *v);
/* Returns the selected step of the recovery plan, valid until the next rebuild; or NULL. */
const struct plan_step *problems_view_step(const struct view *v);
/* Returns the problem of the selected row, or else the leading one. */
const struct problem *problems_view_problem(const struct view *v);
/* Returns the footer's label for Enter on the Problems screen. */
const char *problems_view_enter(const struct view *v, const struct view_context *c);
/* It shows figures that servers are asked for only then. */
bool slots_view_counts(const struct view *v);
/* Somebody has read the screen of events: what it showed of outages and critical events need not stay any longer. */
void events_view_seen(struct view *v);
/* The id of the failover that is selected there; 0: none, or another view. */
uint32_t failovers_view_selected(const struct view *v);

/* Not views, but drawn the same way. */
/* A screen that exists, and its key. */
struct tab {
	char key;
	const char *name, *short_name;
	bool has_count; /* of the problems and the doctor's warnings */
};
/* What is watched, the headline and the tabs: returns the lines used (fewer when the
 * screen is low). */
int header_draw(const struct pane *p, const struct view_context *c, const struct tab *tabs,
		size_t tab_count, size_t active);
void footer_draw(const struct pane *p, const struct view_context *c, const struct view *focused);
/* Draws the notice for the operator, if there is one, over the last lines of p. */
void notice_draw(const struct pane *p, const struct view_context *c);
enum help_topic { HELP_KEYS, HELP_LEGEND, HELP_COMMANDS, HELP_TOPICS };
/* Draws the last line of the help, which has no other focus. */
void footer_help_draw(const struct pane *p, const struct view_context *c, enum help_topic topic);
/* Draws one page of the help, or what `search` finds on all pages. Returns how far it can be scrolled. */
int help_draw(const struct pane *p, const struct view_context *c, enum help_topic topic, const char *search, int scroll);
/* The whole page, with its frame, on a screen of that width. */
int help_height(const struct view_context *c, enum help_topic topic, int width);
struct sheet;
/* The action sheet over the screen; typed is the prompt for the confirmation. Returns how far its lines
 * can be scrolled. */
int sheet_draw(const struct pane *p, const struct view_context *c, const struct sheet *sheet,
	       const struct prompt *typed);
struct menu;
/* The menu of actions over the screen; scrolls so that the selected entry is in view. `search` is NULL
 * unless one is being typed; `search_key` starts it. */
void menu_draw(const struct pane *p, struct menu *menu, const struct prompt *search, uint32_t search_key);
/* Is there one to be shown? */
bool last_failover_is_known(const struct view_context *c);
/* Panes of the dashboard for a size and kind: fills rects for the views given; returns how many
 * are visible. A zoomed dashboard shows only the focused one. */
struct rect { int y, x, height, width; size_t view; };
size_t dashboard_layout(struct view *const *views, size_t view_count, const struct view_context *c,
			int height, int width, struct rect *out, size_t max);
/* Draws a key and its label if both fit; a click there presses the key. Returns the next column. */
int view_hint(const struct pane *p, int x, uint32_t key, const char *label);
/* The same for the first key of a command, if it has one. */
int view_command_hint(const struct pane *p, int x, const struct view_context *c, enum command cmd, const char *label);

#endif
