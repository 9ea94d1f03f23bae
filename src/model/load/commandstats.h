/* Finds the commands that take a master's time, from the deltas of INFO commandstats. */
#ifndef LOAD_COMMANDSTATS_H
#define LOAD_COMMANDSTATS_H

#include "model/load/load.h"

/*
 * The argument of the commandstats request (ASK_COMMANDS) while the master is on screen. It makes
 * the model store all commands and their history, not only the costly ones.
 */
#define COMMANDSTATS_KEEP_ALL "all"
/*
 * A command's statistics are stored only if its total time since the server's start reaches this
 * many microseconds. A master that has a struct load_detail stores all commands.
 */
#define LOAD_COMMAND_LEAST_US 20000

void commandstats_observe(const struct model *m, const struct observation *obs, struct node *n);
/* Records the command in `calls` as the cause of the master's last stall. */
void load_set_stall_cause(const struct model *m, struct load *l, const struct command_stat *calls);
/* True for EVAL, FCALL and their variants. */
bool command_is_script(const char *name);
/* True for multi-key commands such as MGET and DEL, where more arguments mean more keys. */
bool command_takes_keys(const char *name);
/* True for commands such as BGSAVE, whose time in commandstats includes a fork. */
bool command_forks(const char *name);
/* True for the commands with which redoubt connects and polls, as Sentinels and exporters do. */
bool command_is_monitoring(const char *name);

/*
 * Sums each command's calls, time and errors over about the last ten seconds. The command with the
 * most time comes first. Returns the number of commands, and sets *ms to the length of the period.
 */
size_t command_history_recent(const struct load *l, int64_t now_ms,
			      struct command_stat out[static COMMAND_STATS_MAX], int64_t *ms);
/*
 * Writes the percentage of the master's time that the command `name` took, as `count` samples that
 * are step_ms apart and end at now_ms. The oldest sample is first. A sample that was not measured
 * is NAN.
 */
void command_history_series(const struct load *l, const char *name, int64_t now_ms, int64_t step_ms,
			    float *out, size_t count);

#endif
