#include "actions/lost_writes/deletions.h"

#include <string.h>

#include "base/text.h"

#define FAMILY_NAMES_MAX 32

/* The command that expiry or another family also leaves in the stream. */
enum lookalike { LOOKALIKE_NONE, LOOKALIKE_DEL, LOOKALIKE_HDEL };

/* Commands that are counted together, because one is replicated as another: GETDEL as DEL, BLPOP as
 * LPOP. A call leaves at most one command of its family in the stream, unless is_opaque. */
struct family {
	enum item_kind kind;
	enum lookalike lookalike;
	bool is_opaque; /* the stream cannot show that a call found something */
	const char *names[FAMILY_NAMES_MAX];
};

/* An expiry time in the past deletes a key, and so does storing an empty result. */
static const struct family families[] = {
    {ITEM_KEY, LOOKALIKE_DEL,
     .names = {"del", "unlink", "getdel", "delex", "delifeq", "expire", "pexpire", "expireat",
	       "pexpireat", "getex", "migrate", "restore", "restore-asking"}},
    {ITEM_KEY, .names = {"rename", "renamenx", "move", "flushdb", "flushall"}},
    {ITEM_KEY, .names = {"sinterstore", "sunionstore", "sdiffstore", "zinterstore", "zunionstore",
			 "zdiffstore", "zrangestore", "geosearchstore", "georadius",
			 "georadiusbymember", "sort", "bitop"}},
    {ITEM_KEY, .is_opaque = true, .names = {"cluster|flushslot"}},
    {ITEM_HASH_FIELD, LOOKALIKE_HDEL, .names = {"hdel", "hgetdel"}},
    {ITEM_HASH_FIELD,
     .names = {"hexpire", "hpexpire", "hexpireat", "hpexpireat", "hgetex", "hsetex"}},
    {ITEM_SET_MEMBER, .names = {"srem", "smove"}},
    {ITEM_SET_MEMBER, .is_opaque = true, .names = {"spop"}},
    {ITEM_SORTED_MEMBER,
     .names = {"zrem", "zremrangebyscore", "zremrangebyrank", "zremrangebylex", "zpopmin",
	       "zpopmax", "zmpop", "bzpopmin", "bzpopmax", "bzmpop"}},
    {ITEM_LIST_ELEMENT, .names = {"lrem", "ltrim", "lpop", "rpop", "lmpop", "lmove", "rpoplpush",
				  "blpop", "brpop", "blmpop", "blmove", "brpoplpush"}},
    {ITEM_STREAM_ENTRY, .names = {"xdel", "xtrim", "xack"}},
    {ITEM_STREAM_ENTRY, .names = {"xdelex", "xackdel", "xgroup|destroy", "xgroup|delconsumer"}},
    {ITEM_STREAM_ENTRY, .is_opaque = true, .names = {"xgroup"}}, /* before Redis 7.0 */
    {ITEM_MODULE_PART, .names = {"ardel", "ardelrange"}},
};

#define FAMILY_COUNT (sizeof(families) / sizeof(families[0]))

/* Any write of a module may be a deletion. */
static bool is_module_write(const struct key_rules *rules, const char *name)
{
	unsigned traits = key_rules_traits(rules, name);

	return (strchr(name, '.') || (traits & RULE_IS_MODULE)) && !(traits & RULE_NEVER_WRITES);
}

bool deletions_count_command(const struct key_rules *rules, const char *name)
{
	for (const struct family *f = families; f < families + FAMILY_COUNT; f++)
		for (const char *const *member = f->names; *member; member++)
			if (strcmp(*member, name) == 0)
				return true;
	return is_module_write(rules, name);
}

struct deletion_doubt deletions_unknown(const char *why)
{
	struct deletion_doubt doubt = {.kinds = ITEM_ANY};

	text_format(doubt.why, sizeof(doubt.why), "%s", why);
	return doubt;
}

/* --- comparing calls with the stream ---------------------------------------------------------- */

static int64_t sum(const struct family *f, const struct call_counts *c)
{
	int64_t total = 0;

	for (const char *const *name = f->names; *name; name++)
		total += call_counts_of(c, *name);
	return total;
}

static int64_t count_lookalikes(const struct family *f, const struct call_counts *calls)
{
	if (f->lookalike == LOOKALIKE_DEL) /* SPOP of a whole set is replicated as DEL */
		return calls->expired_keys + call_counts_of(calls, "spop");
	return f->lookalike == LOOKALIKE_HDEL ? calls->expired_fields : 0;
}

static bool all_calls_hit(const struct family *f, const struct call_counts *calls,
			  int64_t replicated)
{
	int64_t count = sum(f, calls);

	return count == 0 ||
	       (count > 0 && !f->is_opaque && count <= replicated - count_lookalikes(f, calls));
}

/* The calls since the promotion, with and without those of this process's give-backs. */
struct calls_since {
	struct call_counts all, others;
};

/* Either comparison is a proof. The first covers the give-backs of other processes, and the second
 * allows for this process's own deletions that found nothing. */
static void judge_family(const struct family *f, const struct calls_since *calls,
			 const struct stream_deletions *after, struct deletion_doubt *doubt)
{
	int64_t replicated = sum(f, &after->all);
	const char *most = f->names[0];

	if (all_calls_hit(f, &calls->all, replicated) ||
	    all_calls_hit(f, &calls->others, replicated - sum(f, &after->given)))
		return;
	for (const char *const *name = f->names; *name; name++)
		if (call_counts_of(&calls->others, *name) > call_counts_of(&calls->others, most))
			most = *name;
	if (doubt->kinds == 0)
		text_format(doubt->why, sizeof(doubt->why),
			    "has run deletions, such as %s, that may have found nothing", most);
	doubt->kinds |= f->kind;
}

static struct deletion_doubt judge_calls(const struct deletion_evidence *e,
					 const struct calls_since *calls)
{
	struct deletion_doubt doubt = {0};

	for (size_t i = 0; i < FAMILY_COUNT; i++)
		judge_family(&families[i], calls, e->after, &doubt);
	for (size_t i = 0; i < calls->all.count; i++) {
		const struct family module = {ITEM_KEY | ITEM_MODULE_PART,
					      .names = {calls->all.items[i].name}};

		if (is_module_write(e->rules, module.names[0]))
			judge_family(&module, calls, e->after, &doubt);
	}
	return doubt;
}

/* --- CONFIG RESETSTAT ------------------------------------------------------------------------- */

/* A reset counts itself, after it has cleared the counters. */
static bool was_reset_since(const struct call_counts *baseline, const struct call_counts *now)
{
	for (size_t i = 0; i < baseline->count; i++)
		if (call_counts_of(now, baseline->items[i].name) < baseline->items[i].calls)
			return true;
	return now->expired_keys < baseline->expired_keys ||
	       call_counts_of(now, "config|resetstat") !=
		   call_counts_of(baseline, "config|resetstat");
}

/* Before Redis 7.0, a reset is counted like any CONFIG command. There, the counters reach back far
 * enough if they include the promotion. */
static bool may_have_been_reset(const struct call_sample *now)
{
	return call_counts_of(&now->counts, "config|resetstat") > 0 ||
	       (call_counts_of(&now->counts, "config") > 0 && !now->has_changed_role);
}

/* Without a baseline, every call since the server's start is taken to follow the promotion. */
struct deletion_doubt deletions_judge(const struct deletion_evidence *e)
{
	bool has_baseline = e->baseline && strcmp(e->baseline->run_id, e->now->run_id) == 0;
	struct calls_since calls = {0};
	struct deletion_doubt doubt;

	if (has_baseline ? was_reset_since(&e->baseline->counts, &e->now->counts)
			 : may_have_been_reset(e->now))
		return deletions_unknown("may have had its commandstats reset since its promotion");
	call_counts_merge(&calls.all, &e->now->counts, 1);
	if (has_baseline) {
		call_counts_merge(&calls.all, &e->baseline->counts, -1);
		call_counts_merge(&calls.all, e->before, -1);
	}
	call_counts_merge(&calls.others, &calls.all, 1);
	call_counts_merge(&calls.others, e->own, -1);
	doubt = judge_calls(e, &calls);
	if (doubt.kinds != 0 && !has_baseline)
		text_format(doubt.why, sizeof(doubt.why),
			    "has run deletions, and redoubt did not watch it before its promotion");
	call_counts_done(&calls.all);
	call_counts_done(&calls.others);
	return doubt;
}
