/* The replication streams of the rig's servers; see outage_stream.h. */
#include "outage_stream.h"

#include "base/mem.h"
#include "base/text.h"
#include "kept_streams.h"
#include "outage_rig_private.h"

enum { HISTORIES_MAX = 16, READERS_MAX = 32, NO_DB = -1, PUBLISH_MIN_BYTES = 64 };

/* The stream of one replication id from offset 1 on, including the part that it has inherited. */
struct replid_stream {
	int replid, db;
	struct buf bytes;
};

struct reader {
	int connection_id, replid;
	size_t sent;
};

struct streams streams;
static struct replid_stream histories[HISTORIES_MAX];
static struct reader readers[READERS_MAX];
static size_t history_count, reader_count;
static struct buf infos[OUTAGE_MEMBERS];

/* --- the bytes -------------------------------------------------------------------------------- */

static struct replid_stream *find_history(int replid)
{
	for (size_t i = 0; i < history_count; i++)
		if (histories[i].replid == replid)
			return &histories[i];
	return NULL;
}

/* outage.c advances the offsets without content. Pings and Sentinel messages stand for that. */
static void fill_to(struct replid_stream *h, int offset)
{
	int missing = offset - (int)h->bytes.len;

	if (missing >= PUBLISH_MIN_BYTES && h->db > 0) {
		stream_add(&h->bytes, "SELECT 0");
		h->db = 0;
		missing = offset - (int)h->bytes.len;
	}
	if (missing >= PUBLISH_MIN_BYTES) {
		static const char head[] = "*3\r\n$7\r\nPUBLISH\r\n$18\r\n__sentinel__:hello\r\n";
		int rest = missing - (int)strlen(head) - (int)strlen("$\r\n\r\n");
		int len = rest - snprintf(NULL, 0, "%d", rest);

		len = rest - snprintf(NULL, 0, "%d", len);
		buf_addf(&h->bytes, "%s$%d\r\n%0*d\r\n", head, len, len, 0);
	}
	while ((int)h->bytes.len < offset)
		stream_add(&h->bytes, "PING");
	if ((int)h->bytes.len != offset)
		abort();
}

static struct replid_stream *history_of_master(const struct outage_server *s)
{
	struct replid_stream *h = find_history(s->memory.replid),
			     *parent = find_history(s->replid2);

	if (!h) {
		if (history_count == HISTORIES_MAX)
			abort();
		h = &histories[history_count++];
		*h = (struct replid_stream){.replid = s->memory.replid, .db = NO_DB};
		if (parent)
			buf_add(&h->bytes, parent->bytes.data, (size_t)s->fork_offset);
	}
	fill_to(h, s->memory.offset);
	return h;
}

/* --- the backlog and its readers -------------------------------------------------------------- */

static void update_backlog(int server)
{
	struct outage_server *s = &rig.o.servers[server];

	if (s->upstream == AS_MASTER && s->has_backlog)
		history_of_master(s);
	if (s->has_backlog && s->memory.offset - s->backlog_start > streams.backlog_bytes)
		s->backlog_start = s->memory.offset - streams.backlog_bytes;
	buf_reset(&infos[server]);
	buf_addf(&infos[server], "%s# Replication\r\nrepl_backlog_size:%d\r\n",
		 streams.info[server] ? streams.info[server] : "", streams.backlog_bytes);
	rig.servers[server].info = buf_str(&infos[server]);
}

static struct reader *find_reader(const struct rig_connection *c)
{
	for (size_t i = 0; i < READERS_MAX; i++)
		if (readers[i].connection_id == c->id)
			return &readers[i];
	return NULL;
}

/* A server disconnects its replicas when its replication id changes. */
static void feed_reader(struct rig_connection *c)
{
	const struct outage_server *s = &rig.o.servers[c->server];
	struct reader *r = find_reader(c);

	if (!r || s->state != IS_RUNNING || streams.is_stalled[c->server])
		return;
	if (s->memory.replid != r->replid) {
		c->is_closing = true;
	} else if (r->sent < (size_t)s->memory.offset) {
		buf_add(&c->out, find_history(r->replid)->bytes.data + r->sent,
			(size_t)s->memory.offset - r->sent);
		r->sent = (size_t)s->memory.offset;
	}
}

static void update_streams(void)
{
	for (int i = 0; i < rig.o.count; i++)
		update_backlog(i);
	rig_each_connection(feed_reader);
}

/* replication.c:masterTryPartialResynchronization. `held` is the last offset that the reader has. */
static bool can_continue(const struct outage_server *s, long replid, long held)
{
	bool knows_id =
	    replid == s->memory.replid || (replid == s->replid2 && held <= s->fork_offset);

	return knows_id && s->has_backlog && held >= s->backlog_start && held <= s->memory.offset;
}

static void psync(const struct rig_command *c)
{
	const struct outage_server *s = &rig.o.servers[c->server];
	long held = strtol(c->argv[2], NULL, 10) - 1;
	bool continues;
	char who[64];

	update_streams();
	continues = can_continue(s, strtol(c->argv[1], NULL, 10), held);
	text_format(who, sizeof(who), "%s > %s", c->from->owner->name,
		    outage_name(&rig.o, c->server));
	transcript_add(who, "PSYNC from %ld of %d%s", held + 1, s->memory.offset,
		       continues ? "" : " CAUSES A FULL RESYNC");
	if (!continues) {
		buf_addf(&c->from->out, "+FULLRESYNC %040d %d\r\n", s->memory.replid,
			 s->memory.offset);
		return;
	}
	buf_addf(&c->from->out, "+CONTINUE %040d\r\n", s->memory.replid);
	c->from->is_replica = true;
	readers[reader_count++ % READERS_MAX] =
	    (struct reader){c->from->id, s->memory.replid, (size_t)held};
	feed_reader(c->from);
}

/* --- claims on a server's slots for readers --------------------------------------------------- */

/* Such a connection never becomes a replica, so its replica_name holds the channel. */
static void count_claims(const struct rig_command *c)
{
	buf_addf(&c->from->out, "*%d\r\n", 2 * (c->argc - 2));
	for (int i = 2; i < c->argc; i++) {
		int count = 0;

		FOR_EACH_CONNECTION(other, c->server)
		count += strcmp(other->public.replica_name, c->argv[i]) == 0;
		reply_text(&c->from->out, "%s", c->argv[i]);
		buf_addf(&c->from->out, ":%d\r\n", count);
	}
}

static bool serve_claim(const struct rig_command *c)
{
	char *channel = c->from->replica_name;

	if (text_starts_with(c->line, "PUBSUB NUMSUB redoubt:stream:")) {
		count_claims(c);
	} else if (text_starts_with(c->line, "SUBSCRIBE redoubt:stream:")) {
		text_format(channel, sizeof(c->from->replica_name), "%s", c->argv[1]);
		buf_addstr(&c->from->out, "*3\r\n$9\r\nsubscribe\r\n");
		reply_text(&c->from->out, "%s", channel);
		buf_addstr(&c->from->out, ":1\r\n");
	} else if (strcmp(c->line, "UNSUBSCRIBE") == 0) {
		buf_addstr(&c->from->out, "*3\r\n$11\r\nunsubscribe\r\n");
		reply_text(&c->from->out, "%s", channel);
		buf_addstr(&c->from->out, ":0\r\n");
		channel[0] = '\0';
	} else {
		return false;
	}
	return true;
}

/* --- clients ---------------------------------------------------------------------------------- */

static void replicate_at_once(int master)
{
	const struct outage_server *s = &rig.o.servers[master];

	for (int i = 0; i < rig.o.count; i++) {
		struct outage_server *replica = &rig.o.servers[i];

		if (replica->upstream == master && replica->is_linked && !replica->is_blocked &&
		    replica->state == IS_RUNNING && replica->memory.replid == s->memory.replid) {
			replica->replicated_bytes += s->memory.offset - replica->memory.offset;
			replica->changes++;
			replica->memory = s->memory;
		}
	}
}

/* Any other write counts as a new key. */
static void run_write(int server, struct replid_stream *h, int db, char *line)
{
	struct outage_server *s = &rig.o.servers[server];
	char select[32], *rest;

	text_format(select, sizeof(select), "SELECT %d", db);
	if (db != h->db)
		stream_add(&h->bytes, select);
	h->db = db;
	stream_add(&h->bytes, line);
	if (strcmp(line, "MULTI") == 0 || strcmp(line, "EXEC") == 0)
		return;
	s->changes++;
	s->memory.keys += text_starts_with(line, "DEL ") ? -1 : 1;
	strtok_r(line, " ", &rest);
	keys_touch(server, db, strtok_r(NULL, " ", &rest));
}

void client_write(int server, const char *format, ...)
{
	struct outage_server *s = &rig.o.servers[server];
	struct replid_stream *h = history_of_master(s);
	struct buf lines = BUF_INIT;
	va_list ap;
	int db = 0;

	if (s->upstream != AS_MASTER)
		abort();
	va_start(ap, format);
	buf_vaddf(&lines, format, ap);
	va_end(ap);
	for (char *rest = lines.data; rest;) {
		char *line = strsep(&rest, "|");

		if (text_starts_with(line, "SELECT "))
			db = (int)strtol(line + strlen("SELECT "), NULL, 10);
		else
			run_write(server, h, db, line);
	}
	buf_free(&lines);
	s->memory.offset = (int)h->bytes.len;
	replicate_at_once(server);
	update_streams();
}

void client_write_many(int server, const char *prefix, int count, int value_bytes)
{
	struct buf lines = BUF_INIT;

	for (int i = 0; i < count; i++)
		buf_addf(&lines, "%sSET %s%d %0*d", i > 0 ? "|" : "", prefix, i, value_bytes, 0);
	client_write(server, "%s", lines.data);
	buf_free(&lines);
}

/* --- the rig's hooks -------------------------------------------------------------------------- */

static bool serve(struct rig_command *c)
{
	if (c->server >= rig.o.count)
		return false;
	if (strcmp(c->argv[0], "PSYNC") != 0)
		return serve_claim(c) || keys_serve(c);
	psync(c);
	return true;
}

static void on_tick(void)
{
	update_streams();
	if (streams.on_tick)
		streams.on_tick();
}

void streams_free(void)
{
	while (history_count > 0)
		buf_free(&histories[--history_count].bytes);
	for (int i = 0; i < OUTAGE_MEMBERS; i++)
		buf_free(&infos[i]);
	memset(readers, 0, sizeof(readers));
	keys_reset();
}

void streams_start(void)
{
	streams_free();
	streams = (struct streams){.backlog_bytes = 1 << 20};
	rig.serve = serve;
	rig.on_tick = on_tick;
	update_streams();
}
