/* Reports TLS certificates to the model, and repeats the handshake periodically: see
 * model/certificate.h. */
#include "io/poll/watch_private.h"

#include "base/clock.h"
#include "model/certificate.h"
#include "io/redis/certificate.h"
#include "io/redis/parse.h"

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
static void on_state(struct link *l, enum link_state state, enum server_error error,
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
	static const struct link_callbacks callbacks = {.state = on_state};
	const struct model *m = e->watch->config.model;
	const struct node *n = model_node(m, e->id);
	int64_t now_ms = model_now_ms(m);

	if (!n || e->handshake || !e->link || !link_is_tls(e->link) ||
	    !certificate_is_due(m, n, e->handshake_ms, now_ms))
		return;
	e->handshake_ms = now_ms;
	e->handshake = link_new_handshake(e->link, &callbacks);
}
