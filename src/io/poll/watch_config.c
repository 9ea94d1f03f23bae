/* Polls the currently relevant settings with CONFIG GET: see model/server_config.h. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/buf.h"
#include "base/clock.h"
#include "model/server_config.h"

#define DENIED_RETRY_MS      600000 /* each denial adds to the server's ACL LOG */
#define REWRITES_INTERVAL_MS 60000

static bool is_due(const struct entry *e, const struct node *n, enum server_config c,
		   int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	return (e->config_ms[c] == 0 ||
		now_ms - e->config_ms[c] >= server_config_poll_interval_ms(m, n, c)) &&
	       server_config_matters(m, n, c);
}

static void send_config_get(struct entry *e, struct buf *names)
{
	if (names->len > 0 && link_ask(e->link, ASK_CONFIG, names->data, 0))
		e->asked |= QUESTION_BIT(ASK_CONFIG);
	buf_reset(names);
}

/* A setting with several values has consecutive rows in SERVER_CONFIG. */
static bool repeats_previous_name(unsigned c)
{
	return c > 0 && strcmp(server_config_name(c), server_config_name(c - 1)) == 0;
}

/* Sentinels send CONFIG REWRITE with each role change, so its result is checked immediately
 * then. */
static void request_rewrite_stats(struct entry *e, const struct node *n, int64_t now_ms)
{
	bool is_due = !(e->asked & QUESTION_BIT(ASK_REWRITES)) || n->role_ms > e->rewrites_ms ||
		      now_ms - e->rewrites_ms >= REWRITES_INTERVAL_MS;

	if (!is_due || !server_config_needs_rewrite_check(n, e->rewrites_errors) ||
	    !watch_ask_once(e, ASK_REWRITES))
		return;
	e->rewrites_ms = now_ms;
	e->rewrites_errors = n->info.errors_err;
}

/* Called after each INFO. Batches the names if the server supports that, up to MASTER_NAME_BYTES
 * per request, the link's limit for an argument. */
void watch_ask_config(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	int64_t now_ms = clock_mono_ms();
	struct buf names = BUF_INIT;

	if (!n || !e->link || !link_is_up(e->link))
		return;
	request_rewrite_stats(e, n, now_ms);
	if (e->config_refused_ms != 0 && now_ms - e->config_refused_ms < DENIED_RETRY_MS)
		return;
	for (unsigned c = 0; c < CONFIG_COUNT; c++) {
		if (!is_due(e, n, c, now_ms))
			continue;
		e->config_ms[c] = now_ms;
		if (repeats_previous_name(c))
			continue;
		if (names.len + strlen(server_config_name(c)) + 1 >= MASTER_NAME_BYTES)
			send_config_get(e, &names);
		if (names.len > 0)
			buf_addch(&names, ' ');
		buf_addstr(&names, server_config_name(c));
		if (!server_config_gets_multiple(n))
			send_config_get(e, &names);
	}
	send_config_get(e, &names);
	buf_free(&names);
}

void watch_note_config(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->config_refused_ms = clock_mono_ms();
}
