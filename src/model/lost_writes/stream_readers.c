#include "model/lost_writes/stream_readers.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"

#define KIND_AT         sizeof(READER_PREFIX)
#define PROCESS_AT      (KIND_AT + 1)
#define IDENTITY_LEN    (KIND_AT + 6) /* up to the user; old servers get a truncated name */
#define USER_MAX        32
#define HOST_CHARACTERS "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789.-"

#define BUDGET_BYTES      16000000
#define BUDGET_MIN_BYTES  4000000 /* TCP's slow start alone causes half of this lag */
#define HEADROOM_FRACTION 4

static void keep_only(char *text, const char *characters)
{
	while (*(text += strspn(text, characters)))
		*text = '-';
}

void reader_name_format(bool is_service, uint16_t process, const char *user, const char *host,
			char out[static READER_NAME_BYTES])
{
	int len = snprintf(out, READER_NAME_BYTES, READER_PREFIX "_%c%04x_%.*s_",
			   is_service ? 's' : 'd', process, USER_MAX, user);

	keep_only(out, HOST_CHARACTERS "_");
	snprintf(out + len, READER_NAME_BYTES - (size_t)len, "%s", host);
	keep_only(out + len, HOST_CHARACTERS);
}

/* The placeholder replicas of a switchover's fence announce only the prefix. */
static bool has_identity(const char *name)
{
	return strlen(name) >= IDENTITY_LEN;
}

void reader_name_detach(char name[static READER_NAME_BYTES])
{
	name[KIND_AT] = 'h';
}

/* In ascending order of how long they keep writes. */
enum reader_kind { READER_DETACHED, READER_DASHBOARD, READER_SERVICE };

static enum reader_kind kind_of(const char *name)
{
	if (has_identity(name) && name[KIND_AT] == 'h')
		return READER_DETACHED;
	if (has_identity(name) && name[KIND_AT] == 'd')
		return READER_DASHBOARD;
	return READER_SERVICE;
}

/* A dashboard is the same process before and after a hangup. */
static bool is_same(const char *a, const char *b)
{
	if (!has_identity(a) || !has_identity(b))
		return false;
	if ((kind_of(a) == READER_SERVICE) != (kind_of(b) == READER_SERVICE))
		return false;
	return strncmp(a + PROCESS_AT, b + PROCESS_AT, IDENTITY_LEN - PROCESS_AT) == 0;
}

bool reader_is_dashboard(const char *name)
{
	return kind_of(name) == READER_DASHBOARD;
}

bool reader_is_detached(const char *name)
{
	return kind_of(name) == READER_DETACHED;
}

const char *reader_preferred(const char *a, const char *b)
{
	if (!a || !b)
		return a ? a : b;
	return kind_of(b) > kind_of(a) ? b : a;
}

const char *reader_describe(const char *name, char out[static READER_TEXT_BYTES])
{
	static const char *const kinds[] = {[READER_DETACHED] = "detached dashboard",
					    [READER_DASHBOARD] = "dashboard",
					    [READER_SERVICE] = "service"};
	const char *user = has_identity(name) ? name + IDENTITY_LEN : "";
	const char *end = strrchr(user, '_');

	if (end)
		text_format(out, READER_TEXT_BYTES, "the %s of %.*s on %s", kinds[kind_of(name)],
			    (int)(end - user), user, end + 1);
	else
		text_format(out, READER_TEXT_BYTES, "an unnamed redoubt");
	return out;
}

static bool stream_readers_include(const struct info_facts *f, const char *name)
{
	return is_same(f->first_reader, name) || is_same(f->second_reader, name);
}

static void count_reader(struct reader_counts *counts, const char *name)
{
	if (reader_is_dashboard(name))
		counts->dashboards++;
	else if (name[0] && !reader_is_detached(name))
		counts->services++;
}

bool stream_readers_admit(const struct info_facts *f, struct reader_counts connecting,
			  const char *name)
{
	int64_t taken;

	if (stream_readers_include(f, name))
		return true;
	count_reader(&connecting, f->first_reader);
	count_reader(&connecting, f->second_reader);
	if (connecting.dashboards > 0 && reader_is_dashboard(name))
		return false;
	taken = connecting.services + (connecting.dashboards > 0);
	if (reader_is_detached(name))
		taken += reader_is_detached(f->first_reader) + reader_is_detached(f->second_reader);
	return taken < STREAM_READERS_MAX;
}

/* Returns the slot for an admitted reader: a free one, or else that of a detached dashboard. */
static char *next_slot(struct info_facts *f)
{
	if (f->first_reader[0] == '\0')
		return f->first_reader;
	if (f->second_reader[0] == '\0' || reader_is_detached(f->second_reader))
		return f->second_reader;
	return f->first_reader;
}

void stream_readers_add(struct info_facts *f, const char *name, size_t len)
{
	char clean[READER_NAME_BYTES] = "";

	memcpy(clean, name, len < sizeof(clean) ? len : sizeof(clean) - 1);
	keep_only(clean, HOST_CHARACTERS "_");
	if (!stream_readers_include(f, clean) &&
	    stream_readers_admit(f, (struct reader_counts){0}, clean))
		memcpy(next_slot(f), clean, sizeof(clean));
}

const char *stream_readers_other(const struct info_facts *f, const char *own)
{
	bool has_first = f->first_reader[0] && !is_same(f->first_reader, own);
	bool has_second = f->second_reader[0] && !is_same(f->second_reader, own);

	return reader_preferred(has_first ? f->first_reader : NULL,
				has_second ? f->second_reader : NULL);
}

const char *stream_readers_keeper(const struct info_facts *f)
{
	return reader_preferred(has_identity(f->first_reader) ? f->first_reader : NULL,
				has_identity(f->second_reader) ? f->second_reader : NULL);
}

/* Half of the budget is left for the writes that arrive until the server sees the disconnect. */
int64_t stream_lag_limit(const struct info_facts *f, bool shares_backlog)
{
	int64_t budget = BUDGET_BYTES, backlog = shares_backlog ? f->backlog_size_bytes : 0;

	if (f->maxmemory_bytes > 0 && f->used_memory_bytes > 0)
		budget = (f->maxmemory_bytes - f->used_memory_bytes) / HEADROOM_FRACTION;
	if (budget > BUDGET_BYTES)
		budget = BUDGET_BYTES;
	if (budget < BUDGET_MIN_BYTES)
		budget = BUDGET_MIN_BYTES;
	return budget / 2 + (backlog > 0 && backlog < INT64_MAX / 2 ? backlog : 0);
}
