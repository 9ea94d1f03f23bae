/* TLS with OpenSSL: what is trusted and shown, and the table of stream
 * functions that a connected plain stream is given for it.
 *
 * TLS 1.2 and later. A server is refused unless its certificate comes from a trusted authority and
 * names whom we asked for. Nothing here blocks or asks at the terminal. */
#ifndef NET_TLS_H
#define NET_TLS_H

#include <stdbool.h>

#include "base/buf.h"
#include "model/facts.h"
#include "io/net/stream.h"

struct tls_options {           /* each may be NULL */
	const char *cacert;    /* file of trusted authorities; neither: the system's */
	const char *cacertdir; /* folder of such, with the hashed names of `openssl rehash` */
	const char *cert;      /* our own, for servers that want one; then its chain */
	const char *key;       /* of cert */
	const char *sni;       /* the name to ask for, and to find in certificates, in place of each
				* server's host: for nodes that announce addresses */
	bool insecure;         /* no verification of any kind */
};

struct tls_context;
typedef struct ssl_session_st tls_session;

const char *tls_library_version(void); /* "OpenSSL 3.0.19 27 Jan 2026" */

/* NULL with the reason in err: which option, which file, what of it. Nothing of o is kept. */
struct tls_context *tls_context_new(const struct tls_options *o, struct buf *err);
/* New streams of c use the certificates of `fresh`, which the caller still frees. */
void tls_context_renew(struct tls_context *c, const struct tls_context *fresh);
/* After the streams that use it. NULL is legal. */
void tls_context_free(struct tls_context *c);

/* Turns a connected plain stream into one of TLS; stream_handshake comes next. host: whom it was
 * asked to reach, a name or a numeric address. STREAM_OK or STREAM_ERROR. */
enum stream_status tls_start(struct stream *s, const struct tls_context *c, const char *host);

/* After tls_start: a certificate that names this host is good as well. A cluster node has a host name and an
 * address, and its certificate may have either. Nothing with --sni, which is the one name for all. */
void tls_accept_also(struct stream *s, const struct tls_context *c, const char *host);

/* After tls_start: limits the stream to TLS 1.2, and resumes `session` unless it is NULL. Only TLS 1.2 resumes without a key
 * exchange. A resumed stream checks no certificate and has no forward secrecy, so it must carry no secret. */
void tls_resume(struct stream *s, tls_session *session);
/* Returns the session for the next tls_resume, which the caller frees. NULL: the stream is plain. */
tls_session *tls_session_of(const struct stream *s);
void tls_session_free(tls_session *session); /* NULL is legal */

/* After a handshake, also one that failed: when the certificates expire, and whether the server's names `host`. False: the
 * stream is plain, or the server has shown none. */
bool tls_certificates(const struct stream *s, const char *host, struct certificate_facts *out);

#endif
