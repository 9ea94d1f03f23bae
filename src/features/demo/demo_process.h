/* --demo: throw-away local deployments with real servers, watched like any other.
 *
 * demo_start forks a guard process of its own session, which starts the servers, feeds them a
 * light write load and takes commands (kill, lag, outage, pause, resume, start or restart of a node by port) from
 * demo_request and from a FIFO in the demo's directory.
 *
 * The guard holds one end of a pipe: when redoubt ends, in whatever way, the
 * pipe closes and the guard stops every server and removes the folder; when the guard itself dies,
 * the kernel kills the servers (PR_SET_PDEATHSIG). */
#ifndef DEMO_DEMO_PROCESS_H
#define DEMO_DEMO_PROCESS_H

#include <stdbool.h>
#include <stddef.h>

#include "base/buf.h"
#include "base/endpoint.h"
#include "config/demo_kind.h"

#define DEMO_MAX_TARGETS 4
#define DEMO_MAX_NODES   16
#define DEMO_HOST        "127.0.0.1"

enum demo_state { DEMO_STATE_DOWN = 0, DEMO_STATE_RUNNING, DEMO_STATE_PAUSED };

/* The guard's report on its servers. It sends one after each change. */
struct demo_status {
	struct demo_server {
		uint16_t port;
		enum demo_state state;
		char name[16]; /* for screens */
	} servers[DEMO_MAX_NODES];
	size_t count;
	char outcome[160]; /* of a demo_request; "": the report has another cause */
};

struct demo_process {
	int pipe_fd;               /* kept open while redoubt lives; close-on-exec */
	int guard_pid;
	char folder[128];          /* of configuration, data, logs, the control FIFO */
	struct endpoint targets[DEMO_MAX_TARGETS]; /* one member of each deployment */
	size_t target_count;
	char data_password[40], sentinel_password[40]; /* the cluster takes data_password */
	struct demo_status status; /* the last one read */
};

/* Must be called before threads, loops or a screen exist. Progress goes to standard error, a line a
 * step. False with the reason in err (no redis-server found, ports, ...); nothing is left then. */
bool demo_start(struct demo_process *d, enum demo_kind kind, struct buf *err);
/* Sends the guard a command for its server on that port. Never blocks. False: it could not be sent.
 * With a master_port other than 0, "start" starts the server as a replica. */
bool demo_request(const struct demo_process *d, const char *command, uint16_t port, uint16_t master_port);
/* Reads the guard's next report. Never blocks. False: there is none, and out is unchanged. */
bool demo_read_status(const struct demo_process *d, struct demo_status *out);
/* Asks the guard to end and waits until all servers are gone (at most 10 s). */
void demo_stop(struct demo_process *d);

#endif
