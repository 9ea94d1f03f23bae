#include "config.h"

#include "snapshot.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "output/output.h"
#include "tests/unit/helpers/four_answers.h"

#define EACH(item, array) for (const char *(item) = first(array); item; (item) = next(item))

/* Walks valid JSON. In an object, keys and values alternate. */
static const char *first(const char *at)
{
	if (!at || !strchr("[{,:", *at))
		return NULL;
	at += 1 + strspn(at + 1, " \t\n");
	return strchr("]}", *at) ? NULL : at;
}

static const char *next(const char *at)
{
	for (int depth = 0; depth > 0 || !strchr(",:]}", *at); at++) {
		depth += (*at == '[' || *at == '{') - (*at == ']' || *at == '}');
		if (*at == '"')
			while (*++at != '"')
				at += *at == '\\';
	}
	return first(at);
}

static bool is(const char *value, const char *word)
{
	size_t n = strlen(word);
	return value && *value == '"' && strncmp(value + 1, word, n) == 0 && value[n + 1] == '"';
}

static const char *get(const char *object, const char *key)
{
	for (const char *at = first(object); at; at = next(next(at)))
		if (is(at, key))
			return next(at);
	return NULL;
}

/* Valid until the next call. Null is empty. */
static const char *text_of(const char *value)
{
	static char text[512];
	bool is_string = value && *value == '"';

	if (!value || *value == 'n')
		return "";
	text_format(text, sizeof(text), "%.*s",
		    (int)strcspn(value + is_string, is_string ? "\"" : ",]} \n"),
		    value + is_string);
	return text;
}

static void add_nodes(struct snapshot *s, const char *nodes, const struct truth *truth)
{
	EACH(node, nodes)
	{
		int server = truth_find(truth, text_of(get(node, "addr")));
		const char *status = get(node, "status"), *role = get(node, "role");
		if (server != NO_SERVER && (is(status, "up") || !s->opinion.servers[server][0]))
			text_format(s->opinion.servers[server], sizeof(s->opinion.servers[0]), "%s",
				    is(status, "unreachable")
					? "down"
					: text_of(is(status, "up") && role ? role : status));
	}
}

static void add_step(struct snapshot *s, const char *step, const struct truth *truth)
{
	const char *text = text_of(get(step, "text"));
	const char *form = strncmp(text, "if ", 3) == 0 || strncmp(text, "unless ", 7) == 0
			       ? "conditional "
			   : strstr(text, "stop writes") ? "pausing "
							 : "";

	EACH(address, get(step, "servers"))
	{
		int server = truth_find(truth, text_of(address));
		buf_addf(&s->plan, "%s%s %s. ", form, text_of(get(step, "kind")),
			 server == NO_SERVER ? "a stranger" : truth->labels[server]);
	}
}

static void add_verdict(struct snapshot *s, const char *groups)
{
	static const char *const worst_first[] = {"lost", "unknown", "none"};

	for (int i = 0; i < 3; i++) {
		EACH(group, groups)
		{
			const char *loss = get(group, "loss");
			if (!is(get(loss, "verdict"), worst_first[i]))
				continue;
			buf_addf(&s->facts, "verdict %s (%s). ", worst_first[i],
				 text_of(get(loss, "message")));
			return;
		}
	}
}

static void add_deployment(struct snapshot *s, const char *d, const struct truth *truth)
{
	add_nodes(s, get(d, "nodes"), truth);
	add_nodes(s, get(d, "sentinels"), truth);
	text_format(s->opinion.writes, sizeof(s->opinion.writes), "%s",
		    text_of(get(get(d, "writes"), "ok")));
	buf_addf(&s->facts, "health %s. ", text_of(get(d, "health")));
	add_verdict(s, get(d, truth->states[truth->count - 1].is_cluster ? "shards" : "masters"));
	EACH(failover, get(d, "failovers"))
	{
		if (is(get(failover, "cause"), "manual"))
			buf_addstr(&s->facts, "a manual failover. ");
		if (strtol(text_of(get(failover, "two_masters_ms")), NULL, 10) > 0)
			buf_addf(&s->facts, "two masters for %s ms. ",
				 text_of(get(failover, "two_masters_ms")));
	}
	EACH(step, get(get(d, "plan"), "steps"))
	{
		if (*text_of(get(step, "ready")) == 't')
			add_step(s, step, truth);
	}
}

static bool has_loss_event(const struct event_log *log)
{
	for (size_t i = 0; i < event_log_count(log); i++)
		if (event_log_at(log, i)->kind == EVENT_DATA_LOST ||
		    event_log_at(log, i)->kind == EVENT_WRITES_LOST)
			return true;
	return false;
}

/* Parses only the parts that are compared, because the whole JSON would take much longer. */
static void compare_with_screen(struct snapshot *s, const struct model *m, const char *deployments)
{
	size_t cursor = 0;

	EACH(json, deployments)
	{
		const struct deployment *d = model_next_deployment(m, &cursor);
		const char *key = d->kind == KIND_CLUSTER ? "shards" : "masters";
		json_t *writes = json_loads(get(json, "writes"), JSON_DISABLE_EOF_CHECK, NULL);
		json_t *groups = json_loads(get(json, key), JSON_DISABLE_EOF_CHECK, NULL);

		four_answers_compare(m, d, writes, groups, model_now_ms(m), &s->conflicts);
		json_decref(writes);
		json_decref(groups);
	}
}

void snapshot_take(struct snapshot *out, const struct model *m, const struct truth *truth,
		   int64_t at_ms)
{
	struct buf json = BUF_INIT;

	*out = (struct snapshot){.opinion.wall_ms = truth->origin_wall_ms + at_ms};
	output_snapshot_json(m, model_now_ms(m), out->opinion.wall_ms, "", &json);
	add_deployment(out, first(get(buf_str(&json), "deployments")), truth);
	compare_with_screen(out, m, get(buf_str(&json), "deployments"));
	if (has_loss_event(model_events(m)))
		buf_addstr(&out->facts, "a loss event. ");
	buf_free(&json);
}

static void compare(struct buf *out, const char *subject, const char *own, const char *other)
{
	if (*own && *other && strcmp(own, other) != 0)
		buf_addf(out, "%s: %s, but for a new redoubt %s. ", subject, own, other);
}

void snapshot_compare(struct snapshot *s, const struct opinion *other, const struct truth *truth)
{
	compare(&s->facts, "writes", s->opinion.writes, other->writes);
	for (int i = 0; i < TRUTH_SERVERS; i++)
		compare(&s->facts, truth->labels[i], s->opinion.servers[i], other->servers[i]);
}

void snapshot_free(struct snapshot *s)
{
	buf_free(&s->facts);
	buf_free(&s->plan);
	buf_free(&s->conflicts);
}
