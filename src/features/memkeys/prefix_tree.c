#include "features/memkeys/prefix_tree.h"

#include <stdlib.h>

#include "base/hash.h"
#include "base/mem.h"

#define WORD_BUCKETS 4093

/* Among more than `crowd` siblings, a prefix is rare unless it has `keys` keys, or their size. */
struct rarity {
	size_t crowd;
	int64_t keys;
};

static const struct rarity like_an_id = {.crowd = 64, .keys = 8};

static struct prefix *find(const struct prefix_tree *t, uint64_t id)
{
	struct prefix *p;

	HASH_FIND_BYHASHVALUE(hh, t->by_id, &id, sizeof(id), (unsigned)(id >> 24), p);
	return p;
}

const struct prefix *prefix_tree_find(const struct prefix_tree *t, uint64_t id)
{
	return find(t, id);
}

static struct prefix *insert(struct prefix_tree *t, uint64_t id, struct prefix **siblings)
{
	struct prefix *p = mem_alloc(sizeof(*p));

	p->id = id;
	p->next = *siblings;
	*siblings = p;
	HASH_ADD_BYHASHVALUE(hh, t->by_id, id, sizeof(p->id), (unsigned)(id >> 24), p);
	/* uthash doubles whenever one chain is long, which recurs as prefixes come and go. */
	p->hh.tbl->noexpand |= p->hh.tbl->num_buckets >= 2 * PREFIXES_MAX;
	return p;
}

/* FNV alone leaves names that differ in their last byte in neighbouring values. */
static uint64_t mixed(uint64_t hash)
{
	return hash_add(hash_add(hash ^ (hash >> 32), 0), hash >> 29) | 1;
}

static uint64_t child_id(uint64_t parent_id, const struct segment *s)
{
	return mixed(hash_bytes(hash_add(parent_id, s->is_id), s->text.at, s->fixed));
}

struct prefix *prefix_tree_add_root(struct prefix_tree *t, int db)
{
	struct prefix *root = insert(t, mixed(hash_add(HASH_INIT, (uint64_t)db)), &t->roots);

	root->db = db;
	return root;
}

static struct prefix *child_for(struct prefix_tree *t, struct prefix *parent,
				const struct segment *s)
{
	uint64_t id = child_id(parent->id, s);
	struct prefix *p = find(t, id);

	if (!p) {
		p = insert(t, id, &parent->children);
		t->count++;
		p->parent = parent;
		p->db = parent->db;
		memcpy(p->text, s->text.at, s->text.len);
		p->len = (uint8_t)s->text.len;
		p->fixed = (uint8_t)s->fixed;
		p->is_id = s->is_id;
		p->is_partial = parent->is_partial || parent->has_folded;
	}
	if (p->is_id && !p->varies)
		p->varies =
		    s->is_cut || p->len != s->text.len || memcmp(p->text, s->text.at, p->len) != 0;
	return p;
}

/* Frees a prefix that is in no list of siblings any more, and all below it. */
static void discard(struct prefix_tree *t, struct prefix *p)
{
	for (struct prefix *child = p->children, *next; child; child = next) {
		next = child->next;
		discard(t, child);
	}
	t->count -= p->parent != NULL;
	HASH_DEL(t->by_id, p);
	free(p);
}

void prefix_tree_free(struct prefix_tree *t)
{
	for (struct prefix *root = t->roots, *next; root; root = next) {
		next = root->next;
		discard(t, root);
	}
	t->roots = NULL;
}

/* --- folding ---------------------------------------------------------------------------------- */

static void add_tally(struct tally *to, const struct tally *more)
{
	to->all.keys += more->all.keys;
	to->all.bytes += more->all.bytes;
	if (more->largest.bytes > to->largest.bytes)
		to->largest = more->largest;
	to->squares += more->squares;
	to->ttl_read += more->ttl_read;
	to->without_ttl += more->without_ttl;
}

static void merge(struct prefix_tree *t, struct prefix *to, const struct prefix *from)
{
	add_tally(&to->tally, &from->tally);
	for (const struct prefix *child = from->children; child; child = child->next) {
		const struct segment s = {.text = {child->text, child->len},
					  .fixed = child->fixed,
					  .is_id = child->is_id,
					  .is_cut = child->varies};

		merge(t, child_for(t, to, &s), child);
	}
}

static size_t separators_of(const struct prefix *p)
{
	return key_pattern_separators((struct span){p->text, p->fixed});
}

static bool is_plain_id(const struct prefix *p)
{
	return p->is_id && p->fixed == separators_of(p);
}

static void move_prefix(struct prefix **link, struct prefix **list)
{
	struct prefix *p = *link;

	*link = p->next;
	p->next = *list;
	*list = p;
}

/* Frees prefixes that were taken from their parent. Unless they join its id, they count only for it. */
static void fold_list(struct prefix_tree *t, struct prefix *list, bool joins_id)
{
	for (struct prefix *p = list, *next; p; p = next) {
		const struct segment id = {.text = {p->text, p->len},
					   .fixed = separators_of(p),
					   .is_id = true,
					   .is_cut = true};

		next = p->next;
		if (joins_id)
			merge(t, child_for(t, p->parent, &id), p);
		discard(t, p);
	}
}

static bool is_rare(const struct prefix *p, const struct rarity *r, double mean_bytes)
{
	return p->tally.all.keys < r->keys &&
	       (double)p->tally.all.bytes < (double)r->keys * mean_bytes;
}

/* Takes the rare children out of the parent's list, and returns them as a list. */
static struct prefix *take_rare(struct prefix *parent, const struct rarity *r, double mean_bytes)
{
	struct prefix *rare = NULL;
	size_t count = 0;

	for (const struct prefix *p = parent->children; p; p = p->next)
		count++;
	for (struct prefix **link = &parent->children, *p; count > r->crowd && (p = *link);) {
		if (!is_rare(p, r, mean_bytes) || (is_plain_id(p) && r->crowd > 0))
			link = &p->next;
		else
			move_prefix(link, &rare);
	}
	return rare;
}

/* With a crowd of 0, rare prefixes are dropped. */
static void fold(struct prefix_tree *t, struct prefix *parent, const struct rarity *r,
		 double mean_bytes)
{
	struct prefix *rare = take_rare(parent, r, mean_bytes);
	bool has_rare = rare != NULL;

	fold_list(t, rare, r->crowd > 0);
	parent->has_folded |= has_rare;
	for (struct prefix *p = parent->children; p; p = p->next)
		fold(t, p, r, mean_bytes);
}

static void fold_all(struct prefix_tree *t, const struct rarity *r)
{
	for (struct prefix *root = t->roots; root; root = root->next)
		if (root->tally.all.keys > 0)
			fold(t, root, r,
			     (double)root->tally.all.bytes / (double)root->tally.all.keys);
}

static size_t word_bucket(const struct prefix *p)
{
	return mixed(hash_bytes(HASH_INIT, p->text, p->fixed)) % WORD_BUCKETS;
}

static bool precedes_common_word(const struct prefix *p, const size_t uses[static WORD_BUCKETS])
{
	for (const struct prefix *word = p->children; word; word = word->next)
		if (uses[word_bucket(word)] > like_an_id.crowd)
			return true;
	return false;
}

/*
 * Many small first words before the same second word are ids too, as in "acme:report:1". No row
 * above them would show their sum.
 */
static void fold_tenants(struct prefix_tree *t, struct prefix *root)
{
	size_t uses[WORD_BUCKETS] = {0};
	struct prefix *tenants = NULL;

	for (const struct prefix *p = root->children; p; p = p->next)
		for (const struct prefix *word = p->children; word; word = word->next)
			uses[word_bucket(word)] += !word->is_id;
	for (struct prefix **link = &root->children, *p; (p = *link);) {
		if (is_plain_id(p) || !precedes_common_word(p, uses) ||
		    (double)p->tally.all.bytes >= NOTABLE_SHARE * (double)root->tally.all.bytes)
			link = &p->next;
		else
			move_prefix(link, &tenants);
	}
	fold_list(t, tenants, true);
}

void prefix_tree_finish(struct prefix_tree *t)
{
	for (struct prefix *root = t->roots; root; root = root->next)
		fold_tenants(t, root);
	fold_all(t, &like_an_id);
}

/* Takes as little as it must, since a prefix that is rare so far may still become large. */
static void make_room(struct prefix_tree *t)
{
	struct rarity r = {.crowd = 16 * like_an_id.crowd, .keys = 2};

	for (; t->count > PREFIXES_MAX / 2; r.crowd /= 4, r.keys *= 2)
		fold_all(t, &r);
}

/* --- adding ----------------------------------------------------------------------------------- */

static void count_key(struct prefix *p, const struct measured_key *key)
{
	struct tally one = {.all = {1, key->bytes},
			    .largest = {1, key->bytes},
			    .squares = (double)key->bytes * (double)key->bytes,
			    .ttl_read = key->ttl != TTL_UNREAD,
			    .without_ttl = key->ttl == TTL_NONE};

	if (key->lump != 0) {
		if (p->last_lump_id != key->lump)
			p->last_lump = (struct amount){0};
		p->last_lump_id = key->lump;
		p->last_lump.keys++;
		p->last_lump.bytes += key->bytes;
		one.largest = p->last_lump;
	}
	add_tally(&p->tally, &one);
}

void prefix_tree_add(struct prefix_tree *t, struct prefix *root, const struct measured_key *key)
{
	struct segment segments[SEGMENTS_MAX];
	size_t count = key_pattern_split(key->name, segments);
	struct prefix *p = root;

	if (t->count + count > PREFIXES_MAX)
		make_room(t);
	count_key(root, key);
	for (size_t i = 0; i < count; i++) {
		p = child_for(t, p, &segments[i]);
		count_key(p, key);
	}
}

int64_t prefix_keys_in_parts(const struct prefix *p)
{
	int64_t keys = 0;

	for (const struct prefix *child = p->children; child; child = child->next)
		keys += child->tally.all.keys;
	return keys;
}

void prefix_tree_note_ttl(struct prefix_tree *t, const struct prefix *root,
			  const struct measured_key *key)
{
	struct segment segments[SEGMENTS_MAX];
	size_t count = key_pattern_split(key->name, segments);
	uint64_t id = root->id;

	for (size_t i = 0; i < count; i++)
		id = child_id(id, &segments[i]);
	struct prefix *p = find(t, id);

	if (!p || key->ttl == TTL_UNREAD ||
	    (p->tally.ttl_read > 0 && p->tally.all.keys - prefix_keys_in_parts(p) > 1))
		return;
	for (; p; p = p->parent) {
		p->tally.ttl_read++;
		p->tally.without_ttl += key->ttl == TTL_NONE;
	}
}
