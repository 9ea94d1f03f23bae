/*
 * Decides whether an action rewrites configuration files, and tells the operator what follows.
 *
 * redoubt cannot see includes, command lines or file modes, so a rewrite may keep a server from
 * starting. Unless rewrite-config is set:
 *
 *   a setting                        is saved only if the operator asks for it
 *   a role under Sentinel            is saved, as Sentinel itself would
 *   a standalone role                needs a choice, because a restart undoes an unsaved one
 *   the same in an outage            is saved on the promoted server, if that persists its data;
 *                                    elsewhere only if the operator asks for it
 *   under a failover manager, or
 *   on servers without CONFIG        is never saved
 *
 * Only a trial shows whether the user may send CONFIG REWRITE, so the result reports a refusal.
 */
#ifndef ACTION_CONFIG_FILES_H
#define ACTION_CONFIG_FILES_H

#include "model/action/sheet.h"
#include "model/rewrite_policy.h"

struct action;

#define FILES_CHOICE_IS_MISSING "first choose with Ctrl-F whether to rewrite the files"

/* The standalone or Sentinel-managed servers whose roles a kind of action changes. */
enum role_files {
	ROLE_FILES_NONE,
	ROLE_FILES_TARGET,  /* its first target */
	ROLE_FILES_CHANGED, /* the members that have a wrong role or master */
	ROLE_FILES_GROUP,   /* every member */
};

/* Warnings about a later restart, each empty if it does not apply. They never fail an action. */
struct restart_notes {
	char absent[SENTENCE_BYTES]; /* members that missed the change */
	char module[SENTENCE_BYTES];
	bool has_rewritten; /* REWRITE_CAVEAT applies */
};

/* True if the promoted server's file is the only one to rewrite. The promotion ends the outage on
 * which this depends, so the action keeps the answer in saves_promotion. */
bool config_files_saves_promotion(const struct action *a, const struct model *m);
/* Returns what this action does apart from saves_promotion, which is never REWRITE_UNSET. */
enum rewrite_policy action_rewrite_policy(const struct action *a, const struct model *m);
/* Before the first command: true if n has its final role already, and so keeps its file. */
bool action_spares_file(const struct action *a, const struct model *m, const struct node *n);
/* True if the plan must report it when the action changes the role of n, and does not save it. */
bool action_tracks_role(const struct action *a, const struct model *m, const struct node *n);

/* For an action with a file to rewrite: offers the key, and adds a line if a choice is missing. */
void config_files_offer(struct action *a, const struct model *m);
/* The same for a change of the group's roles, with what that does to the files. */
void config_files_describe(struct action *a, const struct model *m);
/* The same for one of a drain's switchovers. Repeats no line. */
void config_files_describe_planned(struct sheet *s, const struct model *m, uint32_t group_id,
				   enum rewrite_choice choice);

/* `master` is the new master, and has_rewritten tells whether redoubt has rewritten any file. */
void restart_notes_of(const struct model *m, const struct action *a, const struct node *master,
		      bool has_rewritten, struct restart_notes *out);
void restart_notes_describe(const struct restart_notes *notes, struct sheet *s);

#endif
