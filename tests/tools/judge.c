/* A client as an application is, to hold what redoubt says and does against what clients feel and
 * lose. Ends when it is told to (SIGTERM).
 *
 *   judge WORK sentinel NAME PORT...   PORTs of Sentinels; the master that they name is asked for
 *                                      its role
 *   judge WORK cluster KEY PORT...     PORTs of nodes; MOVED is followed
 *   judge WORK plain KEY PORT...       PORTs of data nodes; the first that says master is taken
 *
 * with PASSWORD and SENTINEL_PASSWORD in the environment. With NO_TIMEOUT set, it waits for every
 * reply instead of reconnecting after 0.7 s. WORK is
 *
 *   write, read   ten times a second, every tenth time through a new connection, which a full
 *                 server refuses. Prints "refused FROM_MS REASON" when it has failed twice in a
 *                 row, and "served FROM_MS" at the first good answer after that, by the wall clock
 *   count         a number that grows, as fast as it goes. Each new connection looks how far it is
 *                 there: what was acknowledged and is gone was lost. Prints "acked N lost N longest
 *                 MS" at the end, the last of which is the longest time between two good writes
 *   stay          the same through one connection, as long as that lasts: "acked N lost N broken N
 *                 refused N longest MS", broken connections and error replies
 *   each          a key of its own for every write, {NAME}:each:PID:1 and so on, as fast as it goes, and a new connection
 *                 each second. Prints "each PID N" at the end: so many were acknowledged */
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
	bool writes, counts, stays, keys, in_cluster, in_plain_set;
	const char *name; /* of the master, or a key of the shard */
	int count;
	char **ports;
	redisContext *link;
	bool looked; /* through this connection */
	long long acked, lost, broken, refused;
	char reason[REASON_BYTES];
};

static volatile sig_atomic_t over;

static void on_term(int number)
{
	(void)number;
	over = 1;
}

static int64_t wall_ms(void)
{
	struct timespec t;

	clock_gettime(CLOCK_REALTIME, &t);
	return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static void note(struct judge *j, const char *reason)
{
	snprintf(j->reason, sizeof(j->reason), "%s", reason);
}

static void hang_up(struct judge *j)
{
	if (j->link)
		redisFree(j->link);
	j->link = NULL;
	j->looked = false;
}

static redisContext *dial(struct judge *j, int port, const char *password)
{
	struct timeval wait = {.tv_usec = TIMEOUT_MS * 1000};
	redisContext *c = redisConnectWithTimeout("127.0.0.1", port, wait);
	redisReply *r;

	if (!c || c->err) {
		note(j, c ? c->errstr : "no memory");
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
		note(j, r ? r->str : c->errstr);
	if (r && r->type != REDIS_REPLY_ERROR) {
		freeReplyObject(r);
		return c;
	}
	if (r)
		freeReplyObject(r);
	redisFree(c);
	return NULL;
}

/* As most libraries do: the address by its name, then ROLE there. */
static int ask_sentinel(struct judge *j, int port)
{
	redisContext *c = dial(j, port, getenv("SENTINEL_PASSWORD"));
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

		if (!j->in_cluster && !j->in_plain_set)
			port = ask_sentinel(j, port);
		if (port == 0)
			continue;
		j->link = dial(j, port, getenv("PASSWORD"));
		if (j->link && !j->in_cluster && !is_master(j->link)) {
			note(j, "the named master says that it is none");
			hang_up(j);
		}
	}
}

static redisReply *ask_once(struct judge *j)
{
	if (!j->link)
		connect_anywhere(j);
	if (!j->link)
		return NULL;
	if (j->counts && !j->looked)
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

/* "MOVED 3999 127.0.0.1:6381": there, at once. */
static bool follow(struct judge *j, const char *error)
{
	const char *port = strrchr(error, ':');

	if ((strncmp(error, "MOVED ", 6) != 0 && strncmp(error, "ASK ", 4) != 0) || !port)
		return false;
	hang_up(j);
	j->link = dial(j, atoi(port + 1), getenv("PASSWORD"));
	if (j->link && strncmp(error, "ASK ", 4) == 0) {
		redisReply *r = redisCommand(j->link, "ASKING");

		if (r)
			freeReplyObject(r);
	}
	return j->link;
}

/* How far the count is there. What was written without an answer may be there, too. */
static void look(struct judge *j, const redisReply *r)
{
	long long there = r->type == REDIS_REPLY_STRING ? atoll(r->str) : 0;

	if (there < j->acked)
		j->lost += j->acked - there;
	j->acked = there;
	j->looked = true;
}

static bool is_served(struct judge *j)
{
	for (int i = 0; i < REDIRECTS; i++) {
		redisReply *r = ask_once(j);
		bool good = r && r->type != REDIS_REPLY_ERROR;
		bool again;

		if (r && !good)
			note(j, r->str);
		else if (!r && j->link)
			note(j, j->link->errstr);
		j->refused += r && !good;
		j->broken += !r && j->link;
		again = r && !good && follow(j, j->reason);
		if (good && j->counts && !j->looked) {
			look(j, r);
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
	hang_up(j);
	return false;
}

static int count(struct judge *j)
{
	int64_t good_ms = wall_ms(), longest_ms = 0, looked_ms = good_ms, end_ms = 0;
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
		} else {
			poll(NULL, 0, 10);
		}
		/* A last look, through a connection of its own. */
		if (over && end_ms == 0) {
			end_ms = now_ms + 5000;
			hang_up(j);
		} else if (over && good) {
			break;
		}
		if (now_ms - looked_ms > 1000 && !j->stays) {
			hang_up(j);
			looked_ms = now_ms;
		}
	}
	hang_up(j);
	printf("acked %lld lost %lld ", written, j->lost);
	if (j->stays)
		printf("broken %lld refused %lld ", j->broken, j->refused);
	printf("longest %lld\n", (long long)longest_ms);
	return 0;
}

static int write_each(struct judge *j)
{
	int64_t looked_ms = wall_ms();

	while (!over) {
		if (!is_served(j))
			poll(NULL, 0, 10);
		if (wall_ms() - looked_ms <= 1000)
			continue;
		hang_up(j);
		looked_ms = wall_ms();
	}
	hang_up(j);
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
	    .in_plain_set = strcmp(argv[2], "plain") == 0,
	    .name = argv[3],
	    .count = argc - 4,
	    .ports = argv + 4,
	};
	setvbuf(stdout, NULL, _IOLBF, 0);
	signal(SIGTERM, on_term);
	signal(SIGPIPE, SIG_IGN); /* hiredis writes to connections that were closed */
	if (j.counts)
		return count(&j);
	if (j.keys)
		return write_each(&j);
	for (long turn = 1; !over && poll(NULL, 0, EVERY_MS) == 0; turn++) {
		int64_t begun_ms = wall_ms();

		if (turn % NEW_EVERY == 0)
			hang_up(&j);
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
	hang_up(&j);
	return 0;
}
