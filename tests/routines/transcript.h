/* The status lines of a replay and the judge's findings, each with its start and duration. */
#ifndef ROUTINES_TRANSCRIPT_H
#define ROUTINES_TRANSCRIPT_H

#include "judge.h"

enum transcript_part { WITH_STATUS = 1, WITH_VIOLATIONS = 2, WITH_TRUTH = 4 };

struct transcript *transcript_new(const struct truth *truth);
void transcript_free(struct transcript *transcript);
void transcript_add(struct transcript *transcript, char *const rows[JUDGED_ROWS], int64_t at_ms);
/* The text is judged together with the next frame. */
void transcript_add_text(struct transcript *transcript, enum scope scope, const char *text,
			 int64_t at_ms);
void transcript_write(const struct transcript *transcript, unsigned parts, struct buf *out);

#endif
