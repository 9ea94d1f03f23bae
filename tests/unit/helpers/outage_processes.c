/*
 * The rig's clock and processes; see outage_rig.h. A process is a thread with its own event loop and
 * standard descriptors. The thread that starts to wait runs the servers and the clock, and wakes
 * another thread only if that one has work.
 */
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "app/switchover/guard.h"
#include "base/mem.h"
#include "base/text.h"
#include "outage_rig_private.h"

enum { PROCESSES_MAX = 48, FIRST_PID = 4001, STANDARD_FDS = 3, SIGNALS = 32, OWNED_MAX = 1024 };
enum { STACK_BYTES = 16 << 20, POLLED_MAX = 1024 };

struct process {
	struct rig_process public;
	pthread_t thread;
	pthread_cond_t turn;
	int (*run)(void *arg);
	void *arg;
	bool is_guard, has_terminal, has_returned;
	bool is_poked; /* its loop must turn, because the test may have changed its watchers */
	struct ev_loop *loop;
	ev_signal *signals[SIGNALS];

	struct pollfd *awaited;
	nfds_t awaited_count;
	int64_t deadline_ms;

	int standard[STANDARD_FDS]; /* while another one runs; -1: closed */
	int output_fd, keyboard_fd;
	off_t output_read;
	ino_t owned[OWNED_MAX]; /* by descriptor; the number may have been reused since */
};

static struct process test = {.turn = PTHREAD_COND_INITIALIZER};
static struct process *current = &test, *processes[PROCESSES_MAX + 1];
static size_t process_count;
static pthread_mutex_t baton = PTHREAD_MUTEX_INITIALIZER;
static bool test_returns_early, is_ending;
static int changes_before; /* when the test started to wait */
/* libev fires a timer only after its time, so each wait takes a nanosecond more. */
static long drift_ns;

#define FOR_EACH_PROCESS(p) for (struct process **at = processes, *(p); ((p) = *at); at++)

__attribute__((weak)) void __sanitizer_set_report_fd(void *fd); /* NOLINT */

void *system_function(const char *name)
{
	return dlsym(RTLD_NEXT, name);
}

static int poll_now(struct pollfd *fds, nfds_t count)
{
	static __typeof__(poll) *real;

	if (!real)
		real = (__typeof__(real))system_function("poll");
	return real(fds, count, 0);
}

struct rig_process *processes_current(void)
{
	return current == &test ? NULL : &current->public;
}

/* --- output ----------------------------------------------------------------------------------- */

static void add_output_line(struct process *p, const char *line)
{
	line = without_time(line);
	buf_addf(&p->public.output, "%s\n", line);
	transcript_add(p->public.name, "%s", line);
}

void processes_flush(void)
{
	struct process *p = current;
	struct buf text = BUF_INIT;
	char piece[4096];
	ssize_t got;

	if (p == &test || p->public.has_exited)
		return;
	fflush(stdout);
	while ((got = pread(p->output_fd, piece, sizeof(piece), p->output_read)) > 0) {
		buf_add(&text, piece, (size_t)got);
		p->output_read += got;
	}
	for (char *rest = text.data; rest && *rest;)
		add_output_line(p, strsep(&rest, "\n"));
	buf_free(&text);
}

/* --- scheduling ------------------------------------------------------------------------------- */

static void exchange_standard_fds(struct process *from, struct process *to)
{
	fflush(stdout);
	for (int fd = 0; fd < STANDARD_FDS; fd++) {
		from->standard[fd] = fcntl(fd, F_DUPFD_CLOEXEC, STANDARD_FDS);
		if (to->standard[fd] < 0) {
			close(fd);
			continue;
		}
		dup2(to->standard[fd], fd);
		close(to->standard[fd]);
	}
}

static void close_standard_fds(struct process *p)
{
	for (int fd = 0; fd < STANDARD_FDS; fd++) {
		if (p->standard[fd] >= 0)
			close(p->standard[fd]);
		p->standard[fd] = -1;
	}
}

static void await_turn(struct process *self)
{
	pthread_mutex_lock(&baton);
	while (current != self)
		pthread_cond_wait(&self->turn, &baton);
	pthread_mutex_unlock(&baton);
}

static void hand_over(struct process *next)
{
	processes_flush();
	exchange_standard_fds(current, next);
	if (current->has_returned)
		close_standard_fds(current);
	pthread_mutex_lock(&baton);
	current = next;
	pthread_cond_signal(&next->turn);
	pthread_mutex_unlock(&baton);
}

static void switch_to(struct process *next)
{
	struct process *self = current;

	if (next == self)
		return;
	hand_over(next);
	await_turn(self);
}

static bool is_scheduled(const struct process *p)
{
	return !p->public.has_exited && !p->public.is_frozen;
}

static bool has_work(struct process *p)
{
	static struct pollfd fds[POLLED_MAX];

	if (p->is_poked || rig.o.w.now >= p->deadline_ms)
		return true;
	for (nfds_t i = 0; i < p->awaited_count; i++) {
		fds[i] = p->awaited[i];
		if (p != current && fds[i].fd >= 0 && fds[i].fd < STANDARD_FDS)
			fds[i].fd = p->standard[fds[i].fd];
	}
	return poll_now(fds, p->awaited_count) > 0;
}

static int64_t earlier(int64_t a_ms, int64_t b_ms)
{
	return a_ms < b_ms ? a_ms : b_ms;
}

static void advance_to_next_event(void)
{
	static struct pollfd fds[WIRES_MAX];
	int64_t tick_ms = (rig.o.w.now / OUTAGE_TICK_MS + 1) * OUTAGE_TICK_MS, next_ms, wire_ms;

	poll_now(fds, wire_watch(fds));
	wire_ms = wire_due_ms(fds);
	next_ms = earlier(earlier(tick_ms, wire_ms), test.deadline_ms);
	FOR_EACH_PROCESS(p)
	if (is_scheduled(p))
		next_ms = earlier(next_ms, p->deadline_ms);
	rig.o.w.now = next_ms;
	if (next_ms == tick_ms) {
		failovers_tick();
		if (rig.on_tick)
			rig.on_tick();
	}
	if (next_ms == tick_ms || next_ms == wire_ms)
		wire_serve();
}

/* The test comes first after a command that it may wait for, so that it can strike before redoubt
 * reads the reply. */
static struct process *choose_next(void)
{
	for (;;) {
		if (test_returns_early && (rig.changes != changes_before || replies_has_arrived()))
			return &test;
		FOR_EACH_PROCESS(p)
		if (is_scheduled(p) && has_work(p))
			return p;
		if (rig.o.w.now >= test.deadline_ms)
			return &test;
		advance_to_next_event();
	}
}

void processes_run(int64_t until_ms, bool returns_early)
{
	test.deadline_ms = until_ms;
	test_returns_early = returns_early;
	changes_before = rig.changes;
	FOR_EACH_PROCESS(p)
	p->is_poked |= p->public.app != NULL;
	wire_serve();
	switch_to(choose_next());
	FOR_EACH_PROCESS(p)
	if (p->public.app && is_scheduled(p))
		ev_now_update(p->loop);
}

/* After the scenario, each wait ends at once, and asks the process to stop. */
static void hurry_to_exit(int timeout_ms)
{
	ev_signal *term = current->signals[SIGTERM];

	rig.o.w.now += timeout_ms > 0 ? timeout_ms : 0;
	if (term)
		ev_feed_event(current->loop, term, EV_SIGNAL);
	else if (current->loop)
		ev_break(current->loop, EVBREAK_ALL);
}

int seam_poll(struct pollfd *fds, nfds_t count, int timeout_ms)
{
	struct process *self = current;

	drift_ns++;
	if (self != &test && is_ending) {
		hurry_to_exit(timeout_ms);
	} else if (self != &test && timeout_ms != 0) {
		self->awaited = fds;
		self->awaited_count = count;
		self->deadline_ms = timeout_ms < 0 ? INT64_MAX : rig.o.w.now + timeout_ms;
		switch_to(choose_next());
	}
	/* The test may have closed descriptors that libev has not yet removed from `fds`. */
	if (self->is_poked) {
		self->is_poked = false;
		return 0;
	}
	return poll_now(fds, count);
}

int seam_clock_gettime(clockid_t id, struct timespec *out)
{
	int64_t ms = rig.o.w.now + (id == CLOCK_REALTIME ? WALL - T0 : 0);
	int64_t ns = ms % 1000 * 1000000 + (id == CLOCK_MONOTONIC ? drift_ns : 0);

	*out = (struct timespec){.tv_sec = ms / 1000 + ns / 1000000000, .tv_nsec = ns % 1000000000};
	return 0;
}

/* --- descriptors ------------------------------------------------------------------------------ */

static ino_t inode_of(int fd)
{
	struct stat st;

	return fstat(fd, &st) == 0 ? st.st_ino : 0;
}

void processes_own(int fd)
{
	if (fd >= OWNED_MAX)
		return;
	FOR_EACH_PROCESS(p)
	p->owned[fd] = p == current ? inode_of(fd) : 0;
}

/* A killed process keeps the numbers, because its thread closes them when the scenario ends. */
static void release_descriptors(struct process *p)
{
	int null = open("/dev/null", O_RDWR);

	for (int fd = 0; fd < OWNED_MAX; fd++) {
		int held = fd < STANDARD_FDS && p != current ? p->standard[fd] : fd;
		bool is_owned = p->owned[fd] != 0 && p->owned[fd] == inode_of(fd);

		if (fd >= STANDARD_FDS && is_owned && p->has_returned)
			close(fd);
		else if (held >= 0 && held != null && (fd < STANDARD_FDS || is_owned))
			dup2(null, held);
	}
	close(null);
}

int seam_socketpair(int domain, int type, int protocol, int fds[2])
{
	__typeof__(socketpair) *real = (__typeof__(real))system_function("socketpair");

	if (real(domain, type, protocol, fds) != 0)
		return -1;
	processes_own(fds[0]);
	return 0;
}

/* The guard receives the connection of the queued demotion, and never closes it. */
ssize_t seam_recvmsg(int fd, struct msghdr *message, int flags)
{
	__typeof__(recvmsg) *real = (__typeof__(real))system_function("recvmsg");
	ssize_t got = real(fd, message, flags);
	struct cmsghdr *header = got > 0 ? CMSG_FIRSTHDR(message) : NULL;
	int passed_fd;

	if (header) {
		memcpy(&passed_fd, CMSG_DATA(header), sizeof(passed_fd));
		processes_own(passed_fd);
	}
	return got;
}

int seam_flock(int fd, int operation)
{
	__typeof__(flock) *real = (__typeof__(real))system_function("flock");

	processes_own(fd);
	return real(fd, operation | LOCK_NB);
}

int seam_isatty(int fd)
{
	return fd >= 0 && fd < STANDARD_FDS && current->has_terminal;
}

/* --- life ------------------------------------------------------------------------------------- */

pid_t seam_getpid(void)
{
	if (current != &test)
		return current->public.pid;
	return ((pid_t(*)(void))system_function("getpid"))();
}

struct ev_loop *seam_default_loop(void)
{
	current->loop = ev_loop_new(EVBACKEND_POLL | EVFLAG_NOENV);
	return current->loop;
}

void seam_watch_signal(ev_signal *w, bool is_on)
{
	if (is_on || current->signals[w->signum] == w)
		current->signals[w->signum] = is_on ? w : NULL;
}

static void *run_thread(void *arg)
{
	struct process *p = arg;
	int status;

	await_turn(p);
	p->is_poked = false;
	status = p->run(p->arg);
	processes_flush();
	if (!p->public.has_exited) {
		p->public.status = status;
		transcript_add(p->public.name, "exits with %d", status);
	}
	p->public.has_exited = p->has_returned = true;
	p->public.app = NULL;
	release_descriptors(p);
	if (test_returns_early)
		test.deadline_ms = rig.o.w.now;
	hand_over(is_ending ? &test : choose_next());
	return NULL;
}

static void open_standard_fds(struct process *p, int input)
{
	char path[sizeof(rig.directory) + 16];
	int keyboard[2] = {-1, -1};

	text_format(path, sizeof(path), "%s/output", rig.directory);
	p->output_fd = open(path, O_RDWR | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
	unlink(path);
	if (input < 0 && pipe(keyboard) != 0)
		abort();
	p->keyboard_fd = keyboard[1];
	p->standard[STDIN_FILENO] = input < 0 ? keyboard[0] : dup(input);
	p->standard[STDOUT_FILENO] = dup(p->output_fd);
	p->standard[STDERR_FILENO] = dup(p->output_fd);
}

/* A sanitizer would otherwise report into the output of a process, which nobody sees after a crash. */
static void keep_sanitizer_reports(void)
{
	static intptr_t report_fd;

	if (__sanitizer_set_report_fd && report_fd == 0) {
		report_fd = dup(STDERR_FILENO);
		__sanitizer_set_report_fd((void *)report_fd);
	}
}

struct rig_process *processes_start(const char *name, int (*run)(void *arg), void *arg, int input)
{
	struct process *p = mem_alloc(sizeof(*p));
	pthread_attr_t attr;
	int number = 1;

	if (process_count == PROCESSES_MAX)
		abort();
	keep_sanitizer_reports();
	p->is_guard = input >= 0;
	FOR_EACH_PROCESS(other)
	number += other->is_guard == p->is_guard;
	text_format(p->public.name, sizeof(p->public.name), "%s", name);
	if (number > 1)
		text_append(p->public.name, sizeof(p->public.name), "%d", number);
	p->public.pid = FIRST_PID + (pid_t)process_count;
	p->run = run;
	p->arg = arg;
	p->has_terminal = rig.has_terminal && !p->is_guard;
	p->is_poked = true;
	open_standard_fds(p, input);
	processes[process_count++] = p;
	pthread_cond_init(&p->turn, NULL);
	pthread_attr_init(&attr);
	pthread_attr_setstacksize(&attr, STACK_BYTES);
	if (pthread_create(&p->thread, &attr, run_thread, p) != 0)
		abort();
	pthread_attr_destroy(&attr);
	return &p->public;
}

static int run_guard(void *arg)
{
	(void)arg;
	return guard_main();
}

pid_t seam_process_start(char *const *argv, char *const *env, int input, int output)
{
	struct rig_process *guard;

	if (is_ending || rig.refuses_processes) {
		errno = EAGAIN;
		return -1;
	}
	if (strcmp(argv[0], GUARD_NAME) != 0)
		return children_start(argv, env, output);
	guard = processes_start("guard", run_guard, NULL, input);
	transcript_add(guard->name, "starts");
	return guard->pid;
}

struct rig_process *rig_guard(void)
{
	struct rig_process *last = NULL;

	FOR_EACH_PROCESS(p)
	if (p->is_guard)
		last = &p->public;
	return last;
}

bool processes_have_guard(void)
{
	FOR_EACH_PROCESS(p)
	if (p->is_guard && !p->public.has_exited)
		return true;
	return false;
}

void rig_signal(struct rig_process *process, int number)
{
	struct process *p = (struct process *)process;

	assert_false(process->has_exited);
	transcript_add(process->name, "gets signal %d", number);
	if (p->signals[number]) {
		ev_feed_event(p->loop, p->signals[number], EV_SIGNAL);
		p->is_poked = true;
		return;
	}
	process->has_exited = true;
	process->status = 128 + number;
	release_descriptors(p);
}

void rig_type(struct rig_process *process, const char *line)
{
	transcript_add(process->name, "reads: %s", line);
	assert_true(dprintf(((struct process *)process)->keyboard_fd, "%s\n", line) > 0);
}

/* Every thread runs to its end, also that of a killed process, so that it frees its memory. */
void processes_end(void)
{
	is_ending = true;
	FOR_EACH_PROCESS(p)
	{
		p->public.has_exited = true;
		p->is_poked = p->public.app != NULL;
		if (!p->has_returned)
			release_descriptors(p);
	}
	FOR_EACH_PROCESS(p)
	{
		if (!p->has_returned)
			switch_to(p);
		pthread_join(p->thread, NULL);
	}
	for (size_t i = 0; i < process_count; i++) {
		struct process *p = processes[i];

		pthread_cond_destroy(&p->turn);
		close(p->output_fd);
		if (p->keyboard_fd >= 0)
			close(p->keyboard_fd);
		buf_free(&p->public.output);
		free(p);
		processes[i] = NULL;
	}
	process_count = 0;
	drift_ns = 0;
	is_ending = false;
}
