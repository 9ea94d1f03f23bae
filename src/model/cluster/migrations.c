#include "model/cluster/migrations.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "base/units.h"
#include "model/cluster/cluster_store.h"

#define RETENTION_MS     600000 /* how long a finished migration stays in the list */
#define LEADER_SILENT_MS 10000  /* after this long without the leader's report, use its peer's */
#define STUCK_MS         60000
#define PROGRESS_BYTES   1000000 /* growth of the target that counts as progress */
#define IDLE_KBPS        5

/*
 * Only in this state does INFO's count of saved keys belong to the migration, not to another save.
 */
static bool is_snapshot(const char *state)
{
	return strcmp(state, "snapshotting") == 0;
}

bool migrations_are_imports(const struct node *n)
{
	return !n->info.valkey && node_version_from(n, 8, 4);
}

/*
 * Returns the node that drives the migration: the target in Redis, the source in Valkey. n is
 * either of the two.
 */
static uint32_t leader_of(const struct slot_migration *g, const struct node *n)
{
	return migrations_are_imports(n) ? g->to : g->from;
}

/* --- the list --------------------------------------------------------------------------------- */

static struct slot_migration *find_migration(struct cluster *c, const char *name)
{
	for (size_t i = 0; i < c->migration_count; i++)
		if (strcmp(c->migrations[i].name, name) == 0)
			return &c->migrations[i];
	return NULL;
}

static uint32_t member_id(const struct model *m, const char *cluster_id)
{
	const struct node *n = member_by_id(m, cluster_id);

	return n ? n->id : 0;
}

#define SERVER_S_MAX (INT64_C(1) << 40) /* larger timestamps are invalid */

/* Converts a server timestamp to redoubt's monotonic clock, correcting for clock skew. */
static int64_t to_local_ms(const struct model *m, const struct node *n, int64_t server_s)
{
	int64_t server_now_ms = n->info.server_time_us / 1000 + m->now_ms - n->info_at_ms, ago_ms;

	if (server_s < 0 || server_s > SERVER_S_MAX || n->info.server_time_us <= 0)
		return m->now_ms;
	ago_ms = server_now_ms - server_s * 1000;
	if (ago_ms < 0)
		return m->now_ms;
	return m->now_ms > ago_ms ? m->now_ms - ago_ms : 1;
}

static struct slot_migration *add_migration(struct model *m, struct cluster *c,
					    const struct node *n, const struct migration_facts *f)
{
	struct slot_migration *g;

	c->migrations =
	    mem_realloc(c->migrations, (c->migration_count + 1) * sizeof(*c->migrations));
	g = &c->migrations[c->migration_count++];
	*g = (struct slot_migration){.from = member_id(m, f->source),
				     .to = member_id(m, f->target),
				     .range_count = f->range_count,
				     .slots = f->slots,
				     .since_ms = to_local_ms(m, n, f->created_s)};
	text_format(g->name, sizeof(g->name), "%s", f->name);
	memcpy(g->ranges, f->ranges, sizeof(g->ranges));
	return g;
}

static struct slot_summary all_slots(const struct slot_migration *g)
{
	return (struct slot_summary){g->ranges, g->range_count, g->slots, false};
}

static bool has_failed(const struct slot_migration *g)
{
	return g->over_ms != 0 && strcmp(g->state, "failed") == 0;
}

static void log_migration(struct model *m, const struct deployment *d,
			  const struct slot_migration *g)
{
	const struct node *from = model_node(m, g->from), *to = model_node(m, g->to);
	char a[ENDPOINT_TEXT_BYTES] = "(unknown)", b[ENDPOINT_TEXT_BYTES] = "(unknown)",
	     age[UNITS_BYTES];
	char slots[SLOTS_TEXT_BYTES], end[200] = "";
	char detail[2 * ENDPOINT_TEXT_BYTES + SLOTS_TEXT_BYTES + 200];
	const struct slot_summary summary = all_slots(g);
	struct event_args args = {.kind = g->over_ms != 0 ? EVENT_MIGRATION_OVER : EVENT_MIGRATION,
				  .use_severity = has_failed(g),
				  .severity = SEVERITY_WARNING,
				  .deployment_id = d->id,
				  .node_id = g->from,
				  .subject = d->name,
				  .addr = from ? a : "",
				  .detail = detail,
				  .by = model_heard(m)};

	if (from)
		endpoint_format(&from->addr, a);
	if (to)
		endpoint_format(&to->addr, b);
	if (g->over_ms != 0)
		text_format(end, sizeof(end), ": %s after %s%s%s", g->state,
			    units_duration(g->over_ms - g->since_ms, age),
			    g->message[0] ? ": " : "", g->message);
	text_format(detail, sizeof(detail), "%s: %s -> %s%s", slots_text(&summary, slots), a, b,
		    end);
	slots_text_cut(&summary, args.n);
	model_event(m, &args);
	m->changed |= TOPIC_TOPOLOGY | TOPIC_HEALTH;
}

static void finish(struct model *m, const struct deployment *d, struct slot_migration *g,
		   int64_t at_ms)
{
	g->over_ms = at_ms > g->since_ms ? at_ms : g->since_ms;
	log_migration(m, d, g);
}

/* Records the snapshot's progress, dated halfway between the previous poll and this one. */
static void record_snapshot_keys(struct slot_migration *g, const struct node *source)
{
	int64_t keys = source->info.save_keys_processed;
	int64_t at_ms = (g->heard_ms + source->info_at_ms) / 2;

	if (keys <= g->last_keys)
		return;
	g->last_keys = keys;
	g->last_keys_ms = at_ms;
	if (g->first_keys != 0)
		return;
	g->first_keys = keys;
	g->first_keys_ms = at_ms;
}

/*
 * A Redis source reports each interrupted attempt as failed or canceled, although the target
 * retries. So its report is ignored while the target is reachable.
 */
static bool reports_single_attempt(const struct model *m, const struct node *n,
				   const struct migration_facts *f)
{
	const struct node *target = member_by_id(m, f->target);

	return migrations_are_imports(n) && target && target != n &&
	       target->link.state < LINK_FAILED;
}

/* Redis reports no amount, so the growth of the target counts too. */
static void record_progress(const struct model *m, struct slot_migration *g,
			    const struct migration_facts *f)
{
	const struct node *to = model_node(m, g->to);
	int64_t bytes = to && to->info.used_memory_bytes > 0 ? to->info.used_memory_bytes : 0;

	if (g->target_bytes <= 0 || bytes < g->target_bytes)
		g->target_bytes = bytes;
	if (g->heard_ms == 0 ||
	    (strcmp(g->state, f->state) == 0 && f->remaining_bytes >= g->remaining_bytes &&
	     bytes - g->target_bytes < PROGRESS_BYTES))
		return;
	g->progress_ms = m->now_ms;
	g->target_bytes = bytes;
}

static void apply_migration(struct model *m, struct deployment *d, const struct node *n,
			    const struct migration_facts *f)
{
	struct slot_migration *g = find_migration(d->cluster, f->name);
	int64_t ended_ms = migration_has_ended(f) ? to_local_ms(m, n, f->updated_s) : 0;
	bool source = strcmp(f->source, n->cluster_id) == 0;
	bool is_leader = migrations_are_imports(n) ? strcmp(f->target, n->cluster_id) == 0 : source;
	bool old = ended_ms != 0 && (d->complete_ms == 0 || ended_ms < d->complete_ms);

	if (reports_single_attempt(m, n, f) || (!g && old && m->now_ms - ended_ms >= RETENTION_MS))
		return;
	if (!g) {
		g = add_migration(m, d->cluster, n, f);
		if (ended_ms == 0)
			log_migration(m, d, g);
	} else if (g->over_ms != 0 || (!is_leader && m->now_ms - g->heard_ms < LEADER_SILENT_MS)) {
		return;
	}
	if (is_leader && member_id(m, f->source) != 0) /* the source may have failed over */
		g->from = member_id(m, f->source);
	if (source && is_snapshot(g->state) && is_snapshot(f->state))
		record_snapshot_keys(g, n);
	record_progress(m, g, f);
	text_format(g->state, sizeof(g->state), "%s", f->state);
	text_format(g->message, sizeof(g->message), "%s", f->message);
	g->remaining_bytes = f->remaining_bytes;
	g->heard_ms = m->now_ms;
	if (old) /* it ended before redoubt started: log no event */
		g->over_ms = ended_ms;
	else if (ended_ms != 0)
		finish(m, d, g, ended_ms);
}

bool migrations_contain(const struct migrations_facts *f, const char *name)
{
	for (size_t i = 0; i < f->count; i++)
		if (strcmp(f->items[i].name, name) == 0)
			return true;
	return false;
}

/*
 * True if the parser may have dropped running migrations. It prefers them to finished ones, so this
 * requires a full list with no finished migration.
 */
static bool may_omit_running(const struct migrations_facts *f)
{
	for (size_t i = 0; i < f->count; i++)
		if (migration_has_ended(&f->items[i]))
			return false;
	return f->count == MIGRATIONS_MAX;
}

/* Ends the migrations that their leader n no longer lists, for example after a restart. */
static void end_forgotten(struct model *m, const struct deployment *d, const struct node *n,
			  const struct migrations_facts *f)
{
	bool full = f->count == MIGRATIONS_MAX;

	for (size_t i = 0; !may_omit_running(f) && i < d->cluster->migration_count; i++) {
		struct slot_migration *g = &d->cluster->migrations[i];

		if (g->over_ms != 0 || model_node_resolve(m, leader_of(g, n)) != n->id ||
		    migrations_contain(f, g->name))
			continue;
		snprintf(g->state, sizeof(g->state), "%s", full ? "ended" : "failed");
		snprintf(g->message, sizeof(g->message), "its %s %s",
			 migrations_are_imports(n) ? "target" : "source",
			 full ? "lists newer ones only" : "no longer knows of it");
		finish(m, d, g, m->now_ms);
	}
}

void apply_migrations(struct model *m, const struct observation *obs, struct node *n)
{
	const struct migrations_facts *f = obs->u.migrations;
	struct deployment *d = deployment_get(m, n->deployment_id);

	if (!d || !d->cluster)
		return;
	/* The reply lists the newest migration first; apply the oldest first. */
	for (size_t i = f->count; i-- > 0;)
		apply_migration(m, d, n, &f->items[i]);
	end_forgotten(m, d, n, f);
}

void migrations_expire(struct model *m, struct deployment *d)
{
	struct cluster *c = d->cluster;

	for (size_t i = c ? c->migration_count : 0; i-- > 0;) {
		const struct slot_migration *g = &c->migrations[i];
		int64_t last_ms = g->over_ms != 0 ? g->over_ms : g->heard_ms;

		if (m->now_ms - last_ms < RETENTION_MS)
			continue;
		c->migration_count--;
		memmove(&c->migrations[i], &c->migrations[i + 1],
			(c->migration_count - i) * sizeof(*c->migrations));
	}
}

/* True if n is the migration's leader, or is either party while the leader does not respond. */
static bool is_reporting_node(const struct model *m, const struct slot_migration *g,
			      const struct node *n)
{
	const struct node *leader = model_node(m, leader_of(g, n));

	if (leader && node_answers(leader))
		return leader == n;
	return model_node_resolve(m, g->to) == n->id || model_node_resolve(m, g->from) == n->id;
}

int64_t migrations_change_counter(const struct node *n)
{
	if (!migrations_are_imports(n))
		return n->info.slot_export_bytes;
	return n->info.role == ROLE_MASTER ? n->cluster_info.my_epoch : 0;
}

bool migrations_need_poll(const struct model *m, const struct node *n, int64_t asked_mark)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	if (migrations_change_counter(n) > 0 && migrations_change_counter(n) != asked_mark)
		return true;
	if (n->cluster_info.migrations_running > 0 && n->info.role == ROLE_MASTER)
		return true;
	for (size_t i = 0; d && d->cluster && i < d->cluster->migration_count; i++)
		if (d->cluster->migrations[i].over_ms == 0 &&
		    is_reporting_node(m, &d->cluster->migrations[i], n))
			return true;
	return false;
}

/* --- progress and warnings -------------------------------------------------------------------- */

/* Estimates the number of keys in the snapshot from its share of the source's slots; 0: unknown. */
static double estimate_total_keys(const struct model *m, const struct slot_migration *g)
{
	const struct node *from = model_node(m, g->from);
	size_t owned = from ? node_slot_count(from) : 0;

	if (!from || !node_answers(from) || owned == 0 || from->info.keys <= 0 ||
	    !is_snapshot(g->state))
		return 0;
	return (double)from->info.keys * g->slots / (double)owned;
}

double migration_progress(const struct model *m, const struct slot_migration *g)
{
	double keys = estimate_total_keys(m, g);

	if (g->over_ms != 0)
		return 1;
	if (keys <= 0 || g->last_keys == 0)
		return -1;
	return keys > (double)g->last_keys ? (double)g->last_keys / keys : 1;
}

/* INFO's key count rises in steps of about 1,000, so the rate is measured between two steps. */
int64_t migration_left_ms(const struct model *m, const struct slot_migration *g, int64_t now_ms)
{
	double keys = estimate_total_keys(m, g), left;

	if (g->over_ms != 0 || keys <= 0 || g->last_keys <= g->first_keys)
		return FACT_UNKNOWN;
	left = (keys - (double)g->last_keys) * (double)(g->last_keys_ms - g->first_keys_ms) /
		   (double)(g->last_keys - g->first_keys) -
	       (double)(now_ms - g->last_keys_ms);
	return left > 0 ? (int64_t)left : 0;
}

char *migration_progress_text(const struct model *m, const struct slot_migration *g, int64_t now_ms,
			      char out[static MIGRATION_TEXT_BYTES])
{
	double done = migration_progress(m, g);
	int64_t left_ms = migration_left_ms(m, g, now_ms);
	char age[UNITS_BYTES], percent[16] = "", left[UNITS_BYTES + 16] = "", text[UNITS_BYTES];

	if (done >= 0)
		snprintf(percent, sizeof(percent), ", %d %%", (int)(100 * done));
	if (left_ms != FACT_UNKNOWN)
		snprintf(left, sizeof(left), ", about %s left", units_age(left_ms, text));
	text_format(out, MIGRATION_TEXT_BYTES, "%s for %s%s%s", g->state,
		    units_age(now_ms - g->since_ms, age), percent, left);
	return out;
}

int64_t migration_stuck_since(const struct model *m, const struct deployment *d,
			      const struct slot_migration *g)
{
	const struct node *to = model_node(m, g->to);
	int64_t last_ms = g->progress_ms > g->last_keys_ms ? g->progress_ms : g->last_keys_ms;

	if (g->over_ms != 0)
		return 0;
	/* Before redoubt started, it may have advanced, unless the target receives nothing. */
	if (last_ms == 0)
		last_ms = g->since_ms < d->complete_ms && to && to->info.input_kbps >= IDLE_KBPS
			      ? d->complete_ms
			      : g->since_ms;
	return g->heard_ms - last_ms >= STUCK_MS ? last_ms : 0;
}

static bool overlap(const struct slot_migration *a, const struct slot_migration *b)
{
	for (size_t i = 0; i < a->range_count; i++)
		for (size_t k = 0; k < b->range_count; k++)
			if (a->ranges[i].first <= b->ranges[k].last &&
			    b->ranges[k].first <= a->ranges[i].last)
				return true;
	return false;
}

size_t migration_failures(const struct model *m, const struct cluster *c,
			  const struct slot_migration *g)
{
	const struct node *to = model_node(m, g->to);
	size_t count = 0;

	if (!has_failed(g) || (to && to->member && member_has_slot(to->member, g->ranges[0].first)))
		return 0;
	for (const struct slot_migration *o = c->migrations; o < c->migrations + c->migration_count;
	     o++) {
		if (!overlap(g, o))
			continue;
		if (o->over_ms == 0 || o->since_ms > g->since_ms ||
		    (o->since_ms == g->since_ms && o > g))
			return 0;
		count += has_failed(o);
	}
	return count;
}

bool migration_is_retrying(const struct slot_migration *g)
{
	return g->over_ms == 0 && g->message[0] != '\0';
}

bool migrations_involve(const struct model *m, const struct node *master, int64_t since_ms)
{
	const struct cluster *c = model_deployment(m, master->deployment_id)->cluster;

	for (size_t i = 0; c && i < c->migration_count; i++) {
		const struct slot_migration *g = &c->migrations[i];

		if ((g->over_ms == 0 || g->over_ms >= since_ms) &&
		    (model_node(m, g->from) == master || model_node(m, g->to) == master))
			return true;
	}
	return false;
}

bool migrations_failover_warning(const struct model *m, const struct node *master, char *out,
				 size_t size)
{
	const struct deployment *d = master ? model_deployment(m, master->deployment_id) : NULL;

	for (size_t i = 0; d && d->cluster && i < d->cluster->migration_count; i++) {
		const struct slot_migration *g = &d->cluster->migrations[i];

		if (g->over_ms != 0 || (model_node_resolve(m, g->from) != master->id &&
					model_node_resolve(m, g->to) != master->id))
			continue;
		bool restarts =
		    migrations_are_imports(master) && model_node_resolve(m, g->to) != master->id;
		text_format(out, size, "a migration of %u slots runs: this %s", g->slots,
			    restarts ? "restarts it" : "ENDS it");
		return true;
	}
	return false;
}
