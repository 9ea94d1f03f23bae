#include "model/logins.h"

#include <string.h>

#include "model/acl_rights.h"
#include "base/number.h"
#include "base/text.h"

static bool has_rules_since_change(const struct node *n, const struct node *changed)
{
	return node_settings_of(n)->rules_ms >= node_settings_of(changed)->logins_changed_ms;
}

static bool has_login_since_change(const struct node *n, const struct node *changed)
{
	return node_settings_of(n)->login_ms >= node_settings_of(changed)->logins_changed_ms;
}

/* --- clients ---------------------------------------------------------------------------------- */

struct shared_passwords {
	size_t kept, lost;
};

static struct shared_passwords compare_passwords(const char *before, const char *after)
{
	struct shared_passwords count = {0};
	char word[SETTING_VALUE_BYTES];

	while (acl_next_rule(&before, word)) {
		if (!text_starts_with(word, "secret-"))
			continue;
		if (acl_has_rule(after, word) || acl_has_rule(after, "nopass"))
			count.kept++;
		else
			count.lost++;
	}
	return count;
}

static bool find_lost_password(const struct node *master, const struct node *replica,
			       struct lost_password *out)
{
	const char *before = node_settings_of(master)->acl_rules;
	struct lost_password one;

	*out = (struct lost_password){0};
	if (!acl_rules_differ(master, replica))
		return false;
	while (!out->is_certain && acl_next_user(&before, one.user)) {
		const char *after = acl_rules_of(replica, one.user);
		bool is_used = acl_user_client(master, one.user) != NULL;

		if (!after || !acl_has_rule(before, "on") || !(is_used || acl_may_write(before)))
			continue;
		struct shared_passwords count = compare_passwords(before, after);

		one.is_certain = is_used && count.kept == 0;
		if (count.lost > 0 && (one.is_certain || !out->user[0]))
			*out = one;
	}
	return out->user[0] != '\0';
}

bool logins_rules_are_current(const struct node *a, const struct node *b)
{
	return has_rules_since_change(a, b) && has_rules_since_change(b, a);
}

bool logins_find_lost_password(const struct node *master, const struct node *replica,
			       struct lost_password *out)
{
	return logins_rules_are_current(master, replica) &&
	       find_lost_password(master, replica, out);
}

/* --- replicas --------------------------------------------------------------------------------- */

/* With tls-auth-clients-user, a certificate logs a replica in. */
static bool may_accept_certificate(const struct node *n)
{
	return n->certificate_s != 0 && node_version_from(n, n->info.valkey ? 9 : 8, 0);
}

/* Without ACL rules, a login is compared with requirepass, or else with the replica's own. */
static bool is_unlike(const char *login, const struct node *successor)
{
	const struct node_settings *s = node_settings_of(successor);
	const char *rest = login, *own = s->replication_login;
	char secret[SETTING_VALUE_BYTES], user[SETTING_VALUE_BYTES];

	acl_users_next(&rest, secret);
	bool is_default = !acl_users_next(&rest, user) || strcmp(user, "default") == 0;

	if (is_default && strcmp(s->required_password, "none") != 0)
		return !acl_users_contain(s->required_password, secret);
	return successor->info.role == ROLE_REPLICA && own && strcmp(own, "none") != 0 &&
	       strcmp(own, login) != 0;
}

static enum replica_login judge_without_rules(const char *login, const struct node *successor)
{
	if (!node_settings_of(successor)->required_password || !is_unlike(login, successor))
		return REPLICA_LOGIN_PLAUSIBLE;
	if (strcmp(login, "none") != 0)
		return REPLICA_LOGIN_UNLIKE;
	return may_accept_certificate(successor) ? REPLICA_LOGIN_PLAUSIBLE : REPLICA_LOGIN_MISSING;
}

/* Follows replication.c:syncWithMaster and acl.c:authCommand. */
static enum replica_login judge_login(const struct node *n, const struct node *successor)
{
	const char *login = node_settings_of(n)->replication_login;
	char secret[SETTING_VALUE_BYTES], user[SETTING_VALUE_BYTES];

	if (!login || n->config_refused != ERROR_NONE)
		return REPLICA_LOGIN_PLAUSIBLE;
	if (!node_settings_of(successor)->acl_rules)
		return judge_without_rules(login, successor);
	acl_users_next(&login, secret);
	bool has_user = acl_users_next(&login, user);
	const char *rules = acl_rules_of(successor, has_user ? user : "default");
	bool is_on = rules && acl_has_rule(rules, "on");
	bool is_open = is_on && acl_has_rule(rules, "nopass");

	if (strcmp(secret, "none") == 0) {
		if (may_accept_certificate(successor))
			return REPLICA_LOGIN_PLAUSIBLE;
		if (!is_open)
			return REPLICA_LOGIN_MISSING;
	} else if (is_open ? !has_user : !is_on || !acl_has_rule(rules, secret)) {
		/* AUTH without a user is an error where no password is required. */
		return REPLICA_LOGIN_WRONG;
	}
	return acl_may_replicate(rules) ? REPLICA_LOGIN_PLAUSIBLE : REPLICA_LOGIN_DENIED;
}

enum replica_login logins_of_replica(const struct node *n, const struct node *successor)
{
	return has_login_since_change(n, successor) && has_rules_since_change(successor, n)
		   ? judge_login(n, successor)
		   : REPLICA_LOGIN_PLAUSIBLE;
}

const char *logins_refusal_text(const struct node *n, enum replica_login login,
				char out[static SENTENCE_BYTES])
{
	const char *setting = n->info.valkey ? "primaryauth" : "masterauth";

	if (login == REPLICA_LOGIN_MISSING)
		text_format(out, SENTENCE_BYTES, "has no %s", setting);
	else if (login == REPLICA_LOGIN_WRONG)
		text_format(out, SENTENCE_BYTES, "has a wrong %s or user", setting);
	else if (login == REPLICA_LOGIN_UNLIKE)
		text_format(out, SENTENCE_BYTES, "seems to have a wrong %s", setting);
	else
		text_format(out, SENTENCE_BYTES, "has a user that may not replicate");
	return out;
}

/* --- what was not checked -------------------------------------------------------------------- */

static unsigned uncompared_for_clients(const struct node *master, const struct node *replica)
{
	if (node_version_from(replica, 1, 0) && !node_version_from(replica, 6, 0))
		return UNCOMPARED_PASSWORDS;
	if (!master || !node_settings_of(master)->acl_rules ||
	    !node_settings_of(replica)->acl_rules)
		return UNCOMPARED_PASSWORDS | UNCOMPARED_ACLS;
	if (acl_rules_differ(master, replica) && !acl_scope_of(master, replica).has_commands)
		return UNCOMPARED_ACLS;
	return 0;
}

static bool is_masterauth_compared(const struct model *m, const struct group *g,
				   const struct node *replica)
{
	const struct node_settings *s = node_settings_of(replica);

	FOR_EACH_MEMBER(other, m, g)
		if (other != replica && node_answers(other) &&
		    !node_settings_of(other)->replication_login)
			return false;
	return s->acl_rules || s->required_password;
}

unsigned logins_uncompared(const struct model *m, const struct group *g, const struct node *replica)
{
	return uncompared_for_clients(model_node(m, g->master_id), replica) |
	       (is_masterauth_compared(m, g, replica) ? 0U : UNCOMPARED_MASTERAUTH);
}

const char *logins_uncompared_name(enum uncompared bit)
{
	if (bit == UNCOMPARED_MASTERAUTH)
		return "masterauth";
	return bit == UNCOMPARED_ACLS ? "acls" : "passwords";
}

const char *logins_uncompared_text(unsigned set)
{
	if (set & UNCOMPARED_ACLS)
		return set & UNCOMPARED_MASTERAUTH ? "ACLs and masterauth" : "ACLs";
	if (set & UNCOMPARED_PASSWORDS)
		return set & UNCOMPARED_MASTERAUTH ? "passwords" : "client passwords";
	return set ? "masterauth" : "";
}

/* --- for the poller --------------------------------------------------------------------------- */

static bool is_refused_by_a_replica(const struct model *m, const struct group *g,
				    const struct node *n)
{
	FOR_EACH_MEMBER(other, m, g)
		if (other != n && other != model_node(m, g->master_id) &&
		    judge_login(n, other) != REPLICA_LOGIN_PLAUSIBLE)
			return true;
	return false;
}

/* A login is judged by its text, so two replicas that share one have tried it on all replicas. */
static bool replicas_refuse_each_other(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	const char *previous = "";
	size_t sharing = 0;

	FOR_EACH_MEMBER(n, m, g) {
		const char *login = node_settings_of(n)->replication_login;

		if (n == master || !login || n->config_refused != ERROR_NONE)
			continue;
		sharing = strcmp(login, previous) == 0 ? sharing + 1 : 1;
		previous = login;
		if (sharing <= 2 && is_refused_by_a_replica(m, g, n))
			return true;
	}
	return false;
}

bool logins_rules_differ(const struct model *m, const struct node *master)
{
	FOR_EACH_MEMBER(n, m, model_group(m, master->group_id))
		if (acl_rules_differ(master, n))
			return true;
	return false;
}

bool logins_differ(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);
	struct lost_password lost;

	FOR_EACH_MEMBER(n, m, g)
		if (master && n != master &&
		    (find_lost_password(master, n, &lost) ||
		     acl_lost_right(master, n).loss != RIGHT_KEPT))
			return true;
	return master && replicas_refuse_each_other(m, g);
}

bool logins_fail_with_master(const struct model *m, const struct group *g)
{
	const struct node *master = model_node(m, g->master_id);

	if (!master)
		return false;
	FOR_EACH_MEMBER(n, m, g)
		if (n != master && judge_login(n, master) != REPLICA_LOGIN_PLAUSIBLE)
			return true;
	return is_refused_by_a_replica(m, g, master);
}

int64_t logins_last_change_ms(const struct model *m, const struct group *g, const struct node *n)
{
	int64_t last_ms = 0;

	FOR_EACH_MEMBER(other, m, g)
		if (other != n)
			last_ms = max_i64(last_ms, node_settings_of(other)->logins_changed_ms);
	return last_ms;
}
