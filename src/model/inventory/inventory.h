/* Parses the operator's description of nodes: `node =` lines, and the lines of a nodes file.
 *
 *   10.0.0.1:6379 cache-0.cache.*:6379 name=cache-0 host=worker-1 zone=eu-1a
 *
 * An address without a port stands for every port of that host. A final ".*" stands for any
 * domain. The program that writes the file can report its own trouble in a line warning="TEXT". */
#ifndef INVENTORY_INVENTORY_H
#define INVENTORY_INVENTORY_H

#include "base/buf.h"
#include "base/endpoint.h"

#define INVENTORY_FILE_BYTES ((size_t)4 << 20)
#define NODE_NAME_MAX        63
#define NODE_LABEL_MAX       253

enum node_label {
	NODE_NAME,
	NODE_HOST,
	NODE_ZONE,
	NODE_FAILOVER_WARNING,
	NODE_SETTINGS_WARNING,
	NODE_FIXED_MASTER, /* the reason why this node must remain the master */
	NODE_LABEL_COUNT
};

struct inventory_entry {
	char *line;                     /* as written; owned */
	char *labels[NODE_LABEL_COUNT]; /* owned; NULL: not given */
	struct endpoint first;          /* the first address of the line */
	bool is_target; /* redoubt watches `first` for as long as the nodes file lists it */
};

struct inventory {                       /* initialize with zeros */
	struct inventory_entry *entries; /* owned */
	size_t count, cap;
	struct inventory_key *keys; /* the index of addresses; owned */
	char warning[NODE_LABEL_MAX + 1];
};

/* Returns the label's key in a line, such as "host". */
const char *node_label_key(enum node_label label);
/* Returns NODE_LABEL_COUNT for an unknown key. */
enum node_label node_label_by_key(const char *key);

/* Adds one line. Returns false with the reason in err, which never quotes the line. */
bool inventory_add(struct inventory *inv, const char *line, struct buf *err);
/* Adds the contents of a file. Returns false with the line number and the reason in err. */
bool inventory_parse(struct inventory *inv, const char *data, size_t len, struct buf *err);
/* Returns the entry for that host and port, or NULL. Port 0 finds the entry of the whole host. */
const struct inventory_entry *inventory_find(const struct inventory *inv, const char *host,
					     uint16_t port);
void inventory_done(struct inventory *inv);

#endif
