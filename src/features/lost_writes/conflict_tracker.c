#include "features/lost_writes/conflict_tracker.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "app/app.h"
#include "features/lost_writes/old_stream.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "features/lost_writes/secure_pages.h"
#include "io/net/link_route.h"
#include "io/net/resolver.h"
#include "features/lost_writes/psync.h"
#include "features/lost_writes/tail.h"
#include "model/streak.h"
#include "features/lost_writes/write_store.h"
#include "model/lost_writes/stream_readers.h"

#define TIMEOUT_MS     5000
#define RETRY_MS       1000
#define QUICK_TRIES    2 /* immediate retries, before a busy master overwrites its backlog */
#define FREQUENT_TRIES 6
#define RARE_RETRY_MS  30000
#define EARLY_BYTES    ((size_t)64 * 1024 * 1024)
#define TRACK_PER_TICK 30000
#define LAG_MS         1000
#define RETURN_S       10
/* More frequent reconnects would be reported as a flapping replica. */
#define MOVE_INTERVAL_MS (RELINKS_GAP_MS + 5000)

struct conflict_tracker {
	const struct write_set *set;
	char marker[64];
	void (*on_update)(void *owner);
	void *owner;
	/* State of the COMMAND request, whose reply shows which arguments are keys. */
	struct resolver *resolver;
	struct link *link;
	struct key_rules *rules;
	char rules_error[200];
	/* State of the new master's replication stream. */
	struct key_changes *changes;
	struct secure_pages early; /* stream bytes received before the reply to COMMAND */
	size_t early_len;
	struct tail *tail;
	uint32_t master_id, source_id; /* the source is the master or one of its replicas */
	int64_t awaited, awaited_ms;   /* a recent offset of the master, and when it was noted */
	int64_t next_move_ms;          /* the stream moves to a replica no earlier than this */
	char replid[ID_BYTES];
	int64_t next; /* offset of the next byte */
	int failures; /* consecutive connections that delivered no data */
	int64_t retry_ms;
	bool lacks_slot;
	bool is_broken; /* tracking has failed permanently */
	char error[WITH_ADDRESSES(1, 200)];
	size_t tracked; /* number of lost writes whose keys were passed to key_changes_track */
};

static void notify(const struct conflict_tracker *f)
{
	if (f->on_update)
		f->on_update(f->owner);
}

static void close_tail(struct conflict_tracker *f, const char *reason)
{
	tail_close(f->tail, reason);
	f->tail = NULL;
}

static void give_up(struct conflict_tracker *f, const char *why)
{
	f->is_broken = true;
	text_format(f->error, sizeof(f->error), "%s", why);
	close_tail(f, why);
	secure_pages_free(&f->early);
	f->early_len = 0;
}

static void feed(struct conflict_tracker *f, const char *data, size_t len)
{
	if (f->changes) {
		if (!key_changes_feed(f->changes, data, len))
			give_up(
			    f, "it has changed too many keys, or sent a command that is too large");
	} else if (secure_pages_commit(&f->early, f->early_len + len)) {
		memcpy(f->early.data + f->early_len, data, len);
		f->early_len += len;
	} else {
		give_up(f, "it did not answer COMMAND in time");
	}
}

/* --- querying key positions with COMMAND ------------------------------------------------------ */

static void use_rules(struct conflict_tracker *f)
{
	f->changes = key_changes_new(f->rules, f->marker);
	if (f->early_len > 0)
		feed(f, f->early.data, f->early_len);
	secure_pages_free(&f->early);
	f->early_len = 0;
	f->rules_error[0] = '\0';
}

static void close_link(struct conflict_tracker *f)
{
	link_free(f->link);
	f->link = NULL;
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct conflict_tracker *f = owner;
	char error[150] = "its reply lists no commands";

	(void)l, (void)q, (void)arg, (void)tag, (void)failure, (void)sent_us, (void)recv_us;
	if (!reply)
		return;
	f->rules = key_rules_new(reply);
	if (reply->type == REPLY_ERROR)
		text_clean(error, sizeof(error), reply->str, reply->len);
	if (f->rules)
		use_rules(f);
	else
		text_format(f->rules_error, sizeof(f->rules_error), "COMMAND failed: %s", error);
	close_link(f);
	notify(f);
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct conflict_tracker *f = owner;

	(void)error;
	if (state == LINK_UP)
		link_ask_argv(l, 1, (const char *const[]){"COMMAND"}, 0);
	else if (state >= LINK_FAILED)
		text_format(f->rules_error, sizeof(f->rules_error), "%s",
			    reason ? reason : "its connection was lost");
}

static const char *master_name(void *owner)
{
	const struct conflict_tracker *f = owner;

	return f->set->name[0] ? f->set->name : NULL;
}

static void query_rules(struct conflict_tracker *f)
{
	const struct app *app = f->set->app;
	const struct node *master = model_node(app->model, f->master_id);
	struct link_config config = {
	    .loop = app->loop,
	    .resolver = f->resolver,
	    .timeout_ms = TIMEOUT_MS,
	    .callbacks = {.state = on_state, .reply = on_reply, .master = master_name},
	    .owner = f,
	};

	if (f->rules || !master)
		return;
	close_link(f);
	f->rules_error[0] = '\0';
	link_route_data_node(app->model, master, app->network->profiles, app->network->count,
			     &config);
	f->link = link_new(&config);
}

/* --- replication stream ----------------------------------------------------------------------- */

static void open_tail(struct conflict_tracker *f);

static bool on_data(const char *data, size_t len, void *owner)
{
	struct conflict_tracker *f = owner;

	f->failures = 0;
	f->error[0] = '\0';
	f->lacks_slot = false;
	f->next += (int64_t)len;
	feed(f, data, len);
	notify(f);
	return true;
}

static void on_ended(const char *why, void *owner)
{
	struct conflict_tracker *f = owner;
	enum tail_end cause = tail_end_cause(f->tail);

	f->lacks_slot = cause == TAIL_NO_SLOT;
	if (cause == TAIL_TOO_SLOW)
		f->failures = FREQUENT_TRIES;
	/* Copy `why` first, because close_tail frees it. */
	text_format(f->error, sizeof(f->error), "%s", why);
	close_tail(f, f->error);
	f->retry_ms = clock_mono_ms() + (f->failures < FREQUENT_TRIES ? RETRY_MS : RARE_RETRY_MS);
	if (f->failures < QUICK_TRIES)
		open_tail(f);
	notify(f);
}

/* True if n can continue the replication stream. The offset from n's last poll may be out of date,
 * so the connection checks again. */
static bool can_serve(struct conflict_tracker *f, const struct node *n, bool records_error)
{
	int64_t reached = n->info.master_repl_offset + 1;
	char why[sizeof(f->error)];

	if (!stream_readers_admit(&n->info, (struct reader_counts){0},
				  write_store_reader(f->set->store)->name)) {
		f->lacks_slot |= records_error;
		text_format(why, sizeof(why), "other redoubts already read its stream");
	} else if (psync_is_possible(n, f->replid, f->next < reached ? f->next : reached, why,
				     sizeof(why))) {
		return true;
	}
	if (records_error)
		text_format(f->error, sizeof(f->error), "%s", why);
	return false;
}

static const struct node *find_replica(struct conflict_tracker *f)
{
	const struct model *m = f->set->app->model;
	const struct group *g = model_group(m, f->set->divergence.group_id);

	FOR_EACH_MEMBER(n, m, g)
		if (node_says_replica(n) && strcmp(n->info.replid, f->replid) == 0 &&
		    can_serve(f, n, false))
			return n;
	return NULL;
}

static void read_from(struct conflict_tracker *f, const struct node *source)
{
	const struct app *app = f->set->app;
	struct tail_config config = {
	    .loop = app->loop,
	    .model = app->model,
	    .profiles = app->network->profiles,
	    .profile_count = app->network->count,
	    .node_id = source->id,
	    .reader = write_store_reader(f->set->store),
	    .reason = "lost writes must be checked for conflicts with newer ones",
	    .offset = f->next,
	    .data = on_data,
	    .ended = on_ended,
	    .owner = f};

	close_tail(f, "another server of the group feeds it now");
	f->source_id = source->id;
	f->awaited_ms = clock_mono_ms();
	snprintf(config.replid, sizeof(config.replid), "%s", f->replid);
	f->failures++;
	f->tail = tail_new(&config);
	if (f->set->stream)
		tail_defer(f->tail, f->set->stream->claim_ms);
}

/* Prefers the master, which has every byte first. A replica is the fallback: it has the same
 * stream, may have a larger backlog, and reading there does not affect min-replicas-to-write. */
static void open_tail(struct conflict_tracker *f)
{
	const struct node *source = model_node(f->set->app->model, f->master_id);

	if (f->is_broken)
		return;
	if (!f->set->may_read) {
		text_format(f->error, sizeof(f->error), STREAM_STOPPED_TEXT);
		return;
	}
	if (!source || !node_answers(source) || !can_serve(f, source, true))
		source = find_replica(f);
	if (source)
		read_from(f, source);
	else if (f->error[0] == '\0')
		text_format(f->error, sizeof(f->error), "it does not answer");
}

/* True if the stream lacks bytes that the master reported more than LAG_MS ago. */
static bool is_lagging(struct conflict_tracker *f, const struct node *master, int64_t now_ms)
{
	if (f->next > f->awaited) {
		f->awaited = master->info.master_repl_offset;
		f->awaited_ms = now_ms;
	}
	return now_ms - f->awaited_ms > LAG_MS;
}

/* Tracking can last for hours, and a reader that freezes meanwhile (SIGSTOP, a sleeping laptop)
 * would pause writes during the master's SHUTDOWN. So the stream moves to a replica, if the
 * master's backlog leaves enough time to return when that replica lags. */
static void reconsider_source(struct conflict_tracker *f, int64_t now_ms)
{
	const struct node *master = model_node(f->set->app->model, f->master_id), *replica;

	if (!master || !node_says_master(master))
		return;
	if (f->source_id != master->id) {
		if (is_lagging(f, master, now_ms) && can_serve(f, master, false))
			read_from(f, master);
	} else if (!f->on_update && now_ms >= f->next_move_ms &&
		   f->next > master->info.master_repl_offset &&
		   master->repl_rate_bytes_s * RETURN_S < (double)master->info.backlog_size_bytes &&
		   (replica = find_replica(f))) {
		f->next_move_ms = now_ms + MOVE_INTERVAL_MS;
		f->failures = 0;
		read_from(f, replica);
	}
}

/* Handles another failover or a restart, after which the stream continues under a new replication
 * id, possibly from an earlier offset. */
static void switch_to_new_master(struct conflict_tracker *f)
{
	const struct model *m = f->set->app->model;
	const struct group *g = model_group(m, f->set->divergence.group_id);
	const struct node *master = g ? model_node(m, g->master_id) : NULL;

	if (!master || !node_says_master(master) || master->info.second_repl_offset <= 0 ||
	    strcmp(master->info.replid2, f->replid) != 0)
		return;
	if (f->next > master->info.second_repl_offset) {
		f->next = master->info.second_repl_offset;
		if (f->changes && f->next >= f->set->divergence.offset)
			key_changes_rewind(f->changes);
		else
			give_up(f, "another failover has undone writes from before this one");
	}
	snprintf(f->replid, sizeof(f->replid), "%s", master->info.replid);
	f->master_id = master->id;
	f->failures = 0;
	f->retry_ms = f->next_move_ms = f->awaited = 0;
	close_tail(f, "the master has changed");
	query_rules(f);
}

/* Limits memory use: adds the lost writes' keys to the index, then stops it from growing. Untracked
 * keys of later lost writes cannot be checked for conflicts. */
static void narrow_index(struct conflict_tracker *f)
{
	struct footprint footprint = {0};
	size_t end = f->tracked + TRACK_PER_TICK;
	struct buffered_write w;

	for (; f->tracked < end && write_buffer_at(f->set->buffer, f->tracked, &w); f->tracked++) {
		footprint_find(&footprint, f->rules, &w);
		for (size_t i = 0; i < footprint.count; i++)
			key_changes_track(f->changes, &footprint.keys[i]);
	}
	footprint_done(&footprint);
	if (f->tracked == write_buffer_count(f->set->buffer))
		key_changes_narrow(f->changes);
}

void conflict_tracker_tick(struct conflict_tracker *f)
{
	if (!f || f->is_broken)
		return;
	if (write_set_has_gap(f->set)) {
		give_up(f, "some of the old master's writes are missing");
		return;
	}
	if (!f->set->may_read)
		close_tail(f, STREAM_STOPPED_TEXT);
	switch_to_new_master(f);
	if (f->tail)
		reconsider_source(f, clock_mono_ms());
	else if (clock_mono_ms() >= f->retry_ms)
		open_tail(f);
	/* During a give-back (`busy`), another thread may be reading the write buffer. */
	if (f->changes && key_changes_is_full(f->changes) && !f->set->busy)
		narrow_index(f);
}

/* --- public functions ------------------------------------------------------------------------- */

void conflict_tracker_listen(struct conflict_tracker *f, void (*on_update)(void *owner),
			     void *owner)
{
	f->on_update = on_update;
	f->owner = owner;
	if (!on_update)
		return;
	if (f->rules_error[0])
		query_rules(f);
	if (!f->tail)
		open_tail(f);
}

void conflict_tracker_detach(struct conflict_tracker *f)
{
	const struct node *source =
	    f && f->tail ? model_node(f->set->app->model, f->source_id) : NULL;

	if (!source)
		return;
	close_tail(f, STREAM_DETACHED_TEXT);
	read_from(f, source);
}

const char *conflict_tracker_marker(const struct conflict_tracker *f)
{
	return f->marker;
}

const struct key_rules *conflict_tracker_rules(const struct conflict_tracker *f)
{
	return f->rules;
}

struct key_changes *conflict_tracker_changes(const struct conflict_tracker *f)
{
	return f->changes;
}

bool conflict_tracker_has_reached(const struct conflict_tracker *f, const char *replid,
				  int64_t offset)
{
	return f->changes && !f->is_broken && strcmp(f->replid, replid) == 0 && f->next > offset;
}

bool conflict_tracker_lacks_slot(const struct conflict_tracker *f)
{
	return f && f->lacks_slot && !(f->tail && tail_was_admitted(f->tail));
}

const char *conflict_tracker_error(const struct conflict_tracker *f)
{
	if (!f->rules)
		return f->rules_error[0] ? f->rules_error : NULL;
	return f->tail || f->error[0] == '\0' ? NULL : f->error;
}

size_t conflict_tracker_bytes(const struct conflict_tracker *f)
{
	return !f ? 0 : f->changes ? key_changes_bytes(f->changes) : f->early_len;
}

struct conflict_tracker *conflict_tracker_new(const struct write_set *s)
{
	struct conflict_tracker *f = mem_alloc(sizeof(*f));

	f->set = s;
	f->master_id = s->divergence.new_id;
	f->next = s->divergence.offset;
	f->resolver = resolver_new(s->app->loop);
	snprintf(f->replid, sizeof(f->replid), "%s", s->divergence.new_replid);
	snprintf(f->marker, sizeof(f->marker),
		 "redoubt:given:keys:%llx:", (unsigned long long)divergence_id(&s->divergence));
	if (!secure_pages_reserve(&f->early, EARLY_BYTES))
		give_up(f, "no memory left");
	if (f->replid[0] == '\0')
		give_up(
		    f, "its replication history does not reach the point where these writes began");
	query_rules(f);
	open_tail(f);
	return f;
}

void conflict_tracker_free(struct conflict_tracker *f)
{
	if (!f)
		return;
	close_tail(f, "no lost writes await a decision here");
	close_link(f);
	resolver_free(f->resolver);
	secure_pages_free(&f->early);
	key_changes_free(f->changes);
	key_rules_free(f->rules);
	free(f);
}
