#include "ui/ui_line.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/mem.h"
#include "base/text.h"
#include "tui/keys.h"

void line_candidates_add(struct line_candidates *c, const char *word, const char *typed, size_t len)
{
	if (c->count == LINE_CANDIDATES_MAX || word[0] == '\0' || strlen(word) >= LINE_WORD_BYTES)
		return;
	if (strncasecmp(word, typed, len) != 0)
		return;
	for (size_t i = 0; i < c->count; i++)
		if (strcmp(c->words[i], word) == 0)
			return;
	c->details[c->count] = (struct line_detail){ .help = NULL };
	memcpy(c->words[c->count++], word, strlen(word) + 1);
}

void line_candidates_add_command(struct line_candidates *c, const char *name, const struct line_detail *d,
				 const char *typed)
{
	size_t at = c->count;
	line_candidates_add(c, name, typed, strlen(typed));
	if (c->count > at)
		c->details[at] = *d;
}

void line_candidates_search(struct line_candidates *c, const char *name, const struct line_detail *d,
			    const char *typed)
{
	char words[PROMPT_BYTES], *rest;
	size_t before = c->count;
	text_format(words, sizeof(words), "%s", typed);
	for (char *word = strtok_r(words, " ", &rest); word != NULL; word = strtok_r(NULL, " ", &rest))
		if (!text_contains(name, word) && !text_contains(d->help, word))
			return;
	line_candidates_add_command(c, name, d, "");
	c->found += c->count - before;
}

static void find_candidates(struct line *l)
{
	struct line_candidates *c = &l->candidates;
	char before[PROMPT_BYTES];
	memcpy(before, l->prompt.text, (size_t)l->prompt.cursor);
	before[l->prompt.cursor] = '\0';
	c->start = c->count = c->found = 0;
	c->command = NULL;
	l->complete(l->user, before, c);
	l->typed = l->prompt;
	l->chosen = c->count;
	l->completing = false;
}

static void set_text(struct prompt *p, const char *text, size_t len)
{
	if (len >= sizeof(p->text))
		return;
	memmove(p->text, text, len);
	p->text[len] = '\0';
	p->len = p->cursor = (int)len;
}

void line_open(struct line *l, line_complete *complete, void *user)
{
	l->complete = complete;
	l->user = user;
	prompt_clear(&l->prompt);
	l->at = l->history_count;
	find_candidates(l);
}

void line_done(struct line *l)
{
	for (size_t i = 0; i < l->history_count; i++)
		free(l->history[i]);
	l->history_count = 0;
}

/* --- history ----------------------------------------------------------------------------------- */

static void remember(struct line *l)
{
	const char *text = l->prompt.text;
	if (text[strspn(text, " ")] == '\0')
		return;
	if (l->history_count > 0 && strcmp(l->history[l->history_count - 1], text) == 0)
		return;
	if (l->history_count == LINE_HISTORY) {
		free(l->history[0]);
		memmove(l->history, l->history + 1, (LINE_HISTORY - 1) * sizeof(l->history[0]));
		l->history_count--;
	}
	l->history[l->history_count++] = mem_strdup(text);
}

static enum line_result recall(struct line *l, int step)
{
	size_t at = step < 0 && l->at > 0 ? l->at - 1 : step > 0 && l->at < l->history_count ? l->at + 1 : l->at;
	if (at == l->at)
		return LINE_IGNORED;
	if (l->at == l->history_count)
		memcpy(l->kept, l->prompt.text, sizeof(l->kept));
	l->at = at;
	const char *text = at < l->history_count ? l->history[at] : l->kept;
	set_text(&l->prompt, text, strlen(text));
	find_candidates(l);
	return LINE_EDITED;
}

/* --- completion -------------------------------------------------------------------------------- */

/* Bytes that the first `count` candidates begin with. */
static size_t common_length(const struct line_candidates *c, size_t count)
{
	size_t len = strlen(c->words[0]);
	for (size_t i = 1; i < count; i++) {
		size_t k = 0;
		while (k < len && c->words[i][k] == c->words[0][k])
			k++;
		len = k;
	}
	while (len > 0 && ((unsigned char)c->words[0][len] & 0xc0) == 0x80)
		len--; /* between characters */
	return len;
}

/* The word that begins at `start` gives way; what stands behind the cursor stays. */
static void put_word(struct line *l, const char *word, size_t len)
{
	struct prompt *p = &l->prompt;
	size_t start = l->candidates.start, rest = (size_t)(p->len - p->cursor);
	if (start + len + rest >= sizeof(p->text))
		return;
	memmove(p->text + start + len, p->text + p->cursor, rest + 1);
	memcpy(p->text + start, word, len);
	p->cursor = (int)(start + len);
	p->len = p->cursor + (int)rest;
}

/* Puts a candidate into the line. candidates.count restores the typed text. */
static enum line_result choose(struct line *l, size_t index)
{
	l->prompt = l->typed;
	l->chosen = index;
	if (index < l->candidates.count)
		put_word(l, l->candidates.words[index], strlen(l->candidates.words[index]));
	return LINE_EDITED;
}

static bool has_choice(const struct line *l)
{
	return l->chosen < l->candidates.count;
}

static enum line_result complete_prefix(struct line *l, size_t count)
{
	const struct line_candidates *c = &l->candidates;
	size_t typed = (size_t)l->prompt.cursor - c->start, common = common_length(c, count);
	if (count == 1 || common > typed)
		put_word(l, c->words[0], common);
	find_candidates(l);
	l->completing = count > 1;
	return LINE_EDITED;
}

static enum line_result complete_key(struct line *l, bool forward)
{
	const struct line_candidates *c = &l->candidates;
	if (!l->completing && !has_choice(l)) {
		find_candidates(l);
		if (c->count > c->found)
			return complete_prefix(l, c->count - c->found);
	}
	size_t count = c->count > c->found ? c->count - c->found : c->count;
	if (count == 0)
		return LINE_IGNORED;
	if (l->chosen >= count)
		return choose(l, forward ? 0 : count - 1);
	return choose(l, (l->chosen + (forward ? 1 : count - 1)) % count);
}

/* The typed text lies between the history (up) and the list (down). */
static enum line_result move(struct line *l, int step)
{
	int count = (int)l->candidates.count, to = (has_choice(l) ? (int)l->chosen : -1) + step;
	if (!has_choice(l) && (step < 0 || l->at < l->history_count))
		return recall(l, step);
	if (count == 0)
		return LINE_IGNORED;
	return choose(l, (size_t)(to < 0 ? count : to < count ? to : count - 1));
}

enum line_result line_key(struct line *l, uint32_t key)
{
	switch (key) {
	case KEYC_TAB:
	case KEYC_SHIFT_TAB:
		return complete_key(l, key == KEYC_TAB);
	case KEYC_ESC:
	case KEYC_CTRL | 'g':
		return LINE_LEFT;
	case KEYC_ENTER:
		if (has_choice(l) && l->candidates.details[l->chosen].needs_argument &&
		    l->prompt.cursor == l->prompt.len) {
			key = ' ';
			break;
		}
		remember(l);
		return LINE_RUN;
	case KEYC_UP:
	case KEYC_CTRL | 'p':
		return move(l, -1);
	case KEYC_DOWN:
	case KEYC_CTRL | 'n':
		return move(l, 1);
	case KEYC_PAGE_UP:
		return move(l, -LINE_LIST_ROWS);
	case KEYC_PAGE_DOWN:
		return move(l, LINE_LIST_ROWS + !has_choice(l));
	case KEYC_BACKSPACE:
		if (l->prompt.len == 0)
			return LINE_LEFT;
		break;
	default:
		break;
	}
	if (!prompt_key(&l->prompt, key))
		return LINE_IGNORED;
	find_candidates(l);
	return LINE_EDITED;
}

/* --- what was meant ---------------------------------------------------------------------------- */

#define WORD_MAX 32

/* Letters to add, drop, change or swap with their neighbour to make one out of the other. */
static int distance(const char *a, const char *b)
{
	int rows[3][WORD_MAX + 1], n = (int)strlen(a), m = (int)strlen(b);
	if (n > WORD_MAX || m > WORD_MAX)
		return WORD_MAX;
	for (int j = 0; j <= m; j++)
		rows[0][j] = j;
	for (int i = 1; i <= n; i++) {
		int *now = rows[i % 3], *before = rows[(i + 2) % 3], *two = rows[(i + 1) % 3];
		now[0] = i;
		for (int j = 1; j <= m; j++) {
			int cost = before[j - 1] + (a[i - 1] != b[j - 1]);
			if (before[j] + 1 < cost)
				cost = before[j] + 1;
			if (now[j - 1] + 1 < cost)
				cost = now[j - 1] + 1;
			if (i > 1 && j > 1 && a[i - 1] == b[j - 2] && a[i - 2] == b[j - 1] && two[j - 2] + 1 < cost)
				cost = two[j - 2] + 1;
			now[j] = cost;
		}
	}
	return rows[n % 3][m];
}

const char *line_suggest(const char *word, const char *const *words, size_t count)
{
	const char *best = NULL;
	int least = (int)strlen(word) / 3 + 1; /* more slips than this: another word was meant */
	for (size_t i = 0; i < count; i++) {
		int slips = distance(word, words[i]);
		if (slips > least || (best != NULL && slips == least))
			continue;
		least = slips;
		best = words[i];
	}
	return best;
}
