# The panes and screens. A view reads the model and draws; it sends nothing.

libviews_a_SOURCES = \
	views/filter.c views/filter.h \
	views/health_order.c views/health_order.h \
	views/keymap.c views/keymap.h \
	views/keytable.c \
	views/lag_cells.c views/lag_cells.h \
	views/labelled_lines.c views/labelled_lines.h \
	views/master_name.c views/master_name.h \
	views/meter.c views/meter.h \
	views/outlook.c views/outlook.h \
	views/parts.h \
	views/totals.c views/totals.h \
	views/view.c views/view.h

libviews_a_SOURCES += \
	views/agreement/agreement.c \
	views/agreement/agreement_cluster_nodes.c \
	views/agreement/agreement_private.h \
	views/agreement/agreement_table.c \
	views/agreement/agreement_verdicts.c

libviews_a_SOURCES += \
	views/dashboard/dashboard.c \
	views/dashboard/last_failover.c \
	views/dashboard/trends.c views/dashboard/trends.h \
	views/dashboard/vitals.c views/dashboard/vitals.h

libviews_a_SOURCES += \
	views/dialogs/menu.c \
	views/dialogs/sheet.c \
	views/dialogs/sheet_sections.c views/dialogs/sheet_sections.h

libviews_a_SOURCES += \
	views/events/event_rows.c views/events/event_rows.h \
	views/events/events.c \
	views/events/unseen_events.c views/events/unseen_events.h

libviews_a_SOURCES += \
	views/failovers/failovers.c \
	views/failovers/failovers_lines.c \
	views/failovers/failovers_private.h \
	views/failovers/failovers_text.c views/failovers/failovers_text.h

libviews_a_SOURCES += \
	views/fleet/fleet.c

libviews_a_SOURCES += \
	views/frame/status_rows.c views/frame/status_rows.h \
	views/frame/footer.c \
	views/frame/header.c \
	views/frame/header_private.h \
	views/frame/timeline.c views/frame/timeline.h

libviews_a_SOURCES += \
	views/help/help.c \
	views/help/legend.c views/help/legend.h

libviews_a_SOURCES += \
	views/load/load.c views/load/load.h \
	views/load/load_causes.c \
	views/load/load_clients.c \
	views/load/load_commands.c \
	views/load/load_parts.c \
	views/load/load_masters.c \
	views/load/load_private.h \
	views/load/load_slow_log.c \
	views/load/load_thread.c

libviews_a_SOURCES += \
	views/node/node.c \
	views/node/node_copies.c \
	views/node/node_facts.c views/node/node_facts.h \
	views/node/node_private.h \
	views/node/node_summary.c

libviews_a_SOURCES += \
	views/nodes/nodes.c \
	views/nodes/node_cells.c views/nodes/nodes_columns.h \
	views/nodes/node_cells.h

libviews_a_SOURCES += \
	views/problems/incident.c views/problems/incident_private.h \
	views/problems/problems.c \
	views/replication/replication.c \
	views/replication/replication_private.h \
	views/replication/replication_graphs.c

libviews_a_SOURCES += \
	views/graph_marks.c views/graph_marks.h views/graph_span.h \
	views/series_graph.c views/series_graph.h \
	views/slots/slots.c \
	views/slots/slots_draw.c \
	views/slots/slots_find.c \
	views/slots/slots_map.c \
	views/slots/slots_private.h

libviews_a_SOURCES += \
	views/topology/map.c \
	views/topology/master_marks.c views/topology/master_marks.h \
	views/topology/master_row.c \
	views/topology/replica_rows.c \
	views/topology/server_table.h \
	views/topology/table_columns.c \
	views/topology/table_order.c \
	views/topology/topology.c views/topology/topology.h \
	views/topology/topology_draw.c \
	views/topology/topology_rows.c
