/*
 * The highest values of each master and of each deployment over the last hour and the last day,
 * for graphs. They are taken from the complete cells of the nodes' series (series.h), so a long
 * span never shows less than the last ten minutes did.
 *
 * Cells count by the wall clock, which unlike the monotonic one survives a reboot and a suspension.
 */
#ifndef MODEL_PEAKS_H
#define MODEL_PEAKS_H

#include "model/model.h"

enum peak_span { PEAKS_HOUR, PEAKS_DAY, PEAK_SPANS };

#define PEAKS_HOUR_CELLS 60
#define PEAKS_DAY_CELLS  96
#define PEAKS_CELLS      (PEAKS_HOUR_CELLS + PEAKS_DAY_CELLS)

enum peak_line {
	PEAK_OPS,
	PEAK_REPLY, /* of the slowest master, in ms */
	PEAK_LAG,   /* of the slowest replica, in seconds */
	PEAK_SHARE, /* of the fullest master, in percent of its maxmemory at that time */
	PEAK_MEMORY,
	PEAK_CLIENTS,
	PEAK_LINES
};

/* What happened within a cell. Key frames store the numbers. */
enum peak_mark {
	MARK_COMPLETE = 1, /* all masters reported at the same time */
	MARK_OUTAGE = 2,
	MARK_FAILOVER = 4,
	MARK_SWITCHOVER = 8,
};

/* A value in a cell has twelve bits, and is exact to 1 %. */
#define PEAK_CODE_MAX 4095

/* Each line has the hour's cells, then the day's, both oldest first. 0 is a gap. */
struct peaks {
	int64_t minute; /* of the newest cell, since 1970 */
	uint8_t codes[PEAK_LINES][PEAKS_CELLS * 3 / 2];
	uint8_t marks[PEAKS_CELLS];
};

/* The peaks of a master of the previous session, until its group is found. */
struct earlier_peaks {
	char name[NAME_BYTES];
	struct peaks *peaks; /* owned */
};

int peaks_cell_count(enum peak_span span);
int64_t peaks_cell_ms(enum peak_span span);

/* A cell's place is its index in a line; for key frames. */
unsigned peaks_code(const struct peaks *p, enum peak_line line, int place);
void peaks_set_code(struct peaks *p, enum peak_line line, int place, unsigned code);

struct peak_cell {
	float values[PEAK_LINES]; /* NAN: unknown */
	unsigned marks;
};

/* Raises the current cells to those values, and adds the marks. Allocates *p. */
void peaks_add(struct peaks **p, int64_t wall_ms, const struct peak_cell *cell);
/* Marks the cells of a period. p may be NULL. */
void peaks_mark(struct peaks *p, int64_t from_wall_ms, int64_t to_wall_ms, enum peak_mark mark);
/* Fills the span's cells, oldest first; the last one contains wall_ms. p NULL: all are gaps. */
void peaks_read(const struct peaks *p, enum peak_span span, int64_t wall_ms, struct peak_cell *out);
/* Moves *drop into *keep, which gets the higher value of each cell. Both may point to NULL. */
void peaks_merge(struct peaks **keep, struct peaks **drop);
/* True if all its cells are older than a day. */
bool peaks_are_outdated(const struct peaks *p, int64_t wall_ms);

#endif
