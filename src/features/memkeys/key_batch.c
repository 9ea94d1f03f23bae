#include "features/memkeys/key_batch.h"

#include <stdlib.h>

#include "base/mem.h"

void key_batch_add(struct key_batch *b, struct span name)
{
	*MEM_APPEND(b->keys, b->count, b->cap) =
	    (struct batch_key){.offset = b->names.len, .len = name.len};
	buf_add(&b->names, name.at, name.len);
}

static bool is_scan_reply(const struct reply *r, size_t cursor_bytes)
{
	if (r->type != REPLY_ARRAY || r->element_count != 2 || !reply_is_text(r->elements[0]) ||
	    r->elements[0]->len >= cursor_bytes || r->elements[1]->type != REPLY_ARRAY)
		return false;
	for (size_t i = 0; i < r->elements[1]->element_count; i++)
		if (!reply_is_text(r->elements[1]->elements[i]))
			return false;
	return true;
}

/* Passwords are overwritten in place, so each name keeps its length. */
static void add_shown(struct key_batch *b, const struct reply *name,
		      const struct credentials *secrets)
{
	char error[CREDENTIALS_HIDDEN_BYTES];
	struct reply hidden = *name;

	if (secrets)
		credentials_hide(secrets, &hidden, error);
	buf_add(&b->shown, hidden.str, hidden.len);
}

bool key_batch_take_scan(struct key_batch *b, struct census *c, const struct reply *r,
			 const struct credentials *secrets)
{
	struct database *d = &c->databases[b->database];

	if (!is_scan_reply(r, sizeof(d->cursor)))
		return false;
	memcpy(d->cursor, r->elements[0]->str, r->elements[0]->len + 1);
	b->is_last = reply_is(r->elements[0], "0");
	for (size_t i = 0; i < r->elements[1]->element_count; i++) {
		const struct reply *name = r->elements[1]->elements[i];

		key_batch_add(b, (struct span){name->str, name->len});
		add_shown(b, name, secrets);
	}
	return true;
}

struct span key_batch_name(const struct key_batch *b, size_t index)
{
	return (struct span){buf_str(&b->names) + b->keys[index].offset, b->keys[index].len};
}

void key_batch_count(const struct key_batch *b, struct census *c)
{
	for (size_t i = 0; i < b->count; i++) {
		const struct batch_key *k = &b->keys[i];
		const struct span shown = {buf_str(&b->shown) + k->offset, k->len};

		if (k->bytes > 0)
			census_add_key(
			    c, b->database, key_batch_name(b, i),
			    (struct measured_key){.name = shown, .bytes = k->bytes, .ttl = k->ttl});
	}
	if (b->is_last)
		census_end_database(c, b->database);
}

void key_batch_clear(struct key_batch *b)
{
	b->count = 0;
	b->is_last = false;
	buf_reset(&b->names);
	buf_reset(&b->shown);
}

void key_batch_free(struct key_batch *b)
{
	free(b->keys);
	buf_free(&b->names);
	buf_free(&b->shown);
}
