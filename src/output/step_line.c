#include "output/step_line.h"

#include <string.h>

static step_client_writer *write_client;
static void *client_owner;

struct line {
	const struct model *m;
	struct buf *text, login;
	bool is_options, is_incomplete;
};

void step_line_set_client(step_client_writer *writer, void *owner)
{
	write_client = writer;
	client_owner = owner;
}

static void add_command(void *owner, const struct step_command *c)
{
	struct line *l = owner;

	if (l->is_options) {
		buf_reset(l->text);
	} else {
		buf_addstr(l->text, l->text->len > 0 ? " && " : "");
		l->is_incomplete |= !write_client || !write_client(client_owner, l->m, c->server,
								   &l->login, l->text);
	}
	for (size_t i = 0; i < c->argc; i++)
		shell_add_word(l->text, l->text->len > 0 ? " " : "", c->argv[i]);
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
	if (l.is_incomplete)
		buf_reset(out);
	else if (l.login.len > 0)
		shell_enclose(out, buf_str(&l.login));
	buf_free(&l.login);
	if (step->kind == PLAN_FIX && out->len == 0)
		add_fix(m, &step->about, out);
}
