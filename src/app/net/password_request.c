#include "app/net/password_request.h"

#include <string.h>

#include "app/history/target_fallback.h"
#include "base/text.h"
#include "io/net/link.h"

/* A new Sentinel may be found before the data node on its host, whose password it then gets. */
#define LOAN_MS 4000

static const struct net_profile *profile_of(const struct app *app, const struct node *n)
{
	return &app->network->profiles[model_deployment(app->model, n->deployment_id)->profile];
}

static bool has_unknown_kind(const struct app *app, const struct node *n)
{
	return n->is_target && node_role(app->model, n) == ROLE_UNKNOWN;
}

static enum withheld withheld_from(const struct app *app, const struct node *n)
{
	return credentials_withheld(profile_of(app, n)->credentials, node_dial(n));
}

/* If only one kind uses TLS, a wrong guess of the kind would send the password unencrypted. */
static bool can_ask_for(const struct app *app, const struct node *n)
{
	return node_rejects_login(n) && withheld_from(app, n) != WITHHELD_REMEMBERED &&
	       (n->link.error == ERROR_NOAUTH || n->link.error == ERROR_WRONGPASS) &&
	       (!has_unknown_kind(app, n) ||
		profile_of(app, n)->tls_data == profile_of(app, n)->tls_sentinel);
}

/* A target of unknown kind is offered both passwords, so a typed one takes the free place. */
static enum credential_kind kind_for(const struct app *app, const struct node *n)
{
	bool is_sentinel =
	    has_unknown_kind(app, n)
		? credentials_are_configured(profile_of(app, n)->credentials, CREDENTIAL_DATA)
		: n->is_sentinel;

	return is_sentinel ? CREDENTIAL_SENTINEL : CREDENTIAL_DATA;
}

/* A data node that only a guessed Sentinel lists. */
static bool is_guessed_server(const struct app *app, const struct node *n)
{
	return kind_for(app, n) == CREDENTIAL_DATA && withheld_from(app, n) == WITHHELD_GUESSED;
}

/* True if an empty answer lets n get a password that the operator has given. */
static bool can_borrow(const struct app *app, const struct node *n)
{
	const struct net_profile *p = profile_of(app, n);

	if (is_guessed_server(app, n))
		return credentials_are_configured(p->credentials, CREDENTIAL_DATA);
	return (!has_unknown_kind(app, n) || withheld_from(app, n) == WITHHELD_GUESSED) &&
	       credentials_can_borrow(p->credentials, kind_for(app, n)) &&
	       p->tls_data == p->tls_sentinel;
}

static bool lacks_password(const struct app *app, const struct node *n)
{
	enum credential_kind kind = kind_for(app, n);

	return n->info_at_ms == 0 &&
	       (!credentials_are_configured(profile_of(app, n)->credentials, kind) ||
		(kind == CREDENTIAL_DATA && app->options->askpass) || is_guessed_server(app, n));
}

static void describe(const struct app *app, const struct node *n, struct password_request *r)
{
	const char *name = app_section_name(app, n->deployment_id);
	char addr[ENDPOINT_TEXT_BYTES];

	text_format(r->title, sizeof(r->title), "%s%sPassword of %s", name, name[0] ? ": " : "",
		    has_unknown_kind(app, n) ? "the target (a Sentinel may have its own)"
		    : n->is_sentinel         ? "the Sentinels"
					     : "the data nodes");
	text_format(r->reason, sizeof(r->reason), "%s password is needed for %s",
		    n->link.error == ERROR_NOAUTH ? "A" : "Another",
		    endpoint_format(&n->addr, addr));
}

bool password_request_find(const struct app *app, uint32_t deployment_id, bool only_missing,
			   struct password_request *out)
{
	FOR_EACH_NODE(n, app->model, deployment_id) {
		if (!can_ask_for(app, n) || (only_missing && !lacks_password(app, n)))
			continue;
		out->credentials = profile_of(app, n)->credentials;
		out->kind = kind_for(app, n);
		out->can_borrow = can_borrow(app, n);
		if (only_missing && out->can_borrow && n->is_sentinel &&
		    app_now_ms(app) - n->joined_ms < LOAN_MS)
			continue;
		describe(app, n, out);
		return !only_missing || !link_retries_login(out->credentials);
	}
	return false;
}

void password_request_answer(const struct password_request *r, const char *password)
{
	credentials_type(r->credentials, r->kind, password);
	link_retry_logins(r->credentials);
}

/* --- remembered addresses --------------------------------------------------------------------- */

static void each_locked(const struct app *app, locked_address_fn *fn, void *arg)
{
	target_fallback_each_locked(app->fallback, fn, arg);
	FOR_EACH_MODEL_NODE(n, app->model)
		if (node_rejects_login(n) && withheld_from(app, n) == WITHHELD_REMEMBERED)
			fn(model_deployment(app->model, n->deployment_id)->profile, node_dial(n),
			   arg);
}

struct listing {
	const struct app *app;
	struct buf *out;
};

/* Several targets can remember the same member. */
static void list_address(uint32_t profile, const struct endpoint *addr, void *arg)
{
	const struct listing *l = arg;
	char word[ENDPOINT_TEXT_BYTES + 2];

	text_format(word, sizeof(word), " %s ",
		    endpoint_format(addr, (char[ENDPOINT_TEXT_BYTES]){0}));
	if (credentials_doubt_remembered(l->app->network->profiles[profile].credentials) &&
	    !strstr(buf_str(l->out), word))
		buf_addstr(l->out, word + (l->out->len > 0));
}

bool password_request_list_remembered(const struct app *app, struct buf *out)
{
	each_locked(app, list_address, &(struct listing){app, out});
	return out->len > 0;
}

static void trust_profile(uint32_t profile, const struct endpoint *addr, void *arg)
{
	const struct app *app = arg;

	(void)addr;
	credentials_trust_remembered(app->network->profiles[profile].credentials);
	link_retry_logins(app->network->profiles[profile].credentials);
}

void password_request_agree(struct app *app)
{
	each_locked(app, trust_profile, app);
}
