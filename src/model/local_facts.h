/*
 * Facts that come from the operator or from redoubt itself, not from a server. They reach the model
 * as observations (app_observe_local), so recordings have them.
 *
 * To add one: a row at the end of QUESTIONS, a member here, a row in io/recording/local_entry.c,
 * and a case in apply_local. Numbers are int64_t and not negative. Texts are borrowed, never NULL.
 */
#ifndef MODEL_LOCAL_FACTS_H
#define MODEL_LOCAL_FACTS_H

#include <stdint.h>

#define ACK_SECONDS_MAX (INT64_C(7) * 86400)

/* The observation's node selects the node, group or deployment. */
union local_facts {
	/* ASK_NOTE: an operator's remark. */
	struct {
		const char *subject, *text, *by;
	} note;
	/* ASK_ACK: acknowledges all alerts of the deployment; 0 seconds withdraws that. */
	struct {
		int64_t seconds;
		const char *by;
	} ack;
	/* ASK_SAVED_ACK: an earlier session's acknowledgement; see struct saved_ack. */
	struct {
		int64_t noted_wall_ms, until_wall_ms, health;
		const char *kind, *deployment, *subject, *by;
	} saved_ack;
	/* ASK_ON_ALERT: the on-alert command has failed, or works again. */
	struct {
		int64_t has_failed;
		const char *error;
	} on_alert;
	/* ASK_WRITE_PAUSE: how long writes waited in a switchover. Precedes the action's end. */
	struct {
		const char *master;
		int64_t ms;
	} write_pause;
	/* ASK_ROLL_LINE: a line of a rolling restart's file (roll_goal.h). */
	struct {
		const char *line;
		int64_t is_restored; /* an earlier session wrote and logged the line */
	} roll;
	/* ASK_UNFINISHED: when the group's unfinished switchover started; 0: there is none. */
	int64_t unfinished_wall_ms;
	/* ASK_REPLICAS: the group's wanted number of replicas, configured or else accepted. */
	struct {
		int64_t count, is_configured;
	} replicas;
	/* ASK_STREAM: redoubt starts or stops reading the node's replication stream. */
	struct {
		int64_t is_start;
		const char *reason;
	} stream;
	/* ASK_BACKUP_PAUSE: redoubt pauses the node's writes for a backup, or ends that pause. */
	int64_t is_paused;
	/* ASK_DETACHED: the dashboard continues after a hangup, or that process ends. */
	struct {
		int64_t is_start;
		const char *detail;
	} detached;
	/* ASK_CLI: an operator opens redis-cli on the node, or it exits. */
	struct {
		int64_t is_start;
		const char *client, *by;
	} cli;
	/* ASK_POLL_LAG: see poll_lag.h. */
	int64_t poll_lag_ms;
	/* ASK_LABEL: sets a label of the node; an empty value removes it. */
	struct {
		const char *key, *value;
	} label;
	/* ASK_ADD_TARGET: a new target in the node's deployment. ASK_DROP_TARGET has no facts. */
	struct {
		const char *host;
		int64_t port;
	} target;
	/* ASK_ANSWER: the operator's answer about the node; see model/plan/answer.h. */
	struct {
		int64_t kind;
		const char *by;
	} answer;
	/* ASK_RELATION: whether the node and another are one deployment; see model/plan/relation.h. */
	struct {
		int64_t kind, other_id;
		const char *by;
	} relation;
	/* ASK_SAVED_ROLE: an enum saved_role_news of model/replication/saved_role.h. */
	struct {
		int64_t news;
		/* Only for SAVED_ROLE_IS_SHARED; see struct saved_role. */
		const char *master; /* "": none */
		int64_t has_rewrites, rewrites;
	} saved_role;
	/* ASK_HOST_NAME: the name of the node's numeric address (host_names.h); "": it has none. */
	const char *host_name;
};

#endif
