#include "headline/headline_private.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "forecast/forecast.h"
#include "readiness/readiness.h"
#include "verdict/writes.h"

char *headline_name(const struct telling *t, const struct node *n,
		    char out[static PROBLEM_NAME_BYTES])
{
	return problem_name_node(&t->speech, n, out);
}

void headline_shorten(const struct telling *t, char *text)
{
	if (t->speech.names)
		short_names_use(t->speech.names, text);
}

void headline_state(struct headline *h, const char *state, enum health health)
{
	static const char *const words[] = {[HEALTH_OK] = "OK",
					    [HEALTH_UNKNOWN] = "UNKNOWN",
					    [HEALTH_WARNING] = "WARNING",
					    [HEALTH_CRITICAL] = "CRITICAL"};

	snprintf(h->state, sizeof(h->state), "%s", state ? state : words[health]);
	h->health = health;
	h->is_health = !state;
}

bool headline_start(const struct telling *t, enum start_which which, uint32_t id,
		    struct headline *h)
{
	h->todo_names_it =
	    start_words(&t->speech, t->d, (struct start_who){which, id}, h->todo, sizeof(h->todo));
	return h->todo_names_it;
}

/* --- all is well --------------------------------------------------------------------------------- */

/* Only a replica that is known for certain is named. */
static void say_master(const struct telling *t, struct headline *h)
{
	char master[PROBLEM_NAME_BYTES], next[PROBLEM_NAME_BYTES] = "a replica";
	struct readiness r;
	struct forecast f;

	headline_name(t, model_node(t->m, t->g->master_id), master);
	text_format(h->brief, sizeof(h->brief), "clients can write. %s is master", master);
	text_format(h->text, sizeof(h->text), "%s", h->brief);
	if (t->d->kind == KIND_REPLICATION)
		return;
	readiness_of(t->m, t->g, t->now_ms, &r);
	forecast_group(t->m, t->g, FORECAST_CRASH, t->now_ms, &f, NULL);
	if (r.verdict != READY_YES || (f.candidate_id == 0 && !f.tie))
		return;
	if (f.candidate_id != 0)
		headline_name(t, model_node(t->m, f.candidate_id), next);
	text_format(h->text, sizeof(h->text), "%s; if it fails, %s takes over", h->brief, next);
}

/* A cluster's master without slots serves no key. */
static size_t masters_serving(const struct deployment *d)
{
	return d->cluster && d->cluster->mapped ? d->cluster->owner_count : d->group_count;
}

static bool all_well(const struct telling *t, struct headline *h)
{
	struct service writes;
	const char *masters = t->d->kind == KIND_CLUSTER ? "all keys are served by %zu master%s"
							 : "clients can write to all %zu master%s";

	if (t->verdict->health != HEALTH_OK)
		return false;
	headline_state(h, NULL, HEALTH_OK);
	h->topic = HEADLINE_WELL;
	writes_of_all(t->m, t->d, t->now_ms, &writes);
	if (t->verdict->text[0] != '\0' || writes.state != SERVICE_OK || t->d->group_count == 0)
		text_format(h->text, sizeof(h->text), "%s", t->verdict->text);
	else if (t->g && t->d->group_count == 1)
		say_master(t, h);
	else
		text_format(h->text, sizeof(h->text), masters, masters_serving(t->d),
			    masters_serving(t->d) == 1 ? "" : "s");
	return true;
}

/* --- a problem, in the words of its kind ------------------------------------------------------------ */

static void write_todo(const struct telling *t, const struct problem *p, const char *template,
		       struct headline *h)
{
	struct speech brief = t->speech;

	brief.briefly = true;
	problem_write(&t->speech, p, template, h->todo, sizeof(h->todo));
	problem_write(&brief, p, template, h->todo_brief, sizeof(h->todo_brief));
}

void headline_advise(const struct telling *t, const struct problem *p, struct headline *h)
{
	const struct problem_row *row = problem_row(p->kind);

	if (row->todo)
		write_todo(t, p, row->todo, h);
	else if (p->health >= HEALTH_WARNING && row->of_node)
		headline_start(t, START_NODE, p->node_id, h);
	if (row->key != HEADLINE_NO_KEY &&
	    problem_write(&t->speech, p, row->key_does, h->key_does, sizeof(h->key_does)))
		h->key = row->key;
	h->key_is_todo = row->key_is_todo && h->key == row->key;
}

static void say_problem(const struct telling *t, struct headline *h)
{
	const struct problem *p = &t->verdict->lead;
	const struct problem_row *row = problem_row(p->kind);
	/* A cluster has many masters, and no other name for them. */
	enum problem_scope scope = t->d->kind == KIND_CLUSTER ? SCOPE_ALL : SCOPE_SET;
	bool has_state = t->verdict->health == row->health || row->alert == TROUBLE_SLOW;

	headline_state(h, has_state ? row->state : NULL, t->verdict->health);
	if (row->line)
		problem_write(&t->speech, p, row->line, h->text, sizeof(h->text));
	else
		problem_tell(&t->speech, p, scope, NULL, h->text, sizeof(h->text));
	/* The role of a server is worth less than what to do. */
	if (row->brief)
		problem_tell_briefly(&t->speech, p, row->todo ? SCOPE_NAME : SCOPE_SET, h->brief,
				     sizeof(h->brief));
	headline_advise(t, p, h);
}

/* Sentinels do not replace a master that loads. Its replicas have the newer data until it is done. */
static void say_loading(const struct telling *t, struct headline *h)
{
	struct forecast f;
	char name[PROBLEM_NAME_BYTES];

	say_problem(t, h);
	if (t->d->kind == KIND_SENTINEL)
		problem_write(
		    &t->speech, &t->verdict->lead,
		    "{node} loads its data{for}[, {count} %], and no automatic failover comes",
		    h->text, sizeof(h->text));
	problem_write(&t->speech, &t->verdict->lead, "wait[ {left}]", h->todo, sizeof(h->todo));
	forecast_group(t->m, t->g, FORECAST_MANUAL, t->now_ms, &f, NULL);
	if (t->d->kind != KIND_SENTINEL || f.eligible == 0)
		return;
	/* Else it would be a second master once it has loaded. */
	problem_write(&t->speech, &t->verdict->lead, "wait[ {left}], or stop {node}", h->todo,
		      sizeof(h->todo));
	h->key = HEADLINE_FAILOVER;
	h->key_follows = true;
	if (f.candidate_id != 0)
		text_format(h->key_does, sizeof(h->key_does), "promote %s",
			    headline_name(t, model_node(t->m, f.candidate_id), name));
}

/* --- which of them ------------------------------------------------------------------------------------ */

/* Else a warning leaves the reader to guess. */
static void say_served(const struct telling *t, struct headline *h)
{
	struct service writes;

	if (h->health != HEALTH_WARNING || h->topic != HEADLINE_TROUBLE || h->outage[0] ||
	    problem_row(t->verdict->lead.kind)->hurts || t->verdict->lead.kind == PROBLEM_LOADING)
		return;
	writes_of_all(t->m, t->d, t->now_ms, &writes);
	if (writes.state == SERVICE_OK)
		text_format(h->outage, sizeof(h->outage), "clients can write");
}

/* Whom the verdict is about; when all is well, the master that was changed last. */
static const struct group *subject_of(const struct model *m, const struct deployment *d,
				      const struct verdict *v)
{
	const struct group *g = model_group(m, v->lead.group_id);

	for (size_t i = model_failover_count(m); !g && v->health == HEALTH_OK && i-- > 0;)
		if (model_failover_at(m, i)->deployment_id == d->id)
			g = model_group(m, model_failover_at(m, i)->group_id);
	return g || d->group_count != 1 ? g : d->groups[0];
}

/* Of several masters it says which: "cache: for 8 s, ...". */
static void name_master(const struct telling *t, struct headline *h)
{
	char text[sizeof(h->text)];

	if (!t->g || t->d->kind != KIND_SENTINEL || t->d->group_count < 2 ||
	    h->health < HEALTH_WARNING)
		return;
	text_format(text, sizeof(text), "%.60s: %s", t->g->name, h->text);
	text_format(h->text, sizeof(h->text), "%s", text);
	if (!h->brief[0])
		return;
	text_format(text, sizeof(text), "%.60s: %s", t->g->name, h->brief);
	text_format(h->brief, sizeof(h->brief), "%s", text);
}

/* Data is at stake, whatever else is wrong. */
static bool is_about_data(enum problem_kind kind)
{
	return problem_row(kind)->alert == TROUBLE_DATA_LOSS ||
	       problem_row(kind)->alert == TROUBLE_SPLIT_BRAIN;
}

/* An outage first, then the news, then what else is wrong. */
static void tell(const struct telling *t, bool with_news, struct headline *h)
{
	const struct verdict *v = t->verdict;
	struct many many;

	*h = (struct headline){.health = v->health, .since_ms = v->lead.since_ms};
	if (v->lead.kind == PROBLEM_CLUSTER_DOWN)
		headline_cluster_down(t, h);
	else if (v->health >= HEALTH_WARNING && !is_about_data(v->lead.kind) &&
		 headline_many_gone(t, &many))
		headline_many(t, &many, h);
	else if (t->g && v->lead.of_master)
		headline_master_down(t, h);
	else if (v->lead.kind == PROBLEM_LOADING && v->health == HEALTH_CRITICAL && t->g)
		say_loading(t, h);
	else if (is_about_data(v->lead.kind) || problem_row(v->lead.kind)->hurts ||
		 (v->health == HEALTH_CRITICAL && problem_row(v->lead.kind)->state))
		say_problem(t, h);
	else if (!headline_change(t, h) &&
		 !(with_news && (headline_recovered(t, h) || headline_before(t, h))) &&
		 !headline_unprotected(t, h) && !all_well(t, h) && !headline_several_down(t, h))
		say_problem(t, h);
	say_served(t, h);
	name_master(t, h);
	if (with_news)
		headline_add_unprotected(t, h);
}

static void begin(const struct model *m, const struct deployment *d, const struct verdict *v,
		  int64_t now_ms, struct telling *out)
{
	*out = (struct telling){.m = m,
				.d = d,
				.g = subject_of(m, d, v),
				.verdict = v,
				.now_ms = now_ms,
				.speech = {.m = m, .now_ms = now_ms}};
}

void headline_of(const struct model *m, const struct deployment *d, const struct verdict *verdict,
		 int64_t now_ms, bool short_names, struct headline *out)
{
	const struct verdict well = {.lead.group_id = verdict->lead.group_id};
	struct short_names names;
	struct telling t;

	begin(m, d, verdict->lead.kind == PROBLEM_WRITES_KEPT ? &well : verdict, now_ms, &t);
	if (short_names) {
		short_names_of(m, d, &names);
		t.speech.names = &names;
	}
	tell(&t, true, out);
	headline_add_kept(&t, model_group(m, verdict->kept_group_id), out);
}

void headline_of_alert(const struct model *m, const struct deployment *d,
		       const struct verdict *verdict, int64_t now_ms, struct headline *out)
{
	struct telling t;

	begin(m, d, verdict, now_ms, &t);
	tell(&t, false, out);
}

static const char *key_link(const struct headline *h)
{
	return h->todo[0] == '\0' ? "" : h->key_follows ? ", then " : ", or ";
}

void headline_todo(const struct headline *h, const char *key_name, char *out, size_t size)
{
	const char *link = key_link(h);

	if (h->key == HEADLINE_NO_KEY || (h->key_is_todo && !key_name))
		text_format(out, size, "%s", h->todo);
	else if (h->key_is_todo)
		text_format(out, size, "press %s to %s", key_name, h->key_does);
	else if (key_name)
		text_format(out, size, "%s%spress %s to %s", h->todo, link, key_name,
			    h->key_does[0] ? h->key_does : "fail over");
	else
		text_format(out, size, "%s%s%s", h->todo, link,
			    h->key_does[0] ? h->key_does : "fail over by hand");
}

size_t headline_todo_forms(const struct headline *h, const char *key_name,
			   char out[static HEADLINE_FORMS][HEADLINE_TODO_BYTES])
{
	/* What the menu of actions would do is not to be guessed. */
	bool known = h->key == HEADLINE_FAILOVER || h->key_is_todo;
	bool both = h->todo[0] != '\0' && !h->key_is_todo;
	struct headline key_only = *h;
	size_t count = 1;

	headline_todo(h, key_name, out[0], HEADLINE_TODO_BYTES);
	if (h->key == HEADLINE_NO_KEY && h->todo_brief[0])
		text_format(out[count++], HEADLINE_TODO_BYTES, "%s", h->todo_brief);
	if (h->key == HEADLINE_NO_KEY || !key_name)
		return count;
	if (known && both)
		text_format(out[count++], HEADLINE_TODO_BYTES, "%s%spress %s", h->todo, key_link(h),
			    key_name);
	if (h->key_follows)
		return count;
	key_only.todo[0] = '\0';
	if (both)
		headline_todo(&key_only, key_name, out[count++], HEADLINE_TODO_BYTES);
	if (known)
		text_format(out[count++], HEADLINE_TODO_BYTES, "press %s", key_name);
	return count;
}
