/* What a session reads, keeps and starts: history, acknowledgements, recordings, files and commands. */
#include "actions/membership/accept_replicas.h"
#include "analysis/health/connect_advice.h"
#include "features/replies/reply_sources.h"
#include "app/history/app_recordings.h"
#include "app/net/password_request.h"
#include "app/net/secret_reload.h"
#include "app/recording/replay.h"
#include "features/replies/reply_feed.h"
#include "base/mem.h"
#include "io/recording/keyframe.h"
#include "io/recording/recorder.h"
#include "io/recording/recording.h"
#include "model/host_names.h"
#include "model/inventory/node_labels.h"
#include "tests/unit/helpers/outage_seams.h"

#define NO_SHARED_HISTORY "[ui]\nhistory-from = no\n"
#define RESTART(minute)                                                                            \
	"5:M " minute ":02.000 # User requested shutdown...\n"                                     \
	"5:M " minute ":02.010 # Redis is now ready to exit, bye bye...\n"                         \
	"7:C " minute ":07.100 # oO0OoO0OoO0Oo Redis is starting oO0OoO0OoO0Oo\n"                  \
	"7:M " minute ":07.110 * Running mode=standalone, port=7001.\n"                            \
	"7:M " minute ":07.120 * Ready to accept connections\n"

static struct rig_process *p;

static void next(enum deployment_kind kind, const char *heading)
{
	rig_next(kind, "%s", heading);
	rig_use_hosts();
	rig.keeps_history = true;
}

static void watch_for(int64_t ms, const char *arguments)
{
	p = rig_dashboard(arguments);
	rig_pass(ms);
}

static void quit(void)
{
	rig_signal(p, SIGTERM);
	rig_wait(p);
}

static const char *path_of(const char *name)
{
	static char paths[2][400];
	static int turn;

	turn = !turn;
	snprintf(paths[turn], sizeof(paths[turn]), "%s/%s", rig.directory, name);
	return paths[turn];
}

static void note_events(void)
{
	struct event_stream stream = {.next_seq = 1};
	struct buf text = BUF_INIT;

	event_stream_pump(&stream, p->app->model, FORMAT_TEXT, rig.o.w.now, true, &text);
	for (char *rest = text.data; rest && *rest;)
		rig_note("%s", strsep(&rest, "\n"));
	buf_free(&text);
}

/* --- the history ------------------------------------------------------------------------------ */

static void fail_over(void)
{
	outage_write(&rig.o, OLD, 10);
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig.o.fails_over = true;
	rig_pass(9000);
}

static void note_past(void)
{
	rig_note("the past is %s; no history: '%s'; files: %d",
		 p->app->looked_ms != 0 ? "loaded" : "not loaded", p->app->no_history,
		 rig_count_files("redoubt/*.rec"));
}

static void the_next_session_has_the_events_of_the_last(void **state)
{
	(void)state;
	for (int is_killed = 0; is_killed <= 1; is_killed++) {
		next(KIND_SENTINEL, is_killed ? "the session is killed" : "the session ends");
		watch_for(3000, "");
		note_past();
		fail_over();
		rig_pass(is_killed ? 20000 : 0);
		rig_signal(p, is_killed ? SIGKILL : SIGTERM);
		rig_pass(30000);
		watch_for(3000, "");
		note_past();
		note_events();
		rig_run("--once");
		quit();
		watch_for(1000, "--no-history");
		note_past();
	}
	next(KIND_REPLICATION, "the history is off, or cannot be written");
	rig_write_file("redoubt.conf", NO_SHARED_HISTORY "history = no\n");
	watch_for(1000, "");
	note_past();
	quit();
	rig_write_file("redoubt.conf", NO_SHARED_HISTORY);
	setenv("XDG_STATE_HOME", path_of("redoubt.conf"), 1);
	watch_for(1000, "");
	note_past();
	rig_end("session/history");
}

static void a_dead_target_is_replaced_by_a_remembered_member(void **state)
{
	static const char *const changes[] = {"the target is down", "all members were replaced",
					      "a week later", "a member was promoted"};

	(void)state;
	FOR_EACH_RIG_KIND(kind)
	for (int change = 0; change < (kind == KIND_REPLICATION ? 4 : 2); change++) {
		int target = kind == KIND_SENTINEL ? VOTER + 1 : NEW;

		next(kind, changes[change]);
		watch_for(5000, "");
		quit();
		if (change == 0)
			rig_note_file("redoubt/members.json");
		outage_fail(&rig.o, target, IS_STOPPED);
		for (int i = 0; change == 1 && i < OUTAGE_SERVERS; i++)
			if (i != target && rig.o.servers[i].state == IS_RUNNING) {
				outage_fail(&rig.o, i, IS_STOPPED);
				outage_wipe(&rig.o, i);
				if (kind != KIND_CLUSTER)
					outage_start(&rig.o, i, AS_MASTER);
			}
		rig.o.w.now += change == 2 ? INT64_C(8) * 86400 * 1000 : 0;
		if (change == 3)
			outage_replicaof(&rig.o, OTHER, AS_MASTER);
		watch_for(7000, "");
		rig_note("%zu nodes", model_node_count(p->app->model));
		rig_run("--ok-to-stop 7001");
	}
	rig_end("session/fallback");
}

static int logins[OUTAGE_SERVERS];

static bool count_login(struct rig_command *c)
{
	logins[c->server] += strcmp(c->argv[0], "AUTH") == 0;
	return false;
}

static void count_logins(void)
{
	memset(logins, 0, sizeof(logins));
	rig.serve = count_login;
}

static bool asks_for(const char *addresses)
{
	struct buf list = BUF_INIT;

	password_request_list_remembered(p->app, &list);
	bool is_equal = strcmp(buf_str(&list), addresses) == 0;

	buf_free(&list);
	return is_equal;
}

static void remembered_members_get_the_password_after_one_agreement(void **state)
{
	(void)state;
	next(KIND_REPLICATION, "the target is down");
	rig.password = "secret";
	watch_for(5000, "-a secret");
	quit();
	outage_fail(&rig.o, NEW, IS_STOPPED);
	count_logins();
	watch_for(40000, "-a secret");
	assert_int_equal(logins[OLD] + logins[OTHER], 0);
	assert_true(asks_for(" 10.0.0.1:7001 10.0.0.3:7003 "));
	password_request_agree(p->app);
	rig_pass(2000);
	assert_true(node_is_connected(rig_node(p, OLD)) && node_is_connected(rig_node(p, OTHER)));
	assert_true(asks_for(""));
	rig_end(NULL);
}

/* Only the history knows the old master, which runs again. */
static void watch_after_a_promotion(void)
{
	next(KIND_REPLICATION, "a replica was promoted");
	rig.password = "secret";
	watch_for(3000, "-a secret");
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(3000);
	outage_replicaof(&rig.o, NEW, AS_MASTER);
	outage_replicaof(&rig.o, OTHER, NEW);
	rig_pass(5000);
	quit();
	outage_start(&rig.o, OLD, AS_MASTER);
	count_logins();
	watch_for(20000, "-a secret");
	assert_int_equal(logins[OLD], 0);
	assert_true(asks_for(" 10.0.0.1:7001 "));
}

static void an_imported_node_gets_the_password_once_agreed_or_announced(void **state)
{
	(void)state;
	watch_after_a_promotion();
	rig_note("%s", rig_node(p, OLD)->link.reason);
	rig_note("%s", connect_advice(p->app->model, rig_node(p, OLD)));
	password_request_agree(p->app);
	RIG_UNTIL(node_is_connected(rig_node(p, OLD)), 1000);
	watch_after_a_promotion();
	outage_replicaof(&rig.o, OLD, NEW);
	RIG_UNTIL(node_is_connected(rig_node(p, OLD)), 5000);
	rig_end("session/imported_login");
}

/* --- acknowledgements and alerts -------------------------------------------------------------- */

static void watch_and_note_acks(int64_t ms)
{
	watch_for(ms, "");
	rig_note_file("redoubt/*.acks");
}

static void an_acknowledgement_outlasts_its_session(void **state)
{
	(void)state;
	next(KIND_SENTINEL, "a replica is down");
	rig_write_file(
	    "redoubt.conf", NO_SHARED_HISTORY
	    "[alerts]\non-alert = /bin/page\nwarning-for-seconds = 5\ncritical-for-seconds = 5\n");
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	watch_for(8000, "");
	app_ack(p->app, rig_node(p, OTHER)->id, 3600);
	quit();
	watch_and_note_acks(12000);
	note_events();
	app_ack(p->app, rig_node(p, OTHER)->id, 0);
	rig_pass(2000);
	assert_int_equal(rig_count_files("redoubt/*.acks"), 0);
	app_ack(p->app, rig_node(p, OTHER)->id, 3600);
	rig_pass(2000);
	quit();
	rig_note("the replica returns between two sessions");
	outage_start(&rig.o, OTHER, AS_CONFIGURED);
	rig_pass(3000);
	watch_and_note_acks(50000);
	rig_pass(15000);
	assert_int_equal(rig_count_files("redoubt/*.acks"), 0);
	rig_end("session/acks");
}

static void the_alert_command_runs_for_each_change(void **state)
{
	(void)state;
	next(KIND_REPLICATION, "the command works, fails and hangs");
	rig_write_file("redoubt.conf", NO_SHARED_HISTORY
		       "[alerts]\non-alert = /bin/page --team 'a b'\ncritical-for-seconds = 2\n"
		       "warning-for-seconds = 2\non-alert-timeout-seconds = 3\n");
	watch_for(2000, "--log ~/audit.log");
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(6000);
	rig.child.output = "first line\nno route to the pager\n\n";
	rig.child.status = 3;
	outage_start(&rig.o, OLD, AS_MASTER);
	rig_pass(15000);
	rig.child.status = 0;
	RIG_UNTIL(!p->app->errors.fails[SERVICE_ON_ALERT], 120000);
	rig.child.output = "waiting";
	rig.child.hangs = true;
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	RIG_UNTIL(strstr(p->app->notice, "killed"), 60000);
	rig_note("the next run is cut short");
	size_t len = rig.transcript.len;

	RIG_UNTIL(rig.transcript.len > len, 120000);
	quit();
	rig_note_file("audit.log");
	rig_end("session/alerts");
}

/* --- files ------------------------------------------------------------------------------------ */

static void a_recording_replays_and_rotates(void **state)
{
	static const char *const replays[] = {"--replay ~/old.rec --events",
					      "--replay ~/old.rec --once --at +1",
					      "--replay ~/old.rec --once --at -1",
					      "--replay ~/old.rec --events --at +4",
					      "--replay ~/old.rec --once --at 09:00",
					      "--replay ~/old.rec --once --at soon",
					      "--replay ~/run.rec --once",
					      "--replay ~/none.rec --once"};

	(void)state;
	next(KIND_SENTINEL, "a failover");
	rig.keeps_history = false;
	rig_run("--once --record ~/missing/run.rec");
	rig_run("--once --log ~/missing/audit.log");
	watch_for(2000, "--record ~/run.rec");
	app_record_reopen(p->app);
	app_note(p->app, rig_node(p, OLD)->id, "mymaster", "pulling the plug");
	app_set_interval(p->app, 500);
	fail_over();
	assert_int_equal(rename(path_of("run.rec"), path_of("old.rec")), 0);
	app_record_reopen(p->app);
	app_record_reopen(p->app);
	rig_pass(2000);
	quit();
	rig.targets = "";
	rig.keeps_history = true; /* --replay rejects --no-history */
	for (size_t i = 0; i < sizeof(replays) / sizeof(replays[0]); i++)
		rig_run(replays[i]);
	rig.targets = "127.0.0.1:7004";
	assert_int_equal(rig_run("--once --log ~/both --record ~/./both"), EXIT_OUTPUT);
	rig_end("session/recording");
}

/* Records `count` notes in each of three periods, with key frames between them. */
static void record_notes(int count)
{
	char text[40];

	next(KIND_SENTINEL, "a long recording");
	watch_for(2000, "--record ~/run.rec");
	for (int period = 0; period < 3; period++) {
		rig_pass(period > 0 ? RECORDER_KEY_FRAME_MS + 10000 : 0);
		for (int i = 0; i < count; i++) {
			snprintf(text, sizeof(text), "remark %d.%d", period, i);
			app_note(p->app, rig_node(p, OLD)->id, "mymaster", text);
		}
	}
	rig_pass(2000);
	quit();
	rig.targets = "";
}

static int count_replayed_notes(const char *arguments)
{
	int count = 0;

	p = rig_spawn(arguments);
	assert_int_equal(rig_wait(p), 0);
	for (const char *at = buf_str(&p->output); (at = strstr(at, "remark ")); at++)
		count++;
	return count;
}

static void a_replay_prints_each_event_once(void **state)
{
	(void)state;
	record_notes(1);
	assert_int_equal(count_replayed_notes("--replay ~/run.rec --events"), 3);
	assert_int_equal(count_replayed_notes("--replay ~/run.rec --events --at +65"), 1);
	assert_int_equal(count_replayed_notes("--replay ~/run.rec --events --at +130"), 2);
	/* More events than the log holds. */
	record_notes(EVENT_RING_DEFAULT / 2);
	assert_int_equal(count_replayed_notes("--replay ~/run.rec --events"),
			 3 * (EVENT_RING_DEFAULT / 2));
	rig_end(NULL);
}

/* Returns the output of --events for these bytes. An older format is never skimmed. */
static char *replay_bytes(struct buf *file, size_t len, int format)
{
	char path[300];

	snprintf(path, sizeof(path), "%s/copy.rec", rig.directory);
	FILE *copy = fopen(path, "wb");

	assert_int_equal(fwrite(buf_str(file), 1, len, copy), len);
	fseek(copy, RECORDING_HEAD_BYTES - 4, SEEK_SET);
	fputc(format, copy);
	fclose(copy);
	p = rig_spawn("--replay ~/copy.rec --events");
	rig_wait(p);
	return mem_strdup(buf_str(&p->output));
}

static void read_recording(struct buf *file)
{
	char path[300], piece[4096];
	size_t got;

	snprintf(path, sizeof(path), "%s/run.rec", rig.directory);
	FILE *source = fopen(path, "rb");

	while ((got = fread(piece, 1, sizeof(piece), source)) > 0)
		buf_add(file, piece, got);
	fclose(source);
}

static void assert_same_as_played(struct buf *file, size_t len)
{
	char *skimmed = replay_bytes(file, len, RECORDING_FORMAT);
	char *played = replay_bytes(file, len, RECORDING_FORMAT - 1);

	assert_string_equal(skimmed, played);
	free(skimmed);
	free(played);
}

static void stored_events_equal_played_ones_in_a_damaged_or_cut_file(void **state)
{
	struct buf file = BUF_INIT;

	(void)state;
	record_notes(2);
	read_recording(&file);
	assert_same_as_played(&file, file.len);
	for (size_t part = 1; part < 12; part++) {
		size_t at = part * file.len / 12;

		assert_same_as_played(&file, at);
		file.data[at] ^= 1;
		assert_same_as_played(&file, file.len);
		file.data[at] ^= 1;
	}
	buf_free(&file);
	rig_end(NULL);
}

static void a_replay_leaves_out_the_events_of_an_earlier_session(void **state)
{
	struct buf file = BUF_INIT;

	(void)state;
	next(KIND_SENTINEL, "two sessions");
	watch_for(2000, "");
	fail_over();
	quit();
	rig_pass(5000);
	watch_for(3 * RECORDER_KEY_FRAME_MS, "--record ~/run.rec");
	app_note(p->app, rig_node(p, NEW)->id, "mymaster", "remark 1");
	rig_pass(RECORDER_KEY_FRAME_MS + 10000);
	quit();
	rig.targets = "";
	read_recording(&file);
	assert_same_as_played(&file, file.len);
	assert_int_equal(count_replayed_notes("--replay ~/run.rec --events"), 1);
	buf_free(&file);
	rig_end(NULL);
}

/* No reply leads to this event, so only the stored log has it. */
static void only_the_current_format_is_skimmed(void **state)
{
	struct buf file = BUF_INIT;

	(void)state;
	next(KIND_SENTINEL, "a stored event");
	watch_for(RECORDER_KEY_FRAME_MS + 10000, "--record ~/run.rec");
	event_log_add(model_events_of_load(p->app->model),
		      &(struct event_draft){.kind = EVENT_NOTE,
					    .mono_ms = model_now_ms(p->app->model),
					    .deployment = "",
					    .subject = "",
					    .addr = "",
					    .detail = "only stored",
					    .source = "redoubt"});
	rig_pass(RECORDER_KEY_FRAME_MS);
	quit();
	rig.targets = "";
	read_recording(&file);
	for (int format = RECORDING_FORMAT - 1; format <= RECORDING_FORMAT; format++) {
		char *output = replay_bytes(&file, file.len, format);

		assert_int_equal(strstr(output, "only stored") != NULL, format == RECORDING_FORMAT);
		free(output);
	}
	buf_free(&file);
	rig_end(NULL);
}

static void a_snapshot_waits_for_gossip_and_says_so(void **state)
{
	(void)state;
	for (int learns = 0; learns <= 1; learns++) {
		next(KIND_CLUSTER, "a node does not know a replica");
		rig.o.servers[VOTER].setup.forgotten = 1U << OTHER;
		p = rig_spawn("--once");
		RIG_UNTIL(strstr(buf_str(&p->output), "gossip: 10.0.0.2:7004 does not know"), 3000);
		if (learns) {
			rig.o.servers[VOTER].setup.forgotten = 0;
			RIG_UNTIL(p->has_exited, 1500);
		}
		assert_int_equal(rig_wait(p), learns ? 0 : 1);
	}
	rig_end(NULL);
}

static void events_and_snapshots_go_to_standard_output(void **state)
{
	(void)state;
	next(KIND_CLUSTER, "--events and --once");
	p = rig_spawn("--events");
	rig_pass(2000);
	outage_fail(&rig.o, OTHER, IS_HUNG);
	rig_run("--once --interval 5");
	fail_over();
	quit();
	p = rig_spawn("--once");
	rig_pass(500);
	quit();
	rig_end("session/outputs");
}

static void note_names(void)
{
	struct buf names = BUF_INIT;

	rig_pass(2500);
	FOR_EACH_MODEL_NODE(n, p->app->model)
		buf_addf(&names, " %s (%s)", node_display_name(n, (char[ENDPOINT_TEXT_BYTES]){0}),
			 node_host_name(n) ? node_host_name(n) : "-");
	rig_note("names:%s", buf_str(&names));
	buf_free(&names);
}

static void names_follow_the_nodes_file_and_the_resolver(void **state)
{
	(void)state;
	next(KIND_REPLICATION, "the nodes file changes");
	rig_run("--once --nodes-file ~/nodes");
	rig_write_file("nodes", "10.0.0.1:7001 name=cache-0\n");
	watch_for(0, "--nodes-file ~/nodes");
	note_names();
	rig_write_file(
	    "nodes",
	    "10.0.0.2 name=cache-1\n10.0.0.7:7001 target=yes\nwarning=\"the list is stale\"\n");
	note_names();
	rig_write_file("nodes", "10.0.0.2 colour=red\n");
	note_names();
	rig_write_file("nodes", "");
	note_names();
	quit();
	rig_write_file("redoubt.conf", NO_SHARED_HISTORY "reverse-dns = no\n");
	watch_for(0, "--no-history");
	note_names();
	rig_end("session/names");
}

static void note_logins(void)
{
	size_t count = 0;

	FOR_EACH_MODEL_NODE(n, p->app->model)
		count += node_is_connected(n);
	rig_note("%zu connected; the secret %s", count,
		 p->app->errors.fails[SERVICE_SECRET] ? "fails" : "was read");
}

static void rotate_password(const char *password)
{
	rig_note("the servers now need '%s'", password);
	rig.password = password;
	for (int i = OLD; i <= OTHER; i++)
		rig_disconnect(i);
	rig_pass(7000);
	note_logins();
}

static void a_refused_password_is_read_again(void **state)
{
	(void)state;
	next(KIND_REPLICATION, "the password file changes");
	rig.password = "first";
	rig_run("--once --pass-file ~/password");
	rig_write_file("password", "");
	rig_run("--once --pass-file ~/password");
	rig_write_file("password", "first\r\n");
	watch_for(1000, "--pass-file ~/password");
	note_logins();
	rig_write_file("password", "second\n");
	rotate_password("second");
	assert_int_equal(unlink(path_of("password")), 0);
	rotate_password("third");
	rig_write_file("password", "third");
	secret_reload_request(p->app->secret_reload);
	rig_pass(1500);
	note_logins();
	rig_end("session/passwords");
}

static void the_log_command_fills_the_time_before_the_start(void **state)
{
	(void)state;
	next(KIND_REPLICATION, "the command prints a restart");
	rig.keeps_history = false;
	rig.child.output = RESTART("20 Nov 2026 10:31");
	rig.targets = "";
	rig_write_file("redoubt.conf", "[deployment shop]\ntargets = 10.0.0.2:7002\nlog-command = "
				       "ssh {host} cat {port}.log\n");
	watch_for(6000, "");
	note_events();
	next(KIND_REPLICATION, "the command fails, and a file is missing");
	rig.child.output = "ssh: Permission denied (publickey).\n";
	rig.child.status = 255;
	watch_for(6000, "--log-command ssh");
	watch_for(6000, "--server-logs ~/missing.log");
	next(KIND_REPLICATION, "the command hangs");
	rig.child.hangs = true;
	watch_for(70000, "--log-command ssh");
	rig_end("session/server_logs");
}

static void explain_selects_a_period(void **state)
{
	static const char *const periods[] = {"",
					      "--since 10:20",
					      "--until 10:20",
					      "--since 2026-11-19 --until 2026-11-19T23:59:00Z",
					      "--since 23:00 --until 10:15",
					      "--since 20m",
					      "--since 2026-11-20T10:30 --until 2026-11-20T10:00",
					      "--since soon",
					      "~/missing.log"};
	char arguments[200];

	(void)state;
	next(KIND_REPLICATION, "three restarts");
	rig.targets = "";
	rig_write_file("db1.log", RESTART("19 Nov 2026 23:30") RESTART("20 Nov 2026 10:10")
				      RESTART("20 Nov 2026 10:30"));
	for (size_t i = 0; i < sizeof(periods) / sizeof(periods[0]); i++) {
		snprintf(arguments, sizeof(arguments), "--explain ~/db1.log --events %s",
			 periods[i]);
		rig_run(arguments);
	}
	rig_end("session/explain");
}

static void note_replay(const char *what)
{
	const struct replay *r = p->app->replay;

	rig_note("%s: at %lld ms, %s, %u jumps, %s", what,
		 (long long)(r->now_ms - player_begin_ms(r->player)),
		 r->playing ? "playing" : "paused", r->jumps,
		 health_name(fleet_health(p->app->model, r->now_ms)));
}

static void a_replay_plays_and_seeks(void **state)
{
	struct replay *r;
	int64_t begin_ms;

	(void)state;
	next(KIND_SENTINEL, "a failover after 3 s");
	watch_for(3000, "--record ~/run.rec");
	fail_over();
	quit();
	rig.targets = "";
	p = rig_spawn("--replay ~/run.rec --at +1 --speed 2");
	rig_pass(100);
	r = p->app->replay;
	begin_ms = player_begin_ms(r->player);
	note_replay("at the start");
	replay_set_playing(r, true);
	for (int speed = 2; speed <= 8; speed *= 2) {
		rig_pass(1500);
		assert_true(replay_play(p->app, 0));
		note_replay("1.5 s later");
		replay_set_speed(r, 2 * speed);
	}
	for (int64_t ms = 16000; ms > -8000; ms -= 6000) {
		assert_true(replay_go(p->app, begin_ms + ms, 0));
		note_replay("after a seek");
	}
	assert_null(app_action_open(p->app, &action_ping, &(struct action_context){0}));
	rig_pass(100);
	rig_end("session/replay");
}

static void a_service_shares_its_history(void **state)
{
	char config[600];

	(void)state;
	next(KIND_SENTINEL, "another account has recorded a failover");
	watch_for(3000, "");
	fail_over();
	quit();
	assert_int_equal(rename(path_of("redoubt"), path_of("shared")), 0);
	snprintf(config, sizeof(config), "[ui]\nhistory-from = %s\n", path_of("shared"));
	rig_write_file("redoubt.conf", config);
	for (int turn = 0; turn < 3; turn++) {
		if (turn < 2)
			assert_int_equal(chmod(path_of("shared"), turn == 0 ? 0750 : 0770), 0);
		else
			assert_int_equal(rename(path_of("shared"), path_of("gone")), 0);
		rig.targets =
		    (const char *[]){"10.0.0.1:7004", "10.0.0.3:7006", "10.0.0.2:7005"}[turn];
		watch_for(3000, "");
		note_past();
		note_events();
		quit();
	}
	rig_end("session/shared_history");
}

static void the_wanted_number_of_replicas_is_configured_or_accepted(void **state)
{
	struct action *a;

	(void)state;
	next(KIND_SENTINEL, "three replicas are wanted");
	rig.targets = "";
	rig_write_file("redoubt.conf", NO_SHARED_HISTORY
		       "[deployment shop]\ntargets = 10.0.0.2:7005\n"
		       "replicas = 1\nreplicas = mymaster=3\nreplicas = other=5\nreplicas = 2\n");
	watch_for(3000, "");
	assert_int_equal(
	    model_group(p->app->model, rig_node(p, OLD)->group_id)->redundancy.is_configured, true);
	a = rig_open(p, &action_accept_replicas, rig_selection(p, OLD));
	rig_note_dialog(&a->sheet);
	rig_confirm(p, a);
	outage_fail(&rig.o, OTHER, IS_STOPPED);
	rig_pass(8000);
	rig_run("--accept-replicas shop");
	rig_run("--accept-replicas 10.0.0.2:7002");
	rig_run("--accept-replicas nobody");
	outage_fail(&rig.o, OLD, IS_STOPPED);
	rig_pass(2000);
	rig_run("--accept-replicas mymaster");
	rig_end("session/wanted_replicas");
}

static void labels_name_hosts_and_zones_in_all_modes(void **state)
{
	char config[600];

	(void)state;
	next(KIND_REPLICATION, "the nodes file overrides the configuration");
	rig.targets = "";
	rig_write_file(
	    "nodes",
	    "10.0.0.1:7001 name=alpha host=worker-1\r\n10.0.0.2:7002 name=beta host=worker-1\r\n"
	    "10.0.0.3:7003 name=gamma host=worker-2 zone=west\r\n");
	snprintf(config, sizeof(config),
		 NO_SHARED_HISTORY "[deployment cache]\ntargets = 10.0.0.1:7001\n"
				   "node = 10.0.0.1 zone=\"east 1\"\nnode = 10.0.0.1:7001 "
				   "name=overridden\nnodes-file = %s\n",
		 path_of("nodes"));
	rig_write_file("redoubt.conf", config);
	watch_for(1000, "--record ~/run.rec");
	assert_string_equal(node_label(rig_node(p, OLD), NODE_ZONE), "east 1");
	assert_string_equal(node_label(rig_node(p, OTHER), NODE_ZONE), "west");
	rig_run("--drain worker-1 --yes");
	assert_int_equal(rig.o.master, OTHER);
	outage_fail(&rig.o, NEW, IS_STOPPED);
	rig_pass(3000);
	quit();
	rig_run("--replay ~/run.rec --once");
	rig_end("session/labels");
}

/* --- the Replies screen ----------------------------------------------------------------------- */

static void follow_replies(struct reply_feed *feed, const struct reply_set *set, int turns,
			   bool is_frozen)
{
	struct reply_moment shown = {.app = p->app,
				     .model = p->app->model,
				     .deployment_id = rig_node(p, OLD)->deployment_id,
				     .is_frozen = is_frozen,
				     .question = ASK_SENTINEL_SENTINELS};

	while (turns-- > 0) {
		shown.at_ms = app_now_ms(p->app);
		shown.wall_ms = app_wall_ms(p->app);
		reply_feed_follow(feed, &shown);
		rig_pass(200);
	}
	for (const struct reply_slot *s = set->slots; s < set->slots + set->count; s++)
		rig_note("slot %d of %d: last %lld ms, previous %lld ms ago%s%s",
			 (int)(s - set->slots), s->source.port,
			 s->last.text ? (long long)(rig.o.w.now - s->last.at_ms) : -1,
			 s->previous.text ? (long long)(rig.o.w.now - s->previous.at_ms) : -1,
			 s->is_polled ? ", polled" : "", s->error.text ? ", error" : "");
}

static void replies_come_from_memory_recordings_and_polls(void **state)
{
	(void)state;
	for (int has_recording = 0; has_recording <= 1; has_recording++) {
		struct reply_set set = {0};
		struct reply_feed *feed;

		next(KIND_SENTINEL, has_recording ? "with --record" : "without a recording");
		rig.keeps_history = false;
		watch_for(15000, has_recording ? "--record ~/run.rec" : "");
		feed = p->app->reply_feed = reply_feed_new(p->app, &set);
		rig_pass(2000);
		set.subject = reply_subject_of(p->app->model, rig_node(p, VOTER), NULL);
		follow_replies(feed, &set, 1, true);
		follow_replies(feed, &set, 15, false);
		rig_refuse(VOTER, "SENTINEL SENTINELS *", RIG_NOPERM);
		follow_replies(feed, &set, 10, false);
		p->app->reply_feed = NULL;
		reply_feed_reset(feed);
		reply_feed_free(feed);
	}
	rig_end("session/replies");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    RIG_TEST(the_next_session_has_the_events_of_the_last),
	    RIG_TEST(a_dead_target_is_replaced_by_a_remembered_member),
	    RIG_TEST(remembered_members_get_the_password_after_one_agreement),
	    RIG_TEST(an_imported_node_gets_the_password_once_agreed_or_announced),
	    RIG_TEST(an_acknowledgement_outlasts_its_session),
	    RIG_TEST(the_alert_command_runs_for_each_change),
	    RIG_TEST(a_recording_replays_and_rotates),
	    RIG_TEST(a_replay_prints_each_event_once),
	    RIG_TEST(stored_events_equal_played_ones_in_a_damaged_or_cut_file),
	    RIG_TEST(a_replay_leaves_out_the_events_of_an_earlier_session),
	    RIG_TEST(only_the_current_format_is_skimmed),
	    RIG_TEST(a_snapshot_waits_for_gossip_and_says_so),
	    RIG_TEST(events_and_snapshots_go_to_standard_output),
	    RIG_TEST(names_follow_the_nodes_file_and_the_resolver),
	    RIG_TEST(a_refused_password_is_read_again),
	    RIG_TEST(the_log_command_fills_the_time_before_the_start),
	    RIG_TEST(replies_come_from_memory_recordings_and_polls),
	    RIG_TEST(explain_selects_a_period),
	    RIG_TEST(a_replay_plays_and_seeks),
	    RIG_TEST(a_service_shares_its_history),
	    RIG_TEST(the_wanted_number_of_replicas_is_configured_or_accepted),
	    RIG_TEST(labels_name_hosts_and_zones_in_all_modes),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
