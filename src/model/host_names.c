#include "model/host_names.h"

#include <stdlib.h>
#include <string.h>
#include <strings.h>

#include "base/host_name.h"
#include "base/mem.h"
#include "base/text.h"
#include "model/store.h"

const char *node_host_name(const struct node *n)
{
	return n->host_name && strcmp(n->named_address, n->addr.host) == 0 ? n->host_name : NULL;
}

bool node_was_renamed_from(const struct node *n, const struct endpoint *address)
{
	size_t len = strlen(n->addr.host);

	if (!n->host_name || address->port != n->addr.port ||
	    strcmp(n->named_address, address->host) != 0)
		return false;
	return strncasecmp(n->host_name, n->addr.host, len) == 0 &&
	       (n->host_name[len] == '\0' || n->host_name[len] == '.');
}

void apply_host_name(struct model *m, const union local_facts *f, struct node *n)
{
	if (!n)
		return;
	free(n->host_name);
	n->host_name = host_name_is_valid(f->host_name) ? mem_strdup(f->host_name) : NULL;
	text_format(n->named_address, sizeof(n->named_address), "%s", n->addr.host);
	m->changed |= TOPIC_NODES | TOPIC_TOPOLOGY | TOPIC_EVENTS;
}
