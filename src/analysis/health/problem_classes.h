/* The classes that a row of problem_kinds.h can put its problem in. The first of each is the default. */
#ifndef HEALTH_PROBLEM_CLASSES_H
#define HEALTH_PROBLEM_CLASSES_H

/* Kinds that report the same condition in different words, and that all readers treat alike. */
enum problem_category {
	CATEGORY_NONE,
	CATEGORY_NO_CONTACT,    /* redoubt reaches no server */
	CATEGORY_CLUSTER_DOWN,  /* the cluster refuses all keys */
	CATEGORY_REPORTED_DOWN, /* Sentinels report the master down, but have no quorum for that */
	CATEGORY_DATA_LOST,     /* the master lacks data that it had */
	CATEGORY_CANNOT_SYNC,   /* a replica keeps failing to sync; the repair starts a resync */
};

/* The problems of a family are stages of one fault, and share one alert (alert/fault.h). */
enum problem_family {
	FAMILY_NONE, /* the alerts NO_MASTER, SLOW and ENDPOINT imply their families */
	FAMILY_SLOW,
	FAMILY_ENDPOINT,
	FAMILY_DOWN, /* for a master, this becomes FAMILY_MASTER */
	FAMILY_REPLICATION,
	FAMILY_MASTER,
	FAMILY_COUNT
};

/* How a problem relates to a root cause, such as a lost host (reach/cause.h). */
enum cause_relation {
	RELATION_NONE,
	RELATION_SYMPTOM,         /* one server does not reach another; the cause replaces it */
	RELATION_REPLICA_SYMPTOM, /* the same, if the cause affects the replica or its master */
	RELATION_CONSEQUENCE,     /* it is shown together with the cause */
};

/* The reply and the fields that prove a problem; replies/evidence.c defines each. */
enum evidence_kind {
	EVIDENCE_WHOLE_INFO,
	EVIDENCE_PEER_FLAGS,
	EVIDENCE_ROLES,
	EVIDENCE_LINK,
	EVIDENCE_OFFSETS,
	EVIDENCE_RESYNCS,
	EVIDENCE_REPLICAS,
	EVIDENCE_MEMORY,
	EVIDENCE_PERSISTENCE,
	EVIDENCE_LOADING,
	EVIDENCE_CONNECTIONS,
	EVIDENCE_ERRORS,
	EVIDENCE_DATA,
	EVIDENCE_TILT,
	EVIDENCE_CKQUORUM,
	EVIDENCE_SENTINELS,
	EVIDENCE_PEER_VIEWS,
	EVIDENCE_CLUSTER_STATE,
	EVIDENCE_CLUSTER_NODES,
	EVIDENCE_COUNT
};

/*
 * Whether the Load screen lists a problem as a cause of slowness, and whether a failover would
 * help. A cause such as a slow command survives a failover; a cause such as a slow disk ends with
 * it.
 */
enum load_cause { LOAD_NO_CAUSE, LOAD_SURVIVES_FAILOVER, LOAD_ENDS_WITH_FAILOVER };

#endif
