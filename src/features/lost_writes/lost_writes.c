#include "features/lost_writes/lost_writes.h"

#include <stdlib.h>

#include "app/app.h"
#include "base/mem.h"
#include "features/lost_writes/control_socket.h"
#include "features/lost_writes/give_back.h"
#include "features/lost_writes/keeper.h"
#include "features/lost_writes/peer_writes.h"
#include "features/lost_writes/service_command.h"
#include "features/lost_writes/write_store.h"

void keeper_start(struct app *app)
{
	const struct options *o = app->options;
	struct buf err = BUF_INIT;
	bool keeps_writes = o->keep_writes != KEEP_NEVER;

	if (o->mode != RUN_SCREEN && o->mode != RUN_SERVE)
		return;
	struct keeper *k = app->keeper = mem_alloc(sizeof(*k));

	if (keeps_writes) {
		k->store = write_store_new(app);
		k->peer_poller = peer_poller_new(app);
	}
	k->control_socket = control_socket_new(app, &err);
	if (!k->control_socket && keeps_writes)
		app_say_trouble(app, "--give-back and --lost-writes cannot reach this redoubt",
				buf_str(&err));
	buf_reset(&err);
	if (o->mode == RUN_SERVE && keeps_writes) {
		k->service_command = service_command_new(app);
		k->shared_socket = control_socket_new_shared(app, &err);
	}
	if (err.len > 0)
		app_say_trouble(app, "other users' dashboards cannot show kept writes",
				buf_str(&err));
	buf_free(&err);
}

void keeper_tick(struct app *app)
{
	const struct keeper *k = app->keeper;

	if (!k)
		return;
	write_store_tick(k->store);
	give_back_tick(app);
	control_socket_tick(k->control_socket);
	control_socket_tick(k->shared_socket);
	peer_poller_tick(k->peer_poller);
}

void keeper_stop(struct app *app)
{
	struct keeper *k = app->keeper;

	if (!k)
		return;
	control_socket_free(k->control_socket);
	control_socket_free(k->shared_socket);
	service_command_free(k->service_command);
	peer_poller_free(k->peer_poller);
	give_back_free(app);
	write_store_print_discarded(k->store);
	write_store_free(k->store);
	free(k);
	app->keeper = NULL;
}

struct write_store *keeper_store(const struct app *app)
{
	return app->keeper ? app->keeper->store : NULL;
}

bool keeper_is_reachable(const struct app *app)
{
	return app->keeper && control_socket_exists(app->keeper->control_socket);
}
