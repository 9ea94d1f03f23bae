/* Fuzzes the parser of the nodes file. */
#include "config.h"

#include <string.h>

#include "fuzz.h"
#include "model/inventory/inventory.h"

void fuzz_inventory(const uint8_t *data, size_t size)
{
	struct inventory inv = {.entries = NULL};
	struct buf err = BUF_INIT;
	bool ok = inventory_parse(&inv, (const char *)data, size, &err);

	FUZZ_ASSERT(ok == (err.len == 0));
	for (size_t i = 0; ok && i < inv.count; i++) {
		const struct inventory_entry *e = &inv.entries[i];

		FUZZ_ASSERT(inventory_find(&inv, e->first.host, e->first.port) == e);
		for (size_t k = 0; k < NODE_LABEL_COUNT; k++)
			FUZZ_ASSERT(!e->labels[k] || (strlen(e->labels[k]) <= NODE_LABEL_MAX &&
						      !strpbrk(e->labels[k], "\033\r\n")));
	}
	inventory_done(&inv);
	buf_free(&err);
}
