/* Warns in a dialog that other software, such as a Kubernetes operator, may undo the action. */
#ifndef INVENTORY_OPERATOR_WARNING_H
#define INVENTORY_OPERATOR_WARNING_H

#include "model/action/sheet.h"

enum undoable { UNDOABLE_NOTHING, UNDOABLE_ROLES, UNDOABLE_SETTINGS };

/* Adds the first such warning that a member of the group has. Returns false if none has one. */
bool operator_warning_add(struct sheet *s, const struct model *m, uint32_t group_id,
			  enum undoable what);

#endif
