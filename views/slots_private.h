/* The state of the Slots screen, shared by its source files. */
#ifndef VIEWS_SLOTS_PRIVATE_H
#define VIEWS_SLOTS_PRIVATE_H

#include "cluster/slot_heat.h"
#include "cluster/slots.h"
#include "tui/table.h"
#include "views/parts.h"

#define SLOTS_CELLS_A_RUN 8 /* map cells for each range of slots with one owner */

struct owner {
	uint32_t node_id, group_id;
	size_t letter;
	enum slot_state state;
	size_t slots, replicas;
	char addr[ENDPOINT_TEXT_BYTES];
	uint16_t port;
	enum health health;
	bool troubled; /* it has a problem to show */
	bool silent;   /* does not answer redoubt, whatever the cluster reports */
	bool found;    /* matches the search */
	bool filled;   /* the texts below are set; done only for visible rows */
	char ranges[120];
	char trouble[WITH_ADDRESSES(2, 80)];
	/* Current figures of the shard's master, or FACT_UNKNOWN. */
	int64_t keys, ops, memory_bytes, net_bytes;
	bool hottest, largest; /* stands out by commands; by memory */
};

/* The modes of the map, in the order of slots_modes. */
enum slots_by { SLOTS_BY_OWNER, SLOTS_BY_KEYS, SLOTS_BY_LOAD, SLOTS_MODES };

enum legend_kind { LEGEND_UNCOVERED, LEGEND_OPEN, LEGEND_OWNER };

struct legend_row {
	uint64_t id;
	enum legend_kind kind;
	uint16_t rank; /* for LEGEND_OWNER */
	uint32_t node_id;
	bool is_half_open;
	char text[SENTENCE_BYTES]; /* for the other kinds */
};

/* How the search text after `/` was interpreted. */
enum slots_found { FOUND_NOTHING, FOUND_SLOT, FOUND_KEY, FOUND_SHARD, FOUND_SHARDS };

struct slots {
	struct view view;
	uint16_t rank_of[SLOT_COUNT]; /* RANK_NONE: uncovered */
	uint8_t open[SLOT_COUNT / 8]; /* bit set: migrating or importing */
	uint8_t half[SLOT_COUNT / 8]; /* bit set: only one side reports the migration */
	struct owner *owners;         /* by rank */
	size_t owner_count, owner_cap;
	size_t runs; /* number of slot ranges with one owner */
	struct name_widths widths;
	struct legend_row *rows;
	size_t row_count, row_cap, troubles; /* troubles: number of rows before the owners */
	size_t uncovered, failing, refused, suspected, silent;
	bool down, known;
	enum slots_found found;
	unsigned found_slot; /* for FOUND_SLOT and FOUND_KEY */
	size_t found_count;  /* number of matching shards */
	uint16_t found_rank; /* the first shard; RANK_NONE: the slot has no owner */
	char found_replica[ENDPOINT_TEXT_BYTES]; /* the replica address that matched, or "" */
	/* How to search for another meaning of the text, or "". */
	char found_hint[WITH_ADDRESSES(1, 80)];
	enum slots_by by;
	enum slot_heat_status heat_why;
	int64_t heat[SLOT_COUNT], heat_max; /* FACT_UNKNOWN if not reported */
	size_t heat_known;
	unsigned heat_top; /* the slot with the highest value */
	char last_filter[PROMPT_BYTES];
};

/* slots.c */
void slots_owner_fill(struct owner *o, const struct view_context *c);
/* Returns the shard's letter, or its address if there are more shards than letters. */
const char *slots_owner_name(const struct owner *o, char out[static ENDPOINT_TEXT_BYTES]);

/* slots_find.c: searches for a slot, a shard or a key */
void slots_find(struct slots *s, const struct view_context *c);
void slots_found_draw(struct slots *s, const struct view_context *c, const struct pane *p);

/* slots_table.c */
void slots_table_draw(struct slots *s, const struct view_context *c, const struct pane *p,
		      bool focused);

/* slots_draw.c */
enum health slots_owner_health(const struct owner *o);
const char *slots_owner_state_text(const struct owner *o); /* ok, FAILED, ... */
int slots_map_cells(const struct slots *s);                /* the useful number of map cells */
void slots_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused);

/* slots_heat.c */
extern const char *const slots_modes[];
bool slots_by(struct view *v, const char *way);
void slots_heat_build(struct slots *s, const struct view_context *c, const struct deployment *d);
bool slots_heat_is_shown(const struct slots *s);
const char *slots_title(const struct slots *s); /* "by keys" */
/* Draws the bar for the slots from `first` to before `end`. Draws nothing if all of them are
 * unknown. */
void slots_heat_cell(const struct slots *s, const struct pane *p, int y, int x, unsigned first,
		     unsigned end, enum style_role role);
#define SLOTS_LEGEND_MAX   3
#define SLOTS_LEGEND_BYTES WITH_ADDRESSES(1, 80)
/* Formats the legend of the bars, or the reason why there are none, as pieces in order of
 * importance. Returns the number of pieces. */
size_t slots_heat_legend(const struct slots *s, const struct pane *p,
			 char out[][SLOTS_LEGEND_BYTES]);

#endif
