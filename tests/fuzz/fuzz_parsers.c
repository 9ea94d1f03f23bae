/* The parsers of src/io/redis. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "fuzz.h"
#include "fuzz_facts.h"
#include "model/node_settings.h"
#include "model/version.h"
#include "io/redis/acl_rules.h"
#include "io/redis/applications.h"
#include "io/redis/bus_secret.h"
#include "io/redis/client_list_parse.h"
#include "io/redis/cluster.h"
#include "io/redis/culprits.h"
#include "io/redis/hot_keys.h"
#include "io/redis/info.h"
#include "io/redis/parse.h"
#include "io/redis/sentinel.h"
#include "io/redis/slow_log.h"
#include "actions/preflight/operator_lock.h"

/* Each line that was picked is one culprit: no value can begin a line of its own. Frees the lines. */
static void check_picked(struct buf *lines)
{
	struct culprits_facts f;
	size_t count = 0;

	for (size_t i = 0; i < lines->len; i++)
		count += lines->data[i] == '\n';
	culprits_parse(&f, buf_str(lines), lines->len);
	fuzz_check_culprits(&f);
	FUZZ_ASSERT(f.count == count);
	buf_free(lines);
}

/* Each entry that was stripped is one call, and nothing behind a key's first colon is left. */
static void check_hot_keys(const struct reply *reply)
{
	struct hot_keys_facts f;

	hot_keys_parse(&f, reply);
	FUZZ_ASSERT(f.count <= HOT_KEYS_MAX);
	for (size_t i = 0; i < f.count; i++)
		FUZZ_CLEAN(f.items[i].name);
}

static void check_stripped(const struct reply *log)
{
	static const struct command_stat known[] = { { .name = "SET" }, { .name = "EVAL" }, { .name = "MEMORY USAGE" } };
	struct buf lines = BUF_INIT;
	struct slow_log_facts f;
	size_t count = 0;

	slow_log_strip(&lines, log, known, sizeof(known) / sizeof(known[0]));
	for (size_t i = 0; i < lines.len; i++)
		count += lines.data[i] == '\n';
	slow_log_parse(&f, buf_str(&lines), lines.len);
	fuzz_check_slow_log(&f);
	FUZZ_ASSERT(f.count == count);
	for (size_t i = 0; i < f.count; i++) {
		const char *colon = strchr(f.items[i].key, ':');

		FUZZ_ASSERT(!colon || colon[1] == '\0');
		slow_log_whole_key(log, f.items[i].id);
	}
	buf_free(&lines);
}

static void assert_same_info(const struct info_facts *a, const struct info_facts *b)
{
	struct info_facts x = *a, y = *b;

	FUZZ_ASSERT(a->replica_count == b->replica_count);
	for (size_t i = 0; i < a->replica_count; i++) {
		FUZZ_ASSERT(endpoint_equal(&a->replicas[i].addr, &b->replicas[i].addr));
		FUZZ_ASSERT(a->replicas[i].offset == b->replicas[i].offset);
		FUZZ_ASSERT(a->replicas[i].lag_s == b->replicas[i].lag_s);
		FUZZ_ASSERT(strcmp(a->replicas[i].state, b->replicas[i].state) == 0);
	}
	x.replicas = y.replicas = NULL;
	x.replica_cap = y.replica_cap = 0;
	FUZZ_ASSERT(memcmp(&x, &y, sizeof(x)) == 0);
}

/* The parser remembers which line followed which: what it has seen before must not show. */
void fuzz_info(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size);
	struct info_facts first = { 0 }, again = { 0 };
	bool ok;

	info_reset(&first);
	info_reset(&again);
	ok = info_parse(&first, text, size);
	fuzz_check_info(&first);
	info_parse(&again, text + size / 2, size - size / 2);
	fuzz_check_info(&again);
	FUZZ_ASSERT(info_parse(&again, text, size) == ok);
	assert_same_info(&first, &again);
	info_done(&first);
	info_done(&again);
	free(text);
}

static void check_settings(const struct observation *o)
{
	const struct settings_facts *s = o->u.settings;

	if (o->answer != ANSWER_OK || (o->question != ASK_SETTINGS && o->question != ASK_USERS))
		return;
	FUZZ_CLEAN(s->users);
	FUZZ_ASSERT(s->count <= SETTINGS_MAX && !strchr(s->users, ';'));
	for (size_t i = 0; i < s->count; i++) {
		FUZZ_CLEAN(s->items[i].value);
		FUZZ_ASSERT(!strchr(s->items[i].value, ';'));
	}
}

/* A hash may appear only where it is the name of a user. */
static void check_acl_rules(const struct reply *r)
{
	static struct password_numbers numbers;
	struct buf rules = BUF_INIT;

	numbers.count = 0;
	acl_rules_strip(&rules, r, &numbers);
	FUZZ_ASSERT(rules.len < ACL_RULES_BYTES);
	for (const char *at = buf_str(&rules); (at = strstr(at, " #")); at++)
		FUZZ_ASSERT(memcmp(at - 4, "user", 4) == 0);
	buf_free(&rules);
}

/* What is written of a version is read as the same one. */
static void check_version(const struct reply *r)
{
	char text[VERSION_TEXT_BYTES];
	struct version v, again;

	if (!r->str || !version_parse(r->str, &v))
		return;
	FUZZ_ASSERT(version_parse(version_text(&v, text), &again));
	FUZZ_ASSERT(version_matches(&v, &again) && version_matches(&again, &v));
}

/* Hiding never makes a reply longer, and leaves nothing to hide. */
static void check_hidden(enum reply_type type, const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size);
	struct reply r = { .type = type, .str = text, .len = size };
	size_t len;

	bus_secret_hide(ASK_CLUSTER_NODES, &r);
	len = r.len;
	bus_secret_hide(ASK_CLUSTER_NODES, &r);
	FUZZ_ASSERT(len <= size && r.len == len);
	free(text);
}

/* Questions by the first byte, and the ones after it for further replies in the input: they share
 * the parser's storage. */
void fuzz_answer(const uint8_t *data, size_t size)
{
	struct reply_reader *reader = reader_new();
	struct parser *parser = parser_new();
	const struct reply *r = NULL;
	unsigned question = size ? data[0] : 0;

	if (size)
		reader_feed(reader, (const char *)data + 1, size - 1);
	while (reader_next(reader, &r) == 1) {
		struct observation o = { .question = (enum question)(question % ASK_COUNT), .arg = "m" };
		struct buf picked = BUF_INIT;

		check_stripped(r);
		check_hot_keys(r);
		check_acl_rules(r);
		culprits_extract_acl_log(&picked, r, "app default");
		check_picked(&picked);
		parse_reply(parser, r, &o);
		fuzz_check_observation(&o);
		check_settings(&o);
		check_version(r);
		question++;
	}
	parser_free(parser);
	reader_free(reader);
}

/* Channel, newline, payload. */
void fuzz_message(const uint8_t *data, size_t size)
{
	const uint8_t *newline = size ? memchr(data, '\n', size) : NULL;
	size_t channel_len = newline ? (size_t)(newline - data) : size;
	size_t payload_len = newline ? size - channel_len - 1 : 0;
	char *channel = fuzz_copy(data, channel_len);
	char *payload = fuzz_copy(newline ? newline + 1 : data, payload_len);
	struct sentinel_message m;

	memset(&m, 0xa5, sizeof(m));
	sentinel_message_parse(&m, channel, channel_len, payload, payload_len);
	fuzz_check_message(&m);
	if (m.instance_type[0] == '\0' && m.channel[0] == '+' && !endpoint_is_set(&m.new_master) &&
	    m.epoch == FACT_UNKNOWN)
		FUZZ_ASSERT(payload_len == 0 || m.detail[0] != '\0');
	free(channel);
	free(payload);
}

void fuzz_hello(const uint8_t *data, size_t size)
{
	char *payload = fuzz_copy(data, size);
	struct sentinel_hello h;

	memset(&h, 0xa5, sizeof(h));
	if (sentinel_hello_parse(&h, payload, size))
		fuzz_check_hello(&h);
	free(payload);
}

static void check_census(const char *text, size_t size, bool is_list)
{
	struct client_list_reply c;
	char rival[LOCK_OPERATOR_BYTES] = "";

	operator_lock_check(&(struct operator_lock){ .token = 1 }, false, text, size, rival);
	FUZZ_ASSERT(strpbrk(rival, "\033\n") == NULL);
	FUZZ_ASSERT(client_list_parse(&c, NULL, text, size) || c.newest_id == 0);
	FUZZ_ASSERT(is_list || c.newest_id == 0);
	FUZZ_ASSERT(c.count <= CLIENT_LIST_ENTRIES_MAX && (c.left_out == 0 || c.count > 0));
	for (size_t i = 0; i < c.count; i++) {
		const struct client_entry *k = &c.clients[i];

		FUZZ_ASSERT(k->id <= c.newest_id && k->wait <= CLIENT_BLOCKED_BY_COMMAND);
		FUZZ_CLEAN(k->host);
		FUZZ_CLEAN(k->name);
		FUZZ_CLEAN(k->library);
		FUZZ_CLEAN(k->user);
		FUZZ_CLEAN(k->command);
		FUZZ_ASSERT(k->age_s >= 0 || k->age_s == FACT_UNKNOWN);
		FUZZ_ASSERT(k->idle_s >= 0 || k->idle_s == FACT_UNKNOWN);
	}
	client_list_done(&c);
}

static void check_applications(const struct applications_facts *f)
{
	for (const struct application *a = f->applications;
	     a < f->applications + f->application_count; a++) {
		FUZZ_ASSERT(a->kind < CLIENT_KINDS && a->count >= 0 && a->unread_bytes >= 0);
		FUZZ_CLEAN(a->name);
		FUZZ_CLEAN(a->host);
		FUZZ_CLEAN(a->user);
		FUZZ_CLEAN(a->library);
		FUZZ_CLEAN(a->command);
	}
	for (size_t i = 0; i < f->connection_count; i++) {
		FUZZ_ASSERT(f->connections[i].application < (int64_t)f->application_count);
		FUZZ_CLEAN(f->connections[i].command);
	}
}

/* The input is read as a list, and as the summary of one. */
static void check_summary(const char *text, size_t size)
{
	static struct applications_facts facts;
	struct client_list_reply c;
	struct buf lines = BUF_INIT;

	applications_parse(&facts, text, size);
	check_applications(&facts);
	client_list_parse_all(&c, NULL, text, size);
	applications_summarize(&lines, &c);
	FUZZ_ASSERT(applications_parse(&facts, buf_str(&lines), lines.len));
	FUZZ_ASSERT(facts.total == (int64_t)(c.count + c.left_out));
	check_applications(&facts);
	client_list_done(&c);
	buf_free(&lines);
}

/* What is kept of a list says the same as all of it. */
void fuzz_clients(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size);
	struct starters_facts all, kept;
	struct clients_facts facts;
	struct buf lines = BUF_INIT;

	memset(&all, 0xa5, sizeof(all));
	memset(&kept, 0xa5, sizeof(kept));
	check_census(text, size, clients_parse(&facts, text, size));
	check_summary(text, size);
	FUZZ_ASSERT(facts.postponed <= facts.blocked);
	starters_parse(&all, text, size);
	fuzz_check_starters(&all);
	FUZZ_ASSERT(starters_pick(&lines, text, size) || all.count == 0);
	starters_parse(&kept, buf_str(&lines), lines.len);
	FUZZ_ASSERT(kept.count == all.count);
	for (size_t i = 0; i < all.count; i++)
		FUZZ_ASSERT(strcmp(all.items[i].addr, kept.items[i].addr) == 0 &&
			    strcmp(all.items[i].name, kept.items[i].name) == 0 &&
			    all.items[i].idle_s == kept.items[i].idle_s);
	buf_reset(&lines);
	culprits_extract_clients(&lines, NULL, text, size);
	check_picked(&lines);
	free(text);
}

static void assert_same_lines(const struct cluster_node_line *a, const struct cluster_node_line *b)
{
	FUZZ_ASSERT(strcmp(a->id, b->id) == 0 && strcmp(a->master_id, b->master_id) == 0);
	FUZZ_ASSERT(strcmp(a->hostname, b->hostname) == 0);
	FUZZ_ASSERT(endpoint_equal(&a->addr, &b->addr) && a->flags == b->flags);
	FUZZ_ASSERT(a->config_epoch == b->config_epoch && a->link_connected == b->link_connected);
	FUZZ_ASSERT(a->slot_count == b->slot_count && a->open_count == b->open_count);
	if (a->slot_count)
		FUZZ_ASSERT(memcmp(a->slots, b->slots, a->slot_count * sizeof(*a->slots)) == 0);
	for (size_t i = 0; i < a->open_count; i++)
		FUZZ_ASSERT(a->open[i].slot == b->open[i].slot &&
			    a->open[i].importing == b->open[i].importing &&
			    strcmp(a->open[i].peer, b->open[i].peer) == 0);
}

/* Two replies, parted by a NUL: the second gives the same in the first's storage as in its own. */
void fuzz_cluster_nodes(const uint8_t *data, size_t size)
{
	const uint8_t *nul = size ? memchr(data, '\0', size) : NULL;
	size_t a_len = nul ? (size_t)(nul - data) : size, b_len = nul ? size - a_len - 1 : size;
	char *a = fuzz_copy(data, a_len), *b = fuzz_copy(nul ? nul + 1 : data, b_len);
	struct cluster_scratch a_scratch = { 0 }, b_scratch = { 0 };
	struct cluster_nodes_facts a_facts, b_facts;
	bool a_ok = cluster_nodes_parse(&a_facts, &a_scratch, a, a_len);
	bool b_ok = cluster_nodes_parse(&b_facts, &b_scratch, b, b_len);

	check_hidden(REPLY_STRING, data, size);
	check_hidden(REPLY_ERROR, data, size);
	FUZZ_ASSERT(a_ok == (a_facts.count > 0) && b_ok == (b_facts.count > 0));
	fuzz_check_cluster_nodes(&a_facts);
	fuzz_check_cluster_nodes(&b_facts);
	cluster_nodes_parse(&a_facts, &a_scratch, b, b_len);
	FUZZ_ASSERT(a_facts.count == b_facts.count && a_facts.malformed == b_facts.malformed);
	for (size_t i = 0; i < a_facts.count; i++)
		assert_same_lines(&a_facts.lines[i], &b_facts.lines[i]);
	cluster_scratch_done(&a_scratch);
	cluster_scratch_done(&b_scratch);
	free(a);
	free(b);
}

void fuzz_cluster_info(const uint8_t *data, size_t size)
{
	char *text = fuzz_copy(data, size);
	struct cluster_info_facts f;
	bool ok;

	memset(&f, 0xa5, sizeof(f));
	ok = cluster_info_parse(&f, text, size);
	fuzz_check_cluster_info(&f);
	FUZZ_ASSERT(ok || !f.state_ok);
	free(text);
}
