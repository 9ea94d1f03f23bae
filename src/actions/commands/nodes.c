#include "actions/commands/nodes.h"

#include <stdio.h>
#include <string.h>

#include "base/units.h"
#include "base/loopback.h"
#include "base/text.h"
#include "model/node_settings.h"

const struct node *action_node(const struct model *m, const struct action_context *on)
{
	const struct group *g = model_group(m, on->group_id);
	uint32_t id = on->node_id != 0 ? on->node_id : g != NULL ? g->master_id : 0;
	const struct node *n = model_node(m, id);
	return n != NULL && n->deployment_id == on->deployment_id ? n : NULL;
}

const struct node *action_node_prepare(struct action *a, const struct model *m)
{
	const struct node *n = action_node(m, &a->on);
	char addr[ENDPOINT_TEXT_BYTES];
	if (n == NULL) {
		action_block(a, "select a node first");
		return NULL;
	}
	endpoint_format(&n->addr, addr);
	snprintf(a->subject, sizeof(a->subject), "%s", addr);
	snprintf(a->sheet.confirm, sizeof(a->sheet.confirm), "%s", addr);
	a->target_ids[a->target_count++] = n->id;
	return n;
}

static bool is_local(const struct node *n)
{
	/* host_addrs then describes the published port, which no command names. */
	if (endpoint_is_numeric(&n->addr))
		return endpoint_is_loopback(&n->addr);
	return endpoint_is_loopback(&n->addr) || endpoint_is_unix(&n->addr) ||
	       strncmp(n->host_addrs, "127.", 4) == 0 || strncmp(n->host_addrs, "::1", 3) == 0;
}

bool address_is_valid_at(const struct model *m, const struct node *master, const struct node *n)
{
	const struct node *upstream = model_node(m, n->upstream_id);
	if (master->addr.port == 0)
		return false;
	if (!is_local(master) || upstream == master || endpoint_is_loopback(&n->info.master))
		return true;
	/* Two replicas of a remote master may only seem local, through forwarded ports. */
	return is_local(n) && (upstream == NULL || is_local(upstream) || master->listed_by != 0 ||
			       master->upstream_id != upstream->id);
}

bool action_check_address(struct action *a, const struct model *m, const struct node *master, const struct node *n)
{
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];
	return n == master || address_is_valid_at(m, master, n) ||
	       action_block(a, "%s cannot reach the new master as %s: start redoubt with that server's network address",
			    endpoint_format(&n->addr, from), endpoint_format(&master->addr, to));
}

char *rdb_file_text(const struct node *n, char out[static SENTENCE_BYTES])
{
	char dir[SETTING_VALUE_BYTES], name[SETTING_VALUE_BYTES];
	/* A longer path may have been truncated. */
	if (settings_value(n, "dir", dir) && settings_value(n, "dbfilename", name) && strlen(dir) < sizeof(dir) - 8)
		text_format(out, SENTENCE_BYTES, "%s/%s", dir, name);
	else
		text_format(out, SENTENCE_BYTES, "the RDB file (see dir and dbfilename in its configuration)");
	return out;
}

char *round_trip_text(int32_t us, char *out)
{
	snprintf(out, UNITS_BYTES, us < 1000 ? "%.3f ms" : us < 10000 ? "%.2f ms" : "%.0f ms",
		 (double)us / 1000.0);
	return out;
}
