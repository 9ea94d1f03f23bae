#include "features/memkeys/prefix_rows.h"

#include <stdlib.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

#define NOTABLE_MOST   8    /* more notable parts than that hide their sum, */
#define DOMINANT_SHARE 0.25 /* unless one has this share of it */

struct builder {
	struct prefix_rows *out;
	const struct census *census, *earlier;
	double notable_bytes;
};

struct part {
	const struct prefix *prefix;
	double bytes;
};

/* --- names ------------------------------------------------------------------------------------ */

static bool has_siblings(const struct prefix *p)
{
	return p->parent->children->next != NULL;
}

/* Beside other words, "*" would seem to include them. */
static void add_path(const struct prefix *p, struct buf *name)
{
	if (!p->parent)
		return;
	add_path(p->parent, name);
	buf_add(name, p->text, p->varies ? p->fixed : p->len);
	if (p->varies)
		buf_addstr(name, has_siblings(p) || !p->parent->parent ? "<id>" : "*");
}

/* Returns the length of the separators with which all keys of the prefix continue. */
static size_t common_separators(const struct prefix *p)
{
	const struct prefix *first = p->children;
	size_t len = key_pattern_separators((struct span){first->text, first->fixed});

	if (prefix_keys_in_parts(p) < p->tally.all.keys)
		return 0;
	for (const struct prefix *child = first; child; child = child->next)
		while (len > child->fixed || memcmp(child->text, first->text, len) != 0)
			len--;
	return len;
}

static void write_name(const struct prefix *p, bool with_parts, char out[static PREFIX_NAME_BYTES])
{
	struct buf name = BUF_INIT;

	add_path(p, &name);
	with_parts &= !p->varies || name.len == 0 || name.data[name.len - 1] != '*';
	if (with_parts && p->children && p->parent)
		buf_add(&name, p->children->text, common_separators(p));
	if (with_parts && (p->children || p->has_folded))
		buf_addch(&name, '*');
	if (name.len == 0)
		buf_addstr(&name, "\"\"");
	text_clean(out, PREFIX_NAME_BYTES, name.data, name.len);
	buf_free(&name);
}

void prefix_name(const struct prefix *p, char out[static PREFIX_NAME_BYTES])
{
	write_name(p, true, out);
}

/* --- figures ---------------------------------------------------------------------------------- */

static struct estimate size_in(const struct census *c, uint64_t id)
{
	const struct prefix *p = prefix_tree_find(&c->tree, id);

	if (!p)
		return (struct estimate){.is_exact = census_is_complete(c)};
	struct estimate size = census_estimate(c, p->db, &p->tally);

	size.is_exact &= !p->is_partial;
	return size;
}

/* The size of a prefix without the listed parts. */
static struct estimate size_without(const struct census *c, uint64_t id, const struct part *listed,
				    size_t count)
{
	const struct prefix *p = prefix_tree_find(&c->tree, id);
	struct estimate size = size_in(c, id);
	struct tally rest = p ? p->tally : (struct tally){0};
	int64_t largest_listed = 0;

	if (!p || count == 0)
		return size;
	for (size_t i = 0; i < count; i++) {
		const struct prefix *part = prefix_tree_find(&c->tree, listed[i].prefix->id);

		if (!part)
			continue;
		rest.all.keys -= part->tally.all.keys;
		rest.all.bytes -= part->tally.all.bytes;
		rest.squares -= part->tally.squares;
		largest_listed = max_i64(largest_listed, part->tally.largest.bytes);
		size.is_exact &= !part->is_partial;
	}
	if (rest.largest.bytes <= largest_listed || rest.largest.bytes > rest.all.bytes)
		rest.largest = rest.all.keys == 1 ? rest.all : (struct amount){0};
	bool is_exact = size.is_exact;

	size = census_estimate(c, p->db, &rest);
	size.is_exact = is_exact;
	return size;
}

/* A difference within three standard deviations of the estimates is no growth. So is a prefix that
 * an incomplete scan had not reached. */
static void set_growth(struct prefix_row *row, struct estimate before)
{
	double growth = row->size.bytes - before.bytes;

	row->is_growth_exact = row->size.is_exact && before.is_exact;
	if (growth * growth > 9 * (row->size.variance + before.variance) &&
	    (before.keys > 0 || before.is_exact))
		row->growth_bytes = growth;
}

/* Adds the row for the keys of p that are in none of the listed parts, if there are any. */
static void add_row(struct builder *b, const struct prefix *p, const struct part *listed,
		    size_t count)
{
	struct tally rest = p->tally;

	for (size_t i = 0; i < count; i++) {
		rest.all.keys -= listed[i].prefix->tally.all.keys;
		rest.ttl_read -= listed[i].prefix->tally.ttl_read;
		rest.without_ttl -= listed[i].prefix->tally.without_ttl;
	}
	if (rest.all.keys == 0)
		return;
	bool has_parts = rest.all.keys > p->tally.all.keys - prefix_keys_in_parts(p);
	bool has_sample =
	    rest.ttl_read > 0 && rest.without_ttl >= 0 && rest.without_ttl <= rest.ttl_read;
	struct prefix_row *row = MEM_APPEND(b->out->items, b->out->count, b->out->cap);

	*row = (struct prefix_row){
	    .id = p->id,
	    .prefix_id = has_parts && p->parent ? p->id : 0,
	    .db = p->db,
	    .size = size_without(b->census, p->id, listed, count),
	    .without_ttl = has_sample ? (double)rest.without_ttl / (double)rest.ttl_read : -1,
	    .is_ttl_exact = rest.ttl_read == rest.all.keys};
	write_name(p, has_parts || p->has_folded, row->name);
	if (count > 0 && (has_parts || p->has_folded))
		text_append(row->name, sizeof(row->name), "  (other keys)");
	if (b->earlier)
		set_growth(row, size_without(b->earlier, p->id, listed, count));
}

/* --- which rows ------------------------------------------------------------------------------- */

static int compare_parts(const void *a, const void *b)
{
	const struct part *x = a, *y = b;

	return x->bytes != y->bytes ? COMPARE(y->bytes, x->bytes)
				    : COMPARE(x->prefix->id, y->prefix->id);
}

/* Returns the children, the largest first. The caller frees them. */
static struct part *parts_of(const struct builder *b, const struct prefix *p, size_t *count)
{
	struct part *parts = NULL;
	size_t cap = 0;

	*count = 0;
	for (const struct prefix *child = p->children; child; child = child->next)
		*MEM_APPEND(parts, *count, cap) =
		    (struct part){child, census_estimate(b->census, p->db, &child->tally).bytes};
	mem_sort(parts, *count, sizeof(*parts), compare_parts);
	return parts;
}

/* "user:*" says enough, whatever follows its id. An id at the start says nothing. */
static bool names_its_keys(const struct prefix *p)
{
	if (!p->varies)
		return false;
	for (; p->parent; p = p->parent)
		if (p->fixed > key_pattern_separators((struct span){p->text, p->fixed}))
			return true;
	return false;
}

/* Returns how many of the largest parts replace p; 0: p is one row. */
static size_t parts_to_list(const struct builder *b, const struct prefix *p,
			    const struct part *parts, size_t count)
{
	size_t notable = 0, words = 0;

	if (count == 1 && parts[0].prefix->tally.all.keys == p->tally.all.keys)
		return 1;
	for (; notable < count && parts[notable].bytes >= b->notable_bytes; notable++)
		words += !parts[notable].prefix->varies;
	if (words == 0 || names_its_keys(p))
		return 0;
	if (notable > NOTABLE_MOST &&
	    parts[0].bytes < DOMINANT_SHARE * size_in(b->census, p->id).bytes)
		return 0;
	return notable + 1 == count ? count : notable;
}

static void add_prefix(struct builder *b, const struct prefix *p, bool is_open)
{
	size_t count;
	struct part *parts = parts_of(b, p, &count);

	if (is_open)
		count = count < PREFIX_PARTS_MAX ? count : PREFIX_PARTS_MAX;
	else
		count = parts_to_list(b, p, parts, count);
	for (size_t i = 0; i < count; i++)
		add_prefix(b, parts[i].prefix, false);
	add_row(b, p, parts, count);
	free(parts);
}

static int compare_rows(const void *a, const void *b)
{
	const struct prefix_row *x = a, *y = b;

	return x->size.bytes != y->size.bytes ? COMPARE(y->size.bytes, x->size.bytes)
					      : COMPARE(x->id, y->id);
}

void prefix_rows_build(struct prefix_rows *out, const struct census *c,
		       const struct census *earlier, const struct prefix *open)
{
	double total = open ? size_in(c, open->id).bytes : census_explain(c).keys.bytes;
	struct builder b = {out, c, earlier, NOTABLE_SHARE * total};

	out->count = 0;
	if (open)
		add_prefix(&b, open, true);
	for (size_t i = 0; !open && i < c->database_count; i++)
		add_prefix(&b, c->databases[i].root, true);
	mem_sort(out->items, out->count, sizeof(out->items[0]), compare_rows);
}
