#include "model/cluster/agreement_cluster.h"

#include <stdio.h>

#include "model/store.h"
#include "model/majority.h"

_Static_assert(CLUSTER_AGREE_COUNT <= CLUSTER_DISSENT_MAX, "room in struct node");

static const struct {
	const char *title;
	bool compared;
} fields[] = {
#define X(id, title_, compared_, member_, help_)                                                   \
	[id] = { .title = title_, .compared = compared_ },
	CLUSTER_AGREEMENT_FIELDS(X)
#undef X
};

const char *agreement_cluster_field_name(enum cluster_agreement_field f)
{
	static const char *const names[CLUSTER_AGREE_COUNT] = {
		"cluster state", "assigned slots", "healthy slots", "suspected slots", "failed slots",
		"known nodes", "masters with slots", "cluster epoch", "shard epoch",
	};
	return names[f];
}

const char *agreement_cluster_title(enum cluster_agreement_field f)
{
	return fields[f].title;
}

static bool is_heard(const struct node *n)
{
	return n->link.state == LINK_UP && n->cluster_info_at_ms != 0;
}

/* FACT_UNKNOWN: it has not said. */
static int64_t value_of(const struct node *n, enum cluster_agreement_field f)
{
	if (n->cluster_info_at_ms == 0)
		return FACT_UNKNOWN;
	switch (f) {
#define X(id, title, compared, member, help)                                                       \
	case id:                                                                                   \
		return n->cluster_info.member;
		CLUSTER_AGREEMENT_FIELDS(X)
#undef X
	case CLUSTER_AGREE_COUNT:
		break;
	}
	return FACT_UNKNOWN;
}

static void value_text(enum cluster_agreement_field f, int64_t value, char *out, size_t size)
{
	if (value == FACT_UNKNOWN)
		out[0] = '\0';
	else if (f == CLUSTER_AGREE_STATE)
		snprintf(out, size, "%s", value ? "ok" : "fail");
	else
		snprintf(out, size, "%lld", (long long)value);
}

void agreement_cluster_cell(const struct node *n, enum cluster_agreement_field f,
			    struct agreement_cell *out)
{
	int64_t value = value_of(n, f);
	out->known = value != FACT_UNKNOWN;
	value_text(f, value, out->text, sizeof(out->text));
	out->dissents = is_heard(n) && n->cluster_dissent_ms[f] != 0;
	out->since_ms = out->dissents ? node_said_since(n, n->cluster_dissent_ms[f]) : 0;
	out->passing = false;
}

/* --- what most of them say ------------------------------------------------------------------------ */

struct vote { int64_t value, epoch; size_t count; };

static size_t count_of(const struct model *m, const struct deployment *d,
		       enum cluster_agreement_field f, int64_t value)
{
	size_t count = 0;
	FOR_EACH_NODE(n, m, d->id)
		count += is_heard(n) && value_of(n, f) == value;
	return count;
}

/* A majority is found in one pass (each other value cancels one vote); without one, whoever has heard
 * of the highest epoch is ahead of the rest. */
static int64_t norm_of(const struct model *m, const struct deployment *d,
		       enum cluster_agreement_field f)
{
	struct vote leader = { FACT_UNKNOWN, 0, 0 }, newest = { FACT_UNKNOWN, INT64_MIN, 0 };
	size_t heard = 0;
	FOR_EACH_NODE(n, m, d->id) {
		int64_t value = value_of(n, f), epoch = n->cluster_info.current_epoch;
		if (!is_heard(n) || value == FACT_UNKNOWN)
			continue;
		heard++;
		if (newest.value == FACT_UNKNOWN || epoch > newest.epoch)
			newest = (struct vote){ value, epoch, 0 };
		if (leader.count == 0)
			leader.value = value;
		leader.count += leader.value == value ? 1 : (size_t)-1;
	}
	if (leader.count > 0 && is_majority(count_of(m, d, f, leader.value), heard))
		return leader.value;
	return newest.value;
}

static void norms_of(const struct model *m, const struct deployment *d, int64_t norms[CLUSTER_AGREE_COUNT])
{
	for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++)
		norms[f] = fields[f].compared ? norm_of(m, d, f) : FACT_UNKNOWN;
}

static bool dissents(const struct node *n, enum cluster_agreement_field f, int64_t norm)
{
	int64_t value = value_of(n, f);
	return fields[f].compared && is_heard(n) && value != FACT_UNKNOWN && value != norm;
}

void cluster_judge_agreement(struct model *m, struct deployment *d)
{
	int64_t norms[CLUSTER_AGREE_COUNT];
	norms_of(m, d, norms);
	FOR_EACH_NODE(next, m, d->id) {
		struct node *n = node_get(m, next->id);
		for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++) {
			if (dissents(n, f, norms[f]) == (n->cluster_dissent_ms[f] != 0))
				continue;
			n->cluster_dissent_ms[f] = n->cluster_dissent_ms[f] == 0 ? m->now_ms : 0;
			m->changed |= TOPIC_VALUES;
		}
	}
}

bool agreement_cluster_stands_alone(const struct agreement_cluster *a, const struct node *n)
{
	for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++)
		if (dissents(n, f, a->norms[f]))
			return true;
	return false;
}

/* By what they say now, not by who was found to stand alone a moment ago: the table beside it shows that. */
void agreement_cluster_of(const struct model *m, const struct deployment *d,
			  struct agreement_cluster *out)
{
	*out = (struct agreement_cluster){ .agree = true };
	norms_of(m, d, out->norms);
	for (enum cluster_agreement_field f = 0; f < CLUSTER_AGREE_COUNT; f++)
		if (fields[f].compared)
			value_text(f, out->norms[f], out->most[f], sizeof(out->most[f]));
	FOR_EACH_NODE(n, m, d->id) {
		if (!is_heard(n))
			continue;
		out->known = true;
		out->answering++;
		out->dissenting += agreement_cluster_stands_alone(out, n);
	}
	out->agree = out->dissenting == 0;
}
