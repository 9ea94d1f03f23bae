/* Fuzzes the state of a give-back dialog, as another redoubt process sends it. */
#include "config.h"

#include <string.h>

#include "features/lost_writes/dialog_state.h"
#include "fuzz.h"

void fuzz_dialog_state(const uint8_t *data, size_t size)
{
	static struct dialog_state state;
	bool is_valid = dialog_state_parse((const char *)data, size, &state);

	FUZZ_ASSERT(!is_valid || state.stage <= GIVE_DONE);
	FUZZ_ASSERT(!strpbrk(state.outcome, "\033\n"));
	FUZZ_ASSERT(state.facts.line_count <= SHEET_LINES_MAX);
	for (size_t i = 0; i < state.facts.line_count; i++) {
		const struct sheet_line *line = &state.facts.lines[i];

		FUZZ_ASSERT(line->health <= HEALTH_CRITICAL);
		FUZZ_ASSERT(!strpbrk(line->label, "\033\n") && !strpbrk(line->text, "\033\n"));
	}
}
