/* The rig's scenarios, dashboards and transcripts; see outage_rig.h. */
#include <fcntl.h>
#include <ftw.h>
#include <glob.h>
#include <limits.h>
#include <sys/stat.h>
#include <time.h>
#include <unistd.h>

#include "features/lost_writes/lost_writes.h"
#include "features/server_logs/server_logs.h"
#include "app/switchover/guard.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/text.h"
#include "outage_rig_private.h"

enum { KEYS = 100, SYNC_MS = 2000, ARGUMENTS_MAX = 32, LONGEST_RUN_MS = 20 * 60 * 1000 };

struct rig rig;
static int64_t started_ms;
static size_t scenario_start; /* in the transcript */
static bool is_running, is_muted;

/* --- the transcript --------------------------------------------------------------------------- */

/* The last line without its time. A command that is repeated is listed once. */
static struct buf last_line;

static const char *skip_digits(const char *text)
{
	return text + strspn(text, "0123456789");
}

/* Leaves out the directory, the version, and the ids of actions, which count on from earlier tests. */
static void add_masked(struct buf *line, const char *text)
{
	static const char version[] = "redoubt " PACKAGE_VERSION, action[] = "action ";

	while (*text) {
		if (text_starts_with(text, rig.directory)) {
			buf_addstr(line, "~");
			text += strlen(rig.directory);
		} else if (text_starts_with(text, version)) {
			buf_addstr(line, "redoubt VERSION");
			text += strlen(version);
		} else if (text_starts_with(text, action) &&
			   *skip_digits(text + strlen(action)) == ',') {
			buf_addstr(line, "action N");
			text = skip_digits(text + strlen(action));
		} else {
			buf_addch(line, *text++);
		}
	}
}

static void add_line(const char *who, const char *format, va_list ap)
{
	struct buf text = BUF_INIT, line = BUF_INIT;
	int64_t ms = rig.o.w.now - started_ms;

	buf_vaddf(&text, format, ap);
	buf_addf(&line, "%-15s ", who);
	add_masked(&line, buf_str(&text));
	while (line.len > 0 && line.data[line.len - 1] == ' ')
		line.data[--line.len] = '\0';
	if (!is_muted && strcmp(buf_str(&line), buf_str(&last_line)) != 0)
		buf_addf(&rig.transcript, "%3d.%d  %s\n", (int)(ms / 1000), (int)(ms % 1000 / 100),
			 line.data);
	buf_free(&last_line);
	last_line = line;
	buf_free(&text);
}

const char *without_time(const char *line)
{
	char time[CLOCK_ISO_BYTES];
	size_t len = strcspn(line, " ");
	int64_t wall_ms;

	text_format(time, sizeof(time), "%.*s", (int)len, line);
	return clock_parse_iso(time, &wall_ms) ? line + len + strspn(line + len, " ") : line;
}

void transcript_add(const char *who, const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	add_line(who, format, ap);
	va_end(ap);
}

void rig_note(const char *format, ...)
{
	va_list ap;

	va_start(ap, format);
	add_line("--", format, ap);
	va_end(ap);
}

void rig_drop_lines(void)
{
	rig.transcript.len = scenario_start;
	rig.transcript.data[scenario_start] = '\0';
}

static void describe_member(int index, struct buf *text)
{
	const struct outage *o = &rig.o;
	const struct outage_server *s = &o->servers[index];

	buf_addf(text, "%s%s ", index > 0 ? "; " : "", outage_name(o, index));
	if (s->state >= IS_STOPPED)
		buf_addstr(text, "is down");
	else if (s->upstream == AS_MASTER)
		buf_addf(text, "is master%s",
			 outage_accepts_writes(o, index) ? "" : " without writes");
	else if (s->is_parked)
		buf_addstr(text, "is parked");
	else
		buf_addf(text, "replicates from %s", outage_name(o, s->upstream));
	if (s->configured_upstream != s->upstream)
		buf_addstr(text, ", unsaved");
	if (s->setup.priority != 100)
		buf_addf(text, ", priority %d", s->setup.priority);
	if (s->min_replicas != 0)
		buf_addf(text, ", min-replicas %d", s->min_replicas);
}

bool rig_master_has_all_writes(void)
{
	return (outage_all_writes(&rig.o) & ~outage_contents(&rig.o, rig.o.master).writes) == 0;
}

void rig_note_servers(void)
{
	struct buf text = BUF_INIT;

	for (int i = 0; i < rig.o.count; i++)
		describe_member(i, &text);
	if (!rig_master_has_all_writes())
		buf_addf(&text, "; %s lacks writes", outage_name(&rig.o, rig.o.master));
	rig_note("%s", buf_str(&text));
	buf_free(&text);
	failovers_note_settings();
}

static void write_text(const char *path, const char *text)
{
	int fd = open(path, O_WRONLY | O_CREAT | O_TRUNC, 0644);

	assert_true(fd >= 0);
	assert_int_equal(write(fd, text, strlen(text)), strlen(text));
	close(fd);
}

static void print_first_difference(const char *stored, const char *actual)
{
	size_t line_start = 0;
	int number = 1;

	for (size_t i = 0; stored[i] == actual[i]; i++)
		if (stored[i] == '\n') {
			line_start = i + 1;
			number++;
		}
	stored += line_start;
	actual += line_start;
	fprintf(stderr, "line %d\n- %.*s\n+ %.*s\n", number, (int)strcspn(stored, "\n"), stored,
		(int)strcspn(actual, "\n"), actual);
}

static void compare_transcript(const char *name)
{
	const char *srcdir = getenv("REDOUBT_SRCDIR");
	char path[4096];
	struct buf stored;
	bool is_same;

	text_format(path, sizeof(path), "%s/tests/transcripts/%s.txt", srcdir ? srcdir : ".", name);
	if (getenv("UPDATE_TRANSCRIPTS"))
		write_text(path, buf_str(&rig.transcript));
	text_format(path, sizeof(path), "../transcripts/%s.txt", name);
	stored = captured_load(path);
	is_same = strcmp(buf_str(&stored), buf_str(&rig.transcript)) == 0;
	if (!is_same)
		print_first_difference(buf_str(&stored), buf_str(&rig.transcript));
	buf_free(&stored);
	if (!is_same)
		fail_msg("tests/transcripts/%s.txt differs; UPDATE_TRANSCRIPTS=1 rewrites it",
			 name);
}

/* --- files ------------------------------------------------------------------------------------ */

void rig_write_file(const char *name, const char *text)
{
	char path[4096];

	text_format(path, sizeof(path), "%s/%s", rig.directory, name);
	write_text(path, text);
	chmod(path, 0600);
}

void rig_note_file(const char *pattern)
{
	char path[4096], line[4096];
	glob_t found;

	text_format(path, sizeof(path), "%s/%s", rig.directory, pattern);
	glob(path, 0, NULL, &found);
	for (size_t i = 0; i < found.gl_pathc; i++) {
		FILE *f = fopen(found.gl_pathv[i], "r");

		assert_non_null(f);
		while (fgets(line, sizeof(line), f))
			transcript_add("file", "%.*s", (int)strcspn(without_time(line), "\n"),
				       without_time(line));
		fclose(f);
	}
	globfree(&found);
}

int rig_count_files(const char *pattern)
{
	char path[4096];
	glob_t found;
	int count;

	text_format(path, sizeof(path), "%s/%s", rig.directory, pattern);
	count = glob(path, 0, NULL, &found) == 0 ? (int)found.gl_pathc : 0;
	globfree(&found);
	return count;
}

static int remove_entry(const char *path, const struct stat *st, int type, struct FTW *walk)
{
	(void)st, (void)type, (void)walk;
	return remove(path);
}

/* The path of a Unix socket is short, so this ignores TMPDIR. */
static void make_environment(void)
{
	static const char *const directories[] = {"HOME", "XDG_STATE_HOME", "XDG_RUNTIME_DIR",
						  "TMPDIR"};
	static const char *const unset[] = {
	    "SUDO_USER",      "SSH_CONNECTION",        "REDISCLI_AUTH",
	    "VALKEYCLI_AUTH", "REDOUBT_SENTINEL_AUTH", "KUBERNETES_SERVICE_HOST"};

	text_format(rig.directory, sizeof(rig.directory), "/tmp/redoubt-rig-XXXXXX");
	assert_non_null(mkdtemp(rig.directory));
	for (size_t i = 0; i < sizeof(directories) / sizeof(directories[0]); i++)
		setenv(directories[i], rig.directory, 1);
	for (size_t i = 0; i < sizeof(unset) / sizeof(unset[0]); i++)
		unsetenv(unset[i]);
	setenv("USER", "anna", 1);
	setenv("TZ", "UTC0", 1);
	tzset();
	rig_write_file("redoubt.conf", "[ui]\nhistory-from = no\n");
}

/* --- scenarios -------------------------------------------------------------------------------- */

static void stop_rig(void)
{
	int journals;

	if (!is_running)
		return;
	journals = rig_count_files("redoubt/switchovers/*.json");
	if (journals > 0)
		rig_note("journals left: %d", journals);
	is_muted = true;
	wire_end();
	processes_end();
	children_end();
	nftw(rig.directory, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
	buf_free(&last_line);
	is_running = is_muted = false;
}

static void start(enum deployment_kind kind)
{
	struct outage *o = &rig.o;

	rig = (struct rig){.latency_ms = 1,
			   .targets = kind == KIND_SENTINEL ? HOST ":7004" : HOST ":7001",
			   .rewrite_config = kind == KIND_REPLICATION ? "try" : NULL,
			   .transcript = rig.transcript};
	make_environment();
	guard_set_program("redoubt");
	outage_init(o, kind, OUTAGE_MEMBERS, PERSISTS_SNAPSHOTS);
	outage_pass(o, 2);
	outage_write(o, OLD, KEYS);
	for (int i = 0; i < o->count; i++)
		outage_save(o, i);
	outage_write(o, OLD, KEYS);
	outage_pass(o, 98);
	o->sync_ms = SYNC_MS;
	started_ms = o->w.now;
	scenario_start = rig.transcript.len;
	replies_reset();
	failovers_reset();
	is_running = true;
}

void rig_start(enum deployment_kind kind)
{
	stop_rig(); /* after a test that has failed */
	buf_free(&rig.transcript);
	start(kind);
}

void rig_next(enum deployment_kind kind, const char *heading, ...)
{
	static const char *const names[] = {[KIND_SENTINEL] = "Sentinel",
					    [KIND_CLUSTER] = "cluster",
					    [KIND_REPLICATION] = "standalone"};
	va_list ap;

	if (!is_running)
		buf_free(&rig.transcript);
	stop_rig();
	buf_addf(&rig.transcript, "%s== %s: ", rig.transcript.len > 0 ? "\n" : "", names[kind]);
	va_start(ap, heading);
	buf_vaddf(&rig.transcript, heading, ap);
	va_end(ap);
	buf_addch(&rig.transcript, '\n');
	start(kind);
}

void rig_end(const char *name)
{
	stop_rig();
	if (name)
		compare_transcript(name);
	buf_free(&rig.transcript);
}

int rig_teardown(void **state)
{
	(void)state;
	if (is_running)
		fputs(buf_str(&rig.transcript) + scenario_start, stderr);
	rig_end(NULL);
	return 0;
}

void rig_use_hosts(void)
{
	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		struct outage_setup *setup = &rig.o.servers[i].setup;

		/* A cluster's other masters stay off the first host. */
		setup->host = (i + (rig.o.kind == KIND_CLUSTER && i >= VOTER)) % OUTAGE_MEMBERS;
		text_format(setup->ip, sizeof(setup->ip), "10.0.0.%d", setup->host + 1);
	}
	rig.targets = rig.o.kind == KIND_SENTINEL ? "10.0.0.2:7005" : "10.0.0.2:7002";
}

/* --- time ------------------------------------------------------------------------------------- */

void rig_pass(int64_t ms)
{
	processes_run(rig.o.w.now + ms, false);
}

static void wait_until(int64_t next_ms, int64_t until_ms, const char *condition)
{
	if (rig.o.w.now >= until_ms)
		fail_msg("waited in vain for %s", condition);
	processes_run(next_ms < until_ms ? next_ms : until_ms, true);
}

void rig_step(int64_t until_ms, const char *condition)
{
	wait_until(rig.o.w.now + OUTAGE_TICK_MS, until_ms, condition);
}

void rig_until_command(const char *pattern)
{
	replies_await(pattern);
	for (int64_t until_ms = rig.o.w.now + LONGEST_RUN_MS; !replies_has_arrived();)
		wait_until(until_ms, until_ms, pattern);
	replies_await(NULL);
}

bool rig_until_change(int count, const struct rig_process *p)
{
	for (int64_t until_ms = rig.o.w.now + LONGEST_RUN_MS;
	     rig.changes < count && !p->has_exited;)
		wait_until(until_ms, until_ms, "a command");
	return !p->has_exited;
}

int rig_wait(struct rig_process *p)
{
	rig_until_change(INT_MAX, p);
	return p->status;
}

void rig_wait_for_guards(void)
{
	for (int64_t until_ms = rig.o.w.now + LONGEST_RUN_MS; processes_have_guard();)
		wait_until(until_ms, until_ms, "the guard's exit");
}

/* --- a screen that only shows notices --------------------------------------------------------- */

struct ui {
	struct app *app;
	struct rig_process *process;
	int64_t notice_until_ms;
};

static struct ui *open_screen(struct app *app, struct buf *err)
{
	struct ui *ui = mem_alloc(sizeof(*ui));

	(void)err;
	ui->app = app;
	ui->process = processes_current();
	ui->process->app = app;
	return ui;
}

static void close_screen(struct ui *ui)
{
	free(ui);
}

static void show_notice(struct ui *ui)
{
	if (ui->app->notice[0] != '\0' && ui->notice_until_ms != ui->app->notice_until_ms)
		transcript_add(ui->process->name, "notice: %s", ui->app->notice);
	ui->notice_until_ms = ui->app->notice_until_ms;
}

static void draw(struct ui *ui, unsigned pending)
{
	if (pending & PENDING_DRAW)
		show_notice(ui);
}

static void ignore(struct ui *ui)
{
	(void)ui;
}

static void leave_dialog(struct ui *ui)
{
	transcript_add(ui->process->name, "closes its dialog");
}

static void clear_confirmation(struct ui *ui, const struct action *a)
{
	(void)a;
	transcript_add(ui->process->name, "clears the typed confirmation");
}

static const struct screen_ops screen = {
    open_screen, close_screen, NULL, draw, ignore, ignore, leave_dialog, clear_confirmation};

/* --- processes -------------------------------------------------------------------------------- */

/* What main.c does for the modes that talk to servers. */
static int run_redoubt(void *command_line)
{
	char *argv[ARGUMENTS_MAX + 1] = {NULL}, *rest;
	struct options o;
	struct network network = {0};
	struct buf err = BUF_INIT;
	int argc = 0, status = EXIT_USAGE;

	while (argc < ARGUMENTS_MAX &&
	       (argv[argc] = strtok_r(argc ? NULL : command_line, " ", &rest)))
		argc++;
	if (!options_parse(&o, argc, argv, &err) || !options_load_config(&o, &err))
		fprintf(stderr, "redoubt: %s\n", buf_str(&err));
	else if (o.mode == RUN_KEPT)
		status = run_lost_writes(&o);
	else if (o.explain)
		status = run_explain(&o);
	else if (!network_build(&network, &o, NULL, &err))
		fprintf(stderr, "redoubt: %s\n", buf_str(&err));
	else
		status = app_run(&o, &network, NULL, &screen);
	network_free(&network);
	options_free(&o);
	buf_free(&err);
	free(command_line);
	return status;
}

struct rig_process *rig_spawn(const char *arguments)
{
	struct buf line = BUF_INIT;
	struct rig_process *p;

	buf_addf(&line, "redoubt --config %s/redoubt.conf %s %s ", rig.directory,
		 rig.keeps_history ? "" : "--no-history", rig.targets);
	if (rig.rewrite_config && !strstr(arguments, "--rewrite-config") &&
	    !strstr(arguments, "--replay"))
		buf_addf(&line, "--rewrite-config %s ", rig.rewrite_config);
	for (const char *c = arguments; *c; c++)
		if (*c == '~')
			buf_addstr(&line, rig.directory);
		else
			buf_addch(&line, *c);
	p = processes_start("redoubt", run_redoubt, line.data, -1);
	transcript_add(p->name, "starts %s", arguments);
	return p;
}

int rig_run(const char *arguments)
{
	int status = rig_wait(rig_spawn(arguments));

	rig_wait_for_guards();
	return status;
}

/* --- dashboards ------------------------------------------------------------------------------- */

struct rig_process *rig_dashboard(const char *arguments)
{
	struct rig_process *p = rig_spawn(arguments);

	RIG_UNTIL(p->app && watch_settled(p->app->watch), 30000);
	return p;
}

const struct node *rig_node(const struct rig_process *p, int server)
{
	struct outage watched = rig.o;

	watched.w.m = p->app->model;
	return outage_node(&watched, server);
}

struct action_context rig_selection(const struct rig_process *p, int server)
{
	const struct node *n = rig_node(p, server);

	return (struct action_context){.deployment_id = n->deployment_id,
				       .group_id = n->group_id,
				       .node_id = n->id,
				       .is_attended = true};
}

struct action *rig_open(struct rig_process *p, const struct action_kind *kind,
			struct action_context on)
{
	struct action *a = app_action_open(p->app, kind, &on);

	rig_pass(OUTAGE_TICK_MS);
	return a;
}

static const char *const marks[] = {
    [HEALTH_OK] = "", [HEALTH_UNKNOWN] = "? ", [HEALTH_WARNING] = "! ", [HEALTH_CRITICAL] = "!! "};

void rig_note_dialog(const struct sheet *dialog)
{
	transcript_add("dialog", "%s", dialog->title);
	for (const struct sheet_line *l = dialog->lines; l < dialog->lines + dialog->line_count;
	     l++)
		transcript_add("dialog", "  %s%s%s%s", marks[l->health], l->label,
			       l->label[0] ? ": " : "", l->text);
	if (dialog->outcome[0] != '\0')
		transcript_add("dialog", "  => %s", dialog->outcome);
}

void rig_note_summary(const struct rig_process *p, const struct action *a)
{
	struct sheet_summary *s = mem_alloc(sizeof(*s));
	struct buf line = BUF_INIT;

	action_summarize(a, p->app->model, rig.o.w.now, s);
	buf_addf(&line, "%s -> %s", s->from, s->to);
	for (size_t i = 0; i < s->mode_count; i++)
		buf_addf(&line, s->modes[i] == s->mode ? " [%s]" : " %s", s->modes[i]);
	for (size_t i = 0; i < s->check_count; i++)
		buf_addf(&line, "; %s%s", marks[s->checks[i].health], s->checks[i].text);
	for (size_t i = 0; i < s->step_count; i++)
		buf_addf(&line, "; %s%s", s->steps[i].text, s->steps[i].is_done ? " (done)" : "");
	transcript_add("summary", "%s", buf_str(&line));
	for (size_t i = 0; i < SUMMARY_ROWS; i++)
		if (s->rows[i].text[0] != '\0')
			transcript_add("summary", "  %s%s", marks[s->rows[i].health],
				       s->rows[i].text);
	for (const struct summary_result *r = s->results; r < s->results + s->result_count; r++)
		transcript_add("summary", "  %s%s: %s", marks[r->health], r->label, r->text);
	if (s->verdict[0] != '\0')
		transcript_add("summary", "  => %s%s", marks[s->verdict_health], s->verdict);
	buf_free(&line);
	free(s);
}

void rig_await(const struct action *a)
{
	static const char *const stages[] = {[ACTION_NONE] = "not sent",
					     [ACTION_VERIFIED] = "verified",
					     [ACTION_REFUSED] = "refused",
					     [ACTION_FAILED] = "failed",
					     [ACTION_UNKNOWN] = "unknown"};

	RIG_UNTIL(a->stage == ACTION_NONE || action_is_over(a), LONGEST_RUN_MS);
	for (size_t i = 0; i < a->step_count; i++)
		transcript_add("step", "%s", a->steps[i].words);
	transcript_add("result", "%s: %s", stages[a->stage],
		       a->stage == ACTION_NONE ? a->sheet.outcome : a->outcome);
}

void rig_confirm(struct rig_process *p, struct action *a)
{
	transcript_add(p->name, "confirms :%s", a->kind->name);
	app_action_send(p->app, a);
	rig_await(a);
}
