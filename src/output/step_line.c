#include "output/step_line.h"

#include <string.h>

static step_client_writer *write_client;
static void *client_owner;

struct line {
	const struct model *m;
	struct buf *text, login;
	struct buf rewrites; /* they come after all other commands */
	size_t rewrite_count;
	bool is_options, is_incomplete;
};

void step_line_set_client(step_client_writer *writer, void *owner)
{
	write_client = writer;
	client_owner = owner;
}

static bool is_rewrite(const struct step_command *c)
{
	return c->argc == 2 && strcmp(c->argv[0], "CONFIG") == 0 &&
	       strcmp(c->argv[1], "REWRITE") == 0;
}

static void add_command(void *owner, const struct step_command *c)
{
	struct line *l = owner;
	struct buf *out = is_rewrite(c) ? &l->rewrites : l->text;

	if (l->is_options) {
		buf_reset(out);
	} else {
		if (out->len > 0)
			buf_addstr(out, is_rewrite(c) ? " || e=1; " : " && ");
		l->is_incomplete |=
		    !write_client || !write_client(client_owner, l->m, c->server, &l->login, out);
	}
	l->rewrite_count += is_rewrite(c);
	for (size_t i = 0; i < c->argc; i++)
		shell_add_word(out, out->len > 0 ? " " : "", c->argv[i]);
}

/* A file that cannot be rewritten fails the line, but does not keep the other servers back. */
static void add_rewrites(struct line *l)
{
	if (l->rewrite_count > 0 && l->text->len > 0)
		buf_addstr(l->text, " && ");
	if (l->rewrite_count > 1)
		buf_addf(l->text, "(e=0; %s || e=1; exit $e)", buf_str(&l->rewrites));
	else
		buf_addstr(l->text, buf_str(&l->rewrites));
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
	struct line l = {.m = m, .text = out, .is_options = step->kind == PLAN_START};

	if (!l.is_options || plan_target(m, step))
		step_commands_each(m, step, add_command, &l);
	add_rewrites(&l);
	if (l.is_incomplete)
		buf_reset(out);
	else if (l.login.len > 0)
		shell_enclose(out, buf_str(&l.login));
	buf_free(&l.login);
	buf_free(&l.rewrites);
	if (step->kind == PLAN_FIX && out->len == 0)
		add_fix(m, &step->about, out);
}
