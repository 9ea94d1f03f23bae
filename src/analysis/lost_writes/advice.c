#include "analysis/lost_writes/advice.h"

#include <string.h>

#include "base/text.h"
#include "analysis/health/advice_check.h"
#include "model/replication/second_master.h"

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

/* The old master's AOF must be copied first, because a resync as a replica overwrites it. */
static void advise_copying_aof(const char *old, enum lost_writes_aof file, char *out, size_t size)
{
	if (file == LOST_WRITES_IN_AOF)
		text_format(out, size,
			    "copy the append-only file of %s, which still has them, before it "
			    "becomes a replica",
			    old);
	else
		text_format(out, size,
			    "copy the append-only file of %s, which may still have them, before "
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

bool lost_writes_advice(const struct format_ctx *s, const struct group *g, char *out, size_t size)
{
	const struct kept_writes *k = lost_writes_latest_open(g, NULL);
	char old[PROBLEM_NAME_BYTES], command[SENTENCE_BYTES];
	const struct problem about = {.deployment_id = g->deployment_id, .group_id = g->id};
	struct stray_master stray;
	bool is_gone;

	if (!k)
		return false;
	is_gone = k->facts.state == LOST_WRITES_PARTLY_GONE || k->facts.state == LOST_WRITES_GONE;
	if (k->facts.state == LOST_WRITES_GROWING ||
	    (k->facts.state == LOST_WRITES_ELSEWHERE && stray_master_of(s->m, g, &stray)))
		return advise_redirecting_clients(s, g, out, size);
	text_format(old, sizeof(old), "%s", k->old_master[0] ? k->old_master : "the old master");
	if (s->names)
		short_names_apply(s->names, old, sizeof(old));
	lost_writes_command_for(k, command);
	bool has_aof = is_gone && lost_writes_in_aof(s->m, k) != LOST_WRITES_NOT_IN_AOF;

	if (has_aof && s->briefly)
		text_format(out, size, "first copy the AOF of %s", old);
	else if (has_aof)
		advise_copying_aof(old, lost_writes_in_aof(s->m, k), out, size);
	else if (k->facts.state == LOST_WRITES_ELSEWHERE && s->briefly)
		text_format(out, size, "give them back there");
	else if (is_gone && k->facts.writes == 0 && is_backed_up(s->m, g, k))
		text_format(out, size, "recover them from the backup of %s, then dismiss this (%s)",
			    old, command);
	else if (is_gone && k->facts.writes == 0)
		text_format(out, size, "check what applications miss, then dismiss this (%s)",
			    command);
	else if (!is_gone && k->facts.state != LOST_WRITES_ELSEWHERE &&
		 !advice_is_accepted(s->m, ADVICE_GIVE_BACK, &about, s->now_ms))
		text_format(out, size, "save them to a file (%s)", command);
	else
		text_format(out, size, "%s (%s)",
			    is_gone             ? "save the others to a file"
			    : k->facts.left > 0 ? "decide about them"
						: "give them back",
			    command);
	return true;
}
