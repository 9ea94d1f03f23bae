/*
 * Restores the journalled settings, in memory and in the configuration files.
 *
 * A reply proves nothing: a Sentinel that cannot write its file changes the value and answers with
 * an error (sentinel.c:sentinelSetCommand). So each value is read back. An OK counts only where our
 * user may not read the value.
 */
#include <stdio.h>
#include <string.h>

#include "actions/switchover/recovery_private.h"
#include "base/text.h"

bool recovery_wants_value(const struct recovery *r, size_t setting)
{
	return (r->journal->progress.changed | r->changed) >> setting & 1;
}

void recovery_set(struct recovery *r, size_t setting, int64_t value)
{
	const struct journal_setting *s = &r->journal->settings[setting];
	const char *name = setting_key_name(s->key);
	struct recovery_command *c;
	char text[24];

	snprintf(text, sizeof(text), "%lld", (long long)value);
	c = s->key == SETTING_TIMEOUT
		? RECOVERY_SEND(r, s->node, RECOVERY_SETTING, "SENTINEL", "SET", r->journal->name,
				name, text)
		: RECOVERY_SEND(r, s->node, RECOVERY_SETTING, "CONFIG", "SET", name, text);
	if (c) {
		c->setting = setting;
		c->restores = value == s->before;
	}
	r->confirmed &= ~(UINT32_C(1) << setting);
	r->changed |= UINT32_C(1) << setting;
	memcpy(r->changed_run_ids[s->node], r->nodes[s->node].info.run_id, ID_BYTES);
}

static int64_t value_of(const struct recovery *r, size_t setting)
{
	const struct journal_setting *s = &r->journal->settings[setting];
	const struct recovery_node *n = &r->nodes[s->node];

	if (n->reach != REACH_ANSWERED)
		return FACT_UNKNOWN;
	if (s->key == SETTING_TIMEOUT)
		return n->monitors ? n->master.failover_timeout_ms : s->before;
	if (r->values[setting] == FACT_UNKNOWN && s->key == SETTING_PRIORITY)
		return n->info.priority; /* only a replica's INFO has the priority */
	return r->values[setting];
}

/* A new process has loaded its file, and so has shown any temporary value in it. */
static bool has_clean_file(const struct recovery *r, size_t node)
{
	return recovery_identify(r, node).verdict == CONSENT_STRANGER &&
	       strcmp(r->changed_run_ids[node], r->nodes[node].info.run_id) != 0;
}

/*
 * A member that restarts without its replication history cannot be told from another application's
 * server, unless it replicates from the group.
 */
static bool may_be_foreign(const struct recovery *r, size_t node)
{
	return recovery_identify(r, node).verdict == CONSENT_STRANGER &&
	       !r->consent.servers[node].latest.names_member;
}

/*
 * True if the configuration file may hold the temporary value. Sentinels send CONFIG REWRITE
 * whenever they change a node's role or master.
 */
static bool file_may_have_value(const struct recovery *r, size_t setting)
{
	const struct journal *j = r->journal;

	if (has_clean_file(r, j->settings[setting].node))
		return false;
	return j->settings[setting].key != SETTING_TIMEOUT &&
	       !(j->progress.restored >> setting & 1) &&
	       (j->progress.asked != 0 || r->result.master != JOURNAL_OLD_MASTER);
}

static void warn_of_file(struct recovery *r, size_t setting)
{
	const struct journal_setting *s = &r->journal->settings[setting];

	if (r->warned >> setting & 1 || r->nodes[s->node].info.has_config_file == 0)
		return;
	r->warned |= UINT32_C(1) << setting;
	text_append(
	    r->result.temporary, sizeof(r->result.temporary), "%s \"%s %lld\" for %s",
	    r->result.temporary[0]
		? ","
		: "Sentinel may have saved a temporary value: in the configuration file, set",
	    setting_key_name(s->key), (long long)s->before, RECOVERY_ADDR(r, s->node));
}

/*
 * Restores the setting if may_restore is set. Returns true if the setting no longer has a temporary
 * value.
 */
static bool restore(struct recovery *r, size_t setting, bool may_restore)
{
	const struct journal_setting *s = &r->journal->settings[setting];
	int64_t value = value_of(r, setting);
	bool is_confirmed =
	    ((r->journal->progress.restored & ~r->changed) | r->confirmed) >> setting & 1;

	if (value != FACT_UNKNOWN ? !journal_is_temporary(s, value) : is_confirmed) {
		if (!file_may_have_value(r, setting))
			return true;
		if (r->journal->rewrite == REWRITE_NEVER || (r->denied_files & NODE_BIT(s->node)) ||
		    may_be_foreign(r, s->node))
			warn_of_file(r, setting);
		else if (!(r->fresh_files & NODE_BIT(s->node)))
			r->stale_files |= NODE_BIT(s->node);
		return true;
	}
	/* Only a master that shows the temporary value may be the member, with its saved file. */
	if (may_be_foreign(r, s->node) &&
	    (value == FACT_UNKNOWN || !recovery_has_role(r, s->node, ROLE_MASTER))) {
		recovery_add_remark(r, "%s is an unknown process, and was not changed: %s was %lld",
				    RECOVERY_ADDR(r, s->node), setting_key_name(s->key),
				    (long long)s->before);
		return true;
	}
	if (may_restore && r->nodes[s->node].reach == REACH_ANSWERED) {
		recovery_set(r, setting, s->before);
		if (value == FACT_UNKNOWN)
			recovery_add_remark(r, "%s of %s cannot be read, and was set to %lld",
					    setting_key_name(s->key), RECOVERY_ADDR(r, s->node),
					    (long long)s->before);
	}
	r->fresh_files &= ~NODE_BIT(s->node);
	return recovery_mark_incomplete(
	    r, "%s %s %s %lld instead of %lld", RECOVERY_ADDR(r, s->node),
	    value != FACT_UNKNOWN ? "has" : "may have", setting_key_name(s->key),
	    (long long)(value != FACT_UNKNOWN ? value : s->during), (long long)s->before);
}

/*
 * Sends CONFIG REWRITE where needed, except to the nodes in `unready`, which still have a temporary
 * value.
 */
static bool rewrite_files(struct recovery *r, uint64_t unready)
{
	for (size_t i = 0; i < r->journal->node_count; i++) {
		if (has_clean_file(r, i) || may_be_foreign(r, i))
			r->stale_files &= ~NODE_BIT(i);
		if (!(r->stale_files & NODE_BIT(i)))
			continue;
		if (!(unready & NODE_BIT(i)) && r->nodes[i].reach == REACH_ANSWERED)
			RECOVERY_SEND(r, i, RECOVERY_FILE, "CONFIG", "REWRITE");
		recovery_mark_incomplete(r, "%s needs CONFIG REWRITE", RECOVERY_ADDR(r, i));
	}
	return r->stale_files == 0;
}

bool recovery_restore_settings(struct recovery *r, bool roles_are_right)
{
	const struct journal *j = r->journal;
	bool is_busy = recovery_sentinel_is_busy(r);
	uint64_t unready = 0;

	for (size_t i = 0; i < j->setting_count; i++) {
		const struct journal_setting *s = &j->settings[i];
		/*
		 * min-replicas-to-write prevents lost writes, so it stays raised until the roles
		 * are correct.
		 */
		bool may_restore = roles_are_right || (s->key != SETTING_FENCE && !is_busy);

		if (!recovery_wants_value(r, i))
			continue;
		if (j->nodes[s->node].node_id == 0)
			recovery_add_remark(
			    r, "%s is no longer a member, and was not checked: its %s was %lld",
			    RECOVERY_ADDR(r, s->node), setting_key_name(s->key),
			    (long long)s->before);
		else if (!restore(r, i, may_restore))
			unready |= NODE_BIT(s->node);
	}
	r->unrestored = unready;
	return roles_are_right && rewrite_files(r, unready) && unready == 0;
}
