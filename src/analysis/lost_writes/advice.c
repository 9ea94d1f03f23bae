#include "analysis/lost_writes/advice.h"

#include <string.h>

#include "base/clock.h"
#include "base/text.h"
#include "analysis/health/advice_check.h"
#include "model/replication/second_master.h"
#include "analysis/state/group_state.h"

static lost_writes_command *format_command;
static void *command_owner;

void lost_writes_set_command(lost_writes_command *command, void *owner)
{
	format_command = command;
	command_owner = owner;
}

/* Writes the command that advice names for these writes. Returns `out`. */
static const char *lost_writes_command_for(const struct kept_writes *k,
					   char out[static SENTENCE_BYTES])
{
	if (k->facts.state == LOST_WRITES_ELSEWHERE)
		text_format(out, SENTENCE_BYTES,
			    "redoubt --give-back %s, as that user on that host", k->old_master);
	else if (format_command)
		format_command(&k->facts, out, SENTENCE_BYTES, command_owner);
	else
		text_format(out, SENTENCE_BYTES, LOST_WRITES_COMMAND);
	return out;
}

/* Writes " by 10:27" if the writes will be discarded then, and else "". Returns `out`. */
static const char *format_deadline(const struct kept_writes *k, char out[static CLOCK_ISO_BYTES])
{
	char time[CLOCK_ISO_BYTES];

	out[0] = '\0';
	if (k->facts.deadline_wall_ms != 0)
		text_format(out, CLOCK_ISO_BYTES, " by %.*s", (int)strlen("hh:mm"),
			    clock_format_hms(k->facts.deadline_wall_ms, time));
	return out;
}

/* The old master's AOF must be copied first, because a resync as a replica overwrites it. */
static void advise_copying_aof(const char *old, enum lost_writes_aof file, char *out, size_t size)
{
	if (file == LOST_WRITES_IN_AOF)
		text_format(out, size,
			    "copy the append-only file of %s, which still has the missing writes, "
			    "before it "
			    "becomes a replica",
			    old);
	else
		text_format(out, size,
			    "copy the append-only file of %s, which may still have the missing "
			    "writes, before "
			    "you start it",
			    old);
}

/* Advises sending clients to the new master. Not needed with Sentinels, which disconnect the old
 * master's clients themselves. */
static bool advise_redirecting_clients(const struct format_ctx *s, const struct group *g, char *out,
				       size_t size)
{
	char name[PROBLEM_NAME_BYTES];

	if (g->view_count > 0)
		return false;
	text_format(out, size, "send clients to %s",
		    problem_node_name(s, model_node(s->m, g->master_id), name));
	return true;
}

/* True if the operator has confirmed a backup of the old master. */
static bool is_backed_up(const struct model *m, const struct group *g, const struct kept_writes *k)
{
	const struct node *old = model_node(m, k->facts.old_master_id);

	return (old && old->copy.backup_ms != 0) ||
	       (k->old_master[0] && strcmp(g->loss.record.backup, k->old_master) == 0);
}

/* Writes the master's name if the Sentinels monitor several, and else the master's address. */
static void name_destination(const struct format_ctx *s, const struct group *g,
			     char out[static PROBLEM_NAME_BYTES])
{
	const struct deployment *d = model_deployment(s->m, g->deployment_id);

	if (d->kind == KIND_SENTINEL && d->group_count > 1)
		text_format(out, PROBLEM_NAME_BYTES, "%s", g->name);
	else
		problem_node_name(s, model_node(s->m, g->master_id), out);
}

/* Advises on an old master's writes of which some or all could not be kept. */
static void advise_on_gone(const struct format_ctx *s, const struct group *g,
			   const struct kept_writes *k, char *out, size_t size)
{
	enum lost_writes_aof aof = lost_writes_in_aof(s->m, k);
	char old[PROBLEM_NAME_BYTES], master[PROBLEM_NAME_BYTES], command[SENTENCE_BYTES];
	char deadline[CLOCK_ISO_BYTES];

	problem_shorten_addresses(s, k->old_master[0] ? k->old_master : "the old master", old,
				  sizeof(old));
	name_destination(s, g, master);
	lost_writes_command_for(k, command);
	if (aof != LOST_WRITES_NOT_IN_AOF && s->briefly)
		text_format(out, size, "first copy the AOF of %s", old);
	else if (aof != LOST_WRITES_NOT_IN_AOF)
		advise_copying_aof(old, aof, out, size);
	else if (k->facts.writes > 0)
		text_format(out, size, "save the kept writes of %s to a file%s (%s)", old,
			    format_deadline(k, deadline), command);
	else if (is_backed_up(s->m, g, k))
		text_format(out, size, "recover the writes from the backup of %s%s (%s)", old,
			    s->briefly ? "" : ", then dismiss this", command);
	else
		text_format(out, size, "report the loss on %s%s dismiss it (%s)", master,
			    s->briefly ? ";" : " to its users, then", command);
}

/* Advises on an old master's writes that are all kept, here or by another redoubt. */
static void advise_on_kept(const struct format_ctx *s, const struct group *g,
			   const struct kept_writes *k, char *out, size_t size)
{
	const struct problem about = {.deployment_id = g->deployment_id, .group_id = g->id};
	long long count = k->facts.left > 0 ? k->facts.left : k->facts.writes;
	char master[PROBLEM_NAME_BYTES], command[SENTENCE_BYTES], writes[64];
	char deadline[CLOCK_ISO_BYTES];

	format_deadline(k, deadline);
	name_destination(s, g, master);
	lost_writes_command_for(k, command);
	text_format(writes, sizeof(writes), "%lld missing write%s", count, count == 1 ? "" : "s");
	if (k->facts.state == LOST_WRITES_ELSEWHERE)
		text_format(out, size, "give back the missing writes to %s (%s)", master,
			    s->briefly ? "in the other redoubt" : command);
	else if (!advice_is_accepted(s->m, ADVICE_GIVE_BACK, &about, s->now_ms))
		text_format(out, size, "save %s of %s to a file%s (%s)", writes, master, deadline,
			    command);
	else if (k->facts.left > 0)
		text_format(out, size, "decide about %s of %s%s (%s)", writes, master, deadline,
			    command);
	else
		text_format(out, size, "give back %s to %s%s (%s)", writes, master, deadline,
			    command);
}

bool lost_writes_advice(const struct format_ctx *s, const struct group *g, char *out, size_t size)
{
	const struct kept_writes *k = group_data_state(g).kept;
	struct stray_master stray;

	if (!k)
		return false;
	if (k->facts.state == LOST_WRITES_GROWING ||
	    (k->facts.state == LOST_WRITES_ELSEWHERE && stray_master_of(s->m, g, &stray)))
		return advise_redirecting_clients(s, g, out, size);
	if (k->facts.state == LOST_WRITES_PARTLY_GONE || k->facts.state == LOST_WRITES_GONE)
		advise_on_gone(s, g, k, out, size);
	else
		advise_on_kept(s, g, k, out, size);
	return true;
}
