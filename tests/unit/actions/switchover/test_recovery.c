/*
 * Runs the recovery against the servers of recovery_servers.h, from every point at which a
 * switchover can be interrupted. Each test injects one fault, and all check
 * the same invariants. A failure prints its seed.
 */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "actions/switchover/recovery.h"
#include "tests/unit/helpers/recovery_servers.h"

#define SEEDS              40
#define BASE_PORT          7000
#define DEMOTION_CLIENT_ID 77
#define FOREIGN_VALUE      55555
#define LIMIT_MS           (INT64_C(20) * 60 * 1000)

/* The points of interruption. A deployment skips the steps that it does not have. */
enum step {
	SET_PRIORITY,
	PAUSE,
	QUEUE_DEMOTION,
	RAISE_FENCE,
	REQUEST_FAILOVER,
	PROMOTION,
	RESTORE_PRIORITY,
	ANNOUNCEMENT,
	SHORTEN_TIMEOUT,
	STEP_DOWN,
	RELEASE,
	REWRITE,
	RESTORE_TIMEOUT,
	STEPS
};

struct trial {
	struct servers w;
	struct journal j;
	struct recovery *r;
	enum recovery_purpose purpose;
	enum step last;
	unsigned seed;
	uint64_t random;
	bool refuses_promotion, delays_demotion, has_fence, queues_demotion;
	unsigned lost_percent, refused_percent;
	/* Bit masks of settings that cannot be read, or that someone else changed. */
	uint32_t unreadable, foreign;
	bool may_stay_incomplete, must_stay_incomplete, expects_promotion;
	void (*each_round)(struct trial *t);
};

struct fault_case {
	unsigned kinds;
	enum step first, last;
	void (*inject)(struct trial *t);
};

#define KIND(kind) (1u << (kind))
#define SENTINELS  KIND(KIND_SENTINEL)
#define STANDALONE KIND(KIND_REPLICATION)
#define ALL_KINDS  (SENTINELS | STANDALONE | KIND(KIND_CLUSTER))

static unsigned random_below(struct trial *t, unsigned limit)
{
	t->random = t->random * UINT64_C(6364136223846793005) + UINT64_C(1442695040888963407);
	return (unsigned)(t->random >> 33) % limit;
}

static void require(const struct trial *t, bool holds, const char *invariant)
{
	const char *kind = t->w.kind == KIND_SENTINEL  ? "Sentinel"
			   : t->w.kind == KIND_CLUSTER ? "cluster"
						       : "standalone";

	if (!holds)
		fail_msg("%s (%s, step %d, seed %u, purpose %d, at %lld ms; %s)", invariant, kind,
			 (int)t->last, t->seed, (int)t->purpose, (long long)t->w.now_ms,
			 t->r->result.left);
}

/* --- the switchover --------------------------------------------------------------------------- */

static struct endpoint addr_of(int i)
{
	return (struct endpoint){.host = "10.0.0.1", .port = (uint16_t)(BASE_PORT + i)};
}

static void format_id(char out[ID_BYTES], int id)
{
	snprintf(out, ID_BYTES, "%040d", id);
}

static void write_journal(struct trial *t)
{
	struct journal *j = &t->j;
	bool has_sentinels = t->w.kind == KIND_SENTINEL;

	*j = (struct journal){.kind = t->w.kind,
			      .name = "mymaster",
			      .epoch = OLD_EPOCH,
			      .candidate = CANDIDATE,
			      .rewrite = (enum rewrite_policy)(t->seed % (REWRITE_NEVER + 1)),
			      .node_count = has_sentinels ? OUTSIDER : LEADER,
			      .progress.offset = FACT_UNKNOWN};
	format_id(j->replid, FIRST_ID);
	for (int i = 0; i < (int)j->node_count; i++) {
		j->nodes[i] = (struct journal_node){
		    .node_id = (uint32_t)i + 1, .addr = addr_of(i), .is_sentinel = is_sentinel(i)};
		format_id(j->nodes[i].run_id, t->w.at[i].run_id);
		if (is_sentinel(i))
			journal_add_setting(j, j->nodes[i].node_id, SETTING_TIMEOUT,
					    original_value(SETTING_TIMEOUT),
					    JOURNAL_TIMEOUT_END_MS);
	}
	if (has_sentinels)
		journal_add_setting(j, CANDIDATE + 1, SETTING_PRIORITY, 100, 1);
	if (has_sentinels && t->has_fence)
		journal_add_setting(j, OLD + 1, SETTING_FENCE, 0, 2);
}

/* Returns false if a Sentinel set the value but could not save it. */
static bool set_value(struct servers *w, int i, enum setting_key key, int64_t value)
{
	w->at[i].memory[key] = value;
	return !is_sentinel(i) || save(&w->at[i]);
}

static void change_setting(struct trial *t, int i, enum setting_key key, int64_t value,
			   bool arrives)
{
	if (key == SETTING_FENCE && !t->has_fence)
		return;
	journal_record_setting(&t->j, (uint32_t)i + 1, key, false);
	if (arrives)
		set_value(&t->w, i, key, value);
}

/* Restores the original value, both in memory and in the configuration file. */
static void restore_setting(struct trial *t, int i, enum setting_key key, bool arrives)
{
	change_setting(t, i, key, original_value(key), arrives);
	if (!arrives)
		return;
	save(&t->w.at[i]);
	journal_record_setting(&t->j, (uint32_t)i + 1, key, true);
}

static void pause_writes(struct trial *t, bool arrives)
{
	t->j.progress.paused = true;
	if (!arrives)
		return;
	t->w.paused_until_ms = t->w.now_ms + PAUSE_MS;
	t->j.progress.offset = t->w.at[OLD].offset;
}

static void request_failover(struct trial *t, bool arrives)
{
	t->j.progress.roles = true;
	t->w.failover = arrives ? SELECTED : IDLE;
	t->w.failover_ms = t->w.now_ms;
}

static void step_down(struct trial *t, bool arrives)
{
	t->j.progress.roles = true;
	if (!arrives)
		return;
	follow(&t->w, OLD, CANDIDATE);
	t->w.has_order = false;
	t->j.progress.held = true;
}

static void sentinel_step(struct trial *t, enum step step, bool arrives)
{
	struct journal_progress *p = &t->j.progress;

	switch (step) {
	case SET_PRIORITY:
		change_setting(t, CANDIDATE, SETTING_PRIORITY, 1, arrives);
		break;
	case PAUSE:
		pause_writes(t, arrives);
		break;
	case QUEUE_DEMOTION:
		p->roles = t->queues_demotion;
		p->demotion_client_id = t->queues_demotion ? DEMOTION_CLIENT_ID : 0;
		p->demotion_queued = t->w.has_order = t->queues_demotion && arrives;
		break;
	case RAISE_FENCE:
		change_setting(t, OLD, SETTING_FENCE, 2, arrives);
		break;
	case REQUEST_FAILOVER:
		p->asked = UINT64_C(1) << LEADER;
		request_failover(t, arrives);
		break;
	case PROMOTION:
	case ANNOUNCEMENT:
		step_failover(&t->w);
		break;
	case RESTORE_PRIORITY:
		restore_setting(t, CANDIDATE, SETTING_PRIORITY, arrives);
		break;
	case SHORTEN_TIMEOUT:
		change_setting(t, LEADER, SETTING_TIMEOUT, JOURNAL_TIMEOUT_END_MS, arrives);
		step_failover(&t->w);
		break;
	case STEP_DOWN:
		step_down(t, arrives);
		break;
	case RELEASE:
		change_setting(t, OLD, SETTING_FENCE, 0, arrives);
		if (arrives)
			end_pause(&t->w);
		break;
	case REWRITE:
		restore_setting(t, OLD, SETTING_FENCE, arrives);
		break;
	default:
		restore_setting(t, LEADER, SETTING_TIMEOUT, arrives);
		break;
	}
}

static void standalone_step(struct trial *t, enum step step, bool arrives)
{
	if (step == PAUSE)
		pause_writes(t, arrives);
	else if (step == REQUEST_FAILOVER)
		step_down(t, arrives);
	else if (step == PROMOTION && arrives)
		promote(&t->w, CANDIDATE);
	else if (step == RELEASE && arrives)
		end_pause(&t->w);
	else if (step == REWRITE && arrives)
		follow(&t->w, OTHER, CANDIDATE);
}

static void cluster_step(struct trial *t, enum step step, bool arrives)
{
	if (step == REQUEST_FAILOVER)
		request_failover(t, arrives);
	else if (step == PROMOTION)
		run_for(&t->w, 1000);
}

/* The last command may be sent without ever arriving. */
static void switch_over(struct trial *t)
{
	for (enum step step = 0; step <= t->last; step++) {
		bool arrives = step < t->last || random_below(t, 2);

		if (t->w.kind == KIND_SENTINEL)
			sentinel_step(t, step, arrives);
		else if (t->w.kind == KIND_CLUSTER)
			cluster_step(t, step, arrives);
		else
			standalone_step(t, step, arrives);
	}
}

/* --- what the servers answer ------------------------------------------------------------------ */

static void report_data_node(const struct servers *w, int i, struct info_facts *info)
{
	const struct server *s = &w->at[i];

	info->mode = w->kind == KIND_CLUSTER ? MODE_CLUSTER : MODE_STANDALONE;
	info->role = s->master == NOBODY ? ROLE_MASTER : ROLE_REPLICA;
	if (s->master >= 0)
		info->master = addr_of(s->master);
	format_id(info->run_id, s->run_id);
	format_id(info->replid, s->replid);
	format_id(info->replid2, s->replid2);
	info->master_repl_offset = s->offset;
	info->second_repl_offset = s->second_offset;
	info->master_link_up = s->master == NOBODY ? FACT_UNKNOWN : s->is_linked;
	info->read_only = s->master == NOBODY ? FACT_UNKNOWN : !s->is_writable;
	info->priority = s->master == NOBODY ? FACT_UNKNOWN : s->memory[SETTING_PRIORITY];
	info->connected_slaves = replicas_of(w, i);
	info->has_config_file = 1;
	info->sync_full = s->full_syncs;
	info->replicated_bytes = i != OLD ? s->offset : 0;
	for (uint64_t writes = s->writes; writes != 0; writes &= writes - 1)
		info->keys++;
}

static void report_sentinel(const struct servers *w, int i, struct recovery_node *n)
{
	const struct server *s = &w->at[i];

	n->monitors = s->monitors;
	n->master.addr = addr_of(s->master);
	n->master.config_epoch = s->epoch;
	n->master.failover_timeout_ms = s->memory[SETTING_TIMEOUT];
	n->master.flags = i == LEADER && w->failover != IDLE ? SFLAG_FAILOVER_IN_PROGRESS : 0;
	n->master.role_reported = ROLE_MASTER;
}

static void poll_servers(struct trial *t)
{
	struct recovery *r = t->r;

	for (int i = 0; i < (int)t->j.node_count; i++) {
		const struct server *s = &t->w.at[i];

		r->nodes[i] = (struct recovery_node){.reach = s->is_silent ? REACH_SILENT
							      : s->is_dead ? REACH_DEAD
									   : REACH_ANSWERED};
		if (r->nodes[i].reach == REACH_ANSWERED && is_sentinel(i))
			report_sentinel(&t->w, i, &r->nodes[i]);
		else if (r->nodes[i].reach == REACH_ANSWERED)
			report_data_node(&t->w, i, &r->nodes[i].info);
	}
	r->unreadable = t->unreadable;
	for (size_t i = 0; i < t->j.setting_count; i++) {
		const struct journal_setting *s = &t->j.settings[i];
		bool is_read = s->key != SETTING_TIMEOUT && recovery_wants_value(r, i) &&
			       r->nodes[s->node].reach == REACH_ANSWERED &&
			       !(t->unreadable >> i & 1);

		r->values[i] = is_read ? t->w.at[s->node].memory[s->key] : FACT_UNKNOWN;
	}
}

static bool is_command(const struct action_command *c, const char *first, const char *second)
{
	return strcmp(c->argv[0], first) == 0 && (!second || strcmp(c->argv[1], second) == 0);
}

/*
 * REPLICAOF may discard writes only if the Sentinels elected its target, because they would discard
 * the same writes.
 */
static void execute_replicaof(struct trial *t, int i, const struct action_command *c)
{
	struct servers *w = &t->w;
	int to = (int)strtol(c->argv[2], NULL, 10) - BASE_PORT;

	require(t, w->kind != KIND_CLUSTER, "REPLICAOF in a cluster");
	if (is_command(c, "REPLICAOF", "NO")) {
		for (int other = 0; other < SERVERS; other++)
			require(t, other == i || !serves(w, other),
				"the recovery made a second master");
		promote(w, i);
		return;
	}
	require(t, to == elected(w) || (w->at[i].writes & ~w->at[to].writes) == 0,
		"the recovery pointed a node at one that lacks its writes");
	follow(w, i, to);
}

static enum setting_key key_named(const char *name)
{
	return strcmp(name, "replica-priority") == 0        ? SETTING_PRIORITY
	       : strcmp(name, "min-replicas-to-write") == 0 ? SETTING_FENCE
							    : SETTING_TIMEOUT;
}

/* Returns the error, or "". */
static const char *execute(struct trial *t, int i, const struct action_command *c)
{
	struct servers *w = &t->w;

	if (is_command(c, "REPLICAOF", NULL)) {
		if (t->refuses_promotion && i == CANDIDATE)
			return "ERR unknown command";
		if (t->delays_demotion && i == OLD)
			return "BUSY running a script";
		execute_replicaof(t, i, c);
	} else if (is_command(c, "CONFIG", "SET") || is_command(c, "SENTINEL", "SET")) {
		if (!set_value(w, i, key_named(c->argv[c->argc - 2]),
			       strtoll(c->argv[c->argc - 1], NULL, 10)))
			return "ERR Failed to save config file";
	} else if (is_command(c, "CONFIG", "REWRITE")) {
		require(t, t->j.rewrite != REWRITE_NEVER,
			"a file was rewritten against the policy");
		if (!save(&w->at[i]))
			return "ERR Rewriting config file: Permission denied";
	} else if (is_command(c, "CLIENT", "UNPAUSE")) {
		end_pause(w);
	} else {
		require(t, is_command(c, "CLIENT", "KILL"),
			"the recovery sent a failover or another command");
		w->has_order &= strcmp(c->argv[3], "pubsub") == 0;
	}
	return "";
}

/* A connection that breaks loses a reply, or a command, and all commands after it. */
static void send_commands(struct trial *t)
{
	bool is_broken[SERVERS] = {false};

	for (size_t i = 0; i < t->r->command_count; i++) {
		const struct recovery_command *c = &t->r->commands[i];
		int node = (int)c->node;
		const char *error;

		require(t, t->r->nodes[node].reach == REACH_ANSWERED,
			"the recovery sent to a node that it had not read");
		if (is_broken[node])
			continue;
		is_broken[node] = random_below(t, 100) < t->lost_percent;
		if (is_broken[node] && random_below(t, 2))
			continue;
		if (random_below(t, 100) < t->refused_percent)
			error =
			    random_below(t, 2) ? "NOPERM no permissions" : "BUSY running a script";
		else
			error = execute(t, node, &c->command);
		if (!is_broken[node])
			recovery_replied(t->r, i, error[0] ? ANSWER_REFUSED : ANSWER_OK, error);
	}
}

/* --- the invariants --------------------------------------------------------------------------- */

static bool names(const struct trial *t, const char *warning, size_t node)
{
	char addr[ENDPOINT_TEXT_BYTES];

	return strstr(warning, endpoint_format(&t->j.nodes[node].addr, addr));
}

/* True if it suffices that the result names a temporary value in that file. */
static bool may_stay_in_file(const struct trial *t, const struct journal_setting *s)
{
	return t->j.rewrite == REWRITE_NEVER ||
	       (t->j.rewrite != REWRITE_REQUIRE && t->refused_percent > 0 &&
		s->key == SETTING_PRIORITY);
}

static void check_settings(const struct trial *t)
{
	for (size_t i = 0; i < t->j.setting_count; i++) {
		const struct journal_setting *s = &t->j.settings[i];
		const struct server *server = &t->w.at[s->node];

		if (t->foreign >> i & 1) {
			require(t, server->memory[s->key] == FOREIGN_VALUE,
				"the recovery overwrote somebody else's value");
		} else if (t->r->result.is_complete && server->monitors) {
			require(t, server->memory[s->key] == s->before,
				"complete, but a setting is left");
			require(t,
				server->file[s->key] == s->before ||
				    (may_stay_in_file(t, s) &&
				     names(t, t->r->result.temporary, s->node)),
				"complete, but a file has a temporary value");
		}
	}
}

static void check_members(const struct trial *t)
{
	int master = (int)t->r->result.master;

	for (int i = 0; master > OLD && i < LEADER; i++) {
		const struct server *s = &t->w.at[i];

		if (s->is_dead || s->is_silent)
			continue;
		require(t, i == master || s->is_linked, "success, but a replica has no link");
		/* If redoubt is denied CONFIG REWRITE, it relies on a Sentinel's, which may come later. */
		if (t->w.kind == KIND_REPLICATION ||
		    (t->w.kind == KIND_SENTINEL && (i == OLD || t->refused_percent == 0)))
			require(t,
				s->saved_master == s->master ||
				    (t->j.rewrite != REWRITE_REQUIRE &&
				     names(t, t->r->result.unverified, (size_t)i)),
				"success, but a file has the old role");
	}
}

static void check_result(struct trial *t)
{
	const struct recovery_result *result = &t->r->result;
	char line[SENTENCE_BYTES];
	int masters = 0;

	check_settings(t);
	require(t, !t->must_stay_incomplete || strstr(result->left, "SENTINEL FAILOVER"),
		"the fix is missing");
	require(t, !t->expects_promotion || result->master == CANDIDATE,
		"the new master is unknown");
	if (result->loss.kind == PROOF_NO_LOSS)
		require(t,
			result->master != JOURNAL_NONE &&
			    (t->w.acknowledged & ~t->w.at[result->master].writes) == 0,
			"\"no write was lost\" is false");
	if (recovery_outcome(t->r, line, sizeof(line)) == ACTION_VERIFIED) {
		require(t,
			result->is_complete &&
			    (t->purpose == RECOVERY_REPAIR || result->loss.kind == PROOF_NO_LOSS),
			"success without a proof");
		check_members(t);
	}
	require(t, result->is_complete || t->may_stay_incomplete,
		"the recovery gave up without need");
	if (!result->is_complete)
		return;
	run_for(&t->w, 2 * PAUSE_MS); /* let any pending demotion or failover take effect */
	for (int i = 0; i < SERVERS; i++)
		masters += serves(&t->w, i);
	/* Sentinels replace a dead master by themselves, which the model leaves out. */
	if (result->master == JOURNAL_NONE && elected(&t->w) != NOBODY)
		masters += t->w.at[elected(&t->w)].is_dead;
	require(t, masters > 0, "complete, but there is no master");
	require(t, masters == 1, "complete, but there are two masters");
}

static void recover(struct trial *t)
{
	int64_t until_ms = t->w.now_ms + LIMIT_MS;

	t->r = recovery_new(&t->j, t->purpose, t->w.now_ms);
	for (;;) {
		poll_servers(t);
		if (recovery_decide(t->r, t->w.now_ms))
			break;
		require(t, t->w.now_ms < until_ms, "the recovery does not end");
		send_commands(t);
		if (t->each_round)
			t->each_round(t);
		tick(&t->w);
	}
	check_result(t);
	free(t->r);
}

static void run_trial(const struct fault_case *fault, enum deployment_kind kind, enum step last,
		      unsigned seed)
{
	static struct trial t;

	t = (struct trial){.last = last, .seed = seed, .random = seed * 1000003u + last};
	t.purpose = (enum recovery_purpose)(RECOVERY_RESUME + random_below(&t, 3));
	t.has_fence = random_below(&t, 4) != 0;
	t.queues_demotion = random_below(&t, 4) != 0;
	servers_start(&t.w, kind);
	write_journal(&t);
	switch_over(&t);
	t.w.has_order &= random_below(&t, 4) != 0; /* the queued demotion's connection may close */
	fault->inject(&t);
	if (t.purpose == RECOVERY_REPAIR) {
		run_for(&t.w, 2 * PAUSE_MS);
		journal_assume_all_sent(&t.j);
	}
	recover(&t);
}

static void run_trials(void **state)
{
	static const enum deployment_kind kinds[] = {KIND_SENTINEL, KIND_REPLICATION, KIND_CLUSTER};
	const struct fault_case *fault = *state;

	for (size_t k = 0; k < sizeof(kinds) / sizeof(kinds[0]); k++)
		for (enum step last = fault->first; last <= fault->last; last++)
			for (unsigned seed = 0; seed < SEEDS && fault->kinds & KIND(kinds[k]);
			     seed++)
				run_trial(fault, kinds[k], last, seed);
}

/* --- faults during the switchover ------------------------------------------------------------- */

static int any_node(struct trial *t)
{
	return (int)random_below(t, (unsigned)t->j.node_count);
}

static void recovery_completes_after_a_delay(struct trial *t)
{
	run_for(&t->w, (int64_t)random_below(t, 3) * 2000);
}

static void recovery_completes_despite_lost_replies(struct trial *t)
{
	t->lost_percent = 40;
}

static void refused_commands_cause_no_false_success(struct trial *t)
{
	t->refused_percent = 20 + 40 * random_below(t, 3);
	t->may_stay_incomplete = true;
}

static void silent_node_causes_no_false_success(struct trial *t)
{
	t->w.at[any_node(t)].is_silent = true;
	t->may_stay_incomplete = true;
}

static void dead_node_causes_no_false_success(struct trial *t)
{
	t->w.at[any_node(t)].is_dead = true;
	t->may_stay_incomplete = true;
}

static void set_silent(struct trial *t, bool is_silent)
{
	for (int i = 0; i < SERVERS; i++)
		t->w.at[i].is_silent = is_silent;
}

static void reconnect_after_12_s(struct trial *t)
{
	set_silent(t, t->w.now_ms < 13000);
}

static void recovery_completes_after_a_network_outage(struct trial *t)
{
	set_silent(t, true);
	t->each_round = reconnect_after_12_s;
}

static void flap(struct trial *t)
{
	set_silent(t, t->w.now_ms % 20000 < 2000);
	t->w.at[CANDIDATE].is_silent = true;
}

static void recovery_ends_on_a_flapping_network(struct trial *t)
{
	flap(t);
	t->each_round = flap;
	t->may_stay_incomplete = true;
}

/* No file could be written since before the switchover. */
static void recovery_completes_with_unwritable_config_files(struct trial *t)
{
	for (struct server *s = t->w.at; s < t->w.at + SERVERS; s++) {
		s->cannot_save = true;
		for (int key = 0; key < SETTING_KEYS; key++)
			s->file[key] = original_value(key);
	}
}

static void recovery_completes_with_unreadable_settings(struct trial *t)
{
	t->unreadable = UINT32_MAX;
	t->lost_percent = t->w.has_order ? 0 : 20;
}

static void setting_changed_by_an_operator_is_preserved(struct trial *t)
{
	size_t i = random_below(t, (unsigned)t->j.setting_count);

	set_value(&t->w, (int)t->j.settings[i].node, t->j.settings[i].key, FOREIGN_VALUE);
	t->foreign = UINT32_C(1) << i;
}

static void recovery_ends_despite_a_stuck_promotion(struct trial *t)
{
	t->w.is_stuck = true;
	t->may_stay_incomplete = t->purpose == RECOVERY_REPAIR;
}

static void kill_leader_after_abort(struct trial *t)
{
	t->w.at[LEADER].is_dead |=
	    t->w.at[LEADER].memory[SETTING_TIMEOUT] == JOURNAL_TIMEOUT_ABORT_MS;
}

static void leader_death_during_abort_causes_no_false_success(struct trial *t)
{
	t->w.is_stuck = true;
	t->each_round = kill_leader_after_abort;
	t->may_stay_incomplete = true;
}

/* The new master accepts a write, and dies before replicating it. */
static void dead_new_master_causes_no_false_proof(struct trial *t)
{
	write_to(&t->w, CANDIDATE);
	t->w.at[CANDIDATE].is_dead = true;
	t->may_stay_incomplete = true;
}

static void unlinked_replica_prevents_success(struct trial *t)
{
	t->w.at[random_below(t, 2) ? OLD : OTHER].cannot_log_in = true;
	replicate_all(&t->w);
}

/* The steps have aborted and ended the pause, and leave the demoted master to the final check. */
static void final_check_restores_a_demoted_master(struct trial *t)
{
	t->purpose = RECOVERY_CHECK;
	t->w.at[CANDIDATE].is_dead = t->w.kind == KIND_REPLICATION;
	end_pause(&t->w);
}

static void foreign_promotion_is_not_rolled_back(struct trial *t)
{
	t->purpose = (enum recovery_purpose)random_below(t, RECOVERY_REPAIR + 1);
	t->may_stay_incomplete = true;
	t->w.has_order = false;
	promote(&t->w, OTHER);
	elect(&t->w, OTHER);
	if (is_master(&t->w, OLD) || random_below(t, 2))
		follow(&t->w, OLD, OTHER);
}

static void candidate_with_another_master_is_not_promoted(struct trial *t)
{
	step_down(t, true);
	t->w.at[OUTSIDER].is_dead = false;
	replicate_all(&t->w);
	promote(&t->w, OUTSIDER);
	follow(&t->w, CANDIDATE, OUTSIDER);
}

static void contested_epoch_is_no_success(struct trial *t)
{
	promote(&t->w, OTHER);
	t->w.at[SENTINEL_2].master = OTHER;
	t->may_stay_incomplete = t->must_stay_incomplete = true;
}

static void refused_promotion_is_rolled_back(struct trial *t)
{
	t->refuses_promotion = true;
}

static void deliver_late_failover(struct trial *t)
{
	request_failover(t, true);
	t->each_round = NULL;
}

/* A proxy delivers SENTINEL FAILOVER just after the first poll. */
static void rollback_waits_for_a_late_command(struct trial *t)
{
	t->purpose = RECOVERY_RESUME;
	t->w.failover = IDLE;
	t->w.has_order = true;
	end_pause(&t->w);
	t->each_round = deliver_late_failover;
}

static void require_fence(const struct trial *t)
{
	require(t, !t->has_fence || t->w.at[OLD].memory[SETTING_FENCE] == 2,
		"the fence was lowered before the roles were right");
}

static void allow_demotion_after_12_s(struct trial *t)
{
	if (t->delays_demotion)
		require_fence(t);
	t->delays_demotion = t->w.now_ms < 13000;
}

/* The demotion would discard every write that the old master accepts meanwhile. */
static void fence_stays_until_the_old_master_is_demoted(struct trial *t)
{
	t->w.has_order = false;
	t->delays_demotion = t->expects_promotion = true;
	t->each_round = allow_demotion_after_12_s;
}

static void reconnect_leader_after_12_s(struct trial *t)
{
	if (t->w.at[LEADER].is_silent) {
		require_fence(t);
		require(t, t->w.at[CANDIDATE].memory[SETTING_PRIORITY] == 100,
			"the priority was not restored at once");
	}
	t->w.at[LEADER].is_silent = t->w.now_ms < 13000;
}

static void fence_stays_while_a_silent_leader_may_fail_over(struct trial *t)
{
	t->purpose = RECOVERY_RESUME;
	t->w.failover = IDLE;
	t->w.at[LEADER].is_silent = true;
	t->each_round = reconnect_leader_after_12_s;
}

static void reconnect_candidate_after_12_s(struct trial *t)
{
	require(t, !is_master(&t->w, OLD), "the old master was promoted again");
	t->w.at[CANDIDATE].is_silent = t->w.at[OLD].cannot_log_in = t->w.now_ms < 13000;
}

/* The old master cannot reach the candidate either, so nothing shows whether that is master. */
static void silent_candidate_is_awaited_instead_of_a_rollback(struct trial *t)
{
	t->purpose = random_below(t, 2) ? RECOVERY_RESUME : RECOVERY_GUARD;
	t->w.at[CANDIDATE].is_silent = t->w.at[OLD].cannot_log_in = true;
	t->expects_promotion = true;
	t->each_round = reconnect_candidate_after_12_s;
}

/* --- changes before a late repair ------------------------------------------------------------- */

static void make_master(struct servers *w, int master)
{
	replicate_all(w);
	promote(w, master);
	for (int i = 0; i < SERVERS; i++)
		if (i != master && !is_sentinel(i))
			follow(w, i, master);
	elect(w, master);
	run_for(w, 2000);
}

static void prepare_late_repair(struct trial *t)
{
	run_for(&t->w, 2 * PAUSE_MS);
	t->purpose = RECOVERY_REPAIR;
	t->may_stay_incomplete = true;
}

static void repair_after_later_failovers_adds_no_master(struct trial *t)
{
	prepare_late_repair(t);
	for (unsigned count = 1 + random_below(t, 3); count > 0; count--)
		make_master(&t->w, (int)random_below(t, LEADER));
}

static void fail_over_to_new_server(struct trial *t)
{
	prepare_late_repair(t);
	t->w.at[OUTSIDER].is_dead = false;
	make_master(&t->w, OUTSIDER);
}

static void repair_adds_no_master_beside_an_unknown_one(struct trial *t)
{
	fail_over_to_new_server(t);
}

static void repair_with_replaced_sentinels_adds_no_master(struct trial *t)
{
	fail_over_to_new_server(t);
	for (int i = LEADER; i <= SENTINEL_3; i++)
		t->w.at[i].monitors = false;
}

static void repair_with_stopped_sentinels_adds_no_master(struct trial *t)
{
	prepare_late_repair(t);
	make_master(&t->w, OTHER);
	make_master(&t->w, CANDIDATE);
	for (int i = LEADER; i <= SENTINEL_3; i++)
		t->w.at[i].is_dead = true;
}

static void failback_by_sentinels_causes_no_false_proof(struct trial *t)
{
	prepare_late_repair(t);
	write_to(&t->w, CANDIDATE);
	t->w.at[CANDIDATE].is_dead = true;
	make_master(&t->w, OLD);
}

/*
 * The majority went back to the old master. redoubt reaches only a Sentinel that was cut off with
 * the candidate.
 */
static void stale_sentinel_does_not_mislead_repair(struct trial *t)
{
	prepare_late_repair(t);
	t->w.at[CANDIDATE].is_dead = t->w.at[LEADER].is_dead = true;
	make_master(&t->w, OLD);
	t->w.at[CANDIDATE].master = NOBODY;
	t->w.at[CANDIDATE].is_dead = t->w.at[LEADER].is_dead = false;
	t->w.at[SENTINEL_2].is_silent = t->w.at[SENTINEL_3].is_silent = true;
}

/* A former replica holds other data as a master of its own, and the real master is out of reach. */
static void reused_replica_is_not_mistaken_for_the_master(struct trial *t)
{
	prepare_late_repair(t);
	promote(&t->w, OTHER);
	t->w.at[OTHER].replid2 = 0;
	t->w.at[OTHER].writes = 0;
	write_to(&t->w, OTHER);
	t->w.at[OLD].is_silent = true;
}

static void forbid_commands(struct trial *t)
{
	require(t, t->r->command_count == 0, "a command was sent during a failover");
}

static void repair_waits_for_a_running_failover(struct trial *t)
{
	prepare_late_repair(t);
	t->w.is_stuck = true;
	request_failover(t, true);
	t->each_round = forbid_commands;
}

static void removed_group_keeps_its_promoted_master(struct trial *t)
{
	step_down(t, true);
	t->expects_promotion = true;
	for (int i = LEADER; i <= SENTINEL_3; i++)
		t->w.at[i].monitors = false;
}

#define TEST(inject, kinds, first, last)                                                           \
	{                                                                                          \
		.name = #inject, .test_func = run_trials,                                          \
		.initial_state = &(struct fault_case){kinds, first, last, inject},                 \
	}
#define TEST_EVERY_STEP(inject, kinds) TEST(inject, kinds, SET_PRIORITY, STEPS - 1)

static void verification_awaits_a_resync_until_it_stalls_or_repeats(void **state)
{
	static const struct journal j = {.kind = KIND_CLUSTER, .node_count = 2};

	(void)state;
	for (int repeats = 0; repeats <= 1; repeats++) {
		struct recovery *r = recovery_new(&j, RECOVERY_VERIFY, 1000);
		struct info_facts *master = &r->nodes[0].info, *replica = &r->nodes[1].info;
		int64_t second = 0;

		r->nodes[0].reach = r->nodes[1].reach = REACH_ANSWERED;
		*master = (struct info_facts){.role = ROLE_MASTER};
		*replica = (struct info_facts){.role = ROLE_REPLICA, .sync_in_progress = 1};
		do {
			replica->sync_read_bytes += repeats || second < 1000;
			master->sync_full += repeats && second > 1000;
		} while (!recovery_decide(r, ++second * 1000) && second < 2000);
		assert_in_range(second, 1000, 1100);
		assert_non_null(strstr(r->result.unverified, "stalls for 60 s"));
		free(r);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    TEST_EVERY_STEP(recovery_completes_after_a_delay, ALL_KINDS),
	    TEST_EVERY_STEP(recovery_completes_despite_lost_replies, ALL_KINDS),
	    TEST_EVERY_STEP(refused_commands_cause_no_false_success, ALL_KINDS),
	    TEST_EVERY_STEP(silent_node_causes_no_false_success, ALL_KINDS),
	    TEST_EVERY_STEP(dead_node_causes_no_false_success, ALL_KINDS),
	    TEST_EVERY_STEP(recovery_completes_after_a_network_outage, ALL_KINDS),
	    TEST(recovery_ends_on_a_flapping_network, SENTINELS | STANDALONE, REQUEST_FAILOVER,
		 PROMOTION),
	    TEST_EVERY_STEP(recovery_completes_with_unwritable_config_files, SENTINELS),
	    TEST_EVERY_STEP(recovery_completes_with_unreadable_settings, SENTINELS),
	    TEST_EVERY_STEP(setting_changed_by_an_operator_is_preserved, SENTINELS),
	    TEST(recovery_ends_despite_a_stuck_promotion, ALL_KINDS, REQUEST_FAILOVER,
		 REQUEST_FAILOVER),
	    TEST(leader_death_during_abort_causes_no_false_success, SENTINELS, REQUEST_FAILOVER,
		 REQUEST_FAILOVER),
	    TEST(dead_new_master_causes_no_false_proof, STANDALONE, PROMOTION, STEPS - 1),
	    TEST_EVERY_STEP(unlinked_replica_prevents_success, ALL_KINDS),
	    TEST(final_check_restores_a_demoted_master, SENTINELS, QUEUE_DEMOTION, RAISE_FENCE),
	    TEST(final_check_restores_a_demoted_master, STANDALONE, PAUSE, REQUEST_FAILOVER),
	    TEST(foreign_promotion_is_not_rolled_back, SENTINELS, PAUSE, RAISE_FENCE),
	    TEST(foreign_promotion_is_not_rolled_back, STANDALONE, PAUSE, REQUEST_FAILOVER),
	    TEST(candidate_with_another_master_is_not_promoted, STANDALONE, PAUSE, PAUSE),
	    TEST(contested_epoch_is_no_success, SENTINELS, STEP_DOWN, STEPS - 1),
	    TEST(refused_promotion_is_rolled_back, STANDALONE, REQUEST_FAILOVER, REQUEST_FAILOVER),
	    TEST(rollback_waits_for_a_late_command, SENTINELS, REQUEST_FAILOVER, REQUEST_FAILOVER),
	    TEST(fence_stays_until_the_old_master_is_demoted, SENTINELS, RESTORE_PRIORITY,
		 SHORTEN_TIMEOUT),
	    TEST(fence_stays_while_a_silent_leader_may_fail_over, SENTINELS, REQUEST_FAILOVER,
		 REQUEST_FAILOVER),
	    TEST(silent_candidate_is_awaited_instead_of_a_rollback, STANDALONE, PROMOTION,
		 PROMOTION),
	    TEST_EVERY_STEP(repair_after_later_failovers_adds_no_master, ALL_KINDS),
	    TEST_EVERY_STEP(repair_adds_no_master_beside_an_unknown_one, ALL_KINDS),
	    TEST_EVERY_STEP(repair_with_replaced_sentinels_adds_no_master, SENTINELS),
	    TEST_EVERY_STEP(repair_with_stopped_sentinels_adds_no_master, SENTINELS),
	    TEST(failback_by_sentinels_causes_no_false_proof, SENTINELS, PROMOTION, STEPS - 1),
	    TEST(stale_sentinel_does_not_mislead_repair, SENTINELS, PROMOTION, STEPS - 1),
	    TEST(repair_waits_for_a_running_failover, SENTINELS, ANNOUNCEMENT, ANNOUNCEMENT),
	    TEST(removed_group_keeps_its_promoted_master, SENTINELS, STEP_DOWN, STEPS - 1),
	    TEST(reused_replica_is_not_mistaken_for_the_master, STANDALONE, SET_PRIORITY, PAUSE),
	    cmocka_unit_test(verification_awaits_a_resync_until_it_stalls_or_repeats),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
