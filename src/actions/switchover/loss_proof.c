/*
 * A promoted replica keeps its master's replication id as replid2, and the first offset of its own
 * history as second_repl_offset. It accepts a partial resync only from a server that has no byte
 * beyond that offset, and the server then keeps the old id as replid2 too; a full resync clears it
 * (replication.c: masterTryPartialResynchronization, slaveTryPartialResynchronization,
 * readSyncBulkPayload).
 */
#include "actions/switchover/loss_proof.h"

#include <string.h>

#include "base/text.h"
#include "base/units.h"

static bool is_id(const char *id, const char *wanted)
{
	return wanted[0] != '\0' && strcmp(id, wanted) == 0;
}

bool loss_proof_continues(const struct info_facts *info, const char *replid)
{
	return is_id(info->replid, replid) || is_id(info->replid2, replid);
}

struct loss_proof loss_proof_of_switchover(const struct loss_proof_facts *f)
{
	const struct info_facts *old = f->old;
	int64_t promotion_offset;

	if (old && old->role == ROLE_REPLICA && old->read_only == 0 && !f->redirects)
		return (struct loss_proof){.kind = PROOF_WRITABLE};
	if (!f->new || !is_id(f->new->replid2, f->replid) || f->new->second_repl_offset <= 0)
		return (struct loss_proof){.kind = PROOF_UNKNOWN};
	/* A third replication id: somebody has promoted the old master again, or another replica. */
	if (old && is_id(old->replid2, f->replid) && !is_id(old->replid, f->new->replid))
		return (struct loss_proof){.kind = PROOF_UNKNOWN};
	promotion_offset = f->new->second_repl_offset - 1;
	if (f->rejoined || (f->held && f->offset != FACT_UNKNOWN && promotion_offset >= f->offset))
		return (struct loss_proof){.kind = PROOF_NO_LOSS};
	if (!old || old->role != ROLE_REPLICA)
		return (struct loss_proof){.kind = PROOF_UNKNOWN};
	if (is_id(old->replid2, f->replid) && is_id(old->replid, f->new->replid))
		return (struct loss_proof){.kind = PROOF_NO_LOSS};
	if (!is_id(old->replid, f->replid) || old->master_repl_offset == FACT_UNKNOWN)
		return (struct loss_proof){.kind = PROOF_UNKNOWN};
	if (old->master_repl_offset <= promotion_offset)
		return (struct loss_proof){.kind = PROOF_NO_LOSS};
	return (struct loss_proof){.kind = PROOF_AT_MOST,
				   .bytes = old->master_repl_offset - promotion_offset};
}

const char *loss_proof_text(struct loss_proof loss, char out[PROOF_TEXT_BYTES])
{
	char bytes[UNITS_BYTES];

	if (loss.kind == PROOF_NO_LOSS)
		text_format(out, PROOF_TEXT_BYTES,
			    loss.overwrites_others ? "the old master's writes are kept"
						   : "no write was lost");
	else if (loss.kind == PROOF_AT_MOST)
		text_format(out, PROOF_TEXT_BYTES, "lost writes: unknown, at most %s",
			    units_bytes(loss.bytes, bytes));
	else
		text_format(out, PROOF_TEXT_BYTES, "lost writes: unknown%s",
			    loss.kind == PROOF_WRITABLE
				? " (the old master has replica-read-only no)"
				: "");
	return out;
}

void loss_proof_append_resyncs(int64_t count, char *out, size_t size)
{
	if (count == 0)
		text_append(out, size, ", no full resync");
	else if (count > 0)
		text_append(out, size, ", %lld full resync%s", (long long)count,
			    count == 1 ? "" : "s");
}
