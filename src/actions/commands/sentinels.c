#include "actions/commands/sentinels.h"

#include <stdio.h>
#include <string.h>

#include "base/hash.h"
#include "base/text.h"

#define DOWN (SFLAG_S_DOWN | SFLAG_O_DOWN)

bool sentinels_watch(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct group *g = model_group(m, on->group_id);
	(void)now_ms;
	return g != NULL && g->view_count > 0;
}

char *node_names(const struct model *m, const uint32_t *ids, size_t count, char *out, size_t size)
{
	size_t len = 0;
	snprintf(out, size, "none");
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, ids[i]);
		char addr[ENDPOINT_TEXT_BYTES] = "(unknown)";
		if (n != NULL)
			endpoint_format(&n->addr, addr);
		/* Room for the count of those that are left out. */
		if (len + strlen(addr) + 16 > size && i > 0) {
			snprintf(out + len, size - len, " and %zu more", count - i);
			break;
		}
		int wrote = snprintf(out + len, size - len, "%s%s", i > 0 ? ", " : "", addr);
		len += wrote > 0 ? (size_t)wrote : 0;
	}
	return out;
}

/* --- the roll ---------------------------------------------------------------------------------- */

static void add_id(struct roll *r, uint32_t *ids, size_t *count, uint32_t id)
{
	size_t at = *count;
	for (size_t i = 0; i < *count; i++)
		if (ids[i] == id)
			return;
	if (*count == ROLL_MAX) {
		r->overflow = true;
		return;
	}
	for (; at > 0 && ids[at - 1] > id; at--)
		ids[at] = ids[at - 1];
	ids[at] = id;
	(*count)++;
}

static const struct member_view *find_member(const struct model *m, const struct member_view *list,
					     size_t count, uint32_t id)
{
	for (size_t i = 0; i < count; i++)
		if (model_node_resolve(m, list[i].node_id) == id)
			return &list[i];
	return NULL;
}

static const struct member_view *member_of(const struct model *m, const struct sentinel_view *v,
					   uint32_t id, bool sentinel)
{
	return sentinel ? find_member(m, v->peers, v->peer_count, id)
			: find_member(m, v->replicas, v->replica_count, id);
}

/* For us, or for one of the Sentinels: from here an address may be out of reach that they reach. */
static bool is_alive(const struct model *m, const struct group *g, uint32_t id, bool sentinel)
{
	const struct node *n = model_node(m, id);
	if (n != NULL && node_is_connected(n))
		return true;
	for (size_t i = 0; i < g->view_count; i++) {
		const struct member_view *member = member_of(m, &g->views[i], id, sentinel);
		if (member != NULL && group_view_answers(m, &g->views[i]) && !(member->facts.flags & DOWN))
			return true;
	}
	return false;
}

static void call_list(struct roll *r, const struct model *m, const struct group *g,
		      const struct member_view *list, size_t count, bool sentinel)
{
	for (size_t i = 0; i < count; i++) {
		uint32_t id = model_node_resolve(m, list[i].node_id);
		if (id == 0 || id == model_node_resolve(m, g->master_id))
			continue;
		if (!is_alive(m, g, id, sentinel))
			add_id(r, r->lost, &r->lost_count, id);
		else if (sentinel)
			add_id(r, r->sentinels, &r->sentinel_count, id);
		else
			add_id(r, r->replicas, &r->replica_count, id);
	}
}

void roll_call(struct roll *r, const struct model *m, const struct group *g)
{
	const struct sentinel_view *best = group_best_view(g);
	*r = (struct roll){ .replica_count = 0 };
	if (best != NULL)
		r->master = best->facts.addr;
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		add_id(r, r->sentinels, &r->sentinel_count, model_node_resolve(m, v->sentinel_id));
		call_list(r, m, g, v->replicas, v->replica_count, false);
		call_list(r, m, g, v->peers, v->peer_count, true);
	}
}

static uint64_t mix(uint64_t hash, const uint32_t *ids, size_t count)
{
	hash = hash_add(hash, count);
	for (size_t i = 0; i < count; i++)
		hash = hash_add(hash, ids[i]);
	return hash;
}

uint64_t roll_fingerprint(const struct roll *r)
{
	uint64_t hash = mix(HASH_INIT, r->replicas, r->replica_count);
	return mix(mix(hash, r->sentinels, r->sentinel_count), r->lost, r->lost_count);
}

/* Of those in the list it knows so many, whatever it knows beside them. */
static size_t known_of(const struct model *m, const struct sentinel_view *v, const uint32_t *ids,
		       size_t count, bool sentinel)
{
	size_t known = 0;
	for (size_t i = 0; i < count; i++) {
		const struct member_view *member = member_of(m, v, ids[i], sentinel);
		bool itself = sentinel && model_node_resolve(m, v->sentinel_id) == ids[i];
		bool well = member != NULL && !(member->facts.flags & (DOWN | SFLAG_DISCONNECTED));
		/* Of a replica it has nothing to go by before it has had its INFO: 0 is never. */
		if (well && !sentinel)
			well = member->facts.info_refresh_ms != 0 && member->facts.run_id[0] != '\0';
		known += itself || well;
	}
	return known;
}

bool roll_is_known_to(const struct roll *r, const struct model *m, const struct sentinel_view *v,
		      int64_t since_ms, char why[SENTENCE_BYTES])
{
	const struct node *n = model_node(m, v->sentinel_id);
	size_t replicas = known_of(m, v, r->replicas, r->replica_count, false);
	size_t sentinels = known_of(m, v, r->sentinels, r->sentinel_count, true);
	if (n == NULL || !node_is_connected(n))
		snprintf(why, SENTENCE_BYTES, "it does not answer");
	else if (v->at_ms <= since_ms || v->replicas_at_ms <= since_ms || v->peers_at_ms <= since_ms)
		snprintf(why, SENTENCE_BYTES, "it has not been polled since");
	else if (!model_same_node(m, n->deployment_id, &v->facts.addr, &r->master))
		snprintf(why, SENTENCE_BYTES, "it has another master");
	else if (v->facts.flags & (DOWN | SFLAG_DISCONNECTED))
		snprintf(why, SENTENCE_BYTES, "it has no connection to the master");
	else if (replicas < r->replica_count || sentinels < r->sentinel_count)
		snprintf(why, SENTENCE_BYTES, "it knows %zu of %zu replica%s and %zu of %zu Sentinels", replicas,
			 r->replica_count, r->replica_count == 1 ? "" : "s", sentinels, r->sentinel_count);
	else
		return true;
	return false;
}

/* --- commands to all --------------------------------------------------------------------------- */

const struct group *sentinels_prepare(struct action *a, const struct model *m)
{
	const struct group *g = action_group(a, m);
	if (g == NULL)
		return NULL;
	text_format(a->subject, sizeof(a->subject), "%s", g->name);
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", g->name);
	a->master_id = model_node_resolve(m, g->master_id);
	if (g->view_count == 0) {
		a->sheet.confirm[0] = '\0';
		action_block(a, "no Sentinel watches this master");
		return NULL;
	}
	if (group_name_was_cleaned(g)) {
		action_block(a, "its name contains bytes that cannot be sent");
		return NULL;
	}
	FOR_EACH_ANSWERING_VIEW(v, m, g) {
		/* To some of them only would make them differ. */
		if (a->target_count == ACTION_TARGETS_MAX) {
			action_block(a, "more than %d Sentinels answer: too many for one action",
				     ACTION_TARGETS_MAX);
			return NULL;
		}
		a->target_ids[a->target_count++] = model_node_resolve(m, v->sentinel_id);
	}
	if (a->target_count > 0)
		return g;
	action_block(a, "no Sentinel is up");
	return NULL;
}

void sentinels_brief_missed(struct action *a, const struct model *m, const struct group *g,
			    const char *what)
{
	for (size_t i = 0; i < g->view_count; i++) {
		const struct node *n = model_node(m, g->views[i].sentinel_id);
		char addr[ENDPOINT_TEXT_BYTES];
		if (n != NULL && !node_is_connected(n))
			sheet_line_add(&a->sheet, HEALTH_WARNING, "missed", "%s does not answer: %s",
				       endpoint_format(&n->addr, addr), what);
	}
	for (size_t i = 0; i < g->peer_count; i++) {
		const struct node *n = model_node(m, g->peers[i].node_id);
		char addr[ENDPOINT_TEXT_BYTES];
		bool has_view = false;
		for (size_t k = 0; k < g->view_count; k++)
			has_view |= g->views[k].sentinel_id == g->peers[i].node_id;
		if (n != NULL && !has_view && !node_is_connected(n))
			sheet_line_add(&a->sheet, HEALTH_WARNING, "missed", "%s never answered: %s",
				       endpoint_format(&n->addr, addr), what);
	}
}

static size_t refusals(const struct action *a)
{
	return a->answered - a->agreed - a->missing;
}

bool sentinels_replied(struct action *a, const struct model *m, size_t index, const struct action_reply *reply)
{
	const struct node *n = index < a->target_count ? model_node(m, a->target_ids[index]) : NULL;
	char addr[ENDPOINT_TEXT_BYTES] = "(unknown)";
	if (n != NULL)
		endpoint_format(&n->addr, addr);
	if (action_reply_is_missing(reply))
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "no reply", "%s  %s", addr, reply->text);
	else
		sheet_line_add(&a->sheet, reply->answer == ANSWER_OK ? HEALTH_OK : HEALTH_CRITICAL, "reply",
			       "%s  %s", addr, reply->text);
	/* The outcome has the first refusal, or else the first missing reply. */
	if (reply->answer == ANSWER_REFUSED && refusals(a) == 1)
		text_format(a->outcome, sizeof(a->outcome), "%s: %s", addr, reply->text);
	else if (action_reply_is_missing(reply) && refusals(a) == 0 && a->missing == 1)
		text_format(a->outcome, sizeof(a->outcome), "no reply from %s", addr);
	if (a->answered < a->target_count)
		return false;
	if (refusals(a) == a->target_count) {
		char words[sizeof(a->outcome)];
		memcpy(words, a->outcome, sizeof(words));
		action_end(a, ACTION_REFUSED, "refused by all: %s", words);
		return false;
	}
	return true;
}

void sentinels_end_incomplete(struct action *a, const char *done)
{
	char cause[sizeof(a->outcome)], unknown[40] = "";
	memcpy(cause, a->outcome, sizeof(cause));
	if (a->missing > 0)
		snprintf(unknown, sizeof(unknown), ", and unknown for %zu", a->missing);
	action_end(a, refusals(a) > 0 ? ACTION_FAILED : ACTION_UNKNOWN, "%s %zu of %zu Sentinels%s; %s", done,
		   a->agreed, a->target_count, unknown, cause);
}

/* The argument is a pattern: util.c:stringmatchlen takes what follows a backslash as it is. */
bool sentinel_name_pattern(const char *name, char out[MASTER_NAME_BYTES])
{
	size_t len = 0;
	for (; *name != '\0'; name++) {
		bool special = strchr("*?[]\\", *name) != NULL;
		if (len + special + 1 >= MASTER_NAME_BYTES)
			return false;
		if (special)
			out[len++] = '\\';
		out[len++] = *name;
	}
	out[len] = '\0';
	return true;
}
