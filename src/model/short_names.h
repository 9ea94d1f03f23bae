/*
 * Gives each server the one short name by which all screens show it.
 *
 * A configured name wins. Otherwise the name is the short host (base/short_hosts.h), followed by
 * the port for a Sentinel or if the data nodes use several ports. If all servers share a loopback
 * address, it is the port alone. A numeric host is replaced by its name (model/host_names.h), unless
 * another host has that name too.
 *
 * The members that were found at the start are named together. Later members are named in the order
 * of their arrival, and the last FORMER_MEMBERS_MAX that left still count. So names do not change
 * while members come and go, and a replay shows the same ones. They are computed on demand, and
 * the returned strings are valid until the model changes.
 */
#ifndef MODEL_SHORT_NAMES_H
#define MODEL_SHORT_NAMES_H

#include "base/buf.h"
#include "model/model.h"

#define FORMER_MEMBERS_MAX 256

/* The columns that the longest name of each kind needs. */
struct name_widths {
	int data_node, sentinel;
};
struct name_widths short_name_widths(const struct model *m, uint32_t deployment_id);

const char *node_short_name(const struct model *m, const struct node *n);
/* Returns the node's configured host, or else the short form of the host in its address. */
const char *node_short_host(const struct model *m, const struct node *n);
/* True if the word, which has only letters, is the short name of n or of its host. */
bool node_has_short_name(const struct model *m, const struct node *n, const char *word);
/* Finds the server with that short name, or one on the host with that short name, in any
 * deployment. NULL: there is none, or the name is ambiguous. */
const struct node *node_by_short_name(const struct model *m, const char *typed, bool of_host);

/* Finds a server at the address that has this whole or short host name, in any deployment. NULL:
 * there is none, or several addresses have the name. */
const struct node *node_by_host_name(const struct model *m, const char *typed);

/* Translates "NAME" or "NAME:PORT", where NAME is the whole or short host name of a numeric address.
 * Returns `typed` for any other text, and otherwise `out`. */
const char *host_name_to_address(const struct model *m, uint32_t deployment_id, const char *typed,
				 char out[static ENDPOINT_TEXT_BYTES]);

/* The deployment whose names a text uses. Zeroed, it shortens nothing. */
struct short_names {
	const struct model *model;
	uint32_t deployment_id;
};

void short_names_of(const struct model *m, const struct deployment *d, struct short_names *out);
/* Returns the short name of an address or a host, or NULL. */
const char *short_name_at(const struct short_names *names, const char *address);
/* Replaces the addresses and hosts of present and former members, as addresses_replace does. */
void short_names_apply(const struct short_names *s, char *text, size_t size);
/* Replaces only the addresses of servers that have a configured name or a host name. */
void assigned_names_apply(const struct short_names *s, char *text, size_t size);

/* Appends a line with the names and the address of each server or host that `text` mentions. */
void short_names_add_synonyms(const struct short_names *s, const char *text, struct buf *out);

/* For the store: reserves the name of a member that leaves. */
void short_names_retain(struct deployment *d, const struct node *n);
void short_names_release(struct deployment *d);

#endif
