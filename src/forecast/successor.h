/* Judges what clients would lose with a certain replica as master, by its state and by its settings, of which many count
 * only for a master. forecast.h says whether the replica can be promoted at all. */
#ifndef FORECAST_SUCCESSOR_H
#define FORECAST_SUCCESSOR_H

#include "forecast/forecast.h"

enum successor_state {
	SUCCESSOR_FINE,
	SUCCESSOR_FORGETS, /* clients lose nothing, until a restart takes its new role away */
	SUCCESSOR_ASKED,   /* a setting decides, and the server has not told it yet */
	SUCCESSOR_UNSURE,  /* a setting decides, and our user may not read it */
	SUCCESSOR_COSTS,   /* clients can go on, at a price */
	SUCCESSOR_WORSE,   /* it would refuse writes, or lose keys */
};

struct successor {
	enum successor_state state;
	char text
	    [150]; /* the worst thing, behind the server's name: "would refuse every write: ..." */
	char cure[80];    /* "raise its maxmemory", or "" */
	const char *harm; /* what follows "would", for SUCCESSOR_WORSE: "refuse writes"; else "" */
	bool is_shut; /* no replica could follow it: a planned move would end without a master */
};

#define SUCCESSOR_TEXT_BYTES 300

/* with_master: the old master becomes its replica, as in every planned move. */
void successor_of(const struct model *m, const struct group *g, const struct node *replica,
		  bool with_master, struct successor *out);
/* True if a replica in sync has fewer keys than its master: it evicts by a maxmemory of its own, or was changed. */
bool successor_lacks_keys(const struct model *m, const struct group *g, const struct node *replica,
			  struct successor *out);
/* Returns what the next master would do worse if the present one fails, as words behind "would": "refuse writes"; "":
 * nothing. f: the forecast of a crash. *certain: true if that holds for every replica that may be chosen. */
const char *successor_harm(const struct model *m, const struct group *g, const struct forecast *f,
			   bool *certain);
/* Returns the next replica that the forecast of a crash may choose and that has a drawback; NULL: no more. *cursor starts at 0. */
const struct node *successor_next_drawback(const struct model *m, const struct group *g,
					   const struct forecast *f, size_t *cursor,
					   struct successor *out);
/* Writes "127.0.0.1:6380 would refuse every write: ... Raise its maxmemory". */
char *successor_words(const struct node *replica, const struct successor *s, char *out,
		      size_t size);
/* True if the master would still accept writes after its demotion, and lose them; then writes why, and the cure. A cluster's
 * replica redirects its clients instead. */
bool successor_leaves_writable(const struct model *m, const struct group *g, char *out,
			       size_t size);
/* True while the choice of a replica waits for a setting that a server was asked for, or for round-trip times. */
bool successor_is_asked(const struct model *m, const struct group *g);

#endif
