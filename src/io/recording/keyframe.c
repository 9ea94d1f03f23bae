#include "io/recording/keyframe.h"

#include "io/recording/keyframe_private.h"

void model_save(const struct model *m, struct buf *out)
{
	state_write(&state_model, m, m->now_ms, NULL, NULL, NULL, out);
}

void model_save_edited(const struct model *m, text_edit *edit, state_drain *drain, void *owner,
		       struct buf *out)
{
	state_write(&state_model, m, m->now_ms, edit, drain, owner, out);
}

struct model *model_load(const char *data, size_t len, struct buf *err)
{
	struct model *m = model_new(1);
	m->rules = RULES_1_4; /* unless the key frame has it */
	if (state_read(&state_model, m, m, data, len, err) && state_settle(m, err))
		return m;
	model_free(m);
	return NULL;
}

struct event_log *model_events_of_load(struct model *m)
{
	return m->events;
}

void model_enlarge_events_of_load(struct model *m, size_t more)
{
	size_t capacity = m->events->capacity + more;

	event_log_free(m->events);
	m->events = event_log_new(capacity);
}
