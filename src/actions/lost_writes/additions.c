#include "actions/lost_writes/additions.h"

#include "actions/lost_writes/command_words.h"
#include "actions/lost_writes/effects.h"

#define ANY_MEMBER (ITEM_ANY & ~ITEM_KEY)

/* Hash commands are missing here, because effects.h knows their fields. */
static const struct {
	const char *name;
	unsigned kinds;
	/* The member is the last of every `step` arguments after the options; 0: none is named. */
	size_t step;
} commands[] = {
    {"SADD", ITEM_SET_MEMBER, 1},
    {"SMOVE", ITEM_SET_MEMBER, 0},
    {"SINTERSTORE", ITEM_SET_MEMBER, 0},
    {"SUNIONSTORE", ITEM_SET_MEMBER, 0},
    {"SDIFFSTORE", ITEM_SET_MEMBER, 0},
    {"ZADD", ITEM_SORTED_MEMBER, 2},
    {"ZINCRBY", ITEM_SORTED_MEMBER, 2},
    {"GEOADD", ITEM_SORTED_MEMBER, 3},
    {"ZINTERSTORE", ITEM_SORTED_MEMBER, 0},
    {"ZUNIONSTORE", ITEM_SORTED_MEMBER, 0},
    {"ZDIFFSTORE", ITEM_SORTED_MEMBER, 0},
    {"ZRANGESTORE", ITEM_SORTED_MEMBER, 0},
    {"GEOSEARCHSTORE", ITEM_SORTED_MEMBER, 0},
    {"GEORADIUS", ITEM_SORTED_MEMBER, 0},
    {"GEORADIUSBYMEMBER", ITEM_SORTED_MEMBER, 0},
    {"LPUSH", ITEM_LIST_ELEMENT, 0},
    {"RPUSH", ITEM_LIST_ELEMENT, 0},
    {"LPUSHX", ITEM_LIST_ELEMENT, 0},
    {"RPUSHX", ITEM_LIST_ELEMENT, 0},
    {"LINSERT", ITEM_LIST_ELEMENT, 0},
    {"LSET", ITEM_LIST_ELEMENT, 0}, /* LREM names an element by its value */
    {"LMOVE", ITEM_LIST_ELEMENT, 0},
    {"RPOPLPUSH", ITEM_LIST_ELEMENT, 0},
    {"SORT", ITEM_LIST_ELEMENT, 0},
    {"XADD", ITEM_STREAM_ENTRY, 0},
    {"XCLAIM", ITEM_STREAM_ENTRY, 0},
    {"XNACK", ITEM_STREAM_ENTRY, 0},
    {"XGROUP", ITEM_STREAM_ENTRY, 0},
    {"ARSET", ITEM_MODULE_PART, 0},
    {"ARMSET", ITEM_MODULE_PART, 0},
    {"ARINSERT", ITEM_MODULE_PART, 0},
    {"ARRING", ITEM_MODULE_PART, 0},
    {"RESTORE", ANY_MEMBER, 0},
    {"RESTORE-ASKING", ANY_MEMBER, 0},
    {"RENAME", ANY_MEMBER, 0},
    {"RENAMENX", ANY_MEMBER, 0},
    {"MOVE", ANY_MEMBER, 0},
    {"COPY", ANY_MEMBER, 0},
};

static bool is_zadd_option(const struct command_arg *arg)
{
	return arg_is(arg, "NX") || arg_is(arg, "XX") || arg_is(arg, "GT") || arg_is(arg, "LT") ||
	       arg_is(arg, "CH") || arg_is(arg, "INCR");
}

static struct additions with_members(const struct buffered_write *w, unsigned kinds, size_t step)
{
	size_t at = 2;

	if (step == 0 || w->argc < at)
		return (struct additions){.kinds = kinds};
	while (step > 1 && at < w->argc && is_zadd_option(&w->argv[at]))
		at++;
	return (struct additions){kinds, at + step - 1, (w->argc - at) / step, step};
}

struct additions additions_of(const struct key_rules *rules, const struct buffered_write *w)
{
	const char *name = key_rules_name(rules, key_rules_number(rules, w));
	struct effects e = effects_of(w);

	if (e.fields == FIELDS_REPLACE || e.fields == FIELDS_UPDATE)
		return (struct additions){ITEM_HASH_FIELD, e.first_field, e.field_count,
					  e.field_step};
	if (is_module_command(w) || (key_rules_traits(rules, name) & RULE_IS_MODULE))
		return (struct additions){.kinds = ANY_MEMBER};
	for (size_t i = 0; i < sizeof(commands) / sizeof(commands[0]); i++)
		if (arg_is(&w->argv[0], commands[i].name))
			return with_members(w, commands[i].kinds, commands[i].step);
	return (struct additions){0};
}
