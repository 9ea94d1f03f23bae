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
 * plan. */
#ifndef LOST_WRITES_GIVE_BACK_H
#define LOST_WRITES_GIVE_BACK_H

#include "action/sheet.h"
#include "config/options.h"
#include "lost_writes/plan.h"
#include "lost_writes/write_set.h"

struct give_back_work;

enum give_stage {
	GIVE_CHECKING, /* finds the keys that the new master has changed */
	GIVE_BLOCKED,  /* not possible now; `outcome` has the reason */
	GIVE_PLANNED,  /* waits for the operator */
	GIVE_RUNS,
	GIVE_STOPPED, /* stopped between two transactions; can be resumed */
	GIVE_FAILED,  /* ended with an error; can also be resumed */
	GIVE_DONE,
};

enum give_mode { GIVE_TO_MASTER, GIVE_TO_FILE, GIVE_DISCARD, GIVE_MODES };

struct give_back {
	struct app *app;
	uint32_t set_id; /* id of the kept_set */
	enum give_stage stage;
	enum give_mode form;
	char name[NAME_BYTES]; /* the set's name, which the operator types to confirm */
	struct endpoint from, to;
	struct plan *plan; /* NULL until GIVE_PLANNED */
	bool is_lost;      /* the writes are gone; the operator can only dismiss the report */
	/* Why some of the new master's changes are unknown, or "". */
	char unproven[WITH_ADDRESSES(1, 200)];
	/* Numbers of writes: that the plan can give back, that were given back under this plan, and
	 * that were given back before it was made. */
	size_t planned, given, before;
	char refused[160]; /* the new master's error for the first refused write */
	char *directory;   /* where to save; NULL: the working directory */
	/* Paths of the file with safe writes and of the file to review; empty if not written. */
	struct buf files[2];
	size_t page; /* current page of keys in the dialog */
	struct buf outcome;
	bool stopping;
	bool left; /* the dialog was closed while the give-back ran */
	struct give_back_work *work;
};

/* Opens the give-back of a set, or returns it if it is already running. Returns NULL with the
 * reason in `why`. */
struct give_back *give_back_open(struct app *app, const struct write_set *s, char *why,
				 size_t size);
/* Chooses what to do with the writes. Has no effect while the give-back is busy. */
void give_back_choose(struct app *app, enum give_mode form);
/* Starts or resumes the give-back. Returns false if that is not possible now. */
bool give_back_start(struct app *app);
/* Stops before the next transaction. */
void give_back_stop(struct app *app);
bool give_back_is_busy(const struct app *app);
void give_back_tick(struct app *app);
/* Closes the dialog. A running give-back continues; any other is freed. */
void give_back_close(struct app *app);
/* Frees the give-back at exit, even if it is running. */
void give_back_free(struct app *app);

/* Returns the number of writes that the operator has to handle manually. */
size_t give_back_remaining(const struct give_back *g);

/* give_back_dialog.c */
void give_back_fill_dialog(const struct app *app, struct sheet *s);
/* Adds one page of keys to the dialog, with the result for each key. */
void give_back_add_keys(const struct give_back *g, struct sheet *out);
/* Shows the next or the previous page of keys. */
void give_back_turn_page(struct app *app, int step);

/* give_back_list.c: appends the line for a row of the plan. */
void give_back_format_row(const struct give_back *g, size_t row, enum output_format format,
			  struct buf *out);

#endif
