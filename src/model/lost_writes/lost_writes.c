#include "model/lost_writes/lost_writes.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"

const char *lost_writes_state_name(enum lost_writes_state s)
{
	static const char *const names[] = {
	    [LOST_WRITES_NONE] = "nothing",        [LOST_WRITES_GROWING] = "growing",
	    [LOST_WRITES_ALL_KEPT] = "complete",   [LOST_WRITES_PARTLY_GONE] = "partly",
	    [LOST_WRITES_GONE] = "lost",           [LOST_WRITES_RESTORED] = "given-back",
	    [LOST_WRITES_SAVED] = "saved",         [LOST_WRITES_DISMISSED] = "dismissed",
	    [LOST_WRITES_ELSEWHERE] = "elsewhere",
	};

	return names[s];
}

bool lost_writes_some_gone(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_PARTLY_GONE || f->state == LOST_WRITES_GONE ||
	       (f->state == LOST_WRITES_GROWING && f->lost_bytes > 0);
}

bool lost_writes_are_undecided(const struct kept_facts *f)
{
	switch (f->state) {
	case LOST_WRITES_GROWING:
	case LOST_WRITES_ALL_KEPT:
		return f->writes > 0 || lost_writes_some_gone(f);
	case LOST_WRITES_PARTLY_GONE:
	case LOST_WRITES_GONE:
		return true;
	case LOST_WRITES_RESTORED:
	case LOST_WRITES_SAVED:
		return f->left > 0;
	case LOST_WRITES_ELSEWHERE:
		return f->bytes > 0;
	default:
		return false;
	}
}

bool lost_writes_entry_is_open(const struct kept_writes *k)
{
	return lost_writes_are_undecided(&k->facts);
}

bool lost_writes_were_dismissed(const struct group *g, int64_t divergence_id)
{
	for (size_t i = 0; i < g->kept_count; i++)
		if (g->kept[i].facts.divergence_id == divergence_id &&
		    g->kept[i].facts.state == LOST_WRITES_DISMISSED)
			return true;
	return false;
}

/* After a give-back or a save, only the remaining writes are lost, and their size is unknown. */
void lost_writes_mark_gone(struct kept_facts *f, const char *why)
{
	bool is_rest = f->state == LOST_WRITES_RESTORED || f->state == LOST_WRITES_SAVED;

	f->lost_at_least = !is_rest && (f->lost_at_least || f->state == LOST_WRITES_GROWING);
	f->lost_bytes = is_rest ? FACT_UNKNOWN : f->bytes + (f->lost_bytes > 0 ? f->lost_bytes : 0);
	f->state = is_rest ? LOST_WRITES_PARTLY_GONE : LOST_WRITES_GONE;
	f->writes = f->bytes = f->left = f->deadline_wall_ms = 0;
	text_format(f->why, sizeof(f->why), "%s", why);
}

const struct kept_writes *lost_writes_latest_open(const struct group *g, size_t *more)
{
	const struct kept_writes *latest = NULL;
	size_t count = 0;

	for (size_t i = g->kept_count; i-- > 0;) {
		if (!lost_writes_entry_is_open(&g->kept[i]))
			continue;
		latest = latest ? latest : &g->kept[i];
		count++;
	}
	if (more)
		*more = count > 0 ? count - 1 : 0;
	return latest;
}

bool lost_writes_growing_at(const struct model *m, const struct group *g, uint32_t node_id)
{
	for (size_t i = 0; i < g->kept_count; i++)
		if ((g->kept[i].facts.state == LOST_WRITES_GROWING ||
		     (g->kept[i].facts.state == LOST_WRITES_ELSEWHERE &&
		      lost_writes_entry_is_open(&g->kept[i]))) &&
		    g->kept[i].facts.lost_bytes <= 0 &&
		    model_node_resolve(m, g->kept[i].facts.old_master_id) == node_id)
			return true;
	return false;
}

/* --- text formatting -------------------------------------------------------------------------- */

/* Formats the start of a sentence, such as "311 writes of 6382 are". */
static void format_count(int64_t writes, const char *old_master, const char *verb, char *out)
{
	text_format(out, LOST_WRITES_TEXT_BYTES, "%lld write%s of %s %s", (long long)writes,
		    writes == 1 ? "" : "s", old_master, verb);
}

const char *lost_writes_gone_text(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_GROWING ? "unread" : "permanently lost";
}

static void format_gone(const struct kept_facts *f, const char *old_master, char *out)
{
	char bytes[UNITS_BYTES], rest[60];
	bool known = f->lost_bytes != FACT_UNKNOWN && f->lost_bytes > 0;

	text_format(out, LOST_WRITES_TEXT_BYTES, "%s%s%s writes are %s on %s%s%s",
		    known && f->lost_at_least ? "at least " : "",
		    known                                 ? units_bytes(f->lost_bytes, bytes)
		    : f->state == LOST_WRITES_PARTLY_GONE ? "some"
							  : "the",
		    known ? " of" : "", lost_writes_gone_text(f), old_master, f->why[0] ? ": " : "",
		    f->why);
	snprintf(rest, sizeof(rest), "; %lld %s kept", (long long)f->writes,
		 f->writes == 1 ? "is" : "are");
	if (f->writes > 0)
		text_append(out, LOST_WRITES_TEXT_BYTES, "%s", rest);
}

static void format_remaining(const struct kept_facts *f, const char *old_master, char *out)
{
	format_count(f->left, old_master, f->left == 1 ? "is" : "are", out);
	text_append(out, LOST_WRITES_TEXT_BYTES, " still kept: left for the operator");
}

void lost_writes_text(const struct kept_facts *f, const char *old_master,
		      char out[static LOST_WRITES_TEXT_BYTES])
{
	if (lost_writes_some_gone(f)) {
		format_gone(f, old_master, out);
	} else if (f->state == LOST_WRITES_ELSEWHERE) {
		text_format(out, LOST_WRITES_TEXT_BYTES,
			    "writes of %s are kept by another redoubt (%s)", old_master, f->why);
	} else if (f->left > 0) {
		format_remaining(f, old_master, out);
	} else {
		format_count(f->writes, old_master, f->writes == 1 ? "is" : "are", out);
		text_append(out, LOST_WRITES_TEXT_BYTES, "%s",
			    f->state == LOST_WRITES_GROWING ? " kept already" : " kept");
	}
}

void lost_writes_screen_text(const struct kept_facts *f, const char *old_master,
			     char out[static LOST_WRITES_TEXT_BYTES])
{
	lost_writes_text(f, old_master, out);
	if (!lost_writes_some_gone(f) && f->state != LOST_WRITES_ELSEWHERE && f->left <= 0 &&
	    f->writes > 0)
		text_append(out, LOST_WRITES_TEXT_BYTES, ", but missing on the master");
}

void lost_writes_decision_text(const struct kept_facts *f, const char *old_master,
			       char out[static LOST_WRITES_TEXT_BYTES])
{
	static const char *const decisions[] = {[LOST_WRITES_RESTORED] =
						    " given back to the new master",
						[LOST_WRITES_SAVED] = " saved to a file",
						[LOST_WRITES_DISMISSED] = " thrown away"};
	int64_t done = f->state == LOST_WRITES_DISMISSED ? f->writes : f->writes - f->left;
	char left[80], bytes[UNITS_BYTES];

	if (f->state == LOST_WRITES_ELSEWHERE) {
		text_format(out, LOST_WRITES_TEXT_BYTES,
			    "%s no longer tracks the writes of %s; its log shows whether they were "
			    "given back",
			    f->why, old_master);
		return;
	}
	if (f->state == LOST_WRITES_NONE) {
		text_format(out, LOST_WRITES_TEXT_BYTES, "%s has lost no writes after all",
			    old_master);
		return;
	}
	if (f->state == LOST_WRITES_DISMISSED && f->writes == 0) {
		text_format(out, LOST_WRITES_TEXT_BYTES, "%s%s of writes to %s stay lost",
			    f->lost_at_least ? "at least " : "", units_bytes(f->lost_bytes, bytes),
			    old_master);
		return;
	}
	format_count(done, old_master, done == 1 ? "was" : "were", out);
	text_append(out, LOST_WRITES_TEXT_BYTES, "%s", decisions[f->state]);
	snprintf(left, sizeof(left), "; %lld left for the operator", (long long)f->left);
	if (f->left > 0 && f->state != LOST_WRITES_DISMISSED)
		text_append(out, LOST_WRITES_TEXT_BYTES, "%s", left);
}

enum lost_writes_aof lost_writes_in_aof(const struct model *m, const struct kept_writes *k)
{
	const struct node *n = model_node(m, k->facts.old_master_id);

	/* Once the old master is a replica, the resync overwrites its AOF. */
	if (!n || n->info_at_ms == 0 || n->info.role != ROLE_MASTER || node_says_replica(n))
		return LOST_WRITES_NOT_IN_AOF;
	if (n->info.aof_enabled != 1 || strcmp(n->info.aof_last_write_status, "ok") != 0 ||
	    k->facts.lost_bytes == 0)
		return LOST_WRITES_NOT_IN_AOF;
	return node_answers(n) ? LOST_WRITES_IN_AOF : LOST_WRITES_MAYBE_IN_AOF;
}

/* --- writes of a failover --------------------------------------------------------------------- */

/* The first lost write may precede redoubt's detection of the failover by this much. */
#define DETECTION_SLACK_MS 2000

const struct kept_writes *lost_writes_of_failover(const struct model *m,
						  const struct failover_record *f)
{
	const struct group *g = model_group(m, f->group_id);

	for (size_t i = 0; g && i < g->kept_count; i++) {
		const struct kept_writes *k = &g->kept[i];
		bool is_later = k->facts.since_ms == 0 ||
				k->facts.since_ms >= failover_begin_ms(f) - DETECTION_SLACK_MS;

		if (is_later && strcmp(k->old_master, f->old_master) == 0 &&
		    strcmp(k->new_master, f->new_master) == 0)
			return k;
	}
	return NULL;
}

const char *lost_writes_outcome_text(const struct kept_writes *k)
{
	if (!k)
		return "were LOST";
	switch (k->facts.state) {
	case LOST_WRITES_GROWING:
	case LOST_WRITES_ALL_KEPT:
		return lost_writes_some_gone(&k->facts) ? "were partly LOST"
							: "are lost unless given back";
	case LOST_WRITES_PARTLY_GONE:
		return "were partly LOST";
	case LOST_WRITES_RESTORED:
		if (k->facts.lost_bytes != 0)
			return "were partly LOST, and partly given back";
		return k->facts.left > 0 ? "were given back, but for some that are kept"
					 : "were given back";
	case LOST_WRITES_SAVED:
		return k->facts.lost_bytes != 0 ? "were partly LOST, and partly saved"
						: "were saved";
	case LOST_WRITES_ELSEWHERE:
		return "were kept by another redoubt";
	default:
		return "were LOST";
	}
}

int64_t lost_writes_bytes_gone(const struct model *m, const struct failover_record *f)
{
	const struct kept_writes *k = lost_writes_of_failover(m, f);

	if (!k || k->facts.state == LOST_WRITES_DISMISSED)
		return failover_lost_bytes(f);
	bool is_handled =
	    k->facts.state == LOST_WRITES_RESTORED || k->facts.state == LOST_WRITES_SAVED;

	if (!lost_writes_some_gone(&k->facts) && !is_handled)
		return 0;
	return k->facts.lost_bytes != FACT_UNKNOWN ? k->facts.lost_bytes : failover_lost_bytes(f);
}
