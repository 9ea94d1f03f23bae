/* The state of drains and rolling restarts in a running redoubt. */
#ifndef MAINTENANCE_MAINTENANCE_PRIVATE_H
#define MAINTENANCE_MAINTENANCE_PRIVATE_H

#include "app/app.h"
#include "features/maintenance/maintenance.h"
#include "ui/ui_dialog.h"

struct maintenance {
	struct drain *drain;         /* the running or last drain; NULL: none */
	struct roll_session *rolls;  /* a list, with at most one entry for each deployment */
	struct planned_stops *stops; /* NULL in a replay */
};

extern const struct dialog_kind drain_dialog;

#endif
