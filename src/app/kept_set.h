/* The writes that one old master took after it was replaced: its replication stream from the parting byte on (parting.h). */
#ifndef APP_KEPT_SET_H
#define APP_KEPT_SET_H

#include "app/parting.h"
#include "base/buf.h"
#include "facts/kept_facts.h"
#include "kept/kept.h"

#define DOOR_NAME_BYTES 40

struct app;
struct follower;
struct keeper;
struct old_stream;

struct kept_set {
	struct app *app;
	struct keeper *keeper;
	uint32_t id;
	struct parting parting;
	char name[NAME_BYTES]; /* the set's name; for a shard its old master's address */
	struct endpoint old_master, new_master; /* addresses when the set was made */
	struct kept *kept;                      /* NULL: wiped, or never here */
	struct follower *follower;              /* of the new master, as long as `kept` is here */
	/* The socket of another redoubt that has the writes (kept_elsewhere.h); "": none. */
	char door[DOOR_NAME_BYTES];
	uint32_t heard_round; /* round in which that redoubt last reported them */
	uint32_t also_round;  /* round in which a third one did */
	struct kept_facts facts;
	int64_t first_wall_ms, last_wall_ms; /* when the first and last write came here; 0: none */
	struct old_stream *stream;           /* NULL: this redoubt never read it */
	int64_t away_ms; /* since when the old master is not seen as master; 0: it is */
	/* The facts that the model was last told. */
	struct kept_facts told;
	bool is_told;
	int64_t told_ms;
	int64_t decide_by_ms; /* when undecided writes are wiped; 0: not set yet */
	bool busy;            /* being given back or saved: nothing else may change it */
};

/* Makes a set with the writes that were prefetched (prefetch.h), and reads on. */
struct kept_set *kept_set_new(struct app *app, struct keeper *keeper, uint32_t id,
			      const struct parting *p);
/* Makes a set whose writes are not here, only what is reported of them. */
struct kept_set *kept_set_without(struct app *app, struct keeper *keeper, uint32_t id,
				  const struct kept_facts *facts);
void kept_set_free(struct kept_set *s); /* wipes the writes; reports nothing */
/* Continues a set that seemed to be complete: the old master was only away, and takes writes again. */
void kept_set_revive(struct kept_set *s);
/* Opens a broken stream again, ends one that is over, and wipes writes on which nobody has decided in time. */
void kept_set_tick(struct kept_set *s, int64_t now_ms);
/* Changes the state and closes the stream. left: how many writes were neither given back nor saved. Wipes the writes if
 * nobody has to decide on them any more. */
void kept_set_becomes(struct kept_set *s, enum kept_state state, int64_t left, const char *why);
/* False while there is nothing to report: the old master may never accept a write. */
bool kept_set_has_news(const struct kept_set *s);
/* True if the writes are here and somebody has to decide on them. */
bool kept_set_is_open(const struct kept_set *s);

#endif
