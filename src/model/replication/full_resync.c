#include "model/replication/full_resync.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/store.h"
#include "model/replication/rdb_version.h"

/* So many in a row, and it will not succeed by itself. */
#define FAILS_AGAIN 3
/* A link that holds for so long after a synchronisation is no part of a loop any more. */
#define HOLDS_MS 10000
/* Before that, advice would only be in the way. */
#define ADVICE_MS  5000
#define ROUNDED_MS 2000

/* replication.c:syncWithMaster enters REPL_STATE_TRANSFER before the master has agreed: only a size
 * or data prove that it did. */
bool full_resync_is_transferring(const struct info_facts *f)
{
	return f->sync_in_progress == 1 &&
	       (f->sync_total_bytes >= 0 || f->sync_read_bytes > 0 || f->loading == 1);
}

static bool is_busy(const struct model *m, const struct node *n)
{
	const struct info_facts *f = &n->info;
	if (n->info_at_ms == 0 || f->role != ROLE_REPLICA || f->master_link_up == 1)
		return false;
	const struct node *up = model_node(m, n->upstream_id);
	bool listed = up != NULL && node_answers(up) && n->lag_at_ms == up->info_at_ms;
	if (listed && n->sync.listed_busy)
		return true;
	/* Its master has sent all and hears of it, while it says that it has had no link for long:
	 * it loads. */
	if (listed && n->lag_now_s >= 0 && n->lag_now_s < 2 &&
	    (f->master_link_down_s < 0 || f->master_link_down_s > 3))
		return true;
	/* Between two tries of one that was cut off: it goes on, until it is clear that it fails.
	 */
	if (up != NULL && node_answers(up) && n->sync.tries > 0 &&
	    n->info_at_ms - n->sync.told_ms < HOLDS_MS)
		return true;
	return full_resync_is_transferring(f);
}

/* replication.c:masterTryPartialResynchronization. One that loads its own file has not told its history yet. */
static bool needs_full_one(const struct info_facts *f, const struct info_facts *up)
{
	bool same = strcmp(f->replid, up->replid) == 0;
	if (f->loading == 1)
		return false;
	return (f->keys == 0 && up->keys > 0) || (!same && strcmp(f->replid, up->replid2) != 0) ||
	       (f->slave_repl_offset >= 0 &&
		f->slave_repl_offset < up->backlog_first_byte_offset - 1);
}

const struct node *full_resync_incompatible_master(const struct model *m, const struct node *n)
{
	if (n->info_at_ms == 0 || n->info.role != ROLE_REPLICA || n->info.master_link_up == 1)
		return NULL;
	const struct node *up = model_node(m, n->upstream_id);
	if (up == NULL || !node_answers(up) || rdb_can_load(n, up))
		return NULL;
	return n->sync.tries > 0 || n->sync.listed_busy || full_resync_is_transferring(&n->info) ||
		       needs_full_one(&n->info, &up->info)
		   ? up
		   : NULL;
}

bool full_resync_is_running(const struct model *m, const struct node *n)
{
	return is_busy(m, n) && full_resync_incompatible_master(m, n) == NULL;
}

int64_t full_resync_failures(const struct node *n)
{
	return n->sync.tries > FAILS_AGAIN ? n->sync.tries - 1 : 0;
}

/* It was started after we had heard of it. */
static bool has_restarted(const struct node *n)
{
	return n->info.uptime_s != FACT_UNKNOWN &&
	       n->info_at_ms - n->info.uptime_s * 1000 > n->joined_ms + ROUNDED_MS / 2;
}

#define CHECK_LINK "check masterauth, address, network"

/* One outage has one age, though INFO counts whole seconds. */
static int64_t link_down_since(const struct node *n, const struct node *up)
{
	int64_t since_ms = n->info_at_ms - n->info.master_link_down_s * 1000;
	if (up != NULL && !node_answers(up) && llabs(since_ms - node_lost_since(up)) < ROUNDED_MS)
		return node_lost_since(up);
	return since_ms;
}

void full_resync_format_incompatible(const struct node *n, const struct node *up, char *text)
{
	char own[SERVER_TEXT_BYTES], other[SERVER_TEXT_BYTES];
	text_format(text, REPLICATION_FAULT_BYTES, "%s cannot load the data of %s",
		    server_version_text(n, own), server_version_text(up, other));
}

/* Valkey 9 sends an older format until it has a key that this cannot hold, and says so in its own log. */
static bool may_lack_a_type(const struct node *n, const struct node *up)
{
	if (up == NULL)
		return false;
	const struct version own = version_of(n), other = version_of(up);
	return !rdb_can_read_files(&own, &other);
}

bool replication_fault_of(const struct model *m, const struct node *n, int64_t now_ms,
			  struct replication_fault *out)
{
	const struct info_facts *f = &n->info;
	const struct node *up = model_node(m, n->upstream_id);
	bool up_answers = up != NULL && node_answers(up);
	char age[UNITS_BYTES];
	*out = (struct replication_fault){.advice = ""};
	if (n->info_at_ms == 0 || (f->role != ROLE_REPLICA && !f->is_active_replica))
		return false;
	if (full_resync_incompatible_master(m, n) != NULL) {
		full_resync_format_incompatible(n, up, out->text);
		out->advice = "run its master's version there";
		return true;
	}
	if (full_resync_failures(n) > 0) {
		text_format(out->text, sizeof(out->text),
			    "full resync failed %lld times in a row; %s",
			    (long long)full_resync_failures(n),
			    may_lack_a_type(n, up)
				? "its master may have keys that need a newer version: upgrade it"
				: "its log has the reason");
		return true;
	}
	if (f->master_link_up != 0 || full_resync_is_running(m, n))
		return false;
	if (up_answers && up->info.loading == 1) {
		text_format(out->text, sizeof(out->text),
			    "waits for its master, which loads its data");
		return true;
	}
	/* replication.c:replicationSetMaster forgets since when, as a restart does: a master that was demoted
	 * and cannot log in says the same. */
	if (f->master_link_down_s < 0) {
		text_format(out->text, sizeof(out->text), "no contact with its master %s",
			    has_restarted(n) ? "since its restart" : "yet");
		out->advice = up_answers ? CHECK_LINK : "";
		return f->master_link_down_s != FACT_UNKNOWN;
	}
	out->since_ms = link_down_since(n, up);
	units_age(now_ms - out->since_ms, age);
	text_format(out->text, sizeof(out->text),
		    up_answers ? "can't reach its master for %s" : "link down %s", age);
	if (up_answers && now_ms - out->since_ms >= ADVICE_MS)
		out->advice = CHECK_LINK;
	return true;
}

bool replication_fault_text(const struct model *m, const struct node *n, int64_t now_ms,
			    char out[static REPLICATION_FAULT_BYTES], int64_t *since_ms)
{
	struct replication_fault t;
	bool found = replication_fault_of(m, n, now_ms, &t);
	*since_ms = t.since_ms;
	if (found)
		text_format(out, REPLICATION_FAULT_BYTES, "%s%s%s", t.text,
			    t.advice[0] != '\0' ? ": " : "", t.advice);
	return found;
}
