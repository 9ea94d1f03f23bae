/* Programs that are started, and what a child does first that is to outlive the screen it came from. */
#ifndef BASE_PROCESS_H
#define BASE_PROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* The first of these names that is a program: with a slash it is a path, else it is looked for in PATH, folder by folder.
 * False with errno. */
bool process_find(const char *const *names, size_t count, char *out, size_t size);

/* Starts a program in a session of its own. It gets `input` as standard input and `output` as standard output and error (-1:
 * /dev/null), and no other descriptor. Returns its process id, or -1. */
pid_t process_start(const char *path, char *const *argv, char *const *env, int input, int output);

/* Descriptors that it inherited (a lock, a log, a connection) must not live on in it. */
void process_close_others(const int *keep, size_t count);
/* Standard input, output and error lead nowhere. */
void process_use_null(void);

#endif
