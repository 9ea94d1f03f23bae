#include "features/lost_writes/rewrite.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "features/lost_writes/command_words.h"

/* The year 3000. Redis accepts field expiry up to 2^46 ms. */
#define FAR_FUTURE_MS INT64_C(32503680000000)

struct key_state {
	int64_t time_ms;
	bool is_set_by_writes; /* time_ms comes from a lost write, and must be set at the end */
	bool may_lack_expiry;  /* a later write may have removed the key's expiry */
	bool is_opaque;        /* a hash from RESTORE whose fields may expire before the replay */
};

struct rewrite {
	const struct plan *plan;
	const struct plan_group *group;
	struct rewrite_target target;
	bool defers_expiry; /* real expiry times are set only after the last write */
	bool is_exact, is_timed, has_run;
	int64_t earliest_ms; /* earliest expiry time in the writes */
	struct key_state *keys;
	struct field_expiry *fields;
	/* Iteration state: rewrite_next visits the writes first, then the keys and their fields. */
	size_t next_write, next_key;
	uint32_t field_cursor;
	rewrite_output *output; /* NULL: simulate without emitting commands */
	void *owner;
	struct footprint footprint;
	struct command_arg *args;
	size_t arg_room;
};

static void emit(const struct rewrite *r, int db, size_t argc, const struct command_arg *argv)
{
	if (r->output)
		r->output(db, argc, argv, r->owner);
}

static struct command_arg number_arg(char text[NUMBER_BYTES], int64_t number)
{
	return (struct command_arg){text, number_format(text, number > 1 ? (uint64_t)number : 1)};
}

static const struct plan_key *key_at(const struct rewrite *r, size_t position)
{
	const struct key_ref *ref = &r->footprint.keys[position];

	return &r->plan->keys[key_table_find(&r->plan->table, ref->db, &ref->name)];
}

/* --- simulating expiry ------------------------------------------------------------------------ */

static void transfer(struct rewrite *r, size_t from, size_t to, bool moves)
{
	if (from == to)
		return;
	r->keys[to] = r->keys[from];
	if (moves)
		r->keys[from] = (struct key_state){0};
	if (r->fields)
		(moves ? field_expiry_move : field_expiry_copy)(r->fields, from, to);
}

/* True if the write's result is the same whether or not the fields of a restored hash have
 * expired. */
static bool ignores_value(const struct effects *e)
{
	return e->key == EFFECT_DELETES || e->key == EFFECT_EXPIRES || e->key == EFFECT_PERSISTS ||
	       (e->key == EFFECT_REPLACES && !e->is_conditional) || e->fields == FIELDS_DELETE;
}

static void simulate_key(struct rewrite *r, size_t rank, const struct buffered_write *w,
			 const struct effects *e)
{
	struct key_state *key = &r->keys[rank];
	bool only_expiry = e->key == EFFECT_EXPIRES || e->key == EFFECT_PERSISTS;
	bool is_opaque = e->restores_fields && e->restored_ms <= r->target.latest_ms;
	enum hash_content content = e->restores_fields          ? HASH_EXPIRING
				    : e->key == EFFECT_REPLACES ? HASH_PERSISTENT
								: HASH_NONE;

	r->is_timed |= e->restores_fields && !is_opaque;
	if (only_expiry || e->key == EFFECT_REPLACES || e->key == EFFECT_DELETES)
		*key = (struct key_state){.time_ms = e->time_ms,
					  .is_set_by_writes = e->time_at != 0,
					  .is_opaque = only_expiry ? key->is_opaque : is_opaque};
	else if (e->key == EFFECT_OTHER)
		key->may_lack_expiry = true;
	/* A successful non-hash command shows that the key was not a hash, or was overwritten. */
	if (r->fields && e->fields == FIELDS_NONE && !only_expiry && !e->ignores_type &&
	    !is_module_command(w))
		field_expiry_reset(r->fields, rank, content);
}

static void simulate_keys(struct rewrite *r, const struct buffered_write *w,
			  const struct effects *e)
{
	bool transfers = (e->key == EFFECT_MOVES || e->key == EFFECT_COPIES);

	for (size_t i = 0; i < r->footprint.count; i++) {
		size_t rank = key_at(r, i)->rank;

		r->is_exact &= !r->keys[rank].is_opaque || ignores_value(e);
		if (!transfers)
			simulate_key(r, rank, w, e);
	}
	if (transfers && r->footprint.count == 2)
		transfer(r, key_at(r, 0)->rank, key_at(r, 1)->rank, e->key == EFFECT_MOVES);
}

/* --- rewriting commands ----------------------------------------------------------------------- */

static void emit_with_time(struct rewrite *r, const struct buffered_write *w,
			   const struct effects *e, int64_t time_ms)
{
	char number[NUMBER_BYTES];

	r->args = mem_grow(r->args, &r->arg_room, w->argc, sizeof(*r->args));
	memcpy(r->args, w->argv, w->argc * sizeof(*r->args));
	if (!r->target.has_pxat && arg_is(&w->argv[0], "SET")) {
		r->args[e->time_at - 1] = arg_of("PX");
		time_ms -= r->target.now_ms;
	} else if (arg_is(&w->argv[e->time_at - 1], "EXAT") && e->time_at > 2) {
		r->args[e->time_at - 1] = arg_of("PXAT");
	}
	r->args[e->time_at] = number_arg(number, time_ms);
	/* Drop the conditions of PEXPIREAT: the command is replicated only if they were met. */
	emit(r, w->db, e->key == EFFECT_EXPIRES ? 3 : w->argc, r->args);
}

/* Emits the write without the options that only a replica accepts, LIMIT and IDMP. IDMP becomes a
 * separate XIDMPRECORD command. */
static void emit_write(struct rewrite *r, const struct buffered_write *w, const struct effects *e)
{
	size_t at = e->idmp_at, argc = 0;

	if ((at == 0 && e->limit_at == 0) || e->is_for_replicas) {
		emit(r, w->db, w->argc, w->argv);
		return;
	}
	r->args = mem_grow(r->args, &r->arg_room, w->argc, sizeof(*r->args));
	for (size_t i = 0; i < w->argc; i++)
		if (i > 0 && (i == at || i == e->limit_at))
			i += i == at ? 2 : 1;
		else
			r->args[argc++] = w->argv[i];
	emit(r, w->db, argc, r->args);
	if (at == 0)
		return;
	emit(r, w->db, 5,
	     (struct command_arg[]){arg_of("XIDMPRECORD"), w->argv[1], w->argv[at + 1],
				    w->argv[at + 2], w->argv[e->id_at]});
}

/* Emits an unconditional HPEXPIREAT with a far-future time, for the fields that met the original
 * command's conditions. */
static void expire_fields(struct rewrite *r, const struct buffered_write *w,
			  const struct effects *e)
{
	enum { HEAD = 5 };
	char time[NUMBER_BYTES], count[NUMBER_BYTES];
	size_t rank = key_at(r, 0)->rank, argc = HEAD;

	r->args = mem_grow(r->args, &r->arg_room, HEAD + e->field_count, sizeof(*r->args));
	for (size_t i = 0; i < e->field_count; i++)
		if (field_expiry_apply(r->fields, rank, e, &w->argv[e->first_field + i],
				       w->at_ms + r->target.clock_ahead_ms))
			r->args[argc++] = w->argv[e->first_field + i];
	r->args[0] = w->argv[0];
	r->args[1] = w->argv[1];
	r->args[2] = number_arg(time, FAR_FUTURE_MS);
	r->args[3] = arg_of("FIELDS");
	r->args[4] = number_arg(count, (int64_t)(argc - HEAD));
	if (argc > HEAD)
		emit(r, w->db, argc, r->args);
}

static void emit_deferring_expiry(struct rewrite *r, const struct buffered_write *w,
				  const struct effects *e)
{
	simulate_keys(r, w, e);
	if (e->time_at && e->time_ms < r->earliest_ms)
		r->earliest_ms = e->time_ms;
	if (e->fields == FIELDS_EXPIRE) {
		expire_fields(r, w, e);
		return;
	}
	for (size_t i = 0; i < e->field_count; i++)
		field_expiry_apply(r->fields, key_at(r, 0)->rank, e,
				   &w->argv[e->first_field + i * e->field_step],
				   w->at_ms + r->target.clock_ahead_ms);
	if (e->time_at)
		emit_with_time(r, w, e, FAR_FUTURE_MS);
	else
		emit_write(r, w, e);
}

static void next_write(struct rewrite *r)
{
	const struct footprint *f = &r->footprint;
	struct buffered_write w;
	struct effects e;
	bool has_keys;

	if (!write_buffer_at(r->plan->buffer,
			     r->plan->writes[r->group->first_write + r->next_write++], &w))
		return;
	footprint_find(&r->footprint, r->plan->rules, &w);
	if (f->kind == FOOTPRINT_DATABASES || arg_is(&w.argv[0], "FLUSHALL") ||
	    arg_is(&w.argv[0], "FLUSHDB") || (f->count == 1 && key_at(r, 0)->is_same))
		return;
	e = effects_of(&w);
	if (e.is_void)
		return;
	has_keys = f->kind == FOOTPRINT_KEYS || f->kind == FOOTPRINT_INDIRECT;
	if (r->defers_expiry && has_keys && !e.is_malformed)
		emit_deferring_expiry(r, &w, &e);
	else if (e.time_at && !r->target.has_pxat)
		emit_with_time(r, &w, &e, e.time_ms);
	else
		emit_write(r, &w, &e);
}

/* --- setting the real expiry times ------------------------------------------------------------ */

static void next_correction(struct rewrite *r)
{
	struct key_ref key = plan_member(r->plan, r->group, r->next_key);
	const struct key_state *state = &r->keys[r->next_key];
	char number[NUMBER_BYTES];
	struct command_arg field;
	int64_t time_ms;

	if (r->fields &&
	    field_expiry_next(r->fields, r->next_key, &r->field_cursor, &field, &time_ms)) {
		emit(r, key.db, 7,
		     (struct command_arg[]){arg_of("HPEXPIREAT"), key.name,
					    number_arg(number, time_ms), arg_of("XX"),
					    arg_of("FIELDS"), arg_of("1"), field});
		return;
	}
	if (state->is_set_by_writes)
		emit(r, key.db, state->may_lack_expiry && r->target.has_xx ? 4 : 3,
		     (struct command_arg[]){arg_of("PEXPIREAT"), key.name,
					    number_arg(number, state->time_ms), arg_of("XX")});
	r->field_cursor = 0;
	r->next_key++;
}

bool rewrite_next(struct rewrite *r, rewrite_output *output, void *owner)
{
	r->output = output;
	r->owner = owner;
	if (r->next_write < r->group->write_count)
		next_write(r);
	else if (r->defers_expiry && r->next_key < r->group->key_count)
		next_correction(r);
	else
		return false;
	return true;
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

static void rewind_writes(struct rewrite *r)
{
	r->next_write = r->next_key = r->field_cursor = 0;
	r->output = NULL;
	r->is_exact = true;
	if (r->keys)
		memset(r->keys, 0, r->group->key_count * sizeof(*r->keys));
	if (r->fields)
		field_expiry_rewind(r->fields);
}

static void simulate_all(struct rewrite *r)
{
	rewind_writes(r);
	while (r->next_write < r->group->write_count)
		next_write(r);
	r->has_run = true;
}

static bool needs_xx(const struct rewrite *r)
{
	for (size_t i = 0; i < r->group->key_count; i++)
		if (r->keys[i].is_set_by_writes && r->keys[i].may_lack_expiry)
			return true;
	return false;
}

bool rewrite_start(struct rewrite *r)
{
	struct command_arg name;
	bool is_exact = true;
	size_t key;

	if (r->defers_expiry) {
		if (!r->has_run || (r->fields && field_expiry_base(r->fields, 0, &key, &name)))
			simulate_all(r);
		is_exact = r->is_exact && (!r->fields || field_expiry_is_exact(r->fields));
	}
	/* If the server lacks PEXPIREAT XX, expiry times cannot be deferred to the end. The result
	 * is then exact only if no key expires before the commands run. */
	if (r->defers_expiry && !r->target.has_xx && needs_xx(r)) {
		r->defers_expiry = r->earliest_ms <= r->target.latest_ms;
		r->is_timed = !r->defers_expiry;
		is_exact &= !r->defers_expiry;
	}
	rewind_writes(r);
	return is_exact;
}

bool rewrite_is_timed(const struct rewrite *r)
{
	return r->is_timed;
}

struct field_expiry *rewrite_fields(const struct rewrite *r)
{
	return r->fields;
}

struct rewrite *rewrite_new(const struct plan *p, const struct plan_group *g,
			    const struct rewrite_target *target)
{
	struct rewrite *r = mem_alloc(sizeof(*r));
	bool needs_base_fields = g->has_fields && target->has_expiring_fields;

	r->plan = p;
	r->group = g;
	r->target = *target;
	r->earliest_ms = INT64_MAX;
	r->defers_expiry = needs_base_fields || (g->has_expiry && g->write_count > 1);
	if (r->defers_expiry)
		r->keys = mem_alloc(g->key_count * sizeof(*r->keys));
	if (r->defers_expiry && g->has_fields)
		r->fields = field_expiry_new(g->key_count, target->has_expiring_fields);
	if (needs_base_fields)
		simulate_all(r);
	return r;
}

void rewrite_free(struct rewrite *r)
{
	if (!r)
		return;
	field_expiry_free(r->fields);
	footprint_done(&r->footprint);
	free(r->args);
	free(r->keys);
	free(r);
}
