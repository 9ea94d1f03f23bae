#include "analysis/copies/copy_text.h"

#include "base/text.h"
#include "base/units.h"

/* Shorter spans are dominated by the poll interval. */
#define SPAN_MIN_MS 10000

const char *copy_state_name(enum copy_state state)
{
	static const char *const names[] = {
	    [COPY_RUNNING] = "running", [COPY_LOADING] = "loading", [COPY_LOCKED] = "locked",
	    [COPY_SILENT] = "silent",   [COPY_STOPPED] = "stopped", [COPY_GONE] = "gone"};

	return names[state];
}

const char *copy_order_name(enum copy_order order)
{
	static const char *const names[] = {[COPY_UNKNOWN] = "unknown",
					    [COPY_EQUAL] = "equal",
					    [COPY_NEWER] = "newer",
					    [COPY_OLDER] = "older",
					    [COPY_DIVERGED] = "diverged"};

	return names[order];
}

const char *copy_source_name(enum restart_source source)
{
	static const char *const names[] = {[LOADS_UNKNOWN] = "unknown",
					    [LOADS_NOTHING] = "nothing",
					    [LOADS_SNAPSHOT] = "snapshot",
					    [LOADS_AOF] = "aof"};

	return names[source];
}

const char *copy_keys_text(const struct data_set *set, char out[static COPY_TEXT_BYTES])
{
	char count[UNITS_BYTES];

	if (set->kind == DATA_KEYS)
		text_format(out, COPY_TEXT_BYTES, "%s key%s", units_count(set->keys, count),
			    set->keys == 1 ? "" : "s");
	else
		text_format(out, COPY_TEXT_BYTES,
			    set->kind == DATA_EMPTY ? "no keys" : "unknown data");
	return out;
}

const char *copy_held_text(const struct copy *c, const struct data_set *best,
			   char out[static COPY_TEXT_BYTES])
{
	enum copy_order order = best ? copy_compare(&c->held, best) : COPY_UNKNOWN;

	/* A replica that only its master has reported gets the master's number of keys. */
	text_format(
	    out, COPY_TEXT_BYTES, "%s%s",
	    c->held.kind == DATA_KEYS && !c->node->copy.run_id[0] && c->node->info_at_ms == 0 ? "~"
											      : "",
	    copy_keys_text(&c->held, (char[COPY_TEXT_BYTES]){0}));
	if (c->held.kind != DATA_EMPTY && (order == COPY_OLDER || order == COPY_DIVERGED))
		text_append(out, COPY_TEXT_BYTES, ", %s", copy_order_name(order));
	else if (c->held.is_original)
		text_append(out, COPY_TEXT_BYTES, ", master");
	else if (c->node->copy.is_linked && !c->node->in_step.behind && order != COPY_OLDER)
		text_append(out, COPY_TEXT_BYTES, ", in sync");
	return out;
}

static const char *restart_words(const struct copy *c)
{
	switch (c->loads) {
	case LOADS_AOF:
		return "all data (AOF)";
	case LOADS_NOTHING:
		return c->restarted.kind == DATA_EMPTY ? "empty" : "empty if it crashed";
	case LOADS_SNAPSHOT:
		if (copy_covers_exactly(&c->restarted, &c->held))
			return "all data (snapshot)";
		return c->restarted.at_ms != 0 ? NULL : "old data or none";
	default:
		return c->node->copy.preloads ? "a backup (preload-file)" : "unknown";
	}
}

const char *copy_restart_text(const struct copy *c, int64_t now_ms,
			      char out[static COPY_TEXT_BYTES])
{
	const char *words = restart_words(c);
	int64_t minutes = (now_ms - c->restarted.at_ms) / 60000;
	char age[UNITS_BYTES];

	/* Seconds would redraw an idle screen. */
	if (words)
		text_format(out, COPY_TEXT_BYTES, "%s", words);
	else if (minutes < 60)
		text_format(out, COPY_TEXT_BYTES, "snapshot, %s%d m old", minutes < 1 ? "< " : "",
			    minutes < 1 ? 1 : (int)minutes);
	else
		text_format(out, COPY_TEXT_BYTES, "snapshot, %s old",
			    units_age(now_ms - c->restarted.at_ms, age));
	return out;
}

const char *copy_loss_text(const struct data_set *lost, const struct data_set *kept,
			   char out[static COPY_TEXT_BYTES])
{
	struct copy_gap gap = copy_gap_of(lost, kept);
	char amount[UNITS_BYTES];

	if (!gap.is_related || kept->kind == DATA_EMPTY || lost->kind == DATA_UNKNOWN)
		return copy_keys_text(lost, out);
	if (gap.span_ms >= SPAN_MIN_MS)
		text_format(out, COPY_TEXT_BYTES, "%s of writes", units_age(gap.span_ms, amount));
	else if (gap.bytes > 0)
		text_format(out, COPY_TEXT_BYTES, "%s of writes", units_bytes(gap.bytes, amount));
	else
		text_format(out, COPY_TEXT_BYTES, "the latest writes");
	return out;
}
