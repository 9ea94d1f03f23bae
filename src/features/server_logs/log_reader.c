#include "features/server_logs/log_reader.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <sys/param.h>
#include <sys/stat.h>
#include <unistd.h>
#include <uthash.h>

#include "base/argv.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/pool.h"
#include "base/text.h"
#include "features/server_logs/log_bytes.h"
#include "features/server_logs/log_export.h"
#include "features/server_logs/log_line.h"
#include "features/server_logs/log_message.h"

#define HOUR_MS       3600000
#define SECOND_MS     1000
#define SIGNAL_MS     30000  /* from a signal to the line about the shutdown */
#define ORDERED_LINES 3      /* so many lines in order show that a log is sorted by time */
#define DELIVERY_MS   120000 /* from a line to its collector's timestamp */
#define TOGETHER_MS   5000   /* servers log the same event within this time */
#define CONFLICTS_MAX 2
#define LABELS_MIN    8 /* so many prefixes with one line each are not the names of servers */
#define ERROR_LINES   50
#define WRAPS_MIN     3
#define WRAP_COLUMNS  80
#define PATHS_MAX     20000 /* in a directory tree */

/* The kinds of lines that repeat. Each warning is one of its own. */
enum fold { FOLD_CONNECTING = WARN_COUNT, FOLD_OUTCOME, FOLD_OTHER, FOLD_COUNT };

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
	enum role previous_role;
	bool has_failed_save;
	struct {
		int64_t value, at_ms;
	} state;                    /* its last Sentinel epoch or cluster state */
	uint32_t folds[FOLD_COUNT]; /* the index of the last such entry, plus 1 */
	UT_hash_handle hh;
};

struct log_reader {
	struct server_logs *logs;
	uint32_t source;
	struct log_bytes *bytes;
	struct log_export *export;
	struct process *processes, *last;
	int64_t zone_ms; /* that the prefix of the last entry added to its time */
	size_t width, wrap_width, previous_len, wraps, bad_times;
	int64_t ties[2]; /* pairs of lines with equal times: in order, and reversed */
	size_t failed_saves, conflicts, labels, labelled_lines;
	const char *child_reason;
	int64_t saver_pid;
	bool is_done, has_parent, has_undated_kill;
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
	else if (len > 4 && strcmp(name + len - 4, ".zst") == 0)
		end = len -= 4;
	while (end > 0 && strchr("0123456789.-_", name[end - 1]))
		end--;
	return end >= 3 && strncmp(name + end - 3, "log", 3) == 0 ? end : len;
}

/* A collector's timestamp reveals the server's time zone, but the server's own is more exact. */
static int64_t time_of(struct log_reader *r, const struct log_line *line, struct log_prefix *prefix)
{
	int64_t now_ms =
	    prefix && prefix->time.has_zone ? log_time_ms(&prefix->time, 0) : r->now_ms;
	int64_t ms = log_time_ms(&line->time, now_ms);

	if (line->time.has_zone)
		return ms;
	/* A collector that reads an old file stamps its lines with the time of reading. */
	if (prefix && (llabs(now_ms - ms) > INT64_C(15) * HOUR_MS ||
		       llabs(now_ms - ms - log_round_to_zone(now_ms - ms)) > DELIVERY_MS))
		prefix->time.has_zone = false;
	if (prefix && prefix->time.has_zone)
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
	p->state.at_ms = 0;
	p->previous_role = ROLE_UNKNOWN;
	r->labels += prefix->label[0] && !prefix->has_name;
	p->previous_ms = at_ms;
	logs->writers[p->writer] = (struct log_writer){
	    .source = r->source,
	    .is_host = p->key.pid < 0,
	    .channel = pool_take(logs->strings, p->key.channel),
	    .name = name[0] ? pool_take(logs->strings, name) : logs->sources[r->source].name,
	    .pid = p->key.pid,
	    .first_ms = at_ms,
	    .last_ms = at_ms,
	    .begin_ms = at_ms,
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
	key.pid = e->warning >= WARN_OOM_KILL ? -1 : (int32_t)line->pid;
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

/* A server that starts at boot often gets a pid that it had before. */
static void detect_reused_pid(struct log_reader *r, struct process *p,
			      const struct log_prefix *prefix, const struct log_entry *e)
{
	bool is_start = e->kind == LOG_PORT || e->kind == LOG_OWN_ID || e->kind == LOG_STARTED;
	bool was_starting = p->previous_kind == LOG_PORT || p->previous_kind == LOG_OWN_ID;

	if (!is_start || was_starting || p->key.pid <= 1)
		return;
	if (e->at_ms - r->logs->writers[p->writer].last_ms > SECOND_MS &&
	    p->writer + 1 < r->logs->writer_count && r->logs->writer_count < LOG_WRITERS_MAX)
		add_writer(r, p, prefix, e->at_ms);
}

/* Counts lines that one process cannot have written: interleaved containers all have one pid. */
static void detect_mixture(struct log_reader *r, struct process *p, const struct log_entry *e)
{
	int64_t state = e->event == EVENT_NEW_EPOCH   ? e->number
			: e->kind >= LOG_CLUSTER_DOWN ? -(int64_t)e->kind
						      : 0;
	bool is_masters =
	    e->role == ROLE_MASTER && e->kind >= LOG_REPLICA_ASKS && e->kind <= LOG_SERVES_PARTIAL;

	if (!log_pid_is_common(p->key.pid))
		return;
	if (is_masters && p->previous_role == ROLE_REPLICA &&
	    p->previous_kind >= LOG_SYNC_REQUEST && p->previous_kind <= LOG_SYNCED &&
	    llabs(e->at_ms - p->previous_ms) < SECOND_MS)
		r->conflicts++;
	if (state != 0 && state == p->state.value && e->at_ms != p->state.at_ms &&
	    llabs(e->at_ms - p->state.at_ms) < TOGETHER_MS)
		r->conflicts += CONFLICTS_MAX;
	if (state != 0 || e->kind == LOG_STARTED) {
		p->state.value = state;
		p->state.at_ms = e->at_ms;
	}
}

/* True if a server logs the second line right after the first, and never before it. */
static bool precedes(enum log_kind kind, enum event_kind event, enum log_kind next_kind,
		     enum event_kind next_event)
{
	if (kind == LOG_MASTER_LOST)
		return next_kind == LOG_CONNECTING;
	if (kind == LOG_OWN_REPLID)
		return next_kind == LOG_PROMOTED;
	if (kind == LOG_FAIL)
		return next_kind == LOG_CLUSTER_DOWN;
	if (event == EVENT_NEW_EPOCH)
		return next_event == EVENT_TRY_FAILOVER;
	if (event == EVENT_ELECTED_LEADER)
		return next_event == EVENT_FAILOVER_SELECT_SLAVE;
	if (event == EVENT_FAILOVER_END || event == EVENT_CONFIG_UPDATE_FROM)
		return next_event == EVENT_SWITCH_MASTER;
	return kind >= LOG_STARTED && kind < next_kind && next_kind <= LOG_READY;
}

/* An export with the newest line first can have lines of equal time in either order. */
static void detect_order(struct log_reader *r, const struct process *p, const struct log_entry *e)
{
	if (e->at_ms != p->previous_ms) {
		r->logs->sources[r->source].direction += e->at_ms > p->previous_ms ? 1 : -1;
		return;
	}
	r->ties[0] += precedes(p->previous_kind, p->previous_event, e->kind, e->event);
	r->ties[1] += precedes(e->kind, e->event, p->previous_kind, p->previous_event);
}

/* Counts the lines whose first word would have made the log line before them the longest. */
static void detect_wrap(struct log_reader *r, const char *text, size_t len, bool is_log_line)
{
	size_t needed = is_log_line ? 0 : r->previous_len + strcspn(text, " ");

	r->width = MAX(r->width, len);
	if (r->previous_len > 0 && needed >= r->width && text[strspn(text, " .-`")]) {
		r->wraps += r->previous_len == WRAP_COLUMNS ? WRAPS_MIN : 1;
		r->wrap_width = needed;
	} else if (len > r->wrap_width) {
		r->wraps = 0;
	}
	r->previous_len = is_log_line ? len : 0;
}

/* Returns 0 for a line that is never folded. */
static unsigned fold_of(const struct log_entry *e)
{
	if (e->kind == LOG_REFUSED || e->kind == LOG_SYNC_REQUEST || e->warning == WARN_UNREACHABLE)
		return FOLD_OUTCOME;
	if (e->kind == LOG_TOO_STALE || e->event == EVENT_TILT)
		return FOLD_OTHER;
	if (e->kind == LOG_WARNING && log_warning_effect(e->warning) != IMPLIES_EXIT)
		return e->warning;
	return e->kind == LOG_CONNECTING ? FOLD_CONNECTING : 0;
}

static bool repeats(const struct server_logs *logs, const struct log_entry *first,
		    const struct log_entry *e)
{
	bool is_same_message = first->kind == e->kind && first->event == e->event &&
			       first->warning == e->warning && first->reason == e->reason &&
			       first->number == e->number &&
			       strcmp(first->addr ? first->addr : "", e->addr) == 0;
	bool is_near = e->at_ms >= first->at_ms - INCIDENT_GAP_MS &&
		       e->at_ms <= first->at_ms + first->span_ms + INCIDENT_GAP_MS;

	return first->writer == e->writer && is_same_message && is_near &&
	       (e->at_ms > logs->until_ms) == (first->at_ms > logs->until_ms);
}

/* A replica can retry hundreds of times a second. Any line that is not a retry ends the series. */
static void add_or_fold(struct server_logs *logs, struct process *p, const struct log_entry *e)
{
	unsigned fold = fold_of(e);
	uint32_t index = fold != 0 ? p->folds[fold] : 0;
	struct log_entry *first =
	    index > 0 && index <= logs->count ? &logs->entries[index - 1] : NULL;

	if (!first || !repeats(logs, first, e)) {
		if (fold == 0 || fold == FOLD_CONNECTING)
			memset(p->folds, 0, sizeof(p->folds));
		server_logs_add(logs, e);
		p->folds[fold] = (uint32_t)logs->count;
		return;
	}
	first->repeats++;
	if (e->at_ms < first->at_ms) {
		first->span_ms += first->at_ms - e->at_ms;
		first->at_ms = e->at_ms;
		first->line = e->line;
	} else if (e->at_ms - first->at_ms > first->span_ms) {
		first->span_ms = e->at_ms - first->at_ms;
	}
}

/* A successful save matters only after a failure, or as the first sign of a process. */
static bool is_routine_save(struct log_reader *r, struct process *p, const struct log_entry *e)
{
	bool fails = log_warning_effect(e->warning) == IMPLIES_NO_SAVE;

	if (!fails && e->kind != LOG_SAVED)
		return false;
	if (fails == p->has_failed_save)
		return !fails && p->lines > 0;
	p->has_failed_save = fails;
	r->failed_saves = fails ? r->failed_saves + 1 : r->failed_saves - 1;
	return false;
}

/* With syslog-enabled, a journal has each message twice. */
static bool is_syslog_copy(const struct process *p, const struct log_line *line,
			   const struct log_entry *e)
{
	return line->is_syslog != p->was_syslog && e->kind == p->previous_kind &&
	       e->event == p->previous_event && llabs(e->at_ms - p->previous_ms) <= SECOND_MS;
}

static void update_writer(struct log_reader *r, struct log_writer *w, struct log_entry *e)
{
	int64_t zone_ms = log_round_to_zone(r->signal_ms - e->at_ms);

	w->first_ms = MIN(w->first_ms, e->at_ms);
	w->last_ms = MAX(w->last_ms, e->at_ms);
	w->has_start |= e->kind == LOG_STARTED;
	w->has_run |= e->kind != LOG_PORT && e->kind != LOG_OWN_ID && !log_prevents_start(e);
	w->is_cluster |= e->kind >= LOG_OWN_ID;
	w->is_sentinel |=
	    e->kind == LOG_SENTINEL_EVENT || e->kind == LOG_PEER_VOTE || e->role == ROLE_SENTINEL;
	if (e->kind == LOG_PORT)
		w->port = e->number;
	if (!w->id && e->id[0] && (e->kind == LOG_OWN_ID || e->kind == LOG_STARTED))
		w->id = pool_take(r->logs->strings, e->id);
	if (e->kind == LOG_SHUTDOWN)
		e->number = r->signal_ms != 0 && r->signal_pid == w->pid;
	/* The signal handler logs seconds since 1970, which reveals the time zone. */
	if (e->kind == LOG_SHUTDOWN && !w->has_zone && r->signal_ms != 0 &&
	    r->signal_pid == w->pid && llabs(e->at_ms + zone_ms - r->signal_ms) <= SIGNAL_MS) {
		w->has_zone = true;
		w->shift_ms = zone_ms;
	}
	r->signal_ms = 0;
}

static void add_entry(struct log_reader *r, const struct log_line *line, const char *server,
		      struct log_entry *e)
{
	struct log_prefix prefix;
	struct process *p;

	log_line_prefix(line, &prefix);
	if (server[0] && !prefix.has_name) {
		text_format(prefix.label, sizeof(prefix.label), "%s", server);
		prefix.has_name = true;
	}
	r->labelled_lines += prefix.label[0] && !prefix.has_name;
	e->at_ms = time_of(r, line, &prefix);
	r->zone_ms = e->at_ms - time_of(r, line, NULL);
	p = r->last = process_of(r, line, &prefix, e);
	r->logs->dropped += !p;
	if (!p || is_syslog_copy(p, line, e) || is_routine_save(r, p, e))
		return;
	detect_next_log(r, p, e->at_ms);
	detect_reused_pid(r, p, &prefix, e);
	detect_order(r, p, e);
	e->source = r->source;
	e->line = r->logs->sources[r->source].lines;
	e->writer = p->writer;
	e->role = line->role;
	r->logs->lacks_year |=
	    line->time.year == 0 && !prefix.time.has_zone && e->warning < WARN_OOM_KILL;
	r->logs->writers[p->writer].has_zone |= line->time.has_zone || prefix.time.has_zone;
	update_writer(r, &r->logs->writers[p->writer], e);
	detect_mixture(r, p, e);
	add_or_fold(r->logs, p, e);
	p->previous_role = e->role;
	p->lines++;
	p->was_syslog = line->is_syslog;
	p->previous_ms = e->at_ms;
	p->previous_kind = e->kind;
	p->previous_event = e->event;
}

/* A child process has a pid of its own, so its error is given to the parent's next line. */
static void add_message(struct log_reader *r, struct log_line *line, const char *server,
			struct log_entry *e)
{
	if (line->is_child && (e->kind == LOG_CRASHED || e->warning == WARN_NO_MEMORY)) {
		e->kind = LOG_WARNING;
		e->warning = WARN_CHILD_CRASH;
	}
	if (line->is_child && !r->has_parent)
		line->pid = 0;
	if (line->is_child && r->has_parent && e->kind == LOG_WARNING &&
	    e->warning != WARN_CHILD_CRASH) {
		r->child_reason = e->reason;
		return;
	}
	if (!e->reason && (e->warning == WARN_BGSAVE || e->warning == WARN_AOF_REWRITE)) {
		e->reason = r->child_reason;
		r->child_reason = NULL;
	}
	if (e->kind != LOG_SAVED || r->failed_saves > 0 || line->pid != r->saver_pid)
		add_entry(r, line, server, e);
	if (e->kind == LOG_SAVED)
		r->saver_pid = line->pid;
}

static void on_line(char *text, size_t len, const char *server, void *owner)
{
	struct log_reader *r = owner;
	struct log_source *source = &r->logs->sources[r->source];
	struct log_message message;
	struct log_line line;
	bool is_known, is_log_line = log_line_parse(text, len, &line);

	source->lines++;
	r->bad_times += line.has_bad_time && (strstr(text, " * ") || strstr(text, " # "));
	detect_wrap(r, text, len, is_log_line || line.has_bad_time);
	if (!is_log_line) {
		r->has_undated_kill |= text[0] == '[' && strstr(text, "Killed process ");
		if (!source->reason && source->lines - source->server_lines <= ERROR_LINES)
			source->reason = log_message_reason(text);
		return;
	}
	is_known = line.is_signal || log_message_parse(&line, &message);
	source->server_lines += is_known || !line.is_syslog;
	r->has_parent |= !line.is_child;
	source->recognised += is_known;
	if (line.is_signal) {
		r->signal_pid = line.pid;
		r->signal_ms = line.time.ms;
	} else if (is_known) {
		add_message(r, &line, server, &message.entry);
	}
	if (r->last && r->last->key.pid == line.pid && !line.is_signal) {
		struct log_writer *w = &r->logs->writers[r->last->writer];
		int64_t at_ms = time_of(r, &line, NULL) + r->zone_ms;

		w->begin_ms = MIN(w->begin_ms, at_ms);
		w->end_ms = MAX(w->end_ms, at_ms);
	}
}

struct log_reader *log_reader_new(struct server_logs *logs, const char *name, int64_t now_ms)
{
	struct log_reader *r = mem_alloc(sizeof(*r));

	r->logs = logs;
	r->source = server_logs_add_source(logs, name);
	r->export = log_export_new(on_line, r);
	r->bytes = log_bytes_new(log_export_add, r->export);
	r->now_ms = now_ms;
	return r;
}

void log_reader_add(struct log_reader *r, const char *data, size_t len)
{
	r->is_done = !log_bytes_add(r->bytes, data, len);
}

bool log_reader_read(struct log_reader *r, int fd)
{
	ssize_t len = read(fd, r->chunk, sizeof(r->chunk));

	if (len > 0)
		log_reader_add(r, r->chunk, (size_t)len);
	else if (len < 0 && errno != EINTR)
		r->error = errno;
	return len != 0 && r->error == 0 && !r->is_done;
}

static const char *find_refusal(const struct log_reader *r, enum log_bytes_state state)
{
	if (state == BYTES_ARCHIVE)
		return "this is an archive; unpack it, and pass the directory (gzip and zstd files "
		       "can stay compressed)";
	if (state == BYTES_JOURNAL)
		return "this is a binary journal; export it with journalctl --file FILE -o json";
	if (r->has_undated_kill && r->logs->sources[r->source].server_lines == 0)
		return "its OOM kills have no date; use dmesg -T or journalctl -k";
	if (r->wraps >= WRAPS_MIN + r->logs->sources[r->source].lines / ERROR_LINES)
		return "its lines seem to be wrapped; join them, or pass the original log";
	if (r->conflicts >= CONFLICTS_MAX ||
	    (r->labels >= LABELS_MIN && r->labels >= r->labelled_lines))
		return "its servers cannot be distinguished; pass one file for each server, use "
		       "kubectl logs --prefix, or export JSON or CSV with the pod or host";
	return NULL;
}

static const char *finish_source(const struct log_reader *r)
{
	struct log_source *source = &r->logs->sources[r->source];
	enum log_bytes_state state = log_bytes_end(r->bytes);
	bool is_whole = log_export_end(r->export);
	const char *refusal = find_refusal(r, state);
	bool is_shuffled = source->direction < 0 && r->ties[0] > 0 && r->ties[1] > 0;

	if (source->direction <= 0 && r->ties[0] != r->ties[1])
		source->direction = r->ties[0] - r->ties[1];
	if (refusal) {
		server_logs_reject(r->logs, r->source);
		return refusal;
	}
	if (r->error != 0)
		return strerror(r->error);
	if (state == BYTES_DAMAGED)
		return "the compressed data is damaged or truncated";
	if (state == BYTES_MIXED)
		return "a part is skipped, because its encoding (UTF-16) or compression differs "
		       "from the start; pass each log as a file of its own";
	if (r->bad_times > 0)
		return "lines with an unreadable date are skipped; month names must be English";
	if (is_shuffled)
		return "lines with equal times are out of order; export the oldest line first";
	source->is_empty = source->lines == 0 && state == BYTES_TEXT;
	source->is_no_log = source->server_lines == 0;
	if (source->is_empty)
		return "no usable line: it is empty";
	if (source->is_no_log)
		return "no usable line: expected a Redis, Valkey or Sentinel log, as text, or as "
		       "JSON or CSV with a message field; each line needs its pid, date and time";
	return is_whole ? NULL
			: "a JSON or CSV record is damaged, truncated or larger than 256 KiB";
}

static void fail_path(struct server_logs *logs, const char *path, const char *why, struct buf *err)
{
	char name[LOG_PLACE_BYTES];

	text_clean(name, sizeof(name), path, strlen(path));
	buf_addf(err, "%s%s: %s", err->len > 0 ? "\n" : "", name, why);
	argv_add(&logs->skipped, name);
}

bool log_reader_end(struct log_reader *r, struct buf *err)
{
	const char *failure = finish_source(r);
	struct process *p = r->processes, *next;

	if (failure)
		fail_path(r->logs, r->logs->sources[r->source].name, failure, err);
	HASH_CLEAR(hh, r->processes);
	for (; p; p = next) {
		next = p->hh.next;
		free(p);
	}
	mem_wipe_free(r, sizeof(*r));
	return !failure;
}

static bool read_file(struct server_logs *logs, const char *path, struct buf *err)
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

/* --- directories ------------------------------------------------------------------------------ */

static void list_directory(struct server_logs *logs, const char *path, struct argv_list *paths,
			   struct buf *err)
{
	struct buf child = BUF_INIT;
	struct dirent **names;
	int count = scandir(path, &names, NULL, alphasort);

	if (count < 0) {
		fail_path(logs, path, strerror(errno), err);
		return;
	}
	for (int i = 0; i < count; i++) {
		buf_reset(&child);
		buf_addf(&child, "%s%s%s", path, path[strlen(path) - 1] == '/' ? "" : "/",
			 names[i]->d_name);
		if (names[i]->d_name[0] != '.')
			argv_add(paths, child.data);
		free(names[i]);
	}
	free(names);
	buf_free(&child);
}

/* A file that is no log, such as a configuration or a snapshot, is no error. */
static void read_member(struct server_logs *logs, const char *path, struct buf *err)
{
	size_t len = err->len;

	if (!read_file(logs, path, err) && logs->sources[logs->source_count - 1].is_no_log) {
		logs->source_count--;
		err->data[err->len = len] = '\0';
	}
}

bool log_read_path(struct server_logs *logs, const char *path, struct buf *err)
{
	size_t sources = logs->source_count, len = err->len;
	struct argv_list paths = {0};
	struct stat st;

	if (strcmp(path, "-") == 0 || stat(path, &st) != 0 || !S_ISDIR(st.st_mode))
		return read_file(logs, path, err);
	list_directory(logs, path, &paths, err);
	/* A link to a directory is not followed, because it can form a loop. */
	for (size_t i = 0; i < paths.count && paths.count <= PATHS_MAX; i++)
		if (lstat(paths.argv[i], &st) == 0 && S_ISDIR(st.st_mode))
			list_directory(logs, paths.argv[i], &paths, err);
		else if (stat(paths.argv[i], &st) != 0 || S_ISREG(st.st_mode))
			read_member(logs, paths.argv[i], err);
		else if (S_ISDIR(st.st_mode))
			fail_path(logs, paths.argv[i],
				  "a link to a directory is read only as an argument", err);
	if (paths.count > PATHS_MAX)
		fail_path(logs, path, "more than 20,000 files; pass a smaller directory", err);
	else if (logs->source_count == sources && err->len == len)
		fail_path(logs, path, "no Redis, Valkey or Sentinel log in this directory", err);
	argv_free(&paths);
	return err->len == len;
}
