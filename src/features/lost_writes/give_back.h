/* Gives an old master's lost writes back to the new master, saves them to a file, or discards them.
 * Needs no screen.
 *
 *   g = give_back_open(app, set, why, sizeof(why));   queries the new master; changes nothing
 *   ... until g->stage is GIVE_PLANNED: g->plan lists the writes that can be given back
 *   give_back_start(app);                             after the operator has confirmed
 *   ... until !give_back_is_busy(app): g->outcome has the result
 *
 * The event loop does the work, and there is one give-back at a time. Afterwards each key either
 * has exactly the value that it would have at the old master, or is untouched and listed in the
 * plan. The exceptions are the risks of give_back_add_risks. */
#ifndef LOST_WRITES_GIVE_BACK_H
#define LOST_WRITES_GIVE_BACK_H

#include "features/lost_writes/lost_writes.h"
#include "model/action/sheet.h"
#include "config/options.h"
#include "features/lost_writes/plan.h"
#include "features/lost_writes/write_set.h"

#define GIVE_BACK_IN_USE "somebody else is deciding about kept writes right now"

struct give_back_work;
struct give_remote;

/* Other processes receive these numbers (dialog_state.h). */
enum give_stage {
	GIVE_CHECKING, /* checking which keys the new master has changed */
	/* The writes cannot be given back now; give_back.outcome has the reason. */
	GIVE_BLOCKED,
	GIVE_PLANNED, /* the plan is ready, and the operator has to confirm it */
	GIVE_RUNS,
	GIVE_STOPPED, /* stopped between two transactions; can be resumed */
	GIVE_FAILED,  /* ended with an error; can be resumed */
	GIVE_DONE,
	GIVE_UNKNOWN, /* contact with the process that does the work was lost */
};

enum give_mode { GIVE_TO_MASTER, GIVE_TO_FILE, GIVE_DISCARD, GIVE_MODES };

struct give_back {
	struct app *app;
	uint32_t set_id; /* id of the write_set that holds the lost writes */
	enum give_stage stage;
	enum give_mode mode;
	/* The replication group's name, which the operator types to confirm. */
	char name[NAME_BYTES];
	struct endpoint from, to; /* addresses of the old and the new master */
	struct plan *plan;        /* which writes can be given back; NULL until GIVE_PLANNED */
	bool is_lost; /* the writes are gone; the operator can only dismiss the report */
	/* Why redoubt could not read all of the new master's changes; "" if it could. */
	char unproven[WITH_ADDRESSES(1, 200)];
	/* Numbers of lost writes. planned: the plan can give them back. given: given back under
	 * this plan. before: already given back when the plan was made. */
	size_t planned, given, before;
	char refused[160]; /* the new master's error for the first refused write */
	char *directory;   /* directory for saved writes; NULL: the working directory */
	/* Paths of the saved files: [0] has the writes that could be given back, and [1] has
	 * the skipped ones. A path is empty if its file was not written. */
	struct buf files[2];
	size_t page; /* current page of keys in the dialog */
	struct buf outcome;
	bool stopping;
	bool is_dialog_closed; /* the dialog was closed while the give-back ran */
	struct give_back_work *work;
	struct give_remote *remote; /* NULL unless another process keeps the writes */
};

extern const struct dialog_kind give_back_dialog; /* ui_give_back.c */

/* Returns the name of the action in the log, such as "save-writes". */
const char *give_mode_name(enum give_mode mode);

/* Prepares to give the lost writes in s back to the new master, and changes no data. If that
 * give-back is already running, returns it. On failure, returns NULL with the reason in `why`. */
struct give_back *give_back_open(struct app *app, const struct write_set *s, char *why,
				 size_t size);
/* Returns the give-back that is open or runs, or NULL. */
struct give_back *give_back_current(const struct app *app);
/* Chooses whether the lost writes are given back, saved or discarded. Has no effect while the
 * give-back is running. */
void give_back_choose(struct app *app, enum give_mode mode);
/* Starts or resumes the give-back. Returns false if that is not possible now. */
bool give_back_start(struct app *app);
/* Stops a running give-back before its next transaction. */
void give_back_stop(struct app *app);
void give_back_tick(struct app *app);
/* Closes the give-back dialog. A running give-back continues; an idle one is freed. */
void give_back_close(struct app *app);

/* Returns the number of writes that the operator has to handle manually. */
size_t give_back_remaining(const struct give_back *g);

/* Fills the give-back dialog with the current state (give_back_dialog.c). */
void give_back_fill_dialog(const struct app *app, struct sheet *s);
/* Adds one page of keys to the dialog, with the result for each key. */
void give_back_add_keys(const struct give_back *g, struct sheet *out);
/* Adds the warnings that apply although no conflict was found. */
void give_back_add_risks(const struct give_back *g, struct sheet *out);
/* Shows the next or the previous page of keys. */
void give_back_turn_page(struct app *app, int step);

#endif
