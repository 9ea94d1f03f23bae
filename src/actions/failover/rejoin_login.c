#include "actions/failover/rejoin_login.h"

#include "analysis/failover/successor.h"
#include "analysis/state/server_state.h"
#include "model/logins.h"

void rejoin_login_warn(struct sheet *s, const struct model *m, const struct group *g,
		       const struct node *successor)
{
	char text[SUCCESSOR_TEXT_BYTES];

	if (!g || !successor)
		return;
	const struct node *master = model_node(m, g->master_id);
	const struct node *n =
	    successor_refused_follower(m, g, successor, server_acts_as_master(master), text);

	if (n)
		sheet_line_add(s, HEALTH_WARNING, n == master ? "old master" : "replica",
			       "%s: correct that first", text);
}

void rejoin_login_caveat(struct sheet *s, unsigned uncompared)
{
	if (uncompared != 0)
		sheet_caveat_add(s, "not checked", logins_uncompared_text(uncompared));
}
