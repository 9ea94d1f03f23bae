/* Which commands take a master's time: differences of INFO commandstats. */
#ifndef MODEL_LOAD_COMMANDS_H
#define MODEL_LOAD_COMMANDS_H

#include "model/load.h"

/* The argument of ASK_COMMANDS while somebody looks at the master: every command is kept, and its past. */
#define LOAD_LOOKED_AT "all"
/* A calm master's commands are kept from so much time on, since the server's start. */
#define LOAD_COMMAND_LEAST_US 20000

void load_commands(const struct model *m, const struct observation *obs, struct node *n);
/* Notes that these calls kept the master from answering. */
void load_blame_stop(const struct model *m, struct load *l, const struct command_stat *calls);
/* EVAL, FCALL and their like. */
bool command_is_script(const char *name);
/* MGET, DEL and their like: more arguments are more keys. */
bool command_takes_keys(const char *name);
/* BGSAVE and its like: commandstats count the fork as their time. */
bool command_forks(const char *name);

/* load_uses.c: adds what commands grew by in the last `ms`, the largest first. */
void load_note_uses(struct load_detail *d, const struct command_stat *grown, size_t count,
		    int64_t now_ms, int64_t ms);
/* Adds up the last ten seconds or so, the largest first. Returns how many commands there are, and their time in *ms. */
size_t load_recent_uses(const struct load *l, int64_t now_ms,
			struct command_stat out[static COMMAND_STATS_MAX], int64_t *ms);
/* Writes the command's share of the time in percent for `count` steps up to now, oldest first; NAN: not measured. */
void load_command_past(const struct load *l, const char *name, int64_t now_ms, int64_t step_ms,
		       float *out, size_t count);

#endif
