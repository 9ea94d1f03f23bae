#include "analysis/health/connect_advice.h"

#include "analysis/health/health.h"
#include "base/loopback.h"
#include "model/clients/client_errors.h"
#include "model/history/import_copies.h"

static const char *const tls_advice[LINK_CAUSE_COUNT] = {
    [LINK_CAUSE_WANTS_TLS] = "add --tls --cacert FILE, and for mutual TLS --cert FILE --key FILE",
    [LINK_CAUSE_NO_TLS] = "if it has no TLS, omit --tls, or configure tls = data or sentinel",
    [LINK_CAUSE_AUTHORITY] = "give its CA with --cacert FILE",
    [LINK_CAUSE_NAME] = "add --sni NAME, with a name from its certificate",
    [LINK_CAUSE_AUTHORITY_AND_NAME] =
	"add --cacert FILE, and --sni NAME with a name from its certificate",
    [LINK_CAUSE_OWN_CERTIFICATE] = "give a valid client certificate with --cert FILE --key FILE",
};

static bool has_passwords, has_guessed, has_guessed_servers;
static bool has_data_padding, has_sentinel_padding;

static const char *login_advice(enum role role, bool is_missing)
{
	bool has_padding =
	    (has_data_padding && role != ROLE_SENTINEL) ||
	    (has_sentinel_padding && (role == ROLE_SENTINEL || role == ROLE_UNKNOWN));

	/* The padded one may belong to another deployment. */
	if (has_padding && !is_missing)
		return "check the passwords: one starts or ends with a space, newline or quote";
	if (role == ROLE_UNKNOWN)
		return is_missing
			   ? "use --pass-file for data nodes, and --sentinel-pass-file for "
			     "Sentinels"
			   : "check --pass-file and --user; Sentinels use --sentinel-pass-file";
	if (role == ROLE_SENTINEL)
		return is_missing ? "use --sentinel-pass-file"
				  : "check the password (--sentinel-pass-file, --sentinel-user)";
	return is_missing ? "use --pass-file" : "check the password (--pass-file, --user)";
}

static bool has_reached_a_server(const struct model *m)
{
	const struct node *n;

	for (size_t cursor = 0; (n = model_next_node(m, &cursor));)
		if (n->link.last_reply_ms != 0 || n->info_at_ms != 0)
			return true;
	return false;
}

static bool is_guessed(const struct node *n)
{
	return (has_guessed && n->is_target) || (has_guessed_servers && !n->is_sentinel);
}

const char *connect_advice(const struct model *m, const struct node *n)
{
	const struct node_link *link = &n->link;

	if (link->cause == LINK_CAUSE_DESCRIPTORS)
		return "restart redoubt with a higher limit of open files (ulimit -n)";
	if (member_is_locked_out(m, n))
		return "compare its passwords with those of its peers, which have lost it too";
	if (link->error == ERROR_NOAUTH && has_passwords &&
	    (import_copies_is_remembered(m, n) || is_guessed(n)))
		return "if it is your server, name it as a target, or type :password in the "
		       "dashboard";
	if (link->error == ERROR_NOAUTH || link->error == ERROR_WRONGPASS)
		return login_advice(node_role(m, n), link->error == ERROR_NOAUTH);
	if (tls_advice[link->cause])
		return tls_advice[link->cause];
	if (!n->is_target || link->cause == LINK_CAUSE_PROXY || link->error != ERROR_OTHER ||
	    endpoint_is_unix(&n->addr) || model_deployment(m, n->deployment_id)->complete_ms != 0)
		return "";
	bool is_refused = link->cause == LINK_CAUSE_REFUSED;

	/* Any running member would lead redoubt to the others. */
	if (link->state != LINK_PROTOCOL && !endpoint_is_loopback(&n->addr) &&
	    !has_reached_a_server(m))
		return is_refused ? "check its port, or start redoubt with another member's address"
				  : "start redoubt with another member's address, or with --proxy "
				    "behind a bastion";
	return is_refused || link->state == LINK_PROTOCOL
		   ? "check the server and its port: HOST:PORT, or -h HOST -p PORT"
		   : "check the address, and --proxy if it is behind a bastion";
}

void connect_advice_note_padding(bool is_for_sentinels)
{
	if (is_for_sentinels)
		has_sentinel_padding = true;
	else
		has_data_padding = true;
}

void connect_advice_note_guess(void)
{
	has_guessed = true;
}

void connect_advice_note_guessed_servers(void)
{
	has_guessed_servers = true;
}

void connect_advice_set_has_passwords(bool value)
{
	has_passwords = value;
}

const char *connect_advice_next(const struct node *n)
{
	return !has_passwords && n->is_target && tls_advice[n->link.cause] &&
		       n->link.cause != LINK_CAUSE_NO_TLS
		   ? "Passwords go in --pass-file and --sentinel-pass-file"
		   : "";
}
