#include "io/net/tls_names.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <openssl/x509v3.h>
#include <string.h>
#include <sys/socket.h>

#include "base/text.h"

#define NAME_BYTES_MAX 256
#define LISTED_BYTES   120 /* more names are only counted */

bool tls_name_is_address(const char *name)
{
	unsigned char binary[16];

	return inet_pton(AF_INET, name, binary) == 1 || inet_pton(AF_INET6, name, binary) == 1;
}

/* Returns false if the name was left out. */
static bool add_name(char *out, const ASN1_STRING *value, bool is_address)
{
	const unsigned char *bytes = ASN1_STRING_get0_data(value);
	size_t len = (size_t)ASN1_STRING_length(value);
	char name[NAME_BYTES_MAX] = "";

	if (!is_address)
		text_clean(name, sizeof(name), (const char *)bytes, len);
	else if (len == 4 || len == 16)
		inet_ntop(len == 4 ? AF_INET : AF_INET6, bytes, name, sizeof(name));
	if (!name[0] || (out[0] && strlen(out) + strlen(name) > LISTED_BYTES))
		return false;
	text_append(out, TLS_NAMES_BYTES, "%s%s%s", out[0] ? ", " : "",
		    !is_address && tls_name_is_address(name) ? "the name " : "", name);
	return true;
}

void tls_names_of(X509 *cert, char out[TLS_NAMES_BYTES])
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
	const X509_NAME *subject = X509_get_subject_name(cert);
	int common = X509_NAME_get_index_by_NID(X509_get_subject_name(cert), NID_commonName, -1);
	int more = 0;

	out[0] = '\0';
	for (int i = 0; i < sk_GENERAL_NAME_num(names); i++) {
		int type;
		const ASN1_STRING *value =
		    GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);

		if (type == GEN_DNS || type == GEN_IPADD)
			more += !add_name(out, value, type == GEN_IPADD);
	}
	GENERAL_NAMES_free(names);
	if (!out[0] && common >= 0 &&
	    add_name(out, X509_NAME_ENTRY_get_data(X509_NAME_get_entry(subject, common)), false))
		text_append(out, TLS_NAMES_BYTES, " (CN only)");
	if (!out[0])
		text_append(out, TLS_NAMES_BYTES, "no name");
	else if (more > 0)
		text_append(out, TLS_NAMES_BYTES, " and %d more", more);
}

bool tls_names_misplace_address(X509 *cert, const char *host)
{
	return tls_name_is_address(host) &&
	       X509_check_host(cert, host, 0, X509_CHECK_FLAG_NO_WILDCARDS, NULL) == 1;
}

bool tls_names_include_address(X509 *cert)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);
	bool found = false;

	for (int i = 0; i < sk_GENERAL_NAME_num(names); i++)
		found |= sk_GENERAL_NAME_value(names, i)->type == GEN_IPADD;
	GENERAL_NAMES_free(names);
	return found;
}

static bool is_plain_name(const char *name, size_t len)
{
	for (size_t i = 0; i < len; i++) {
		unsigned char c = (unsigned char)name[i];

		if (!(c < 128 && isalnum(c)) && !(i > 0 && (c == '.' || c == '-' || c == '_')))
			return false;
	}
	return true;
}

void tls_names_suggest(X509 *cert, char *out, size_t size)
{
	GENERAL_NAMES *names = X509_get_ext_d2i(cert, NID_subject_alt_name, NULL, NULL);

	out[0] = '\0';
	for (int i = 0; !out[0] && i < sk_GENERAL_NAME_num(names); i++) {
		int type;
		const ASN1_STRING *value =
		    GENERAL_NAME_get0_value(sk_GENERAL_NAME_value(names, i), &type);

		if (type != GEN_DNS)
			continue;
		const char *name = (const char *)ASN1_STRING_get0_data(value);
		size_t len = (size_t)ASN1_STRING_length(value);

		if (len < size && is_plain_name(name, len))
			text_clean(out, size, name, len);
		if (tls_name_is_address(out))
			out[0] = '\0';
	}
	GENERAL_NAMES_free(names);
}
