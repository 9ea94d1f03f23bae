#include "features/lost_writes/peer_writes.h"

#include <dirent.h>
#include <errno.h>
#include <ev.h>
#include <fcntl.h>
#include <jansson.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "app/app.h"
#include "app/history/history_store.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/control_socket.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/service_command.h"
#include "features/lost_writes/write_store.h"
#include "io/net/local_socket.h"
#include "model/lost_writes/lost_writes.h"

#define PEER_EXITED_TEXT "the redoubt that kept them has ended"

#define FIRST_POLL_MS    2000 /* gives redoubt time to discover the masters */
#define POLL_INTERVAL_MS 10000
#define FAST_INTERVAL_MS 1000 /* while another process may have writes */
#define REPLY_TIMEOUT_MS 3000
#define PEERS_MAX        16
#define REPLY_MAX_BYTES  (256 * 1024)

struct peer_connection {
	struct peer_poller *poller;
	char socket_name[CONTROL_SOCKET_NAME_BYTES];
	char user[SERVICE_USER_BYTES]; /* as in struct scan_result */
	int fd;
	ev_io readable;
	struct buf in;
};

struct scan_result {
	char socket_name[CONTROL_SOCKET_NAME_BYTES];
	char user[SERVICE_USER_BYTES]; /* the owner of a shared service's socket, or "" */
	int fd; /* the socket; -1 if the process may be running, but is unreachable */
};

/* A background job lists the sockets and connects to them, because their directory may be on a slow
 * disk. */
struct scan {
	struct peer_poller *poller;          /* must not be used in the background thread */
	char shared[HISTORY_PATH_BYTES];     /* directory of a shared history; "": none */
	char request[WITH_ADDRESSES(2, 32)]; /* one that needs no reply; "": a round of polls */
	bool is_listed;
	struct scan_result *items;
	size_t count, cap, connected;
};

struct peer_poller {
	struct app *app;
	struct background_job *job;                 /* NULL: no scan runs */
	struct background_job *stop_job;            /* of peer_poller_stop_streams, or NULL */
	struct peer_connection *pending[PEERS_MAX]; /* peers that have not replied yet */
	size_t count;
	uint32_t round;
	int64_t next_ms, began_ms, sent_ms;
	bool all_replied;
};

/* True once every other redoubt process has replied at least once. */
static bool all_peers_replied(const struct app *app)
{
	const struct peer_poller *poller = app->keeper->peer_poller;

	return poller && poller->all_replied;
}

static bool has_writes(const struct kept_facts *f)
{
	return lost_writes_are_undecided(f) && f->writes > 0;
}

static bool is_decided(const struct kept_facts *f)
{
	return f->state == LOST_WRITES_RESTORED || f->state == LOST_WRITES_SAVED ||
	       f->state == LOST_WRITES_DISMISSED;
}

bool write_set_is_remote(const struct write_set *s)
{
	return s->divergence.replid[0] == '\0';
}

/* --- lost writes from the previous session ---------------------------------------------------- */

static void import_entry(struct app *app, const struct group *g, const struct kept_writes *k)
{
	struct kept_facts facts = k->facts;
	struct write_set *s;

	facts.group_id = g->id;
	s = write_set_new_remote(app, keeper_store(app), write_store_new_id(keeper_store(app)),
				 &facts);
	if (!endpoint_is_set(&s->old_master)) /* the node is no longer in the model */
		endpoint_parse(&s->old_master, k->old_master, 0);
	s->reported = s->facts;
	s->is_reported = true;
	if (facts.state == LOST_WRITES_ELSEWHERE)
		s->keeper_seen_ms = clock_mono_ms();
	if (has_writes(&facts))
		lost_writes_mark_gone(&s->facts, PEER_EXITED_TEXT);
	write_store_add(keeper_store(app), s);
}

void peer_writes_import(struct app *app)
{
	if (!all_peers_replied(app))
		return;
	FOR_EACH_DEPLOYMENT(d, app->model)
		for (size_t i = 0; i < d->group_count; i++) {
			const struct group *g = d->groups[i];

			for (size_t j = 0; j < g->kept_count; j++)
				if (lost_writes_entry_is_open(&g->kept[j]) &&
				    !write_store_by_divergence(keeper_store(app),
							       g->kept[j].facts.divergence_id))
					import_entry(app, g, &g->kept[j]);
		}
}

/* True if the previous session has left writes of two masters that are discovered by now. */
static bool history_has_writes(const struct model *m)
{
	FOR_EACH_DEPLOYMENT(d, m)
		for (size_t i = 0; i < d->group_count; i++) {
			const struct kept_writes *k = lost_writes_latest_open(d->groups[i], NULL);

			if (k && k->facts.old_master_id != 0 && k->facts.new_master_id != 0)
				return true;
		}
	return false;
}

/* True if the operator is shown writes that another process may keep. */
static bool expects_peer_writes(const struct app *app)
{
	if (!all_peers_replied(app))
		return history_has_writes(app->model);
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		const struct write_set *s = write_store_at(keeper_store(app), i);
		bool is_elsewhere =
		    s->facts.state == LOST_WRITES_ELSEWHERE && s->keeper_seen_ms != 0;

		if (is_elsewhere || write_set_is_kept_by_peer(s))
			return true;
	}
	return false;
}

/* --- reports from other redoubt processes ----------------------------------------------------- */

/* Finds the report's group by the addresses of both masters. With Sentinels the master name must
 * match too, because two deployments may use the same addresses. */
static bool find_group(const struct app *app, const struct peer_writes_report *r,
		       struct kept_facts *out)
{
	FOR_EACH_DEPLOYMENT(d, app->model) {
		const struct node *old = model_find_node(app->model, d->id, &r->old_master);
		const struct node *new = model_find_node(app->model, d->id, &r->new_master);
		const struct group *g = new ? model_group(app->model, new->group_id) : NULL;

		if (!old || !g || (d->kind == KIND_SENTINEL && strcmp(g->name, r->name) != 0))
			continue;
		out->group_id = g->id;
		out->old_master_id = old->id;
		out->new_master_id = new->id;
		return true;
	}
	return false;
}

static void adopt_report(struct write_set *s, const struct peer_writes_report *r)
{
	struct kept_facts facts = r->facts;

	facts.group_id = s->facts.group_id;
	facts.old_master_id = s->facts.old_master_id;
	facts.new_master_id = s->facts.new_master_id;
	s->facts = facts;
	s->peer_round = r->round;
	snprintf(s->socket_name, sizeof(s->socket_name), "%s", r->socket_name);
	memcpy(s->service_command, r->service_command, sizeof(s->service_command));
}

static void add_remote_set(struct app *app, const struct peer_writes_report *r)
{
	struct kept_facts facts = r->facts;
	struct write_set *s;

	/* While the old master still accepts writes, this process reads them itself and ignores
	 * the other redoubt's report. */
	if (facts.state == LOST_WRITES_GROWING || !lost_writes_are_undecided(&facts) ||
	    !find_group(app, r, &facts))
		return;
	s = write_set_new_remote(app, keeper_store(app), write_store_new_id(keeper_store(app)),
				 &facts);
	adopt_report(s, r);
	write_store_add(keeper_store(app), s);
}

/* This process's copy of the lost writes. With the kind of report, it decides the reaction. */
enum holding {
	HOLDS_STREAM,    /* it is still reading the old master's writes */
	HOLDS_WRITES,    /* it stores them, and no operator has decided */
	HOLDS_REMAINDER, /* it stores them, and has run a give-back that left some */
	KNOWS_DECISION,  /* it stores none, and an operator has decided on some or all */
	KNOWS_READER,    /* it has only seen that another redoubt reads the old master */
	KNOWS_STATUS,    /* it shows a peer's report, or that the writes are gone */
	KNOWS_NO_KEEPER, /* it stores none, and no peer has reported any */
};

enum reaction {
	IGNORE_REPORT,
	MIRROR_REPORT, /* wipe any stored writes, and show the peer's status from now on */
	CLOSE_SET,     /* wipe the stored writes, and record the decision as this process's own */
};

static enum holding holding_of(const struct write_set *s)
{
	enum lost_writes_state state = s->facts.state;

	if (is_decided(&s->facts))
		return s->buffer ? HOLDS_REMAINDER : KNOWS_DECISION;
	if (s->buffer)
		return state == LOST_WRITES_GROWING ? HOLDS_STREAM : HOLDS_WRITES;
	if (state == LOST_WRITES_ELSEWHERE)
		return KNOWS_READER;
	return s->socket_name[0] || state == LOST_WRITES_GONE ? KNOWS_STATUS : KNOWS_NO_KEEPER;
}

static bool is_mirrored_peer(const struct write_set *s, const char *socket_name)
{
	return strcmp(s->socket_name, socket_name) == 0;
}

/* Two readers stop at slightly different offsets, so a difference of 1/64 does not count. The bytes
 * of LOST_WRITES_ELSEWHERE include heartbeats, and cannot be compared. */
static bool peer_missed_writes(const struct kept_facts *own, const struct kept_facts *peer)
{
	return own->state != LOST_WRITES_ELSEWHERE && peer->bytes + peer->bytes / 64 < own->bytes;
}

/* The peer reports that an operator has given back, saved or dismissed the writes. */
static enum reaction react_to_decision(const struct write_set *s, const struct kept_facts *peer)
{
	if (s->busy || !lost_writes_are_undecided(&s->facts) || peer_missed_writes(&s->facts, peer))
		return IGNORE_REPORT;
	switch (holding_of(s)) {
	case HOLDS_STREAM:
		return IGNORE_REPORT;
	case HOLDS_WRITES:
		/* Only the process that ran a give-back knows which writes remain. */
		return peer->left > 0 ? MIRROR_REPORT : CLOSE_SET;
	case HOLDS_REMAINDER:
		return peer->left > 0 ? IGNORE_REPORT : CLOSE_SET;
	case KNOWS_DECISION:
		return peer->left < s->facts.left ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_READER:
	case KNOWS_STATUS:
	case KNOWS_NO_KEEPER:
		break;
	}
	return MIRROR_REPORT;
}

/* The peer reports writes on which nobody has decided. The peer with the most bytes is mirrored. */
static enum reaction react_to_status(const struct write_set *s, const struct peer_writes_report *r)
{
	bool is_update = is_mirrored_peer(s, r->socket_name);
	bool has_more = r->facts.bytes > s->facts.bytes;

	switch (holding_of(s)) {
	case KNOWS_READER:
		return is_update || has_writes(&r->facts) ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_STATUS:
		return is_update || has_more ? MIRROR_REPORT : IGNORE_REPORT;
	case KNOWS_NO_KEEPER:
		/* While the old master accepts writes, this process can still read them itself. */
		return has_more && r->facts.state != LOST_WRITES_GROWING ? MIRROR_REPORT
									 : IGNORE_REPORT;
	case HOLDS_STREAM:
	case HOLDS_WRITES:
	case HOLDS_REMAINDER:
	case KNOWS_DECISION:
		break;
	}
	return IGNORE_REPORT;
}

static void note_round(struct write_set *s, const struct peer_writes_report *r)
{
	if (is_mirrored_peer(s, r->socket_name))
		s->peer_round = r->round;
	else if (has_writes(&r->facts))
		s->other_peer_round = r->round;
}

void peer_writes_handle_report(struct app *app, const struct peer_writes_report *r)
{
	struct write_set *s = write_store_by_divergence(keeper_store(app), r->facts.divergence_id);

	if (!s) {
		add_remote_set(app, r);
		return;
	}
	note_round(s, r);
	switch (is_decided(&r->facts) ? react_to_decision(s, &r->facts) : react_to_status(s, r)) {
	case IGNORE_REPORT:
		break;
	case MIRROR_REPORT:
		write_buffer_free(s->buffer);
		s->buffer = NULL;
		adopt_report(s, r);
		break;
	case CLOSE_SET:
		s->facts.writes = r->facts.writes;
		write_set_change_state(s, r->facts.state, 0, "");
		break;
	}
}

/* Handles a redoubt process that is running but did not answer on its socket `socket_name`. The
 * lost writes that it reported earlier are assumed to still exist. */
static void handle_timeout(struct app *app, const char *socket_name, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		struct write_set *s = write_store_at(keeper_store(app), i);

		if (is_mirrored_peer(s, socket_name))
			s->peer_round = round;
	}
}

/* Ends a round of polling the other redoubt processes. Lost writes that another process had are
 * marked as gone if no process reported them in this round. */
static void end_round(struct app *app, uint32_t round)
{
	for (size_t i = 0; i < write_store_count(keeper_store(app)); i++) {
		struct write_set *s = write_store_at(keeper_store(app), i);

		if (!write_set_is_kept_by_peer(s) || s->peer_round == round)
			continue;
		if (s->other_peer_round == round) {
			/* Another process has the writes too. Reset the size, so that its next
			 * report is adopted. */
			s->facts.bytes = 0;
			continue;
		}
		lost_writes_mark_gone(&s->facts, PEER_EXITED_TEXT);
		s->socket_name[0] = s->service_command[0] = '\0';
	}
}

/* --- replies ---------------------------------------------------------------------------------- */

static int64_t number_of(const json_t *o, const char *name)
{
	const json_t *value = json_object_get(o, name);
	int64_t number = json_is_integer(value) ? json_integer_value(value) : 0;

	return number > 0 ? number : 0;
}

static void parse_text(const json_t *o, const char *name, char *out, size_t size)
{
	const char *text = json_string_value(json_object_get(o, name));

	text_clean(out, size, text ? text : "", text ? strlen(text) : 0);
}

static bool parse_endpoint(const json_t *o, const char *name, struct endpoint *out)
{
	char text[ENDPOINT_TEXT_BYTES];

	parse_text(o, name, text, sizeof(text));
	return endpoint_parse(out, text, 0);
}

/* Returns 0 if there is no such time. */
static int64_t wall_ms_of(const json_t *o, const char *name)
{
	char text[CLOCK_ISO_BYTES];
	int64_t wall_ms;

	parse_text(o, name, text, sizeof(text));
	return clock_parse_iso(text, &wall_ms) && wall_ms > 0 ? wall_ms : 0;
}

static bool parse_state(const json_t *o, enum lost_writes_state *out)
{
	char name[16];

	parse_text(o, "state", name, sizeof(name));
	for (int state = LOST_WRITES_NONE; state <= LOST_WRITES_DISMISSED; state++)
		if (strcmp(lost_writes_state_name((enum lost_writes_state)state), name) == 0) {
			*out = (enum lost_writes_state)state;
			return true;
		}
	return false;
}

static void parse_report(const struct peer_connection *peer, const char *line)
{
	json_t *o = json_loads(line, 0, NULL);
	struct peer_writes_report r = {.socket_name = peer->socket_name,
				       .round = peer->poller->round,
				       .facts = {.divergence_id = number_of(o, "parting"),
						 .writes = number_of(o, "writes"),
						 .bytes = number_of(o, "bytes"),
						 .left = number_of(o, "left"),
						 .lost_bytes = number_of(o, "lost_bytes"),
						 .since_ms = number_of(o, "since_ms"),
						 .until_ms = number_of(o, "until_ms")}};
	char command[SERVICE_COMMAND_BYTES];

	parse_text(o, "command", command, sizeof(command));
	service_command_with_sudo(peer->user, command, r.service_command);
	r.facts.deadline_wall_ms = wall_ms_of(o, "deadline");
	r.facts.lost_at_least = json_is_true(json_object_get(o, "lost_at_least"));
	parse_text(o, "name", r.name, sizeof(r.name));
	parse_text(o, "reason", r.facts.why, sizeof(r.facts.why));
	if (r.facts.divergence_id != 0 && parse_state(o, &r.facts.state) &&
	    parse_endpoint(o, "old_master", &r.old_master) &&
	    parse_endpoint(o, "new_master", &r.new_master))
		peer_writes_handle_report(peer->poller->app, &r);
	json_decref(o);
}

/* Parses the complete lines received so far. Returns true at the end of the reply. */
static bool parse_lines(struct peer_connection *peer)
{
	bool is_complete = false;
	char *end;

	while (!is_complete && peer->in.len > 0 &&
	       (end = memchr(peer->in.data, '\n', peer->in.len))) {
		*end = '\0';
		is_complete = peer->in.data[0] == CONTROL_END;
		if (peer->in.data[0] == CONTROL_PRINT)
			parse_report(peer, peer->in.data + 1);
		buf_consume(&peer->in, (size_t)(end - peer->in.data) + 1);
	}
	return is_complete;
}

/* --- polling ---------------------------------------------------------------------------------- */

static void close_peer(struct peer_connection *peer)
{
	ev_io_stop(peer->poller->app->loop, &peer->readable);
	close(peer->fd);
	buf_free(&peer->in);
	free(peer);
}

static void remove_peer(struct peer_connection *peer)
{
	struct peer_poller *poller = peer->poller;

	for (size_t i = 0; i < poller->count; i++)
		if (poller->pending[i] == peer) {
			poller->pending[i] = poller->pending[--poller->count];
			break;
		}
	close_peer(peer);
}

static void on_readable(struct ev_loop *loop, ev_io *w, int events)
{
	struct peer_connection *peer = w->data;
	char data[4096];
	ssize_t got = read(peer->fd, data, sizeof(data));

	(void)loop;
	(void)events;
	if (got < 0 && (errno == EAGAIN || errno == EINTR))
		return;
	if (got > 0)
		buf_add(&peer->in, data, (size_t)got);
	if (got <= 0) /* the peer closed the connection, for example at its client limit */
		handle_timeout(peer->poller->app, peer->socket_name, peer->poller->round);
	if (got <= 0 || parse_lines(peer) || peer->in.len > REPLY_MAX_BYTES)
		remove_peer(peer);
}

static void send_request(struct peer_poller *poller, const struct scan_result *found)
{
	static const char request[] = "known\n";
	const char *socket_name = found->socket_name;
	int fd = found->fd;
	struct peer_connection *peer;

	if (fd < 0) {
		handle_timeout(poller->app, socket_name, poller->round);
		return;
	}
	peer = mem_alloc(sizeof(*peer));
	peer->poller = poller;
	peer->fd = fd;
	memcpy(peer->user, found->user, sizeof(peer->user));
	snprintf(peer->socket_name, sizeof(peer->socket_name), "%.*s",
		 CONTROL_SOCKET_NAME_BYTES - 1, socket_name);
	ev_io_init(&peer->readable, on_readable, fd, EV_READ);
	peer->readable.data = peer;
	poller->pending[poller->count++] = peer;
	if (fcntl(fd, F_SETFL, O_NONBLOCK) != 0 ||
	    write(fd, request, sizeof(request) - 1) != sizeof(request) - 1) {
		handle_timeout(poller->app, socket_name, poller->round);
		remove_peer(peer);
		return;
	}
	ev_io_start(poller->app->loop, &peer->readable);
}

static void connect_to(struct scan *s, const char *directory, const char *socket_name,
		       bool is_shared)
{
	char path[4096 + 300];
	struct scan_result c = {.fd = -1};
	uid_t owner;

	snprintf(path, sizeof(path), "%s/%s", directory, socket_name);
	errno = 0;
	if (s->connected < PEERS_MAX)
		c.fd = is_shared ? local_socket_connect_shared(directory, path, &owner)
				 : local_socket_connect(path);
	/* These two errors mean that the process has exited. Other errors may be temporary. */
	if (c.fd < 0 && (errno == ECONNREFUSED || errno == ENOENT))
		return;
	if (c.fd >= 0 && is_shared)
		service_command_user(owner, c.user);
	text_format(c.socket_name, sizeof(c.socket_name), "%s", socket_name);
	s->connected += c.fd >= 0;
	*MEM_APPEND(s->items, s->count, s->cap) = c;
}

/* Returns false if the directory cannot be listed. */
static bool connect_in(struct scan *s, const char *directory, bool is_shared)
{
	char own[CONTROL_SOCKET_NAME_BYTES];
	const struct dirent *entry;
	DIR *dir = opendir(directory);

	snprintf(own, sizeof(own), CONTROL_SOCKET_PREFIX "%ld" CONTROL_SOCKET_SUFFIX,
		 (long)getpid());
	while (dir && (entry = readdir(dir)))
		if (control_socket_name_matches(entry->d_name) &&
		    strlen(entry->d_name) < CONTROL_SOCKET_NAME_BYTES &&
		    strcmp(entry->d_name, own) != 0)
			connect_to(s, directory, entry->d_name, is_shared);
	if (dir)
		closedir(dir);
	return dir != NULL;
}

static void connect_all(void *data)
{
	struct scan *s = data;
	struct buf err = BUF_INIT;
	char directory[4096];

	s->is_listed =
	    local_socket_dir(directory, sizeof(directory), &err) && connect_in(s, directory, false);
	if (s->shared[0])
		connect_in(s, s->shared, true);
	buf_free(&err);
}

static void free_scan(void *data)
{
	struct scan *s = data;

	for (size_t i = 0; i < s->count; i++)
		if (s->items[i].fd >= 0)
			close(s->items[i].fd);
	free(s->items);
	free(s);
}

static void send_requests(void *data)
{
	struct scan *s = data;
	struct peer_poller *poller = s->poller;

	poller->job = NULL;
	poller->round++;
	poller->sent_ms = s->is_listed ? clock_mono_ms() : 0;
	for (size_t i = 0; i < s->count; i++)
		send_request(poller, &s->items[i]);
	s->count = 0;
	free_scan(s);
}

static bool is_due(const struct peer_poller *poller, int64_t now_ms)
{
	if (poller->job || poller->sent_ms != 0)
		return false;
	if (now_ms >= poller->next_ms)
		return true;
	return now_ms - poller->began_ms >= FAST_INTERVAL_MS && expects_peer_writes(poller->app);
}

void peer_poller_tick(struct peer_poller *poller)
{
	int64_t now_ms = clock_mono_ms();

	if (!poller)
		return;
	if (is_due(poller, now_ms)) {
		struct scan *s = mem_alloc(sizeof(*s));

		s->poller = poller;
		if (poller->app->history)
			memcpy(s->shared, history_location(poller->app->history)->shared,
			       sizeof(s->shared));
		poller->began_ms = now_ms;
		poller->next_ms = now_ms + POLL_INTERVAL_MS;
		poller->job =
		    background_job_start(poller->app->loop, connect_all, send_requests, s);
	}
	while (poller->count > 0 && now_ms - poller->sent_ms > REPLY_TIMEOUT_MS) {
		struct peer_connection *peer = poller->pending[--poller->count];

		handle_timeout(poller->app, peer->socket_name, poller->round);
		close_peer(peer);
	}
	if (poller->sent_ms != 0 && poller->count == 0) {
		poller->sent_ms = 0;
		poller->all_replied = true;
		end_round(poller->app, poller->round);
	}
}

/* --- stopping streams ------------------------------------------------------------------------- */

static void tell_all(void *data)
{
	struct scan *s = data;

	connect_all(s);
	for (size_t i = 0; i < s->count; i++)
		if (s->items[i].fd >= 0)
			dprintf(s->items[i].fd, "%s", s->request);
}

static void end_stop(void *data)
{
	struct scan *s = data;

	s->poller->stop_job = NULL;
	free_scan(s);
}

void peer_poller_stop_streams(struct peer_poller *poller, const struct deployment *d,
			      const struct group *g)
{
	const struct group *any = g || d->group_count == 0 ? g : d->groups[0];
	const struct node *master =
	    poller && any ? model_node(poller->app->model, any->master_id) : NULL;
	char addr[ENDPOINT_TEXT_BYTES];

	if (!master || poller->stop_job)
		return;
	struct scan *s = mem_alloc(sizeof(*s));

	s->poller = poller;
	text_format(s->request, sizeof(s->request), "stop-streams\t\t%s\t%s\n", g ? g->name : "",
		    endpoint_format(&master->addr, addr));
	poller->stop_job = background_job_start(poller->app->loop, tell_all, end_stop, s);
}

/* --- setup and cleanup ------------------------------------------------------------------------ */

struct peer_poller *peer_poller_new(struct app *app)
{
	struct peer_poller *poller = mem_alloc(sizeof(*poller));

	poller->app = app;
	poller->next_ms = clock_mono_ms() + FIRST_POLL_MS;
	return poller;
}

void peer_poller_free(struct peer_poller *poller)
{
	if (!poller)
		return;
	background_job_cancel(poller->job, 0, free_scan);
	background_job_cancel(poller->stop_job, 0, free_scan);
	while (poller->count > 0)
		close_peer(poller->pending[--poller->count]);
	free(poller);
}
