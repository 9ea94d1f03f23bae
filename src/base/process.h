/* Finds and starts programs, and detaches a child process that must outlive its parent. */
#ifndef BASE_PROCESS_H
#define BASE_PROCESS_H

#include <stdbool.h>
#include <stddef.h>
#include <sys/types.h>

/* Searches PATH for an executable with one of these names, and writes its path to `out`. All names
 * are tried in one directory before the next. If the first name contains a slash, it is used as the
 * path. Returns false with errno set. */
bool process_find(const char *const *names, size_t count, char *out, size_t size);

/* Starts a program in a session of its own. It gets `input` as standard input and `output` as
 * standard output and error (-1: /dev/null), and no other descriptor. Returns its process id, or
 * -1. */
pid_t process_start(const char *path, char *const *argv, char *const *env, int input, int output);
/* The same without a program: returns 0 in the child, which must not allocate memory. */
pid_t process_fork(int input, int output, int errors);
/* The same for a child that stays in this process group, and gets the terminal's signals. */
pid_t process_fork_on_terminal(int terminal);

/* Closes all descriptors above 2 except `keep`, so that a child holds no inherited lock, log or
 * connection. */
void process_close_others(const int *keep, size_t count);
/* Redirects standard input, output and error to /dev/null. */
void process_stdio_to_null(void);
void process_fd_to_null(int fd);

#endif
