/* Judges the way of a deployment to another version: which server can copy which, which versions must not meet in a
 * cluster, and until when there is a way back. Pure functions of the model. */
#ifndef FORECAST_VERSION_PATH_H
#define FORECAST_VERSION_PATH_H

#include "model/version.h"

/* The worst comes first. */
enum path_kind {
	/* refusals */
	PATH_CLASH,       /* Redis 8 and Valkey 8 or later would meet in one cluster */
	PATH_CANNOT_COPY, /* the version cannot load the data of its master */
	/* warnings */
	PATH_STRANDS,       /* a master gets a version whose data one of its replicas cannot load */
	PATH_SKIPS_7_0,     /* a cluster from before 7.0 goes to 7.2 or later */
	PATH_OWN_FILES,     /* the version cannot load the files that the server has written */
	PATH_ENDS_WAY_BACK, /* the last member of the old version goes */
	/* notes, of the whole way only */
	PATH_ONE_WAY,       /* the new version can copy the old one, but not the other way round */
	PATH_BOTH_WAYS,     /* each can copy the other */
	PATH_NO_RESHARDING, /* slots move only to the same or a newer version */
	PATH_KINDS
};

struct path_finding {
	enum path_kind kind;
	uint32_t other_id;        /* the node that runs `other` */
	struct version to, other; /* the version that starts, and the one that it meets */
};

/* At most one finding of each kind, the worst first. */
struct version_path {
	struct path_finding items[PATH_KINDS];
	size_t count;
};

/* Judges the whole way, before its first step. Without a wanted version (NULL, or major 0) nothing is found. */
void version_path_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		     struct version_path *out);
/* Judges one restart in the role that the node has now. Without a wanted version it comes back with its own, which may
 * be unable to copy a master that is newer. Finds refusals and warnings only. */
void version_step_of(const struct model *m, const struct node *n, const struct version *wanted,
		     struct version_path *out);

/* HEALTH_CRITICAL: refused; HEALTH_WARNING: warned of; HEALTH_OK: a note. */
enum health path_health(enum path_kind kind);
/* For JSON: "cannot-copy". */
const char *path_name(enum path_kind kind);
#define PATH_TEXT_BYTES 240
const char *path_text(const struct path_finding *f, char out[static PATH_TEXT_BYTES]);

enum way_back_state {
	WAY_BACK_NONE,   /* no other version is wanted, or the old one is not known */
	WAY_BACK_STAYS,  /* the old version can copy the new one */
	WAY_BACK_OPEN,   /* every set has a member of the old version with all data */
	WAY_BACK_CLOSED, /* some set has none */
};

struct way_back {
	enum way_back_state state;
	struct version to;
	uint32_t last_id; /* open: the only such member of its set; 0: every set has several */
};

/* from: the version at the start of the plan, where none of it may be left; or NULL. */
void way_back_of(const struct model *m, uint32_t deployment_id, const struct version *wanted,
		 const struct version *from, struct way_back *out);
/* Writes "to Redis 7.0.15 until db1:6379 is upgraded, not after that"; "" for WAY_BACK_NONE. */
const char *way_back_text(const struct model *m, const struct way_back *w,
			  char out[static PATH_TEXT_BYTES]);

/* True for Redis 8 and Valkey 8 or later: they use one field of the cluster bus for different things. */
bool versions_clash(const struct version *a, const struct version *b);

#endif
