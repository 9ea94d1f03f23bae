/* Prints plans and results as the scenarios expect them; see outage_follower.h. */
#include "actions/plan/step_commands.h"
#include "analysis/copies/kept_files.h"
#include "base/text.h"
#include "outage_follower.h"

/* Appends the text with names instead of addresses, and without the padding of ids. */
static void add_with_names(const struct outage *o, const char *text, struct buf *out)
{
	char addresses[OUTAGE_SERVERS][32];

	for (int i = 0; i < OUTAGE_SERVERS; i++)
		text_format(addresses[i], sizeof(addresses[i]), "%s:%d", o->servers[i].setup.ip,
			    OUTAGE_PORT + i);
	while (*text) {
		int i = 0;

		while (i < OUTAGE_SERVERS && strncmp(text, addresses[i], strlen(addresses[i])) != 0)
			i++;
		if (i < OUTAGE_SERVERS) {
			buf_addstr(out, outage_name(o, i));
			text += strlen(addresses[i]);
		} else if (strspn(text, "0") > ID_BYTES / 2) {
			buf_addstr(out, "id-");
			text += strspn(text, "0");
		} else {
			buf_addch(out, *text++);
		}
	}
}

static void add_command(void *owner, const struct step_command *c)
{
	buf_addf(owner, "     %s:%d>", c->server->addr.host, c->server->addr.port);
	for (size_t i = 0; i < c->argc; i++)
		buf_addf(owner, " %s", c->argv[i]);
	buf_addch(owner, '\n');
}

static void add_step(const struct outage *o, const struct plan_step *step, struct buf *out)
{
	struct plan_text text;

	plan_describe(&(struct format_ctx){.m = o->w.m, .now_ms = o->w.now}, step, &text);
	buf_addf(out, "%s\n     why: %s\n", text.text, text.reason);
	if (text.loss[0])
		buf_addf(out, "     loses: %s\n", text.loss);
	for (size_t i = 0; i < text.answer_count; i++)
		buf_addf(out, "     %s\n", text.answers[i].consequence);
}

static void add_plan(const struct outage *o, const struct recovery_plan *plan, struct buf *out)
{
	if (plan->step_count == 0)
		buf_addstr(out, "no steps\n");
	for (size_t i = 0; i < plan->step_count; i++) {
		const struct plan_step *step = &plan->steps[i];

		buf_addf(out, "%zu. [%s, %s", i + 1, plan_kind_name(step->kind),
			 step->is_ready ? "ready" : "after");
		for (size_t k = 0; k < step->wait_count; k++)
			buf_addf(out, " %zu", step->waits_for[k] + 1);
		buf_addstr(out, "] ");
		add_step(o, step, out);
		for (size_t k = 0; k < step->server_count; k++) {
			struct plan_step one = plan_step_at(step, k);

			if (one.servers->kept_files & KEEPS_AOF)
				buf_addstr(out, "     copies the AOF\n");
			step_commands_each(o->w.m, &one, add_command, out);
		}
	}
	for (size_t i = 0; i < plan->hold_count; i++)
		add_step(o, &plan->holds[i], out);
}

void outage_print_plan(const struct outage *o, struct buf *out)
{
	struct buf text = BUF_INIT;
	const struct deployment *d;

	for (size_t cursor = 0, count = 0; (d = model_next_deployment(o->w.m, &cursor));) {
		if (model_deployment_count(o->w.m) > 1)
			buf_addf(&text, "deployment %zu:\n", ++count);
		add_plan(o, recovery_plan_of(o->w.m, d, o->w.now), &text);
	}
	add_with_names(o, buf_str(&text), out);
	buf_free(&text);
}

static int count_writes(const struct outage *o, uint64_t batches)
{
	int count = 0;

	for (int i = 0; i < o->write_count; i++)
		count += batches >> i & 1 ? o->batch_sizes[i] : 0;
	return count;
}

void outage_print_servers(const struct outage *o, struct buf *out)
{
	static const char *const states[] = {"running", "hung", "cut off", "stopped", "off"};

	for (int i = 0; i < OUTAGE_SERVERS; i++) {
		const struct outage_server *s = &o->servers[i];

		if (s->state == IS_ABSENT)
			continue;
		buf_addf(out, "%s: %s, ", outage_name(o, i),
			 outage_is_loading(o, i) ? "loading" : states[s->state]);
		if (outage_is_sentinel(o, i))
			buf_addf(out, "monitors %s, down after %d s",
				 s->setup.monitored < 0 ? "nothing"
							: outage_name(o, s->setup.monitored),
				 s->setup.down_after_ms / 1000);
		else if (s->upstream == AS_MASTER)
			buf_addstr(out, "master");
		else
			buf_addf(out, "replica of %s%s", outage_name(o, s->upstream),
				 s->is_linked ? "" : " (link down)");
		if (i < OUTAGE_MEMBERS)
			buf_addf(out, ", %d writes, %d in dump.rdb",
				 count_writes(o, outage_contents(o, i).writes),
				 count_writes(o, s->rdb.writes));
		buf_addch(out, '\n');
	}
}

static void add_share(const struct outage *o, uint64_t batches, const char *where, struct buf *out)
{
	if (batches)
		buf_addf(out, ", %d %s", count_writes(o, batches), where);
}

void outage_print_result(const struct outage *o, const struct follow_result *r, struct buf *out)
{
	add_with_names(o, buf_str(&r->log), out);
	buf_addf(out, "result: %s, master %s, %d step%s, %d s without writes\n",
		 r->is_healthy        ? "healthy"
		 : r->was_interrupted ? "interrupted"
				      : "NOT HEALTHY",
		 outage_name(o, o->master), r->steps, r->steps == 1 ? "" : "s", r->unwritable_s);
	buf_addf(out, "writes: %d of %d on the master", count_writes(o, r->on_master),
		 count_writes(o, UINT64_MAX));
	add_share(o, r->on_others, "only on other servers or in unread files", out);
	add_share(o, r->in_backups, "only in backups", out);
	add_share(o, r->lost_before, "lost in the failure", out);
	add_share(o, r->lost_announced, "lost as announced", out);
	add_share(o, r->lost_unannounced, "LOST UNANNOUNCED", out);
	buf_addstr(out, r->is_healthy && r->missed ? "; ONE COPY HAD ALL\n" : "\n");
	if (r->backups > 0)
		buf_addf(out, "backups: %d, of which %d needless\n", r->backups,
			 r->needless_backups);
	if (!r->is_healthy)
		outage_print_servers(o, out);
}
