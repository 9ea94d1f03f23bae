/* Splits the replies to one command into fields, and aligns those of different servers. */
#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/span.h"
#include "base/string_map.h"
#include "base/text.h"
#include "base/units.h"
#include "features/replies/replies_private.h"

#define CELLS_MAX 100000

struct builder {
	struct replies *r;
	const struct view_context *c;
	struct arena *texts;
	struct string_map *index; /* heading and key to a number in `rows`, from 1 */
	struct reply_row **rows;
	size_t count, cap;
	struct reply_row *tail;
	struct buf key;
	bool is_full;
	/* The reply that is being read. */
	const struct reply_slot *slot;
	size_t column;
	bool is_previous;          /* it only clears the marks of unchanged cells */
	struct reply_row *heading; /* NULL: none */
	struct reply_row *cursor;  /* a new field follows this row */
};

static struct span span_of(const char *text)
{
	return (struct span){text, strlen(text)};
}

static const char *copy_span(struct builder *b, struct span s)
{
	char *text = arena_alloc(b->texts, s.len + 1);

	memcpy(text, s.at, s.len);
	text[s.len] = '\0';
	return text;
}

/* --- rows ------------------------------------------------------------------------------------- */

static struct reply_row *insert_row(struct builder *b, struct reply_row *after,
				    enum reply_row_kind kind, const char *name)
{
	struct reply_row *row = arena_alloc(b->texts, sizeof(*row));
	struct reply_row **link = after ? &after->next : &b->r->rows;
	size_t bytes = (b->r->column_count + 1) * sizeof(*row->cells);

	*row = (struct reply_row){
	    .next = *link, .kind = kind, .name = name, .id = hash_add(HASH_INIT, b->count)};
	row->cells = memset(arena_alloc(b->texts, bytes), 0, bytes);
	*link = row;
	if (after == b->tail)
		b->tail = row;
	b->rows = mem_grow(b->rows, &b->cap, b->count + 1, sizeof(struct reply_row *));
	b->rows[b->count++] = row;
	b->is_full = b->count * b->r->column_count > CELLS_MAX;
	return row;
}

/* Returns NULL for a new row of the previous reply, or of a full table. */
static struct reply_row *obtain_row(struct builder *b, enum reply_row_kind kind, struct span key)
{
	struct reply_row *row;
	size_t number;

	buf_reset(&b->key);
	buf_addf(&b->key, "%d %llx ", kind, b->heading ? (unsigned long long)b->heading->id : 0);
	buf_add(&b->key, key.at, key.len);
	number = string_map_get(b->index, b->key.data);
	row = number ? b->rows[number - 1] : NULL;
	if (b->is_previous || (row && !row->cells[b->column].text))
		return row;
	if (b->is_full)
		return NULL;
	row = insert_row(b, kind == REPLY_HEADING ? b->tail : b->cursor, kind, copy_span(b, key));
	row->heading = b->heading;
	if (number) /* the reply repeats a name */
		return row;
	row->id = hash_text(HASH_INIT, b->key.data);
	*string_map_put(&b->index, b->key.data) = b->count;
	return row;
}

static void add_heading(struct builder *b, struct span name)
{
	b->heading = NULL;
	b->heading = b->cursor = obtain_row(b, REPLY_HEADING, name);
}

static void add_cell(struct builder *b, enum reply_row_kind kind, struct span key,
		     struct span value)
{
	struct reply_row *row = obtain_row(b, kind, key);
	struct reply_cell *cell = row ? &row->cells[b->column] : NULL;

	if (!cell)
		return;
	b->cursor = row;
	if (!b->is_previous)
		*cell = (struct reply_cell){copy_span(b, value),
					    b->slot->previous.text &&
						!b->r->columns[b->column].has_failed};
	else if (cell->text && span_is(value, cell->text))
		cell->has_changed = false;
}

/* --- the kinds of replies --------------------------------------------------------------------- */

/* INFO has one "module" line for each module, so its name is part of the key. */
static void read_field(struct builder *b, struct span line)
{
	struct span value = line, name = span_cut(&value, ':');

	if (name.len == line.len) {
		add_cell(b, REPLY_TEXT, line, line);
	} else if (span_is(name, "module")) {
		add_cell(b, REPLY_FIELD, span_cut(&line, ','), value);
		if (!b->is_previous && !b->is_full)
			b->cursor->name = "module";
	} else {
		add_cell(b, REPLY_FIELD, name, value);
	}
}

static void read_fields(struct builder *b, struct span rest)
{
	while (rest.len > 0) {
		struct span line = span_cut(&rest, '\n');

		if (span_starts_with(line, "# "))
			add_heading(b, (struct span){line.at + 2, line.len - 2});
		else if (line.len > 0)
			read_field(b, line);
	}
}

/* Reads either the section of INFO that operators want first, or all others. */
static void read_sections(struct builder *b, struct span rest, bool wants_first)
{
	bool is_first = false;

	while (rest.len > 0) {
		struct span line = span_cut(&rest, '\n');

		if (span_starts_with(line, "# "))
			is_first = span_is(line, "# Replication") || span_is(line, "# Sentinel");
		if (is_first == wants_first)
			read_fields(b, line);
	}
}

static void read_first_section(struct builder *b, struct span text)
{
	read_sections(b, text, true);
}

static void read_other_sections(struct builder *b, struct span text)
{
	read_sections(b, text, false);
}

static struct span field_of(struct span entry, const char *name)
{
	while (entry.len > 0) {
		struct span value = span_cut(&entry, '\n');

		if (span_is(span_cut(&value, ':'), name))
			return value;
	}
	return span_of("");
}

static struct span next_entry(struct span *rest)
{
	struct span entry = *rest;

	while (rest->len > 0 && span_cut(rest, '\n').len > 0)
		;
	entry.len -= rest->len;
	return entry;
}

static const struct node *listed_node(const struct builder *b, struct span entry)
{
	struct span host = field_of(entry, "ip"), digits = field_of(entry, "port");
	struct endpoint addr;
	int64_t port;

	if (!number_parse(digits.at, digits.len, 1, UINT16_MAX, &port) ||
	    !endpoint_set(&addr, host.at, host.len, port))
		return NULL;
	return model_find_node(b->c->model, b->c->deployment_id, &addr);
}

/* A data node is concerned only by the entry of its own master. */
static bool is_other_master(const struct builder *b, struct span entry, const struct node *listed)
{
	const struct group *g = model_group(b->c->model, b->r->selection.group_id);

	if (b->slot->question != ASK_SENTINEL_MASTERS || !g)
		return false;
	return !span_is(field_of(entry, "name"), g->name) && !(listed && listed->group_id == g->id);
}

static const char *entry_heading(struct builder *b, struct span entry, const struct node *listed)
{
	const char *name = copy_span(b, field_of(entry, "name"));

	if (b->slot->question == ASK_SENTINEL_MASTERS)
		return name;
	return arena_format(b->texts, "%s @ %s",
			    listed ? node_short_name(b->c->model, listed) : name, b->slot->arg);
}

static void read_entries(struct builder *b, struct span rest, bool of_subject)
{
	while (rest.len > 0) {
		struct span entry = next_entry(&rest);
		const struct node *listed = listed_node(b, entry);
		bool is_subject =
		    listed && node_is_at(b->c->model, listed, &b->r->set.subject.server);

		if (is_subject != of_subject || is_other_master(b, entry, listed))
			continue;
		add_heading(b, span_of(entry_heading(b, entry, listed)));
		read_fields(b, entry);
	}
}

static void read_subject_entries(struct builder *b, struct span text)
{
	read_entries(b, text, true);
}

static void read_other_entries(struct builder *b, struct span text)
{
	read_entries(b, text, false);
}

static void read_quorum(struct builder *b, struct span text)
{
	add_heading(b, span_of(b->slot->arg));
	while (text.len > 0)
		add_cell(b, REPLY_TEXT, span_of(""), span_cut(&text, '\n'));
}

static bool names_server(struct span message, const char *server)
{
	struct span instance = span_cut(&message, '@');

	return memmem(instance.at, instance.len, server, strlen(server)) != NULL;
}

/* Of simultaneous messages, shows only those about the event's server if there are any. */
static void read_messages(struct builder *b, struct span text)
{
	const struct endpoint *addr = &b->r->set.subject.server;
	const char *server = arena_format(b->texts, " %s %u", addr->host, addr->port);
	bool is_named = false;

	for (struct span rest = text; rest.len > 0;)
		is_named |= names_server(span_cut(&rest, '\n'), server);
	while (text.len > 0) {
		struct span line = span_cut(&text, '\n');

		if (!is_named || names_server(line, server))
			add_cell(b, REPLY_TEXT, span_of(""),
				 span_of(arena_format(b->texts, "%s %s", b->slot->arg,
						      copy_span(b, line))));
	}
}

static bool describes(const struct builder *b, struct span line, const struct reply_slot *server)
{
	const struct node *n = model_node(b->c->model, server->node_id);
	struct span id = span_cut(&line, ' ');
	char addr[ENDPOINT_TEXT_BYTES];

	if (n && n->cluster_id[0] && span_is(id, n->cluster_id))
		return true;
	return span_is(span_cut(&line, '@'), endpoint_format(&server->source, addr));
}

static const char *source_name(struct builder *b, const struct reply_slot *slot)
{
	char addr[ENDPOINT_TEXT_BYTES];

	return view_copy_with_names(b->c, b->texts, endpoint_format(&slot->source, addr));
}

static void read_node_line(struct builder *b, struct span line)
{
	static const char *const names[] = {"id",        "address",   "flags",        "master",
					    "ping-sent", "pong-recv", "config-epoch", "link-state"};

	for (size_t i = 0; i < sizeof(names) / sizeof(names[0]); i++)
		add_cell(b, REPLY_FIELD, span_of(names[i]), span_cut(&line, ' '));
	add_cell(b, REPLY_FIELD, span_of("slots"), line);
}

/* The subject's servers are those whose INFO is shown. */
static void read_subject_nodes(struct builder *b, struct span text)
{
	for (size_t i = 0; i < b->r->set.count; i++) {
		const struct reply_slot *server = &b->r->set.slots[i];

		if (server->question != ASK_INFO)
			continue;
		add_heading(b, span_of(source_name(b, server)));
		for (struct span rest = text; rest.len > 0;) {
			struct span line = span_cut(&rest, '\n');

			if (describes(b, line, server))
				read_node_line(b, line);
		}
	}
}

static void read_all_nodes(struct builder *b, struct span text)
{
	if (b->column != 0)
		return;
	add_heading(b, span_of(arena_format(b->texts, "whole reply of %s", b->r->columns[0].name)));
	while (text.len > 0) {
		struct span line = span_cut(&text, '\n'), fields = line;

		add_cell(b, REPLY_VERBATIM, span_cut(&fields, ' '), line);
	}
}

/* --- columns ---------------------------------------------------------------------------------- */

static size_t column_of(const struct replies *r, const struct reply_slot *slot)
{
	size_t i = 0;

	while (i < r->column_count && !endpoint_equal(&r->columns[i].source, &slot->source))
		i++;
	return i;
}

/* The model knows a connection's error even if that began before the screen was opened. */
static const char *failure_of(const struct builder *b, const struct reply_slot *slot)
{
	const struct node *n = model_node(b->c->model, slot->node_id);

	if (!b->r->set.subject.is_pinned && n && n->link.state != LINK_UP && n->link.reason[0])
		return n->link.reason;
	return reply_slot_has_failed(slot) ? slot->error.text : NULL;
}

static const char *age_of(struct builder *b, int64_t at_ms)
{
	const struct reply_subject *s = &b->r->set.subject;
	char text[UNITS_BYTES];

	if (!s->is_pinned)
		return arena_format(
		    b->texts, "%s old",
		    units_age(b->c->now_ms > at_ms ? b->c->now_ms - at_ms : 0, text));
	if (llabs(s->at_ms - at_ms) <= REPLY_CLOCK_ERROR_MS)
		return "at that time";
	if (llabs(s->at_ms - at_ms) < 1000)
		text_format(text, sizeof(text), "%lld ms", llabs(s->at_ms - at_ms));
	else
		units_duration(llabs(s->at_ms - at_ms), text);
	return arena_format(b->texts, "%s %s", text, at_ms < s->at_ms ? "before" : "later");
}

static const char *absence_of(const struct builder *b, const struct reply_slot *slot)
{
	if (reply_slot_needs_search(slot))
		return "loading";
	if (failure_of(b, slot))
		return "failed";
	return slot->is_polled ? "no reply yet" : "not recorded";
}

static void add_column(struct builder *b, const struct reply_slot *slot)
{
	struct replies *r = b->r;
	size_t i = column_of(r, slot);

	if (i == r->column_count)
		*MEM_APPEND(r->columns, r->column_count, r->column_cap) =
		    (struct reply_column){.source = slot->source,
					  .name = source_name(b, slot),
					  .age = absence_of(b, slot)};
	struct reply_column *column = &r->columns[i];

	column->is_subject = endpoint_equal(&slot->source, &r->set.subject.server);
	column->has_failed |= failure_of(b, slot) != NULL;
	if (!slot->last.text || (column->has_reply && column->at_ms < slot->last.at_ms))
		return;
	column->has_reply = true;
	column->at_ms = slot->last.at_ms;
	column->age = age_of(b, column->at_ms);
}

static int compare_columns(const void *a, const void *b)
{
	const struct reply_column *x = a, *y = b;

	if (x->has_reply != y->has_reply)
		return x->has_reply ? -1 : 1;
	if (x->is_subject != y->is_subject)
		return x->is_subject ? -1 : 1;
	return endpoint_compare(&x->source, &y->source);
}

static void add_note(struct builder *b, enum reply_row_kind kind, const char *text)
{
	for (const struct reply_row *row = b->r->rows; row; row = row->next)
		if (row->kind == kind && strcmp(row->name, text) == 0)
			return;
	insert_row(b, b->tail, kind, text);
}

static void add_slot_notes(struct builder *b, const struct reply_slot *slot)
{
	const char *name = source_name(b, slot), *failure = failure_of(b, slot);
	const char *what =
	    slot->question == ASK_MESSAGE ? "this message was not" : "no earlier reply was";

	if (slot->arg[0] && slot->question != ASK_MESSAGE && b->r->selection.group_id == 0)
		name = arena_format(b->texts, "%s @ %s", name, slot->arg);
	if (failure && failure == slot->error.text)
		add_note(b, REPLY_FAILURE,
			 arena_format(b->texts, "%s, %s: %s", name, age_of(b, slot->error.at_ms),
				      failure));
	else if (failure) /* of the connection, and thus the same for all masters */
		add_note(b, REPLY_FAILURE,
			 arena_format(b->texts, "%s: %s", source_name(b, slot), failure));
	if (!slot->last.text && slot->is_searched && !slot->is_polled)
		add_note(b, REPLY_NOTE,
			 arena_format(b->texts, "%s: %s recorded%s", name, what,
				      b->r->set.has_recording ? "" : "; the history is off"));
	if (slot->last.text && !slot->last.text[0])
		add_note(b, REPLY_NOTE, arena_format(b->texts, "%s: the reply is empty", name));
}

/* Agreement among a few nodes must not pass for that of the cluster. */
static void add_sample_note(struct builder *b)
{
	const struct deployment *d = model_deployment(b->c->model, b->c->deployment_id);

	if (d && b->r->column_count < d->member_count)
		add_note(b, REPLY_NOTE,
			 arena_format(
			     b->texts,
			     "replies of %zu of %zu nodes; for another, type :info and its name",
			     b->r->column_count, d->member_count));
}

/* --- the table -------------------------------------------------------------------------------- */

static void read_replies(struct builder *b, void (*read)(struct builder *b, struct span text))
{
	for (size_t i = 0; i < b->r->set.count; i++) {
		b->slot = &b->r->set.slots[i];
		if (b->slot->question != b->r->question || !b->slot->last.text)
			continue;
		b->column = column_of(b->r, b->slot);
		b->heading = NULL;
		b->cursor = b->tail;
		b->is_previous = false;
		read(b, span_of(b->slot->last.text));
		b->heading = NULL;
		b->is_previous = true;
		if (b->slot->previous.text)
			read(b, span_of(b->slot->previous.text));
	}
}

static void add_fields(struct builder *b)
{
	switch (b->r->question) {
	case ASK_SENTINEL_MASTERS:
	case ASK_SENTINEL_REPLICAS:
	case ASK_SENTINEL_SENTINELS:
		read_replies(b, read_subject_entries);
		read_replies(b, read_other_entries);
		break;
	case ASK_SENTINEL_CKQUORUM:
		read_replies(b, read_quorum);
		break;
	case ASK_CLUSTER_NODES:
		read_replies(b, read_subject_nodes);
		read_replies(b, read_all_nodes);
		break;
	case ASK_INFO:
		read_replies(b, read_first_section);
		read_replies(b, read_other_sections);
		break;
	case ASK_MESSAGE:
		read_replies(b, read_messages);
		break;
	default:
		read_replies(b, read_fields);
	}
}

void replies_build_table(struct replies *r, const struct view_context *c)
{
	struct builder b = {.r = r, .c = c, .texts = &r->view.texts};
	const struct reply_set *set = &r->set;
	bool is_by_master = false;

	r->rows = NULL;
	r->column_count = 0;
	for (size_t i = 0; i < set->count; i++)
		if (set->slots[i].question == r->question) {
			add_column(&b, &set->slots[i]);
			is_by_master = set->slots[i].arg[0] && r->question != ASK_MESSAGE;
		}
	mem_sort(r->columns, r->column_count, sizeof(*r->columns), compare_columns);
	insert_row(&b, NULL, REPLY_SOURCES, "");
	for (size_t i = 0; i < set->count; i++)
		if (set->slots[i].question == r->question)
			add_slot_notes(&b, &set->slots[i]);
	if (set->trouble[0])
		add_note(&b, REPLY_NOTE,
			 arena_format(b.texts, "cannot read the recording: %s", set->trouble));
	if (is_by_master && set->omitted_groups > 0)
		add_note(&b, REPLY_NOTE,
			 arena_format(b.texts,
				      "masters not shown: %zu; type :info and a master's name",
				      set->omitted_groups));
	if (r->question == ASK_CLUSTER_NODES)
		add_sample_note(&b);
	add_fields(&b);
	if (b.is_full)
		add_note(&b, REPLY_NOTE, "the remaining fields are omitted");
	string_map_free(b.index);
	buf_free(&b.key);
	free(b.rows);
}

const char *replies_common_value(const struct replies *r, const struct reply_row *row)
{
	const char *value = NULL;

	for (size_t i = 0; i < r->column_count; i++) {
		const char *text = row->cells[i].text;

		if (value && text && strcmp(value, text) != 0)
			return NULL;
		if (text)
			value = text;
	}
	return value;
}

/* Masters and replicas have different replication fields, and a Sentinel does not list itself. */
bool replies_row_differs(const struct replies *r, const struct reply_row *row)
{
	size_t missing = 0;

	if (!replies_common_value(r, row))
		return true;
	if (row->heading && strcmp(row->heading->name, "Replication") == 0)
		return false;
	for (size_t i = 0; i < r->column_count; i++)
		missing += r->columns[i].has_reply && !row->cells[i].text;
	return missing > (r->question == ASK_SENTINEL_SENTINELS ? 1 : 0);
}
