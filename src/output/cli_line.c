#include "output/cli_line.h"

#include <limits.h>
#include <stdlib.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/shell.h"
#include "base/text.h"
#include "config/settings.h"

/* valkey-cli 9 prefers VALKEYCLI_AUTH, and other clients read only REDISCLI_AUTH. */
#define UNSET "unset REDISCLI_AUTH VALKEYCLI_AUTH; "

/* --- options ---------------------------------------------------------------------------------- */

static void add_pair(struct argv_list *out, const char *option, const char *value)
{
	if (!value)
		return;
	argv_add(out, option);
	argv_add(out, value);
}

/* The path must work in any directory. Links stay, because a rotation replaces their targets. */
static void add_path(struct argv_list *out, const char *option, const char *path)
{
	char directory[PATH_MAX];
	struct buf whole = BUF_INIT;

	if (path && path[0] != '/' && getcwd(directory, sizeof(directory)))
		buf_addf(&whole, "%s/%s", directory, path);
	add_pair(out, option, whole.len > 0 ? buf_str(&whole) : path);
	buf_free(&whole);
}

static void add_tls_options(const struct settings *s, const char *name, struct argv_list *out)
{
	argv_add(out, "--tls");
	if (s->insecure)
		argv_add(out, "--insecure");
	add_path(out, "--cacert", s->cacert);
	add_path(out, "--cacertdir", s->cacertdir);
	add_path(out, "--cert", s->cert);
	add_path(out, "--key", s->key);
	add_pair(out, "--sni", s->sni ? s->sni : name);
}

void cli_call_add_options(const struct cli_call *call, bool with_address, struct argv_list *out)
{
	char port[8];

	add_pair(out, "--user", call->user);
	if (call->tls)
		add_tls_options(call->tls, call->tls_name, out);
	if (!with_address)
		return;
	text_format(port, sizeof(port), "%u", call->at.port);
	add_pair(out, call->at.port != 0 ? "-h" : "-s", call->at.host);
	add_pair(out, "-p", call->at.port != 0 ? port : NULL);
}

/* --- a line ----------------------------------------------------------------------------------- */

/* The line's first login is exported. Each further one has a variable with its number. */
static size_t login_of(struct cli_line *l, const struct cli_call *call)
{
	for (size_t i = 0; i < l->login_count; i++)
		if (l->logins[i].needs_password == call->needs_password &&
		    text_equal(l->logins[i].password, call->password))
			return i;
	*MEM_APPEND(l->logins, l->login_count, l->login_cap) = *call;
	return l->login_count - 1;
}

void cli_line_add_call(struct cli_line *l, const struct cli_call *call, bool with_address)
{
	struct argv_list options = {0};
	size_t login = login_of(l, call);

	if (login > 0 && call->needs_password)
		buf_addf(l->text, "REDISCLI_AUTH=$pw%zu VALKEYCLI_AUTH=$pw%zu ", login, login);
	else if (login > 0)
		buf_addstr(l->text, "env -u REDISCLI_AUTH -u VALKEYCLI_AUTH ");
	buf_addf(l->text, "%s -e", call->client);
	l->options_at = l->text->len;
	l->call_count++;
	cli_call_add_options(call, with_address, &options);
	for (size_t i = 0; i < options.count; i++)
		shell_add_word(l->text, " ", options.argv[i]);
	argv_free(&options);
}

/* Uses only what bash and zsh share. */
static void add_prompt(struct buf *out, const char *prompt, const char *variable)
{
	char text[SENTENCE_BYTES];

	text_format(text, sizeof(text), "%s: ", prompt);
	shell_add_word(out, "printf %s ", text);
	buf_addf(out, "; IFS= read -rs %s; echo; ", variable);
}

static void fill_variable(const struct cli_call *call, const char *variable, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES], prompt[WITH_ADDRESSES(1, 32)];

	text_format(prompt, sizeof(prompt), "Password for %s", endpoint_format(&call->at, addr));
	if (call->variable)
		buf_addf(out, "%s=$%s; ", variable, call->variable);
	else
		add_prompt(out, prompt, variable);
}

/* The first login comes last, because it overwrites the variables that the others may read. */
static void add_logins(const struct cli_line *l, bool client_asks, struct buf *out)
{
	const struct cli_call *first = l->logins;
	char variable[32];

	for (size_t i = 1; i < l->login_count; i++) {
		text_format(variable, sizeof(variable), "pw%zu", i);
		if (l->logins[i].needs_password)
			fill_variable(&l->logins[i], variable, out);
	}
	if (first->variable && !first->is_default)
		buf_addf(out, "export REDISCLI_AUTH=\"$%s\" VALKEYCLI_AUTH=\"$%s\"; ",
			 first->variable, first->variable);
	if (first->variable)
		return;
	buf_addstr(out, UNSET);
	if (!first->needs_password || client_asks)
		return;
	fill_variable(first, "REDISCLI_AUTH", out);
	buf_addstr(out, "export REDISCLI_AUTH; ");
}

/* The subshell ends the variables. */
static void enclose(const struct cli_line *l)
{
	/* --askpass would ask for each call, and would read from a pipe. */
	bool client_asks = l->call_count == 1 && l->login_count == 1 && !l->secret &&
			   l->logins->needs_password && !l->logins->variable;
	struct buf before = BUF_INIT, line = BUF_INIT;

	add_logins(l, client_asks, &before);
	if (l->secret) {
		add_prompt(&before, l->secret, "p");
		buf_addstr(&before, "[ -n \"$p\" ] && ");
	}
	if (before.len > 0) {
		buf_addf(&line, "(%s", before.data);
		buf_add(&line, l->text->data, l->options_at);
		buf_addf(&line, "%s%s)", client_asks ? " --askpass" : "",
			 l->text->data + l->options_at);
		buf_free(l->text);
		*l->text = line;
	}
	buf_free(&before);
}

void cli_line_end(struct cli_line *l)
{
	if (l->call_count > 0)
		enclose(l);
	free(l->logins);
}
