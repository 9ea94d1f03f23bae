/* Finds the other addresses of a data node: the one in its own network, and those of the name that
 * it announces. */
#include <netdb.h>
#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "base/loopback.h"
#include "base/number.h"
#include "io/net/resolver.h"
#include "io/poll/watch_private.h"
#include "io/redis/parse.h"
#include "model/address.h"
#include "model/endpoint/virtual_ip.h"
#include "model/route.h"

/* --- the address in its own network ----------------------------------------------------------- */

/* Finds a data node's address in its own network, when redoubt reaches the node through a forwarded
 * port and no Sentinel lists it. Uses the local address of the replication link (laddr, Redis
 * 6.2+), unless replica-announce-ip and -port override it. Local addresses also reveal a virtual IP. */

void watch_report_resolved(struct entry *e, const char *arg, const char *text)
{
	const struct reply reply = {.type = REPLY_STRING, .str = text, .len = strlen(text)};
	struct observation obs = {.question = ASK_RESOLVED,
				  .node_id = e->id,
				  .arg = arg,
				  .recv_ms = clock_mono_ms(),
				  .wall_ms = clock_wall_ms(),
				  .rtt_us = -1,
				  .raw = &reply};

	parse_reply(e->watch->parser, &reply, &obs);
	watch_give(e->watch, &obs);
}

static void report(struct entry *e, const char *arg, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	watch_report_resolved(e, arg, endpoint_format(addr, text));
}

/* Parses the first client's local address: "... laddr=172.18.0.3:6379 ...". */
static bool parse_laddr(const char *text, struct endpoint *out)
{
	static const char name[] = " laddr=";
	const char *at = strstr(text, name);
	char addr[ENDPOINT_TEXT_BYTES];

	if (!at)
		return false;
	at += sizeof(name) - 1;
	snprintf(addr, sizeof(addr), "%.*s", (int)strcspn(at, " "), at);
	return endpoint_parse(out, addr, 0) && out->port != 0;
}

/* A replica's end of the replication link has an ephemeral port, so own_port replaces that port. */
static void on_client_list(uint32_t node_id, enum answer answer, enum server_error error,
			   const char *text, void *owner)
{
	struct entry *e = watch_find_entry(owner, node_id);
	struct endpoint addr;

	(void)error;
	if (!e)
		return;
	e->address = ADDRESS_TOLD;
	if (answer != ANSWER_OK || !parse_laddr(text, &addr))
		return;
	addr.port = e->own_port ? e->own_port : addr.port;
	report(e, ROUTE_OWN_ADDRESS, &addr);
}

static void request_client_list(struct entry *e, const char *type)
{
	const char *const argv[] = {"CLIENT", "LIST", "TYPE", type};

	if (!watch_send(e->watch, e->id, 4, argv, e->id, on_client_list, e->watch))
		e->address = ADDRESS_TOLD;
}

/* Finds a value in "replica-announce-ip 10.0.0.3 replica-announce-port 0"; `name` ends with a
 * space. */
static const char *setting_in(const char *text, const char *name)
{
	const char *at = strstr(text, name);

	return at ? at + strlen(name) : "";
}

static void on_announce_config(uint32_t node_id, enum answer answer, enum server_error error,
			       const char *text, void *owner)
{
	struct entry *e = watch_find_entry(owner, node_id);
	const char *host = answer == ANSWER_OK ? setting_in(text, "replica-announce-ip ") : "";
	const char *digits = answer == ANSWER_OK ? setting_in(text, "replica-announce-port ") : "";
	size_t len = strcspn(host, " ");
	struct endpoint addr;
	int64_t port;

	(void)error;
	if (!e)
		return;
	if (number_parse(digits, strcspn(digits, " "), 1, UINT16_MAX, &port))
		e->own_port = (uint16_t)port;
	if (len == 0 || !endpoint_set(&addr, host, len, e->own_port)) {
		request_client_list(e, "master");
		return;
	}
	e->address = ADDRESS_TOLD;
	report(e, ROUTE_OWN_ADDRESS, &addr);
}

static void request_announce_config(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const char *const argv[] = {"CONFIG", "GET", "replica-announce-*"};

	if (!n || n->config_refused != ERROR_NONE ||
	    !watch_send(e->watch, e->id, 3, argv, e->id, on_announce_config, e->watch))
		request_client_list(e, "master");
}

static void on_client_info(uint32_t node_id, enum answer answer, enum server_error error,
			   const char *text, void *owner)
{
	struct entry *e = watch_find_entry(owner, node_id);
	struct endpoint addr;

	(void)error;
	if (!e)
		return;
	e->address = ADDRESS_TOLD;
	if (answer != ANSWER_OK || !parse_laddr(text, &addr))
		return;
	e->own_port = addr.port;
	e->address = ADDRESS_WAITS;
	request_announce_config(e);
}

void watch_ask_address(struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);
	const char *const argv[] = {"CLIENT", "INFO"};

	if (e->address != ADDRESS_OPEN || !n || !route_needs_own_address(e->watch->config.model, n))
		return;
	e->address = ADDRESS_WAITS;
	e->own_port = 0;
	if (n->info.role == ROLE_MASTER)
		request_client_list(e, "replica");
	else if (!watch_send(e->watch, e->id, 2, argv, e->id, on_client_info, e->watch))
		e->address = ADDRESS_OPEN;
}

bool watch_address_is_due(const struct entry *e)
{
	const struct node *n = model_node(e->watch->config.model, e->id);

	return e->address == ADDRESS_WAITS || (e->address == ADDRESS_OPEN && n &&
					       route_needs_own_address(e->watch->config.model, n));
}

/* --- a virtual IP: see model/endpoint/virtual_ip.h -------------------------------------------- */

static void on_own_client(uint32_t node_id, enum answer answer, enum server_error error,
			  const char *text, void *owner)
{
	struct entry *e = watch_find_entry(owner, node_id);
	const struct node *n = e ? model_node(e->watch->config.model, node_id) : NULL;
	struct endpoint addr;

	(void)error;
	if (n && answer == ANSWER_OK && parse_laddr(text, &addr) && node_is_dialled_at(n, &addr))
		report(e, VIRTUAL_IP_ARG, &addr);
}

/* The documented operator may run CLIENT ID and CLIENT LIST, but not CLIENT INFO. */
static void on_own_id(uint32_t node_id, enum answer answer, enum server_error error,
		      const char *text, void *owner)
{
	const char *const argv[] = {"CLIENT", "LIST", "ID", text};
	int64_t id;

	(void)error;
	if (answer == ANSWER_OK && number_parse(text, strlen(text), 0, INT64_MAX, &id))
		watch_send(owner, node_id, 4, argv, node_id, on_own_client, owner);
}

static void on_replica_clients(uint32_t node_id, enum answer answer, enum server_error error,
			       const char *text, void *owner)
{
	const char *const argv[] = {"CLIENT", "ID"};
	struct watch *w = owner;
	const struct node *n = model_node(w->config.model, node_id);
	struct endpoint addr;

	(void)error;
	if (n && answer == ANSWER_OK && parse_laddr(text, &addr) && !node_is_dialled_at(n, &addr))
		watch_send(w, node_id, 2, argv, node_id, on_own_id, w);
}

void watch_check_virtual_ip(struct entry *e)
{
	const char *const argv[] = {"CLIENT", "LIST", "TYPE", "replica"};
	struct watch *w = e->watch;
	const struct node *n = model_node(w->config.model, e->id);

	if (w->config.finds_virtual_ips && !e->has_checked_virtual_ip && n &&
	    virtual_ip_is_possible(w->config.model, n))
		e->has_checked_virtual_ip =
		    watch_send(w, e->id, 4, argv, e->id, on_replica_clients, w);
}

/* --- the announced name ----------------------------------------------------------------------- */

/*
 * Resolves the host name that a target announces. redoubt connects to the target as it was given, so
 * no connection looks that name up.
 */

/* --once does not wait longer for a name that it needs for no connection. */
#define LOOKUP_WAIT_MS 1000

void watch_format_addresses(const struct resolved *addrs, struct buf *out)
{
	char host[NI_MAXHOST];

	for (size_t i = 0; i < addrs->count; i++)
		if (getnameinfo((const struct sockaddr *)&addrs->addrs[i].addr, addrs->addrs[i].len,
				host, sizeof(host), NULL, 0, NI_NUMERICHOST) == 0)
			buf_addf(out, "%s%s", out->len ? " " : "", host);
}

static void on_resolved(const struct resolved *result, void *arg)
{
	struct entry *e = arg;
	struct buf text = BUF_INIT;

	e->announced_query = NULL;
	if (result->error != 0)
		return;
	watch_format_addresses(result, &text);
	watch_report_resolved(e, RESOLVED_ANNOUNCED, buf_str(&text));
	buf_free(&text);
}

/* Behind a forwarded port, the name belongs to another network. */
static bool needs_lookup(const struct entry *e, const struct node *n)
{
	if (!endpoint_is_set(&n->dial) || !endpoint_is_set(&n->addr) ||
	    endpoint_is_numeric(&n->addr) || endpoint_is_unix(&n->addr) ||
	    endpoint_equal(&n->addr, &e->announced))
		return false;
	return !endpoint_is_loopback(&n->dial) && !endpoint_is_unix(&n->dial);
}

void watch_resolve_announced(struct entry *e, const struct node *n)
{
	if (!needs_lookup(e, n))
		return;
	resolver_cancel(e->announced_query);
	e->announced = n->addr;
	e->announced_ms = clock_mono_ms();
	e->announced_query =
	    resolver_query(e->watch->resolver, n->addr.host, n->addr.port, on_resolved, e);
}

bool watch_announced_is_due(const struct entry *e)
{
	return e->announced_query && clock_mono_ms() - e->announced_ms < LOOKUP_WAIT_MS;
}
