/* The guard process. Unlike redoubt's event loop, this code may block. */
#include <errno.h>
#include <poll.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/channel.h"
#include "base/clock.h"
#include "base/mem.h"
#include "base/port.h"
#include "base/text.h"
#include "app/output/logfile.h"
#include "app/switchover/guard_protocol.h"
#include "app/switchover/journal_file.h"
#include "app/switchover/recovery_run.h"
#include "actions/preflight/operator_lock.h"

#define JOB_MAX        (16u * 1024 * 1024)
#define OTHER_GUARD_MS 4000 /* longest wait for another guard of the same servers to exit */
/* Longest wait for a hung old master to run its queued demotion. */
#define HUNG_MASTER_MS 300000
#define LOG_MS         5000
#define LOG_NAME       "guard.log"

struct process {
	struct guard_setup setup;
	char path[JOURNAL_PATH_BYTES]; /* path of the journal file */
	int lock_fd, demotion_fd;
	bool was_updated; /* redoubt got the reply, and may have sent commands */
};

/* --- the journal ------------------------------------------------------------------------------ */

static bool share_a_data_node(const struct journal *a, const struct journal *b)
{
	for (const struct journal_node *n = a->nodes; n < a->nodes + a->node_count; n++) {
		size_t other = journal_find_addr(b, &n->addr);

		if (!n->is_sentinel && other != JOURNAL_NONE &&
		    strcmp(n->run_id, b->nodes[other].run_id) == 0)
			return true;
	}
	return false;
}

static bool another_guard_works(const struct process *p)
{
	struct stored_journal *all;
	size_t count = journal_file_list(&all);
	bool works = false;

	for (size_t i = 0; i < count; i++)
		works |= all[i].is_locked && share_a_data_node(&all[i].journal, &p->setup.journal);
	free(all);
	return works;
}

static enum guard_state acquire_journal(struct process *p, struct buf *why)
{
	const char *stored = p->setup.job.stored_path;
	int64_t until_ms = clock_mono_ms() + OTHER_GUARD_MS;

	while (another_guard_works(p)) {
		if (clock_mono_ms() > until_ms)
			return GUARD_BUSY;
		poll(NULL, 0, 50);
	}
	if (stored) {
		text_format(p->path, sizeof(p->path), "%s", stored);
		/* Another redoubt's scan holds the lock for a moment. */
		while ((p->lock_fd = journal_file_lock(stored)) < 0 && errno == EWOULDBLOCK) {
			if (clock_mono_ms() > until_ms)
				return GUARD_BUSY;
			poll(NULL, 0, 50);
		}
		return GUARD_READY;
	}
	journal_file_prune(clock_wall_ms());
	p->lock_fd = journal_file_create(&p->setup.journal, p->path, why);
	return p->lock_fd >= 0 ? GUARD_READY : GUARD_NO_JOURNAL;
}

static void release_journal(struct process *p, bool is_finished)
{
	if (p->lock_fd < 0)
		return;
	if (is_finished)
		unlink(p->path);
	close(p->lock_fd);
}

/* --- while redoubt runs the switchover -------------------------------------------------------- */

static enum guard_verdict wait_for_verdict(struct process *p)
{
	struct guard_update update = {.verdict = GUARD_WAIT};

	while (update.verdict == GUARD_WAIT) {
		if (!channel_receive(STDIN_FILENO, &update, sizeof(update), GUARD_SILENCE_MS,
				     &p->demotion_fd))
			return GUARD_TAKE_OVER;
		p->was_updated |= update.verdict == GUARD_WAIT;
		if (update.verdict == GUARD_WAIT)
			p->setup.journal.progress = update.progress;
		if (!update.demotion_is_queued && p->demotion_fd >= 0) {
			close(p->demotion_fd);
			p->demotion_fd = -1;
		}
	}
	return update.verdict;
}

/* --- recovery after redoubt has stopped ------------------------------------------------------- */

/* The log is beside the journal. A guard without a journal tries the directory of the first choice. */
static bool default_log_path(const struct process *p, char path[JOURNAL_PATH_BYTES])
{
	const char *slash = strrchr(p->path, '/');

	if (p->lock_fd < 0 || !slash)
		return journal_file_path(LOG_NAME, path);
	text_format(path, JOURNAL_PATH_BYTES, "%.*s/" LOG_NAME, (int)(slash - p->path), p->path);
	return true;
}

static void log_outcome(const struct process *p, const struct recovery *r)
{
	static const char *const stages[] = {[ACTION_VERIFIED] = "verified",
					     [ACTION_FAILED] = "failed",
					     [ACTION_UNKNOWN] = "unknown"};
	const struct guard_job *job = &p->setup.job;
	char path[JOURNAL_PATH_BYTES], time[CLOCK_ISO_BYTES], outcome[SENTENCE_BYTES];
	enum action_stage stage = recovery_outcome(r, outcome, sizeof(outcome));
	struct buf line = BUF_INIT, err = BUF_INIT;
	struct logfile *log = job->log_path ? logfile_open(job->log_path, &err) : NULL;

	if (!log && default_log_path(p, path))
		log = logfile_open(path, &err);
	buf_addf(&line, "%s  " GUARD_NAME "  %s of %s by %s: %s: %s%s%s\n",
		 clock_format_iso(clock_wall_ms(), time),
		 job->stored_path ? "repair" : "switchover", job->journal->name, job->operator_name,
		 stages[stage], outcome, r->result.note[0] ? "; " : "", r->result.note);
	if (log)
		logfile_add(log, line.data, line.len);
	logfile_close(log, LOG_MS, NULL);
	buf_free(&line);
	buf_free(&err);
}

static void on_decided(bool is_over, void *loop)
{
	if (is_over)
		ev_break(loop, EVBREAK_ALL);
}

static const char *lock_name(const struct guard_job *job, char out[LOCK_NAME_BYTES])
{
	struct operator_lock lock = {.rank = LOCK_GUARD, .is_held = true};
	char host[256] = "";

	gethostname(host, sizeof(host) - 1);
	operator_lock_identify(&lock, job->journal->name, job->operator_name, host);
	return operator_lock_name(&lock, out);
}

/* Runs the recovery and logs its outcome. Returns true if the journal is no longer needed. */
static bool recover(struct process *p)
{
	const struct guard_job *job = &p->setup.job;
	char name[LOCK_NAME_BYTES];
	struct ev_loop *loop = ev_default_loop(EVFLAG_AUTO);
	struct recovery *r = recovery_new(
	    job->journal, job->stored_path ? RECOVERY_REPAIR : RECOVERY_GUARD, clock_mono_ms());
	struct recovery_run *run = recovery_run_new(&(struct recovery_run_config){
	    .loop = loop,
	    .recovery = r,
	    .routes = job->routes,
	    .timeout_ms = job->timeout_ms,
	    .lock_name = lock_name(job, name),
	    .decided = on_decided,
	    .owner = loop,
	});
	bool is_finished;

	ev_run(loop, 0);
	recovery_run_free(run);
	log_outcome(p, r);
	is_finished = !recovery_needs_journal(r);
	free(r);
	ev_loop_destroy(loop);
	return is_finished;
}

static void guard(struct process *p)
{
	enum guard_verdict verdict = wait_for_verdict(p);
	struct pollfd demotion = {.fd = p->demotion_fd, .events = POLLIN};

	close(STDIN_FILENO);
	if (verdict == GUARD_TAKE_OVER && p->was_updated)
		release_journal(p, recover(p));
	else
		release_journal(p, p->setup.job.stored_path ? verdict == GUARD_FINISHED
							    : verdict != GUARD_LEAVE);
	/*
	 * Keep the queued demotion's connection open until the server runs the demotion or closes
	 * the connection.
	 */
	if (p->demotion_fd >= 0)
		poll(&demotion, 1, HUNG_MASTER_MS);
}

/* --- the start -------------------------------------------------------------------------------- */

static void serve(struct process *p, const char *job, size_t len)
{
	struct guard_reply reply;
	struct buf why = BUF_INIT;

	memset(&reply, 0, sizeof(reply));
	if (guard_setup_decode(&p->setup, job, len, &why))
		reply.state = acquire_journal(p, &why);
	else
		reply.state = p->setup.lacks_tls ? GUARD_NO_TLS : GUARD_FAILED;
	text_clean(reply.why, sizeof(reply.why), buf_str(&why), why.len);
	if (reply.state == GUARD_READY && p->lock_fd >= 0)
		text_format(reply.journal_path, sizeof(reply.journal_path), "%s", p->path);
	buf_free(&why);
	channel_send(STDIN_FILENO, &reply, sizeof(reply), -1);
	if (reply.state == GUARD_READY || reply.state == GUARD_NO_JOURNAL)
		guard(p);
	guard_setup_done(&p->setup);
}

int guard_main(void)
{
	static const int ignored[] = {SIGHUP, SIGINT, SIGTERM, SIGPIPE, SIGXFSZ};
	struct process *p;
	int no_fd = -1;
	size_t len;
	char *job;

	for (size_t i = 0; i < sizeof(ignored) / sizeof(ignored[0]); i++)
		signal(ignored[i], SIG_IGN);
	port_name_process(GUARD_NAME);
	if (!channel_receive(STDIN_FILENO, &len, sizeof(len), GUARD_SILENCE_MS, &no_fd) ||
	    len > JOB_MAX)
		return EXIT_FAILURE;
	job = mem_alloc(len + 1);
	p = mem_alloc(sizeof(*p));
	p->lock_fd = p->demotion_fd = -1;
	if (channel_receive(STDIN_FILENO, job, len, GUARD_SILENCE_MS, &no_fd))
		serve(p, job, len);
	free(p);
	mem_wipe_free(job, len);
	return EXIT_SUCCESS;
}
