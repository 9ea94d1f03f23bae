#include "analysis/maintenance/upgrade_path.h"

#include "base/text.h"
#include "model/replication/rdb_version.h"

/* Findings by kind while they are collected. */
struct found {
	struct upgrade_finding of[UPGRADE_FINDING_KINDS];
	struct version to;
};

static void note(struct found *f, enum upgrade_finding_kind kind, const struct node *other)
{
	if (f->of[kind].other_id == 0)
		f->of[kind] = (struct upgrade_finding){kind, other->id, f->to, version_of(other)};
}

static void hand_over(const struct found *f, struct upgrade_path *out)
{
	out->count = 0;
	for (size_t i = 0; i < UPGRADE_FINDING_KINDS; i++)
		if (f->of[i].other_id != 0)
			out->items[out->count++] = f->of[i];
}

static bool is_wanted(const struct version *v)
{
	return v && v->major != 0;
}

/* True for a data node whose version is known, and is not that one. */
static bool runs_other(const struct node *n, const struct version *v)
{
	return n && !n->is_sentinel && version_of(n).major != 0 && !version_is_run_by(v, n);
}

/* Bus extension 4 is the internal secret in Redis (cluster_legacy.h:CLUSTERMSG_EXT_TYPE_INTERNALSECRET) and the IPv4
 * address for clients in Valkey (CLUSTERMSG_EXT_TYPE_CLIENT_IPV4). */
bool versions_clash(const struct version *a, const struct version *b)
{
	return a->major >= 8 && b->major >= 8 && a->product != b->product;
}

static void judge_bus(struct found *f, const struct node *other)
{
	const struct version v = version_of(other);

	if (other->info.mode != MODE_CLUSTER)
		return;
	if (versions_clash(&f->to, &v))
		note(f, UPGRADE_CLUSTER_CLASH, other);
	if (!version_at_least(&v, 7, 0) && version_at_least(&f->to, 7, 2))
		note(f, UPGRADE_SKIPS_7_0, other);
}

/* --- the way back --------------------------------------------------------------------------------- */

static bool has_all_data(const struct node *n)
{
	return node_answers(n) && (n->info.role == ROLE_MASTER || n->info.master_link_up == 1);
}

/* Counts the members of another version that have the data of their set. *last is one of them. */
static size_t old_copies(const struct model *m, const struct group *g, const struct version *to,
			 const struct node **last)
{
	size_t count = 0;

	for (size_t i = 0; g && i < g->member_count; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);

		if (runs_other(n, to) && has_all_data(n)) {
			*last = n;
			count++;
		}
	}
	return count;
}

static struct version oldest_other(const struct model *m, uint32_t deployment_id,
				   const struct version *to)
{
	struct version oldest = {0};
	const struct node *n;

	for (size_t at = 0; (n = model_next_member(m, deployment_id, &at));) {
		const struct version v = version_of(n);

		if (runs_other(n, to) &&
		    (oldest.major == 0 || !version_at_least(&v, oldest.major, oldest.minor)))
			oldest = v;
	}
	return oldest;
}

/* A cluster's master without slots has no data to go back with. */
static bool holds_data(const struct deployment *d, const struct group *g)
{
	return d->kind != KIND_CLUSTER || g->first_slot != SLOT_COUNT;
}

void rollback_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		 const struct version *from, struct rollback *out)
{
	const struct deployment *d = model_deployment(m, deployment_id);
	struct version to;

	*out = (struct rollback){0};
	if (!d || !is_wanted(wanted))
		return;
	to = version_resolve_product(m, deployment_id, wanted);
	out->to = oldest_other(m, deployment_id, &to);
	if (out->to.major == 0 && is_wanted(from) && !version_matches(from, &to))
		out->to = *from;
	if (out->to.major == 0)
		return;
	out->state = rdb_version_can_load(&out->to, &to) ? ROLLBACK_ALWAYS : ROLLBACK_OPEN;
	for (size_t i = 0; out->state == ROLLBACK_OPEN && i < d->group_count; i++) {
		const struct node *last = NULL;
		size_t count = old_copies(m, d->groups[i], &to, &last);

		if (count == 0 && holds_data(d, d->groups[i]))
			*out = (struct rollback){.state = ROLLBACK_CLOSED, .to = out->to};
		else if (count == 1 && out->last_id == 0)
			out->last_id = last->id;
	}
}

static bool ends_way_back(const struct model *m, const struct node *n, const struct version *to)
{
	const struct node *last = NULL;
	struct rollback way;

	if (old_copies(m, model_group(m, n->group_id), to, &last) != 1 || last != n)
		return false;
	rollback_of(m, n->deployment_id, to, NULL, &way);
	return way.state == ROLLBACK_OPEN;
}

/* --- the whole way, and one step ------------------------------------------------------------------ */

static void judge_copies(struct found *f, const struct node *n)
{
	const struct version own = version_of(n);

	if (!rdb_version_can_load(&f->to, &own)) {
		note(f, UPGRADE_CANNOT_SYNC, n);
		return;
	}
	note(f,
	     rdb_version_can_load(&own, &f->to) ? UPGRADE_SYNCS_BOTH_WAYS : UPGRADE_SYNCS_ONE_WAY,
	     n);
	if (!rdb_can_read_files(&f->to, &own))
		note(f, UPGRADE_CANNOT_READ_FILES, n);
	if (n->info.mode == MODE_CLUSTER &&
	    !(rdb_can_read_files(&f->to, &own) && rdb_can_read_files(&own, &f->to)))
		note(f, UPGRADE_NO_RESHARDING, n);
}

/* A newer replica under a master of the wanted version gets its data from that master: this is the way back. */
static bool copies_wanted(const struct model *m, const struct node *n, const struct version *to)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && version_is_run_by(to, master);
}

void upgrade_path_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		     struct upgrade_path *out)
{
	struct found f = {0};
	const struct node *n;

	out->count = 0;
	if (!is_wanted(wanted))
		return;
	f.to = version_resolve_product(m, deployment_id, wanted);
	for (size_t at = 0; (n = model_next_member(m, deployment_id, &at));) {
		const struct version own = version_of(n);

		if (!runs_other(n, &f.to))
			continue;
		judge_bus(&f, n);
		if (!rdb_version_can_load(&f.to, &own) && copies_wanted(m, n, &f.to))
			note(&f, UPGRADE_CANNOT_READ_FILES, n);
		else
			judge_copies(&f, n);
	}
	if (f.of[UPGRADE_SYNCS_ONE_WAY].other_id != 0 || f.of[UPGRADE_CANNOT_SYNC].other_id != 0 ||
	    f.of[UPGRADE_CLUSTER_CLASH].other_id != 0)
		f.of[UPGRADE_SYNCS_BOTH_WAYS].other_id = 0;
	hand_over(&f, out);
}

static void judge_set(struct found *f, const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	for (size_t i = 0; master && i < g->member_count; i++) {
		const struct node *other = model_node(m, g->member_ids[i]);
		struct version v;

		if (!other || other == n)
			continue;
		v = version_of(other);
		if (other == master && !rdb_version_can_load(&f->to, &v))
			note(f, UPGRADE_CANNOT_SYNC, other);
		if (n == master && !rdb_version_can_load(&v, &f->to))
			note(f, UPGRADE_STRANDS_REPLICA, other);
	}
}

void upgrade_step_of(const struct model *m, const struct node *n, const struct version *wanted,
		     struct upgrade_path *out)
{
	const struct version own = version_of(n);
	struct found f = {.to = own};
	const struct node *other;

	out->count = 0;
	if (is_wanted(wanted) && !version_matches(&own, wanted))
		f.to = version_resolve_product(m, n->deployment_id, wanted);
	if (n->is_sentinel || f.to.major == 0)
		return;
	judge_set(&f, m, n);
	for (size_t at = 0;
	     runs_other(n, &f.to) && (other = model_next_member(m, n->deployment_id, &at));)
		if (other != n && runs_other(other, &f.to))
			judge_bus(&f, other);
	if (!rdb_can_read_files(&f.to, &own))
		note(&f, UPGRADE_CANNOT_READ_FILES, n);
	if (ends_way_back(m, n, &f.to))
		note(&f, UPGRADE_ENDS_ROLLBACK, n);
	hand_over(&f, out);
}

/* --- text ------------------------------------------------------------------------------------- */

static const struct {
	const char *name;
	enum health health;
} kinds[UPGRADE_FINDING_KINDS] = {
    [UPGRADE_CLUSTER_CLASH] = {"redis-with-valkey", HEALTH_CRITICAL},
    [UPGRADE_CANNOT_SYNC] = {"cannot-copy", HEALTH_CRITICAL},
    [UPGRADE_STRANDS_REPLICA] = {"strands-replica", HEALTH_WARNING},
    [UPGRADE_SKIPS_7_0] = {"needs-7.0-first", HEALTH_WARNING},
    [UPGRADE_CANNOT_READ_FILES] = {"cannot-read-files", HEALTH_WARNING},
    [UPGRADE_ENDS_ROLLBACK] = {"ends-way-back", HEALTH_WARNING},
    [UPGRADE_SYNCS_ONE_WAY] = {"copies-one-way", HEALTH_OK},
    [UPGRADE_SYNCS_BOTH_WAYS] = {"copies-both-ways", HEALTH_OK},
    [UPGRADE_NO_RESHARDING] = {"no-resharding", HEALTH_OK},
};

enum health upgrade_finding_health(enum upgrade_finding_kind kind)
{
	return kinds[kind].health;
}

const char *upgrade_finding_name(enum upgrade_finding_kind kind)
{
	return kinds[kind].name;
}

#define SAY(...) text_format(out, UPGRADE_TEXT_BYTES, __VA_ARGS__)

const char *upgrade_finding_text(const struct upgrade_finding *f,
				 char out[static UPGRADE_TEXT_BYTES])
{
	char to[VERSION_TEXT_BYTES], other[VERSION_TEXT_BYTES];

	version_text(&f->to, to);
	version_text(&f->other, other);
	switch (f->kind) {
	case UPGRADE_CLUSTER_CLASH:
		SAY("%s and %s must never share a cluster: clients would be redirected to no "
		    "address",
		    to, other);
		break;
	case UPGRADE_CANNOT_SYNC:
		SAY("%s cannot load the data of %s: its full resync would never end", to, other);
		break;
	case UPGRADE_STRANDS_REPLICA:
		SAY("a replica on %s cannot load the data of %s: upgrade the replicas first", other,
		    to);
		break;
	case UPGRADE_SKIPS_7_0:
		SAY("%s can mark the nodes on %s as failed: go to Redis 7.0 first", to, other);
		break;
	case UPGRADE_CANNOT_READ_FILES:
		SAY("%s does not start from the data files of %s: move them away first", to, other);
		break;
	case UPGRADE_ENDS_ROLLBACK:
		SAY("it is the last copy on %s: after this step there is no rollback", other);
		break;
	case UPGRADE_SYNCS_ONE_WAY:
		SAY("%s can copy %s, but not the other way round: replicas go first", to, other);
		break;
	case UPGRADE_SYNCS_BOTH_WAYS:
		SAY("%s and %s can copy each other", to, other);
		break;
	case UPGRADE_NO_RESHARDING:
	case UPGRADE_FINDING_KINDS:
		SAY("no resharding until all run %s: keys cannot move to an older version", to);
		break;
	}
	return out;
}

const char *rollback_text(const struct model *m, const struct rollback *w,
			  char out[static UPGRADE_TEXT_BYTES])
{
	const struct node *last = model_node(m, w->last_id);
	char to[VERSION_TEXT_BYTES], addr[ENDPOINT_TEXT_BYTES];

	version_text(&w->to, to);
	if (w->state == ROLLBACK_NOT_APPLICABLE)
		out[0] = '\0';
	else if (w->state == ROLLBACK_ALWAYS)
		SAY("to %s also afterwards, unless newer kinds of data are written", to);
	else if (w->state == ROLLBACK_CLOSED)
		SAY("none to %s: a master has no copy on that version left", to);
	else if (last)
		SAY("to %s until %s is upgraded, not after that", to,
		    endpoint_format(&last->addr, addr));
	else
		SAY("to %s while each master or one of its replicas runs it", to);
	return out;
}
