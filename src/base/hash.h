/*
 * The general-purpose hash: 64-bit FNV-1a. Key frames store some of its values, and redoubt
 * processes exchange others, so it must not change.
 *
 * It does not resist chosen input. Tables of clients' keys use SipHash instead (key_table.h).
 */
#ifndef BASE_HASH_H
#define BASE_HASH_H

#include <stdint.h>
#include <string.h>

#define HASH_INIT UINT64_C(0xcbf29ce484222325)

/* Adds one byte, or a whole number in one step. */
static inline uint64_t hash_add(uint64_t hash, uint64_t value)
{
	return (hash ^ value) * UINT64_C(0x100000001b3);
}

static inline uint64_t hash_bytes(uint64_t hash, const char *data, size_t len)
{
	for (size_t i = 0; i < len; i++)
		hash = hash_add(hash, (unsigned char)data[i]);
	return hash;
}

static inline uint64_t hash_text(uint64_t hash, const char *text)
{
	return hash_bytes(hash, text, strlen(text));
}

/* Includes the final NUL, so that the fields "ab", "c" differ from "a", "bc". */
static inline uint64_t hash_field(uint64_t hash, const char *text)
{
	return hash_bytes(hash, text, strlen(text) + 1);
}

#endif
