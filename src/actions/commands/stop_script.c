/* stop-script: sends SCRIPT KILL or FUNCTION KILL, whichever the server's BUSY error names. */
#include <string.h>

#include "actions/commands/targeted.h"
#include "base/units.h"
#include "analysis/clients/client_checks.h"
#include "model/clients/client_errors.h"
#include "analysis/health/restart_advice.h"
#include "analysis/health/health_checks.h"
#include "analysis/state/server_state.h"
#include "analysis/state/group_state.h"
#include "base/text.h"

#define STOP_TIMEOUT_MS 10000

struct plan {
	char script[80];
	bool is_listed; /* CLIENT LIST was queried after the script ended */
	char sender[160];
};

static bool is_blocked(const struct node *n)
{
	return n && node_script(n) && node_is_connected(n);
}

/*
 * Returns the selected server if a script blocks it, else any blocked server of the deployment.
 * That server may have been replaced, or may never have reported its role.
 */
static const struct node *blocked_node(const struct model *m, const struct action_context *on)
{
	const struct node *n = targeted_node(m, on);
	size_t cursor = 0;

	if (is_blocked(n))
		return n;
	while ((n = model_next_member(m, on->deployment_id, &cursor)) && !is_blocked(n))
		continue;
	return n;
}

static bool applies(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	(void)now_ms;
	return blocked_node(m, on) != NULL;
}

static bool block_until_replaced(struct action *a, const struct model *m, const struct node *n,
				 int64_t now_ms)
{
	char time[UNITS_BYTES], advice[64] = "Press 6 to check the failover";
	struct failover_state s;

	group_failover_outlook(m, model_group(m, n->group_id), now_ms, &s);
	if (expectation_holds(s.expected, now_ms))
		text_format(advice, sizeof(advice), "Wait up to %s for the new master",
			    units_age(expectation_limit_ms(s.expected, now_ms), time));
	return action_block(a,
			    "the Sentinels are about to replace it: if it served clients "
			    "again now, their writes would be lost. %s",
			    advice);
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = blocked_node(m, &a->on);
	const struct script *s = n ? node_script(n) : NULL;
	struct plan *p;

	if (!s)
		return action_block(a, "no server answers BUSY. A script can be stopped only after "
				       "busy-reply-threshold, by default 5 s");
	a->on.node_id = n->id;
	action_node_prepare(a, m);
	if (s->kind == SCRIPT_OTHER)
		return action_block(a, "a command of a module blocks it, which no KILL stops");
	if (script_kill_is_too_late(m, n, now_ms))
		return block_until_replaced(a, m, n, now_ms);
	action_set_argv(
	    a, 2,
	    (const char *const[]){s->kind == SCRIPT_FUNCTION ? "FUNCTION" : "SCRIPT", "KILL"});
	p = a->plan = mem_alloc(sizeof(*p));
	script_text(n, p->script, sizeof(p->script));
	return true;
}

static bool has_replica(const struct model *m, const struct node *n)
{
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	for (size_t i = 0; g && model_node_resolve(m, g->master_id) == n->id && i < g->member_count;
	     i++) {
		const struct node *member = model_node(m, g->member_ids[i]);

		if (member && node_says_replica(member))
			return true;
	}
	return false;
}

static void describe_alternatives(struct action *a, const struct model *m)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);

	sheet_line_add(&a->sheet, HEALTH_WARNING, "wait",
		       "if it ends by itself, nothing is lost; no timeout ends it");
	if (!has_replica(m, model_node(m, a->target_ids[0]))) {
		sheet_line_add(&a->sheet, HEALTH_WARNING, "stop it",
			       "kill its service: unsaved writes are lost");
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_WARNING, "fail over", "%s",
		       d && d->kind == KIND_SENTINEL
			   ? "the Sentinels do that after down-after, or do it manually"
			   : "a replica has the data from before the script");
	sheet_line_add(&a->sheet, HEALTH_WARNING, "stop it",
		       "kill its service, and keep it from restarting until a replica is master: "
		       "it could come back with old data");
}

/* A replaced master that serves again is a second master until it is demoted. */
static void warn_if_replaced(struct action *a, const struct model *m, const struct node *n)
{
	if (server_last_role(n) == ROLE_MASTER && restart_needs_replicaof(m, n))
		sheet_line_add(&a->sheet, HEALTH_CRITICAL, "replaced",
			       "it comes back as a second master, whose writes will be lost: type "
			       ":demote immediately");
}

static void describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	const struct plan *p = a->plan;
	char since[UNITS_FOR_BYTES], client[160];

	if (!p || !n || !node_script(n))
		return;
	sheet_subject_add(&a->sheet, HEALTH_CRITICAL, ABOUT_PRESENT,
			  "%s blocks it%s: no client is served", p->script,
			  units_for(now_ms, n->info_at_ms, since));
	script_senders_text(n, client, sizeof(client));
	if (client[0])
		sheet_line_add(&a->sheet, HEALTH_OK, "sent by", "likely %s", client);
	if (!node_script(n)->is_unkillable) {
		sheet_line_add(&a->sheet, HEALTH_OK, "then",
			       "its client gets an error. No data changes: the server refuses to "
			       "stop a script that has written");
		warn_if_replaced(a, m, n);
		return;
	}
	sheet_line_add(&a->sheet, HEALTH_CRITICAL, "UNKILLABLE",
		       "the server has refused to stop it");
	describe_alternatives(a, m);
}

static void replied(struct action *a, const struct model *m, size_t index,
		    const struct action_reply *reply, int64_t now_ms)
{
	(void)index;
	a->replied_ms = now_ms;
	if (reply->answer != ANSWER_REFUSED) {
		action_go_on(a, reply->answer == ANSWER_OK ? ACTION_ACCEPTED : ACTION_SENT,
			     "%s, waiting until it serves clients again", reply->text);
	} else if (reply->detail == DETAIL_NO_SCRIPT_RUNS) {
		action_end(a, ACTION_VERIFIED, "nothing was stopped: it had ended by itself");
	} else if (reply->detail == DETAIL_SCRIPT_HAS_WRITTEN) {
		action_end(
		    a, ACTION_REFUSED,
		    "it cannot be stopped (UNKILLABLE): it has written, or came from a master");
		a->sheet.line_count = 0;
		describe_alternatives(a, m);
	} else {
		action_end(a, ACTION_REFUSED, "refused: %s", reply->text);
	}
}

static bool serves_again(const struct action *a, const struct node *n)
{
	return n && a->replied_ms != 0 && node_answers(n) && n->info_at_ms >= a->replied_ms;
}

/*
 * Lists the clients right after the script has ended, while the script is still its sender's last
 * command.
 */
static bool next_query(struct action *a, const struct model *m, int64_t now_ms,
		       struct action_query *out)
{
	const struct plan *p = a->plan;
	const struct node *n = model_node(m, a->target_ids[0]);

	(void)now_ms;
	*out = (struct action_query){
	    .node_id = a->target_ids[0], .parser = READS_CLIENTS, .argv = {"CLIENT", "LIST"}};
	return p && a->stage == ACTION_ACCEPTED && !p->is_listed && serves_again(a, n) &&
	       !client_list_is_long(n);
}

static void handle_query_reply(struct action *a, const struct model *m, const struct query_reply *r,
			       int64_t now_ms)
{
	struct plan *p = a->plan;
	char client[sizeof(p->sender)];

	(void)m;
	(void)now_ms;
	p->is_listed = true;
	for (size_t i = 0; r->answer == ANSWER_OK && i < r->clients->count; i++) {
		const struct client_entry *c = &r->clients->clients[i];

		if (!c->runs_script)
			continue;
		client_text(c->name, c->user, c->host, client, sizeof(client));
		if (p->sender[0] && strcmp(p->sender, client) != 0) {
			p->sender[0] = '\0';
			return;
		}
		memcpy(p->sender, client, sizeof(client));
	}
}

static void check_progress(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct node *n = model_node(m, a->target_ids[0]);
	const struct plan *p = a->plan;

	if (serves_again(a, n) &&
	    (p->is_listed || client_list_is_long(n) || a->stage == ACTION_SENT))
		action_end(a, ACTION_VERIFIED, "%s has ended, and the server answers again%s%s",
			   p->script, p->sender[0] ? "; likely sent by " : "", p->sender);
	else if (now_ms - a->sent_ms > STOP_TIMEOUT_MS && a->stage == ACTION_ACCEPTED &&
		 is_blocked(n))
		action_end(a, ACTION_FAILED,
			   "a script blocks it again: stop the program that sends it");
	else if (now_ms - a->sent_ms > 2 * STOP_TIMEOUT_MS)
		action_end(a, ACTION_UNKNOWN, "the server still does not answer");
}

const struct action_kind action_stop_script = {
    .name = "stop-script",
    .label = "Stop the script",
    .help = "kill a blocking script that has not written",
    .impact = "the script's client gets an error",
    .needs_confirm = true,
    .changes = true,
    .yields = true,
    .is_aimed = true,
    .applies = applies,
    .prepare = prepare,
    .brief = describe,
    .replied = replied,
    .follow = check_progress,
    .inquire = next_query,
    .informed = handle_query_reply,
};
