/* Each condition of consent_check, with a case on either side of it. */
#include "actions/consent/consent.h"
#include "tests/unit/helpers/captured.h"

enum { OLD, NEW, OTHER, SENTINEL, SERVERS };
enum { ORIGINAL = 11, PROMOTED, THIRD, FOREIGN, FOURTH }; /* replication streams */
enum { CONFIRMED_MS = 50000, PAUSED_AT = 1000, ELSEWHERE = 99 };

static struct consent consent;

static struct server_report *latest(int server)
{
	return &consent.servers[server].latest;
}

/* Gives the server a history of one stream. */
static void holds(int server, enum role role, int64_t stream, int64_t offset)
{
	struct server_report *r = latest(server);

	r->role = role;
	r->data = (struct data_set){.is_original = role == ROLE_MASTER};
	data_set_advance(&r->data, stream, offset);
	r->data.last_write = r->data.lineage[0];
}

/* Continues its history in a new stream, with that many bytes. */
static void forks(int server, enum role role, int64_t stream, int64_t bytes)
{
	struct server_report *r = latest(server);

	r->role = role;
	r->data.is_original = role == ROLE_MASTER;
	data_set_advance(&r->data, stream, r->data.lineage[0].offset + bytes);
	if (bytes > 0)
		r->data.last_write = r->data.lineage[0];
}

static void restarts(int server)
{
	latest(server)->run_id[0] = 'x';
	latest(server)->connected_ms++;
}

static void moves(int server)
{
	latest(server)->names_member = false;
	latest(server)->upstream = ELSEWHERE;
}

/* A graceful switchover after its drain. */
static void drained(void)
{
	consent = (struct consent){.count = SERVERS,
				   .confirmed_ms = CONFIRMED_MS,
				   .old_master = OLD,
				   .needed_offset = PAUSED_AT,
				   .gives_up_rest = true};
	for (int i = 0; i < SERVERS; i++) {
		struct consent_server *s = &consent.servers[i];

		s->is_current = true;
		s->is_sentinel = i == SENTINEL;
		s->latest = (struct server_report){.run_id = {(char)('a' + i)},
						   .connected_ms = 1,
						   .upstream = i != OLD,
						   .names_member = true};
		if (i != SENTINEL)
			holds(i, i == OLD ? ROLE_MASTER : ROLE_REPLICA, ORIGINAL, PAUSED_AT);
		s->confirmed = s->latest;
		s->confirmed.data.lineage[0].offset = s->confirmed.data.last_write.offset = 500;
	}
}

static void promoted(void)
{
	drained();
	forks(NEW, ROLE_MASTER, PROMOTED, 100);
}

/* A failover that waits for nothing, and whose loss the operator has confirmed. */
static void promoted_with_loss(void)
{
	promoted();
	consent.needed_offset = 0;
}

/* The pause is not known to have held. */
static void promoted_without_proof(void)
{
	promoted_with_loss();
	consent.gives_up_rest = false;
}

#define expect(change, receiver, master, wanted, obstacle)                                         \
	do {                                                                                       \
		struct consent_answer answer = consent_check(&consent, change, receiver, master);  \
		assert_int_equal(answer.verdict, wanted);                                          \
		assert_int_equal(answer.server, obstacle);                                         \
	} while (0)
#define allowed(change, receiver, master)                                                          \
	expect(change, receiver, master, CONSENT_GIVEN, CONSENT_NONE)

static void an_undisturbed_switchover_is_allowed(void **state)
{
	(void)state;
	drained();
	allowed(CHANGE_STEP_DOWN, OLD, CONSENT_NONE);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	allowed(CHANGE_PROMOTE, NEW, NEW);
	promoted();
	allowed(CHANGE_ANNOUNCE, SENTINEL, NEW);
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	latest(OLD)->data.last_write.offset += 14; /* a heartbeat */
	allowed(CHANGE_FOLLOW, OLD, NEW);
}

static void both_servers_must_have_replied_on_their_connections(void **state)
{
	(void)state;
	promoted();
	consent.servers[OTHER].is_current = false;
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_AWAITS_REPLY, OTHER);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	consent.servers[NEW].is_current = false;
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_AWAITS_REPLY, NEW);
	assert_false(consent_is_refusal(consent_check(&consent, CHANGE_FOLLOW, OLD, NEW)));
}

static void another_process_needs_related_data(void **state)
{
	(void)state;
	promoted();
	restarts(OTHER);
	holds(OTHER, ROLE_REPLICA, FOREIGN, 10);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_STRANGER, OTHER);
	expect(CHANGE_NO_ROLE, OTHER, CONSENT_NONE, CONSENT_STRANGER, OTHER);
	latest(OTHER)->is_empty = true;
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_STRANGER, OTHER);
	assert_true(consent_is_refusal(consent_check(&consent, CHANGE_FOLLOW, OTHER, NEW)));

	/* Each of three histories identifies it: the old master's, its own, and the new master's. */
	consent.servers[OTHER].confirmed.data = (struct data_set){0};
	holds(OTHER, ROLE_REPLICA, ORIGINAL, 10);
	allowed(CHANGE_NO_ROLE, OTHER, CONSENT_NONE);
	holds(OTHER, ROLE_REPLICA, PROMOTED, 1050);
	expect(CHANGE_NO_ROLE, OTHER, CONSENT_NONE, CONSENT_STRANGER, OTHER);
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	holds(OTHER, ROLE_REPLICA, THIRD, 10);
	consent.servers[OTHER].confirmed.data = latest(OTHER)->data;
	allowed(CHANGE_NO_ROLE, OTHER, CONSENT_NONE);

	promoted();
	restarts(NEW);
	holds(NEW, ROLE_MASTER, FOREIGN, 5000);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_STRANGER, NEW);
}

static void a_replica_is_judged_after_it_has_loaded(void **state)
{
	(void)state;
	promoted();
	latest(OTHER)->is_loading = true;
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	restarts(OTHER);
	holds(OTHER, ROLE_REPLICA, THIRD, 0);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_AWAITS_REPLY, OTHER);
	expect(CHANGE_NO_ROLE, OTHER, CONSENT_NONE, CONSENT_STRANGER, OTHER);
	latest(OTHER)->is_loading = false;
	holds(OTHER, ROLE_REPLICA, ORIGINAL, 10);
	allowed(CHANGE_FOLLOW, OTHER, NEW);
}

static void a_restarted_sentinel_must_monitor_a_member(void **state)
{
	(void)state;
	promoted();
	latest(SENTINEL)->names_member = false;
	allowed(CHANGE_ANNOUNCE, SENTINEL, NEW);
	restarts(SENTINEL);
	expect(CHANGE_ANNOUNCE, SENTINEL, NEW, CONSENT_STRANGER, SENTINEL);
	latest(SENTINEL)->names_member = true;
	allowed(CHANGE_ANNOUNCE, SENTINEL, NEW);
}

static void without_info_only_the_connection_identifies_a_server(void **state)
{
	struct consent_server *s = &consent.servers[NEW];

	(void)state;
	promoted_with_loss();
	s->confirmed = s->latest = (struct server_report){.connected_ms = 7};
	allowed(CHANGE_PROMOTE, NEW, NEW);
	s->latest.connected_ms = 8;
	s->latest.started_ms = 1;
	expect(CHANGE_PROMOTE, NEW, NEW, CONSENT_STRANGER, NEW);
	s->confirmed.connected_ms = s->latest.connected_ms = 0;
	expect(CHANGE_PROMOTE, NEW, NEW, CONSENT_STRANGER, NEW);
}

static void the_run_id_identifies_a_server_on_any_connection(void **state)
{
	(void)state;
	promoted();
	latest(OLD)->connected_ms++;
	allowed(CHANGE_FOLLOW, OLD, NEW);
	promoted();
	latest(OLD)->run_id[0] = '\0';
	allowed(CHANGE_FOLLOW, OLD, NEW);
	latest(OLD)->run_id[0] = 'x';
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OTHER_MASTER, OLD);
}

static void the_new_master_needs_only_the_data_that_it_was_known_to_have(void **state)
{
	(void)state;
	promoted();
	consent.servers[NEW].confirmed.data = (struct data_set){0};
	allowed(CHANGE_FOLLOW, OLD, NEW);

	/* A process loses nothing of its stream, so a lower offset comes from an earlier reply. */
	drained();
	consent.needed_offset = 0;
	holds(NEW, ROLE_REPLICA, ORIGINAL, 499);
	allowed(CHANGE_FOLLOW, OLD, NEW);
}

/* As an index, CONSENT_NONE would select the memory before the servers. */
static void a_missing_master_identifies_nobody(void **state)
{
	static struct {
		struct consent_server before;
		struct consent consent;
	} memory;

	(void)state;
	promoted();
	restarts(OTHER);
	holds(OTHER, ROLE_REPLICA, FOREIGN, 10);
	memory.before.confirmed = memory.before.latest = *latest(OTHER);
	memory.consent = consent;
	memory.consent.old_master = CONSENT_NONE;
	assert_int_equal(
	    consent_check(&memory.consent, CHANGE_NO_ROLE, OTHER, CONSENT_NONE).verdict,
	    CONSENT_STRANGER);
}

static void a_master_that_never_answered_is_known_by_stream_and_start(void **state)
{
	(void)state;
	promoted_with_loss();
	consent.servers[OLD].confirmed.run_id[0] = '\0';
	consent.servers[OLD].confirmed.connected_ms = 0;
	latest(OLD)->started_ms = CONFIRMED_MS - 1;
	allowed(CHANGE_FOLLOW, OLD, NEW);
	latest(OLD)->started_ms = CONFIRMED_MS;
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OTHER_MASTER, OLD);
	latest(OLD)->started_ms = 0;
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OTHER_MASTER, OLD);
	latest(OLD)->started_ms = 1;
	holds(OLD, ROLE_MASTER, FOREIGN, 10);
	expect(CHANGE_NO_ROLE, OLD, CONSENT_NONE, CONSENT_STRANGER, OLD);
}

static void only_the_confirmed_master_is_demoted(void **state)
{
	(void)state;
	promoted();
	forks(OLD, ROLE_MASTER, THIRD, 0);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OTHER_MASTER, OLD);
	expect(CHANGE_STEP_DOWN, OLD, CONSENT_NONE, CONSENT_OTHER_MASTER, OLD);
	allowed(CHANGE_NO_ROLE, OLD, CONSENT_NONE);
	promoted();
	restarts(OLD);
	expect(CHANGE_STEP_DOWN, OLD, CONSENT_NONE, CONSENT_OTHER_MASTER, OLD);
	latest(OLD)->role = ROLE_REPLICA;
	allowed(CHANGE_FOLLOW, OLD, NEW);
	/* Some servers keep their replication id when they are promoted. */
	latest(OTHER)->role = ROLE_MASTER;
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OTHER_MASTER, OTHER);
}

static void a_server_that_was_moved_stays_there(void **state)
{
	(void)state;
	promoted();
	moves(OTHER);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_MOVED, OTHER);
	latest(OTHER)->names_member = true;
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	moves(OTHER);
	consent.servers[OTHER].confirmed.upstream = ELSEWHERE;
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	moves(NEW); /* a master replicates from nobody */
	allowed(CHANGE_FOLLOW, OLD, NEW);
	drained();
	moves(NEW);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_MOVED, NEW);
}

static void the_new_master_needs_the_paused_offset(void **state)
{
	(void)state;
	drained();
	holds(NEW, ROLE_REPLICA, ORIGINAL, PAUSED_AT - 1);
	expect(CHANGE_PROMOTE, NEW, NEW, CONSENT_LACKS_WRITES, NEW);
	forks(NEW, ROLE_MASTER, PROMOTED, 5000);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_LACKS_WRITES, NEW);
	holds(NEW, ROLE_MASTER, PROMOTED, 5000);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_LACKS_WRITES, NEW);
	promoted();
	restarts(NEW);
	allowed(CHANGE_FOLLOW, OLD, NEW);
}

static void a_confirmed_loss_does_not_cover_the_candidates_own_data(void **state)
{
	(void)state;
	promoted_with_loss();
	holds(OLD, ROLE_MASTER, ORIGINAL, 1000000);
	allowed(CHANGE_FOLLOW, OLD, NEW);

	/* It has created its backlog. */
	holds(NEW, ROLE_MASTER, PROMOTED, 0);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	/* It has copied another master, and was promoted again. */
	holds(NEW, ROLE_REPLICA, FOREIGN, 5000);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_LACKS_WRITES, NEW);
	forks(NEW, ROLE_MASTER, THIRD, 10);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_LACKS_WRITES, NEW);

	restarts(NEW);
	holds(NEW, ROLE_MASTER, ORIGINAL, 499);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_LACKS_WRITES, NEW);
	holds(NEW, ROLE_MASTER, ORIGINAL, 500);
	allowed(CHANGE_FOLLOW, OLD, NEW);
}

static void without_a_confirmed_loss_the_copies_are_compared_exactly(void **state)
{
	(void)state;
	promoted_without_proof();
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OWN_WRITES, OLD);
	allowed(CHANGE_STEP_DOWN, OLD, CONSENT_NONE);
	holds(OLD, ROLE_REPLICA, ORIGINAL, PAUSED_AT);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	holds(OLD, ROLE_REPLICA, ORIGINAL, PAUSED_AT + 1);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OWN_WRITES, OLD);
	latest(NEW)->data.is_original = false;
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_AWAITS_REPLY, OLD);
	latest(OLD)->is_empty = true;
	allowed(CHANGE_FOLLOW, OLD, NEW);
}

static void only_a_master_has_all_of_its_stream(void **state)
{
	(void)state;
	promoted();
	forks(OTHER, ROLE_REPLICA, PROMOTED, 200);
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	latest(NEW)->role = ROLE_REPLICA;
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OWN_WRITES, OTHER);
}

static void only_a_copy_that_the_dialog_showed_is_given_up(void **state)
{
	(void)state;
	promoted_with_loss();
	forks(OTHER, ROLE_REPLICA, THIRD, 10);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OWN_WRITES, OTHER);
	consent.servers[OTHER].confirmed.data = latest(OTHER)->data;
	consent.gives_up_rest = false;
	allowed(CHANGE_FOLLOW, OTHER, NEW);
	restarts(OTHER);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OWN_WRITES, OTHER);

	/* Two servers that report no replication id do not share a stream. */
	promoted_with_loss();
	consent.servers[OLD].confirmed.data = latest(OTHER)->data = (struct data_set){0};
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OWN_WRITES, OTHER);
}

static void a_promotion_yields_to_another_one(void **state)
{
	(void)state;
	drained();
	forks(OTHER, ROLE_MASTER, THIRD, 0);
	expect(CHANGE_PROMOTE, NEW, NEW, CONSENT_OTHER_MASTER, OTHER);
	expect(CHANGE_ANNOUNCE, SENTINEL, NEW, CONSENT_OTHER_MASTER, OTHER);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	consent.servers[OTHER].is_current = false;
	allowed(CHANGE_PROMOTE, NEW, NEW);

	/* A bystander that has restarted as a master was not promoted, unless redoubt sent that. */
	consent.servers[OTHER].is_current = true;
	restarts(OTHER);
	allowed(CHANGE_PROMOTE, NEW, NEW);
	consent.servers[OTHER].may_be_promoted = true;
	expect(CHANGE_PROMOTE, OLD, OLD, CONSENT_OTHER_MASTER, OTHER);

	/* The old master is no rival, and a repeated promotion is none either. */
	promoted_without_proof();
	allowed(CHANGE_PROMOTE, NEW, NEW);
}

static void a_rollback_needs_every_write(void **state)
{
	(void)state;
	drained();
	latest(OLD)->role = ROLE_REPLICA;
	restarts(NEW);
	holds(NEW, ROLE_REPLICA, FOREIGN, 1);
	allowed(CHANGE_PROMOTE, OLD, OLD);
	consent.servers[NEW].may_be_promoted = true;
	expect(CHANGE_PROMOTE, OLD, OLD, CONSENT_OWN_WRITES, NEW);
	holds(NEW, ROLE_REPLICA, ORIGINAL, 10);
	allowed(CHANGE_PROMOTE, OLD, OLD);
	forks(OTHER, ROLE_REPLICA, PROMOTED, 10);
	expect(CHANGE_PROMOTE, OLD, OLD, CONSENT_OWN_WRITES, OTHER);
}

static void sentinels_must_not_overwrite_a_restarted_old_master(void **state)
{
	(void)state;
	drained();
	restarts(OLD);
	holds(OLD, ROLE_MASTER, FOURTH, 0);
	expect(CHANGE_ANNOUNCE, SENTINEL, NEW, CONSENT_OTHER_MASTER, OLD);
	allowed(CHANGE_PROMOTE, NEW, NEW);
	latest(OLD)->is_empty = true;
	allowed(CHANGE_ANNOUNCE, SENTINEL, NEW);

	/* The confirmed process, with its unreplicated writes, and a stranger at a replica's address. */
	drained();
	holds(OLD, ROLE_MASTER, ORIGINAL, PAUSED_AT + 1);
	restarts(OTHER);
	holds(OTHER, ROLE_MASTER, FOREIGN, 10);
	allowed(CHANGE_ANNOUNCE, SENTINEL, NEW);
}

static void a_master_stays_confirmed_when_it_creates_its_backlog(void **state)
{
	(void)state;
	promoted_with_loss();
	holds(OLD, ROLE_MASTER, THIRD, 0);
	struct server_report report = *latest(OLD);

	consent_update(&consent, OLD, &report);
	allowed(CHANGE_FOLLOW, OLD, NEW);
	forks(OLD, ROLE_MASTER, FOURTH, 0);
	report = *latest(OLD);
	consent_update(&consent, OLD, &report);
	expect(CHANGE_FOLLOW, OLD, NEW, CONSENT_OTHER_MASTER, OLD);
}

static void a_newcomer_must_be_empty_or_older(void **state)
{
	(void)state;
	promoted();
	consent.servers[OTHER].node_id = NEWCOMER_ID;
	holds(OTHER, ROLE_REPLICA, PROMOTED, PAUSED_AT + 50);
	allowed(CHANGE_FOLLOW, OTHER, NEW);

	holds(OTHER, ROLE_MASTER, ORIGINAL, PAUSED_AT - 50);
	consent.servers[OTHER].confirmed = *latest(OTHER);
	allowed(CHANGE_FOLLOW, OTHER, NEW);

	holds(OTHER, ROLE_MASTER, PROMOTED, PAUSED_AT + 50); /* a clone of the master */
	consent.servers[OTHER].confirmed = *latest(OTHER);
	expect(CHANGE_FOLLOW, OTHER, NEW, CONSENT_OWN_WRITES, OTHER);
	latest(OTHER)->is_empty = true;
	allowed(CHANGE_FOLLOW, OTHER, NEW);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(an_undisturbed_switchover_is_allowed),
	    cmocka_unit_test(both_servers_must_have_replied_on_their_connections),
	    cmocka_unit_test(another_process_needs_related_data),
	    cmocka_unit_test(a_replica_is_judged_after_it_has_loaded),
	    cmocka_unit_test(a_restarted_sentinel_must_monitor_a_member),
	    cmocka_unit_test(without_info_only_the_connection_identifies_a_server),
	    cmocka_unit_test(the_run_id_identifies_a_server_on_any_connection),
	    cmocka_unit_test(the_new_master_needs_only_the_data_that_it_was_known_to_have),
	    cmocka_unit_test(a_missing_master_identifies_nobody),
	    cmocka_unit_test(a_master_that_never_answered_is_known_by_stream_and_start),
	    cmocka_unit_test(only_the_confirmed_master_is_demoted),
	    cmocka_unit_test(a_server_that_was_moved_stays_there),
	    cmocka_unit_test(the_new_master_needs_the_paused_offset),
	    cmocka_unit_test(a_confirmed_loss_does_not_cover_the_candidates_own_data),
	    cmocka_unit_test(without_a_confirmed_loss_the_copies_are_compared_exactly),
	    cmocka_unit_test(only_a_master_has_all_of_its_stream),
	    cmocka_unit_test(only_a_copy_that_the_dialog_showed_is_given_up),
	    cmocka_unit_test(a_promotion_yields_to_another_one),
	    cmocka_unit_test(a_rollback_needs_every_write),
	    cmocka_unit_test(sentinels_must_not_overwrite_a_restarted_old_master),
	    cmocka_unit_test(a_master_stays_confirmed_when_it_creates_its_backlog),
	    cmocka_unit_test(a_newcomer_must_be_empty_or_older),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
