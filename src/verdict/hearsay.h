/* What the members that answer say of one that does not answer here. Through a forwarded port or from a
 * jump host that is all there is to know of most of them. */
#ifndef VERDICT_HEARSAY_H
#define VERDICT_HEARSAY_H

#include "model/model.h"

enum hearsay_word {
	HEARSAY_NONE, /* nobody who answers says anything of now */
	HEARSAY_WELL,
	HEARSAY_DOWN, /* somebody lost it as well */
};

struct hearsay {
	enum hearsay_word word;
	int64_t since_ms;      /* down since then, by the servers' own clocks; 0: not known */
	bool is_fed;           /* its master lists it as a replica that follows */
	bool link_down;        /* a replica that is well, but has lost its master */
	int64_t link_since_ms; /* 0: not known */
};

void hearsay_of(const struct model *m, const struct node *n, struct hearsay *out);
/* It answers here, or is well by what others say. */
bool hearsay_is_up(const struct model *m, const struct node *n);
/* It never answered here, nor did anything at its address: no word on the node itself. */
bool node_is_out_of_reach(const struct node *n);
/* The same, and there is nothing wrong with it: only what the operator named answers at all, so this is a
 * look from outside. */
bool node_is_well_out_of_reach(const struct model *m, const struct node *n);

#endif
