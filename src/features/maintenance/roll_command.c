/* Writes the command that restarts a node. It is text to copy: redoubt never runs it. */
#include "features/maintenance/roll.h"

#include <string.h>

#include "analysis/restart/restart_command.h"
#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "analysis/host/host.h"

/* Returns the namespace in a StatefulSet pod's name, POD.SERVICE.NAMESPACE.svc[.DOMAIN]; NULL for
 * any other name. */
static const char *pod_namespace(const char *host)
{
	const char *at = strchr(host, '.'), *end;

	at = at ? strchr(at + 1, '.') : NULL;
	end = at ? strchr(at + 1, '.') : NULL;
	return end && (strcmp(end, ".svc") == 0 || text_starts_with(end, ".svc.")) ? at + 1 : NULL;
}

/* Fedora and RHEL, recognized by their kernel version, name the systemd unit without "-server". */
static void add_unit(struct buf *out, const struct roll_goal *g, const struct node *n)
{
	struct version to;
	bool valkey = version_parse(g->to, &to) ? to.product == PRODUCT_VALKEY : n->info.valkey;
	bool is_fedora = text_contains(n->info.os, ".fc") || text_contains(n->info.os, ".el");

	buf_addf(out, "systemctl restart %s%s", valkey ? "valkey" : "redis",
		 n->is_sentinel ? "-sentinel"
		 : is_fedora    ? ""
				: "-server");
}

/* True if the default restart command could also stop another node: any node in n's pod, or a node
 * of the same kind on n's host. */
static bool has_neighbour(const struct model *m, const struct node *n, bool is_pod)
{
	struct host h;
	bool found = false;

	host_of(m, n, &h);
	for (size_t i = 0; i < h.count; i++) {
		const struct node *other = model_node(m, h.ids[i]);

		if (is_pod && h.is_labelled && other && strcmp(other->addr.host, n->addr.host) != 0)
			continue; /* another pod on the same worker */
		found |= other && other != n && (is_pod || other->is_sentinel == n->is_sentinel);
	}
	host_free(&h);
	return found;
}

/* A host with a label may run several pods or containers, each with an address of its own. */
static bool needs_own_command(const struct roll_step *s, size_t index)
{
	const struct node *n = s->members[index].node;

	for (size_t i = 0; i < index; i++)
		if (!node_label(n, NODE_HOST) ||
		    strcmp(s->members[i].node->addr.host, n->addr.host) == 0)
			return false;
	return true;
}

enum roll_command_kind roll_command(const struct roll_plan *p, const struct roll_step *s,
				    const char *restart_command, char out[static ROLL_TEXT_BYTES])
{
	const struct node *n = s->members->node;
	const char *pod_ns = pod_namespace(restart_command_host(n));
	/* A command with {port} restarts one process, so it does not suit a host-by-host plan. */
	bool is_own =
	    restart_command && !(p->goal->by_hosts && text_contains(restart_command, "{port}"));
	struct buf text = BUF_INIT;

	if (is_own) {
		for (size_t i = 0; i < s->count; i++)
			if (needs_own_command(s, i) && (i == 0 || strchr(restart_command, '{'))) {
				buf_addstr(&text, i > 0 ? "; " : "");
				restart_command_expand(&text, restart_command, s->members[i].node);
			}
	} else if (!p->goal->by_hosts && has_neighbour(p->model, n, pod_ns != NULL)) {
		buf_addf(&text, "restart only the process at port %u%s", n->addr.port,
			 pod_ns ? "; to delete whole pods, use :roll hosts" : "");
		pod_ns = NULL;
	} else if (pod_ns) {
		buf_addstr(&text, "kubectl delete pod");
		for (size_t i = 0; i < s->count; i++)
			if (needs_own_command(s, i))
				restart_command_expand(&text, " {name}", s->members[i].node);
		buf_addstr(&text, " -n ");
		restart_command_add_safe(&text, pod_ns, strcspn(pod_ns, "."));
	} else if (p->goal->by_hosts) {
		buf_addstr(&text, "systemctl reboot");
	} else {
		add_unit(&text, p->goal, n);
	}
	text_clean(out, ROLL_TEXT_BYTES, buf_str(&text), text.len);
	buf_free(&text);
	return is_own ? ROLL_OWN_COMMAND : pod_ns ? ROLL_DELETES_POD : ROLL_ON_HOST;
}
