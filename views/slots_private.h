/* Between the files that make the screen of slots. */
#ifndef VIEWS_SLOTS_PRIVATE_H
#define VIEWS_SLOTS_PRIVATE_H

#include "model/slots.h"
#include "tui/table.h"
#include "verdict/slot_heat.h"
#include "views/parts.h"

#define SLOTS_CELLS_A_RUN 8 /* of the map, for each stretch with one owner */

struct owner {
	uint32_t node_id, group_id;
	size_t letter;
	enum slot_state state;
	size_t slots, replicas;
	char addr[64];
	uint16_t port;
	enum health health;
	bool troubled; /* there is something to say of it */
	bool silent;   /* does not answer, whatever the cluster says */
	bool found;    /* by what is looked for */
	bool filled;   /* the words below, which only rows in sight have */
	char ranges[120];
	char trouble[80];
	/* Of its master now; FACT_UNKNOWN */
	int64_t keys, ops, memory_bytes, net_bytes;
	bool hottest, largest; /* by commands, by memory, where one stands out */
};

/* What the map shows; in the order of slots_ways. */
enum slots_by { SLOTS_BY_OWNER, SLOTS_BY_KEYS, SLOTS_BY_LOAD, SLOTS_WAYS };

enum legend_kind { LEGEND_UNCOVERED, LEGEND_OPEN, LEGEND_OWNER };

struct legend_row {
	uint64_t id;
	enum legend_kind kind;
	uint16_t rank; /* LEGEND_OWNER */
	uint32_t node_id;
	bool is_half_open;
	char text[240]; /* the other kinds */
};

/* What the text behind `/` was taken for. */
enum slots_found { FOUND_NOTHING, FOUND_SLOT, FOUND_KEY, FOUND_SHARD, FOUND_SHARDS };

struct slots {
	struct view view;
	uint16_t rank_of[SLOT_COUNT]; /* RANK_NONE: uncovered */
	uint8_t open[SLOT_COUNT / 8]; /* bit set: migrating or importing */
	uint8_t half[SLOT_COUNT / 8]; /* those of which only one side says so */
	struct owner *owners;         /* by rank */
	size_t owner_count, owner_cap;
	size_t runs; /* stretches of slots with one owner: so much the map can show */
	struct name_widths widths;
	struct legend_row *rows;
	size_t row_count, row_cap, troubles; /* rows before the owners */
	size_t uncovered, failing, refused, suspected, silent;
	bool down, known;
	enum slots_found found;
	unsigned found_slot;    /* of a slot or a key */
	size_t found_count;     /* shards */
	uint16_t found_rank;    /* the first shard; RANK_NONE: the slot has no owner */
	char found_replica[64]; /* it was one's address; "" */
	char found_hint[80];    /* how to ask for what else the text could be; "" */
	enum slots_by by;
	enum slot_heat_why heat_why;
	int64_t heat[SLOT_COUNT], heat_max; /* FACT_UNKNOWN: not told */
	size_t heat_known;
	unsigned heat_top; /* the slot with the most */
	char last_filter[PROMPT_BYTES];
};

/* slots.c */
void slots_owner_fill(struct owner *o, const struct view_context *c);
/* Its letter, or its address where there are more shards than letters. */
const char *slots_owner_name(const struct owner *o, char out[static 64]);

/* slots_find.c: a slot, a shard or a key */
void slots_find(struct slots *s, const struct view_context *c);
void slots_found_draw(struct slots *s, const struct view_context *c, const struct pane *p);

/* slots_table.c */
void slots_table_draw(struct slots *s, const struct view_context *c, const struct pane *p,
		      bool focused);

/* slots_draw.c */
enum health slots_owner_health(const struct owner *o);
const char *slots_owner_word(const struct owner *o); /* ok, FAILED, ... */
int slots_map_cells(const struct slots *s);          /* as many as help */
void slots_draw(struct view *v, const struct view_context *c, const struct pane *p, bool focused);

/* slots_heat.c */
extern const char *const slots_ways[];
bool slots_by(struct view *v, const char *way);
void slots_heat_build(struct slots *s, const struct view_context *c, const struct deployment *d);
bool slots_heat_is_shown(const struct slots *s);
const char *slots_title(const struct slots *s); /* "by keys" */
/* Nothing where no slot of the cell was told. */
void slots_heat_cell(const struct slots *s, const struct pane *p, int y, int x, unsigned first,
		     unsigned end, enum style_role role);
#define SLOTS_LEGEND_MAX   3
#define SLOTS_LEGEND_BYTES 80
/* What the bars mean, or why there are none: pieces, the most important first. */
size_t slots_heat_legend(const struct slots *s, const struct pane *p,
			 char out[][SLOTS_LEGEND_BYTES]);

#endif
