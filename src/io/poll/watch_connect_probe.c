/* Makes additional connections, to learn what the existing ones hide. */
#include "analysis/reach/edges.h"
#include "base/clock.h"
#include "io/net/address_map.h"
#include "io/poll/watch_private.h"
#include "io/redis/certificate.h"
#include "io/redis/parse.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/certificate.h"
#include "model/connect_probe.h"

/* --- whether a master still accepts new connections: see model/connect_probe.h ---------------- */

#define MAX_NODES 100
/* Delays before the next test connection. */
#define AFTER_FAILURE_MS   900
#define AFTER_SUCCESS_MS   4000
#define AFTER_REJECTION_MS 600000

static void report_result(struct entry *e, bool failed)
{
	static const struct reply ok = {.type = REPLY_STATUS, .str = "OK", .len = 2};
	const struct node *n = model_node(e->watch->config.model, e->id);
	const struct observation obs = {.question = ASK_KNOCK,
					.arg = e->knocks_announced ? PROBE_ANNOUNCED : NULL,
					.answer = failed ? ANSWER_LOST : ANSWER_OK,
					.raw = failed ? NULL : &ok,
					.node_id = e->id,
					.recv_ms = clock_mono_ms(),
					.wall_ms = clock_wall_ms(),
					.rtt_us = -1};

	if (n && node_answers(n) && (failed || n->knocks.failed > 0 || e->knocks_announced))
		watch_give(e->watch, &obs);
}

/* A server may refuse TLS 1.2 or the session. That raises no alarm, because an alarm needs a second
 * failure, and the next test connection has an ordinary handshake. */
static void keep_tls_session(struct entry *e, const struct link *l)
{
	if (!link_reached(l))
		return;
	tls_session_free(e->knock_session);
	e->knock_session = link_tls_session(l);
	e->knock_cannot_resume = !e->knock_session;
}

/* An error reply proves that the server accepted the connection. TLS errors are reported
 * separately. */
static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct entry *e = owner;
	bool is_rejected = error == ERROR_DENIED || error == ERROR_MAXCLIENTS;
	bool failed = (state == LINK_FAILED || state == LINK_LOST || state == LINK_SILENT) &&
		      !is_rejected && error != ERROR_TLS && link_has_dialled(l);

	(void)reason;
	if (state < LINK_UP)
		return;
	keep_tls_session(e, l);
	link_free(l);
	e->knock = NULL;
	if (!failed)
		e->knock_ms =
		    clock_mono_ms() + (is_rejected ? AFTER_REJECTION_MS : AFTER_SUCCESS_MS);
	/* This connection must not make watch_look_for_monitor ask for commandstats. */
	if (state == LINK_UP && e->connections != 0)
		e->connections++;
	report_result(e, failed);
}

static struct endpoint announced_address(const struct watch *w, const struct node *n)
{
	const struct deployment *d = model_deployment(w->config.model, n->deployment_id);
	struct endpoint addr = *announced_address_of(w->config.model, n);

	if (d->profile < w->config.profile_count && w->config.profiles[d->profile].map)
		address_map_apply(w->config.profiles[d->profile].map, &addr);
	return addr;
}

void watch_knock(struct entry *e)
{
	static const struct link_callbacks callbacks = {.state = on_state};
	const struct watch *w = e->watch;
	const struct node *n = model_node(w->config.model, e->id);
	int64_t now_ms = model_now_ms(w->config.model);
	struct endpoint addr;

	if (!n || e->knock || !e->link || now_ms < e->knock_ms)
		return;
	e->knocks_announced = address_needs_probe(w->config.model, n);
	if (e->knocks_announced)
		addr = announced_address(w, n);
	else if (w->config.low_bandwidth || w->entry_count > MAX_NODES ||
		 !connect_probe_is_due(w->config.model, n, now_ms))
		return;
	e->knock_ms = now_ms + AFTER_FAILURE_MS;
	e->knock = link_new_knock(e->link, e->knocks_announced ? &addr : NULL, &callbacks);
	if (!e->knock_cannot_resume)
		link_resume_tls(e->knock, e->knock_session);
}

/* --- TLS certificates ------------------------------------------------------------------------- */

/* Reports TLS certificates to the model, and repeats the handshake periodically: see
 * model/certificate.h. */

void watch_note_handshake(struct entry *e, const struct link *l)
{
	const struct certificate_facts *facts = link_certificate(l);
	struct observation obs = {.question = ASK_CERTIFICATE,
				  .node_id = e->id,
				  .recv_ms = clock_mono_ms(),
				  .wall_ms = clock_wall_ms(),
				  .rtt_us = -1};
	struct certificate_reply reply;

	if (!facts)
		return;
	e->handshake_ms = obs.recv_ms;
	obs.raw = certificate_reply(facts, &reply);
	parse_reply(e->watch->parser, obs.raw, &obs);
	watch_give(e->watch, &obs);
}

/* Does not retry a failed handshake: the command link reports whether the server is reachable. */
static void on_handshake_state(struct link *l, enum link_state state, enum server_error error,
			       const char *reason, void *owner)
{
	struct entry *e = owner;

	(void)error;
	(void)reason;
	if (state < LINK_UP)
		return;
	watch_note_handshake(e, l);
	link_free(l);
	e->handshake = NULL;
}

void watch_look_at_certificate(struct entry *e)
{
	static const struct link_callbacks callbacks = {.state = on_handshake_state};
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m);

	if (!n || e->handshake || !e->link || !link_is_tls(e->link) ||
	    !certificate_is_due(m, n, e->handshake_ms, now_ms))
		return;
	e->handshake_ms = now_ms;
	e->handshake = link_new_handshake(e->link, &callbacks);
}

/* --- passwords -------------------------------------------------------------------------------- */

/* Makes new connections where a password hides a change: existing connections stay logged in when a
 * server gets one, and a server that has refused redoubt's has no connection that could break. */

#define POLL_INTERVAL_MS 3000

static void on_anonymous_state(struct link *l, enum link_state state, enum server_error error,
			       const char *reason, void *owner)
{
	struct entry *e = owner;
	const struct link_facts with_password = {.state = LINK_UP};
	struct observation obs = {.question = ASK_LINK,
				  .node_id = e->id,
				  .recv_ms = clock_mono_ms(),
				  .wall_ms = clock_wall_ms(),
				  .rtt_us = -1,
				  .u.link = &with_password};
	bool has_password = state == LINK_AUTH_ERROR || (state == LINK_UP && !link_is_open(l));

	(void)error;
	(void)reason;
	if (state < LINK_UP)
		return;
	link_free(l);
	e->greeting = NULL;
	if (has_password && e->link && link_is_up(e->link))
		watch_give(e->watch, &obs);
}

void watch_look_for_password(struct entry *e)
{
	static const struct link_callbacks callbacks = {.state = on_anonymous_state};
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m);

	if (!n || e->greeting || !e->link || now_ms < e->greeting_ms ||
	    !server_lacks_password(m, n))
		return;
	e->greeting_ms = now_ms + POLL_INTERVAL_MS;
	e->greeting = link_new_twin(e->link, &callbacks);
}

void watch_recheck_rejection(struct entry *e)
{
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);

	if (!n || !e->link)
		return;
	bool is_missed = reach_is_missed(m, n);

	/* Only once for each loss, because the server logs every refused login. */
	if (is_missed && !e->was_missed)
		link_retry_now(e->link);
	e->was_missed = is_missed;
}

size_t watch_login(const struct watch *w, uint32_t node_id)
{
	const struct entry *e = watch_find_up(w, node_id);

	return e ? link_login(e->link) : CREDENTIALS_NO_LOGIN;
}
