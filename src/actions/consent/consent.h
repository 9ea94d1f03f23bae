/*
 * What an operator has confirmed, and the check of every command that changes a role against it.
 *
 * An address proves nothing: its server can restart with old data, be promoted by somebody else, or
 * give way to another application's. A consent therefore lists processes and their data, as the
 * dialog showed them at the confirmation (shown.h) and as they last reported them. Actions fill it
 * from the model (consent_model.h), and the recovery from its own polls.
 */
#ifndef CONSENT_CONSENT_H
#define CONSENT_CONSENT_H

#include "model/copies/data_set.h"

#define CONSENT_SERVERS_MAX 64
#define CONSENT_NONE        SIZE_MAX
/* The node id of a server that is being added, and that the model does not have. */
#define NEWCOMER_ID (UINT32_MAX - 1)

struct server_report {
	char run_id[ID_BYTES]; /* "": unknown */
	int64_t connected_ms;  /* when the connection that carried it was opened; 0: unknown */
	int64_t started_ms; /* the latest time at which the process can have started; 0: unknown */
	enum role role;
	struct data_set data; /* only its replication history */
	bool is_empty, is_loading;
	int64_t upstream; /* a digest of the address of its master */
	/* It is parked, or names a server of the consent as its master. Also for Sentinels. */
	bool names_member;
};

enum consent_verdict {
	CONSENT_GIVEN,
	CONSENT_AWAITS_REPLY, /* the only verdict that is no refusal yet */
	CONSENT_STRANGER,     /* another process, whose data has no known relation to the group's */
	CONSENT_OTHER_MASTER, /* it has become master, by a restart or by somebody else's command */
	CONSENT_MOVED,        /* it now replicates from a server outside the consent */
	CONSENT_LACKS_WRITES, /* the new master lacks writes that must survive */
	CONSENT_OWN_WRITES,   /* it has writes that the new master lacks, and nobody gave them up */
};

struct consent_server {
	uint32_t node_id;
	struct endpoint addr;
	bool is_sentinel;
	struct server_report confirmed; /* its offset rises while the same stream grows */
	struct server_report latest;
	bool is_current;              /* `latest` came over the connection that is open now */
	int64_t replica_ms;           /* when a reply last showed it as a replica; 0: never */
	bool may_be_promoted;         /* it was sent a promotion */
	bool was_pointed;             /* it was sent REPLICAOF with the new master's address */
	enum consent_verdict skipped; /* why it was left out, or CONSENT_GIVEN */
};

struct consent {
	struct consent_server servers[CONSENT_SERVERS_MAX];
	size_t count;
	int64_t confirmed_ms;
	size_t old_master; /* or CONSENT_NONE */
	size_t new_master; /* at which servers were pointed, or CONSENT_NONE */
	/* The new master must have the old master's stream up to this offset; 0 requires nothing. */
	int64_t needed_offset;
	/* The rest of that stream may be overwritten: its loss was confirmed, or it has no writes. */
	bool gives_up_rest;
};

enum role_change {
	CHANGE_NO_ROLE, /* pauses or disconnects clients, saves a role, or lets Sentinels choose */
	CHANGE_STEP_DOWN, /* the receiver stops accepting writes or replicating, and keeps its data */
	CHANGE_FOLLOW,    /* the receiver copies the new master */
	CHANGE_PROMOTE,   /* the receiver is the new master */
	CHANGE_ANNOUNCE, /* the receiver is a Sentinel, and will make all servers copy the new master */
};

struct consent_answer {
	enum consent_verdict verdict;
	size_t server; /* the obstacle, unless the verdict is CONSENT_GIVEN */
};

/*
 * Decides whether a command may be sent. `master` is the new master, or CONSENT_NONE if the command
 * has none. With CONSENT_NONE as the receiver, only that master is checked.
 */
struct consent_answer consent_check(const struct consent *c, enum role_change change,
				    size_t receiver, size_t master);
bool consent_is_refusal(struct consent_answer answer);
/* True if the server's latest report comes from the process that was confirmed. */
bool consent_is_same_process(const struct consent *c, size_t server);
/* True if that process also has the same replication id, so it was neither promoted nor resynced. */
bool consent_is_unchanged(const struct consent *c, size_t server);
/* True if the server has a part of the history that the old master had at the confirmation. */
bool consent_has_old_history(const struct consent *c, size_t server);
/* Returns CONSENT_MOVED or CONSENT_OTHER_MASTER if the server has left the group, else CONSENT_GIVEN. */
enum consent_verdict consent_departure(const struct consent *c, size_t server);

/* --- reports and words --- */

/* Fills everything that INFO tells by itself. */
struct server_report consent_report_of(const struct info_facts *info);
/* Stores a report that came over the server's open connection. */
void consent_update(struct consent *c, size_t server, const struct server_report *report);

#define CONSENT_TEXT_BYTES WITH_ADDRESSES(2, 160)

/* Formats the obstacle, as in "10.0.0.2:6379 has restarted without the latest writes". */
const char *consent_text(const struct consent *c, struct consent_answer answer,
			 char out[static CONSENT_TEXT_BYTES]);
/* Formats where the data is after `unfit` has failed as the new master, and what to do next. */
const char *consent_handover_text(const struct consent *c, size_t unfit,
				  char out[static CONSENT_TEXT_BYTES]);

#endif
