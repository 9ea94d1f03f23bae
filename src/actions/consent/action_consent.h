/*
 * Applies the consent (consent.h) to an action. Every command passes action_admit before it is sent,
 * and one that is withheld counts as refused by its server. An action that can wait, skip a server
 * or roll back asks beforehand.
 */
#ifndef CONSENT_ACTION_CONSENT_H
#define CONSENT_ACTION_CONSENT_H

#include "actions/action/action.h"
#include "actions/consent/consent.h"

#define CONSENT_REPLY_MS 5000 /* an action waits this long for a reply on a new connection */

/* Notes the servers as the new dialog shows them, if the action changes roles. */
void action_consent_begin(struct action *a, const struct model *m, int64_t now_ms);
/* Takes the servers' latest replies from the model. Accepts any action. */
void action_consent_observe(struct action *a, const struct model *m);
/* consent_check for node ids; 0 stands for CONSENT_NONE. */
struct consent_answer action_may_change(const struct action *a, const struct model *m,
					enum role_change change, uint32_t receiver_id,
					uint32_t master_id);
struct consent_answer action_may_send(const struct action *a, const struct model *m,
				      const struct action_command *command);
/* Returns true if the command with this index may be sent. Otherwise the action gets a reply for it. */
bool action_admit(struct action *a, const struct model *m, const struct action_command *command,
		  size_t index, int64_t now_ms);
/* True if the answer is about that node. */
bool action_obstacle_is(const struct action *a, const struct model *m, struct consent_answer answer,
			uint32_t node_id);
/* True if the node is the confirmed process, with the same replication id, on its open connection. */
bool action_node_is_unchanged(const struct action *a, const struct model *m, uint32_t node_id);
/* Leaves out the server that the refusal is about, and reports that. */
void action_skip(struct action *a, struct consent_answer answer, int64_t now_ms);
/* Returns the refusal that left the node out, or CONSENT_GIVEN. Accepts any action. */
struct consent_answer action_skipped(const struct action *a, const struct model *m,
				     uint32_t node_id);
/* Call when the node has confirmed its demotion on the connection that polls it. */
void action_note_demotion(struct action *a, const struct model *m, uint32_t node_id,
			  int64_t now_ms);
/* From now on, the action withdraws (withdrawal.h) if this new master turns out to be unfit. */
void action_adopt_master(struct action *a, const struct model *m, uint32_t node_id);

#endif
