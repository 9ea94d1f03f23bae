/* What a report states about outages, causes and data, and which input it refuses. */
#include "config.h"

#include <stdlib.h>
#include <unistd.h>
#include <zstd.h>

#include "base/clock.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_export.h"
#include "features/server_logs/log_reader.h"
#include "features/server_logs/explain.h"
#include "tests/unit/helpers/observe.h"

#define START_MS   INT64_C(1759244400000) /* 30 Sep 2025, 15:00 */
#define NOW_MS     INT64_C(1800000000000)
#define MASTER     "master m db1 1"
#define NEW_MASTER "Configuration change detected. Reconfiguring myself as a replica of "
#define REFUSED    "Error condition on socket for SYNC: Connection refused"

static struct buf input, output;

static void line(const char *process, double seconds, const char *message)
{
	char time[CLOCK_ISO_BYTES];

	buf_addf(&input, "%s %s # %s\n", process,
		 clock_format_iso(START_MS + (int64_t)(seconds * 1000), time), message);
}

static void fail_over(double at)
{
	line("900:X", at, "+sdown " MASTER);
	line("900:X", at + 0.25, "+odown " MASTER " #quorum 2/2");
	line("900:X", at + 0.25, "+new-epoch 4");
	line("900:X", at + 0.25, "+try-failover " MASTER);
	line("900:X", at + 0.25, "+vote-for-leader " CID1 " 4");
	line("900:X", at + 0.25, CID2 " voted for " CID1 " 4");
	line("900:X", at + 0.25, CID3 " voted for " CID1 " 4");
	line("900:X", at + 0.5, "+elected-leader " MASTER);
	line("900:X", at + 0.5, "+selected-slave slave db2:1 db2 1 @ m db1 1");
	line("900:X", at + 1, "+promoted-slave slave db2:1 db2 1 @ m db1 1");
	line("900:X", at + 1, "+failover-end " MASTER);
	line("900:X", at + 1, "+switch-master m db1 1 db2 1");
}

/* Consumes the input, and leaves the error and the report in the output. */
static void explain_with(struct server_logs *logs)
{
	struct log_reader *r = log_reader_new(logs, "a.log", NOW_MS);
	struct model *m;

	buf_reset(&output);
	for (size_t at = 0; at < input.len; at += 3)
		log_reader_add(r, input.data + at, input.len - at < 3 ? input.len - at : 3);
	log_reader_end(r, &output);
	m = model_from_logs(logs);
	output_logs_report(m, logs, &output);
	model_free(m);
	server_logs_free(logs);
	buf_free(&input);
}

static void expect(const char *present, const char *absent)
{
	if (input.len > 0)
		explain_with(server_logs_new());
	if (!strstr(output.data, present) || strstr(output.data, absent))
		fail_msg("expected \"%s\" without \"%s\":\n%s", present, absent, output.data);
}

static void an_outage_needs_no_failover(void **state)
{
	(void)state;
	line("900:X", 0, "+sdown " MASTER);
	line("900:X", 2400, "-sdown " MASTER);
	expect("saw master db1:1 as down for at least 40 m", "end not known");
	expect("**Data:** not known", "none");
	line("500:M", 0, "Cluster state changed: fail");
	line("600:M", 86400, "Cluster state changed: fail");
	line("600:M", 86415.75, "Cluster state changed: ok");
	expect("for at least 15 s", "at least 1 d");
	line("500:M", 0, "Error writing to the AOF file: No space left on device");
	line("500:M", 70, "AOF write error looks solved, Redis can write again.");
	expect("refused writes for at least 1 m 10 s", "end not known");
}

static void one_observer_does_not_date_a_failover(void **state)
{
	(void)state;
	line("800:X", -32400, "+sdown " MASTER);
	fail_over(0);
	expect("unreachable for at least 1.0 s plus down-after", "after 9 h");
	expect("epoch 4, 3 votes", "1 vote");
	line("800:X", -30, "+sdown " MASTER);
	fail_over(0);
	line("800:X", 1, "+switch-master m db1 1 db2 1");
	expect("saw master db1:1 as down for at least 30 s", "at least 31 s");
}

static void a_follower_knows_leader_and_epoch(void **state)
{
	(void)state;
	line("800:X", 0, "+vote-for-leader " CID1 " 4");
	line("800:X", 1, "+config-update-from sentinel " CID1 " db3 2 @ m db1 1");
	line("800:X", 1, "+switch-master m db1 1 db2 1");
	expect("Led by: db3:2, epoch 4", "1 vote");
}

static void an_attempt_makes_no_leader(void **state)
{
	(void)state;
	line("800:X", 0, "+sdown " MASTER);
	line("800:X", 1, "+odown " MASTER " #quorum 2/2");
	line("800:X", 1, "+try-failover " MASTER);
	expect("Tried by: a.log", "Led by");
	expect("| a.log | +0 | +1000 |", "(leader)");
	fail_over(0);
	expect("Led by: a.log", "Tried by");
	expect("a.log (leader)", "Tried by");
}

static void a_switch_alone_has_no_duration(void **state)
{
	(void)state;
	line("800:X", 0, "+switch-master m db1 1 db2 1");
	expect("Outcome: **db2:1 was promoted**\n", "after 0.0 s");
	fail_over(0);
	expect("db2:1 is master**, after 1.0 s", "after 0.0 s");
}

static void causes_are_named_without_their_text(void **state)
{
	static const char *const cases[][2] = {
	    {"Client name=SECRET flags=S db=0 closed for overcoming of output buffer limits.",
	     "a replica at its output buffer limit"},
	    {"Client name=SECRET flags=P db=0 closed for overcoming of output buffer limits.",
	     "a client at its output buffer limit"},
	    {"Unable to AUTH to PRIMARY: -WRONGPASS SECRET", "wrong password, 2 times"},
	    {"Can't save in background: fork: Cannot allocate memory", "could not fork"},
	    {"Background saving terminated by signal 9", "may have refused writes"},
	    {"The append log file SECRET doesn't exist", "could not load its AOF"},
	    {"Failed to resolve hostname 'SECRET'", "(DNS), 2 times"},
	    {"Bad file format reading the append only file SECRET", "could not load its AOF"},
	    {"Write error saving DB on disk: SECRET", "could not write its snapshot"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		line("500:M", 0, cases[i][0]);
		line("500:M", 60, cases[i][0]);
		expect(cases[i][1], "SECRET");
	}
}

static void a_kill_belongs_to_its_process(void **state)
{
	static const char *const cases[][2] = {
	    {"kernel: Out of memory: Killed process 700 (redis-server)",
	     "**Cause:** db1 was killed by the kernel: out of memory (OOM) (15:00:25"},
	    {"kernel: Out of memory: Killed process 701 (redis-server)",
	     "a server process on db1 was killed"},
	    {"systemd[1]: valkey.service: Main process exited, code=killed, status=9/KILL",
	     "**Cause:** db1 was killed with SIGKILL"},
	    {"kernel: Out of memory: Killed process 700 (java)", "no incident"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		line("Sep 30 15:00:00 db1 redis-server[700]: 700:M", 0, "Server initialized");
		buf_addf(&input, "Sep 30 15:00:25 db1 %s\n", cases[i][0]);
		expect(cases[i][1], "2026");
	}
}

static void first_sync(void)
{
	line("500:M", 0, "Server initialized");
	line("500:M", 0, "Ready to accept connections");
	line("600:S", 100, "Server initialized");
	line("600:S", 100, "Connecting to MASTER db1:1");
	line("600:S", 100, "Partial resynchronization not possible (no cached master)");
	line("500:M", 100, "Replica db2:1 asks for synchronization");
	line("500:M", 100, "Full resync requested by replica db2:1");
	line("600:S", 101, "Full resync from master: " CID4 ":0");
	line("600:S", 101, "Done loading RDB, keys loaded: 1000, keys expired: 0.");
	line("600:S", 101, "MASTER <-> REPLICA sync: Finished with success");
}

static void a_host_name_and_an_address_can_be_one_master(void **state)
{
	(void)state;
	line("500:M", 0, "Server initialized");
	line("600:S", 100, "Connecting to MASTER db1:1");
	line("600:S", 100, "Trying a partial resynchronization (request " CID4 ":7).");
	line("500:M", 100, "Replica 10.0.0.2:1 asks for synchronization");
	line("500:M", 200, "Redis is now ready to exit, bye bye...");
	line("600:S", 200, "Connection with master lost.");
	line("900:X", 205, "+sdown master m 10.0.0.1 1");
	line("500:M", 230, "Server initialized");
	line("500:M", 230, "Ready to accept connections");
	line("900:X", 230.5, "+reboot master m 10.0.0.1 1");
	line("900:X", 230.5, "-sdown master m 10.0.0.1 1");
	expect("master 10.0.0.1:1 was down", "db1");
}

static void an_empty_master_erases_its_replica(void **state)
{
	(void)state;
	first_sync();
	expect("no incident", "warning");
	first_sync();
	line("900:X", 150, "+sdown master m db2 1");
	expect("sent clients to db2:1, which was a replica", "db2:1 is master");
	first_sync();
	line("600:S", 200, "Connection with master lost.");
	line("600:S", 200, "Reconnecting to MASTER db1:1");
	line("600:S", 200, REFUSED);
	line("501:M", 204, "Server initialized");
	line("501:M", 204, "Ready to accept connections");
	line("600:S", 205, "Trying a partial resynchronization (request " CID4 ":900).");
	line("600:S", 205, "Full resync from master: " CID5 ":0");
	line("600:S", 205, "Done loading RDB, keys loaded: 0, keys expired: 0.");
	line("600:S", 205, "MASTER <-> REPLICA sync: Finished with success");
	expect("db1:1 started empty, and its full resync erased the keys on db2:1", "any earlier");
	expect("master db1:1 was down for at least 4.0 s", "end not known");
}

static void heartbeats_are_no_lost_writes(void **state)
{
	(void)state;
	for (int has_writes = 0; has_writes < 2; has_writes++) {
		first_sync();
		fail_over(200);
		line("500:S", 210, "Connecting to MASTER db2:1");
		line("600:M", 210, "Replica db1:1 asks for synchronization");
		line("600:M", 210,
		     has_writes ? "Partial resynchronization not accepted: Requested offset for "
				  "second ID was 901000, but I can reply up to 1000"
				: "Partial resynchronization not accepted: Requested offset for "
				  "second ID was 1500, but I can reply up to 1000");
		expect(has_writes
			   ? "db1:1 had about 879 kB of writes or heartbeats that db2:1 lacked"
			   : "500 B of writes or heartbeats",
		       "killed");
		expect("not known why db1:1 was reported down", "wo masters");
	}
}

static void a_separate_channel_is_a_full_resync(void **state)
{
	(void)state;
	first_sync();
	fail_over(200);
	line("500:S", 210, "Connecting to MASTER db2:1");
	line("500:S", 210, "Trying a partial resynchronization (request " CID4 ":900).");
	line("500:S", 210, "PSYNC is not possible, initialize RDB channel.");
	line("500:S", 211, "MASTER <-> REPLICA sync: Finished with success");
	expect("had unreplicated writes, they are lost", "had all writes");
}

/* Neither line about the resync has a replication id. */
static void unknown_replication_ids_are_not_equal(void **state)
{
	(void)state;
	first_sync();
	line("500:M", 190, "User requested shutdown...");
	fail_over(200);
	line("501:S", 210, "Server initialized");
	line("501:S", 210, "Done loading RDB, keys loaded: 28, keys expired: 0.");
	line("501:S", 210, "DB loaded from disk: 0.000 seconds");
	line("501:S", 210, "Ready to accept connections tcp");
	line("501:S", 210, "Connecting to MASTER db2:1");
	line("501:S", 210, "Partial resynchronization not possible (no cached master)");
	line("501:S", 210, "PSYNC is not possible, initialize RDB channel.");
	line("600:M", 210, "Replica db1:1 asks for synchronization");
	line("501:S", 211, "Done loading RDB, keys loaded: 136, keys expired: 0.");
	line("501:S", 211, "MASTER <-> REPLICA sync: Finished with success");
	expect("if the former master db1:1 had unreplicated writes", "erased");
}

static void a_repeated_switch_is_no_promotion(void **state)
{
	(void)state;
	fail_over(0);
	for (int at = 2; at < 150; at++)
		line("900:X", at, "+switch-master m db1 1 db2 1");
	expect("db2:1 was promoted", "Failover 2");
	fail_over(0);
	line("800:X", 10, "+switch-master m db1 1 db3 1");
	line("900:X", 11, "+switch-master m db1 1 db2 1");
	expect("Failover 2", "Failover 3");
	fail_over(0);
	line("900:X", 10, "+switch-master m db2 1 db1 1");
	line("900:X", 20, "+switch-master m db1 1 db2 1");
	expect("Failover 3", "Failover 4");
	fail_over(0);
	line("900:X", 200, "+switch-master m db1 1 db2 1");
	expect("Failover 2", "Failover 3");
}

static void a_repointed_replica_was_never_master(void **state)
{
	(void)state;
	line("600:M", 0, "Connection with master lost.");
	line("600:S", 0, "Connecting to MASTER db2:1");
	expect("no incident", "+role-changed");
}

static void a_detached_replica_leaves_its_master_in_service(void **state)
{
	(void)state;
	line("700:S", 0, "Connecting to MASTER db1:1");
	line("700:M", 10, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	fail_over(26);
	expect("unreachable for at least 1.0 s", "moved by");
	first_sync();
	line("500:M", 200, "Disconnecting timedout replica");
	line("600:M", 210, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	expect("db2:1 is master", "db1:1 is master");
	first_sync();
	line("600:M", 210, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	expect("requested a promotion", "requested a failover");
}

static void two_lines_about_one_handshake_count_once(void **state)
{
	(void)state;
	first_sync();
	line("600:S", 210, "Failed to read response from the server: Success");
	line("600:S", 210, "Master did not respond to command during SYNC handshake");
	expect("failed the replication handshake", "2 times");
}

static void a_late_message_in_a_cluster_moves_no_clock(void **state)
{
	(void)state;
	line("500:M", 0, "Server initialized");
	line("500:M", 1, "Cluster is currently down: I am part of a minority partition.");
	line("500:M", 2, "Cluster state changed: ok");
	line("600:M", 2, "Cluster state changed: ok");
	line("600:M", 30, "Marking node " CID1 " as failing (quorum reached).");
	line("500:M", 40, "FAIL message received from " CID2 " about " CID1);
	expect(": reported down (15:00:30", "moved by");
	expect(": reported down", "majority of masters");
	line("600:M", 30, "Marking node " CID1 " as failing (quorum reached).");
	line("500:M", 60, "Marking node " CID1 " as failing (quorum reached).");
	expect(": reported down (15:00:30", "moved by");
}

static void two_resyncs_with_one_id_move_no_clock(void **state)
{
	(void)state;
	line("600:S", 10, "Trying a partial resynchronization (request " CID1 ":1).");
	line("500:M", 10,
	     "Partial resynchronization request from db2:1 accepted. "
	     "Sending 33333 bytes of backlog starting from offset 1.");
	line("600:S", 10.01, "Successful partial resynchronization with master.");
	line("600:S", 12, "Trying a partial resynchronization (request " CID1 ":33452).");
	line("500:M", 12, "Replica db2:1 asks for synchronization");
	line("500:M", 12,
	     "Partial resynchronization not accepted: Replication ID mismatch (Replica asked for "
	     "'" CID1 "', my replication IDs are '" CID2 "' and '" CID3 "')");
	line("600:S", 12.01, "Full resync from master: " CID2 ":0");
	expect("Times are UTC", "moved by");
}

static void a_request_after_a_crash_is_not_the_cause(void **state)
{
	(void)state;
	line("600:S", 0, "Connecting to MASTER db1:1");
	line("600:S", 1, "MASTER <-> REPLICA sync: Finished with success");
	line("601:C", 400, "oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo");
	line("601:S", 400, "Server initialized");
	line("601:S", 400, "DB loaded from disk: 0.000 seconds");
	line("601:S", 400, "Ready to accept connections");
	line("601:S", 400, "Connecting to MASTER db1:1");
	line("601:M", 440,
	     "Setting secondary replication ID to " CID1
	     ", valid up to offset: 9. New replication ID is " CID2);
	line("601:M", 440, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	expect("may lack recent writes", "**Cause:** an operator");
}

static void a_former_master_can_fail_again(void **state)
{
	(void)state;
	fail_over(0);
	line("900:X", 6, "+sdown slave db1:1 db1 1 @ m db2 1");
	line("900:X", 20, "-sdown slave db1:1 db1 1 @ m db2 1");
	line("900:X", 60, "+sdown slave db1:1 db1 1 @ m db2 1");
	expect("replica db1:1: reported down (15:01:00", "2 times");
}

static void a_sentinel_sees_only_part_of_an_outage(void **state)
{
	(void)state;
	line("900:X", 0, "+sdown " MASTER);
	line("900:X", 0, "+odown " MASTER " #quorum 1/1");
	line("900:X", 10, "User requested shutdown...");
	line("901:X", 20, "Sentinel ID is " CID1);
	line("901:X", 20, "+monitor " MASTER " quorum 1");
	line("901:X", 7200, "+sdown " MASTER);
	expect("at least 10 s plus down-after, end not known", "at least 2 h");
	line("900:X", 0, "-failover-abort-not-elected " MASTER);
	expect("db1:1 was down, returning errors or unreachable", "is master");
	line("900:X", 0, "-sdown " MASTER);
	expect("not known since when", "no incident");
	line("900:X", 0, "+reboot " MASTER);
	line("800:X", 1, "+reboot " MASTER);
	line("900:X", 10, "+reboot " MASTER);
	expect("**Action:** db1:1 restarted, 2 times", "**Outage:** not known");
}

static void a_replica_with_two_names_counts_once(void **state)
{
	(void)state;
	first_sync();
	line("500:M", 200, "Disconnecting timedout replica");
	line("500:M", 201, "Synchronization with replica 10.0.0.2:1 succeeded");
	expect("1 replica synced", "2 replicas");
}

static void a_failed_start_makes_no_master(void **state)
{
	(void)state;
	line("500:M", 0, "Failed listening on port 1 (TCP), aborting.");
	expect("exited: it could not listen", "is master");
	line("500:M", 0, "Ready to accept connections");
	line("501:M", 5,
	     "Could not create server TCP listening socket *:1: bind: Address already in use");
	line("502:M", 9, "Server initialized");
	expect("a.log restarted", "a.log(2)");
	expect("no shutdown logged", "killed");
	line("500:M", 0, "Ready to accept connections");
	line("501:M", 5, "Running mode=standalone, port=1.");
	line("501:M", 5, "Failed listening on port 1 (TCP), aborting.");
	expect("a server process on a.log exited", "a.log(2)");
	expect("**Outage:** not known", "no completed restart");
	line("500:M", 0, "Can't open the append-only file: Read-only file system");
	expect("no completed restart", "is master");
	line("500:M", 0, "Ready to accept connections");
	line("501:C", 9, "Redis 7.0.0 crashed by signal: 11");
	expect("crash of a background child", "no completed restart");
	line("1:X", 0, "WARNING: Sentinel was not able to save the new configuration");
	line("1:X", 0, "Sentinel ID is " CID1);
	expect("could not write its configuration", "killed");
}

static void one_log_of_a_cluster(void **state)
{
	(void)state;
	line("500:M", 0, "Marking node " CID1 " as failing");
	line("500:M", 1, "Failover auth granted to " CID3 " for epoch 4");
	line("500:M", 200, "Clear FAIL state for node " CID1 ": replica is reachable again.");
	expect("was down or unreachable, end not known", "is master");
	line("500:M", 0, "Marking node " CID1 " as failing");
	line("500:M", 0, "Marking node " CID2 " as failing");
	line("500:M", 1, "Failover auth granted to " CID3 " for epoch 4");
	expect("outcome is not known", "From " CID2);
	line("500:M", 0, "Cluster state changed: ok");
	line("500:M", 9, "User requested shutdown...");
	line("500:M", 9, "Redis is now ready to exit");
	expect("master a.log was down", "is master");
	line("500:M", 0, NEW_MASTER CID1);
	line("500:S", 0, "Cluster state changed: ok");
	expect("found its slots on", "no incident");
	expect("became a replica", "is master");
}

static void assigned_slots_are_no_failover(void **state)
{
	(void)state;
	line("700:M", 0, "Node configuration loaded, I'm " CID3);
	line("700:M", 0, "Replica db4:1 asks for synchronization");
	line("500:M", 0, "Manual failover requested by replica " CID2);
	line("500:M", 1, NEW_MASTER CID2);
	line("500:S", 1, "Connecting to MASTER db2:1");
	line("500:S", 1, "Trying a partial resynchronization (request " CID4 ":900).");
	line("500:S", 1, "Successful partial resynchronization with master.");
	line("500:S", 20, "Marking node " CID2 " as failing");
	line("500:S", 60, NEW_MASTER CID3);
	expect("their keys may be lost", "had all writes");
	expect("db2:1 was promoted", "to replace db2:1");
}

static void a_redacted_client_can_be_a_sentinel(void **state)
{
	(void)state;
	line("700:S", 0, "Connecting to PRIMARY db1:1");
	line("700:S", 0, REFUSED);
	line("700:M", 9, "PRIMARY MODE enabled (user request from 'id=4 name=*redacted*')");
	expect("a.log was promoted", "on request");
	fail_over(0);
	line("700:S", 1, "REPLICAOF db2:1 enabled (user request from 'id=4 name=*redacted*')");
	expect("by the Sentinels", "a client");
}

static void restarts_with_a_recurring_pid_at_loglevel_warning(void **state)
{
	(void)state;
	for (int run = 0; run < 3; run++) {
		const char *process = run == 1 ? "691:M" : "693:M";

		line(process, run * 3600, "Server initialized");
		line(process, run * 3600 + 3580, "User requested shutdown...");
	}
	expect("down for at least 20 s", "at least 1 h");
}

static void a_new_container_did_not_keep_running(void **state)
{
	(void)state;
	line("900:X", 0, "+sdown " MASTER);
	line("1:M", 20, "Server initialized");
	line("1:M", 20, "Ready to accept connections");
	line("900:X", 21, "+reboot " MASTER);
	line("1:M", 22, "Replica db2:1 asks for synchronization");
	expect("not known why db1:1 stopped", "kept running");
}

static void a_client_diverts_a_master(void **state)
{
	(void)state;
	line("1:S", 0, "REPLICAOF db9:1 enabled (user request from 'id=4 cmd=slaveof')");
	line("1:S", 1, "Full resync from master: " CID4 ":1");
	expect("**Cause:** a client made a.log a replica of db9:1", "no incident");
	expect("replaces any data", "no incident");
}

static void a_voter_learns_the_result(void **state)
{
	(void)state;
	for (int has_winner = 0; has_winner < 2; has_winner++) {
		line("500:M", 0, "Marking node " CID1 " as failing");
		line("500:M", 1, "Failover auth granted to " CID3 " for epoch 4");
		line("500:M", 1.5, "Cluster state changed: ok");
		if (has_winner)
			line("600:S", 1.25, "Failover election won: I'm the new master.");
		expect("was promoted to replace", "Failover 2");
	}
}

static void a_shutdown_can_fail(void **state)
{
	(void)state;
	line("500:M", 0, "Background saving error");
	line("500:M", 40, "User requested shutdown...");
	line("500:M", 40, "Error trying to save the DB, can't exit.");
	expect("no successful save for at least 40 s", "was shut down");
}

static void excerpts_lack_the_beginning_or_the_failover(void **state)
{
	(void)state;
	line("900:X", 0, "+sdown " MASTER);
	line("900:X", 60, "-sdown slave db1:1 db1 1 @ m db2 1");
	expect("db1:1 was reachable again", "at least 1 m");
	line("600:S", 0, REFUSED);
	expect("the master of a.log refused connections", "no incident");
	line("600:S", 0, "Full resync from master: " CID4 ":900");
	expect("started a full resync", "no incident");
}

static void a_delay_is_no_clock_skew(void **state)
{
	(void)state;
	for (int is_early = 0; is_early < 2; is_early++) {
		fail_over(0);
		line("800:X", is_early ? -1.5 : 2, "+vote-for-leader " CID1 " 4");
		expect(is_early ? "moved by" : "was promoted",
		       is_early ? "no incident" : "moved by");
	}
	line("900:X", 0, "+try-failover " MASTER);
	line("900:X", 0, "+vote-for-leader " CID1 " 4");
	line("800:X", 7, "+vote-for-leader " CID1 " 4");
	line("900:X", 7.25, CID2 " voted for " CID1 " 4");
	expect("a failover started", "moved by");
}

static void the_last_logged_role_can_be_in_doubt(void **state)
{
	(void)state;
	for (int restarts = 0; restarts < 2; restarts++) {
		first_sync();
		line("600:M", 200, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
		if (restarts) {
			line("500:M", 260, "Server initialized");
			line("500:M", 260, "Ready to accept connections");
		} else {
			line("500:M", 201, "Connection with replica db2:1 lost.");
		}
		expect("possibly two masters: neither db2:1 nor db1:1", "db2:1 is master");
	}
	first_sync();
	line("500:M", 200, "Disconnecting timedout replica");
	line("600:S", 210, REFUSED);
	expect("db1:1 was last logged as master", "db1:1 is master");
}

static void missing_lines_prove_nothing(void **state)
{
	(void)state;
	line("500:M", 0, "User requested shutdown...");
	expect("its exit is not logged", "no completed restart");
	line("600:S", 0, "Connecting to MASTER db1:1");
	line("600:S", 0, REFUSED);
	line("600:S", 7200, "MASTER <-> REPLICA sync: Finished with success");
	expect("could not reach master db1:1, end not known", "at least 2 h");
	line("900:X", 0, "+sdown " MASTER);
	line("900:X", 7200, "+sdown master m db2 1");
	expect("saw master db1:1 as down, end not known", "at least 2 h");
	fail_over(0);
	line("900:X", 60, "+slave-reconf-done slave db3:1 db3 1 @ m db2 1");
	expect("db3:1 synced with its master", "1 replica synced");
	line("900:X", 0, "+sdown " MASTER);
	line("900:X", 1, "+vote-for-leader " CID1 " 4");
	expect("not known whether a quorum agreed", "without a quorum");
	line("900:X", 0, "-odown " MASTER);
	expect("db1:1 had been reported down", "is master");
	buf_addstr(&input, "[500 | signal handler] (1759244400) Received SIGTERM\n");
	line("[500]", 0, "User requested shutdown...");
	expect("by a signal", "no completed restart");
	line("501:C", 0, "Write error saving DB on disk: No space left on device");
	line("500:M", 1, "Background saving error");
	expect("a.log failed a background save", "a.log(2)");
}

static void a_shutdown_need_not_save(void **state)
{
	(void)state;
	for (int saves = 0; saves < 2; saves++) {
		line("500:M", 0, "User requested shutdown...");
		line("500:M", 20, "Redis is now ready to exit");
		line("501:M", 30, "Server initialized");
		line("501:M", 30, saves ? "RDB age 31 seconds" : "RDB age 90 seconds");
		line("501:M", 30, "DB loaded from disk");
		line("501:M", 30, "Ready to accept connections");
		expect(saves ? "reloaded its snapshot" : "without any later writes", "killed");
	}
}

static void retries_do_not_displace_a_failover(void **state)
{
	(void)state;
	fail_over(0);
	for (int i = 0; i < LOG_ENTRIES_MAX / 2; i++) {
		line("600:S", 5 + i / 500.0, "Reconnecting to MASTER db2:1 after failure");
		line("600:S", 5 + i / 500.0, "Partial resynchronization not possible");
		line("600:S", 5 + i / 500.0, "MASTER aborted replication with an error: NOAUTH");
	}
	expect("password required, 25000 times", "exceed the limits");
	expect("db2:1 was promoted", "exceed the limits");
}

static void a_period_selects_incidents(void **state)
{
	struct server_logs *logs = server_logs_new();

	(void)state;
	fail_over(0);
	line("900:X", 3600, "+tilt #tilt mode entered");
	line("900:X", 7200, "Failed to resolve hostname 'db3'");
	logs->since_ms = START_MS + 3000000;
	logs->until_ms = START_MS + 4000000;
	explain_with(logs);
	expect("TILT", "promoted");
	expect("TILT", "DNS");
}

static void compression_and_refusals(void **state)
{
	char packed[2000];

	(void)state;
	for (size_t cut = 0; cut < 2; cut++) {
		size_t len;

		fail_over(0);
		len = ZSTD_compress(packed, sizeof(packed), input.data, input.len, 1);
		buf_reset(&input);
		buf_add(&input, "P*M\x18\0\0\0\0", 8 * cut); /* as pzstd begins */
		buf_add(&input, packed, len - cut);
		expect(cut ? "truncated" : "db2:1 was promoted", "no usable");
	}
	buf_addstr(&input, "[ 1234.5678] Out of memory: Killed process 700 (redis-server)\n");
	expect("use dmesg -T", "no usable");
	buf_addf(&input, "%257sustar\n", "");
	fail_over(0);
	expect("unpack it", "promoted");
	line("1:X", 0, "+sdown " MASTER);
	line("1:X", 1, "+new-epoch 4");
	line("1:X", 1.25, "+new-epoch 4");
	expect("cannot be distinguished", "db1");
	buf_addf(&input, "{\"log\":\"a\"}\n{\"log\":\"%*s\"}\n{\"log\":1\n", LOG_RECORD_MAX, "");
	fail_over(0);
	expect("record is damaged", "no usable");
	expect("db2:1 was promoted", "no usable");
}

static void doubtful_input_is_named(void **state)
{
	(void)state;
	fail_over(0);
	buf_addstr(&input, "900:X 01 Okt 2025 15:00:00.000 # +sdown " MASTER "\n");
	expect("month names must be English", "no usable");
	expect("Skipped or unreliable: a.log.", "no incident");
	buf_addstr(&input, "900:X 30 Sep 2025 15:00:00.000 # +switch-master mymstr 10.0.0.1 6379 "
			   "10.0.0.2 63\n79\n");
	expect("seem to be wrapped", "10.0.0.2:63");
	buf_addstr(&input, "message,pod\n");
	fail_over(0);
	buf_addch(&input, '"');
	for (int i = 0; i < LOG_RECORD_MAX / 4; i++)
		buf_addstr(&input, "a\"\"b\n");
	expect("record is damaged", "no incident");
}

static void equal_times_can_be_in_either_order(void **state)
{
	static const char *const events[] = {"+failover-end " MASTER,
					     "+switch-master m db1 1 db2 1"};

	(void)state;
	for (int i = 0; i < 4; i++) {
		buf_addstr(&input, "message,pod\n");
		line("900:X", 9, events[i % 2]);
		line("900:X", 9, events[1 - i % 2]);
		if (i >= 2)
			line("900:X", 0, "+sdown " MASTER);
		expect("db2:1 was promoted", "Failover 2");
	}
}

static void a_directory_names_what_it_skips(void **state)
{
	struct server_logs *logs = server_logs_new();
	char directory[] = "/tmp/redoubt-test-XXXXXX";

	(void)state;
	buf_reset(&output);
	assert_non_null(mkdtemp(directory));
	buf_addf(&input, "%s/older", directory);
	assert_int_equal(symlink(".", input.data), 0);
	assert_false(log_read_path(logs, directory, &output));
	unlink(input.data);
	rmdir(directory);
	assert_has(output.data, "/older: a link to a directory");
	assert_string_equal(logs->skipped.argv[0], input.data);
	server_logs_free(logs);
	buf_free(&input);
}

static void a_quiet_log_has_a_span(void **state)
{
	(void)state;
	for (int day = 0; day < 7; day++)
		line("500:M", day * 86400, "Background saving terminated with success");
	line("500:M", 7 * 86400, "1 changes in 3600 seconds. Saving...");
	expect("2025-10-07T15:00", "0.0 s");
}

static void a_removed_cluster_node_is_no_outage_or_loss(void **state)
{
	(void)state;
	line("500:M", 0, "No cluster configuration found, I'm " CID1);
	first_sync();
	line("600:S", 102, "Cluster state changed: ok");
	line("600:M", 200, "User requested shutdown...");
	line("600:M", 200, "Redis is now ready to exit, bye bye...");
	expect("shut down", "was down");
	line("500:M", 0, "Server initialized");
	line("500:M", 0, "Ready to accept connections");
	line("500:M", 2, "Cluster state changed: ok");
	line("600:S", 2, "Cluster state changed: ok");
	line("600:S", 100, "Connecting to MASTER db1:1");
	line("600:S", 100, "Trying a partial resynchronization (request " CID3 ":9000).");
	line("500:M", 100, "Replica db2:1 asks for synchronization");
	line("500:M", 100,
	     "Partial resynchronization not accepted: Replication ID mismatch (Replica asked for "
	     "'" CID3 "', my replication IDs are '" CID4 "' and '0')");
	line("500:M", 100,
	     "Replication backlog created, my new replication IDs are '" CID4 "' and '0'");
	line("600:S", 101, "Full resync from master: " CID4 ":20000");
	line("600:S", 101, "Done loading RDB, keys loaded: 1000, keys expired: 0.");
	line("600:S", 101, "MASTER <-> REPLICA sync: Finished with success");
	expect("full resync", "started empty");
}

static void a_restart_explains_its_lower_offset(void **state)
{
	struct server_logs *logs = server_logs_new();

	(void)state;
	buf_addf(&input, "%s/tests/data/logs/supervised-restart", getenv("REDOUBT_SRCDIR"));
	assert_true(log_read_path(logs, input.data, &output));
	explain_with(logs);
	expect("reloaded its AOF", "lower offset");
}

static void a_replica_is_not_taken_for_its_former_master(void **state)
{
	(void)state;
	first_sync();
	line("900:X", 200, "+slave-reconf-sent slave db1:1 db1 1 @ m db3 1");
	line("600:S", 200,
	     "REPLICAOF db3:1 enabled (user request from 'id=4 name=sentinel-1-cmd')");
	expect("db2:1", "db1:1 restarted");
}

static void a_failed_handshake_is_no_cause_beside_a_crash(void **state)
{
	(void)state;
	line("600:S", 0, "Connecting to MASTER db1:1");
	line("600:S", 0,
	     "Error reply to PING from master: '-Reading from master: Connection reset by peer'");
	fail_over(3);
	expect("**Cause:** ", "planned change");
	char *row = strstr(output.data, "**Cause:** ");

	*strchr(row, '\n') = '\0';
	assert_null(strstr(row, "handshake"));
}

static void routines_have_no_faults(void **state)
{
	static const char *const cases[][2] = {
	    {"sentinel-switchover", "**Cause:** none: a planned change"},
	    {"cluster-rolling-restart", "**Cause:** none: a planned change"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct server_logs *logs = server_logs_new();

		buf_addf(&input, "%s/tests/data/logs/%s", getenv("REDOUBT_SRCDIR"), cases[i][0]);
		assert_true(log_read_path(logs, input.data, &output));
		explain_with(logs);
		expect(cases[i][1], "within failover-timeout");
		expect("**Data:** the new master had all writes", "can be lost");
	}
}

/* A client wrote to the old master for 11 s. In the second incident, that master hung at first. */
static void a_manual_failover_has_two_masters_unless_one_hung(void **state)
{
	(void)state;
	for (int hung = 0; hung < 2; hung++) {
		struct server_logs *logs = server_logs_new();

		buf_addf(&input, "%s/tests/data/logs/sentinel-manual%s", getenv("REDOUBT_SRCDIR"),
			 hung ? "-hung" : "");
		assert_true(log_read_path(logs, input.data, &output));
		explain_with(logs);
		expect("**Data:** 10.77.11.104:6379 had about", hung ? "wo masters" : "had all");
		if (!hung)
			expect("two masters for 11 s", "second master");
	}
}

static void request_failover(const char *line_of_valkey)
{
	line("900:X", 0, "Executing user requested FAILOVER of 'm'");
	line("900:X", 0, "+new-epoch 4");
	line("900:X", 0, "+try-failover " MASTER);
	if (line_of_valkey)
		line("900:X", 0.05, line_of_valkey);
	line("900:X", 0.1, "+elected-leader " MASTER);
	line("900:X", 0.2, "+selected-slave slave db2:1 db2 1 @ m db1 1");
	line("900:X", 1, "+promoted-slave slave db2:1 db2 1 @ m db1 1");
	line("900:X", 1, "+failover-end " MASTER);
	line("900:X", 1, "+switch-master m db1 1 db2 1");
}

static void a_master_that_fails_beside_a_request_is_no_second_one(void **state)
{
	static const char *const later[] = {"+slave", "+reboot", "+sdown"};
	char text[80];

	(void)state;
	for (size_t i = 0; i < 3; i++) {
		request_failover(NULL);
		snprintf(text, sizeof(text), "%s slave db1:1 db1 1 @ m db2 1", later[i]);
		line("900:X", 6, text);
		line("900:X", 11, "+convert-to-slave slave db1:1 db1 1 @ m db2 1");
		expect(i == 0 ? "two masters for 10 s" : "on request",
		       i == 0 ? "was down" : "wo masters for");
	}
}

static void valkey_clears_a_flag_that_was_no_outage(void **state)
{
	(void)state;
	request_failover("-sdown " MASTER);
	expect("on request", "reported down");
	line("900:X", 0, "-sdown " MASTER);
	expect("had been reported down", "on request");
}

static void the_error_of_a_command_is_recognised(void **state)
{
	static const char error[] = "SECRET@db1: Permission denied (publickey).\n";
	struct server_logs *logs = server_logs_new();
	struct log_reader *r = log_reader_new(logs, "db1", NOW_MS);

	(void)state;
	log_reader_add(r, error, strlen(error));
	assert_false(log_reader_end(r, &output));
	assert_string_equal(logs->sources[0].reason, "Permission denied");
	server_logs_free(logs);
}

static void a_directory_fits_on_a_small_terminal(void **state)
{
	struct server_logs *logs = server_logs_new();
	struct model *m;
	int row = 1, end_row = 0;

	(void)state;
	buf_reset(&output);
	buf_addf(&input, "%s/tests/data/logs/sentinel-abort", getenv("REDOUBT_SRCDIR"));
	assert_true(log_read_path(logs, input.data, &output));
	m = model_from_logs(logs);
	output_logs_text(m, logs, 80, &output);
	assert_has(output.data, "from 6 logs");
	assert_has(output.data, "is master, and at least 2 replicas");
	for (const char *s = output.data; *s; s += strcspn(s, "\n") + 1, row++) {
		assert_in_range(strcspn(s, "\n"), 0, 80);
		end_row = strncmp(s, "At end", 6) == 0 ? row : end_row;
	}
	assert_in_range(end_row, 7, 11);
	model_free(m);
	server_logs_free(logs);
	buf_free(&input);
}

static void a_master_that_cannot_save_is_not_called_down(void **state)
{
	(void)state;
	first_sync();
	line("900:X", 190, "+sdown slave db3:1 db3 1 @ m db1 1");
	line("500:M", 200, "Background saving error");
	line("900:X", 204, "+sdown " MASTER);
	line("900:X", 204, "+odown " MASTER " #quorum 2/2");
	line("500:M", 209, "Background saving terminated with success");
	line("900:X", 210, "-sdown " MASTER);
	expect("may have refused writes", "unreachable");
	expect("saw master db1:1 as down", "not known why");
	expect("**Also:** replica db3:1: reported down", "**Cause:** replica");
	fail_over(0);
	expect("was down, returning errors or unreachable", "was down or");
}

static void a_late_failover_may_have_been_requested(void **state)
{
	(void)state;
	fail_over(0);
	expect("promoted by the Sentinels", "on request");
	line("900:X", -20, "+sdown " MASTER);
	line("900:X", -20, "+odown " MASTER " #quorum 2/2");
	line("900:X", 0, "+try-failover " MASTER);
	line("900:X", 0, "+elected-leader " MASTER);
	line("900:X", 1, "+promoted-slave slave db2:1 db2 1 @ m db1 1");
	line("900:X", 1, "+switch-master m db1 1 db2 1");
	expect("(automatically or on request)", "by the Sentinels");
}

static void a_rejected_password_shows_that_the_master_answered(void **state)
{
	(void)state;
	line("700:S", 0, "Connecting to MASTER db1:1");
	line("700:S", 1, "MASTER <-> REPLICA sync: Finished with success");
	line("700:S", 50, "Connection with master lost.");
	line("700:S", 50, "Connecting to MASTER db1:1");
	line("700:S", 50, "Unable to AUTH to MASTER: -WRONGPASS invalid username-password pair");
	fail_over(60);
	expect("for at least 1.0 s plus down-after", "at least 11 s");
}

static void a_master_can_restart_at_another_address(void **state)
{
	static const char *const masters[] = {"one-1  | 500:M", "one-1  | 501:M"};
	static const char *const links[] = {"Connecting to MASTER db1:1",
					    "Connecting to MASTER db9:1"};

	(void)state;
	for (int run = 0; run < 2; run++) {
		line(masters[run], run * 100, "Server initialized");
		line(masters[run], run * 100, "Ready to accept connections");
		line("two-1  | 700:S", run * 100 + 1, links[run]);
		line("two-1  | 700:S", run * 100 + 1,
		     "Trying a partial resynchronization (request " CID4 ":1).");
		line(masters[run], run * 100 + 1, "Replica db2:1 asks for synchronization");
		line(masters[run], run * 100 + 1, "Full resync requested by replica db2:1");
		line("two-1  | 700:S", run * 100 + 1, "Full resync from master: " CID1 ":0");
	}
	line("900:X", 130, "+sdown " MASTER);
	expect("db9:1: had stopped with no shutdown logged", "db1:1 is master");
	expect("db9:1 is master", "db1:1 was last");
}

static void a_detection_does_not_date_an_outage(void **state)
{
	(void)state;
	line("500:M", 0, "Ready to accept connections");
	line("501:M", 30, "Server initialized");
	line("501:M", 30, "Ready to accept connections");
	expect("for how long (from 15:00:30 or earlier)", "unreachable");
	line("500:M", 0, "Marking node " CID1 " as failing");
	line("500:M", 0.001, "Failover auth granted to " CID3 " for epoch 4");
	line("500:M", 0.002, "Cluster state changed: ok");
	expect("was down or unreachable (from 15:00:00 or earlier)", " ms plus");
	*strstr(output.data, "## Appendix") = '\0';
	expect("was reported down", "is down");
	line("500:M", 0, "Cluster state changed: fail");
	line("600:M", 0, "Cluster state changed: fail");
	line("500:M", 1, "Cluster state changed: ok");
	line("600:M", 9, "Cluster state changed: ok");
	expect("for at least 9.0 s", "| 15:00:01 | the cluster serves keys again");
	line("500:M", 0, "Ready to accept connections");
	line("500:M", 9, "Redis is now ready to exit");
	expect("end not known (from 15:00:09)", "or earlier");
}

static void a_report_does_not_date_a_crash(void **state)
{
	(void)state;
	first_sync();
	line("900:X", 200, "+sdown slave db2:1 db2 1 @ m db1 1");
	line("601:S", 230, "Server initialized");
	expect("db2:1: unreachable, then restarted", "had stopped");
}

static void a_possible_refusal_has_no_length(void **state)
{
	(void)state;
	line("500:M", 0, "Background saving error");
	line("500:M", 1, "WARNING: the new maxmemory value set via CONFIG SET (5) is smaller");
	line("500:M", 12, "Background saving terminated with success");
	expect("no successful save for at least 12 s", "error) for at least");
	expect("a.log had its maxmemory set below its memory usage", "**Also:**");
	expect("**Outage:** not known whether writes failed: ", "**Outage:** master");
	fail_over(0);
	expect("**Outage:** master", "whether writes failed");
}

static void a_detached_replica_is_no_master_for_the_sentinels(void **state)
{
	(void)state;
	first_sync();
	line("600:M", 200, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	line("900:X", 205, "+sdown slave db2:1 db2 1 @ m db1 1");
	line("900:X", 206, "-sdown slave db2:1 db2 1 @ m db1 1");
	expect("**Also:** db2:1: reported down", "saw master db2:1");
	first_sync();
	line("600:M", 200, "MASTER MODE enabled (user request from 'id=4 cmd=replicaof')");
	fail_over(210);
	expect("Sentinel switched to db2:1, which was already", "promoted by the Sentinels");
	expect("master db1:1: not known whether writes were lost", "master db2:1: not known");
}

static void consequences_are_no_causes(void **state)
{
	(void)state;
	line("900:X", 0, "+sdown slave db2:1 db2 1 @ m db1 1");
	expect("**Also:** replica db2:1: reported down", "**Cause:** replica");
	fail_over(0);
	line("500:M", 1, "Disconnecting timedout replica");
	line("500:M", 1, "Unable to partial resync with replica db3:1 for lack of backlog");
	expect("**Cause:** not known why db1:1 was reported down (15:00:00)\n", "**Also:**");
}

static void sync_with(const char *replica, const char *connection, const char *master, double at)
{
	line(master, at, "Server initialized");
	line(master, at, "Ready to accept connections");
	line(replica, at + 1, connection);
	line(replica, at + 1, "Trying a partial resynchronization (request " CID4 ":1).");
	line(master, at + 1, "Replica db2:1 asks for synchronization");
	line(replica, at + 2, "MASTER <-> REPLICA sync: Finished with success");
}

static void only_syncs_with_this_process_count(void **state)
{
	(void)state;
	for (int restarts = 0; restarts < 2; restarts++) {
		sync_with("two-1  | 600:S", "Connecting to MASTER db1:1", "one-1  | 500:M", 0);
		if (restarts) {
			line("one-1  | 501:M", 200, "Server initialized");
			line("one-1  | 501:M", 200, "Ready to accept connections");
			expect("db1:1 is master", "synced with it");
		} else {
			line("one-1  | 500:M", 200, "Background saving error");
			expect("and at least 1 replica synced", "and 1 replica");
		}
	}
}

static void a_master_with_two_names_counts_once(void **state)
{
	(void)state;
	sync_with("two-1  | 600:S", "Connecting to MASTER 10.0.0.1:1", "one-1  | 500:M", 0);
	sync_with("two-1  | 600:S", "Connecting to MASTER db1:1", "one-1  | 501:M", 200);
	line("three-1  | 700:S", 210, "Connecting to MASTER 10.0.0.1:1");
	line("three-1  | 700:S", 211, "MASTER <-> REPLICA sync: Finished with success");
	expect("db1:1 is master, and at least 2 replicas", "10.0.0.1");
}

/* A node that returns later still has the old address of its successor. */
static void a_cluster_node_keeps_its_identity_at_a_new_address(void **state)
{
	(void)state;
	for (int run = 0; run < 2; run++) {
		const char *process = run ? "one-1  | 501:M" : "one-1  | 500:M";

		line(process, run * 100, "Node configuration loaded, I'm " CID1);
		line(process, run * 100, "Running mode=cluster, port=1.");
		line(process, run * 100, "Server initialized");
		line(process, run * 100, "Ready to accept connections");
		line(process, run * 100 + 1,
		     run ? "IP address for this node updated to 10.0.0.9"
			 : "IP address for this node updated to 10.0.0.1");
		line(process, run * 100 + 2, "Failover auth granted to " CID2 " for epoch 4");
		if (run == 0)
			line("two-1  | 600:M", 50, "Marking node " CID1 " as failing");
	}
	line("three-1  | 700:M", 105, "Node configuration loaded, I'm " CID3);
	line("two-1  | 600:M", 110, "Marking node " CID3 " as failing");
	line("three-1  | 700:M", 120, NEW_MASTER CID1);
	line("three-1  | 700:S", 120, "Connecting to MASTER 10.0.0.1:1");
	expect("master 10.0.0.9:1 was down or unreachable for at least 50 s", "not known why");
	expect("10.0.0.9:1: had stopped", "to 10.0.0.1:1 without");
	expect("10.0.0.9:1 restarted", "10.0.0.1:1 was promoted");
}

static const struct CMUnitTest tests[] = {
    cmocka_unit_test(an_outage_needs_no_failover),
    cmocka_unit_test(one_observer_does_not_date_a_failover),
    cmocka_unit_test(a_follower_knows_leader_and_epoch),
    cmocka_unit_test(an_attempt_makes_no_leader),
    cmocka_unit_test(a_switch_alone_has_no_duration),
    cmocka_unit_test(causes_are_named_without_their_text),
    cmocka_unit_test(a_kill_belongs_to_its_process),
    cmocka_unit_test(a_host_name_and_an_address_can_be_one_master),
    cmocka_unit_test(an_empty_master_erases_its_replica),
    cmocka_unit_test(heartbeats_are_no_lost_writes),
    cmocka_unit_test(a_separate_channel_is_a_full_resync),
    cmocka_unit_test(unknown_replication_ids_are_not_equal),
    cmocka_unit_test(a_repeated_switch_is_no_promotion),
    cmocka_unit_test(a_repointed_replica_was_never_master),
    cmocka_unit_test(a_detached_replica_leaves_its_master_in_service),
    cmocka_unit_test(a_late_message_in_a_cluster_moves_no_clock),
    cmocka_unit_test(two_resyncs_with_one_id_move_no_clock),
    cmocka_unit_test(a_request_after_a_crash_is_not_the_cause),
    cmocka_unit_test(a_former_master_can_fail_again),
    cmocka_unit_test(a_sentinel_sees_only_part_of_an_outage),
    cmocka_unit_test(a_replica_with_two_names_counts_once),
    cmocka_unit_test(a_failed_start_makes_no_master),
    cmocka_unit_test(one_log_of_a_cluster),
    cmocka_unit_test(assigned_slots_are_no_failover),
    cmocka_unit_test(a_redacted_client_can_be_a_sentinel),
    cmocka_unit_test(restarts_with_a_recurring_pid_at_loglevel_warning),
    cmocka_unit_test(a_new_container_did_not_keep_running),
    cmocka_unit_test(a_client_diverts_a_master),
    cmocka_unit_test(a_voter_learns_the_result),
    cmocka_unit_test(a_shutdown_can_fail),
    cmocka_unit_test(excerpts_lack_the_beginning_or_the_failover),
    cmocka_unit_test(a_delay_is_no_clock_skew),
    cmocka_unit_test(the_last_logged_role_can_be_in_doubt),
    cmocka_unit_test(missing_lines_prove_nothing),
    cmocka_unit_test(a_shutdown_need_not_save),
    cmocka_unit_test(retries_do_not_displace_a_failover),
    cmocka_unit_test(a_period_selects_incidents),
    cmocka_unit_test(compression_and_refusals),
    cmocka_unit_test(doubtful_input_is_named),
    cmocka_unit_test(equal_times_can_be_in_either_order),
    cmocka_unit_test(a_directory_names_what_it_skips),
    cmocka_unit_test(a_quiet_log_has_a_span),
    cmocka_unit_test(a_removed_cluster_node_is_no_outage_or_loss),
    cmocka_unit_test(a_restart_explains_its_lower_offset),
    cmocka_unit_test(a_replica_is_not_taken_for_its_former_master),
    cmocka_unit_test(a_failed_handshake_is_no_cause_beside_a_crash),
    cmocka_unit_test(routines_have_no_faults),
    cmocka_unit_test(a_manual_failover_has_two_masters_unless_one_hung),
    cmocka_unit_test(a_master_that_fails_beside_a_request_is_no_second_one),
    cmocka_unit_test(valkey_clears_a_flag_that_was_no_outage),
    cmocka_unit_test(the_error_of_a_command_is_recognised),
    cmocka_unit_test(a_directory_fits_on_a_small_terminal),
    cmocka_unit_test(a_master_that_cannot_save_is_not_called_down),
    cmocka_unit_test(a_late_failover_may_have_been_requested),
    cmocka_unit_test(a_rejected_password_shows_that_the_master_answered),
    cmocka_unit_test(a_master_can_restart_at_another_address),
    cmocka_unit_test(a_detection_does_not_date_an_outage),
    cmocka_unit_test(a_report_does_not_date_a_crash),
    cmocka_unit_test(a_possible_refusal_has_no_length),
    cmocka_unit_test(a_detached_replica_is_no_master_for_the_sentinels),
    cmocka_unit_test(consequences_are_no_causes),
    cmocka_unit_test(two_lines_about_one_handshake_count_once),
    cmocka_unit_test(only_syncs_with_this_process_count),
    cmocka_unit_test(a_master_with_two_names_counts_once),
    cmocka_unit_test(a_cluster_node_keeps_its_identity_at_a_new_address),
};

int main(void)
{
	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
