/* The words in braces of problem_kinds_clients.h. */
#include "analysis/clients/client_checks.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/clients/client_errors.h"

#define WORD_BYTES     160
#define SCRIPT_COLUMNS 43

typedef void writer(const struct node *n, const struct problem *p, char out[static WORD_BYTES]);

static const struct client_name *whose(const struct node *n, const struct problem *p)
{
	if (!n->clients)
		return NULL;
	return p->kind == PROBLEM_LEAK ? &n->clients->leak.who : &n->clients->monitors.who;
}

static void application(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	const struct client_name *who = whose(n, p);

	if (who && who->host[0])
		client_text(who->name, who->user, who->host, out, WORD_BYTES);
}

/* Its name, else its host. */
static void briefly(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	const struct culprit *c =
	    p->kind == PROBLEM_BUFFERS ? culprit_of(n, FAULT_READS_NOT) : NULL;
	const struct client_name *who = p->kind == PROBLEM_BUFFERS ? NULL : whose(n, p);

	if (c && c->name[0])
		text_format(out, WORD_BYTES, "%s", c->name);
	else if (c)
		client_address_split(c->addr, strlen(c->addr), out);
	else if (who)
		text_format(out, WORD_BYTES, "%s", who->name[0] ? who->name : who->host);
}

static void growth(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	int64_t rate = n->clients ? n->clients->leak.per_minute : 0;
	char count[UNITS_BYTES];

	(void)p;
	if (rate > 0)
		text_format(out, WORD_BYTES, "%s more each %s",
			    units_count(units_calm(rate >= 120 ? (rate + 30) / 60 : rate), count),
			    rate >= 120 ? "second" : "minute");
}

static void unread(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	(void)p;
	units_bytes(n->info.client_buffers_bytes, out);
}

static void script(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	(void)p;
	script_text(n, out, WORD_BYTES);
}

static void kill_command(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	const struct script *s = node_script(n);

	(void)p;
	text_format(out, WORD_BYTES, "%s KILL",
		    s && s->kind == SCRIPT_FUNCTION ? "FUNCTION" : "SCRIPT");
}

static void sender(const struct node *n, const struct problem *p, char out[static WORD_BYTES])
{
	(void)p;
	script_senders_text(n, out, WORD_BYTES);
}

/* Returns the columns that line 2 needs to name the server, and its set where there are several. */
static int name_columns(const struct format_ctx *s, const struct node *n)
{
	const struct deployment *d = model_deployment(s->m, n->deployment_id);
	const struct group *g = model_group(s->m, n->group_id);
	char name[PROBLEM_NAME_BYTES];

	return text_width(problem_node_name(s, n, name)) +
	       (d && g && d->group_count > 1 ? text_width(g->name) + 2 : 0);
}

/* Writes "script likely by billing", unless that would push what to do off a line of 80 columns. */
static enum placeholder_result script_by(const struct format_ctx *s, const struct node *n,
					 char *out, size_t size)
{
	const struct application *a[SCRIPT_SENDERS_MAX];
	size_t count = n ? script_senders(n, a) : 0;
	char what[WORD_BYTES], who[WORD_BYTES];

	if (count == 0)
		return PLACEHOLDER_MISSING;
	script_text(n, what, sizeof(what));
	script_senders_text(n, who, sizeof(who));
	text_format(out, size, "%s likely by %s",
		    node_script(n)->kind == SCRIPT_EVAL ? "script" : what,
		    count == 1 ? application_short_name(a[0]) : who);
	return text_width(out) + name_columns(s, n) <= SCRIPT_COLUMNS ? PLACEHOLDER_WRITTEN
								      : PLACEHOLDER_MISSING;
}

enum placeholder_result client_placeholder(const struct format_ctx *s, const struct problem *p,
					   const char *word, char *out, size_t size)
{
	static const struct {
		const char *word;
		writer *write;
	} words[] = {{"application", application}, {"its name", briefly},
		     {"more connections", growth}, {"unread", unread},
		     {"script", script},           {"kill", kill_command},
		     {"script sender", sender}};

	if (strcmp(word, "script by") == 0)
		return script_by(s, s->m ? model_node(s->m, p->node_id) : NULL, out, size);
	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++) {
		char text[WORD_BYTES] = "";
		const struct node *n;

		if (strcmp(word, words[i].word) != 0)
			continue;
		n = s->m ? model_node(s->m, p->node_id) : NULL;
		if (n)
			words[i].write(n, p, text);
		text_format(out, size, "%s", text);
		return text[0] ? PLACEHOLDER_WRITTEN : PLACEHOLDER_MISSING;
	}
	return PLACEHOLDER_UNKNOWN;
}
