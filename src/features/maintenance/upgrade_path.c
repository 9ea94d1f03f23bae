#include "features/maintenance/upgrade_path.h"

#include <string.h>

#include "base/text.h"
#include "model/certificate.h"
#include "model/node_settings.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"

/* Findings by kind while they are collected. */
struct findings {
	struct upgrade_finding by_kind[UPGRADE_FINDING_KINDS];
	struct version to;
};

static void add_finding(struct findings *f, enum upgrade_finding_kind kind,
			const struct node *other)
{
	if (f->by_kind[kind].other_id == 0)
		f->by_kind[kind] =
		    (struct upgrade_finding){kind, other->id, f->to, version_of(other)};
}

static void copy_findings(const struct findings *f, struct upgrade_path *out)
{
	out->count = 0;
	for (size_t i = 0; i < UPGRADE_FINDING_KINDS; i++)
		if (f->by_kind[i].other_id != 0)
			out->items[out->count++] = f->by_kind[i];
}

static bool is_wanted(const struct version *v)
{
	return v && v->major != 0;
}

/* True for a data node whose version is known and differs from v. */
static bool runs_other_version(const struct node *n, const struct version *v)
{
	return n && !n->is_sentinel && version_of(n).major != 0 && !version_is_run_by(v, n);
}

/* Bus extension 4 is the internal secret in Redis (cluster_legacy.h:CLUSTERMSG_EXT_TYPE_INTERNALSECRET) and the IPv4
 * address for clients in Valkey (CLUSTERMSG_EXT_TYPE_CLIENT_IPV4). */
static bool versions_clash(const struct version *a, const struct version *b)
{
	return a->major >= 8 && b->major >= 8 && a->product != b->product;
}

static void check_cluster_bus(struct findings *f, const struct node *other)
{
	const struct version v = version_of(other);

	if (other->info.mode != MODE_CLUSTER)
		return;
	if (versions_clash(&f->to, &v))
		add_finding(f, UPGRADE_CLUSTER_CLASH, other);
	if (!version_at_least(&v, 7, 0) && version_at_least(&f->to, 7, 2))
		add_finding(f, UPGRADE_SKIPS_7_0, other);
}

/* Redis 8.12 turns cluster-bus-port-protected-mode and the Sentinels' tls-verify-hostnames on. */
static bool has_strict_defaults(const struct version *v)
{
	return v->product == PRODUCT_REDIS && version_at_least(v, 8, 12);
}

static void check_bus_protection(struct findings *f, const struct node *n)
{
	const struct version own = version_of(n);
	char text[SETTING_VALUE_BYTES];
	const char *tls = settings_value(n, "tls-cluster", text);

	if (n->info.mode == MODE_CLUSTER && has_strict_defaults(&f->to) &&
	    !has_strict_defaults(&own) && !(tls && strcmp(tls, "yes") == 0))
		add_finding(f, UPGRADE_PROTECTS_BUS, n);
}

static void check_certificates(struct findings *f, const struct model *m,
			       const struct node *sentinel)
{
	const struct version own = version_of(sentinel);

	if (!has_strict_defaults(&f->to) || has_strict_defaults(&own))
		return;
	FOR_EACH_NODE(n, m, sentinel->deployment_id)
		if (n != sentinel && certificate_lacks_listed_address(n))
			add_finding(f, UPGRADE_VERIFIES_NAMES, n);
}

/* Warns if the new version may be unable to load the data of n, although no table says so. */
static void check_unknown_format(struct findings *f, const struct node *n)
{
	const struct version v = version_of(n);

	if (rdb_version_can_load(&f->to, &v) && rdb_format_may_be_newer(&f->to, &v))
		add_finding(f, UPGRADE_FORMAT_UNKNOWN, n);
}

/* --- rollback --------------------------------------------------------------------------------- */

static bool has_all_data(const struct node *n)
{
	return node_answers(n) && (server_last_role(n) == ROLE_MASTER || server_was_linked(n));
}

/* Counts the group's in-sync members that do not run version `to`. *last is one of them. */
static size_t old_copies(const struct model *m, const struct group *g, const struct version *to,
			 const struct node **last)
{
	size_t count = 0;

	FOR_EACH_MEMBER(n, m, g)
		if (runs_other_version(n, to) && has_all_data(n)) {
			*last = n;
			count++;
		}
	return count;
}

static struct version oldest_other(const struct model *m, uint32_t deployment_id,
				   const struct version *to)
{
	struct version oldest = {0};

	FOR_EACH_NODE(n, m, deployment_id) {
		const struct version v = version_of(n);

		if (runs_other_version(n, to) &&
		    (oldest.major == 0 || !version_at_least(&v, oldest.major, oldest.minor)))
			oldest = v;
	}
	return oldest;
}

/* A cluster master without slots has no data that a rollback would need. */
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
	if (out->state == ROLLBACK_ALWAYS && rdb_format_may_be_newer(&out->to, &to))
		out->state = ROLLBACK_UNKNOWN;
	for (size_t i = 0; out->state == ROLLBACK_OPEN && i < d->group_count; i++) {
		const struct node *last = NULL;
		size_t count = old_copies(m, d->groups[i], &to, &last);

		if (count == 0 && holds_data(d, d->groups[i]))
			*out = (struct rollback){.state = ROLLBACK_CLOSED, .to = out->to};
		else if (count == 1 && out->last_id == 0)
			out->last_id = last->id;
	}
}

static bool ends_rollback(const struct model *m, const struct node *n, const struct version *to)
{
	const struct node *last = NULL;
	struct rollback rollback;

	if (old_copies(m, model_group(m, n->group_id), to, &last) != 1 || last != n)
		return false;
	rollback_of(m, n->deployment_id, to, NULL, &rollback);
	return rollback.state == ROLLBACK_OPEN;
}

/* --- checking a whole upgrade, or one restart ------------------------------------------------- */

static void check_sync_compatibility(struct findings *f, const struct node *n)
{
	const struct version own = version_of(n);

	if (!rdb_version_can_load(&f->to, &own)) {
		add_finding(f, UPGRADE_CANNOT_SYNC, n);
		return;
	}
	if (rdb_format_may_be_newer(&f->to, &own))
		add_finding(f, UPGRADE_FORMAT_UNKNOWN, n);
	else if (!rdb_version_can_load(&own, &f->to))
		add_finding(f, UPGRADE_SYNCS_ONE_WAY, n);
	else if (rdb_format_may_be_newer(&own, &f->to))
		add_finding(f, UPGRADE_MAY_SYNC_ONE_WAY, n);
	else
		add_finding(f, UPGRADE_SYNCS_BOTH_WAYS, n);
	if (!rdb_can_read_files(&f->to, &own))
		add_finding(f, UPGRADE_CANNOT_READ_FILES, n);
	if (n->info.mode == MODE_CLUSTER &&
	    !(rdb_can_read_files(&f->to, &own) && rdb_can_read_files(&own, &f->to)))
		add_finding(f, UPGRADE_NO_RESHARDING, n);
}

/* True if n's master runs version `to`. A downgraded n can then resync from that master. */
static bool master_runs_version(const struct model *m, const struct node *n,
				const struct version *to)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	return master && version_is_run_by(to, master);
}

void upgrade_path_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		     struct upgrade_path *out)
{
	struct findings f = {0};

	out->count = 0;
	if (!is_wanted(wanted))
		return;
	f.to = version_resolve_product(m, deployment_id, wanted);
	FOR_EACH_NODE(n, m, deployment_id) {
		const struct version own = version_of(n);

		if (n->is_sentinel)
			check_certificates(&f, m, n);
		if (!runs_other_version(n, &f.to))
			continue;
		check_cluster_bus(&f, n);
		check_bus_protection(&f, n);
		if (!rdb_version_can_load(&f.to, &own) && master_runs_version(m, n, &f.to))
			add_finding(&f, UPGRADE_CANNOT_READ_FILES, n);
		else
			check_sync_compatibility(&f, n);
	}
	if (f.by_kind[UPGRADE_SYNCS_ONE_WAY].other_id != 0 ||
	    f.by_kind[UPGRADE_MAY_SYNC_ONE_WAY].other_id != 0 ||
	    f.by_kind[UPGRADE_FORMAT_UNKNOWN].other_id != 0 ||
	    f.by_kind[UPGRADE_CANNOT_SYNC].other_id != 0 ||
	    f.by_kind[UPGRADE_CLUSTER_CLASH].other_id != 0)
		f.by_kind[UPGRADE_SYNCS_BOTH_WAYS].other_id = 0;
	copy_findings(&f, out);
}

static bool goes_forward(const struct node *n, const struct version *to)
{
	const struct version own = version_of(n);

	return to->product == own.product && version_at_least(to, own.major, own.minor);
}

static void check_group(struct findings *f, const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	FOR_EACH_MEMBER(other, m, g) {
		struct version v = version_of(other);

		if (!master || other == n)
			continue;
		if (other == master && !rdb_version_can_load(&f->to, &v))
			add_finding(f, UPGRADE_CANNOT_SYNC, other);
		if (other == master && runs_other_version(n, &f->to) && !goes_forward(n, &f->to))
			check_unknown_format(f, other);
		if (n == master && !rdb_version_can_load(&v, &f->to))
			add_finding(f, UPGRADE_STRANDS_REPLICA, other);
	}
}

static void check_data_node(struct findings *f, const struct model *m, const struct node *n)
{
	const struct version own = version_of(n);
	const struct node *other;

	check_group(f, m, n);
	for (size_t at = 0; runs_other_version(n, &f->to) &&
			    (other = model_next_member(m, n->deployment_id, &at));)
		if (other != n && runs_other_version(other, &f->to))
			check_cluster_bus(f, other);
	check_bus_protection(f, n);
	if (!rdb_can_read_files(&f->to, &own))
		add_finding(f, UPGRADE_CANNOT_READ_FILES, n);
	check_unknown_format(f, n);
	if (ends_rollback(m, n, &f->to))
		add_finding(f, UPGRADE_ENDS_ROLLBACK, n);
}

void upgrade_step_of(const struct model *m, const struct node *n, const struct version *wanted,
		     struct upgrade_path *out)
{
	const struct version own = version_of(n);
	struct findings f = {.to = own};

	if (is_wanted(wanted) && !version_matches(&own, wanted))
		f.to = version_resolve_product(m, n->deployment_id, wanted);
	if (n->is_sentinel)
		check_certificates(&f, m, n);
	else if (f.to.major != 0)
		check_data_node(&f, m, n);
	copy_findings(&f, out);
}

/* --- text ------------------------------------------------------------------------------------- */

static const enum health healths[UPGRADE_FINDING_KINDS] = {
    [UPGRADE_CLUSTER_CLASH] = HEALTH_CRITICAL,    [UPGRADE_CANNOT_SYNC] = HEALTH_CRITICAL,
    [UPGRADE_STRANDS_REPLICA] = HEALTH_WARNING,   [UPGRADE_SKIPS_7_0] = HEALTH_WARNING,
    [UPGRADE_CANNOT_READ_FILES] = HEALTH_WARNING, [UPGRADE_ENDS_ROLLBACK] = HEALTH_WARNING,
    [UPGRADE_SYNCS_ONE_WAY] = HEALTH_OK,          [UPGRADE_SYNCS_BOTH_WAYS] = HEALTH_OK,
    [UPGRADE_NO_RESHARDING] = HEALTH_OK,          [UPGRADE_MAY_SYNC_ONE_WAY] = HEALTH_OK,
    [UPGRADE_PROTECTS_BUS] = HEALTH_WARNING,      [UPGRADE_FORMAT_UNKNOWN] = HEALTH_WARNING,
    [UPGRADE_VERIFIES_NAMES] = HEALTH_WARNING,
};

enum health upgrade_finding_health(enum upgrade_finding_kind kind)
{
	return healths[kind];
}

#define FORMAT_OUT(...) text_format(out, UPGRADE_TEXT_BYTES, __VA_ARGS__)

static void format_note(enum upgrade_finding_kind kind, const char *to, const char *other,
			char out[static UPGRADE_TEXT_BYTES])
{
	switch (kind) {
	case UPGRADE_MAY_SYNC_ONE_WAY:
		FORMAT_OUT("%s can copy %s, but perhaps not the other way round: replicas go first",
			   to, other);
		break;
	case UPGRADE_SYNCS_ONE_WAY:
		FORMAT_OUT("%s can copy %s, but not the other way round: replicas go first", to,
			   other);
		break;
	case UPGRADE_SYNCS_BOTH_WAYS:
		FORMAT_OUT("%s and %s can copy each other", to, other);
		break;
	default:
		FORMAT_OUT("no resharding until all run %s: keys cannot move to an older version",
			   to);
		break;
	}
}

const char *upgrade_finding_text(const struct upgrade_finding *f,
				 char out[static UPGRADE_TEXT_BYTES])
{
	char to[VERSION_TEXT_BYTES], other[VERSION_TEXT_BYTES];

	version_text(&f->to, to);
	version_text(&f->other, other);
	switch (f->kind) {
	case UPGRADE_CLUSTER_CLASH:
		FORMAT_OUT(
		    "%s and %s must never share a cluster: clients would be redirected to no "
		    "address",
		    to, other);
		break;
	case UPGRADE_CANNOT_SYNC:
		FORMAT_OUT("%s cannot load the data of %s: its full resync would never end", to,
			   other);
		break;
	case UPGRADE_PROTECTS_BUS:
		FORMAT_OUT(
		    "%s does not start without tls-cluster: add \"cluster-bus-port-protected-mode "
		    "no\" along with the upgrade",
		    to);
		break;
	case UPGRADE_VERIFIES_NAMES:
		FORMAT_OUT("a Sentinel on %s rejects servers whose certificates lack their "
			   "address, as here: reissue those first, or add \"sentinel "
			   "tls-verify-hostnames no\" along with the upgrade",
			   to);
		break;
	case UPGRADE_FORMAT_UNKNOWN:
		FORMAT_OUT("%s may be unable to load the data of %s, whose RDB format redoubt does "
			   "not know: try it on a copy first",
			   to, other);
		break;
	case UPGRADE_STRANDS_REPLICA:
		FORMAT_OUT("a replica on %s cannot load the data of %s: upgrade the replicas first",
			   other, to);
		break;
	case UPGRADE_SKIPS_7_0:
		FORMAT_OUT("%s can mark the nodes on %s as failed: go to Redis 7.0 first", to,
			   other);
		break;
	case UPGRADE_CANNOT_READ_FILES:
		FORMAT_OUT("%s does not start from the data files of %s: move them away first", to,
			   other);
		break;
	case UPGRADE_ENDS_ROLLBACK:
		FORMAT_OUT("it is the last copy on %s: after this step there is no rollback",
			   other);
		break;
	default:
		format_note(f->kind, to, other, out);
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
		FORMAT_OUT("to %s also afterwards, unless newer kinds of data are written", to);
	else if (w->state == ROLLBACK_UNKNOWN)
		FORMAT_OUT("unknown: %s may be unable to load the new RDB format", to);
	else if (w->state == ROLLBACK_CLOSED)
		FORMAT_OUT("none to %s: a master has no copy on that version left", to);
	else if (last)
		FORMAT_OUT("to %s until %s is upgraded, not after that", to,
			   endpoint_format(&last->addr, addr));
	else
		FORMAT_OUT("to %s while each master or one of its replicas runs it", to);
	return out;
}
