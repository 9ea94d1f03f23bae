#include "config.h"

#include "judge.h"

#include <ctype.h>
#include <regex.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"

#define TEXT_BYTES 4096
#define HEADER     0
#define STATUS     1 /* the passages that take the place of the two status rows */
#define ORDER      2
#define PASSAGES   (JUDGED_ROWS + 3)

/* A row or a part of the status line. It is searched again only when its text changes. */
struct passage {
	char text[TEXT_BYTES], normal[TEXT_BYTES];
	int64_t values[TEXT_BYTES]; /* of each "@" and "#" in normal */
	enum scope scope;
	int64_t read_ms; /* of a text that is no part of the frame */
	struct claim *claims;
	size_t count, capacity;
};

struct judge {
	const struct truth *truth;
	struct passage passages[PASSAGES];
	char status[TEXT_BYTES];
	struct buf shape;
	struct {
		regex_t pattern, unless;
	} compiled[];
};

struct judge *judge_new(const struct truth *truth)
{
	struct judge *judge = mem_alloc(sizeof(*judge) + rule_count * sizeof(judge->compiled[0]));
	judge->truth = truth;
	for (size_t i = 0; i < rule_count; i++)
		if (regcomp(&judge->compiled[i].pattern, rules[i].pattern, REG_EXTENDED) != 0 ||
		    regcomp(&judge->compiled[i].unless, rules[i].unless ? rules[i].unless : "^$",
			    REG_EXTENDED) != 0)
			abort();
	return judge;
}

void judge_free(struct judge *judge)
{
	for (size_t i = 0; i < rule_count; i++) {
		regfree(&judge->compiled[i].pattern);
		regfree(&judge->compiled[i].unless);
	}
	for (int y = 0; y < PASSAGES; y++)
		free(judge->passages[y].claims);
	buf_free(&judge->shape);
	free(judge);
}

static bool is_alnum(char c)
{
	return (unsigned char)c < 128 && isalnum((unsigned char)c);
}

static size_t word_length(const char *text)
{
	size_t n = 0;
	while (is_alnum(text[n]) ||
	       (n > 0 && text[n] && strchr(".:-", text[n]) && is_alnum(text[n + 1])))
		n++;
	return n;
}

/* Reads "0.4 s", "12 ms" or "1 m 14 s". Returns its length, or 0. */
static size_t read_duration(const char *text, int64_t *ms)
{
	char *end;
	double number = strtod(text, &end);
	size_t length = (size_t)(end - text), unit = *end == ' ' ? word_length(end + 1) : 0, rest;

	if (!isdigit((unsigned char)*text))
		return 0;
	if ((unit == 1 && end[1] == 's') || (unit == 2 && strncmp(end, " ms", 3) == 0)) {
		*ms = (int64_t)(unit == 1 ? number * 1000 : number);
		return length + 1 + unit;
	}
	if (unit != 1 || end[1] != 'm')
		return 0;
	*ms = 0;
	rest = end[2] == ' ' ? read_duration(end + 3, ms) : 0;
	*ms += (int64_t)(number * 60000);
	return length + 2 + (rest ? rest + 1 : 0);
}

/* Lower case, single spaces, ">" for a lower bound, and no symbols or borders except "…". */
static void simplify(const char *text, char *out)
{
	static const char *const bounds[] = {"at least ", "more than ", "≥ ", "≥", "> "};
	size_t n = 0;

	while (*text) {
		unsigned char c = (unsigned char)*text;
		size_t length = 1;
		for (size_t i = 0; length == 1 && i < sizeof(bounds) / sizeof(bounds[0]); i++)
			if (*text == *bounds[i] && strncmp(text, bounds[i], strlen(bounds[i])) == 0)
				length = strlen(bounds[i]);
		if (length > 1) {
			out[n++] = '>';
		} else if (strncmp(text, "…", 3) == 0) {
			memcpy(out + n, text, length = 3);
			n += length;
		} else if (c < 128 && !strchr(" |@#", c)) {
			out[n++] = (char)tolower(c);
		} else if (n > 0 && out[n - 1] != ' ') {
			out[n++] = ' ';
		}
		text += length;
	}
	out[n] = '\0';
}

/* Copying the files of a stopped server belongs to its start. It is no order to save a running one. */
static void drop_file_backups(char *text)
{
	static const char *const phrases[] = {"; back up its data files first",
					      "; back up their data files first",
					      "back up files, then "};

	for (size_t i = 0; i < sizeof(phrases) / sizeof(phrases[0]); i++)
		for (char *at; (at = strstr(text, phrases[i]));)
			memmove(at, at + strlen(phrases[i]), strlen(at) - strlen(phrases[i]) + 1);
}

static void normalize(const struct truth *truth, struct passage *p)
{
	char simple[TEXT_BYTES] = "", word[128];
	size_t n = 0, length;

	simplify(p->text, simple);
	drop_file_backups(simple);
	for (const char *at = simple; *at; at += length) {
		bool is_sentinel = n >= 9 && strncmp(p->normal + n - 9, "sentinel ", 9) == 0;
		if ((length = read_duration(at, &p->values[n])) > 0) {
			p->normal[n++] = '#';
			continue;
		}
		length = word_length(at);
		is_sentinel |= strncmp(at + length, " sentinel ", 10) == 0;
		text_format(word, sizeof(word), "%.*s%s", (int)length, at,
			    is_sentinel && !memchr(at, ':', length) ? ":26379" : "");
		if (length > 0 && (p->values[n] = truth_find(truth, word)) != NO_SERVER) {
			p->normal[n++] = '@';
			continue;
		}
		length += length == 0;
		memcpy(p->normal + n, at, length);
		n += length;
	}
	p->normal[n] = '\0';
}

static void add_claim(struct passage *p, const struct rule *rule, regoff_t from, regoff_t to)
{
	const char *master = strstr(p->normal, "@ (master");
	struct claim claim = {.rule = rule, .server = NO_SERVER};
	for (regoff_t i = from; i < to; i++) {
		if (p->normal[i] == '@' && claim.server == NO_SERVER)
			claim.server = (int)p->values[i];
		if (p->normal[i] == '#') {
			claim.duration_ms = p->values[i];
			claim.is_lower_bound = i > 0 && p->normal[i - 1] == '>';
			claim.is_upper_bound = i > 0 && p->normal[i - 1] == '<';
		}
	}
	if (claim.server == NO_SERVER && p->scope == IN_DIALOG && master)
		claim.server = (int)p->values[master - p->normal];
	p->claims = mem_grow(p->claims, &p->capacity, p->count + 1, sizeof(claim));
	p->claims[p->count++] = claim;
}

static void read_passage(struct judge *judge, int y, enum scope scope, const char *text)
{
	struct passage *p = &judge->passages[y];
	regmatch_t match;

	if (strcmp(p->text, text) == 0)
		return;
	text_format(p->text, sizeof(p->text), "%s", text);
	normalize(judge->truth, p);
	p->scope = scope;
	p->count = 0;
	for (size_t i = 0; i < rule_count; i++) {
		const regex_t *pattern = &judge->compiled[i].pattern;
		if (!(rules[i].scopes & scope) ||
		    regexec(&judge->compiled[i].unless, p->normal, 0, NULL, 0) == 0)
			continue;
		for (regoff_t at = 0;
		     regexec(pattern, p->normal + at, 1, &match, at ? REG_NOTBOL : 0) == 0;
		     at += match.rm_eo)
			add_claim(p, &rules[i], at + match.rm_so, at + match.rm_eo);
	}
}

static void add_shape(struct buf *shape, const struct passage *p)
{
	for (const char *at = p->normal; *at; at++) {
		if (*at == '@')
			buf_addf(shape, "@%d", (int)p->values[at - p->normal]);
		else if (strncmp(at, " kb", 3) == 0 || strncmp(at, " mb", 3) == 0)
			at++; /* the unit of a counter */
		else if (isdigit((unsigned char)*at))
			at += word_length(at) - 1;
		else if (is_alnum(*at) && !(*at == 's' && !is_alnum(at[1]))) /* nor its plural */
			buf_addch(shape, *at);
	}
}

/* True if the header has a count such as "3/4 nodes". */
static bool counts_fault(const char *header)
{
	for (const char *at = strchr(header, ' '); at; at = strchr(at + 1, ' ')) {
		char *end;
		long up = strtol(at, &end, 10);

		if (end != at && *end == '/' && up < strtol(end + 1, NULL, 10))
			return true;
	}
	return false;
}

void judge_read(struct judge *judge, char *const rows[JUDGED_ROWS])
{
	const char *second = rows[2] + strspn(rows[2], " ");
	char status[TEXT_BYTES], *order;
	bool is_log = false; /* events are about the past */

	text_format(status, sizeof(status), "%s%s%s", rows[1] + strspn(rows[1], " "),
		    *second ? " | " : "", second);
	memcpy(judge->status, status, sizeof(status));
	if ((order = strstr(status, "to do:")) != NULL ||
	    (order = strstr(status, "To do:")) != NULL)
		*order = '\0';
	read_passage(judge, HEADER, IN_HEADER,
		     counts_fault(rows[0]) ? "some servers do not answer" : "");
	read_passage(judge, STATUS, IN_STATUS, status);
	read_passage(judge, ORDER, IN_ORDER, order ? order + strlen("to do:") : "");
	buf_reset(&judge->shape);
	add_shape(&judge->shape, &judge->passages[STATUS]);
	add_shape(&judge->shape, &judge->passages[ORDER]);
	for (int y = ORDER + 1; y < JUDGED_ROWS; y++) {
		read_passage(judge, y, IN_PANES, is_log ? "" : rows[y]);
		is_log |= strstr(rows[y], "┌ Events") || strstr(rows[y], "├ Events");
	}
}

void judge_read_text(struct judge *judge, enum scope scope, const char *text, int64_t at_ms)
{
	int y = JUDGED_ROWS + (scope > IN_FACTS) + (scope > IN_PLAN);
	read_passage(judge, y, scope, text);
	judge->passages[y].read_ms = at_ms;
}

const char *judge_status(const struct judge *judge)
{
	return judge->status;
}

const char *judge_status_shape(const struct judge *judge)
{
	return buf_str(&judge->shape);
}

/* Whether the test had that result at some moment of the last span_ms. */
static bool ever(const struct truth *truth, int span_ms, condition *test, const struct claim *claim,
		 bool result)
{
	const struct true_state *now = truth_at(truth, claim->now_ms);
	const struct true_state *to = truth_at(truth, claim->now_ms + now->late_ms);

	if (now->access != SEES_ALL)
		span_ms += PEERS_TRAIL_MS - TRAIL_MS;
	for (const struct true_state *s = truth_at(truth, claim->now_ms - span_ms); s <= to; s++)
		if (test(s, claim) == result)
			return true;
	return false;
}

/* Nobody sees the screen in a gap, and afterwards it may trail as usual. */
static bool is_unseen(const struct true_state *s, const struct claim *c)
{
	return s->is_away ||
	       (s->resumed_ms > s->started_ms && c->now_ms < s->resumed_ms + TRAIL_MS);
}

static const char *kind_of(const struct rule *rule, enum scope scope)
{
	if (scope == IN_DIALOG)
		return "dialog";
	if (rule->kind)
		return rule->kind;
	return scope & (IN_ORDER | IN_PLAN) ? "order" : rule->is_due ? "missing" : "false";
}

/* True if some row of the frame has what the rule requires. */
static bool is_shown(const struct judge *judge, const struct rule *rule)
{
	for (const struct passage *p = judge->passages; p < judge->passages + JUDGED_ROWS; p++)
		for (size_t i = 0; i < p->count; i++)
			if (strcmp(p->claims[i].rule->violation, rule->violation) == 0)
				return true;
	return false;
}

void judge_check(struct judge *judge, int64_t now_ms, violation_handler *report, void *owner)
{
	const struct truth *truth = judge->truth;
	const struct claim moment = {.now_ms = now_ms};

	if (is_unseen(truth_at(truth, now_ms), &moment))
		return;
	for (struct passage *p = judge->passages; p < judge->passages + PASSAGES; p++) {
		for (size_t i = 0; i < p->count; i++) {
			struct claim *claim = &p->claims[i];
			const struct rule *rule = claim->rule;
			claim->now_ms = p->scope > IN_PANES ? p->read_ms : now_ms;
			if (rule->is_true && !ever(truth, TRAIL_MS, rule->is_true, claim, true) &&
			    !is_unseen(truth_at(truth, claim->now_ms), claim))
				report(rule->violation, kind_of(rule, p->scope),
				       p->scope == IN_ORDER ? judge->status : p->text, owner);
		}
	}
	for (const struct rule *rule = rules; rule < rules + rule_count; rule++)
		if (rule->is_due && !is_shown(judge, rule) &&
		    !ever(truth, rule->within_ms, rule->is_due, &moment, false))
			report(rule->violation, kind_of(rule, IN_STATUS), judge->status, owner);
}
