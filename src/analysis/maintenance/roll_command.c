/* Writes the command that restarts a node. It is text to copy: redoubt never runs it. */
#include "analysis/maintenance/roll_private.h"

#include <string.h>

#include "base/text.h"
#include "model/inventory/node_labels.h"
#include "analysis/maintenance/host.h"

#define PLAIN "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._:-"

/* A server chooses its own name, so nothing that a shell would act on is passed on. */
static void add_plain(struct buf *out, const char *text, size_t len)
{
	for (size_t i = 0; i < len; i++)
		buf_addch(out, strchr(PLAIN, text[i]) && (i > 0 || text[i] != '-') ? text[i] : '_');
}

static const char *host_name(const struct node *n)
{
	return n->member && n->member->hostname[0] ? n->member->hostname : n->addr.host;
}

static void add_name(struct buf *out, const struct node *n)
{
	const char *host = host_name(n);
	bool is_address = host == n->addr.host && endpoint_is_numeric(&n->addr);

	add_plain(out, host, is_address ? strlen(host) : strcspn(host, "."));
}

static bool takes(const char **at, const char *word)
{
	bool is_there = strncmp(*at, word, strlen(word)) == 0;

	*at += is_there ? strlen(word) : 0;
	return is_there;
}

static void fill_in(struct buf *out, const char *at, const struct node *n)
{
	while (*at != '\0')
		if (takes(&at, "{host}"))
			add_plain(out, n->addr.host, strlen(n->addr.host));
		else if (takes(&at, "{port}"))
			buf_addf(out, "%u", n->addr.port);
		else if (takes(&at, "{name}"))
			add_name(out, n);
		else if (takes(&at, "{kind}"))
			buf_addstr(out, n->is_sentinel ? "sentinel" : "server");
		else
			buf_addch(out, *at++);
}

/* A pod of a StatefulSet is POD.SERVICE.NAMESPACE.svc, mostly with a domain behind. Returns the namespace; NULL: it is no pod. */
static const char *pod_namespace(const char *host)
{
	const char *at = strchr(host, '.'), *end;

	at = at ? strchr(at + 1, '.') : NULL;
	end = at ? strchr(at + 1, '.') : NULL;
	return end && takes(&end, ".svc") && (*end == '\0' || *end == '.') ? at + 1 : NULL;
}

/* Fedora and its relatives name the unit without "-server", and their kernels tell them apart. */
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

/* True if a usual command could stop a node that was not judged: any other in its pod, or one of its kind on its host. */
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

enum roll_command_kind roll_command(const struct roll_plan *p, const struct roll_step *s,
				    const char *restart_command, char out[static ROLL_TEXT_BYTES])
{
	const struct node *n = s->members->node;
	const char *space = pod_namespace(host_name(n));
	/* A command for one port restarts no whole machine. */
	bool is_own =
	    restart_command && !(p->goal->by_hosts && text_contains(restart_command, "{port}"));
	struct buf text = BUF_INIT;

	if (is_own) {
		fill_in(&text, restart_command, n);
	} else if (!p->goal->by_hosts && has_neighbour(p->model, n, space != NULL)) {
		buf_addf(&text, "restart only the process at port %u%s", n->addr.port,
			 space ? "; to delete whole pods, use :roll hosts" : "");
		space = NULL;
	} else if (space) {
		fill_in(&text, "kubectl delete pod {name} -n ", n);
		add_plain(&text, space, strcspn(space, "."));
	} else if (p->goal->by_hosts) {
		buf_addstr(&text, "systemctl reboot");
	} else {
		add_unit(&text, p->goal, n);
	}
	text_clean(out, ROLL_TEXT_BYTES, buf_str(&text), text.len);
	buf_free(&text);
	return is_own ? ROLL_OWN_COMMAND : space ? ROLL_DELETES_POD : ROLL_ON_HOST;
}
