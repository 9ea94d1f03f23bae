#include "config.h"

#include "app/ahead.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "app/keeper.h"
#include "base/mem.h"
#include "base/number.h"
#include "episodes/group_failover.h"
#include "kept/pages.h"
#include "net/tail.h"

#define REST_MS 10000 /* how long the bytes stay after a failover: INFO may come late */
#define AGAIN_S 0.05

struct ahead {
	struct app *app;
	uint32_t id, group_id, old_id;
	char replid[ID_BYTES];
	int64_t start;  /* offset at which reading begins; 0: not known yet */
	ev_timer again; /* asks for the ROLE again until the old master takes writes */
	struct tail *tail;
	struct pages pages;
	size_t len;
	bool lost;
};

static bool on_data(const char *data, size_t len, void *owner)
{
	struct ahead *a = owner;

	if (!pages_have(&a->pages, a->len + len)) {
		a->lost = true;
		return false;
	}
	memcpy(a->pages.data + a->len, data, len);
	a->len += len;
	return true;
}

static void on_ended(const char *why, void *owner)
{
	struct ahead *a = owner;

	(void)why;
	a->lost = a->len == 0; /* the bytes that have come are still useful */
}

static void open_tail(struct ahead *a)
{
	struct tail_config config = {.loop = a->app->loop,
				     .model = a->app->model,
				     .profiles = a->app->network->profiles,
				     .profile_count = a->app->network->count,
				     .node_id = a->old_id,
				     .offset = a->start,
				     .data = on_data,
				     .ended = on_ended,
				     .owner = a};

	snprintf(config.replid, sizeof(config.replid), "%s", a->replid);
	a->tail = tail_new(&config);
}

/* Opens the stream only once the old master takes writes. If another redoubt moves it, all its replicas may have left by
 * now. With our connection as the only one, the master would add PINGs to its stream, which no other server has. */
void ahead_heard(struct ahead *a, const char *role)
{
	static const char master[] = "master ";
	const char *text = role + sizeof(master) - 1; /* "master 4711 127.0.0.1 6380 4711" */
	int64_t offset;

	if (strncmp(role, master, sizeof(master) - 1) != 0 ||
	    !number_parse(text, strcspn(text, " "), 0, INT64_MAX - 1, &offset)) {
		a->lost = true;
		return;
	}
	if (a->start == 0)
		a->start = offset + 1;
	if (offset - a->start + 1 > REPL_PING_BYTES) {
		open_tail(a);
		return;
	}
	ev_timer_set(&a->again, AGAIN_S, 0.);
	ev_timer_start(a->app->loop, &a->again);
}

static void heard(uint32_t id, enum answer answer, enum server_error error, const char *text,
		  void *owner)
{
	const struct app *app = owner;

	(void)error;
	keeper_heard_role(app->keeper, id, answer == ANSWER_OK ? text : "");
}

static bool ask(const struct ahead *a)
{
	static const char *const role[] = {"ROLE"};

	return watch_send(a->app->watch, a->old_id, 1, role, a->id, heard, a->app);
}

static void ask_again(struct ev_loop *loop, ev_timer *w, int events)
{
	struct ahead *a = w->data;

	(void)loop;
	(void)events;
	a->lost = !ask(a);
}

struct ahead *ahead_new(struct app *app, uint32_t id, const struct group *g, const struct node *old)
{
	struct ahead *a = mem_alloc(sizeof(*a));

	a->app = app;
	a->id = id;
	a->group_id = g->id;
	a->old_id = old->id;
	snprintf(a->replid, sizeof(a->replid), "%s", old->info.replid);
	ev_timer_init(&a->again, ask_again, AGAIN_S, 0.);
	a->again.data = a;
	if (pages_reserve(&a->pages, AHEAD_BYTES) && ask(a))
		return a;
	ahead_free(a);
	return NULL;
}

void ahead_free(struct ahead *a)
{
	if (!a)
		return;
	ev_timer_stop(a->app->loop, &a->again);
	tail_free(a->tail);
	pages_free(&a->pages);
	free(a);
}

uint32_t ahead_id(const struct ahead *a)
{
	return a->id;
}

uint32_t ahead_group(const struct ahead *a)
{
	return a->group_id;
}

bool ahead_is_over(const struct ahead *a, int64_t now_ms)
{
	const struct group *g = model_group(a->app->model, a->group_id);
	const struct failover *f = g ? &g->failover : NULL;

	return a->lost || !f || (!failover_phase_runs(f, now_ms) && now_ms - f->phase_ms > REST_MS);
}

const char *ahead_from(const struct ahead *a, const char *replid, int64_t offset, size_t *before,
		       size_t *len, bool *soon)
{
	bool is_it = strcmp(a->replid, replid) == 0 && !a->lost;

	*soon = is_it && (a->start == 0 || offset > a->start + (int64_t)a->len);
	if (!is_it || *soon || offset < a->start)
		return NULL;
	*before = (size_t)(offset - a->start);
	*len = a->len - *before;
	return a->pages.data + *before;
}
