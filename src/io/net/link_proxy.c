/* Runs the SOCKS5 handshake on a link that is connected to its proxy. */
#include "io/net/link_private.h"

#include "base/mem.h"
#include "base/text.h"

bool link_has_proxy(const struct link *l)
{
	return l->config.proxy && endpoint_is_set(&l->config.proxy->addr) &&
	       !endpoint_is_unix(&l->config.addr);
}

void link_proxy_reason(const struct link *l, const char *why, char out[REASON_BYTES])
{
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(out, REASON_BYTES, "proxy %s: %s",
		    endpoint_format(&l->config.proxy->addr, addr), why);
}

/* Writes pending output to the proxy. Returns false if the connection attempt failed. */
static bool send_messages(struct link *l)
{
	while (l->out_pos < l->out.len) {
		size_t written = 0;
		const enum stream_status status = stream_write(&l->stream, l->out.data + l->out_pos,
							       l->out.len - l->out_pos, &written);

		l->out_pos += written;
		if (status == STREAM_WANT_WRITE) {
			ev_io_start(l->config.loop, &l->writer);
			return true;
		}
		if (status != STREAM_OK) {
			link_connect_failed(l, stream_error(&l->stream));
			return false;
		}
	}
	ev_io_stop(l->config.loop, &l->writer);
	link_wipe_out(l);
	return true;
}

/* Does not try the proxy's other addresses, which would give the same error. */
static void fail_with_proxy_error(struct link *l, const char *why)
{
	char text[REASON_BYTES];

	if (l->socks->message[0]) { /* it names its own source */
		text_format(text, sizeof(text), "%s", why);
		l->stream.cause = LINK_CAUSE_PROXY;
	} else {
		link_proxy_reason(l, why, text);
	}
	link_drop(l, LINK_FAILED, ERROR_OTHER, text);
}

/* Returns true while the SOCKS handshake is incomplete. */
static bool handle_proxy_bytes(struct link *l, const uint8_t *bytes, size_t count)
{
	l->out_secret = true;
	switch (socks_feed(l->socks, bytes, count, &l->out)) {
	case SOCKS_CONTINUE:
		return true;
	case SOCKS_CONNECTED:
		link_arm(l, link_timeout_us(l));
		link_start_handshake(l);
		return false;
	case SOCKS_FAILED:
		l->refused = l->socks->refused;
		fail_with_proxy_error(l, l->socks->error);
		return false;
	}
	return false;
}

/* Returns true if bytes were read and the handshake needs more. */
static bool read_reply(struct link *l)
{
	uint8_t bytes[sizeof(l->socks->in)];
	size_t got = 0;
	const enum stream_status status =
	    stream_read(&l->stream, (char *)bytes, socks_wanted(l->socks), &got);

	if (got > 0)
		return handle_proxy_bytes(l, bytes, got);
	if (status == STREAM_CLOSED || status == STREAM_ERROR)
		fail_with_proxy_error(l, status == STREAM_CLOSED ? "it closed the connection"
								 : stream_error(&l->stream));
	return false;
}

void link_continue_proxy(struct link *l)
{
	while (send_messages(l) && read_reply(l))
		;
}

void link_start_proxy(struct link *l)
{
	l->step = STEP_PROXY;
	link_wipe_out(l);
	if (!l->socks)
		l->socks = mem_alloc(sizeof(*l->socks));
	socks_start(l->socks, l->config.proxy, &l->config.addr, &l->out);
	ev_io_start(l->config.loop, &l->reader);
	send_messages(l);
}
