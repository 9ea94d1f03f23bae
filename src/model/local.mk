# Deployments, groups and nodes, and the observations that change them.

libfacts_a_SOURCES += \
	src/model/brief_info.c src/model/brief_info.h \
	src/model/facts.h \
	src/model/hot_key_facts.h \
	src/model/info_fields.h \
	src/model/observation.c src/model/observation.h \
	src/model/permission.c src/model/permission.h \
	src/model/zone.h

libstore_a_SOURCES += \
	src/model/acl_users.c src/model/acl_users.h \
	src/model/apply_link.c \
	src/model/apply_refusals.c \
	src/model/certificate.c src/model/certificate.h \
	src/model/connect_probe.c src/model/connect_probe.h \
	src/model/contact.c src/model/contact.h \
	src/model/deployment.c \
	src/model/group.c \
	src/model/hooks.h \
	src/model/identity.c \
	src/model/model.c src/model/model.h \
	src/model/node.c \
	src/model/route.c src/model/route.h \
	src/model/series.c src/model/series.h \
	src/model/server_config.c src/model/server_config.h \
	src/model/server_kind.c src/model/server_kind.h \
	src/model/short_names.c src/model/short_names.h \
	src/model/store.h \
	src/model/streak.h \
	src/model/version.c src/model/version.h

libintake_a_SOURCES += \
	src/model/apply.c \
	src/model/apply_info.c \
	src/model/model_apply.c
