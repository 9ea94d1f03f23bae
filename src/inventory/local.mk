# Names, hosts and zones of nodes, from the configuration and the nodes file.

libfacts_a_SOURCES += \
	src/inventory/inventory.c src/inventory/inventory.h

libstore_a_SOURCES += \
	src/inventory/apply_labels.c src/inventory/apply_labels.h \
	src/inventory/node_labels.c src/inventory/node_labels.h

libanalysis_a_SOURCES += \
	src/inventory/label_changes.c src/inventory/label_changes.h

libprocedures_a_SOURCES += \
	src/inventory/operator_warning.c src/inventory/operator_warning.h

libruntime_a_SOURCES += \
	src/inventory/inventory_watch.c src/inventory/inventory_watch.h
