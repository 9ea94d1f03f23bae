#include "io/redis/sha256.h"

#define OPENSSL_SUPPRESS_DEPRECATED
#include <openssl/sha.h>

/* SHA256() and EVP load OpenSSL 3's providers first: 2 MB, and milliseconds before the first data. */
void sha256_of(const char *data, size_t len, unsigned char out[static SHA256_BYTES])
{
#ifdef OPENSSL_NO_DEPRECATED_3_0
	SHA256((const unsigned char *)data, len, out);
#else
	SHA256_CTX ctx;

	SHA256_Init(&ctx);
	SHA256_Update(&ctx, data, len);
	SHA256_Final(out, &ctx);
#endif
}
