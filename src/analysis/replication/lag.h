/* Replication lag, in two forms. lag_of counts the bytes that a replica has not acknowledged: an upper bound, for
 * safety checks, estimates of data loss, JSON and metrics. lag_measured is the actual lag, for screens and warnings. */
#ifndef REPLICATION_LAG_H
#define REPLICATION_LAG_H

#include "model/replication/lag_meter.h"

enum lag_basis {
	LAG_UPPER_BOUND, /* from the last offset that the replica acknowledged or reported */
	LAG_MEASURED,
	LAG_BEST,        /* the master is down, and no reachable replica has more data */
	LAG_BEHIND_BEST, /* the master is down, and another replica has more data */
};

struct lag {
	enum lag_basis basis;
	int64_t delay_ms;         /* age of the oldest write that the replica lacks; FACT_UNKNOWN */
	enum delay_bound bound;   /* of delay_ms */
	int64_t bytes;            /* FACT_UNKNOWN */
	int64_t seconds;          /* silence: seconds since the last ACK; FACT_UNKNOWN */
	int64_t offset;           /* the replica's acknowledged offset */
	double trend_bytes_s;     /* growth of the lag; valid if trend_known */
	bool trend_known;
	int64_t catch_up_ms;      /* at the present trend; FACT_UNKNOWN when not shrinking */
	int64_t backlog_headroom_bytes; /* until the backlog no longer holds its offset; FACT_UNKNOWN */
	int64_t backlog_off_ms;   /* time until then, when the lag grows; FACT_UNKNOWN */
	bool off_backlog;         /* already out: the next reconnect is a full synchronisation */
	bool link_up;             /* by the replica's own word, else by the master's listing */
	bool link_known;
	bool syncing;
	int64_t sync_read_bytes, sync_total_bytes; /* total FACT_UNKNOWN when not known */
	int sync_percent;         /* of the transfer, then of the loading; negative: unknown */
	int64_t at_ms;            /* age of the fact; 0 never */
	bool current;             /* whom it follows answers now; else bytes, seconds, offset and headroom
				   * are as it said last */
};
/* The unacknowledged bytes, or the difference of the offsets that both told in ROLE since then, where that is less: a replica acknowledges once a second, and a
 * busy master writes megabytes in between. */
int64_t lag_bytes_since(const struct model *m, const struct node *replica, int64_t since_ms);
void lag_of(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out);
/* The same without what nobody says any more. */
void lag_of_now(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out);
/* As lag_of, with the measured lag (lag_meter.h) where there is one. */
void lag_measured(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out);
/* As lag_measured, without the trend and the forecasts; cheaper. */
void lag_without_trend(const struct model *m, const struct node *replica, struct lag *out);
/* The lag that every screen shows. While the master is down, it is the distance to the highest offset that the master
 * or any of its replicas reported. Outdated values are FACT_UNKNOWN. */
void lag_shown(const struct model *m, const struct node *replica, int64_t now_ms, struct lag *out);
void lag_shown_without_trend(const struct model *m, const struct node *replica, struct lag *out);
/* Returns "up to " if the bytes are only unacknowledged, else "". */
const char *lag_qualifier(const struct lag *lag);
/* Only the bytes of lag_shown; cheaper. */
int64_t lag_bytes_of(const struct model *m, const struct node *replica);
/* The lag that a Dragonfly or Kvrocks master reports now, in records; FACT_UNKNOWN for other servers. */
int64_t lag_records_of(const struct model *m, const struct node *replica);
/* The delay for which there is proof, as the warning uses it; else 0. */
int64_t replica_lag_ms(const struct model *m, const struct node *n);
/* The same for a replica without a link, as of its master's last poll; FACT_UNKNOWN if it lacks writes of unknown age. */
int64_t unlinked_replica_lag_ms(const struct model *m, const struct node *n);
/* True if the master has closed n's link, and n has not noticed, as when a firewall forgets the connection. */
bool replica_has_half_open_link(const struct model *m, const struct node *n);

#endif
