/* Finds the commands that take a master's time, from the deltas of INFO commandstats. */
#ifndef LOAD_COMMANDSTATS_H
#define LOAD_COMMANDSTATS_H

#include "load/load.h"

/*
 * The argument of ASK_COMMANDS while the master is displayed: keep all commands and their history.
 */
#define COMMANDSTATS_KEEP_ALL "all"
/*
 * Without load details, a command is kept only if it has taken this much time since the server's
 * start.
 */
#define LOAD_COMMAND_LEAST_US 20000

void commandstats_observe(const struct model *m, const struct observation *obs, struct node *n);
/* Records these calls as the cause of the master's stall. */
void load_set_stall_cause(const struct model *m, struct load *l, const struct command_stat *calls);
/* True for EVAL, FCALL and their variants. */
bool command_is_script(const char *name);
/* True for multi-key commands such as MGET and DEL, where more arguments mean more keys. */
bool command_takes_keys(const char *name);
/* True for commands such as BGSAVE, whose time in commandstats includes a fork. */
bool command_forks(const char *name);

/*
 * Sums each command's statistics over about the last ten seconds, largest first. Returns the number
 * of commands, and sets *ms to the length of the period.
 */
size_t command_history_recent(const struct load *l, int64_t now_ms,
			      struct command_stat out[static COMMAND_STATS_MAX], int64_t *ms);
/*
 * Writes the command's share of the time, in percent, for `count` steps up to now, oldest first.
 * NAN: not measured.
 */
void command_history_series(const struct load *l, const char *name, int64_t now_ms, int64_t step_ms,
			    float *out, size_t count);

#endif
