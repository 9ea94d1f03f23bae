# Sentinels: their views of a master, their disagreements, and their faults.

libfacts_a_SOURCES += \
	src/sentinel/agreement_fields.h

libstore_a_SOURCES += \
	src/sentinel/group_views.c \
	src/sentinel/listed_facts.c \
	src/sentinel/membership.c \
	src/sentinel/unlisted.c src/sentinel/unlisted.h

libtracking_a_SOURCES += \
	src/sentinel/agreement.c src/sentinel/agreement.h \
	src/sentinel/agreement_private.h \
	src/sentinel/reconcile.c src/sentinel/reconcile.h

libanalysis_a_SOURCES += \
	src/sentinel/agreement_verdict.c src/sentinel/agreement_verdict.h \
	src/sentinel/faults.c src/sentinel/faults.h

libdiagnosis_a_SOURCES += \
	src/sentinel/list_advice.c src/sentinel/list_advice.h \
	src/sentinel/repoint_plan.c src/sentinel/repoint_plan.h

libintake_a_SOURCES += \
	src/sentinel/apply_message.c \
	src/sentinel/apply_sentinel.c
