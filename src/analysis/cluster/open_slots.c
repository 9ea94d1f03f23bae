#include "analysis/cluster/open_slots.h"

#include <stdio.h>

#include "base/text.h"
#include "base/units.h"

#define STARTUP_MS       3500
#define COUNT_MAX_AGE_MS 10000 /* an older key count is stale */
#define IDLE_FROM_MS     10000
#define STALLED_MS       60000
/* For a slot that was open before redoubt started, and has caused TRYAGAIN errors. */
#define STALLED_BEFORE_MS 4000

bool open_slots_need_poll(const struct node *n)
{
	return n->member && n->member->wanted_ms > n->member->self_ms;
}

bool open_slots_need_initial_poll(const struct model *m, const struct node *n)
{
	const struct deployment *d = model_deployment(m, n->deployment_id);

	return open_slots_need_poll(n) && d && model_now_ms(m) - d->complete_ms < STARTUP_MS;
}

static size_t find_half_open(const struct model *m, const struct deployment *d, bool importing,
			     size_t count, struct half_open_slot *out, size_t max)
{
	FOR_EACH_NODE(n, m, d->id) {
		for (size_t i = 0; n->member && i < n->member->open_count; i++) {
			const struct open_slot *o = &n->member->open[i];
			const struct node *peer;

			if (!o->half || o->importing != importing || count++ >= max)
				continue;
			peer = model_node(m, o->peer_id);
			out[count - 1] = (struct half_open_slot){.from = importing ? peer : n,
								 .to = importing ? n : peer,
								 .node = n,
								 .slot = o};
		}
	}
	return count;
}

size_t half_open_slots(const struct model *m, const struct deployment *d,
		       struct half_open_slot *out, size_t max)
{
	/* List migrating slots first: unlike importing slots, they cause client errors. */
	size_t count = find_half_open(m, d, false, 0, out, max);

	return find_half_open(m, d, true, count, out, max);
}

static const char *format_node(const struct node *n, const struct open_slot *o, char *out,
			       size_t size)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (n)
		text_format(out, size, "%s", endpoint_format(&n->addr, addr));
	else
		snprintf(out, size, "unknown node %.8s", o->peer);
	return out;
}

char *half_open_text(const struct half_open_slot *h, char *out, size_t size)
{
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];

	text_format(out, size, "slot %u is half-open from %s to %s", h->slot->slot,
		    format_node(h->from, h->slot, from, sizeof(from)),
		    format_node(h->to, h->slot, to, sizeof(to)));
	return out;
}

/*
 * A migrating node redirects requests for missing keys to the target. A target that is not
 * importing the slot redirects them back (cluster.c:getNodeByQuery).
 */
const char *half_open_impact(const struct half_open_slot *h)
{
	return h->slot->importing ? "any moved keys are unreadable, and no reshard can start"
				  : "new keys in it are refused";
}

bool hides_keys_of_other_slots(const struct node *n)
{
	return !n->info.valkey && node_version_from(n, 8, 4);
}

int open_slots_next_to_count(const struct node *n)
{
	const struct open_slot *next = NULL;

	for (size_t i = 0; n->member && i < n->member->open_count; i++) {
		const struct open_slot *o = &n->member->open[i];

		if (!o->importing && !o->half && (!next || o->keys_ms < next->keys_ms))
			next = o;
	}
	return next ? next->slot : -1;
}

static double keys_per_s(const struct open_slot *o)
{
	return o->keys_ms > o->from_ms
		   ? (double)(o->from_keys - o->keys) * 1000. / (double)(o->keys_ms - o->from_ms)
		   : 0;
}

int64_t open_keys_left(const struct open_slot *o, int64_t now_ms)
{
	return o->keys_ms != 0 && now_ms - o->keys_ms <= COUNT_MAX_AGE_MS ? o->keys : FACT_UNKNOWN;
}

int64_t open_keys_left_ms(const struct open_slot *o, int64_t now_ms)
{
	double rate = keys_per_s(o), left_ms;

	if (open_keys_left(o, now_ms) == FACT_UNKNOWN || rate <= 0)
		return FACT_UNKNOWN;
	left_ms = (double)o->keys / rate * 1000. - (double)(now_ms - o->keys_ms);
	return left_ms > 0 ? (int64_t)left_ms : 0;
}

char *open_keys_text(const struct open_slot *o, int64_t now_ms, char out[static OPEN_KEYS_BYTES])
{
	char keys[UNITS_BYTES], rate[UNITS_BYTES], age[UNITS_BYTES];
	int64_t left_ms = open_keys_left_ms(o, now_ms), idle_ms = now_ms - o->fell_ms;
	int len;

	out[0] = '\0';
	if (open_keys_left(o, now_ms) == FACT_UNKNOWN)
		return out;
	if (o->keys == 0) {
		snprintf(out, OPEN_KEYS_BYTES, ", no key left");
		return out;
	}
	len = snprintf(out, OPEN_KEYS_BYTES, ", %s key%s left", units_count(o->keys, keys),
		       o->keys == 1 ? "" : "s");
	if (idle_ms >= IDLE_FROM_MS)
		text_format(out + len, OPEN_KEYS_BYTES - (size_t)len, ", none moved for %s",
			    units_age(idle_ms, age));
	else if (left_ms != FACT_UNKNOWN)
		text_format(out + len, OPEN_KEYS_BYTES - (size_t)len, ": about %s at %s/s",
			    units_age(left_ms, age),
			    units_count((int64_t)(keys_per_s(o) + .5), rate));
	return out;
}

bool open_slots_failover_warning(const struct node *master, char *out, size_t size)
{
	const struct cluster_member *cm = master ? master->member : NULL;

	/* Valkey 8 and later tell replicas of open slots. */
	if (!cm || cm->open_count == 0 || (master->info.valkey && node_version_from(master, 8, 0)))
		return false;
	if (cm->open_count == 1)
		snprintf(out, size, "slot %u is being moved: this interrupts the migration",
			 cm->open[0].slot);
	else
		snprintf(out, size, "%zu slots are being moved: this interrupts the migration",
			 cm->open_count);
	return true;
}

bool slots_are_migrating_at(const struct model *m, const struct node *master)
{
	const struct deployment *d = model_deployment(m, master->deployment_id);
	if (!d || !d->cluster)
		return false;
	for (size_t i = 0; i < d->cluster->migration_count; i++) {
		const struct slot_migration *move = &d->cluster->migrations[i];
		if (move->over_ms == 0 &&
		    (model_node(m, move->from) == master || model_node(m, move->to) == master))
			return true;
	}
	FOR_EACH_NODE(n, m, d->id)
		for (size_t i = 0; n->member && node_answers(n) && i < n->member->open_count; i++)
			if (n == master || model_node(m, n->member->open[i].peer_id) == master)
				return true;
	return false;
}

const struct open_slot *open_slot_stalled(const struct node *n)
{
	const struct open_slot *first = NULL;
	int64_t moved_ms = n->joined_ms;
	bool is_old;

	for (size_t i = 0; n->member && i < n->member->open_count; i++) {
		const struct open_slot *o = &n->member->open[i];

		if (o->importing || o->half)
			continue;
		if (o->keys_ms == 0) /* progress is unknown */
			return NULL;
		moved_ms = o->fell_ms > moved_ms ? o->fell_ms : moved_ms;
		first = first ? first : o;
	}
	if (!first || !node_answers(n))
		return NULL;
	is_old = moved_ms - n->joined_ms < STARTUP_MS && n->info.errors_tryagain > 0;
	return first->keys_ms - moved_ms >= (is_old ? STALLED_BEFORE_MS : STALLED_MS) ? first
										      : NULL;
}

bool slots_are_migrating(const struct model *m, const struct deployment *d)
{
	for (size_t i = 0; d->cluster && i < d->cluster->migration_count; i++)
		if (d->cluster->migrations[i].over_ms == 0)
			return true;
	FOR_EACH_NODE(n, m, d->id)
		if (n->member && n->member->open_count > 0 && node_answers(n))
			return true;
	return false;
}
