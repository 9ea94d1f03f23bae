#include "features/endpoints/endpoints.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/clock.h"
#include "base/loopback.h"
#include "base/mem.h"
#include "model/endpoint/client_endpoint.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "io/redis/parse.h"

/* Two consecutive connections reveal a round-robin balancer. */
#define ROUND_MIN 2
#define ROUND_MAX 32
/* On a slow network, a round ends after this time and number of samples. */
#define ROUND_MS        1000
#define SLOW_ROUND_MAX  4
#define PAUSE_MS        1000
#define TARGET_PAUSE_MS 10000
/*
 * More frequent refused logins would be reported as an application's
 * (model/clients/client_errors.c).
 */
#define REFUSALS_MAX     2
#define REFUSED_PAUSE_MS 60000

struct source {
	struct source *next;
	struct sampler *sampler;
	struct endpoint_spec spec;
	ev_timer timer;
	struct link *link;
	bool is_active, has_result;
	bool is_greeted;   /* the peer has answered on this connection */
	bool needs_master; /* the login failed before the master, and so its password, was known */
	unsigned refusals; /* consecutive refused logins */
	unsigned total, in_round;       /* numbers of samples: overall, and in this round */
	int64_t round_ms, connected_ms; /* start of the round, and of the sample */
};

struct sampler {
	struct watch_config config;
	struct resolver *resolver; /* NULL until the first sample, like the parser */
	struct parser *parser;
	struct source *sources;
};

static const struct client_endpoint *endpoint_of(const struct source *s)
{
	return model_find_endpoint(s->sampler->config.model, s->spec.profile, &s->spec.addr);
}

/* Returns the node that was discovered through the target, or NULL. */
static const struct node *target_node(const struct source *s)
{
	const struct model *m = s->sampler->config.model;
	const struct deployment *d;

	for (size_t cursor = 0; s->spec.is_target && (d = model_next_deployment(m, &cursor));)
		if (d->profile == s->spec.profile)
			return model_find_node(m, d->id, &s->spec.addr);
	return NULL;
}

static const char *master_of(void *owner)
{
	const struct source *s = owner;
	const struct client_endpoint *e = endpoint_of(s);
	const struct group *g = e ? model_group(s->sampler->config.model, e->group_id) : NULL;

	return s->spec.master[0] ? s->spec.master : g && g->view_count > 0 ? g->name : NULL;
}

/* --- the schedule --- */

static void schedule(struct source *s, int64_t after_ms)
{
	ev_timer_stop(s->sampler->config.loop, &s->timer);
	ev_timer_set(&s->timer, (double)after_ms / 1000., 0.);
	ev_timer_start(s->sampler->config.loop, &s->timer);
}

static bool round_is_over(const struct source *s, enum sample_kind kind)
{
	const struct client_endpoint *e = endpoint_of(s);

	if (!e ||
	    s->in_round >= (clock_mono_ms() - s->round_ms < ROUND_MS ? ROUND_MAX : SLOW_ROUND_MAX))
		return true;
	return e->is_conclusive && (kind != SAMPLE_SERVER || s->in_round >= ROUND_MIN);
}

static int64_t pause_ms(const struct source *s, enum sample_kind kind)
{
	int64_t ms = kind == SAMPLE_DENIED ? LINK_BACKOFF_REFUSED_MS
		     : s->spec.is_target   ? TARGET_PAUSE_MS
					   : PAUSE_MS;

	if (kind == SAMPLE_DENIED && s->refusals >= REFUSALS_MAX)
		ms = REFUSED_PAUSE_MS;
	if (ms < s->sampler->config.interval_ms)
		ms = s->sampler->config.interval_ms;
	/* A timeout counts as the pause. */
	ms -= kind == SAMPLE_FAILED ? clock_mono_ms() - s->connected_ms : 0;
	return ms > 0 ? ms : 0;
}

/* --- one sample --- */

static void report(const struct source *s, struct endpoint_facts *facts, const char *reason)
{
	const struct observation obs = {.question = ASK_ENDPOINT,
					.sent_ms = s->connected_ms,
					.recv_ms = clock_mono_ms(),
					.wall_ms = clock_wall_ms(),
					.rtt_us = -1,
					.text = reason,
					.u.endpoint = facts};

	facts->spec = s->spec;
	s->sampler->config.sink(&obs, s->sampler->config.owner);
}

static void finish(struct source *s, struct endpoint_facts facts, const char *reason)
{
	bool tries_others = link_tries_others(s->link);

	link_free(s->link);
	s->link = NULL;
	if (tries_others) {
		schedule(s, LINK_BACKOFF_MIN_MS);
		return;
	}
	s->needs_master = facts.kind == SAMPLE_DENIED && !master_of(s);
	/* The first sample races with the discovery of the master. */
	if (s->needs_master && s->total == 1 && !s->spec.is_target) {
		s->in_round = 0;
		schedule(s, s->sampler->config.timeout_ms);
		return;
	}
	report(s, &facts, reason);
	if (!round_is_over(s, facts.kind)) {
		schedule(s, 0);
		return;
	}
	s->in_round = 0;
	s->has_result = true;
	schedule(s, pause_ms(s, facts.kind));
}

static enum sample_kind kind_of_refusal(enum server_error error)
{
	if (error == ERROR_NOPERM || error == ERROR_NOAUTH || error == ERROR_WRONGPASS)
		return SAMPLE_DENIED;
	if (error == ERROR_BUSY || error == ERROR_LOADING || error == ERROR_MASTERDOWN)
		return SAMPLE_BUSY;
	return SAMPLE_NO_INFO;
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct source *s = owner;
	struct observation obs = {.question = ASK_INFO};
	struct endpoint_facts facts = {.kind = SAMPLE_SERVER};

	(void)q, (void)arg, (void)tag, (void)failure, (void)sent_us, (void)recv_us;
	if (l != s->link)
		return;
	if (!reply) {
		finish(s, (struct endpoint_facts){.kind = SAMPLE_FAILED}, "no reply in time");
		return;
	}
	parse_reply(s->sampler->parser, reply, &obs);
	if (obs.answer != ANSWER_OK ||
	    (!obs.u.info->run_id[0] && obs.u.info->role == ROLE_UNKNOWN)) {
		finish(s, (struct endpoint_facts){.kind = kind_of_refusal(obs.error)}, obs.text);
		return;
	}
	memcpy(facts.run_id, obs.u.info->run_id, sizeof(facts.run_id));
	facts.role = obs.u.info->role;
	facts.mode = obs.u.info->mode;
	facts.uptime_s = obs.u.info->uptime_s;
	finish(s, facts, NULL);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct source *s = owner;
	struct endpoint_facts facts = {.kind = SAMPLE_FAILED};

	if (state == LINK_UP) {
		s->refusals = 0;
		s->is_greeted = link_ask_argv(l, 1, (const char *const[]){"INFO"}, 0);
	}
	if (state <= LINK_UP)
		return;
	s->refusals += state == LINK_AUTH_ERROR;
	if (state == LINK_AUTH_ERROR || error == ERROR_TLS)
		facts.kind = SAMPLE_DENIED;
	else if (state == LINK_LOST &&
		 s->is_greeted) /* twemproxy's response to an unknown command */
		facts.kind = SAMPLE_NO_INFO;
	/* The link would suggest TLS, but this is how a balancer without a backend responds. */
	if (state == LINK_FAILED && error == ERROR_OTHER && link_reached(l) &&
	    !s->sampler->config.profiles[s->spec.profile].tls_data)
		reason = "connection closed before any reply";
	finish(s, facts, reason ? reason : link_state_name(state));
}

static void on_timer(struct ev_loop *loop, ev_timer *w, int events)
{
	struct source *s = w->data;
	struct sampler *sampler = s->sampler;
	const struct node *n = target_node(s);
	struct link_config config = {
	    .loop = loop,
	    .timeout_ms = sampler->config.timeout_ms,
	    .is_brief = true,
	    .first_address = s->total++,
	    .try_both_credentials = n && !n->mode_known,
	    .callbacks = {.state = on_state, .reply = on_reply, .master = master_of},
	    .owner = s,
	};

	(void)events;
	if (!sampler->resolver) {
		sampler->resolver = resolver_new(loop);
		sampler->parser = parser_new();
	}
	config.resolver = sampler->resolver;
	link_route_address(&s->spec.addr, &sampler->config.profiles[s->spec.profile],
			   n && n->is_sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA, &config);
	s->is_greeted = s->needs_master = false;
	s->connected_ms = clock_mono_ms();
	if (s->in_round++ == 0)
		s->round_ms = s->connected_ms;
	s->link = link_new(&config);
}

/* --- which addresses are sampled --- */

/* True if the target leads to a member with another address, or may be a proxy. */
static bool is_indirect(const struct source *s)
{
	const struct node *n = endpoint_is_unix(&s->spec.addr) ? NULL : target_node(s);
	const struct refusal *refusal = n ? node_refusal(n, ASK_INFO) : NULL;

	if (!n)
		return false;
	if (n->info_at_ms == 0)
		return refusal ? kind_of_refusal(refusal->error) == SAMPLE_NO_INFO
			       : n->link.state == LINK_LOST;
	if (n->addr.port == s->spec.addr.port && strcmp(s->spec.addr.host, "localhost") == 0 &&
	    endpoint_is_loopback(&n->addr))
		return false;
	return !endpoint_equal(&n->addr, &s->spec.addr);
}

static void activate(struct source *s)
{
	s->is_active = true;
	s->has_result = s->needs_master = false;
	report(s, &(struct endpoint_facts){.kind = SAMPLE_NONE}, NULL);
	schedule(s, 0);
}

void sampler_tick(struct sampler *s, int64_t interval_ms)
{
	s->config.interval_ms = interval_ms;
	for (struct source *source = s->sources; source; source = source->next)
		if (source->is_active ? source->needs_master && master_of(source)
				      : is_indirect(source))
			activate(source);
}

bool sampler_settled(struct sampler *s)
{
	sampler_tick(s, s->config.interval_ms);
	for (const struct source *source = s->sources; source; source = source->next)
		if (source->is_active && !source->has_result)
			return false;
	return true;
}

/*
 * Ignores a known address. A target is sampled only once it turns out not to be a member's own
 * address.
 */
static void add_source(struct sampler *s, const struct endpoint_spec *spec)
{
	struct source **last = &s->sources, *source;

	for (; *last; last = &(*last)->next)
		if ((*last)->spec.profile == spec->profile &&
		    endpoint_equal(&(*last)->spec.addr, &spec->addr))
			return;
	source = *last = mem_alloc(sizeof(*source));
	source->sampler = s;
	source->spec = *spec;
	ev_timer_init(&source->timer, on_timer, 0., 0.);
	source->timer.data = source;
	if (!spec->is_target)
		activate(source);
}

/* Modes that do not display the topology have no use for the destinations of their targets. */
void sampler_start(struct sampler *sampler, const struct app *app)
{
	enum run_mode mode = app->options->mode;
	bool with_targets = mode == RUN_SCREEN || mode == RUN_ONCE || mode == RUN_EVENTS ||
			    mode == RUN_DUMP || mode == RUN_SERVE;

	for (uint32_t i = 0; i < app->network->count; i++) {
		const struct settings *s = app->network->settings[i];

		for (size_t k = 0; k < s->endpoints.count; k++) {
			struct endpoint_spec spec = s->endpoints.items[k];

			spec.profile = i;
			add_source(sampler, &spec);
		}
		for (size_t k = 0; with_targets && k < s->target_count; k++)
			add_source(sampler, &(struct endpoint_spec){.addr = s->targets[k].addr,
								    .profile = i,
								    .is_target = true});
	}
}

struct sampler *sampler_new(const struct watch_config *config)
{
	struct sampler *s = mem_alloc(sizeof(*s));

	s->config = *config;
	return s;
}

void sampler_free(struct sampler *s)
{
	if (!s)
		return;
	for (struct source *source = s->sources, *next; source; source = next) {
		next = source->next;
		ev_timer_stop(s->config.loop, &source->timer);
		link_free(source->link);
		free(source);
	}
	if (s->resolver) {
		resolver_free(s->resolver);
		parser_free(s->parser);
	}
	free(s);
}
