/* One connection to one server: connect, authenticate, ask, read, all without blocking.
 *
 * States: idle -> resolving -> connecting -> authenticating -> up; any -> down (reported once with
 * the reason) -> backoff -> resolving. Deadlines are its own: connect, and the oldest pending reply.
 * A link knows bytes and replies, nothing of the model: the owner gets callbacks. */
#ifndef NET_LINK_H
#define NET_LINK_H

#include <ev.h>
#include <stdbool.h>
#include <stdint.h>

#include "base/endpoint.h"
#include "model/observation.h"
#include "io/net/tls.h"
#include "io/redis/credentials.h"
#include "io/redis/reply.h"

#define LINK_MAX_PENDING 240 /* commands without a reply yet; at most UINT8_MAX */
#define LINK_BACKOFF_MIN_MS 250
#define LINK_BACKOFF_MAX_MS     1000  /* a node that comes back is seen soon: it is what one waits for */
#define LINK_BACKOFF_REFUSED_MS 7000 /* who refuses our password, or is no Redis server */

struct client_list_reply;
struct link;
struct resolved;
struct resolver;
struct socks_proxy;

struct link_callbacks {
	/* State changed: facts as in observation.h; reason in words or NULL. */
	void (*state)(struct link *l, enum link_state state, enum server_error error,
		      const char *reason, void *owner);
	/* A reply to what was asked, or NULL with how it failed (TIMEOUT or LOST). Called once for each
	 * request that link_ask took. tag is the asker's. reply is valid for the call only. */
	void (*reply)(struct link *l, enum question q, const char *arg, uint32_t tag,
		      const struct reply *reply, enum answer failure, int64_t sent_us, int64_t recv_us,
		      void *owner);
	/* A pub/sub message on a subscribed link. */
	void (*message)(struct link *l, const char *channel, size_t channel_len,
			const char *payload, size_t payload_len, void *owner);
	/* The name of the master whose set the node belongs to by now, or NULL: credentials go by it. */
	const char *(*master)(void *owner);
	/* Returns a link that is logged in to a data node on this Sentinel's host, or NULL. May be NULL. */
	const struct link *(*neighbour)(void *owner);
	/* What comes after link_take_bytes, in pieces of any length. data is wiped after the call. */
	void (*bytes)(struct link *l, const char *data, size_t len, void *owner);
	/* A host name was looked up. May be NULL. */
	void (*resolved)(struct link *l, const struct resolved *addrs, void *owner);
};

struct link_config {
	struct ev_loop *loop;
	struct resolver *resolver;           /* shared */
	struct credentials *credentials;     /* shared, outlives the link */
	const char *master;                  /* from credentials_own_master; used without callbacks.master */
	struct endpoint addr;                /* where to dial */
	struct endpoint identity;            /* whom: credentials and the certificate's name are by
					      * it, whatever a map dials; unset: addr */
	char hostname[ENDPOINT_HOST_BYTES];  /* that a cluster node announces: its certificate may have
					      * this or identity's; "" none */
	enum credential_kind credential_kind;
	bool try_both_credentials;           /* kind of node not known yet */
	bool doubts_kind;                    /* the other kind uses TLS, and the server may be of that kind */
	int64_t timeout_ms;                  /* connect and reply */
	bool subscribe;                      /* PSUBSCRIBE * after authentication */
	bool hello;                          /* with subscribe: only the Sentinels' hello channel */
	bool is_bulk;                        /* LINK_MAX_PENDING does not apply: the owner limits its commands */
	bool keeps_lists_intact;             /* the owner hides passwords in lists itself: it must ask about their keys */
	bool is_brief;                       /* for one look: needs no keep-alive */
	bool handshake_only;                 /* up after the TLS handshake, without a command */
	bool knocks_only;                    /* up at the answer to QUIT, which needs no login */
	bool resumes_tls;                    /* only with knocks_only: see tls_resume */
	tls_session *tls_session;            /* the one to resume, or NULL; outlives the link */
	unsigned first_address;              /* which address of a name to try first, modulo their number */
	const struct socks_proxy *proxy;     /* shared, outlives the link; NULL, or its address unset: none */
	/* Shared, outlives the link; NULL: plain, as Unix sockets always are. */
	const struct tls_context *tls;
	struct link_callbacks callbacks;
	void *owner;
};

struct link *link_new(const struct link_config *config); /* starts to connect at the next turn */
/* Makes a link to the same server that sends no command. Its owner frees it at the first report from LINK_UP on. */
struct link *link_new_handshake(const struct link *like, const struct link_callbacks *callbacks);
/* Makes such a link that also logs in. */
struct link *link_new_twin(const struct link *like, const struct link_callbacks *callbacks);
/* Makes a link to the same server that only sends QUIT. */
struct link *link_new_knock(const struct link *like, const struct endpoint *other_addr, const struct link_callbacks *callbacks);
/* Lets a new link of link_new_knock resume `session` (see tls_resume). `session` may be NULL, and must outlive the link. */
void link_resume_tls(struct link *l, tls_session *session);
/* Returns the TLS session, which the caller frees. NULL unless the link is up and link_resume_tls was called. */
tls_session *link_tls_session(const struct link *l);
/* Closes without callbacks. Safe inside callbacks (freed after the turn). NULL is legal. */
void link_free(struct link *l);
/* The same for a connection that another process keeps open. */
void link_hand_over(struct link *l);
/* Commands on this connection are never delivered after it was closed, or after this process has died. Without this, the
 * kernel sends them when the network is back, even minutes later. */
void link_reset_on_close(struct link *l);
/* Drops the connection, and connects again. */
void link_reconnect(struct link *l);
/* Waits extra_ms longer for each reply. The extension expires unless it is renewed within that time. */
void link_extend_timeout(struct link *l, int64_t extra_ms);
bool link_is_up(const struct link *l);
/* The last attempt got as far as a socket: neither a name look-up nor a limit of our own has stopped it. */
bool link_has_dialled(const struct link *l);
/* The last attempt got as far as a connection: what failed then was the handshake or later. */
bool link_reached(const struct link *l);
/* One whole command as the server reads it, as link_ask_argv for words that may be any bytes. It is wiped once it is sent. */
bool link_ask_wire(struct link *l, const char *command, size_t len, uint32_t tag);
/* Queues a question; all that is queued in one turn of the loop leaves in one write. False when the link is not
 * up or has too many pending: nothing is called back then. */
bool link_ask(struct link *l, enum question q, const char *arg, uint32_t tag);
/* Any command; comes back through the reply callback with question ASK_ACTION. */
bool link_ask_argv(struct link *l, int argc, const char *const *argv, uint32_t tag);
/* From within the reply callback: what follows this reply on this connection are no replies, but bytes for the
 * callback of that name, and nothing can be asked any more. The next connection begins as any other. */
void link_take_bytes(struct link *l);
/* After link_take_bytes. An empty line refreshes a replica's ACK time, but not its offset (networking.c:processInlineBuffer). */
void link_send_newline(struct link *l);
bool link_has_pending(const struct link *l, enum question q); /* the same question still unanswered */
size_t link_pending_count(const struct link *l, enum question q);
int64_t link_waits_ms(struct link *l); /* for the answer to its oldest request; 0: none was sent */
/* Takes effect at the next connect. NULL: plain. */
void link_set_tls(struct link *l, const struct tls_context *tls);
void link_set_doubts_kind(struct link *l, bool doubts_kind);
void link_set_hostname(struct link *l, const char *hostname);
void link_set_credential_kind(struct link *l, enum credential_kind kind);
/* Lets every later connection to `node` log in as this one did. Does nothing while the kind of node is unknown. */
void link_share_login(const struct link *l, const struct endpoint *node);
/* Its credentials were refused, and others are known by now that it tries next, or is trying. */
bool link_tries_others(const struct link *l);
void link_retry_now(struct link *l);         /* ends the backoff */
/* Ends the backoff of all links whose login was refused before these credentials changed. */
void link_retry_logins(const struct credentials *c);
bool link_retries_login(const struct credentials *c); /* one of those attempts has no result yet */
const struct endpoint *link_addr(const struct link *l);
bool link_is_tls(const struct link *l);
/* What the handshake showed, for the report that ends an attempt. NULL: at other times, or no certificate was shown. */
const struct certificate_facts *link_certificate(const struct link *l);
/* It is up, and would be for anybody: neither encrypted nor with a password. */
bool link_is_open(const struct link *l);
/* What the last report of trouble was about. */
enum link_cause link_cause(const struct link *l);
const char *link_user(const struct link *l); /* as whom it is logged in; "default" */
size_t link_login(const struct link *l);     /* that the server needed; else CREDENTIALS_NO_LOGIN */
int64_t link_up_us(const struct link *l);    /* since when it is up */
/* Gives the kind CLIENT_REDOUBT to that server's clients that are unnamed links of this process.
 * Links through a proxy are not found, because the server sees the proxy's address. */
void link_mark_own(const struct link *to_server, struct client_list_reply *clients);
uint64_t link_request_count(const struct link *l);
uint64_t link_bytes_out(const struct link *l);
int link_fd(const struct link *l); /* for a process that is to keep the connection open; -1: none */

/* Loads what a request or a reply needs: base/cpu_cache.h. Accepts NULL. */
void link_warm(const struct link *l);

#endif
