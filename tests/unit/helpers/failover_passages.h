/*
 * Notes whole failover dialogs in the rig's transcript, in many similar states.
 *
 * To keep such a transcript readable, a passage lists only its differences from the most similar
 * earlier one: its own lines in full, and the beginnings of the lines that it lacks.
 */
#ifndef TESTS_FAILOVER_PASSAGES_H
#define TESTS_FAILOVER_PASSAGES_H

#include "actions/failover/mode_table.h"
#include "base/text.h"
#include "outage_rig.h"

#define COUNT_OF(array) (sizeof(array) / sizeof((array)[0]))

enum { PASSAGES_MAX = 512, PASSAGE_LINES_MAX = 256, PASSAGE_TIME_COLUMNS = 7 };

static struct passage {
	char name[160];
	char *text; /* owns the lines */
	const char *lines[PASSAGE_LINES_MAX];
	unsigned hashes[PASSAGE_LINES_MAX];
	size_t count;
} passages[PASSAGES_MAX];
static size_t passage_count, passage_start;

static inline void passage_begin(void)
{
	passage_start = rig.transcript.len;
}

/* Moves the lines since passage_begin out of the transcript, without their times. */
static inline void passage_take(struct passage *p)
{
	char *rest;

	p->text = strdup(buf_str(&rig.transcript) + passage_start);
	p->count = 0;
	rig.transcript.data[rig.transcript.len = passage_start] = '\0';
	for (char *line = strtok_r(p->text, "\n", &rest); line;
	     line = strtok_r(NULL, "\n", &rest)) {
		char *end = line;
		unsigned hash = 0;

		for (const char *c = line + PASSAGE_TIME_COLUMNS; *c; c++) {
			if (c[0] == ' ' && c[1] == ' ')
				continue;
			hash = hash * 31 + (unsigned char)*c;
			*end++ = *c;
		}
		*end = '\0';
		assert_true(p->count < PASSAGE_LINES_MAX);
		p->lines[p->count] = line;
		p->hashes[p->count++] = hash;
	}
}

/* Returns the index of line `i` of `p` in `other`, from `first` on; or other->count. */
static inline size_t passage_find(const struct passage *p, size_t i, const struct passage *other,
				  size_t first)
{
	while (first < other->count && (other->hashes[first] != p->hashes[i] ||
					strcmp(other->lines[first], p->lines[i]) != 0))
		first++;
	return first;
}

static inline size_t passage_distance(const struct passage *p, const struct passage *other)
{
	size_t next = 0, shared = 0;

	for (size_t i = 0; i < p->count; i++) {
		size_t at = passage_find(p, i, other, next);

		if (at < other->count) {
			next = at + 1;
			shared++;
		}
	}
	return 3 * (p->count - shared) + other->count - shared;
}

static inline void passage_add_differences(const struct passage *p, const struct passage *other)
{
	struct buf lacks = BUF_INIT;
	size_t next = 0;

	for (size_t i = 0; i <= p->count; i++) {
		size_t at = i < p->count ? passage_find(p, i, other, next) : other->count;

		if (i < p->count && at == other->count) {
			buf_addf(&rig.transcript, "  + %s\n", p->lines[i]);
			continue;
		}
		for (; next < at; next++)
			buf_addf(&lacks, " %.22s|", other->lines[next]);
		next++;
	}
	if (lacks.len > 0)
		buf_addf(&rig.transcript, "  -%s\n", buf_str(&lacks));
	buf_free(&lacks);
}

static inline void passage_end(const char *scenario, const char *part)
{
	static const struct passage none;
	const struct passage *closest = &none;
	struct passage *p = &passages[passage_count];

	assert_true(passage_count++ < PASSAGES_MAX);
	text_format(p->name, sizeof(p->name), "%s: %s", scenario, part);
	passage_take(p);
	size_t least = passage_distance(p, closest);

	for (const struct passage *other = passages; other < p; other++) {
		size_t distance = passage_distance(p, other);

		if (distance < least) {
			least = distance;
			closest = other;
		}
	}
	if (closest == &none)
		buf_addf(&rig.transcript, "%s\n", part);
	else
		buf_addf(&rig.transcript, "%s, like \"%s\"\n", part, closest->name);
	passage_add_differences(p, closest);
}

/* Replaces rig_end. */
static inline void passages_end(const char *name)
{
	while (passage_count > 0)
		free(passages[--passage_count].text);
	rig_end(name);
}

/* --- dialogs ---------------------------------------------------------------------------------- */

static const char *const mode_names[] = {
    [FAILOVER_ANY] = "default",       [FAILOVER_GRACEFUL] = "graceful",
    [FAILOVER_DIRECT] = "direct",     [FAILOVER_COORDINATED] = "coordinated",
    [FAILOVER_FORCE] = "FORCE",       [FAILOVER_IMMEDIATE] = "immediate",
    [FAILOVER_TAKEOVER] = "TAKEOVER",
};

static inline struct action *open_mode(struct rig_process *p, int server,
				       enum failover_mode_id mode)
{
	struct action_context on = rig_selection(p, server);

	on.mode = mode;
	on.lists_all_modes = mode != FAILOVER_ANY;
	return rig_open(p, &action_failover, on);
}

/* Unlike rig_note_dialog, it includes the dialog's state and the place of each line. */
static inline void note_whole_dialog(const struct rig_process *p, const struct action *a)
{
	static const char *const states[] = {
	    [SHEET_VALUE] = "value",     [SHEET_CONFIRM] = "confirm", [SHEET_BLOCKED] = "blocked",
	    [SHEET_SENT] = "sent",       [SHEET_DONE] = "done",       [SHEET_FAILED] = "failed",
	    [SHEET_UNKNOWN] = "unknown", [SHEET_ASKS] = "asks"};
	static const char *const kinds[] = {[SHEET_FACT] = "",
					    [SHEET_DETAIL] = "(detail) ",
					    [SHEET_COMMAND] = "$ ",
					    [SHEET_EXTRA_COMMAND] = "(extra) ",
					    [SHEET_ADDRESS] = "(address) ",
					    [SHEET_IDENTITY] = "(identity) "};
	static const char *const marks[] = {[HEALTH_OK] = "",
					    [HEALTH_UNKNOWN] = "? ",
					    [HEALTH_WARNING] = "! ",
					    [HEALTH_CRITICAL] = "!! "};
	const struct sheet *s = &a->sheet;

	rig_note_summary(p, a);
	rig_note("[%s] %s; %s; %s", states[s->state], s->command, s->target,
		 s->keys ? s->keys : "no keys");
	for (const struct sheet_line *l = s->lines; l < s->lines + s->line_count; l++)
		rig_note("%s%s%s%s%s%s", l->before ? "(before) " : "", kinds[l->kind],
			 marks[l->health], l->label, l->label[0] ? ": " : "", l->text);
	if (s->outcome[0] != '\0')
		rig_note("=> %s", s->outcome);
}

/* Waits for the end of a confirmed failover, and notes how it leaves the dialog and the servers. */
static inline void note_end(const struct rig_process *p, const struct action *a)
{
	RIG_UNTIL(a->stage == ACTION_NONE || action_is_over(a), 400000);
	rig_note("ends after %d s", a->sent_ms ? (int)((rig.o.w.now - a->sent_ms) / 1000) : 0);
	note_whole_dialog(p, a);
	rig_note_servers();
}

#endif
