/* Fills the set of the open Replies screen: from memory (last_replies.h), from the recordings in a
 * background job, and then from each observation, live or replayed. */
#ifndef REPLIES_REPLY_FEED_H
#define REPLIES_REPLY_FEED_H

#include "features/replies/reply_set.h"

struct app;
struct reply_feed;

/* What the screen shows. */
struct reply_moment {
	struct app *app; /* the live one, or one that replays */
	const struct model *model;
	uint32_t deployment_id;
	int64_t at_ms, wall_ms;
	bool is_frozen;
	enum question question; /* the visible command, which is polled in every interval */
};

/* The set is borrowed. */
struct reply_feed *reply_feed_new(struct app *app, struct reply_set *set);
void reply_feed_free(struct reply_feed *f);
/* Call before each frame, and with each tick. Sets shown->app->reply_feed, which the caller resets
 * when that app is no longer shown. */
void reply_feed_follow(struct reply_feed *f, const struct reply_moment *shown);
/* Empties the set. Call it when the subject changes, or the screen closes. */
void reply_feed_reset(struct reply_feed *f);
void reply_feed_observe(struct reply_feed *f, const struct app *from,
			const struct observation *obs);
/* For --dump: blocks until the search has ended and the servers have replied. */
void reply_feed_await(struct reply_feed *f);

#endif
