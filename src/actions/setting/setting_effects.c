/* Judges what a new memory or buffer limit does to a server's keys and to the replicas' links. */
#include "actions/setting/set_setting_private.h"
#include "analysis/health/availability.h"
#include "analysis/state/server_state.h"
#include "base/number.h"
#include "base/text.h"

/* --- keys: maxmemory and repl-backlog-size ---------------------------------------------------- */

/* The backlog counts toward maxmemory, so either setting can take the room that the other one
 * needs. */

/* An empty server needs about this much, and warns of a lower limit (server.c:main). */
#define EMPTY_SERVER_BYTES (INT64_C(1) << 20)

/* A member with the requested value. All numbers are bytes. */
struct memory_outlook {
	const struct node *n; /* NULL: it has no limit, or the value does not matter to that */
	bool is_tighter;      /* the value leaves less room for keys than before */
	bool is_enforced;     /* by default, a replica ignores its limit until it is promoted */
	int64_t limit, used;
	int64_t backlog, growth; /* its size, and the part that is not allocated yet */
};

static bool sets_maxmemory(const struct data_setting *s)
{
	return s == data_setting_named("maxmemory");
}

bool setting_may_fall_below_use(const struct data_setting *s, const struct node *n)
{
	return sets_maxmemory(s) && maxmemory_evicts_any_key(&n->info);
}

/* A master creates its backlog for its first replica. */
static bool needs_backlog(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return n->info.backlog_active == 1 || (g && g->member_count > 1);
}

static int64_t allocated_backlog(const struct node *n)
{
	const struct info_facts *f = &n->info;

	if (f->backlog_active != 1)
		return 0;
	return max_i64(
	    server_has_fixed_backlog(n) ? f->backlog_size_bytes : f->backlog_histlen_bytes, 0);
}

/* Takes the current values from INFO, so that a refusal need not wait for CONFIG GET. */
static struct memory_outlook outlook_of(const struct action *a, const struct model *m,
					const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;
	const struct node *n = model_node(m, member->node_id);
	int64_t wanted = a->on.setting.value.parts[0];
	struct memory_outlook o = {0};

	if (!n)
		return o;
	if (sets_maxmemory(p->setting)) {
		o.limit = wanted;
		o.backlog = needs_backlog(m, n) ? max_i64(n->info.backlog_size_bytes, 0) : 0;
		o.is_tighter = n->info.maxmemory_bytes == 0 || wanted < n->info.maxmemory_bytes;
	} else if (p->setting->is_backlog && wanted > n->info.backlog_size_bytes) {
		o.limit = n->info.maxmemory_bytes;
		o.backlog = wanted;
		o.is_tighter = true;
	}
	o.used = maxmemory_counted_bytes(&n->info);
	o.growth = max_i64(o.backlog - allocated_backlog(n), 0);
	o.is_enforced =
	    member->is_master || server_config_of(n, CONFIG_IGNORES_MAXMEMORY, NULL) == 0;
	o.n = o.limit > 0 && o.used != FACT_UNKNOWN ? n : NULL;
	return o;
}

/* Returns how far the server is above its limit once the backlog is full; negative: below it. */
static int64_t excess_of(const struct memory_outlook *o)
{
	return o->used - o->limit + min_i64(o->growth, INT64_MAX - o->used);
}

static bool is_due_to_backlog(const struct memory_outlook *o)
{
	return o->growth > 0 && o->growth > o->used - o->limit;
}

static bool is_worse(const struct memory_outlook *a, const struct memory_outlook *b)
{
	if (a->is_tighter != b->is_tighter)
		return a->is_tighter;
	return a->is_enforced != b->is_enforced ? a->is_enforced : excess_of(a) > excess_of(b);
}

/* The result has no node if every member has room. */
static struct memory_outlook worst_outlook(const struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	struct memory_outlook worst = {0};

	for (size_t i = 0; i < p->count; i++) {
		const struct memory_outlook o = outlook_of(a, m, &p->members[i]);

		if (o.n && excess_of(&o) > 0 && (!worst.n || is_worse(&o, &worst)))
			worst = o;
	}
	return worst;
}

bool setting_leaves_no_room(const struct action *a, const struct model *m,
			    const struct setting_member *member, char why[static SENTENCE_BYTES])
{
	const struct setting_plan *p = a->plan;
	const struct memory_outlook o = outlook_of(a, m, member);

	if (!o.n || !o.is_tighter || o.limit - EMPTY_SERVER_BYTES > o.backlog)
		return false;
	text_format(why, SENTENCE_BYTES, "%s would have no room for keys", NAME_OF(m, o.n->id));
	if (p->setting->is_backlog)
		text_append(
		    why, SENTENCE_BYTES,
		    ", because the backlog counts toward its maxmemory of %s: raise that first",
		    AMOUNT_OF(p, o.limit));
	else if (o.limit > EMPTY_SERVER_BYTES)
		text_append(why, SENTENCE_BYTES,
			    ", because its backlog of %s counts toward maxmemory: lower "
			    "repl-backlog-size first",
			    AMOUNT_OF(p, o.backlog));
	return true;
}

void setting_warn_of_backlog_growth(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	const struct memory_outlook o = worst_outlook(a, m);

	if (!o.n || !is_due_to_backlog(&o))
		return;
	const char *room = AMOUNT_OF(p, max_i64(o.limit - o.used, 0));

	if (p->setting->is_backlog)
		WARN(a, "maxmemory",
		     "the backlog counts toward it, and %s has only %s free: raise maxmemory first",
		     NAME_OF(m, o.n->id), room);
	else
		WARN(a, "backlog",
		     "it counts toward maxmemory, and can grow by %s, but %s would have only %s "
		     "free: choose a higher limit, or lower repl-backlog-size first",
		     AMOUNT_OF(p, o.growth), NAME_OF(m, o.n->id), room);
}

static void summarize_eviction(const struct setting_plan *p, const struct memory_outlook *o,
			       const char *server, struct sheet_summary *out)
{
	int64_t evicted = min_i64(excess_of(o), o->used);
	bool is_cache = maxmemory_evicts_any_key(&o->n->info);
	bool is_severe = o->is_enforced && (!is_cache || evicted > o->used / 2);

	summary_set(out, SUMMARY_LOSS, is_severe ? HEALTH_CRITICAL : HEALTH_WARNING,
		    "%s evicts keys%s: up to %s of the %s that it uses", server,
		    is_due_to_backlog(o) ? " to make room for the backlog" : "",
		    AMOUNT_OF(p, evicted), AMOUNT_OF(p, o->used));
	if (!is_cache)
		summary_set(out, SUMMARY_CLIENTS, HEALTH_WARNING,
			    "%s refuses writes once no key with an expiry is left", server);
	else if (o->is_enforced)
		summary_set(out, SUMMARY_CLIENTS, HEALTH_WARNING,
			    "more cache misses, and slower replies during the eviction");
}

void setting_summarize_memory(const struct action *a, const struct model *m,
			      struct sheet_summary *out)
{
	const struct memory_outlook o = worst_outlook(a, m);
	char server[SENTENCE_BYTES];

	if (!o.n || !o.is_tighter)
		return;
	text_format(server, sizeof(server), "%s%s", o.is_enforced ? "" : "if it is promoted, ",
		    NAME_OF(m, o.n->id));
	if (maxmemory_evicts_nothing(&o.n->info))
		summary_set(out, SUMMARY_CLIENTS, o.is_enforced ? HEALTH_CRITICAL : HEALTH_WARNING,
			    "%s refuses writes once the backlog has filled its memory", server);
	else
		summarize_eviction(a->plan, &o, server, out);
}

/* --- links: repl-backlog-size and client-output-buffer-limit ---------------------------------- */

static bool lacks_a_replica(const struct model *m, const struct node *master)
{
	const struct group *g = model_group(m, master->group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (n != master && server_is_unlinked(n))
			return true;
	return master->info.connected_slaves <
	       (g && g->member_count > 1 ? (int64_t)g->member_count - 1 : 1);
}

/* Returns a master whose backlog the change empties, preferably one that lacks a replica; or NULL. */
static const struct node *master_losing_backlog(const struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	const struct node *found = NULL;

	for (size_t i = 0; p->setting->is_backlog && i < p->count; i++) {
		const struct setting_member *member = &p->members[i];
		const struct node *n = model_node(m, member->node_id);
		bool has_fixed_backlog =
		    n && server_has_fixed_backlog(n) && n->info.backlog_active == 1;

		if (member->is_master && has_fixed_backlog &&
		    !setting_values_equal(&member->old, &a->on.setting.value) &&
		    (!found || lacks_a_replica(m, n)))
			found = n;
	}
	return found;
}

static void describe_emptied_backlog(struct action *a, const struct model *m)
{
	const struct node *n = master_losing_backlog(a, m);

	if (n && lacks_a_replica(m, n))
		WARN(a, "backlog",
		     "before 7.0, a server empties it at any change of size, and %s lacks a "
		     "replica: wait until that has reconnected",
		     NAME_OF(m, n->id));
	else if (n)
		NOTE(a, "backlog",
		     "before 7.0, a server empties it at any change of size; connected replicas "
		     "are not affected");
}

/* --- the hard limit of a replica's output buffer ---------------------------------------------- */

/* False if the setting does not concern that limit, or the limit is unknown. 0 means no limit. */
static bool hard_limit_with(const struct setting_plan *p, const struct node *n,
			    const struct setting_value *value, struct setting_value *out)
{
	bool is_known = p->setting->type == TYPE_BUFFER_LIMIT;

	*out = *value;
	if (p->setting->is_backlog)
		out->parts[0] = server_replica_hard_limit(
		    n, server_config_of(n, CONFIG_BUFFER_HARD, &is_known), value->parts[0]);
	else
		out->parts[0] =
		    server_replica_hard_limit(n, value->parts[0], n->info.backlog_size_bytes);
	return is_known;
}

bool setting_member_falls_in_effect(const struct action *a, const struct model *m,
				    const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;
	const struct node *n = model_node(m, member->node_id);
	struct setting_value before, after;

	if (!n || p->setting->type != TYPE_BUFFER_LIMIT)
		return setting_member_falls(a, member);
	hard_limit_with(p, n, &member->old, &before);
	hard_limit_with(p, n, &a->on.setting.value, &after);
	return setting_value_falls(p->setting, &before, &after);
}

/* Returns true if it has added a line. */
static bool describe_hard_limit(struct action *a, const struct model *m,
				const struct setting_member *member)
{
	const struct setting_plan *p = a->plan;
	const struct setting_value *wanted = &a->on.setting.value;
	const struct node *n = model_node(m, member->node_id);
	struct setting_value before, after;

	if (!n || member->progress == MEMBER_UNREAD || !hard_limit_with(p, n, wanted, &after))
		return false;
	hard_limit_with(p, n, &member->old, &before);
	int64_t limit = after.parts[0];

	if (!p->setting->is_backlog && limit != wanted->parts[0])
		WARN(a, "hard limit", "%s uses %s instead, because its repl-backlog-size is larger",
		     NAME_OF(m, n->id), AMOUNT_OF(p, limit));
	else if (p->setting->is_backlog && limit != before.parts[0])
		NOTE(a, "replicas",
		     "their hard output buffer limit is never below this size, so it changes from "
		     "%s to %s at %s",
		     AMOUNT_OF(p, before.parts[0]), AMOUNT_OF(p, limit), NAME_OF(m, n->id));
	else if (p->setting->is_backlog && limit > 0 && limit < wanted->parts[0])
		WARN(a, "replicas",
		     "%s drops one that has missed more than %s: raise client-output-buffer-limit "
		     "too",
		     NAME_OF(m, n->id), AMOUNT_OF(p, limit));
	else
		return false;
	return true;
}

/* --- the dialog ------------------------------------------------------------------------------- */

void setting_describe_buffers(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	describe_emptied_backlog(a, m);
	for (size_t i = 0; i < p->count; i++)
		if ((p->members[i].is_master || p->count == 1) &&
		    describe_hard_limit(a, m, &p->members[i]))
			return;
}

void setting_summarize_buffers(const struct action *a, const struct model *m,
			       struct sheet_summary *out)
{
	const struct node *n = master_losing_backlog(a, m);

	if (n && lacks_a_replica(m, n))
		summary_set(out, SUMMARY_CLIENTS, HEALTH_WARNING,
			    "a disconnected replica of %s will need a full resync",
			    NAME_OF(m, n->id));
}
