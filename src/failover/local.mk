# Failovers: their records, the forecast of a promotion, failover readiness, and the :failover action.

libtracking_a_SOURCES += \
	src/failover/failovers.c src/failover/failovers.h \
	src/failover/failovers_cause.c \
	src/failover/failovers_initiator.c \
	src/failover/failovers_loss.c \
	src/failover/failovers_members.c \
	src/failover/failovers_sentinel.c \
	src/failover/failovers_stall.c \
	src/failover/failovers_store.h \
	src/failover/group_failover.c src/failover/group_failover.h

libanalysis_a_SOURCES += \
	src/failover/latest_failover.c src/failover/latest_failover.h

libforecast_a_SOURCES += \
	src/failover/distance.c src/failover/distance.h \
	src/failover/forecast.c src/failover/forecast.h \
	src/failover/forecast_cost.c \
	src/failover/forecast_members.c \
	src/failover/forecast_private.h \
	src/failover/manual_failover.c src/failover/manual_failover.h \
	src/failover/promotion_plan.c src/failover/promotion_plan.h \
	src/failover/successor.c src/failover/successor.h

libdiagnosis_a_SOURCES += \
	src/failover/readiness.c src/failover/readiness.h \
	src/failover/readiness_private.h \
	src/failover/readiness_votes.c src/failover/readiness_votes.h

libprocedures_a_SOURCES += \
	src/failover/failover.c src/failover/failover.h \
	src/failover/failover_advice.c \
	src/failover/failover_ask.c \
	src/failover/failover_brief.c \
	src/failover/failover_brief_cluster.c \
	src/failover/failover_brief_load.c \
	src/failover/failover_brief_whom.c \
	src/failover/failover_candidate.c \
	src/failover/failover_choice.c \
	src/failover/failover_cluster.c \
	src/failover/failover_coordinated.c \
	src/failover/failover_deadline.c \
	src/failover/failover_election.c \
	src/failover/failover_follow.c \
	src/failover/failover_follow_members.c \
	src/failover/failover_follow_sentinel.c \
	src/failover/failover_plain.c \
	src/failover/failover_rescue.c \
	src/failover/failover_sentinel.c \
	src/failover/failover_summary.c src/failover/failover_summary_private.h
