/* sim [OPTION...] cluster SHARDS | sentinel MASTERS: simulated servers, see README. */
#include "config.h"

#include <errno.h>
#include <getopt.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#ifdef __linux__
#include <sys/prctl.h>
#endif
#include <unistd.h>

#include "answers.h"
#include "base/clock.h"
#include "world.h"

#define PORT_FIRST 10000 /* below the ephemeral port range */
#define PORT_COUNT 20000
#define TRIES      50

static const char usage[] =
    "usage: sim [OPTION...] cluster SHARDS | sentinel MASTERS\n"
    "  --replicas N    of each master (1)\n"
    "  --sentinels N   (5)\n"
    "  --racks N       the copies of a set are in different ones (5)\n"
    "  --per-host N    servers at one address (10)\n"
    "  --timeout MS    cluster-node-timeout or down-after-milliseconds (2000)\n"
    "  --port N        the lowest one; else a free one is looked for\n"
    "  --for SECONDS   ends after that (600)\n";

struct options {
	int port;
	unsigned for_s;
};

static void usage_error(const char *why)
{
	fprintf(stderr, "sim: %s\n%s", why, usage);
	exit(2);
}

static unsigned number(const char *text, unsigned min, unsigned max)
{
	char *end;
	unsigned long n = strtoul(text, &end, 10);

	if (end == text || *end != '\0' || n < min || n > max)
		usage_error("a number is out of its range");
	return (unsigned)n;
}

static void read_options(int argc, char **argv, struct world *w, struct options *o)
{
	static const struct option names[] = {
	    {"replicas", 1, NULL, 'r'}, {"sentinels", 1, NULL, 's'}, {"racks", 1, NULL, 'k'},
	    {"per-host", 1, NULL, 'h'}, {"timeout", 1, NULL, 't'},   {"port", 1, NULL, 'p'},
	    {"help", 0, NULL, 'u'},     {"for", 1, NULL, 'f'},       {0}};
	int c;

	while ((c = getopt_long(argc, argv, "", names, NULL)) != -1)
		switch (c) {
		case 'r':
			w->group_size = number(optarg, 0, 2000) + 1;
			break;
		case 's':
			w->sentinel_count = number(optarg, 1, 99);
			break;
		case 'k':
			w->racks = number(optarg, 1, 200);
			break;
		case 'h':
			w->per_host = number(optarg, 1, 1000);
			break;
		case 't':
			w->timeout_ms = number(optarg, 100, 600000);
			break;
		case 'p':
			o->port = (int)number(optarg, 1024, 60000);
			break;
		case 'f':
			o->for_s = number(optarg, 1, 86400);
			break;
		case 'u':
			fputs(usage, stdout);
			exit(0);
		default:
			usage_error("an option is unknown");
		}
}

static void read_kind(int argc, char **argv, struct world *w)
{
	if (argc != optind + 2)
		usage_error("what is to be simulated?");
	w->is_cluster = strcmp(argv[optind], "cluster") == 0;
	if (!w->is_cluster && strcmp(argv[optind], "sentinel") != 0)
		usage_error("either a cluster or masters that Sentinels watch");
	if (w->is_cluster)
		w->sentinel_count = 0;
	w->group_count = number(argv[optind + 1], 1, 5000);
}

/* Each server needs at least two file descriptors. */
static void raise_limits(void)
{
	struct rlimit limit;

	if (getrlimit(RLIMIT_NOFILE, &limit) != 0)
		return;
	limit.rlim_cur = limit.rlim_max;
	setrlimit(RLIMIT_NOFILE, &limit);
}

static bool listen_all(struct world *w)
{
	for (unsigned i = 0; i < w->server_count; i++) {
		if (server_listen(&w->servers[i]))
			continue;
		while (i-- > 0)
			server_close(&w->servers[i]);
		return false;
	}
	return true;
}

static void open_world(struct world *w, const struct options *o)
{
	unsigned seed = (unsigned)clock_mono_us() ^ (unsigned)getpid();

	for (unsigned try = 0; try < TRIES; try++) {
		world_build(w, o->port ? o->port
				       : PORT_FIRST + (int)stable_random(seed, try, PORT_COUNT));
		if (listen_all(w))
			return;
		world_free(w);
		if (o->port || errno != EADDRINUSE)
			break;
	}
	perror("sim: listening on addresses of 127.0.0.0/8");
	exit(1);
}

static void on_end(struct ev_loop *loop, ev_timer *timer, int events)
{
	(void)timer;
	(void)events;
	ev_break(loop, EVBREAK_ALL);
}

/* Prints the seed address first: a cluster node or a Sentinel. */
static void print_addresses(const struct world *w)
{
	unsigned first = w->is_cluster ? 0 : world_data_count(w);

	for (unsigned i = 0; i < w->server_count; i++) {
		const struct server *s = &w->servers[(first + i) % w->server_count];

		printf("%s:%d\n", s->host, s->port);
	}
	fflush(stdout);
}

int main(int argc, char **argv)
{
	struct world w = {.group_size = 2,
			  .sentinel_count = 5,
			  .racks = 5,
			  .per_host = 10,
			  .timeout_ms = 2000,
			  .loop = ev_default_loop(0)};
	struct options o = {.for_s = 600};
	ev_timer end;

	read_options(argc, argv, &w, &o);
	read_kind(argc, argv, &w);
#ifdef __linux__
	prctl(PR_SET_PDEATHSIG, SIGKILL);
#endif
	raise_limits();
	open_world(&w, &o);
	ev_timer_init(&end, on_end, o.for_s, 0.);
	ev_timer_start(w.loop, &end);
	if (!w.is_cluster)
		sentinel_start_hellos(&w);
	script_start(&w);
	print_addresses(&w);
	ev_run(w.loop, 0);
	return 0;
}
