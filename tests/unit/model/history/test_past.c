/* Tests the insertion of past events into a log that is already being written out. */
#include "config.h"

#include "base/text.h"
#include "model/history/past.h"
#include "model/store.h"
#include "output/output.h"
#include "tests/unit/helpers/observe.h"

static size_t insert(struct model *m, enum event_kind kind, const char *addr, int64_t at_ms,
		     size_t count)
{
	struct event_source source = {"redoubt", at_ms};
	struct event events[4];

	for (size_t i = 0; i < count; i++)
		events[i] = (struct event){.kind = kind,
					   .mono_ms = at_ms + 1500 * (int64_t)i,
					   .name = "",
					   .deployment = "",
					   .subject = "",
					   .addr = addr,
					   .detail = "",
					   .about = "",
					   .others = "",
					   .sources = &source,
					   .source_count = 1};
	return past_add_events(m, events, count);
}

static void assert_ordered(const struct event_log *log)
{
	for (size_t i = 1; i < event_log_count(log); i++) {
		assert_true(event_log_at(log, i - 1)->mono_ms <= event_log_at(log, i)->mono_ms);
		assert_ptr_equal(event_log_from(log, event_log_at(log, i)->seq),
				 event_log_at(log, i));
	}
}

static size_t occurrences(const char *text, const char *word)
{
	size_t count = 0;

	for (; (text = strstr(text, word)); text++)
		count++;
	return count;
}

/* The ring wraps several times. */
static void each_event_is_written_once(void **state)
{
	struct model *m = model_new(64);
	struct event_stream stream = {.next_seq = 1};
	uint32_t seed = 1;

	(void)state;
	for (int round = 0; round < 200; round++) {
		struct buf out = BUF_INIT;
		size_t count = 1 + (seed >> 8) % 4;
		int64_t at_ms = 1000LL * round - (seed >> 12) % 30000;
		char addr[32];

		text_format(addr, sizeof(addr), "past:%d.", round);
		model_tick(m, 1000LL * round + 5000, 0);
		model_event(m, &(struct event_args){.kind = EVENT_NOTE, .detail = "live"});
		assert_int_equal(insert(m, EVENT_SDOWN, addr, at_ms, count), count);
		assert_int_equal(insert(m, EVENT_SDOWN, addr, at_ms, count), 0);
		assert_ordered(model_events(m));
		event_stream_pump(&stream, m, FORMAT_TEXT, 0, true, &out);
		assert_int_equal(occurrences(out.data, addr), count);
		assert_int_equal(occurrences(out.data, "live"), 1);
		assert_int_equal(occurrences(out.data, "\n"), count + 1);
		buf_free(&out);
		seed = (uint32_t)(seed * UINT64_C(1664525) + 1013904223);
	}
	model_free(m);
}

static void a_logged_event_replaces_the_inferred_one(void **state)
{
	struct model *m = model_new(64);

	(void)state;
	insert(m, EVENT_SDOWN, "a:1", 4500, 1);
	insert(m, EVENT_BEFORE, "a:1", 5000, 1);
	assert_int_equal(insert(m, EVENT_RESTARTED, "a:1", 4000, 1), 0);
	assert_int_equal(insert(m, EVENT_BEFORE, "a:1", 5000, 1), 0);
	assert_int_equal(event_log_at(model_events(m), 0)->kind, EVENT_RESTARTED);
	assert_ordered(model_events(m));
	model_free(m);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(each_event_is_written_once),
	    cmocka_unit_test(a_logged_event_replaces_the_inferred_one),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
