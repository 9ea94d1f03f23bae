#include "actions/action/manager_warning.h"

#include "base/text.h"
#include "model/endpoint/virtual_ip.h"
#include "model/failover/manager.h"

static void add_row(struct sheet *s, enum health health, const char *text)
{
	size_t count = s->line_count;

	for (size_t i = 0; i < count; i++)
		if (s->lines[i].subject == ABOUT_MANAGER)
			return;
	sheet_subject_add(s, health, ABOUT_MANAGER, "%s", text);
	if (s->line_count > count)
		s->lines[count].is_pinned = true;
}

void manager_warning_add(struct sheet *s, const struct model *m, const struct group *g)
{
	const char *manager = group_manager(m, g);
	char text[SENTENCE_BYTES];

	if (!manager)
		return;
	text_format(text, sizeof(text), "%s may undo this: use its own command, or suspend it",
		    manager);
	add_row(s, HEALTH_WARNING, text);
}

void manager_risk_add(struct sheet *s, const struct model *m, const struct group *g)
{
	char text[SENTENCE_BYTES], addr[ENDPOINT_TEXT_BYTES];

	if (!g || model_deployment(m, g->deployment_id)->kind != KIND_REPLICATION ||
	    group_manager(m, g))
		return;
	const struct endpoint *virtual_ip = group_virtual_ip(m, g);

	if (!virtual_ip) {
		add_row(s, HEALTH_OK, "none known; Pacemaker or keepalived could undo this");
		return;
	}
	text_format(text, sizeof(text),
		    "%s seems to be a virtual IP, which redoubt does not move: check its manager, "
		    "such as keepalived",
		    endpoint_format(virtual_ip, addr));
	add_row(s, HEALTH_WARNING, text);
}
