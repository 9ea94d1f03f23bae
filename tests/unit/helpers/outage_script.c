/* Interprets the lines of a scenario; tests/scenarios/README describes them. */
#include "base/text.h"
#include "outage_follower.h"

enum { WORDS_MOST = 16, WARM_UP_S = 100, PACE_S = 3, SETTLE_S = 12 };

/* Words are removed as they are understood. One that remains is an error. */
struct line {
	struct outage *o;
	struct buf *out;
	const char *verb, *words[WORDS_MOST + 1];
	unsigned servers; /* a bit for each one that the line names */
};

const char *outage_name(const struct outage *o, int index)
{
	static const char *const names[][OUTAGE_SERVERS] = {{"db1", "db2", "db3", "s1", "s2", "s3"},
							    {"db1", "db2", "db3", "m2", "m3", ""}};

	return names[o->kind == KIND_CLUSTER][index];
}

static bool is(const struct line *l, const char *verb)
{
	return strcmp(l->verb, verb) == 0;
}

/* Removes the first word with this prefix, and returns its rest. Without a fallback it is required. */
static const char *take(struct line *l, const char *prefix, const char *fallback)
{
	for (size_t i = 0; l->words[i]; i++) {
		const char *word = l->words[i];

		if (strncmp(word, prefix, strlen(prefix)) != 0)
			continue;
		memmove(&l->words[i], &l->words[i + 1], (WORDS_MOST - i) * sizeof(word));
		return word + strlen(prefix);
	}
	if (!fallback)
		fail_msg("%s: an argument is missing", l->verb);
	return fallback ? fallback : "";
}

/* A negative fallback makes the number required. */
static int take_number(struct line *l, const char *prefix, int fallback)
{
	const char *text = take(l, prefix, fallback < 0 ? NULL : "");

	if (text[strspn(text, "0123456789")])
		fail_msg("%s: %s is not a number", l->verb, text);
	return text[0] ? (int)strtol(text, NULL, 10) : fallback;
}

/* Returns the position of the word among the choices, which are separated by spaces. */
static int take_choice(struct line *l, const char *prefix, const char *choices, int fallback)
{
	const char *word = take(l, prefix, fallback < 0 ? NULL : ""), *at = choices;

	for (int i = 0; word[0] && *at; i++) {
		size_t len = strcspn(at, " ");

		if (len == strlen(word) && strncmp(at, word, len) == 0)
			return i;
		at += len + (at[len] == ' ');
	}
	if (word[0])
		fail_msg("%s: %s is none of: %s", l->verb, word, choices);
	return fallback;
}

static int server_named(const struct outage *o, const char *word)
{
	for (int i = 0; word && i < OUTAGE_SERVERS; i++)
		if (o->servers[i].state != IS_ABSENT && strcmp(word, outage_name(o, i)) == 0)
			return i;
	return -1;
}

static void configure(struct line *l, struct outage_server *s)
{
	struct outage_setup *setup = &s->setup;
	enum persistence files = take_choice(l, "persistence=", "none rdb aof", s->persistence);

	/* A server that starts with a new AOF ignores its RDB file. */
	if (files == PERSISTS_AOF && s->persistence != files && s->state >= IS_STOPPED)
		s->memory = (struct contents){0};
	s->persistence = files;
	setup->priority = take_number(l, "priority=", setup->priority);
	setup->load_s = take_number(l, "load-time=", setup->load_s);
	setup->save_s = take_number(l, "save-time=", setup->save_s);
	setup->is_supervised = take_choice(l, "supervisor=", "no yes", setup->is_supervised);
	setup->is_cache = take_choice(l, "cache=", "no yes", setup->is_cache);
	setup->has_full_disk = take_choice(l, "disk=", "free full", setup->has_full_disk);
	setup->has_own_clients = take_choice(l, "own-clients=", "no yes", setup->has_own_clients);
}

static void deploy(struct line *l)
{
	struct outage *o = l->o;
	int members = take_number(l, "members=", OUTAGE_MEMBERS);
	int hosts = OUTAGE_MEMBERS * take_choice(l, "hosts=", "0 3 6", 1);
	int version = take_choice(l, "redis=", "6 7 8", 1);
	struct line settings;

	if (!is(l, "sentinel") && !is(l, "cluster") && !is(l, "standalone"))
		fail_msg("a scenario begins with sentinel, cluster or standalone, not %s", l->verb);
	assert_in_range(members, 1, OUTAGE_MEMBERS);
	outage_init(o,
		    is(l, "sentinel")  ? KIND_SENTINEL
		    : is(l, "cluster") ? KIND_CLUSTER
				       : KIND_REPLICATION,
		    members, PERSISTS_SNAPSHOTS);
	o->is_redis_6 = version == 0;
	o->is_redis_8 = version == 2;
	o->down_after_ms = 1000 * take_number(l, "down-after=", o->down_after_ms / 1000);
	o->notice_s = take_number(l, "notice-time=", 0);
	o->fails_over = true;
	settings = *l;
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_setup *setup = &o->servers[i].setup;

		*l = settings;
		configure(l, &o->servers[i]);
		setup->down_after_ms = o->down_after_ms;
		if (hosts == 0)
			continue;
		setup->host = (i + (o->kind == KIND_CLUSTER && i >= OUTAGE_MEMBERS)) % hosts;
		text_format(setup->ip, sizeof(setup->ip), "10.0.0.%d", setup->host + 1);
	}
	outage_run(o, WARM_UP_S);
}

static void restart(struct line *l, int index)
{
	enum { OWN, NONE, ARCHIVE, UNRELATED };
	int source = take_choice(l, "files=", "own none archive unrelated", OWN);
	struct outage *o = l->o;
	struct contents files = source == ARCHIVE ? o->archive : (struct contents){0};

	if (source == UNRELATED) {
		assert_true(o->write_count < OUTAGE_BATCHES);
		files = (struct contents){UINT64_C(1) << o->write_count,
					  index > 0 ? 700 * index : 300, ++o->last_id, 90000};
		o->batch_sizes[o->write_count++] = files.keys;
	}
	outage_fail(o, index, IS_STOPPED);
	if (source != OWN)
		o->servers[index].memory = o->servers[index].rdb = files;
	outage_start(o, index, AS_CONFIGURED);
}

static void send_words(struct line *l, int index)
{
	const char *error = outage_command(l->o, index, l->words);

	if (error)
		buf_addf(l->out, "%s\n", error);
	l->words[0] = NULL;
}

/* On the shared loopback address, only the server's port is blocked. */
static void cut_off(struct outage *o, int index)
{
	if (strcmp(o->servers[index].setup.ip, HOST) == 0)
		outage_fail(o, index, IS_CUT_OFF);
	else
		outage_fail_host(o, index, IS_CUT_OFF);
}

/* A host that is down never returns either. */
static void destroy(struct outage *o, int index)
{
	assert_int_not_equal(o->servers[index].state, IS_RUNNING);
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_setup *setup = &o->servers[i].setup;

		setup->is_destroyed |= i == index || (setup->host == o->servers[index].setup.host &&
						      setup->host_state != IS_RUNNING);
	}
}

static void change_address(struct line *l, int index)
{
	enum { LOOPBACK, SECOND, NEW };
	struct outage_setup *setup = &l->o->servers[index].setup;
	int change = take_choice(l, "", "loopback second new", -1);

	if (change == LOOPBACK) {
		text_format(setup->alias, sizeof(setup->alias), HOST);
	} else if (change == SECOND) {
		text_format(setup->alias, sizeof(setup->alias), "10.0.1.%d", setup->host + 1);
		for (int i = OUTAGE_MEMBERS; i < OUTAGE_SERVERS; i++)
			l->o->servers[i].setup.duplicates |= (unsigned)outage_is_sentinel(l->o, i)
							     << index;
	} else {
		assert_true(l->o->kind == KIND_CLUSTER && l->o->servers[index].state == IS_STOPPED);
		memcpy(setup->old_ip, setup->ip, sizeof(setup->ip));
		text_format(setup->ip, sizeof(setup->ip), "10.0.2.%d", setup->host + 1);
	}
}

static void execute_on(struct line *l, int index)
{
	struct outage *o = l->o;

	if (is(l, "set"))
		configure(l, &o->servers[index]);
	else if (is(l, "write") || is(l, "delete"))
		outage_write(o, index, take_number(l, "", -1) * (is(l, "write") ? 1 : -1));
	else if (is(l, "crash") || is(l, "hang"))
		outage_fail(o, index, is(l, "hang") ? IS_HUNG : IS_STOPPED);
	else if (is(l, "cut-off"))
		cut_off(o, index);
	else if (is(l, "power-off"))
		outage_fail_host(o, index, IS_OFF);
	else if (is(l, "reconnect") || is(l, "power-on") || is(l, "resume"))
		outage_reconnect(o, index);
	else if (is(l, "never-returns"))
		destroy(o, index);
	else if (is(l, "stop"))
		outage_stop(o, index);
	else if (is(l, "start"))
		outage_start(o, index, AS_CONFIGURED);
	else if (is(l, "restart"))
		restart(l, index);
	else if (is(l, "block") || is(l, "unblock"))
		o->servers[index].is_blocked = is(l, "block");
	else if (is(l, "save"))
		outage_save(o, index);
	else if (is(l, "archive"))
		o->archive = o->servers[index].memory;
	else if (is(l, "address"))
		change_address(l, index);
	else if (is(l, "send"))
		send_words(l, index);
	else if (is(l, "answer"))
		outage_answer(o, index,
			      ANSWER_OFF + take_choice(l, "", "off gone saved discard", -1));
	else
		fail_msg("%s: unknown command, or it takes no server", l->verb);
}

static void follow(struct line *l)
{
	struct follow_options options;
	struct follow_result result;

	options.pace_s = take_number(l, "pace=", PACE_S);
	options.settle_s = take_number(l, "settle=", SETTLE_S);
	options.steps = take_number(l, "steps=", FOLLOW_STEPS_MOST + 1);
	result = outage_follow(l->o, options);
	outage_print_result(l->o, &result, l->out);
	buf_free(&result.log);
}

static void watch(struct line *l)
{
	if (l->o->w.m)
		world_end(&l->o->w);
	if (l->servers)
		outage_watch_targets(l->o, l->servers);
	else
		outage_watch(l->o);
}

static void execute_on_each(struct line *l)
{
	const struct line whole = *l;

	for (int i = 0; i < OUTAGE_SERVERS; i++)
		if (whole.servers & 1U << i) {
			*l = whole;
			execute_on(l, i);
		}
}

static void execute(struct line *l)
{
	struct outage *o = l->o;

	for (int index; (index = server_named(o, l->words[0])) >= 0; take(l, "", NULL))
		l->servers |= 1U << index;
	if (!o->w.m && (is(l, "plan") || is(l, "follow") || is(l, "answer")))
		fail_msg("%s: watch must come first", l->verb);
	else if (is(l, "watch"))
		watch(l);
	else if (l->servers)
		execute_on_each(l);
	else if (is(l, "write") || is(l, "delete"))
		execute_on(l, o->master);
	else if (is(l, "wait"))
		outage_run(o, take_number(l, "", -1));
	else if (is(l, "clients"))
		o->has_clients = take_choice(l, "", "off on", -1);
	else if (is(l, "failover"))
		o->fails_over = take_choice(l, "", "off on", -1);
	else if (is(l, "plan"))
		outage_print_plan(o, l->out);
	else if (is(l, "servers"))
		outage_print_servers(o, l->out);
	else if (is(l, "follow"))
		follow(l);
	else
		fail_msg("%s: unknown command, or it needs a server", l->verb);
}

void outage_execute(struct outage *o, const char *line, struct buf *out)
{
	struct line l = {.o = o, .out = out};
	char text[256], *rest;

	text_format(text, sizeof(text), "%.*s", (int)strcspn(line, "#\n"), line);
	l.verb = strtok_r(text, " ", &rest);
	if (!l.verb)
		return;
	for (size_t i = 0; (l.words[i] = strtok_r(NULL, " ", &rest)); i++)
		assert_true(i < WORDS_MOST);
	if (is(&l, "sentinel") || is(&l, "cluster") || is(&l, "standalone") || o->count == 0) {
		if (o->w.m)
			world_end(&o->w);
		deploy(&l);
	} else {
		execute(&l);
	}
	if (l.words[0])
		fail_msg("%s: unknown argument %s", l.verb, l.words[0]);
}
