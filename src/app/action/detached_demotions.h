/*
 * Lets a dashboard show and cancel the pending demotions of a process that has lost its terminal.
 * That process keeps a locked file for each in the directory of sockets, and gives up the demotion
 * if the file is deleted. The file has two lines: the old master's address, and the new one's run id.
 */
#ifndef ACTION_DETACHED_DEMOTIONS_H
#define ACTION_DETACHED_DEMOTIONS_H

#include "model/model.h"

struct ev_loop;

/* --- the detached process; these functions wait for the disk --- */

struct demotion_file;

/* Returns NULL if the file cannot be written. */
struct demotion_file *demotion_file_create(uint32_t action_id, const struct node *old,
					   const struct node *master);
/* These two accept NULL, which is never deleted. */
bool demotion_file_was_deleted(const struct demotion_file *f);
void demotion_file_free(struct demotion_file *f);

/* --- a dashboard; a background job reads the directory. All functions accept NULL --- */

struct detached_demotions;

struct detached_demotions *detached_demotions_new(struct ev_loop *loop);
void detached_demotions_free(struct detached_demotions *d);
void detached_demotions_tick(struct detached_demotions *d);
/* Returns the old master of the first one in that deployment, or NULL. */
const struct endpoint *detached_demotions_find(const struct detached_demotions *d,
					       const struct model *m, uint32_t deployment_id);
/* Deletes the file of that one. It stays listed until the file is gone. */
void detached_demotions_cancel(struct detached_demotions *d, const struct model *m,
			       uint32_t deployment_id);

#endif
