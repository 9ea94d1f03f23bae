/* The placeholders of problem texts and steps for wrong and outdated addresses. */
#include "analysis/health/details_private.h"

#include <string.h>

#include "analysis/cluster/node_listing.h"
#include "analysis/reach/misdirected.h"
#include "model/address.h"
#include "model/announced.h"
#include "model/known_server.h"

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

const struct placeholder address_placeholders[] = {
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
