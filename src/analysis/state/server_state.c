#include "analysis/state/server_state.h"

#include "analysis/health/availability.h"
#include "analysis/health/liveness.h"
#include "analysis/reach/access.h"

enum role server_last_role(const struct node *n)
{
	return n && n->info_at_ms != 0 ? n->info.role : ROLE_UNKNOWN;
}

bool server_was_linked(const struct node *n)
{
	return n && n->info.master_link_up == 1;
}

bool server_was_unlinked(const struct node *n)
{
	return n && n->info.master_link_up == 0;
}

bool server_was_loading(const struct node *n)
{
	return n && n->info.loading == 1;
}

bool server_is_loading(const struct node *n)
{
	return server_was_loading(n) && node_answers(n);
}

bool server_acts_as_master(const struct node *n)
{
	return server_last_role(n) == ROLE_MASTER && node_answers(n) && !server_was_loading(n);
}

bool server_is_replica(const struct node *n)
{
	return server_last_role(n) == ROLE_REPLICA && node_answers(n);
}

bool server_is_linked(const struct node *n)
{
	return server_was_linked(n) && node_answers(n);
}

bool server_is_unlinked(const struct node *n)
{
	return server_was_unlinked(n) && node_answers(n);
}

bool server_has_progress(const struct model *m, const struct node *n)
{
	if (!n || n->phase.advanced_ms == 0 || !node_answers(n))
		return node_hangs(n) && node_is_busy(m, n) &&
		       (node_loads_silently(m, n) || server_last_role(n) == ROLE_REPLICA);
	int64_t since_ms = info_loads_files(&n->info) ? node_started_ms(n) : n->phase.first_ms;

	return n->info_at_ms - since_ms > model_late_after(m) ||
	       node_phase_progress(m, n).left_ms != FACT_UNKNOWN;
}

enum role node_role(const struct model *m, const struct node *n)
{
	enum role role = n && n->is_sentinel ? ROLE_SENTINEL : server_last_role(n);

	if (!n || n->is_sentinel || (node_is_connected(n) && role != ROLE_UNKNOWN) ||
	    !model_group(m, n->group_id))
		return role;
	return node_is_master_of(m, n, model_group(m, n->group_id)) ? ROLE_MASTER : ROLE_REPLICA;
}

static enum write_state writes_of(const struct model *m, const struct node *n,
				  const struct server_state *s)
{
	const struct group *g = model_group(m, n->group_id);
	struct availability a;

	if (s->role != ROLE_MASTER || node_is_former_master(n))
		return s->role == ROLE_UNKNOWN ? WRITES_UNKNOWN : WRITES_NO;
	availability_of_server(m, g, n, &a);
	return a.state == AVAILABILITY_UNKNOWN   ? WRITES_UNKNOWN
	       : a.state == AVAILABILITY_REFUSED ? WRITES_NO
						 : WRITES_YES;
}

static void add_reports(const struct model *m, const struct node *n, struct server_state *s)
{
	const struct relayed_facts *f = access_relayed(m, n);
	struct peer_report report;

	peer_report_of(m, n, &report);
	s->reported_ms = f && !n->member       ? n->relayed_ms
			 : report.info_ms != 0 ? report.info_ms
					       : report.reply_ms;
	if (node_is_connected(n) ? !node_denies_info(n)
				 : report.state != PEER_REPORT_UP || node_hangs(n))
		return;
	bool has_role = s->role != ROLE_REPLICA ? report.role != ROLE_REPLICA
						: report.is_replicating ||
						      (n->member ? n->member->flags & CFLAG_SLAVE
								 : report.info_ms > n->returned_ms);

	s->phase = access_is_loading(m, n)                       ? SERVER_LOADING
		   : !has_role                                   ? SERVER_UNKNOWN
		   : !report.link_down || s->role == ROLE_MASTER ? SERVER_SERVING
		   : f && f->is_receiving                        ? SERVER_RECEIVING
								 : SERVER_CONNECTING;
}

struct server_state server_state_of(const struct model *m, const struct node *n)
{
	struct server_state s = {.role = node_role(m, n),
				 .phase = node_phase(m, n),
				 .source = node_hangs(n) ? SOURCE_MEMORY : SOURCE_DIRECT};

	if (s.phase == SERVER_SILENT || s.phase == SERVER_UNKNOWN) {
		struct liveness l = liveness_of(m, n);
		bool is_down = l.state == LIVENESS_DOWN;

		s.phase = !is_down ? SERVER_UNKNOWN : node_hangs(n) ? SERVER_SILENT : SERVER_DOWN;
		s.source = is_down && (l.ours == PRESENCE_REFUSED || node_lost_since(n) != 0)
			       ? SOURCE_DIRECT
			   : l.peers != PEER_REPORT_NONE ||
				   (n->member && node_is_connected(n) && n->is_hidden)
			       ? SOURCE_PEERS
			       : SOURCE_NONE;
	}
	if (s.source == SOURCE_PEERS)
		add_reports(m, n, &s);
	s.writes = writes_of(m, n, &s);
	return s;
}

const char *server_phase_name(enum server_phase phase)
{
#define X(id, name) name,
	static const char *const names[] = {SERVER_PHASES(X)};
#undef X
	return names[phase];
}
