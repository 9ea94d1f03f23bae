/* Empties a machine: every master on it is moved to a replica elsewhere, one after the other, each by
 * the safe form of the failover action; and later brings them home. Needs no screen.
 *
 *   d = drain_open(app, host, why, sizeof(why));   the plan; nothing is sent
 *   drain_start(app);                              once the operator has agreed
 *   ... d->state, d->moves, until !drain_is_moving(app); then d->outcome and d->verdict
 *
 * It goes on by itself from the loop (app_actions_follow). One at a time: another one that is opened
 * takes the place of the last, unless that one is moving. */
#ifndef APP_DRAIN_H
#define APP_DRAIN_H

#include "action/action.h"
#include "readiness/host.h"

struct app;

enum drain_state {
	DRAIN_PLANNED,
	DRAIN_MOVING,
	DRAIN_DONE,    /* all that could be moved was */
	DRAIN_STOPPED, /* by the operator: after the move that was under way */
	DRAIN_FAILED,  /* a move failed: nothing was tried after it */
};

enum drain_stage {
	MOVE_WAITS,
	MOVE_BLOCKED, /* cannot be moved: text says why. The others are */
	MOVE_RUNS,
	MOVE_DONE,
	MOVE_FAILED,
	MOVE_LEFT, /* not tried any more */
};

struct drain_move {
	uint32_t deployment_id, group_id;
	uint32_t from_id, to_id; /* nodes; to_id 0: none */
	struct endpoint from, to;
	size_t
	    choices; /* among so many the Sentinels may choose: all are elsewhere; 0: it is to_id */
	char name[NAME_BYTES]; /* the group's */
	enum drain_stage stage;
	bool nearest; /* to_id is preferred to an equal replica that is farther away */
	bool worse; /* not moved: with the new master clients would lose keys or could not write */
	int64_t due_ms; /* when its turn came; it begins once its nodes were polled after any gap */
	int64_t began_ms, ended_ms;
	struct action *action; /* while it runs; owned by the app */
	size_t written;    /* so many members were looked at, whether to write down their role */
	bool unwritten;    /* the old master's file does not have it yet */
	char text[240];    /* why not, how far it is, or what became of it */
	char warning[240]; /* of one that is done: what is left to do by hand; "" */
};

/* A master that was moved, and where it was at first. */
struct drain_away {
	uint32_t deployment_id, group_id;
	struct endpoint home, now;
	char host[ENDPOINT_HOST_BYTES], name[NAME_BYTES];
};

struct drain {
	char host[ENDPOINT_HOST_BYTES]; /* what the operator types to agree */
	bool homeward;                  /* masters of before come back to it */
	enum drain_state state;
	bool stopping;
	struct drain_move *moves;
	size_t count, movable, done;
	char outcome[240]; /* "3 of 4 masters moved"; "" until it ends */
	/* Of all hosts that were emptied since redoubt started; handed on from one to the next. */
	struct drain_away *away;
	size_t away_count, away_cap;
	/* Can the host be rebooted, and is it back? Looked at again every second. */
	struct host_verdict verdict;
	size_t nodes, nodes_back;
	char waits[STOP_TEXT_BYTES]; /* the first node that is not back, and why */
	bool was_away, back;         /* since the drain */
	int64_t changed_ms;          /* when it was planned, or ended */
	int64_t looked_ms;
	bool busy;
};

/* Both: NULL with the reason in why; else the plan, also when nothing in it can be moved. */
struct drain *drain_open(struct app *app, const char *host, char *why, size_t size);
/* The masters that were moved away from there go back. */
struct drain *drain_open_home(struct app *app, const char *host, char *why, size_t size);
/* How many they are. */
size_t drain_away_from(const struct app *app, const char *host);
/* False with the reason in outcome. Each move is planned anew when its turn comes. */
bool drain_start(struct app *app);
/* Masters stay there, and each because clients would lose keys or could not write with its replica. */
bool drain_would_be_worse(const struct drain *d);
/* After the move that is under way. */
void drain_stop(struct app *app);
bool drain_is_moving(const struct app *app);
void drain_follow(struct app *app);
/* Judges the host now, instead of at the next second. */
void drain_judge(struct app *app);
/* The program ends: says on standard error how far it came. */
void drain_leave(const struct app *app);
void drain_free(struct app *app);
/* What its sheet says now. */
void drain_fill_sheet(const struct app *app, struct sheet *s);

#endif
