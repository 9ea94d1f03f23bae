/* Drains a host: switches each of its masters over to a replica on another host, with the graceful
 * mode of the failover action. Can move the masters back later. Needs no screen. drain.c has the
 * rules for switchovers that overlap.
 *
 *   d = drain_open(app, host, why, sizeof(why));   makes the plan; sends nothing
 *   drain_start(app);                              after the operator has confirmed
 *   ... read d->state and d->moves until !drain_is_moving(app), then d->outcome and d->verdict
 *
 * The event loop advances the drain (app_actions_follow). There is one drain at a time: opening a
 * new one replaces the previous one, unless that is still running. */
#ifndef MAINTENANCE_DRAIN_H
#define MAINTENANCE_DRAIN_H

#include "actions/action/action.h"
#include "analysis/host/host_switchovers.h"
#include "features/maintenance/maintenance.h"
#include "features/maintenance/reboot.h"

enum drain_state {
	DRAIN_PLANNED,
	DRAIN_MOVING,
	DRAIN_DONE,    /* every movable master was moved */
	DRAIN_STOPPED, /* the operator stopped it after the running switchovers */
	DRAIN_FAILED,  /* a switchover failed, and the drain ended there */
};

enum drain_stage {
	MOVE_WAITS,
	/* This master cannot be switched over (`text` has the reason); the drain continues
	 * with the other masters. */
	MOVE_BLOCKED,
	MOVE_RUNS,
	MOVE_DONE,
	MOVE_FAILED,
	MOVE_SKIPPED, /* skipped because the drain ended early */
};

struct drain_switchover {
	uint32_t deployment_id, group_id;
	/* Node ids of the master and of the replica to promote; to_id 0: no candidate. */
	uint32_t from_id, to_id;
	struct endpoint from, to;
	/* Number of replicas among which the Sentinels may choose the new master; all of them run
	 * on other hosts. 0: to_id must be promoted. */
	size_t choices;
	char name[NAME_BYTES]; /* name of the replication group */
	enum drain_stage stage;
	/* to_id was chosen because it is nearer to the master than an equally good replica. */
	bool nearest;
	/* The switchover is refused, because clients would lose keys or could not write to the new
	 * master. */
	bool worse;
	/* When this switchover became the next one, if it then had to wait for a fresh poll of its
	 * nodes; else 0. */
	int64_t due_ms;
	int64_t began_ms, moved_ms, ended_ms;
	bool awaits_endpoint; /* the master has moved, but a client endpoint has not followed yet */
	bool overlaps;        /* others may run beside it */
	/* The failover's result as an exit status (config/options.h); valid if it was sent. */
	bool was_sent;
	int status;
	bool has_steps_left; /* the failover has not finished, and `text` says so */
	/* The running failover; owned by the app. */
	struct action *action;
	/* Status for the operator: why the switchover is blocked, its progress, or its outcome. */
	char text[SENTENCE_BYTES];
	char warning[SENTENCE_BYTES]; /* manual work left after the switchover, or "" */
	struct restart_notes restart;
};

/* A master that a drain has switched over to another host, with its original address. */
struct moved_master {
	uint32_t deployment_id, group_id;
	struct endpoint home, now;
	char host[ENDPOINT_HOST_BYTES], name[NAME_BYTES];
};

struct drain {
	/* The host's name, which the operator types to confirm. */
	char host[ENDPOINT_HOST_BYTES];
	/* This drain is the reverse: it switches the original masters back to the host. */
	bool is_return;
	enum drain_state state;
	bool stopping;
	/* Why no switchover may pause writes now, or "". */
	char hold[SENTENCE_BYTES];
	enum rewrite_choice files_choice;
	struct drain_switchover *moves;
	size_t count, movable, done;
	/* Result, such as "3 of 4 masters moved"; "" until the drain ends. */
	char outcome[SENTENCE_BYTES];
	/* The masters moved off any host since redoubt started. Each drain inherits this list. */
	struct moved_master *away;
	size_t away_count, away_cap;
	/* Whether the host can be rebooted now. Updated every second. */
	struct host_verdict verdict;
	/* Number of nodes expected on the host after its reboot, and how many of them are ready. */
	size_t nodes, nodes_ready;
	/* Names the host's first node that is not ready yet, and the reason. */
	char waits[STOP_TEXT_BYTES];
	/* was_down: the host went down after the drain. back: all of its nodes are ready again. */
	bool was_down, back;
	int64_t changed_ms; /* when the drain was planned, or ended */
	int64_t checked_ms;
	bool busy;
};

/* Returns the running or last drain, or NULL. */
struct drain *drain_of(const struct app *app);
/* Plans the switchovers that take all masters off the host, and sends nothing. Returns the plan,
 * even if no master can be moved. On failure, returns NULL with the reason in `why`. */
struct drain *drain_open(struct app *app, const char *host, char *why, size_t size);
/* Plans the switchovers that return masters to a host that was drained earlier. On failure, returns
 * NULL with the reason in `why`. */
struct drain *drain_open_return(struct app *app, const char *host, char *why, size_t size);
/* Returns the number of masters that were moved off the host. */
size_t drain_count_moved(const struct app *app, const char *host);
/* Starts the planned drain. Returns false if there is no plan, or if no master can be moved. Each
 * switchover is planned again just before it starts. */
bool drain_start(struct app *app);
/* True if masters remain on the host, and each of them only because a switchover would harm
 * clients: they would lose keys, or could not write to the new master. */
bool drain_would_be_worse(const struct drain *d);
size_t drain_count_stage(const struct drain *d, enum drain_stage stage);
/* Rechecks immediately whether the drained host can be rebooted or is back, instead of waiting for
 * the check that runs every second. */
void drain_check_host_now(struct app *app);
/* Adds the warnings about the planned switchovers, which are also part of the dialog. */
void drain_add_warnings(const struct app *app, struct sheet *s);
/* Fills the drain's dialog with its current state. */
void drain_fill_dialog(const struct app *app, struct sheet *s);

#endif
