/* What the views share: how a verdict looks, the frame around a view, letters of slot owners. */
#ifndef VIEWS_PARTS_H
#define VIEWS_PARTS_H

#include "model/inventory/node_labels.h"
#include "model/short_names.h"
#include "views/view.h"

enum style_role health_style(enum health h);
enum glyph health_glyph(enum health h);
/* A dead server is drawn as critical, even if its loss is only a warning for the deployment. */
enum health node_row_health(const struct model *m, const struct node *n, enum health h);
/* Of a whole row, which shows that something is wrong with it; STYLE_TEXT: nothing is. */
enum style_role health_tint(enum health h);
/* The colour of a role's name; the word itself is always drawn as well. */
enum style_role role_style(enum role r);
enum style_role severity_style(enum severity s);
unsigned view_zoom_on_enter(struct view *v, const struct view_context *c, enum command cmd);

/* Blanks the pane and frames it, with the title, `extra` and the filter on the frame. Where there
 * is no room for a frame the whole pane is returned. */
struct pane view_frame(const struct view *v, const struct pane *p, const char *extra, bool focused);
bool view_is_framed(int height, int width);
/* Details below the rows; where it is too low for both, in their place. */
void view_split(const struct pane *in, struct pane *rows, struct pane *details);
/* Esc: takes the filter away; false when there was none. */
bool view_drop_filter(struct view *v);
/* A line in the middle of an empty pane. */
void view_say(const struct pane *p, enum style_role role, const char *text);

/* Replaces the addresses of the shown deployment's servers in text by their short names. */
void view_use_names(const struct view_context *c, char *text, size_t size);
const char *view_copy_with_names(const struct view_context *c, struct arena *a, const char *text);
/* For details and confirmations, where a server without a configured name or a host name keeps its address. */
void view_use_configured_names(const struct view_context *c, char *text, size_t size);
/* Returns the time of day that the event log has for a moment, even if the clock was set since. */
int64_t view_logged_wall_ms(const struct view_context *c, int64_t at_ms);
/* Raises *width to that of the indented text. */
void widen_to(int *width, const char *text, int indent);

/* An address in at most `columns` (-1: to the edge). A host loses its domain's end first; of it and of an
 * IPv6 address the end is kept, where they differ. Returns the column after it. */
int addr_draw(const struct pane *p, int y, int x, int columns, enum style_role role,
	      const char *addr);

/* A sentence in at most `columns` (-1: to the edge): without its explanation, behind ": " or "  (",
 * where there is no room for all. Returns the column after it. */
int sentence_draw(const struct pane *p, int y, int x, int columns, enum style_role role,
		  const char *text);

/* Draws text over several lines, cut at blanks; returns the lines used (counted only when p is
 * NULL). */
int text_wrap_draw(const struct pane *p, int y, int x, int columns, int max_lines,
		   enum style_role role, const char *text);

/* What cluster->owners[i] owns, gathered in one pass over the slots. */
#define OWNED_RANGES 12
#define RANK_NONE    UINT16_MAX
struct owned {
	uint16_t rank; /* place by first slot, RANK_NONE: owns nothing */
	size_t slots;
	size_t range_total; /* the first OWNED_RANGES of them are below */
	struct slot_range ranges[OWNED_RANGES];
};
/* Fills out[0 .. cluster->owner_count - 1]; returns how many own at least one slot. */
size_t owned_collect(const struct cluster *c, struct owned *out);
/* A shard's letter; those that come too late for one share a mark, and go by their address. */
bool owner_has_letter(size_t rank);
char owner_letter(size_t rank);
enum style_role owner_style(size_t rank);
/* "0-5460 10923-10930", at most `max` ranges, the rest counted: "0-10 20-30 +7 more". */
void owned_text(const struct owned *o, size_t max, char *out, size_t size);

#endif
