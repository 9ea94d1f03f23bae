/* What a row of the replication screen says: what is wrong, or what comes next. */
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include "analysis/health/problem_format.h"
#include "base/text.h"
#include "model/replication/full_resync.h"
#include "views/replication/replication_private.h"

static void __attribute__((format(printf, 3, 4)))
say(struct repl_row *row, enum health h, const char *fmt, ...)
{
	va_list ap;

	row->health = health_worse(row->health, h);
	va_start(ap, fmt);
	row->message = arena_vformat(row->texts, fmt, ap);
	va_end(ap);
}

/* A full resync comes before why it will be: it is what costs. */
const char *replication_row_words(const struct repl_row *row, char *out, size_t size)
{
	char outlook[OUTLOOK_BYTES];
	bool first = lag_forecast_is_resync(&row->outlook);

	outlook_format(&row->outlook, outlook);
	text_format(out, size, "%s%s%s", first ? outlook : row->message,
		    row->message[0] && outlook[0] ? "; " : "", first ? row->message : outlook);
	return out;
}

static void fill_sync(struct repl_row *row, const struct model *m, const struct node *n)
{
	char text[UNITS_BYTES];
	const struct lag *lag = &row->lag;

	if (node_phase_progress(m, n).left_ms != FACT_UNKNOWN || !node_is_busy(m, n))
		say(row, HEALTH_WARNING, "full resync %s", node_phase_text(m, n, (char[PHASE_TEXT_BYTES]){0}));
	else if (lag->sync_total_bytes != FACT_UNKNOWN && lag->sync_total_bytes > 0 &&
	    lag->sync_percent >= 0)
		say(row, HEALTH_WARNING, "full resync %d %% of %s", lag->sync_percent,
		    units_bytes(lag->sync_total_bytes, text));
	else if (node_phase(m, n) == SERVER_LOADING)
		say(row, HEALTH_WARNING, "full resync, loading");
	else if (lag->sync_read_bytes != FACT_UNKNOWN && lag->sync_read_bytes > 0)
		say(row, HEALTH_WARNING, "full resync, %s read",
		    units_bytes(lag->sync_read_bytes, text));
	else
		say(row, HEALTH_WARNING, "full resync starts");
}

bool replication_lacks_lag(const struct repl_row *row)
{
	return row->lag.bytes == FACT_UNKNOWN && !row->cells.in_records && !row->lag.syncing && row->message[0];
}

static void fill_replica(struct repl_row *row, const struct view_context *c)
{
	const struct node *n = model_node(c->model, row->node_id);
	struct verdict verdict;
	struct problem lead;
	char trouble[REPLICATION_FAULT_BYTES], age[UNITS_BYTES];
	int64_t since_ms;

	if (!n)
		return;
	lag_shown(c->model, n, c->now_ms, &row->lag);
	row->cells = lag_cells_of(c, n, &row->lag);
	row->priority = node_answers(n) ? n->info.priority : FACT_UNKNOWN;
	row->stale = row->lag.at_ms != 0 &&
		     (!row->lag.current || c->now_ms - row->lag.at_ms > 3 * c->interval_ms + 2000);
	if (row->cells.trend != 0)
		units_rate(row->lag.trend_bytes_s, row->trend);
	if (node_status(n) != STATUS_UP) {
		health_node(c->model, n, c->now_ms, &verdict);
		say(row, node_row_health(c->model, n, verdict.health), "%s",
		    verdict.text[0] ? verdict.text : node_status_name(node_status(n)));
	} else if (n->info_at_ms && server_last_role(n) == ROLE_MASTER && !n->info.is_active_replica) {
		health_node(c->model, n, c->now_ms, &verdict);
		row->lag.bytes = row->cells.bytes = FACT_UNKNOWN;
		say(row, verdict.health, "is a master: does not replicate");
		return;
	} else if (replication_fault_text(c->model, n, c->now_ms, trouble, &since_ms)) {
		say(row, HEALTH_WARNING, "%s", trouble);
	} else if (row->lag.syncing) {
		fill_sync(row, c->model, n);
		row->health = node_lead(c->model, n, c->now_ms).health;
		return;
	}
	lag_forecast_of(c->model, n, &row->lag, &row->outlook);
	if (lag_forecast_is_resync(&row->outlook))
		row->health = health_worse(row->health, HEALTH_WARNING);
	if (row->message[0])
		return;
	lead = node_lead(c->model, n, c->now_ms);
	if (lead.kind == PROBLEM_STALE || lead.kind == PROBLEM_UNACKNOWLEDGED || lead.kind == PROBLEM_BEHIND) {
		problem_format_brief(&(struct format_ctx){.m = c->model, .now_ms = c->now_ms}, &lead, SCOPE_ROW,
				     trouble, sizeof(trouble));
		say(row, lead.health, "%s", trouble);
	} else if (row->stale) { /* its master does not say any more */
		say(row, HEALTH_OK, "master last seen %s ago", units_age(c->now_ms - row->lag.at_ms, age));
	}
}

/* How long a replica can be disconnected without a full resync, at the current write rate. */
static const char *backlog_duration(struct arena *texts, const struct node *master)
{
	double size = (double)master->info.backlog_size_bytes, rate = master->repl_rate_bytes_s;
	char text[UNITS_BYTES];

	if (master->info.backlog_active == 0 || size <= 0)
		return "";
	if (size > 3600 * rate || size < rate)
		return size < rate ? " holds <1 s of writes" : " holds >1 h of writes";
	return arena_format(texts, " holds %s of writes", units_age(units_calm((int64_t)(size / rate)) * 1000, text));
}

static void fill_heading(struct repl_row *row, const struct view_context *c)
{
	const struct group *g = model_group(c->model, row->group_id);
	const struct node *m = g ? model_node(c->model, g->master_id) : NULL;
	char text[ENDPOINT_TEXT_BYTES];

	if (!m || m->info_at_ms == 0) {
		row->facts[1] = arena_copy(row->texts, m ? "no answer from its master yet" : "master unknown");
		return;
	}
	row->lag.offset = m->info.master_repl_offset;
	row->stale = !node_answers(m) || node_is_stale(m, c->now_ms, c->interval_ms);
	if (row->stale)
		row->facts[0] = arena_format(row->texts, "master silent for %s",
			    units_age(c->now_ms - m->info_at_ms, text));
	row->facts[2] = arena_format(row->texts, "backlog %s",
		    m->info.backlog_active == 0 ? "off" : units_bytes(m->info.backlog_size_bytes, text));
	if (m->repl_rate_bytes_s >= 0 && !row->stale) {
		row->facts[1] = arena_format(row->texts, "writes %s", units_speed(m->repl_rate_bytes_s, text));
		row->facts[2] = arena_format(row->texts, "%s%s", row->facts[2], backlog_duration(row->texts, m));
	}
	if (strcmp(endpoint_format(&m->addr, text), row->name) != 0)
		row->facts[3] = arena_format(row->texts, "master %s", text);
}

void replication_fill_row(struct repl_row *row, const struct view_context *c)
{
	if (row->filled)
		return;
	row->filled = true;
	if (row->heading)
		fill_heading(row, c);
	else
		fill_replica(row, c);
}
