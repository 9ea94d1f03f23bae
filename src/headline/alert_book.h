/* When an alert fires and when it is over: bookkeeping on what trouble.h finds. It has no queue. What could not be told in
 * time is told by what is true when there is room.
 *
 * A thing fires when it has lasted for its `for` time, and again if it gets worse. What is hidden behind something as bad
 * is not gone. The end is told after a while, four times as long each time the thing comes back, so what flaps is one
 * alert. */
#ifndef HEADLINE_ALERT_BOOK_H
#define HEADLINE_ALERT_BOOK_H

#include "headline/trouble.h"

struct alert_message {
	uint32_t number; /* for alert_book_done */
	bool resolved;
	enum trouble_kind kind;
	enum health health; /* as bad as it was when it fired */
	int64_t since_ms;   /* monotonic; 0 unknown */
	/* These three and the kind are the same when it is over. */
	char deployment[NAME_BYTES], subject[NAME_BYTES], addr[ENDPOINT_TEXT_BYTES];
	char text[TROUBLE_TEXT_BYTES], todo[240];
	char held[1000]; /* what was not told since the last one; "": nothing */
};

struct alert_book;
struct alert_book *alert_book_new(const struct alerts *rules); /* borrowed */
void alert_book_free(struct alert_book *b);

/* Once a second. */
void alert_book_look(struct alert_book *b, const struct model *m, int64_t now_ms);
/* What is due, the worst first; it counts as told. False: nothing is, or too much was told within this minute. */
bool alert_book_next(struct alert_book *b, const struct model *m, int64_t now_ms,
		     struct alert_message *out);
/* What became of a message. One that did not arrive is told again a minute later, a few times. */
void alert_book_done(struct alert_book *b, uint32_t number, bool arrived, int64_t now_ms);

#endif
