/*
 * Runs redis-cli on the terminal while the event loop continues, and logs its start and end.
 * The client stays in redoubt's process group, so the shell suspends and resumes both as one job.
 */
#ifndef CLIENT_CLIENT_PROCESS_H
#define CLIENT_CLIENT_PROCESS_H

#include "app/net/cli_call.h"

struct client_start {
	const struct node *server;
	const struct cli_call *call;
	int terminal;       /* a blocking descriptor; the caller closes it */
	const char *banner; /* is printed first */
	void (*ended)(void *owner);
	void *owner;
};

/* Sets app->client. Returns false with errno set. */
bool client_process_start(struct app *app, const struct client_start *s);
/* Kills a running client, without calling `ended`. */
void client_process_stop(struct app *app);
/* True if a Ctrl-C is meant for the client, which may have just exited. */
bool client_process_takes_interrupt(const struct app *app);

#endif
