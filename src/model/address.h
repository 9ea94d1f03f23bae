/*
 * Keeps the evidence about a server's address: where redoubt reaches it (node_dial), what it calls
 * itself, and where others list it. A difference alone is no fault, because of NAT, --map, host
 * names and hosts with several addresses. analysis/health/check_addresses.c reports the faults.
 */
#ifndef MODEL_ADDRESS_H
#define MODEL_ADDRESS_H

#include "model/model.h"

/* Marks a test connection (connect_probe.h) to the address that a server calls its own. */
#define PROBE_ANNOUNCED "announced"
/* Marks an ASK_RESOLVED for the host name that a target announces, instead of the one that is dialled. */
#define RESOLVED_ANNOUNCED "announced"

/* Returns the addresses of the host name that n announces, separated by spaces; or "". */
const char *address_of_announced_name(const struct node *n);
/* True if n was given by a name or address of its own host, and not by that of a forwarder. */
bool address_is_dialled_directly(const struct node *n);

/* Call after the line's ping and pong times are stored in n->member. */
void address_observe_line(const struct model *m, struct node *n, const struct node *observer,
			  const struct cluster_node_line *line);
/* Stores the entries of SENTINEL REPLICAS that lead to the same process as another, or to none. */
void address_observe_replicas(struct model *m, struct sentinel_view *v,
			      const struct sentinel_list *list);

/* An entry that was created without an address keeps the name ":PORT". */
bool address_began_nameless(const struct sentinel_instance *f);
/* Counts v's replica entries that have no port, or with `has_port` those that have no host. */
size_t address_count_unusable(const struct sentinel_view *v, bool has_port);
/* Returns a responding Sentinel's two live entries for n, or its former address twice, or NULL. */
const struct duplicate_entry *address_duplicate_of(const struct model *m, const struct group *g,
						   const struct node *n, bool is_former);
/* Formats the address of a node, which may have been removed. */
const char *address_of(const struct model *m, uint32_t id, char out[ENDPOINT_TEXT_BYTES]);
/* Returns the address at which its master lists replica n. FAILOVER TO accepts no other. */
const struct endpoint *address_at_master(const struct model *m, const struct node *n);
/* True if a peer has had a pong from cluster node n since its start. */
bool address_is_reached(const struct node *n);
/* Returns the address at which other cluster nodes can reach n. */
struct endpoint address_for_peers(const struct model *m, const struct node *n);
/* True if cluster node n runs, but its peers seek it at another address, or have none. */
bool address_has_moved(const struct model *m, const struct node *n);
/*
 * A cluster node keeps its own address when it restarts at a new one, and gives it to clients. On a
 * host with several addresses both may work, which a test connection shows.
 */
bool address_needs_probe(const struct model *m, const struct node *n);
bool address_announced_is_dead(const struct model *m, const struct node *n);
/*
 * The absent cluster node n may run at a new address if no node has reached a peer since its start,
 * or if one has moved and none has reached n. Returns such a running node, or NULL.
 */
const struct node *address_doubted_by(const struct model *m, const struct node *n);

#endif
