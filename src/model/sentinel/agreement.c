#include "model/sentinel/agreement_cells.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/group_failover.h"
#include "model/replication/second_master.h"
#include "model/store.h"
#include "model/server_timing.h"
#include "model/known_server.h"

_Static_assert(AGREE_COUNT <= AGREEMENT_FIELDS_MAX, "room in struct sentinel_view");

static const struct {
	const char *name, *title;
	bool binding, grave;
} fields[] = {
#define X(id, name_, title_, binding_, grave_)                                                     \
	[id] = { .name = name_, .title = title_, .binding = binding_, .grave = grave_ },
	AGREEMENT_FIELDS(X)
#undef X
};

const char *agreement_name(enum agreement_field f)
{
	return fields[f].name;
}

const char *agreement_title(enum agreement_field f)
{
	return fields[f].title;
}

/* --- what one Sentinel says ---------------------------------------------------------------------- */

/* The Sentinel as one of the others lists it: only they know its vote. The latest word. */
static const struct listed_facts *as_peer(const struct model *m, const struct group *g,
					  uint32_t sentinel_id)
{
	const struct member_view *latest = NULL;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		size_t at = member_view_place(v->peers, v->peer_count, sentinel_id);
		if (at < v->peer_count && model_node_resolve(m, v->peers[at].node_id) == sentinel_id &&
		    (latest == NULL || v->peers[at].at_ms > latest->at_ms))
			latest = &v->peers[at];
	}
	return latest != NULL ? &latest->facts : NULL;
}

bool agreement_number(int64_t value, char *out, size_t size)
{
	if (value != FACT_UNKNOWN)
		snprintf(out, size, "%lld", (long long)value);
	return value != FACT_UNKNOWN;
}

static bool text_ms(int64_t ms, char *out, size_t size)
{
	char text[UNITS_BYTES];
	if (ms != FACT_UNKNOWN)
		snprintf(out, size, "%s", units_duration(ms, text));
	return ms != FACT_UNKNOWN;
}

static bool text_flags(uint32_t flags, char *out, size_t size)
{
	snprintf(out, size, "%s%s", flags & SFLAG_O_DOWN   ? "o_down"
				    : flags & SFLAG_S_DOWN ? "s_down"
							   : "ok",
		 flags & SFLAG_FAILOVER_IN_PROGRESS ? " failover" : "");
	return true;
}

/* By its address where it is one of those that watch the master. */
bool agreement_vote(const struct model *m, const struct group *g, const struct sentinel_view *v,
		    char out[static ENDPOINT_TEXT_BYTES], int64_t *epoch)
{
	const struct listed_facts *f = as_peer(m, g, model_node_resolve(m, v->sentinel_id));
	out[0] = '\0';
	if (f == NULL || f->voted_leader_epoch == FACT_UNKNOWN)
		return false;
	*epoch = f->voted_leader_epoch;
	if (f->voted_leader[0] == '\0' || f->voted_leader[0] == '?')
		return true;
	text_format(out, ENDPOINT_TEXT_BYTES, "%.8s", f->voted_leader);
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		if (n != NULL && strcmp(n->sentinel_id, f->voted_leader) == 0)
			endpoint_format(&n->addr, out);
	}
	return true;
}

static bool text_vote(const struct model *m, const struct group *g, const struct sentinel_view *v,
		      char *out, size_t size)
{
	char leader[ENDPOINT_TEXT_BYTES];
	int64_t epoch;
	if (!agreement_vote(m, g, v, leader, &epoch))
		return false;
	if (leader[0] == '\0')
		snprintf(out, size, "nobody");
	else
		text_format(out, size, "%s @%lld", leader, (long long)epoch);
	return true;
}

bool agreement_cell_text(const struct model *m, const struct group *g, const struct sentinel_view *v,
			 enum agreement_field which, char *out, size_t size)
{
	const struct sentinel_instance *f = &v->facts;
	const struct node *n = model_node(m, v->sentinel_id);
	char addr[ENDPOINT_TEXT_BYTES];
	out[0] = '\0';
	if (v->at_ms == 0 || n == NULL)
		return false;
	switch (which) {
	case AGREE_MASTER:
		text_format(out, size, "%s", endpoint_format(model_known_as(m, g->deployment_id, &f->addr), addr));
		return endpoint_is_set(&f->addr);
	case AGREE_EPOCH:
		return agreement_number(f->config_epoch, out, size);
	case AGREE_STATE:
		return text_flags(f->flags, out, size);
	case AGREE_QUORUM:
		return agreement_number(f->quorum, out, size);
	case AGREE_SENTINELS:
		return agreement_number(fact_add(f->num_other_sentinels, 1), out, size);
	case AGREE_REPLICAS:
		return agreement_number(f->num_slaves, out, size);
	case AGREE_DOWN_AFTER:
		return text_ms(f->down_after_ms, out, size);
	case AGREE_FAILOVER_TIMEOUT:
		return text_ms(f->failover_timeout_ms, out, size);
	case AGREE_PARALLEL_SYNCS:
		return agreement_number(f->parallel_syncs, out, size);
	case AGREE_VOTE:
		return text_vote(m, g, v, out, size);
	case AGREE_TILT:
		snprintf(out, size, "%s", n->info.sentinel_tilt == 1 ? "TILT" : "no");
		return n->info_at_ms != 0 && n->info.sentinel_tilt != FACT_UNKNOWN;
	case AGREE_VERSION:
		snprintf(out, size, "%s", n->info.version);
		return n->info_at_ms != 0 && n->info.version[0] != '\0';
	case AGREE_COUNT:
		break;
	}
	return false;
}

/* --- who stands alone ---------------------------------------------------------------------------- */

/* The leader names the old master until the very end of its failover: it does not vote on that. */
static bool has_vote(const struct model *m, const struct sentinel_view *v, enum agreement_field f)
{
	return group_view_answers(m, v) && !v->is_foreign && !(fields[f].grave && v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS);
}

/* Whether all that answer have one configuration epoch: else the highest of them is right. */
static bool one_epoch(const struct model *m, const struct group *g)
{
	const struct sentinel_view *first = NULL;
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		first = first != NULL ? first : v;
		if (v->facts.config_epoch != first->facts.config_epoch)
			return false;
	}
	return true;
}

/* No number of Sentinels outweighs a master with replicas, or makes a mere address outweigh a server. */
static size_t weight_of_master(const struct model *m, const struct group *g, const struct sentinel_view *v)
{
	const struct node *n = model_find_node(m, g->deployment_id, &v->facts.addr);
	if (n != NULL && node_says_master(n) && n->info.replica_count > 0)
		return 2 * g->view_count;
	return node_is_mere_address(m, n) ? 0 : g->view_count;
}

/* What most say; at equal numbers the best informed one is right. Sentinels are few: each is compared
 * with each. "": nobody says anything. */
void agreement_most_say(const struct model *m, const struct group *g, enum agreement_field f, char *norm,
			size_t size)
{
	const struct sentinel_view *best = group_best_answering(m, g);
	char text[ENDPOINT_TEXT_BYTES], other[ENDPOINT_TEXT_BYTES];
	size_t most = 0;
	bool facts_count = f == AGREE_MASTER && one_epoch(m, g);
	norm[0] = '\0';
	for (size_t i = 0; i < g->view_count; i++) {
		const struct sentinel_view *v = &g->views[i];
		size_t same = facts_count ? weight_of_master(m, g, v) : 0;
		if (!has_vote(m, v, f) || !agreement_cell_text(m, g, v, f, text, sizeof(text)))
			continue;
		for (size_t k = 0; k < g->view_count; k++)
			same += has_vote(m, &g->views[k], f) &&
				agreement_cell_text(m, g, &g->views[k], f, other, sizeof(other)) &&
				strcmp(text, other) == 0;
		if (same < most || (same == most && v != best))
			continue;
		most = same;
		text_format(norm, size, "%s", text);
	}
}

static void judge_field(struct model *m, struct group *g, enum agreement_field f)
{
	char norm[ENDPOINT_TEXT_BYTES], text[ENDPOINT_TEXT_BYTES];
	agreement_most_say(m, g, f, norm, sizeof(norm));
	for (size_t i = 0; i < g->view_count; i++) {
		struct sentinel_view *v = &g->views[i];
		bool dissents = group_view_answers(m, v) && agreement_cell_text(m, g, v, f, text, sizeof(text)) &&
				norm[0] != '\0' && strcmp(text, norm) != 0;
		if (dissents == (v->dissent_ms[f] != 0))
			continue;
		v->dissent_ms[f] = dissents ? m->now_ms : 0;
		m->changed |= TOPIC_HEALTH;
	}
}

/* More Sentinels than this are no deployment but an attack on our time. */
#define SENTINELS_COMPARED_MAX 64

void group_judge_agreement(struct model *m, struct group *g)
{
	if (g->view_count > SENTINELS_COMPARED_MAX)
		return;
	for (enum agreement_field f = 0; f < AGREE_COUNT; f++)
		judge_field(m, g, f);
}

/* A Sentinel hears of a switch with the next hello, which come every 2 s. */
#define SWITCH_SETTLES_MS (SENTINEL_HELLO_MS + 1000)

bool agreement_is_switching(const struct model *m, const struct group *g, int64_t now_ms)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (g->views[i].switched_ms != 0 && group_view_answers(m, &g->views[i]) &&
		    now_ms - g->views[i].switched_ms < SWITCH_SETTLES_MS)
			return true;
	if (group_failover_running(m, g, now_ms))
		return true;
	return g->failover.ended_ms != 0 && now_ms - g->failover.ended_ms < SWITCH_SETTLES_MS &&
	       !group_leader_monitors_replica(g);
}

/* Right after a switch the Sentinels name the new master one after the other, and the leader last, up to
 * failover-timeout later: that is no disagreement yet. Nor is that setting, which a planned move shortens for a moment. */
bool agreement_is_transient(const struct sentinel_view *v, enum agreement_field f, bool switching, int64_t now_ms)
{
	if (!switching || (!fields[f].grave && f != AGREE_FAILOVER_TIMEOUT))
		return false;
	return v->facts.flags & SFLAG_FAILOVER_IN_PROGRESS ||
	       now_ms - v->dissent_ms[f] < SWITCH_SETTLES_MS;
}

int64_t agreement_dissent_since(const struct model *m, const struct sentinel_view *v, enum agreement_field f)
{
	const struct node *n = model_node(m, v->sentinel_id);
	return n != NULL ? node_said_since(n, v->dissent_ms[f]) : 0;
}

void agreement_cell(const struct model *m, const struct group *g, const struct sentinel_view *v,
		    enum agreement_field f, struct agreement_cell *out)
{
	out->known = agreement_cell_text(m, g, v, f, out->text, sizeof(out->text));
	if (!out->known)
		out->text[0] = '\0';
	out->dissents = v->dissent_ms[f] != 0;
	out->since_ms = agreement_dissent_since(m, v, f);
	out->passing = out->dissents && agreement_is_transient(v, f, agreement_is_switching(m, g, m->now_ms), m->now_ms);
	out->grave = out->dissents && !out->passing && fields[f].grave;
}

bool agreement_dissents(const struct model *m, const struct sentinel_view *v, enum agreement_field f)
{
	return fields[f].binding && v->dissent_ms[f] != 0 && group_view_answers(m, v) &&
	       v->at_ms >= model_node(m, v->sentinel_id)->link.since_ms;
}

/* What the events are about: a matter is said once, and has an end of its own. */
enum matter { MATTER_MASTER, MATTER_EPOCH, MATTER_SETTINGS };
static const char *const matters[] = { "master", "epoch", "settings" };

static enum matter matter_of(enum agreement_field f)
{
	return f == AGREE_MASTER ? MATTER_MASTER : f == AGREE_EPOCH ? MATTER_EPOCH : MATTER_SETTINGS;
}

/* Who was heard again since it began to stand alone in something of that matter; NULL: nobody. */
static const struct sentinel_view *dissenter(const struct model *m, const struct group *g,
					     enum matter matter, enum agreement_field *which)
{
	bool switching = agreement_is_switching(m, g, m->now_ms);
	for (enum agreement_field f = 0; f < AGREE_COUNT; f++)
		for (size_t i = 0; matter_of(f) == matter && i < g->view_count; i++) {
			const struct sentinel_view *v = &g->views[i];
			if (!agreement_dissents(m, v, f) || v->at_ms <= v->dissent_ms[f] ||
			    agreement_is_transient(v, f, switching, m->now_ms))
				continue;
			/* With another master comes another epoch: that is one matter. */
			if (f == AGREE_EPOCH && agreement_dissents(m, v, AGREE_MASTER))
				continue;
			*which = f;
			return v;
		}
	return NULL;
}

static bool somebody_dissents(const struct model *m, const struct group *g, enum matter matter)
{
	for (size_t i = 0; i < g->view_count; i++)
		for (enum agreement_field f = 0; f < AGREE_COUNT; f++)
			if (agreement_dissents(m, &g->views[i], f) && matter_of(f) == matter)
				return true;
	return false;
}

static void say_event(struct model *m, struct group *g, enum matter matter, enum event_what what,
		      const struct node *n, const char *detail)
{
	char addr[ENDPOINT_TEXT_BYTES] = "";
	model_event(m, &(struct event_args){ .kind = EVENT_DISAGREEMENT, .use_severity = true,
					     .severity = matter == MATTER_SETTINGS ? SEVERITY_WARNING :
										     SEVERITY_CRITICAL,
					     .what = what, .deployment_id = g->deployment_id,
					     .node_id = n != NULL ? n->id : 0, .group_id = g->id,
					     .subject = g->name, .detail = detail, .about = matters[matter],
					     .addr = n != NULL ? endpoint_format(&n->addr, addr) : "" });
	m->changed |= TOPIC_HEALTH;
}

static void say_over(struct model *m, struct group *g, enum matter matter, const char *detail)
{
	model_event(m, &(struct event_args){ .kind = EVENT_DISAGREEMENT_OVER,
					     .deployment_id = g->deployment_id, .group_id = g->id,
					     .subject = g->name, .detail = detail, .about = matters[matter] });
	m->changed |= TOPIC_HEALTH;
}

static bool say_dissent(struct model *m, struct group *g, enum matter matter)
{
	enum agreement_field which = AGREE_MASTER;
	char text[ENDPOINT_TEXT_BYTES], detail[WITH_ADDRESSES(2, 64)];
	const struct sentinel_view *v = dissenter(m, g, matter, &which);
	if (v == NULL)
		return false;
	agreement_cell_text(m, g, v, which, text, sizeof(text));
	struct stray_master stray;
	bool is_second = which == AGREE_MASTER && stray_master_of(m, g, &stray) &&
			 node_is_at(m, model_node(m, stray.node_id), &v->facts.addr);
	text_format(detail, sizeof(detail), EVENT_DETAIL_LONE_SENTINEL "has %s %s%s", fields[which].title, text,
		    is_second ? ", a second master" : "");
	say_event(m, g, matter, WHAT_LONE_SENTINEL, model_node(m, v->sentinel_id), detail);
	return true;
}

/* A Sentinel that stands alone names it: the two masters are those of its event. */
static bool is_named_alone(const struct model *m, const struct group *g, const struct node *n)
{
	for (size_t i = 0; i < g->view_count; i++)
		if (agreement_dissents(m, &g->views[i], AGREE_MASTER) &&
		    node_is_at(m, n, &g->views[i].facts.addr))
			return true;
	return false;
}

static void say_stray(struct model *m, struct group *g, const struct stray_master *stray)
{
	const struct node *n = model_node(m, stray->node_id);
	char named[ENDPOINT_TEXT_BYTES], detail[WITH_ADDRESSES(2, 64)];
	if (agreement_is_switching(m, g, m->now_ms) || is_named_alone(m, g, n) ||
	    n->id == model_node_resolve(m, g->stray_id))
		return;
	text_format(detail, sizeof(detail), "a second master beside %s",
		    endpoint_format(&model_node(m, stray->master_id)->addr, named));
	say_event(m, g, MATTER_MASTER, WHAT_ELSE, n, detail);
	g->stray_id = n->id;
}

/* Two that Sentinels name, and one that says so of itself: each is said, and the end when neither is. */
static void say_masters(struct model *m, struct group *g)
{
	struct stray_master stray;
	bool was_said = g->split_ms != 0 || g->stray_id != 0;
	bool named = somebody_dissents(m, g, MATTER_MASTER), beside = stray_master_of(m, g, &stray);
	if (named && g->split_ms == 0 && say_dissent(m, g, MATTER_MASTER))
		g->split_ms = m->now_ms;
	if (beside)
		say_stray(m, g, &stray);
	else if (g->stray_id != 0 && stray_is_over(m, g, g->stray_id))
		g->stray_id = 0;
	if (!named && (!beside || g->stray_id != 0))
		g->split_ms = 0;
	if (was_said && g->split_ms == 0 && g->stray_id == 0)
		say_over(m, g, MATTER_MASTER, "one master again");
}

static void say_matter(struct model *m, struct group *g, enum matter matter, int64_t *said_ms,
		       const char *over)
{
	bool dissent = somebody_dissents(m, g, matter);
	if (dissent && *said_ms == 0 && say_dissent(m, g, matter))
		*said_ms = m->now_ms;
	if (dissent || *said_ms == 0)
		return;
	*said_ms = 0;
	say_over(m, g, matter, over);
}

/* A setting that nobody repairs must not hide a second master. */
void group_say_agreement(struct model *m, struct group *g)
{
	say_masters(m, g);
	say_matter(m, g, MATTER_EPOCH, &g->epoch_ms, "one epoch again");
	say_matter(m, g, MATTER_SETTINGS, &g->disagreement_ms, "same settings again");
}
