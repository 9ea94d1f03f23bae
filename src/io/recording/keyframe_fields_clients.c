/* The key frame fields for a server's clients. */
#include "model/clients/clients.h"
#include "io/recording/keyframe_fields.h"

#define FIGURE(s, m) INT(s, m, 0, CLIENT_FIGURE_MAX)

static const struct state_field fields_application[] = {
    INT(application, kind, 0, CLIENT_KINDS - 1),
    TEXT(application, name),
    TEXT(application, host),
    TEXT(application, user),
    TEXT(application, library),
    TEXT(application, command),
    FIGURE(application, count),
    FIGURE(application, unused),
    FIGURE(application, scripts),
    FIGURE(application, idle_s),
    FIGURE(application, youngest_s),
    FIGURE(application, oldest_s),
    FIGURE(application, unread_bytes),
    FACT(application, commands),
    FACT(application, sent_bytes),
};
RECORD_OF(application, application, NULL);

static const struct state_field fields_connection[] = {
    INT(connection, application, 0, APPLICATIONS_MAX - 1),
    FIGURE(connection, id),
    INT(connection, port, 0, UINT16_MAX),
    FIGURE(connection, age_s),
    FIGURE(connection, idle_s),
    FIGURE(connection, unread_bytes),
    FACT(connection, commands),
    FACT(connection, sent_bytes),
    TEXT(connection, command),
};
RECORD_OF(connection, connection, NULL);

static const struct state_field fields_client_name[] = {
    TEXT(client_name, name),
    TEXT(client_name, host),
    TEXT(client_name, user),
    FIGURE(client_name, count),
};
RECORD_OF(client_name, client_name, NULL);

static const struct state_field fields_monitors[] = {
    RECORD_AS("who", monitors, client, client_name),
    TIME(monitors, since_ms),
    INT(monitors, calls, 0, COMMAND_FIGURE_MAX),
    BOOL(monitors, is_due),
    TIME(monitors, listed_ms),
    FACT(monitors, clients),
};
RECORD_OF(monitors, monitors, NULL);

static const struct state_field fields_unread_answers[] = {
    FIGURE(unread_answers, memory_before_bytes),
    TIME(unread_answers, since_ms),

};
RECORD_OF(unread_answers, unread_answers, NULL);

#define CLIENTS(s, m) INT(s, m, 0, INT32_MAX)
static const struct state_field fields_client_growth[] = {
    CLIENTS(client_growth, clients), TIME(client_growth, at_ms),    CLIENTS(client_growth, from),
    TIME(client_growth, from_ms),    CLIENTS(client_growth, steps),
};
RECORD_OF(client_growth, client_growth, NULL);

static const struct state_field fields_leak[] = {
    RECORD_AS("who", leak, client, client_name),
    TIME(leak, since_ms),
    TIME(leak, grew_ms),
    CLIENTS(leak, from),
    INT_AS("most", leak, peak, 0, INT32_MAX),
    FIGURE(leak, per_minute),
    INT_AS("pace", leak, interval, 0, LEAK_INTERVALS - 1),
    BOOL(leak, is_due),
    TIME(leak, cleared_until_ms),
};
RECORD_OF(leak, leak, NULL);

static const struct state_field fields_script[] = {
    INT(script, kind, 0, SCRIPT_OTHER),
    TEXT(script, function),
    BOOL_AS("was_asked", script, name_requested),
    BOOL(script, is_unkillable),
};
RECORD_OF(script, script, NULL);

static const struct state_field fields_command_traits[] = {
    BOOL(command_traits, writes),
    BOOL(command_traits, proves_pause),
};
RECORD_OF(command_traits, command_traits, NULL);

static const struct state_field fields_described_command[] = {
    TEXT(described_command, name),
    RECORD(described_command, traits, command_traits),
};
RECORD_OF(described_command, described_command, NULL);

#define GROWTH(interval)                                                                           \
	{                                                                                          \
		.name = "growth " #interval, .members = "growth", .type = STATE_RECORD,            \
		.offset =                                                                          \
		    offsetof(struct clients, growth) + (interval) * sizeof(struct client_growth),  \
		.size = sizeof(struct client_growth), .record = &state_record_client_growth        \
	}
_Static_assert(LEAK_INTERVALS == 3, "each interval has a line below");

static const struct state_field fields_clients[] = {
    TEXT(clients, run_id),
    TIME(clients, listed_ms),
    FIGURE(clients, total),
    SHORT_LIST(clients, applications, application_count, application, APPLICATIONS_MAX),
    SHORT_LIST(clients, connections, connection_count, connection, CONNECTIONS_MAX),
    TIME(clients, answered_ms),
    ENUM(clients, refused, server_error),
    RECORD(clients, monitors, monitors),
    RECORD(clients, unread, unread_answers),
    GROWTH(0),
    GROWTH(1),
    GROWTH(2),
    RECORD(clients, leak, leak),
    RECORD(clients, script, script),
    TEXT(clients, doubled),
    TIME(clients, doubled_ms),
    FIGURE(clients, script_calls),
    TIME(clients, scripts_grew_ms),
    ARRAY(clients, described, described_count, described_command),
};
RECORD_OF(clients, clients, NULL);
