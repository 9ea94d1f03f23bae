/* The top of a dialog: what an operator needs for the decision, or the progress afterwards. It is
 * built for each frame, so it is as current as the status line. */
#ifndef ACTION_SHEET_SUMMARY_H
#define ACTION_SHEET_SUMMARY_H

#include "model/model.h"

#define SUMMARY_ITEMS_MAX   8
#define SUMMARY_RESULTS_MAX 12
#define SUMMARY_MODES_MAX   6

enum summary_row {
	SUMMARY_ADVICE,
	SUMMARY_ACTION,
	SUMMARY_LOSS,
	SUMMARY_CLIENTS,
	SUMMARY_START,
	SUMMARY_ROWS
};

/* Selects the dialog's facts that appear below the summary. The others are details. */
enum summary_facts { SHOW_ALL_FACTS, SHOW_WARNINGS, SHOW_NO_FACTS };

struct sheet_summary {
	/* The servers in the dialog's header; "" if absent. */
	char from[WITH_ADDRESSES(1, 40)], to[WITH_ADDRESSES(2, 96)];
	bool from_is_down;
	struct {
		enum health health;
		char text[SENTENCE_BYTES]; /* "": no such row */
	} rows[SUMMARY_ROWS];
	struct {
		enum health health;
		char text[40];
	} checks[SUMMARY_ITEMS_MAX];
	struct {
		const char *text; /* a static string */
		bool is_done;
	} steps[SUMMARY_ITEMS_MAX];
	struct summary_result {
		enum health health;
		bool is_todo;      /* it has no health */
		const char *label; /* a static string */
		char text[SENTENCE_BYTES];
	} results[SUMMARY_RESULTS_MAX];
	size_t check_count, step_count, result_count;
	/* Below the results, this replaces the dialog's outcome, which becomes a detail; or "". */
	char verdict[WITH_ADDRESSES(1, 64)];
	enum health verdict_health;
	char candidate[96]; /* how the new master is chosen; "": no such row */
	bool can_choose;    /* the arrow keys select another candidate */
	/* Static names: the current mode or NULL, and those that Tab steps through. */
	const char *mode, *modes[SUMMARY_MODES_MAX];
	size_t mode_count;
	const char *candidate_label, *mode_label; /* static; NULL: "candidate" and "mode" */
	enum summary_facts facts;
};

void summary_set(struct sheet_summary *s, enum summary_row row, enum health health, const char *fmt,
		 ...) __attribute__((format(printf, 4, 5)));
void summary_add_check(struct sheet_summary *s, enum health health, const char *fmt, ...)
    __attribute__((format(printf, 3, 4)));
void summary_add_step(struct sheet_summary *s, const char *text, bool is_done);
void summary_add_result(struct sheet_summary *s, enum health health, const char *label,
			const char *fmt, ...) __attribute__((format(printf, 4, 5)));
void summary_add_todo(struct sheet_summary *s, const char *text);

#endif
