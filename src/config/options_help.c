/* --help: the table of options under headings, within 80 columns. */
#include <stdio.h>
#include <string.h>

#include "config/options.h"

#define WIDTH       80
#define HELP_COLUMN 28

static const char introduction[] =
    "Usage: redoubt [OPTION]... [TARGET|DEPLOYMENT]...\n"
    "Watches Redis and Valkey high availability: Sentinel, cluster and standalone\n"
    "replication. A TARGET is any one member; the rest is discovered.\n"
    "\n"
    "  redoubt --demo                        try it on temporary local servers\n"
    "  redoubt 10.0.0.5:26379                watch a Sentinel; asks for passwords\n"
    "  redoubt staging                       watch one configured deployment\n"
    "  redoubt --once 10.0.0.5:7000          poll a cluster once, with exit status\n"
    "\n"
    "TARGET is host[:port], redis[s]://[[user]:password@]host[:port] or unix:///path.\n"
    "Without one: the deployments of the configuration file, else 127.0.0.1:26379,\n"
    "else 127.0.0.1:6379.\n";

static const struct {
	const char *first_option, *text;
} headings[] = {
    {"config", "Configuration and polling"},
    {"host", "Credentials, TLS and addresses"},
    {"read-only", "Read-only mode and write probe"},
    {"once", "Monitoring and automation"},
    {"log", "Logs and recordings"},
    {"dump", "Screenshots"},
    {"theme", "Appearance"},
    {"demo", "Demo and help"},
};

/* Prints the option's names and argument. Returns the number of columns printed. */
static int print_name(const struct option_doc *o)
{
	int column = o->short_name ? printf("  -%c, ", o->short_name) : printf("  ");

	column += printf("--%s", o->name);
	if (o->value_name)
		column += printf(o->value_optional ? "[=%s]" : " %s", o->value_name);
	return column;
}

static void print_help(const char *text, int column)
{
	for (bool is_first = true; *text; is_first = false) {
		int len = (int)strcspn(text, " ");

		if (is_first ? column + 2 > HELP_COLUMN : column + 1 + len > WIDTH) {
			putchar('\n');
			column = 0;
		}
		column += printf("%*s%.*s", column < HELP_COLUMN ? HELP_COLUMN - column : 1, "",
				 len, text);
		text += len + strspn(text + len, " ");
	}
	putchar('\n');
}

void options_print_help(void)
{
	struct option_doc o;

	fputs(introduction, stdout);
	for (size_t i = 0; option_at(i, &o); i++) {
		for (size_t k = 0; k < sizeof(headings) / sizeof(headings[0]); k++)
			if (strcmp(headings[k].first_option, o.name) == 0)
				printf("\n%s:\n", headings[k].text);
		print_help(o.help, print_name(&o));
	}
	puts("\nKeys: press ? on the screen. More: man redoubt, or redoubt --man.");
}
