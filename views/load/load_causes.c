/* The top pane of the Load screen: causes of slowness, ordered by the time that they explain, then
 * advice and the causes that were ruled out. */
#include "analysis/cluster/slot_heat.h"
#include "analysis/facts/server_facts.h"
#include "analysis/health/advice_check.h"
#include "analysis/load/slow_clients.h"
#include "analysis/load/stalls.h"
#include "views/load/load_private.h"
#include "views/totals.h"

#define WAIT_MIN_MS 20

/* If space is short, lines with a higher rank are dropped first. */
enum { RANK_LEAD, RANK_TODO, RANK_OTHER, RANK_RULED_OUT, RANK_IMPACT, RANK_HINT, RANK_PAST };

struct causes_pane {
	struct view view;
	struct load_lines lines;
	struct selection selection;
	enum load_pane evidence;
	char title[2 * PROBLEM_NAME_BYTES];
	int top;
	bool leads_on; /* Enter opens the remedies of a fact */
};

/* The master being described, and the context for formatting its lines. */
struct subject {
	const struct view_context *c;
	const struct node *n;
	struct format_ctx format;
	struct slow_causes causes;
	struct load_lines *lines;
	bool *leads_on;
	char name[PROBLEM_NAME_BYTES];
};

static struct causes_pane *pane_of(const struct view *v)
{
	return (struct causes_pane *)(void *)v;
}

bool load_explains(enum problem_kind kind)
{
	return problem_row(kind)->load != LOAD_NO_CAUSE;
}

static void make_heading(struct load_line *line, enum health health, int rank)
{
	line->has_glyph = true;
	line->health = health;
	line->rank = rank;
}

/* --- a cause --------------------------------------------------------------------------------- */

static bool can_act(const struct subject *s)
{
	return !s->c->replay && !s->c->read_only;
}

static bool can_act_on(const struct subject *s, const struct problem *p)
{
	struct problem about = *p;

	about.deployment_id = s->n->deployment_id;
	about.group_id = s->n->group_id;
	return can_act(s) && advice_is_accepted(s->c->model, ADVICE_MENU, &about, s->c->now_ms);
}

static const char *action_hint_for(const struct problem *p, const struct action_target *target)
{

	if (p->kind == PROBLEM_SLOW_BIG_KEY)
		return target->kind == ACTION_TARGET_NONE
			   ? "inspect the key"
			   : "inspect the key, or to disconnect the client";
	return target->kind == ACTION_TARGET_NONE
		   ? NULL
		   : "disconnect the client; it can come back while its program runs";
}

static void add_action_hint(const struct subject *s, const struct problem *p)
{
	const struct action_target target = action_target_of_problem(s->c->model, p);
	const char *hint = action_hint_for(p, &target);
	char key[KEYMAP_HINT_BYTES];

	if (hint && can_act_on(s, p))
		load_line_add(s->lines, NULL, STYLE_TEXT, "press %s to %s",
			      keymap_hint(s->c->keys, CMD_ACTIONS, key), hint)
		    ->rank = RANK_RULED_OUT;
}

/* Only the main cause gets a key hint, because the action menu opens for that cause. */
static void add_todo(const struct subject *s, const struct problem *p, bool is_main_cause)
{
	const struct problem_row *row = problem_row(p->kind);
	char text[LOAD_LINE_BYTES], key[KEYMAP_HINT_BYTES];

	if (is_main_cause && row->action_does && can_act_on(s, p) &&
	    problem_expand_template(&s->format, p, row->action_does, text, sizeof(text))) {
		load_line_add(s->lines, NULL, STYLE_STRONG, "to do: press %s to %s",
			      keymap_hint(s->c->keys, CMD_ACTIONS, key), text)
		    ->rank = RANK_TODO;
		return;
	}
	if (row->todo && problem_expand_template(&s->format, p, row->todo, text, sizeof(text)))
		load_line_add(s->lines, NULL, STYLE_STRONG, "to do: %s", text)->rank =
		    is_main_cause ? RANK_TODO : RANK_IMPACT;
	if (is_main_cause && load_explains(p->kind))
		add_action_hint(s, p);
}

static const char *why_no_slot(const struct subject *s)
{
	const struct deployment *d = model_deployment(s->c->model, s->n->deployment_id);
	unsigned slot;
	int percent;

	if (hot_shard_top_slot(s->c->model, s->n, &slot, &percent))
		return "none, the load is spread; moving slots to other shards helps";
	switch (slot_heat_status(s->c->model, d, HEAT_LOAD)) {
	case SLOT_HEAT_UNSUPPORTED:
		return "unknown (needs Valkey 8.0 or Redis 8.2)";
	case SLOT_HEAT_FORBIDDEN:
		return "unknown (needs +cluster|slot-stats)";
	case SLOT_HEAT_OFF:
		return "unknown (needs the setting cluster-slot-stats-enabled)";
	default:
		return "being measured";
	}
}

static void add_hot_slot(const struct subject *s)
{
	const struct load_past *past = s->n->load_past;
	char slot[100], key[KEYMAP_HINT_BYTES], how[KEYMAP_HINT_BYTES + 12] = "";

	text_format(slot, sizeof(slot), "%d, which takes %d %% of its time in commands",
		    (int)past->hot_slot, (int)past->hot_slot_percent);
	load_line_add(s->lines, NULL, STYLE_TEXT, "hot slot: %s",
		      past->hot_slot_percent > 0 ? slot : why_no_slot(s))
	    ->rank = RANK_TODO;
	if (can_act(s))
		text_format(how, sizeof(how), " (press %s)",
			    keymap_hint(s->c->keys, CMD_ACTIONS, key));
	load_line_add(s->lines, NULL, STYLE_STRONG,
		      "to do: find its hot keys%s; cache or split them, or read replicas", how)
	    ->rank = RANK_TODO;
}

static const char *why_likely(const struct node *n, enum problem_kind kind,
			      const struct application *a)
{
	if (kind == PROBLEM_SLOW_CONNECTIONS)
		return ": all its connections are new";
	if (kind == PROBLEM_SLOW_REPLIES)
		return "";
	return slow_client_sends_most(n, a) ? ": it sends most commands"
					    : ": it alone was seen with the top command";
}

static void add_likely_client(const struct subject *s, const struct problem *p)
{
	const struct application *a = slow_likely_client(s->n, p->kind);
	char client[LOAD_LINE_BYTES];
	struct slow_call_source logged;

	slow_find_source(s->n, p->kind, &logged);
	if (!a || logged.client)
		return;
	client_text(a->name, a->user, a->host, client, sizeof(client));
	load_line_add(s->lines, NULL, STYLE_TEXT, "likely by %s%s", client,
		      why_likely(s->n, p->kind, a))
	    ->rank = RANK_TODO;
}

static void add_sender_hint(const struct subject *s)
{
	const struct application *senders[SCRIPT_SENDERS_MAX];

	load_line_add(s->lines, NULL, STYLE_TEXT, "%s",
		      script_senders(s->n, senders) > 0
			  ? "the client is guessed from earlier scripts; the slow log will name it"
			  : "the client is unknown; the slow log will name it afterwards")
	    ->rank = RANK_RULED_OUT;
}

static void add_cause(const struct subject *s, const struct problem *p, bool is_main_cause)
{
	char text[LOAD_LINE_BYTES];
	struct format_ctx format = s->format;

	/* The title shows the start time, so omit durations, except for an ongoing stall. */
	format.without_ages = p->kind != PROBLEM_SLOW_AGAIN && p->kind != PROBLEM_SLOW_SCRIPT;
	slow_cause_text(&format, p, text, sizeof(text));
	make_heading(load_line_add(s->lines, NULL,
				   p->health == HEALTH_OK ? STYLE_TEXT : health_style(p->health),
				   "%s", text),
		     p->health, is_main_cause ? RANK_LEAD : RANK_OTHER);
	add_likely_client(s, p);
	if (problem_is_hot_shard(p->kind))
		add_hot_slot(s);
	else if (p->health != HEALTH_OK)
		add_todo(s, p, is_main_cause);
	if (load_is_script(p->kind))
		add_sender_hint(s);
}

/* --- impact ---------------------------------------------------------------------------------- */

/* Formats a wait in the same way as the status line. */
static char *wait_text(int64_t ms, char out[static UNITS_BYTES])
{
	return ms >= 100 ? units_duration(ms, out) : load_format_latency(ms / 10 * 10, out);
}

static void add_waits(const struct subject *s)
{
	char mean[UNITS_BYTES], longest[UNITS_BYTES];

	if (s->causes.longest_stall_ms < WAIT_MIN_MS)
		return;
	wait_text(s->causes.longest_stall_ms, longest);
	if (s->causes.mean_wait_ms >= WAIT_MIN_MS / 2 &&
	    s->causes.mean_wait_ms < s->causes.longest_stall_ms)
		load_line_add(s->lines, NULL, STYLE_TEXT,
			      "clients wait %s on average, and up to %s",
			      wait_text(s->causes.mean_wait_ms, mean), longest)
		    ->rank = RANK_HINT;
	else
		load_line_add(s->lines, NULL, STYLE_TEXT, "clients wait up to %s", longest)->rank =
		    RANK_HINT;
}

static void add_failover(const struct subject *s)
{
	const struct group *g = model_group(s->c->model, s->n->group_id);

	if (!s->causes.is_slow || s->causes.count == 0 || !g || g->member_count < 2)
		return;
	load_line_add(s->lines, NULL, STYLE_TEXT, "%s",
		      slow_survives_failover(s->causes.items[0].kind)
			  ? "a failover does not help: the load moves to the new master"
			  : "a failover to another host can help")
	    ->rank = RANK_IMPACT;
}

static void add_ruled_out(const struct subject *s)
{
	char text[LOAD_LINE_BYTES];
	struct load_line *line;

	slow_ruled_out_text(s->n, &s->causes, !s->c->zoomed, text, sizeof(text));
	if (!text[0])
		return;
	line = load_line_add(s->lines, NULL, STYLE_DIM, "%s: %s",
			     s->causes.is_slow ? "ruled out" : "no problem with", text);
	line->rank = RANK_RULED_OUT;
	line->is_list = true;
}

static void add_not_slow(const struct subject *s)
{
	char rate[UNITS_BYTES], late[UNITS_BYTES], busy[24] = "";
	struct load_point now;
	struct server_facts facts;

	if (!load_history_current(s->n, &now)) {
		make_heading(
		    load_line_add(s->lines, NULL, STYLE_DIM, "%s is being measured", s->name),
		    HEALTH_UNKNOWN, RANK_LEAD);
		return;
	}
	if (load_point_busy(&now) >= 0)
		text_format(busy, sizeof(busy), "%d %% busy, ", load_point_busy(&now));
	server_facts_of(s->c->model, s->n, s->c->now_ms, &facts);
	const char *word =
	    server_facts_include(&facts, SERVER_FACT_SLOW_CALLS) ? "overloaded" : "slow";

	make_heading(load_line_add(
			 s->lines, NULL, STYLE_TEXT, "%s is not %s: %s%s commands/s, answers %s%s",
			 s->name, word, busy, units_count(units_calm(s->n->info.ops_per_sec), rate),
			 now.late_ms < WAIT_MIN_MS ? "on time" : "late by up to ",
			 now.late_ms < WAIT_MIN_MS ? "" : load_format_latency(now.late_ms, late)),
		     HEALTH_OK, s->causes.count > 0 ? RANK_IMPACT : RANK_LEAD);
	s->lines->items[s->lines->count - 1].has_glyph = s->causes.count == 0;
}

/* Returns true if the master has worse trouble than its load, or cannot be measured. */
static bool add_other_problem(const struct subject *s)
{
	struct verdict v;
	char text[PROBLEM_TEXT_BYTES];

	health_node(s->c->model, s->n, s->c->now_ms, &v);
	if (v.lead.kind == PROBLEM_NONE || load_explains(v.lead.kind) ||
	    (v.health != HEALTH_CRITICAL && s->n->load && node_answers(s->n)))
		return false;
	problem_format(&s->format, &v.lead, SCOPE_ROW, NULL, text, sizeof(text));
	make_heading(load_line_add(s->lines, NULL, health_style(v.health), "%s: %s", s->name, text),
		     v.health, RANK_LEAD);
	if (s->causes.count == 0 && !problem_row(v.lead.kind)->action_does)
		add_todo(s, &v.lead, true);
	return true;
}

/* --- facts without a verdict ----------------------------------------------------------------- */

/* Each kind is explained only once, because the servers of a group often share it. */
static void add_facts_of(const struct subject *s, const struct node *n,
			 bool is_explained[static SERVER_FACT_KINDS])
{
	struct server_facts facts;
	char text[SENTENCE_BYTES];

	server_facts_of(s->c->model, n, s->c->now_ms, &facts);
	for (const struct server_fact *f = facts.items; f < facts.items + facts.count; f++) {
		bool is_first = !is_explained[f->kind];
		bool leads = is_first && s->causes.count == 0;

		load_line_add(s->lines, NULL, STYLE_STRONG, "%s",
			      server_fact_sentence(&s->format, f, text))
		    ->rank = leads ? RANK_TODO : RANK_HINT;
		if (is_first)
			load_line_add(s->lines, NULL, STYLE_TEXT, "%s",
				      server_fact_explanation(f, text))
			    ->rank = leads ? RANK_OTHER : RANK_PAST;
		is_explained[f->kind] = true;
	}
}

static bool is_listed_with(const struct node *n, const struct node *master)
{
	return n != master && (n->group_id == master->group_id || n->group_id == 0);
}

/* Lists the facts of the master, of its replicas, and of the Sentinels. */
static void add_facts(const struct subject *s)
{
	bool is_explained[SERVER_FACT_KINDS] = {false};

	add_facts_of(s, s->n, is_explained);
	FOR_EACH_NODE(n, s->c->model, s->n->deployment_id)
		if (is_listed_with(n, s->n))
			add_facts_of(s, n, is_explained);
}

bool load_fact(const struct model *m, const struct node *n, int64_t now_ms, struct server_fact *out)
{
	struct server_facts facts;

	if (!n)
		return false;
	server_facts_of(m, n, now_ms, &facts);
	FOR_EACH_NODE(other, m, n->deployment_id)
		if (facts.count == 0 && !load_shows_replica(m, n) && is_listed_with(other, n))
			server_facts_of(m, other, now_ms, &facts);
	if (facts.count > 0)
		*out = facts.items[0];
	return facts.count > 0;
}

/* Returns true if Enter leads on from a fact. A cause has its own advice. */
static bool add_fact_hint(const struct subject *s)
{
	struct server_fact fact;
	char key[KEYMAP_HINT_BYTES];

	if (s->c->past || s->causes.is_slow || s->causes.count > 0 ||
	    !load_fact(s->c->model, s->n, s->c->now_ms, &fact))
		return false;
	load_line_add(s->lines, NULL, STYLE_TEXT, "press %s for what you can do",
		      keymap_hint(s->c->keys, CMD_ENTER, key))
	    ->rank = RANK_OTHER;
	return true;
}

/* --- past stalls ----------------------------------------------------------------------------- */

static void add_longest_stall(const struct subject *s)
{
	const struct group *g = model_group(s->c->model, s->n->group_id);
	const struct node *stalled = s->n;
	const struct past_stop *stall =
	    g ? stalls_longest_in_group(s->c->model, g, &stalled) : NULL;
	char took[UNITS_BYTES], at[UNITS_BYTES], cause[STALL_TEXT_BYTES], limit[100] = "",
									  name[PROBLEM_NAME_BYTES];
	struct failure_timeout p = {0};

	if (!stall) {
		if (s->n->load_past && !s->causes.is_slow && node_answers(s->n))
			load_line_add(s->lines, NULL, STYLE_DIM, "no stall of 1 s or more since %s",
				      s->c->now_ms - s->n->load_past->first_ms >=
					      STALLS_RETENTION_MS
					  ? "this time yesterday"
					  : load_format_clock(s->c, s->n->load_past->first_ms, at))
			    ->rank = RANK_PAST;
		return;
	}
	if (failure_timeout_of(s->c->model, g, &p))
		text_format(limit, sizeof(limit), "; a stall of %s would trigger a failover",
			    failure_timeout_text(&p, at));
	bool is_near = limit[0] && stall->ms > p.ms / 2;

	load_line_add(s->lines, NULL, is_near ? STYLE_STRONG : STYLE_TEXT,
		      "longest stall%s%s: %s%s%s", stalled != s->n ? ", of " : " in 24 h",
		      stalled != s->n ? problem_node_name(&s->format, stalled, name) : "",
		      units_duration(stall->ms, took), stall_cause_text(stall, cause), limit)
	    ->rank = is_near ? RANK_OTHER : RANK_PAST;
}

static void add_stall_period(const struct subject *s)
{
	char period[STALL_TEXT_BYTES];

	if (stalls_period_text(s->c->model, s->n, period, sizeof(period)))
		load_line_add(s->lines, NULL, STYLE_TEXT, "%s stalls %s", s->name, period)->rank =
		    RANK_RULED_OUT;
}

static void add_stalls(const struct subject *s)
{
	const struct load_past *past = s->n->load_past;
	char from[UNITS_BYTES], took[UNITS_BYTES], lasted[UNITS_BYTES], cause[STALL_TEXT_BYTES];

	if (!past || past->stall_count == 0)
		return;
	load_line_add(s->lines, NULL, STYLE_TEXT, "%s", "");
	load_line_add(s->lines, NULL, STYLE_TITLE, "Stalls of the last 24 hours");
	for (size_t i = past->stall_count; i-- > 0;) {
		const struct past_stop *stall = &past->stalls[i];
		bool is_burst = stall->until_ms - stall->from_ms > stall->ms + 1000;

		load_line_add(s->lines, NULL, STYLE_TEXT, "%s  %s%s%s%s%s",
			      load_format_clock(s->c, stall->from_ms, from),
			      is_burst ? "up to " : "", units_duration(stall->ms, took),
			      stall_cause_text(stall, cause),
			      is_burst ? ", again and again for " : "",
			      is_burst ? units_age(stall->until_ms - stall->from_ms, lasted) : "");
	}
}

/* --- a replica ------------------------------------------------------------------------------- */

static void add_replica_state(const struct subject *s)
{
	struct verdict v;
	char text[PROBLEM_TEXT_BYTES];

	health_node(s->c->model, s->n, s->c->now_ms, &v);
	if (v.lead.kind == PROBLEM_NONE)
		text_format(text, sizeof(text), "no problem");
	else
		problem_format(&s->format, &v.lead, SCOPE_ROW, NULL, text, sizeof(text));
	make_heading(load_line_add(s->lines, NULL,
				   v.health == HEALTH_OK ? STYLE_TEXT : health_style(v.health),
				   "replica %s: %s", s->name, text),
		     v.health, RANK_LEAD);
}

static void add_replica_lines(const struct subject *s)
{
	const struct group *g = model_group(s->c->model, s->n->group_id);
	const struct node *master = model_node(s->c->model, g->master_id);
	const struct info_facts *f = &s->n->info;
	char rate[UNITS_BYTES], speed[UNITS_BYTES], name[PROBLEM_NAME_BYTES],
	    key[KEYMAP_HINT_BYTES];
	bool is_explained[SERVER_FACT_KINDS] = {false};

	add_replica_state(s);
	if (node_answers(s->n) && f->input_kbps >= 0)
		load_line_add(s->lines, NULL, STYLE_TEXT,
			      "it runs %s commands/s, and receives %s from its master and clients",
			      units_count(units_calm(f->ops_per_sec), rate),
			      units_speed(f->input_kbps * 1024, speed))
		    ->rank = RANK_OTHER;
	add_facts_of(s, s->n, is_explained);
	*s->leads_on = add_fact_hint(s);
	if (master)
		load_line_add(s->lines, NULL, STYLE_STRONG,
			      "only masters are measured in detail: press %s for its master %s",
			      keymap_hint(s->c->keys, CMD_SCREEN_LOAD, key),
			      problem_node_name(&s->format, master, name))
		    ->rank = RANK_TODO;
}

/* --- the view -------------------------------------------------------------------------------- */

/* The network or the disk delays each answer, so the master must not be called fast. */
static bool is_delayed(const struct subject *s)
{
	struct problem p;

	return s->n->load && slow_find_network_delay(s->n, &p);
}

static void add_lines(const struct subject *s)
{
	bool has_other_problem =
	    add_other_problem(s) || !node_answers(s->n) ||
	    (s->causes.count > 0 && s->causes.items[0].health == HEALTH_CRITICAL &&
	     !s->causes.is_slow);

	for (size_t i = 0; i < s->causes.count; i++)
		add_cause(s, &s->causes.items[i], i == 0);
	if (!s->causes.is_slow && !has_other_problem && !is_delayed(s))
		add_not_slow(s);
	if (!s->causes.is_slow)
		add_facts(s);
	*s->leads_on = add_fact_hint(s);
	add_waits(s);
	add_stall_period(s);
	add_longest_stall(s);
	add_failover(s);
	if (!has_other_problem)
		add_ruled_out(s);
	if (s->c->zoomed)
		add_stalls(s);
}

static enum load_pane evidence_for(const struct slow_causes *causes,
				   const struct action_target *target)
{
	enum problem_kind kind = causes->count > 0 ? causes->items[0].kind : PROBLEM_NONE;

	if (kind == PROBLEM_SLOW_COMMAND || kind == PROBLEM_SLOW_BIG_KEY ||
	    kind == PROBLEM_SLOW_BUSY || kind == PROBLEM_SLOW_AGAIN || kind == PROBLEM_SLOW_SCRIPT)
		return LOAD_COMMAND_LIST;
	if (kind == PROBLEM_SLOW_CONNECTIONS || kind == PROBLEM_SLOW_REPLIES ||
	    kind == PROBLEM_SLOW_LIMIT || problem_is_hot_shard(kind) ||
	    target->kind != ACTION_TARGET_NONE)
		return LOAD_CLIENTS;
	return kind == PROBLEM_NONE ? LOAD_CAUSES : LOAD_THREAD;
}

/* Such a master need not be slow, but its clients explain the traffic. */
static bool has_most_traffic(const struct view_context *c, const struct node *n)
{
	const struct totals totals = totals_now(c);

	return totals_stands_out(&totals, n->info.ops_per_sec);
}

static void write_title(struct causes_pane *pane, const struct subject *s)
{
	const struct deployment *d = model_deployment(s->c->model, s->n->deployment_id);
	const struct group *g = model_group(s->c->model, s->n->group_id);
	bool has_name = g && d && d->kind == KIND_SENTINEL && d->group_count > 1;
	bool has_start = s->causes.count > 0 && s->causes.items[0].since_ms != 0;
	char since[UNITS_BYTES];

	text_format(pane->title, sizeof(pane->title), "%s%s%s%s%s", has_name ? g->name : "",
		    has_name ? " " : "", s->name, has_start ? "  since " : "",
		    has_start ? load_format_clock(s->c, s->causes.items[0].since_ms, since) : "");
}

static void causes_rebuild(struct view *v, const struct view_context *c)
{
	struct causes_pane *pane = pane_of(v);
	struct short_names names;
	struct subject s = {.c = c,
			    .n = model_node(c->model, c->node_id),
			    .format = load_format_ctx(c, &names),
			    .lines = &pane->lines,
			    .leads_on = &pane->leads_on};

	pane->lines.count = 0;
	pane->title[0] = '\0';
	pane->leads_on = false;
	pane->selection = load_selection(c);
	if (!s.n) {
		load_line_add(s.lines, NULL, STYLE_DIM, "no master is known");
		return;
	}
	problem_node_name(&s.format, s.n, s.name);
	if (load_shows_replica(c->model, s.n)) {
		write_title(pane, &s);
		add_replica_lines(&s);
		return;
	}
	slow_causes_of(c->model, s.n, c->now_ms, &s.causes);
	if (s.causes.count > 0)
		pane->selection.aim = action_target_of_problem(c->model, &s.causes.items[0]);
	pane->evidence = s.causes.count > 0 || node_answers(s.n)
			     ? evidence_for(&s.causes, &pane->selection.aim)
			     : LOAD_THREAD;
	if (pane->evidence == LOAD_CAUSES && has_most_traffic(c, s.n))
		pane->evidence = LOAD_CLIENTS;
	write_title(pane, &s);
	add_lines(&s);
}

enum load_pane load_causes_evidence(const struct view *v)
{
	return pane_of(v)->evidence;
}

static void causes_draw(struct view *v, const struct view_context *c, const struct pane *p,
			bool focused)
{
	struct causes_pane *pane = pane_of(v);
	struct pane in = view_frame(v, p, pane->title, focused);
	int below = load_lines_height(&pane->lines, in.width) - in.height;

	pane_hot(&in, HOT_LIST, (uintptr_t)&v->list);
	if (!c->zoomed || pane->top > below)
		pane->top = c->zoomed && below > 0 ? below : 0;
	v->list.page = in.height;
	if (!c->zoomed) {
		load_lines_fit(&pane->lines, &in);
		return;
	}
	load_lines_draw(&pane->lines, &in, pane->top);
	if (pane->top < below)
		pane_glyph(&in, in.height - 1, in.width - 1, STYLE_DIM, GLYPH_MORE_DOWN);
}

static unsigned causes_act(struct view *v, const struct view_context *c, enum command cmd)
{
	const int page = v->list.page, all = (int)pane_of(v)->lines.count * 8;
	const int steps[CMD_BOTTOM + 1] = {[CMD_UP] = -1,
					   [CMD_DOWN] = 1,
					   [CMD_PAGE_UP] = -page,
					   [CMD_PAGE_DOWN] = page,
					   [CMD_HALF_UP] = -page / 2,
					   [CMD_HALF_DOWN] = page / 2,
					   [CMD_TOP] = -all,
					   [CMD_BOTTOM] = all};
	int *top = &pane_of(v)->top;

	if (cmd == CMD_ENTER && pane_of(v)->leads_on)
		return EFFECT_OPEN_STEP;
	if (cmd == CMD_ENTER)
		return c->zoomed ? EFFECT_NONE : EFFECT_ZOOM;
	if (cmd < CMD_UP || cmd > CMD_BOTTOM)
		return EFFECT_NONE;
	*top += steps[cmd];
	*top = *top < 0 ? 0 : *top < all ? *top : all;
	return EFFECT_REDRAW;
}

static int causes_height(const struct view *v, const struct view_context *c, int width)
{
	(void)c;
	return LOAD_FRAME + load_lines_height(&pane_of(v)->lines, width - 2);
}

static void causes_selection(const struct view *v, struct selection *out)
{
	*out = pane_of(v)->selection;
}

static void causes_done(struct view *v)
{
	load_lines_done(&pane_of(v)->lines);
}

static const enum command causes_commands[] = {CMD_ENTER, CMD_ACTIONS, CMD_NONE};

const struct view_ops load_causes_view = {
    .name = "load",
    .title = "Load",
    .topics = LOAD_TOPICS,
    .state_size = sizeof(struct causes_pane),
    .takes = causes_commands,
    .done = causes_done,
    .rebuild = causes_rebuild,
    .draw = causes_draw,
    .act = causes_act,
    .wanted_height = causes_height,
    .selection = causes_selection,
};

bool load_view_leads_on(const struct view *v)
{
	return v->ops == &load_causes_view && pane_of(v)->leads_on;
}

bool load_is_script(enum problem_kind kind)
{
	return kind == PROBLEM_SCRIPT_RUNS || kind == PROBLEM_SCRIPT_UNKILLABLE ||
	       kind == PROBLEM_SCRIPT_OVERTAKEN || kind == PROBLEM_SCRIPT_REPLACED;
}
