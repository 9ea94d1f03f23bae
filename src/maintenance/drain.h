/* Drains a host: switches each of its masters over to a replica on another host, one at a time,
 * with the graceful mode of the failover action. Can move the masters back later. Needs no screen.
 *
 *   d = drain_open(app, host, why, sizeof(why));   makes the plan; sends nothing
 *   drain_start(app);                              after the operator has confirmed
 *   ... read d->state and d->moves until !drain_is_moving(app), then d->outcome and d->verdict
 *
 * The event loop advances the drain (app_actions_follow). There is one drain at a time: opening a
 * new one replaces the previous one, unless that is still running. */
#ifndef MAINTENANCE_DRAIN_H
#define MAINTENANCE_DRAIN_H

#include "action/action.h"
#include "maintenance/host.h"

struct app;

enum drain_state {
	DRAIN_PLANNED,
	DRAIN_MOVING,
	DRAIN_DONE,    /* every movable master was moved */
	DRAIN_STOPPED, /* the operator stopped it after the running switchover */
	DRAIN_FAILED,  /* a switchover failed, and no further one was tried */
};

enum drain_stage {
	MOVE_WAITS,
	MOVE_BLOCKED, /* cannot be moved, for the reason in `text`; the others proceed */
	MOVE_RUNS,
	MOVE_DONE,
	MOVE_FAILED,
	MOVE_LEFT, /* skipped because the drain ended early */
};

struct drain_move {
	uint32_t deployment_id, group_id;
	uint32_t from_id, to_id; /* node ids; to_id is 0 if there is no candidate */
	struct endpoint from, to;
	/* Number of replicas, all on other hosts, that the Sentinels may choose from; 0: only
	 * to_id. */
	size_t choices;
	char name[NAME_BYTES]; /* of the replication group */
	enum drain_stage stage;
	bool nearest; /* to_id is preferred to an equal replica that is farther away */
	/* Not moved, because clients would lose keys or could not write at the new master. */
	bool worse;
	int64_t due_ms; /* when its turn came; it starts only after a current poll of its nodes */
	int64_t began_ms, ended_ms;
	struct action *action;     /* the running action, owned by the app */
	size_t written;            /* members checked so far for a due CONFIG REWRITE */
	bool unwritten;            /* the old master's configuration file still has its old role */
	char text[SENTENCE_BYTES]; /* the obstacle, the progress or the outcome */
	char warning[SENTENCE_BYTES]; /* manual work left after the switchover, or "" */
};

/* A master that was moved, with its original address. */
struct moved_master {
	uint32_t deployment_id, group_id;
	struct endpoint home, now;
	char host[ENDPOINT_HOST_BYTES], name[NAME_BYTES];
};

struct drain {
	char host[ENDPOINT_HOST_BYTES]; /* the operator types this name to confirm */
	bool homeward;                  /* moves the original masters back to the host */
	enum drain_state state;
	bool stopping;
	struct drain_move *moves;
	size_t count, movable, done;
	char outcome[SENTENCE_BYTES]; /* "3 of 4 masters moved"; "" until the drain ends */
	/* The masters moved off any host since redoubt started. Each drain inherits this list. */
	struct moved_master *away;
	size_t away_count, away_cap;
	/* Whether the host can be rebooted, and whether it is back. Updated every second. */
	struct host_verdict verdict;
	size_t nodes, nodes_back;
	char waits[STOP_TEXT_BYTES]; /* the first node that is not back, and the reason */
	bool was_away, back;         /* the host went down after the drain; it has returned */
	int64_t changed_ms;          /* when the drain was planned, or ended */
	int64_t looked_ms;
	bool busy;
};

/* Returns the plan, even if no master can be moved, or NULL with the reason in `why`. */
struct drain *drain_open(struct app *app, const char *host, char *why, size_t size);
/* Like drain_open, but plans to move back the masters that were moved off the host. */
struct drain *drain_open_return(struct app *app, const char *host, char *why, size_t size);
/* Returns the number of masters that were moved off the host. */
size_t drain_count_moved(const struct app *app, const char *host);
/* Returns false if there is no plan with a movable master. Each switchover is planned again when
 * its turn comes. */
bool drain_start(struct app *app);
/* True if masters remain on the host, all of them because clients would lose keys or could not
 * write at the replica. */
bool drain_would_be_worse(const struct drain *d);
/* Stops the drain after the running switchover. */
void drain_stop(struct app *app);
bool drain_is_moving(const struct app *app);
void drain_advance(struct app *app);
/* Checks the host now instead of at the next second. */
void drain_check_host_now(struct app *app);
/* At exit, prints the progress of an unfinished drain to standard error. */
void drain_print_unfinished(const struct app *app);
void drain_free(struct app *app);
/* Fills the drain's dialog with its current state. */
void drain_fill_dialog(const struct app *app, struct sheet *s);

#endif
