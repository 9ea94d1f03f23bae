/* What the parts of the agreement screen share. It is a text of lines, made for a width: verdicts,
 * a table of who says what, and what follows from it. Each line is a row of the list. */
#ifndef VIEWS_AGREEMENT_PRIVATE_H
#define VIEWS_AGREEMENT_PRIVATE_H

#include "base/buf.h"
#include "analysis/sentinel/agreement_verdict.h"
#include "views/parts.h"
#include "model/address.h"

enum agree_kind {
	AGREE_LINE_HEADING = 1, /* a master; filled when it is drawn */
	AGREE_LINE_TEXT,
	AGREE_LINE_TITLES,      /* of the table's columns */
	AGREE_LINE_CELLS,       /* a row of the table */
};

/* What a line is about: part of its id, so that a line keeps it when others come and go. */
enum agree_about {
	ABOUT_MASTER = 1, ABOUT_SPLIT, ABOUT_READINESS, ABOUT_FORECAST, ABOUT_DISSENT, ABOUT_TABLE,
	ABOUT_REPLICAS, ABOUT_GHOSTS, ABOUT_SHARDS,
};

struct agree_line {
	uint64_t id;
	uint32_t group_id, node_id; /* 0: none */
	enum agree_kind kind;
	enum style_role style;
	int glyph;                  /* enum glyph, -1: none */
	int indent;
	size_t text;                /* in `texts`; headings: what was filled in */
	uint32_t at;                /* row of the table */
};

/* Who says what. Rows are those who speak, or, where that fits better, what they speak of. */
struct agree_speaker {
	uint32_t node_id, group_id;
	bool silent;
	char name[ENDPOINT_TEXT_BYTES];
	uint32_t candidate_id;      /* whom it would promote; Sentinels only, 0 not known */
	bool differs;               /* from whom most others would promote */
};
struct agree_table {
	enum deployment_kind kind;
	uint32_t group_id;          /* cluster: 0 */
	struct agree_speaker *speakers;
	size_t count, cap;
	size_t fields;
	bool turned;                /* rows are fields */
	size_t first, shown;        /* rows are speakers: fields in sight */
	int name_width;
	int widths[24];             /* of each field, with mark and gap */
};

struct agree_view {
	struct view view;
	struct agree_line *lines;
	size_t count, cap;
	struct buf texts;
	const struct view_context *context; /* valid only within agree_make_lines */
	int width;                  /* for which the lines were made; 0: not yet */
	uint32_t *groups;           /* worst first */
	size_t group_count, group_cap;
	uint32_t opened;            /* by the operator; 0: the worst is open */
	bool all_closed;
	uint32_t speaker;           /* chosen in a table whose columns are speakers */
	struct agree_table table;
};

struct agree_line *agree_line_add(struct agree_view *t, enum agree_kind kind, enum agree_about about,
				  uint32_t group_id, uint32_t node_id);
/* A text over as many lines as it takes. glyph -1: none. */
void agree_text_add(struct agree_view *t, enum agree_about about, uint32_t group_id, uint32_t node_id,
		    enum style_role style, int glyph, int indent, const char *fmt, ...)
    __attribute__((format(printf, 8, 9)));
/* Adds a line with the mark of a health, a label, and a text in its own column. */
void agree_labelled_add(struct agree_view *t, enum agree_about about, const struct group *g, enum health health,
			const char *label, const char *text);
/* True if that shard's conditions are listed below its heading. */
bool agree_shows_proof(const struct agree_view *t, uint32_t group_id);

/* agreement_verdicts.c: the parts of one master's text. */
/* True if the second master is idle, and the Sentinels are about to demote it. */
bool agree_awaits_demotion(const struct view_context *c, const struct group *g, const struct agreement *a);
void agree_verdicts_add(struct agree_view *t, const struct view_context *c, const struct group *g);
void agree_replicas_add(struct agree_view *t, const struct view_context *c, const struct group *g);
void agree_ghosts_add(struct agree_view *t, const struct view_context *c, const struct group *g);
void agree_cluster_add(struct agree_view *t, const struct view_context *c, const struct deployment *d);
/* agreement_cluster_nodes.c */
void agree_doubts_add(struct agree_view *t, const struct view_context *c, const struct deployment *d);
void agree_shards_add(struct agree_view *t, const struct view_context *c, const struct deployment *d);

/* agreement_table.c */
/* Fills a Sentinel's cell as the screen shows it. */
void agree_sentinel_cell(const struct model *m, const struct group *g, const struct sentinel_view *v,
			 enum agreement_field field, struct agreement_cell *out);
void agree_table_add(struct agree_view *t, const struct view_context *c, const struct deployment *d,
		     const struct group *g);
void agree_table_draw(const struct agree_view *t, const struct view_context *c, const struct pane *p,
		      int y, const struct agree_line *line);
/* All that a row says, for the filter. */
void agree_table_text(const struct agree_view *t, const struct view_context *c,
		      const struct agree_line *line, char *out, size_t size);
bool agree_table_scroll(struct agree_view *t, bool right); /* false: nothing to scroll */
/* What one says in one field; false: there is no such cell. */
struct agree_cell {
	bool known, dissents, bad;
	int64_t since_ms;
	char text[ENDPOINT_TEXT_BYTES];
};

#endif
