#include "config.h"

#include "truth.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

#define ALL_SLOTS 16384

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
	char address[64];

	text_format(address, sizeof(address), "%.*s%s", (int)strcspn(host, pod ? ".:" : ":"), host,
		    port ? port : ":6379");
	for (int i = 0; i < TRUTH_SERVERS && truth->labels[i][0]; i++)
		if (strcmp(address, truth->labels[i]) == 0 || strcmp(address, truth->ips[i]) == 0)
			return i;
	return NO_SERVER;
}

static int find_or_add(struct truth *truth, struct true_state *state, const char *label)
{
	int index = truth_find(truth, label);
	if (index != NO_SERVER || state->server_count == TRUTH_SERVERS || !strchr(label, ':'))
		return index;
	text_format(truth->labels[state->server_count], sizeof(truth->labels[0]), "%s", label);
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

static bool set_role(struct true_state *state, int index, const char *value)
{
	static const char *const roles[] = {"down", "master", "replica", "sentinel"};
	struct true_server *server = &state->servers[index];
	enum true_role role = (enum true_role)position(value, roles);

	if (server->role == IS_ABSENT && role == IS_DOWN)
		return true; /* its first start */
	if (server->role == IS_REPLICA && role == IS_MASTER && !server->is_retired) {
		state->promoted = index;
		state->is_switching = false;
		state->promoted_ms = state->at_ms;
		state->old_master = server->master;
	}
	server->was_down |= server->role > IS_DOWN && role == IS_DOWN;
	server->role = role;
	return role != IS_ABSENT;
}

static bool set_server(struct truth *truth, struct true_state *state, int index, const char *name,
		       const char *value)
{
	struct true_server *server = &state->servers[index];

	if (strcmp(name, "role") == 0)
		return set_role(state, index, value);
	if (strcmp(name, "master") == 0)
		return (server->master = find_or_add(truth, state, value)) != NO_SERVER;
	server->is_retired |= strcmp(name, "member") == 0;
	state->is_cluster |= strcmp(name, "slots") == 0;
	if (strcmp(name, "ip") == 0)
		text_format(truth->ips[index], sizeof(truth->ips[0]), "%s%s", value,
			    strchr(truth->labels[index], ':'));
	else if (strcmp(name, "link") == 0)
		server->is_linked = strcmp(value, "up") == 0;
	else if (strcmp(name, "lag") == 0)
		server->lag_s = (int)strtol(value, NULL, 10);
	else if (strcmp(name, "slots") == 0)
		server->slots = (int)strtol(value, NULL, 10);
	else if (strcmp(name, "cluster") == 0 || strcmp(name, "status") == 0)
		server->reports_down = strcmp(value, "ok") != 0;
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

static bool apply(struct truth *truth, struct true_state *state)
{
	static const char *const results[] = {"ok", "delayed", "failed", "lost"};
	char subject[64], name[16], value[128];
	int index;

	if (sscanf(state->line, "%63s %15s %127[^\n]", subject, name, value) != 3)
		return false;
	if (strcmp(subject, "operator") == 0) {
		state->killed =
		    strncmp(value, "kill ", 5) == 0 ? truth_find(truth, value + 5) : NO_SERVER;
		state->promoted = NO_SERVER;
		state->is_switching = strstr(value, "switchover") || strstr(value, "FAILOVER");
		return true;
	}
	if (strcmp(subject, "sampler") == 0)
		return (state->late_ms = (int)(strtod(value, NULL) * 1000)) > 0;
	if (strcmp(name, "total") == 0)
		return true;
	if (strcmp(subject, "ioredis") == 0)
		return (state->ioredis = (enum true_writes)position(value, results)) != WRITE_NONE;
	if (sscanf(subject, "shard-%d", &index) != 1) {
		index = find_or_add(truth, state, subject);
		return index != NO_SERVER && set_server(truth, state, index, name, value);
	}
	if (index < 0 || index >= TRUTH_SHARDS || strcmp(name, "writes") != 0)
		return false;
	if (index >= state->shard_count)
		state->shard_count = index + 1;
	state->writes[index] = (enum true_writes)position(value, results);
	return state->writes[index] != WRITE_NONE;
}

static void derive(struct true_state *state)
{
	bool was_out = state->outage_ms > state->served_ms, is_misdirected = false, is_out;
	int masters = truth_count_role(state, IS_MASTER), slots = 0;

	state->is_cluster_down = false;
	for (int i = 0; i < state->server_count; i++) {
		const struct true_server *server = &state->servers[i];
		if (server->role == IS_SENTINEL)
			is_misdirected |= state->servers[server->master].role != IS_MASTER;
		if (server->role == IS_MASTER && server->slots > 0) {
			slots += server->slots;
			state->is_cluster_down |= server->reports_down;
		}
	}
	state->is_cluster_down |= state->is_cluster && slots == 0;
	/* Nodes are sampled in turn, so a few slots of a reshard are counted twice or not at all. */
	state->lacks_master =
	    state->is_cluster ? slots < ALL_SLOTS - 100 : masters == 0 || is_misdirected;
	state->has_two_masters = state->is_cluster ? slots > ALL_SLOTS + 100 : masters > 1;
	state->had_loss |= truth_count_writes(state, WRITE_LOST) > 0;

	is_out = state->at_ms > 0 && state->shard_count > 0 && state->lacks_master;
	if (is_out != was_out)
		*(is_out ? &state->outage_ms : &state->served_ms) = state->at_ms;
	state->had_disruption |= (is_out && truth_count_role(state, IS_DOWN) > 0) ||
				 state->promoted_ms > 0 ||
				 truth_count_writes(state, WRITE_FAILED) > 0;
}

bool truth_parse(struct truth *truth, const char *text)
{
	struct true_state state = {.late_ms = SAMPLE_MS,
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
		state.at_ms = (int64_t)(seconds * 1000);
		if (!apply(truth, &state))
			return false;
		derive(&state);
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
	size_t i = 0;
	while (i + 1 < truth->count && truth->states[i + 1].at_ms <= (at_ms > 0 ? at_ms : 0))
		i++;
	return &truth->states[i];
}
