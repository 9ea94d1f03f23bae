/*
 * Keeps verdicts from comparing replies from before and after a change.
 *
 * When a server's role, slots or liveness change, the earlier reports of the servers around it are
 * outdated. Checks ignore such reports, and the poller requests new ones (io/poll/watch_change.c).
 * Until those have arrived, the deployment is settling. All of this follows from observations, so
 * a replay behaves the same.
 */
#ifndef MODEL_CHANGE_H
#define MODEL_CHANGE_H

#include "model/model.h"

/* A deployment stops settling after this time, even if a reply is still missing. */
#define SETTLING_MAX_MS 400

/* Records a change of n, which outdates the reports of its group and of that group's Sentinels. */
void change_note(struct model *m, struct node *n);
/* True if n, whom the Sentinels name as master, has sent no INFO since they switched to it. */
bool reply_predates_promotion(const struct group *g, const struct node *n);
/* Records that a cluster node has begun or ceased to serve clients. */
void change_note_cluster_state(struct model *m, struct node *n);
/* Ends the settling of d once no reply is missing. d may be NULL. */
void change_update(struct model *m, struct deployment *d);

/* True if a report by n, or by a Sentinel about n's group, is from after the last change. */
bool report_is_current(const struct node *n, int64_t report_ms);
/* True if n's reply to INFO, CLUSTER INFO or CLUSTER NODES must be requested again. */
bool change_outdates(const struct node *n, enum question q);
/* Returns the newest report of a peer that cluster node n is down; or NULL. */
const struct fail_claim *newest_failure_report(const struct node *n);
/* True if peers may have seen n return, and redoubt has not tried to connect since. */
bool refusal_may_be_outdated(const struct model *m, const struct node *n);
bool deployment_is_settling(const struct deployment *d, int64_t now_ms);

#endif
