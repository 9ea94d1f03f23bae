/*
 * Writes every kind of observation with seeded values from its whole range, and reads it back.
 * Requests and local facts come from their tables, so new ones need no change here.
 */
#include "config.h"

#include "tests/unit/helpers/recorded.h"

#include "io/recording/keyframe_fields.h"
#include "io/recording/local_entry.h"
#include "io/recording/recording.h"
#include "io/recording/recording_entry.h"
#include "model/endpoint/endpoint_facts.h"

#define ROUNDS 300

static uint64_t seed = 1;
static struct entry_writer *writer;
static struct entry_reader *reader;
static struct buf bytes;
static struct entry entry;

static uint64_t random_bits(void)
{
	seed ^= seed << 13;
	seed ^= seed >> 7;
	return seed ^= seed << 17;
}

/* Prefers the limits, and covers all magnitudes. */
static int64_t up_to(int64_t max)
{
	uint64_t value = random_bits() % ((uint64_t)max + 1), shape = random_bits() % 8;

	if (shape < 2)
		return shape == 0 ? 0 : max;
	return (int64_t)(shape < 4 ? value >> random_bits() % 56 : value);
}

static unsigned one_of(size_t count)
{
	return (unsigned)(random_bits() % count);
}

static uint32_t any_id(void)
{
	return (uint32_t)up_to(UINT32_MAX);
}

static int64_t any_count(void)
{
	return up_to(INT64_C(1) << 52); /* the range of divergence_id */
}

static int64_t any_fact(void)
{
	return one_of(4) ? any_count() : FACT_UNKNOWN;
}

static const char *fill_text(char *out, size_t size)
{
	size_t len = (size_t)up_to((int64_t)size - 1);

	for (size_t i = 0; i < len; i++)
		out[i] = (char)(' ' + one_of(95));
	if (len >= 2 && one_of(2))
		memcpy(out + len - 2, "\xc3\xa9", 2);
	out[len] = '\0';
	return out;
}

#define FILL(array)       fill_text(array, sizeof(array))
#define SAME(member)      assert_int_equal(entry.obs.member, obs.member)
#define SAME_TEXT(member) assert_string_equal(entry.obs.member, obs.member)

static void fill_address(struct endpoint *addr)
{
	addr->host[0] = 'h';
	fill_text(addr->host + 1, sizeof(addr->host) - 1);
	addr->port = (uint16_t)up_to(UINT16_MAX);
}

static void round_trip(struct observation obs, const struct buf *raw)
{
	buf_reset(&bytes);
	assert_true(entry_put_observation(writer, &obs, raw, &bytes));
	const char *at = bytes.data;

	if (!entry_get(reader, &at, bytes.data + bytes.len, &entry))
		fail_msg("\"%s\" is read as damage", question_name(obs.question));
	assert_ptr_equal(at, bytes.data + bytes.len);
	SAME(question);
	SAME(node_id);
	SAME(sent_ms);
	SAME(recv_ms);
	SAME(wall_ms);
	SAME(rtt_us);
	if (obs.arg && obs.arg[0])
		SAME_TEXT(arg);
	if (raw)
		return;
	SAME(answer);
	SAME(error);
	if (obs.text)
		SAME_TEXT(text);
	else
		assert_null(entry.obs.text);
}

static void check_target(struct observation obs)
{
	char name[NAME_BYTES];
	struct target_facts f = {.profile = (uint32_t)up_to(INT32_MAX), .name = FILL(name)};

	fill_address(&f.addr);
	obs.u.target = &f;
	round_trip(obs, NULL);
	SAME_TEXT(u.target->addr.host);
	SAME(u.target->addr.port);
	SAME(u.target->profile);
	SAME_TEXT(u.target->name);
}

static void check_link(struct observation obs)
{
	const struct link_facts f = {one_of(state_enum_link_state.count), one_of(2), one_of(2),
				     1 + one_of(LINK_CAUSE_COUNT - 1)};

	obs.u.link = &f;
	round_trip(obs, NULL);
	SAME(u.link->state);
	SAME(u.link->events);
	SAME(u.link->open);
	SAME(u.link->cause);
}

static void check_action(struct observation obs)
{
	char texts[3][SENTENCE_BYTES];
	struct action_facts f = {.action_id = any_id(),
				 .stage = one_of(ACTION_UNKNOWN + 1),
				 .command = FILL(texts[0]),
				 .operator_name = FILL(texts[1]),
				 .outcome = FILL(texts[2])};

	FILL(f.name);
	FILL(f.subject);
	obs.u.action = &f;
	round_trip(obs, NULL);
	SAME(u.action->action_id);
	SAME(u.action->stage);
	SAME_TEXT(u.action->name);
	SAME_TEXT(u.action->subject);
	SAME_TEXT(u.action->command);
	SAME_TEXT(u.action->operator_name);
	SAME_TEXT(u.action->outcome);
}

static void check_probe(struct observation obs)
{
	const struct probe_facts f = {
	    one_of(PROBE_BARRED + 1), any_id(),    any_count(), any_count(), any_fact(),
	    up_to(obs.recv_ms),       any_count(), any_fact()};

	obs.u.probe = &f;
	round_trip(obs, NULL);
	assert_memory_equal(entry.obs.u.probe, &f, sizeof(f));
}

static void check_endpoint(struct observation obs)
{
	struct endpoint_facts f = {.spec = {.profile = any_id(), .is_target = one_of(2)},
				   .kind = one_of(SAMPLE_KINDS),
				   .role = one_of(ROLE_SENTINEL + 1),
				   .mode = one_of(MODE_SENTINEL + 1),
				   .uptime_s = any_fact()};

	fill_address(&f.spec.addr);
	FILL(f.spec.master);
	FILL(f.run_id);
	obs.u.endpoint = &f;
	round_trip(obs, NULL);
	SAME_TEXT(u.endpoint->spec.addr.host);
	SAME(u.endpoint->spec.addr.port);
	SAME(u.endpoint->spec.profile);
	SAME_TEXT(u.endpoint->spec.master);
	SAME(u.endpoint->spec.is_target);
	SAME(u.endpoint->kind);
	SAME_TEXT(u.endpoint->run_id);
	SAME(u.endpoint->role);
	SAME(u.endpoint->mode);
	SAME(u.endpoint->uptime_s);
}

static void check_kept(struct observation obs)
{
	struct kept_facts f = {.state = one_of(state_enum_kept_state.count),
			       .divergence_id = any_count(),
			       .group_id = any_id(),
			       .old_master_id = any_id(),
			       .new_master_id = any_id(),
			       .writes = any_count(),
			       .bytes = any_count(),
			       .lost_bytes = any_fact(),
			       .lost_at_least = one_of(2),
			       .deadline_wall_ms = one_of(2) ? any_count() : 0,
			       .left = any_count(),
			       .since_ms = up_to(RECORDING_TIME_MAX),
			       .until_ms = up_to(RECORDING_TIME_MAX)};

	FILL(f.why);
	obs.u.kept = &f;
	round_trip(obs, NULL);
	SAME(u.kept->state);
	SAME(u.kept->divergence_id);
	SAME(u.kept->group_id);
	SAME(u.kept->old_master_id);
	SAME(u.kept->new_master_id);
	SAME(u.kept->writes);
	SAME(u.kept->bytes);
	SAME(u.kept->lost_bytes);
	SAME(u.kept->lost_at_least);
	SAME(u.kept->left);
	SAME(u.kept->deadline_wall_ms);
	SAME(u.kept->since_ms);
	SAME(u.kept->until_ms);
	SAME_TEXT(u.kept->why);
}

static void check_local(struct observation obs)
{
	const struct local_field *fields = local_fields(obs.question);
	char texts[LOCAL_FIELDS_MAX][SENTENCE_BYTES];
	union local_facts facts = {.poll_lag_ms = 0}, got;

	for (const struct local_field *f = fields; f->type != LOCAL_END; f++)
		if (f->type == LOCAL_TEXT)
			*local_text(&facts, f) = FILL(texts[f - fields]);
		else
			*local_number(&facts, f) = up_to(f->max);
	obs.u.local = &facts;
	round_trip(obs, NULL);
	got = *entry.obs.u.local;
	for (const struct local_field *f = fields; f->type != LOCAL_END; f++)
		if (f->type == LOCAL_TEXT)
			assert_string_equal(*local_text(&got, f), *local_text(&facts, f));
		else
			assert_int_equal(*local_number(&got, f), *local_number(&facts, f));
}

/* The second reply is stored as a difference to the first. */
static void check_request(struct observation obs)
{
	struct buf raw = BUF_INIT;
	char text[60];

	for (int i = 0; i < 2; i++) {
		buf_reset(&raw);
		buf_addf(&raw, "*3\r\n+the same in each reply\r\n:%lld\r\n+%s\r\n",
			 (long long)up_to(INT64_MAX) * (one_of(2) ? 1 : -1), FILL(text));
		round_trip(obs, &raw);
		assert_int_equal(entry.raw_len, raw.len);
		assert_memory_equal(entry.raw, raw.data, raw.len);
	}
	buf_free(&raw);
	obs.answer = 1 + one_of(ANSWER_LOST);
	round_trip(obs, NULL);
}

static void every_kind_is_read_as_it_was_written(void **state)
{
	/* A kind with facts of its own fails in check_request until it is listed here. */
	static void (*const checks[ASK_COUNT])(struct observation) = {
	    [ASK_TARGET] = check_target,     [ASK_LINK] = check_link,
	    [ASK_ACTION] = check_action,     [ASK_PROBE] = check_probe,
	    [ASK_ENDPOINT] = check_endpoint, [ASK_KEPT] = check_kept};
	char arg[MASTER_NAME_BYTES], text[SENTENCE_BYTES];

	(void)state;
	for (unsigned i = 0; i < ROUNDS * (ASK_COUNT - 1); i++) {
		enum question q = 1 + i % (ASK_COUNT - 1);
		struct observation obs = {.question = q,
					  .node_id = any_id(),
					  .arg = one_of(2) ? FILL(arg) : NULL,
					  .recv_ms = up_to(RECORDING_TIME_MAX),
					  .wall_ms = up_to(RECORDING_TIME_MAX),
					  .rtt_us = (int32_t)(up_to(INT64_C(1) << 31) - 1),
					  .error = one_of(state_enum_server_error.count),
					  .text = one_of(2) ? FILL(text) : NULL};

		obs.sent_ms = up_to(obs.recv_ms);
		(checks[q] ? checks[q] : local_fields(q) ? check_local : check_request)(obs);
	}
}

static void an_implausible_number_does_not_end_the_recording(void **state)
{
	const struct probe_facts f = {
	    .acknowledged = INT64_MAX, .failed = -1, .first_failed_ms = T0 + 1, .lost = -5};

	(void)state;
	round_trip((struct observation){.question = ASK_PROBE, .recv_ms = T0, .u.probe = &f}, NULL);
	assert_int_equal(entry.obs.u.probe->acknowledged, ENTRY_NUMBER_MAX);
	assert_int_equal(entry.obs.u.probe->failed, 0);
	assert_int_equal(entry.obs.u.probe->first_failed_ms, T0);
	assert_int_equal(entry.obs.u.probe->lost, FACT_UNKNOWN);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(every_kind_is_read_as_it_was_written),
	    cmocka_unit_test(an_implausible_number_does_not_end_the_recording),
	};

	writer = entry_writer_new();
	reader = entry_reader_new();
	int failures = cmocka_run_group_tests(tests, NULL, NULL);

	entry_writer_free(writer);
	entry_reader_free(reader);
	buf_free(&bytes);
	return failures;
}
