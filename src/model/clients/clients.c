#include "model/clients/clients.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/text.h"
#include "model/load/load.h"
#include "model/series.h"
#include "model/store.h"

#define PAUSE_MS_PER_CLIENT 20 /* listing one client takes 4 us of CPU, or 17 us on a busy host */
#define PAUSE_MAX_MS        240000
#define LIST_TTL_MS         300000
#define MEMORY_CELLS        (30000 / SERIES_STEP_MS)
#define BUFFERS_SMALL_BYTES 10000000

const struct clients *node_clients(const struct node *n)
{
	return n->clients && n->clients->listed_ms != 0 ? n->clients : NULL;
}

/* Returns the mean duration of CLIENT LIST from commandstats; 0: unknown. */
static int64_t mean_list_us(const struct load *l)
{
	for (size_t i = 0; l && i < l->command_count; i++)
		if (l->commands[i].calls > 0 && strcmp(l->commands[i].name, "CLIENT LIST") == 0)
			return l->commands[i].us / l->commands[i].calls;
	return 0;
}

/*
 * The pause is proportional to the cost of CLIENT LIST. The measured average may date from a time
 * with more clients, so it can at most triple the pause.
 */
int64_t clients_list_pause_ms(const struct node *n)
{
	int64_t count = load_clamp(n->info.connected_clients), min_ms, ms = mean_list_us(n->load);

	if (node_clients(n) && n->clients->total < count)
		count = n->clients->total;
	min_ms = PAUSE_MS_PER_CLIENT * count;
	ms = ms < min_ms ? min_ms : ms < 3 * min_ms ? ms : 3 * min_ms;
	return ms < PAUSE_MAX_MS ? ms : PAUSE_MAX_MS;
}

enum clients_state clients_state(const struct node *n)
{
	enum server_error refused = n->clients ? n->clients->refused : ERROR_NONE;

	if (node_clients(n))
		return CLIENTS_LISTED;
	if (refused != ERROR_NONE)
		return refused == ERROR_NOPERM ? CLIENTS_FORBIDDEN : CLIENTS_REFUSED;
	return n->info.connected_clients > CLIENTS_LISTED_MAX ? CLIENTS_MANY
							      : CLIENTS_NOT_REQUESTED;
}

const char *clients_why_unknown(enum clients_state state)
{
	static const char *const reasons[] = {
	    [CLIENTS_LISTED] = "",
	    [CLIENTS_NOT_REQUESTED] = "not requested yet",
	    [CLIENTS_MANY] = "over 2,000 clients: listed only on request",
	    [CLIENTS_FORBIDDEN] = "needs +client|list",
	    [CLIENTS_REFUSED] = "the server refuses CLIENT LIST",
	};

	return reasons[state];
}

const struct connection *clients_connections(const struct clients *c, const struct application *a,
					     size_t *count)
{
	int64_t index = a - c->applications;
	size_t first = 0;

	while (first < c->connection_count && c->connections[first].application != index)
		first++;
	for (*count = 0; first + *count < c->connection_count; (*count)++)
		if (c->connections[first + *count].application != index)
			break;
	return *count > 0 ? &c->connections[first] : NULL;
}

const char *application_label(const struct application *a)
{
	static const char *const labels[CLIENT_KINDS] = {
	    [CLIENT_MONITOR] = "(no name)",  [CLIENT_APPLICATION] = "(no name)",
	    [CLIENT_SENTINEL] = "Sentinels", [CLIENT_REPLICA] = "replicas",
	    [CLIENT_REDOUBT] = "redoubt",
	};

	return a->name[0] ? a->name : labels[a->kind];
}

const char *application_short_name(const struct application *a)
{
	return a->name[0] ? a->name : a->host;
}

const struct application *clients_largest(const struct clients *c)
{
	for (size_t i = 0; i < c->application_count; i++)
		if (c->applications[i].kind == CLIENT_APPLICATION)
			return c->applications[i].count * 2 >= c->total ? &c->applications[i]
									: NULL;
	return NULL;
}

struct client_name client_name_of(const struct application *a)
{
	struct client_name client = {.count = a->count};

	memcpy(client.name, a->name, sizeof(client.name));
	memcpy(client.host, a->host, sizeof(client.host));
	memcpy(client.user, a->user, sizeof(client.user));
	return client;
}

void client_text(const char *name, const char *user, const char *host, char *out, size_t size)
{
	bool has_user = user[0] && strcmp(user, "default") != 0;

	text_format(out, size, "%s%s%s",
		    name[0]    ? name
		    : has_user ? user
			       : "a client",
		    host[0] ? " at " : "", host);
}

const struct script *node_script(const struct node *n)
{
	return n->clients && n->clients->script.kind != SCRIPT_NONE ? &n->clients->script : NULL;
}

void script_text(const struct node *n, char *out, size_t size)
{
	const struct script *s = node_script(n);

	if (s && s->function[0])
		text_format(out, size, "function %s", s->function);
	else
		text_format(out, size, "a %s",
			    s && s->kind == SCRIPT_FUNCTION ? "function" : "script");
}

struct clients *clients_obtain(struct node *n)
{
	if (!n->clients) {
		n->clients = mem_alloc(sizeof(*n->clients));
		memcpy(n->clients->run_id, n->run_id, sizeof(n->run_id));
	}
	return n->clients;
}

static void drop_list(struct clients *c)
{
	free(c->applications);
	free(c->connections);
	c->applications = NULL;
	c->connections = NULL;
	c->application_count = c->connection_count = 0;
	c->listed_ms = c->total = 0;
}

void clients_free(struct clients *c)
{
	if (c)
		drop_list(c);
	free(c);
}

static void *copy_of(const void *items, size_t bytes)
{
	return bytes > 0 ? memcpy(mem_alloc(bytes), items, bytes) : NULL;
}

static void store_list(struct clients *c, const struct applications_facts *f, int64_t now_ms)
{
	drop_list(c);
	c->listed_ms = now_ms;
	c->total = f->total;
	c->application_count = f->application_count;
	c->connection_count = f->connection_count;
	c->applications = copy_of(f->applications, f->application_count * sizeof(*c->applications));
	c->connections = copy_of(f->connections, f->connection_count * sizeof(*c->connections));
}

/* A BUSY error keeps the previous client list, which shows who may have sent the script. */
void apply_applications(struct model *m, const struct observation *obs, struct node *n)
{
	struct clients *c = clients_obtain(n);

	c->answered_ms = m->now_ms;
	c->refused = obs->answer == ANSWER_MALFORMED ? ERROR_OTHER : obs->error;
	if (obs->answer == ANSWER_OK && !obs->arg)
		store_list(c, obs->u.applications, m->now_ms);
	else if (obs->answer != ANSWER_OK && obs->error != ERROR_BUSY)
		drop_list(c);
	m->changed |= TOPIC_VALUES;
}

/*
 * Returns the lowest used_memory of the last 30 s. INFO reports buffer sizes with a delay, so the
 * last used_memory may already include the grown buffers.
 */
static int64_t recent_min_memory(const struct node *n)
{
	float cells[MEMORY_CELLS], least = (float)n->info.used_memory_bytes;

	series_read(n->series, SERIES_MEMORY, n->info_at_ms, 0, 1, cells, MEMORY_CELLS);
	for (size_t i = 0; i < MEMORY_CELLS; i++)
		least = cells[i] < least ? cells[i] : least;
	return least > 0 && least < (float)CLIENT_FIGURE_MAX ? (int64_t)least : 0;
}

void clients_record_memory(struct node *n, const struct info_facts *f)
{
	if (f->client_buffers_bytes < BUFFERS_SMALL_BYTES)
		return;
	if (n->info_at_ms == 0)
		clients_obtain(n);
	else if (n->info.client_buffers_bytes < BUFFERS_SMALL_BYTES)
		clients_obtain(n)->unread.memory_before_bytes = recent_min_memory(n);
}

void clients_defer_doubled_event(struct model *m, struct node *n, const char *detail)
{
	struct clients *c = clients_obtain(n);

	text_format(c->doubled, sizeof(c->doubled), "%s", detail);
	c->doubled_ms = m->now_ms;
}

void clients_log_doubled_event(struct model *m, struct node *n)
{
	struct clients *c = n->clients;
	const struct application *a = c->listed_ms >= c->doubled_ms ? clients_largest(c) : NULL;
	char detail[240], client[160];

	text_format(detail, sizeof(detail), "%s", c->doubled);
	if (a) {
		client_text(a->name, a->user, a->host, client, sizeof(client));
		text_format(detail, sizeof(detail), "%s; %lld are of %s", c->doubled,
			    (long long)a->count, client);
	}
	c->doubled[0] = '\0';
	model_node_event(m, EVENT_CLIENTS_DOUBLED, n, detail);
}

void clients_expire(const struct model *m, struct node *n)
{
	if (n->clients->listed_ms != 0 && m->now_ms - n->clients->listed_ms > LIST_TTL_MS)
		drop_list(n->clients);
}
