#include "base/host_name.h"

#include <arpa/inet.h>
#include <ctype.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>

#include "base/endpoint.h"
#include "base/text.h"

bool host_name_is_valid(const char *name)
{
	bool has_letter = false;

	for (const char *at = name; *at; at++) {
		if (!isalnum((unsigned char)*at) && !strchr(".-_", *at))
			return false;
		has_letter |= isalpha((unsigned char)*at) != 0;
	}
	return has_letter && isalnum((unsigned char)name[0]) && strlen(name) < ENDPOINT_HOST_BYTES;
}

/* True if the numbers follow each other in the name, with one character between two of them. */
static bool has_numbers(const char *name, const unsigned *numbers, size_t count, int base)
{
	for (const char *start = name; *start; start++) {
		const char *at = start;
		size_t found = 0;
		char *end;

		if (start > name && isdigit((unsigned char)start[-1]))
			continue;
		while (found < count && isxdigit((unsigned char)*at) &&
		       strtoul(at, &end, base) == numbers[found] && end > at) {
			at = end + (*end != '\0');
			found++;
		}
		if (found == count)
			return true;
	}
	return false;
}

/* As in ip-10-0-3-17, 17.3.0.10.example.net, host010000003017 and ip-0a000311. */
static bool spells_ipv4(const char *name, const unsigned char *b)
{
	char decimal[16], hex[16];

	text_format(decimal, sizeof(decimal), "%03u%03u%03u%03u", b[0], b[1], b[2], b[3]);
	text_format(hex, sizeof(hex), "%02x%02x%02x%02x", b[0], b[1], b[2], b[3]);
	return has_numbers(name, (unsigned[]){b[0], b[1], b[2], b[3]}, 4, 10) ||
	       has_numbers(name, (unsigned[]){b[3], b[2], b[1], b[0]}, 4, 10) ||
	       text_contains(name, decimal) || text_contains(name, hex);
}

/* As in 2001-db8--17, 2001-db8-0-0-0-0-0-17, and the 32 digits in a row. */
static bool spells_ipv6(const char *name, const unsigned char *b)
{
	char dashed[INET6_ADDRSTRLEN] = "", hex[33] = "";
	unsigned groups[8];

	for (size_t i = 0; i < 8; i++) {
		groups[i] = b[2 * i] * 256U + b[2 * i + 1];
		text_append(hex, sizeof(hex), "%04x", groups[i]);
	}
	inet_ntop(AF_INET6, b, dashed, sizeof(dashed));
	for (char *at = dashed; (at = strchr(at, ':'));)
		*at = '-';
	return has_numbers(name, groups, 8, 16) || text_contains(name, dashed) ||
	       text_contains(name, hex);
}

bool host_name_is_useful(const char *name, const char *address)
{
	unsigned char bytes[16];

	if (!host_name_is_valid(name) || strncasecmp(name, "localhost", strlen("localhost")) == 0)
		return false;
	if (inet_pton(AF_INET, address, bytes) == 1)
		return !spells_ipv4(name, bytes);
	return inet_pton(AF_INET6, address, bytes) == 1 && !spells_ipv6(name, bytes);
}
