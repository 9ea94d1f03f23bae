#include "config.h"

#include "four_answers.h"

#include <string.h>

#include "actions/action/action.h"
#include "analysis/status_line/headline.h"
#include "base/text.h"
#include "model/short_names.h"
#include "views/topology/topology.h"

struct comparison {
	const struct model *m;
	const struct deployment *d;
	const json_t *groups;
	int64_t now_ms;
	struct headline line;
	char line_text[2 * SENTENCE_BYTES];
	struct buf *conflicts;
};

static void expect(const struct comparison *c, bool holds, const char *rule)
{
	if (!holds)
		buf_addf(c->conflicts, "not true: %s. Status line: %s\n", rule, c->line_text);
}

/* --- the JSON --------------------------------------------------------------------------------- */

static const json_t *member(const json_t *group, const char *object, const char *key)
{
	return json_object_get(json_object_get(group, object), key);
}

static bool is(const json_t *value, const char *text)
{
	return json_is_string(value) && strcmp(json_string_value(value), text) == 0;
}

static bool has_master(const json_t *group, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	endpoint_format(&n->addr, addr);
	return is(json_object_get(group, "addr"), addr) ||
	       is(member(group, "master", "addr"), addr);
}

static bool has_second_master(const json_t *group)
{
	return json_is_string(json_object_get(group, "second_master"));
}

static bool refuses_writes(const json_t *group)
{
	return json_is_false(member(group, "writes", "ok"));
}

static bool has_outlook(const json_t *group, const char *outlook)
{
	return is(member(group, "readiness", "automatic"), outlook);
}

static bool lacks_failover(const json_t *group)
{
	return has_outlook(group, "impossible") || has_outlook(group, "delayed") ||
	       has_outlook(group, "manual");
}

static bool fails_over(const json_t *group)
{
	return has_outlook(group, "ready") || has_outlook(group, "running");
}

static bool lacks_data(const json_t *group)
{
	return is(member(group, "loss", "verdict"), "lost");
}

static bool any_group(const struct comparison *c, bool (*holds)(const json_t *))
{
	for (size_t i = 0; i < json_array_size(c->groups); i++)
		if (holds(json_array_get(c->groups, i)))
			return true;
	return false;
}

/* --- the status line -------------------------------------------------------------------------- */

static bool says(const struct comparison *c, const char *words)
{
	return strstr(c->line_text, words) != NULL;
}

static bool calls_master(const struct comparison *c, const struct node *n)
{
	char is_master[SENTENCE_BYTES], replaced[SENTENCE_BYTES];

	text_format(is_master, sizeof(is_master), " %s is master", node_short_name(c->m, n));
	text_format(replaced, sizeof(replaced), " %s replaced ", node_short_name(c->m, n));
	return says(c, is_master) || says(c, replaced);
}

static void compare_masters(const struct comparison *c)
{
	FOR_EACH_NODE(n, c->m, c->d->id) {
		bool is_listed = false;

		if (!calls_master(c, n))
			continue;
		for (size_t i = 0; i < json_array_size(c->groups); i++)
			is_listed |= has_master(json_array_get(c->groups, i), n);
		expect(c, is_listed, "the status line's master is the JSON's");
	}
	if (says(c, "TWO MASTERS") || says(c, "second master") || says(c, "is the current one"))
		expect(c, any_group(c, has_second_master), "the JSON has the second master");
	if (any_group(c, has_second_master))
		expect(c, c->line.health != HEALTH_OK, "a second master is not OK");
}

static void compare_writes(const struct comparison *c, const json_t *writes)
{
	static const struct {
		const char *impact, *words;
	} effects[] = {
	    {"none", "clients can write"},
	    {"accepted", "servers accept writes"},
	    {"slow", "clients wait"},
	    {"errors", "requests may fail"},
	    {"at-risk", "writes are at risk"},
	    {"may-wait", "writes may wait"},
	    {"may-fail", "writes may fail"},
	    {"wait", "writes wait"},
	    {"no-connections", "new connections fail"},
	    {"fail", "writes fail"},
	};
	const json_t *impact = json_object_get(writes, "impact"),
		     *ok = json_object_get(writes, "ok");

	/* One side of a cluster refuses all writes, and the other may accept them. */
	if (strcmp(c->line.effect, "writes fail here") == 0) {
		expect(c, is(impact, "may-fail") && json_is_false(ok),
		       "the reached nodes refuse writes, and others may not");
		return;
	}
	for (size_t i = 0; i < sizeof(effects) / sizeof(effects[0]); i++) {
		bool is_said = strstr(c->line.effect, effects[i].words) != NULL;

		expect(c, is_said == is(impact, effects[i].impact), "the effect is writes.impact");
	}
	if (is(impact, "fail"))
		expect(c, json_is_false(ok), "failing writes are not ok");
	if (is(impact, "none") || is(impact, "accepted"))
		expect(c, json_is_true(ok) && !any_group(c, refuses_writes),
		       "all masters accept writes");
}

static void compare_failover_and_data(const struct comparison *c)
{
	if (says(c, "no automatic failover"))
		expect(c, any_group(c, lacks_failover),
		       "the JSON has no automatic failover either");
	if (says(c, "Sentinels replace") || says(c, " replaces it") ||
	    says(c, "replicas replace") || says(c, "if it fails"))
		expect(c, any_group(c, fails_over), "the JSON expects the failover too");
	/* Writes to a second master are not missing until it is demoted. */
	if (says(c, "DATA LOSS  writes are at risk"))
		expect(c, any_group(c, has_second_master),
		       "the JSON has the master whose writes will be lost");
	else if (says(c, "DATA LOSS") || says(c, "WRITES LOST") || says(c, " were lost"))
		expect(c, any_group(c, lacks_data), "the JSON has the loss");
}

/* --- the quorum check ------------------------------------------------------------------------- */

static bool has_line(const struct action *a, const char *words)
{
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (strstr(a->sheet.lines[i].text, words))
			return true;
	return false;
}

/* Each Sentinel replies OK, the reply that could hide a missing failover. */
static void compare_check(const struct comparison *c, uint32_t group_id, const json_t *group,
			  bool row_warns)
{
	const struct action_context on = {.deployment_id = c->d->id, .group_id = group_id};
	struct action *a = action_open(&action_ckquorum, &on, c->m, NULL, c->now_ms);

	if (a->target_count > 0)
		action_sent(a, c->now_ms);
	for (size_t i = 0; i < a->target_count; i++)
		action_replied(a, c->m, i, ANSWER_OK, "OK", c->now_ms);
	if (has_line(a, "No automatic failover") || has_line(a, "Unsafe failover"))
		expect(c, lacks_failover(group), "c and the JSON lack the same failover");
	else if (has_line(a, "Quorum reached"))
		expect(c, !row_warns, "c warns of a missing failover if the row does");
	if (has_line(a, "No quorum"))
		expect(c, !has_outlook(group, "ready"), "no failover is ready without a quorum");
	action_free(a);
}

/* --- the rows --------------------------------------------------------------------------------- */

static void compare_group_row(const struct comparison *c, const struct topo_row *row,
			      const json_t *group)
{
	const char *verdict = row->chance.verdict ? row->chance.verdict : "";
	bool is_denied = strstr(verdict, "NO automatic failover") || strstr(verdict, "UNSAFE");

	if (verdict[0])
		expect(c, is_denied == has_outlook(group, "impossible"),
		       "the heading and the JSON lack the same failover");
	if (has_outlook(group, "impossible"))
		expect(c, !is(member(group, "readiness", "verdict"), "yes"),
		       "an impossible failover is not ready");
}

static bool warns_of_failover(const struct topo_row *row)
{
	return row->marks.has[MARK_NO_FAILOVER] ||
	       (row->failover &&
		(!strcmp(row->failover, "NO") || !strcmp(row->failover, "at risk")));
}

/* For the row of a master, or of a folded group. */
static void compare_master_row(const struct comparison *c, const struct topo_row *row,
			       const json_t *group)
{
	const bool *has = row->marks.has;
	bool shows_loss = has[MARK_DATA_LOST] || has[MARK_WRITES_LOST] || has[MARK_WRITES_KEPT];

	if (has[MARK_TWO_MASTERS])
		expect(c, has_second_master(group), "the JSON has the row's second master");
	if (warns_of_failover(row))
		expect(c, lacks_failover(group), "the row and the JSON lack the same failover");
	if (shows_loss)
		expect(c, lacks_data(group), "the JSON has the row's loss");
	if (json_is_object(json_object_get(group, "kept_writes")))
		expect(c, shows_loss || strstr(row->state, "DATA LOST"),
		       "the row shows kept writes");
}

static void compare_row(const struct comparison *c, const struct topo_row *row, const json_t *group)
{
	const struct node *n = model_node(c->m, row->is_folded ? row->measured_id : row->node_id);

	if (row->kind == ROW_GROUP)
		compare_group_row(c, row, group);
	if (!n || row->kind == ROW_WORDS)
		return;
	if (row->is_folded || row->marks.has[MARK_NEW_MASTER])
		expect(c, has_master(group, n), "the row's master is the JSON's");
	if (has_master(group, n))
		compare_master_row(c, row, group);
}

/* A height of 0 gives the whole tree, and 1 the most compact form. */
static void compare_rows(const struct comparison *c, int height)
{
	const struct view_context context = {.model = c->m,
					     .now_ms = c->now_ms,
					     .live_now_ms = c->now_ms,
					     .interval_ms = 1000,
					     .deployment_id = c->d->id};
	struct view *v = view_new(&topology_view);
	struct topology *t = (struct topology *)v;

	t->height = height;
	t->width = 80;
	view_rebuild(v, &context);
	topology_fill_all(t, &context);
	for (size_t i = 0; i < c->d->group_count; i++) {
		const json_t *group = json_array_get(c->groups, i);
		bool warns = false;

		for (const struct topo_row *row = t->rows; row < t->rows + t->count; row++) {
			if (row->group_id != c->d->groups[i]->id)
				continue;
			compare_row(c, row, group);
			warns |= warns_of_failover(row);
		}
		if (height != 0)
			compare_check(c, c->d->groups[i]->id, group, warns);
	}
	view_free(v);
}

void four_answers_compare(const struct model *m, const struct deployment *d, const json_t *writes,
			  const json_t *groups, int64_t now_ms, struct buf *conflicts)
{
	struct comparison c = {
	    .m = m, .d = d, .groups = groups, .now_ms = now_ms, .conflicts = conflicts};
	struct verdict v;

	health_deployment(m, d, now_ms, &v);
	headline_of_screen(m, d, &v, NULL, now_ms, &c.line);
	headline_join(&c.line, true, c.line_text, sizeof(c.line_text));
	expect(&c, json_array_size(groups) == d->group_count, "the JSON has all groups");
	compare_masters(&c);
	compare_writes(&c, writes);
	compare_failover_and_data(&c);
	compare_rows(&c, 0);
	compare_rows(&c, 1);
}
