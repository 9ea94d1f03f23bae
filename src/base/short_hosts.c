#include "base/short_hosts.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/endpoint.h"
#include "base/mem.h"
#include "base/string_map.h"
#include "base/text.h"

#define WHOLE_LABEL_MAX   12 /* bytes of a first DNS label that is not worth shortening */
#define WHOLE_ADDRESS_MAX 15
#define CANDIDATES_MAX    12
#define SEPARATORS        "-_"

struct candidates {
	char text[CANDIDATES_MAX][SHORT_HOST_MAX + 1];
	size_t count;
};

struct naming {
	struct string_map *prefixes; /* the number of hosts that start with "a-", "a-b-", ... */
	struct string_map *claims;   /* the number of hosts that have each candidate */
	struct string_map *numbers;  /* the last number that was appended to a candidate */
};

/* Adds `head` followed by `len` bytes of `text`, unless that is too long or a duplicate. */
static void add(struct candidates *c, const char *head, const char *text, size_t len)
{
	char name[SHORT_HOST_MAX + 1];

	if (len == 0 || strlen(head) + len > SHORT_HOST_MAX || c->count == CANDIDATES_MAX)
		return;
	text_format(name, sizeof(name), "%s%.*s", head, (int)len, text);
	for (size_t i = 0; i < c->count; i++)
		if (strcmp(c->text[i], name) == 0)
			return;
	memcpy(c->text[c->count++], name, sizeof(name));
}

/* The last resort for a text without a usable boundary. */
static void add_end(struct candidates *c, const char *text)
{
	while (strlen(text) >= WHOLE_ADDRESS_MAX)
		text_next(&text);
	add(c, "*", text, strlen(text));
}

/* For an IPv6 address or a path: ever longer ends, of at least two parts. */
static void add_suffixes(struct candidates *c, const char *host, char separator)
{
	size_t len = strlen(host), parts = 0;

	if (len <= WHOLE_ADDRESS_MAX) {
		add(c, "", host, len);
		return;
	}
	for (size_t at = len; at-- > 1;)
		if (host[at] == separator && host[at - 1] != separator && ++parts >= 2)
			add(c, "*", host + at, len - at);
	add(c, "", host, len);
}

static char *copy_prefix(const char *host, size_t len, char out[static ENDPOINT_HOST_BYTES])
{
	memcpy(out, host, len);
	out[len] = '\0';
	return out;
}

static void count_prefixes(struct naming *n, const char *host)
{
	char prefix[ENDPOINT_HOST_BYTES];

	for (size_t at = 0; host[at] && host[at] != '.'; at++)
		if (strchr(SEPARATORS, host[at]))
			++*string_map_put(&n->prefixes, copy_prefix(host, at + 1, prefix));
}

/* "node-0" and "db1" read as names in a sentence; "0", "a" and "master" do not. */
static bool reads_as_name(const char *text)
{
	return isalpha((unsigned char)text[0]) && strlen(text) > 2 &&
	       strpbrk(text, "0123456789" SEPARATORS);
}

/* Skips the leading words that all hosts with the same first word share. */
static const char *skip_shared_words(const struct naming *n, const char *label)
{
	char prefix[ENDPOINT_HOST_BYTES];
	const char *rest = label;
	size_t family = 0;

	for (const char *at = label; (at = strpbrk(at, SEPARATORS));) {
		size_t sharing =
		    string_map_get(n->prefixes, copy_prefix(label, (size_t)(++at - label), prefix));

		if (sharing < family)
			break;
		family = sharing;
		if (reads_as_name(at))
			rest = at;
	}
	return rest;
}

/* Adds as many of the last words as fit, and as many of the first. */
static void add_fitting_words(struct candidates *c, const char *text)
{
	size_t len = strlen(text), end = SHORT_HOST_MAX;
	const char *last = strpbrk(text + len - SHORT_HOST_MAX - 1, SEPARATORS);

	if (last)
		add(c, "", last + 1, strlen(last + 1));
	while (end > 0 && !strchr(SEPARATORS, text[end]))
		end--;
	add(c, "", text, end);
	add_end(c, text);
}

static void add_name_parts(const struct naming *n, struct candidates *c, const char *host)
{
	char label[ENDPOINT_HOST_BYTES];
	size_t len = strcspn(host, ".");
	const char *own = copy_prefix(host, len, label);

	if (len > WHOLE_LABEL_MAX)
		own = skip_shared_words(n, label);
	if (strlen(own) > SHORT_HOST_MAX)
		add_fitting_words(c, own);
	add(c, "", own, strlen(own));
	add(c, "", label, len);
	for (const char *at = host + len; *at && c->count > 0; at += len) {
		len = 1 + strcspn(at + 1, ".");
		add(c, c->text[0], at, len);
	}
	/* Hosts may also differ in their first word alone. */
	if (own > label && c->count > 0) {
		len = strcspn(label, SEPARATORS);
		label[len] = '*';
		label[len + 1] = '\0';
		add(c, label, c->text[0], strlen(c->text[0]));
	}
}

static void claim_candidates(struct naming *n, const char *host, struct candidates *c)
{
	if (host[0] == '/' || strchr(host, ':'))
		add_suffixes(c, host, host[0] == '/' ? '/' : ':');
	else if (host[strspn(host, "0123456789.")] == '\0')
		add(c, "", host, strlen(host));
	else
		add_name_parts(n, c, host);
	if (c->count == 0)
		add_end(c, host);
	for (size_t i = 0; i < c->count; i++)
		++*string_map_put(&n->claims, c->text[i]);
}

static const char *choose(struct naming *n, const struct candidates *c, struct arena *texts)
{
	const char *name;

	for (size_t i = 0; i < c->count; i++)
		if (string_map_get(n->claims, c->text[i]) == 1)
			return arena_copy(texts, c->text[i]);
	do
		name = arena_format(texts, "%s#%zu", c->text[0],
				    ++*string_map_put(&n->numbers, c->text[0]));
	while (++*string_map_put(&n->claims, name) > 1);
	return name;
}

void short_hosts(const char *const *hosts, size_t count, size_t initial, struct arena *texts,
		 const char **names)
{
	struct candidates *all = mem_alloc((count + 1) * sizeof(*all));
	struct naming n = {0};

	for (size_t first = 0, end = initial; first < count; first = end++) {
		for (size_t i = first; i < end; i++)
			count_prefixes(&n, hosts[i]);
		for (size_t i = first; i < end; i++)
			claim_candidates(&n, hosts[i], &all[i]);
		for (size_t i = first; i < end; i++)
			names[i] = choose(&n, &all[i], texts);
	}
	string_map_free(n.prefixes);
	string_map_free(n.claims);
	string_map_free(n.numbers);
	free(all);
}
