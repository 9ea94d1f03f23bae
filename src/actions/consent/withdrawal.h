/*
 * Ends an action safely when its new master has turned out to be unfit. The servers that were pointed
 * at that master are parked (step_down.h), so they keep their data and refuse writes. An old master
 * whose writes are paused is parked too, before its pause ends. A fence stays.
 *
 * The withdrawal replaces the action's own steps. After a graceful switchover the recovery follows,
 * and rolls back if the consent allows that. Otherwise the recovery plan takes over.
 */
#ifndef CONSENT_WITHDRAWAL_H
#define CONSENT_WITHDRAWAL_H

#include "actions/consent/consent.h"

struct action;
struct action_command;
struct model;

struct withdrawal {
	int64_t since_ms; /* 0: it has not begun */
	struct consent_answer cause;
	size_t first_command; /* replies to earlier commands no longer matter */
	size_t pending;       /* commands without a reply */
	uint64_t parked;      /* a bit for each server of the consent that was sent the command */
	bool has_failed;      /* a server may not be parked */
	bool has_unpaused;
};

void withdrawal_begin(struct action *a, struct consent_answer cause, int64_t now_ms);
/* Begins if the action's new master is unfit. Accepts any action. */
void withdrawal_check(struct action *a, int64_t now_ms);
bool withdrawal_has_begun(const struct action *a);
/* Writes the next command, or ends the action. Returns false if no command is due. */
bool withdrawal_next(struct action *a, int64_t now_ms, struct action_command *out);
void withdrawal_replied(struct action *a, size_t index, bool is_ok);

#endif
