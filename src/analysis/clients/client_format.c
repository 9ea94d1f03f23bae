/* Expands the {placeholders} in the templates of problem_kinds_clients.h. */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"

#define VALUE_BYTES    160
#define SCRIPT_COLUMNS 43

typedef void writer(const struct node *n, const struct problem *p, char out[static VALUE_BYTES]);

static const struct client_name *client_of_problem(const struct node *n, const struct problem *p)
{
	if (!n->clients)
		return NULL;
	return p->kind == PROBLEM_LEAK ? &n->clients->leak.client : &n->clients->monitors.client;
}

static void application(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	const struct client_name *client = client_of_problem(n, p);

	if (client && client->host[0])
		client_text(client->name, client->user, client->host, out, VALUE_BYTES);
}

/* Writes the client's name, else "the client at 10.0.0.7": a host alone reads like a server. */
static void short_name(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	const struct culprit *c =
	    p->kind == PROBLEM_BUFFERS ? culprit_of(n, FAULT_READS_NOT) : NULL;
	const struct client_name *client =
	    p->kind == PROBLEM_BUFFERS ? NULL : client_of_problem(n, p);
	const char *name = "";
	char host[VALUE_BYTES] = "";

	if (c) {
		name = c->name;
		client_address_split(c->addr, strlen(c->addr), host);
	} else if (client) {
		name = client->name;
		text_format(host, sizeof(host), "%s", client->host);
	}
	if (name[0])
		text_format(out, VALUE_BYTES, "%s", name);
	else if (host[0])
		text_format(out, VALUE_BYTES, "the client at %s", host);
}

static void growth(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	int64_t rate = n->clients ? n->clients->leak.per_minute : 0;
	char count[UNITS_BYTES];

	(void)p;
	if (rate > 0)
		text_format(out, VALUE_BYTES, "%s more each %s",
			    units_count(units_calm(rate >= 120 ? (rate + 30) / 60 : rate), count),
			    rate >= 120 ? "second" : "minute");
}

static void unread(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	(void)p;
	units_bytes(n->info.client_buffers_bytes, out);
}

static void script(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	(void)p;
	script_text(n, out, VALUE_BYTES);
}

static void kill_command(const struct node *n, const struct problem *p,
			 char out[static VALUE_BYTES])
{
	const struct script *s = node_script(n);

	(void)p;
	text_format(out, VALUE_BYTES, "%s KILL",
		    s && s->kind == SCRIPT_FUNCTION ? "FUNCTION" : "SCRIPT");
}

static void sender(const struct node *n, const struct problem *p, char out[static VALUE_BYTES])
{
	(void)p;
	script_senders_text(n, out, VALUE_BYTES);
}

/* Returns the status line width of the server's name, plus its group's if there are several. */
static int name_columns(const struct format_ctx *s, const struct node *n)
{
	const struct deployment *d = model_deployment(s->m, n->deployment_id);
	const struct group *g = model_group(s->m, n->group_id);
	char name[PROBLEM_NAME_BYTES];

	return text_width(problem_node_name(s, n, name)) +
	       (d && g && d->group_count > 1 ? text_width(g->name) + 2 : 0);
}

/* Writes "script likely by billing", unless the advice would then not fit in 80 columns. */
static enum placeholder_result script_by(const struct format_ctx *s, const struct node *n,
					 char *out, size_t size)
{
	const struct application *a[SCRIPT_SENDERS_MAX];
	size_t count = n ? script_senders(n, a) : 0;
	char script_name[VALUE_BYTES], client[VALUE_BYTES];

	if (count == 0)
		return PLACEHOLDER_MISSING;
	script_text(n, script_name, sizeof(script_name));
	script_senders_text(n, client, sizeof(client));
	text_format(out, size, "%s likely by %s",
		    node_script(n)->kind == SCRIPT_EVAL ? "script" : script_name,
		    count == 1 ? application_short_name(a[0]) : client);
	return text_width(out) + name_columns(s, n) <= SCRIPT_COLUMNS ? PLACEHOLDER_WRITTEN
								      : PLACEHOLDER_MISSING;
}

enum placeholder_result client_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size)
{
	static const struct {
		const char *word;
		writer *write;
	} placeholders[] = {{"application", application}, {"its name", short_name},
			    {"more connections", growth}, {"unread", unread},
			    {"script", script},           {"kill", kill_command},
			    {"script sender", sender}};

	if (strcmp(word, "script by") == 0)
		return script_by(s, s->m ? model_node(s->m, p->node_id) : NULL, out, size);
	for (size_t i = 0; i < sizeof(placeholders) / sizeof(placeholders[0]); i++) {
		char text[VALUE_BYTES] = "";
		const struct node *n;

		if (strcmp(word, placeholders[i].word) != 0)
			continue;
		n = s->m ? model_node(s->m, p->node_id) : NULL;
		if (n)
			placeholders[i].write(n, p, text);
		text_format(out, size, "%s", text);
		return text[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
	}
	return PLACEHOLDER_UNKNOWN;
}
