/*
 * The map on the Topology screen: a box for each place, and a matrix of who reaches whom. A place is
 * a host. If the hosts do not fit the screen, it is a zone, and only hosts with a problem stand apart.
 */
#ifndef VIEWS_TOPOLOGY_MAP_H
#define VIEWS_TOPOLOGY_MAP_H

#include "views/parts.h"
#include "views/topology/topology.h"

#define MAP_PLACES_MAX    40
#define MAP_BOX_WIDTH_MIN 26

struct map_line {
	uint32_t node_id, group_id; /* 0 in a summary of the servers that are not listed */
	enum health health;
	const char *text;
	const char *master_name; /* drawn where there is room; may be NULL */
	struct topo_row *row;    /* replaces the text in the wide box of a single place; or NULL */
};

struct map_place {
	const char *name, *note; /* the note is the zone, or the number of hosts */
	const char *state;       /* such as "ISOLATED"; or NULL */
	size_t host_count, first_line, line_count;
};

/* The connections from one place to another. */
struct map_cell {
	size_t working, lost;
	bool has_pings; /* which supersede the slower evidence of replication links */
	int64_t since_ms;
	int32_t rtt_us;
};

struct map {
	struct view view; /* its list has an entry for each line */
	struct map_place places[MAP_PLACES_MAX];
	size_t place_count;
	int height, width; /* the room in the last frame */
	struct map_line *lines;
	size_t line_count, line_cap;
	struct topology table; /* the columns of the lines' rows */
	/* By origin and destination. The row after the last place is redoubt's. */
	struct map_cell cells[MAP_PLACES_MAX + 1][MAP_PLACES_MAX];
};

size_t map_selected_place(const struct map *map);
void map_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused);

#endif
