/* Tests the reader of a replication stream (tail): the bytes it delivers, when it sends no PSYNC,
 * and how it ends. tests/live/tail.sh tests the effect on Sentinels and clients. */
#include "config.h"

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/clock.h"
#include "features/lost_writes/lost_writes.h"
#include "features/lost_writes/psync.h"
#include "features/lost_writes/tail.h"
#include "io/redis/info.h"
#include "model/lost_writes/stream_readers.h"
#include "tests/unit/helpers/secure.h"

#define ID           "00000000000000000000000000000000000000aa"
#define OLD_ID       "00000000000000000000000000000000000000bb"
#define BUFFER_BYTES (1 << 16)

struct reader {
	struct ev_loop *loop;
	ev_timer wakeup; /* makes WAIT_FOR recheck conditions that query a server */
	struct model *model;
	struct net_profile profile;
	struct tail *tail;
	char text[BUFFER_BYTES]; /* the most recently received bytes */
	size_t len, total;
	unsigned chunks, ends;
	size_t limit; /* on_data stops the tail after this many bytes; 0: no limit */
	bool free_on_data, free_on_end;
	char why[200];
	const struct tail_reader *process;
	unsigned delay_us; /* for each chunk */
};

static struct observation observation_of(enum question q, uint32_t node)
{
	return (struct observation){.question = q, .answer = ANSWER_OK, .node_id = node};
}

/* Returns the id of the node at a port, which is added if it is new. */
static uint32_t node_of(struct model *m, uint16_t port)
{
	struct target_facts target = {0};
	struct observation o = observation_of(ASK_TARGET, 0);

	endpoint_set(&target.addr, "127.0.0.1", 9, port);
	o.u.target = &target;
	model_apply(m, &o);
	return model_find_node(m, 0, &target.addr)->id;
}

static const struct info_facts *apply_info(struct model *m, uint16_t port, const char *text)
{
	uint32_t node = node_of(m, port);
	struct info_facts facts = {0};
	struct observation o = observation_of(ASK_INFO, node);

	info_reset(&facts);
	assert_true(info_parse(&facts, text, strlen(text)));
	o.u.info = &facts;
	o.recv_ms = clock_mono_ms();
	model_apply(m, &o);
	info_done(&facts);
	return &model_node(m, node)->info;
}

static void stop_tail(struct reader *r)
{
	tail_free(r->tail);
	r->tail = NULL;
}

static bool on_data(const char *data, size_t len, void *owner)
{
	struct reader *r = owner;

	r->chunks++;
	usleep(r->delay_us);
	r->total += len;
	for (size_t i = 0; i < len; i++)
		r->text[r->len++ % (BUFFER_BYTES - 1)] = data[i];
	if (r->free_on_data)
		stop_tail(r);
	return r->limit == 0 || r->total < r->limit;
}

static void on_end(const char *why, void *owner)
{
	struct reader *r = owner;

	r->ends++;
	snprintf(r->why, sizeof(r->why), "%s", why);
	if (r->free_on_end)
		stop_tail(r);
}

#define WAIT_FOR(r, condition)                                                                     \
	RUN_LOOP_UNTIL((r)->loop, condition, print_message("%u ends: %s\n", (r)->ends, (r)->why))

static void on_wakeup(struct ev_loop *loop, ev_timer *w, int events)
{
	(void)loop;
	(void)w;
	(void)events;
}

static void reader_init(struct reader *r)
{
	*r = (struct reader){.loop = ev_loop_new(0), .model = model_new(100)};
	ev_timer_init(&r->wakeup, on_wakeup, 0., 0.02);
	ev_timer_start(r->loop, &r->wakeup);
}

static void reader_done(struct reader *r)
{
	stop_tail(r);
	model_free(r->model);
	ev_timer_stop(r->loop, &r->wakeup);
	ev_loop_destroy(r->loop);
}

static void start_tail(struct reader *r, uint16_t port, const char *replid, int64_t offset)
{
	struct tail_config config = {
	    .loop = r->loop,
	    .model = r->model,
	    .profiles = &r->profile,
	    .profile_count = 1,
	    .node_id = node_of(r->model, port),
	    .offset = offset,
	    .reader = r->process,
	    .reason = "",
	    .data = on_data,
	    .ended = on_end,
	    .owner = r,
	};

	snprintf(config.replid, sizeof(config.replid), "%s", replid);
	r->tail = tail_new(&config);
}

/* Starts a fake server with scripted replies, and a tail that requests `replid` from `offset`
 * on. */
static void begin(struct reader *r, struct fake *f, const char *const *script, const char *replid,
		  int64_t offset)
{
	reader_init(r);
	fake_init(f, r->loop);
	f->script = script;
	start_tail(r, f->port, replid, offset);
}

static void end(struct reader *r, struct fake *f)
{
	fake_done(f);
	reader_done(r);
}

/* --- preconditions ---------------------------------------------------------------------------- */

#define NODE                                                                                       \
	"# Replication\r\nrole:master\r\nmaster_replid:" ID "\r\nmaster_replid2:" OLD_ID "\r\n"    \
	"master_repl_offset:5000\r\nsecond_repl_offset:3001\r\nrepl_backlog_active:1\r\n"          \
	"repl_backlog_size:4000\r\nrepl_backlog_first_byte_offset:1001\r\n"                        \
	"repl_backlog_histlen:4000\r\n"

static void assert_refusal(const char *info, const char *replid, int64_t offset,
			   const char *expected)
{
	struct model *m = model_new(100);
	char why[160];
	bool possible;

	apply_info(m, 21001, info);
	possible =
	    psync_is_possible(model_node(m, node_of(m, 21001)), replid, offset, why, sizeof(why));
	assert_string_equal(why, expected);
	assert_int_equal(possible, expected[0] == '\0');
	model_free(m);
}

static void tail_requires_offset_within_backlog(void **state)
{
	(void)state;
	assert_refusal(NODE, ID, 2000, "");
	assert_refusal(NODE, ID, 5001, "");
	assert_refusal(NODE "# KeyDB\r\n", ID, 5001, "");
	assert_refusal(NODE, ID, 5002, "the server has not reached that offset");
	assert_refusal(NODE, ID, 1000, "the server's backlog starts after that offset");
	assert_refusal(NODE, ID, 1100, "the replication backlog is too small for this write rate");
	assert_refusal(NODE, OLD_ID, 3000, "");
	assert_refusal(NODE, OLD_ID, 3001,
		       "the server changed its replication id before that offset");
	assert_refusal(NODE, "cc", 3000, "the server has another replication id now");
	assert_refusal("role:master\r\nmaster_repl_offset:9\r\nmaster_replid:" ID
		       "\r\nrepl_backlog_active:0\r\n",
		       ID, 1, "the server has no backlog");
	assert_refusal("role:master\r\nmaster_repl_offset:9\r\n", "", 1,
		       "the server has another replication id now");
}

/* The excess disappears when a lagging replica disconnects, which may happen just before PSYNC. */
static void tail_does_not_rely_on_oversized_backlog(void **state)
{
	(void)state;
	assert_refusal(NODE "repl_backlog_size:1000\r\n", ID, 4000,
		       "the replication backlog is too small for this write rate");
	assert_refusal(NODE "repl_backlog_size:1000\r\n", ID, 4100, "");
}

static void tail_is_refused_in_unsafe_server_states(void **state)
{
	(void)state;
	assert_refusal(NODE "min_slaves_good_slaves:0\r\n", ID, 2000,
		       "min-replicas-to-write is set, and it would be counted as a replica");
	assert_refusal(NODE "shutdown_in_milliseconds:900\r\n", ID, 2000,
		       "the server is shutting down");
	assert_refusal(NODE "master_failover_state:waiting-for-sync\r\n", ID, 2000,
		       "the server is handing over to a replica");
	assert_refusal(NODE "role:slave\r\nmaster_link_status:down\r\n", ID, 2000,
		       "the server is a replica that is not linked to its master");
	assert_refusal(NODE "master_repl_offset:0\r\n", ID, 2000,
		       "the server has written nothing yet");
	/* A replica accepts no writes, so min-replicas-to-write may safely count the tail. */
	assert_refusal(NODE "role:slave\r\nmaster_link_status:up\r\nmin_slaves_good_slaves:0\r\n",
		       ID, 2000, "");
}

/* --- scripted fake server --------------------------------------------------------------------- */

static char info_reply[1024];

/* Returns the replies to REPLCONF and INFO, which precede PSYNC. */
static const char *handshake_replies(void)
{
	snprintf(info_reply, sizeof(info_reply), "+OK\r\n$%zu\r\n%s\r\n", strlen(NODE), NODE);
	return info_reply;
}

static void assert_tail_ends(const char *answer, const char *replid, int64_t offset,
			     const char *why)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(), answer, NULL};
	struct reader r;
	struct fake f;

	begin(&r, &f, script, replid, offset);
	WAIT_FOR(&r, r.ends == 1);
	if (!strstr(r.why, why))
		fail_msg("\"%s\" is not in \"%s\"", why, r.why);
	assert_int_equal(f.accepted, 1);
	assert_int_equal(f.reads, answer ? 3 : 2);
	end(&r, &f);
}

static void unexpected_psync_reply_ends_tail(void **state)
{
	(void)state;
	assert_tail_ends("+FULLRESYNC " ID " 5000\r\n", ID, 2000, "does not continue: FULLRESYNC");
	assert_tail_ends("-NOMASTERLINK Can't SYNC\r\n", ID, 2000, "refuses: NOMASTERLINK");
	/* A server sends newlines while it prepares a full resync. */
	assert_tail_ends("\n", ID, 2000, "not a Redis server's reply");
	assert_tail_ends("+CONTINUE cc\r\n*1\r\n", ID, 2000, "replication id");
	assert_tail_ends("+CONTINUED\r\n", ID, 2000, "does not continue: ");
	/* In these cases the tail sends no PSYNC. */
	assert_tail_ends(NULL, ID, 1000, "starts after that offset");
	assert_tail_ends(NULL, "cc", 2000, "replication id");
}

/* A server that has scheduled a diskless sync does not answer until it forks. */
static void an_unanswered_psync_is_abandoned(void **state)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(), NULL};
	struct reader r;
	struct fake f;

	(void)state;
	begin(&r, &f, script, ID, 2000);
	WAIT_FOR(&r, r.ends == 1);
	assert_string_equal(r.why, "the server does not answer PSYNC");
	end(&r, &f);
}

static void bytes_after_continue_reply_are_stream_data(void **state)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(),
				"+CONTINUE " ID "\r\n*1\r\n$4\r\nPI", NULL};
	struct reader r;
	struct fake f;

	(void)state;
	begin(&r, &f, script, ID, 2000);
	WAIT_FOR(&r, r.total == 10);
	assert_int_equal(tail_offset(r.tail), 2010);
	fake_send(&f, "NG\r\n");
	WAIT_FOR(&r, r.total == 14);
	assert_string_equal(r.text, "*1\r\n$4\r\nPING\r\n");
	assert_int_equal(r.ends, 0);
	end(&r, &f);
}

static void stream_received_byte_by_byte_is_intact(void **state)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(), NULL};
	const int on = 1;
	const char *text = "+CONTINUE\r\n-no error\r\n\n+CONTINUE\r\n";
	struct reader r;
	struct fake f;

	(void)state;
	begin(&r, &f, script, ID, 2000);
	WAIT_FOR(&r, f.heard == 3);
	setsockopt(f.peers[0].fd, IPPROTO_TCP, TCP_NODELAY, &on, sizeof(on));
	for (const char *at = text; *at; at++) {
		fake_send(&f, (const char[]){*at, '\0'});
		ev_run(r.loop, EVRUN_NOWAIT);
	}
	WAIT_FOR(&r, r.total == 23);
	assert_string_equal(r.text, "-no error\r\n\n+CONTINUE\r\n");
	assert_int_equal(r.chunks, 23);
	end(&r, &f);
}

/* A promoted server has the old replication id up to an offset, and a new id after that. */
static void tail_stops_where_replication_id_changes(void **state)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(), "+CONTINUE " ID "\r\nolder",
				NULL};
	struct reader r;
	struct fake f;

	(void)state;
	begin(&r, &f, script, OLD_ID, 2998);
	WAIT_FOR(&r, r.ends == 1);
	assert_string_equal(r.text, "old");
	assert_int_equal(tail_offset(r.tail), 3001);
	assert_string_equal(r.why, "the server changed its replication id");
	end(&r, &f);
}

static void callbacks_can_stop_or_free_tail(void **state)
{
	const char *script[] = {"+PONG\r\n", handshake_replies(), "+CONTINUE\r\nbytes", NULL};

	(void)state;
	for (unsigned how = 0; how < 3; how++) {
		struct reader r;
		struct fake f;

		reader_init(&r);
		fake_init(&f, r.loop);
		f.script = script;
		r.limit = how == 0 ? 1 : 0;
		r.free_on_data = how == 1;
		r.free_on_end = how == 2;
		start_tail(&r, f.port, ID, 2000);
		WAIT_FOR(&r, r.total == 5);
		if (how == 2)
			fake_done(&f);
		WAIT_FOR(&r,
			 how == 2 ? r.ends == 1 : f.heard == 3 && !ev_is_active(&f.peers[0].io));
		assert_int_equal(r.ends, how == 2);
		assert_int_equal(r.tail == NULL, how > 0);
		if (how < 2)
			fake_done(&f);
		reader_done(&r);
	}
}

/* --- real servers ----------------------------------------------------------------------------- */

struct pair {
	struct live_server master, replica;
};

static const struct info_facts *info_of(struct reader *r, uint16_t port)
{
	char reply[16384];

	live_command(port, "INFO", reply, sizeof(reply));
	return apply_info(r->model, port, reply);
}

static void command(uint16_t port, const char *line)
{
	char reply[256];

	live_command(port, line, reply, sizeof(reply));
	if (reply[0] == '-')
		print_message("%s: %s\n", line, reply);
}

/* A master creates its backlog only when the first replica connects. */
static void start_pair(struct reader *r, struct pair *p)
{
	char line[64];

	*p = (struct pair){0};
	reader_init(r);
	live_start(&p->master, NULL);
	live_start(&p->replica, NULL);
	snprintf(line, sizeof(line), "REPLICAOF 127.0.0.1 %u", p->master.port);
	command(p->replica.port, line);
	WAIT_FOR(r, info_of(r, p->replica.port)->master_link_up == 1);
	command(p->master.port, "SET first 1");
}

static void end_pair(struct reader *r, struct pair *p)
{
	reader_done(r);
	live_stop(&p->replica);
	live_stop(&p->master);
}

/* Starts a tail at the master's next replication offset. */
static void tail_master(struct reader *r, const struct pair *p)
{
	const struct info_facts *f = info_of(r, p->master.port);
	char id[ID_BYTES];

	snprintf(id, sizeof(id), "%s", f->replid);
	start_tail(r, p->master.port, id, f->master_repl_offset + 1);
}

static bool has(const struct reader *r, const char *text)
{
	return strstr(r->text, text) != NULL;
}

static void tail_resumes_without_gap_after_disconnect(void **state)
{
	struct reader r;
	struct pair p;
	int64_t first;

	(void)state;
	if (!live_available())
		skip();
	start_pair(&r, &p);
	tail_master(&r, &p);
	first = tail_offset(r.tail);
	command(p.master.port, "SET before 1");
	WAIT_FOR(&r, has(&r, "before"));
	command(p.master.port, "CLIENT KILL TYPE replica");
	command(p.master.port, "SET between 2");
	WAIT_FOR(&r, has(&r, "between"));
	command(p.master.port, "CLIENT KILL TYPE replica");
	command(p.master.port, "SET after 3");
	WAIT_FOR(&r, has(&r, "after"));
	WAIT_FOR(&r, tail_offset(r.tail) == info_of(&r, p.master.port)->master_repl_offset + 1);
	assert_int_equal(tail_offset(r.tail) - first, r.total);
	assert_int_equal(r.ends, 0);
	end_pair(&r, &p);
}

static void tail_survives_repl_timeout_but_ends_when_min_replicas_is_set(void **state)
{
	struct reader r;
	struct pair p;
	int64_t end_ms, syncs;

	(void)state;
	if (!live_available())
		skip();
	start_pair(&r, &p);
	live_stop(&p.replica);
	command(p.master.port, "CONFIG SET repl-timeout 3");
	tail_master(&r, &p);
	command(p.master.port, "SET before 1");
	WAIT_FOR(&r, has(&r, "before"));
	syncs = info_of(&r, p.master.port)->sync_partial_ok;
	end_ms = clock_mono_ms() + 6000;
	WAIT_FOR(&r, info_of(&r, p.master.port) && clock_mono_ms() > end_ms);
	assert_int_equal(info_of(&r, p.master.port)->sync_partial_ok, syncs);
	assert_int_equal(r.ends, 0);

	command(p.master.port, "CONFIG SET repl-timeout 600");
	command(p.master.port, "CONFIG SET min-replicas-to-write 1");
	WAIT_FOR(&r, info_of(&r, p.master.port)->good_replicas == 0 && r.ends == 1);
	assert_non_null(strstr(r.why, "min-replicas-to-write"));
	end_pair(&r, &p);
}

/* A demoted master resyncs from the new master, so its own stream ends. */
static void demotion_of_master_ends_tail(void **state)
{
	struct reader r;
	struct pair p;
	char line[64];

	(void)state;
	if (!live_available())
		skip();
	start_pair(&r, &p);
	command(p.replica.port, "REPLICAOF NO ONE");
	tail_master(&r, &p);
	command(p.master.port, "SET lost 1");
	WAIT_FOR(&r, has(&r, "lost"));
	snprintf(line, sizeof(line), "REPLICAOF 127.0.0.1 %u", p.replica.port);
	command(p.master.port, line);
	WAIT_FOR(&r, r.ends == 1);
	assert_true(strstr(r.why, "replication id") || strstr(r.why, "not linked"));
	end_pair(&r, &p);
}

/* Does not reap the process; live_stop does that. */
static bool has_ended(const struct live_server *s)
{
	siginfo_t info = {0};

	return waitid(P_PID, (id_t)s->pid, &info, WEXITED | WNOHANG | WNOWAIT) == 0 &&
	       info.si_pid == s->pid;
}

/* The server would wait up to ten minutes for a replica that lags, but not for a tail. */
static void server_shutdown_does_not_wait_for_tail(void **state)
{
	struct reader r;
	struct pair p;

	(void)state;
	if (!live_available())
		skip();
	start_pair(&r, &p);
	tail_master(&r, &p);
	command(p.master.port, "CONFIG SET shutdown-timeout 600");
	live_stop(&p.replica);
	command(p.master.port, "SET last 1");
	WAIT_FOR(&r, has(&r, "last"));
	kill(p.master.pid, SIGTERM);
	WAIT_FOR(&r, has_ended(&p.master));
	WAIT_FOR(&r, r.ends == 1);
	end_pair(&r, &p);
}

/* --- the server's budget ---------------------------------------------------------------------- */

static void ignore_log(uint32_t node_id, bool is_start, const char *reason, void *owner)
{
	(void)node_id, (void)is_start, (void)reason, (void)owner;
}

static struct tail_reader process_of(bool is_service, uint16_t id)
{
	struct tail_reader process = {.log = ignore_log};

	reader_name_format(is_service, id, "on_call", "bastion 1", process.name);
	return process;
}

static size_t count_decided(const struct reader *readers, size_t count)
{
	size_t decided = 0;

	for (size_t i = 0; i < count; i++)
		decided += readers[i].ends > 0 || tail_was_admitted(readers[i].tail);
	return decided;
}

/* Starts eight dashboards at once, and then a service. Returns the number of PSYNCs. */
static int64_t race_for_slots(const char *acl)
{
	static struct reader r, all[9];
	struct tail_reader processes[9];
	char text[READER_TEXT_BYTES];
	unsigned ends = 0;
	int64_t syncs;
	struct pair p;

	start_pair(&r, &p);
	command(p.master.port, acl);
	for (uint16_t i = 0; i < 9; i++) {
		WAIT_FOR(&r, i < 8 || count_decided(all, 8) == 8);
		processes[i] = process_of(i == 8, i);
		all[i] =
		    (struct reader){.loop = r.loop, .model = r.model, .process = &processes[i]};
		tail_master(&all[i], &p);
	}
	WAIT_FOR(&r, count_decided(all, 9) == 9);
	assert_string_equal(
	    reader_describe(stream_readers_other(info_of(&r, p.master.port), ""), text),
	    "the service of on_call on bastion-1");
	syncs = info_of(&r, p.master.port)->sync_partial_ok;
	for (size_t i = 0; i < 9; i++) {
		ends += tail_end_cause(all[i].tail) == TAIL_NO_SLOT;
		stop_tail(&all[i]);
	}
	assert_int_equal(ends, 7);
	end_pair(&r, &p);
	return syncs;
}

static void one_dashboard_and_a_late_service_get_the_slots(void **state)
{
	(void)state;
	if (!live_available())
		skip();
	assert_int_equal(race_for_slots("PING"), 2);
	assert_true(race_for_slots("ACL SETUSER default -subscribe -pubsub") >= 2);
}

static void tails_of_one_process_share_a_stream(void **state)
{
	const struct tail_reader process = process_of(false, 1);
	static struct reader r, early, late;
	char reply[4096], id[ID_BYTES];
	int64_t first;
	struct pair p;

	(void)state;
	if (!live_available())
		skip();
	start_pair(&r, &p);
	r.process = &process;
	early = late = (struct reader){.loop = r.loop, .model = r.model, .process = &process};
	first = info_of(&r, p.master.port)->master_repl_offset + 1;
	memcpy(id, info_of(&r, p.master.port)->replid, sizeof(id));
	command(p.master.port, "SET one 1");
	tail_master(&r, &p);
	command(p.master.port, "SET two 2");
	WAIT_FOR(&r, has(&r, "two"));
	start_tail(&early, p.master.port, id, first);
	WAIT_FOR(&r, has(&early, "two"));
	tail_master(&late, &p);
	command(p.master.port, "SET three 3");
	WAIT_FOR(&r, has(&r, "three") && has(&early, "three") && has(&late, "three"));
	assert_true(has(&early, "one") && !has(&r, "one") && !has(&late, "two"));
	assert_string_equal(r.text, early.text + early.len - r.len);
	live_command(p.master.port, "INFO replication", reply, sizeof(reply));
	assert_non_null(strstr(reply, "connected_slaves:2"));
	stop_tail(&late);
	stop_tail(&early);
	command(p.master.port, "SET four 4");
	WAIT_FOR(&r, has(&r, "four"));
	assert_int_equal(r.ends, 0);
	end_pair(&r, &p);
}

/* Returns the lag at which the reader gave up. The master writes twice as fast as it reads. */
static int64_t outrun_reader(const char *setting)
{
	const struct tail_reader process = process_of(true, 1);
	int64_t written = 0;
	struct reader r;
	struct pair p;

	start_pair(&r, &p);
	command(p.master.port, "CONFIG SET repl-backlog-size 1mb"); /* Valkey has 10 MB */
	command(p.master.port, setting);
	r.process = &process;
	r.delay_us = 8000;
	tail_master(&r, &p);
	/* The load must not overrun the backlog before the reader is attached. */
	command(p.master.port, "SET attached 1");
	WAIT_FOR(&r, r.total > 0);
	while (r.ends == 0 && written < 100000000) {
		command(p.master.port,
			"EVAL \"redis.call('set', 'k', string.rep('y', 500000))\" 0");
		written += 500000;
		WAIT_FOR(&r, r.ends > 0 || (int64_t)r.total >= written / 2);
	}
	assert_int_equal(tail_end_cause(r.tail), TAIL_TOO_SLOW);
	WAIT_FOR(&r, info_of(&r, p.master.port)->first_reader[0] == '\0');
	end_pair(&r, &p);
	return written - (int64_t)r.total;
}

static void a_slow_reader_stops_within_the_budget(void **state)
{
	(void)state;
	if (!live_available())
		skip();
	assert_in_range(outrun_reader("PING"), 4000000, 16000000);
	assert_in_range(outrun_reader("CONFIG SET maxmemory 16mb"), 1000000, 8000000);
}

static void tail_reads_stream_over_tls(void **state)
{
	const struct tls_options options = {.cacert = crt("ca")};
	struct live_server s = {0};
	struct buf err = BUF_INIT;
	struct tls_context *tls;
	struct reader r;
	char id[ID_BYTES];

	NEEDS_SERVER();
	reader_init(&r);
	secure_start(&s, "server", "no", NULL);
	command(s.port, "PSYNC ? -1"); /* makes the backlog */
	r.profile.tls_data = tls = tls_context_new(&options, &err);
	assert_non_null(tls);
	WAIT_FOR(&r, info_of(&r, s.port)->backlog_active == 1);
	command(s.port, "SET first 1");
	snprintf(id, sizeof(id), "%s", info_of(&r, s.port)->replid);
	start_tail(&r, s.tls_port, id, info_of(&r, s.port)->master_repl_offset + 1);
	command(s.port,
		"EVAL \"for i = 1, 300 do redis.call('set', i, string.rep('y', 1000)) end\" 0");
	WAIT_FOR(&r, r.total > 300000 &&
			 tail_offset(r.tail) == info_of(&r, s.port)->master_repl_offset + 1);
	assert_int_equal(r.ends, 0);
	reader_done(&r);
	tls_context_free(tls);
	buf_free(&err);
	live_stop(&s);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(tail_requires_offset_within_backlog),
	    cmocka_unit_test(tail_does_not_rely_on_oversized_backlog),
	    cmocka_unit_test(tail_is_refused_in_unsafe_server_states),
	    cmocka_unit_test(unexpected_psync_reply_ends_tail),
	    cmocka_unit_test(bytes_after_continue_reply_are_stream_data),
	    cmocka_unit_test(an_unanswered_psync_is_abandoned),
	    cmocka_unit_test(stream_received_byte_by_byte_is_intact),
	    cmocka_unit_test(tail_stops_where_replication_id_changes),
	    cmocka_unit_test(callbacks_can_stop_or_free_tail),
	    cmocka_unit_test(tail_resumes_without_gap_after_disconnect),
	    cmocka_unit_test(tail_survives_repl_timeout_but_ends_when_min_replicas_is_set),
	    cmocka_unit_test(demotion_of_master_ends_tail),
	    cmocka_unit_test(server_shutdown_does_not_wait_for_tail),
	    cmocka_unit_test(one_dashboard_and_a_late_service_get_the_slots),
	    cmocka_unit_test(tails_of_one_process_share_a_stream),
	    cmocka_unit_test(a_slow_reader_stops_within_the_budget),
	    cmocka_unit_test(tail_reads_stream_over_tls),
	};

	return cmocka_run_group_tests(tests, secure_make_all, secure_remove_all);
}
