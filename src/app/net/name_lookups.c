#include "app/net/name_lookups.h"

#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/hash.h"
#include "base/host_name.h"
#include "base/loopback.h"
#include "base/mem.h"
#include "base/string_map.h"
#include "base/text.h"
#include "io/net/reverse_lookup.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"

#define JOBS_MAX      4
#define SCAN_EVERY_MS 1000
#define RETRY_MS      30000 /* after a failure of the resolver */
#define STALL_MS      6000  /* without a result; a resolver tries its next server after 5 s */
#define AWAIT_MAX_MS  30000

struct address {
	char text[NUMERIC_HOST_BYTES];
	char *name;     /* owned; NULL: none is known */
	int64_t due_ms; /* of the next lookup; INT64_MAX: none is needed */
	bool is_running;
};

/* The job's thread uses only the last three members. */
struct lookup {
	struct name_lookups *owner;
	struct background_job *job;
	size_t slot, index;
	char address[NUMERIC_HOST_BYTES], name[ENDPOINT_HOST_BYTES];
	bool is_final;
};

struct name_lookups {
	struct app *app;
	struct address *addresses;
	size_t count, cap;
	struct string_map *by_text; /* index into addresses, plus 1 */
	struct string_map *run_ids; /* by a server's address: a hash of its last run id */
	size_t *queue;              /* the indexes of the addresses that the last scan found due */
	size_t queued, started, queue_cap;
	struct lookup *running[JOBS_MAX];
	int64_t scan_due_ms, result_ms; /* the time of the last result */
	ev_prepare scan;
};

/* --- lookups ---------------------------------------------------------------------------------- */

static void look_up(void *data)
{
	struct lookup *k = data;

	k->is_final = reverse_lookup(k->address, k->name);
}

static bool is_idle(const struct name_lookups *l)
{
	for (size_t slot = 0; slot < JOBS_MAX; slot++)
		if (l->running[slot])
			return false;
	return true;
}

static void start_queued(struct name_lookups *l);

/* Names that arrive within a second of each other are reported together. */
static void on_result(void *data)
{
	struct lookup *k = data;
	struct name_lookups *l = k->owner;
	struct address *a = &l->addresses[k->index];

	free(a->name);
	a->name = host_name_is_useful(k->name, a->text) ? mem_strdup(k->name) : NULL;
	a->is_running = false;
	l->result_ms = clock_mono_ms();
	if (!k->is_final && a->due_ms == INT64_MAX)
		a->due_ms = clock_mono_ms() + RETRY_MS;
	l->running[k->slot] = NULL;
	free(k);
	start_queued(l);
	if (is_idle(l))
		name_lookups_nodes_changed(l);
}

static void start(struct name_lookups *l, size_t slot, size_t index)
{
	struct address *a = &l->addresses[index];
	struct lookup *k = mem_alloc(sizeof(*k));

	*k = (struct lookup){.owner = l, .slot = slot, .index = index};
	memcpy(k->address, a->text, sizeof(k->address));
	a->is_running = true;
	a->due_ms = INT64_MAX;
	l->running[slot] = k;
	k->job = background_job_start(l->app->loop, look_up, on_result, k);
}

static void start_queued(struct name_lookups *l)
{
	for (size_t slot = 0; slot < JOBS_MAX; slot++)
		while (!l->running[slot] && l->started < l->queued) {
			size_t index = l->queue[l->started++];

			if (l->addresses[index].due_ms != INT64_MAX)
				start(l, slot, index);
		}
}

/* --- the scan of the nodes -------------------------------------------------------------------- */

/* Behind a proxy or a map, the address belongs to another network than redoubt's resolver. */
static bool may_have_name(const struct app *app, const struct node *n)
{
	if (endpoint_is_loopback(&n->addr) || !endpoint_is_numeric(&n->addr) ||
	    strlen(n->addr.host) >= NUMERIC_HOST_BYTES || node_label(n, NODE_HOST))
		return false;
	const struct settings *s = app_settings(app, n->deployment_id);
	struct endpoint mapped = n->addr;

	return !endpoint_is_set(&s->proxy.addr) && !address_map_apply(&s->map, &mapped);
}

static size_t index_of(struct name_lookups *l, const char *host)
{
	size_t *place = string_map_put(&l->by_text, host);

	if (*place == 0) {
		struct address *a = MEM_APPEND(l->addresses, l->count, l->cap);

		*a = (struct address){0};
		text_format(a->text, sizeof(a->text), "%s", host);
		*place = l->count;
	}
	return *place - 1;
}

static bool has_new_run_id(struct name_lookups *l, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (!n->run_id[0])
		return false;
	size_t *stored = string_map_put(&l->run_ids, endpoint_format(&n->addr, addr));
	size_t before = *stored;

	*stored = (size_t)hash_field(HASH_INIT, n->run_id);
	return before != 0 && before != *stored;
}

/* Returns the name that is known so far, or NULL, and queues a lookup if one is due. */
static const char *find_name(struct name_lookups *l, const struct node *n, int64_t now_ms)
{
	const char *announced = n->member ? n->member->hostname : "";

	if (announced[0])
		return host_name_is_useful(announced, n->addr.host) ? announced : NULL;
	size_t index = index_of(l, n->addr.host);
	struct address *a = &l->addresses[index];

	if (has_new_run_id(l, n))
		a->due_ms = now_ms;
	if (a->due_ms <= now_ms && !a->is_running)
		*MEM_APPEND(l->queue, l->queued, l->queue_cap) = index;
	return a->name;
}

static void report(struct app *app, const struct node *n, const char *name)
{
	const char *stored = node_host_name(n);

	if (strcmp(name, stored ? stored : "") != 0)
		app_observe_local(app, ASK_HOST_NAME, n->id,
				  (union local_facts){.host_name = name});
}

static void on_scan(struct ev_loop *loop, ev_prepare *prepare, int events)
{
	struct name_lookups *l = prepare->data;
	int64_t now_ms = clock_mono_ms();

	(void)events;
	ev_prepare_stop(loop, prepare);
	l->scan_due_ms = now_ms + SCAN_EVERY_MS;
	l->queued = l->started = 0;
	FOR_EACH_MODEL_NODE(n, l->app->model) {
		const char *name = may_have_name(l->app, n) ? find_name(l, n, now_ms) : NULL;

		report(l->app, n, name ? name : "");
	}
	start_queued(l);
}

/* --- life ------------------------------------------------------------------------------------- */

static struct name_lookups *create(struct app *app)
{
	struct name_lookups *l = mem_alloc(sizeof(*l));

	l->app = app;
	ev_prepare_init(&l->scan, on_scan);
	ev_set_priority(&l->scan, EV_MAXPRI); /* before the frame is drawn */
	l->scan.data = l;
	return l;
}

struct name_lookups *name_lookups_new(struct app *app)
{
	const struct options *o = app->options;
	bool has_screen = o->mode == RUN_SCREEN || o->mode == RUN_DUMP;
	bool is_recorded = o->mode == RUN_SERVE || (o->mode == RUN_EVENTS && o->record_file);

	return o->reverse_dns && (has_screen || is_recorded) ? create(app) : NULL;
}

static bool may_be_host_name(const char *typed)
{
	struct endpoint addr;

	return typed[strspn(typed, "0123456789")] != '\0' && endpoint_parse(&addr, typed, 1) &&
	       !endpoint_is_numeric(&addr);
}

/* Waits for all names, because a short name depends on the others. */
void name_lookups_await(struct app *app, const char *typed)
{
	if (app->name_lookups || app->replay || !app->options->reverse_dns ||
	    !may_be_host_name(typed))
		return;
	struct name_lookups *l = app->name_lookups = create(app);
	const struct wait w = wait_begin(AWAIT_MAX_MS);

	l->result_ms = clock_mono_ms();
	on_scan(app->loop, &l->scan, 0);
	while (!app->quitting && !is_idle(l) && !wait_is_over(w) &&
	       clock_mono_ms() - l->result_ms < STALL_MS)
		wait_turn(app, w, "waiting for the reverse lookups of the servers' addresses");
	on_scan(app->loop, &l->scan, 0);
}

void name_lookups_tick(struct name_lookups *l)
{
	if (l && clock_mono_ms() >= l->scan_due_ms)
		name_lookups_nodes_changed(l);
}

void name_lookups_nodes_changed(struct name_lookups *l)
{
	if (l)
		ev_prepare_start(l->app->loop, &l->scan);
}

void name_lookups_free(struct name_lookups *l)
{
	if (!l)
		return;
	ev_prepare_stop(l->app->loop, &l->scan);
	for (size_t slot = 0; slot < JOBS_MAX; slot++)
		if (l->running[slot])
			background_job_cancel(l->running[slot]->job, 0, free);
	for (size_t i = 0; i < l->count; i++)
		free(l->addresses[i].name);
	string_map_free(l->by_text);
	string_map_free(l->run_ids);
	free(l->addresses);
	free(l->queue);
	free(l);
}
