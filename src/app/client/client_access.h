/*
 * Decides whether the operator may open redis-cli, and with which password. The client must give
 * nobody more access than they had: it runs any command, and sends its password to any host.
 */
#ifndef CLIENT_CLIENT_ACCESS_H
#define CLIENT_CLIENT_ACCESS_H

#include "app/net/cli_call.h"

/* Describes the call, without a password that the operator may not have. Returns NULL, or else why
 * the client cannot open. */
const char *client_access(const struct app *app, const struct node *n, struct cli_call *out);
/* True if a shell with these arguments, each ended by a NUL, takes commands from its user. */
bool client_is_interactive_shell(const char *arguments, size_t len);

#endif
