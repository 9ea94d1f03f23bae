#include "app/net/secret_reload.h"

#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>

#include "app/app.h"
#include "app/net/password_source.h"
#include "base/background_job.h"
#include "base/clock.h"
#include "base/mem.h"
#include "io/net/link.h"

#define REQUEST_GAP_MS 1000
#define REFUSAL_GAP_MS 5000
/* A command may query a vault, so the gap doubles while its passwords stay the same. */
#define COMMAND_GAP_MAX_MS 60000
#define EXIT_WAIT_MS       500

/* The state of one deployment. */
struct secret_reload {
	struct secret_reload *next;
	struct app *app;
	size_t profile;
	struct background_job *job;
	bool is_requested;
	unsigned refusals; /* when the last job started */
	int64_t ended_ms, gap_ms;
	struct buf reported; /* the last error */
};

struct reading {
	const struct password_origin *origin; /* not for the job's thread */
	char *file, *command, *password;
};

/* Owns copies of all paths, because a job can outlive the options. */
struct job {
	struct secret_reload *owner;
	struct reading *readings;
	size_t count, cap;
	bool has_tls;
	struct tls_options tls;
	struct tls_context *context;
	struct buf error;
};

/* --- in the job's thread ---------------------------------------------------------------------- */

/* A pipe, as from <(command), can be read only once. */
static bool is_stream(const char *path)
{
	struct stat st;

	return path && stat(path, &st) == 0 && !S_ISREG(st.st_mode);
}

static void keep_first_error(struct job *job, struct buf *why)
{
	if (job->error.len == 0)
		buf_addstr(&job->error, buf_str(why));
	buf_reset(why);
}

static void read_all(void *data)
{
	struct job *job = data;
	struct buf why = BUF_INIT;

	if (job->has_tls && !is_stream(job->tls.cacert) && !is_stream(job->tls.cert) &&
	    !is_stream(job->tls.key))
		job->context = tls_context_new(&job->tls, &job->error);
	for (size_t i = 0; i < job->count; i++) {
		struct reading *r = &job->readings[i];

		if (r->command)
			r->password = password_from_command(r->command, false, &why);
		else if (!is_stream(r->file))
			r->password = password_from_file(r->file, &why);
		keep_first_error(job, &why);
	}
	buf_free(&why);
}

static void job_free(void *data)
{
	struct job *job = data;

	for (size_t i = 0; i < job->count; i++) {
		free(job->readings[i].file);
		free(job->readings[i].command);
		password_free(job->readings[i].password);
	}
	free(job->readings);
	free((char *)job->tls.cacert);
	free((char *)job->tls.cacertdir);
	free((char *)job->tls.cert);
	free((char *)job->tls.key);
	tls_context_free(job->context);
	buf_free(&job->error);
	free(job);
}

/* --- in the event loop ------------------------------------------------------------------------ */

static const struct net_profile *profile_of(const struct secret_reload *r)
{
	return &r->app->network->profiles[r->profile];
}

static void report(struct secret_reload *r, const char *error)
{
	if (error[0] && strcmp(error, buf_str(&r->reported)) != 0)
		app_say_trouble(r->app, "cannot reload a password or certificate", error);
	buf_reset(&r->reported);
	buf_addstr(&r->reported, error);
	r->app->errors.fails[SERVICE_SECRET] = false;
	for (const struct secret_reload *each = r->app->secret_reload; each; each = each->next)
		r->app->errors.fails[SERVICE_SECRET] |= each->reported.len > 0;
}

static void apply(void *data)
{
	struct job *job = data;
	struct secret_reload *r = job->owner;
	struct credentials *c = profile_of(r)->credentials;
	bool changed = false, ran_command = false;

	for (size_t i = 0; i < job->count; i++) {
		const struct reading *got = &job->readings[i];

		ran_command |= got->command != NULL;
		if (got->password)
			changed |= credentials_rotate(c, got->origin->kind, got->origin->master,
						      got->password);
	}
	if (job->context)
		tls_context_renew(network_tls(profile_of(r)), job->context);
	link_retry_logins(c);
	report(r, buf_str(&job->error));
	r->job = NULL;
	r->ended_ms = clock_mono_ms();
	r->gap_ms = changed || !ran_command || r->gap_ms == 0 ? REFUSAL_GAP_MS : 2 * r->gap_ms;
	if (r->gap_ms > COMMAND_GAP_MAX_MS)
		r->gap_ms = COMMAND_GAP_MAX_MS;
	job_free(job);
}

static void start(struct secret_reload *r)
{
	const struct network *n = r->app->network;
	const struct settings *s = n->settings[r->profile];
	struct job *job = mem_alloc(sizeof(*job));

	job->owner = r;
	job->has_tls = network_tls(profile_of(r)) != NULL;
	job->tls = (struct tls_options){.cacert = mem_strdup(s->cacert),
					.cacertdir = mem_strdup(s->cacertdir),
					.cert = mem_strdup(s->cert),
					.key = mem_strdup(s->key),
					.insecure = s->insecure};
	for (size_t i = 0; i < n->origin_count; i++) {
		const struct password_origin *o = &n->origins[i];

		if (o->profile != r->profile || (!o->file && !o->command))
			continue;
		*MEM_APPEND(job->readings, job->count, job->cap) =
		    (struct reading){o, mem_strdup(o->file), mem_strdup(o->command), NULL};
	}
	r->job = background_job_start(r->app->loop, read_all, apply, job);
}

static bool awaits_secret(const struct secret_reload *r)
{
	return r->reported.len > 0 && r->app->options->mode == RUN_SERVE;
}

void secret_reload_tick(struct secret_reload *r)
{
	for (int64_t now_ms = clock_mono_ms(); r; r = r->next) {
		unsigned refusals = credentials_refusals(profile_of(r)->credentials);
		int64_t idle_ms = now_ms - r->ended_ms;

		if (r->job || idle_ms < (r->is_requested ? REQUEST_GAP_MS : r->gap_ms) ||
		    (!r->is_requested && refusals == r->refusals && !awaits_secret(r)))
			continue;
		if (r->is_requested || idle_ms / 2 > COMMAND_GAP_MAX_MS)
			r->gap_ms = 0;
		r->is_requested = false;
		r->refusals = refusals;
		start(r);
	}
}

void secret_reload_request(struct secret_reload *r)
{
	for (; r; r = r->next)
		r->is_requested = true;
}

struct secret_reload *secret_reload_new(struct app *app)
{
	struct secret_reload *first = NULL;

	for (size_t i = 0; !app->demo && i < app->network->count; i++) {
		struct secret_reload *r = mem_alloc(sizeof(*r));

		*r = (struct secret_reload){.next = first,
					    .app = app,
					    .profile = i,
					    .is_requested = app->network->lacks_secret,
					    .ended_ms = clock_mono_ms(),
					    .gap_ms = REFUSAL_GAP_MS};
		first = r;
	}
	return first;
}

void secret_reload_free(struct secret_reload *r)
{
	int64_t until_ms = clock_mono_ms() + EXIT_WAIT_MS;

	while (r) {
		struct secret_reload *next = r->next;
		int64_t left_ms = until_ms - clock_mono_ms();

		background_job_cancel(r->job, left_ms > 0 ? (int)left_ms : 0, job_free);
		buf_free(&r->reported);
		free(r);
		r = next;
	}
}
