/* What a key frame has of a server's clients. */
#include "model/clients.h"
#include "record/keyframe_fields.h"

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

static const struct state_field fields_clients[] = {
    TEXT(clients, run_id),
    TIME(clients, listed_ms),
    FIGURE(clients, total),
    SHORT_LIST(clients, applications, application_count, application, APPLICATIONS_MAX),
    SHORT_LIST(clients, connections, connection_count, connection, CONNECTIONS_MAX),
    TIME(clients, answered_ms),
    ENUM(clients, refused, server_error),
};
RECORD_OF(clients, clients, NULL);
