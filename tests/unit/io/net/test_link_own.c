/* Which entries of a server's client list are connections of this process. */
#include <arpa/inet.h>

#include "io/net/socks.h"
#include "model/clients/client_list.h"
#include "tests/unit/helpers/link_owner.h"

/* Returns an unnamed application whose address is that of the link's local socket. */
static struct client_entry client_at(const struct link *l)
{
	struct client_entry client = {.kind = CLIENT_APPLICATION, .host = "127.0.0.1"};
	struct sockaddr_in local = {0};
	socklen_t len = sizeof(local);

	assert_int_equal(getsockname(l->stream.fd, (struct sockaddr *)&local, &len), 0);
	client.port = ntohs(local.sin_port);
	return client;
}

static enum client_kind marked_kind(const struct link *l, struct client_entry client)
{
	link_mark_own(l, &(struct client_list_reply){.clients = &client, .count = 1});
	return client.kind;
}

static void direct_link_is_found_by_its_address(void **state)
{
	WITH_FAKE(o, server);

	dial(&o, server.port);
	RUN_UNTIL(&o, server.accepted > 0);

	struct client_entry other_port = client_at(o.link), other_host = client_at(o.link);

	other_port.port++;
	strcpy(other_host.host, "127.0.0.2");
	assert_int_equal(marked_kind(o.link, client_at(o.link)), CLIENT_REDOUBT);
	assert_int_equal(marked_kind(o.link, other_port), CLIENT_APPLICATION);
	assert_int_equal(marked_kind(o.link, other_host), CLIENT_APPLICATION);
	WITHOUT_FAKE(o, server);
}

/* Behind a forwarded port, as with ssh -L, another client can have the link's local address. */
static void named_client_stays_an_application(void **state)
{
	WITH_FAKE(o, forwarder);

	dial(&o, forwarder.port);
	RUN_UNTIL(&o, forwarder.accepted > 0);

	struct client_entry named = client_at(o.link);

	strcpy(named.name, "webshop");
	assert_int_equal(marked_kind(o.link, named), CLIENT_APPLICATION);
	WITHOUT_FAKE(o, forwarder);
}

static void address_of_a_proxied_link_matches_no_client(void **state)
{
	WITH_FAKE(o, listener);
	const struct socks_proxy proxy = {.addr = {.host = "127.0.0.1", .port = listener.port}};

	dial_as(&o, &(struct dialling){.port = listener.port, .proxy = &proxy});
	RUN_UNTIL(&o, listener.accepted > 0);
	assert_int_equal(marked_kind(o.link, client_at(o.link)), CLIENT_APPLICATION);
	WITHOUT_FAKE(o, listener);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(direct_link_is_found_by_its_address),
	    cmocka_unit_test(named_client_stays_an_application),
	    cmocka_unit_test(address_of_a_proxied_link_matches_no_client),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
