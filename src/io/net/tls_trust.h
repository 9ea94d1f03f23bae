/* Loads the system's CA certificates, wherever the distribution keeps them, and checks CA
 * directories. */
#ifndef NET_TLS_TRUST_H
#define NET_TLS_TRUST_H

#include <openssl/ssl.h>
#include <stdbool.h>

/* Loads the system's CA certificates into ctx. Tries SSL_CERT_FILE and SSL_CERT_DIR, then OpenSSL's
 * default location, then the usual bundle files. Returns false if there are no certificates. */
bool tls_trust_system(SSL_CTX *ctx);

/* Checks a directory of CA certificates. Returns NULL if OpenSSL can find a certificate there, and
 * otherwise the reason why it cannot. */
const char *tls_ca_dir_error(const char *path);

#endif
