/* --give-back and --lost-writes, and the requests that a dashboard accepts on its socket. */
#include "tests/unit/features/lost_writes/lost_writes_run.h"
#include "tests/unit/helpers/outage_seams.h"

#include <unistd.h>

#include "features/lost_writes/dialog_state.h"

static struct rig_process *p;

/* Key b cannot go back. */
static void keep(const char *heading, const char *arguments)
{
	scenario(KIND_SENTINEL, heading);
	p = dashboard(arguments);
	lose_writes_quietly("SET a 1|INCR a|SET b 1|SELECT 3|SET \xff 1");
	client_write(NEW, "SET b 2");
	rig_pass(200);
}

static void run_and_type(const char *arguments, const char *answer)
{
	struct rig_process *client;

	rig.has_terminal = true;
	client = rig_spawn(arguments);
	rig_type(client, answer);
	rig_wait(client);
	rig.has_terminal = false;
}

static void the_command_line_lists_and_gives_back(void **state)
{
	(void)state;
	keep("dry runs, refusals and a give-back", "");
	rig_run("--give-back mymaster --dry-run");
	rig_run("--give-back 127.0.0.1:7001 --dry-run --format json");
	rig_run("--give-back 127.0.0.1:7003 --dry-run");
	rig_run("--give-back other --yes");
	rig_run("--give-back mymaster");
	rig_run("--give-back mymaster --yes --anyway --read-only");
	assert_int_equal(rig_run("--give-back mymaster --yes"), EXIT_REFUSED);
	run_and_type("--give-back mymaster", "yes");
	assert_int_equal(streams.transactions, 0);
	run_and_type("--give-back 127.0.0.1:7002", "mymaster");
	rig_run("--give-back mymaster --yes --anyway");
	assert_int_equal(streams.transactions, 1);
	rig.targets = "127.0.0.1:7099";
	rig_run("--lost-writes");
	rig_run("--give-back mymaster --dry-run");
	rig.targets = "";
	rig_run("--lost-writes");

	scenario(KIND_CLUSTER, "all go back, as JSON");
	p = dashboard("");
	lose_writes_quietly("SET a 1");
	assert_int_equal(rig_run("--give-back 127.0.0.1:7001 --yes --anyway --format json"), 0);

	keep("the new master refuses", "");
	keys_reply("SET a *", "-OOM command not allowed");
	rig_run("--give-back mymaster --yes --anyway");

	scenario(KIND_SENTINEL, "a command without keys");
	p = dashboard("");
	lose_writes_quietly("FUNCTION FLUSH|SET a 1");
	rig_run("--give-back mymaster --dry-run");
	rig_run("--give-back mymaster --dry-run --format json");

	scenario(KIND_SENTINEL, "only a person can dismiss a loss");
	p = dashboard("");
	rig_refuse(OLD, "PSYNC *", "NOPERM no permission");
	lose_writes_quietly("SET a 1");
	rig_run("--give-back mymaster --yes --anyway");
	run_and_type("--give-back mymaster", "mymaster");
	note_sets(p);
	scenarios_end("command_line");
}

static void requests_are_checked(void **state)
{
	static const char *const requests[] = {
	    "",
	    "yes",
	    "stop",
	    "unknown text",
	    "known",
	    "give text mymaster",
	    "master text mymaster",
	    "master text other",
	    "list text no:port",
	    "locate text mymaster",
	    "dismiss text mymaster",
	    "dialog json 5",
	    "replicas text other",
	};
	static char too_long[9000];

	(void)state;
	keep("single requests", "");
	for (size_t i = 0; i < sizeof(requests) / sizeof(requests[0]); i++)
		control_request(p, requests[i]);
	memset(too_long, 'x', sizeof(too_long) - 1);
	control_request(p, too_long);

	keep("a read-only dashboard", "--read-only");
	control_request(p, "give text mymaster");
	control_request(p, "plan text mymaster");
	scenarios_end("requests");
}

static void clients_are_limited_in_number_and_time(void **state)
{
	int fd, fds[8];

	(void)state;
	keep("several clients", "");
	rig_note("the dashboard's operator closes the give-back");
	fd = control_connect(p);
	dprintf(fd, "give-anyway\ttext\tmymaster\n");
	rig_pass(1000);
	control_discard_replies(fd);
	close_give_back(p);
	rig_pass(300);
	control_send(fd, "yes");
	close(fd);

	rig_note("a give-back is open");
	fd = control_connect(p);
	control_send(fd, "save text mymaster  ~");
	control_request(p, "plan text mymaster");
	open_give_back(p);
	control_send(fd, "list text");
	control_send(fd, "yes");
	close(fd);
	note_saved_files("");

	rig_note("eight clients are connected");
	for (size_t i = 0; i < 8; i++)
		fds[i] = control_connect(p);
	control_request(p, "list text");
	control_send(fds[7], "list text");
	rig_note("six minutes pass");
	rig.o.w.now += INT64_C(6) * 60 * 1000;
	rig_pass(1000);
	control_send(fds[0], "list text");
	for (size_t i = 0; i < 8; i++)
		close(fds[i]);
	scenarios_end("clients");
}

static void a_give_back_ends_with_its_client(void **state)
{
	struct buf writes = BUF_INIT;

	(void)state;
	for (int i = 0; i < 2000; i++)
		buf_addf(&writes, "%sSET k%d 1", i > 0 ? "|" : "", i / 50);
	for (int says_stop = 0; says_stop <= 1; says_stop++) {
		int fd;

		scenario(KIND_SENTINEL, says_stop ? "it says stop" : "it disconnects");
		p = dashboard("");
		lose_writes_quietly(writes.data);
		fd = control_connect(p);
		dprintf(fd, "give-anyway\tjson\tmymaster\n");
		RIG_UNTIL(give_back_current(p->app) &&
			      give_back_current(p->app)->stage == GIVE_PLANNED,
			  5000);
		rig_pass(300);
		control_discard_replies(fd);
		rig.latency_ms = 200;
		control_send(fd, "yes");
		if (says_stop)
			control_send(fd, "stop");
		close(fd);
		rig_pass(3000);
		assert_null(give_back_current(p->app));
		assert_in_range(streams.transactions, 1, 4);
	}
	buf_free(&writes);
	scenarios_end("stopped_client");
}

static void a_dashboards_requests_are_checked(void **state)
{
	static const char *const endings[] = {"start give-back", "page", "undo",
					      "start save-writes"};
	char request[100];

	(void)state;
	keep("requests in a dialog", "");
	text_format(request, sizeof(request), "dialog json %lld  ~",
		    (long long)newest_set(p)->facts.divergence_id);
	for (size_t i = 0; i < sizeof(endings) / sizeof(endings[0]); i++) {
		int fd = control_connect(p);

		dprintf(fd, "dialog\tjson\t%lld\t\t%s\n",
			(long long)newest_set(p)->facts.divergence_id, rig.directory);
		rig_pass(500);
		dprintf(fd, "mode\tsave-writes\n");
		rig_pass(500);
		control_discard_replies(fd);
		control_send(fd, endings[i]);
		if (i == 1) {
			control_request(p, request);
			close_give_back(p);
			control_send(fd, "stop");
		}
		close(fd);
		rig_pass(200);
	}
	note_saved_files("");
	scenarios_end("dialog_requests");
}

static bool parses(const char *stage, const char *to, const char *lines)
{
	struct dialog_state *parsed = mem_alloc(sizeof(*parsed));
	char text[400];
	bool is_valid;

	text_format(text, sizeof(text),
		    "{\"requests\":1,\"stage\":2,\"planned\":3,\"given\":4,\"stopping\":true,%s"
		    "\"to\":\"%s\",\"outcome\":\"a\\u001b\",\"lines\":%s}",
		    stage, to, lines);
	is_valid = dialog_state_parse(text, strlen(text), parsed);
	if (is_valid) {
		assert_true(parsed->requests == 1 && parsed->planned == 3 && parsed->given == 4);
		assert_true(parsed->stopping);
		assert_null(strchr(parsed->outcome, '\033'));
	}
	free(parsed);
	return is_valid;
}

static void a_dialogs_state_is_checked(void **state)
{
	static const char *const numbers[] = {"\"requests\":-1,",
					      "\"planned\":-1,",
					      "\"given\":-1,",
					      "\"stage\":-1,",
					      "\"stage\":7,",
					      "\"stage\":\"2\",",
					      ","};
	static const char *const lines[] = {"5", "[5]", "[[0,\"a\"]]", "[[-1,\"a\",\"b\"]]",
					    "[[9,\"a\",\"b\"]]"};

	(void)state;
	assert_true(parses("", "h:1", "[[0,\"a\",\"b\"]]"));
	assert_false(parses("", "h:port", "[]"));
	for (size_t i = 0; i < sizeof(numbers) / sizeof(numbers[0]); i++)
		assert_false(parses(numbers[i], "h:1", "[]"));
	for (size_t i = 0; i < sizeof(lines) / sizeof(lines[0]); i++)
		assert_false(parses("", "h:1", lines[i]));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    SCENARIOS(the_command_line_lists_and_gives_back),
	    SCENARIOS(requests_are_checked),
	    SCENARIOS(clients_are_limited_in_number_and_time),
	    SCENARIOS(a_give_back_ends_with_its_client),
	    SCENARIOS(a_dashboards_requests_are_checked),
	    cmocka_unit_test(a_dialogs_state_is_checked),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
