#include "config.h"

#include "transcript.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

#define CRASH_LINES 7

struct span {
	enum transcript_part part;
	char *key,
	    *text; /* the shape of a status line or the name of a violation; the first text */
	int64_t from_ms, to_ms;
};

struct transcript {
	const struct truth *truth;
	struct judge *judge;
	struct span *spans;
	size_t count, capacity, status; /* the span of the current status line */
	int64_t previous_ms, now_ms, crash_ms;
	int crash_lines;
};

struct transcript *transcript_new(const struct truth *truth)
{
	struct transcript *t = mem_alloc(sizeof(*t));
	*t = (struct transcript){
	    .truth = truth, .judge = judge_new(truth), .crash_ms = INT64_MAX, .crash_lines = 1};
	for (const struct true_state *s = truth->states; s < truth->states + truth->count; s++)
		if (!s->is_day && s->killed != NO_SERVER && s->servers[s->killed].role == IS_MASTER)
			t->crash_ms = s->at_ms;
	return t;
}

void transcript_free(struct transcript *t)
{
	for (size_t i = 0; i < t->count; i++) {
		free(t->spans[i].key);
		free(t->spans[i].text);
	}
	judge_free(t->judge);
	free(t->spans);
	free(t);
}

static void add_span(struct transcript *t, enum transcript_part part, const char *key,
		     const char *text)
{
	t->spans = mem_grow(t->spans, &t->capacity, t->count + 1, sizeof(*t->spans));
	t->spans[t->count++] =
	    (struct span){part, mem_strdup(key), mem_strdup(text), t->now_ms, t->now_ms};
}

static struct span *find_span(struct transcript *t, const char *key, int64_t since_ms)
{
	for (size_t i = 0; i < t->count; i++)
		if (t->spans[i].to_ms >= since_ms && strcmp(t->spans[i].key, key) == 0)
			return &t->spans[i];
	return NULL;
}

static void add_violation(const char *violation, const char *kind, const char *text, void *owner)
{
	struct transcript *t = owner;
	struct span *span;
	char key[128];

	text_format(key, sizeof(key), "%s: [%s]", violation, kind);
	if ((span = find_span(t, key, t->previous_ms)) != NULL)
		span->to_ms = t->now_ms;
	else
		add_span(t, WITH_VIOLATIONS, key, text);
}

static void add_status(struct transcript *t, const char *shape, const char *text)
{
	bool counts = t->now_ms >= t->crash_ms && !find_span(t, shape, t->crash_ms);
	t->status = t->count;
	add_span(t, WITH_STATUS, shape, text);
	if (counts && ++t->crash_lines > CRASH_LINES)
		add_violation("more than seven lines for a crash", "false", text, t);
}

void transcript_add(struct transcript *t, char *const rows[JUDGED_ROWS], int64_t at_ms)
{
	t->previous_ms = t->now_ms;
	t->now_ms = at_ms;
	if (t->count > 0) {
		/* The previous frame has been on the screen until now. */
		t->spans[t->status].to_ms = at_ms;
		judge_check(t->judge, at_ms, add_violation, t);
	}
	judge_read(t->judge, rows);
	if (t->count == 0 || strcmp(t->spans[t->status].key, judge_status_shape(t->judge)) != 0)
		add_status(t, judge_status_shape(t->judge), judge_status(t->judge));
	judge_check(t->judge, at_ms, add_violation, t);
}

void transcript_add_text(struct transcript *t, enum scope scope, const char *text, int64_t at_ms)
{
	judge_read_text(t->judge, scope, text, at_ms);
}

static void write_span(const struct span *span, struct buf *out)
{
	buf_addf(out, "%6.2f %5.1f s  ", (double)span->from_ms / 1000,
		 (double)(span->to_ms - span->from_ms) / 1000);
	if (span->part == WITH_VIOLATIONS)
		buf_addf(out, "!! %s ", span->key);
	buf_addf(out, "%s\n", span->text);
}

void transcript_write(const struct transcript *t, unsigned parts, struct buf *out)
{
	const struct true_state *state = t->truth->states, *end = state + t->truth->count;
	for (size_t i = 0; i <= t->count; i++) {
		for (; state < end && (i == t->count || state->at_ms <= t->spans[i].from_ms);
		     state++)
			if ((parts & WITH_TRUTH) && state->at_ms > 0 &&
			    !strstr(state->line, "sampler"))
				buf_addf(out, "%6.2f%14s(%s)\n", (double)state->at_ms / 1000, "",
					 state->line);
		if (i < t->count && (parts & t->spans[i].part))
			write_span(&t->spans[i], out);
	}
}
