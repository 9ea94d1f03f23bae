# The panes and screens. A view reads the model and draws; it sends nothing.

libviews_a_SOURCES += \
	views/agreement.c \
	views/agreement_cluster_nodes.c \
	views/agreement_draw.c \
	views/agreement_lines.c \
	views/agreement_private.h \
	views/agreement_table.c \
	views/agreement_verdicts.c \
	views/agreement_word.c \
	views/alert.c \
	views/dashboard.c \
	views/doctor.c \
	views/event_rows.c views/event_rows.h \
	views/events.c \
	views/failovers.c \
	views/failovers_draw.c \
	views/failovers_lines.c \
	views/failovers_private.h \
	views/fleet.c \
	views/fleet_draw.c \
	views/fleet_private.h \
	views/footer.c \
	views/header.c \
	views/header_private.h \
	views/health_order.c views/health_order.h \
	views/help.c \
	views/keymap.c views/keymap.h \
	views/keytable.c \
	views/last_failover.c \
	views/legend.c views/legend.h \
	views/load.c views/load.h \
	views/load_causes.c \
	views/load_clients.c \
	views/load_commands.c \
	views/load_format.c \
	views/load_lines.c \
	views/load_masters.c \
	views/load_private.h \
	views/load_slow_log.c \
	views/load_table.c \
	views/load_thread.c \
	views/menu.c \
	views/node.c \
	views/node_facts.c \
	views/node_host.c \
	views/node_others.c \
	views/node_own.c \
	views/node_private.h \
	views/node_summary.c \
	views/nodes.c \
	views/nodes_columns.c views/nodes_columns.h \
	views/nodes_folds.c \
	views/nodes_private.h \
	views/lag_cells.c views/lag_cells.h \
	views/outlook.c views/outlook.h \
	views/parts.h \
	views/replication.c \
	views/replication_draw.c \
	views/replication_private.h \
	views/replication_words.c \
	views/roll.c views/roll.h \
	views/sheet.c \
	views/sheet_sections.c views/sheet_sections.h \
	views/slots.c \
	views/slots_cursor.c \
	views/slots_draw.c \
	views/slots_find.c \
	views/slots_heat.c \
	views/slots_map.c \
	views/slots_private.h \
	views/slots_table.c \
	views/timeline.c views/timeline.h \
	views/topology.c \
	views/topology_draw.c \
	views/topology_private.h \
	views/topology_rows.c \
	views/topology_tree.c \
	views/unseen_events.c views/unseen_events.h \
	views/view.c views/view.h
