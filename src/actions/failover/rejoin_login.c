#include "actions/failover/rejoin_login.h"

#include "actions/action/action.h"
#include "analysis/state/server_state.h"
#include "model/server_config.h"

/* The warning disappears this soon after the operator has set the password. */
#define REREAD_MS 2000

/* A denial would add to the server's ACL LOG, so a poll must have read a setting before. */
static bool allows_config_get(const struct node *n)
{
	if (!node_answers(n) || n->config_refused != ERROR_NONE)
		return false;
	for (size_t i = 0; i < CONFIG_COUNT; i++)
		if (n->config[i] != FACT_UNKNOWN)
			return true;
	return false;
}

/* Returns NULL unless the master can be demoted now, and its successor may require a login. */
static const struct node *guarded_successor(const struct action *a, const struct model *m)
{
	const struct node *n = model_node(m, a->failover.effect.candidate_id);

	if (!n || !node_answers(n) || n->link.open ||
	    !server_acts_as_master(model_node(m, a->old_master_id)))
		return NULL;
	return n;
}

/*
 * redoubt's own login proves little, because it may use an ACL user or TLS. The group's replicas
 * log in if the successor has a masterauth itself.
 */
static bool is_missing(const struct action *a, const struct model *m)
{
	const struct node *successor = guarded_successor(a, m);
	const struct rejoin_login *l = &a->failover.login;

	if (!successor || successor->id != l->successor_id ||
	    l->values[MASTER_PASSWORD] != LOGIN_IS_EMPTY)
		return false;
	if (l->values[SUCCESSOR_PASSWORD] == LOGIN_IS_SET)
		return l->values[SUCCESSOR_USER] != LOGIN_UNREAD;
	return model_node(m, a->old_master_id)->link.open && server_has_password(successor);
}

/* Returns LOGIN_SETTINGS if no query is due. */
static enum login_setting next_setting(const struct action *a, const struct model *m,
				       int64_t now_ms)
{
	const struct rejoin_login *l = &a->failover.login;

	if (l->values[MASTER_PASSWORD] == LOGIN_UNREAD)
		return MASTER_PASSWORD;
	if (l->values[MASTER_PASSWORD] != LOGIN_IS_EMPTY)
		return LOGIN_SETTINGS;
	if (l->values[SUCCESSOR_PASSWORD] == LOGIN_UNREAD)
		return SUCCESSOR_PASSWORD;
	if (l->values[SUCCESSOR_PASSWORD] == LOGIN_IS_SET &&
	    l->values[SUCCESSOR_USER] == LOGIN_UNREAD)
		return SUCCESSOR_USER;
	return is_missing(a, m) && now_ms - l->asked_ms >= REREAD_MS ? MASTER_PASSWORD
								     : LOGIN_SETTINGS;
}

bool rejoin_login_inquire(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_query *out)
{
	const struct node *successor = guarded_successor(a, m);
	struct rejoin_login *l = &a->failover.login;

	if (!a->on.is_attended || a->sheet.state != SHEET_CONFIRM || !successor)
		return false;
	if (l->successor_id != successor->id)
		*l = (struct rejoin_login){.successor_id = successor->id};
	enum login_setting setting = next_setting(a, m, now_ms);
	const struct node *n =
	    setting == MASTER_PASSWORD ? model_node(m, a->old_master_id) : successor;

	if (setting == LOGIN_SETTINGS || !allows_config_get(n))
		return false;
	l->asked = setting;
	l->asked_ms = now_ms;
	*out = (struct action_query){
	    .node_id = n->id,
	    .parser = READS_IS_SET,
	    .argv = {"CONFIG", "GET", setting == SUCCESSOR_USER ? "masteruser" : "masterauth"}};
	return true;
}

void rejoin_login_informed(struct action *a, const struct model *m, const struct query_reply *r,
			   int64_t now_ms)
{
	enum login_value *value = &a->failover.login.values[a->failover.login.asked];

	if (r->answer != ANSWER_OK || r->number == FACT_UNKNOWN)
		*value = LOGIN_UNREADABLE;
	else
		*value = r->number != 0 ? LOGIN_IS_SET : LOGIN_IS_EMPTY;
	action_brief_again(a, m, now_ms);
}

void rejoin_login_describe(struct action *a, const struct model *m)
{
	char master_addr[ENDPOINT_TEXT_BYTES], successor_addr[ENDPOINT_TEXT_BYTES];

	if (!is_missing(a, m))
		return;
	const struct node *master = model_node(m, a->old_master_id);
	/* Beside a user for replication, the default user may need no password. */
	bool has_user = a->failover.login.values[SUCCESSOR_USER] == LOGIN_IS_SET;

	sheet_line_add(&a->sheet, HEALTH_WARNING, "old master",
		       "%s has no %s, so it %s log in to %s as a replica: set %s first",
		       endpoint_format(&master->addr, master_addr),
		       master->info.valkey ? "primaryauth" : "masterauth",
		       has_user ? "may be unable to" : "cannot",
		       endpoint_format(&guarded_successor(a, m)->addr, successor_addr),
		       has_user ? "the replicas' user and password" : "it");
}
