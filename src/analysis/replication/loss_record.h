/* Keeps a group's record of lost data, and its alert. loss_detection.c supplies the verdicts. */
#ifndef REPLICATION_LOSS_RECORD_H
#define REPLICATION_LOSS_RECORD_H

#include "model/model.h"

/* Writes or deletions this close to the last poll may have continued after it. */
#define LOSS_RECENT_MS 10000
/* Time for all members to reply to their first poll. */
#define LOSS_FIRST_REPLIES_MS 5000
/* The detail of the -data-lost that follows if redoubt turns out to have those writes. */
#define LOSS_END_WRITES_KEPT "the old master's writes have their own alert"

/* True if the data set was written to shortly before it was last polled. */
bool loss_was_busy(const struct data_set *set);
/* Starts the group's alert, and logs its event. */
void loss_alert_begin(struct model *m, struct group *g, const struct node *master,
		      enum loss_cause cause, int64_t since_ms);
/* Ends the alert; `reason` goes into the event. */
void loss_alert_end(struct model *m, struct group *g, const char *reason);
/* Replaces the latest loss by the one before it. Returns false if there is none. */
bool loss_return_to_earlier(struct loss *l);
/* Announces a recorded loss, or ends an alert that has expired or been replaced. */
void loss_alert_update(struct model *m, struct group *g, const struct node *master);
/* Returns the keys that a master started with: new ones do not replace lost ones. */
int64_t loss_initial_keys(const struct node *master, bool is_restart);
/* Records the verdict on `old`. Further copies of the same lost history extend that loss. */
void loss_record_verdict(struct model *m, struct group *g, const struct data_set *old,
			 enum loss_verdict verdict, bool is_restart);
/* If the new master has a part of the lost data, leaves only the rest in the record. */
void loss_record_reduce(struct loss_record *r, const struct node *master);
/* Acknowledges the deployment's losses; 0 seconds withdraws that. */
void loss_acknowledge(struct model *m, const struct deployment *d, int64_t seconds);

#endif
