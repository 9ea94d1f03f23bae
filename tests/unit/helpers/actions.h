/* What the tests of the actions share: opening and sending one, what its sheet says, and a set of three
 * Sentinels that all know each other. */
#ifndef TESTS_ACTIONS_H
#define TESTS_ACTIONS_H

#include "actions/action/action.h"
#include "actions/failover/failover.h"
#include "actions/failover/mode_table.h"
#include "observe.h"

static inline struct action *open_on(const struct world *w, const struct action_kind *kind, int port)
{
	const struct node *n = node_at(w, port);
	uint32_t group = n->group_id != 0 ? n->group_id : only_deployment(w)->groups[0]->id;
	const struct action_context on = { .deployment_id = n->deployment_id, .group_id = group, .node_id = n->id };
	return action_open(kind, &on, w->m, NULL, w->now);
}

static inline bool has_line(const struct action *a, const char *label, const char *part)
{
	for (size_t i = 0; i < a->sheet.line_count; i++)
		if (strcmp(a->sheet.lines[i].label, label) == 0 &&
		    strstr(a->sheet.lines[i].text, part) != NULL)
			return true;
	return false;
}

static inline void blocked(const struct world *w, const struct action_kind *kind, int port,
			   const char *why)
{
	struct action *a = open_on(w, kind, port);
	assert_has(a->sheet.outcome, why);
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	action_free(a);
}

static inline void not_sent(struct action *a, const struct world *w, const char *why)
{
	assert_false(action_recheck(a, w->m, w->now));
	assert_int_equal(a->sheet.state, SHEET_BLOCKED);
	assert_has(a->sheet.outcome, "not sent: ");
	assert_has(a->sheet.outcome, why);
	action_free(a);
}

static inline void sent(struct action *a, struct world *w)
{
	if (a->sheet.state != SHEET_CONFIRM)
		fail_msg("%s", a->sheet.outcome);
	if (!action_recheck(a, w->m, w->now))
		fail_msg("%s", a->sheet.outcome);
	action_sent(a, w->now);
	a->sent = a->due;
	w->now += 5;
}

/* A failover through Sentinels in another form than the one that its sheet opens with. */
static inline struct action *open_form(const struct world *w, int port, const char *form)
{
	struct action *a = open_on(w, &action_failover, port);
	size_t i = 0;
	while (i < a->failover.offered_count && strcmp(a->failover.offered[i]->name, form) != 0)
		i++;
	assert_true(i < a->failover.offered_count);
	assert_true(failover_select_mode(a, w->m, i, w->now));
	return a;
}

static inline struct action *open_at_once(const struct world *w, int port)
{
	return open_form(w, port, "immediate");
}

static inline struct action *at_once_sent(struct world *w, int port)
{
	struct action *a = open_at_once(w, port);
	sent(a, w);
	return a;
}

/* Its stage of now becomes an event, and what the model knows of the failover. */
static inline void report(struct world *w, const struct action *a)
{
	struct action_facts facts;
	struct observation o = observe(w, ASK_ACTION, a->target_ids[0]);
	action_facts_fill(a, &facts);
	facts.command = a->sheet.command;
	facts.operator_name = "alice";
	o.u.action = &facts;
	if (a->stage == ACTION_REFUSED) {
		o.error = a->refused;
		o.text = a->refused_words;
	}
	apply(w, &o);
}

/* What the model is told of the time that writes waited is what the closing line says. */
static inline void waited_as_said(const struct action *a, const char *words)
{
	char said[80];
	assert_true(action_waited_ms(a) >= 0);
	snprintf(said, sizeof(said), "%s %.1f s", words, (double)action_waited_ms(a) / 1000);
	assert_has(a->outcome, said);
}

#define VALKEY_HEAD                                                                                \
	"# Server\r\nredis_version:7.2.4\r\nserver_name:valkey\r\nvalkey_version:%s\r\n"           \
	"server_mode:sentinel\r\nredis_mode:sentinel\r\nrun_id:%040d\r\n# Sentinel\r\n"            \
	"sentinel_masters:1\r\nsentinel_tilt:0\r\n"

static inline void valkey_sentinels(struct world *w, const char *version)
{
	for (int port = 26001; port <= 26003; port++)
		infof(w, id_at(w, port), VALKEY_HEAD, version, port);
}

/* Lists of one Sentinel, by port; 0 ends them. */
static inline void list_of(struct world *w, enum question q, int sentinel, const int *ports,
			   uint32_t flags, int down_port)
{
	struct sentinel_instance items[8];
	size_t count = 0;
	for (; ports[count] != 0; count++) {
		char name[24];
		snprintf(name, sizeof(name), "%d", ports[count]);
		items[count] = instance(name, ports[count],
					flags | (ports[count] == down_port ? SFLAG_S_DOWN : 0));
		items[count].info_refresh_ms = 1000;
		snprintf(items[count].run_id, ID_BYTES, "%040d", ports[count]);
	}
	listed(w, q, id_at(w, sentinel), "mymaster", items, count);
}

/* All that it says, read now: it knows everybody but `down`, whom it calls down (0: nobody). */
static inline void knows_all(struct world *w, int sentinel, int down)
{
	int others[4] = { 0 }, replicas[] = { 21002, 21003, 0 };
	size_t count = 0;
	for (int port = 26001; port <= 26003; port++)
		if (port != sentinel)
			others[count++] = port;
	masters(w, sentinel, 21001, 0, 0);
	list_of(w, ASK_SENTINEL_REPLICAS, sentinel, replicas, SFLAG_SLAVE, down);
	list_of(w, ASK_SENTINEL_SENTINELS, sentinel, others, SFLAG_SENTINEL, down);
}

static inline void all_know_all(struct world *w)
{
	for (int port = 26001; port <= 26003; port++)
		knows_all(w, port, 0);
}

static inline struct world known_world(void)
{
	struct world w = sentinel_world();
	all_know_all(&w);
	return w;
}

/* As after a RESET: the master alone. */
static inline void knows_nobody(struct world *w, int sentinel)
{
	const int none[] = { 0 };
	w->now++; /* who was in the list before has an older time */
	masters(w, sentinel, 21001, 0, 0);
	list_of(w, ASK_SENTINEL_REPLICAS, sentinel, none, SFLAG_SLAVE, 0);
	list_of(w, ASK_SENTINEL_SENTINELS, sentinel, none, SFLAG_SENTINEL, 0);
}

static inline int target_port(const struct world *w, const struct action *a, size_t index)
{
	return model_node(w->m, a->target_ids[index])->addr.port;
}

#endif
