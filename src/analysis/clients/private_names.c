#include "analysis/clients/private_names.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/span.h"
#include "base/text.h"
#include "model/clients/client_list.h"
#include "model/clients/clients.h"
#include "model/failover/failovers.h"
#include "model/load/load.h"
#include "model/node_settings.h"
#include "model/store.h"

/* A text that is empty for now, because its first byte is here. */
struct hidden_text {
	char *text, first;
};

struct hidden_rules {
	char **place, *original;
};

struct private_names {
	struct model *m;
	enum privacy privacy;
	struct hidden_text *texts;
	size_t text_count, text_cap;
	struct hidden_rules *rules;
	size_t rules_count, rules_cap;
};

/* --- ACL rules -------------------------------------------------------------------------------- */

/* No pattern is empty, so that key counts them. */
static size_t number_of(struct string_map **numbers, struct span pattern)
{
	struct buf key = BUF_INIT;

	buf_add(&key, pattern.at, pattern.len);
	size_t *number = string_map_put(numbers, buf_str(&key));

	if (*number == 0)
		*number = ++*string_map_put(numbers, "");
	buf_free(&key);
	return *number;
}

/* Finds "cart:*" in "~cart:*", "(%R~cart:*" or "&cart:*)". Empty if the rule has no pattern. */
static struct span pattern_of(struct span rule)
{
	size_t from = strspn(rule.at, "(%RW");

	if (from >= rule.len || (rule.at[from] != '~' && rule.at[from] != '&'))
		return (struct span){rule.at, 0};
	size_t end = rule.len - (rule.at[rule.len - 1] == ')');

	return (struct span){rule.at + from + 1, end - from - 1};
}

static void add_rule(struct buf *out, struct span rule, struct string_map **numbers)
{
	struct span pattern = pattern_of(rule);
	const char *after = pattern.at + pattern.len;

	if (pattern.len == 0 || span_is(pattern, "*") || span_is(pattern, SENTINEL_HELLO_CHANNEL)) {
		buf_add(out, rule.at, rule.len);
		return;
	}
	buf_add(out, rule.at, (size_t)(pattern.at - rule.at));
	buf_addf(out, "pattern-%zu", number_of(numbers, pattern));
	buf_add(out, after, (size_t)(rule.at + rule.len - after));
}

void private_names_add_rules(struct buf *out, const char *rules, struct string_map **numbers)
{
	for (const char *at = rules; *at;) {
		struct span rule = {at, strcspn(at, " ")};
		size_t spaces = strspn(at + rule.len, " ");

		add_rule(out, rule, numbers);
		buf_add(out, at + rule.len, spaces);
		at += rule.len + spaces;
	}
}

static void hide_rules(struct private_names *h, char **rules, struct string_map **numbers)
{
	struct buf numbered = BUF_INIT;

	private_names_add_rules(&numbered, *rules, numbers);
	*MEM_APPEND(h->rules, h->rules_count, h->rules_cap) = (struct hidden_rules){rules, *rules};
	*rules = mem_strdup(buf_str(&numbered));
	buf_free(&numbered);
}

/* --- texts ------------------------------------------------------------------------------------ */

static void hide(struct private_names *h, char *text)
{
	if (!text[0])
		return;
	*MEM_APPEND(h->texts, h->text_count, h->text_cap) = (struct hidden_text){text, text[0]};
	text[0] = '\0';
}

/* Verdicts tell the calls of redoubt and of Sentinels by these prefixes, so they stay. */
static void hide_caller(struct private_names *h, char *name)
{
	if (text_starts_with(name, POLL_CLIENT_NAME))
		name += strlen(POLL_CLIENT_NAME);
	else if (text_starts_with(name, SENTINEL_CLIENT_PREFIX))
		name += strlen(SENTINEL_CLIENT_PREFIX);
	hide(h, name);
}

static void hide_log(struct private_names *h, const struct load_log *log)
{
	for (size_t i = 0; i < log->count; i++) {
		hide(h, log->calls[i].key);
		if (h->privacy == PRIVACY_SERVICE)
			hide_caller(h, log->calls[i].client);
	}
}

static void hide_clients(struct private_names *h, struct clients *c)
{
	for (size_t i = 0; i < c->application_count; i++) {
		hide(h, c->applications[i].name);
		hide(h, c->applications[i].library);
	}
	hide(h, c->monitors.client.name);
	hide(h, c->leak.client.name);
	hide(h, c->script.function);
}

static void hide_in_node(struct private_names *h, const struct node *n, struct string_map **numbers)
{
	if (n->settings && n->settings->acl_rules)
		hide_rules(h, &n->settings->acl_rules, numbers);
	if (n->load && n->load->detail) {
		hide_log(h, &n->load->detail->slow_log);
		hide_log(h, &n->load->detail->large_replies);
	}
	if (h->privacy != PRIVACY_SERVICE)
		return;
	if (n->clients)
		hide_clients(h, n->clients);
	for (size_t i = 0; i < n->culprit_count; i++)
		hide(h, n->culprits[i].name);
}

static void hide_starters(struct private_names *h)
{
	for (size_t i = 0; i < h->m->failover_count; i++) {
		struct failover_record *f =
		    &h->m->failovers[(h->m->failover_first + i) % FAILOVERS_MAX];

		hide(h, f->starter.client.name);
		hide(h, f->starter.client.library);
	}
}

/* Cached verdicts have their sentences. A recording stores no verdict. */
static void outdate_verdicts(const struct private_names *h)
{
	if (h->privacy == PRIVACY_SERVICE && h->text_count + h->rules_count > 0)
		h->m->change++;
}

struct private_names *private_names_hide(const struct model *m, enum privacy privacy,
					 struct string_map **numbers)
{
	struct private_names *h = mem_alloc(sizeof(*h));

	h->m = (struct model *)m;
	h->privacy = privacy;
	FOR_EACH_MODEL_NODE(n, m)
		hide_in_node(h, n, numbers);
	if (privacy == PRIVACY_SERVICE)
		hide_starters(h);
	outdate_verdicts(h);
	return h;
}

void private_names_restore(struct private_names *h)
{
	for (size_t i = 0; i < h->text_count; i++)
		h->texts[i].text[0] = h->texts[i].first;
	for (size_t i = 0; i < h->rules_count; i++) {
		free(*h->rules[i].place);
		*h->rules[i].place = h->rules[i].original;
	}
	outdate_verdicts(h);
	free(h->texts);
	free(h->rules);
	free(h);
}
