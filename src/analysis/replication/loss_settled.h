/*
 * Recognises lost writes that the write store reports, or that an operator has acknowledged.
 * They are identified by their branch of the replication history, which later failovers keep.
 *
 * A loss is recognised by its replication id and the offset of the promotion, so a session does not
 * report it again after the next failover, or when another copy of it is overwritten.
 */
#ifndef REPLICATION_LOSS_SETTLED_H
#define REPLICATION_LOSS_SETTLED_H

#include "model/model.h"

/* Returns the stream of the record's last lost write, with the offset at which the master left. */
struct stream_position loss_branch(const struct loss_record *r);
/* True if the recorded loss was announced before the latest failover. */
bool loss_predates_failover(const struct model *m, const struct group *g);
/* Returns the write store's entry for the recorded loss, which has its own alert; or NULL. */
const struct kept_writes *loss_captured(const struct model *m, const struct group *g);
/* Marks that entry with the record's branch, so that it is still found under the next master. */
void loss_mark_captured(const struct model *m, struct group *g);
/* True if what `kept` lacks of `old` belongs to an earlier loss that needs no second report. */
bool loss_is_settled(const struct group *g, const struct data_set *old,
		     const struct data_set *kept);

#endif
