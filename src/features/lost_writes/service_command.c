#include "features/lost_writes/service_command.h"

#include <pwd.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "analysis/lost_writes/advice.h"
#include "app/app.h"
#include "app/history/history_store.h"
#include "features/lost_writes/write_store.h"
#include "base/mem.h"
#include "base/text.h"
#include "io/net/local_socket.h"
#include "model/lost_writes/lost_writes.h"

#define PLAIN_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.:/=@,+"
#define PATH_BYTES       512

struct service_command {
	const struct app *app;
	char user[SERVICE_USER_BYTES];
	/* The variable that leads to the control socket, as NAME=VALUE; "": none is needed. */
	char variable[PATH_BYTES];
};

static bool is_plain(const char *word)
{
	return word[0] != '\0' && word[0] != '-' && word[strspn(word, PLAIN_CHARACTERS)] == '\0';
}

static void add_word(struct buf *out, const char *word)
{
	buf_addf(out, is_plain(word) ? " %s" : " '%s'", word);
}

/* Only a file can take the writes if some are missing, or if a give-back has skipped them. */
static bool must_save(const struct app *app, const struct write_set *s)
{
	return s->facts.writes > 0 && (lost_writes_some_gone(&s->facts) || s->facts.left > 0 ||
				       app_is_read_only(app, s->divergence.deployment_id));
}

void service_command_format(const struct service_command *c, const struct write_set *s,
			    char out[static SERVICE_COMMAND_BYTES])
{
	bool saves = must_save(c->app, s);
	/* Several deployments may have a master of that name. */
	bool uses_name = is_plain(s->name) && c->app->network->count == 1;
	char address[ENDPOINT_TEXT_BYTES];
	struct buf words = BUF_INIT;

	/* The service may be unable to create files anywhere else. */
	if (saves && c->app->history && history_store_is_recording(c->app->history)) {
		buf_addstr(&words, " -C");
		add_word(&words, history_location(c->app->history)->directory);
	}
	if (c->variable[0])
		add_word(&words, c->variable);
	buf_addstr(&words, words.len > 0 ? " redoubt --give-back" : "redoubt --give-back");
	add_word(&words, uses_name ? s->name : endpoint_format(&s->old_master, address));
	text_format(out, SERVICE_COMMAND_BYTES, "%s%s%s", words.data[0] == ' ' ? "env" : "",
		    buf_str(&words), saves ? " --save" : "");
	buf_free(&words);
}

void service_command_user(uid_t uid, char out[static SERVICE_USER_BYTES])
{
	struct passwd entry, *found = NULL;
	char strings[4096];

	getpwuid_r(uid, &entry, strings, sizeof(strings), &found);
	text_format(out, SERVICE_USER_BYTES, "%s",
		    found && is_plain(found->pw_name) ? found->pw_name : "");
}

void service_command_with_sudo(const char *user, const char *command,
			       char out[static SERVICE_COMMAND_BYTES])
{
	bool is_safe = (strncmp(command, "redoubt ", 8) == 0 || strncmp(command, "env ", 4) == 0) &&
		       command[strspn(command, PLAIN_CHARACTERS " '[]%")] == '\0';

	text_format(out, SERVICE_COMMAND_BYTES, "sudo -u %s %s", user, command);
	if (!is_safe || user[0] == '\0')
		out[0] = '\0';
}

static void advise(const struct kept_facts *f, char *out, size_t size, void *owner)
{
	const struct service_command *c = owner;
	const struct write_set *s =
	    write_store_by_divergence(keeper_store(c->app), f->divergence_id);
	char own[SERVICE_COMMAND_BYTES], command[SERVICE_COMMAND_BYTES] = "";

	if (s) {
		service_command_format(c, s, own);
		service_command_with_sudo(c->user, own, command);
	}
	text_format(out, size, "%s", command[0] ? command : "redoubt --give-back, as its user");
}

struct service_command *service_command_new(const struct app *app)
{
	struct service_command *c = mem_alloc(sizeof(*c));
	const char *variable = local_socket_variable(), *user = getenv("USER");

	c->app = app;
	service_command_user(geteuid(), c->user);
	/* The static binary cannot look up a dynamic user of systemd. */
	if (c->user[0] == '\0' && user && is_plain(user))
		text_format(c->user, sizeof(c->user), "%s", user);
	if (variable)
		text_format(c->variable, sizeof(c->variable), "%s=%s", variable, getenv(variable));
	lost_writes_set_command(advise, c);
	return c;
}

void service_command_free(struct service_command *c)
{
	if (c)
		lost_writes_set_command(NULL, NULL);
	free(c);
}
