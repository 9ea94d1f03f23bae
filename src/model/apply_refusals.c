/* What the answers of data nodes say of commands that they refuse. */
#include <string.h>

#include "model/store.h"

#define TRIES_AGAIN_MS   1200   /* a client that waited in vain */
#define CLIENTS_EVERY_MS 800    /* CLIENT LIST */
#define BARRED_MS        600000 /* each refusal is an entry in the ACL LOG there */
/* redoubt tries about so many optional commands at a server when it starts. */
#define OPTIONAL_COMMANDS_MOST 8

/* The server counts what it refuses to us as well. */
static bool is_counted(enum server_error e)
{
	return e == ERROR_BUSY || e == ERROR_MISCONF || e == ERROR_LOADING || e == ERROR_MASTERDOWN;
}

void denials_answer(struct node *n, const struct observation *obs)
{
	bool refused = obs->answer == ANSWER_REFUSED;
	n->denials.own += refused && is_counted(obs->error);
	n->denials.own_forbidden += refused && obs->error == ERROR_NOPERM;
	n->denials.own_forbidden_ever += refused && obs->error == ERROR_NOPERM &&
					 n->denials.own_forbidden_ever < OPTIONAL_COMMANDS_MOST;
	if (obs->question == ASK_PING) {
		n->denials.ping = refused ? obs->error : ERROR_NONE;
		n->denials.ping_ms = obs->recv_ms;
	}
	if (obs->question == ASK_CLIENTS && refused)
		n->denials.clients_ms = obs->recv_ms + BARRED_MS;
}

/* After a restart or CONFIG RESETSTAT it counts from 0 again. */
static int64_t growth(int64_t now, int64_t before)
{
	return now != FACT_UNKNOWN && before != FACT_UNKNOWN && now > before ? now - before : 0;
}

static void note_growth(int64_t *at_ms, int64_t now, int64_t before, int64_t now_ms)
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

/* The actions are Valkey's own copy, which outlives the pause for a moment; the reason does not. */
static bool says_paused(const struct info_facts *f)
{
	if (f->role != ROLE_MASTER)
		return false;
	if (strcmp(f->failover_state, "waiting-for-sync") == 0 ||
	    strcmp(f->failover_state, "failover-in-progress") == 0)
		return true;
	return f->paused_reason[0] != '\0' && strcmp(f->paused_reason, "none") != 0 &&
	       (strcmp(f->paused_actions, "write") == 0 || strcmp(f->paused_actions, "all") == 0);
}

static void paused_now(struct node_denials *d, int64_t now_ms)
{
	if (d->paused_ms == 0)
		d->paused_ms = now_ms;
	d->paused_seen_ms = now_ms;
}

/* Where INFO has no word on it, it lasts until somebody writes, or nobody waits any more: one that
 * gives up tries again. */
static void note_pause(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_denials *d = &n->denials;
	bool writes =
	    growth(f->rdb_changes_since_last_save, n->info.rdb_changes_since_last_save) > 0;
	int64_t blocked = f->blocked_clients > 0 ? f->blocked_clients : 0;
	d->still = !writes;
	d->moved |= writes;
	if (blocked < d->waiting)
		d->waiting = blocked;
	if (says_paused(f))
		paused_now(d, now_ms);
	else if (f->paused_reason[0] != '\0' || n->info.paused_reason[0] != '\0' ||
		 f->role != ROLE_MASTER || writes ||
		 (blocked == 0 && now_ms - d->paused_seen_ms > TRIES_AGAIN_MS))
		d->paused_ms = 0;
}

/* A long list is asked for less often. */
void apply_clients(struct model *m, const struct observation *obs, struct node *n)
{
	const struct clients_facts *f = obs->u.clients;
	struct node_denials *d = &n->denials;
	int64_t clients = n->info.connected_clients;
	d->clients_ms =
	    m->now_ms + (clients > CLIENTS_EVERY_MS / 2 ? 2 * clients : CLIENTS_EVERY_MS);
	d->moved = false;
	if (f->postponed > 0) {
		paused_now(d, m->now_ms);
		return;
	}
	d->paused_ms = 0;
	d->waiting = f->blocked;
}

/* f is newer than n->info. */
void denials_info(struct node *n, const struct info_facts *f, int64_t now_ms)
{
	struct node_denials *d = &n->denials;
	const struct info_facts *b = &n->info;
	if (n->info_at_ms != 0) {
		d->per_s = refused_rate(n, f, now_ms);
		note_growth(&d->oom_ms, f->errors_oom, b->errors_oom, now_ms);
		note_growth(&d->misconf_ms, f->errors_misconf, b->errors_misconf, now_ms);
		note_growth(&d->noreplicas_ms, f->errors_noreplicas, b->errors_noreplicas, now_ms);
		note_growth(&d->turned_away_ms, f->rejected_connections, b->rejected_connections,
			    now_ms);
		note_growth(&d->aborted_ms, f->errors_execabort, b->errors_execabort, now_ms);
		note_growth(&d->no_login_ms, f->errors_noauth, b->errors_noauth, now_ms);
		note_growth(&d->no_login_ms, f->errors_wrongpass, b->errors_wrongpass, now_ms);
	}
	d->own = 0;
	note_pause(n, f, now_ms);
	if (f->good_replicas == FACT_UNKNOWN)
		n->config[CONFIG_MIN_REPLICAS] = FACT_UNKNOWN;
	/* An answer from the last time that something was wrong says nothing of the next time. */
	if (strcmp(f->rdb_last_bgsave_status, "err") != 0 &&
	    strcmp(f->aof_last_write_status, "err") != 0 && f->master_link_up != 0) {
		d->ping = ERROR_NONE;
		d->ping_ms = 0;
	}
}
