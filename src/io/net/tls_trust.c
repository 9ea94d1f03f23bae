#include "io/net/tls_trust.h"

#include <ctype.h>
#include <dirent.h>
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

/* Fallback CA bundles: OpenSSL's compiled-in path may be wrong on another distribution. */
static const char *const BUNDLES[] = {
    "/etc/ssl/certs/ca-certificates.crt",                /* Debian, Alpine, Arch */
    "/etc/pki/tls/certs/ca-bundle.crt",                  /* RHEL */
    "/etc/pki/ca-trust/extracted/pem/tls-ca-bundle.pem", /* Fedora, later RHEL */
    "/etc/ssl/ca-bundle.pem",                            /* openSUSE */
    "/etc/ssl/cert.pem",                                 /* BSD, macOS */
};

static bool is_hashed_name(const char *name)
{
	for (int i = 0; i < 8; i++)
		if (!isxdigit((unsigned char)name[i]))
			return false;
	return name[8] == '.' && isdigit((unsigned char)name[9]);
}

const char *tls_ca_dir_error(const char *path)
{
	DIR *dir = opendir(path);
	const struct dirent *entry;
	bool found = false;

	if (!dir)
		return errno == ENOENT ? "no such directory" : strerror(errno);
	while (!found && (entry = readdir(dir)))
		found = is_hashed_name(entry->d_name);
	closedir(dir);
	return found ? NULL : "no certificate with a hashed name (openssl rehash makes them)";
}

static bool is_set(const char *variable)
{
	const char *value = getenv(variable);

	return value && value[0];
}

static bool has_default_certificates(void)
{
	return is_set(X509_get_default_cert_file_env()) ||
	       is_set(X509_get_default_cert_dir_env()) ||
	       access(X509_get_default_cert_file(), R_OK) == 0 ||
	       !tls_ca_dir_error(X509_get_default_cert_dir());
}

bool tls_trust_system(SSL_CTX *ctx)
{
	if (SSL_CTX_set_default_verify_paths(ctx) == 1 && has_default_certificates())
		return true;
	for (size_t i = 0; i < sizeof(BUNDLES) / sizeof(*BUNDLES); i++)
		if (SSL_CTX_load_verify_locations(ctx, BUNDLES[i], NULL) == 1)
			return true;
	return false;
}
