/* The dialog of :accept-replicas. It sends no command: app/alert/wanted_replicas.h applies it. */
#ifndef MEMBERSHIP_ACCEPT_REPLICAS_H
#define MEMBERSHIP_ACCEPT_REPLICAS_H

#include "actions/action/action.h"

extern const struct action_kind action_accept_replicas;

#endif
