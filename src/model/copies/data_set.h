/*
 * Identifies the contents of a server or of its files by replication ids and offsets.
 *
 * Offsets also grow without writes (PING, Sentinel hellos), and are only sampled. A data set
 * therefore has two bounds: it has every write up to the offsets in `lineage`, and none after
 * `last_write`. One set contains another if its lineage reaches the other's last write.
 */
#ifndef COPIES_DATA_SET_H
#define COPIES_DATA_SET_H

#include "model/facts.h"
#include "model/replication/saved_role.h"

/* As long as the answer `saved` is valid for a running master. */
#define BACKUP_PAUSE_MS 600000

#define EXPIRY_BYTES_MAX 128 /* a DEL with a key of 100 bytes */
#define LINEAGE_MAX      8
#define MARGIN_ALL       (INT64_C(1) << 48)

/* Key frames store the values of these enums. */
enum data_kind { DATA_UNKNOWN, DATA_EMPTY, DATA_KEYS };
enum restart_source { LOADS_UNKNOWN, LOADS_NOTHING, LOADS_SNAPSHOT, LOADS_AOF };
enum loss_verdict { VERDICT_UNJUDGED, VERDICT_NO_LOSS, VERDICT_NOT_KNOWN, VERDICT_LOST };

struct stream_position {
	int64_t stream; /* data_stream_of its replication id; 0: none */
	int64_t offset;
	int64_t margin; /* bytes that probably followed unseen; MARGIN_ALL: the whole stream */
};

struct data_set {
	enum data_kind kind;
	int64_t keys;       /* valid unless DATA_UNKNOWN */
	int64_t at_ms;      /* when it was seen or saved; 0: unknown */
	int64_t written_ms; /* when its last write was seen; 0: none was */
	int64_t rate;       /* bytes per second, if its last writes were a steady load; else 0 */
	struct stream_position lineage[LINEAGE_MAX]; /* the current stream first */
	size_t depth;                                /* of the lineage; the other entries are 0 */
	struct stream_position last_write;
	struct stream_position changed_after; /* a client has certainly changed keys after this */
	int64_t expiring;                     /* keys with a TTL */
	bool is_original; /* it is the master's, so no replica has more of the current stream */
	bool is_open;     /* writes may have followed last_write unseen */
	bool is_outdated; /* it was seen by an earlier session, so they may be many */
	bool is_live;     /* a running server has kept it up to date, as master or replica */
	bool began_empty; /* the lineage goes back to an empty server */
	bool is_untraced; /* it was loaded from a file whose lineage is unknown */
};

/* What the model remembers of a server's data, also across restarts: copy_record.h. */
struct copy_record {
	struct data_set held, snapshot;
	struct data_set replaced; /* `held` before a resync or restart, until that is judged */
	int64_t backup_ms;        /* when the operator confirmed a backup of it; 0: never */
	int64_t paused_ms;        /* since when a backup pauses its writes; 0: none does */
	int64_t pause_from_ms;    /* the start of the last such pause, even if it is over */
	int64_t pause_to_ms;      /* its last poll as a master in that pause */
	int64_t changed_ms;       /* when a poll last proved a client's write; 0: none did */
	int64_t current_until_ms; /* if it was down at the start: its last possible write; else 0 */
	int64_t change_bytes;     /* replication bytes per change, under its last steady load */
	/* After CONFIG SET appendonly: the count of CONFIG REWRITE that makes it last; else 0. */
	int64_t rewrites_needed;
	struct saved_role saved_role;
	enum restart_source loads;
	char run_id[ID_BYTES], replid[ID_BYTES]; /* when `held` was seen */
	int64_t family;                /* the last stream that it shared with another server */
	int64_t busy_polls;            /* consecutive polls with writes */
	int64_t aof_bytes, aof_offset; /* the size of the AOF at that replication offset */
	bool is_linked;                /* it was a replica with its link up */
	bool never_saves;              /* it has no save points, so a shutdown writes no snapshot */
	bool preloads;                 /* a start may load the backup that preload-file names */
};

/* Returns a digest of a replication id; 0 for an empty id, or one of zeros. */
int64_t data_stream_of(const char *replid);
/* Returns how far the set reaches in a stream, or NULL if that is not in its lineage. */
const struct stream_position *data_set_reach(const struct data_set *set, int64_t stream);
/* Moves the set to an offset. A new stream continues the current one. */
void data_set_advance(struct data_set *set, int64_t stream, int64_t offset);
/* Copies the older streams from `other`, if that knows more about the origin of the set. */
void data_set_inherit(struct data_set *set, const struct data_set *other);

#endif
