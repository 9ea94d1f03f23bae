# Redis Cluster: the slot map, migrations, the cluster state, and disagreements between nodes.

libfacts_a_SOURCES += \
	src/cluster/slot_text.c src/cluster/slot_text.h

libstore_a_SOURCES += \
	src/cluster/apply_slot_keys.c \
	src/cluster/apply_slot_stats.c \
	src/cluster/cluster_private.h \
	src/cluster/cluster_state.c src/cluster/cluster_state.h \
	src/cluster/failure_reports.c \
	src/cluster/nodes_digest.c src/cluster/nodes_digest.h \
	src/cluster/slot_map.c \
	src/cluster/slot_shares.c \
	src/cluster/slots.c src/cluster/slots.h

libtracking_a_SOURCES += \
	src/cluster/agreement_cluster.c src/cluster/agreement_cluster.h \
	src/cluster/event_sources.c \
	src/cluster/migrations.c src/cluster/migrations.h

libanalysis_a_SOURCES += \
	src/cluster/bus.c src/cluster/bus.h \
	src/cluster/dissent.c src/cluster/dissent.h \
	src/cluster/node_listing.c src/cluster/node_listing.h \
	src/cluster/open_slots.c src/cluster/open_slots.h \
	src/cluster/slot_heat.c src/cluster/slot_heat.h

libintake_a_SOURCES += \
	src/cluster/apply_cluster.c
