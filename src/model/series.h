/* What a node's numbers were over the last ten minutes, for graphs and trends. */
#ifndef MODEL_SERIES_H
#define MODEL_SERIES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#define SERIES_STEP_MS 2000 /* one cell: the average of what came in that time */
#define SERIES_CELLS   300  /* ten minutes */

/* X(id, name, unit): the lines that a node has. */
#define SERIES(X)                                                                                  \
	X(SERIES_OPS, "ops/s", UNIT_NUMBER)                                                         \
	X(SERIES_CLIENTS, "clients", UNIT_NUMBER)                                                   \
	X(SERIES_MEMORY, "memory", UNIT_BYTES)                                                      \
	X(SERIES_INPUT, "network in", UNIT_BYTES_A_SECOND)                                          \
	X(SERIES_OUTPUT, "network out", UNIT_BYTES_A_SECOND)                                        \
	X(SERIES_HIT_RATE, "hit rate", UNIT_PERCENT)                                                \
	X(SERIES_LAG, "lag", UNIT_BYTES)                                                            \
	X(SERIES_LATENCY, "latency", UNIT_MS)                                                       \
	X(SERIES_DELAY, "delay", UNIT_SECONDS)

enum series_unit { UNIT_NUMBER, UNIT_BYTES, UNIT_BYTES_A_SECOND, UNIT_PERCENT, UNIT_MS, UNIT_SECONDS };
enum series_id {
#define X(id, name, unit) id,
	SERIES(X)
#undef X
	SERIES_COUNT
};

/* Cells by time, so that a gap stays a gap: the time t on the monotonic clock is in the cell of the
 * number t / SERIES_STEP_MS + 1, which is kept at that number modulo SERIES_CELLS. Complete ones take two
 * bytes, or one bit while their line has only ever had one value. */
struct series {
	int64_t newest;                             /* cell number; 0: nothing yet */
	float now[SERIES_COUNT];                    /* of the newest cell, as it is; NAN: not known */
	uint16_t counts[SERIES_COUNT];              /* values in the newest cell */
	uint16_t constant[SERIES_COUNT];            /* the only value of a line, plus 1; 0: none yet */
	uint8_t column[SERIES_COUNT], width;        /* a line's column in `cells`, from 1; 0: it is constant */
	uint16_t *cells;                            /* SERIES_CELLS rows of `width`; owned */
	uint8_t known[SERIES_CELLS * SERIES_COUNT / 8 + 1]; /* the cells that have their line's constant */
};

void series_free(struct series *s);
/* The copy keeps its cells in `room`, and must not be written or freed. */
struct series series_snapshot(const struct series *s, uint16_t room[static SERIES_CELLS * SERIES_COUNT]);

/* By place; NAN: not known. A complete cell is rounded to ten bits behind the first digit, which is finer than any
 * graph: whole numbers up to 2047 stay what they are. */
float series_cell(const struct series *s, enum series_id id, size_t place);
void series_line(const struct series *s, enum series_id id, float out[static SERIES_CELLS]);
void series_set_cells(struct series *s, enum series_id id, size_t place, size_t count, float value);

struct node;
/* Takes the node's numbers of now: called for each INFO that was applied. Allocates n->series.
 * Hit rate and lag are learnt at other times: those come through series_add. */
void series_note(struct node *n, int64_t now_ms);
/* One value; one that is not finite, or older than the newest cell, is left out. */
void series_add(struct node *n, enum series_id id, double value, int64_t now_ms);
/* What drop knows and keep does not, when two nodes turn out to be one. Either may be NULL. */
void series_merge(struct series **keep, struct series **drop);
/* Something of it is within the last ten minutes. */
bool series_is_recent(const struct series *s, int64_t now_ms);
/* Cells between two values that are at most hold_ms apart have the first one's. */
void series_fill(struct series *s, int64_t hold_ms);
/* Nothing is known of after then. */
void series_cut(struct series *s, int64_t until_ms);
/* The last `count` values up to now, oldest first; NAN for gaps; s NULL: all gaps. Each value is the
 * average of `step` cells (at least 1) that begin at a multiple of it, so that old values stay as
 * they are while time goes on. A value holds for hold_ms where no newer one came: the time between
 * two polls is no gap. */
void series_read(const struct series *s, enum series_id id, int64_t now_ms, int64_t hold_ms,
		 size_t step, float *out, size_t count);
/* Starts to load the newest `count` cells of all lines (base/cpu_cache.h). s may be NULL. */
void series_warm(const struct series *s, size_t count);
/* Returns the number of cells from the oldest value of any kind up to now, but at least `least`. */
int series_age(const struct series *s, int64_t now_ms, int least);
const char *series_name(enum series_id id);
enum series_unit series_unit_of(enum series_id id);

/* --- the last samples as they came, for trends --- */
struct history;
void history_add(struct history *h, int64_t at_ms, int64_t value);
/* index 0 is the oldest; returns false past the end. */
bool history_at(const struct history *h, size_t index, int64_t *at_ms, int64_t *value);

#endif
