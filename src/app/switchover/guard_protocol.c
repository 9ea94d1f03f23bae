#include "app/switchover/guard_protocol.h"

#include <string.h>

/* The pointer-free members of struct link_config, which are sent as raw bytes. */
struct route {
	struct endpoint addr, identity, proxy;
	char hostname[ENDPOINT_HOST_BYTES];
	enum credential_kind kind;
	bool is_tls, login_is_optional;
};

/* --- writing ---------------------------------------------------------------------------------- */

static void put_text(struct buf *out, const char *text)
{
	buf_addch(out, text ? '+' : '-');
	buf_add(out, text ? text : "", text ? strlen(text) + 1 : 1);
}

static void put_route(struct buf *out, const struct link_config *c, const char *group_name)
{
	struct route route;

	memset(&route, 0, sizeof(route));
	route.addr = c->addr;
	route.identity = c->identity;
	route.kind = c->credential_kind;
	route.is_tls = c->tls != NULL;
	route.login_is_optional =
	    c->credentials &&
	    credentials_are_optional(c->credentials, &c->identity, c->credential_kind);
	if (c->proxy)
		route.proxy = c->proxy->addr;
	memcpy(route.hostname, c->hostname, sizeof(route.hostname));
	buf_add(out, &route, sizeof(route));
	put_text(out, c->proxy ? c->proxy->user : NULL);
	put_text(out, c->proxy ? c->proxy->password : NULL);
	for (size_t i = 0; i < CREDENTIALS_CANDIDATES; i++) {
		const char *user = NULL, *password = NULL;

		if (c->credentials)
			credentials_candidate(c->credentials, &c->identity, group_name,
					      c->credential_kind, i, &user, &password);
		put_text(out, user);
		put_text(out, password);
	}
}

void guard_job_encode(const struct guard_job *job, struct buf *out)
{
	const struct tls_options *tls = &job->tls;

	put_text(out, PACKAGE_VERSION);
	buf_add(out, job->journal, sizeof(*job->journal));
	buf_add(out, &job->timeout_ms, sizeof(job->timeout_ms));
	put_text(out, job->stored_path);
	put_text(out, job->log_path);
	put_text(out, job->operator_name);
	put_text(out, tls->cacert);
	put_text(out, tls->cacertdir);
	put_text(out, tls->cert);
	put_text(out, tls->key);
	put_text(out, tls->sni);
	put_text(out, tls->insecure ? "" : NULL);
	for (size_t i = 0; i < job->journal->node_count; i++)
		put_route(out, &job->routes[i], job->journal->name);
}

/* --- reading ---------------------------------------------------------------------------------- */

struct reader {
	const char *at, *end;
	bool is_short;
};

static void get_bytes(struct reader *in, void *out, size_t len)
{
	in->is_short |= (size_t)(in->end - in->at) < len;
	if (in->is_short) {
		memset(out, 0, len);
		return;
	}
	memcpy(out, in->at, len);
	in->at += len;
}

static const char *get_text(struct reader *in)
{
	const char *text = in->at, *end = memchr(text, '\0', (size_t)(in->end - text));

	in->is_short |= !end;
	if (in->is_short)
		return NULL;
	in->at = end + 1;
	return text[0] == '+' ? text + 1 : NULL;
}

static struct credentials *get_credentials(struct reader *in, const struct route *route)
{
	struct credentials *c = credentials_new();

	for (size_t i = 0; i < CREDENTIALS_CANDIDATES; i++) {
		const char *user = get_text(in), *password = get_text(in);

		if (password)
			credentials_set_for(c, &route->identity, user, password);
	}
	if (route->login_is_optional)
		credentials_remember(c, &route->identity, NULL, route->kind, CREDENTIALS_NO_LOGIN);
	return c;
}

static void get_route(struct reader *in, struct guard_setup *setup, struct link_config *c,
		      struct buf *err)
{
	struct route route;
	const char *proxy_user, *proxy_password;

	get_bytes(in, &route, sizeof(route));
	proxy_user = get_text(in);
	proxy_password = get_text(in);
	if (endpoint_is_set(&route.proxy))
		setup->proxy = (struct socks_proxy){route.proxy, proxy_user, proxy_password};
	if (route.is_tls && !setup->tls && err->len == 0)
		setup->tls = tls_context_new(&setup->job.tls, err);
	setup->lacks_tls |= route.is_tls && !setup->tls;
	*c = (struct link_config){.addr = route.addr,
				  .identity = route.identity,
				  .credential_kind = route.kind,
				  .credentials = get_credentials(in, &route),
				  .proxy = &setup->proxy,
				  .tls = route.is_tls ? setup->tls : NULL};
	memcpy(c->hostname, route.hostname, sizeof(c->hostname));
}

bool guard_setup_decode(struct guard_setup *setup, const char *data, size_t len, struct buf *err)
{
	struct reader in = {.at = data, .end = data + len};
	struct guard_job *job = &setup->job;
	const char *version = get_text(&in);

	in.is_short |= !version || strcmp(version, PACKAGE_VERSION) != 0;
	*job = (struct guard_job){.journal = &setup->journal, .routes = setup->routes};
	get_bytes(&in, &setup->journal, sizeof(setup->journal));
	get_bytes(&in, &job->timeout_ms, sizeof(job->timeout_ms));
	job->stored_path = get_text(&in);
	job->log_path = get_text(&in);
	job->operator_name = get_text(&in);
	job->tls.cacert = get_text(&in);
	job->tls.cacertdir = get_text(&in);
	job->tls.cert = get_text(&in);
	job->tls.key = get_text(&in);
	job->tls.sni = get_text(&in);
	job->tls.insecure = get_text(&in) != NULL;
	for (size_t i = 0; i < setup->journal.node_count && i < JOURNAL_NODES_MAX; i++)
		get_route(&in, setup, &setup->routes[i], err);
	if ((in.is_short || in.at != in.end) && err->len == 0)
		buf_addstr(err, "the program was replaced by another version");
	return err->len == 0;
}

void guard_setup_done(struct guard_setup *setup)
{
	for (size_t i = 0; i < JOURNAL_NODES_MAX; i++)
		credentials_free(setup->routes[i].credentials);
	tls_context_free(setup->tls);
}
