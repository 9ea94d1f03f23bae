/* Rules on the effects of redoubt itself. */
#include "features/doctor/rules.h"

#include <string.h>

#include "base/text.h"
#include "model/endpoint/client_endpoint.h"

static struct doctor_session session;

void doctor_set_session(struct doctor_session s)
{
	session = s;
}

/* True for NAME.NAMESPACE.svc[.DOMAIN]. */
static bool is_service_name(const char *host)
{
	const char *last = strrchr(host, '.');

	return strstr(host, ".svc.") || (last && strcmp(last, ".svc") == 0);
}

static bool is_on_kubernetes(const struct doctor_ctx *e)
{
	FOR_EACH_ENDPOINT(endpoint, e->m)
		if (endpoint->deployment_id == e->d->id &&
		    is_service_name(endpoint->spec.addr.host))
			return true;
	FOR_EACH_NODE(n, e->m, e->d->id)
		if (is_service_name(n->addr.host) || is_service_name(n->dial.host))
			return true;
	return session.runs_in_pod;
}

static bool reads_streams_on_kubernetes(const struct doctor_ctx *e, char *text)
{
	text_format(text, FINDING_TEXT_BYTES, "connected_slaves may count redoubt");
	return session.keeps_writes && e->d->member_count > 1 && is_on_kubernetes(e);
}

static const struct doctor_rule rules[] = {
    {.id = "stream-on-kubernetes",
     .severity = FINDING_WARNING,
     .what = "redoubt connects to masters on Kubernetes like a replica, to copy writes",
     .why = "A Kubernetes operator may count redoubt as a replica of the old master. The operator "
	    "can then choose the old master, which erases the new master's writes.",
     .advice = "run redoubt with --no-keep-writes if an operator manages these servers",
     .source = "docs/security.md",
     .of_all = reads_streams_on_kubernetes},
};

const struct rule_file watching_rules = {
    .subject = "Watching", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
