#include "analysis/load/slow_clients.h"

#include <string.h>

#include "model/load/commandstats.h"
#include "model/load/load_history.h"
#include "analysis/load/slow.h"

#define NEW_S               1
#define NEW_CONNECTIONS_MIN 2 /* a single new connection is no evidence */
#define COPY_PERCENT        10
#define SEARCH_MS           20000
#define HOT_REFRESH_MS      60000
#define UNREAD_MIN_BYTES    100000 /* a smaller output buffer is normal for replies in transit */

/*
 * True if `count`, averaged over the age of a's oldest connection, is at least half of per_second.
 */
static bool has_half_of_rate(int64_t count, const struct application *a, int64_t per_second)
{
	return count > 0 && per_second > 0 && count / (a->oldest_s + 1) >= per_second / 2;
}

static bool has_only_new_connections(const struct node *n, const struct application *a)
{
	(void)n;
	return a->count >= NEW_CONNECTIONS_MIN && a->oldest_s <= NEW_S;
}

static bool reads_most(const struct node *n, const struct application *a)
{
	if (a->sent_bytes != FACT_UNKNOWN &&
	    has_half_of_rate(a->sent_bytes, a,
			     slow_per_second(&n->load->reported, LOAD_SENT_BYTES)))
		return true;
	return a->unread_bytes >= UNREAD_MIN_BYTES && a->unused < a->count;
}

/* Copying big replies counts as command time, so the top command points to their recipient. */
static bool sent_top_command(const struct node *n, const struct application *a)
{
	const struct load_span *s = &n->load->reported;

	return slow_percent(s->command_ms, s->measured_ms) >= COPY_PERCENT && a->idle_s <= NEW_S &&
	       strcmp(a->command, s->command) == 0;
}

bool slow_client_sends_most(const struct node *n, const struct application *a)
{
	return has_half_of_rate(a->commands, a, slow_per_second(&n->load->reported, LOAD_COMMANDS));
}

bool problem_is_hot_shard(enum problem_kind kind)
{
	return kind == PROBLEM_HOT_SHARD || kind == PROBLEM_SLOW_SHARD;
}

typedef bool client_predicate(const struct node *n, const struct application *a);

static client_predicate *predicate_for(enum problem_kind kind)
{
	if (kind == PROBLEM_SLOW_CONNECTIONS)
		return has_only_new_connections;
	if (kind == PROBLEM_SLOW_REPLIES)
		return reads_most;
	return kind == PROBLEM_SLOW_LIMIT || problem_is_hot_shard(kind) ? slow_client_sends_most
									: NULL;
}

static const struct application *find_only_match(const struct node *n, client_predicate *matches)
{
	const struct clients *list = n->clients;
	const struct application *found = NULL;

	for (size_t i = 0; i < list->application_count; i++) {
		const struct application *a = &list->applications[i];

		if (a->kind != CLIENT_APPLICATION || !matches(n, a))
			continue;
		/* A connection that has not sent its name yet may be of the same application. */
		if (found && ((found->name[0] && a->name[0]) || strcmp(found->host, a->host) != 0))
			return NULL;
		if (!found || a->name[0])
			found = a;
	}
	return found;
}

/*
 * Writes the command that took at least half of the recent command time. Returns false if none did.
 */
static bool find_main_command(const struct node *n, char out[static COMMAND_NAME_BYTES])
{
	struct command_stat uses[COMMAND_STATS_MAX];
	int64_t ms, others_us = 0;
	size_t count = command_history_recent(n->load, n->info_at_ms, uses, &ms);

	for (size_t i = 1; i < count; i++)
		others_us += uses[i].us;
	if (count == 0 || uses[0].us < others_us)
		return false;
	memcpy(out, uses[0].name, COMMAND_NAME_BYTES);
	return true;
}

static bool has_just_sent(const struct clients *list, const struct application *a,
			  const char *command)
{
	size_t count;
	const struct connection *listed = clients_connections(list, a, &count);

	for (size_t i = 0; a->kind == CLIENT_APPLICATION && i < count; i++)
		if (listed[i].idle_s <= NEW_S && strcmp(listed[i].command, command) == 0)
			return true;
	return false;
}

static const struct application *only_sender_of_main_command(const struct node *n)
{
	const struct clients *list = n->clients;
	const struct application *found = NULL;
	char command[COMMAND_NAME_BYTES];

	if (!find_main_command(n, command))
		return NULL;
	for (size_t i = 0; i < list->application_count; i++) {
		if (!has_just_sent(list, &list->applications[i], command))
			continue;
		if (found)
			return NULL;
		found = &list->applications[i];
	}
	return found;
}

/* Returns when the problem began; 0 if the node does not have it. */
static int64_t began_ms(const struct node *n, enum problem_kind kind)
{
	if (problem_is_hot_shard(kind))
		return n->load_past ? n->load_past->hot_ms : 0;
	return n->load->slow_ms;
}

const struct application *slow_likely_client(const struct node *n, enum problem_kind kind)
{
	const struct clients *list = node_clients(n);
	const struct application *a;

	if (!predicate_for(kind) || !list || !n->load || began_ms(n, kind) == 0 ||
	    list->listed_ms < began_ms(n, kind))
		return NULL;
	a = find_only_match(n, predicate_for(kind));
	if (a || kind == PROBLEM_SLOW_CONNECTIONS)
		return a;
	return kind == PROBLEM_SLOW_REPLIES ? find_only_match(n, sent_top_command)
					    : only_sender_of_main_command(n);
}

/* A shard may be hot for days, so its clients are listed less often than a slow master's. */
static enum client_list_need need_for_hot_shard(const struct node *n)
{
	const struct clients *list = node_clients(n);
	int64_t hot_ms = began_ms(n, PROBLEM_HOT_SHARD);

	if (hot_ms == 0)
		return NEEDS_NO_LIST;
	if (!list || list->listed_ms < hot_ms ||
	    (n->info_at_ms - hot_ms < SEARCH_MS && !slow_likely_client(n, PROBLEM_HOT_SHARD)))
		return NEEDS_LIST_NOW;
	return n->info_at_ms - list->listed_ms >= HOT_REFRESH_MS ? NEEDS_LIST_AGAIN : NEEDS_NO_LIST;
}

/*
 * Requests CLIENT LIST one span before slowness is reported, so the first message can name the
 * client.
 */
enum client_list_need client_list_need_for_load(const struct node *n)
{
	const struct load *l = n->load;
	const struct clients *list = node_clients(n);
	enum problem_kind kind;

	if (!l)
		return NEEDS_NO_LIST;
	kind = l->slow_ms == 0 && l->span_count < 2 ? PROBLEM_NONE : slow_cause(&l->reported);
	if (!predicate_for(kind))
		return need_for_hot_shard(n);
	if (!list || list->listed_ms < (l->slow_ms != 0 ? l->slow_ms : l->spans[0].from_ms))
		return NEEDS_LIST_NOW;
	/*
	 * Retry: CLIENT LIST is a snapshot, and may have missed the client's connections or
	 * replies.
	 */
	if (l->slow_ms != 0 && n->info_at_ms - l->slow_ms < SEARCH_MS &&
	    !slow_likely_client(n, kind))
		return NEEDS_LIST_NOW;
	return NEEDS_LIST_AGAIN;
}
