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
	if (node_hangs(n))
		return node_is_busy(m, n) &&
		       (node_loads_silently(m, n) || server_last_role(n) == ROLE_REPLICA);
	if (!n || n->phase.advanced_ms == 0 || !node_answers(n))
		return false;
	int64_t since_ms = info_loads_files(&n->info) ? node_started_ms(n) : n->phase.first_ms;

	return n->info_at_ms - since_ms > model_late_after(m) ||
	       node_phase_progress(m, n).left_ms != FACT_UNKNOWN;
}

bool server_is_presumed_master(const struct model *m, const struct node *n)
{
	const struct group *g = n ? model_group(m, n->group_id) : NULL;

	if (!g || g->member_count > 1 || !node_is_out_of_reach(n))
		return false;
	return model_deployment(m, g->deployment_id)->kind == KIND_REPLICATION;
}

bool server_is_down_without_role(const struct model *m, const struct node *n)
{
	return server_is_presumed_master(m, n) && answer_is_off(n);
}

enum role node_role(const struct model *m, const struct node *n)
{
	if (!n)
		return ROLE_UNKNOWN;
	if (n->is_sentinel)
		return ROLE_SENTINEL;
	if (node_is_connected(n) && server_last_role(n) != ROLE_UNKNOWN)
		return server_last_role(n);

	const struct group *g = model_group(m, n->group_id);

	if (!g || server_is_presumed_master(m, n))
		return server_last_role(n);
	return node_is_master_of(m, n, g) ? ROLE_MASTER : ROLE_REPLICA;
}

static enum write_state writes_of(const struct model *m, const struct node *n,
				  const struct server_state *s)
{
	const struct group *g = model_group(m, n->group_id);
	struct availability a;

	if (s->role != ROLE_MASTER || node_is_former_master(n))
		return s->role == ROLE_UNKNOWN ? WRITES_UNKNOWN : WRITES_NO;
	availability_of_server(m, g, n, &a);
	if (a.state == AVAILABILITY_UNKNOWN)
		return WRITES_UNKNOWN;
	return a.state == AVAILABILITY_REFUSED ? WRITES_NO : WRITES_YES;
}

/* True if the peers' reports agree with the role that n has in its group. */
static bool peers_confirm_role(const struct node *n, enum role role,
			       const struct peer_report *report)
{
	if (role != ROLE_REPLICA)
		return report->role != ROLE_REPLICA;
	if (report->is_replicating)
		return true;
	if (n->member)
		return n->member->flags & CFLAG_SLAVE;
	return report->info_ms > n->returned_ms;
}

/* Returns the phase of a running server, as its peers report it. */
static enum server_phase reported_phase(const struct model *m, const struct node *n, enum role role,
					const struct peer_report *report)
{
	const struct relayed_facts *relayed = access_relayed(m, n);

	if (access_is_loading(m, n))
		return SERVER_LOADING;
	if (!peers_confirm_role(n, role, report))
		return SERVER_UNKNOWN;
	if (role == ROLE_MASTER || !report->link_down)
		return SERVER_SERVING;
	return relayed && relayed->is_receiving ? SERVER_RECEIVING : SERVER_CONNECTING;
}

/* Adds the age of the peers' reports, and their phase if redoubt merely lacks access to n. */
static void add_reports(const struct model *m, const struct node *n, struct server_state *s)
{
	struct peer_report report;
	bool lacks_access;

	peer_report_of(m, n, &report);
	if (!n->member && access_relayed(m, n))
		s->reported_ms = n->relayed_ms;
	else
		s->reported_ms = report.info_ms != 0 ? report.info_ms : report.reply_ms;
	if (node_is_connected(n))
		lacks_access = node_denies_info(n);
	else
		lacks_access = report.state == PEER_REPORT_UP && !node_hangs(n);
	if (lacks_access)
		s->phase = reported_phase(m, n, s->role, &report);
}

/* Sets the phase and the source for a server whose own replies do not show its phase. */
static void judge_by_liveness(const struct model *m, const struct node *n, struct server_state *s)
{
	const struct liveness l = liveness_of(m, n);
	bool is_down = l.state == LIVENESS_DOWN;
	bool saw_failure = l.ours == PRESENCE_REFUSED || node_lost_since(n) != 0;
	/* A cluster node that denies INFO is known only from the cluster's list of nodes. */
	bool is_only_listed = n->member && n->is_hidden && node_is_connected(n);

	if (is_down)
		s->phase = node_hangs(n) ? SERVER_SILENT : SERVER_DOWN;
	else
		s->phase = SERVER_UNKNOWN;
	if (is_down && saw_failure)
		s->source = SOURCE_DIRECT;
	else if (l.peers != PEER_REPORT_NONE || is_only_listed)
		s->source = SOURCE_PEERS;
	else
		s->source = SOURCE_NONE;
}

struct server_state server_state_of(const struct model *m, const struct node *n)
{
	struct server_state s = {.role = node_role(m, n),
				 .phase = node_phase(m, n),
				 .source = node_hangs(n) ? SOURCE_MEMORY : SOURCE_DIRECT};

	if (s.phase == SERVER_SILENT || s.phase == SERVER_UNKNOWN)
		judge_by_liveness(m, n, &s);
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
