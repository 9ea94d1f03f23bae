/* Enumerates the states of a group, and reaches each through real events; see outage.h. */
#include <stdlib.h>

#include "base/hash.h"
#include "base/text.h"
#include "outage.h"

/* A member has 4 states and 4 kinds of data. A setup is a kind, a persistence, and watched or not. */
enum {
	PER_MEMBER = 16,
	SETUPS = 18,
	CASES = SETUPS * PER_MEMBER * (1 + PER_MEMBER * (1 + PER_MEMBER))
};

static int take_digit(int *number, int base)
{
	int digit = *number % base;

	*number /= base;
	return digit;
}

static struct outage_case case_of(int number)
{
	static const char *const states[] = {"running", "hung", "cut off", "stopped"};
	static const char *const data[] = {"complete", "stale", "empty", "unrelated"};
	static const char *const files[] = {"no persistence", "snapshots", "AOF"};
	struct outage_case c = {.count = 1};
	int rest = number;

	c.kind = KIND_SENTINEL + take_digit(&rest, 3);
	c.persistence = take_digit(&rest, 3);
	c.is_watched = take_digit(&rest, 2);
	text_format(c.name, sizeof(c.name), "case %d (%s, %s, %s)", number,
		    deployment_kind_name(c.kind), files[c.persistence],
		    c.is_watched ? "watched" : "late start");
	for (int size = PER_MEMBER; rest >= size; size *= PER_MEMBER) {
		rest -= size;
		c.count++;
	}
	for (int i = 0; i < c.count; i++) {
		c.states[i] = take_digit(&rest, 4);
		c.data[i] = take_digit(&rest, 4);
		text_append(c.name, sizeof(c.name), "%s %s %s", i ? "," : ":", states[c.states[i]],
			    data[c.data[i]]);
	}
	return c;
}

static void replace_data(const struct outage_case *c, struct buf *out)
{
	for (int i = 1; i < c->count; i++) {
		if (c->data[i] != HAS_STALE && (c->data[i] != HAS_ALL || c->data[0] != HAS_ALL))
			buf_addf(out, "block db%d\n", i + 1);
		if (c->data[i] >= HAS_NOTHING)
			buf_addf(out, "restart db%d files=%s\n", i + 1,
				 c->data[i] == HAS_NOTHING ? "none" : "unrelated");
	}
	if (c->data[0] != HAS_ALL)
		buf_addf(out, "restart db1 files=%s\n",
			 c->data[0] == HAS_STALE ? "archive" : "none");
	if (c->data[0] == HAS_UNRELATED)
		buf_addstr(out, "write 40\n");
}

/* The second batch deletes keys, so a stale copy has more of them than a complete one. */
void outage_case_script(const struct outage_case *c, struct buf *out)
{
	static const char *const files[] = {"none", "rdb", "aof"};
	static const char *const members[] = {"db1", "db1 db2", "db1 db2 db3"};
	const char *const faults[] = {NULL, "hang", "cut-off",
				      c->has_hosts ? "power-off" : "crash"};

	buf_addf(out, "%s members=%d hosts=%d persistence=%s\nfailover off\n%swrite 1000\nwait 2\n",
		 c->kind == KIND_SENTINEL  ? "sentinel"
		 : c->kind == KIND_CLUSTER ? "cluster"
					   : "standalone",
		 c->count, c->has_hosts ? 3 : 0, files[c->persistence],
		 c->is_watched ? "watch\n" : "");
	if (c->data[0] == HAS_STALE)
		buf_addstr(out, "archive db1\n");
	if (c->persistence == PERSISTS_SNAPSHOTS)
		buf_addf(out, "save %s\n", members[c->count - 1]);
	for (int i = 0; i < c->count; i++)
		if (c->data[i] == HAS_STALE)
			buf_addf(out, "block db%d\n", i + 1);
	buf_addstr(out, "wait 1\ndelete 50\nwait 1\n");
	replace_data(c, out);
	buf_addstr(out, "wait 1\n");
	for (int i = 0; i < c->count; i++)
		if (c->states[i] != IS_RUNNING)
			buf_addf(out, "%s db%d\n", faults[c->states[i]], i + 1);
	buf_addf(out, "%s\nunblock %s\nfailover on\n",
		 c->is_watched ? "wait 6" : "wait 3\nwatch\nwait 3", members[c->count - 1]);
}

void outage_stage(struct outage *o, const struct outage_case *c)
{
	struct buf script = BUF_INIT, output = BUF_INIT;

	*o = (struct outage){0};
	outage_case_script(c, &script);
	for (const char *line = buf_str(&script); *line; line = strchr(line, '\n') + 1)
		outage_execute(o, line, &output);
	assert_int_equal(output.len, 0);
	buf_free(&script);
}

bool outage_case_is_wanted(const char *name, const char *wanted)
{
	const char *slash = strchr(wanted, '/');
	unsigned long parts = slash ? strtoul(slash + 1, NULL, 10) : 0;

	if (parts > 0)
		return hash_field(HASH_INIT, name) % parts + 1 == strtoul(wanted, NULL, 10);
	return strcmp(wanted, "all") == 0 || strcmp(wanted, name) == 0;
}

static bool is_selected(int number, int sample)
{
	const char *wanted = getenv("OUTAGE_CASES");
	char text[16];

	text_format(text, sizeof(text), "%d", number);
	if (wanted)
		return outage_case_is_wanted(text, wanted);
	return (int)(hash_field(HASH_INIT, text) % (CASES + 1)) < sample;
}

static void enumerate(int sample, bool has_hosts,
		      void (*check)(struct outage *o, const struct outage_case *c))
{
	for (int number = 0; number < CASES; number++) {
		struct outage_case c;
		struct outage o;

		if (!is_selected(number, sample))
			continue;
		c = case_of(number);
		c.has_hosts = has_hosts;
		outage_stage(&o, &c);
		check(&o, &c);
		world_end(&o.w);
	}
}

void outage_enumerate(int sample, void (*check)(struct outage *o, const struct outage_case *c))
{
	enumerate(sample, false, check);
}

void outage_enumerate_hosts(int sample,
			    void (*check)(struct outage *o, const struct outage_case *c))
{
	enumerate(sample, true, check);
}
