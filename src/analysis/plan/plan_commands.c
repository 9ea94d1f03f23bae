/* Lists the exact commands of a step, for operators and scripts that do not use a dialog. */
#include "analysis/plan/plan_private.h"

#include <stdio.h>
#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "analysis/failover/forecast.h"
#include "analysis/maintenance/restart_config.h"
#include "analysis/sentinel/repoint_plan.h"
#include "analysis/sentinel/reset_check.h"
#include "model/rewrite_policy.h"

#define NUMBER_BYTES 24
#define NUMBER(n)    number_text(n, (char[NUMBER_BYTES]){0})
#define SEND(w, to, ...)                                                                           \
	send_command(w, (struct plan_command){.server = (to), .argv = {__VA_ARGS__}})
#define SHELL_SAFE "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-.,:/"

struct command_writer {
	const struct model *m;
	const struct group *g; /* may be NULL, like the target */
	const struct node *n, *target;
	plan_command_visitor *visit;
	void *owner;
};

static const char *number_text(int64_t value, char out[static NUMBER_BYTES])
{
	snprintf(out, NUMBER_BYTES, "%lld", (long long)value);
	return out;
}

static void send_command(const struct command_writer *w, struct plan_command command)
{
	while (command.argc < PLAN_ARGV_MAX && command.argv[command.argc])
		command.argc++;
	w->visit(w->owner, &command);
}

/* Without Sentinels, nothing else keeps a restart from undoing a new role. */
static void save_role(const struct command_writer *w, const struct node *n)
{
	char warning[SENTENCE_BYTES];

	if (model_deployment(w->m, n->deployment_id)->kind == KIND_REPLICATION &&
	    model_rewrite_policy(w->m, n->deployment_id) != REWRITE_NEVER &&
	    n->info.has_config_file == 1 && !restart_module_warning(n, warning))
		SEND(w, n, "CONFIG", "REWRITE");
}

static void replicate(const struct command_writer *w, const struct node *n,
		      const struct node *master)
{
	if (n->member)
		SEND(w, n, "CLUSTER", "REPLICATE", master->cluster_id);
	else
		SEND(w, n, "REPLICAOF", master->addr.host, NUMBER(master->addr.port));
	if (!n->member && node_says_master(n))
		SEND(w, n, "CLIENT", "KILL", "TYPE", "normal");
	save_role(w, n);
}

static const struct node *next_sentinel(const struct command_writer *w, size_t *cursor)
{
	while (w->g && *cursor < w->g->view_count) {
		const struct sentinel_view *v = &w->g->views[(*cursor)++];

		if (group_view_answers(w->m, v))
			return model_node(w->m, v->sentinel_id);
	}
	return NULL;
}

/* Points the Sentinels, if any, and the running members at w->n. */
static void repoint(const struct command_writer *w)
{
	const struct repoint_plan plan = {.master_id = w->n->id, .epoch = repoint_epoch(w->g)};
	const struct node *n;
	char hello[NAME_BYTES];

	for (size_t cursor = 0; (n = next_sentinel(w, &cursor));) {
		if (repoint_hello(w->m, w->g, &plan, n->id, hello)) {
			SEND(w, n, "PUBLISH", "__sentinel__:hello", hello);
			continue;
		}
		SEND(w, n, "SENTINEL", "REMOVE", w->g->name);
		SEND(w, n, "SENTINEL", "MONITOR", w->g->name, w->n->addr.host,
		     NUMBER(w->n->addr.port), NUMBER(w->g->views[cursor - 1].facts.quorum));
	}
	for (size_t i = 0; i < w->g->member_count; i++) {
		n = model_node(w->m, w->g->member_ids[i]);
		if (n && n != w->n && node_answers(n) && n->upstream_id != w->n->id)
			replicate(w, n, w->n);
	}
}

/* Prefers a Sentinel that may promote w->n: one that is cut off from it replies NOGOODSLAVE. */
static const struct node *failover_sentinel(const struct command_writer *w)
{
	const struct node *n, *first = NULL;
	struct forecast f;

	for (size_t cursor = 0; (n = next_sentinel(w, &cursor));) {
		if (n->info.sentinel_tilt == 1)
			continue;
		forecast_by_sentinel(w->m, w->g, &w->g->views[cursor - 1], FORECAST_MANUAL,
				     model_now_ms(w->m), &f);
		for (size_t i = 0; i < f.eligible && i < f.count; i++)
			if (f.replicas[i].node_id == w->n->id)
				return n;
		first = first ? first : n;
	}
	return first;
}

static void promote(const struct command_writer *w, enum plan_form form)
{
	const struct node *n;

	if (w->n->member) {
		SEND(w, w->n, "CLUSTER", "FAILOVER", form == STEP_TAKEOVER ? "TAKEOVER" : "FORCE");
		return;
	}
	if (!w->g || w->g->view_count == 0 || (form != STEP_PROMOTE && form != STEP_RESCUE)) {
		SEND(w, w->n, "REPLICAOF", "NO", "ONE");
		if (form != STEP_DETACH)
			save_role(w, w->n);
		if (w->g && form != STEP_PROMOTE_DIRECTLY && form != STEP_DETACH)
			repoint(w);
		return;
	}
	n = failover_sentinel(w);
	if (n)
		SEND(w, n, "SENTINEL", "FAILOVER", w->g->name);
}

static void forget(const struct command_writer *w, const char *id)
{
	const struct node *n;

	for (size_t cursor = 0;
	     id[0] && (n = model_next_member(w->m, w->n->deployment_id, &cursor));)
		if (cluster_node_responds(n))
			SEND(w, n, "CLUSTER", "FORGET", id);
}

static void assign_slots(const struct command_writer *w)
{
	const struct cluster_member *lost = w->n->member;

	if (!lost || !node_version_from(w->target, 7, 0))
		return;
	forget(w, w->n->cluster_id);
	for (size_t i = 0; i < lost->slot_count; i++)
		SEND(w, w->target, "CLUSTER", "ADDSLOTSRANGE", NUMBER(lost->slots[i].first),
		     NUMBER(lost->slots[i].last));
	SEND(w, w->target, "CLUSTER", "BUMPEPOCH");
}

/* Only one Sentinel at a time may be reset; the next plan names the next one. */
static void reset_one(const struct command_writer *w)
{
	const struct node *n;

	for (size_t cursor = 0; (n = next_sentinel(w, &cursor));)
		if (reset_entry_is_listed(&w->g->views[cursor - 1], w->n)) {
			SEND(w, n, "SENTINEL", "RESET", w->g->name);
			return;
		}
}

static void list_with_target(const struct command_writer *w, enum plan_kind kind)
{
	if (kind == PLAN_START)
		SEND(w, w->n, "--replicaof", w->target->addr.host, NUMBER(w->target->addr.port));
	else if (kind == PLAN_REPLICATE)
		replicate(w, w->n, w->target);
	else if (kind == PLAN_ASSIGN_SLOTS)
		assign_slots(w);
	else if (kind == PLAN_MEET)
		SEND(w, w->target, "CLUSTER", "MEET", w->n->addr.host, NUMBER(w->n->addr.port),
		     w->n->member && w->n->member->bus_port != 0 ? NUMBER(w->n->member->bus_port)
								 : NULL);
}

static void list_commands(const struct command_writer *w, const struct plan_step *step)
{
	if (step->kind == PLAN_PROMOTE)
		promote(w, step->form);
	else if (step->kind == PLAN_REPOINT && w->g)
		repoint(w);
	else if (step->kind == PLAN_STOP)
		SEND(w, w->n, "SHUTDOWN", "NOSAVE");
	else if (step->form == STEP_BACK_UP || step->form == STEP_BACK_UP_ISOLATED)
		SEND(w, w->n, "BGSAVE");
	else if (step->form == STEP_FORGET)
		forget(w, w->n->cluster_id);
	else if (step->form == STEP_FORGET_ID)
		forget(w, cluster_dead_id(w->m, model_deployment(w->m, w->n->deployment_id)));
	else if (step->form == STEP_RESET)
		reset_one(w);
	else if (w->target)
		list_with_target(w, step->kind);
}

void plan_commands_each(const struct model *m, const struct plan_step *step,
			plan_command_visitor *visit, void *owner)
{
	/* A removal addresses all members, so the commands of many would grow quadratically. */
	size_t count =
	    step->kind == PLAN_FORGET || step->kind == PLAN_ASSIGN_SLOTS ? 1 : step->server_count;

	for (size_t i = 0; step->form < HOLD_START && i < count; i++) {
		const struct command_writer w = {.m = m,
						 .g = model_group(m, step->servers[i].group_id),
						 .n = model_node(m, step->servers[i].node_id),
						 .target =
						     model_node(m, step->servers[i].target_id),
						 .visit = visit,
						 .owner = owner};

		if (w.n)
			list_commands(&w, step);
	}
}

/* --- for a shell ------------------------------------------------------------------------------ */

static void add_word(struct buf *out, const char *word)
{
	bool is_plain = word[0] && !word[strspn(word, SHELL_SAFE)];

	buf_addstr(out, is_plain ? " " : " '");
	for (; *word; word++)
		if (*word == '\'')
			buf_addstr(out, "'\\''");
		else
			buf_addch(out, *word);
	buf_addstr(out, is_plain ? "" : "'");
}

static void add_command(void *owner, const struct plan_command *c)
{
	const struct endpoint *at =
	    endpoint_is_set(&c->server->dial) ? &c->server->dial : &c->server->addr;
	struct buf *out = owner;

	buf_addf(out, "%s%s-cli %s", out->len > 0 ? "; " : "",
		 c->server->info.valkey ? "valkey" : "redis", at->port != 0 ? "-h" : "-s");
	add_word(out, at->host);
	if (at->port != 0)
		buf_addf(out, " -p %u", at->port);
	for (size_t i = 0; i < c->argc; i++)
		add_word(out, c->argv[i]);
}

static void add_options(void *owner, const struct plan_command *c)
{
	struct buf *out = owner;

	if (out->len > 0)
		return;
	buf_addstr(out, c->argv[0]);
	for (size_t i = 1; i < c->argc; i++)
		add_word(out, c->argv[i]);
}

static void add_fix(const struct model *m, const struct problem *p, int64_t now_ms, struct buf *out)
{
	const struct format_ctx s = {.m = m, .now_ms = now_ms, .marks_commands = true};
	char text[SENTENCE_BYTES];
	const char *command;

	problem_expand_template(&s, p, problem_advice(m, p)->todo, text, sizeof(text));
	command = strpbrk(text, COMMAND_MARK);
	if (command)
		buf_add(out, command + 1, strcspn(command + 1, COMMAND_MARK));
}

void plan_commands_text(const struct model *m, const struct plan_step *step, int64_t now_ms,
			struct buf *out)
{
	struct buf line = BUF_INIT;

	if (step->kind == PLAN_FIX)
		add_fix(m, &step->about, now_ms, &line);
	else if (step->kind != PLAN_START || plan_target(m, step))
		plan_commands_each(m, step, step->kind == PLAN_START ? add_options : add_command,
				   &line);
	buf_addstr(out, buf_str(&line));
	buf_free(&line);
}
