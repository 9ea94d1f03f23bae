/* Logs the events that the model itself detects. */
#include "model/store.h"

#define MANY_MEMBERS 50 /* events are aggregated only in deployments larger than this */

const struct node *model_heard(const struct model *m)
{
	return node_get(m, m->heard_id);
}

uint64_t model_event(struct model *m, const struct event_args *args)
{
	const struct deployment *d = deployment_get(m, args->deployment_id);
	char by[ENDPOINT_TEXT_BYTES] = "redoubt";

	if (args->by)
		endpoint_format(&args->by->addr, by);

	const struct event_draft draft = {
	    .kind = args->kind,
	    .severity = args->use_severity ? args->severity : event_kind_info(args->kind)->severity,
	    .deployment_id = args->deployment_id,
	    .node_id = args->node_id,
	    .group_id = args->group_id,
	    .mono_ms = m->now_ms,
	    .wall_ms = m->wall_ms,
	    .name = args->name,
	    .deployment = d != NULL ? d->name : "",
	    .subject = args->subject != NULL ? args->subject : "",
	    .addr = args->addr != NULL ? args->addr : "",
	    .detail = args->detail != NULL ? args->detail : "",
	    .what = args->what,
	    .n = {args->n[0], args->n[1], args->n[2]},
	    .about = args->about,
	    .of_many = d != NULL && d->member_count > MANY_MEMBERS,
	    .source = args->source != NULL ? args->source : by,
	};
	uint64_t seq = event_log_add(m->events, &draft);

	m->listener->event(m, args, seq);
	m->changed |= TOPIC_EVENTS;
	return seq;
}

void model_event_second(struct model *m, uint64_t seq, const struct node *by)
{
	char addr[ENDPOINT_TEXT_BYTES];

	if (event_log_second(m->events, seq, endpoint_format(&by->addr, addr), m->now_ms))
		m->changed |= TOPIC_EVENTS;
}

uint64_t model_event_of(struct model *m, const struct node *n, struct event_args args)
{
	char addr[ENDPOINT_TEXT_BYTES];
	const struct group *g = model_group(m, n->group_id);

	args.addr = endpoint_format(&n->addr, addr);
	args.subject = g ? g->name : addr;
	args.deployment_id = n->deployment_id;
	args.node_id = n->id;
	args.group_id = n->group_id;
	return model_event(m, &args);
}

void model_node_event(struct model *m, enum event_kind kind, const struct node *n,
		      const char *detail)
{
	model_event_of(m, n, (struct event_args){.kind = kind, .detail = detail});
}

void model_node_event_what(struct model *m, enum event_kind kind, enum event_what what,
			   const struct node *n, const char *detail)
{
	model_event_of(m, n, (struct event_args){.kind = kind, .what = what, .detail = detail});
}

uint64_t model_node_event_by(struct model *m, enum event_kind kind, const struct node *n,
			     const char *detail, const struct node *by)
{
	return model_event_of(m, n, (struct event_args){.kind = kind, .detail = detail, .by = by});
}
