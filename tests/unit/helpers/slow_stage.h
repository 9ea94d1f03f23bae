/* Simulates a master whose counters grow each second, and that replies to redoubt's polls. */
#ifndef TESTS_SLOW_STAGE_H
#define TESTS_SLOW_STAGE_H

#include "candidates.h"

#include "analysis/alert/active_alert.h"
#include "model/failover/failovers.h"
#include "analysis/load/slow_causes.h"
#include "io/redis/command_stats.h"
#include "io/redis/slow_log.h"
#include "analysis/status_line/headline.h"

#define MASTER 21001

/* The master's activity in one second. Times are milliseconds. */
struct second {
	int late, busy, in_commands, cpu, expiry, fork;
	int commands, connections, evicted, expired, late_fsyncs;
	int more_keys, sent_mb, swapped_mb;
	bool appends, io_threads, syncs, above_maxmemory;
	const char *command;
	int calls, command_ms, exec_ms;
	const char *client, *key; /* for the slow log; client NULL: nothing is logged */
	int logged_ms;            /* duration in the slow log; 0: the average per call */
};

static const struct second calm = {.cpu = 20, .commands = 400};
static const struct second keys = {
    .late = 600, .cpu = 600, .commands = 400, .command = "keys", .calls = 1, .command_ms = 620};

struct stage {
	struct world w;
	struct second sum;
	int forks, asked, logs_asked;
	char log[4000]; /* the slow log, as slow_log_parse reads it */
	bool log_refused;
	bool old; /* a recording without commandstats */
};

static inline void commandstats(struct stage *s, int port)
{
	struct commands_facts facts;
	struct observation o = observe(&s->w, ASK_COMMANDS, id_at(&s->w, port));
	char text[300];

	snprintf(text, sizeof(text),
		 "# Commandstats\r\ncmdstat_get:calls=%d,usec=%d,usec_per_call=4.00\r\n"
		 "cmdstat_%s:calls=%d,usec=%d000,usec_per_call=1.00\r\ncmdstat_exec:calls=%d,usec=%"
		 "d000\r\n",
		 s->sum.commands, 4 * s->sum.commands, s->sum.command ? s->sum.command : "ping",
		 s->sum.calls, s->sum.command_ms, s->sum.commands, s->sum.exec_ms);
	command_stats_parse(&facts, text, strlen(text));
	o.u.commands = &facts;
	apply(&s->w, &o);
	s->asked++;
}

static inline int64_t wall_s(const struct stage *s)
{
	return model_wall_ms(s->w.m, s->w.now) / 1000;
}

static inline void report_log(struct stage *s, enum question q)
{
	struct slow_log_facts facts;
	struct observation o = observe(&s->w, q, id_at(&s->w, MASTER));

	if (!slow_calls_of(node_at(&s->w, MASTER)->load, q)->is_due)
		return;
	slow_log_parse(&facts, s->log, strlen(s->log));
	o.u.slow_log = &facts;
	o.answer = s->log_refused ? ANSWER_REFUSED : ANSWER_OK;
	o.error = s->log_refused ? ERROR_NOPERM : ERROR_NONE;
	apply(&s->w, &o);
	s->logs_asked++;
}

static inline void log_call(struct stage *s, const struct second *d, int ago_s)
{
	char older[sizeof(s->log)], name[COMMAND_NAME_BYTES] = "";

	for (size_t i = 0; d->command[i]; i++)
		name[i] = (char)(d->command[i] - 'a' + 'A');
	memcpy(older, s->log, sizeof(older));
	text_format(
	    s->log, sizeof(s->log), "7\t%lld\t%d000\t%d\t6\t%d\t%s\t%s\t%s\t10.0.0.7:36866\n%s",
	    (long long)wall_s(s) - ago_s, d->logged_ms ? d->logged_ms : d->command_ms / d->calls,
	    1 + d->more_keys, d->key != NULL, name, d->key ? d->key : "", d->client, older);
}

static inline void count(struct stage *s, const struct second *d)
{
	struct second *sum = &s->sum;

	sum->busy += d->busy;
	sum->in_commands += d->in_commands;
	sum->cpu += d->cpu;
	sum->expiry += d->expiry;
	sum->commands += d->commands;
	sum->connections += d->connections;
	sum->evicted += d->evicted;
	sum->expired += d->expired;
	sum->late_fsyncs += d->late_fsyncs;
	sum->sent_mb += d->sent_mb;
	sum->exec_ms += d->exec_ms;
	sum->calls += d->calls;
	sum->command_ms += d->command_ms;
	sum->command = d->command ? d->command : sum->command;
	s->forks += d->fork > 0;
	sum->fork = d->fork > 0 ? d->fork : sum->fork;
}

/* Applies the master's INFO reply, and its commandstats and slow log if they are due. */
static inline void report_master(struct stage *s, const struct second *d)
{
	const struct second *sum = &s->sum;
	struct observation o = observe(&s->w, ASK_INFO, id_at(&s->w, MASTER));
	struct info_facts facts = {0};
	char text[900];

	count(s, d);
	if (d->client)
		log_call(s, d, 0);
	snprintf(text, sizeof(text),
		 INFO_HEAD
		 "role:master\r\nused_memory:2000000000\r\neventloop_duration_sum:%d000\r\n"
		 "eventloop_duration_cmd_sum:%d000\r\nused_cpu_sys_main_thread:0.0\r\n"
		 "used_cpu_user_main_thread:%f\r\nexpire_cycle_cpu_milliseconds:%d\r\n"
		 "total_commands_processed:%d\r\ntotal_connections_received:%d\r\n"
		 "evicted_keys:%d\r\nexpired_keys:%d\r\naof_delayed_fsync:%d\r\n"
		 "total_forks:%d\r\nlatest_fork_usec:%d000\r\naof_enabled:%d\r\n"
		 "io_threads_active:%d\r\ntotal_net_output_bytes:%d000001\r\n"
		 "mem_fragmentation_bytes:-%d000000\r\ncurrent_eviction_exceeded_time:%d000\r\n"
		 "instantaneous_ops_per_sec:%d\r\n%s",
		 "standalone", MASTER, sum->busy, sum->in_commands, sum->cpu / 1000., sum->expiry,
		 sum->commands, sum->connections, sum->evicted, sum->expired, sum->late_fsyncs,
		 s->forks, sum->fork, d->appends, d->io_threads, sum->sent_mb, d->swapped_mb,
		 d->above_maxmemory, d->commands,
		 d->syncs ? "slave0:ip=127.0.0.1,port=21002,state=wait_bgsave,offset=0,lag=0\r\n"
			  : "");
	assert_true(info_parse(&facts, text, strlen(text)));
	o.u.info = &facts;
	o.sent_ms -= d->late;
	o.rtt_us += d->late * 1000;
	apply(&s->w, &o);
	info_done(&facts);
	if (!s->old && node_at(&s->w, MASTER)->load->commands_due)
		commandstats(s, MASTER);
	if (!s->old)
		report_log(s, ASK_SLOW_LOG);
}

static inline void run(struct stage *s, const struct second *d, int seconds)
{
	for (int i = 0; i < seconds; i++) {
		tick(&s->w, 1000);
		report_master(s, d);
	}
}

/* Time passes without a reply from the master. A Sentinel answers, so redoubt's network works. */
static inline void advance_without_reply(struct stage *s, int64_t ms)
{
	s->w.now += ms;
	info_sentinel(&s->w, id_at(&s->w, 26001), 26001);
	tick(&s->w, 0);
}

static inline struct stage stage_new(void)
{
	struct stage s = {.w = listed_world()};

	model_set_interval(s.w.m, 1000);
	run(&s, &calm, 10);
	return s;
}

static inline struct headline line_of(const struct stage *s)
{
	const struct deployment *d = only_deployment(&s->w);
	struct headline h;
	struct verdict v;

	health_deployment(s->w.m, d, s->w.now, &v);
	headline_of_screen(s->w.m, d, &v, NULL, s->w.now, &h);
	return h;
}

static inline const char *last_detail(const struct stage *s, enum event_kind kind)
{
	const struct event *e = NULL;

	assert_int_equal(count_events(&s->w, kind, &e), 1);
	return e ? e->detail : "";
}

#endif
