/* docs/doctor.md: all rules of the doctor. */
#include "tools/gendocs/docs.h"

#include <string.h>

#include "doctor/doctor.h"

static const char intro[] =
    "<!-- Made by `make docs` from the rules in src/doctor: change them, not this file. -->\n"
    "# Doctor\n\n"
    "The doctor looks for what will bite next, even if all is well now. Its findings are on "
    "screen `8`, in\n"
    "`--once`, and as `findings` in JSON. They never change the health or the exit status.\n\n"
    "It uses the replies that redoubt has anyway. Once a minute it also reads the few "
    "[settings](acl.md#settings-of-the-servers)\n"
    "that its rules need, never a password. Where it may not, these rules are silent, and "
    "`settings-hidden` tells you.\n\n"
    "To hide findings, name them in the [configuration](config.md):\n\n"
    "```ini\n[ui]\nmute-findings = one-host, memory-unlimited\n```\n";

static void source(struct buf *out, const char *text)
{
	if (strncmp(text, "https://", 8) == 0)
		buf_addf(out, "See [the servers' documentation](%s).\n", text);
	else if (strncmp(text, "docs/", 5) == 0)
		buf_addf(out, "See [%s](%s).\n", text + 5, text + 5);
	else
		buf_addf(out, "See `%s` in the servers' source.\n", text);
}

static void rule(struct buf *out, const struct doctor_rule *r)
{
	buf_addf(out, "\n### %s\n\n", r->id);
	buf_addf(out, "**%s:** %s.\n", finding_severity_name(r->severity), r->what);
	docs_markdown_text(out, r->why);
	buf_addstr(out, "\n\nTo do: ");
	docs_markdown_text(out, r->advice);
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
