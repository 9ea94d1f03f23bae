#include "config.h"

#include "truth.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

#define FIRST_PORT 6379

static const char *const results[] = {"ok", "delayed", "failed", "lost"};

bool truth_serves(const struct true_server *server)
{
	return server->role > IS_DOWN && server->phase == IS_SERVING;
}

int truth_count_role(const struct true_state *state, enum true_role role)
{
	int count = 0;
	for (int i = 0; i < state->server_count; i++)
		count += state->servers[i].role == role;
	return count;
}

int truth_count_writes(const struct true_state *state, enum true_writes writes)
{
	/* Success says nothing about the shards that ioredis is not writing to right now. */
	int count = writes != WRITE_OK && state->ioredis == writes;
	for (int i = 0; i < state->shard_count; i++)
		count += state->writes[i] == writes;
	return count;
}

int truth_find(const struct truth *truth, const char *name)
{
	const char *port = strchr(name, ':'), *pod = strstr(name, "node-");
	const char *host = pod ? pod : name;
	char address[64], ip[80];

	text_format(address, sizeof(address), "%.*s%s", (int)strcspn(host, pod ? ".:" : ":"), host,
		    port ? port : ":6379");
	text_format(ip, sizeof(ip), " %s ", address);
	for (int i = 0; i < TRUTH_SERVERS && truth->labels[i][0]; i++)
		if (strcmp(address, truth->labels[i]) == 0 || strstr(truth->ips[i], ip))
			return i;
	return NO_SERVER;
}

static int find_or_add(struct truth *truth, struct true_state *state, const char *label)
{
	int index = truth_find(truth, label);
	if (index != NO_SERVER || state->server_count == TRUTH_SERVERS || !strchr(label, ':'))
		return index;
	text_format(truth->labels[state->server_count], sizeof(truth->labels[0]), "%s", label);
	state->servers[state->server_count].group =
	    (int)((strtoul(strchr(label, ':') + 1, NULL, 10) - FIRST_PORT) % TRUTH_SHARDS);
	return state->server_count++;
}

/* Returns the word's position, starting at 1; 0 for any other word. */
static int position(const char *word, const char *const words[4])
{
	for (int i = 0; i < 4; i++)
		if (strcmp(word, words[i]) == 0)
			return i + 1;
	return 0;
}

static void note_new_history(struct true_state *state, int group)
{
	for (int i = 0; i < state->server_count; i++)
		state->servers[i].may_have_more |= state->servers[i].group == group;
}

static bool set_role(struct true_state *state, int index, const char *value)
{
	static const char *const roles[] = {"down", "master", "replica", "sentinel"};
	struct true_server *server = &state->servers[index];
	enum true_role role = (enum true_role)position(value, roles);

	if (server->role == IS_ABSENT && role == IS_DOWN)
		return true; /* its first start */
	if (server->role == IS_REPLICA && role == IS_MASTER && !server->is_retired) {
		state->promoted = index;
		state->promotions++;
		state->is_switching = false;
		state->promoted_ms = state->at_ms;
		state->old_master = server->master;
		server->took_ms = state->at_ms - state->servers[server->master].failed_ms;
		server->waited_ms = state->at_ms - state->servers[server->master].ended_ms;
		note_new_history(state, server->group);
	}
	if (server->role == IS_MASTER && role == IS_DOWN)
		note_new_history(state, server->group);
	if (role == IS_DOWN)
		server->is_stopping = server->has_synced = server->runs_failover = false;
	server->is_sentinel |= role == IS_SENTINEL;
	state->has_sentinels |= role == IS_SENTINEL;
	server->is_unknown = false;
	server->deaths += server->role > IS_DOWN && role == IS_DOWN;
	server->role = role;
	return role != IS_ABSENT;
}

/* "master-2" and "status-2" are about a Sentinel's third group. */
static bool set_of_group(struct truth *truth, struct true_state *state, struct true_server *server,
			 const char *name, const char *value)
{
	unsigned long group = strchr(name, '-') ? strtoul(strchr(name, '-') + 1, NULL, 10) : 0;

	if (group >= TRUTH_SHARDS)
		return false;
	if ((int)group >= state->group_count)
		state->group_count = (int)group + 1;
	if (*name == 'm')
		server->master = server->named[group] = find_or_add(truth, state, value);
	else if (strcmp(value, "ok") == 0)
		server->reports_down &= ~(1u << group);
	else
		server->reports_down |= 1u << group;
	return server->master != NO_SERVER;
}

static bool set_server(struct truth *truth, struct true_state *state, int index, const char *name,
		       const char *value)
{
	static const char *const phases[] = {"slow", "silent", "starting", "loading"};
	struct true_server *server = &state->servers[index];

	if (strcmp(name, "role") == 0)
		return set_role(state, index, value);
	if (strncmp(name, "master", 6) == 0 || strncmp(name, "status", 6) == 0 ||
	    strcmp(name, "cluster") == 0)
		return set_of_group(truth, state, server, name, value);
	server->addresses += strcmp(name, "ip") == 0;
	server->is_retired |= strcmp(name, "member") == 0;
	state->is_cluster |= strcmp(name, "slots") == 0;
	if (strcmp(name, "ip") == 0)
		text_append(truth->ips[index], sizeof(truth->ips[0]), " %s%s ", value,
			    strchr(truth->labels[index], ':'));
	else if (strcmp(name, "link") == 0)
		server->is_linked = strcmp(value, "up") == 0;
	else if (strcmp(name, "lag") == 0)
		server->lag_s = (int)strtol(value, NULL, 10);
	else if (strcmp(name, "slots") == 0)
		server->slots = (int)strtol(value, NULL, 10);
	else if (strcmp(name, "phase") == 0)
		server->phase = (enum true_phase)position(value, phases);
	else if (strcmp(name, "ready") == 0)
		server->is_unready = strcmp(value, "no") == 0;
	else if (strcmp(name, "failover") == 0)
		server->runs_failover = strcmp(value, "yes") == 0;
	else if (strcmp(name, "announces") == 0)
		server->announces_old = strcmp(value, "old") == 0;
	else if (strcmp(name, "target") == 0)
		server->is_target = true;
	else if (strcmp(name, "peers") == 0)
		server->is_isolated = strcmp(value, "down") == 0;
	else if (strcmp(name, "network") == 0)
		server->is_cut_off = strcmp(value, "down") == 0;
	else if (strcmp(name, "flagged") == 0)
		server->is_flagged = strcmp(value, "yes") == 0;
	else if (strcmp(name, "member") == 0)
		server->is_removed = strcmp(value, "removed") == 0;
	else
		return false;
	return true;
}

static void set_step(const struct truth *truth, struct true_state *state, const char *step)
{
	int stopped = strncmp(step, "stop ", 5) == 0 ? truth_find(truth, step + 5) : NO_SERVER;

	if (strncmp(step, "event ", 6) == 0 || strncmp(step, "skip ", 5) == 0)
		return;
	state->killed = strncmp(step, "kill ", 5) == 0 ? truth_find(truth, step + 5) : NO_SERVER;
	state->promoted = NO_SERVER;
	if (strstr(step, "switchover") || strstr(step, "CLUSTER FAILOVER"))
		state->had_switchover = true;
	else
		state->had_fault = true;
	if (stopped != NO_SERVER && state->servers[stopped].role > IS_DOWN) {
		state->servers[stopped].is_stopping = true;
		state->servers[stopped].stop_ms = state->at_ms;
	}
	if (strstr(step, "switchover") || strstr(step, "FAILOVER")) {
		state->is_switching = true;
		state->requested_ms = state->at_ms;
	}
}

static bool set_operator(struct true_state *state, const char *name, const char *value)
{
	static const char *const limits[] = {"peers", "no-info", "", ""};

	if (strcmp(name, "access") == 0)
		state->access = (enum true_access)position(value, limits);
	else if (strcmp(name, "network") == 0)
		state->is_offline = strcmp(value, "down") == 0;
	else if (strcmp(name, "watches") == 0)
		state->is_away = strcmp(value, "no") == 0;
	else
		return false;
	state->is_day = true;
	*(state->is_away || state->is_offline ? &state->gap_ms : &state->resumed_ms) = state->at_ms;
	if (strcmp(value, "anew") != 0)
		return true;
	state->started_ms = state->at_ms;
	state->lacks_target = true;
	for (struct true_server *x = state->servers; x < state->servers + state->server_count; x++)
		x->is_unknown = !state->is_cluster && !state->has_sentinels && x->role == IS_DOWN;
	return true;
}

static bool set_shard(struct truth *truth, struct true_state *state, int index, const char *name,
		      const char *value)
{
	if (strcmp(name, "master") == 0) {
		if ((state->used[index] = find_or_add(truth, state, value)) == NO_SERVER)
			return false;
		state->servers[state->used[index]].group = index;
	} else if (strcmp(name, "missing") == 0) {
		int more_ms = (int)(strtod(value, NULL) * 1000) - state->missing_ms[index];
		state->missing_ms[index] += more_ms;
		state->lost_ms += more_ms;
		state->loss_ms = more_ms > 0 ? state->at_ms : state->loss_ms;
	} else {
		if (index >= state->shard_count)
			state->shard_count = index + 1;
		state->writes[index] = (enum true_writes)position(value, results);
		return strcmp(name, "writes") == 0 && state->writes[index] != WRITE_NONE;
	}
	return true;
}

static bool apply(struct truth *truth, struct true_state *state)
{
	char subject[64], name[16], value[128];
	int index;

	if (sscanf(state->line, "%63s %15s %127[^\n]", subject, name, value) != 3)
		return false;
	if (strcmp(subject, "sampler") == 0)
		return (state->late_ms = (int)(strtod(value, NULL) * 1000)) > 0;
	if (!strstr("lag writes member", name))
		state->changed_ms = state->at_ms;
	if (strcmp(name, "step") == 0)
		set_step(truth, state, value);
	state->has_min_replicas |= strcmp(subject, "settings") == 0 && *value != '0';
	if (strcmp(name, "step") == 0 || strcmp(subject, "settings") == 0 ||
	    strcmp(name, "total") == 0)
		return true;
	if (strcmp(subject, "operator") == 0)
		return set_operator(state, name, value);
	if (strcmp(subject, "ioredis") == 0)
		return (state->ioredis = (enum true_writes)position(value, results)) != WRITE_NONE;
	if (sscanf(subject, "shard-%d", &index) == 1)
		return index >= 0 && index < TRUTH_SHARDS &&
		       set_shard(truth, state, index, name, value);
	index = find_or_add(truth, state, subject);
	return index != NO_SERVER && set_server(truth, state, index, name, value);
}

bool truth_parse(struct truth *truth, const char *text)
{
	struct true_state state = {.late_ms = SAMPLE_MS,
				   .group_count = 1,
				   .killed = NO_SERVER,
				   .promoted = NO_SERVER,
				   .old_master = NO_SERVER};
	double seconds;

	*truth = (struct truth){0};
	for (; *text; text += strcspn(text, "\n"), text += *text == '\n') {
		if (*text == '#' || sscanf(text, "origin %" SCNd64, &truth->origin_wall_ms) == 1)
			continue;
		if (sscanf(text, "%lf %159[^\n]", &seconds, state.line) != 2)
			return false;
		truth_advance(&state, (int64_t)(seconds * 1000));
		if (!apply(truth, &state))
			return false;
		truth_derive(&state);
		truth->states =
		    mem_grow(truth->states, &truth->capacity, truth->count + 1, sizeof(state));
		truth->states[truth->count++] = state;
	}
	return truth->count > 0;
}

void truth_free(struct truth *truth)
{
	free(truth->states);
}

const struct true_state *truth_at(const struct truth *truth, int64_t at_ms)
{
	size_t low = 0, high = truth->count;
	while (high - low > 1) {
		size_t middle = (low + high) / 2;
		*(truth->states[middle].at_ms <= (at_ms > 0 ? at_ms : 0) ? &low : &high) = middle;
	}
	return &truth->states[low];
}
