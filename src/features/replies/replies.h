/*
 * The Replies screen (`i`, `:info`) shows what servers replied, with one tab for each command and
 * one column for each server. It opens at the fields behind the selected problem or event
 * (evidence.h), and also shows the past (reply_feed.h). Replies stay outside the model, and all
 * their text passes reply_text.h, which masks passwords.
 */
#ifndef REPLIES_REPLIES_H
#define REPLIES_REPLIES_H

#include "views/view.h"

struct app;
struct reply_feed;
struct ui;

extern const struct view_ops replies_view;

/* Call after the views exist. */
struct reply_feed *replies_new(struct ui *ui);
void reply_feed_free(struct reply_feed *f);
/* Call with each observation of the live app, or of one that replays. */
void reply_feed_observe(struct reply_feed *f, const struct app *from,
			const struct observation *obs);
/* Returns the text of a live server's last full INFO, with its passwords, or NULL if none has come
 * since that time. The caller frees it. */
char *reply_feed_last_info(const struct reply_feed *f, uint32_t node_id, int64_t since_ms);

/* Opens a server, or without one the group. */
void replies_open(struct ui *ui, const struct node *n, const struct group *g);
/* Opens the selected server, group, problem or event. */
void replies_open_selected(struct ui *ui, enum command cmd);
/* Call before any command runs. Returns true if the Replies screen has handled it. */
bool replies_command(struct ui *ui, enum command cmd);
/* Returns the screen from an event's time to the time that all other screens show. */
void replies_unpin(struct ui *ui);
/* Call before each frame, and with each tick. */
void replies_update(struct ui *ui);
void replies_await_dump(struct ui *ui); /* for --dump; blocks */

void replies_view_choose(struct view *v, enum question q);
void replies_footer_draw(const struct view *v, const struct view_context *c, const struct pane *p);

#endif
