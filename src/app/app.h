/* The program while it runs: loop, model, watch, outputs, and the actions on their way.
 *
 * Data flow: watch -> app_sink (model_apply; topics collected) -> ev_prepare: outputs and screen
 * take what changed. Nothing else writes the model. */
#ifndef APP_APP_H
#define APP_APP_H

#include <ev.h>

#include "app/action/app_actions.h"
#include "app/output/logfile.h"
#include "app/net/network.h"
#include "config/options.h"
#include "model/model.h"
#include "io/poll/watch.h"
#include "output/output.h"
#include "app/output/service_errors.h"
#include "app/output/wait_notice.h"

struct demo;
struct detached_demotions;
struct journal_scan;
struct keeper;
struct history_loader;
struct ack_store;
struct family_store;
struct maintenance;
struct role_store;
struct history_store;
struct prober;
struct recorder;
struct replay;
struct file_save;
struct run;
struct sampler;
struct ui;

/* What the core asks of a screen, if there is one. src/ui has it, main.c brings the two together. */
struct screen_ops {
	/* Headless for --dump. NULL with the reason in err. */
	struct ui *(*open)(struct app *app, struct buf *err);
	void (*close)(struct ui *ui); /* restores the terminal; NULL is legal */
	bool (*dump)(struct ui *ui, struct buf *out, struct buf *err);
	void (*frame)(struct ui *ui, unsigned pending); /* once a turn of the loop */
	void (*tick)(struct ui *ui);
	void (*look_for_keys)(struct ui *ui); /* between two replies */
	void (*close_dialog)(struct ui *ui);
	void (*action_changed)(struct ui *ui, const struct action *a); /* its command is another one */
};

/* Beside the TOPIC_ bits: something to draw that the model does not know, such as a notice or a sheet. */
#define PENDING_DRAW (1u << 31)

struct app {
	const struct options *options;
	struct ev_loop *loop;
	struct model *model;
	struct watch *watch;           /* NULL in a replay */
	struct prober *prober;               /* --probe, :probe; NULL in a replay */
	struct sampler *sampler;       /* of client endpoints; NULL in a replay */
	struct recorder *recorder;     /* --record; NULL without */
	struct record_reopening *record_reopening; /* after SIGHUP, until the old file is closed; else NULL */
	uint64_t record_inode;         /* of the file */
	struct ack_store *ack_store; /* NULL: acknowledgements are not kept */
	struct history_store *history;       /* the history; NULL: none is kept */
	char no_history[300];          /* why */
	struct history_loader *history_load;   /* the session before, as long as something of it is still to be played */
	int64_t looked_ms; /* the history until then is no news; 0: there is none */
	const struct credentials **secrets; /* that it keeps out */
	struct reply_feed *reply_feed; /* the screen's; NULL without one, and in a past that it has not shown */
	struct replay *replay;         /* --replay; NULL live */
	const struct network *network; /* how each deployment is reached */
	bool has_new_topology; /* since the loop last slept */
	struct secret_reload *secret_reload; /* NULL in a replay or demo */
	struct demo *demo;             /* --demo; NULL without */
	const struct screen_ops *screen;
	struct ui *ui;                 /* NULL without a screen */
	struct client_process *client; /* redis-cli, while it has the terminal; else NULL */
	int64_t client_ended_ms;       /* 0: none has run */
	struct run *run;               /* --switchover, --drain; else NULL */
	struct logfile *log;           /* --log; NULL without */
	struct logfile *events_out;    /* --events: standard output */
	struct buf *events_text;       /* the same in a replay */
	struct event_stream log_stream, events_stream;
	unsigned pending;              /* TOPIC_ bits and PENDING_DRAW since the last frame */
	int64_t interval_ms;
	int64_t poll_lag_ms; /* as last reported to the model */
	char operator_name[160];       /* user, and where from */
	char notice[SENTENCE_BYTES]; /* one line for the operator */
	enum health notice_health;
	int64_t notice_until_ms;
	struct app_action actions[APP_ACTIONS_MAX];
	struct journal_scan *journals; /* of unfinished switchovers; NULL in a replay */
	struct detached_demotions *detached_demotions; /* NULL unless this is a live dashboard */
	struct inventory_watch *inventories; /* a list; NULL: no deployment has labels for its nodes */
	struct name_lookups *name_lookups; /* NULL: host names are not looked up */
	struct alert_command *alert_command; /* on-alert; NULL: there is none */
	struct app_logs *server_logs;  /* NULL: none are read */
	struct target_fallback *fallback; /* NULL in a replay or a demo */
	int64_t sentinel_due_ms;          /* net/default_target.h: when port 6379 should have led to one; 0: not awaited */
	struct family_store *family_store; /* NULL: relations are not remembered */
	struct role_store *role_store; /* NULL: unsaved roles are not shared */
	char unsaved_newcomer[ID_BYTES]; /* run id of a new replica that is no node yet; or "" */
	struct maintenance *maintenance;
	struct keeper *keeper;         /* of lost writes; NULL unless this is a live dashboard or a service */
	ev_timer tick;
	ev_signal on_int, on_term, on_hup;
	ev_prepare flush;
	struct file_save *file_save; /* on its way to its file; NULL none */
	bool losses_said;              /* that the reader of --events is too slow */
	struct service_errors errors;
	struct wait_notices wait_notices;
	int exit_status;
	int signal_number;             /* of the signal that ended it; 0 none */
	int stop_requests;             /* SIGINT and SIGTERM; any number of hangups counts as one */
	int64_t woken_by_hangup_ms;    /* when a suspension ended without a terminal; 0: never */
	bool has_left;                 /* the operator chose to quit, and was warned of running actions */
	bool is_finishing;             /* the screen is closed, and actions go on */
	struct buf last_outcomes;      /* of those actions, for standard error */
	bool quitting;
	int64_t leave_asked_ms;        /* to leave, while an action was on its way; 0: not */
};

/* Runs the program as the options say on the network's targets and, with --demo, on the demo's.
 * Returns the exit status. */
int app_run(const struct options *o, const struct network *network, struct demo *demo,
	    const struct screen_ops *screen);

/* "redoubt: WHAT could not be written: why" on standard error; returns the exit status for it. */
int output_failed(const char *what, int error);
/* "redoubt: --log FILE: why" on standard error, and frees why; place: the option or the key. Returns false. */
bool app_file_error(const char *place, const char *path, struct buf *why);
/* "redoubt: WHAT: 3 lines lost: No space left on device". A reader that had enough is no trouble: false. */
bool output_losses(const char *what, const struct logfile_losses *losses);

/* The settings that a deployment came from. */
const struct settings *app_settings(const struct app *app, uint32_t deployment_id);
const char *app_section_name(const struct app *app, uint32_t deployment_id); /* "" if it is not configured */
bool app_is_read_only(const struct app *app, uint32_t deployment_id);

/* What the model, the views and the outputs count from: the clocks, in a replay those of the
 * recording. Frames, keys and notices go by the real ones. */
int64_t app_now_ms(const struct app *app);
int64_t app_wall_ms(const struct app *app);

/* One way in, for the watch and for a replay. */
unsigned app_observe(struct app *app, const struct observation *obs);
/* Reports a fact that no server sent (model/local_facts.h). Drops it if a number is out of range. */
void app_observe_local(struct app *app, enum question q, uint32_t node_id, union local_facts facts);
void app_tick(struct app *app, int64_t now_ms, int64_t wall_ms);
/* Reports to the model how far polls are behind their schedule, if that has changed. */
void app_report_poll_lag(struct app *app);
/* Events that have settled go to the log and to --events; all: the others as well, at the end. */
void app_pump_events(struct app *app, bool all);

/* Without a screen: turns the loop until everything that can be known is known, or some deadlines are over. */
void app_settle(struct app *app);

void app_redraw(struct app *app); /* at the next turn of the loop */
void app_flush(struct app *app);  /* what has changed goes to the screen */

/* For a screen. */
/* What redoubt cannot do while it goes on watching: on the screen for a while, or to standard error. */
void app_say_trouble(struct app *app, const char *what, const char *why);
void app_notice(struct app *app, enum health health, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
void app_set_interval(struct app *app, int64_t interval_ms);
/* Somebody looks at keys and load of that cluster's slots: to be said again each second. */
void app_want_slot_stats(struct app *app, uint32_t deployment_id);
/* Somebody looks at the clients of that node: to be said again each second. on_request: list them now, however many. */
void app_want_clients(struct app *app, uint32_t node_id, bool on_request);
/* A screen shows the load of that master: called with each frame. */
void app_want_load(struct app *app, uint32_t node_id);
void app_want_full_info(struct app *app, uint32_t node_id); /* the node is on the screen */
/* Notes a signal that is to end the program. True for the first one. */
bool app_note_signal(struct app *app, int number);
void app_quit(struct app *app);

#endif
