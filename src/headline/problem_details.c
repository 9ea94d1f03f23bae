/* What sentences about problems say beyond the problem itself: the model is asked when they are written. */
#include "health/problem_words.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "episodes/group_failover.h"
#include "episodes/kept_writes.h"
#include "episodes/probe.h"
#include "episodes/second_master.h"
#include "episodes/sync.h"
#include "forecast/by_hand.h"
#include "forecast/successor.h"
#include "forecast/takeover.h"
#include "health/health_private.h"
#include "health/kept_advice.h"
#include "health/start.h"
#include "model/client_errors.h"
#include "model/cluster_state.h"
#include "model/rdb_version.h"
#include "readiness/readiness.h"
#include "verdict/agreement_verdict.h"
#include "verdict/cluster_doubts.h"
#include "verdict/hearsay.h"
#include "verdict/latest_failover.h"
#include "verdict/loss.h"
#include "verdict/open_slots.h"
#include "verdict/sentinels.h"
#include "verdict/writes.h"

/* Whom and what the problem is about. Each may be NULL, except where the kind always has it. */
struct detail {
	const char *word;
	const struct speech *s;
	const struct problem *p;
	const struct model *m;
	const struct node *n, *other;
	const struct group *g;
	const struct deployment *d;
	char *out;
	size_t size;
};

#define WRITE(d, ...) text_format((d)->out, (d)->size, __VA_ARGS__)

/* True unless it is empty. */
static bool write_text(const struct detail *d, const char *text)
{
	WRITE(d, "%s", text);
	return text[0] != '\0';
}

static bool is(const struct detail *d, const char *word)
{
	return strcmp(d->word, word) == 0;
}

/* --- links ----------------------------------------------------------------------------------------- */

/* Words that the node has, or that say what it is. */
static bool of_node(const struct detail *d)
{
	const struct node *n = is(d, "other version") ? d->other : d->n;
	char version[SERVER_TEXT_BYTES];
	const struct {
		const char *word, *text;
	} words[] = {{"reason", n->link.reason},
		     {"event reason", n->event_link.reason},
		     {"denied", n->refused_text},
		     {"link", link_state_name(n->link.state)},
		     {"kind of", n->is_sentinel ? "Sentinel" : "node"},
		     {"version", server_text(n, version)},
		     {"other version", version}};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (is(d, words[i].word))
			return write_text(d, words[i].text);
	return false;
}

static bool former(const struct detail *d)
{
	if (d->n->group_id == 0 && node_is_former_master(d->n))
		WRITE(d, ", former master, no slots");
	return true;
}

/* Since when it hangs nobody knows of one that never answered us: for how long we have waited, we do. */
static bool waited(const struct detail *d)
{
	const struct node_link *link = &d->n->link;
	int64_t heard_ms = link->last_reply_ms != 0 ? link->last_reply_ms : link->lost_ms;
	char age[UNITS_BYTES];

	if (d->s->now_ms - heard_ms >= 1000 && !d->s->without_ages)
		WRITE(d, " for %s", units_age(d->s->now_ms - heard_ms, age));
	return true;
}

/* The option that would help where a deployment announces addresses that mean nothing here (NAT, containers), while the
 * member that led to it answers: the same port on that one's host. */
static bool way(const struct detail *d)
{
	const struct node *n = d->n, *seed = model_seed(d->m, n->deployment_id, n->addr.host);
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];
	struct endpoint guess;

	if (!endpoint_is_set(&n->addr) || n->info_at_ms != 0 || n->is_target ||
	    n->link.state != LINK_FAILED || !seed)
		return false;
	guess = endpoint_is_set(&seed->dial) ? seed->dial : seed->addr;
	guess.port = n->addr.port;
	endpoint_format(&n->addr, from);
	if (!model_find_node(d->m, n->deployment_id, &guess))
		WRITE(d, "behind NAT? --map %.70s=%.70s", from, endpoint_format(&guess, to));
	else /* that one leads to another member */
		WRITE(d, "name a port that leads to it as a target, or --map %.70s=HOST:PORT",
		      from);
	return true;
}

static bool password_option(const struct detail *d)
{
	static const char *const options[] = {[ROLE_UNKNOWN] =
						  "--pass-file or --sentinel-pass-file",
					      [ROLE_MASTER] = "--pass-file",
					      [ROLE_REPLICA] = "--pass-file",
					      [ROLE_SENTINEL] = "--sentinel-pass-file"};

	return write_text(d, options[node_role(d->m, d->n)]);
}

static bool out_of_reach(const struct detail *d)
{
	const struct node *n;
	size_t cursor = 0, len = 0;

	if (d->p->of - d->p->count > 2)
		return write_text(d, "the others");
	while ((n = model_next_member(d->m, d->d->id, &cursor))) {
		char addr[ENDPOINT_TEXT_BYTES];

		if (n->link.state == LINK_UP || !node_is_well_out_of_reach(d->m, n))
			continue;
		text_format(d->out + len, d->size - len, "%s%.60s", len > 0 ? " and " : "",
			    endpoint_format(&n->addr, addr));
		len += strlen(d->out + len);
	}
	return true;
}

/* --- what clients get ------------------------------------------------------------------------------- */

static bool service(const struct detail *d)
{
	struct service s;

	if (d->g && model_node_resolve(d->m, d->g->master_id) == d->n->id)
		writes_of(d->m, d->g, d->s->now_ms, &s);
	else
		replica_reads_of(d->n, &s);
	return write_text(d, is(d, "refusal") ? s.reason
			     : is(d, "cure")  ? s.cure
			     : s.reads_too    ? "reads and writes"
					      : "writes");
}

/* The client that has the problem's fault. */
static bool client(const struct detail *d)
{
	const struct culprit *c =
	    culprit_of(d->n, is(d, "their user") ? FAULT_NO_HELLO : d->p->what);

	if (!c || !c->addr[0])
		return false;
	if (is(d, "client")) {
		culprit_words(c, d->out, d->size);
		return true;
	}
	if (is(d, "monitor"))
		return strcmp(c->command, "monitor") == 0 && write_text(d, "MONITOR");
	return write_text(d, is(d, "their user")    ? c->user
			     : is(d, "its command") ? c->command
						    : c->addr);
}

static bool probe(const struct detail *d)
{
	const struct probe_outage *o = probe_outage_now(d->g);

	return o && write_text(d, o->reason);
}

/* --- data ------------------------------------------------------------------------------------------- */

static bool data_loss(const struct detail *d)
{
	struct data_loss loss;

	return loss_of(d->m, d->g, d->s->now_ms, &loss) &&
	       write_text(d, is(d, "loss") ? loss.text : loss.what);
}

static bool sync_trouble_words(const struct detail *d)
{
	struct sync_trouble t;

	return sync_trouble_of(d->m, d->n, d->s->now_ms, &t) &&
	       write_text(d, is(d, "sync") ? t.text : t.advice);
}

static bool missing_keys(const struct detail *d)
{
	struct successor s;

	return successor_lacks_keys(d->m, d->g, d->n, &s) &&
	       write_text(d, is(d, "missing keys") ? s.text : s.cure);
}

static bool worse_master(const struct detail *d)
{
	struct successor s;

	successor_of(d->m, d->g, d->n, false, &s);
	return write_text(d, is(d, "its flaw") ? s.text : is(d, "harm") ? s.harm : s.cure);
}

static bool restart_cause(const struct detail *d)
{
	static const char *const words[][2] = {
	    [RESTART_UNKNOWN] = {"", "look at what kills it"},
	    [RESTART_LOADING] = {"it is killed while it loads its data",
				 "give its health check more time"},
	    [RESTART_DISK] = {"it cannot write to its disk", "make room on its disk"},
	};

	return write_text(d, words[d->n->restart_cause][!is(d, "why it ends")]);
}

static bool failed_saves(const struct detail *d)
{
	const struct streak *s = &d->n->failed_saves;
	char took[UNITS_BYTES];

	WRITE(d, "%lld saves failed in %s", (long long)s->count,
	      units_age(s->last_ms - s->first_ms, took));
	return s->count > 1 && streak_goes_on(s, SAVES_GAP_MS, d->s->now_ms);
}

static bool kept(const struct detail *d)
{
	const struct kept_writes *k = kept_open_of(d->g, NULL);
	char words[KEPT_WORDS_BYTES];

	if (k)
		kept_words(&k->facts, k->old_master, words);
	return k && write_text(d, words);
}

static bool what_to_do_with_them(const struct detail *d)
{
	return kept_advice(d->s, d->g, d->out, d->size);
}

/* --- a second master -------------------------------------------------------------------------------- */

/* By then they have demoted it: sentinel.c:sentinelRefreshInstanceInfo. */
#define DEMOTED_WITHIN_MS 25000

/* Why the Sentinels do not stop it; NULL: they are about to. */
static const char *who_fails_to_stop_it(const struct detail *d)
{
	const struct member_view *v = group_replica_answering(d->m, d->g, d->n->id);
	bool late = d->p->since_ms != 0 && d->s->now_ms - d->p->since_ms > DEMOTED_WITHIN_MS;

	if (group_sentinels_reachable(d->m, d->g) == 0)
		return "no Sentinel is up to stop it";
	if ((late || d->p->since_ms == 0) && v &&
	    (v->facts.flags & (SFLAG_S_DOWN | SFLAG_DISCONNECTED)))
		return "the Sentinels do not reach it";
	return late ? "the Sentinels have not stopped it" : NULL;
}

static bool stopper(const struct detail *d)
{
	const char *why;

	if (d->d->kind != KIND_SENTINEL)
		return false;
	why = who_fails_to_stop_it(d);
	return write_text(d, why ? why
			     : d->p->kind == PROBLEM_SECOND_MASTER_REFUSES
				 ? "the Sentinels demote the other within 20 s"
				 : "the Sentinels stop it within 20 s");
}

/* Clients ask the Sentinels where to go, once it has closed their connections. */
static bool its_clients(const struct detail *d)
{
	bool refuses = d->p->kind == PROBLEM_SECOND_MASTER_REFUSES,
	     has_sentinels = d->d->kind == KIND_SENTINEL;
	char old[PROBLEM_NAME_BYTES], new[PROBLEM_NAME_BYTES];

	if (!d->other || (has_sentinels && !refuses))
		return false;
	problem_name_node(d->s, d->other, new);
	if (has_sentinels && who_fails_to_stop_it(d))
		WRITE(d, "stop %s, or send its clients to %s", problem_name_node(d->s, d->n, old),
		      new);
	else
		WRITE(d, "send clients to %s", new);
	return true;
}

/* Since the promotion: else it was there all the time. */
static bool back(const struct detail *d)
{
	const struct failover_record *f = failover_latest(d->m, d->g);

	if (f && f->step_ms[STEP_ROLE_MASTER] != 0 &&
	    d->n->link.since_ms > f->step_ms[STEP_ROLE_MASTER] + 2000)
		WRITE(d, " is back and");
	return true;
}

/* --- Sentinels -------------------------------------------------------------------------------------- */

static bool agreement(const struct detail *d)
{
	struct agreement a;

	agreement_of(d->m, d->g, d->s->now_ms, &a);
	write_text(d, a.text);
	if (d->s->names)
		short_names_use(d->s->names, d->out);
	return a.text[0] != '\0';
}

static bool rival(const struct detail *d)
{
	write_text(d, is(d, "rival") ? d->g->rival_addr : d->g->rival_name);
	if (is(d, "rival") && d->s->names)
		short_names_use(d->s->names, d->out);
	return true;
}

static bool are_down(const struct detail *d)
{
	size_t silent = 0;

	for (size_t i = 0; i < d->g->peer_count; i++) {
		const struct node *n = model_node(d->m, d->g->peers[i].node_id);

		silent += n && n->link.state == LINK_SILENT;
	}
	return write_text(d, silent > 0 ? "do not answer" : "are down");
}

/* A replica that follows its master, and that only its priority keeps from being promoted. */
static bool barred(const struct detail *d)
{
	char name[PROBLEM_NAME_BYTES];

	return node_answers(d->n) && !d->n->said_down && d->n->info.priority == 0 &&
	       write_text(d, problem_name_node(d->s, d->n, name));
}

static bool replacement(const struct detail *d)
{
	return sentinels_may_depose(d->m, d->g) && write_text(d, "they will replace it");
}

static bool ckquorum(const struct detail *d)
{
	const struct sentinel_view *v = group_view_of(d->m, d->g, d->p->node_id);
	char words[CKQUORUM_WORDS_BYTES];

	return v && write_text(d, ckquorum_words(&v->ckquorum, words));
}

static bool phase(const struct detail *d)
{
	group_failover_text(d->g, d->s->now_ms, d->out, d->size);
	return d->out[0] != '\0';
}

static bool why_no_failover(const struct detail *d)
{
	struct readiness r;
	const struct readiness_reason *blocker;

	readiness_of(d->m, d->g, d->s->now_ms, &r);
	blocker = readiness_blocker(&r);
	return write_text(d, blocker ? blocker->text : "the Sentinels do not agree");
}

static bool to_start(const struct detail *d)
{
	struct start_who who = {is(d, "start Sentinels") ? START_SENTINELS : START_MEMBERS,
				d->p->group_id};

	return start_words(d->s, d->d, who, d->out, d->size);
}

/* --- whom an operator promotes ---------------------------------------------------------------------- */

static bool next_master(const struct detail *d)
{
	char name[PROBLEM_NAME_BYTES];
	struct takeover take;

	takeover_of(d->m, d->g, 0, d->s->now_ms, &take);
	return take.candidate_id != 0 &&
	       write_text(d, problem_name_node(d->s, model_node(d->m, take.candidate_id), name));
}

static bool cluster_form(const struct detail *d)
{
	return d->p->what != CLUSTER_SAFE && write_text(d, cluster_form_name(d->p->what));
}

static bool takeover_command(const struct detail *d)
{
	return d->p->what != 0 && write_text(d, "TAKEOVER (f)");
}

/* --- a cluster -------------------------------------------------------------------------------------- */

/* ": master 127.0.0.1:7000 failed": the first that owns slots; "" when none did. */
static bool failed_owner(const struct detail *d)
{
	const struct node *first = NULL;
	char name[PROBLEM_NAME_BYTES];
	size_t failed = 0, len;

	for (size_t i = 0; i < d->d->group_count; i++) {
		const struct node *n = model_node(d->m, d->d->groups[i]->master_id);

		if (!n || !n->member || n->member->fail_since_ms == 0 || n->member->slot_count == 0)
			continue;
		first = first ? first : n;
		failed++;
	}
	if (!first)
		return true;
	WRITE(d, ": master %s failed", problem_name_node(d->s, first, name));
	len = strlen(d->out);
	if (failed > 1)
		text_format(d->out + len, d->size - len, ", and %zu more", failed - 1);
	return true;
}

/* Why it is down, as far as that shows, and what helps where the cluster does not help itself. */
static bool cluster_cause(const struct detail *d)
{
	size_t uncovered = d->d->cluster ? SLOT_COUNT - d->d->cluster->assigned : 0, len;
	struct cluster_votes votes;
	struct cluster_words w;
	char advice[60];

	cluster_words_of(d->m, d->d, &w);
	cluster_votes_of(d->m, d->d, NULL, &votes);
	by_hand_advice(d->m, d->d, d->s->now_ms, advice, sizeof(advice));
	failed_owner(d);
	if (votes.up < votes.needed)
		WRITE(d, ": %zu of %zu masters lost", votes.voting - votes.up, votes.voting);
	else if (!d->out[0] && w.owners_answering < w.owners)
		WRITE(d, ": %zu of %zu masters do not answer here", w.owners - w.owners_answering,
		      w.owners);
	else if (!d->out[0] && uncovered > 0)
		WRITE(d, ": %zu slot%s no owner", uncovered, uncovered == 1 ? " has" : "s have");
	len = strlen(d->out);
	if (advice[0])
		text_format(d->out + len, d->size - len, ". %s", advice);
	return true;
}

/* Writes the commands that give a node the new addresses of the other masters. */
static bool meet_them(const struct detail *d)
{
	size_t named = 0, len = 0;

	for (size_t i = 0; i < d->d->group_count; i++) {
		const struct node *n = model_node(d->m, d->d->groups[i]->master_id);

		if (!n || n == d->other || !cluster_has_moved(n, d->s->now_ms))
			continue;
		if (named++ < (d->s->briefly ? 1 : 3))
			text_format(d->out + len, d->size - len, "%sCLUSTER MEET %.60s %u %u",
				    len > 0 ? ", " : "", n->addr.host, n->addr.port,
				    n->member->bus_port);
		else
			text_format(d->out + len, d->size - len, ", ...");
		if (named > (d->s->briefly ? 1 : 3))
			break;
		len = strlen(d->out);
	}
	return named > 0;
}

static bool half_open_slot(const struct detail *d)
{
	struct half_open_slot first;
	char text[HALF_OPEN_BYTES];

	if (half_open_slots(d->m, d->d, &first, 1) == 0)
		return false;
	WRITE(d, "%s: %s", half_open_text(&first, text, sizeof(text)), half_open_cost(&first));
	if (d->s->names)
		short_names_use(d->s->names, d->out);
	return true;
}

/* On the screen a slot is closed by an action, which says when only redis-cli can. */
static bool its_remedy(const struct detail *d)
{
	struct half_open_slot first;
	char text[HALF_OPEN_BYTES];

	if (d->s->names)
		return write_text(d, "type :close-slot");
	if (half_open_slots(d->m, d->d, &first, 1) == 0)
		return false;
	return write_text(d, half_open_remedy(&first, text, sizeof(text)));
}

#define DOUBTS_LOOKED_AT 16

static bool doubt(const struct detail *d)
{
	struct cluster_doubt found[DOUBTS_LOOKED_AT];
	size_t count = cluster_doubts(d->m, d->d, d->s->now_ms, found, DOUBTS_LOOKED_AT), i = 0;
	char text[CLUSTER_DOUBT_BYTES];

	while (i < count && i < DOUBTS_LOOKED_AT &&
	       (found[i].by != d->n || found[i].about != d->other))
		i++;
	if (i == count || i == DOUBTS_LOOKED_AT)
		return false;
	WRITE(d, "%s: %s", cluster_doubt_text(&found[i], text, sizeof(text)),
	      cluster_doubt_cost(&found[i]));
	if (d->s->names)
		short_names_use(d->s->names, d->out);
	return true;
}

/* ---------------------------------------------------------------------------------------------------- */

/* What the word cannot be written without: a server may have left since. The deployment is always there. */
enum { ABOUT_NODE = 1, ABOUT_OTHER = 2, ABOUT_SET = 4 };

static const struct {
	const char *word;
	unsigned about;
	bool (*write)(const struct detail *);
} details[] = {
    {"reason", ABOUT_NODE, of_node},
    {"event reason", ABOUT_NODE, of_node},
    {"denied", ABOUT_NODE, of_node},
    {"link", ABOUT_NODE, of_node},
    {"kind of", ABOUT_NODE, of_node},
    {"version", ABOUT_NODE, of_node},
    {"other version", ABOUT_OTHER, of_node},
    {"former", ABOUT_NODE, former},
    {"waited", ABOUT_NODE, waited},
    {"way", ABOUT_NODE, way},
    {"password option", ABOUT_NODE, password_option},
    {"out of reach", 0, out_of_reach},
    {"refusal", ABOUT_NODE, service},
    {"cure", ABOUT_NODE, service},
    {"what waits", ABOUT_NODE, service},
    {"probe", ABOUT_SET, probe},
    {"loss", ABOUT_SET, data_loss},
    {"lost", ABOUT_SET, data_loss},
    {"missing keys", ABOUT_NODE | ABOUT_SET, missing_keys},
    {"cure of that", ABOUT_NODE | ABOUT_SET, missing_keys},
    {"kept writes", ABOUT_SET, kept},
    {"kept advice", ABOUT_SET, what_to_do_with_them},
    {"sync", ABOUT_NODE, sync_trouble_words},
    {"sync advice", ABOUT_NODE, sync_trouble_words},
    {"stopper", ABOUT_NODE | ABOUT_SET, stopper},
    {"its clients", ABOUT_NODE | ABOUT_SET, its_clients},
    {"back", ABOUT_NODE | ABOUT_SET, back},
    {"agreement", ABOUT_SET, agreement},
    {"replacement", ABOUT_SET, replacement},
    {"ckquorum", ABOUT_SET, ckquorum},
    {"phase", ABOUT_SET, phase},
    {"why", ABOUT_SET, why_no_failover},
    {"start Sentinels", 0, to_start},
    {"start members", ABOUT_SET, to_start},
    {"next", ABOUT_SET, next_master},
    {"form", 0, cluster_form},
    {"takeover command", 0, takeover_command},
    {"owner", 0, failed_owner},
    {"cause", 0, cluster_cause},
    {"half-open slot", 0, half_open_slot},
    {"its remedy", 0, its_remedy},
    {"doubt", 0, doubt},
    {"meet them", ABOUT_OTHER, meet_them},
    {"client", ABOUT_NODE, client},
    {"client address", ABOUT_NODE, client},
    {"its command", ABOUT_NODE, client},
    {"monitor", ABOUT_NODE, client},
    {"their user", ABOUT_NODE, client},
    {"its flaw", ABOUT_NODE | ABOUT_SET, worse_master},
    {"harm", ABOUT_NODE | ABOUT_SET, worse_master},
    {"its cure", ABOUT_NODE | ABOUT_SET, worse_master},
    {"why it ends", ABOUT_NODE, restart_cause},
    {"what keeps it up", ABOUT_NODE, restart_cause},
    {"failed saves", ABOUT_NODE, failed_saves},
    {"rival", ABOUT_SET, rival},
    {"rival name", ABOUT_SET, rival},
    {"are down", ABOUT_SET, are_down},
    {"barred", ABOUT_NODE, barred},
};

enum word problem_detail(const struct speech *s, const struct problem *p, const char *word,
			 char *out, size_t size)
{
	struct detail d = {.word = word, .s = s, .p = p, .m = s->m, .out = out, .size = size};
	size_t i = 0, count = sizeof(details) / sizeof(details[0]);
	unsigned known;

	while (i < count && !is(&d, details[i].word))
		i++;
	if (i == count)
		return WORD_UNKNOWN;
	d.d = s->m ? model_deployment(s->m, p->deployment_id) : NULL;
	if (!d.d)
		return WORD_MISSING;
	d.n = model_node(s->m, p->node_id);
	d.other = model_node(s->m, p->other_id);
	d.g = model_group(s->m, p->group_id);
	known = (d.n ? ABOUT_NODE : 0) | (d.other ? ABOUT_OTHER : 0) | (d.g ? ABOUT_SET : 0);
	return (details[i].about & ~known) == 0 && details[i].write(&d) ? WORD_WRITTEN
									: WORD_MISSING;
}
