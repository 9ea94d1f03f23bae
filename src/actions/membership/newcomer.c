/* Defines the two actions that add a server: chooses the master for a newcomer, checks the
 * deployment's side, and writes the dialog. */
#include <string.h>
#include <strings.h>

#include "actions/commands/nodes.h"
#include "actions/commands/targeted.h"
#include "actions/membership/newcomer_private.h"
#include "analysis/health/availability.h"
#include "analysis/host/spare_replicas.h"
#include "analysis/replication/redundancy.h"
#include "analysis/restart/restart_config.h"
#include "analysis/state/server_state.h"
#include "base/loopback.h"
#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "io/redis/credentials.h"
#include "model/address.h"
#include "model/failover/group_failover.h"
#include "model/short_names.h"
#include "model/switchover/unfinished_switchover.h"

#define NEWCOMER_PORT 6379

const char *newcomer_parse_address(const char *typed, struct endpoint *out)
{
	if (strchr(typed, '@') || strstr(typed, "://"))
		return "the address must be HOST:PORT, without a scheme or a password";
	if (strchr(typed, ' ') || !endpoint_parse(out, typed, NEWCOMER_PORT) ||
	    endpoint_is_unix(out) || endpoint_is_mistyped(out))
		return "the address must be HOST:PORT";
	return NULL;
}

/* --- the master ------------------------------------------------------------------------------- */

static const struct node *working_master(const struct model *m, const struct group *g)
{
	const struct node *n = g ? model_node(m, g->master_id) : NULL;

	return n && node_answers(n) && node_says_master(n) ? n : NULL;
}

static bool can_be_chosen(const struct model *m, const struct group *g, const struct endpoint *addr)
{
	return working_master(m, g) && !node_is_at(m, working_master(m, g), addr);
}

const struct group *newcomer_neediest_shard(const struct model *m, const struct deployment *d,
					    const struct endpoint *addr)
{
	const struct group *g = d->cluster ? largest_shard_without_replica(m, d) : NULL;

	/* A master without slots is probably the start of a new shard. */
	for (size_t i = 0; !g && d->cluster && i < d->group_count; i++)
		if (d->groups[i]->member_count == 1 && can_be_chosen(m, d->groups[i], addr))
			g = d->groups[i];
	return g;
}

/* Any master can introduce a node to its cluster. */
static const struct group *choose_group(const struct action *a, const struct model *m,
					const struct deployment *d)
{
	const struct node *n = model_node(m, a->on.node_id);
	const struct group *g = model_group(m, n && n->group_id ? n->group_id : a->on.group_id);

	if (g && g->deployment_id == d->id &&
	    (newcomer_attaches(a) || can_be_chosen(m, g, &a->on.newcomer.addr)))
		return g;
	for (size_t i = 0; i < d->group_count; i++)
		if (can_be_chosen(m, d->groups[i], &a->on.newcomer.addr))
			return d->groups[i];
	return d->group_count > 0 ? d->groups[0] : NULL;
}

static bool next_master(const struct action *a, const struct model *m, bool backwards,
			uint32_t *node_id)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	size_t count = d ? d->group_count : 0, at = 0;

	while (at < count && d->groups[at]->id != a->on.group_id)
		at++;
	for (size_t i = 1; i < count; i++) {
		const struct group *g = d->groups[(backwards ? at + count - i : at + i) % count];

		if (!can_be_chosen(m, g, &a->on.newcomer.addr))
			continue;
		*node_id = g->master_id;
		return true;
	}
	return false;
}

/* redoubt's name for a standalone master may work only here, whereas a replica's is proven. */
static struct endpoint address_for_replicas(const struct model *m, const struct group *g,
					    const struct node *master)
{
	FOR_EACH_MEMBER(n, m, g)
		if (g->view_count == 0 && server_is_linked(n) &&
		    node_is_at(m, master, &n->info.master) &&
		    !endpoint_is_loopback(&n->info.master))
			return n->info.master;
	return master->addr;
}

static bool name_master(struct action *a, const struct model *m, const struct group *g,
			const struct node *master)
{
	struct newcomer *p = a->plan;
	char addr[ENDPOINT_TEXT_BYTES];

	p->master =
	    master->member ? address_for_peers(m, master) : address_for_replicas(m, g, master);
	p->master_bus_port = master->member ? master->member->bus_port : 0;
	memcpy(p->master_id, master->cluster_id, sizeof(p->master_id));
	if (p->is_cluster && !endpoint_is_numeric(&p->master))
		return action_block(a, "the IP address of %s is not known yet",
				    endpoint_format(&master->addr, addr));
	return !endpoint_is_set(&p->server.addr) || !endpoint_equal(&p->master, &master->addr) ||
	       action_check_address(a, m, master, &p->server);
}

/* --- the actions ------------------------------------------------------------------------------ */

static void begin_plan(struct action *a, const struct deployment *d)
{
	struct newcomer *p = a->plan = mem_alloc(sizeof(*p));

	p->server.addr = a->on.newcomer.addr;
	for (size_t i = 0; i < CONFIG_COUNT; i++)
		p->server.config[i] = FACT_UNKNOWN;
	p->is_cluster = d && d->kind == KIND_CLUSTER;
	a->by_commands = a->needs_dialog = a->sheet.lists_commands = true;
	if (endpoint_is_set(&p->server.addr))
		endpoint_format(&p->server.addr, a->subject);
	/* Without an address, the dialog does not reach its confirmation. */
	text_format(a->sheet.confirm, sizeof(a->sheet.confirm), "%s",
		    a->subject[0] ? a->subject : "ADDRESS");
	a->sheet.confirm_what = "the new server";
}

static bool check_group(struct action *a, const struct model *m, const struct group *g,
			int64_t now_ms)
{
	if (!working_master(m, g))
		return action_block(
		    a, "%s has no master that answers: follow the recovery plan (!)", g->name);
	if (group_failover_running(m, g, now_ms))
		return action_block(a, "a failover is running");
	return !group_has_unfinished_switchover(m, g) ||
	       action_block(a, "a switchover is unfinished: type :repair first");
}

static bool prepare(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, a->on.deployment_id);
	const struct group *g = d ? choose_group(a, m, d) : NULL;
	struct action_command main;

	begin_plan(a, d);
	if (!g)
		return action_block(a, "no master is known yet");
	if (!newcomer_attaches(a) && d->kind != KIND_CLUSTER)
		return action_block(a, "this is no cluster: add a replica with :replicate ADDRESS");
	a->on.group_id = g->id;
	if (!check_group(a, m, g, now_ms))
		return false;
	a->master_id = a->target_ids[a->target_count++] = working_master(m, g)->id;
	text_format(a->whom, sizeof(a->whom), "%s", a->subject[0] ? a->subject : "a new server");
	if (!name_master(a, m, g, working_master(m, g)))
		return false;
	newcomer_step_command(a->plan, newcomer_attaches(a) ? JOIN_ATTACH : JOIN_MEET, &main);
	a->argc = main.argc;
	memcpy(a->argv, main.argv, sizeof(a->argv));
	return true;
}

/* --- the dialog: the address, the question about the password, and the facts ------------------ */

#define NOTE(...) sheet_line_add(&a->sheet, HEALTH_OK, __VA_ARGS__)
#define WARN(...) sheet_line_add(&a->sheet, HEALTH_WARNING, __VA_ARGS__)

static bool has_address(const struct action *a)
{
	return endpoint_is_set(&a->on.newcomer.addr);
}

static enum sheet_state newcomer_awaits(const struct action *a)
{
	return has_address(a) ? SHEET_ASKS : SHEET_VALUE;
}

void newcomer_ask_login(struct action *a)
{
	if (a->sheet.state != SHEET_ASKS)
		return;
	a->sheet.state = SHEET_VALUE;
	a->sheet.outcome[0] = '\0';
	text_format(a->sheet.value, sizeof(a->sheet.value),
		    "yes to send redoubt's password to this address");
}

static bool newcomer_take_value(struct action *a, const struct model *m, const char *typed,
				int64_t now_ms)
{
	struct endpoint addr;
	const char *error = NULL;

	if (has_address(a) && (strcasecmp(typed, "yes") == 0 || strcasecmp(typed, "y") == 0))
		a->on.newcomer.may_log_in = true;
	else if (has_address(a))
		error = "nothing was sent";
	else if (!(error = newcomer_parse_address(typed, &addr)))
		a->on.newcomer.addr = addr;
	if (error)
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", error);
	else
		action_reopen(a, m, now_ms);
	return !error;
}

void newcomer_refuse(struct action *a)
{
	targeted_block(a, "%s", a->blocked);
}

/* --- the dialog: facts ------------------------------------------------------------------------ */

static bool is_inspected(const struct action *a)
{
	return ((const struct newcomer *)a->plan)->asked_ms != 0 && a->blocked[0] == '\0';
}

static void describe_login(struct action *a)
{
	const struct newcomer *p = a->plan;

	if (p->login == LOGIN_NEEDS_PASSWORD)
		NOTE("masterauth",
		     "missing or different: redoubt sets it to the master's password");
	else if (p->login == LOGIN_NEEDS_NONE)
		NOTE("masterauth", "will be cleared, because the master has no password");
	else if (p->login == LOGIN_MISSING)
		WARN("masterauth", "not set: if the master needs a login, first set masteruser and "
				   "masterauth there as on the other members");
	else if (p->login == LOGIN_UNKNOWN && p->access.master_login != CREDENTIALS_NO_LOGIN)
		WARN("masterauth", "unknown, and the link needs it: %s",
		     p->errors[QUERY_MASTERAUTH][0] ? p->errors[QUERY_MASTERAUTH]
						    : "the server does not report it");
	if (p->access.is_open && p->access.master_login != CREDENTIALS_NO_LOGIN)
		WARN("no password", "unlike the master, it lets anybody read the data");
}

/*
 * Counts the clients that may write: not the inspection, redoubt's polls, or the Sentinels' two
 * connections each. Only CLIENT LIST shows other redoubts. A node without slots accepts no writes.
 */
static int64_t count_applications(const struct newcomer *p, const struct model *m)
{
	const struct info_facts *f = &p->server.info;
	int64_t count = max_i64(f->connected_clients, 0) - 1 - 2 * p->sentinels;

	if (p->is_cluster)
		return 0;
	FOR_EACH_MODEL_NODE(n, m)
		count -= node_is_connected(n) && strcmp(n->run_id, f->run_id) == 0;
	return p->applications != FACT_UNKNOWN ? min_i64(count, p->applications) : count;
}

static void describe_clients(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	int64_t others = count_applications(p, m);

	if (others > 0)
		WARN("in use?", "%lld other client%s connected to it, and could no longer write",
		     (long long)others, others == 1 ? " is" : "s are");
}

/* newcomer_is_fit refuses a server that is known to have too few. */
static void describe_databases(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;
	enum server_config setting = server_databases_setting(&p->server);
	int64_t last = 0;

	FOR_EACH_NODE(n, m, a->on.deployment_id)
		if (newcomer_gets_data_of(a, m, n))
			last = max_i64(last, n->info.last_database);
	if (server_databases(&p->server) == FACT_UNKNOWN &&
	    last >= server_config_of(&p->server, setting, NULL))
		WARN("databases",
		     "it does not report %s, which must be above %lld to load the data",
		     server_config_name(setting), (long long)last);
}

static void describe_functions(struct action *a, const struct model *m)
{
	char text[SENTENCE_BYTES];

	if (newcomer_lacks_functions(a, m, text))
		WARN("functions", "%s. The result shows the command that copies them", text);
}

static void describe_memory(struct action *a, const struct node *master)
{
	const struct info_facts *f = &((const struct newcomer *)a->plan)->server.info;
	int64_t needed = maxmemory_counted_bytes(&master->info);
	char limit[UNITS_BYTES];

	if (newcomer_attaches(a) && f->maxmemory_bytes > 0 && f->maxmemory_bytes < needed &&
	    f->maxmemory_bytes != master->info.maxmemory_bytes)
		WARN("maxmemory",
		     "only %s, less than the master uses: if promoted, it evicts keys or refuses "
		     "writes",
		     units_bytes(f->maxmemory_bytes, limit));
}

static void describe_file(struct action *a, const struct model *m)
{
	const struct newcomer *p = a->plan;

	if (!newcomer_has_step(p, JOIN_REWRITE))
		return;
	if (p->server.info.has_config_file == 0) {
		WARN("config file", "it has none, so a restart undoes its new settings");
		return;
	}
	config_files_offer(a, m);
	if (a->sheet.needs_files_choice)
		return;
	if (action_rewrite_policy(a, m) == REWRITE_NEVER) {
		WARN("config file", "not rewritten: the result lists what to add to it");
		return;
	}
	NOTE("config file", "the new server's will be rewritten (CONFIG REWRITE)");
	if (restart_user_caveat(&p->server))
		NOTE("restart", "%s", restart_user_caveat(&p->server));
}

static void describe_commands(struct action *a, const struct model *m)
{
	size_t first = a->sheet.line_count;
	char words[SENTENCE_BYTES];
	struct action_command c;

	for (size_t i = 0; action_command_at(a, m, i, &c); i++)
		NOTE(i == 0 ? "commands" : "", "%s %s", a->subject,
		     action_words(c.argc, c.argv, words, sizeof(words)));
	sheet_mark_commands(&a->sheet, first, SHEET_COMMAND);
}

static void ask_for_address(struct action *a, const struct model *m)
{
	const struct group *g = model_group(m, a->on.group_id);

	text_format(a->sheet.value, sizeof(a->sheet.value),
		    "the new server's address, as HOST:PORT");
	NOTE("first", "start an empty server with the same configuration as the members");
	if (newcomer_attaches(a) && g && !redundancy_is_met(m, g) && redundancy_wanted(g) > 0)
		NOTE("or else",
		     "if fewer replicas are intended, press Esc and type :accept-replicas");
}

static void newcomer_describe(struct action *a, const struct model *m, int64_t now_ms)
{
	const struct newcomer *p = a->plan;
	const struct node *master = model_node(m, a->master_id);

	(void)now_ms;
	if (!has_address(a) && a->blocked[0] == '\0')
		ask_for_address(a, m);
	else if (p->asked_ms == 0 && a->blocked[0] == '\0' && a->sheet.value[0] == '\0')
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "inspecting the server");
	if (!master || !is_inspected(a))
		return;
	describe_clients(a, m);
	describe_databases(a, m);
	describe_functions(a, m);
	describe_memory(a, master);
	describe_login(a);
	if (newcomer_attaches(a) && (p->is_never_promoted || a->on.newcomer.is_never_promoted))
		NOTE("promotion", "never: %s %s %s", newcomer_promotion_setting(p),
		     p->is_never_promoted ? "is already" : "is first set to",
		     p->is_cluster ? "yes" : "0");
	if (newcomer_attaches(a) && !p->is_cluster && !p->is_never_promoted &&
	    !a->on.newcomer.is_never_promoted)
		NOTE("promotion", "a failover can promote it; Tab changes that");
	describe_file(a, m);
	describe_commands(a, m);
}

/* --- the dialog: the summary ------------------------------------------------------------------ */

static void summarize_effects(const struct action *a, const struct model *m,
			      const struct node *master, struct sheet_summary *out)
{
	const struct newcomer *p = a->plan;
	const struct info_facts *f = &p->server.info;
	bool is_in_use = count_applications(p, m) > 0;
	char keys[UNITS_BYTES], size[UNITS_BYTES];

	if (f->keys > 0)
		summary_set(
		    out, SUMMARY_LOSS, HEALTH_WARNING,
		    "none: its data (%s key%s) is an older copy, which the master's replaces",
		    units_count(f->keys, keys), f->keys == 1 ? "" : "s");
	else
		summary_set(out, SUMMARY_LOSS, HEALTH_OK, "none: it is empty");
	if (newcomer_attaches(a))
		summary_set(out, SUMMARY_CLIENTS, is_in_use ? HEALTH_WARNING : HEALTH_OK,
			    "%s; the master %s to copy %s key%s (%s in memory)",
			    is_in_use ? "it becomes read-only" : "no interruption",
			    f->keys > 0 ? "may fork" : "forks",
			    units_count(master->info.keys, keys), master->info.keys == 1 ? "" : "s",
			    units_bytes(master->info.used_memory_bytes, size));
	else
		summary_set(out, SUMMARY_CLIENTS, HEALTH_OK, "no interruption");
}

static void summarize_choices(const struct action *a, const struct model *m,
			      struct sheet_summary *out)
{
	uint32_t other;

	out->modes[out->mode_count++] = "ordinary";
	out->modes[out->mode_count++] = "never promoted";
	out->mode = out->modes[a->on.newcomer.is_never_promoted];
	out->can_choose = a->kind->next_candidate(a, m, false, &other);
	out->candidate_label = "master";
	if (out->can_choose)
		text_format(out->candidate, sizeof(out->candidate), "%s",
			    node_short_name(m, model_node(m, a->master_id)));
}

static void summarize_progress(const struct action *a, struct sheet_summary *out)
{
	const struct newcomer *p = a->plan;

	summary_add_step(out, "Repeat the checks", a->command_count > 0);
	summary_add_step(out, "Send the commands", p->step == JOIN_VERIFY);
	summary_add_step(out, "Verify the result", a->stage == ACTION_VERIFIED);
}

static void newcomer_summarize(const struct action *a, const struct model *m, int64_t now_ms,
			       struct sheet_summary *out)
{
	const struct node *master = model_node(m, a->master_id);
	const struct group *g = model_group(m, a->on.group_id);
	char addr[ENDPOINT_TEXT_BYTES];

	(void)now_ms;
	text_format(out->to, sizeof(out->to), "%s", a->whom);
	if (a->stage != ACTION_NONE) {
		summarize_progress(a, out);
		return;
	}
	if (!master || !g)
		return;
	int64_t replicas = redundancy_healthy(m, g);

	if (newcomer_attaches(a))
		summary_set(out, SUMMARY_ACTION, HEALTH_OK,
			    "make it a replica of %s, which has %lld working replica%s%s",
			    endpoint_format(&master->addr, addr), (long long)replicas,
			    replicas == 1 ? "" : "s",
			    node_is_former_master(master) ? " and no slots" : "");
	else
		summary_set(out, SUMMARY_ACTION, HEALTH_OK,
			    "add it to the cluster, as a master without slots");
	if (a->sheet.state == SHEET_VALUE && has_address(a))
		summary_set(out, SUMMARY_ADVICE, HEALTH_WARNING,
			    "CHECK THE ADDRESS: redoubt must log in to inspect %s, so whoever "
			    "answers there learns the password",
			    a->subject);
	if (a->sheet.state == SHEET_CONFIRM)
		summarize_effects(a, m, master, out);
	if (newcomer_attaches(a) && has_address(a) && !a->refusal)
		summarize_choices(a, m, out);
}

/* --- the actions ------------------------------------------------------------------------------ */

static bool is_cluster(const struct model *m, const struct action_context *on, int64_t now_ms)
{
	const struct deployment *d = model_deployment(m, on->deployment_id);

	(void)now_ms;
	return d && d->kind == KIND_CLUSTER;
}

static bool toggle_promotion(const struct action *a, const struct model *m,
			     struct action_context *on)
{
	(void)a, (void)m;
	on->newcomer.is_never_promoted = !on->newcomer.is_never_promoted;
	return true;
}

#define NEWCOMER_CALLBACKS                                                                         \
	.needs_confirm = true, .changes = true, .changes_roles = true, .adds_member = true,        \
	.urgency = URGENCY_PLANNED, .live = true, .yields = true, .prepare = prepare,              \
	.awaits = newcomer_awaits, .take_value = newcomer_take_value, .brief = newcomer_describe,  \
	.summarize = newcomer_summarize, .command_at = newcomer_command_at, .next = newcomer_next, \
	.replied = newcomer_command_replied, .follow = newcomer_follow, .stop = newcomer_stop

const struct action_kind action_add_replica = {
    .name = "add-replica",
    .label = "Add a replica",
    .help = "attach a new server as a replica (:replicate ADDRESS)",
    .undoable = UNDOABLE_ROLES,
    .next_candidate = next_master,
    .next_scope = toggle_promotion,
    NEWCOMER_CALLBACKS,
};

const struct action_kind action_add_node = {
    .name = "add-node",
    .label = "Add a cluster node",
    .help = "join a new server to the cluster (:meet ADDRESS)",
    .applies = is_cluster,
    NEWCOMER_CALLBACKS,
};
