/* Applies the facts that come from the operator or from redoubt itself (model/local_facts.h). */
#include "base/text.h"
#include "model/host_names.h"
#include "model/inventory/apply_labels.h"
#include "model/plan/relation.h"
#include "model/store.h"
#include "model/switchover/unfinished_switchover.h"
#include "analysis/replication/redundancy.h"

static void log_note(struct model *m, const union local_facts *f, const struct node *n)
{
	char detail[SENTENCE_BYTES];

	text_format(detail, sizeof(detail), "%s, by %s", f->note.text, f->note.by);
	model_event(m, &(struct event_args){.kind = EVENT_NOTE,
					    .deployment_id = n ? n->deployment_id : 0,
					    .subject = f->note.subject,
					    .detail = detail});
}

static void log_on_alert(struct model *m, const union local_facts *f)
{
	enum event_kind kind = f->on_alert.has_failed ? EVENT_ALERT_FAILED : EVENT_ALERT_WORKS;

	model_event(m, &(struct event_args){
			   .kind = kind, .subject = "on-alert", .detail = f->on_alert.error});
}

static void log_detached(struct model *m, const union local_facts *f)
{
	enum event_kind kind = f->detached.is_start ? EVENT_DETACHED : EVENT_DETACHED_OVER;

	model_event(m, &(struct event_args){
			   .kind = kind, .subject = "redoubt", .detail = f->detached.detail});
}

/* The server may have left while the client ran. */
static void log_cli(struct model *m, const union local_facts *f, const struct node *n)
{
	char addr[ENDPOINT_TEXT_BYTES] = "", detail[SENTENCE_BYTES];

	text_format(detail, sizeof(detail), "%s %s %s%s%s", f->cli.by,
		    f->cli.is_start ? "opened" : "closed", f->cli.client, n ? " on " : "",
		    n ? endpoint_format(&n->addr, addr) : "");
	model_event(m, &(struct event_args){.kind = f->cli.is_start ? EVENT_CLI : EVENT_CLI_OVER,
					    .deployment_id = n ? n->deployment_id : 0,
					    .node_id = n ? n->id : 0,
					    .subject = n ? addr : "redoubt",
					    .addr = addr,
					    .detail = detail});
}

static void log_stream(struct model *m, const union local_facts *f, struct node *n)
{
	if (n)
		model_node_event_by(m, f->stream.is_start ? EVENT_STREAM : EVENT_STREAM_OVER, n,
				    f->stream.reason, NULL);
}

static void note_backup_pause(struct model *m, const union local_facts *f, struct node *n)
{
	if (n && f->is_paused && n->copy.paused_ms == 0)
		n->copy.pause_from_ms = n->copy.pause_to_ms = m->now_ms;
	if (n)
		n->copy.paused_ms = f->is_paused ? m->now_ms : 0;
	m->changed |= TOPIC_HEALTH;
}

bool apply_local(struct model *m, const struct observation *obs, struct node *n)
{
	const union local_facts *f = obs->u.local;

	switch (obs->question) {
	case ASK_NOTE:
		log_note(m, f, n);
		return true;
	case ASK_ON_ALERT:
		log_on_alert(m, f);
		return true;
	case ASK_DETACHED:
		log_detached(m, f);
		return true;
	case ASK_CLI:
		log_cli(m, f, n);
		return true;
	case ASK_WRITE_PAUSE:
		failovers_waited(m, n, f->write_pause.master, f->write_pause.ms);
		return true;
	case ASK_UNFINISHED:
		apply_unfinished_switchover(m, n, f->unfinished_wall_ms);
		return true;
	case ASK_ANSWER:
		answer_apply(m, n, f);
		return true;
	case ASK_RELATION:
		relation_apply(m, n, f);
		return true;
	case ASK_REPLICAS:
		redundancy_set(m, n, f);
		return true;
	case ASK_STREAM:
		log_stream(m, f, n);
		return true;
	case ASK_BACKUP_PAUSE:
		note_backup_pause(m, f, n);
		return true;
	case ASK_POLL_LAG:
		m->poll_lag_ms = f->poll_lag_ms;
		m->changed |= TOPIC_HEALTH;
		return true;
	case ASK_SAVED_ROLE:
		saved_role_apply_facts(m, n, f);
		return true;
	case ASK_HOST_NAME:
		apply_host_name(m, f, n);
		return true;
	case ASK_LABEL:
	case ASK_ADD_TARGET:
	case ASK_DROP_TARGET:
		apply_inventory_change(m, obs, n);
		return true;
	case ASK_ACK:
	case ASK_SAVED_ACK:
	case ASK_ROLL_LINE:
		return true; /* acks_observe and roll_observe apply these */
	default:
		return false;
	}
}
