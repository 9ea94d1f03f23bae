/* What the files of a link share: its state, and the steps that lead from one to another. */
#ifndef NET_LINK_PRIVATE_H
#define NET_LINK_PRIVATE_H

#include "base/buf.h"
#include "io/net/link.h"
#include "io/net/socks.h"
#include "io/net/stream.h"

#define REASON_BYTES WITH_ADDRESSES(1, 160)

enum step {
	STEP_BACKOFF,
	STEP_RESOLVING,
	STEP_CONNECTING,
	STEP_PROXY,
	STEP_HANDSHAKE,
	STEP_GREETING,
	STEP_SUBSCRIBING,
	STEP_READY,
};

#define LINK_PAUSED_US 1000000 /* between the answers to what was sent together */

enum request_kind { REQUEST_ASKED, REQUEST_AUTH, REQUEST_PING, REQUEST_SUBSCRIBE, REQUEST_TRIAL, REQUEST_KIND };

struct request {
	int64_t sent_us;  /* 0: still in the output buffer */
	uint32_t tag;
	uint8_t kind;     /* enum request_kind */
	uint8_t question;
	bool expired;     /* its asker was told TIMEOUT: a late reply is dropped */
	char arg[MASTER_NAME_BYTES];
};

/* Whom a link takes the server for: that decides which credentials are tried. */
struct guise {
	enum credential_kind kind;
	bool both;
	unsigned generation; /* of the credentials */
	const char *master; /* the credentials' own; NULL: its set has no pair of its own */
};

/* What the links of one loop share. */
struct hub {
	struct hub *next;
	struct ev_loop *loop;
	unsigned links;
	ev_prepare flush;
	struct link *dirty; /* links with something to write that was not tried yet */
	uint32_t random;
};

struct link {
	struct link_config config;
	int64_t extra_us, extra_until_us; /* link_extend_timeout */
	struct hub *hub;
	struct link *dirty_next, **dirty_prev; /* dirty_prev NULL: not in the list */
	struct link *own_next, **own_prev;     /* among all links: link_own.c */
	unsigned depth;
	bool freed;

	enum step step;
	enum link_state shown;
	enum server_error shown_error;
	char *shown_reason; /* owned; NULL: none */

	struct stream stream;
	uint32_t connection;     /* number of the present one, to notice that it went away */
	bool dialled;            /* this attempt got a socket, and an address for it */
	bool reached;            /* this attempt led to a connection */
	bool refused;            /* this attempt met nobody at the server's port */
	bool was_reset;          /* the last attempt was reset, which has not been reported */
	bool answered;           /* this connection was up */
	bool paused;             /* this one had an answer to the trial, and none to the greeting yet */
	bool kind_asked;         /* RESET was sent in this attempt, to choose the password */
	bool awaits_kind;        /* ... on this connection, and has no reply yet */
	bool seems_sentinel;     /* ... and was rejected */
	bool has_shown_kind;     /* this connection had those replies, so seems_sentinel is its server's */
	bool asked_nothing;      /* this one was served without a password */
	bool was_up;             /* some connection was: what is dialled is what we take it for */
	bool heard_bytes;        /* this connection had some, whatever they were */
	bool behind;             /* the last INFO came after its time-out */
	bool must_reconnect; /* when its timer fires */
	bool takes_bytes;        /* the server sends no replies on this one any more */
	bool has_certificate;    /* this attempt was shown one, and has not ended yet */
	struct certificate_facts certificate;
	bool read_wants_write, write_wants_read;
	ev_io reader, writer;
	ev_timer timer;          /* whatever the step waits for */
	int64_t up_us, silent_us, heard_us;
	unsigned attempts;       /* since it was last up for long enough */

	struct resolver_query *query;
	struct resolved *addrs;  /* while connecting; owned */
	size_t addr_index;
	struct socks *socks;     /* in STEP_PROXY; owned, NULL where there is no proxy */
	struct guise guise;      /* of this connection: what is learnt meanwhile holds from the next one on */
	size_t candidate;        /* which credentials are tried */
	size_t login;            /* the same, from credentials_login */
	struct buf refusal;      /* the server's words on the last one refused */

	struct reply_reader *parser;
	char hidden[CREDENTIALS_HIDDEN_BYTES]; /* what the reply at hand says instead */
	struct buf out;
	size_t out_pos;
	bool out_secret;         /* out holds, or held, an AUTH */

	struct request *ring;    /* owned; ring_cap is a power of two */
	size_t ring_cap, ring_head, ring_count;
	size_t unsent;           /* the last so many were not written yet */
	uint64_t request_count;
	uint8_t asked[ASK_COUNT]; /* pending and not expired, by question */
	uint64_t bytes_out;
};

/* link.c: reports, and the way down. */

/* Around each entry from the loop: a link freed inside is destroyed when the last one is left. */
void link_enter(struct link *l);
void link_leave(struct link *l);
void link_arm(struct link *l, int64_t after_us);
void link_report(struct link *l, enum link_state state, enum server_error error,
		 const char *reason);
/* Closes the connection, reports why, fails what is pending, and waits for the next attempt. */
void link_drop(struct link *l, enum link_state state, enum server_error error, const char *reason);
void link_lost(struct link *l, const char *reason); /* was up or not */

/* As the deployment names it: what a map dials instead is nobody's name. */
const struct endpoint *link_identity(const struct link *l);

/* link_connect.c */

void link_begin(struct link *l); /* an attempt, from the name on */
void link_connected(struct link *l);
void link_start_handshake(struct link *l); /* with the server */
void link_continue_handshake(struct link *l);
/* Tries the next address, or drops the link with this reason. */
void link_connect_failed(struct link *l, const char *reason);
void link_handshake_late(struct link *l);

/* It is known by now that other credentials are right than those that this connection tried. */
bool link_knows_better(const struct link *l);
void link_on_auth_reply(struct link *l, const struct reply *reply);
void link_on_kind_reply(struct link *l, const struct reply *reply);
void link_on_trial_reply(struct link *l, const struct reply *reply);
void link_on_ping_reply(struct link *l, const struct reply *reply);
void link_on_subscribe_reply(struct link *l, const struct reply *reply);
bool link_turned_away(struct link *l, enum server_error error, const struct reply *reply);

/* link_proxy.c: through a proxy to the server. */

/* ssh -D says that it is connected before it is. */
#define PROXY_CLOSED_LINK "closed without a reply: it may not reach the server, or one side wants TLS (--tls)"

bool link_has_proxy(const struct link *l);
void link_start_proxy(struct link *l);
void link_continue_proxy(struct link *l);
/* "proxy HOST:PORT: why" */
void link_proxy_reason(const struct link *l, const char *why, char out[REASON_BYTES]);

/* link_io.c */

int64_t link_timeout_us(const struct link *l);
/* The caller has appended, or appends in this turn, the command's bytes to out. */
void link_push_request(struct link *l, enum request_kind kind, enum question q, const char *arg,
		       uint32_t tag);
void link_send_ping(struct link *l);
void link_fail_requests(struct link *l, enum answer failure);
void link_unmark_dirty(struct link *l);
void link_check_deadline(struct link *l);
const char *link_seconds_text(int64_t ms, char out[32]);

void link_read_held(struct link *l); /* what the stream has already taken from the socket */
void link_flush(struct link *l);
void link_wipe_out(struct link *l);
/* "what: the server's words", cleaned. */
void link_reason_from_reply(char out[REASON_BYTES], const char *what, const struct reply *reply);
void link_on_readable(struct ev_loop *loop, ev_io *w, int events);
void link_on_writable(struct ev_loop *loop, ev_io *w, int events);

/* link_own.c */
void link_own_add(struct link *l);
void link_own_remove(struct link *l);

#endif
