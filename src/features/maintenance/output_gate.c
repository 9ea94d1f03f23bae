#include "features/maintenance/output_gate.h"

#include "analysis/host/host.h"
#include "base/clock.h"
#include "output/output_values.h"
#include "model/replication/rdb_version.h"
#include "analysis/state/server_state.h"

static json_t *addresses(const struct model *m, const uint32_t *ids, size_t count)
{
	json_t *all = json_array();

	for (size_t i = 0; i < count; i++)
		json_array_append_new(all, value_node(m, ids[i]));
	return all;
}

static json_t *wait_name(enum rejoin_wait wait)
{
	return wait != WAIT_NOTHING ? value_string(rejoin_wait_name(wait)) : json_null();
}

/* Writes "db1:6379 (replica, Redis 8.0.6), db1:26379 (Sentinel, Redis 8.0.6)". */
static void add_nodes(const struct model *m, const uint32_t *ids, size_t count, struct buf *out)
{
	for (size_t i = 0; i < count; i++) {
		const struct node *n = model_node(m, ids[i]);
		char addr[ENDPOINT_TEXT_BYTES], server[SERVER_TEXT_BYTES];

		buf_addf(out, "%s%s", i > 0 ? ", " : "", endpoint_format(&n->addr, addr));
		if (!node_answers(n))
			continue;
		buf_addf(out, " (%s, %s)",
			 n->is_sentinel                       ? "Sentinel"
			 : server_last_role(n) == ROLE_MASTER ? "master"
							      : "replica",
			 server_version_text(n, server));
	}
}

/* --- output of --ok-to-stop ------------------------------------------------------------------- */

json_t *output_stop_reasons(const struct model *m, const struct stop_verdict *v)
{
	json_t *all = json_array();

	for (size_t i = 0; i < v->count; i++) {
		const struct stop_reason *r = &v->reasons[i];
		const struct group *g = model_group(m, r->group_id);
		json_t *o = json_object();

		json_object_set_new(o, "kind", value_string(stop_kind_name(r->kind)));
		json_object_set_new(o, "verdict", value_string(stop_answer_name(r->answer)));
		json_object_set_new(o, "addr", value_node(m, r->node_id));
		json_object_set_new(o, "other", value_node(m, r->other_id));
		json_object_set_new(o, "set", value_text(g ? g->name : ""));
		json_object_set_new(o, "waits_for", wait_name(r->member.wait));
		json_object_set_new(o, "text", value_text(r->text));
		json_array_append_new(all, o);
	}
	return all;
}

void output_stop_json(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, int status, struct buf *out)
{
	json_t *o = json_object();

	json_object_set_new(o, "nodes", addresses(m, ids, count));
	json_object_set_new(o, "verdict", value_string(stop_answer_name(v->answer)));
	json_object_set_new(o, "status", json_integer(status));
	json_object_set_new(o, "reasons", output_stop_reasons(m, v));
	json_object_set_new(o, "more_reasons", json_integer((json_int_t)v->more));
	value_add_line(o, out);
}

void output_stop_text(const struct model *m, const uint32_t *ids, size_t count,
		      const struct stop_verdict *v, struct buf *out)
{
	static const char *const labels[] = {[STOP_YES] = "warning",
					     [STOP_LESS_SAFE] = "warning",
					     [STOP_UNKNOWN] = "unknown",
					     [STOP_NO] = "no"};

	buf_addf(out, "%s%s", stop_answer_text(v->answer), count > 0 ? ": " : "");
	add_nodes(m, ids, count, out);
	buf_addstr(out, "\n");
	for (size_t i = 0; i < v->count; i++)
		buf_addf(out, "  %-7s  %s\n", labels[v->reasons[i].answer], v->reasons[i].text);
	if (v->more > 0)
		buf_addf(out, "  and %zu more\n", v->more);
}

/* --- output of --wait-ready ------------------------------------------------------------------- */

static const struct {
	const char *name, *text;
} outcomes[] = {
    [WAITING_CONTINUES] = {"", "waiting"},
    [WAITING_READY] = {"ready", "ready"},
    [WAITING_LATE] = {"late", "not ready in time"},
    [WAITING_STUCK] = {"stuck", "waiting cannot help"},
    [WAITING_UNKNOWN] = {"unknown", "unknown"},
};

static void add_detail(const struct model *m, const struct waiting_line *line, struct buf *out)
{
	char addr[ENDPOINT_TEXT_BYTES], text[REJOIN_TEXT_BYTES];

	if (line->node)
		buf_addf(out, "%s %s", endpoint_format(&line->node->addr, addr),
			 rejoin_text(m, line->node, line->goal, &line->how, text));
	else if (line->outcome == WAITING_READY)
		add_nodes(m, line->ids, line->count, out);
	else if (line->ambiguity)
		buf_addstr(out, line->ambiguity);
	else if (line->unreached)
		buf_addf(out, "no node could be queried%s%s", line->unreached[0] ? ": " : "",
			 line->unreached);
	else
		buf_addf(out, "%s%s", line->missing, name_lookup_failure(m, line->missing));
}

void output_waiting_text(const struct model *m, const struct waiting_line *line, struct buf *out)
{
	char iso[CLOCK_ISO_BYTES];

	buf_addf(out, "%s  %s: ", clock_format_iso(line->wall_ms, iso),
		 outcomes[line->outcome].text);
	add_detail(m, line, out);
	buf_addstr(out, "\n");
}

void output_waiting_json(const struct model *m, const struct waiting_line *line, struct buf *out)
{
	bool end = line->outcome != WAITING_CONTINUES;
	struct buf detail = BUF_INIT;
	json_t *o = json_object();

	add_detail(m, line, &detail);
	json_object_set_new(o, "time", value_time(line->wall_ms));
	json_object_set_new(o, "event", value_string(end ? "end" : "waiting"));
	json_object_set_new(o, "nodes", addresses(m, line->ids, line->count));
	json_object_set_new(
	    o, "addr", line->node ? value_endpoint(&line->node->addr) : value_text(line->missing));
	json_object_set_new(o, "waits_for", wait_name(line->how.wait));
	json_object_set_new(o, "detail", value_text(buf_str(&detail)));
	json_object_set_new(o, "outcome", value_text(outcomes[line->outcome].name));
	json_object_set_new(o, "status", end ? json_integer(line->status) : json_null());
	buf_free(&detail);
	value_add_line(o, out);
}
