/* Stores in a failover's record the slow command that stalled the old master. */
#include <string.h>

#include "base/text.h"
#include "base/units.h"
#include "model/failover/failovers_store.h"
#include "model/load/load.h"

/* True if the failover began during the stall. A failover's record starts at the old master's last
 * reply, which can be one poll before the stall. */
static bool began_during_stall(const struct model *m, const struct failover_record *f,
			       const struct load_stop *stop)
{
	int64_t begin_ms = failover_begin_ms(f);

	return begin_ms >= stop->from_ms - 2 * model_late_after(m) - 2000 &&
	       begin_ms <= stop->from_ms + stop->ms;
}

void failovers_note_stop(struct model *m, const struct node *n)
{
	const struct load_stop *stop = &n->load->stall;
	struct failover_record *f;

	for (size_t age = 0; (f = failover_recent(m, age)) != NULL; age++) {
		if (f->cause != CAUSE_CRASH || !failover_same_node(m, f->old_master_id, n->id) ||
		    !began_during_stall(m, f, stop))
			continue;
		f->busy_ms = stop->ms;
		memcpy(f->busy_with, stop->command, sizeof(f->busy_with));
	}
}

bool failover_busy_text(const struct failover_record *f, char *out, size_t size)
{
	char took[UNITS_BYTES];

	text_format(out, size, "the old master was busy for %s with %s",
		    units_duration(f->busy_ms, took), f->busy_with);
	return f->busy_with[0] != '\0';
}
