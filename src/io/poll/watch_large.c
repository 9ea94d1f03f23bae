/* Reduces the bandwidth and the parsing that a large deployment costs while nothing changes. */
#include <string.h>

#include "analysis/cluster/open_slots.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/number.h"
#include "io/poll/watch_private.h"
#include "io/redis/reply.h"
#include "model/brief_info.h"
#include "model/cluster/bus_reports.h"
#include "model/cluster/nodes_digest.h"
#include "model/version.h"

/* --- INFO ------------------------------------------------------------------------------------- */

/* A healthy node that is not on the screen is still polled in every round, but mostly with a brief
 * INFO (model/brief_info.h). A brief reply that shows a change is discarded, and a full INFO is
 * requested immediately. */

#define ROTATION_MS 20000 /* interval between full polls */
#define CHANGED_MS  10000 /* polls are full for this long after a change or an action */
#define SHOWN_MS    1000  /* a visible node is drawn at least once in each interval or second */

void watch_want_full_info(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_entry(w, node_id);
	int64_t until_ms = clock_mono_ms() + w->config.interval_ms + SHOWN_MS;

	if (e && e->full_until_ms < until_ms)
		e->full_until_ms = until_ms;
}

static bool is_full_round(const struct entry *e)
{
	int64_t rounds = ROTATION_MS / e->watch->config.interval_ms;

	return rounds < 2 || (e->watch->round + e->id) % rounds == 0;
}

static bool is_recent(const struct watch *w, int64_t at_ms)
{
	return at_ms != 0 && w->sliced_ms - at_ms < CHANGED_MS;
}

static const char *sections_of(const struct entry *e, const struct node *n)
{
	const struct watch *w = e->watch;
	bool is_large = w->config.brief_from != 0 && w->entry_count >= w->config.brief_from;
	const struct group_entry *group;

	if (!is_large || !n || !e->accepts_sections || !node_answers(n) || n->leads_to != 0)
		return NULL;
	if (w->sliced_ms < e->full_until_ms || is_recent(w, w->acted_ms) || is_full_round(e))
		return NULL;
	group = watch_find_group(w, n->group_id);
	return group && !watch_hurries(group, w->sliced_ms) ? brief_info_sections(&n->info) : NULL;
}

uint64_t watch_poll_briefly(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const char *sections = sections_of(e, n);

	if (!sections || link_has_pending(e->link, ASK_INFO) ||
	    !link_ask(e->link, ASK_INFO, sections, 0))
		return 0;
	/* Replicas skip CLUSTER INFO until a master reports a change in the cluster. */
	if (n->info.role == ROLE_REPLICA && e->have_cluster_info && e->cluster_info.state_ok &&
	    !is_recent(e->watch, e->watch->cluster_changed_ms))
		return QUESTION_BIT(ASK_INFO) | QUESTION_BIT(ASK_CLUSTER_INFO);
	return QUESTION_BIT(ASK_INFO);
}

/* INFO accepts several sections since Redis 7.0. */
void watch_note_version(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	struct version version = n ? version_of(n) : (struct version){0};

	e->accepts_sections = version_at_least(&version, 7, 0);
}

bool watch_accept_info(struct entry *e, struct observation *obs)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	bool is_brief = obs->arg && obs->arg[0] != '\0';

	obs->arg = NULL;
	obs->follows_brief = e->was_brief && !is_brief;
	e->was_brief = is_brief;
	if (!is_brief || obs->answer == ANSWER_TIMEOUT || obs->answer == ANSWER_LOST)
		return true;
	if (n && obs->answer == ANSWER_OK && brief_info_is_unchanged(&n->info, obs->u.info)) {
		obs->question = ASK_INFO_BRIEF;
		return true;
	}
	e->full_until_ms = obs->recv_ms + CHANGED_MS;
	watch_ask_once(e, ASK_INFO);
	return false;
}

/* --- CLUSTER NODES ---------------------------------------------------------------------------- */

/* Detects unchanged CLUSTER NODES replies by their hash, because parsing all of them takes
 * quadratic time. In a stable cluster one reply is parsed in full, and only the "myself" line of
 * the others. */

#define NODES_FRESH_MS  5000 /* an unchanged CLUSTER NODES is applied again after this */
#define STABLE_AFTER_MS 30000
#define PING_RECENT_MS  1000 /* less than any age that counts as late */
#define PRIME           0x9fb21c651e98df25u
#define MYSELF          "myself,"

/* Reads eight bytes per step, unlike hash_bytes: large clusters send megabytes of these replies. */
static uint64_t watch_hash(uint64_t h, const char *s, size_t len)
{
	for (; len >= 8; s += 8, len -= 8) {
		uint64_t word;

		memcpy(&word, s, 8);
		h = (h ^ word) * PRIME;
		h ^= h >> 32;
	}
	for (; len > 0; s++, len--) {
		h = (h ^ (unsigned char)*s) * PRIME;
		h ^= h >> 32;
	}
	return h;
}

/* Returns the position after that many fields, or NULL if the line has fewer. */
static const char *skip_fields(const char *s, const char *end, int fields)
{
	while (s && fields-- > 0) {
		s = memchr(s, ' ', (size_t)(end - s));
		if (s)
			s++;
	}
	return s;
}

static bool has_myself_flag(const char *flags, const char *end)
{
	return flags && end - flags > (ptrdiff_t)strlen(MYSELF) &&
	       memcmp(flags, MYSELF, strlen(MYSELF)) == 0;
}

/* Hashes a line without the "myself" flag and the ping and pong times (fields 5 and 6; see
 * cluster.c:clusterGenNodeDescription). A malformed line is hashed in full. */
static uint64_t hash_line(const char *line, const char *flags, const char *end)
{
	const char *stamps = skip_fields(flags, end, 2), *rest = skip_fields(stamps, end, 2);
	uint64_t h = HASH_INIT;

	if (!rest)
		return watch_hash(h, line, (size_t)(end - line));
	h = watch_hash(h, line, (size_t)(flags - line));
	flags += has_myself_flag(flags, end) ? strlen(MYSELF) : 0;
	h = watch_hash(h, flags, (size_t)(stamps - flags));
	return watch_hash(h, rest, (size_t)(end - rest));
}

/* Sums the hashes of the lines, because each node lists the members in a different order. */
struct nodes_digest watch_digest_nodes(const char *text, size_t len)
{
	const char *end = text + len;
	struct nodes_digest digest = {.all = 0};

	while (text < end) {
		const char *next = text_next_line(text, end), *flags = skip_fields(text, next, 2);
		uint64_t h = hash_line(text, flags, next);

		digest.all += h * PRIME;
		if (has_myself_flag(flags, next))
			digest.own = h;
		text = next;
	}
	digest.all += digest.all == 0;
	return digest;
}

const struct reply *watch_own_line(const struct reply *reply, struct reply *out)
{
	const char *text = reply->str, *end = text + reply->len, *next;

	*out = *reply;
	for (; text < end; text = next) {
		next = text_next_line(text, end);
		if (!has_myself_flag(skip_fields(text, next, 2), next))
			continue;
		out->str = text;
		out->len = (size_t)(next - text);
		break;
	}
	return out;
}

bool watch_pings_are_recent(const char *text, size_t len, int64_t server_ms)
{
	for (const char *end = text + len, *next; text < end; text = next) {
		const char *ping, *pong;
		int64_t sent_ms;

		next = text_next_line(text, end);
		ping = skip_fields(text, next, 4);
		pong = skip_fields(ping, next, 1);
		if (!pong ||
		    !number_parse(ping, (size_t)(pong - ping - 1), 0, INT64_MAX, &sent_ms) ||
		    (sent_ms != 0 && sent_ms < server_ms - PING_RECENT_MS))
			return false;
	}
	return true;
}

/* Diagnoses, actions and restart checks need each node's own report. */
static bool is_large_and_stable(const struct watch *w, int64_t now_ms)
{
	if (w->entry_count <= NODES_FROM_ALL_MAX || !w->config.subscribe ||
	    ev_is_active(&w->hurry_timer) || now_ms < w->settings_until_ms ||
	    now_ms - w->cluster_changed_ms < STABLE_AFTER_MS ||
	    now_ms - w->acted_ms < STABLE_AFTER_MS)
		return false;
	for (size_t i = 0; i < w->entry_count; i++)
		if (w->entries[i]->state != LINK_UP)
			return false;
	return true;
}

static bool repeats_last_parsed(const struct entry *e, const struct node *n,
				const struct reply *reply, int64_t now_ms)
{
	const struct model *m = e->watch->config.model;
	bool has_clock = n->info.server_time_us > 0;

	if (nodes_digest_reusable(m, n, now_ms) != e->nodes.all &&
	    !(has_clock && nodes_digest_stable(m, n, now_ms) == e->nodes.all &&
	      is_large_and_stable(e->watch, now_ms)))
		return false;
	/* A node lists a peer as connected while it tries to connect, so only its ping shows a loss. */
	return !has_clock ||
	       watch_pings_are_recent(reply->str, reply->len,
				      n->info.server_time_us / 1000 + now_ms - n->info_at_ms);
}

/* An open slot needs it, and so do the ping times. */
static bool needs_unchanged_reply(const struct model *m, const struct node *n)
{
	return n && (open_slots_need_poll(n) ||
		     bus_reports_are_wanted(m, model_deployment(m, n->deployment_id)));
}

bool watch_knows_nodes(struct entry *e, const struct reply *reply, struct observation *obs)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	struct nodes_digest digest;

	if (reply->type != REPLY_STRING)
		return false;
	digest = watch_digest_nodes(reply->str, reply->len);
	if (digest.all == e->nodes.all && digest.own == e->nodes.own && e->nodes_applied_ms != 0 &&
	    !needs_unchanged_reply(m, n) && obs->recv_ms - e->nodes_applied_ms < NODES_FRESH_MS)
		return true;
	e->nodes = digest;
	e->nodes_applied_ms = obs->recv_ms;
	obs->digest = digest.all;
	obs->again = digest.own != 0 && n && repeats_last_parsed(e, n, reply, obs->recv_ms);
	return false;
}

bool watch_ask_list(struct watch *w, uint32_t node_id)
{
	struct entry *e = watch_find_up(w, node_id);

	if (!e || !watch_ask_once(e, ASK_CLUSTER_NODES))
		return false;
	e->nodes_applied_ms = 0;
	return true;
}

/* --- SENTINEL MASTERS ------------------------------------------------------------------------- */

/* Polls SENTINEL MASTERS (900 bytes per master) only every few rounds when there are many masters
 * and nothing changes. A change shows in the Sentinel's INFO, which has each master's address,
 * state and member counts, or in an event, which a Sentinel publishes for a new setting or
 * epoch. */

#define MANY_MASTERS    64
#define STABLE_ROUNDS   5
#define STABLE_MAX_MS   10000 /* upper limit for the extended interval */
#define STABLE_LISTS_MS 2000
#define AFTER_CHANGE_MS 10000
#define AFTER_ACTION_MS 60000 /* an action is verified from the Sentinels' replies */

void watch_sentinel_has_news(struct entry *e)
{
	e->masters_news_ms = e->watch->masters_news_ms = clock_mono_ms();
}

void watch_note_masters(struct entry *e, const struct reply *info)
{
	const char *first = info->str ? memmem(info->str, info->len, "\nmaster0:", 9) : NULL;
	uint64_t hash = first ? watch_hash(1, first, info->len - (size_t)(first - info->str)) : 0;

	if (hash == e->masters)
		return;
	e->masters = hash;
	watch_sentinel_has_news(e);
	watch_ask_once(e, ASK_SENTINEL_MASTERS);
}

static bool has_many_stable_masters(const struct watch *w, int64_t changed_ms)
{
	int64_t now_ms = clock_mono_ms();

	return w->sentinel_groups > MANY_MASTERS && !ev_is_active(&w->hurry_timer) &&
	       now_ms - changed_ms > AFTER_CHANGE_MS &&
	       (w->acted_ms == 0 || now_ms - w->acted_ms > AFTER_ACTION_MS);
}

bool watch_masters_are_due(const struct entry *e)
{
	const struct watch *w = e->watch;
	int64_t rounds = STABLE_MAX_MS / w->config.interval_ms;

	if (rounds > STABLE_ROUNDS)
		rounds = STABLE_ROUNDS;
	if (rounds < 2 || e->masters == 0 || !e->events || !link_is_up(e->events) ||
	    !has_many_stable_masters(w, e->masters_news_ms))
		return true;
	return (w->round + e->id) % (unsigned)rounds == 0;
}

unsigned watch_lists_every(const struct watch *w)
{
	return 2 * w->config.interval_ms <= STABLE_LISTS_MS &&
		       has_many_stable_masters(w, w->masters_news_ms)
		   ? 2
		   : 1;
}
