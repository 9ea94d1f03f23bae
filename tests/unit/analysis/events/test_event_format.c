/* Tests event descriptions and the shortening of addresses. */
#include "config.h"

#include "analysis/events/event_format.h"
#include "tests/unit/helpers/observe.h"
#include "io/recording/legacy_fields.h"

static const char *describe(const struct event *e, char out[static EVENT_DESCRIPTION_BYTES])
{
	struct model *m = model_new(10);

	event_describe(m, e, out);
	model_free(m);
	return out;
}

/* Builds an event as it is loaded from a recording of version 0.1.0. */
static struct event event_of(enum event_kind kind, const char *detail)
{
	struct event e = {.kind = kind,
			  .name = event_kind_info(kind)->name,
			  .subject = "mymaster",
			  .addr = "10.0.0.1:6379",
			  .detail = detail};

	legacy_fill_event(&e);
	return e;
}

/* No description may contain template syntax, whatever the event's detail is. */
static void every_event_kind_has_description(void **state)
{
	static const char *const details[] = {"", "quorum 2/2", "replica", "sentinel x"};
	char text[EVENT_DESCRIPTION_BYTES];

	(void)state;
	for (int kind = EVENT_UNKNOWN; kind < EVENT_KIND_COUNT; kind++)
		for (size_t i = 0; i < 4; i++) {
			const struct event e = event_of((enum event_kind)kind, details[i]);

			describe(&e, text);
			if (details[i][0])
				assert_true(text[0] != '\0');
			assert_null(strpbrk(text, "@=#[]"));
		}
}

static void event_descriptions_match_expected_text(void **state)
{
	static const struct {
		enum event_kind kind;
		const char *detail, *want;
	} cases[] = {
	    {EVENT_ODOWN, "quorum 2/2", "10.0.0.1:6379 is down: 2 Sentinels agree, 2 needed"},
	    {EVENT_ODOWN, "", "10.0.0.1:6379 is down: enough Sentinels agree"},
	    {EVENT_SLAVE, "replica", "replica 10.0.0.1:6379 found"},
	    {EVENT_SENTINEL, "sentinel", "Sentinel 10.0.0.1:6379 found"},
	    {EVENT_SWITCH_MASTER, "new master 10.0.0.2:6379",
	     "clients are sent to 10.0.0.2:6379 (was 10.0.0.1:6379)"},
	    {EVENT_FAILOVER_END, "", "failover done: 10.0.0.1:6379 was replaced"},
	    {EVENT_OWN_ROLE_CHANGED, "reset: replica -> master",
	     "10.0.0.1:6379 left the cluster: reset, it knows no other node"},
	    {EVENT_OWN_ROLE_CHANGED, "master -> replica", "10.0.0.1:6379 became a replica"},
	    {EVENT_DISAGREEMENT, "a second master beside 10.0.0.2:6379",
	     "10.0.0.1:6379 is a second master beside 10.0.0.2:6379"},
	    {EVENT_WRITES_REFUSED, "full: maxclients reached",
	     "10.0.0.1:6379 refuses new clients: full: maxclients reached"},
	    {EVENT_ROLE_CHANGE_BAD, "replica new reported role is master",
	     "10.0.0.1:6379 has an unexpected role: new reported role is master"},
	};
	char text[EVENT_DESCRIPTION_BYTES];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		const struct event e = event_of(cases[i].kind, cases[i].detail);

		assert_string_equal(describe(&e, text), cases[i].want);
	}
}

static void description_counts_reporting_sentinels(void **state)
{
	struct event e = event_of(EVENT_SDOWN, "");
	char text[EVENT_DESCRIPTION_BYTES];

	(void)state;
	e.source_total = 1;
	assert_string_equal(describe(&e, text), "a Sentinel cannot reach 10.0.0.1:6379");
	e.source_total = 3;
	assert_string_equal(describe(&e, text), "3 Sentinels cannot reach 10.0.0.1:6379");
	e.kind = EVENT_SDOWN_OVER;
	assert_string_equal(describe(&e, text), "3 Sentinels reach 10.0.0.1:6379 again");
}

/* A detail that exceeds the buffer is cut at a UTF-8 character boundary. */
static void long_details_are_cut(void **state)
{
	char detail[3 * EVENT_DESCRIPTION_BYTES] = "", text[EVENT_DESCRIPTION_BYTES],
			clean[EVENT_DESCRIPTION_BYTES];
	const struct event e = event_of(EVENT_NOTE, detail);

	(void)state;
	for (size_t i = 0; i + 2 < sizeof(detail); i += 2)
		memcpy(detail + i, "\xc3\xa9", 3);
	describe(&e, text);
	assert_true(strlen(text) >= EVENT_DESCRIPTION_BYTES - 3);
	text_clean(clean, sizeof(clean), text, strlen(text));
	assert_string_equal(text, clean);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_event_kind_has_description),
	    cmocka_unit_test(event_descriptions_match_expected_text),
	    cmocka_unit_test(description_counts_reporting_sentinels),
	    cmocka_unit_test(long_details_are_cut),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
