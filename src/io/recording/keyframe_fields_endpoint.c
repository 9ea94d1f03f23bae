/* The client endpoints in a key frame. */
#include "model/endpoint/client_endpoint.h"
#include "io/recording/keyframe_fields.h"

static const struct state_field fields_endpoint_spec[] = {
    RECORD(endpoint_spec, addr, endpoint),
    INT(endpoint_spec, profile, 0, UINT32_MAX),
    TEXT(endpoint_spec, master),
    BOOL(endpoint_spec, is_target),
};
RECORD_OF(endpoint_spec, endpoint_spec, NULL);

static const struct state_field fields_destination[] = {
    INT(destination, kind, 0, SAMPLE_KINDS - 1),
    TEXT(destination, run_id),
    ENUM(destination, role, role),
    ENUM(destination, mode, server_mode),
    NODE(destination, node_id),
    TIME(destination, running_ms),
    TIME(destination, seen_ms),
};
RECORD_OF(destination, destination, NULL);

static const struct state_field fields_client_endpoint[] = {
    RECORD(client_endpoint, spec, endpoint_spec),
    TIME(client_endpoint, declared_ms),
    RECORD(client_endpoint, current, destination),
    ARRAY(client_endpoint, recent, recent_count, destination),
    INT(client_endpoint, streak, 0, INT32_MAX),
    INT(client_endpoint, changes, 0, INT32_MAX),
    BOOL(client_endpoint, is_mixed),
    BOOL(client_endpoint, is_conclusive),
    TIME(client_endpoint, arrived_ms),
    TEXT(client_endpoint, reason),
    INT(client_endpoint, deployment_id, 0, UINT32_MAX),
    INT(client_endpoint, group_id, 0, UINT32_MAX),
    BOOL(client_endpoint, lacks_master),
    INT(client_endpoint, state, 0, ENDPOINT_STATE_COUNT - 1),
    TIME(client_endpoint, since_ms),
    NODE(client_endpoint, server_id),
    NODE(client_endpoint, previous_id),
    INT(client_endpoint, logged, 0, ENDPOINT_STATE_COUNT - 1),
};
RECORD_OF(client_endpoint, client_endpoint, NULL);
