#include "analysis/remedy/leads.h"

#include <ctype.h>
#include <string.h>

#include "analysis/membership/lookalike.h"
#include "analysis/plan/plan_text.h"
#include "analysis/sentinel/promotion_acl.h"
#include "analysis/state/group_state.h"
#include "base/text.h"
#include "model/clients/client_errors.h"
#include "model/load/slow_calls.h"
#include "model/replication/full_resync.h"

#define USER_BYTES_EXACT 40

#include "analysis/remedy/lead_tables.h"

#define COUNT(table) (sizeof(table) / sizeof((table)[0]))

static const enum remedy_id no_remedies[] = {REMEDY_NONE};

const enum remedy_id *form_remedies(enum plan_form form)
{
	return form < COUNT(of_form) ? of_form[form] : no_remedies;
}

static const enum remedy_id *fact_remedies(enum server_fact_kind kind)
{
	return of_fact[kind];
}

/* --- lists ------------------------------------------------------------------------------------ */

static bool is_withheld(const struct model *m, const struct remedy_choice *choice)
{
	return remedy_row(choice->id)->builds_up &&
	       lookalike_withholds(m, model_deployment(m, choice->about.deployment_id),
				   model_group(m, choice->about.group_id));
}

void leads_add(const struct model *m, const struct remedy_choice *choice, struct leads *out)
{
	struct remedy_servers servers;

	for (size_t i = 0; i < out->count; i++)
		if (out->items[i].id == choice->id && strcmp(out->items[i].name, choice->name) == 0)
			return;
	if (out->count < LEADS_MAX && remedy_servers_of(m, choice, &servers) &&
	    !is_withheld(m, choice) &&
	    precondition_holds(m, remedy_row(choice->id)->when,
			       servers.count > 0 ? servers.nodes[0] : NULL))
		out->items[out->count++] = *choice;
}

static void add_row_with_client(const struct model *m, const enum remedy_id *row,
				const struct problem *about, const struct action_target *client,
				struct leads *out)
{
	struct remedy_choice choice = {.about = *about, .client = *client};

	for (; *row != REMEDY_NONE; row++) {
		choice.id = *row;
		leads_add(m, &choice, out);
	}
}

static void add_row(const struct model *m, const enum remedy_id *row, const struct problem *about,
		    struct leads *out)
{
	const struct action_target client = action_target_of_problem(m, about);

	add_row_with_client(m, row, about, &client, out);
}

static void add_named(const struct model *m, enum remedy_id id, const struct problem *about,
		      const char *name, const char *value, struct leads *out)
{
	struct remedy_choice choice = {.id = id, .about = *about};

	text_format(choice.name, sizeof(choice.name), "%s", name);
	text_format(choice.value, sizeof(choice.value), "%s", value);
	leads_add(m, &choice, out);
}

/* Without a remedy that has a reason, the operator gets the fact and the place of the log. */
static void add_log_if_empty(const struct model *m, const struct problem *about, struct leads *out)
{
	if (out->count == 0)
		leads_add(m, &(struct remedy_choice){.id = REMEDY_LOG, .about = *about}, out);
}

void leads_of_row(const struct model *m, const enum remedy_id *row, const struct problem *about,
		  struct leads *out)
{
	add_row(m, row, about, out);
	add_log_if_empty(m, about, out);
}

static void add_min_replicas(const struct model *m, enum remedy_id id, const struct problem *about,
			     int64_t count, struct leads *out)
{
	char value[24];

	text_format(value, sizeof(value), "%lld", (long long)(count > 0 ? count : 0));
	add_named(m, id, about, "min-replicas-to-write", value, out);
}

/* --- ACL rules -------------------------------------------------------------------------------- */

bool acl_rule_of(char sign, const char *command, char out[static ACL_RULE_BYTES])
{
	text_format(out, ACL_RULE_BYTES, "%c%s", sign, command);
	for (char *at = out + 1; *at; at++) {
		*at = *at == ' ' ? '|' : (char)tolower((unsigned char)*at);
		if (!strchr("abcdefghijklmnopqrstuvwxyz0123456789_-.:@/|", *at))
			return false;
	}
	return command[0] != '\0';
}

bool acl_user_is_exact(const char *user)
{
	return user[0] && strlen(user) < USER_BYTES_EXACT && !strchr(user, '\\');
}

/* Returns "" unless all connections of that client have the same user. */
static const char *user_of(const struct node *n, const struct action_target *aim)
{
	const struct clients *c = node_clients(n);
	const char *user = aim->user;

	for (size_t i = 0; c && !aim->user[0] && i < c->application_count; i++) {
		const struct application *a = &c->applications[i];

		if (!client_kind_may_be_closed(a->kind) || strcmp(a->name, aim->name) != 0 ||
		    strcmp(a->host, aim->host) != 0)
			continue;
		if (user[0] && strcmp(user, a->user) != 0)
			return "";
		user = a->user;
	}
	return user;
}

void leads_of_aim(const struct model *m, const struct problem *about,
		  const struct action_target *aim, struct leads *out)
{
	const struct node *n = model_node(m, about->node_id);
	const char *user = n ? user_of(n, aim) : "";
	char rule[ACL_RULE_BYTES];

	if (acl_user_is_exact(user) &&
	    acl_rule_of('-', aim->kind == ACTION_TARGET_MONITORS ? "MONITOR" : aim->command, rule))
		add_named(m, REMEDY_ACL_DENY, about, user, rule, out);
}

static void add_permission(const struct model *m, const struct problem *p, const struct node *n,
			   struct leads *out)
{
	const struct culprit *sentinel = culprit_of(n, FAULT_NO_HELLO);
	const char *user = "", *command = promotion_denied_command(n, &user);
	char rule[ACL_RULE_BYTES];

	if (p->kind == PROBLEM_CHANNEL_FORBIDDEN && sentinel && acl_user_is_exact(sentinel->user))
		add_named(m, REMEDY_ACL_ALLOW, p, sentinel->user, "&__sentinel__:hello", out);
	if (p->kind == PROBLEM_PROMOTION_DENIED && command && acl_user_is_exact(user) &&
	    acl_rule_of('+', command, rule))
		add_named(m, REMEDY_ACL_ALLOW, p, user, rule, out);
}

/* --- problems, steps and facts ---------------------------------------------------------------- */

void leads_of_problem(const struct model *m, const struct problem *p, int64_t now_ms,
		      struct leads *out)
{
	const struct node *n = model_node(m, p->node_id);
	bool is_about_link = p->kind == PROBLEM_CUT_OFF || p->kind == PROBLEM_RESYNC_FAILS;
	struct replication_fault fault;

	if (n)
		add_permission(m, p, n, out);
	if (n && is_about_link && replication_fault_of(m, n, now_ms, &fault) &&
	    of_link_fault[fault.cause][0] != REMEDY_NONE)
		add_row(m, of_link_fault[fault.cause], p, out);
	else
		add_row(m, problem_advice(m, p)->remedies, p, out);
}

void leads_of_step(const struct model *m, const struct plan_step *step, int64_t now_ms,
		   struct leads *out)
{
	struct problem about = step->about;
	const struct node *n = model_node(m, about.node_id);
	const struct group *g = model_group(m, about.group_id);

	if (about.other_id == 0)
		about.other_id = step->servers[0].target_id;
	if (step->form == STEP_FIX || step->form == STEP_FIX_FIRST)
		leads_of_problem(m, &about, now_ms, out);
	else if (step->form == STEP_LOWER_MIN_REPLICAS && n)
		add_min_replicas(m, REMEDY_LOWER_MIN_REPLICAS, &about, n->info.good_replicas, out);
	else if (step->form == STEP_RESTORE_MIN_REPLICAS && g && min_replicas_to_restore(m, g) > 0)
		add_min_replicas(m, REMEDY_CONFIG_SET, &about, min_replicas_to_restore(m, g), out);
	else
		add_row(m, form_remedies(step->form), &about, out);
	add_log_if_empty(m, &about, out);
}

static bool is_alone(const struct model *m, const struct node *n)
{
	const struct group *g = model_group(m, n->group_id);

	return !g || (g->member_count <= 1 && g->view_count == 0);
}

/* Returns the client that has most of the server's connections, if they were listed. */
static struct action_target largest_client(const struct node *n)
{
	const struct clients *c = node_clients(n);

	for (size_t i = 0; c && i < c->application_count; i++)
		if (c->applications[i].count * 2 > c->total)
			return action_target_of_application(&c->applications[i]);
	return (struct action_target){.kind = ACTION_TARGET_NONE};
}

static struct action_target client_of_fact(const struct server_fact *f)
{
	if (f->kind == SERVER_FACT_CONNECTIONS)
		return largest_client(f->node);
	if (f->client)
		return action_target_of_slow_call(0, false, f->command, f->client->client,
						  f->client->addr);
	return (struct action_target){.kind = ACTION_TARGET_NONE};
}

/* Of two masters with one history, the copy is the one without replicas and Sentinels. */
void leads_of_fact(const struct model *m, const struct server_fact *f, struct leads *out)
{
	const struct node *n = f->node;
	const struct node *copy =
	    f->kind == SERVER_FACT_SHARED_HISTORY ? master_with_shared_history(m, n) : NULL;

	if (copy && is_alone(m, n) && !is_alone(m, copy)) {
		n = copy;
		copy = f->node;
	}
	const struct problem about = {.deployment_id = n->deployment_id,
				      .group_id = n->group_id,
				      .node_id = n->id,
				      .other_id = copy && is_alone(m, copy) ? copy->id : 0};
	const struct action_target client = client_of_fact(f);

	add_row_with_client(m, fact_remedies(f->kind), &about, &client, out);
	add_log_if_empty(m, &about, out);
}

/* A running server is backed up by its action, and not by copying its old file. */
static bool is_done_on_host(const struct model *m, const struct plan_step *step)
{
	bool has_server = step->kind == PLAN_FIX;

	for (size_t i = 0; i < step->server_count && !has_server; i++) {
		const struct plan_step one = plan_step_at(step, i);

		has_server = !plan_action_at(m, &one, 0);
	}
	return has_server && plan_form_is_on_host(step->form);
}

enum step_lead step_lead_of(const struct model *m, const struct plan_step *step, int64_t now_ms,
			    const char **action)
{
	*action = plan_action(m, step, now_ms);
	if (!*action && step->kind != PLAN_FIX && step->is_ready)
		*action = plan_action_at(m, step, 0);
	if (*action)
		return LEAD_TO_ACTION;
	if (is_done_on_host(m, step))
		return LEAD_TO_HOST;
	return step->is_ready ? LEAD_TO_REMEDIES : LEAD_TO_EARLIER;
}
