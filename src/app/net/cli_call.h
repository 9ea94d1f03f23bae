/* Finds the address, TLS options and login with which redis-cli reaches a server as redoubt does. */
#ifndef NET_CLI_CALL_H
#define NET_CLI_CALL_H

#include "model/model.h"
#include "output/cli_line.h"

struct app;

/* Returns false if no address is sure to lead redis-cli to n. */
bool cli_call_of(const struct app *app, const struct model *m, const struct node *n,
		 struct cli_call *out);
/* The same as a step_client_finder (output/step_line.h); owner is the app. */
bool app_describe_cli_call(void *owner, const struct model *m, const struct node *n,
			   struct cli_call *out);

#endif
