/* --serve: monitors without a terminal, and serves the results to other programs. */
#ifndef CLI_SERVE_H
#define CLI_SERVE_H

struct app;

int run_serve(struct app *app); /* runs --serve, and returns the exit status */

#endif
