/* What a takeover is going to send: the steps of each way, their commands, and who must be told. */
#include "config.h"

#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "actions/failover/failover.h"
#include "actions/switchover/standalone_switchover_private.h"

/* --- the ways --------------------------------------------------------------------------------- */

const enum standalone_switchover_step *standalone_method_steps(enum standalone_method way)
{
	static const enum standalone_switchover_step steps[STANDALONE_METHODS][12] = {
	    [METHOD_HANDOVER] = {TAKE_LEVEL, TAKE_HAND_OVER, TAKE_MASTER, TAKE_OTHERS},
	    /* The old one follows before there is a new one: so it finds it if redoubt dies here. */
	    [METHOD_PAUSE] = {TAKE_LEVEL, TAKE_PAUSE, TAKE_DRAIN, TAKE_FREEZE, TAKE_PROMOTE,
			      TAKE_MASTER, TAKE_RELEASE, TAKE_OTHERS},
	    [METHOD_DEAD] = {TAKE_CHECK, TAKE_PROMOTE, TAKE_MASTER, TAKE_OTHERS},
	    [METHOD_ORPHANED] = {TAKE_PROMOTE, TAKE_MASTER, TAKE_OTHERS},
	    [METHOD_EMPTIED] = {TAKE_PROMOTE, TAKE_MASTER, TAKE_OTHERS},
	};

	return steps[way];
}

bool standalone_step_command(const struct standalone_switchover *t,
			     enum standalone_switchover_step step, const struct endpoint *to,
			     struct action_command *out)
{
	char port[8];

	snprintf(port, sizeof(port), "%u", to->port);
	if (step == TAKE_HAND_OVER)
		STEPS_COMMAND(out, t->run.old_id, "FAILOVER", "TO", to->host, port, "TIMEOUT",
			      FAILOVER_PLAIN_TIMEOUT_TEXT);
	else if (step == TAKE_PAUSE)
		steps_pause_command(&t->run, out);
	else if (step == TAKE_PROMOTE)
		STEPS_COMMAND(out, t->run.new_id, "REPLICAOF", "NO", "ONE");
	else if (step == TAKE_RESTORE_MASTER)
		STEPS_COMMAND(out, t->run.old_id, "REPLICAOF", "NO", "ONE");
	else if (step == TAKE_RELEASE || step == TAKE_ABORT)
		STEPS_COMMAND(out, t->run.old_id, "CLIENT", "UNPAUSE");
	else
		return false;
	return true;
}

void standalone_list_replicas(struct standalone_switchover *t, const struct model *m,
			      const struct group *g)
{
	t->other_count = t->more = 0;
	for (size_t i = 0; i < g->member_count && t->way != METHOD_ORPHANED; i++) {
		const struct node *n = model_node(m, g->member_ids[i]);
		bool old = n && n->id == t->run.old_id && t->way != METHOD_DEAD;
		/* Nothing else makes an emptied one follow. */
		bool is_old = old && t->way != METHOD_EMPTIED;

		if (!n || n->id == t->run.new_id || (!old && n->upstream_id != t->run.old_id))
			continue;
		if (t->other_count < STANDALONE_REPLICAS_MAX)
			t->others[t->other_count++] = (struct standalone_replica){
			    .id = n->id, .is_old = is_old, .answered = n->link.state == LINK_UP};
		else
			t->more++;
	}
}

void standalone_find_masters(struct action *a, const struct model *m)
{
	struct standalone_switchover *t = a->plan;
	const struct node *old = failover_bound_node(m, a->on.deployment_id, &a->old_master);
	const struct node *new = failover_bound_node(m, a->on.deployment_id, &a->candidate);

	t->run.old_id = old ? old->id : 0;
	t->run.new_id = new ? new->id : 0;
	for (size_t i = 0; i < t->other_count; i++)
		if (t->others[i].is_old)
			t->others[i].id = t->run.old_id;
}

/* Which of the ways while the master answers, and what is left if the user may not go it. */
static enum standalone_method choose_way(struct action *a, const struct node *master)
{
	if (a->form == FORM_QUIET && client_pause_can_stick(master)) {
		a->form = FORM_HAND_OVER;
		text_format(a->instead, sizeof(a->instead),
			    "not possible: Redis %s can go on with a pause for ever, 6.2.6 or "
			    "later can not",
			    master->info.version);
	}
	a->simple_form = a->form == FORM_QUIET            ? FORM_HAND_OVER
			 : client_pause_can_stick(master) ? a->form
							  : FORM_BARE;
	return a->form == FORM_HAND_OVER ? METHOD_HANDOVER : METHOD_PAUSE;
}

static void go_back(struct action *a, int64_t now_ms)
{
	struct steps *r = a->plan;

	if (r->paused_ms == 0)
		action_end(a, ACTION_FAILED, "%s", r->why);
	else
		steps_enter(r, r->frozen ? TAKE_RESTORE_MASTER : TAKE_ABORT, now_ms);
}

void standalone_switchover_plan(struct action *a, const struct model *m, const struct group *g,
				const struct promotion_plan *of)
{
	struct standalone_switchover *t = mem_alloc(sizeof(*t));
	const struct node *master = model_node(m, g->master_id),
			  *new = model_node(m, of->candidate_id);
	struct action_command c;
	const char *argv[ACTION_ARGV_MAX];

	a->simple_form = a->form;
	*t = (struct standalone_switchover){
	    .way = of->how == PROMOTION_MASTER_DEAD    ? METHOD_DEAD
		   : of->how == PROMOTION_NO_MASTER    ? METHOD_ORPHANED
		   : of->how == PROMOTION_MASTER_EMPTY ? METHOD_EMPTIED
						       : choose_way(a, master),
	    .run.down.how = a->form == FORM_BARE ? STEP_DOWN_BARE : STEP_DOWN_WHOLE,
	    .run.new_id = new->id,
	    .loss_bytes = of->loss_bytes,
	};
	steps_init(&t->run, master, STANDALONE_PAUSE_MS, go_back);
	t->run.step = standalone_method_steps(t->way)[0];
	standalone_list_replicas(t, m, g);
	/* What stands at the head of the sheet: the one that decides. */
	standalone_step_command(t, t->way == METHOD_HANDOVER ? TAKE_HAND_OVER : TAKE_PROMOTE,
				&new->addr, &c);
	for (int i = 0; i < c.argc; i++)
		argv[i] = c.argv[i];
	action_set_argv(a, c.argc, argv);
	a->target_ids[a->target_count++] = c.node_id;
	a->candidate_id = new->id;
	a->fingerprint = t->way + 1; /* several ways end with the same command */
	a->plan = t;
	a->by_commands = a->in_plain_set = true;
	a->loses_writes = t->way == METHOD_DEAD || t->way == METHOD_EMPTIED;
}

/* Each way has its questions; the replicas that are told later need not take it from us. */
int standalone_switchover_permission_check(const struct action *a, size_t questions,
					   const char *word, uint32_t *node_id,
					   char argv[ACTION_ASK_ARGV][NAME_BYTES])
{
	static const struct {
		bool of_new;
		const char *words[3];
	} asked[STANDALONE_METHODS][5] = {
	    [METHOD_HANDOVER] = {{false, {"FAILOVER"}}},
	    [METHOD_PAUSE] = {{false, {"CLIENT", "PAUSE"}},
			      {false, {"REPLICAOF"}},
			      {true, {"REPLICAOF"}},
			      {false, {"CLIENT", "KILL", "TYPE"}}},
	    [METHOD_DEAD] = {{true, {"REPLICAOF"}}},
	    [METHOD_ORPHANED] = {{true, {"REPLICAOF"}}},
	    [METHOD_EMPTIED] = {{true, {"REPLICAOF"}}},
	};
	const struct standalone_switchover *t = a->plan;
	const char *const *words = questions < 5 ? asked[t->way][questions].words : NULL;
	int argc = 0;

	if (!words || !words[0] || (words[2] && t->run.down.how == STEP_DOWN_BARE))
		return 0;
	*node_id = asked[t->way][questions].of_new ? t->run.new_id : t->run.old_id;
	for (; argc < 3 && words[argc]; argc++)
		snprintf(argv[argc], NAME_BYTES, "%s", words[argc]);
	snprintf(argv[argc++], NAME_BYTES, "%s", word);
	/* Of two, the port is looked at first. */
	if (strcmp(words[0], "REPLICAOF") == 0)
		snprintf(argv[argc++], NAME_BYTES, "%s", word);
	return argc;
}

bool standalone_switchover_is_graceful(const struct action *a)
{
	const struct standalone_switchover *t = a->plan;

	return t->way == METHOD_PAUSE || t->way == METHOD_HANDOVER;
}

void standalone_switchover_progress(const struct action *a, struct journal *j)
{
	const struct standalone_switchover *t = a->plan;

	steps_progress(&t->run, &j->progress);
	j->progress.roles |=
	    t->run.sent && (t->run.step == TAKE_FREEZE || t->run.step == TAKE_HAND_OVER);
}
