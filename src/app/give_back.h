/* Gives the kept writes of an old master to the new one, or saves them to a file, or throws them away. Needs no screen.
 *
 *   g = give_back_open(app, set, why, sizeof(why));        looks at the new master; nothing is changed
 *   ... until g->stage is GIVE_PLANNED: g->plan says what can be given back
 *   give_back_start(app);                                  once the operator has agreed
 *   ... until !give_back_is_busy(app): g->outcome says how it went
 *
 * The loop does the work, and there is one give-back at a time. Afterwards each key either is exactly what the old master
 * would hold by now, or is untouched and listed in the plan. */
#ifndef APP_GIVE_BACK_H
#define APP_GIVE_BACK_H

#include "app/kept_set.h"
#include "config/options.h"
#include "kept/plan.h"
#include "model/sheet.h"

struct give_back_work;

enum give_stage {
	GIVE_LOOKING, /* finds out what the new master has changed since */
	GIVE_BLOCKED, /* cannot be done now: outcome says why */
	GIVE_PLANNED, /* waits for the operator */
	GIVE_RUNS,
	GIVE_STOPPED, /* between two transactions; can be continued */
	GIVE_FAILED,  /* something went wrong; can be continued as well */
	GIVE_DONE,
};

enum give_form { GIVE_TO_MASTER, GIVE_TO_FILE, GIVE_TO_NOBODY, GIVE_FORMS };

struct give_back {
	struct app *app;
	uint32_t set_id; /* id of the set at the keeper */
	enum give_stage stage;
	enum give_form form;
	char name[NAME_BYTES]; /* the set's name, which the operator types to agree */
	struct endpoint from, to;
	struct plan *plan;  /* NULL until GIVE_PLANNED */
	bool is_lost;       /* the writes are gone: only that news can be dismissed */
	char unproven[200]; /* why the new master's changes are not all known; "": they are */
	/* Writes: that the plan could give back; that were given back since; that were given back before it was made. */
	size_t planned, given, before;
	char refused[160]; /* the new master's error for the first refused write */
	char *directory;   /* where to save; NULL: the current one */
	struct buf
	    files[2]; /* the paths of the safe file and of the one to review; empty: not written */
	size_t page;  /* of the keys in the dialog */
	struct buf outcome;
	bool stopping;
	bool left; /* its sheet was closed while it ran */
	struct give_back_work *work;
};

/* Opens the give-back of a set, or returns it if it runs already. NULL with the reason in why. */
struct give_back *give_back_open(struct app *app, const struct kept_set *s, char *why, size_t size);
/* Chooses what to do with the writes. Does nothing while something is being done. */
void give_back_choose(struct app *app, enum give_form form);
/* Starts, or continues what was stopped. False: it cannot be done now. */
bool give_back_start(struct app *app);
/* Stops before the next transaction. */
void give_back_stop(struct app *app);
bool give_back_is_busy(const struct app *app);
void give_back_tick(struct app *app);
/* Closes the sheet. A give-back that runs goes on, any other is freed. */
void give_back_close(struct app *app);
/* Frees it even if it runs: the program ends. */
void give_back_free(struct app *app);

/* Returns how many writes are left to the operator. */
size_t give_back_left(const struct give_back *g);

/* give_back_sheet.c */
void give_back_fill_sheet(const struct app *app, struct sheet *s);
/* Adds a page of the keys with what happens to each. */
void give_back_add_keys(const struct give_back *g, struct sheet *out);
/* Shows the next or the previous page of keys. */
void give_back_turn_page(struct app *app, int step);

/* give_back_list.c: appends the line for a row of the plan. */
void give_back_format_row(const struct give_back *g, size_t row, enum output_format format,
			  struct buf *out);

#endif
