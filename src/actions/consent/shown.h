/*
 * Follows an open dialog that holds a consent, so that the consent covers what the dialog shows at
 * the confirmation. A change that the operator must read first voids what was typed.
 *
 * Scripts and drains print their dialog once, so their consent stays as it was at the opening.
 */
#ifndef CONSENT_SHOWN_H
#define CONSENT_SHOWN_H

#include "model/model.h"

#define SHOWN_CHANGE_HOLD_MS 1000 /* Enter is ignored this long after such a change */

struct action;

struct shown {
	int64_t since_ms;      /* when the dialog first requested the confirmation; 0: not yet */
	uint32_t candidate_id; /* also if a Sentinel chooses it; 0: none */
	char candidate_run_id[ID_BYTES];
	enum health loss;   /* of the summary's data loss */
	bool overwrites;    /* a copy without a backup */
	int64_t changed_ms; /* of the last change that voids the typed text; 0: none */
	char change[WITH_ADDRESSES(1, 40)]; /* that change in words */
};

/* True if an operator reads the dialog, and has not confirmed its consent yet. */
bool shown_is_followed(const struct action *a);
/* Lets the consent cover the group's replicas as they are now. */
void shown_renew_consent(struct action *a, const struct model *m, int64_t now_ms);
/* True if the node has left the group since the dialog opened. */
bool shown_has_left(const struct action *a, const struct model *m, uint32_t node_id);
/* Returns the address of the master to be replaced if another process answers there, else NULL. */
const struct endpoint *shown_replaced_master(const struct action *a);
/* Call after each update of the dialog. Reports another candidate, and a new kind of loss. */
void shown_compare(struct action *a, const struct model *m, int64_t now_ms);
void shown_report_restart(struct action *a, const struct endpoint *addr, int64_t now_ms);
/* Adds a line for each replica that has left the group. */
void shown_describe_departures(struct action *a);
/* True while the last change is too recent to have been read. */
bool shown_holds_enter(const struct action *a, int64_t now_ms);

#endif
