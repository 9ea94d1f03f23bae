/* The notes that src/intake gives to the rooms after something was learnt, where a verdict has events. */
#ifndef MODEL_HOOKS_H
#define MODEL_HOOKS_H

#include "model/model.h"

/* --- can clients write (writes_events.c) --- */
/* After anything that was learnt of its master, and at ticks: since when, and the events. */
void node_judge_writes(struct model *m, uint32_t node_id); /* of the group that it leads */
void group_judge_writes(struct model *m, struct group *g);

/* --- are the keys still there (loss.c) --- */
/* After an INFO was applied and the groups worked out. */
void loss_note(struct model *m, const struct observation *obs);

/* --- does a master let its clients wait (slow_events.c) --- */
/* After an answer was applied. */
void slow_note(struct model *m, const struct observation *obs);

/* --- its clients, its shard, its stops (clients_judge.c, hot_shard.c, stops.c) --- */
/* After any observation. */
void clients_note(struct model *m, const struct observation *obs);
/* Judges a master whose span has just ended; n may be NULL. */
void hot_shard_note(struct model *m, struct node *n);
/* Notes the short stops of a slow master whose span has just ended; n may be NULL. */
void stops_note(const struct node *n);

/* --- lasting problems without an event of their own (problem_log.c) --- */
/* Once a second. */
void problem_log_note(struct model *m, struct deployment *d);

/* --- what happened before we came (past.c) --- */
/* Once, as soon as all members have told of themselves. */
void past_note(struct model *m, struct deployment *d);

/* --- what the session before has seen (adopted.c) --- */
/* Once all have told of themselves: whose the events and failovers are now, and what changed. */
void adopted_settle(struct model *m, const struct deployment *d);
/* After an INFO was applied: the node's graph goes on where it was. */
void adopted_note(struct model *m, const struct observation *obs);
/* Where d was settled: it was watched until then; INT64_MIN: it was not. */
int64_t adopted_until(const struct model *m, const struct deployment *d);
/* It was started after that: another process was there, or by the moment of its start. */
bool adopted_is_started_since(const struct model *m, const struct node *n, int64_t started_ms);

/* --- who knows of what is wrong (ack.c) --- */
void acks_note(struct model *m, const struct observation *obs);
/* What is over, or whose time is. */
void acks_expire(struct model *m);

/* --- the goal of a rolling restart (roll_events.c) --- */
void roll_note(struct model *m, const struct observation *obs);

#endif
