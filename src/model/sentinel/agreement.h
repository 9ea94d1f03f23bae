/* Compares what each Sentinel says of one master, value by value. */
#ifndef SENTINEL_AGREEMENT_H
#define SENTINEL_AGREEMENT_H

#include "model/sentinel/agreement_fields.h"
#include "model/model.h"

struct agreement_cell {
	bool known;
	bool dissents;           /* from what most of those that answer say */
	bool passing;            /* as a switch of the last seconds explains */
	bool grave;              /* it dissents in what bites now, and that does not pass */
	int64_t since_ms;        /* monotonic, since when it dissents; 0: not known, or it does not */
	char text[ENDPOINT_TEXT_BYTES];
};

const char *agreement_name(enum agreement_field f);
const char *agreement_title(enum agreement_field f);
/* A value that one Sentinel reports, and whether the others differ. */
void agreement_cell(const struct model *m, const struct group *g, const struct sentinel_view *v,
		    enum agreement_field f, struct agreement_cell *out);
/* Gives the value that most answering Sentinels report; "" if none has. */
void agreement_most_say(const struct model *m, const struct group *g, enum agreement_field f, char *out,
			size_t size);
/* Its last vote, told by the others: an address, or the begin of an id that none of them has, or "" for
 * nobody. False: they have not said. */
bool agreement_vote(const struct model *m, const struct group *g, const struct sentinel_view *v,
		    char out[static ENDPOINT_TEXT_BYTES], int64_t *epoch);

/* True while a failover runs, and for a few seconds after it. */
bool agreement_is_switching(const struct model *m, const struct group *g, int64_t now_ms);
/* Writes the text of a cell; false if the value is unknown. */
bool agreement_number(int64_t value, char *out, size_t size);

#endif
