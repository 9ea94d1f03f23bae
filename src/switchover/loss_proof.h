/* Decides from replication ids and offsets whether a switchover lost acknowledged writes. */
#ifndef SWITCHOVER_LOSS_PROOF_H
#define SWITCHOVER_LOSS_PROOF_H

#include "model/facts.h"

struct loss_proof_facts {
	const char *replid; /* of the old master before the switchover */
	int64_t offset;     /* the old master's offset during the pause, or FACT_UNKNOWN */
	bool held;          /* the old master acknowledged no write after that offset */
	bool rejoined;  /* the old master is linked to the new one, which served no full resync */
	bool redirects; /* a cluster: replicas redirect writes, whatever their settings are */
	const struct info_facts *old; /* NULL if the old master does not answer, or was restarted */
	const struct info_facts *new; /* NULL if the new master does not answer */
};

enum loss_proof_kind {
	PROOF_UNKNOWN,
	PROOF_NO_LOSS,
	PROOF_AT_MOST,  /* `bytes` of the old master's stream did not reach the new master */
	PROOF_WRITABLE, /* the old master accepts writes as a replica */
};

struct loss_proof {
	enum loss_proof_kind kind;
	int64_t bytes;
};

struct loss_proof loss_proof_of_switchover(const struct loss_proof_facts *f);
/* True if the server continued the history `replid` without a full resync. */
bool loss_proof_continues(const struct info_facts *info, const char *replid);

#define PROOF_TEXT_BYTES 80
/* Writes "no write was lost", or a clause that starts with "lost writes:". Returns out. */
const char *loss_proof_text(struct loss_proof loss, char out[PROOF_TEXT_BYTES]);
/* Appends ", no full resync" or the number of full resyncs; nothing for FACT_UNKNOWN. */
void loss_proof_append_resyncs(int64_t count, char *out, size_t size);

#endif
