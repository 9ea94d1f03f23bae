/* --serve: monitors without a terminal, and serves the results to other programs. */
#ifndef SERVE_SERVE_H
#define SERVE_SERVE_H

struct app;

int run_serve(struct app *app); /* runs --serve, and returns the exit status */

#endif
