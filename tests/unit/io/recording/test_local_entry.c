/* Local facts in recordings, in the current format and in older ones. */
#include "config.h"

#include "tests/unit/helpers/recorded.h"

#include "io/recording/local_entry.h"
#include "io/recording/recording_entry.h"

#define OLD(name_, stage_, command_)                                                               \
	{                                                                                          \
		.stage = (stage_), .name = {name_}, .subject = "zone", .command = (command_),      \
		.operator_name = "op", .outcome = "text"                                           \
	}

static const struct sample {
	enum question question;
	union local_facts facts;
	struct action_facts old; /* as formats 1 to 4 store the facts */
} samples[] = {
    {ASK_NOTE, {.note = {"zone", "text", "op"}}, OLD("note", ACTION_VERIFIED, "")},
    {ASK_ACK, {.ack = {60, "op"}}, OLD("ack", ACTION_VERIFIED, "60")},
    {ASK_ON_ALERT, {.on_alert = {true, "text"}}, OLD("on-alert", ACTION_FAILED, "")},
    {ASK_WRITE_PAUSE, {.write_pause = {"zone", 250}}, OLD("waited", ACTION_FAILED, "250")},
    {ASK_ROLL_LINE, {.roll = {"line", true}}, OLD("roll", ACTION_ACCEPTED, "line")},
    {ASK_UNFINISHED, {.unfinished_wall_ms = 1234}, OLD("unfinished", ACTION_VERIFIED, "1234")},
    {ASK_POLL_LAG, {.poll_lag_ms = 500}, OLD("poll-lag", ACTION_VERIFIED, "500")},
    {ASK_LABEL, {.label = {"zone", "eu"}}, OLD("label", ACTION_VERIFIED, "eu")},
    {ASK_ADD_TARGET, {.target = {"::1", 6379}}, OLD("add-target", ACTION_VERIFIED, "[::1]:6379")},
    {.question = ASK_DROP_TARGET, .old = OLD("drop-target", ACTION_VERIFIED, "")},
    {.question = ASK_SAVED_ACK,
     .facts.saved_ack = {WALL, WALL + 1, HEALTH_WARNING, "lag", "my shop", "a:1", "op from b"}},
};
#define SAMPLES (sizeof(samples) / sizeof(samples[0]))

static bool write_and_read(struct entry_reader *reader, struct observation obs, struct entry *out)
{
	struct entry_writer *writer = entry_writer_new();
	struct buf bytes = BUF_INIT;

	obs.node_id = 7;
	assert_true(entry_put_observation(writer, &obs, NULL, &bytes));
	entry_reader_restart(reader);
	const char *at = bytes.data;
	bool is_valid = entry_get(reader, &at, bytes.data + bytes.len, out);

	buf_free(&bytes);
	entry_writer_free(writer);
	return is_valid;
}

static void assert_read_as(struct entry_reader *reader, struct observation obs,
			   const struct sample *s)
{
	union local_facts expected = s->facts, got;
	struct entry e;

	assert_true(write_and_read(reader, obs, &e));
	assert_int_equal(e.obs.question, s->question);
	assert_int_equal(e.obs.node_id, 7);
	got = *e.obs.u.local;
	for (const struct local_field *f = local_fields(s->question); f->type != LOCAL_END; f++)
		if (f->type == LOCAL_TEXT)
			assert_string_equal(*local_text(&got, f), *local_text(&expected, f));
		else
			assert_int_equal(*local_number(&got, f), *local_number(&expected, f));
}

static void local_facts_survive_a_recording(void **state)
{
	for (const struct sample *s = samples; s < samples + SAMPLES; s++) {
		const struct observation obs = {.question = s->question, .u.local = &s->facts};

		assert_read_as(*state, obs, s);
	}
}

static void actions_of_older_formats_become_local_facts(void **state)
{
	for (const struct sample *s = samples; s < samples + SAMPLES; s++) {
		const struct observation obs = {.question = ASK_ACTION, .u.action = &s->old};

		if (s->old.name[0])
			assert_read_as(*state, obs, s);
	}
}

static void invalid_value_of_an_older_format_is_ignored(void **state)
{
	const struct action_facts old = OLD("ack", ACTION_VERIFIED, "soon");
	const struct observation obs = {.question = ASK_ACTION, .u.action = &old};
	struct model *m = model_new(10);
	struct entry e;

	assert_true(write_and_read(*state, obs, &e));
	assert_int_equal(e.obs.question, ASK_NONE);
	assert_int_equal(model_apply(m, &e.obs), 0);
	model_free(m);
}

static void number_out_of_range_is_damage(void **state)
{
	union local_facts facts = {.ack = {ACK_SECONDS_MAX, "op"}};
	const struct observation obs = {.question = ASK_ACK, .u.local = &facts};
	struct entry e;

	assert_true(write_and_read(*state, obs, &e));
	facts.ack.seconds++;
	assert_false(write_and_read(*state, obs, &e));
	facts.ack.seconds = -1;
	assert_false(write_and_read(*state, obs, &e));
}

int main(void)
{
	struct entry_reader *reader = entry_reader_new();
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test_prestate(local_facts_survive_a_recording, reader),
	    cmocka_unit_test_prestate(actions_of_older_formats_become_local_facts, reader),
	    cmocka_unit_test_prestate(invalid_value_of_an_older_format_is_ignored, reader),
	    cmocka_unit_test_prestate(number_out_of_range_is_damage, reader),
	};
	int failures = cmocka_run_group_tests(tests, NULL, NULL);

	entry_reader_free(reader);
	return failures;
}
