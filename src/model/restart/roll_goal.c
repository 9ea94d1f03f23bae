#include "model/restart/roll_goal.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/number.h"
#include "base/text.h"

#define WALL_MS_MAX (INT64_C(1) << 47) /* beyond the year 6000 */
#define EXPIRY_MS   3600000
#define MARKS_MAX   (2 * (size_t)MEMBERS_MAX)

void roll_goal_free(struct roll_goal *g)
{
	if (!g)
		return;
	for (size_t i = 0; i < g->mark_count; i++)
		free(g->marks[i]);
	free(g->marks);
	free(g);
}

bool roll_goal_is_same(const struct roll_goal *a, const struct roll_goal *b)
{
	return a->since_wall_ms / 1000 == b->since_wall_ms / 1000 && a->by_hosts == b->by_hosts &&
	       strcmp(a->to, b->to) == 0;
}

bool roll_goal_is_expired(const struct roll_goal *g, int64_t wall_ms)
{
	return g->over_wall_ms != 0 && wall_ms - g->over_wall_ms >= EXPIRY_MS;
}

const char *roll_resync_name(enum roll_resync r)
{
	return r == ROLL_RESYNC_FULL ? "full" : r == ROLL_RESYNC_PARTIAL ? "partial" : "";
}

/* --- marks ---------------------------------------------------------------------------------------- */

static char *replace(char *text, char from, char to)
{
	for (char *at = text; (at = strchr(at, from)); at++)
		*at = to;
	return text;
}

static char *address_word(const struct endpoint *ep, char out[static ROLL_KEY_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(out, ROLL_KEY_BYTES, "%s", endpoint_format(ep, addr));
	return replace(out, ' ', '_');
}

char *roll_key(const struct node *n, char out[static ROLL_KEY_BYTES])
{
	if (n->cluster_id[0] == '\0')
		return address_word(&n->addr, out);
	text_format(out, ROLL_KEY_BYTES, "%s", n->cluster_id);
	return replace(out, ' ', '_');
}

char *roll_role_text(const struct model *m, const struct node *n, char out[static ROLL_KEY_BYTES])
{
	if (n->info.role == ROLE_REPLICA)
		return address_word(model_known_as(m, n->deployment_id, &n->info.master), out);
	text_format(out, ROLL_KEY_BYTES, "%s", n->info.role == ROLE_MASTER ? "master" : "");
	return out;
}

/* Returns the index of the mark with this key, or the index at which to insert it. */
static size_t find_mark_index(const struct roll_goal *g, const char *key)
{
	size_t low = 0, high = g->mark_count;

	while (low < high) {
		size_t middle = low + (high - low) / 2;

		if (strcmp(g->marks[middle]->key, key) < 0)
			low = middle + 1;
		else
			high = middle;
	}
	return low;
}

static bool is_at(const struct roll_goal *g, size_t at, const char *key)
{
	return at < g->mark_count && strcmp(g->marks[at]->key, key) == 0;
}

const struct roll_mark *roll_mark_of(const struct roll_goal *g, const struct node *n)
{
	char key[ROLL_KEY_BYTES];
	size_t at = find_mark_index(g, roll_key(n, key));

	return is_at(g, at, key) ? g->marks[at] : NULL;
}

/* Returns NULL if a new mark would exceed MARKS_MAX. */
static struct roll_mark *find_or_add_mark(struct roll_goal *g, const char *key)
{
	size_t at = find_mark_index(g, key), size = sizeof(struct roll_mark *);

	if (is_at(g, at, key))
		return g->marks[at];
	if (g->mark_count >= MARKS_MAX)
		return NULL;
	g->marks = mem_grow(g->marks, &g->mark_cap, g->mark_count + 1, size);
	memmove(g->marks + at + 1, g->marks + at, (g->mark_count++ - at) * size);
	g->marks[at] = mem_alloc(sizeof(struct roll_mark));
	g->marks[at]->ready_after_ms = FACT_UNKNOWN;
	text_format(g->marks[at]->key, ROLL_KEY_BYTES, "%s", key);
	return g->marks[at];
}

/* --- writing lines -------------------------------------------------------------------------------- */

static void add_word(struct buf *out, const char *word)
{
	size_t start = out->len + 1;

	buf_addf(out, " %s", word[0] ? word : "-");
	replace(out->data + start, ' ', '_');
}

static void add_subject(struct buf *out, const char *verb, const struct node *n)
{
	char key[ROLL_KEY_BYTES];

	buf_addstr(out, verb);
	add_word(out, roll_key(n, key));
}

void roll_line_goal(const struct roll_goal *g, struct buf *out)
{
	buf_addf(out, "goal %" PRId64 " %" PRId64 " %d", g->began_wall_ms, g->since_wall_ms,
		 g->by_hosts);
	add_word(out, g->to);
	add_word(out, g->from);
	buf_addf(out, " %s\n", g->by);
}

void roll_line_hold(bool holds, struct buf *out)
{
	buf_addf(out, "hold %d\n", holds);
}

void roll_line_skip(const char *key, bool skipped, struct buf *out)
{
	buf_addstr(out, "skip");
	add_word(out, key);
	buf_addf(out, " %d\n", skipped);
}

void roll_line_was(const struct node *n, const char *follows, struct buf *out)
{
	add_subject(out, "was", n);
	add_word(out, n->run_id);
	add_word(out, follows);
	buf_addch(out, '\n');
}

void roll_line_settings(const struct node *n, const char *settings, struct buf *out)
{
	add_subject(out, "settings", n);
	buf_addf(out, " %s\n", settings);
}

void roll_line_file(const struct node *n, const char *follows, struct buf *out)
{
	add_subject(out, "file", n);
	add_word(out, follows);
	buf_addch(out, '\n');
}

void roll_line_done(const struct node *n, int64_t ready_after_ms, enum roll_resync resync,
		    struct buf *out)
{
	add_subject(out, "done", n);
	add_word(out, n->run_id);
	buf_addf(out, " %" PRId64 " %d\n", ready_after_ms < 0 ? -1 : ready_after_ms, (int)resync);
}

void roll_line_over(int64_t wall_ms, struct buf *out)
{
	buf_addf(out, "over %" PRId64 "\n", wall_ms);
}

void roll_line_others(const char *text, struct buf *out)
{
	buf_addf(out, "others %s\n", text);
}

/* --- reading lines: the get_ functions advance *at past the parsed text ----------------------- */

static bool get_word(const char **at, char *out, size_t size)
{
	size_t len = strcspn(*at, " ");

	if (len == 0 || len >= size)
		return false;
	text_clean(out, size, *at, len == 1 && **at == '-' ? 0 : len);
	*at += len + ((*at)[len] == ' ');
	return true;
}

static bool get_number(const char **at, int64_t min, int64_t max, int64_t *out)
{
	char word[NUMBER_BYTES];

	return get_word(at, word, sizeof(word)) && number_parse(word, strlen(word), min, max, out);
}

static enum roll_change apply_goal(struct roll_goal **goal, const char *at)
{
	struct roll_goal g = {0};
	int64_t by_hosts;

	if (!get_number(&at, 1, WALL_MS_MAX, &g.began_wall_ms) ||
	    !get_number(&at, 0, WALL_MS_MAX, &g.since_wall_ms) ||
	    !get_number(&at, 0, 1, &by_hosts) || !get_word(&at, g.to, sizeof(g.to)) ||
	    !get_word(&at, g.from, sizeof(g.from)))
		return ROLL_LINE_REFUSED;
	if (g.since_wall_ms == 0 && g.to[0] == '\0')
		return ROLL_LINE_REFUSED;
	g.by_hosts = by_hosts;
	replace(g.to, '_', ' ');
	replace(g.from, '_', ' ');
	text_clean(g.by, sizeof(g.by), at, strlen(at));
	if (*goal && (*goal)->began_wall_ms == g.began_wall_ms && roll_goal_is_same(*goal, &g))
		return ROLL_LINE_QUIET;
	roll_goal_free(*goal);
	*goal = memcpy(mem_alloc(sizeof(g)), &g, sizeof(g));
	return ROLL_LINE_BEGAN;
}

static enum roll_change apply_flag(bool *flag, const char *at, enum roll_change change)
{
	int64_t value;

	if (!get_number(&at, 0, 1, &value))
		return ROLL_LINE_REFUSED;
	if (*flag == value)
		return ROLL_LINE_QUIET;
	*flag = value;
	return change;
}

static enum roll_change apply_skip(struct roll_mark *mark, const char *at)
{
	return apply_flag(&mark->skipped, at, ROLL_LINE_SKIPPED);
}

static enum roll_change apply_file(struct roll_mark *mark, const char *at)
{
	mark->rewritten = false;
	return get_word(&at, mark->follows, sizeof(mark->follows)) ? ROLL_LINE_QUIET
								   : ROLL_LINE_REFUSED;
}

static enum roll_change apply_was(struct roll_mark *mark, const char *at)
{
	char run[ID_BYTES], follows[ROLL_KEY_BYTES];

	if (!get_word(&at, run, sizeof(run)) || !get_word(&at, follows, sizeof(follows)))
		return ROLL_LINE_REFUSED;
	text_format(mark->run_before, sizeof(mark->run_before), "%s", run);
	text_format(mark->follows, sizeof(mark->follows), "%s", follows);
	mark->was_master = strcmp(follows, "master") == 0;
	return ROLL_LINE_QUIET;
}

static enum roll_change apply_settings(struct roll_mark *mark, const char *at)
{
	text_clean(mark->settings, sizeof(mark->settings), at, strlen(at));
	return ROLL_LINE_QUIET;
}

/* Keeps the first "done" line for each run id, so that sessions that share the file agree. */
static enum roll_change apply_done(struct roll_mark *mark, const char *at)
{
	char run[ID_BYTES];
	int64_t ms, resync;

	if (!get_word(&at, run, sizeof(run)) || !get_number(&at, -1, WALL_MS_MAX, &ms) ||
	    !get_number(&at, 0, ROLL_RESYNC_FULL, &resync))
		return ROLL_LINE_REFUSED;
	if (strcmp(mark->run_done, run) == 0)
		return ROLL_LINE_QUIET;
	text_format(mark->run_done, sizeof(mark->run_done), "%s", run);
	mark->ready_after_ms = ms < 0 ? FACT_UNKNOWN : ms;
	mark->resync = (enum roll_resync)resync;
	return ROLL_LINE_DONE;
}

static enum roll_change apply_over(struct roll_goal *g, const char *at)
{
	bool was_over = g->over_wall_ms != 0;

	if (!get_number(&at, 0, WALL_MS_MAX, &g->over_wall_ms))
		return ROLL_LINE_REFUSED;
	return was_over || g->over_wall_ms == 0 ? ROLL_LINE_QUIET : ROLL_LINE_OVER;
}

static enum roll_change apply_node_line(struct roll_goal *g, const char *verb, const char *at,
					const struct roll_mark **mark_out)
{
	static const struct {
		const char *verb;
		enum roll_change (*apply)(struct roll_mark *mark, const char *at);
	} verbs[] = {{"skip", apply_skip},
		     {"was", apply_was},
		     {"settings", apply_settings},
		     {"file", apply_file},
		     {"done", apply_done}};
	char key[ROLL_KEY_BYTES];
	struct roll_mark *mark;

	for (size_t i = 0; i < sizeof(verbs) / sizeof(verbs[0]); i++) {
		if (strcmp(verbs[i].verb, verb) != 0 || !get_word(&at, key, sizeof(key)))
			continue;
		*mark_out = mark = find_or_add_mark(g, key);
		return mark ? verbs[i].apply(mark, at) : ROLL_LINE_REFUSED;
	}
	return ROLL_LINE_REFUSED;
}

enum roll_change roll_line_apply(struct roll_goal **goal, const char *line,
				 const struct roll_mark **mark)
{
	struct roll_goal *g = *goal;
	char verb[12];

	*mark = NULL;
	if (!get_word(&line, verb, sizeof(verb)))
		return ROLL_LINE_REFUSED;
	if (strcmp(verb, "goal") == 0)
		return apply_goal(goal, line);
	if (!g)
		return ROLL_LINE_REFUSED;
	if (strcmp(verb, "hold") == 0)
		return apply_flag(&g->holds_masters, line, ROLL_LINE_HELD);
	if (strcmp(verb, "over") == 0)
		return apply_over(g, line);
	if (strcmp(verb, "others") == 0) {
		text_clean(g->others, sizeof(g->others), line, strlen(line));
		return ROLL_LINE_QUIET;
	}
	if (strcmp(verb, "end") != 0)
		return apply_node_line(g, verb, line, mark);
	roll_goal_free(g);
	*goal = NULL;
	return ROLL_LINE_ENDED;
}

/* --- the file ------------------------------------------------------------------------------------- */

bool roll_next_line(const char **text, char out[static ROLL_LINE_BYTES])
{
	const char *end = strchr(*text, '\n');
	size_t len = end ? (size_t)(end - *text) : 0;

	if (!end)
		return false;
	text_clean(out, ROLL_LINE_BYTES, *text, len < ROLL_LINE_BYTES ? len : 0);
	*text = end + 1;
	return true;
}

struct roll_goal *roll_goal_parse(const char *text)
{
	const struct roll_mark *mark;
	struct roll_goal *g = NULL;
	char line[ROLL_LINE_BYTES];

	if (strncmp(text, ROLL_FILE_HEADER, strlen(ROLL_FILE_HEADER)) != 0)
		return NULL;
	text += strlen(ROLL_FILE_HEADER);
	while (roll_next_line(&text, line))
		roll_line_apply(&g, line, &mark);
	return g;
}
