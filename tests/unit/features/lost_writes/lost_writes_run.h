/* Stages lost writes in the rig, and notes what its dashboards make of them. */
#ifndef TESTS_LOST_WRITES_RUN_H
#define TESTS_LOST_WRITES_RUN_H

#include "features/lost_writes/give_back.h"
#include "features/lost_writes/write_store.h"
#include "tests/unit/helpers/outage_stream.h"

#define FOR_EACH_KIND(kind)                                                                        \
	for (enum deployment_kind kind = KIND_SENTINEL; (kind) <= KIND_REPLICATION; (kind)++)

/* Starts the transcript's next scenario. The heading gets the kind of deployment. */
void default_scenario(enum deployment_kind kind, const char *heading);
/* The same with keep-writes = yes. */
void scenario(enum deployment_kind kind, const char *heading);
/* Compares the transcript with tests/transcripts/lost_writes/NAME.txt, unless `name` is NULL. */
void scenarios_end(const char *name);
/* After a failed assertion, prints the transcript so far. */
int scenarios_abandon(void **state);
#define SCENARIOS(test) cmocka_unit_test_teardown(test, scenarios_abandon)

/* Starts a dashboard. Its events about lost writes, and each new state of its write
 * sets, go into the transcript. */
struct rig_process *dashboard(const char *arguments);
/* The same for the dashboard of another user, whose processes cannot reach each other. */
struct rig_process *foreign_dashboard(const char *arguments);

/* The old master's replicas lose their links, or get them back. */
void block_replicas(bool is_blocked);
/* NEW is promoted, and OTHER follows it. Only a cluster demotes the old master at once. */
void promote(void);
void demote(void);
/* The old master accepts these writes without its replicas, and is replaced and demoted. */
void lose_writes(const char *writes);
/* The same, for tests of what follows: only the result goes into the transcript. */
void lose_writes_quietly(const char *writes);

/* Returns the newest write set, or NULL. */
struct write_set *newest_set(const struct rig_process *p);
bool has_state(const struct rig_process *p, enum lost_writes_state state);
/* Notes all write sets, with the first of their writes. */
void note_sets(const struct rig_process *p);

/* Opens the give-back of the group, waits for its plan, and notes the dialog or the refusal. */
void open_give_back(const struct rig_process *p);
/* The same without the dialog. Returns false after a refusal. */
bool await_plan(const struct rig_process *p);
void note_give_back(const struct rig_process *p);
/* Confirms that mode, waits for the end, and notes the dialog or the refusal. */
void confirm_give_back(const struct rig_process *p, enum give_mode mode);
void await_give_back(const struct rig_process *p);
void close_give_back(const struct rig_process *p);
/* Notes the files that were saved, and deletes them. */
void note_saved_files(const char *directory);

/* Connects to the process's control socket. */
int control_connect(const struct rig_process *p);
/* Sends a line, in which spaces stand for tabs and ~ for rig.directory, and notes the replies of
 * the next second. */
void control_send(int fd, const char *request);
void control_discard_replies(int fd);
/* control_connect and control_send; also closes the connection. */
void control_request(const struct rig_process *p, const char *request);

#endif
