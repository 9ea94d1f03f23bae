/*
 * Runs `:set`: reads all values again, sets and verifies one member after the other, and then
 * rewrites their files. No file is rewritten after an error.
 */
#include "actions/setting/set_setting_private.h"

#include "base/text.h"

/* --- the order -------------------------------------------------------------------------------- */

/* A replica must never have a lower limit than its master, not even between two commands. */
static int turn_of(const struct action *a, const struct setting_member *member)
{
	if (!member->is_master)
		return 1;
	return setting_member_falls(a, member) ? 0 : 2;
}

static struct setting_member *member_to_set(const struct action *a, size_t index)
{
	struct setting_plan *p = a->plan;

	for (int turn = 0; turn <= 2; turn++)
		for (size_t i = 0; i < p->count; i++)
			if (turn_of(a, &p->members[i]) == turn && index-- == 0)
				return &p->members[i];
	return NULL;
}

static struct setting_member *member_to_rewrite(const struct action *a, const struct model *m,
						size_t index)
{
	struct setting_plan *p = a->plan;

	for (size_t i = 0; action_rewrite_policy(a, m) != REWRITE_NEVER && i < p->count; i++)
		if (p->members[i].has_file && index-- == 0)
			return &p->members[i];
	return NULL;
}

bool setting_command_at(const struct action *a, const struct model *m, size_t index,
			struct action_command *out)
{
	const struct setting_plan *p = a->plan;
	const struct setting_member *member;

	if (!p || !a->on.setting.has_value)
		return false;
	if (index < p->count)
		return action_main_command(a, member_to_set(a, index)->node_id, out);
	member = member_to_rewrite(a, m, index - p->count);
	return member && ACTION_COMMAND(out, member->node_id, "CONFIG", "REWRITE");
}

/* --- the end ---------------------------------------------------------------------------------- */

static void stop_at_error(struct action *a, const struct model *m, enum action_stage stage,
			  const char *why)
{
	char old[SENTENCE_BYTES / 2] = "";

	setting_append_old_values(a, m, old, sizeof(old));
	if (old[0])
		action_end(a, stage, "stopped, and no file was rewritten: %s. The old value was %s",
			   why, old);
	else
		action_end(a, stage, "nothing was changed: %s", why);
	setting_describe_result(a, m);
}

size_t setting_unknown_rewrites(const struct setting_plan *p)
{
	size_t count = 0;

	for (size_t i = 0; i < p->count; i++)
		count += p->members[i].progress == MEMBER_REWRITE_SENT;
	return count;
}

static enum action_stage final_stage(const struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;

	if (action_rewrite_policy(a, m) != REWRITE_REQUIRE)
		return ACTION_VERIFIED;
	if (p->rewrite_errors > 0)
		return ACTION_FAILED;
	return setting_unknown_rewrites(p) > 0 ? ACTION_UNKNOWN : ACTION_VERIFIED;
}

static void finish(struct action *a, const struct model *m)
{
	const struct setting_plan *p = a->plan;
	size_t unknown = setting_unknown_rewrites(p);
	char text[SENTENCE_BYTES], value[SETTING_TEXT_MAX];

	text_format(text, sizeof(text), "%s is %s on %zu of %zu server%s; it was ",
		    p->setting->name, setting_value_text(p->setting, &a->on.setting.value, value),
		    p->count, p->count + p->absent_count,
		    p->count + p->absent_count == 1 ? "" : "s");
	setting_append_old_values(a, m, text, sizeof(text));
	if (p->rewrite_errors > 0)
		text_append(text, sizeof(text), ". %zu file%s not rewritten (%s)",
			    p->rewrite_errors, p->rewrite_errors == 1 ? " was" : "s were",
			    p->rewrite_error);
	if (unknown > 0)
		text_append(text, sizeof(text), ". CONFIG REWRITE got no reply at %zu server%s",
			    unknown, unknown == 1 ? "" : "s");
	if (p->absent_count > 0)
		text_append(text, sizeof(text), ". Not changed: %s (no reply)", p->absent);
	action_end(a, final_stage(a, m), "%s", text);
	setting_describe_result(a, m);
}

/* --- CONFIG GET ------------------------------------------------------------------------------- */

static struct setting_member *member_to_read(const struct action *a)
{
	struct setting_plan *p = a->plan;

	if (!p || p->at >= p->count || action_is_over(a))
		return NULL;
	if (p->phase == SETTING_VERIFIES)
		return member_to_set(a, p->at);
	if (p->phase == SETTING_READS || (p->phase == SETTING_REREADS && a->stage == ACTION_SENT))
		return &p->members[p->at];
	return NULL;
}

bool setting_next_query(struct action *a, const struct model *m, int64_t now_ms,
			struct action_query *out)
{
	const struct setting_plan *p = a->plan;
	const struct setting_member *member = member_to_read(a);

	(void)m, (void)now_ms;
	if (member)
		*out = (struct action_query){.node_id = member->node_id,
					     .parser = READS_SETTING,
					     .argv = {"CONFIG", "GET", p->setting->name}};
	return member != NULL;
}

/* False: `why` explains the failure. */
static bool read_value(const struct data_setting *s, const char *server,
		       const struct query_reply *r, struct setting_value *out,
		       char why[static SENTENCE_BYTES])
{
	if (r->answer == ANSWER_OK && setting_value_of(s, r->settings, out))
		return true;
	if (r->answer == ANSWER_OK)
		text_format(why, SENTENCE_BYTES, "%s does not report %s", server, s->name);
	else if (r->error == ERROR_NOPERM)
		text_format(why, SENTENCE_BYTES,
			    "the user lacks +config|get at %s: grant it with ACL SETUSER", server);
	else if (r->error == ERROR_UNKNOWN_COMMAND)
		text_format(why, SENTENCE_BYTES,
			    "CONFIG is renamed or disabled at %s: change %s in its configuration "
			    "file, or through your provider",
			    server, s->name);
	else
		text_format(why, SENTENCE_BYTES, "CONFIG GET failed at %s: %s", server, r->why);
	return false;
}

/* Returns true if the phase has reached every member. */
static bool advance(struct setting_plan *p, enum setting_phase next)
{
	if (++p->at < p->count)
		return false;
	p->at = 0;
	p->phase = next;
	return true;
}

/* `why` is NULL if the member has reported its value. An earlier obstacle remains the reason. */
static void show_reading(struct action *a, const struct model *m, struct setting_member *member,
			 const char *why, int64_t now_ms)
{
	bool is_open = a->sheet.state != SHEET_BLOCKED;

	if (!why)
		member->progress = MEMBER_READ;
	advance(a->plan, SETTING_REREADS);
	if (is_open && why) {
		action_block(a, "%s", why);
		text_format(a->sheet.outcome, sizeof(a->sheet.outcome), "%s", why);
	}
	if (is_open)
		a->sheet.state = why ? SHEET_BLOCKED : setting_awaits(a);
	action_brief_again(a, m, now_ms);
}

void setting_query_replied(struct action *a, const struct model *m, const struct query_reply *r,
			   int64_t now_ms)
{
	struct setting_plan *p = a->plan;
	struct setting_member *member = member_to_read(a);
	char why[SENTENCE_BYTES], text[SETTING_TEXT_MAX];
	struct setting_value value;

	if (!member)
		return;
	const char *server = NAME_OF(m, member->node_id);
	bool is_read = read_value(p->setting, server, r, &value, why);
	bool verifies = p->phase == SETTING_VERIFIES;

	if (p->phase == SETTING_READS) {
		if (is_read)
			member->old = value;
		show_reading(a, m, member, is_read ? NULL : why, now_ms);
	} else if (!is_read) {
		stop_at_error(a, m, verifies ? ACTION_UNKNOWN : ACTION_FAILED, why);
	} else if (!setting_values_equal(&value, verifies ? &a->on.setting.value : &member->old)) {
		text_format(why, sizeof(why),
			    verifies ? "%s accepted the value, but reports %s"
				     : "%s has changed to %s since the dialog opened",
			    server, setting_value_text(p->setting, &value, text));
		stop_at_error(a, m, ACTION_FAILED, why);
	} else if (!verifies) {
		advance(p, SETTING_SETS);
	} else {
		member->progress = MEMBER_VERIFIED;
		p->phase = SETTING_SETS;
		advance(p, SETTING_REWRITES);
	}
}

/* --- CONFIG SET and CONFIG REWRITE ------------------------------------------------------------ */

bool setting_next_command(struct action *a, const struct model *m, int64_t now_ms,
			  struct action_command *out)
{
	const struct setting_plan *p = a->plan;
	char why[SENTENCE_BYTES];

	if (a->answered < a->command_count ||
	    (p->phase != SETTING_SETS && p->phase != SETTING_REWRITES))
		return false;
	if (setting_obstacle(a, m, now_ms, why))
		stop_at_error(a, m, ACTION_FAILED, why);
	else if (action_next_command(a, m, now_ms, out))
		return true;
	else
		finish(a, m);
	return false;
}

static void set_replied(struct action *a, const struct model *m, struct setting_member *member,
			const struct action_reply *reply)
{
	struct setting_plan *p = a->plan;
	char why[SENTENCE_BYTES];

	if (reply->answer != ANSWER_REFUSED)
		member->progress = MEMBER_SENT;
	if (reply->answer == ANSWER_OK) {
		p->phase = SETTING_VERIFIES;
		return;
	}
	text_format(why, sizeof(why), "CONFIG SET %s at %s: %s%s", action_reply_verb(reply),
		    NAME_OF(m, member->node_id),
		    reply->error == ERROR_NOPERM ? "the user lacks +config|set: " : "",
		    reply->text);
	stop_at_error(a, m, reply->answer == ANSWER_REFUSED ? ACTION_REFUSED : ACTION_UNKNOWN, why);
}

void setting_command_replied(struct action *a, const struct model *m, size_t index,
			     const struct action_reply *reply, int64_t now_ms)
{
	struct setting_plan *p = a->plan;
	struct setting_member *member =
	    index < p->count ? member_to_set(a, index) : member_to_rewrite(a, m, index - p->count);

	a->answered++;
	a->replied_ms = now_ms;
	if (index < p->count)
		set_replied(a, m, member, reply);
	else if (member && reply->answer == ANSWER_OK)
		member->progress = MEMBER_REWRITTEN;
	else if (member && action_reply_is_missing(reply))
		member->progress = MEMBER_REWRITE_SENT;
	else if (member && p->rewrite_errors++ == 0)
		text_format(p->rewrite_error, sizeof(p->rewrite_error), "%s: %s%s",
			    NAME_OF(m, member->node_id),
			    reply->error == ERROR_NOPERM ? "the user lacks +config|rewrite: " : "",
			    reply->text);
}
