/* CONFIG GET of the settings that matter just now: see model/server_config.h. */
#include "config.h"
#include "io/poll/watch_private.h"

#include <string.h>

#include "base/buf.h"
#include "base/clock.h"
#include "model/server_config.h"

#define BARRED_MS         600000 /* each refusal is an entry in the ACL LOG there */
#define REWRITES_EVERY_MS 60000

static bool is_due(const struct entry *e, const struct node *n, enum server_config c,
		   int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	return (e->config_ms[c] == 0 ||
		now_ms - e->config_ms[c] >= server_config_poll_interval_ms(m, n, c)) &&
	       server_config_matters(m, n, c);
}

static void ask_for(struct entry *e, struct buf *names)
{
	if (names->len > 0 && link_ask(e->link, ASK_CONFIG, names->data, 0))
		e->asked |= QUESTION_BIT(ASK_CONFIG);
	buf_reset(names);
}

/* Parts of one setting stand together in the table. */
static bool is_same_as_before(unsigned c)
{
	return c > 0 && strcmp(server_config_name(c), server_config_name(c - 1)) == 0;
}

/* Sentinels send CONFIG REWRITE with each change of role, so a new role is looked at without delay. */
static void ask_rewrites(struct entry *e, const struct node *n, int64_t now_ms)
{
	bool is_due = !(e->asked & QUESTION_BIT(ASK_REWRITES)) || n->role_ms > e->rewrites_ms ||
		      now_ms - e->rewrites_ms >= REWRITES_EVERY_MS;

	if (!is_due || !server_config_needs_rewrite_check(n, e->rewrites_errors) ||
	    !watch_ask_once(e, ASK_REWRITES))
		return;
	e->rewrites_ms = now_ms;
	e->rewrites_errors = n->info.errors_err;
}

/* After each INFO, in a question or two where the server takes several names. A link keeps MASTER_NAME_BYTES of each. */
void watch_ask_config(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	int64_t now_ms = clock_mono_ms();
	struct buf names = BUF_INIT;

	if (!n || !e->link || !link_is_up(e->link))
		return;
	ask_rewrites(e, n, now_ms);
	if (e->config_refused_ms != 0 && now_ms - e->config_refused_ms < BARRED_MS)
		return;
	for (unsigned c = 0; c < CONFIG_COUNT; c++) {
		if (!is_due(e, n, c, now_ms))
			continue;
		e->config_ms[c] = now_ms;
		if (is_same_as_before(c))
			continue;
		if (names.len + strlen(server_config_name(c)) + 1 >= MASTER_NAME_BYTES)
			ask_for(e, &names);
		if (names.len > 0)
			buf_addch(&names, ' ');
		buf_addstr(&names, server_config_name(c));
		if (!server_config_gets_multiple(n))
			ask_for(e, &names);
	}
	ask_for(e, &names);
	buf_free(&names);
}

void watch_note_config(struct entry *e, bool is_barred)
{
	if (is_barred)
		e->config_refused_ms = clock_mono_ms();
}
