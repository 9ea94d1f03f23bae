/* Restores the events, failovers and graphs of the previous session from the history. If much of the file must be replayed,
 * as after a crash or while a service writes it, the first frame shows only the events. The rest is replayed from memory after
 * that frame, before the first reply is processed. */
#ifndef HISTORY_HISTORY_LOAD_H
#define HISTORY_HISTORY_LOAD_H

struct app;

/* Blocks. Call it before the loop starts, once the targets are known. */
void history_load(struct app *app);
/* Call it after the first frame. Replays whatever history_load has postponed. */
void history_load_finish(struct app *app);
void history_load_free(struct app *app);

#endif
