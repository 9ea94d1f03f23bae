/* The flight recorder: each observation as it came, into a file that a crash cuts by a second at
 * most. See recording.h for the format.
 *
 * Data flow: app_sink -> recorder_add, before the model takes the observation; on_tick ->
 * recorder_tick, before model_tick. The bytes are gathered in memory; once a second they go to a
 * thread of its own that compresses and writes, so neither a slow nor a full disk stops the loop.
 * At least every 60 s a key frame of the model goes along.
 *
 * No secret is written: passwords in force are blotted out of every reply, and so is the value of
 * an auth-pass that an old Sentinel publishes in clear. Nor is a word by which INFO counts a script's
 * errors (io/redis/error_words.h). */
#ifndef RECORDING_RECORDER_H
#define RECORDING_RECORDER_H

#include "base/buf.h"
#include "model/model.h"

#define RECORDER_KEY_FRAME_MS 60000
#define RECORDER_DRAIN_MS     3600000 /* for recorder_close in a background job */

struct credentials;
struct recorder;

struct recorder_config {
	const char *path;
	int64_t max_bytes;          /* 0: no limit; else the newest are kept */
	const struct credentials *const *secrets; /* blotted out; borrowed for the recorder's life */
	size_t secret_count;
	const char *version, *operator_name; /* for the head of the file */
};

/* Makes the file (mode 0600; one that is there and is no recording is refused, a recording is
 * replaced). NULL with the reason in err. */
struct recorder *recorder_open(const struct recorder_config *c, struct buf *err);
/* recorder_open in two steps, for a running event loop. recorder_new makes no file system call and ignores c->path.
 * recorder_create_file blocks. Like recorder_close, it uses nothing that is borrowed, so a background job may call it.
 * Until it has succeeded, only recorder_close may be called. */
struct recorder *recorder_new(const struct recorder_config *c, struct buf *err);
bool recorder_create_file(struct recorder *r, const char *path, struct buf *err);
/* Takes what it needs of the observation; never blocks. m: as it is before. */
void recorder_add(struct recorder *r, const struct model *m, const struct observation *obs);
void recorder_tick(struct recorder *r, const struct model *m, int64_t now_ms, int64_t wall_ms);
/* Settings that verdicts depend on changed. */
void recorder_interval(struct recorder *r, int64_t interval_ms, int64_t now_ms);
/* True with words in out when the recording has stopped: full disk, file gone, too slow. */
bool recorder_trouble(struct recorder *r, char *out, size_t size);
/* The same, but writes only the reason. */
bool recorder_stop_reason(struct recorder *r, char *out, size_t size);
bool recorder_can_be_played(const struct recorder *r); /* something of it is in the file */
uint64_t recorder_bytes(struct recorder *r);           /* of the file, as it is now */
bool recorder_is_behind(struct recorder *r);           /* something is not written yet */
/* What came so far is on its way, with its events: before recorder_close, which knows no model. */
void recorder_flush(struct recorder *r, const struct model *m);
/* The same with a key frame: who goes to the end of the recording has nothing to play. */
void recorder_last_state(struct recorder *r, const struct model *m);
/* Nothing more is added: the end is on its way, and recorder_is_behind until it is written. */
void recorder_end(struct recorder *r);
/* Closing then deletes the recording, and puts back the file that it has replaced. */
void recorder_discard(struct recorder *r);
/* Writes what is left, waiting up to timeout_ms. NULL is legal. */
void recorder_close(struct recorder *r, int timeout_ms);

#endif
