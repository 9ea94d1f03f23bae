#include "lost_writes/advice.h"

#include "base/text.h"
#include "lost_writes/lost_writes.h"

/* Advises to copy the old master's files first: it throws them away when it becomes a replica. */
static void save_files(const char *old, enum kept_file file, char *out, size_t size)
{
	if (file == KEPT_IN_FILE)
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

/* Sentinels end the connections of its clients, who ask them then. */
static bool stop_growing(const struct speech *s, const struct group *g, char *out, size_t size)
{
	char name[PROBLEM_NAME_BYTES];

	if (g->view_count > 0)
		return false;
	text_format(out, size, "send clients to %s",
		    problem_name_node(s, model_node(s->m, g->master_id), name));
	return true;
}

bool kept_advice(const struct speech *s, const struct group *g, char *out, size_t size)
{
	const struct kept_writes *k = kept_open_of(g, NULL);
	char old[PROBLEM_NAME_BYTES];
	bool is_gone;

	if (!k)
		return false;
	is_gone = k->facts.state == KEPT_PARTLY || k->facts.state == KEPT_LOST;
	if (k->facts.state == KEPT_GROWING)
		return stop_growing(s, g, out, size);
	text_format(old, sizeof(old), "%s", k->old_master[0] ? k->old_master : "the old master");
	if (s->names)
		short_names_use(s->names, old);
	if (is_gone && kept_file_of(s->m, k) != KEPT_IN_NO_FILE)
		save_files(old, kept_file_of(s->m, k), out, size);
	else if (is_gone && k->facts.writes == 0)
		text_format(out, size,
			    "check what applications miss, then dismiss this (" KEPT_HOW ")");
	else
		text_format(out, size, "%s (" KEPT_HOW ")",
			    is_gone             ? "save the others to a file"
			    : k->facts.left > 0 ? "decide about them"
						: "give them back");
	return true;
}
