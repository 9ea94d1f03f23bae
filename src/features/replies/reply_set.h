/* The replies that the Replies screen shows, as text. They are not part of the model: no verdict
 * reads them, and a set exists only while that screen is open. Servers are identified by address,
 * because ids differ between sessions. */
#ifndef REPLIES_REPLY_SET_H
#define REPLIES_REPLY_SET_H

#include "model/model.h"

/* Lines are sanitised. A Sentinel's list has "name:value" lines, and an empty line after each
 * entry. */
struct timed_text {
	char *text;    /* owned; NULL: there is none */
	int64_t at_ms; /* on the clock of the shown model; may be negative */
};

/* One server's replies to one command. */
struct reply_slot {
	struct endpoint source;
	uint32_t node_id; /* in the shown model; 0: it has no such server */
	enum question question;
	char arg[NAME_BYTES]; /* a master's name, a message's channel, or "" */
	int64_t message_ms;   /* when the wanted message arrived */
	struct timed_text last, previous, error;
	bool is_polled;       /* the server responds, and the screen shows the present */
	bool is_searched;     /* the recordings have nothing more for it */
	int64_t requested_ms; /* when the screen last sent the command */
};

/* What the operator has opened. */
struct reply_subject {
	struct endpoint server;    /* for a group, its master */
	char cluster_id[ID_BYTES]; /* of that server, or "" */
	char group[NAME_BYTES];    /* a master's name under Sentinel, or "" */
	bool compares;             /* the server's whole group, or all Sentinels */
	bool is_pinned;            /* to the time below, instead of the time of the screen */
	int64_t at_ms, wall_ms;
	char event[NAME_BYTES]; /* the name of the event at that time, or "" */
	struct {
		struct endpoint addr;
		int64_t at_ms;
	} senders[EVENT_SOURCES_MAX]; /* the Sentinels or cluster nodes that reported it */
	size_t sender_count;
};

struct reply_set {
	struct reply_subject subject;
	struct reply_slot *slots; /* owned */
	size_t count, cap;
	size_t omitted_groups; /* a Sentinel's masters whose lists have no slots */
	bool has_recording;
	char trouble[200]; /* why a recording could not be read, or "" */
};

/* Returns the slot, which is added if necessary, and valid until the next call. */
struct reply_slot *reply_set_obtain(struct reply_set *set, const struct endpoint *source,
				    enum question q, const char *arg);
void reply_set_clear(struct reply_set *set); /* frees the slots */

/* True if the slot is for that observation, provided that it came from the slot's server. */
bool reply_slot_wants(const struct reply_slot *slot, const struct observation *obs);
/* These copy the text. Replies may be added in any order. */
void reply_slot_add(struct reply_slot *slot, const char *text, int64_t at_ms);
void reply_slot_add_error(struct reply_slot *slot, const char *text, int64_t at_ms);
void reply_slot_merge(struct reply_slot *slot, const struct reply_slot *other);
bool reply_slot_needs_search(const struct reply_slot *slot);
/* True if no reply has followed the last error. */
bool reply_slot_has_failed(const struct reply_slot *slot);

/* Converting a time between two sessions' clocks can shift it this much. */
#define REPLY_CLOCK_ERROR_MS 2

#endif
