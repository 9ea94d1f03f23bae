/* The placeholders of problem texts for refused commands, clients and their users. */
#include "analysis/health/details_private.h"

#include <string.h>

#include "analysis/health/availability.h"
#include "analysis/sentinel/promotion_acl.h"
#include "model/clients/client_errors.h"

/* Returns whether the node serves its clients: writes for a master, else reads. */
static struct availability service_of(const struct detail *d)
{
	struct availability s;

	if (node_is_master_of(d->m, d->n, d->g))
		availability_of_writes_undated(d->m, d->g, &s);
	else
		availability_of_replica_reads(d->n, &s);
	return s;
}

static void refusal_reason(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.reason);
}

static void refusal_advice(const struct detail *d)
{
	const struct availability s = service_of(d);

	WRITE(d, "%s", s.advice);
}

static void paused_commands(const struct detail *d)
{
	WRITE(d, service_of(d).reads_too ? "reads and writes" : "writes");
}

/* Returns the client that causes that fault on the node; NULL if it was not identified. */
static const struct culprit *known_client(const struct detail *d, enum client_fault fault)
{
	const struct culprit *c = culprit_of(d->n, fault);

	return c && c->addr[0] ? c : NULL;
}

static void client(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		culprit_text(c, d->out, d->size);
}

static void client_address(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->addr);
}

static void client_command(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c)
		WRITE(d, "%s", c->command);
}

static void client_monitors(const struct detail *d)
{
	const struct culprit *c = known_client(d, d->p->what);

	if (c && strcmp(c->command, "monitor") == 0)
		WRITE(d, "MONITOR");
}

static void sentinels_user(const struct detail *d)
{
	const struct culprit *c = known_client(d, FAULT_NO_HELLO);

	if (c)
		WRITE(d, "%s", c->user);
}

static void login_user(const struct detail *d)
{
	const struct culprit *login = culprit_of(d->n, FAULT_WRONG_PASSWORD);

	if (login && strcmp(login->user, UNNAMED_USER) != 0)
		WRITE(d, "%s", login->user);
}

static void denied_command(const struct detail *d)
{
	const char *user = "";
	const char *command = promotion_denied_command(d->n, &user);

	if (command)
		WRITE(d, "%s", command);
}

static void denied_user(const struct detail *d)
{
	const char *user = "";

	if (promotion_denied_command(d->n, &user))
		WRITE(d, "%s", user);
}

static const struct {
	const char *subject, *setting;
} size_limits[FAULT_COUNT] = {
    [FAULT_OUTPUT_LIMIT] = {"answers", "client-output-buffer-limit"},
    [FAULT_QUERY_LIMIT] = {"commands", "client-query-buffer-limit"},
    [FAULT_MEMORY_LIMIT] = {"buffers", "maxmemory-clients"},
};

static void oversized(const struct detail *d)
{
	const char *subject = size_limits[d->p->what].subject;

	WRITE(d, "%s", subject ? subject : "buffers");
}

static void size_limit(const struct detail *d)
{
	const char *setting = size_limits[d->p->what].setting;

	WRITE(d, "%s", setting ? setting : "a limit");
}

const struct placeholder client_placeholders[] = {
    {"oversized", oversized, 0},
    {"size limit", size_limit, 0},
    {"refusal", refusal_reason, NODE},
    {"cure", refusal_advice, NODE},
    {"what waits", paused_commands, NODE},
    {"client", client, NODE},
    {"client address", client_address, NODE},
    {"its command", client_command, NODE},
    {"monitor", client_monitors, NODE},
    {"their user", sentinels_user, NODE},
    {"login user", login_user, NODE},
    {"denied command", denied_command, NODE},
    {"denied user", denied_user, NODE},
    {NULL, NULL, 0},
};
