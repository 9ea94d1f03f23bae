/* Replays the recorded routines and days, judges each frame, and compares the transcripts. */
#include "config.h"

#include <getopt.h>
#include <glob.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/file.h"
#include "base/text.h"
#include "playback.h"
#include "snapshot.h"
#include "transcript.h"

#ifndef ROUTINES_RECORDINGS
#define ROUTINES_RECORDINGS "tests/routines/recordings"
#endif

#define PATH_BYTES  1024
#define FILE_BYTES  (1 << 20)
#define SNAPSHOT_MS 2000
#define OPINIONS    100

static const char usage[] =
    "usage: replay [OPTION]... [NAME]...   the recordings whose names begin with a NAME; all\n"
    "  --dir DIR      other recordings; their transcripts are optional\n"
    "  --update       write the transcripts\n"
    "  --show         print the transcript, with the truth and the violations\n"
    "  --every        draw after each observation, even if the dashboard would not\n"
    "  --at SECONDS   print that frame instead, in --size WxH\n";

static struct {
	const char *directory, *at, *size;
	int updates, shows, draws_always;
} run = {.size = "80x24"};

/* What the day's new redoubts reported. They are replayed first, in other processes. */
static struct {
	int64_t origin_wall_ms;
	int count;
	struct opinion all[OPINIONS];
} * opinions;

struct viewer {
	const struct truth *truth;
	struct transcript *transcript;
	const char *dialogs; /* the lines that are still to come */
	int opinion;         /* the next one */
	bool is_new;         /* the recording is of such a new redoubt */
	int64_t first_ms, last_ms, snapshot_ms;
	struct buf *err;
};

static bool is_opinion_due(const struct viewer *v)
{
	return v->opinion < opinions->count &&
	       opinions->all[v->opinion].wall_ms <= v->truth->origin_wall_ms + v->last_ms;
}

static void add_snapshot(struct viewer *v, const struct model *m, bool is_last)
{
	struct snapshot snapshot;

	snapshot_take(&snapshot, m, v->truth, v->snapshot_ms = v->last_ms);
	for (; is_opinion_due(v); v->opinion++)
		if (snapshot.opinion.wall_ms - opinions->all[v->opinion].wall_ms < SNAPSHOT_MS)
			snapshot_compare(&snapshot, &opinions->all[v->opinion], v->truth);
	if (v->is_new && opinions->count < OPINIONS)
		opinions->all[opinions->count++] = snapshot.opinion;
	if (is_last)
		buf_addstr(&snapshot.facts, "the end.");
	transcript_add_text(v->transcript, IN_FACTS, buf_str(&snapshot.facts), v->last_ms);
	transcript_add_text(v->transcript, IN_PLAN, buf_str(&snapshot.plan), v->last_ms);
	if (snapshot.conflicts.len > 0)
		buf_addf(v->err, "%6.2f %5.1f s  !! the screen contradicts the JSON: [false] %s",
			 (double)v->last_ms / 1000, SNAPSHOT_MS / 1000.,
			 buf_str(&snapshot.conflicts));
	snapshot_free(&snapshot);
}

static void add_dialog(struct viewer *v)
{
	char *text, line[4096] = "";
	int64_t at_ms = (int64_t)(strtod(v->dialogs, &text) * 1000);
	size_t length = strcspn(text, "\n");

	if (length > 0 && at_ms <= v->last_ms) {
		v->dialogs = text + length;
		if (at_ms >= v->first_ms)
			text_format(line, sizeof(line), "%.*s", (int)length - 1, text + 1);
	}
	transcript_add_text(v->transcript, IN_DIALOG, line, at_ms);
}

static void on_frame(const struct frame *frame, const struct model *m, int64_t at_ms, bool is_last,
		     void *owner)
{
	struct viewer *v = owner;

	if (run.at) /* the judge reads only 80x24 */
		return;
	v->last_ms = at_ms;
	if (!v->first_ms)
		v->first_ms = v->snapshot_ms = at_ms;
	if (is_last || is_opinion_due(v) || at_ms - v->snapshot_ms >= SNAPSHOT_MS)
		add_snapshot(v, m, is_last);
	add_dialog(v);
	if (!v->is_new)
		transcript_add(v->transcript, frame->rows[FRAME_TEXT], at_ms);
}

static void compare(const char *expected, const char *actual, struct buf *err)
{
	size_t line = 0, i = 0;
	for (; expected[i] && expected[i] == actual[i]; i++)
		if (expected[i] == '\n')
			line = i + 1;
	if (expected[i] != actual[i])
		buf_addf(err, "the transcript differs; see --update and git diff\n-%.*s\n+%.*s\n",
			 (int)strcspn(expected + line, "\n"), expected + line,
			 (int)strcspn(actual + line, "\n"), actual + line);
}

static void check_transcript(const char *recording, const struct transcript *transcript,
			     enum transcript_part part, struct buf *err)
{
	struct buf actual = BUF_INIT, expected = BUF_INIT;
	char path[PATH_BYTES];

	text_format(path, sizeof(path), "%.*s.txt", (int)strlen(recording) - 4, recording);
	transcript_write(transcript, part, &actual);
	if (run.updates) {
		FILE *file = fopen(path, "we");
		bool is_written = file && fputs(buf_str(&actual), file) >= 0;
		if (!file || fclose(file) != 0 || !is_written)
			buf_addf(err, "cannot write %s\n", path);
	} else if (file_read(path, FILE_BYTES, &expected, NULL) || !run.directory) {
		compare(buf_str(&expected), buf_str(&actual), err);
	}
	buf_free(&actual);
	buf_free(&expected);
}

static void replay(const char *path, const struct truth *truth, const char *dialogs,
		   struct buf *err)
{
	/* The transcript of a day in the tests is the list of its known violations. */
	bool has_known = truth_at(truth, 0)->is_day && !run.directory;
	struct transcript *transcript = transcript_new(truth);
	struct viewer viewer = {truth, transcript, dialogs, .is_new = strstr(path, ".new") != NULL,
				.err = err};
	const struct playback playback = {
	    .path = path,
	    .size = run.at ? run.size : "80x24",
	    .origin_wall_ms = truth->origin_wall_ms,
	    .until_ms = run.at ? (int64_t)(strtod(run.at, NULL) * 1000) : INT64_MAX,
	    .draws_always = run.draws_always,
	    .on_frame = on_frame,
	    .draws_only_last = viewer.is_new,
	    .owner = &viewer,
	};
	struct buf out = BUF_INIT;

	if (opinions->origin_wall_ms != truth->origin_wall_ms)
		opinions->count = 0;
	opinions->origin_wall_ms = truth->origin_wall_ms;
	if (!playback_run(&playback, &out, err)) {
		buf_addch(err, '\n');
	} else if (!run.at) {
		printf("# judged %d s\n", (int)((viewer.last_ms - viewer.first_ms) / 1000));
		buf_reset(&out);
		if (run.shows && !viewer.is_new)
			transcript_write(transcript, WITH_STATUS | WITH_VIOLATIONS | WITH_TRUTH,
					 &out);
		if (!has_known)
			transcript_write(transcript, WITH_VIOLATIONS, err);
		if (!viewer.is_new)
			check_transcript(path, transcript,
					 has_known ? WITH_VIOLATIONS : WITH_STATUS, err);
	}
	printf("%s - %s\n%s", err->len ? "not ok" : "ok", path,
	       buf_str(run.shows && out.len ? &out
		       : err->len           ? err
					    : &out));
	buf_free(&out);
	transcript_free(transcript);
}

static bool check_recording(const char *recording)
{
	struct buf text = BUF_INIT, dialogs = BUF_INIT, err = BUF_INIT;
	struct truth truth = {0};
	char path[PATH_BYTES];
	bool ok;

	text_format(path, sizeof(path), "%.*s.dialogs", (int)strcspn(recording, "."), recording);
	file_read(path, FILE_BYTES, &dialogs, NULL); /* a routine has none */
	text_format(path, sizeof(path), "%.*s.truth", (int)strcspn(recording, "."), recording);
	ok = file_read(path, FILE_BYTES, &text, NULL) && truth_parse(&truth, buf_str(&text));
	if (ok)
		replay(recording, &truth, buf_str(&dialogs), &err);
	else
		printf("not ok - %s is missing or invalid\n", path);
	ok = ok && err.len == 0;
	truth_free(&truth);
	buf_free(&text);
	buf_free(&dialogs);
	buf_free(&err);
	return ok;
}

static bool check_in_child(const char *recording)
{
	int status = 0;
	pid_t pid;

	fflush(stdout);
	if ((pid = fork()) == 0)
		exit(!check_recording(recording));
	if (pid < 0 || waitpid(pid, &status, 0) < 0 || WIFSIGNALED(status)) {
		printf("not ok - %s did not run to its end\n", recording);
		return false;
	}
	return status == 0;
}

static bool is_wanted(const char *recording, char **names)
{
	bool wanted = *names == NULL;
	for (; *names; names++)
		wanted |= strncmp(recording, *names, strlen(*names)) == 0;
	return wanted;
}

static bool parse_options(int argc, char **argv)
{
	static const struct option options[] = {
	    {"dir", required_argument, NULL, 'd'},
	    {"at", required_argument, NULL, 'a'},
	    {"size", required_argument, NULL, 's'},
	    {"update", no_argument, &run.updates, 1},
	    {"show", no_argument, &run.shows, 1},
	    {"every", no_argument, &run.draws_always, 1},
	    {0},
	};
	int code;
	while ((code = getopt_long(argc, argv, "", options, NULL)) != -1 && code != '?')
		if (code != 0)
			*(code == 'd'   ? &run.directory
			  : code == 'a' ? &run.at
					: &run.size) = optarg;
	return code == -1;
}

int main(int argc, char **argv)
{
	static glob_t found;
	int count = 0, failed = 0;

	if (!parse_options(argc, argv)) {
		fputs(usage, stderr);
		return 64;
	}
	if (!frame_pin_environment()) {
		puts("# skip no UTF-8 locale");
		return 77;
	}
	opinions =
	    mmap(NULL, sizeof(*opinions), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANON, -1, 0);
	if (opinions == MAP_FAILED ||
	    chdir(run.directory ? run.directory : ROUTINES_RECORDINGS) != 0 ||
	    glob("*.rec", 0, NULL, &found) != 0) {
		puts("not ok - no recordings");
		return 1;
	}
	for (size_t i = 0; i < found.gl_pathc; i++) {
		if (is_wanted(found.gl_pathv[i], argv + optind)) {
			count++;
			failed += !check_in_child(found.gl_pathv[i]);
		}
	}
	globfree(&found);
	printf("# %d recordings, %d failed\n", count, failed);
	return failed > 0 || count == 0;
}
