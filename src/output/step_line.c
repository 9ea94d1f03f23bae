#include "output/step_line.h"

#include <string.h>

static step_client_finder *find_client;
static void *client_owner;

struct line {
	const struct model *m;
	struct cli_line calls;
	bool is_options, is_incomplete;
};

void step_line_set_client(step_client_finder *finder, void *owner)
{
	find_client = finder;
	client_owner = owner;
}

static bool is_rewrite(const struct step_command *c)
{
	return c->argc == 2 && strcmp(c->argv[0], "CONFIG") == 0 &&
	       strcmp(c->argv[1], "REWRITE") == 0;
}

/* A rewrite can leave a file that cannot start, and only a dialog checks for that. */
static void add_command(void *owner, const struct step_command *c)
{
	struct line *l = owner;
	struct buf *out = l->calls.text;
	struct cli_call call;

	if (is_rewrite(c))
		return;
	if (l->is_options) {
		buf_reset(out);
	} else if (find_client && find_client(client_owner, l->m, c->server, &call)) {
		buf_addstr(out, out->len > 0 ? " && " : "");
		cli_line_add_call(&l->calls, &call, true);
	} else {
		l->is_incomplete = true;
	}
	for (size_t i = 0; i < c->argc; i++)
		shell_add_word(out, out->len > 0 ? " " : "", c->argv[i]);
}

/* Copies the bare command in a problem's advice, which has names that servers have supplied. */
static void add_fix(const struct model *m, const struct problem *p, struct buf *out)
{
	const struct format_ctx s = {.m = m, .now_ms = model_now_ms(m), .marks_commands = true};
	char text[SENTENCE_BYTES], *command, *rest;

	problem_expand_template(&s, p, problem_advice(m, p)->todo, text, sizeof(text));
	command = strpbrk(text, COMMAND_MARK);
	if (!command)
		return;
	command[1 + strcspn(command + 1, COMMAND_MARK)] = '\0';
	for (char *word = strtok_r(command + 1, " ", &rest); word;
	     word = strtok_r(NULL, " ", &rest))
		shell_add_word(out, out->len > 0 ? " " : "", word);
}

void step_line(const struct model *m, const struct plan_step *step, struct buf *out)
{
	struct line l = {.m = m, .calls.text = out, .is_options = step->kind == PLAN_START};

	if (!l.is_options || plan_target(m, step))
		step_commands_each(m, step, add_command, &l);
	cli_line_end(&l.calls);
	if (l.is_incomplete)
		buf_reset(out);
	if (step->kind == PLAN_FIX && out->len == 0)
		add_fix(m, &step->about, out);
}
