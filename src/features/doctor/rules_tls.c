/*
 * Rules on expiring TLS certificates. check_refusals.c reports those that clients already reject.
 */
#include "features/doctor/rules.h"

#include "base/text.h"
#include "base/units.h"
#include "model/certificate.h"

static bool expires_soon(const struct doctor_ctx *e, const char *label,
			 const struct certificate_dates *dates, char *text)
{
	int64_t left_s = certificate_left_s(e->m, dates, e->now_ms);
	char time[UNITS_BYTES];

	if (!certificate_ends_soon(e->m, dates, e->now_ms))
		return false;
	if (left_s > 0)
		text_format(text, FINDING_TEXT_BYTES, "%s expires in %s", label,
			    units_age(left_s * 1000, time));
	else
		text_format(text, FINDING_TEXT_BYTES, "%s expired %s ago", label,
			    units_age(-left_s * 1000, time));
	return true;
}

static bool server_certificate_expires(const struct doctor_ctx *e, const struct node *n, char *text)
{
	return expires_soon(e, n->certificate.of_issuer ? "its CA certificate" : "its certificate",
			    certificate_of(n), text);
}

static bool own_certificate_expires(const struct doctor_ctx *e, char *text)
{
	FOR_EACH_NODE(n, e->m, e->d->id)
		if (expires_soon(e, "redoubt's client certificate", &n->certificate.own, text))
			return true;
	return false;
}

static const struct doctor_rule rules[] = {
    {.id = "certificate-ends",
     .severity = FINDING_WARNING,
     .what = "a server's or CA's certificate expires within 14 days, and has less than a quarter "
	     "of its lifetime left",
     .why = "After the expiry, open connections continue, but clients, replicas and Sentinels "
	    "cannot connect again.",
     .advice = "replace the certificate files. To reload them, run CONFIG SET tls-cert-file <path> "
	       "with the same path. A Sentinel must be restarted",
     .source = "tls.c:tlsConfigure",
     .of_node = server_certificate_expires},
    {.id = "own-certificate-ends",
     .severity = FINDING_WARNING,
     .what = "redoubt's client certificate expires within 14 days, and has less than a quarter of "
	     "its lifetime left",
     .why = "After the expiry, servers that require a certificate refuse new connections from "
	    "redoubt.",
     .advice = "renew the file of --cert, then restart redoubt or send SIGHUP to --serve",
     .source = "docs/connecting.md",
     .of_all = own_certificate_expires},
};

const struct rule_file tls_rules = {
    .subject = "Certificates", .rules = rules, .count = sizeof(rules) / sizeof(rules[0])};
