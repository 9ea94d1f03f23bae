/* Tests CLIENT LIST requests on the polling connection. */
#include "config.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <string.h>

#include <arpa/inet.h>
#include <cmocka.h>
#include <signal.h>
#include <sys/socket.h>
#include <unistd.h>

#include "tests/unit/helpers/live.h"
#include "model/clients/clients.h"
#include "model/store.h"
#include "io/net/link_private.h"
#include "io/poll/watch_private.h"
#include "tests/unit/helpers/run_until.h"

#define LONG_TIMEOUT_MS  60000 /* a slow test machine must not cause a timeout */
#define SHORT_TIMEOUT_MS 300

struct fixture {
	struct ev_loop *loop;
	struct model *model;
	struct credentials *credentials;
	struct net_profile profile;
	struct watch *watch;
	struct live_server server;
	unsigned lists; /* number of client lists that reached the model */
	unsigned calls;
	enum server_error config_error; /* of the last CONFIG GET */
	uint32_t tag;
	bool got_list; /* the last callback received a client list */
	size_t clients;
	char name[64], why[200];
};

static unsigned on_observation(const struct observation *o, void *owner)
{
	struct fixture *a = owner;

	a->lists += o->question == ASK_CLIENTS || o->question == ASK_STARTERS;
	if (o->question == ASK_CONFIG)
		a->config_error = o->error;
	return model_apply(a->model, o);
}

static void on_client_list(uint32_t tag, const struct client_list_reply *c, const char *why,
			   void *owner)
{
	struct fixture *a = owner;

	a->calls++;
	a->tag = tag;
	a->got_list = c != NULL;
	a->clients = c ? c->count : 0;
	snprintf(a->name, sizeof(a->name), "%s", c && c->count > 0 ? c->clients[0].name : "");
	snprintf(a->why, sizeof(a->why), "%s", why ? why : "");
}

static const struct node *only_node(const struct fixture *a)
{
	size_t cursor = 0;

	return model_next_node(a->model, &cursor);
}

#define RUN_UNTIL(a, condition)                                                                    \
	RUN_LOOP_UNTIL((a)->loop, condition, print_message("%s\n", (a)->why))

static void start(struct fixture *a)
{
	struct watch_config config = {.interval_ms = 200,
				      .timeout_ms = LONG_TIMEOUT_MS,
				      .sink = on_observation,
				      .owner = a,
				      .profile_count = 1};
	struct endpoint target;

	*a = (struct fixture){0};
	live_start(&a->server, (const char *const[]){NULL});
	config.loop = a->loop = ev_loop_new(0);
	config.model = a->model = model_new(100);
	a->profile.credentials = a->credentials = credentials_new();
	config.profiles = &a->profile;
	a->watch = watch_new(&config);
	assert_true(endpoint_set(&target, "127.0.0.1", 9, a->server.port));
	watch_add_target(a->watch, &target, 0, NULL);
	RUN_UNTIL(a, only_node(a) && only_node(a)->link.state == LINK_UP);
}

static void end(struct fixture *a)
{
	watch_free(a->watch);
	model_free(a->model);
	credentials_free(a->credentials);
	ev_loop_destroy(a->loop);
	live_stop(&a->server);
}

static bool request_list(struct fixture *a, uint32_t tag)
{
	return watch_request_client_list(a->watch, only_node(a)->id, tag, on_client_list, a);
}

/* Connects a client, sets its name, and returns the open socket. */
static int connect_as(uint16_t port, const char *name)
{
	struct sockaddr_in to = {.sin_family = AF_INET, .sin_port = htons(port)};
	char command[80], reply[16] = "";
	int fd = socket(AF_INET, SOCK_STREAM, 0);

	to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
	assert_int_equal(connect(fd, (struct sockaddr *)&to, sizeof(to)), 0);
	snprintf(command, sizeof(command), "CLIENT SETNAME %s\r\n", name);
	assert_int_equal(write(fd, command, strlen(command)), strlen(command));
	assert_int_equal(read(fd, reply, 5), 5);
	assert_string_equal(reply, "+OK\r\n");
	return fd;
}

static void client_list_goes_to_callback_and_not_to_model(void **state)
{
	struct fixture a;
	char reply[64];
	int fd;

	(void)state;
	if (!live_available())
		skip();
	start(&a);
	fd = connect_as(a.server.port, "web");
	assert_true(request_list(&a, 7));
	assert_true(request_list(&a, 8));
	RUN_UNTIL(&a, a.calls == 2);
	assert_true(a.got_list && a.tag == 8 && a.clients == 1);
	assert_string_equal(a.name, "web");
	assert_int_equal(a.lists, 0);
	assert_int_equal(a.watch->acted_ms, 0);

	live_command(a.server.port, "ACL SETUSER default -client", reply, sizeof(reply));
	assert_true(request_list(&a, 9));
	RUN_UNTIL(&a, a.calls == 3);
	assert_true(!a.got_list && a.tag == 9 && strstr(a.why, "NOPERM"));
	close(fd);
	end(&a);
}

/* Each request gets exactly one callback, however its connection ends. */
static void unanswered_request_reports_failure_once(void **state)
{
	struct fixture a;
	struct link *l;

	(void)state;
	if (!live_available())
		skip();
	start(&a);
	kill(a.server.pid, SIGSTOP);
	l = watch_find_entry(a.watch, only_node(&a)->id)->link;
	l->config.timeout_ms = SHORT_TIMEOUT_MS;
	link_arm(l, link_timeout_us(l));
	assert_true(request_list(&a, 1));
	RUN_UNTIL(&a, a.calls == 1);
	assert_false(a.got_list);
	assert_string_equal(a.why, "no reply in time");
	kill(a.server.pid, SIGCONT);
	RUN_UNTIL(&a, only_node(&a)->link.state == LINK_UP);

	l = watch_find_entry(a.watch, only_node(&a)->id)->link;
	l->config.timeout_ms = LONG_TIMEOUT_MS;
	assert_true(request_list(&a, 2));
	watch_abandon_censuses(a.watch, only_node(&a)->id);
	assert_int_equal(a.calls, 2);
	assert_string_equal(a.why, "connection closed");
	kill(a.server.pid, SIGSTOP);
	assert_true(request_list(&a, 3));
	live_stop(&a.server);
	RUN_UNTIL(&a, a.calls == 3);
	assert_string_equal(a.why, "connection lost");
	RUN_UNTIL(&a, only_node(&a)->link.state != LINK_UP);
	assert_false(request_list(&a, 4));
	assert_int_equal(a.calls, 3);
	end(&a);
}

static void busy_error_does_not_suspend_config_polling(void **state)
{
	static const char script[] = "EVAL \"while true do end\" 0\r\n";
	struct fixture a;
	struct entry *e;
	char reply[64];
	int fd;

	(void)state;
	if (!live_available())
		skip();
	start(&a);
	e = watch_find_entry(a.watch, only_node(&a)->id);
	live_command(a.server.port, "CONFIG SET lua-time-limit 1", reply, sizeof(reply));
	fd = connect_as(a.server.port, "script");
	assert_int_equal(write(fd, script, strlen(script)), strlen(script));
	RUN_UNTIL(&a, node_script(only_node(&a)) != NULL);
	assert_true(link_ask(e->link, ASK_CONFIG, "save", 0));
	RUN_UNTIL(&a, a.config_error == ERROR_BUSY);
	live_command(a.server.port, "SCRIPT KILL", reply, sizeof(reply));
	assert_int_equal(e->config_refused_ms, 0);
	close(fd);
	end(&a);
}

/* As an old master is, between +switch-master and the Sentinels' next list of replicas. */
static void large_master_without_a_group_is_not_listed(void **state)
{
	struct fixture a;
	struct entry *e;
	struct node *n;

	(void)state;
	if (!live_available())
		skip();
	start(&a);
	n = node_get(a.model, only_node(&a)->id);
	e = watch_find_entry(a.watch, n->id);
	a.watch->config.subscribe = true;
	n->group_id = 0;
	assert_false(watch_defers_client_list(e, ASK_CLIENTS));
	n->info.connected_clients = CLIENTS_COSTLY + 1;
	n->info.blocked_clients = 1;
	watch_note_pause(e, n);
	assert_true(watch_defers_client_list(e, ASK_CLIENTS));
	end(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(client_list_goes_to_callback_and_not_to_model),
	    cmocka_unit_test(unanswered_request_reports_failure_once),
	    cmocka_unit_test(busy_error_does_not_suspend_config_polling),
	    cmocka_unit_test(large_master_without_a_group_is_not_listed),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
