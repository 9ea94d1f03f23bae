#include "features/lost_writes/stream_slot.h"

#include <stdlib.h>
#include <sys/socket.h>

#include "base/mem.h"
#include "base/text.h"
#include "io/net/resolver.h"
#include "io/redis/info.h"
#include "model/lost_writes/stream_readers.h"

#define SERVICE_CHANNEL   "redoubt:stream:service"
#define DASHBOARD_CHANNEL "redoubt:stream:dashboard"

enum request { REQUEST_OTHER, REQUEST_COUNT, REQUEST_CLAIM, REQUEST_SUBSCRIBE, REQUEST_POLL };

struct stream_slot {
	unsigned references;
	struct resolver *resolver;
	struct link *link;
	char master[NAME_BYTES];
	const char *reader;
	stream_slot_fn *on_info;
	enum slot_state state;
	struct reader_counts connecting;
	bool is_subscribed, is_denied, is_polling;
};

#define SEND(s, request, ...)                                                                      \
	link_ask_argv((s)->link, sizeof((const char *[]){__VA_ARGS__}) / sizeof(char *),           \
		      (const char *const[]){__VA_ARGS__}, request)

static void send_claim(struct stream_slot *s)
{
	s->connecting = (struct reader_counts){0};
	if (!s->is_denied)
		SEND(s, REQUEST_COUNT, "PUBSUB", "NUMSUB", SERVICE_CHANNEL, DASHBOARD_CHANNEL);
	SEND(s, REQUEST_CLAIM, "INFO", "replication");
	if (reader_is_detached(s->reader))
		return; /* its claim must keep no other reader out */
	s->is_subscribed = !s->is_denied && SEND(s, REQUEST_SUBSCRIBE, "SUBSCRIBE",
						 reader_is_dashboard(s->reader) ? DASHBOARD_CHANNEL
										: SERVICE_CHANNEL);
}

static void unsubscribe(struct stream_slot *s)
{
	if (s->is_subscribed)
		SEND(s, REQUEST_SUBSCRIBE, "UNSUBSCRIBE");
	s->is_subscribed = false;
}

static int64_t subscribers(const struct reply *reply, const char *channel)
{
	const struct reply *count = reply_value(reply, channel);

	if (!count || count->type != REPLY_INTEGER || count->integer < 0)
		return 0;
	return count->integer < STREAM_READERS_MAX ? count->integer : STREAM_READERS_MAX;
}

static void handle_info(struct stream_slot *s, const struct reply *reply)
{
	struct info_facts facts = {0};

	info_reset(&facts);
	if (reply->type == REPLY_STRING)
		info_parse(&facts, reply->str, reply->len);
	if (!stream_readers_admit(&facts, s->connecting, s->reader)) {
		s->state = SLOT_REFUSED;
		unsubscribe(s);
	} else if (s->state == SLOT_CLAIMING) {
		s->state = SLOT_GRANTED;
	}
	s->connecting = (struct reader_counts){0};
	s->on_info(s, &facts);
	info_done(&facts);
}

static void on_reply(struct link *l, enum question q, const char *arg, uint32_t tag,
		     const struct reply *reply, enum answer failure, int64_t sent_us,
		     int64_t recv_us, void *owner)
{
	struct stream_slot *s = owner;

	(void)q, (void)arg, (void)failure, (void)sent_us, (void)recv_us;
	s->is_polling &= tag != REQUEST_POLL;
	if (!reply)
		return;
	if (tag == REQUEST_COUNT && reply->type == REPLY_ARRAY) {
		s->connecting = (struct reader_counts){subscribers(reply, SERVICE_CHANNEL),
						       subscribers(reply, DASHBOARD_CHANNEL)};
	} else if (tag == REQUEST_SUBSCRIBE && reply->type == REPLY_ERROR) {
		/* If only UNSUBSCRIBE is denied, a new connection ends the subscription. */
		if (!s->is_subscribed && !s->is_denied)
			link_reconnect(l);
		s->is_denied = true;
		s->is_subscribed = false;
	} else if ((tag == REQUEST_CLAIM && s->state == SLOT_CLAIMING) ||
		   (tag == REQUEST_POLL && s->state == SLOT_IN_USE)) {
		handle_info(s, reply);
	}
}

static void on_state(struct link *l, enum link_state state, enum server_error error,
		     const char *reason, void *owner)
{
	struct stream_slot *s = owner;

	(void)l, (void)error, (void)reason;
	if (state != LINK_UP && s->state == SLOT_GRANTED)
		s->state = SLOT_CLAIMING;
	if (state == LINK_UP && s->state == SLOT_CLAIMING) {
		unsubscribe(s); /* the connection may have survived a hang */
		send_claim(s);
	}
}

static const char *master_of(void *owner)
{
	const struct stream_slot *s = owner;

	return s->master[0] ? s->master : NULL;
}

struct stream_slot *stream_slot_new(const struct link_config *route, const char *master,
				    const char *reader, stream_slot_fn *on_info)
{
	struct stream_slot *s = mem_alloc(sizeof(*s));
	struct link_config config = *route;

	text_format(s->master, sizeof(s->master), "%s", master);
	s->reader = reader;
	s->on_info = on_info;
	config.resolver = s->resolver = resolver_new(route->loop);
	config.callbacks =
	    (struct link_callbacks){.state = on_state, .reply = on_reply, .master = master_of};
	config.owner = s;
	s->link = link_new(&config);
	return stream_slot_share(s);
}

struct stream_slot *stream_slot_share(struct stream_slot *s)
{
	s->references++;
	return s;
}

void stream_slot_release(struct stream_slot *s)
{
	if (!s || --s->references > 0)
		return;
	link_free(s->link);
	resolver_free(s->resolver);
	free(s);
}

enum slot_state stream_slot_state(const struct stream_slot *s)
{
	return s->state;
}

void stream_slot_claim(struct stream_slot *s)
{
	if (s->state == SLOT_CLAIMING || s->state == SLOT_GRANTED)
		return;
	s->state = SLOT_CLAIMING;
	if (link_is_up(s->link))
		send_claim(s);
	else
		link_retry_now(s->link);
}

void stream_slot_end_claim(struct stream_slot *s, bool is_used)
{
	s->state = is_used ? SLOT_IN_USE : SLOT_IDLE;
	unsubscribe(s);
}

void stream_slot_drop_claim(struct stream_slot *s)
{
	if (s && s->is_subscribed)
		shutdown(link_fd(s->link), SHUT_RDWR);
}

bool stream_slot_poll(struct stream_slot *s)
{
	if (s->is_polling || s->state != SLOT_IN_USE)
		return false;
	s->is_polling = SEND(s, REQUEST_POLL, "INFO", "replication");
	return s->is_polling;
}

void stream_slot_keep_alive(struct stream_slot *s)
{
	if (!s->is_subscribed)
		SEND(s, REQUEST_OTHER, "PING");
}
