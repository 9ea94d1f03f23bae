/* Tracks the commands that data nodes refuse, and write pauses, from their replies. */
#include <string.h>

#include "model/clients/clients.h"
#include "model/store.h"

#define CLIENT_RETRY_MS 1200    /* time for a timed-out client to retry */
#define CLIENT_LIST_MS  800     /* minimum interval of CLIENT LIST */
#define DENIED_RETRY_MS 600000  /* each denial adds to the server's ACL LOG */
#define BLOCKED_PEAK_MS 3600000 /* how long a peak of blocked clients is kept */
/* Approximately how many optional commands redoubt tries on each server at startup. */
#define MAX_OPTIONAL_COMMANDS 8

/* True for errors that refused_rate must subtract when redoubt's own commands caused them. */
static bool is_counted(enum server_error e)
{
	return e == ERROR_BUSY || e == ERROR_MISCONF || e == ERROR_LOADING || e == ERROR_MASTERDOWN;
}

void denials_answer(struct node *n, const struct observation *obs)
{
	bool refused = obs->answer == ANSWER_REFUSED;
	n->denials.own += refused && is_counted(obs->error);
	n->pressure.own_errors += refused && n->is_sentinel;
	n->rates.own_errors += refused + obs->action_errors;
	n->denials.own_forbidden += refused && obs->error == ERROR_NOPERM;
	n->denials.own_forbidden_ever += refused && obs->error == ERROR_NOPERM &&
					 n->denials.own_forbidden_ever < MAX_OPTIONAL_COMMANDS;
	if (obs->question == ASK_PING) {
		n->denials.ping = refused ? obs->error : ERROR_NONE;
		n->denials.ping_ms = obs->recv_ms;
	}
	if (obs->question == ASK_CLIENTS && refused)
		n->denials.clients_ms = obs->recv_ms + DENIED_RETRY_MS;
}

/* Returns a counter's increase, or 0 if a restart or CONFIG RESETSTAT has reset the counter. */
static int64_t growth(int64_t now, int64_t before)
{
	return now != FACT_UNKNOWN && before != FACT_UNKNOWN && now > before ? now - before : 0;
}

static void record_growth(int64_t *at_ms, int64_t now, int64_t before, int64_t now_ms)
{
	if (growth(now, before) > 0)
		*at_ms = now_ms;
}

static double refused_rate(const struct node *n, const struct info_facts *f, int64_t now_ms)
{
	const struct info_facts *b = &n->info;
	int64_t span_ms = now_ms - n->info_at_ms;
	if (f->errors_oom == FACT_UNKNOWN || b->errors_oom == FACT_UNKNOWN || span_ms <= 0)
		return FACT_UNKNOWN_DOUBLE;
	int64_t sum =
	    growth(f->errors_oom, b->errors_oom) + growth(f->errors_misconf, b->errors_misconf) +
	    growth(f->errors_noreplicas, b->errors_noreplicas) +
	    growth(f->errors_busy, b->errors_busy) + growth(f->errors_loading, b->errors_loading) +
	    growth(f->errors_clusterdown, b->errors_clusterdown) +
	    growth(f->errors_readonly, b->errors_readonly) +
	    growth(f->errors_masterdown, b->errors_masterdown) - n->denials.own;
	return sum > 0 ? (double)sum * 1000. / (double)span_ms : 0;
}

/* Also checks paused_reason, because Valkey's paused_actions stays set briefly after a pause. */
static bool reports_pause(const struct info_facts *f)
{
	if (f->role != ROLE_MASTER)
		return false;
	if (strcmp(f->failover_state, "waiting-for-sync") == 0 ||
	    strcmp(f->failover_state, "failover-in-progress") == 0)
		return true;
	return f->paused_reason[0] != '\0' && strcmp(f->paused_reason, "none") != 0 &&
	       (strcmp(f->paused_actions, "write") == 0 || strcmp(f->paused_actions, "all") == 0);
}

static void mark_paused(struct node_denials *d, int64_t now_ms)
{
	if (d->paused_ms == 0)
		d->paused_ms = now_ms;
	d->paused_seen_ms = now_ms;
}

/* If INFO does not report pauses, a pause ends when a write succeeds, or when no client is blocked
 * and timed-out clients have had time to retry. */
static void update_pause(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_denials *d = &n->denials;
	bool writes =
	    growth(f->rdb_changes_since_last_save, n->info.rdb_changes_since_last_save) > 0;
	int64_t blocked = f->blocked_clients > 0 ? f->blocked_clients : 0;
	d->still = !writes;
	d->moved |= writes;
	if (blocked < d->waiting)
		d->waiting = blocked;
	if (reports_pause(f))
		mark_paused(d, now_ms);
	else if (f->paused_reason[0] != '\0' || n->info.paused_reason[0] != '\0' ||
		 f->role != ROLE_MASTER || writes ||
		 (blocked == 0 && now_ms - d->paused_seen_ms > CLIENT_RETRY_MS))
		d->paused_ms = 0;
	else if (d->paused_ms != 0 && f->connected_clients > CLIENTS_COSTLY && blocked > 0 &&
		 blocked >= n->info.blocked_clients)
		mark_paused(d,
			    now_ms); /* the same clients still wait; no list has to confirm that */
}

/* Workers that wait on a queue are blocked clients, so a fall shows that they have gone or are busy. */
static void update_most_blocked(struct node_denials *d, const struct info_facts *f, int64_t now_ms)
{
	if (d->paused_ms != 0 || f->blocked_clients == FACT_UNKNOWN ||
	    (f->blocked_clients < d->most_blocked && now_ms - d->most_blocked_ms < BLOCKED_PEAK_MS))
		return;
	d->most_blocked = f->blocked_clients;
	d->most_blocked_ms = now_ms;
}

static bool shows_pause(const struct node *n, const struct clients_facts *f)
{
	for (size_t i = 0; i < f->unlisted_count; i++) {
		const struct span name = {f->unlisted[i], strlen(f->unlisted[i])};

		if (command_traits_of(n, name).proves_pause)
			return true;
	}
	return f->postponed > 0;
}

/* The more clients a server has, the later the next CLIENT LIST is requested. */
void apply_clients(struct model *m, const struct observation *obs, struct node *n)
{
	const struct clients_facts *f = obs->u.clients;
	struct node_denials *d = &n->denials;
	int64_t clients = n->info.connected_clients;
	d->clients_ms = m->now_ms + (clients > CLIENT_LIST_MS / 2 ? 2 * clients : CLIENT_LIST_MS);
	d->moved = false;
	if (shows_pause(n, f)) {
		mark_paused(d, m->now_ms);
		return;
	}
	d->paused_ms = 0;
	d->waiting = f->blocked;
}

/* Call before the new INFO reply f replaces n->info. */
void denials_info(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_denials *d = &n->denials;
	const struct info_facts *b = &n->info;
	if (n->info_at_ms != 0) {
		d->per_s = refused_rate(n, f, now_ms);
		record_growth(&d->oom_ms, f->errors_oom, b->errors_oom, now_ms);
		record_growth(&d->misconf_ms, f->errors_misconf, b->errors_misconf, now_ms);
		record_growth(&d->noreplicas_ms, f->errors_noreplicas, b->errors_noreplicas,
			      now_ms);
		record_growth(&d->turned_away_ms, f->rejected_connections, b->rejected_connections,
			      now_ms);
		record_growth(&d->aborted_ms, f->errors_execabort, b->errors_execabort, now_ms);
		record_growth(&d->no_login_ms, f->errors_noauth, b->errors_noauth, now_ms);
		record_growth(&d->no_login_ms, f->errors_wrongpass, b->errors_wrongpass, now_ms);
	}
	d->own = 0;
	update_pause(n, f, now_ms);
	update_most_blocked(d, f, now_ms);
	if (f->good_replicas == FACT_UNKNOWN)
		n->config[CONFIG_MIN_REPLICAS] = FACT_UNKNOWN;
	/* Forget the PING result once the server is healthy, so that a later failure does not reuse
	 * it. */
	if (!status_failed(f->rdb_last_bgsave_status) && !status_failed(f->aof_last_write_status) &&
	    f->master_link_up != 0) {
		d->ping = ERROR_NONE;
		d->ping_ms = 0;
	}
}
