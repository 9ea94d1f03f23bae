#include "io/redis/applications.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "io/redis/client_list_parse.h"

/* --- writing the summary ---------------------------------------------------------------------- */

/* The connections of one application, which are adjacent in the sorted client list. */
struct run {
	const struct client_entry *first;
	size_t count;
	struct application sum;
};

static int compare_owners(const struct client_entry *a, const struct client_entry *b)
{
	int cmp = COMPARE(a->kind, b->kind);

	if (cmp != 0 || !client_kind_may_be_closed(a->kind))
		return cmp;
	cmp = strcmp(a->name, b->name);
	cmp = cmp != 0 ? cmp : strcmp(a->host, b->host);
	return cmp != 0 ? cmp : strcmp(a->user, b->user);
}

static int compare_clients(const void *x, const void *y)
{
	const struct client_entry *a = x, *b = y;
	int cmp = compare_owners(a, b);

	cmp = cmp != 0 ? cmp : COMPARE(b->unread_bytes, a->unread_bytes);
	cmp = cmp != 0 ? cmp : COMPARE(a->idle_s, b->idle_s);
	return cmp != 0 ? cmp : COMPARE(a->id, b->id);
}

static int64_t bounded(int64_t number)
{
	return number < 0 ? 0 : number < CLIENT_FIGURE_MAX ? number : CLIENT_FIGURE_MAX;
}

static void add(int64_t *sum, int64_t more)
{
	*sum = *sum == FACT_UNKNOWN || more == FACT_UNKNOWN ? FACT_UNKNOWN
							    : bounded(*sum + bounded(more));
}

static void add_client(struct application *a, const struct client_entry *c)
{
	int64_t age_s = bounded(c->age_s), idle_s = bounded(c->idle_s);

	if (a->count == 0 || idle_s < a->idle_s) {
		a->idle_s = idle_s;
		memcpy(a->command, c->command, sizeof(a->command));
	}
	a->youngest_s = a->count == 0 || age_s < a->youngest_s ? age_s : a->youngest_s;
	a->oldest_s = age_s > a->oldest_s ? age_s : a->oldest_s;
	a->count++;
	a->unused += client_is_unused(c);
	a->scripts += c->runs_script;
	add(&a->unread_bytes, bounded(c->unread_bytes));
	add(&a->commands, c->commands);
	add(&a->sent_bytes, c->sent_bytes);
	if (strcmp(a->host, c->host) != 0)
		a->host[0] = '\0';
}

static struct run run_from(const struct client_entry *first, size_t left)
{
	struct run r = {.first = first, .sum.kind = first->kind};

	memcpy(r.sum.host, first->host, sizeof(r.sum.host));
	if (client_kind_may_be_closed(first->kind)) {
		memcpy(r.sum.name, first->name, sizeof(r.sum.name));
		memcpy(r.sum.user, first->user, sizeof(r.sum.user));
		memcpy(r.sum.library, first->library, sizeof(r.sum.library));
	}
	while (r.count < left && compare_owners(first, first + r.count) == 0)
		add_client(&r.sum, &first[r.count++]);
	return r;
}

static int compare_runs(const void *x, const void *y)
{
	const struct run *a = x, *b = y;
	int cmp = COMPARE(a->sum.kind, b->sum.kind);

	cmp = cmp != 0 ? cmp : COMPARE(b->sum.count, a->sum.count);
	return cmp != 0 ? cmp : compare_owners(a->first, b->first);
}

/* If there are more than APPLICATIONS_MAX applications, those with the lowest rank are kept. */
static int rank_of(const struct application *a)
{
	if (!client_kind_may_be_closed(a->kind))
		return 0;
	return a->kind == CLIENT_MONITOR ? 1 : a->unread_bytes >= CLIENT_UNREAD_BYTES ? 2 : 3;
}

static int compare_priority(const void *x, const void *y)
{
	const struct run *a = x, *b = y;
	int cmp = COMPARE(rank_of(&a->sum), rank_of(&b->sum));

	cmp = cmp != 0 ? cmp : COMPARE(b->sum.count, a->sum.count);
	cmp = cmp != 0 ? cmp : COMPARE(a->sum.idle_s, b->sum.idle_s);
	return cmp != 0 ? cmp : compare_runs(a, b);
}

/* Cuts the value at the first space, because spaces separate the fields. */
static void add_text(struct buf *out, const char *name, const char *value)
{
	buf_addstr(out, name);
	buf_add(out, value, strcspn(value, " "));
}

static void add_stats(struct buf *out, const char *command, int64_t idle_s, int64_t unread_bytes,
		      int64_t commands, int64_t sent_bytes)
{
	add_text(out, " cmd=", strcmp(command, "NULL") == 0 ? "" : command);
	buf_addf(out, " idle=%" PRId64 " omem=%" PRId64, bounded(idle_s), bounded(unread_bytes));
	if (commands != FACT_UNKNOWN)
		buf_addf(out, " tot-cmds=%" PRId64, bounded(commands));
	if (sent_bytes != FACT_UNKNOWN)
		buf_addf(out, " tot-net-out=%" PRId64, bounded(sent_bytes));
	buf_addch(out, '\n');
}

static void add_run(struct buf *out, const struct run *r, size_t connections)
{
	const struct application *a = &r->sum;

	buf_addf(out,
		 "kind=%d n=%" PRId64 " unused=%" PRId64 " scripts=%" PRId64 " youngest=%" PRId64
		 " oldest=%" PRId64,
		 (int)a->kind, a->count, a->unused, a->scripts, a->youngest_s, a->oldest_s);
	add_text(out, " name=", a->name);
	add_text(out, " host=", a->host);
	add_text(out, " user=", a->user);
	add_text(out, " lib-name=", a->library);
	add_stats(out, a->command, a->idle_s, a->unread_bytes, a->commands, a->sent_bytes);
	for (const struct client_entry *c = r->first; c < r->first + connections; c++) {
		buf_addf(out, "id=%" PRId64 " port=%u age=%" PRId64, c->id, c->port,
			 bounded(c->age_s));
		add_stats(out, c->command, c->idle_s, c->unread_bytes, c->commands, c->sent_bytes);
	}
}

/* Returns how many connections each application may list, so that all fit. */
static size_t fair_share(const struct run *runs, size_t count)
{
	size_t share = CONNECTIONS_MAX, sum;

	do {
		share--;
		sum = 0;
		for (size_t i = 0; i < count; i++)
			sum += min_i64(runs[i].count, share);
	} while (sum > CONNECTIONS_MAX);
	return share;
}

static void add_runs(struct buf *out, struct run *runs, size_t count)
{
	size_t share;

	qsort(runs, count, sizeof(*runs), compare_priority);
	count = min_i64(count, APPLICATIONS_MAX);
	qsort(runs, count, sizeof(*runs), compare_runs);
	share = fair_share(runs, count);
	for (size_t i = 0; i < count; i++)
		add_run(out, &runs[i], min_i64(runs[i].count, share));
}

void applications_summarize(struct buf *out, const struct client_list_reply *list)
{
	size_t count = 0, cap = 0, bytes = list->count * sizeof(*list->clients);
	struct client_entry *sorted;
	struct run *runs = NULL;

	buf_addf(out, "total=%zu\n", list->count + list->left_out);
	if (list->count == 0)
		return;
	sorted = memcpy(mem_alloc(bytes), list->clients, bytes);
	qsort(sorted, list->count, sizeof(*sorted), compare_clients);
	for (size_t at = 0; at < list->count; at += runs[count++].count) {
		runs = mem_grow(runs, &cap, count + 1, sizeof(*runs));
		runs[count] = run_from(sorted + at, list->count - at);
	}
	add_runs(out, runs, count);
	free(runs);
	free(sorted);
}

/* --- parsing the summary ---------------------------------------------------------------------- */

static int64_t count_in(struct span l, const char *name)
{
	return client_field_number(l, name, CLIENT_FIGURE_MAX, 0);
}

static void parse_command(char out[static COMMAND_NAME_BYTES], struct span l)
{
	struct span command = client_field(l, "cmd=");

	command_display_name(out, command.at ? command.at : "", command.len);
}

static void parse_application(struct application *a, struct span l, enum client_kind kind)
{
	*a = (struct application){
	    .kind = kind,
	    .count = count_in(l, "n="),
	    .unused = count_in(l, "unused="),
	    .scripts = count_in(l, "scripts="),
	    .idle_s = count_in(l, "idle="),
	    .youngest_s = count_in(l, "youngest="),
	    .oldest_s = count_in(l, "oldest="),
	    .unread_bytes = count_in(l, "omem="),
	    .commands = client_field_number(l, "tot-cmds=", CLIENT_FIGURE_MAX, FACT_UNKNOWN),
	    .sent_bytes = client_field_number(l, "tot-net-out=", CLIENT_FIGURE_MAX, FACT_UNKNOWN),
	};
	client_field_copy(a->name, sizeof(a->name), l, "name=");
	client_field_copy(a->host, sizeof(a->host), l, "host=");
	client_field_copy(a->user, sizeof(a->user), l, "user=");
	client_field_copy(a->library, sizeof(a->library), l, "lib-name=");
	parse_command(a->command, l);
}

static void parse_connection(struct connection *c, struct span l, size_t application)
{
	*c = (struct connection){
	    .application = (int64_t)application,
	    .id = count_in(l, "id="),
	    .port = client_field_number(l, "port=", UINT16_MAX, 0),
	    .age_s = count_in(l, "age="),
	    .idle_s = count_in(l, "idle="),
	    .unread_bytes = count_in(l, "omem="),
	    .commands = client_field_number(l, "tot-cmds=", CLIENT_FIGURE_MAX, FACT_UNKNOWN),
	    .sent_bytes = client_field_number(l, "tot-net-out=", CLIENT_FIGURE_MAX, FACT_UNKNOWN),
	};
	parse_command(c->command, l);
}

/* Returns false if the application table is full and parsing must stop. */
static bool parse_line(struct applications_facts *out, struct span l)
{
	int64_t kind = client_field_number(l, "kind=", CLIENT_KINDS - 1, -1);

	if (kind >= 0 && out->application_count == APPLICATIONS_MAX)
		return false;
	if (kind >= 0)
		parse_application(&out->applications[out->application_count++], l,
				  (enum client_kind)kind);
	else if (out->application_count == 0)
		out->total = client_field_number(l, "total=", CLIENT_FIGURE_MAX, out->total);
	else if (out->connection_count < CONNECTIONS_MAX && count_in(l, "id=") > 0)
		parse_connection(&out->connections[out->connection_count++], l,
				 out->application_count - 1);
	return true;
}

bool applications_parse(struct applications_facts *out, const char *text, size_t len)
{
	out->application_count = out->connection_count = 0;
	out->total = FACT_UNKNOWN;
	for (struct span rest = {text, len}; rest.len > 0;)
		if (!parse_line(out, span_cut(&rest, '\n')))
			break;
	return out->total != FACT_UNKNOWN;
}
