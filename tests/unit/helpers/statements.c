#include "config.h"

#include "statements.h"

#include "features/alert_command/alert_state.h"
#include "base/mem.h"
#include "base/text.h"
#include "output/output.h"
#include "features/reports/reports.h"
#include "features/serve/serve.h"
#include "recorded.h"
#include "statement_rows.h"

/* Long recordings are sampled at longer intervals. */
#define STEP_MS     200
#define MOMENTS_MAX 300

struct playback {
	struct replay replay;
	int64_t now_ms, wall_ms;
	struct screen *screen;
	struct alerts alert_rules;
	struct alert_state *alert_state;
	struct buf json, text, metrics, report;
	struct moment moment;
};

/* --- the JSON -------------------------------------------------------------------------------- */

static void collect_field(struct moment *m, const char *output, const char *name)
{
	const char *text = json_text(m->deployment, name);

	if (text[0])
		add_statement(m, output, "", text);
}

static void collect_alerts(struct moment *m)
{
	const json_t *alert;
	size_t i;

	json_array_foreach(m->alerts, i, alert)
	{
		const json_t *age = json_object_get(alert, "age_ms");
		struct statement *s = add_statement(m, "alert", json_text(alert, "addr"),
						    json_text(alert, "message"));

		if (json_is_integer(age))
			s->age_ms = json_integer_value(age);
	}
}

static void collect_writes(struct moment *m, const char *about, const json_t *object)
{
	const json_t *writes = json_object_get(object, "writes");
	const json_t *age = json_object_get(writes, "since_ms");
	const char *reason = json_text(writes, "reason");

	if (reason[0] && json_is_integer(age))
		add_statement(m, "writes", about, reason)->age_ms = json_integer_value(age);
}

/* Collects the readiness message, plus the reasons that it does not already contain. */
static void collect_readiness(struct moment *m, const json_t *master)
{
	const json_t *readiness = json_object_get(master, "readiness"), *reason;
	const char *message = json_text(readiness, "message");
	char text[STATEMENT_TEXT];
	size_t i;

	snprintf(text, sizeof(text), "%s", message);
	json_array_foreach(json_object_get(readiness, "reasons"), i, reason)
	{
		size_t len = strlen(text);

		if (!strstr(message, json_string_value(reason)))
			snprintf(text + len, sizeof(text) - len, "; %s", json_string_value(reason));
	}
	if (text[0])
		add_statement(m, "ready", master_addr(master), text);
	/* In standalone replication, the verdict refers to a manual failover. */
	if (strncmp(message, "no automatic failover", 21) == 0)
		return;
	snprintf(text, sizeof(text), "can fail over now: %s", json_text(readiness, "verdict"));
	add_statement(m, "readiness.verdict", master_addr(master), text);
}

static void collect_json(struct moment *m)
{
	const char *health = json_text(m->deployment, "health");
	const json_t *master;

	collect_field(m, "headline", "headline");
	collect_field(m, "summary", "summary");
	add_statement(m, "JSON", "", health)->health = health;
	collect_alerts(m);
	collect_writes(m, "", m->deployment);
	for (size_t i = 0; (master = master_at(m, i)); i++) {
		collect_writes(m, master_addr(master), master);
		collect_readiness(m, master);
	}
}

/* --- text ------------------------------------------------------------------------------------ */

static const char *health_in(const char *line)
{
	static const char *const words[][2] = {
	    {"  critical: ", "critical"}, {"  warning: ", "warning"}, {"  unknown: ", "unknown"}};

	for (size_t i = 0; i < sizeof(words) / sizeof(words[0]); i++)
		if (strstr(line, words[i][0]))
			return words[i][1];
	return "ok";
}

static bool begins_with_role(const char *text)
{
	static const char *const roles[] = {"master ", "old master ", "replica ", "sentinel ",
					    "unknown "};

	for (size_t i = 0; i < sizeof(roles) / sizeof(roles[0]); i++)
		if (strncmp(text, roles[i], strlen(roles[i])) == 0)
			return true;
	return false;
}

/* "  127.0.0.1:6400    master    up    7.0.15": a server's own line of --once. */
static void parse_server_line(struct moment *m, const char *output, const char *line)
{
	const char *begin = line + strspn(line, " "), *addr = first_server_in(m, begin);
	const char *rest = begin + strlen(addr);

	if (addr[0] && find_server(begin, addr) == begin &&
	    begins_with_role(rest + strspn(rest, " ")))
		add_statement(m, output, addr, begin)->health = health_in(line);
}

/* The part of --once about this deployment; the caller's to free. Only headings are not indented. */
static char *part_of(const struct moment *m, const char *text)
{
	char begin[NAME_BYTES + 8];
	const char *part;
	char *copy;

	snprintf(begin, sizeof(begin), "\n\n%s  ", json_text(m->deployment, "name"));
	part = strstr(text, begin);
	if (!part) {
		fail_msg("%s: --once lacks \"%s\":\n%s", m->recording, begin + 2, text);
		return mem_strdup("");
	}
	copy = mem_strdup(part + 2);
	for (char *at = copy; (at = strchr(at, '\n')); at++)
		if (at[1] != ' ' && at[1] != '\n')
			at[1] = '\0';
	return copy;
}

/* The rows of the impact and the causes are judged through the headline, whose clauses they have. */
static void collect_text(struct moment *m, const char *text)
{
	char *part = part_of(m, text), *line = part + strcspn(part, "\n");
	char *summary = m->snapshot_summary, heading[STATEMENT_TEXT];
	const int margin = (int)strlen(" impact     ");

	summary[0] = '\0';
	snprintf(heading, sizeof(heading), "%.*s: ", (int)(line - part), part);
	while (strncmp(line, "\n impact ", 9) == 0 || strncmp(line, "\n status ", 9) == 0 ||
	       strncmp(line, "\n cause ", 8) == 0 || strncmp(line, "\n  ", 3) == 0) {
		int len = (int)strcspn(++line, "\n");

		text_append(summary, sizeof(m->snapshot_summary), "%s%.*s", summary[0] ? "; " : "",
			    len - margin, line + margin);
		line += len;
	}
	add_statement(m, "--once", "", health_in(heading))->health = health_in(heading);
	each_line(m, "--once", line, parse_server_line);
	free(part);
}

static int64_t master_metric(const struct moment *m, const char *metric, const json_t *master)
{
	char series[3 * NAME_BYTES];
	const char *line;

	snprintf(series, sizeof(series), "\n%s{deployment=\"%s\",master=\"%s\"} ", metric,
		 json_text(m->deployment, "name"), master_name(master));
	line = strstr(m->metrics, series);
	return line ? strtoll(line + strlen(series), NULL, 10) : FACT_UNKNOWN;
}

static void collect_metric(struct moment *m, const char *name, const json_t *master)
{
	int64_t value = master_metric(m, name, master);
	char text[80];

	snprintf(text, sizeof(text), "%s %lld", name, (long long)value);
	if (value != FACT_UNKNOWN)
		add_statement(m, "metrics", master_addr(master), text);
}

static void collect_metrics(struct moment *m)
{
	const json_t *master;

	static const char *const health[] = {"ok", "warning", "critical", "unknown"};
	char series[2 * NAME_BYTES];
	const char *line;

	snprintf(series, sizeof(series), "redoubt_health{deployment=\"%s\"} ",
		 json_text(m->deployment, "name"));
	line = strstr(m->metrics, series);
	if (line && line[strlen(series)] >= '0' && line[strlen(series)] <= '3')
		add_statement(m, "metrics", "", series)->health =
		    health[line[strlen(series)] - '0'];
	for (size_t i = 0; (master = master_at(m, i)); i++) {
		collect_metric(m, "redoubt_failover_possible", master);
		collect_metric(m, "redoubt_master_writable", master);
	}
}

static void parse_report_line(struct moment *m, const char *output, const char *line)
{
	if (strncmp(line, "- **At end:** now ", 18) == 0)
		add_statement(m, output, "", line + 18);
}

static void collect_report(struct playback *p, const struct deployment *d)
{
	const struct report_options options = {.deployment_id = d->id,
					       .now_ms = p->now_ms,
					       .wall_ms = p->wall_ms,
					       .operator_name = "",
					       .version = ""};

	buf_reset(&p->report);
	report_write(p->replay.m, &options, &p->report);
	each_line(&p->moment, "report", buf_str(&p->report), parse_report_line);
}

/* Collects the messages that are due for the on-alert command. */
static void collect_on_alert(struct playback *p, const struct deployment *d)
{
	struct alert_message message;

	while (alert_state_next_message(p->alert_state, p->replay.m, p->now_ms, &message)) {
		if (!message.resolved && strcmp(message.deployment, d->name) == 0)
			add_statement(&p->moment, "on-alert", message.addr, message.text);
		alert_state_message_done(p->alert_state, message.number, true, p->now_ms);
	}
}

/* --- a recording ----------------------------------------------------------------------------- */

static void collect_statements(struct playback *p, const struct deployment *d,
			       const json_t *deployment)
{
	const struct view_context c = {.model = p->replay.m,
				       .now_ms = p->now_ms,
				       .live_now_ms = p->now_ms,
				       .wall_ms = p->wall_ms,
				       .shown_wall_ms = p->wall_ms,
				       .interval_ms = p->replay.interval,
				       .deployment_id = d->id,
				       .deployment_count = 1,
				       .notice = "",
				       .log_error = ""};
	struct moment *m = &p->moment;

	m->deployment = deployment;
	m->alerts = json_object_get(deployment, "alerts");
	m->nodes = json_object_get(deployment, "nodes");
	m->metrics = buf_str(&p->metrics);
	m->log = model_events(p->replay.m);
	m->model = p->replay.m;
	m->deployment_id = d->id;
	m->now_ms = p->now_ms;
	m->screen = p->screen;
	m->count = 0;
	collect_json(m);
	collect_text(m, buf_str(&p->text));
	collect_metrics(m);
	collect_screens(m, p->screen, &c);
	collect_report(p, d);
	collect_on_alert(p, d);
}

static json_t *write_outputs(struct playback *p)
{
	const struct model *m = p->replay.m;
	json_error_t error;
	json_t *json;

	buf_reset(&p->json);
	buf_reset(&p->text);
	buf_reset(&p->metrics);
	output_snapshot_json(m, p->now_ms, p->wall_ms, NULL, &p->json);
	output_snapshot_text(m, p->now_ms, p->wall_ms, NULL, 0, &p->text);
	output_metrics(m, p->now_ms, NULL, &p->metrics);
	json = json_loads(buf_str(&p->json), 0, &error);
	if (!json)
		fail_msg("%s: the JSON is none: %s", p->moment.recording, error.text);
	return json;
}

/* The statements are collected by the deployment's name, so those of namesakes would be mixed. */
static bool has_namesake(const struct model *m, const struct deployment *d)
{
	FOR_EACH_DEPLOYMENT(other, m)
		if (other != d && strcmp(other->name, d->name) == 0)
			return true;
	return false;
}

static void check_deployments(struct playback *p, void (*check)(const struct moment *))
{
	json_t *json = write_outputs(p);
	const json_t *list = json_object_get(json, "deployments");
	const struct deployment *d;
	size_t cursor = 0, i = 0;

	alert_state_update(p->alert_state, p->replay.m, p->now_ms);
	while ((d = model_next_deployment(p->replay.m, &cursor))) {
		const json_t *deployment = json_array_get(list, i++);

		if (has_namesake(p->replay.m, d))
			continue;
		collect_statements(p, d, deployment);
		check(&p->moment);
	}
	json_decref(json);
}

static void name_recording(struct moment *m, const char *path)
{
	const char *slash = strrchr(path, '/');

	snprintf(m->recording, sizeof(m->recording), "%s", slash ? slash + 1 : path);
	if (strstr(m->recording, ".rec"))
		*strstr(m->recording, ".rec") = '\0';
}

static struct playback *playback_new(const char *path)
{
	struct playback *p = mem_alloc(sizeof(*p));

	name_recording(&p->moment, path);
	p->replay = replay_open(path);
	p->screen = open_for_rows(strstr(path, "/reach/") != NULL);
	p->alert_rules = ALERTS_DEFAULT;
	p->alert_rules.critical_for_s = p->alert_rules.warning_for_s = 1;
	p->alert_state = alert_state_new(&p->alert_rules);
	return p;
}

static void playback_free(struct playback *p)
{
	alert_state_free(p->alert_state);
	screen_close(p->screen);
	replay_close(&p->replay);
	buf_free(&p->json);
	buf_free(&p->text);
	buf_free(&p->metrics);
	buf_free(&p->report);
	free(p);
}

static void check_moment(struct playback *p, int64_t at_ms, void (*check)(const struct moment *))
{
	advance(&p->replay, at_ms, 0);
	p->now_ms = at_ms;
	p->wall_ms = player_wall_ms(p->replay.p, at_ms);
	p->moment.after_ms = at_ms - player_begin_ms(p->replay.p);
	check_deployments(p, check);
}

/* Skips the start, which has no replies yet. Always includes the end, which --once shows. */
void statements_play(const char *path, void (*check)(const struct moment *))
{
	struct playback *p = playback_new(path);
	int64_t begin_ms = player_begin_ms(p->replay.p), end_ms = player_end_ms(p->replay.p);
	int64_t step_ms = (end_ms - begin_ms) / MOMENTS_MAX;

	if (step_ms < STEP_MS)
		step_ms = STEP_MS;
	for (int64_t at_ms = begin_ms + step_ms; at_ms < end_ms; at_ms += step_ms)
		check_moment(p, at_ms, check);
	check_moment(p, end_ms, check);
	playback_free(p);
}
