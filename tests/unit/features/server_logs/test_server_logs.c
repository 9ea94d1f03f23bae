/* Reads the logs of staged incidents (tests/data/logs), in the forms in which people have them. */
#include "config.h"

#include <glob.h>
#include <stdlib.h>
#include <time.h>

#include "base/clock.h"
#include "base/file.h"
#include "base/text.h"
#include "features/server_logs/log_fetch.h"
#include "features/server_logs/apply_logs.h"
#include "features/server_logs/log_bytes.h"
#include "features/server_logs/log_line.h"
#include "features/server_logs/log_reader.h"
#include "features/server_logs/explain.h"
#include "tests/unit/helpers/observe.h"

#define NOW_MS INT64_C(1800000000000)
#define OLD    "10.77.11.104:6379"
#define HEADER "7:X 30 Sep 2025 15:06:45.815 # "

/*
 * In a template, $F is the file, $N the line number, $P the pid, $R and $W the role as a letter and
 * as a word, $w as Filebeat's word, $M the message, and $D, $d, $S, $K, $I and $E the time.
 */
struct form {
	const char *template;
	bool is_one_file, is_reversed, is_rotated;
	const char *only;   /* part of the names of the files to read */
	const char *skewed; /* the same for those whose clock is wrong */
	int64_t skew_ms;
	const char *head, *tail; /* around the lines of each server */
	const char *header;      /* of the only file */
	char newline;            /* 0: LF */
};
#define PLAIN     "$P:$R $D * $M"
#define CONTAINER "1:$R $D * $M"

struct result {
	struct server_logs *logs;
	struct model *m;
};

static void add_time(struct buf *out, char format, int64_t ms)
{
	time_t seconds = ms / 1000;
	char text[64];

	strftime(text, sizeof(text),
		 format == 'D'   ? "%d %b %Y %T"
		 : format == 'd' ? "%d %b %T"
		 : format == 'K' ? "%b %e, %Y @ %T"
				 : "%b %e %T",
		 gmtime(&seconds));
	if (format == 'I')
		buf_addstr(out, clock_format_iso(ms, text));
	else if (format == 'E')
		buf_addf(out, "%lld", (long long)ms);
	else
		buf_addf(out, "%s.%03d", text, (int)(ms % 1000));
}

static void add_line(struct buf *out, const struct form *form, const char *file, int number,
		     char *text)
{
	static const char *const roles[] = {"RDB/AOF", "primary", "replica", "sentinel"};
	static const char *const old_roles[] = {"child", "master", "slave", "sentinel"};
	int64_t skew_ms = form->skewed && strstr(file, form->skewed) ? form->skew_ms : 0;
	struct log_line line;

	if (!log_line_parse(text, strlen(text), &line) || line.is_signal)
		return;
	for (const char *s = form->template ? form->template : PLAIN; *s; s++)
		if (*s != '$')
			buf_addch(out, *s);
		else if (*++s == 'N' || *s == 'P')
			buf_addf(out, "%d", *s == 'N' ? number : (int)line.pid);
		else if (*s == 'R')
			buf_addch(out, "CMSX"[line.role]);
		else if (*s == 'w')
			buf_addstr(out, old_roles[line.role]);
		else if (strchr("FWM", *s))
			buf_addstr(out, *s == 'F'   ? file
					: *s == 'W' ? roles[line.role]
						    : line.message);
		else
			add_time(out, *s, log_time_ms(&line.time, 0) + skew_ms);
	buf_addch(out, (char)(form->newline ? form->newline : '\n'));
}

static bool read_text(struct server_logs *logs, const char *name, struct buf *text)
{
	struct log_reader *r = log_reader_new(logs, name, NOW_MS);

	for (size_t at = 0; at < text->len; at += 1000)
		log_reader_add(r, text->data + at, text->len - at < 1000 ? text->len - at : 1000);
	buf_reset(text);
	return log_reader_end(r, text);
}

static void add_file(struct server_logs *logs, const struct form *form, const char *path,
		     struct buf *out)
{
	const char *file = strrchr(path, '/') + 1;
	struct buf text = BUF_INIT;
	char *lines[256], name[64];
	int count = 0;

	assert_true(file_read(path, 1 << 20, &text, NULL));
	for (char *s = strtok(text.data, "\n"); s; s = strtok(NULL, "\n"))
		lines[count++] = s;
	for (const char *s = form->head; s && *s; s++)
		buf_add(out, *s == '$' ? file : s, *s == '$' ? strlen(file) : 1);
	for (int i = 0; i < count; i++) {
		add_line(out, form, file, i, lines[form->is_reversed ? count - 1 - i : i]);
		text_format(name, sizeof(name), "%s.log%s", file, i + 1 < count ? ".1.gz" : "");
		if ((form->is_rotated && i == count / 2) || (!form->is_one_file && i + 1 == count))
			assert_true(read_text(logs, name, out));
	}
	buf_addstr(out, form->tail ? form->tail : "");
	buf_free(&text);
}

static struct result explain(const char *incident, struct form form)
{
	struct result r = {server_logs_new(), NULL};
	struct buf text = BUF_INIT;
	glob_t files;

	buf_addf(&text, "%s/tests/data/logs/%s/*%s*", getenv("REDOUBT_SRCDIR"), incident,
		 form.only ? form.only : "");
	assert_int_equal(glob(text.data, 0, NULL, &files), 0);
	buf_reset(&text);
	buf_addstr(&text, form.header ? form.header : "");
	for (size_t i = 0; i < files.gl_pathc; i++)
		add_file(r.logs, &form, files.gl_pathv[i], &text);
	if (form.is_one_file)
		assert_true(read_text(r.logs, "all", &text));
	r.m = model_from_logs(r.logs);
	globfree(&files);
	buf_free(&text);
	return r;
}

static void result_free(struct result r)
{
	model_free(r.m);
	server_logs_free(r.logs);
}

static const struct failover_record *only_failover(struct result r)
{
	assert_int_equal(model_failover_count(r.m), 1);
	return model_failover_at(r.m, 0);
}

static void causes_and_outcomes(void **state)
{
	static const struct {
		const char *incident, *only, *new_master;
		enum old_fate fate;
		enum abort_cause abort;
	} cases[] = {
	    {"sentinel-crash", NULL, "10.77.12.217:6379", FATE_KILLED, ABORT_NONE},
	    {"sentinel-crash", "-6379", "10.77.12.217:6379", FATE_KILLED, ABORT_NONE},
	    {"sentinel-crash", "217", "10.77.12.217:6379", FATE_CRASHED, ABORT_NONE},
	    {"sentinel-crash", "35-26379", "10.77.12.217:6379", FATE_SILENT, ABORT_NONE},
	    {"sentinel-abort", NULL, "", FATE_KILLED, ABORT_NO_GOOD_SLAVE},
	    {"cluster-hang", NULL, "10.77.12.217:6380", FATE_SILENT, ABORT_NONE},
	    {"cluster-shutdown", NULL, "10.77.12.217:6380", FATE_SHUT_DOWN, ABORT_NONE},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		struct result r = explain(cases[i].incident, (struct form){.only = cases[i].only});
		const struct failover_record *f = only_failover(r);

		assert_string_equal(f->old_master, OLD);
		assert_string_equal(f->new_master, cases[i].new_master);
		assert_int_equal(failover_old_fate(f), cases[i].fate);
		assert_int_equal(f->abort_cause, cases[i].abort);
		assert_non_null(r.logs->evidence[f->id % FAILOVERS_MAX].cause);
		/* A hung master reads its messages late, which is no clock skew. */
		for (size_t k = 0; k < r.logs->writer_count; k++)
			assert_int_equal(r.logs->writers[k].shift_ms, 0);
		result_free(r);
	}
}

static void assert_same_incident(const char *incident, struct form form)
{
	struct result plain = explain(incident, (struct form){0}), r = explain(incident, form);
	const struct failover_record *want = only_failover(plain), *got = only_failover(r);

	assert_string_equal(got->old_master, want->old_master);
	assert_string_equal(got->new_master, want->new_master);
	assert_int_equal(got->logged_fate, want->logged_fate);
	for (int s = 0; s < STEP_COUNT; s++)
		assert_in_range(llabs(got->step_ms[s] - want->step_ms[s]), 0,
				form.skewed ? 100 : 0);
	assert_int_equal(event_log_count(model_events(r.m)),
			 event_log_count(model_events(plain.m)));
	result_free(plain);
	result_free(r);
}

static void all_forms_give_the_same_incident(void **state)
{
	static const char *const templates[] = {
	    PLAIN,
	    CONTAINER,
	    PLAIN "\n" PLAIN "\r",
	    "$P:$R $d # $M",
	    "$P:$R $I # $M",
	    "> `$P:$R $E \\* $M`",
	    "pid=$P role=$W timestamp=\"$D\" level=notice message=\"$M\"",
	    "{\"pid\":$P,\"role\":\"$W\",\"timestamp\":\"$I\",\"level\":\"notice\",\"message\":\"$"
	    "M\"}",
	    "$S db$F redis-server[$P]: " PLAIN,
	    "$S db$F redis-server[$P]: " PLAIN "\n$S db$F redis[$P]: $M",
	    "[pod/db$F/redis] $I " CONTAINER,
	    "\033[36mdb$F  |\033[0m " CONTAINER,
	    "$F.log:$N:" CONTAINER,
	    "$I stdout F " CONTAINER,
	    "db-$F redis " CONTAINER,
	    "$I {container=\"redis\", pod=\"db$F\"} " CONTAINER,
	    "{\"log\":\"" CONTAINER "\\n\",\"stream\":\"stdout\",\"time\":\"$I\"}",
	};
	static const char *const incidents[] = {"sentinel-crash", "cluster-shutdown"};

	(void)state;
	for (size_t k = 0; k < 2; k++) {
		for (size_t i = 0; i < sizeof(templates) / sizeof(templates[0]); i++) {
			print_message("%s, template %zu\n", incidents[k], i);
			assert_same_incident(incidents[k],
					     (struct form){templates[i], .is_one_file = true});
		}
		assert_same_incident(incidents[k], (struct form){.is_rotated = true});
		assert_same_incident(incidents[k], (struct form){CONTAINER, .is_rotated = true});
		assert_same_incident(incidents[k], (struct form){CONTAINER, .is_reversed = true});
	}
}

static void exports_give_the_same_incident(void **state)
{
	static const struct form forms[] = {
	    {.newline = '\r'},
	    /* journalctl -o json */
	    {"{\"__CURSOR\":\"s=a;i=f$N\",\"__REALTIME_TIMESTAMP\":\"$E000\",\"_HOSTNAME\":\"db$"
	     "F\",\"_PID\":\"$P\",\"MESSAGE\":\"$P:$R $D * $M\"}",
	     .is_one_file = true},
	    /* stern -o json */
	    {"{\"message\":\"" CONTAINER "\",\"nodeName\":\"n\",\"namespace\":\"a\",\"podName\":"
	     "\"db$F\",\"containerName\":\"redis\"}",
	     .is_one_file = true},
	    /* logcli -o jsonl */
	    {"{\"labels\":{\"pod\":\"db$F\"},\"line\":\"" CONTAINER "\",\"timestamp\":\"$I\"}",
	     .is_one_file = true, .is_reversed = true},
	    /* Loki's API */
	    {"[\"$E000000\",\"" CONTAINER "\"],", .is_one_file = true,
	     .head = "{\"data\":{\"result\":[{\"stream\": {\"pod\":\"db$\"},\"values\":[",
	     .tail = "[]]}]}}", .newline = ' ', .is_reversed = true},
	    /* Elasticsearch */
	    {"{\"_id\":\"x$N\",\"_source\":{\"error\":{\"message\":\"x\"},\"message\":\"" CONTAINER
	     "\",\"host\":{\"name\":\"n\"},\"kubernetes\":{\"pod\":{\"name\":\"db$F\"}}}},",
	     .is_one_file = true, .head = "{\"hits\":{\"hits\":[", .tail = "{}]}}"},
	    /* Kibana's CSV */
	    {"\"Mar 4, 2025 @ 10:00\",x$N,\"" CONTAINER "\",db$F", .is_one_file = true,
	     .header = "\"@timestamp\",_id,message,\"kubernetes.pod.name\"\n"},
	    /* The same, from Filebeat's Redis module, which removes the header */
	    {"\"$K\",db$F,\"$M\",\"1,$P\",$w", .is_one_file = true, .is_reversed = true,
	     .header = "\"@timestamp\",\"host.name\",message,\"process.pid\",\"redis.log.role\"\n"},
	    /* Grafana */
	    {"{\"line\":\"" CONTAINER
	     "\",\"timestamp\":\"$E000000\",\"fields\":{\"role\":\"master\",\"pod\":\"db$F\"}}",
	     .is_one_file = true},
	    /* ElastiCache's engine log, in CloudWatch's CSV */
	    {"\"{\"\"Role\"\":\"\"$R\"\",\"\"Time\"\":\"\"$D "
	     "UTC\"\",\"\"Message\"\":\"\"$M\"\"}\",db$F",
	     .is_one_file = true, .header = "message,logStreamName\n"},
	    /* CloudWatch events */
	    {"{\"logStreamName\":\"db$F\",\"timestamp\":$E,\"message\":\"" CONTAINER
	     "\",\"eventId\":\"x$N\"},",
	     .is_one_file = true, .head = "{\"events\":[", .tail = "{}]}"},
	    /* CloudWatch Logs Insights */
	    {"[{\"field\":\"@message\",\"value\":\"" CONTAINER
	     "\"},{\"field\":\"@logStream\",\"value\":\"db$F\"}],",
	     .is_one_file = true, .head = "{\"results\":[", .tail = "[]]}"},
	    /* gcloud logging read */
	    {" {\n \"insertId\": \"x$N\",\n \"resource\": {\"labels\": {\"pod_name\": "
	     "\"db$F\"}},\n \"textPayload\": \"" CONTAINER "\"\n },",
	     .is_one_file = true, .head = "[\n", .tail = "{}]\n"},
	    /* Google Cloud's CSV */
	    {"x$N;db$F;\"" CONTAINER "\nmore \"\"text\"\"\";$I", .is_one_file = true,
	     .header = "insertId;resource.labels.pod_name;textPayload;timestamp\n"},
	};

	(void)state;
	for (size_t i = 0; i < sizeof(forms) / sizeof(forms[0]); i++) {
		print_message("export %zu\n", i);
		assert_same_incident("sentinel-crash", forms[i]);
		assert_same_incident("cluster-shutdown", forms[i]);
	}
}

static void clocks_are_aligned(void **state)
{
	static const int64_t skews_ms[] = {7200000, -19800000, 3000, -47000, 3690000};
	static const char *const hosts[] = {"104", "217", "35"};

	(void)state;
	for (size_t i = 0; i < 3 * sizeof(skews_ms) / sizeof(skews_ms[0]); i++) {
		struct form form = {.skewed = hosts[i % 3], .skew_ms = skews_ms[i / 3]};

		print_message("host %s, %lld ms\n", form.skewed, (long long)form.skew_ms);
		assert_same_incident("sentinel-crash", form);
		assert_same_incident("cluster-shutdown", form);
	}
}

/* Replaces the text by its report and its JSON. */
static void report_on(struct buf *text)
{
	struct result r = {server_logs_new(), NULL};

	if (read_text(r.logs, "a.log", text)) {
		r.m = model_from_logs(r.logs);
		output_logs_report(r.m, r.logs, text);
		output_logs_json(r.m, r.logs, text);
	}
	result_free(r);
}

static void unknown_text_is_never_shown(void **state)
{
	struct buf text = BUF_INIT;

	(void)state;
	buf_addstr(&text,
		   "requirepass SECRET\n" HEADER "argv[1]: SECRET\n" HEADER "+SECRET a\n" HEADER
		   "+set master a 10.0.0.1 1 rename-command CONFIG SECRET\n" HEADER
		   "+sdown SECRET\n" HEADER "+odown master a 10.0.0.1 1 #quorum 2/2 SECRET\n");
	buf_addf(&text, HEADER "+tilt %*s\n", LOG_LINE_MAX, "SECRET");
	buf_addstr(&text, "8:M 30 Sep 2025 15:06:46.000 * MASTER MODE enabled (name=SECRET)");
	report_on(&text);
	assert_null(strstr(text.data, "SECRET"));
	assert_has(text.data, "| a.log | 8 | 2 | 6 |");
	assert_has(text.data, "(a.log:6)");
	assert_has(text.data, "as logged: no shared event");
	buf_free(&text);
}

#define LINE(process, time, message) process " 30 Sep 2025 15:" time ".000 * " message "\n"
#define YIELDS                                                                                     \
	LINE("500:M", "00:01", "FAILOVER requested to any replica.")                               \
	LINE("500:M", "00:02", "Failover target db2:1 is synced, failing over.")                   \
	LINE("500:S", "00:02", "Connecting to MASTER db2:1")
#define FOLLOWS   LINE("500:S", "00:03", "Successful partial resynchronization with master.")
#define TOO_STALE "Currently unable to failover: Disconnected from primary for longer than allowed."
#define TWO_DEPLOYMENTS                                                                            \
	LINE("500:X", "00:00", "+switch-master m db1 1 db2 1")                                     \
	LINE("600:X", "02:00", "+switch-master m test1 1 test2 1")                                 \
	LINE("700:X", "04:00", "+switch-master m db2 1 db3 1")

static void assert_report(const char *log, const char *present, const char *absent)
{
	struct buf text = BUF_INIT;

	buf_addstr(&text, log);
	report_on(&text);
	assert_has(text.data, present);
	assert_null(strstr(text.data, absent));
	buf_free(&text);
}

static void only_a_collector_names_a_server(void **state)
{
	static const char *const cases[][2] = {
	    {"SECRET ", "a.log"},
	    {"SECRET", "a.log"},
	    {"SECRET:", "a.log"},
	    {"SECRET-", "a.log"},
	    {"2025-09-30T15:06:45Z SECRET ", "a.log"},
	    {"db1  | SECRET ", "db1"},
	    {"[pod/db1/redis] SECRET ", "pod/db1/redis"},
	    {"b.log:3:SECRET ", "b.log"},
	    {"b.log-3-", "b.log"},
	    {"Sep 30 15:06:45 db1 redis[7]: SECRET ", "db1"},
	};
	char log[200], name[64];

	(void)state;
	for (size_t i = 0; i < sizeof(cases) / sizeof(cases[0]); i++) {
		text_format(log, sizeof(log), "%s" HEADER "Sentinel is now ready to exit",
			    cases[i][0]);
		text_format(name, sizeof(name), "| %s | Sentinel |", cases[i][1]);
		assert_report(log, name, "SECRET");
	}
}

static void a_recurring_outage_proves_no_time_zone(void **state)
{
	(void)state;
	assert_report(LINE("500:X", "00:00", "+sdown master m db1 1")
			  LINE("600:X", "30:00", "+sdown master m db1 1"),
		      "could not be aligned", "moved by");
}

static void the_failover_command_is_recognised(void **state)
{
	(void)state;
	assert_report(YIELDS FOLLOWS, "db2:1 was promoted on request", "was aborted");
	assert_report(YIELDS, "Failover 1", "db2:1 was promoted");
	assert_report(YIELDS LINE("500:M", "00:03", "FAILOVER to db2:1 aborted: SECRET"),
		      "a failover was aborted", "SECRET");
	assert_report(LINE("600:S", "00:00", "Connecting to MASTER db1:1")
			  LINE("600:M", "00:02",
			       "MASTER MODE enabled (failover request from 'id=4')") YIELDS FOLLOWS,
		      "on request to replace db1:1", "Failover 2");
}

static void a_log_that_begins_with_a_start_says_so(void **state)
{
	(void)state;
	assert_report(LINE("1:M", "00:00", "Server initialized"),
		      "a.log started at 2025-09-30T15:00:00", "Nothing went wrong");
}

static void a_refused_connection_begins_the_outage(void **state)
{
	(void)state;
	assert_report(
	    LINE("1:S", "00:00", "Connecting to MASTER db1:1")
		LINE("1:S", "00:01", "Error condition on socket for SYNC: Connection refused")
		    LINE("1:M", "00:09", "MASTER MODE enabled (id=5 cmd=exec)"),
	    "db1:1 was down or unreachable for at least 8.0 s (15:00:01", "reported down");
}

static void a_replica_with_old_data_is_reported_once(void **state)
{
	(void)state;
	assert_report(LINE("1:S", "00:00", TOO_STALE) LINE("1:S", "05:00", TOO_STALE),
		      "cluster-replica-validity-factor", "a.log:2");
}

static void unlinked_servers_are_reported(void **state)
{
	(void)state;
	assert_report(TWO_DEPLOYMENTS, "2 sets of servers", "left out");
}

static void an_earlier_outage_is_no_cause(void **state)
{
	struct buf text = BUF_INIT;
	struct result r = {server_logs_new(), NULL};

	(void)state;
	buf_addstr(&text, "7:X 30 Sep 2025 15:00:00.000 # +sdown master a db1 1\n"
			  "7:X 30 Sep 2025 15:00:01.000 # +switch-master a db1 1 db2 1\n"
			  "7:X 30 Sep 2025 15:00:21.000 # +switch-master a db2 1 db1 1\n"
			  "7:X 30 Sep 2025 15:00:41.000 # +switch-master a db1 1 db2 1\n");
	assert_true(read_text(r.logs, "a.log", &text));
	r.m = model_from_logs(r.logs);
	assert_int_equal(model_failover_count(r.m), 3);
	assert_int_equal(model_failover_at(r.m, 0)->cause, CAUSE_CRASH);
	assert_int_equal(model_failover_at(r.m, 2)->cause, CAUSE_UNKNOWN);
	buf_free(&text);
	result_free(r);
}

static void encodings_and_unusable_files(void **state)
{
	struct buf text = BUF_INIT;

	(void)state;
	buf_addstr(&text, "\xff\xfe");
	for (const char *s = HEADER "+sdown master a ::1 1\r\n"; *s; s++)
		buf_add(&text, (const char[]){*s, 0}, 2);
	report_on(&text);
	assert_has(text.data, "\"[::1]:1\"");
	buf_reset(&text);
	buf_addstr(&text, "Sep 30 15:06:45 db1 sshd[1]: port 6379\n");
	report_on(&text);
	assert_has(text.data, "a.log: no usable line");
	buf_reset(&text);
	buf_addstr(&text, "\x1f\x8b\x08");
	report_on(&text);
	assert_has(text.data, "truncated");
	buf_free(&text);
}

/* `byte_order` is 0 for little-endian, and 1 for big-endian. */
static void add_utf16_log(struct buf *text, int byte_order)
{
	buf_addstr(text, byte_order == 0 ? "\xff\xfe" : "\xfe\xff");
	for (const char *s = HEADER "+sdown master wide db1 1\r\n"; *s; s++)
		buf_add(text, (const char[]){0, *s, 0} + 1 - byte_order, 2);
}

static void assert_part_is_skipped(struct buf *text)
{
	report_on(text);
	assert_has(text->data, "a.log: a part is skipped");
	buf_reset(text);
}

static void a_part_in_another_encoding_is_read_or_reported(void **state)
{
	static const char plain[] = HEADER "+sdown master plain db2 1\n";
	struct buf text = BUF_INIT;

	(void)state;
	add_utf16_log(&text, 0);
	buf_addstr(&text, plain);
	assert_part_is_skipped(&text);
	add_utf16_log(&text, 0);
	add_utf16_log(&text, 1);
	assert_part_is_skipped(&text);
	buf_addf(&text, "%s\x1f\x8b\x08", plain);
	assert_part_is_skipped(&text);
	buf_addf(&text, "%s\x28\xb5\x2f\xfd", plain);
	assert_part_is_skipped(&text);
	buf_addstr(&text, plain);
	add_utf16_log(&text, 0);
	report_on(&text);
	assert_has(text.data, "db1:1");
	assert_has(text.data, "db2:1");
	buf_free(&text);
}

static void no_break_spaces_hide_no_line(void **state)
{
	(void)state;
	assert_report(HEADER "+sdown\xc2\xa0master a\xc2\xa0"
			     "db1 1\n",
		      "db1:1", "| a.log | 1 | 0 | 1 |");
}

static void collect_line(char *part, size_t len, bool ends_line, void *out)
{
	buf_add(out, part, len);
	buf_addstr(out, ends_line ? "|" : "");
}

/* U+010A contains a newline's byte. Then come a pair of surrogates, half a pair, and a NUL. */
static void utf16_is_decoded_across_reads(void **state)
{
	static const char bytes[] = "\xff\xfe\x0a\x01\x3d\xd8\x00\xde\x00\xdex\0\0\0\r\0\n\0";
	struct buf text = BUF_INIT;
	struct log_bytes *b = log_bytes_new(collect_line, &text);

	(void)state;
	for (size_t i = 0; i < sizeof(bytes) - 1; i++)
		assert_true(log_bytes_add(b, bytes + i, 1));
	assert_int_equal(log_bytes_end(b), BYTES_TEXT);
	assert_string_equal(text.data, "\xef\xbb\xbf\xc4\x8a\xf0\x9f\x98\x80\xef\xbf\xbdx|");
	buf_free(&text);
}

static void the_newest_entries_are_kept(void **state)
{
	struct server_logs *logs = server_logs_new();

	(void)state;
	for (int64_t at_ms = LOG_ENTRIES_MAX + 10; at_ms > 0; at_ms--)
		server_logs_add(logs, &(struct log_entry){.at_ms = at_ms});
	assert_int_equal(logs->count + logs->dropped, LOG_ENTRIES_MAX + 10);
	assert_int_equal(logs->entries[0].at_ms, logs->dropped + 1);
	server_logs_free(logs);
}

static void only_plain_hosts_enter_a_command(void **state)
{
	static const char *const unsafe[] = {"-oX",  "a;b", "a b",    "$(a)",
					     "../a", "a@b", "{port}", ""};
	struct endpoint addr = {6379, "db-1.example"};
	struct argv_list words;

	(void)state;
	assert_true(log_command_expand("ssh {host} 'cat {port}.log'", &addr, "-", &words));
	assert_string_equal(words.argv[1], "db-1.example");
	assert_string_equal(words.argv[2], "cat 6379.log");
	argv_free(&words);
	for (size_t i = 0; i < sizeof(unsafe) / sizeof(unsafe[0]); i++) {
		text_format(addr.host, sizeof(addr.host), "%s", unsafe[i]);
		assert_false(log_command_expand("ssh {host}", &addr, "a", &words));
		assert_false(log_command_expand("ssh {name}", &addr, unsafe[i], &words));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
	    cmocka_unit_test(causes_and_outcomes),
	    cmocka_unit_test(all_forms_give_the_same_incident),
	    cmocka_unit_test(exports_give_the_same_incident),
	    cmocka_unit_test(clocks_are_aligned),
	    cmocka_unit_test(unknown_text_is_never_shown),
	    cmocka_unit_test(only_a_collector_names_a_server),
	    cmocka_unit_test(a_recurring_outage_proves_no_time_zone),
	    cmocka_unit_test(the_failover_command_is_recognised),
	    cmocka_unit_test(a_log_that_begins_with_a_start_says_so),
	    cmocka_unit_test(a_refused_connection_begins_the_outage),
	    cmocka_unit_test(a_replica_with_old_data_is_reported_once),
	    cmocka_unit_test(unlinked_servers_are_reported),
	    cmocka_unit_test(an_earlier_outage_is_no_cause),
	    cmocka_unit_test(encodings_and_unusable_files),
	    cmocka_unit_test(a_part_in_another_encoding_is_read_or_reported),
	    cmocka_unit_test(no_break_spaces_hide_no_line),
	    cmocka_unit_test(utf16_is_decoded_across_reads),
	    cmocka_unit_test(the_newest_entries_are_kept),
	    cmocka_unit_test(only_plain_hosts_enter_a_command),
	};

	setenv("TZ", "UTC", 1);
	return cmocka_run_group_tests(tests, NULL, NULL);
}
