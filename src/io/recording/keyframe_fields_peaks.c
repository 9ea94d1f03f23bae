/* The peaks of the last day in key frames. */
#include "io/recording/keyframe_fields.h"
#include "model/peaks.h"

#define MARKS PEAK_LINES /* are stored like one more line */

static int64_t cell_at(const struct peaks *p, size_t line, int place)
{
	return line == MARKS ? p->marks[place] : peaks_code(p, (enum peak_line)line, place);
}

/* Each cell is stored as its difference from the previous one. A tail of equal cells is left out. */
static bool save_line(struct state_writer *w, const struct state_field *f, const void *owner)
{
	int64_t cells[PEAKS_CELLS + 1] = {0};
	int count = 0;

	for (int place = 0; place < PEAKS_CELLS; place++) {
		cells[place + 1] = cell_at(owner, f->index, place);
		if (cells[place + 1] != cells[place])
			count = place + 1;
	}
	for (int i = 0; i < count; i++)
		state_put_signed(w, cells[i + 1] - cells[i]);
	return count > 0;
}

static bool load_line(struct state_reader *r, const struct state_field *f, struct state_bytes *in,
		      void *owner)
{
	int64_t cell = 0, most = f->index == MARKS ? UINT8_MAX : PEAK_CODE_MAX;
	struct peaks *p = owner;

	(void)r;
	for (int place = 0; place < PEAKS_CELLS; place++) {
		int64_t step = 0;

		if (!state_at_end(in) && !state_get_signed(in, &step))
			return false;
		if (step < -cell || step > most - cell)
			return false;
		cell += step;
		if (f->index == MARKS)
			p->marks[place] = (uint8_t)cell;
		else
			peaks_set_code(p, (enum peak_line)f->index, place, (unsigned)cell);
	}
	return state_at_end(in);
}

static const struct state_hook line_hook = {.save = save_line, .load = load_line};

#define LINE(title, member, line)                                                                  \
	{                                                                                          \
		.name = (title), .members = (member), .type = STATE_BYTES, .hook = &line_hook,     \
		.index = (line)                                                                    \
	}

static const struct state_field fields_peaks[] = {
    INT(peaks, minute, 0, STATE_LIMIT),     LINE("ops", "codes", PEAK_OPS),
    LINE("reply", "codes", PEAK_REPLY),     LINE("lag", "codes", PEAK_LAG),
    LINE("share", "codes", PEAK_SHARE),     LINE("memory", "codes", PEAK_MEMORY),
    LINE("clients", "codes", PEAK_CLIENTS), LINE("marks", "marks", MARKS),
};
RECORD_OF(peaks, peaks, NULL);

static const char *check_earlier(void *object)
{
	const struct earlier_peaks *e = object;

	return e->peaks ? NULL : "an earlier master has no peaks";
}

static const struct state_field fields_earlier_peaks[] = {
    TEXT(earlier_peaks, name),
    OPTIONAL(earlier_peaks, peaks, peaks),
};
RECORD_OF(earlier_peaks, earlier_peaks, check_earlier);
