/*
 * `:set` for data nodes: changes a setting of data_setting.h on one server, a group or a cluster.
 * The context's `setting` names it. The dialog reads each member's value from the server itself,
 * because the model's copy may be minutes old.
 */
#ifndef SETTING_SET_SETTING_H
#define SETTING_SET_SETTING_H

#include "actions/action/action.h"
#include "actions/setting/data_setting.h"

extern const struct action_kind action_set_setting;

#endif
