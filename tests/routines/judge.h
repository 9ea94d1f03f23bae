/* Finds the claims in a frame, and checks them against the truth. It knows only text. */
#ifndef ROUTINES_JUDGE_H
#define ROUTINES_JUDGE_H

#include "base/buf.h"
#include "rules.h"

#define JUDGED_ROWS 24

struct judge *judge_new(const struct truth *truth);
void judge_free(struct judge *judge);

/* Takes the frame that is on the screen from now on. */
void judge_read(struct judge *judge, char *const rows[JUDGED_ROWS]);
/* Takes facts, a plan or a dialog. Each is judged by that moment, until the next replaces it. */
void judge_read_text(struct judge *judge, enum scope scope, const char *text, int64_t at_ms);
/* The status rows, joined by " | ". */
const char *judge_status(const struct judge *judge);
/* The same without counters and layout, to tell whether two status lines are distinct. */
const char *judge_status_shape(const struct judge *judge);

/* Reports each rule that the frame violates at that moment, with the text that does. */
typedef void violation_handler(const char *violation, const char *kind, const char *text,
			       void *owner);
void judge_check(struct judge *judge, int64_t now_ms, violation_handler *report, void *owner);

#endif
