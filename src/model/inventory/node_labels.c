#include "model/inventory/node_labels.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "model/store.h"
#include "model/short_names.h"

char **node_labels_member(struct node_labels *labels, enum node_label label)
{
	char **const members[NODE_LABEL_COUNT] = {&labels->name,
						  &labels->host,
						  &labels->zone,
						  &labels->failover_warning,
						  &labels->settings_warning,
						  &labels->fixed_master};

	return members[label];
}

void node_labels_free(struct node_labels *labels)
{
	for (enum node_label i = NODE_NAME; labels && i < NODE_LABEL_COUNT; i++)
		free(*node_labels_member(labels, i));
	free(labels);
}

const char *node_label(const struct node *n, enum node_label label)
{
	const char *value = n->labels ? *node_labels_member(n->labels, label) : NULL;

	return value && value[0] ? value : NULL;
}

size_t node_name_stem(const char *name)
{
	return strcspn(name, ":(");
}

bool node_was_replaced(const struct node *n)
{
	const char *name = node_label(n, NODE_NAME);

	return name && strchr(name, NODE_REPLACED_SUFFIX[0]);
}

const char *node_host(const struct node *n)
{
	const char *host = node_label(n, NODE_HOST);

	return host ? host : n->addr.host;
}

char *node_display_name(const struct node *n, char *out)
{
	const char *name = node_label(n, NODE_NAME);

	if (!name)
		return endpoint_format(&n->addr, out);
	text_format(out, ENDPOINT_TEXT_BYTES, "%s", name);
	return out;
}

bool node_has_name(const struct node *n, const char *typed)
{
	const char *name = node_label(n, NODE_NAME);
	size_t len = strlen(typed);

	return name && strncmp(name, typed, len) == 0 &&
	       (!name[len] || (name[len] == ':' && !node_was_replaced(n)));
}

const struct node *node_by_name_or_address(const struct model *m, uint32_t deployment_id,
					   const char *typed, uint16_t default_port)
{
	const struct node *n, *found = NULL;
	char text[ENDPOINT_TEXT_BYTES];
	struct endpoint addr;

	for (size_t cursor = 0; (n = model_next_member(m, deployment_id, &cursor));) {
		if (strcmp(node_short_name(m, n), typed) != 0)
			continue;
		if (found)
			return NULL;
		found = n;
	}
	/* A configured name overrides an address, and an address overrides a derived name. */
	if (!(found && node_label(found, NODE_NAME)) && endpoint_parse(&addr, typed, default_port))
		n = model_find_node(m, deployment_id, &addr);
	if (!n && !found &&
	    endpoint_parse(&addr, host_name_to_address(m, deployment_id, typed, text),
			   default_port))
		n = model_find_node(m, deployment_id, &addr);
	return n ? n : found;
}

/* Returns the length of the word at `at`, without the punctuation after it. */
static size_t word_length(const char *at)
{
	size_t len = 0;

	while (isalnum((unsigned char)at[len]) ||
	       (at[len] && strchr(at[0] == '/' ? "/.-_" : ".:-_[]%", at[len])))
		len++;
	while (len > 0 && !isalnum((unsigned char)at[len - 1]))
		len--;
	return len;
}

/* Returns no name for a former address: in "node-1 moved from ADDRESS", it must remain visible. */
const char *node_name_at(const struct model *m, uint32_t deployment_id, const char *address)
{
	struct endpoint addr;
	const struct node *n = m->has_labels && endpoint_parse(&addr, address, 0)
				   ? model_find_node(m, deployment_id, &addr)
				   : NULL;

	return n && endpoint_equal(&n->addr, &addr) ? node_label(n, NODE_NAME) : NULL;
}

static const char *configured_name(void *owner, const char *address)
{
	const struct short_names *s = owner;

	return node_name_at(s->model, s->deployment_id, address);
}

void node_names_apply(const struct model *m, uint32_t deployment_id, char *text, size_t size)
{
	if (m && m->has_labels)
		addresses_replace(configured_name, &(struct short_names){m, deployment_id}, text,
				  size);
}

/* A host before a number is left out: that is the "HOST PORT" of a command. */
static bool may_be_address(const char *at, size_t len)
{
	bool is_argument = at[len] == ' ' && isdigit((unsigned char)at[len + 1]);
	size_t colons = 0, separators = 0;

	for (size_t i = 0; i < len; i++) {
		colons += at[i] == ':';
		separators += !isalnum((unsigned char)at[i]);
	}
	return at[0] == '/' || at[0] == '[' || colons == 1 || (separators > 0 && !is_argument);
}

void addresses_replace(name_lookup *lookup, void *owner, char *text, size_t size)
{
	char word[ENDPOINT_TEXT_BYTES];

	for (char *at = text; *at;) {
		size_t len = word_length(at);
		const char *name = NULL;

		if (len < sizeof(word) && may_be_address(at, len)) {
			memcpy(word, at, len);
			word[len] = '\0';
			name = lookup(owner, word);
		}
		if (len > 2 && at[0] == '-' && at[1] == '-') {
			len = strcspn(at, ";");
		} else if (name && strlen(text) - len + strlen(name) < size) {
			memmove(at + strlen(name), at + len, strlen(at + len) + 1);
			len = strlen(name);
			memmove(at, name, len);
		}
		at += len > 0 ? len : 1;
	}
}
