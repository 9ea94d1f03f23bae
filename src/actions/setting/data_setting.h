/* The settings of data nodes that `:set` changes, and how their values are read and written. */
#ifndef SETTING_DATA_SETTING_H
#define SETTING_DATA_SETTING_H

#include "actions/setting/setting_request.h"
#include "model/node_settings.h"

#define SETTING_TEXT_MAX 80

enum setting_type { TYPE_SIZE, TYPE_COUNT, TYPE_SECONDS, TYPE_BUFFER_LIMIT, TYPE_YES_NO };

struct data_setting {
	const char *name;
	const char *help;
	const char *form; /* what to type: "a size, such as 2gb" */
	enum setting_type type;
	int64_t min, max; /* max is for TYPE_COUNT */
	bool zero_is_unlimited;
	bool is_backlog; /* it fills up, and counts toward maxmemory */
	/* It decides whether one server may be promoted. The others limit a group's members alike. */
	bool is_per_server;
	int64_t barring_value; /* is_per_server: the value that prevents a promotion */
	bool needs_cluster;    /* is_per_server: it has an effect only there, or only elsewhere */
	const char *effect_of_fall; /* on clients; NULL: none */
	/* For a limit that INFO reports with its use; both may be FACT_UNKNOWN. NULL: it has none. */
	void (*usage)(const struct node *n, int64_t *used, int64_t *limit);
};

/* Both return NULL if there is no such setting. */
const struct data_setting *data_setting_at(size_t index);
const struct data_setting *data_setting_named(const char *name);

/* Parses what the operator has typed. False: it is not of the setting's `form`. */
bool setting_value_parse(const struct data_setting *s, const char *typed,
			 struct setting_value *out);
/* Takes the value from a reply to CONFIG GET. False: the reply lacks it. */
bool setting_value_of(const struct data_setting *s, const struct settings_facts *reply,
		      struct setting_value *out);
/* Writes the exact value in a form that setting_value_parse accepts, such as "40mb". Returns out. */
char *setting_value_text(const struct data_setting *s, const struct setting_value *v,
			 char out[static SETTING_TEXT_MAX]);
/* Writes the last argument of CONFIG SET. Returns out. */
char *setting_value_argument(const struct data_setting *s, const struct setting_value *v,
			     char out[static SETTING_TEXT_MAX]);
/* Writes a measured amount in the setting's unit, such as "31.4mb". Returns out. */
char *setting_amount_text(const struct data_setting *s, int64_t amount,
			  char out[static SETTING_TEXT_MAX]);

bool setting_values_equal(const struct setting_value *a, const struct setting_value *b);
/* True if any part becomes lower. A limit is lower than no limit. */
bool setting_value_falls(const struct data_setting *s, const struct setting_value *from,
			 const struct setting_value *to);
/* Returns the largest size in the value; 0 if it has none. */
int64_t setting_value_bytes(const struct data_setting *s, const struct setting_value *v);
/* True if the argument of client-output-buffer-limit names another class than the replicas. */
bool setting_names_other_clients(const struct data_setting *s, const char *typed);

#endif
