/*
 * Transcripts of actions that a test drives by hand, in states that the rig's servers do not have.
 * With UPDATE_TRANSCRIPTS=1, assert_transcript writes the file instead of comparing it.
 */
#ifndef TESTS_ACTION_TRANSCRIPT_H
#define TESTS_ACTION_TRANSCRIPT_H

#include "actions.h"

#include "base/mem.h"
#include "base/text.h"

#define FOR_EACH_CASE(c, cases)                                                                    \
	for ((c) = (cases); (c) < (cases) + sizeof(cases) / sizeof((cases)[0]); (c)++)

static struct buf transcript;

#define NOTE(...) (buf_addf(&transcript, __VA_ARGS__), buf_addch(&transcript, '\n'))

static inline const char *mark_of(enum health health)
{
	static const char *const marks[] = {[HEALTH_OK] = "",
					    [HEALTH_UNKNOWN] = "? ",
					    [HEALTH_WARNING] = "! ",
					    [HEALTH_CRITICAL] = "!! "};

	return marks[health];
}

static inline void note_state(const struct action *a)
{
	static const char *const states[] = {
	    [SHEET_VALUE] = "needs a value", [SHEET_CONFIRM] = "ready", [SHEET_BLOCKED] = "blocked",
	    [SHEET_SENT] = "running",        [SHEET_DONE] = "done",     [SHEET_FAILED] = "failed",
	    [SHEET_UNKNOWN] = "unknown",     [SHEET_ASKS] = "asking"};

	NOTE("  => %s%s%s", a->stage == ACTION_REFUSED ? "refused" : states[a->sheet.state],
	     a->sheet.outcome[0] ? ": " : "", a->sheet.outcome);
}

static inline void note_summary(const struct world *w, const struct action *a)
{
	struct sheet_summary *s = mem_alloc(sizeof(*s));

	action_summarize(a, w->m, w->now, s);
	buf_addf(&transcript, "  to %s", s->to);
	for (size_t i = 0; i < s->mode_count; i++)
		buf_addf(&transcript, s->modes[i] == s->mode ? " [%s]" : " (%s)", s->modes[i]);
	if (s->can_choose)
		buf_addf(&transcript, "; %s <%s>", s->candidate_label, s->candidate);
	for (size_t i = 0; i < s->step_count; i++)
		buf_addf(&transcript, "; %s%s", s->steps[i].text,
			 s->steps[i].is_done ? " (done)" : "");
	buf_addch(&transcript, '\n');
	for (size_t i = 0; i < SUMMARY_ROWS; i++)
		if (s->rows[i].text[0])
			NOTE("  | %s%s", mark_of(s->rows[i].health), s->rows[i].text);
	free(s);
}

static inline void note_lines(const struct action *a)
{
	const struct sheet *s = &a->sheet;

	for (const struct sheet_line *l = s->lines; l < s->lines + s->line_count; l++)
		NOTE("  %s%s%s%s%s", l->kind == SHEET_COMMAND ? "$ " : "", mark_of(l->health),
		     l->label, l->label[0] ? ": " : "", l->text);
}

/* Of a blocked dialog, only the lines and the reason matter. */
static inline void note_dialog(const struct world *w, const struct action *a)
{
	const struct sheet *s = &a->sheet;

	if (s->state != SHEET_BLOCKED)
		note_summary(w, a);
	note_lines(a);
	if (s->state == SHEET_VALUE)
		NOTE("  type %s", s->value);
	if (s->state == SHEET_CONFIRM)
		NOTE("  type %s%s%s", s->confirm, s->files_key ? "; or: " : "",
		     s->files_key ? s->files_key : "");
	note_state(a);
}

static inline void note_command(const struct world *w, const struct action_command *c,
				const char *reply)
{
	const struct node *n = model_node(w->m, c->node_id);
	char words[SENTENCE_BYTES];

	buf_addstr(&transcript, "  ");
	if (n)
		buf_addf(&transcript, "%u", n->addr.port);
	NOTE("> %s: %s", action_words(c->argc, c->argv, words, sizeof(words)), reply);
}

/* Gives the reply to a command: "-TEXT" is an error, and "timeout" is none. */
static inline void reply_with(struct world *w, struct action *a, size_t index, const char *reply)
{
	if (reply[0] == '-')
		action_refused(a, w->m, index, reply + 1, w->now);
	else
		action_replied(a, w->m, index,
			       strcmp(reply, "timeout") == 0 ? ANSWER_TIMEOUT : ANSWER_OK, reply,
			       w->now);
}

static inline void store_transcript(const char *name)
{
	char path[4096];

	assert_non_null(getenv("REDOUBT_SRCDIR"));
	text_format(path, sizeof(path), "%s/tests/transcripts/%s.txt", getenv("REDOUBT_SRCDIR"),
		    name);
	FILE *file = fopen(path, "w");

	assert_non_null(file);
	fputs(buf_str(&transcript), file);
	assert_int_equal(fclose(file), 0);
}

/* Compares the notes so far with tests/transcripts/NAME.txt, and removes them. */
static inline void assert_transcript(const char *name)
{
	char path[256];
	size_t line = 0, at = 0;

	if (getenv("UPDATE_TRANSCRIPTS"))
		store_transcript(name);
	text_format(path, sizeof(path), "../transcripts/%s.txt", name);
	struct buf stored = captured_load(path);
	const char *old = buf_str(&stored), *new = buf_str(&transcript);

	for (; old[at] && old[at] == new[at]; at++)
		line = old[at] == '\n' ? at + 1 : line;
	bool is_same = old[at] == new[at];

	if (!is_same)
		fprintf(stderr, "stored:\n%.600s\nnow:\n%.600s\n", old + line, new + line);
	buf_free(&stored);
	buf_free(&transcript);
	if (!is_same)
		fail_msg("tests/transcripts/%s.txt differs; UPDATE_TRANSCRIPTS=1 rewrites it",
			 name);
}

#endif
