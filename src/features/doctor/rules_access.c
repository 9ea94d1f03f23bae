/* Rules on authentication. They use the servers' error counters, and never read a password. */
#include "features/doctor/rules.h"

#include "base/text.h"
#include "model/replication/full_resync.h"
#include "base/loopback.h"
#include "analysis/state/server_state.h"

static bool cannot_log_in(const struct doctor_ctx *e, const struct node *n, char *text)
{
	const struct node *master = model_node(e->m, n->upstream_id);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!doctor_is_data_node(n) || server_last_role(n) != ROLE_REPLICA ||
	    !server_was_unlinked(n) || !master || !replica_login_fails(n, master) ||
	    full_resync_is_running(e->m, n))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "it has no link to %s, which refuses logins: masterauth is missing or wrong",
		    endpoint_format(&master->addr, addr));
	return true;
}

static bool sentinels_cannot_log_in(const struct doctor_ctx *e, const struct node *n, char *text)
{
	if (e->d->kind != KIND_SENTINEL || !n->said_down || !doctor_is_data_node(n) ||
	    !node_refuses_logins(n))
		return false;
	text_format(
	    text, FINDING_TEXT_BYTES,
	    "Sentinels report it down, but it answers, and refuses logins: their auth-pass is "
	    "missing or wrong");
	return true;
}

/* A reply to CONFIG GET without a login shows that anonymous clients have admin rights. */
static bool lacks_password(const struct doctor_ctx *e, const struct node *n, char *text)
{
	bool is_known, bind_known, is_off = server_config_of(n, CONFIG_PROTECTED, &is_known) == 0;
	int64_t bound = server_config_of(n, CONFIG_LOOPBACK, &bind_known);
	/* Before 7.0, setting bind disables protected mode (networking.c:acceptCommonHandler). */
	bool is_ineffective = bind_known && bound == 0 && !node_version_from(n, 7, 0);

	(void)e;
	if (!doctor_is_data_node(n) || !n->link.open || !is_known || bound == 1 ||
	    (!is_off && !is_ineffective))
		return false;
	text_format(text, FINDING_TEXT_BYTES,
		    "no password, and protected mode %s: anyone who reaches it can do everything",
		    is_off ? "is off" : "does not count before 7.0 where bind is set");
	return true;
}

static bool sentinel_lacks_password(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!n->is_sentinel || !node_is_connected(n) || !n->link.open ||
	    endpoint_is_loopback(&n->addr))
		return false;
	text_format(
	    text, FINDING_TEXT_BYTES,
	    "neither a password nor TLS: anyone who reaches it can fail over and change it");
	return true;
}

static bool settings_hidden(const struct doctor_ctx *e, const struct node *n, char *text)
{
	(void)e;
	if (!doctor_is_data_node(n) || n->config_refused == ERROR_NONE)
		return false;
	text_format(text, FINDING_TEXT_BYTES, "its settings could not be read: %s",
		    n->config_refused == ERROR_NOPERM ? "the user lacks +config|get"
						      : "it has no command CONFIG");
	return true;
}

static const struct doctor_rule rules[] = {
    {.id = "masterauth",
     .severity = FINDING_CRITICAL,
     .what = "a replica cannot log in to its master",
     .why = "The replica gets no data, and cannot be promoted.",
     .advice = "CONFIG SET masterauth <password>, then <rewrite>, on every server. The master "
	       "needs it too, because it can become a replica",
     .source = "replication.c:syncWithMaster",
     .of_node = cannot_log_in},
    {.id = "auth-pass",
     .severity = FINDING_CRITICAL,
     .what = "Sentinels cannot log in to a server",
     .why = "The Sentinels treat that server as down. They replace a healthy master, or fail to "
	    "replace a dead one.",
     .advice = "SENTINEL SET <name> auth-pass <password> on each Sentinel. Before 7.0, also run "
	       "CLIENT KILL TYPE normal on that server, so that the Sentinels log in again",
     .source = "sentinel.c:sentinelSendAuthIfNeeded",
     .of_node = sentinels_cannot_log_in},
    {.id = "no-password",
     .severity = FINDING_WARNING,
     .what = "a server requires no password, and its protected mode is off",
     .why =
	 "Whoever reaches its port can read and delete everything, and gain control of the host.",
     .advice =
	 "1. Have clients log in as user default with the new password. Until step 4, servers "
	 "accept any password\n"
	 "2. On each Sentinel: SENTINEL SET <name> auth-pass <password>\n"
	 "3. On all servers: CONFIG SET masteruser default and CONFIG SET masterauth <password>\n"
	 "4. On all: CONFIG SET requirepass <password> and <rewrite>\n"
	 "\nOr, if clients, replicas and Sentinels all run on the server's host: CONFIG SET "
	 "protected-mode "
	 "yes",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/security/",
     .of_node = lacks_password},
    {.id = "sentinel-no-password",
     .severity = FINDING_WARNING,
     .what = "a Sentinel on the network requires neither a password nor TLS",
     .why = "Anyone who reaches the port can start a failover, and send clients to another master.",
     .advice = "1. Have clients log in to Sentinels as user default with the new password. Until "
	       "step 3, Sentinels accept any password\n"
	       "2. On each Sentinel: SENTINEL CONFIG SET sentinel-pass <password>\n"
	       "3. On each: ACL SETUSER default \"><password>\" and SENTINEL FLUSHCONFIG",
     .source = "https://redis.io/docs/latest/operate/oss_and_stack/management/sentinel/",
     .of_node = sentinel_lacks_password},
    {.id = "settings-hidden",
     .severity = FINDING_INFO,
     .what = "the settings of a server cannot be read",
     .why = "The doctor cannot report risks in settings that it cannot read.",
     .advice = "ACL SETUSER <user> +config|get, or mute this finding",
     .source = "docs/security.md",
     .of_node = settings_hidden},
};

const struct rule_file access_rules = {.subject = "Passwords and permissions",
				       .rules = rules,
				       .count = sizeof(rules) / sizeof(rules[0])};
