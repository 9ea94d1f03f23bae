/* The longest host name that DNS allows, and the rule that every text keeps it whole. */
#ifndef TESTS_WHOLE_ADDRESSES_H
#define TESTS_WHOLE_ADDRESSES_H

#include <stdlib.h>

#include "actions/action/action.h"
#include "captured.h"
#include "headless.h"
#include "model/inventory/node_labels.h"
#include "views/view.h"

#define FIRST_LABEL "zq7"
#define LABEL_60    ".abcdefghijklmnopqrstuvwxyzabcdefghijklmnopqrstuvwxyzabcdefg"
#define LONG_HOST   FIRST_LABEL LABEL_60 LABEL_60 LABEL_60 LABEL_60 ".svc.local"

_Static_assert(sizeof(LONG_HOST) == ENDPOINT_HOST_BYTES, "the longest host that an endpoint holds");

static size_t addresses_seen, addresses_cut;

/* True if the text begins with less than the whole port of a server. */
static inline bool is_cut_port(const struct model *m, const char *text)
{
	long port = strtol(text, NULL, 10);
	const struct node *n;

	if (*text < '0' || *text > '9')
		return *text == '\0';
	for (size_t cursor = 0; (n = model_next_node(m, &cursor));)
		if (port > 0 && (port == n->addr.port / 10 || port < 1000))
			return true;
	return false;
}

/* Wherever the first label appears, the whole host follows, and after a colon the whole port. */
static inline void check_text(const struct model *m, const char *what, const char *text)
{
	const size_t len = strlen(LONG_HOST);

	for (const char *at = text; (at = strstr(at, FIRST_LABEL)); at++) {
		addresses_seen++;
		if (strncmp(at, LONG_HOST, len) == 0 &&
		    (at[len] != ':' || !is_cut_port(m, at + len + 1)))
			continue;
		if (addresses_cut++ < 20)
			print_error("cut in %s: %.400s\n", what, at - text > 80 ? at - 80 : text);
	}
}

/* Appends the text without spaces, newlines and borders, so that wrapping does not matter. */
static inline void add_squeezed(struct buf *out, const char *text)
{
	for (; *text; text++)
		if (!strchr(" \n|", *text))
			buf_addch(out, *text);
}

static inline void check_drawn(const struct buf *drawn, const char *text)
{
	struct buf all = BUF_INIT, part = BUF_INIT;

	add_squeezed(&all, buf_str(drawn));
	add_squeezed(&part, text);
	if (!strstr(buf_str(&all), buf_str(&part)) && addresses_cut++ < 20)
		fprintf(stderr, "the dialog lacks \"%s\":\n%s\n", text, buf_str(drawn));
	buf_free(&all);
	buf_free(&part);
}

/* Checks that the dialog shows its texts in full, scrolling through the summary and then the
 * details. The screen must be in ASCII mode. */
static inline void check_dialog(struct screen *screen, const struct model *m, struct action *a)
{
	const struct view_context c = {.model = m, .deployment_id = a->on.deployment_id};
	struct sheet *s = &a->sheet;
	struct pane whole = pane_whole(screen);
	struct buf drawn = BUF_INIT;

	action_summarize(a, m, model_now_ms(m), &s->summary);
	for (int details = 0; details < 2; details++) {
		s->shows_details = details;
		s->scroll = 0;
		do {
			assert_true(screen_frame_begin(screen));
			pane_fill(&whole, STYLE_TEXT);
			s->scroll_max = sheet_draw(&whole, &c, s, NULL);
			screen_dump(screen, &drawn, false);
		} while (s->scroll++ < s->scroll_max);
	}
	for (size_t i = 0; i < SUMMARY_ROWS; i++)
		check_text(m, a->kind->name, s->summary.rows[i].text);
	struct sheet named = *s;

	sheet_use_short_names(&named, m, a->on.deployment_id);
	check_drawn(&drawn, named.summary.from);
	check_drawn(&drawn, named.summary.to);
	for (size_t i = s->line_count; i < named.line_count; i++) /* the list of addresses */
		check_drawn(&drawn, named.lines[i].text);
	if (!s->lists_commands && s->command[0]) {
		char addr[ENDPOINT_TEXT_BYTES];
		const struct node *n = model_node(m, a->target_ids[0]);

		check_drawn(&drawn, s->command);
		check_drawn(&drawn, named.target);
		if (n && strstr(s->target, endpoint_format(&n->addr, addr)))
			check_drawn(&drawn, addr);
	}
	check_drawn(&drawn, s->state == SHEET_CONFIRM ? sheet_confirmation(s)
			    : s->is_check             ? named.lines[0].text
						      : named.outcome);
	buf_free(&drawn);
}

static inline void check_action(const struct model *m, const struct action *a)
{
	const struct sheet *s = &a->sheet;
	const char *const texts[] = {s->title,          s->command, s->target,  s->confirm,
				     s->outcome,        a->subject, a->blocked, a->failover.instead,
				     a->failover.worse, a->outcome};

	for (size_t i = 0; i < sizeof(texts) / sizeof(texts[0]); i++)
		check_text(m, a->kind->name, texts[i]);
	for (size_t i = 0; i < s->line_count; i++)
		check_text(m, a->kind->name, s->lines[i].text);
	for (size_t i = 0; i < a->step_count; i++)
		check_text(m, a->kind->name, a->steps[i].words);
	for (int i = 0; i < a->argc; i++)
		check_text(m, a->kind->name, a->argv[i]);
}

#endif
