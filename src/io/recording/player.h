/* A recording as the source of observations: the same stream that links give, through the same
 * parsers, into the same model_apply. */
#ifndef RECORDING_PLAYER_H
#define RECORDING_PLAYER_H

#include "base/buf.h"
#include "model/model.h"

struct player;

/* A mark on the time line: an event of the recording. */
struct player_mark {
	int64_t at_ms;
	uint64_t seq;
	enum severity severity;
	enum event_kind kind;
	uint32_t deployment_id;
	bool promotion; /* a node says of itself that it has become master */
};

struct player_sink {
	unsigned (*observe)(const struct observation *obs, void *owner);
	void (*tick)(int64_t now_ms, int64_t wall_ms, void *owner); /* as on_tick of the recorded run */
	/* Settings of the recorded run: interval, alerts. */
	void (*interval)(int64_t interval_ms, void *owner);
	void *owner;
};

/* NULL with the reason in err: cannot be read, is no recording, is of a later format. Reads the index
 * and the events only, whatever the length. */
struct player *player_open(const char *path, struct buf *err);
/* Reads the rest of the recording into memory and closes the file, so that no later call waits for the disk. False with the
 * reason in err. */
bool player_load(struct player *p, struct buf *err);
void player_free(struct player *p);
/* The model is the player's to replace: player_seek makes another. Events are put into it from
 * the key frames, so that the log is whole wherever one jumps. */
/* The first and last moment, on the monotonic clock of the recorded run. */
int64_t player_begin_ms(const struct player *p);
int64_t player_end_ms(const struct player *p);
/* Wall clock of a moment, by the nearest entry. */
int64_t player_wall_ms(const struct player *p, int64_t at_ms);
/* Moment of a wall clock time within the recording, clamped. */
int64_t player_at_wall(const struct player *p, int64_t wall_ms);
const char *player_version(const struct player *p);  /* of the redoubt that recorded */
/* "" or where and why it ends early: "damaged at 12:31:07, 3.2 MB in: plays up to there". */
const char *player_damage(const struct player *p);
/* It only lacks its end. */
bool player_is_cut(const struct player *p);
/* Marks in order of time; those of events that the recording's key frames and later entries hold. */
size_t player_mark_count(const struct player *p);
const struct player_mark *player_mark_at(const struct player *p, size_t index);

/* Gives everything up to at_ms (inclusive) to the sink, in order. At most budget_us of wall clock a
 * call (0: no limit), so that the screen answers; false while more is due. */
bool player_advance(struct player *p, int64_t at_ms, int64_t budget_us, const struct player_sink *sink);
/* Takes over the model to go on with. The events in its log after `last_seq` are those that were skipped. */
typedef void player_skipped(struct model *m, uint64_t last_seq, void *owner);
/* As player_advance after a player_seek, for a sink that needs only the events: it skips each segment
 * whose stored events are those that playing would give. */
void player_skim(struct player *p, int64_t at_ms, const struct player_sink *sink, player_skipped *skipped);
int64_t player_now_ms(const struct player *p);       /* of the last entry given */
/* Goes back (or far ahead) to the last key frame at or before at_ms: returns a model of that moment,
 * owned by the caller, from which player_advance goes on. NULL: no key frame before it can be read;
 * the reason is in err. */
struct model *player_seek(struct player *p, int64_t at_ms, struct buf *err);
/* What must be played from there to the end. */
uint64_t player_bytes_after_last_state(const struct player *p);
/* At once, whatever came after it: the last key frame with all events of the recording. Does not move
 * the place where it plays. NULL with the reason in err. */
struct model *player_last_look(struct player *p, struct buf *err);
/* True when advancing from here to at_ms needs no key frame: it is ahead and none lies between. */
bool player_can_advance(const struct player *p, int64_t at_ms);

/* A segment is a key frame with the entries up to the next one. They are numbered from 0. */
size_t player_segment_at(const struct player *p, int64_t at_ms);
int64_t player_segment_begin_ms(const struct player *p, size_t segment);
/* Returns its key frame without events, owned by the caller. NULL: it is damaged, or there is no such segment. */
struct model *player_segment_model(struct player *p, size_t segment);
struct entry;
struct player_scanner {
	bool (*wants)(const struct observation *obs, void *owner); /* see entry_reader_filter */
	void (*take)(const struct entry *e, void *owner);
	void *owner;
};
/* Passes on the wanted observations without parsing them. False: the segment is damaged. Playing needs a player_seek
 * afterwards. */
bool player_scan_segment(struct player *p, size_t segment, const struct player_scanner *scanner);
/* A quick test. False if the model at the recording's end has no node and no named deployment of m. Playing needs a
 * player_seek afterwards. */
bool player_may_end_with(struct player *p, const struct model *m);

#endif
