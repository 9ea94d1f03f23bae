/* Fuzzes the decoder of the switchover journal. */
#include "config.h"

#include <stdlib.h>
#include <string.h>

#include "app/switchover/journal_file.h"
#include "actions/switchover/recovery.h"
#include "fuzz.h"

static void check_journal(const struct journal *j)
{
	FUZZ_CLEAN(j->name);
	FUZZ_CLEAN(j->replid);
	FUZZ_ASSERT(j->node_count > 0 && j->node_count <= JOURNAL_NODES_MAX);
	FUZZ_ASSERT(j->setting_count <= JOURNAL_SETTINGS_MAX);
	FUZZ_ASSERT(j->candidate == JOURNAL_NONE || j->candidate < j->node_count);
	FUZZ_ASSERT(!j->nodes[JOURNAL_OLD_MASTER].is_sentinel);
	for (size_t i = 0; i < j->node_count; i++) {
		FUZZ_CLEAN(j->nodes[i].addr.host);
		FUZZ_CLEAN(j->nodes[i].run_id);
	}
	for (const struct journal_setting *s = j->settings; s < j->settings + j->setting_count;
	     s++) {
		FUZZ_ASSERT(s->node < j->node_count && s->key < SETTING_KEYS);
		FUZZ_ASSERT(s->before >= 0 && s->during >= 0);
	}
}

/* A journal that was read is written and read again without a change. */
static void check_round_trip(const struct journal *j)
{
	static struct journal again;
	struct buf first = BUF_INIT, second = BUF_INIT;

	journal_encode(j, &first);
	FUZZ_ASSERT(journal_decode(first.data, first.len, &again));
	journal_encode(&again, &second);
	FUZZ_ASSERT(strcmp(buf_str(&first), buf_str(&second)) == 0);
	buf_free(&first);
	buf_free(&second);
}

/* Nothing is sent to servers that do not answer. */
static void check_repair(const struct journal *j)
{
	struct recovery *r = recovery_new(j, RECOVERY_REPAIR, 1);

	for (size_t i = 0; i < j->node_count; i++)
		r->nodes[i].reach = REACH_DEAD;
	recovery_decide(r, 2);
	FUZZ_ASSERT(r->command_count == 0 && !r->result.is_complete);
	free(r);
}

void fuzz_journal(const uint8_t *data, size_t size)
{
	static struct journal j;
	char *text = fuzz_copy(data, size);

	if (journal_decode(text, size, &j)) {
		check_journal(&j);
		check_round_trip(&j);
		check_repair(&j);
	}
	free(text);
}
