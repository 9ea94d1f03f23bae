/*
 * The fence: min-replicas-to-write at the old master, raised to the number of its replicas before a
 * Sentinel is asked.
 *
 * The queued demotion protects writes only while its connection is open. The fence needs none: once
 * a replica has left to become master, the old master refuses writes, and if none leaves it goes on
 * as before. A server checks this setting before it checks the pause (server.c:processCommand), so
 * clients would get NOREPLICAS in every switchover. Therefore redoubt attaches as many placeholder
 * replicas (src/app/switchover/placeholder_replicas.h). They keep the fence open for as long as
 * redoubt's connections are, and so for as long as the queued demotion holds.
 *
 * The master counts a tail (src/features/lost_writes/tail.h) of any redoubt as a replica, too. The fence does
 * not, so it cannot close when the tail leaves; and the tail leaves at its redoubt's next poll,
 * which comes before the pause expires.
 */
#include <stdio.h>
#include <string.h>

#include "actions/action/acl_probe.h"
#include "base/number.h"
#include "base/text.h"
#include "actions/switchover/sentinel_switchover_private.h"

#define FENCE_SETTING   "min-replicas-to-write"
#define MAX_LAG_SETTING "min-replicas-max-lag"

/* --- preconditions ---------------------------------------------------------------------------- */

/*
 * The first two commands are invalid, and only test permissions. The last one reads the settings,
 * and is repeated after the confirmation.
 */
static bool probe_command(const struct action *a, struct action_command *out)
{
	switch (a->switchover->fence.probes) {
	case 0:
		return acl_probe_command(ACL_PROBE_CONFIG_SET, a->master_id, out);
	case 1:
		return acl_probe_command(ACL_PROBE_REPLCONF, a->master_id, out);
	case FENCE_PROBES - 1:
		return ACTION_COMMAND(out, a->master_id, "CONFIG", "GET", "min-replicas-*");
	default:
		return false;
	}
}

/* Scripts ignore min-replicas-to-write before 6.2.7 (scripting.c:luaRedisGenericCommand). */
static bool fences_scripts(const struct node *n)
{
	const char *patch = strrchr(n->info.version, '.');
	int64_t number = 0;

	return node_version_from(n, 7, 0) ||
	       (patch && number_parse(patch + 1, strlen(patch + 1), 7, INT64_MAX, &number));
}

bool sentinel_fence_probe(const struct action *a, const struct model *m, struct action_command *out)
{
	const struct node *old = model_node(m, a->master_id);

	return a->switchover->fence.why[0] == '\0' && old && fences_scripts(old) &&
	       old->config_refused == ERROR_NONE && probe_command(a, out);
}

/* True if c is the command that the reply belongs to. Replicas get a probe of CONFIG SET too. */
static bool was_sent(const struct action *a, const struct action_command *c)
{
	char words[sizeof(a->may.command)];

	return c->node_id == a->may.node_id &&
	       strcmp(action_words(c->argc, c->argv, words, sizeof(words)), a->may.command) == 0;
}

/* Parses one setting from a CONFIG GET reply, given as space-separated names and values. */
static bool read_value(const char *text, const char *name, int64_t *value)
{
	const char *at = strstr(text, name);

	if (!at || at[strlen(name)] != ' ')
		return false;
	at += strlen(name) + 1;
	return number_parse(at, strcspn(at, " "), 0, INT32_MAX, value);
}

static void parse_settings(struct switchover_fence *f, const char *text)
{
	if (!read_value(text, FENCE_SETTING, &f->before) ||
	    !read_value(text, MAX_LAG_SETTING, &f->max_lag_s))
		text_format(f->why, sizeof(f->why), "the master does not report " FENCE_SETTING);
	else if (f->max_lag_s == 0)
		text_format(f->why, sizeof(f->why), "the master has " MAX_LAG_SETTING " 0");
}

bool sentinel_fence_probe_replied(struct action *a, const struct action_reply *reply)
{
	struct switchover_fence *f = &a->switchover->fence;
	struct action_command probe;

	if (!probe_command(a, &probe) || !was_sent(a, &probe))
		return false;
	f->probes++;
	if (f->probes == FENCE_PROBES && reply->answer == ANSWER_OK)
		parse_settings(f, reply->text);
	else if (reply->error == ERROR_NOPERM)
		text_format(f->why, sizeof(f->why), "your user needs " FENCE_PERMISSIONS);
	else if (f->probes == FENCE_PROBES || reply->answer != ANSWER_REFUSED ||
		 reply->error == ERROR_UNKNOWN_COMMAND)
		text_format(f->why, sizeof(f->why), "%s: %s", probe.argv[0], reply->text);
	return true;
}

/* Counts the replicas that satisfy min-replicas-to-write (replication.c:refreshGoodSlavesCount). */
static int64_t good_replicas(const struct action *a, const struct node *old)
{
	int64_t count = 0;

	for (size_t i = 0; old && i < old->info.replica_count; i++)
		count += strcmp(old->info.replicas[i].state, "online") == 0 &&
			 old->info.replicas[i].lag_s <= a->switchover->fence.max_lag_s;
	return count;
}

/* Returns why the old master cannot be fenced; NULL: it can. */
static const char *obstacle(const struct action *a, const struct node *old)
{
	if (!old || !fences_scripts(old))
		return "it needs Redis 6.2.7 or later";
	if (a->switchover->fence.why[0] != '\0')
		return a->switchover->fence.why;
	if (old->config_refused != ERROR_NONE)
		return old->config_refused == ERROR_NOPERM ? "your user needs " FENCE_PERMISSIONS
							   : "the master has no CONFIG command";
	if (a->switchover->fence.probes < FENCE_PROBES)
		return "the master has not answered yet";
	if (good_replicas(a, old) > FENCE_REPLICAS_MAX)
		return "the master has too many replicas";
	return good_replicas(a, old) == 0 ? "no replica acknowledges writes" : NULL;
}

/* --- the dialog ------------------------------------------------------------------------------- */

void sentinel_fence_describe(struct action *a, const struct model *m)
{
	const char *why = obstacle(a, model_node(m, a->master_id));

	if (a->refusal) /* a refused action sends no probes */
		return;
	if (a->stage == ACTION_NONE)
		a->switchover->fence.is_promised = !why;
	if (!why)
		sheet_line_add(
		    &a->sheet, HEALTH_OK, "fence",
		    "after the promotion the old master refuses writes, even without redoubt");
	else if (a->may.state == MAY_ASKED || a->may.state == MAY_UNASKED)
		sheet_line_add(&a->sheet, HEALTH_UNKNOWN, "fence", "not known yet");
	else
		sheet_line_add(
		    &a->sheet, HEALTH_WARNING, "no fence",
		    "writes can be lost if redoubt's connections close during the pause: %s", why);
}

static void fence_command(const struct action *a, int64_t value, struct action_command *out)
{
	char text[24];

	snprintf(text, sizeof(text), "%lld", (long long)value);
	ACTION_COMMAND(out, a->master_id, "CONFIG", "SET", FENCE_SETTING, text);
}

void sentinel_fence_describe_command(struct action *a, const struct model *m, bool is_restore)
{
	const struct node *old = model_node(m, a->master_id);
	struct action_command c;

	if (obstacle(a, old) || good_replicas(a, old) <= a->switchover->fence.before)
		return;
	fence_command(a, is_restore ? a->switchover->fence.before : good_replicas(a, old), &c);
	steps_describe_command(a, m, &c, is_restore ? "  (restores it)" : "  (temporary), PSYNC");
}

/* --- raising and restoring min-replicas-to-write ---------------------------------------------- */

void sentinel_fence_plan(struct action *a, const struct model *m)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	const struct node *old = model_node(m, a->master_id);

	s->fence_obstacle = a->switchover->fence.is_promised ? obstacle(a, old) : NULL;
	if (obstacle(a, old) || good_replicas(a, old) <= a->switchover->fence.before)
		return;
	a->switchover->fence.replicas = good_replicas(a, old);
	s->fence = FENCE_PLANNED;
}

bool sentinel_fence_still_fits(const struct action *a, const struct model *m)
{
	return a->switchover->fence.replicas == 0 ||
	       a->switchover->fence.replicas == good_replicas(a, model_node(m, a->master_id));
}

/*
 * The fence is lowered just before CLIENT UNPAUSE, and thus before CONFIG REWRITE. It stays raised
 * while a Sentinel may still promote a replica.
 */
static bool must_be_lowered(const struct sentinel_switchover *s)
{
	if (s->run.step == SWITCH_ABORT)
		return s->run.rollback.phase == ROLLBACK_UNPAUSE && !s->keeps_fence;
	return s->run.step == SWITCH_UNPAUSE;
}

bool sentinel_fence_next(struct action *a, struct action_command *out)
{
	struct sentinel_switchover *s = a->switchover->sentinel;
	bool raises = s->fence == FENCE_PLANNED && s->run.step == SWITCH_ARM;

	if (!raises &&
	    !((s->fence == FENCE_RAISING || s->fence == FENCE_RAISED) && must_be_lowered(s)))
		return false;
	s->fence = raises ? FENCE_RAISING : FENCE_LOWERING;
	fence_command(a, raises ? a->switchover->fence.replicas : a->switchover->fence.before, out);
	return steps_record_command(a, SWITCH_FENCE, s->fence);
}

void sentinel_fence_replied(struct action *a, enum fence_state sent_in,
			    const struct action_reply *reply, int64_t now_ms)
{
	struct sentinel_switchover *s = a->switchover->sentinel;

	if (s->fence != sent_in)
		return;
	if (sent_in == FENCE_LOWERING) {
		s->fence = reply->answer == ANSWER_OK ? FENCE_LOWERED : FENCE_LOWERING;
		return;
	}
	s->fence = FENCE_RAISED;
	if (reply->answer != ANSWER_OK && s->run.step == SWITCH_ARM)
		switchover_abort(a, now_ms,
				 "nothing was changed: the master could not be fenced: %s",
				 reply->text);
}
