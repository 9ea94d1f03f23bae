/* The slot map by keys or load: each cell has a bar for its fullest or busiest slot. */
#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "views/slots/slots_private.h"

#define LEVELS 8

const char *const slots_modes[] = {"owner", "keys", "load", NULL};

bool slots_by(struct view *v, const char *mode)
{
	struct slots *s = (struct slots *)(void *)v;

	for (int i = 0; slots_modes[i]; i++) {
		if (strcmp(slots_modes[i], mode) != 0)
			continue;
		s->by = (enum slots_by)i;
		v->stale = true;
		return true;
	}
	return false;
}

bool slots_view_counts(const struct view *v)
{
	return v->ops == &slots_view &&
	       ((const struct slots *)(const void *)v)->by != SLOTS_BY_OWNER;
}

void slots_heat_build(struct slots *s, const struct view_context *c, const struct deployment *d)
{
	enum heat_figure figure = s->by == SLOTS_BY_LOAD ? HEAT_LOAD : HEAT_KEYS;

	s->heat_max = 0;
	s->heat_known = 0;
	if (s->by == SLOTS_BY_OWNER)
		return;
	s->heat_why = slot_heat_status(c->model, d, figure);
	if (s->heat_why != SLOT_HEAT_KNOWN)
		return;
	for (unsigned i = 0; i < SLOT_COUNT; i++) {
		s->heat[i] = slot_heat_figure(d->cluster->heat, figure, i, model_now_ms(c->model));
		s->heat_known += s->heat[i] != FACT_UNKNOWN;
		if (s->heat[i] <= s->heat_max)
			continue;
		s->heat_max = s->heat[i];
		s->heat_top = i;
	}
}

bool slots_heat_is_shown(const struct slots *s)
{
	return s->by != SLOTS_BY_OWNER && s->heat_why == SLOT_HEAT_KNOWN;
}

const char *slots_title(const struct slots *s)
{
	static const char *const titles[SLOTS_MODES] = {"", "by keys", "by load"};

	return slots_heat_is_shown(s) || s->heat_why == SLOT_HEAT_PENDING ? titles[s->by] : "";
}

static int level_of(const struct slots *s, int64_t value, int rows)
{
	return 1 + (int)((double)value / (double)s->heat_max * LEVELS * rows - .0001);
}

static void put_level(const struct pane *p, int y, enum style_role role, int level)
{
	static const char *const bars[] = {"▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"};
	char digit[2] = {(char)('0' + level), '\0'};

	pane_text(p, y, 0, 1, role, !screen_is_ascii(p->screen) ? bars[level - 1] : digit);
}

void slots_heat_cell(const struct slots *s, const struct pane *p, unsigned first, unsigned end,
		     enum style_role role)
{
	int64_t max = FACT_UNKNOWN;
	int y = p->height - 1;

	for (unsigned i = first; i < end; i++)
		if (s->heat[i] > max)
			max = s->heat[i];
	if (max == 0)
		pane_glyph(p, y, 0, STYLE_DIM, GLYPH_MARK);
	for (int left = max > 0 ? level_of(s, max, p->height) : 0; left > 0; left -= LEVELS)
		put_level(p, y--, role, left < LEVELS ? left : LEVELS);
}

/* --- the legend ------------------------------------------------------------------------------ */

static const char *value_text(const struct slots *s, int64_t value, char out[UNITS_BYTES])
{
	if (s->by == SLOTS_BY_LOAD)
		/* "%.2g" would print 100 as 1e+02. */
		snprintf(out, UNITS_BYTES, value < 100000 ? "%.2g %%" : "%.0f %%",
			 (double)value / 10000.);
	else
		units_count(value, out);
	return out;
}

static const char *unit_of(const struct slots *s, int64_t value)
{
	return s->by == SLOTS_BY_LOAD ? " of a core" : value == 1 ? " key" : " keys";
}

bool slots_heat_sum(const struct slots *s, struct slot_range range, char *out, size_t size)
{
	char value[UNITS_BYTES];
	int64_t sum = 0;

	if (!slots_heat_is_shown(s))
		return false;
	for (unsigned i = range.first; i <= range.last; i++) {
		if (s->heat[i] < 0 || s->heat[i] > INT64_MAX - sum)
			return false;
		sum += s->heat[i];
	}
	text_format(out, size, "%s%s", value_text(s, sum, value), unit_of(s, sum));
	return true;
}

static const char *owner_text(const struct slots *s, unsigned slot, char out[static NAME_BYTES])
{
	uint16_t r = s->rank_of[slot];
	char name[ENDPOINT_TEXT_BYTES];

	out[0] = '\0';
	if (r == RANK_NONE)
		return out;
	slots_owner_name(&s->owners[r], name);
	short_names_apply(&s->names, name, sizeof(name));
	text_format(out, NAME_BYTES, " (%s)", name);
	return out;
}

static const char *why_no_bars(const struct slots *s)
{
	if (s->heat_why == SLOT_HEAT_FORBIDDEN)
		return "keys and load per slot: our user needs +cluster|slot-stats";
	if (s->heat_why == SLOT_HEAT_OFF)
		return "load per slot: cluster-slot-stats-enabled is off";
	if (s->heat_why == SLOT_HEAT_UNSUPPORTED)
		return "keys and load per slot: needs Valkey 8 or Redis 8.2";
	if (s->heat_known + s->uncovered < SLOT_COUNT)
		return s->by == SLOTS_BY_LOAD ? "measuring, takes about 20 s" : "counting";
	return s->by == SLOTS_BY_LOAD ? "no slot has any load" : "no slot has a key";
}

size_t slots_heat_legend(const struct slots *s, const struct pane *p,
			 char out[][SLOTS_LEGEND_BYTES])
{
	char value[UNITS_BYTES];
	char owner[NAME_BYTES];
	size_t count = 1;
	bool bars = !screen_is_ascii(p->screen);

	if (s->heat_why != SLOT_HEAT_KNOWN || s->heat_max == 0) {
		snprintf(out[0], SLOTS_LEGEND_BYTES, "%s", why_no_bars(s));
		return 1;
	}
	text_format(out[0], SLOTS_LEGEND_BYTES, "%s slot %u%s: %s%s",
		    bars ? "█" : "8 =", s->heat_top, owner_text(s, s->heat_top, owner),
		    value_text(s, s->heat_max, value), unit_of(s, s->heat_max));
	snprintf(out[count++], SLOTS_LEGEND_BYTES, "%s none", glyph_text(p->screen, GLYPH_MARK));
	return count;
}
