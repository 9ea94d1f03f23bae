/* Identifies a mode of the manual failover. What a mode does in each kind of deployment is in
 * actions/failover/mode_table.h. */
#ifndef FAILOVER_MODE_ID_H
#define FAILOVER_MODE_ID_H

/* From the safest to the most dangerous. */
enum failover_mode_id {
	FAILOVER_ANY,
	FAILOVER_GRACEFUL,
	FAILOVER_COORDINATED,
	FAILOVER_DIRECT,
	FAILOVER_FORCE,
	FAILOVER_IMMEDIATE,
	FAILOVER_TAKEOVER,
};

#endif
