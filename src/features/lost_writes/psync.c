/* Checks the preconditions of a partial resync. Sends nothing. */
#include "features/lost_writes/psync.h"

#include <stdio.h>
#include <string.h>

#include "base/clock.h"
#include "model/lost_writes/stream_readers.h"
#include "model/server_config.h"

#define SPARE_FRACTION 16   /* 1/16 of the backlog is left for bursts */
#define JITTER_S       0.03 /* PSYNC may take this much longer than INFO did */
#define FORK_JITTER_S  0.25 /* JITTER_S for servers that fork without delay */

static bool forks_immediately(const struct node *n)
{
	bool is_known;
	int64_t is_diskless = server_config_of(n, CONFIG_DISKLESS, &is_known);

	return is_known ? is_diskless == 0 : !node_version_from(n, 7, 0);
}

static double psync_seconds(const struct node *n, int64_t rtt_us)
{
	return 1.5 * (double)rtt_us / 1e6 + (forks_immediately(n) ? FORK_JITTER_S : JITTER_S);
}

int64_t psync_start_ms(const struct node *n)
{
	int64_t rtt_us = n->link.least_rtt_us > 0 ? n->link.least_rtt_us : 0;

	return rtt_us / 1000 + (int64_t)(1000 * psync_seconds(n, rtt_us));
}

int64_t psync_lag_limit(const struct node *n, const struct info_facts *f)
{
	return stream_lag_limit(f, node_version_from(n, 7, 0));
}

/* Returns bytes per second. A burst may be newer than the model's rate. */
static double write_rate(const struct node *n, const struct info_facts *f)
{
	int64_t elapsed_ms = clock_mono_ms() - n->info_at_ms;
	double rate = n->repl_rate_bytes_s > 0 ? n->repl_rate_bytes_s : 0, recent;

	if (n->info_at_ms == 0 || n->info.master_repl_offset == FACT_UNKNOWN ||
	    f->master_repl_offset == FACT_UNKNOWN || strcmp(n->info.replid, f->replid) != 0)
		return rate;
	recent = (double)(f->master_repl_offset - n->info.master_repl_offset) * 1000. /
		 (double)(elapsed_ms > 200 ? elapsed_ms : 200);
	return recent > rate ? recent : rate;
}

int64_t psync_earliest_byte(const struct node *n, const struct info_facts *f, int64_t rtt_us)
{
	int64_t unused = f->backlog_size_bytes - f->backlog_histlen_bytes;
	double margin = (double)f->backlog_size_bytes / SPARE_FRACTION +
			write_rate(n, f) * psync_seconds(n, rtt_us) - (double)unused;
	/* Before Redis 7.0, PSYNC copies the requested bytes into the reader's output buffer. */
	double over_budget = (double)f->backlog_histlen_bytes - (double)psync_lag_limit(n, f);

	if (margin < over_budget)
		margin = over_budget;
	if (margin > (double)f->backlog_histlen_bytes) /* not even the next byte is safe */
		margin = (double)f->backlog_histlen_bytes + 1;
	return f->backlog_first_byte_offset + (margin > 0 ? (int64_t)margin : 0);
}

const char *psync_offset_error(const struct info_facts *f, const char *replid, int64_t offset,
			       int64_t earliest)
{
	if (offset >= psync_history_end(f, replid))
		return "the server changed its replication id before that offset";
	if (offset < f->backlog_first_byte_offset)
		return "the server's backlog starts after that offset";
	if (offset - f->backlog_first_byte_offset > f->backlog_histlen_bytes)
		return "the server has not reached that offset";
	return offset < earliest ? "the replication backlog is too small for this write rate"
				 : NULL;
}

bool psync_is_possible(const struct node *n, const char *replid, int64_t offset, char *why,
		       size_t size)
{
	const char *text = psync_stream_error(&n->info, replid);
	int64_t rtt_us = n->link.rtt_us > 0 ? n->link.rtt_us : 0;

	if (!text)
		text = psync_offset_error(&n->info, replid, offset,
					  psync_earliest_byte(n, &n->info, rtt_us));
	snprintf(why, size, "%s", text ? text : "");
	return !text;
}
