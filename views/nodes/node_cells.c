#include "views/nodes/node_cells.h"

#include <stdio.h>
#include <string.h>
#include <strings.h>

#include "base/number.h"
#include "base/text.h"
#include "base/units.h"
#include "model/server_kind.h"
#include "analysis/replication/lag.h"
#include "views/lag_cells.h"
#include "views/totals.h"
#include "analysis/state/server_state.h"

/* --- values -------------------------------------------------------------------------------- */

static int64_t role_value(const struct view_context *c, const struct node *n)
{
	enum role role = node_role(c->model, n);

	return role == ROLE_UNKNOWN ? FACT_UNKNOWN : (int64_t)role;
}

static int64_t state_value(const struct view_context *c, const struct node *n)
{
	return node_row_health(c->model, n, node_lead(c->model, n, c->now_ms).health);
}

/* Versions in their order: 7.0.15 behind 7.0.9. */
static int64_t version_value(const struct view_context *c, const struct node *n)
{
	const char *at = server_release(n);
	int64_t value = 0, part;

	(void)c;
	if (n->info_at_ms == 0 || !at[0])
		return FACT_UNKNOWN;
	for (int i = 0; i < 4; i++) {
		size_t len = strspn(at, "0123456789");

		if (!number_parse(at, len, 0, 9999, &part))
			part = 0;
		value = value * 10000 + part;
		at += len;
		at += *at == '.';
	}
	return value;
}

/* Its own word, unless it has none or cannot have any. */
static int64_t said(const struct node *n, bool has, int64_t value)
{
	if (!has)
		return VALUE_NONE;
	return n->info_at_ms == 0 || value < 0 ? FACT_UNKNOWN : value;
}

static int64_t said_rounded(const struct node *n, bool has, int64_t value)
{
	return units_calm(said(n, has, value));
}

#define DATA(n) (!(n)->is_sentinel)

/* Without a limit there is no share. */
static int64_t share_value(const struct view_context *c, const struct node *n)
{
	int64_t used = said(n, DATA(n), n->info.used_memory_bytes),
		most = said(n, DATA(n), n->info.maxmemory_bytes);

	(void)c;
	if (used < 0 || most < 0)
		return used < most ? used : most;
	return most == 0 ? VALUE_NONE : (int64_t)(totals_memory_percent(n) + 0.5);
}

static int64_t cpu_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return said(n, DATA(n), node_rate(n, RATE_CPU));
}

static int64_t errors_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return said_rounded(n, DATA(n), node_rate(n, RATE_ERRORS));
}

static int64_t evictions_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return said_rounded(n, DATA(n), node_rate(n, RATE_EVICTIONS));
}

static int64_t hit_rate_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return said(n, DATA(n),
		    n->hit_rate < 0 ? FACT_UNKNOWN
				    : (int64_t)(units_percent(n->hit_rate, 1) + 0.5));
}

/* INFO counts in KiB. */
static int64_t bytes_value(const struct node *n, double kbps)
{
	if (kbps < 0 || kbps > 1e12)
		return FACT_UNKNOWN;
	return said_rounded(n, true, (int64_t)(kbps * 1024));
}

static int64_t input_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return bytes_value(n, n->info.input_kbps);
}

static int64_t output_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return bytes_value(n, n->info.output_kbps);
}

static int64_t slots_value(const struct view_context *c, const struct node *n)
{
	int64_t sum = 0;

	if (!n->member || node_role(c->model, n) != ROLE_MASTER)
		return VALUE_NONE;
	for (size_t i = 0; i < n->member->slot_count; i++)
		sum += n->member->slots[i].last - n->member->slots[i].first + 1;
	return sum;
}

static int64_t lag_value(const struct view_context *c, const struct node *n)
{
	if (node_role(c->model, n) != ROLE_REPLICA)
		return VALUE_NONE;
	if (lag_records_of(c->model, n) != FACT_UNKNOWN)
		return lag_records_of(c->model, n);
	return lag_bytes_of(c->model, n); /* as the other screens have it */
}

static int64_t delay_value(const struct view_context *c, const struct node *n)
{
	struct lag lag;

	if (node_role(c->model, n) != ROLE_REPLICA)
		return VALUE_NONE;
	lag_shown(c->model, n, c->now_ms, &lag);
	const struct lag_cells cells = lag_cells_of(c, n, &lag);

	return lag_cells_rank(&cells);
}

static int64_t priority_value(const struct view_context *c, const struct node *n)
{
	return said(n, node_role(c->model, n) == ROLE_REPLICA, n->info.priority);
}

/* Whole milliseconds, two digits of them. */
static int64_t latency_value(const struct view_context *c, const struct node *n)
{
	(void)c;
	return n->link.rtt_us < 0 ? FACT_UNKNOWN : units_calm(n->link.rtt_us / 1000);
}

static int64_t link_value(const struct view_context *c, const struct node *n)
{
	if (n->link.since_ms <= 0 || c->now_ms < n->link.since_ms)
		return FACT_UNKNOWN;
	return (c->now_ms - n->link.since_ms) / 1000;
}

static int64_t heard_value(const struct view_context *c, const struct node *n)
{
	int64_t quiet_ms = 3 * c->interval_ms > 3000 ? 3 * c->interval_ms : 3000;

	if (n->link.last_reply_ms == 0)
		return FACT_UNKNOWN;
	return c->now_ms - n->link.last_reply_ms < quiet_ms
		   ? 0
		   : (c->now_ms - n->link.last_reply_ms) / 1000;
}

/* --- texts --------------------------------------------------------------------------------- */

static void put_text(char *out, const char *text)
{
	text_format(out, NODE_CELL_BYTES, "%s", text);
}

static void put_group(const struct view_context *c, const struct node *n, char *out)
{
	const struct group *g = model_group(c->model, n->group_id);

	put_text(out, g ? g->name : "");
	view_use_names(c, out, NODE_CELL_BYTES);
}

static void put_version(const struct view_context *c, const struct node *n, char *out)
{
	put_text(out, version_value(c, n) == FACT_UNKNOWN ? "?" : server_release(n));
}

static void put_follows(const struct view_context *c, const struct node *n, char *out)
{
	if (server_last_role(n) == ROLE_REPLICA)
		endpoint_format(&n->info.master, out);
	view_use_names(c, out, NODE_CELL_BYTES);
}

static void put_run_id(const struct view_context *c, const struct node *n, char *out)
{
	(void)c;
	put_text(out, n->run_id);
}

/* One unit: what ticks each second is left to the node's own screen. */
static void put_age(int64_t seconds, char *out)
{
	if (seconds < 60)
		put_text(out, "<1 m");
	else if (seconds < 7200)
		snprintf(out, NODE_CELL_BYTES, "%lld m", (long long)(seconds / 60));
	else if (seconds < 2 * 86400)
		snprintf(out, NODE_CELL_BYTES, "%lld h", (long long)(seconds / 3600));
	else
		snprintf(out, NODE_CELL_BYTES, "%lld d", (long long)(seconds / 86400));
}

static void put_heard(int64_t seconds, char *out)
{
	if (seconds == 0)
		put_text(out, "now");
	else if (seconds < 60)
		snprintf(out, NODE_CELL_BYTES, "%lld s", (long long)seconds);
	else
		put_age(seconds, out);
}

static void put_count(int64_t value, char *out)
{
	units_count(value, out);
}

static void put_bytes(int64_t value, char *out)
{
	units_bytes(value, out);
}

static void put_limit(int64_t value, char *out)
{
	if (value == 0)
		put_text(out, "none");
	else
		put_bytes(value, out);
}

static void put_number(int64_t value, char *out)
{
	snprintf(out, NODE_CELL_BYTES, "%lld", (long long)value);
}

static void put_priority(int64_t value, char *out)
{
	if (value == 0)
		put_text(out, "never");
	else
		put_number(value, out);
}

static void put_percent(int64_t value, char *out)
{
	snprintf(out, NODE_CELL_BYTES, "%lld%%", (long long)value);
}

static void put_latency(int64_t value, char *out)
{
	if (value < 1)
		put_text(out, "<1 ms");
	else if (value < 10000)
		snprintf(out, NODE_CELL_BYTES, "%lld ms", (long long)value);
	else
		snprintf(out, NODE_CELL_BYTES, "%lld s", (long long)(value / 1000));
}

/* --- the table ----------------------------------------------------------------------------- */

const char *const node_column_names[COLUMN_COUNT + 1] = {
#define X(id, name, title, shape, help) [id] = (name),
    NODE_COLUMNS(X)
#undef X
};

/* Widths hold the title with the arrow of the sorted column: nothing moves when that changes. */
const struct node_column_info node_columns[COLUMN_COUNT] = {
#define TEXTUAL(least, most, prio, put)                                                            \
	.min = (least), .max = (most), .priority = (prio), .left = true, .text = (put)
#define ORDERED(least, most, prio, fall, get, put)                                                 \
	TEXTUAL(least, most, prio, put), .falls = (fall), .has_value = true, .value = (get)
#define NUMERIC(width, prio, get, put)                                                             \
	.min = (width), .max = (width), .priority = (prio), .falls = true, .has_value = true,      \
	.value = (get), .format = (put)
#define INFO(width, prio, member, how, put)                                                        \
	NUMERIC(width, prio, NULL, put), .info_at = offsetof(struct info_facts, member),           \
					 .info_how = (how)
#define X(id, name, title, shape, help) [id] = {shape},
    NODE_COLUMNS(X)
#undef X
};

int64_t node_column_value(enum node_column column, const struct view_context *c,
			  const struct node *n)
{
	const struct node_column_info *info = &node_columns[column];
	int64_t value;

	if (info->value)
		return info->value(c, n);
	memcpy(&value, (const char *)&n->info + info->info_at, sizeof(value));
	value = said(n, (info->info_how & OF_ALL) || DATA(n), value);
	return info->info_how & ROUNDED ? units_calm(value) : value;
}

const char *node_column_title(enum node_column column)
{
	static const char *const titles[COLUMN_COUNT] = {
#define X(id, name, title, shape, help) [id] = (title),
	    NODE_COLUMNS(X)
#undef X
	};

	return titles[column];
}

enum node_column node_column_find(const char *name, size_t len)
{
	for (int i = 0; i < COLUMN_COUNT; i++)
		if (strlen(node_column_names[i]) == len &&
		    strncasecmp(node_column_names[i], name, len) == 0)
			return (enum node_column)i;
	return COLUMN_COUNT;
}

bool node_column_gets_outdated(enum node_column column)
{
	return !node_columns[column].left && node_columns[column].format &&
	       column != COLUMN_SLOTS && column != COLUMN_LINK && column != COLUMN_HEARD;
}

const char *node_value_text(enum node_column column, int64_t value,
			    char out[static NODE_CELL_BYTES])
{
	out[0] = '\0';
	if (value == VALUE_NONE || !node_columns[column].format)
		return out;
	if (value == FACT_UNKNOWN)
		put_text(out, "?");
	else
		node_columns[column].format(value, out);
	return out;
}

const char *node_cell_text(enum node_column column, const struct view_context *c,
			   const struct node *n, char out[static NODE_CELL_BYTES])
{
	out[0] = '\0';
	if (node_columns[column].text)
		node_columns[column].text(c, n, out);
	else if (node_columns[column].format)
		node_value_text(column, node_column_value(column, c, n), out);
	return out;
}
