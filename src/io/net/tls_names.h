/* Lists the host names and addresses that a certificate is issued for. */
#ifndef NET_TLS_NAMES_H
#define NET_TLS_NAMES_H

#include <openssl/x509.h>
#include <stdbool.h>

#define TLS_NAMES_BYTES 300

/* Writes "a, b and 2 more", safe for a terminal and never empty. */
void tls_names_of(X509 *cert, char out[TLS_NAMES_BYTES]);
/* Writes the first DNS name that works after --sni, and is safe to paste into a shell; or "". */
void tls_names_suggest(X509 *cert, char *out, size_t size);
bool tls_names_include_address(X509 *cert);
/* True if `host` is an IP address that the certificate lists as a name. Only an IP entry matches it. */
bool tls_names_misplace_address(X509 *cert, const char *host);
bool tls_name_is_address(const char *name);

#endif
