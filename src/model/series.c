#include "model/series.h"

#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/cpu_cache.h"
#include "base/mem.h"
#include "base/number.h"
#include "model/model.h"

static int64_t cell_of(int64_t now_ms)
{
	return now_ms < 0 ? 0 : now_ms / SERIES_STEP_MS + 1;
}

static size_t place_of(int64_t cell)
{
	return (size_t)(cell % SERIES_CELLS);
}

/* --- two bytes a cell ------------------------------------------------------------------------ */

/* Of a float without its sign the upper bits, from that of LEAST on: 63 powers of two, up to petabytes. */
#define NOISE_BITS 13
#define LEAST      0x1p-12f
#define CELL_MAX   (63u << 10)
#define CELL_GAP   UINT16_MAX

static uint32_t upper_bits(float value)
{
	uint32_t bits;
	memcpy(&bits, &value, sizeof(bits));
	return (bits + (1u << (NOISE_BITS - 1))) >> NOISE_BITS;
}

static uint16_t pack(float value)
{
	if (isnan(value))
		return CELL_GAP;
	if (!(value >= LEAST))
		return 0;
	uint32_t cell = upper_bits(value) - upper_bits(LEAST) + 1;
	return (uint16_t)(cell < CELL_MAX ? cell : CELL_MAX);
}

static inline float unpack(uint16_t cell)
{
	float value;
	if (cell == CELL_GAP || cell == 0)
		return cell == 0 ? 0 : NAN;
	uint32_t bits = (cell - 1u + upper_bits(LEAST)) << NOISE_BITS;
	memcpy(&value, &bits, sizeof(value));
	return value;
}

static inline uint16_t get_cell(const struct series *s, size_t id, size_t place)
{
	size_t bit = place * SERIES_COUNT + id;
	if (s->column[id] != 0)
		return s->cells[place * s->width + s->column[id] - 1];
	return s->known[bit / 8] >> bit % 8 & 1 ? (uint16_t)(s->constant[id] - 1) : CELL_GAP;
}

static void add_column(struct series *s, size_t id)
{
	size_t width = s->width;
	s->cells = mem_realloc(s->cells, SERIES_CELLS * (width + 1) * sizeof(*s->cells));
	for (size_t place = SERIES_CELLS; place-- > 0;) {
		uint16_t *row = &s->cells[place * (width + 1)];
		memmove(row, &s->cells[place * width], width * sizeof(*row));
		row[width] = get_cell(s, id, place);
	}
	s->column[id] = ++s->width;
}

static void put_cell(struct series *s, size_t id, size_t place, uint16_t cell)
{
	size_t bit = place * SERIES_COUNT + id;
	if (cell != CELL_GAP && s->constant[id] == 0)
		s->constant[id] = (uint16_t)(cell + 1);
	if (cell != CELL_GAP && s->column[id] == 0 && s->constant[id] != cell + 1)
		add_column(s, id);
	if (s->column[id] != 0)
		s->cells[place * s->width + s->column[id] - 1] = cell;
	else if (cell != CELL_GAP)
		s->known[bit / 8] |= (uint8_t)(1u << bit % 8);
	else
		s->known[bit / 8] &= (uint8_t)~(1u << bit % 8);
}

void series_free(struct series *s)
{
	if (s != NULL)
		free(s->cells);
	free(s);
}

struct series series_snapshot(const struct series *s, uint16_t room[static SERIES_CELLS * SERIES_COUNT])
{
	struct series copy = *s;
	if (s->cells != NULL)
		copy.cells = memcpy(room, s->cells, SERIES_CELLS * sizeof(*room) * s->width);
	return copy;
}

float series_cell(const struct series *s, enum series_id id, size_t place)
{
	return place == place_of(s->newest) ? s->now[id] : unpack(get_cell(s, id, place));
}

void series_line(const struct series *s, enum series_id id, float out[static SERIES_CELLS])
{
	for (size_t place = 0; place < SERIES_CELLS; place++)
		out[place] = unpack(get_cell(s, id, place));
	out[place_of(s->newest)] = s->now[id];
}

void series_set_cells(struct series *s, enum series_id id, size_t place, size_t count, float value)
{
	size_t newest = place_of(s->newest);
	uint16_t cell = pack(value);
	bool is_all_gaps = s->column[id] == 0 && s->constant[id] == 0;
	for (size_t i = place; !(is_all_gaps && cell == CELL_GAP) && i < place + count; i++)
		put_cell(s, id, i, cell);
	if (newest >= place && newest < place + count)
		s->now[id] = value;
}

static void series_set_cell(struct series *s, enum series_id id, size_t place, float value)
{
	series_set_cells(s, id, place, 1, value);
}

/* --- taking values --------------------------------------------------------------------------- */

static struct series *series_new(int64_t cell)
{
	struct series *s = mem_alloc(sizeof(*s));
	s->newest = cell;
	for (size_t id = 0; id < SERIES_COUNT; id++)
		s->now[id] = NAN;
	return s;
}

/* What was passed over was not known. */
static void advance(struct series *s, int64_t cell)
{
	int64_t from = cell - s->newest > SERIES_CELLS ? cell - SERIES_CELLS : s->newest;
	for (size_t id = 0; id < SERIES_COUNT; id++) {
		put_cell(s, id, place_of(s->newest), pack(s->now[id]));
		for (int64_t c = from + 1; c <= cell; c++)
			put_cell(s, id, place_of(c), CELL_GAP);
		s->now[id] = NAN;
		s->counts[id] = 0;
	}
	s->newest = cell;
}

void series_add(struct node *n, enum series_id id, double value, int64_t now_ms)
{
	int64_t cell = cell_of(now_ms);
	if (!isfinite(value) || cell == 0)
		return;
	if (n->series == NULL)
		n->series = series_new(cell);
	struct series *s = n->series;
	if (cell < s->newest)
		return;
	if (cell > s->newest)
		advance(s, cell);
	double before = s->counts[id] > 0 ? (double)s->now[id] : 0;
	if (s->counts[id] < UINT16_MAX)
		s->counts[id]++;
	s->now[id] = (float)(before + (value - before) / s->counts[id]);
}

static double known(int64_t value)
{
	return value == FACT_UNKNOWN ? (double)NAN : (double)value;
}

/* INFO counts in KiB. */
static double bytes_of(double kbps)
{
	return kbps < 0 ? (double)NAN : kbps * 1024;
}

void series_note(struct node *n, int64_t now_ms)
{
	const struct info_facts *f = &n->info;
	series_add(n, SERIES_OPS, known(f->ops_per_sec), now_ms);
	series_add(n, SERIES_CLIENTS, known(f->connected_clients), now_ms);
	series_add(n, SERIES_MEMORY, known(f->used_memory_bytes), now_ms);
	series_add(n, SERIES_INPUT, bytes_of(f->input_kbps), now_ms);
	series_add(n, SERIES_OUTPUT, bytes_of(f->output_kbps), now_ms);
	series_add(n, SERIES_LATENCY, n->link.rtt_us < 0 ? (double)NAN : n->link.rtt_us / 1000.0,
		   now_ms);
}

static float cell_value(const struct series *s, enum series_id id, int64_t cell)
{
	if (s == NULL || cell < 1 || cell > s->newest || cell <= s->newest - SERIES_CELLS)
		return NAN;
	return series_cell(s, id, place_of(cell));
}

void series_merge(struct series **keep, struct series **drop)
{
	if (*drop == NULL)
		return;
	if (*keep == NULL || (*drop)->newest > (*keep)->newest) {
		struct series *swap = *keep;
		*keep = *drop;
		*drop = swap;
	}
	struct series *to = *keep;
	for (int64_t cell = to->newest - SERIES_CELLS + 1; cell <= to->newest; cell++) {
		for (enum series_id id = 0; cell > 0 && id < SERIES_COUNT; id++) {
			float value = cell_value(*drop, id, cell);
			if (isnan(value) || !isnan(series_cell(to, id, place_of(cell))))
				continue;
			series_set_cell(to, id, place_of(cell), value);
			if (cell == to->newest)
				to->counts[id] = 1;
		}
	}
}

bool series_is_recent(const struct series *s, int64_t now_ms)
{
	return s->newest > cell_of(now_ms) - SERIES_CELLS;
}

void series_cut(struct series *s, int64_t until_ms)
{
	int64_t from = cell_of(until_ms) + 1, oldest = s->newest - SERIES_CELLS + 1;
	for (int64_t cell = from > oldest ? from : oldest; cell <= s->newest; cell++)
		for (int id = 0; id < SERIES_COUNT; id++)
			series_set_cell(s, (enum series_id)id, place_of(cell), NAN);
	if (from <= s->newest)
		memset(s->counts, 0, sizeof(s->counts));
}

static void fill_line(struct series *s, enum series_id id, int64_t most)
{
	int64_t known = 0, oldest = s->newest - SERIES_CELLS + 1;
	for (int64_t cell = oldest > 1 ? oldest : 1; cell <= s->newest; cell++) {
		if (isnan(series_cell(s, id, place_of(cell))))
			continue;
		for (int64_t gap = known + 1; known > 0 && cell - known <= most && gap < cell; gap++)
			series_set_cell(s, id, place_of(gap), series_cell(s, id, place_of(known)));
		known = cell;
	}
}

void series_fill(struct series *s, int64_t hold_ms)
{
	for (int id = 0; id < SERIES_COUNT; id++)
		fill_line(s, (enum series_id)id, hold_ms / SERIES_STEP_MS);
}

struct held {
	float value; /* NAN: none yet */
	int64_t cell;
};

/* The cell's own value, or the last one while it holds. */
static float held_value(const struct series *s, enum series_id id, int64_t cell, int64_t hold_cells,
			struct held *held)
{
	float value = cell_value(s, id, cell);
	if (!isnan(value)) {
		*held = (struct held){ value, cell };
		return value;
	}
	return cell - held->cell <= hold_cells ? held->value : NAN;
}

int series_age(const struct series *s, int64_t now_ms, int least)
{
	int64_t last = cell_of(now_ms);
	for (int age = SERIES_CELLS; age > least; age--)
		for (enum series_id id = 0; id < SERIES_COUNT; id++)
			if (!isnan(cell_value(s, id, last + 1 - age)))
				return age;
	return least;
}

void series_warm(const struct series *s, size_t count)
{
	if (s == NULL)
		return;
	size_t end = place_of(s->newest), from = end > count ? end - count : 0;
	cpu_cache_warm(&s->known[from * SERIES_COUNT / 8], (end - from) * SERIES_COUNT / 8 + 1);
	if (s->cells != NULL)
		cpu_cache_warm(&s->cells[from * s->width], (end - from) * s->width * sizeof(*s->cells));
}

/* Copies `count` cells, from the one with the number `first` on. */
static void copy_cells(const struct series *s, enum series_id id, int64_t first, float *out, size_t count)
{
	int64_t end = first + (int64_t)count;
	for (size_t i = 0; i < count; i++)
		out[i] = NAN;
	if (s == NULL || s->newest < 1 || s->newest < first)
		return;
	if (s->newest < end)
		out[s->newest - first] = s->now[id];
	if (s->column[id] == 0 && s->constant[id] == 0) /* no complete cell has ever had a value */
		return;
	int64_t from = max_i64(max_i64(first, 1), s->newest - SERIES_CELLS + 1), to = min_i64(end, s->newest);
	size_t place = place_of(from);
	for (int64_t cell = from; cell < to; cell++) {
		out[cell - first] = unpack(get_cell(s, id, place));
		place = place + 1 < SERIES_CELLS ? place + 1 : 0;
	}
}

void series_read(const struct series *s, enum series_id id, int64_t now_ms, int64_t hold_ms,
		 size_t step, float *out, size_t count)
{
	int64_t width = step > 0 ? (int64_t)step : 1, last = cell_of(now_ms);
	int64_t hold_cells = hold_ms > 0 ? (hold_ms + SERIES_STEP_MS - 1) / SERIES_STEP_MS : 0;
	int64_t cell = (last / width - (int64_t)count + 1) * width;
	struct held held = { NAN, 0 };
	/* The dashboard reads thousands of series, and mostly needs neither an average nor a held value. */
	if (width == 1 && hold_cells == 0) {
		copy_cells(s, id, cell, out, count);
		return;
	}
	/* What may still hold where the first value begins. */
	for (int64_t c = cell - hold_cells; hold_cells <= SERIES_CELLS && c < cell; c++)
		held_value(s, id, c, hold_cells, &held);
	for (size_t i = 0; i < count; i++) {
		double sum = 0;
		int known_cells = 0;
		for (int64_t k = 0; k < width; k++, cell++) {
			float value = cell <= last ? held_value(s, id, cell, hold_cells, &held) : NAN;
			if (isnan(value))
				continue;
			sum += (double)value;
			known_cells++;
		}
		out[i] = known_cells > 0 ? (float)(sum / known_cells) : NAN;
	}
}

const char *series_name(enum series_id id)
{
	static const char *const names[] = {
#define X(id, name, unit) name,
		SERIES(X)
#undef X
	};
	return names[id];
}

enum series_unit series_unit_of(enum series_id id)
{
	static const enum series_unit units[] = {
#define X(id, name, unit) unit,
		SERIES(X)
#undef X
	};
	return units[id];
}

void history_add(struct history *h, int64_t at_ms, int64_t value)
{
	h->at_ms[h->next] = at_ms;
	h->value[h->next] = value;
	h->next = (uint16_t)((h->next + 1) % HISTORY_SAMPLES);
	if (h->count < HISTORY_SAMPLES)
		h->count++;
}

bool history_at(const struct history *h, size_t index, int64_t *at_ms, int64_t *value)
{
	if (index >= h->count)
		return false;
	size_t i = (h->next + HISTORY_SAMPLES - h->count + index) % HISTORY_SAMPLES;
	*at_ms = h->at_ms[i];
	*value = h->value[i];
	return true;
}
