/* A hash table from strings to a number. NULL is an empty table. */
#ifndef BASE_STRING_MAP_H
#define BASE_STRING_MAP_H

#include <stddef.h>

struct string_map;

/* Returns the key's value, or 0. */
size_t string_map_get(const struct string_map *map, const char *key);
/* Returns the place of the key's value. A new key is copied, and starts at 0. */
size_t *string_map_put(struct string_map **map, const char *key);
void string_map_free(struct string_map *map);

#endif
