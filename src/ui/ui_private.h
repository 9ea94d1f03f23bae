/* Inside the screen's controller: what its files share. */
#ifndef UI_UI_PRIVATE_H
#define UI_UI_PRIVATE_H

#include <ev.h>

#include "app/app.h"
#include "output/file_save.h"
#include "tui/keys.h"
#include "tui/prompt.h"
#include "tui/screen.h"
#include "ui/attention.h"
#include "ui/ui.h"
#include "ui/ui_dialog.h"
#include "ui/ui_help.h"
#include "ui/ui_line.h"
#include "ui/ui_load.h"
#include "ui/ui_history.h"
#include "ui/ui_password.h"
#include "ui/ui_replay.h"
#include "ui/ui_tabs.h"
#include "views/view.h"

/* Rows of the table of screens; the one of a key is found by ui_screen_of. */
enum {
	SCREEN_DASHBOARD = 0,
	SCREEN_TREE,
	SCREEN_LAG,
	SCREEN_SLOTS,
	SCREEN_EVENTS,
	SCREEN_QUORUM,
	SCREEN_NODES,
	SCREEN_DOCTOR,
	SCREEN_FAILOVERS,
	SCREEN_FLEET,
	SCREEN_NODE,
	SCREEN_TRENDS = 12,
	SCREEN_ROLL,
	SCREEN_MAP, /* shares the tab of SCREEN_TREE, and is shown first */
	SCREEN_PROBLEMS,
	SCREEN_REPLIES,
	SCREEN_MEMKEYS,
	SCREEN_LOAD,
	SCREEN_LOAD_PANES, /* the first of them */
	SCREEN_COUNT = SCREEN_LOAD_PANES + LOAD_PANES
};

struct ui_screen {
	char key;                    /* none: only another screen leads to it */
	enum command command;
	const char *name, *short_name;
	const struct view_ops *ops;  /* NULL: a screen of several panes, or a screen that is not there yet */
	bool on_dashboard;
};
extern const struct ui_screen ui_screens[SCREEN_COUNT];

/* Where Esc leads back to from what Enter opened. */
struct ui_place {
	size_t screen;
	bool zoomed;
	uint32_t deployment_id, node_id;
};
#define BACK_MAX 8

/* Whose rows a view has. */
struct ui_rows {
	uint32_t deployment_id, node_id;
	bool has_selection; /* its cursor was moved to ui.selection */
};

struct ui {
	struct app *app;
	struct screen *screen;
	struct theme theme;
	struct theme_library *themes; /* read at the start */
	const char *theme_name;   /* of the settings or of a choice; NULL: the default */
	struct theme_choice *theme_choices;
	struct theme_picker *theme_picker; /* NULL: closed */
	enum graph_span span;
	struct view *views[SCREEN_COUNT]; /* by screen; NULL where there is none */
	struct ui_rows built_for[SCREEN_COUNT];
	struct selection selection; /* the group and node that the operator selected last, on any screen */
	int64_t selected_ms;
	size_t current;           /* screen */
	size_t focus;             /* screen whose view has the focus on the dashboard */
	size_t focus_chosen;      /* the same, whether there is room for it or not */
	bool zoomed;
	uint32_t node_id;         /* of the node's detail screen; 0: it is not open */
	uint32_t dashboard_node;  /* whose details the dashboard shows */
	struct ui_load load;
	struct memkeys *memkeys;
	struct ui_place back[BACK_MAX]; /* the last one is the next */
	size_t back_count;
	struct { int64_t at_ms; uintptr_t list; uint64_t row; } clicked; /* last; at_ms 0: none */
	bool picture_due;         /* the next frame is saved ... */
	char picture_path[SAVE_PATH_BYTES]; /* ... there; "": under a name of its own */
	struct ui_help help;
	bool prompting;
	struct prompt prompt;
	bool lining;              /* the `:` line is open */
	struct line line;
	struct action_menu *menu; /* NULL: closed */
	struct dialog dialog;
	uint32_t passed_over_id;  /* the group that was selected when line 2 led dialog or menu to another one; 0: none */
	uint32_t dead_selection_id; /* the selected server that is down, if passed_over_id is the dialog's own group */
	struct password_dialog password;
	bool frozen;
	int64_t frozen_at_ms;
	struct model *frozen_model; /* a copy of then: sorting, filters and other screens work on it */
	uint32_t deployment_id;
	uint32_t followed_id;     /* the deployment to which the cursor of the fleet has last led the header */
	/* the frame step */
	bool dirty, key_dirty;
	int header_rows;          /* in the last frame */
	struct shown_status status;
	struct doctor *doctor;
	struct risk_summary risks;
	struct judged judged;     /* with the last numbers that were taken */
	struct advice {
		struct judged judged; /* the last verdict for which line 2 named the key */
		int64_t drawn_ms;     /* 0: some key was pressed since */
	} advice[HEADLINE_ACTIONS + 1];
	struct {
		struct problem problem;
		int64_t since_ms, drawn_ms; /* its first and last frame; 0: none yet */
	} sick;                   /* the failing or slow master that the status line reported last */
	int64_t values_due_ms;    /* 0: no numbers wait */
	int64_t frame_ms, key_frame_ms, values_frame_ms;
	ev_io readable, writable;
	int64_t looked_ms;        /* for keys, within a turn */
	ev_timer again;           /* the next frame */
	ev_timer rest;            /* of an escape sequence */
	ev_signal on_winch, on_cont, on_tstp;
	bool headless;
	int64_t discovery_ends_ms; /* at the latest; 0: it has ended */
	bool opens_on_worst;      /* the first deployment to show is not chosen yet, and no key has come */
	struct ui_replay *replay; /* NULL live */
	struct history_replay *past; /* what is shown instead of the present; NULL: the present */
	struct past_search *past_search; /* for a file of the history; NULL: none runs */
	struct attention attention;
	int64_t attention_ms;     /* of the last look */
	char log_error[120], record_error[120];
};

/* --- ui_life.c --- */
/* struct screen_ops in app.h says what these do. */
struct ui *ui_open(struct app *app, struct buf *err);
void ui_close(struct ui *ui);
/* Presses the keys of --keys, draws one frame, appends it to out. */
bool ui_dump(struct ui *ui, struct buf *out, struct buf *err);
void ui_suspend(struct ui *ui); /* Ctrl-Z: until SIGCONT */

/* --- ui.c --- */
/* Draws at most 30 frames a second, numbers alone once an interval, nothing while the terminal has not
 * taken the last frame. */
void ui_frame(struct ui *ui, unsigned pending);
void ui_tick(struct ui *ui); /* the clock in the header */
/* What is drawn from: of the moment of the freeze, or the live one. */
const struct model *ui_model(const struct ui *ui);
const struct deployment *ui_shown_deployment(struct ui *ui, size_t *index, size_t *count);
enum deployment_kind ui_shown_kind(struct ui *ui);
struct view_context ui_context(struct ui *ui);
struct view *ui_focused_view(struct ui *ui);
bool ui_view_applies(struct ui *ui, const struct view *v);
void ui_all_stale(struct ui *ui);
/* Rows for what is shown now: anew when stale, unless somebody decides by them; always when the view
 * has those of another deployment. */
void ui_refresh_view(struct ui *ui, struct view *v, const struct view_context *c);
/* Only in the latter case: a key is for rows of what is shown. */
void ui_drop_rows_of_another(struct ui *ui, struct view *v, const struct view_context *c);
void ui_freeze(struct ui *ui);
void ui_unfreeze(struct ui *ui);
bool ui_has_dialog(const struct ui *ui); /* or the menu of actions */

void ui_draw(struct ui *ui); /* within a frame */
void ui_draw_view(struct ui *ui, struct view *v, const struct view_context *c, const struct pane *p, bool focused);
void ui_send_frame(struct ui *ui);

/* --- ui_screens.c --- */
bool ui_has_panes(const struct ui *ui); /* the screen that is shown: Tab and zoom do something */
size_t ui_screen_of(enum command cmd); /* SCREEN_COUNT: of none */
void ui_screens_open(struct ui *ui);
void ui_screens_close(struct ui *ui);
/* Rects of the dashboard; their views are screens. */
size_t ui_dashboard_panes(struct ui *ui, const struct view_context *c, int height, int width,
			  struct rect out[SCREEN_COUNT]);
/* Whether that one's view is in sight, alone or on the dashboard. */
bool ui_shows(struct ui *ui, size_t screen);
void ui_settle_focus(struct ui *ui, const struct rect *rects, size_t count);
void ui_move_focus(struct ui *ui, int step);
void ui_go_to(struct ui *ui, size_t screen); /* says so when it can't */
/* Whose details the dashboard shows: what is selected there, what is wrong, or the master. */
uint32_t ui_dashboard_node(const struct ui *ui, const struct view_context *c);
void ui_show(struct ui *ui, size_t screen); /* and nothing else */
void ui_show_deployment(struct ui *ui, uint32_t deployment_id);
void ui_move_deployment(struct ui *ui, int step);
/* On the fleet, the header is about the deployment of the selected master, or of the worst one. */
void ui_follow_fleet(struct ui *ui);

/* --- ui_selection.c --- */
/* Returns the operator's selection in the shown deployment. False: there is none. */
bool ui_selection_get(const struct ui *ui, struct selection *out);
/* Makes the row under the cursor of v the selection of all screens. */
void ui_selection_take(struct ui *ui, const struct view *v);
/* The same for what a new filter has found. */
void ui_selection_take_found(struct ui *ui, struct view *v);
/* As ui_action_context, but the selection also counts on a screen that has no row for it. */
struct action_context ui_selection_context(struct ui *ui);
/* Moves the cursor of a screen to the selection, if that has changed elsewhere. */
void ui_selection_show(struct ui *ui, size_t screen, const struct view_context *c);

/* --- ui_open.c: what Enter opens, and the way back --- */
void ui_push_location(struct ui *ui); /* Esc returns there */
/* True for a screen about one server or group, which lies over the screen that opened it. */
bool ui_is_detail_screen(size_t screen);
void ui_open_node(struct ui *ui, uint32_t node_id);
/* What the focused view wished for. */
void ui_open_wished(struct ui *ui, unsigned effect);
/* It had nothing to open: the selection's node, else its master, else the reason why not. */
void ui_open_anything(struct ui *ui, enum command cmd);
void ui_go_back(struct ui *ui);
/* Like ui_go_to, but Esc returns to the current screen. */
void ui_open_screen(struct ui *ui, uint32_t deployment_id, size_t screen);
/* A filter that finds nothing on the dashboard continues in the fleet, if it finds a master there. */
void ui_search_fleet(struct ui *ui);
/* The one whose tab is lit: that under a node's screen. */
size_t ui_screen_below(const struct ui *ui);

/* --- ui_command.c --- */
/* One key, wherever it goes: dialog, prompt, help, view or program. */
void ui_key(struct ui *ui, uint32_t key);
/* Keys that arrived together. Stops when redis-cli gets the terminal. */
void ui_keys(struct ui *ui, const uint32_t *keys, int count);
/* The focused view's, or the program's. */
void ui_command(struct ui *ui, enum command cmd);
/* What help, the menu and the theme picker have in common: the place moves within 0 to last, a page
 * at a time as well; redraw and suspend. False: the command is none of these. */
bool ui_overlay_command(struct ui *ui, enum command cmd, int page, int last, int *at);

/* --- ui_target.c --- */

/* Returns the action on clients, a script or a key that the deployment's worst problem calls for, and its context; NULL: none.
 * Just after line 2 has stopped naming the menu's key, it returns the action that the line meant, which may be demote. */
const struct action_kind *ui_advised_action(const struct ui *ui, uint32_t deployment_id, struct action_context *on);
/* The selection; for a kind that needs an aim and has none there, what that problem is about. */
struct action_context ui_aim_within(struct ui *ui, const struct action_kind *kind);
bool ui_disconnect(struct ui *ui, const char *argument, struct buf *err); /* :disconnect [NAME|ADDRESS] */

/* Returns what that key acts on: the group for which the status line names it. For f and c (HEADLINE_NO_KEY) it is otherwise
 * the master that it reports as failing or slow, unless the operator has selected another one since. Else it is the selection. */
struct action_context ui_aim(struct ui *ui, enum headline_key key);
void ui_check_quorum(struct ui *ui);
/* Remembers which key line 2 names in this frame, and for which verdict. */
void ui_aim_note(struct ui *ui);
/* Adds a line to a copy of the open dialog, if that is a failover of another set or to another server than the operator has selected. */
void ui_aim_tell(const struct ui *ui, struct sheet *sheet);

/* --- ui_action.c --- */
/* The command is another one: a name that was typed before is not meant for it. */
void ui_action_changed(struct ui *ui, const struct action *a);
struct selection ui_selected(struct ui *ui);
/* False if the cursor only rests where a list of servers has put it. */
bool ui_is_selected_by_hand(struct ui *ui);
/* What an action would act on now. */
struct action_context ui_action_context(struct ui *ui);
/* True: the history is shown, and it says so. Its ids mean other servers now, and nothing is done to them. */
bool ui_refuses_past(struct ui *ui);
void ui_open_action(struct ui *ui, const struct action_kind *kind);
/* Shows the only deployment in trouble, or else the fleet, if opens_on_worst is still set. */
void ui_open_on_worst(struct ui *ui);
/* The key of a failover, which follows line 2. */
void ui_open_failover(struct ui *ui);
/* at_once: what asks for no confirmation is sent with it. */
void ui_open_dialog(struct ui *ui, const struct action_kind *kind, const struct action_context *on,
		    bool at_once);
/* Shows an action that is already open. */
void ui_show_action(struct ui *ui, struct action *a);

/* --- screenshot_command.c --- */
/* The next frame, as a picture; path as for a report. */
void ui_want_picture(struct ui *ui, const char *path);
/* The frame was drawn. */
void ui_take_picture(struct ui *ui);

/* --- copy_command.c --- */
void ui_copy(struct ui *ui, enum command cmd);
/* Sends one line to the clipboard, without a notice. False: the terminal has none. */
bool ui_copy_line(struct ui *ui, const char *line);

/* --- ack_command.c --- */
/* Acknowledges all that is wrong in the selected deployment for so long: "30m", "off". False with the reason in err. */
bool ui_ack(struct ui *ui, const char *time, struct buf *err);
void ui_ack_key(struct ui *ui, enum command cmd);

/* --- ui_answer.c: the operator's answers for the recovery plan --- */

bool ui_answer_open(struct ui *ui, const char *argument, struct buf *err);
/* Opens the dialog for a step on a host, and for its question. */
struct plan_step;
void ui_answer_step(struct ui *ui, const struct plan_step *step);
/* Asks the operator to copy the file that the action of a backup step has saved. */
void ui_answer_backup(struct ui *ui, const struct action_context *on);
void ui_answer_complete(struct ui *ui, const char *typed, struct line_candidates *out);

/* --- ui_line_commands.c --- */
void ui_line_run(struct ui *ui, const char *text);
void ui_line_complete(void *user, const char *text, struct line_candidates *out);

#endif
