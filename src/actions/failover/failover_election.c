/* When a cluster's replica can be elected again. Two rules of cluster_legacy.c are in the way of a shard that is moved
 * there, back and there again:
 *
 *   clusterHandleSlaveFailover       a replica asks for votes again four node timeouts after its last election, and
 *                                    CLUSTER FAILOVER does not start that anew. Redis, and Valkey before 8.0
 *   clusterSendFailoverAuthIfNeeded  nobody votes twice about one master within two. Those, and Valkey 8.0
 *
 * Until then the command does harm: writes wait for 5 s, and in Redis the votes of the last election may count once
 * more: the replica takes its master's place with an outdated epoch, and the others put it back.
 *
 * And for seconds after a move those who vote may take the old master for one still ("it is a master node").
 *
 * No field tells when the last election was. Whoever won one and is a replica again has a link to its master that is
 * younger, and so has whoever lost one: its master was away. */
#include <stdio.h>
#include <string.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "actions/failover/failover.h"
#include "model/server_config.h"

#define TIMEOUTS_OF_REPLICA 4
#define TIMEOUTS_OF_VOTERS  2
#define LEAST_OF_REPLICA_MS 4000
#define LONGEST_ANSWER_S    INT32_MAX
#define LINKED_FROM_START_S 2

static const char *const link_age[] = {"CLIENT", "LIST", "TYPE", "master"};
static const char *const node_timeout[] = {"CONFIG", "GET", "cluster-node-timeout"};

static bool is_valkey_from(const struct node *n, int64_t major, int64_t minor)
{
	return n->info.valkey && node_version_from(n, major, minor);
}

/* Most of those who vote do so at any time. */
static bool voters_forget(const struct model *m, const struct node *candidate)
{
	const struct deployment *d = model_deployment(m, candidate->deployment_id);
	size_t voters = 0, forget = 0;

	for (size_t i = 0; d && i < d->group_count; i++) {
		const struct node *n = model_node(m, d->groups[i]->master_id);

		if (!n || n->info_at_ms == 0)
			continue;
		voters++;
		forget += is_valkey_from(n, 8, 1);
	}
	return forget > voters / 2;
}

/* So long after the last election; 0: at any time. */
static int64_t apart_ms(const struct model *m, const struct node *candidate, int64_t timeout_ms)
{
	int64_t replica_ms = TIMEOUTS_OF_REPLICA * timeout_ms;

	if (!is_valkey_from(candidate, 8, 0))
		return replica_ms > LEAST_OF_REPLICA_MS ? replica_ms : LEAST_OF_REPLICA_MS;
	return voters_forget(m, candidate) ? 0 : TIMEOUTS_OF_VOTERS * timeout_ms;
}

static bool may_have_to_wait(const struct action *a, const struct model *m, const struct node *n)
{
	return n && failover_cluster_form(a) != CLUSTER_TAKEOVER && apart_ms(m, n, 1) > 0;
}

static int words(char argv[ACTION_ASK_ARGV][NAME_BYTES], const char *const *all, int argc)
{
	for (int i = 0; i < argc; i++)
		snprintf(argv[i], NAME_BYTES, "%s", all[i]);
	return argc;
}

size_t failover_election_questions(const struct action *a, const struct model *m)
{
	if (!may_have_to_wait(a, m, model_node(m, a->candidate_id)))
		return 0;
	return a->linked_ms != 0 ? 2 : 1;
}

int failover_election_ask(size_t question, char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	return question == 0 ? words(argv, link_age, 4) : words(argv, node_timeout, 3);
}

/* The number behind a word; false: there is none. */
static bool number_behind(const char *text, const char *word, int64_t *out)
{
	const char *at = strstr(text, word);

	if (!at)
		return false;
	at += strlen(word);
	return number_parse(at, strcspn(at, " "), 0, LONGEST_ANSWER_S, out);
}

bool failover_election_heard(struct action *a, enum answer answer, const char *text, int64_t now_ms)
{
	bool is_link = strncmp(a->may.command, "CLIENT LIST", strlen("CLIENT LIST")) == 0;
	int64_t value;

	if (!is_link && strncmp(a->may.command, "CONFIG GET", strlen("CONFIG GET")) != 0)
		return false;
	if (answer != ANSWER_OK)
		return true;
	if (is_link && number_behind(text, " age=", &value))
		a->linked_ms = now_ms - value * 1000;
	else if (!is_link && number_behind(text, "cluster-node-timeout ", &value))
		a->node_timeout_ms = value;
	return true;
}

/* By our own eyes; 0: not seen. */
static int64_t promoted_ms(const struct model *m, const struct node *n)
{
	for (size_t i = model_failover_count(m); i-- > 0;) {
		const struct failover_record *f = model_failover_at(m, i);

		if (f->new_master_id != 0 && model_node_resolve(m, f->new_master_id) == n->id)
			return f->step_ms[STEP_ROLE_MASTER];
	}
	return 0;
}

static bool linked_from_start(const struct node *n, int64_t linked_ms)
{
	return n->info.uptime_s != FACT_UNKNOWN &&
	       linked_ms <= n->info_at_ms - (n->info.uptime_s - LINKED_FROM_START_S) * 1000;
}

/* The latest moment at which it can have asked for votes; 0: it has not since it started, or that is not known. */
static int64_t elected_ms(const struct action *a, const struct model *m, const struct node *n)
{
	int64_t seen_ms = promoted_ms(m, n);

	if (a->linked_ms == 0 || linked_from_start(n, a->linked_ms))
		return 0;
	return seen_ms != 0 && seen_ms < a->linked_ms ? seen_ms : a->linked_ms;
}

void failover_hold_back(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->candidate_id);
	int64_t timeout_ms = a->node_timeout_ms, last_ms;
	char addr[ENDPOINT_TEXT_BYTES], wait[UNITS_BYTES];

	a->held_until_ms = 0;
	if (!may_have_to_wait(a, m, n))
		return;
	if (timeout_ms == 0)
		timeout_ms = server_config_of(n, CONFIG_NODE_TIMEOUT, NULL);
	last_ms = elected_ms(a, m, n);
	if (last_ms == 0)
		return;
	a->held_until_ms = last_ms + apart_ms(m, n, timeout_ms);
	if (a->held_until_ms > now_ms)
		sheet_line_add(&a->sheet, HEALTH_WARNING, "waits",
			       "%s, then the command is sent: %s may have been elected a moment "
			       "ago, and servers refuse to elect it again so soon",
			       units_duration(a->held_until_ms - now_ms, wait),
			       endpoint_format(&n->addr, addr));
}
