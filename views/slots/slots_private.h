/* The state of the Slots screen, shared by its source files. */
#ifndef VIEWS_SLOTS_PRIVATE_H
#define VIEWS_SLOTS_PRIVATE_H

#include "analysis/cluster/slot_heat.h"
#include "model/cluster/slots.h"
#include "tui/table.h"
#include "views/parts.h"

/* The state of a slot on the map, from the best to the worst. */
enum slot_mark {
	MARK_SERVED,
	MARK_REFUSED,
	MARK_MIGRATING,
	MARK_HALF_OPEN,
	MARK_SILENT,
	MARK_SUSPECTED,
	MARK_FAILED,
	MARK_UNCOVERED,
	MARK_COUNT
};

struct slot_symbol {
	const char *utf8, *ascii;
	enum style_role role;
	const char *name;
};

struct owner {
	uint32_t node_id, group_id;
	size_t letter;
	enum style_role colour;
	enum slot_state state;
	size_t slots, replicas;
	struct arena *texts; /* stores `addr` and `trouble` */
	const char *addr;
	uint16_t port, first_slot;
	enum health health;
	bool silent; /* the master does not answer redoubt, whatever the cluster reports */
	bool found;  /* the shard matches the search text */
	/* `ranges` and `trouble` are filled in, which is done only for visible rows. */
	bool filled;
	char ranges[120];
	const char *trouble;
	/* The master's number of keys, commands per second, used memory, and network bytes per
	 * second. Each may be FACT_UNKNOWN. */
	int64_t keys, ops, memory_bytes, net_bytes;
	/* hottest: this shard runs clearly more commands than the average. largest: it uses clearly
	 * more memory. */
	bool hottest, largest;
};

/* What the slot map shows for each slot. The names in slots_modes have the same order. */
enum slots_by { SLOTS_BY_OWNER, SLOTS_BY_KEYS, SLOTS_BY_LOAD, SLOTS_MODES };

enum legend_kind { LEGEND_UNCOVERED, LEGEND_OPEN, LEGEND_OWNER };

struct legend_row {
	uint64_t id;
	enum legend_kind kind;
	uint16_t rank; /* for LEGEND_OWNER, the index in slots.owners */
	uint32_t node_id;
	unsigned slot; /* the first slot that the row describes */
	bool is_half_open, is_failing;
	/* The row's text, for LEGEND_UNCOVERED and LEGEND_OPEN. */
	const char *text;
};

/* How the search text after `/` was interpreted. */
enum slots_found { FOUND_NOTHING, FOUND_SLOT, FOUND_KEY, FOUND_SHARD, FOUND_SHARDS };

struct slots {
	struct view view;
	/* For each slot, the index of its master in `owners`; RANK_NONE: no master. */
	uint16_t rank_of[SLOT_COUNT];
	/* One bit per slot: the slot is migrating or importing. */
	uint8_t open[SLOT_COUNT / 8];
	/* One bit per slot: only one side reports the slot's migration. */
	uint8_t half[SLOT_COUNT / 8];
	/* The masters that own slots; rank_of holds indexes into this array. */
	struct owner *owners;
	size_t owner_count, owner_cap;
	size_t runs; /* number of contiguous slot ranges with the same owner */
	int name_width;
	struct short_names names; /* valid while the view is drawn */
	struct legend_row *rows;
	/* `troubles` is the number of leading rows that describe uncovered or migrating slots. The
	 * rows of the masters follow them. */
	size_t row_count, row_cap, troubles;
	size_t uncovered, failing, refused, suspected, silent;
	bool down, known, lacks_contact;
	enum slots_found found;
	/* The slot that the search found, for FOUND_SLOT and FOUND_KEY. */
	unsigned found_slot;
	size_t found_count; /* number of matching shards */
	/* Index in `owners` of the first shard that the search found; RANK_NONE: none. */
	uint16_t found_rank;
	/* Address of the replica that matched the search, or "". */
	char found_replica[ENDPOINT_TEXT_BYTES];
	/* A hint for an ambiguous search text, such as "for port 7002 type :7002", or "". */
	char found_hint[WITH_ADDRESSES(1, 80)];
	enum slots_by by;
	enum slot_heat_status heat_why;
	/* Each slot's number of keys or its load, depending on `by`; FACT_UNKNOWN if not reported.
	 * heat_max is the highest value. */
	int64_t heat[SLOT_COUNT], heat_max;
	size_t heat_known;
	unsigned heat_top;   /* the slot with the highest value in `heat` */
	unsigned cursor;     /* a slot */
	uint64_t cursor_row; /* the id of the row that was selected when the cursor last moved */
	unsigned cell_slots; /* slots per cell in the last frame */
	char last_filter[PROMPT_BYTES];
};

/* slots.c */
void slots_owner_fill(struct owner *o, const struct view_context *c);
/* Returns the shard's letter, or its address if there are more shards than letters. */
const char *slots_owner_name(const struct owner *o, char out[static ENDPOINT_TEXT_BYTES]);

/* slots_find.c: searches for a slot, a shard or a key */
void slots_find(struct slots *s, const struct view_context *c);
void slots_found_draw(struct slots *s, const struct view_context *c, const struct pane *p);

/* slots_map.c */
extern const struct slot_symbol slot_symbols[MARK_COUNT];
int slots_mark_draw(const struct pane *p, int y, int x, enum slot_mark mark);
/* Returns how many lanes of that width show the ranges in enough detail. */
int slots_map_lanes(const struct slots *s, int width);
/* Fills the pane. Returns a bit for each enum slot_mark on the map. */
unsigned slots_map_draw(struct slots *s, const struct pane *p, bool with_cursor);

void slots_cursor_set(struct slots *s, unsigned slot);
/* Moves the cursor to the selected row's slots, unless it is there already. */
void slots_cursor_follow(struct slots *s);
void slots_cursor_move(struct slots *s, bool forward);
/* Draws one line with the cursor's range, state, owner and load. */
void slots_cursor_draw(const struct slots *s, const struct pane *p);

extern const char *const slots_modes[];
bool slots_by(struct view *v, const char *mode);
void slots_heat_build(struct slots *s, const struct view_context *c, const struct deployment *d);
const char *slots_title(const struct slots *s); /* the map's mode, such as "by keys" */
#define SLOTS_LEGEND_MAX   3
#define SLOTS_LEGEND_BYTES WITH_ADDRESSES(1, 80)
/* Formats the legend of the slot map's bars, or the reason why there are no bars. Writes separate
 * pieces of text, the most important first, and returns their number. */
size_t slots_heat_legend(const struct slots *s, const struct pane *p,
			 char out[][SLOTS_LEGEND_BYTES]);

/* slots_draw.c */
enum health slots_owner_health(const struct owner *o);
/* Appends text to the line that ends at column x, if all of it fits. Returns the new end. */
int slots_append_text(const struct pane *p, int x, enum style_role role, const char *text);
void slots_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused);

#endif
