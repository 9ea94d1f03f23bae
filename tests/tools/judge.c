/* A client that measures outages and lost writes as an application sees them, for comparison
 * with redoubt's reports. Runs until SIGTERM.
 *
 *   judge WORK sentinel NAME PORT...   Sentinel ports; verifies their master with ROLE
 *   judge WORK cluster KEY PORT...     cluster node ports; follows MOVED
 *   judge WORK plain KEY PORT...       data node ports; uses the first master
 *
 * Reads PASSWORD and SENTINEL_PASSWORD from the environment. With NO_TIMEOUT set, it waits for
 * every reply instead of reconnecting after 0.7 s. WRITE_GAP_MS slows the full-speed writers by a
 * pause after each write. WORK is one of:
 *
 *   write, read   ten requests a second; every tenth reconnects, to detect maxclients. Prints
 *                 "refused FROM_MS REASON" after two consecutive failures, and "served FROM_MS"
 *                 at the next success, in wall-clock time
 *   count         increments a counter at full speed, and reads it on each new connection to
 *                 detect lost writes. Finally prints "acked N lost N longest MS", where MS is the
 *                 longest gap between successful writes
 *   stay          like count, but reconnects only after an error. Prints "acked N lost N broken N
 *                 refused N longest MS", adding broken connections and error replies
 *   each          writes the keys {NAME}:each:PID:1, 2, ... at full speed, and reconnects every
 *                 second. Finally prints "each PID N", for N acknowledged writes */
#include "config.h"

#include <poll.h>
#include <signal.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

#include <hiredis/hiredis.h>

#define EVERY_MS     100
#define TIMEOUT_MS   700
#define NEW_EVERY    10
#define REDIRECTS    5
#define REASON_BYTES 160

struct judge {
	bool writes, counts, stays, keys, in_cluster, is_standalone;
	const char *name; /* of the master, or a key of the shard */
	int count;
	char **ports;
	redisContext *link;
	bool counter_checked; /* the counter was read on this connection */
	long long acked, lost, broken, refused;
	char reason[REASON_BYTES];
};

static volatile sig_atomic_t is_stopping;

static void on_term(int number)
{
	(void)number;
	is_stopping = 1;
}

static int64_t wall_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void set_reason(struct judge *j, const char *reason)
{
	snprintf(j->reason, sizeof(j->reason), "%s", reason);
}

static void disconnect(struct judge *j)
{
	if (j->link)
		redisFree(j->link);
	j->link = NULL;
	j->counter_checked = false;
}

static redisContext *connect_to(struct judge *j, int port, const char *password)
{
	struct timeval wait = {.tv_usec = TIMEOUT_MS * 1000};
	redisContext *c = redisConnectWithTimeout("127.0.0.1", port, wait);
	redisReply *r;

	if (!c || c->err) {
		set_reason(j, c ? c->errstr : "no memory");
		if (c)
			redisFree(c);
		return NULL;
	}
	if (!getenv("NO_TIMEOUT"))
		redisSetTimeout(c, wait);
	if (!password)
		return c;
	r = redisCommand(c, "AUTH %s", password);
	if (!r || r->type == REDIS_REPLY_ERROR)
		set_reason(j, r ? r->str : c->errstr);
	if (r && r->type != REDIS_REPLY_ERROR) {
		freeReplyObject(r);
		return c;
	}
	if (r)
		freeReplyObject(r);
	redisFree(c);
	return NULL;
}

/* Asks a Sentinel for the master's port, as client libraries do. Returns 0 on failure. */
static int query_master_port(struct judge *j, int port)
{
	redisContext *c = connect_to(j, port, getenv("SENTINEL_PASSWORD"));
	redisReply *r = c ? redisCommand(c, "SENTINEL GET-MASTER-ADDR-BY-NAME %s", j->name) : NULL;
	int master = 0;

	if (r && r->type == REDIS_REPLY_ARRAY && r->elements == 2)
		master = atoi(r->element[1]->str);
	if (r)
		freeReplyObject(r);
	if (c)
		redisFree(c);
	return master;
}

static bool is_master(redisContext *c)
{
	redisReply *r = redisCommand(c, "ROLE");
	bool yes = r && r->type == REDIS_REPLY_ARRAY && r->elements > 0 && r->element[0]->str &&
		   strcmp(r->element[0]->str, "master") == 0;

	if (r)
		freeReplyObject(r);
	return yes;
}

static void connect_anywhere(struct judge *j)
{
	for (int i = 0; i < j->count && !j->link; i++) {
		int port = atoi(j->ports[i]);

		if (!j->in_cluster && !j->is_standalone)
			port = query_master_port(j, port);
		if (port == 0)
			continue;
		j->link = connect_to(j, port, getenv("PASSWORD"));
		if (j->link && !j->in_cluster && !is_master(j->link)) {
			set_reason(j, "the named master says that it is none");
			disconnect(j);
		}
	}
}

static redisReply *send_request(struct judge *j)
{
	if (!j->link)
		connect_anywhere(j);
	if (!j->link)
		return NULL;
	if (j->counts && !j->counter_checked)
		return redisCommand(j->link, "GET %s:count:%d", j->name, (int)getpid());
	if (j->counts)
		return redisCommand(j->link, "SET %s:count:%d %lld", j->name, (int)getpid(),
				    j->acked + 1);
	if (j->keys)
		return redisCommand(j->link, "SET {%s}:each:%d:%lld %lld", j->name, (int)getpid(),
				    j->acked + 1, j->acked + 1);
	if (j->writes)
		return redisCommand(j->link, "SET %s:judge 1 PX 60000", j->name);
	return redisCommand(j->link, "GET %s:judge", j->name);
}

/* Reconnects to the node in a redirect such as "MOVED 3999 127.0.0.1:6381". */
static bool follow_redirect(struct judge *j, const char *error)
{
	const char *port = strrchr(error, ':');

	if ((strncmp(error, "MOVED ", 6) != 0 && strncmp(error, "ASK ", 4) != 0) || !port)
		return false;
	disconnect(j);
	j->link = connect_to(j, atoi(port + 1), getenv("PASSWORD"));
	if (j->link && strncmp(error, "ASK ", 4) == 0) {
		redisReply *r = redisCommand(j->link, "ASKING");

		if (r)
			freeReplyObject(r);
	}
	return j->link;
}

/* Counts lost writes. The stored counter can also be ahead, if a write's reply was lost. */
static void check_counter(struct judge *j, const redisReply *r)
{
	long long stored = r->type == REDIS_REPLY_STRING ? atoll(r->str) : 0;

	if (stored < j->acked)
		j->lost += j->acked - stored;
	j->acked = stored;
	j->counter_checked = true;
}

static bool is_served(struct judge *j)
{
	for (int i = 0; i < REDIRECTS; i++) {
		redisReply *r = send_request(j);
		bool good = r && r->type != REDIS_REPLY_ERROR;
		bool again;

		if (r && !good)
			set_reason(j, r->str);
		else if (!r && j->link)
			set_reason(j, j->link->errstr);
		j->refused += r && !good;
		j->broken += !r && j->link;
		again = r && !good && follow_redirect(j, j->reason);
		if (good && j->counts && !j->counter_checked) {
			check_counter(j, r);
			again = true;
			good = false;
		} else if (good) {
			j->acked++;
		}
		if (r)
			freeReplyObject(r);
		if (good)
			return true;
		if (!again)
			break;
	}
	disconnect(j);
	return false;
}

static void pause_after(bool was_served)
{
	const char *gap_ms = getenv("WRITE_GAP_MS");

	if (!was_served)
		poll(NULL, 0, 10);
	else if (gap_ms)
		poll(NULL, 0, (int)strtol(gap_ms, NULL, 10));
}

static int run_counter(struct judge *j)
{
	int64_t good_ms = wall_ms(), longest_ms = 0, connected_ms = good_ms, end_ms = 0;
	long long written = 0;

	while (end_ms == 0 || wall_ms() < end_ms) {
		int64_t now_ms;
		bool good = is_served(j);

		now_ms = wall_ms();
		if (good && now_ms - good_ms > longest_ms)
			longest_ms = now_ms - good_ms;
		if (good) {
			good_ms = now_ms;
			written++;
		}
		pause_after(good);
		/* Before exiting, check the counter once more on a new connection. */
		if (is_stopping && end_ms == 0) {
			end_ms = now_ms + 5000;
			disconnect(j);
		} else if (is_stopping && good) {
			break;
		}
		if (now_ms - connected_ms > 1000 && !j->stays) {
			disconnect(j);
			connected_ms = now_ms;
		}
	}
	disconnect(j);
	printf("acked %lld lost %lld ", written, j->lost);
	if (j->stays)
		printf("broken %lld refused %lld ", j->broken, j->refused);
	printf("longest %lld\n", (long long)longest_ms);
	return 0;
}

static int write_each(struct judge *j)
{
	int64_t connected_ms = wall_ms();

	while (!is_stopping) {
		pause_after(is_served(j));
		if (wall_ms() - connected_ms <= 1000)
			continue;
		disconnect(j);
		connected_ms = wall_ms();
	}
	disconnect(j);
	printf("each %d %lld\n", (int)getpid(), j->acked);
	return 0;
}

int main(int argc, char **argv)
{
	struct judge j = {0};
	int64_t failed_ms = 0;
	long failed = 0;

	if (argc < 5)
		return 64;
	j = (struct judge){
	    .writes = strcmp(argv[1], "write") == 0,
	    .counts = strcmp(argv[1], "count") == 0 || strcmp(argv[1], "stay") == 0,
	    .stays = strcmp(argv[1], "stay") == 0,
	    .keys = strcmp(argv[1], "each") == 0,
	    .in_cluster = strcmp(argv[2], "cluster") == 0,
	    .is_standalone = strcmp(argv[2], "plain") == 0,
	    .name = argv[3],
	    .count = argc - 4,
	    .ports = argv + 4,
	};
	setvbuf(stdout, NULL, _IOLBF, 0);
	signal(SIGTERM, on_term);
	signal(SIGPIPE, SIG_IGN); /* hiredis writes to connections that were closed */
	if (j.counts)
		return run_counter(&j);
	if (j.keys)
		return write_each(&j);
	for (long turn = 1; !is_stopping && poll(NULL, 0, EVERY_MS) == 0; turn++) {
		int64_t begun_ms = wall_ms();

		if (turn % NEW_EVERY == 0)
			disconnect(&j);
		if (is_served(&j)) {
			if (failed > 1)
				printf("served %lld\n", (long long)wall_ms());
			failed = 0;
			continue;
		}
		if (failed++ == 0)
			failed_ms = begun_ms;
		if (failed == 2)
			printf("refused %lld %s\n", (long long)failed_ms, j.reason);
	}
	disconnect(&j);
	return 0;
}
