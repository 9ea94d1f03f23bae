/* Tests whether a master still accepts new connections: see model/connect_probe.h. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/connect_probe.h"
#include "io/net/address_map.h"
#include "model/address.h"
#include "model/announced.h"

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
