/* SHA-256 without the cost of starting OpenSSL. */
#ifndef REDIS_SHA256_H
#define REDIS_SHA256_H

#include <stddef.h>

#define SHA256_BYTES 32

void sha256_of(const char *data, size_t len, unsigned char out[static SHA256_BYTES]);

#endif
