#include "config.h"

#include "io/logs/log_reader.h"

#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>
#include <uthash.h>

#include "base/clock.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/text.h"
#include "io/logs/log_bytes.h"
#include "io/logs/log_line.h"
#include "io/logs/log_message.h"

#define HOUR_MS       3600000
#define SECOND_MS     1000
#define SIGNAL_MS     30000 /* from a signal to the line about the shutdown */
#define ORDERED_LINES 3     /* so many lines in order show that a log is sorted by time */

struct process_key {
	const char *channel;
	int32_t pid;
	int32_t is_sentinel; /* set only if the pid does not identify the process */
};

/* The lines of a source that have the same prefix and pid. */
struct process {
	struct process_key key;
	uint32_t writer;
	uint64_t lines;
	bool is_unordered, was_syslog;
	int64_t previous_ms;
	enum log_kind previous_kind;
	enum event_kind previous_event;
	char retried[ENDPOINT_TEXT_BYTES]; /* the master to which it keeps connecting, or "" */
	bool was_refused;
	UT_hash_handle hh;
};

struct log_reader {
	struct server_logs *logs;
	uint32_t source;
	struct log_bytes *bytes;
	struct process *processes;
	int64_t now_ms;
	int64_t hour, local_shift_ms; /* a cache for the local time zone */
	int64_t signal_pid, signal_ms;
	int error;
	char chunk[65536];
};

/* Returns the length of a file's name without a suffix such as ".2.gz" or "-20250930". */
static size_t unrotated_length(const char *name)
{
	size_t len = strlen(name), end = len;

	if (len > 3 && strcmp(name + len - 3, ".gz") == 0)
		end = len -= 3;
	while (end > 0 && strchr("0123456789.-_", name[end - 1]))
		end--;
	return end >= 3 && strncmp(name + end - 3, "log", 3) == 0 ? end : len;
}

/* A collector's timestamp reveals the server's time zone, but the server's own is more exact. */
static int64_t time_of(struct log_reader *r, const struct log_line *line,
		       const struct log_prefix *prefix)
{
	int64_t now_ms = prefix->time.has_zone ? log_time_ms(&prefix->time, 0) : r->now_ms;
	int64_t ms = log_time_ms(&line->time, now_ms);

	if (line->time.has_zone)
		return ms;
	if (prefix->time.has_zone)
		return ms + log_round_to_zone(now_ms - ms);
	if (ms / HOUR_MS != r->hour) {
		r->hour = ms / HOUR_MS;
		r->local_shift_ms = log_time_from_local(ms) - ms;
	}
	return ms + r->local_shift_ms;
}

static void add_writer(struct log_reader *r, struct process *p, const struct log_prefix *prefix,
		       int64_t at_ms)
{
	struct server_logs *logs = r->logs;
	char name[LOG_LABEL_BYTES];

	text_clean(name, sizeof(name), prefix->label,
		   prefix->has_name ? strcspn(prefix->label, " ") : 0);
	logs->writers = mem_grow(logs->writers, &logs->writer_cap, logs->writer_count + 1,
				 sizeof(*logs->writers));
	p->writer = (uint32_t)logs->writer_count++;
	p->lines = 0;
	p->retried[0] = '\0';
	p->previous_ms = at_ms;
	logs->writers[p->writer] = (struct log_writer){
	    .channel = pool_take(logs->strings, p->key.channel),
	    .name = name[0] ? pool_take(logs->strings, name) : logs->sources[r->source].name,
	    .pid = p->key.pid,
	    .first_ms = at_ms,
	    .last_ms = at_ms,
	    .has_prefix = prefix->label[0] != '\0',
	    .server = p->writer};
}

/* Returns NULL if there are too many processes. */
static struct process *process_of(struct log_reader *r, const struct log_line *line,
				  const struct log_prefix *prefix, const struct log_entry *e)
{
	const char *file = r->logs->sources[r->source].name, *label = prefix->label;
	char channel[LOG_PLACE_BYTES + LOG_LABEL_BYTES];
	size_t file_len = unrotated_length(file), label_len = unrotated_length(label);
	struct process_key key;
	struct process *p;

	memcpy(channel, file, file_len);
	memcpy(channel + file_len, label, label_len);
	channel[file_len + label_len] = '\0';
	memset(&key, 0, sizeof(key));
	key.channel = pool_take(r->logs->strings, channel);
	key.pid = (int32_t)line->pid;
	key.is_sentinel = line->role == ROLE_SENTINEL && log_pid_is_common(line->pid);
	HASH_FIND(hh, r->processes, &key, sizeof(key), p);
	if (!p && r->logs->writer_count < LOG_WRITERS_MAX) {
		p = mem_alloc(sizeof(*p));
		p->key = key;
		HASH_ADD(hh, r->processes, key, sizeof(key), p);
		add_writer(r, p, prefix, e->at_ms);
	}
	pool_drop(r->logs->strings, key.channel);
	return p;
}

/* In concatenated logs of containers, only a step back in time shows where the next log begins. */
static void detect_next_log(struct log_reader *r, struct process *p, int64_t at_ms)
{
	const struct log_writer *w = &r->logs->writers[p->writer];

	if (at_ms >= p->previous_ms || w->has_prefix || !log_pid_is_common(w->pid))
		return;
	p->is_unordered |= p->lines < ORDERED_LINES || w->first_ms == w->last_ms;
	if (!p->is_unordered && r->logs->writer_count < LOG_WRITERS_MAX)
		add_writer(r, p, &(struct log_prefix){0}, at_ms);
}

/* A replica logs two lines a second for as long as its master is down. */
static bool is_retry(struct process *p, const struct log_entry *e)
{
	bool was_refused = p->was_refused;

	if (e->kind == LOG_REFUSED) {
		p->was_refused = true;
		return was_refused;
	}
	if (e->kind == LOG_CONNECTING && e->at_ms >= p->previous_ms &&
	    strcmp(p->retried, e->addr) == 0)
		return true;
	text_format(p->retried, sizeof(p->retried), "%s", e->kind == LOG_CONNECTING ? e->addr : "");
	p->was_refused = false;
	return false;
}

/* With syslog-enabled, a journal has each message twice. */
static bool is_syslog_copy(const struct process *p, const struct log_line *line,
			   const struct log_entry *e)
{
	return line->is_syslog != p->was_syslog && e->kind == p->previous_kind &&
	       e->event == p->previous_event && llabs(e->at_ms - p->previous_ms) <= SECOND_MS;
}

static void update_writer(struct log_reader *r, struct log_writer *w, const struct log_entry *e)
{
	int64_t zone_ms = log_round_to_zone(r->signal_ms - e->at_ms);

	w->first_ms = e->at_ms < w->first_ms ? e->at_ms : w->first_ms;
	w->last_ms = e->at_ms > w->last_ms ? e->at_ms : w->last_ms;
	w->has_start |= e->kind == LOG_STARTED;
	w->is_cluster |= e->kind >= LOG_OWN_ID;
	w->is_sentinel |= e->kind == LOG_SENTINEL_EVENT || e->role == ROLE_SENTINEL;
	if (e->kind == LOG_PORT)
		w->port = e->number;
	if (!w->id && e->id[0] && (e->kind == LOG_OWN_ID || e->kind == LOG_STARTED))
		w->id = pool_take(r->logs->strings, e->id);
	/* The signal handler logs seconds since 1970, which reveals the time zone. */
	if (e->kind == LOG_SHUTDOWN && !w->has_zone && r->signal_ms != 0 &&
	    r->signal_pid == w->pid && llabs(e->at_ms + zone_ms - r->signal_ms) <= SIGNAL_MS) {
		w->has_zone = true;
		w->shift_ms = zone_ms;
	}
	r->signal_ms = 0;
}

static void add_entry(struct log_reader *r, const struct log_line *line, struct log_entry *e)
{
	struct log_prefix prefix;
	struct process *p;

	log_line_prefix(line, &prefix);
	e->at_ms = time_of(r, line, &prefix);
	p = process_of(r, line, &prefix, e);
	r->logs->dropped += !p;
	if (!p || is_syslog_copy(p, line, e))
		return;
	detect_next_log(r, p, e->at_ms);
	r->logs->sources[r->source].direction +=
	    (e->at_ms > p->previous_ms) - (e->at_ms < p->previous_ms);
	e->source = r->source;
	e->line = r->logs->sources[r->source].lines;
	e->writer = p->writer;
	e->role = line->role;
	r->logs->writers[p->writer].has_zone |= line->time.has_zone || prefix.time.has_zone;
	update_writer(r, &r->logs->writers[p->writer], e);
	if (r->logs->sources[r->source].direction < 0 || !is_retry(p, e))
		server_logs_add(r->logs, e);
	p->lines++;
	p->was_syslog = line->is_syslog;
	p->previous_ms = e->at_ms;
	p->previous_kind = e->kind;
	p->previous_event = e->event;
}

static void on_line(char *text, size_t len, void *owner)
{
	struct log_reader *r = owner;
	struct log_source *source = &r->logs->sources[r->source];
	struct log_message message;
	struct log_line line;
	bool is_known;

	source->lines++;
	if (!log_line_parse(text, len, &line))
		return;
	is_known = line.is_signal || log_message_parse(line.message, &message);
	source->server_lines += is_known || !line.is_syslog;
	source->recognised += is_known;
	if (line.is_signal) {
		r->signal_pid = line.pid;
		r->signal_ms = line.time.ms;
	} else if (is_known) {
		add_entry(r, &line, &message.entry);
	}
}

struct log_reader *log_reader_new(struct server_logs *logs, const char *name, int64_t now_ms)
{
	struct log_reader *r = mem_alloc(sizeof(*r));

	r->logs = logs;
	r->source = server_logs_add_source(logs, name);
	r->bytes = log_bytes_new(on_line, r);
	r->now_ms = now_ms;
	return r;
}

void log_reader_add(struct log_reader *r, const char *data, size_t len)
{
	log_bytes_add(r->bytes, data, len);
}

bool log_reader_read(struct log_reader *r, int fd)
{
	ssize_t len = read(fd, r->chunk, sizeof(r->chunk));

	if (len > 0)
		log_reader_add(r, r->chunk, (size_t)len);
	else if (len < 0 && errno != EINTR)
		r->error = errno;
	return len != 0 && r->error == 0;
}

static const char *check_source(const struct log_reader *r, bool is_whole)
{
	struct log_source *source = &r->logs->sources[r->source];

	if (r->error != 0)
		return strerror(r->error);
	if (!is_whole)
		return "the gzip data is damaged or truncated";
	source->is_empty = source->lines == 0;
	if (source->is_empty)
		return "no usable line: it is empty";
	if (source->server_lines == 0)
		return "no usable line: expected a Redis, Valkey or Sentinel log, plain or gzipped";
	return NULL;
}

bool log_reader_end(struct log_reader *r, struct buf *err)
{
	const char *failure = check_source(r, log_bytes_end(r->bytes));
	struct process *p = r->processes, *next;

	if (failure)
		buf_addf(err, "%s: %s", r->logs->sources[r->source].name, failure);
	HASH_CLEAR(hh, r->processes);
	for (; p; p = next) {
		next = p->hh.next;
		free(p);
	}
	mem_wipe_free(r, sizeof(*r));
	return !failure;
}

bool log_read_file(struct server_logs *logs, const char *path, struct buf *err)
{
	bool is_input = strcmp(path, "-") == 0;
	struct log_reader *r = log_reader_new(logs, is_input ? "stdin" : path, clock_wall_ms());
	int fd = is_input ? STDIN_FILENO : open(path, O_RDONLY | O_CLOEXEC | O_NOCTTY);

	if (fd < 0)
		r->error = errno;
	while (fd >= 0 && log_reader_read(r, fd))
		;
	if (fd >= 0 && !is_input)
		close(fd);
	return log_reader_end(r, err);
}
