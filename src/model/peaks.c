#include "model/peaks.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"

#define MINUTE_MS 60000

static const struct {
	int first, count; /* places */
	int minutes;      /* of a cell */
} spans[PEAK_SPANS] = {
    [PEAKS_HOUR] = {0, PEAKS_HOUR_CELLS, 1},
    [PEAKS_DAY] = {PEAKS_HOUR_CELLS, PEAKS_DAY_CELLS, 15},
};

int peaks_cell_count(enum peak_span span)
{
	return spans[span].count;
}

int64_t peaks_cell_ms(enum peak_span span)
{
	return (int64_t)spans[span].minutes * MINUTE_MS;
}

/* --- twelve bits a cell ---------------------------------------------------------------------- */

/* A code counts a float's exponent and first six bits from LEAST on. Higher values have higher codes. */
#define DROPPED_BITS 17
#define LEAST        0x1p-10f

enum { CODE_GAP, CODE_ZERO, CODE_LEAST };

static uint32_t upper_bits(float value)
{
	uint32_t bits;

	memcpy(&bits, &value, sizeof(bits));
	return (bits + (1u << (DROPPED_BITS - 1))) >> DROPPED_BITS;
}

static unsigned code_of(float value)
{
	if (isnan(value))
		return CODE_GAP;
	if (value < LEAST)
		return CODE_ZERO;
	uint32_t code = upper_bits(value) - upper_bits(LEAST) + CODE_LEAST;

	return code < PEAK_CODE_MAX ? code : PEAK_CODE_MAX;
}

static float value_of(unsigned code)
{
	float value;

	if (code < CODE_LEAST)
		return code == CODE_ZERO ? 0 : NAN;
	uint32_t bits = (code - CODE_LEAST + upper_bits(LEAST)) << DROPPED_BITS;

	memcpy(&value, &bits, sizeof(value));
	return value;
}

unsigned peaks_code(const struct peaks *p, enum peak_line line, int place)
{
	const uint8_t *at = &p->codes[line][place * 3 / 2];

	return (at[0] | (unsigned)at[1] << 8) >> (place % 2 * 4) & PEAK_CODE_MAX;
}

void peaks_set_code(struct peaks *p, enum peak_line line, int place, unsigned code)
{
	uint8_t *at = &p->codes[line][place * 3 / 2];
	int shift = place % 2 * 4;
	unsigned others = (at[0] | (unsigned)at[1] << 8) & ~((unsigned)PEAK_CODE_MAX << shift);
	unsigned both = others | code << shift;

	at[0] = (uint8_t)both;
	at[1] = (uint8_t)(both >> 8);
}

static void raise_code(struct peaks *p, enum peak_line line, int place, unsigned code)
{
	if (code > peaks_code(p, line, place))
		peaks_set_code(p, line, place, code);
}

/* --- time ------------------------------------------------------------------------------------ */

static int64_t minute_of(int64_t wall_ms)
{
	return max_i64(wall_ms, 0) / MINUTE_MS;
}

/* Returns the index of that minute's cell within the span. It can be outside. */
static int64_t index_of(const struct peaks *p, enum peak_span span, int64_t minute)
{
	return spans[span].count - 1 + minute / spans[span].minutes -
	       p->minute / spans[span].minutes;
}

static void shift_cells(struct peaks *p, enum peak_span span, int64_t passed)
{
	int end = spans[span].first + spans[span].count;

	for (int place = spans[span].first; place < end; place++) {
		bool is_kept = passed < end - place;
		int from = is_kept ? place + (int)passed : 0;

		for (enum peak_line line = 0; line < PEAK_LINES; line++)
			peaks_set_code(p, line, place,
				       is_kept ? peaks_code(p, line, from) : CODE_GAP);
		p->marks[place] = is_kept ? p->marks[from] : 0;
	}
}

/* If the clock was set back, the cells keep their age. */
static void move_to(struct peaks *p, int64_t minute)
{
	if (minute == p->minute)
		return;
	for (enum peak_span span = 0; span < PEAK_SPANS; span++) {
		int64_t passed = index_of(p, span, minute) - (spans[span].count - 1);

		if (passed > 0)
			shift_cells(p, span, passed);
	}
	p->minute = minute;
}

bool peaks_are_outdated(const struct peaks *p, int64_t wall_ms)
{
	return index_of(p, PEAKS_DAY, minute_of(wall_ms)) >= 2 * PEAKS_DAY_CELLS - 1;
}

/* --- writing and reading --------------------------------------------------------------------- */

void peaks_add(struct peaks **p, int64_t wall_ms, const struct peak_cell *cell)
{
	const int hour = PEAKS_HOUR_CELLS - 1, day = PEAKS_CELLS - 1;

	if (!*p) {
		*p = mem_alloc(sizeof(**p));
		(*p)->minute = minute_of(wall_ms);
	}
	move_to(*p, minute_of(wall_ms));
	for (enum peak_line line = 0; line < PEAK_LINES; line++) {
		unsigned code = code_of(cell->values[line]);

		raise_code(*p, line, hour, code);
		raise_code(*p, line, day, code);
	}
	(*p)->marks[hour] |= (uint8_t)cell->marks;
	(*p)->marks[day] |= (uint8_t)cell->marks;
}

void peaks_mark(struct peaks *p, int64_t from_wall_ms, int64_t to_wall_ms, enum peak_mark mark)
{
	if (p && minute_of(to_wall_ms) > p->minute)
		move_to(p, minute_of(to_wall_ms));
	for (enum peak_span span = 0; p && span < PEAK_SPANS; span++) {
		int64_t last = index_of(p, span, minute_of(to_wall_ms));

		for (int64_t i = max_i64(index_of(p, span, minute_of(from_wall_ms)), 0); i <= last;
		     i++)
			p->marks[spans[span].first + i] |= (uint8_t)mark;
	}
}

void peaks_read(const struct peaks *p, enum peak_span span, int64_t wall_ms, struct peak_cell *out)
{
	int count = spans[span].count;
	int64_t passed =
	    p ? max_i64(index_of(p, span, minute_of(wall_ms)) - (count - 1), 0) : count;

	for (int i = 0; i < count; i++) {
		bool is_kept = p && passed < count - i;
		int place = is_kept ? spans[span].first + i + (int)passed : 0;

		for (enum peak_line line = 0; line < PEAK_LINES; line++)
			out[i].values[line] = is_kept ? value_of(peaks_code(p, line, place)) : NAN;
		out[i].marks = is_kept ? p->marks[place] : 0;
	}
}

void peaks_merge(struct peaks **keep, struct peaks **drop)
{
	struct peaks *to = *keep, *from = *drop;

	*drop = NULL;
	if (!to || !from) {
		*keep = to ? to : from;
		return;
	}
	move_to(to, max_i64(to->minute, from->minute));
	move_to(from, to->minute);
	for (int place = 0; place < PEAKS_CELLS; place++) {
		for (enum peak_line line = 0; line < PEAK_LINES; line++)
			raise_code(to, line, place, peaks_code(from, line, place));
		to->marks[place] |= from->marks[place];
	}
	free(from);
}
