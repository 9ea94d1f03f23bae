#include "model/cluster/slot_text.h"

#include <stdio.h>
#include <string.h>

#define SHORT_RANGES 2

static unsigned slots_in(struct slot_range r)
{
	return r.last >= r.first ? r.last - r.first + 1u : 0;
}

/* --- range lists ------------------------------------------------------------------------------ */

static bool touch(struct slot_range a, struct slot_range b)
{
	return a.first <= b.last + 1 && b.first <= a.last + 1;
}

static void remove_at(struct slot_range *list, size_t *count, size_t at)
{
	(*count)--;
	memmove(&list[at], &list[at + 1], (*count - at) * sizeof(*list));
}

void slot_ranges_add(struct slot_range *list, size_t *count, size_t max, struct slot_range r)
{
	size_t at = 0;

	while (at < *count && (touch(list[at], r) || list[at].first < r.first)) {
		if (!touch(list[at], r)) {
			at++;
			continue;
		}
		r.first = list[at].first < r.first ? list[at].first : r.first;
		r.last = list[at].last > r.last ? list[at].last : r.last;
		remove_at(list, count, at);
	}
	if (*count == max)
		return;
	memmove(&list[at + 1], &list[at], (*count - at) * sizeof(*list));
	list[at] = r;
	(*count)++;
}

/* --- formatting ------------------------------------------------------------------------------- */

void slots_others_text(int64_t others, char *out, size_t size)
{
	out[0] = '\0';
	if (others > 0)
		snprintf(out, size, " and %lld other%s", (long long)others, others == 1 ? "" : "s");
}

char *slots_text(const struct slot_summary *s, char out[static SLOTS_TEXT_BYTES])
{
	unsigned named = 0;
	size_t len;

	if (s->slots == 1 && !s->more && s->range_count == 1) {
		snprintf(out, SLOTS_TEXT_BYTES, "slot %u", s->ranges[0].first);
		return out;
	}
	len = (size_t)snprintf(out, SLOTS_TEXT_BYTES, "%u%s slot%s", s->slots,
			       s->more ? " more" : "", s->slots == 1 ? "" : "s");
	for (size_t i = 0; i < s->range_count; i++) {
		struct slot_range r = s->ranges[i];

		len += (size_t)snprintf(out + len, SLOTS_TEXT_BYTES - len,
					r.last > r.first ? ", %u-%u" : ", %u", r.first, r.last);
		named += slots_in(r);
	}
	if (named > 0)
		slots_others_text((int64_t)s->slots - named, out + len, SLOTS_TEXT_BYTES - len);
	return out;
}

void slots_text_cut(const struct slot_summary *s, int64_t cut[static 3])
{
	struct slot_summary first = *s;
	char text[SLOTS_TEXT_BYTES], others[SLOTS_TEXT_BYTES];

	if (s->range_count <= SHORT_RANGES)
		return;
	first.range_count = SHORT_RANGES;
	cut[CUT_OTHERS] = (int64_t)s->slots - slots_in(s->ranges[0]) - slots_in(s->ranges[1]);
	slots_others_text(cut[CUT_OTHERS], others, sizeof(others));
	cut[CUT_AT] = (int64_t)(strlen(slots_text(&first, text)) - strlen(others));
	cut[CUT_END] = (int64_t)strlen(slots_text(s, text));
}
