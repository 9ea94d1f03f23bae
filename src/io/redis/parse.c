#include "io/redis/parse.h"

#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "io/redis/acl_rules.h"
#include "io/redis/applications.h"
#include "io/redis/certificate.h"
#include "io/redis/cluster.h"
#include "io/redis/command_stats.h"
#include "io/redis/culprits.h"
#include "io/redis/info.h"
#include "io/redis/migrations.h"
#include "io/redis/sentinel.h"
#include "io/redis/settings.h"
#include "io/redis/slot_stats.h"
#include "io/redis/slow_log.h"
#include "model/clients/command_traits.h"

/* An instance takes 1.5 kB: 30 MB at most. A Sentinel of 500 masters is a large one. */
#define INSTANCES_MAX 20000

struct parser {
	struct info_facts info;
	struct role_facts role;
	struct commands_facts commands;
	struct slow_log_facts slow_log;
	char myid[ID_BYTES];
	struct sentinel_list list;
	size_t list_cap;
	struct relayed_list relayed;
	struct ckquorum_facts ckquorum;
	struct cluster_info_facts cluster_info;
	struct cluster_nodes_facts cluster_nodes;
	struct cluster_scratch cluster_scratch;
	struct sentinel_message message;
	struct sentinel_hello hello;
	struct clients_facts clients;
	struct command_traits command_traits;
	struct starters_facts starters;
	struct culprits_facts culprits;
	struct applications_facts *applications; /* owned; NULL until the first list */
	struct settings_facts *settings;         /* owned; NULL until the first answer */
	char *acl_rules;                         /* the same; ACL_RULES_BYTES */
	struct migrations_facts migrations;
	struct slot_stats_facts slot_stats;
	struct certificate_facts certificate;
	char text[512];
};

struct parser *parser_new(void)
{
	struct parser *p = mem_alloc(sizeof(*p));

	info_reset(&p->info);
	return p;
}

void parser_free(struct parser *p)
{
	if (!p)
		return;
	info_done(&p->info);
	cluster_scratch_done(&p->cluster_scratch);
	free(p->list.items);
	free(p->relayed.items);
	free(p->applications);
	free(p->settings);
	free(p->acl_rules);
	free(p);
}

static const char *type_name(const struct reply *r)
{
	static const char *const names[] = {
		[REPLY_NIL] = "nil",         [REPLY_STRING] = "a string", [REPLY_STATUS] = "a status",
		[REPLY_ERROR] = "an error",  [REPLY_INTEGER] = "an integer",
		[REPLY_ARRAY] = "an array",
	};

	return names[r->type];
}

static void malformed(struct parser *p, struct observation *obs, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));

static void malformed(struct parser *p, struct observation *obs, const char *fmt, ...)
{
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(p->text, sizeof(p->text), fmt, ap);
	va_end(ap);
	obs->answer = ANSWER_MALFORMED;
	obs->text = p->text;
}

static bool expect_text(struct parser *p, const struct reply *r, struct observation *obs,
			const char *what)
{
	if (reply_is_text(r))
		return true;
	malformed(p, obs, "expected %s, got %s", what, type_name(r));
	return false;
}

static void parse_info(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!expect_text(p, r, obs, "INFO text"))
		return;
	if (!info_parse(&p->info, r->str, r->len))
		malformed(p, obs, "expected INFO text, got a string without any known line");
	obs->u.info = &p->info;
}

static void parse_commands(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.commands = &p->commands;
	if (expect_text(p, r, obs, "INFO text"))
		command_stats_parse(&p->commands, r->str, r->len);
}

/* Reads what slow_log_strip left of the answer, which may be nothing. */
static void parse_slow_log(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.slow_log = &p->slow_log;
	if (expect_text(p, r, obs, "lines of calls"))
		slow_log_parse(&p->slow_log, r->str, r->len);
}

/* ["slave", host, port, state, offset] */
static bool role_replica(struct role_facts *out, const struct reply *r)
{
	const struct reply *host, *port, *state, *offset;

	if (r->element_count < 5)
		return false;
	host = r->elements[1];
	port = r->elements[2];
	state = r->elements[3];
	offset = r->elements[4];
	if (!reply_is_text(host) || port->type != REPLY_INTEGER || !reply_is_text(state) ||
	    offset->type != REPLY_INTEGER)
		return false;
	out->role = ROLE_REPLICA;
	endpoint_set(&out->master, host->str, host->len, port->integer);
	text_clean(out->state, sizeof(out->state), state->str, state->len);
	out->offset = offset->integer;
	return true;
}

/* replication.c:roleCommand, sentinel.c:sentinelRoleCommand */
static bool role_parse(struct role_facts *out, const struct reply *r)
{
	const struct reply *word;

	memset(out, 0, sizeof(*out));
	out->offset = FACT_UNKNOWN;
	if (r->type != REPLY_ARRAY || r->element_count < 2)
		return false;
	word = r->elements[0];
	if (reply_is(word, "master") || reply_is(word, "primary")) {
		if (r->elements[1]->type != REPLY_INTEGER)
			return false;
		out->role = ROLE_MASTER;
		out->offset = r->elements[1]->integer;
		return true;
	}
	if (reply_is(word, "slave") || reply_is(word, "replica"))
		return role_replica(out, r);
	if (!reply_is(word, "sentinel"))
		return false;
	out->role = ROLE_SENTINEL;
	return true;
}

static void parse_role(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!role_parse(&p->role, r))
		malformed(p, obs, "expected an array that begins with a role, got %s%s", type_name(r),
			  r->type == REPLY_ARRAY ? " of another kind" : "");
	obs->u.role = &p->role;
}

static void parse_myid(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.myid = p->myid;
	p->myid[0] = '\0';
	if (!expect_text(p, r, obs, "an id"))
		return;
	if (r->len != ID_BYTES - 1 ||
	    text_clean(p->myid, sizeof(p->myid), r->str, r->len) != r->len) {
		p->myid[0] = '\0';
		malformed(p, obs, "expected an id of 40 characters, got a string of %zu", r->len);
	}
}

/* One bad entry costs one entry, and is said; a list of nothing else is none. */
static void passed_over(struct parser *p, struct observation *obs, size_t bad, size_t all,
			const char *what)
{
	snprintf(p->text, sizeof(p->text), "%zu of %zu entries cannot be read: %s", bad, all, what);
	obs->text = p->text;
	if (bad == all)
		obs->answer = ANSWER_MALFORMED;
}

static void parse_list(struct parser *p, const struct reply *r, struct observation *obs)
{
	const struct reply *odd = NULL;

	p->list.count = 0;
	obs->u.list = &p->list;
	if (r->type != REPLY_ARRAY) {
		malformed(p, obs, "expected an array of maps, got %s", type_name(r));
		return;
	}
	if (r->element_count > INSTANCES_MAX) {
		malformed(p, obs, "expected at most %d maps, got %zu", INSTANCES_MAX, r->element_count);
		return;
	}
	p->list.items = mem_grow(p->list.items, &p->list_cap, r->element_count, sizeof(*p->list.items));
	for (size_t i = 0; i < r->element_count; i++) {
		if (sentinel_instance_parse(&p->list.items[p->list.count], r->elements[i]))
			p->list.count++;
		else if (!odd)
			odd = r->elements[i];
	}
	if (odd)
		passed_over(p, obs, r->element_count - p->list.count, r->element_count,
			    odd->type == REPLY_ARRAY ? "a map without name and address" :
						       type_name(odd));
}

static void parse_ckquorum(struct parser *p, const struct reply *r, struct observation *obs)
{
	ckquorum_parse(&p->ckquorum, r);
	obs->u.ckquorum = &p->ckquorum;
	if (r->type != REPLY_ERROR)
		expect_text(p, r, obs, "a status");
}

static void parse_cluster_info(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.cluster_info = &p->cluster_info;
	if (!expect_text(p, r, obs, "CLUSTER INFO text"))
		return;
	if (!cluster_info_parse(&p->cluster_info, r->str, r->len))
		malformed(p, obs, "expected CLUSTER INFO text, got a string without cluster_state");
}

static void parse_cluster_nodes(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.cluster_nodes = &p->cluster_nodes;
	if (!expect_text(p, r, obs, "CLUSTER NODES text"))
		return;
	if (!cluster_nodes_parse(&p->cluster_nodes, &p->cluster_scratch, r->str, r->len))
		malformed(p, obs, "expected CLUSTER NODES text, got a string without any node");
	else if (p->cluster_nodes.malformed > 0)
		passed_over(p, obs, p->cluster_nodes.malformed,
			    p->cluster_nodes.count + p->cluster_nodes.malformed, "no line of a node");
}

/* ["message", channel, payload] or ["pmessage", pattern, channel, payload] */
static void parse_message(struct parser *p, const struct reply *r, struct observation *obs)
{
	const struct reply *channel = NULL, *payload = NULL;

	obs->u.message = &p->message;
	if (r->type == REPLY_ARRAY && r->element_count == 3 && reply_is(r->elements[0], "message"))
		channel = r->elements[1], payload = r->elements[2];
	if (r->type == REPLY_ARRAY && r->element_count == 4 && reply_is(r->elements[0], "pmessage"))
		channel = r->elements[2], payload = r->elements[3];
	if (!channel || !reply_is_text(channel) || !reply_is_text(payload)) {
		memset(&p->message, 0, sizeof(p->message));
		malformed(p, obs, "expected a pub/sub message, got %s", type_name(r));
		return;
	}
	sentinel_message_parse(&p->message, channel->str, channel->len, payload->str, payload->len);
}

/* [channel, subscribers] */
static void parse_watchers(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (r->type == REPLY_ARRAY && r->element_count == 2 && r->elements[1]->type == REPLY_INTEGER)
		obs->u.watchers = r->elements[1]->integer;
	else
		malformed(p, obs, "expected a channel and a number, got %s", type_name(r));
}

/* [name, value]; nothing where the server has no such setting. yes is 1, no is 0. */
static void parse_config(struct parser *p, const struct reply *r, struct observation *obs)
{
	settings_clear(p->settings);
	if (r->type != REPLY_ARRAY || r->element_count % 2 != 0) {
		malformed(p, obs, "expected settings and their values, got %s", type_name(r));
		return;
	}
	for (size_t i = 0; i < r->element_count; i += 2) {
		const struct reply *name = r->elements[i], *value = r->elements[i + 1];

		if (!expect_text(p, name, obs, "a setting") || !expect_text(p, value, obs, "its value"))
			return;
		settings_parse_value(p->settings, name, value);
	}
}

static void parse_settings(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!p->settings)
		p->settings = mem_alloc(sizeof(*p->settings));
	obs->u.settings = p->settings;
	if (obs->question == ASK_UNWRITTEN) {
		if (expect_text(p, r, obs, "INFO text"))
			settings_parse_unwritten(p->settings, r->str, r->len);
	} else if (obs->question != ASK_USERS) {
		parse_config(p, r, obs);
	} else if (!settings_parse_users(p->settings, r)) {
		malformed(p, obs, "expected an array of strings, got %s", type_name(r));
	}
}

/* Reads what acl_rules_strip left of the answer, which may be nothing. */
static void parse_acl_rules(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!expect_text(p, r, obs, "ACL rules"))
		return;
	if (!p->acl_rules)
		p->acl_rules = mem_alloc(ACL_RULES_BYTES);
	text_clean(p->acl_rules, ACL_RULES_BYTES, r->str, r->len);
	obs->u.acl_rules = p->acl_rules;
}

/* ["message", channel, payload] */
static void parse_hello(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.hello = &p->hello;
	if (r->type != REPLY_ARRAY || r->element_count != 3 || !reply_is_text(r->elements[2]) ||
	    !sentinel_hello_parse(&p->hello, r->elements[2]->str, r->elements[2]->len))
		malformed(p, obs, "expected a Sentinel's hello, got %s", type_name(r));
}

/* An operator's command: any answer that is no error is one; its words go to the operator. */
static void parse_action(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (reply_is_text(r))
		text_clean(p->text, sizeof(p->text), r->str, r->len);
	else if (r->type == REPLY_INTEGER)
		snprintf(p->text, sizeof(p->text), "%lld", (long long)r->integer);
	else
		snprintf(p->text, sizeof(p->text), "%s", type_name(r));
	obs->text = p->text;
}

/* That it is one is all. */
static void parse_pong(struct parser *p, const struct reply *r, struct observation *obs)
{
	expect_text(p, r, obs, "PONG");
}

static void parse_clients(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.clients = &p->clients;
	if (!expect_text(p, r, obs, "CLIENT LIST text"))
		return;
	if (!clients_parse(&p->clients, r->str, r->len))
		malformed(p, obs, "expected CLIENT LIST text, got a string without any client");
}

static bool has_command_flag(const struct reply *command, const char *flag)
{
	const struct reply *flags = command->element_count > 2 ? command->elements[2] : NULL;

	for (size_t i = 0; flags && i < flags->element_count; i++)
		if (reply_is(flags->elements[i], flag))
			return true;
	return false;
}

/* [[name, arity, flags, ...]], or [nil] for an unknown command. A module need not declare that its command blocks. */
static void parse_command_info(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.command_traits = &p->command_traits;
	if (r->type != REPLY_ARRAY || r->element_count != 1) {
		malformed(p, obs, "expected the description of one command, got %s", type_name(r));
		return;
	}
	const struct reply *command = r->elements[0];
	bool may_block = has_command_flag(command, "blocking") || has_command_flag(command, "module") ||
			 (obs->arg && strchr(obs->arg, '.'));

	p->command_traits.writes = has_command_flag(command, "write");
	p->command_traits.proves_pause = p->command_traits.writes && !may_block;
}

/* What starters_pick left of it, which may be nothing. */
static void parse_starters(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.starters = &p->starters;
	p->starters.count = 0;
	if (expect_text(p, r, obs, "CLIENT LIST text"))
		starters_parse(&p->starters, r->str, r->len);
}

/* Reads what was picked of the answer, which may be nothing. */
static void parse_culprits(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.culprits = &p->culprits;
	p->culprits.count = 0;
	if (expect_text(p, r, obs, "lines of clients"))
		culprits_parse(&p->culprits, r->str, r->len);
}

static void parse_applications(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!p->applications)
		p->applications = mem_alloc(sizeof(*p->applications));
	obs->u.applications = p->applications;
	if (expect_text(p, r, obs, "lines of clients") && !applications_parse(p->applications, r->str, r->len))
		malformed(p, obs, "expected CLIENT LIST text, got a string without any client");
}

/* Reads what was picked of the answer: the name alone. */
static void parse_function_name(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!expect_text(p, r, obs, "the name of a function"))
		return;
	text_clean(p->text, sizeof(p->text), r->str, r->len);
	obs->u.function = p->text;
}

static void parse_migrations(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.migrations = &p->migrations;
	if (!migrations_parse(&p->migrations, r))
		malformed(p, obs, "expected an array of maps, got %s", type_name(r));
}

static void parse_slot_keys(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (r->type == REPLY_INTEGER && r->integer >= 0)
		obs->u.slot_keys = r->integer;
	else
		malformed(p, obs, "expected a number of keys, got %s", type_name(r));
}

static void parse_slot_stats(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.slot_stats = &p->slot_stats;
	if (!slot_stats_parse(&p->slot_stats, r))
		malformed(p, obs, "expected an array of slots, got %s", type_name(r));
}

static void add_relayed(struct relayed_list *list, const char *id, size_t len, struct relayed_facts f)
{
	text_clean(f.id, sizeof(f.id), id, len);
	list->items = mem_grow(list->items, &list->cap, list->count + 1, sizeof(f));
	list->items[list->count++] = f;
}

/* [name, [[age, INFO or nil], ...]]. The master comes first, and is read last, so that its INFO remains. */
static void parse_info_cache(struct parser *p, const struct reply *r, struct observation *obs)
{
	const struct info_facts *f = &p->info;

	obs->u.relayed = &p->relayed;
	if (r->type != REPLY_ARRAY || (r->element_count > 0 && !reply_is_text(r->elements[0])))
		malformed(p, obs, "expected a master's name and its reports, got %s", type_name(r));
	for (size_t i = r->element_count == 2 ? r->elements[1]->element_count : 0; i-- > 0;) {
		const struct reply *e = r->elements[1]->elements[i];

		if (e->element_count != 2 || e->elements[0]->type != REPLY_INTEGER || !reply_is_text(e->elements[1]) ||
		    !info_parse(&p->info, e->elements[1]->str, e->elements[1]->len))
			continue;
		add_relayed(&p->relayed, f->run_id, strlen(f->run_id),
			    (struct relayed_facts){ .age_ms = e->elements[0]->integer, .offset = f->master_repl_offset,
						    .is_loading = f->loading == 1, .is_receiving = f->sync_in_progress == 1,
						    .lacks_replicas = f->role == ROLE_MASTER && f->good_replicas == 0 });
		p->relayed.master = i == 0 ? f : NULL;
	}
}

static void parse_shards(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.relayed = &p->relayed;
	if (r->type != REPLY_ARRAY || (r->element_count > 0 && !reply_value(r->elements[0], "nodes")))
		malformed(p, obs, "expected a list of shards, got %s", type_name(r));
	for (size_t i = 0; i < r->element_count; i++) {
		const struct reply *nodes = reply_value(r->elements[i], "nodes");

		for (size_t k = 0; nodes && k < nodes->element_count; k++) {
			const struct reply *id = reply_value(nodes->elements[k], "id");
			const struct reply *offset = reply_value(nodes->elements[k], "replication-offset");

			if (id && reply_is_text(id) && offset && offset->type == REPLY_INTEGER)
				add_relayed(&p->relayed, id->str, id->len, (struct relayed_facts){ .offset = offset->integer });
		}
	}
}

static void parse_link_age(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (expect_text(p, r, obs, "a client list"))
		obs->u.link_age_s = clients_oldest_age_s(r->str, r->len);
}

static void parse_rewrites(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!expect_text(p, r, obs, "INFO text"))
		return;
	obs->u.rewrites.all_fail = settings_rewrites_fail(r->str, r->len);
	obs->u.rewrites.successes = settings_count_rewrites(r->str, r->len);
}

static void parse_certificate(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->u.certificate = &p->certificate;
	if (!certificate_parse(&p->certificate, r))
		malformed(p, obs, "expected an array of dates, got %s", type_name(r));
}

/* No server's reply, but the resolver's: "127.0.0.1 ::1". */
static void parse_resolved(struct parser *p, const struct reply *r, struct observation *obs)
{
	if (!expect_text(p, r, obs, "addresses"))
		return;
	text_clean(p->text, sizeof(p->text), r->str, r->len);
	obs->u.addrs = p->text;
}

static void parse_nothing(struct parser *p, const struct reply *r, struct observation *obs)
{
	malformed(p, obs, "expected nothing, got %s", type_name(r));
}

typedef void parse_function(struct parser *p, const struct reply *r, struct observation *obs);

static parse_function *const parsers[ASK_COUNT] = {
	[ASK_INFO] = parse_info,
	[ASK_INFO_BRIEF] = parse_info,
	[ASK_COMMANDS] = parse_commands,
	[ASK_SLOW_LOG] = parse_slow_log,
	[ASK_LARGE_REPLIES] = parse_slow_log,
	[ASK_ROLE] = parse_role,
	[ASK_SENTINEL_MYID] = parse_myid,
	[ASK_SENTINEL_MASTERS] = parse_list,
	[ASK_SENTINEL_REPLICAS] = parse_list,
	[ASK_SENTINEL_SENTINELS] = parse_list,
	[ASK_SENTINEL_CKQUORUM] = parse_ckquorum,
	[ASK_CLUSTER_INFO] = parse_cluster_info,
	[ASK_CLUSTER_NODES] = parse_cluster_nodes,
	[ASK_INFO_CACHE] = parse_info_cache,
	[ASK_CLUSTER_SHARDS] = parse_shards,
	[ASK_MESSAGE] = parse_message,
	[ASK_SENTINEL_WATCHERS] = parse_watchers,
	[ASK_SENTINEL_HELLO] = parse_hello,
	[ASK_ACTION] = parse_action,
	[ASK_RESOLVED] = parse_resolved,
	[ASK_CONFIG] = parse_settings,
	[ASK_SETTINGS] = parse_settings,
	[ASK_UNWRITTEN] = parse_settings,
	[ASK_USERS] = parse_settings,
	[ASK_COMPARED_SETTINGS] = parse_settings,
	[ASK_ACL_RULES] = parse_acl_rules,
	[ASK_PING] = parse_pong,
	[ASK_KNOCK] = parse_pong,
	[ASK_CLIENTS] = parse_clients,
	[ASK_COMMAND_INFO] = parse_command_info,
	[ASK_STARTERS] = parse_starters,
	[ASK_LINK_AGE] = parse_link_age,
	[ASK_CULPRITS] = parse_culprits,
	[ASK_APPLICATIONS] = parse_applications,
	[ASK_FUNCTION] = parse_function_name,
	[ASK_ACL_LOG] = parse_culprits,
	[ASK_MIGRATIONS] = parse_migrations,
	[ASK_SLOT_KEYS] = parse_slot_keys,
	[ASK_SLOT_STATS] = parse_slot_stats,
	[ASK_REWRITES] = parse_rewrites,
	[ASK_CERTIFICATE] = parse_certificate,
};

static void parse_refusal(struct parser *p, const struct reply *r, struct observation *obs)
{
	obs->answer = ANSWER_REFUSED;
	obs->error = error_classify(r->str, r->len);
	text_clean(p->text, sizeof(p->text), r->str, r->len);
	obs->text = p->text;
}

void parse_reply(struct parser *p, const struct reply *reply, struct observation *obs)
{
	parse_function *parse = (unsigned)obs->question < ASK_COUNT ? parsers[obs->question] : NULL;

	obs->answer = ANSWER_OK;
	obs->error = ERROR_NONE;
	obs->text = NULL;
	memset(&obs->u, 0, sizeof(obs->u));
	p->relayed.count = 0;
	p->relayed.master = NULL;
	/* "No quorum" is CKQUORUM's finding, not a failure of the question. */
	if (reply->type == REPLY_ERROR && !(obs->question == ASK_SENTINEL_CKQUORUM &&
					    error_classify(reply->str, reply->len) == ERROR_NOQUORUM))
		parse_refusal(p, reply, obs);
	else
		(parse ? parse : parse_nothing)(p, reply, obs);
}
