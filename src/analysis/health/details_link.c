/* The placeholders of problem texts and steps for a server's connection, liveness and addresses. */
#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "analysis/health/connect_advice.h"
#include "analysis/health/details_private.h"
#include "analysis/health/liveness.h"
#include "analysis/health/peer_report.h"
#include "analysis/reach/access.h"
#include "analysis/reach/cause_text.h"
#include "analysis/reach/edges.h"
#include "analysis/reach/misdirected.h"
#include "analysis/sentinel/tilt.h"
#include "analysis/state/server_state.h"
#include "base/loopback.h"
#include "base/units.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/known_server.h"

/* Writes why the node counts as lost. */
static void link_error(const struct detail *d)
{
	const struct node *n = d->n;
	bool only_peers_know =
	    n->is_hidden && n->hidden_lost_ms != 0 && node_presence(n) != PRESENCE_REFUSED;

	if (only_peers_know && node_is_down(d->m, n))
		WRITE(d, "its peers get no reply");
	else
		WRITE(d, "%s", n->link.reason);
}

static void event_link_error(const struct detail *d)
{
	WRITE(d, "%s", d->n->event_link.reason);
}

static void refused_request(const struct detail *d)
{
	if (d->n->refused_text)
		WRITE(d, "%s", d->n->refused_text);
}

static void link_state(const struct detail *d)
{
	WRITE(d, "%s", link_state_name(d->n->link.state));
}

static void kind_of_server(const struct detail *d)
{
	WRITE(d, d->n->is_sentinel ? "Sentinel" : "node");
}

/* Writes who gets replies from a node that is reported down. */
static void witness(const struct detail *d)
{
	WRITE(d, node_replies(d->n) ? "redoubt" : "another");
}

static void connect_options(const struct detail *d)
{
	WRITE(d, "%s", connect_advice(d->m, d->n));
}

static void next_connect_options(const struct detail *d)
{
	WRITE(d, "%s", connect_advice_next(d->n));
}

/* redoubt cannot know whether a server that it has never reached is still wanted. */
static void may_be_retired(const struct detail *d)
{
	if (d->n->info_at_ms == 0)
		WRITE(d, "retired");
}

static void former_master(const struct detail *d)
{
	if (d->n->group_id == 0 && node_is_former_master(d->n))
		WRITE(d, ", old master");
}

static void progress(const struct detail *d)
{
	node_phase_text(d->m, d->n, d->out);
}

/* Has a value if the node is silent, but nothing proves that it is down. */
static void not_responding(const struct detail *d)
{
	if (d->n->said_down)
		return;
	if (node_hangs(d->n) || access_lacks_witness(d->m, d->n))
		WRITE(d, "not responding");
}

/* Has a value for an unconfirmed address that a member has as its master. */
static void never_answered(const struct detail *d)
{
	if (node_may_be_mistyped(d->m, d->n) && node_named_as_master_by(d->m, d->n))
		WRITE(d, "has never answered");
}

static void down_or_lost(const struct detail *d)
{
	if (d->p->is_progress && !d->p->is_planned)
		WRITE(d, "reconnecting");
	else if (node_connect_fails(d->n) && access_lacks_witness(d->m, d->n))
		WRITE(d, "no answer for");
	else if (node_connect_fails(d->n) && node_is_down(d->m, d->n))
		WRITE(d, "down");
	else
		WRITE(d, "lost");
}

static void cause_of_silence(const struct detail *d)
{
	enum server_phase phase = node_phase(d->m, d->n);

	if (phase == SERVER_FLUSHING)
		WRITE(d, "flushing its old data");
	else if (phase == SERVER_SHUTTING_DOWN)
		WRITE(d, "shutting down");
}

/* Writes why a replica has no link, as its peers report it. */
static void reported_phase(const struct detail *d)
{
	enum server_phase phase = server_state_of(d->m, d->n).phase;
	struct peer_report report;

	peer_report_of(d->m, d->n, &report);
	if (phase == SERVER_LOADING)
		WRITE(d, "loading");
	else if (phase == SERVER_RECEIVING)
		WRITE(d, "in a full resync");
	else if (report.role == ROLE_MASTER)
		WRITE(d, "not demoted yet");
	else if (d->p->is_progress)
		WRITE(d, "reconnecting");
}

static void reporters(const struct detail *d)
{
	WRITE(d, d->d->cluster ? "its peers" : "the Sentinels");
}

/* Writes the time since the last reply, or since the link was lost if the node never replied. */
static void waited(const struct detail *d)
{
	const struct node_link *link = &d->n->link;
	int64_t since_ms = link->last_reply_ms != 0 ? link->last_reply_ms : link->lost_ms;
	char age[UNITS_BYTES];

	if (d->now_ms - since_ms >= 1000 && !d->s->without_ages)
		WRITE(d, " for %s%s", link->last_reply_ms == 0 ? "at least " : "",
		      units_age(d->now_ms - since_ms, age));
}

/* Where redoubt cannot reach a replica, only its master's list shows that it has failed. */
static void left_master(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->n->listed_by);

	if (master && node_answers(master) && node_says_master(master) &&
	    d->n->lag_at_ms != master->info_at_ms)
		WRITE(d, "its master has lost it");
}

/*
 * Suggests a --map option for an unreachable announced address (NAT, containers). The guess is the
 * same port on the host of the seed node.
 */
static void map_hint(const struct detail *d)
{
	const struct node *n = d->n, *seed = model_seed(d->m, n->deployment_id, n->addr.host);
	char from[ENDPOINT_TEXT_BYTES], to[ENDPOINT_TEXT_BYTES];
	struct endpoint guess;

	if (!endpoint_is_set(&n->addr) || n->info_at_ms != 0 || n->is_target ||
	    !node_connect_fails(n) || n->link.cause == LINK_CAUSE_DESCRIPTORS || !seed ||
	    reach_is_missed(d->m, n))
		return;
	guess = *node_dial(seed);
	guess.port = n->addr.port;
	endpoint_format(&n->addr, from);
	if (model_find_node(d->m, n->deployment_id, &guess)) /* that is another member */
		WRITE(d, "add its forwarded port as a target, or use --map");
	else if (d->s->briefly)
		WRITE(d, "behind NAT? use --map");
	else
		WRITE(d, "behind NAT? --map %s=%s", from, endpoint_format(&guess, to));
}

static void out_of_reach(const struct detail *d)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (d->p->of - d->p->count > 2) {
		WRITE(d, "the others");
		return;
	}
	FOR_EACH_NODE(n, d->m, d->d->id)
		if (!node_is_connected(n) && node_is_up_but_out_of_reach(d->m, n))
			WRITE(d, "%s%s", d->out[0] ? " and " : "", endpoint_format(&n->addr, addr));
}

/* Writes how a Sentinel's two entries for the node differ. */
static void duplicate_entries(const struct detail *d)
{
	const struct duplicate_entry *e = address_duplicate_of(d->m, d->g, d->n, false);

	if (!e)
		return;
	if (!endpoint_is_set(&e->second))
		WRITE(d, "by name and by address");
	else if (strcmp(e->first.host, e->second.host) == 0)
		WRITE(d, "ports %u and %u", e->first.port, e->second.port);
	else
		WRITE(d, "%s and %s", e->first.host, e->second.host);
}

static void announced_host(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", d->n->member->own_addr.host);
}

static void listed_host(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", d->n->member->peer_addr.host);
}

static void host_for_peers(const struct detail *d)
{
	if (d->n->member)
		WRITE(d, "%s", address_for_peers(d->m, d->n).host);
}

static void dns_name(const struct detail *d)
{
	const char *name = server_dns_name(d->m, d->n);

	if (name)
		WRITE(d, "%s", name);
}

static void last_ip(const struct detail *d)
{
	if (endpoint_is_numeric(&d->n->addr) && !endpoint_is_loopback(&d->n->addr))
		WRITE(d, "%s", d->n->addr.host);
}

static void network_cause(const struct detail *d)
{
	const struct root_cause *c = root_cause_in_network(d->m, d->d);
	struct cause_text text;

	if (!c)
		return;
	cause_describe(d->s, c, &text);
	text_format(d->out, d->size, "%s", text.full);
}

/* --- wrong and outdated addresses ------------------------------------------------------------- */

static void write_address(const struct detail *d, const struct endpoint *addr)
{
	char text[ENDPOINT_TEXT_BYTES];

	WRITE(d, "%s", endpoint_format(addr, text));
}

/* Has a value if the node's own name is the address that it announces. */
static void real_address(const struct detail *d)
{
	const struct endpoint *source = cluster_replica_source(d->m, d->n);

	if (source)
		write_address(d, source);
	else if (announced_difference_of(d->m, d->n) != ANNOUNCED_SAME &&
		 endpoint_is_set(&d->n->dial))
		write_address(d, &d->n->dial);
}

static void write_bus_address(const struct detail *d)
{
	struct endpoint bus = d->n->member->own_addr;

	bus.port = d->n->member->bus_port;
	write_address(d, &bus);
}

static void wrong_address(const struct detail *d)
{
	if (node_announces_wrong_bus_port(d->m, d->n))
		write_bus_address(d);
	else if (announced_difference_of(d->m, d->n) != ANNOUNCED_SAME)
		write_address(d, announced_address_of(d->m, d->n));
}

static void is_taken(const struct detail *d)
{
	if (announced_address_owner(d->m, d->n))
		WRITE(d, "another server's address");
}

static void free_address(const struct detail *d)
{
	const struct endpoint *announced =
	    node_answers(d->n) ? announced_address_of(d->m, d->n) : NULL;

	if (node_announces_wrong_bus_port(d->m, d->n))
		write_bus_address(d);
	else if (!announced_address_owner(d->m, d->n))
		write_address(d, announced ? announced : &d->n->addr);
}

static void announce_setting(const struct detail *d)
{
	enum announced_difference difference = announced_difference_of(d->m, d->n);
	const struct endpoint *source = cluster_replica_source(d->m, d->n);

	if (node_announces_wrong_bus_port(d->m, d->n)) {
		WRITE(d, "%s", server_config_name(CONFIG_ANNOUNCE_BUS_PORT));
		return;
	}
	if (source && source->port == d->n->addr.port)
		difference = ANNOUNCED_OTHER_HOST;
	else if (source && strcmp(source->host, d->n->addr.host) == 0)
		difference = ANNOUNCED_OTHER_PORT;
	WRITE(d, "%sannounce-%s",
	      d->n->is_sentinel ? "sentinel "
	      : d->n->member    ? "cluster-"
				: "replica-",
	      difference == ANNOUNCED_OTHER_PORT   ? "port"
	      : difference == ANNOUNCED_OTHER_HOST ? "ip"
						   : "ip or -port");
}

static void sign_of_life(const struct detail *d)
{
	WRITE(d, d->n->is_sentinel || d->n->member ? "runs" : "replicates");
}

static void dialled_master(const struct detail *d)
{
	if (node_says_replica(d->n) && endpoint_is_set(&d->n->info.master))
		write_address(d, &d->n->info.master);
}

/* Writes who seeks a cluster node at which outdated address. */
static void outdated_entry(const struct detail *d)
{
	const struct cluster_member *cm = d->n->member;

	if (!address_has_moved(d->m, d->n) || !endpoint_is_set(&cm->sought_addr))
		return;
	const struct endpoint real = address_for_peers(d->m, d->n);

	write_address(d, node_dial(model_node(d->m, cm->sought_by)));
	WRITE(d, " still has the address ");
	write_address(d, &cm->sought_addr);
	WRITE(d, " for the node at ");
	write_address(d, &real);
}

static void unreached_master(const struct detail *d)
{
	const struct node *master = model_node(d->m, d->g->master_id);

	if (node_is_mere_address(d->m, master))
		WRITE(d, "%s", NAME(d, master));
}

static void doubter(const struct detail *d)
{
	const struct node *by = address_doubted_by(d->m, d->n);

	if (by)
		write_address(d, node_dial(by));
}

/* Has a value if the node may run at a new address. */
static void may_have_changed(const struct detail *d)
{
	if (address_doubted_by(d->m, d->n))
		WRITE(d, "changed");
}

const struct placeholder link_placeholders[] = {
    {"reason", link_error, NODE},
    {"event reason", event_link_error, NODE},
    {"denied", refused_request, NODE},
    {"link", link_state, NODE},
    {"kind of", kind_of_server, NODE},
    {"witness", witness, NODE},
    {"options", connect_options, NODE},
    {"next options", next_connect_options, NODE},
    {"retired", may_be_retired, NODE},
    {"former", former_master, NODE},
    {"progress", progress, NODE},
    {"hung", not_responding, NODE},
    {"never answered", never_answered, NODE},
    {"down or lost", down_or_lost, NODE},
    {"silence", cause_of_silence, NODE},
    {"reported", reported_phase, NODE},
    {"reporters", reporters, 0},
    {"waited", waited, NODE},
    {"way", map_hint, NODE},
    {"left master", left_master, NODE},
    {"out of reach", out_of_reach, 0},
    {"entries", duplicate_entries, NODE | GROUP},
    {"own host", announced_host, NODE},
    {"real host", listed_host, NODE},
    {"new host", host_for_peers, NODE},
    {"dns name", dns_name, NODE},
    {"last ip", last_ip, NODE},
    {"network", network_cause, 0},
    {"real address", real_address, NODE},
    {"wrong address", wrong_address, NODE},
    {"taken", is_taken, NODE},
    {"free address", free_address, NODE},
    {"announce setting", announce_setting, NODE},
    {"sign of life", sign_of_life, NODE},
    {"dialled master", dialled_master, NODE},
    {"outdated entry", outdated_entry, NODE},
    {"unreached master", unreached_master, GROUP},
    {"doubter", doubter, NODE},
    {"changed", may_have_changed, NODE},
    {NULL, NULL, 0},
};
