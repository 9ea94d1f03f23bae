/* docs/doctor.md: all rules of the doctor. */
#include "tools/gendocs/docs.h"

#include <string.h>

#include "features/doctor/doctor.h"

static const char intro[] =
    "<!-- Made by `make docs` from the rules in src/features/doctor: change them, not this file. "
    "-->\n"
    "# Doctor checks\n\n"
    "The doctor reports **findings**: risks that have done no harm yet. Press `8` to see them.\n"
    "`--once` and its JSON list them too. Findings never change the health or the exit status.\n\n"
    "Some checks need the permission for [`CONFIG GET`](security.md#settings-of-the-servers).\n"
    "To hide a finding, add its id (its heading below) to [`mute-findings`](config.md#ui):\n\n"
    "```ini\n[ui]\nmute-findings = one-host, memory-unlimited\n```\n";

/* A source in the code of Redis is for developers, so only the screen shows it. */
static void source(struct buf *out, const char *text)
{
	if (strncmp(text, "https://", 8) == 0)
		buf_addf(out, "([Reference](%s))\n", text);
	else if (strncmp(text, "docs/", 5) == 0)
		buf_addf(out, "([%s](%s))\n", text + 5, text + 5);
}

static void rule(struct buf *out, const struct doctor_rule *r)
{
	char advice[FINDING_ADVICE_BYTES];

	buf_addf(out, "\n### %s\n\n", r->id);
	buf_addf(out, "**%s:** %s.\n", finding_severity_name(r->severity), r->what);
	docs_markdown_text(out, r->why);
	buf_addstr(out, strchr(r->advice, '\n') ? "\n\nFix:\n\n" : "\n\nFix: ");
	docs_markdown_text(out, doctor_general_advice(r, advice));
	buf_addstr(out, ".\n");
	source(out, r->source);
}

void docs_doctor_page(struct buf *out)
{
	const struct doctor_rule *r;
	const char *subject, *before = "";

	buf_addstr(out, intro);
	for (size_t i = 0; (r = doctor_rule_at(i, &subject)); i++) {
		if (strcmp(subject, before) != 0)
			buf_addf(out, "\n## %s\n", subject);
		before = subject;
		rule(out, r);
	}
}
