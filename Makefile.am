# One Makefile. One static convenience library a layer: what a layer may include is checked by
# scripts/check-layers, what it may call by the link order below.

AM_CPPFLAGS = -I$(srcdir)/src -I$(srcdir) -DTHEME_DIR='"$(pkgdatadir)/themes"' $(CURSES_CFLAGS) $(HIREDIS_CFLAGS) \
	$(INIH_CFLAGS) $(JANSSON_CFLAGS) $(OPENSSL_CFLAGS) $(ZSTD_CFLAGS) $(MICROHTTPD_CFLAGS) $(CMOCKA_CFLAGS)
AM_CFLAGS = $(WARN_CFLAGS) $(SAN_FLAGS)
AM_LDFLAGS = $(SAN_FLAGS)

noinst_LIBRARIES = libbase.a libmodel.a libdoctor.a libkept.a libredis.a librecord.a libnet.a libaction.a libtui.a libviews.a libdemo.a libconfig.a liboutput.a libapp.a libui.a

libbase_a_SOURCES = \
	src/base/address_pattern.c src/base/address_pattern.h \
	src/base/background_job.c src/base/background_job.h \
	src/base/buf.c src/base/buf.h \
	src/base/channel.c src/base/channel.h \
	src/base/clock.c src/base/clock.h \
	src/base/endpoint.c src/base/endpoint.h \
	src/base/file.c src/base/file.h \
	src/base/file_replace.c src/base/file_replace.h \
	src/base/locale.c src/base/locale.h \
	src/base/mem.c src/base/mem.h \
	src/base/number.c src/base/number.h \
	src/base/port.c src/base/port.h \
	src/base/pool.c src/base/pool.h \
	src/base/process.c src/base/process.h \
	src/base/text.c src/base/text.h \
	src/base/textfile.c src/base/textfile.h \
	src/base/thread.c src/base/thread.h \
	src/base/units.c src/base/units.h \
	src/base/state_folder.c src/base/state_folder.h \
	src/base/user_group.c src/base/user_group.h \
	src/base/words.c src/base/words.h \
	src/base/writer.c src/base/writer.h

libdoctor_a_SOURCES = \
	src/doctor/doctor.c src/doctor/doctor.h src/doctor/doctor_private.h \
	src/doctor/rules_access.c \
	src/doctor/rules_cluster.c \
	src/doctor/rules_host.c \
	src/doctor/rules_load.c \
	src/doctor/rules_memory.c \
	src/doctor/rules_node.c \
	src/doctor/rules_replication.c \
	src/doctor/places.c \
	src/doctor/rules_sentinel.c \
	src/doctor/rules_successor.c \
	src/doctor/rules_tls.c \
	src/doctor/rules_zone.c

libkept_a_SOURCES = \
	src/kept/changes.c src/kept/changes.h \
	src/kept/db_proof.c src/kept/db_proof.h \
	src/kept/dump_payload.c src/kept/dump_payload.h \
	src/kept/effects.c src/kept/effects.h \
	src/kept/export.c src/kept/export.h \
	src/kept/field_expiry.c src/kept/field_expiry.h \
	src/kept/footprint.c src/kept/footprint.h \
	src/kept/kept.c src/kept/kept.h \
	src/kept/key_rules.c src/kept/key_rules.h \
	src/kept/key_table.c src/kept/key_table.h \
	src/kept/lifetimes.c src/kept/lifetimes.h \
	src/kept/pages.c src/kept/pages.h \
	src/kept/plan.c src/kept/plan.h src/kept/plan_check.c \
	src/kept/rewrite.c src/kept/rewrite.h \
	src/kept/command_words.h

# The rooms of the model are one library; scripts/check-calls holds their order.
libmodel_a_SOURCES = \
	src/facts/agreement_fields.h src/facts/alerts.h src/facts/event.c src/facts/event.h \
	src/facts/event_crowd.c src/facts/event_notable.c src/facts/event_ring.h src/facts/facts.h \
	src/facts/info_fields.h src/facts/kept_facts.h src/facts/key_facts.h src/facts/load_facts.h \
	src/facts/observation.c src/facts/observation.h src/facts/permission.c src/facts/permission.h \
	src/facts/slot_text.c src/facts/slot_text.h src/facts/trouble_kinds.h src/facts/zone.h \
	src/model/apply_denials.c src/model/apply_link.c src/model/apply_slot_keys.c \
	src/model/apply_slot_stats.c src/model/census.c src/model/census.h src/model/certificate.c \
	src/model/certificate.h src/model/client_culprits.c src/model/client_errors.c src/model/client_errors.h src/model/clients.c \
	src/model/clients.h src/model/cluster_again.c src/model/cluster_again.h src/model/cluster_claims.c \
	src/model/contact.c src/model/contact.h \
	src/model/cluster_private.h src/model/cluster_state.c src/model/cluster_state.h src/model/deployment.c \
	src/model/group.c src/model/group_merge.c src/model/group_sentinel.c src/model/group_views.c \
	src/model/knocks.c src/model/knocks.h src/model/listed.c \
	src/model/hooks.h src/model/identity.c src/model/in_step.c src/model/in_step.h src/model/load.c \
	src/model/load.h src/model/load_commands.c src/model/load_commands.h src/model/load_log.c \
	src/model/load_fsyncs.c src/model/load_fsyncs.h \
	src/model/load_log.h src/model/load_past.c src/model/load_past.h src/model/load_uses.c src/model/menu_items.h \
	src/model/model.c src/model/model.h src/model/model_event.c \
	src/model/store.h src/model/node.c src/model/node_settings.c src/model/node_settings.h \
	src/model/rdb_version.c src/model/rdb_version.h src/model/roll_goal.c src/model/roll_goal.h \
	src/model/series.c src/model/series.h src/model/server_config.c src/model/server_config.h \
	src/model/sheet.c src/model/sheet.h src/model/short_names.c src/model/short_names.h src/model/slot_map.c \
	src/model/slot_shares.c src/model/slots.c src/model/slots.h src/model/streak.h src/model/users.c src/model/users.h src/model/version.c \
	src/model/poll_lag.c src/model/poll_lag.h \
	src/model/unfinished_switchover.c src/model/unfinished_switchover.h \
	src/model/version.h src/model/way.c src/model/way.h \
	src/episodes/agreement.c src/episodes/agreement.h src/episodes/agreement_cluster.c \
	src/episodes/agreement_cluster.h src/episodes/agreement_private.h src/episodes/apply_kept.c \
	src/episodes/capture.c src/episodes/event_seconds.c src/episodes/failovers.c src/episodes/failovers.h \
	src/episodes/failovers_busy.c src/episodes/failovers_fate.c src/episodes/failovers_loss.c \
	src/episodes/failovers_members.c src/episodes/failovers_store.h src/episodes/failovers_sentinel.c \
	src/episodes/failovers_starter.c src/episodes/group_failover.c src/episodes/group_failover.h \
	src/episodes/kept_writes.c src/episodes/kept_writes.h src/episodes/migrations.c src/episodes/migrations.h \
	src/episodes/probe.c src/episodes/probe.h src/episodes/repeats.c src/episodes/second_master.c \
	src/episodes/second_master.h src/episodes/succession.c src/episodes/surges.c src/episodes/sync.c \
	src/episodes/sync.h \
	src/last_session/adopted.c src/last_session/adopted.h src/last_session/adopted_changes.c \
	src/last_session/adopted_deployments.c src/last_session/adopted_graphs.c src/last_session/adopted_joined.c \
	src/last_session/adopted_kept.c src/last_session/adopted_nodes.c src/last_session/adopted_private.h \
	src/last_session/adopted_slots.c src/last_session/adopted_strangers.c \
	src/verdict/agreement_verdict.c src/verdict/agreement_verdict.h src/verdict/cluster_doubts.c \
	src/verdict/cluster_doubts.h src/verdict/cluster_lists.c src/verdict/cluster_lists.h \
	src/verdict/comeback.c src/verdict/comeback.h \
	src/verdict/down_since.c src/verdict/down_since.h src/verdict/hearsay.c src/verdict/hearsay.h \
	src/verdict/lag.c src/verdict/lag.h src/verdict/latest_failover.c src/verdict/latest_failover.h \
	src/verdict/loss.c src/verdict/loss.h src/verdict/open_slots.c src/verdict/open_slots.h \
	src/verdict/outages.c src/verdict/outages.h src/verdict/past.c src/verdict/past.h src/verdict/problem.c \
	src/verdict/problem.h src/verdict/problem_kinds.h src/verdict/problem_kinds_clients.h \
	src/verdict/problem_kinds_errors.h src/verdict/problem_kinds_slow.h src/verdict/restart.c src/verdict/restart.h src/verdict/script_race.c src/verdict/script_race.h \
	src/verdict/second_named.c \
	src/verdict/self_replication.c src/verdict/self_replication.h \
	src/verdict/sentinels.c src/verdict/sentinels.h src/verdict/slot_heat.c src/verdict/slot_heat.h \
	src/verdict/writes.c src/verdict/writes.h src/verdict/writes_events.c \
	src/forecast/by_hand.c src/forecast/by_hand.h src/forecast/forecast.c src/forecast/forecast.h \
	src/forecast/distance.c src/forecast/distance.h \
	src/forecast/forecast_cost.c src/forecast/forecast_members.c src/forecast/forecast_private.h \
	src/forecast/node_settings_compare.c src/forecast/restart_cost.c src/forecast/restart_cost.h \
	src/forecast/successor.c src/forecast/successor.h src/forecast/takeover.c src/forecast/takeover.h \
	src/forecast/version_path.c src/forecast/version_path.h src/forecast/version_path_words.c \
	src/health/agreement_set.c src/health/agreement_set.h src/health/aim.c src/health/aim.h \
	src/health/clients_judge.c src/health/clients_judge.h src/health/clients_leak.c \
	src/health/clients_monitors.c src/health/clients_script.c src/health/clients_words.c src/health/health.c \
	src/health/health.h src/health/health_astray.c src/health/health_cluster.c src/health/health_link.c \
	src/health/health_checks.h src/health/health_repeats.c src/health/health_replica.c \
	src/health/health_sentinel.c src/health/health_shard.c src/health/health_storage.c \
	src/health/health_writes.c src/health/hot_shard.c src/health/hot_shard.h src/health/kept_advice.c \
	src/health/kept_advice.h src/health/outlook.c src/health/outlook.h \
	src/health/problem_details.c src/health/problem_log.c \
	src/health/problem_words.c src/health/problem_words.h src/health/slow.c src/health/slow.h \
	src/health/readiness.c src/health/readiness.h src/health/readiness_private.h src/health/readiness_votes.c src/health/readiness_votes.h \
	src/health/slow_clients.c src/health/slow_clients.h \
	src/health/slow_causes.c src/health/slow_causes.h src/health/slow_events.c src/health/slow_rules.c \
	src/health/slow_rules.h src/health/slow_words.c src/health/start.c src/health/start.h src/health/stops.c \
	src/health/stops.h \
	src/readiness/domains.c src/readiness/domains.h src/readiness/host.c src/readiness/host.h \
	src/readiness/host_judge.c src/readiness/host_moves.c src/readiness/host_private.h \
	src/readiness/nearby.c src/readiness/nearby.h src/readiness/rejoin.c \
	src/readiness/rejoin.h src/readiness/rejoin_private.h src/readiness/rejoin_sentinel.c \
	src/readiness/rejoin_words.c src/readiness/spares.c src/readiness/spares.h src/readiness/stop_copies.c \
	src/readiness/staleness.c src/readiness/staleness.h \
	src/readiness/stop_gate.c src/readiness/stop_gate.h src/readiness/stop_private.h \
	src/readiness/stop_server.c src/readiness/stop_votes.c \
	src/headline/ack.c src/headline/ack.h src/headline/alert_book.c src/headline/alert_book.h \
	src/headline/event_words.c src/headline/event_words.h src/headline/headline.c src/headline/headline.h \
	src/headline/headline_lines.h src/headline/headline_many.c src/headline/headline_outage.c \
	src/headline/headline_news.c src/headline/headline_private.h \
	src/headline/kept_acks.c src/headline/kept_acks.h \
	src/headline/trouble.c src/headline/trouble.h \
	src/roll/roll.c src/roll/roll.h src/roll/roll_advice.c src/roll/roll_events.c src/roll/roll_next.c \
	src/roll/roll_order.c src/roll/roll_others.c src/roll/roll_others.h src/roll/roll_private.h \
	src/roll/roll_settings.c src/roll/roll_typed.c src/roll/roll_words.c \
	src/intake/apply.c src/intake/apply_cluster.c src/intake/apply_info.c src/intake/apply_message.c \
	src/intake/apply_sentinel.c src/intake/model_apply.c

libredis_a_SOURCES = \
	src/redis/census.c src/redis/census.h \
	src/redis/culprits.c src/redis/culprits.h \
	src/redis/applications.c src/redis/applications.h \
	src/redis/hot_keys.c src/redis/hot_keys.h \
	src/redis/clients.c \
	src/redis/cluster.c src/redis/cluster.h \
	src/redis/command.c \
	src/redis/credentials.c src/redis/credentials.h \
	src/redis/error.c \
	src/redis/field.c src/redis/field.h \
	src/redis/info.c src/redis/info.h \
	src/redis/certificate.c src/redis/certificate.h \
	src/redis/migrations.c src/redis/migrations.h \
	src/redis/slot_stats.c src/redis/slot_stats.h \
	src/redis/command_stats.c src/redis/command_stats.h \
	src/redis/slow_log.c src/redis/slow_log.h \
	src/redis/parse.c src/redis/parse.h \
	src/redis/reply.c src/redis/reply.h \
	src/redis/sentinel.c src/redis/sentinel.h \
	src/redis/bus_secret.c src/redis/bus_secret.h \
	src/redis/settings.c src/redis/settings.h
libredis_a_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)

libnet_a_SOURCES = \
	src/net/address_map.c src/net/address_map.h \
	src/net/http_server.c src/net/http_server.h \
	src/net/link.c src/net/link.h \
	src/net/link_connect.c \
	src/net/link_greeting.c \
	src/net/link_io.c \
	src/net/link_pending.c \
	src/net/link_private.h \
	src/net/link_proxy.c \
	src/net/listens.c src/net/listens.h \
	src/net/local.c src/net/local.h \
	src/net/prober.c src/net/prober.h \
	src/net/prober_key.c \
	src/net/prober_private.h \
	src/net/prober_write.c \
	src/net/reach.c src/net/reach.h \
	src/net/resolver.c src/net/resolver.h \
	src/net/schedule.c src/net/schedule.h \
	src/net/socks.c src/net/socks.h \
	src/net/stream.c src/net/stream.h \
	src/net/tail.c src/net/tail.h \
	src/net/tls.c src/net/tls.h \
	src/net/tls_trust.c src/net/tls_trust.h \
	src/net/watch.c src/net/watch.h \
	src/net/watch_address.c \
	src/net/watch_clients.c \
	src/net/watch_certificate.c \
	src/net/watch_config.c \
	src/net/watch_settings.c \
	src/net/watch_groups.c \
	src/net/watch_hurry.c \
	src/net/watch_masters.c \
	src/net/watch_nodes.c \
	src/net/watch_observe.c \
	src/net/watch_knock.c src/net/watch_password.c src/net/watch_poll.c \
	src/net/watch_private.h \
	src/net/watch_slots.c \
	src/net/link_own.c \
	src/net/watch_applications.c \
	src/net/watch_culprits.c src/net/watch_dump.c \
	src/net/watch_load.c \
	src/net/watch_starter.c src/net/watch_users.c
libnet_a_CFLAGS = $(AM_CFLAGS) $(OPENSSL_CFLAGS)

libaction_a_SOURCES = \
	src/action/action.c src/action/action_sent.c src/action/action.h \
	src/action/bgsave.c \
	src/action/ckquorum.c \
	src/action/flushconfig.c \
	src/action/nodes.c src/action/nodes.h \
	src/action/members.c src/action/members.h \
	src/action/attached.c \
	src/action/forget.c \
	src/action/replicate.c \
	src/action/meet.c \
	src/action/close_slot.c \
	src/action/aimed.c src/action/aimed.h src/action/inquiry.h \
	src/action/disconnect.c src/action/disconnect.h src/action/disconnect_say.c src/action/disconnect_whom.c \
	src/action/hot_keys.c src/action/look_at_key.c src/action/stop_script.c src/action/to_copy.c \
	src/action/cluster_move.c src/action/cluster_move.h src/action/cluster_move_private.h \
	src/action/cluster_move_say.c \
	src/action/ping.c \
	src/action/reset.c \
	src/action/returned.c src/action/returned.h \
	src/action/returned_say.c \
	src/action/rewrite.c \
	src/action/sentinels.c src/action/sentinels.h \
	src/action/set.c \
	src/action/failover.c src/action/failover.h \
	src/action/failover_ask.c \
	src/action/failover_brief.c \
	src/action/failover_brief_cluster.c \
	src/action/failover_brief_load.c \
	src/action/failover_brief_whom.c \
	src/action/failover_cluster.c \
	src/action/failover_deadline.c src/action/failover_election.c \
	src/action/failover_follow.c \
	src/action/failover_follow_members.c \
	src/action/failover_follow_sentinel.c \
	src/action/failover_coordinated.c \
	src/action/failover_plain.c \
	src/action/failover_rescue.c \
	src/action/demote.c src/action/demote_private.h src/action/demote_say.c \
	src/action/failover_sentinel.c \
	src/action/failover_successor.c \
	src/action/step_down.c src/action/step_down.h \
	src/action/steps.c src/action/steps.h src/action/steps_say.c \
	src/action/felt.c src/action/felt.h \
	src/action/switchover.c src/action/switchover.h src/action/switchover_private.h \
	src/action/switchover_answers.c src/action/switchover_fence.c src/action/switchover_journal.c \
	src/action/journal.c src/action/journal.h src/action/proof.c src/action/proof.h \
	src/action/recovery.c src/action/recovery.h src/action/recovery_private.h \
	src/action/recovery_roles.c src/action/recovery_say.c src/action/recovery_sentinel.c \
	src/action/recovery_settings.c src/action/repair.c \
	src/action/switchover_say.c \
	src/action/switchover_target.c \
	src/action/switchover_wait.c \
	src/action/switchover_promotion.c \
	src/action/switchover_recall.c \
	src/action/switchover_leader.c src/action/switchover_moment.c src/action/switchover_others.c \
	src/action/takeover.c src/action/takeover.h src/action/takeover_private.h \
	src/action/takeover_answers.c \
	src/action/takeover_plan.c src/action/takeover_say.c

libtui_a_SOURCES = \
	tui/graph.c tui/graph.h \
	tui/keynames.c \
	tui/keys.c tui/keys.h \
	tui/list.c tui/list.h \
	tui/pane.c tui/pane.h \
	tui/prompt.c tui/prompt.h \
	tui/screen.c tui/screen.h tui/screen_private.h \
	tui/screen_cells.c \
	tui/screen_colors.c \
	tui/screen_messages.c \
	tui/screen_curses.c \
	tui/screen_state.h \
	tui/screen_terminal.c \
	tui/svg.c \
	tui/table.c tui/table.h \
	tui/theme.c tui/theme.h \
	tui/theme_files.c tui/theme_private.h
nodist_libtui_a_SOURCES = tui/theme_builtin.c
libtui_a_CFLAGS = $(AM_CFLAGS) -DNCURSES_WIDECHAR=1 $(CURSES_CFLAGS) $(INIH_CFLAGS)

libviews_a_SOURCES = \
	views/agreement.c views/agreement_private.h \
	views/agreement_doubts.c \
	views/agreement_draw.c \
	views/agreement_lines.c \
	views/agreement_table.c \
	views/agreement_verdicts.c \
	views/agreement_word.c \
	views/alert.c \
	views/dashboard.c \
	views/doctor.c \
	views/event_rows.c views/event_rows.h \
	views/unseen.c views/unseen.h \
	views/events.c \
	views/footer.c \
	views/fleet.c \
	views/fleet_draw.c \
	views/fleet_private.h \
	views/header.c \
	views/header_private.h \
	views/help.c \
	views/keymap.c views/keymap.h \
	views/failovers.c views/failovers_draw.c views/failovers_lines.c \
	views/failovers_private.h \
	views/load.c views/load.h views/load_private.h \
	views/load_causes.c views/load_clients.c views/load_commands.c views/load_lines.c \
	views/load_masters.c views/load_slow_log.c views/load_table.c views/load_thread.c \
	views/load_words.c \
	views/last_failover.c \
	views/menu.c \
	views/keytable.c \
	views/node.c views/node_private.h \
	views/node_brief.c \
	views/node_facts.c \
	views/node_host.c \
	views/node_others.c \
	views/node_own.c \
	views/nodes.c views/nodes_folds.c views/nodes_private.h \
	views/outlook.c views/outlook.h \
	views/nodes_columns.c views/nodes_columns.h \
	views/parts.h \
	views/replication.c views/replication_private.h \
	views/replication_draw.c \
	views/replication_words.c \
	views/roll.c views/roll.h \
	views/sheet.c \
	views/signs.c \
	views/signs.h \
	views/slots.c views/slots_draw.c views/slots_find.c views/slots_heat.c views/slots_private.h views/slots_table.c \
	views/timeline.c views/timeline.h \
	views/topology.c \
	views/topology_draw.c \
	views/topology_private.h \
	views/topology_rows.c \
	views/topology_tree.c \
	views/view.c views/view.h \
	views/worst.c views/worst.h

libapp_a_SOURCES = \
	src/app/ack_keeper.c src/app/ack_keeper.h \
	src/app/guard.c src/app/guard.h src/app/guard_main.c \
	src/app/guard_protocol.c src/app/guard_protocol.h \
	src/app/journal_file.c src/app/journal_file.h \
	src/app/journal_scan.c src/app/journal_scan.h \
	src/app/placeholders.c src/app/placeholders.h \
	src/app/recovery_run.c src/app/recovery_run.h \
	src/app/run_repair.c \
	src/app/supervisor.c src/app/supervisor.h \
	src/app/standing_order.c src/app/standing_order.h \
	src/app/give_back.c src/app/give_back.h src/app/give_back_private.h \
	src/app/give_back_batch.c src/app/give_back_list.c src/app/give_back_plan.c src/app/give_back_probe.c \
	src/app/give_back_save.c src/app/give_back_sheet.c src/app/follower.c src/app/follower.h \
	src/app/keeper.c src/app/keeper.h \
	src/app/kept_door.c src/app/kept_door.h \
	src/app/kept_elsewhere.c src/app/kept_elsewhere.h \
	src/app/neighbours.c src/app/neighbours.h \
	src/app/kept_list.c src/app/kept_list.h \
	src/app/kept_set.c src/app/kept_set.h \
	src/app/old_stream.c src/app/old_stream.h \
	src/app/parting.c src/app/parting.h \
	src/app/prefetch.c src/app/prefetch.h src/app/prefetch_offsets.c src/app/prefetch_private.h \
	src/app/progress.c src/app/progress.h \
	src/app/run_kept.c src/app/run_kept.h \
	src/app/unfinished.c src/app/unfinished.h \
	src/app/alert_env.c src/app/alert_env.h \
	src/app/alert_runner.c src/app/alert_runner.h \
	src/app/app.c src/app/app.h \
	src/app/app_actions.c src/app/app_actions.h \
	src/app/app_inquiry.c src/app/app_inquiry.h \
	src/app/app_alerts.c src/app/app_alerts.h \
	src/app/app_recordings.c src/app/app_recordings.h \
	src/app/drain.c src/app/drain.h src/app/drain_private.h \
	src/app/drain_plan.c src/app/drain_sheet.c \
	src/app/archive.c src/app/archive.h \
	src/app/archive_files.c src/app/archive_files.h \
	src/app/archive_shared.c src/app/archive_shared.h \
	src/app/archive_spare.c src/app/archive_spare.h \
	src/app/logfile.c src/app/logfile.h \
	src/app/look_back.c src/app/look_back.h \
	src/app/network.c src/app/network.h \
	src/app/replay.c src/app/replay.h \
	src/app/roll_file.c src/app/roll_file.h \
	src/app/roll_keeper.c src/app/roll_keeper.h \
	src/app/roll_notes.c src/app/roll_notes.h \
	src/app/run.c src/app/run.h \
	src/app/run_confirm.c src/app/run_confirm.h \
	src/app/run_find.c src/app/run_find.h \
	src/app/run_lines.c src/app/run_lines.h \
	src/app/run_roll.c src/app/run_roll.h \
	src/app/run_switchover.c src/app/run_moves.h src/app/run_drain.c \
	src/app/run_gate.c src/app/run_gate.h src/app/run_ok_to_stop.c src/app/run_wait_ready.c \
	src/app/gate_nodes.c src/app/gate_nodes.h \
	src/app/serve.c src/app/serve.h
libapp_a_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS)

if DEMO
libdemo_a_SOURCES = \
	src/demo/demo.c src/demo/demo.h \
	src/demo/demo_folder.c src/demo/demo_folder.h \
	src/demo/demo_form.c src/demo/demo_form.h \
	src/demo/demo_guard.c src/demo/demo_guard.h \
	src/demo/demo_load.c src/demo/demo_load.h \
	src/demo/demo_servers.c src/demo/demo_servers.h
else
libdemo_a_SOURCES = src/demo/demo.h src/demo/demo_none.c
endif

libconfig_a_SOURCES = \
	src/config/configfile.c src/config/configfile.h \
	src/config/configvalue.c src/config/configvalue.h \
	src/config/history_limits.c src/config/history_limits.h \
	src/config/options.c src/config/options_help.c src/config/options.h \
	src/config/options_file.c src/config/options_private.h \
	src/config/settings.c src/config/settings.h \
	src/config/zones.c src/config/zones.h \
	src/config/target.c src/config/target.h

liboutput_a_SOURCES = \
	src/output/metric_lines.c src/output/metric_lines.h \
	src/output/output.c src/output/output.h \
	src/output/output_alerts.c src/output/output_alerts.h \
	src/output/output_failovers.c src/output/output_failovers.h \
	src/output/output_domains.c src/output/output_domains.h \
	src/output/output_gate.c src/output/output_gate.h \
	src/output/output_findings.c src/output/output_findings.h \
	src/output/output_load.c src/output/output_load.h src/output/report_load.c \
	src/output/output_info.h src/output/output_json.c \
	src/output/output_roll.c src/output/output_roll.h \
	src/output/output_metrics.c src/output/output_metrics.h \
	src/output/output_metrics_servers.c src/output/output_metrics_servers.h \
	src/output/output_text.c \
	src/output/output_values.c src/output/output_values.h \
	src/output/json_text.c src/output/json_text.h \
	src/output/output_verdicts.c src/output/output_verdicts.h \
	src/output/report.c src/output/report.h \
	src/output/report_failovers.c \
	src/output/report_private.h \
	src/output/report_save.c src/output/report_save.h \
	src/output/report_state.c src/output/report_kept.c src/output/report_summary.c

librecord_a_SOURCES = \
	src/record/keyframe.c src/record/keyframe.h \
	src/record/keyframe_check.c \
	src/record/keyframe_events.c \
	src/record/keyframe_fields.c src/record/keyframe_fields.h \
	src/record/keyframe_fields_failover.c \
	src/record/keyframe_fields_clients.c \
	src/record/keyframe_fields_group.c \
	src/record/keyframe_fields_roll.c \
	src/record/keyframe_fields_stops.c \
	src/record/keyframe_fields_load.c \
	src/record/keyframe_fields_node.c \
	src/record/keyframe_hooks.c \
	src/record/keyframe_private.h \
	src/record/keyframe_read.c \
	src/record/keyframe_reader.h \
	src/record/older_words.c \
	src/record/older_words.h \
	src/record/keyframe_schema.c \
	src/record/keyframe_wire.c \
	src/record/player.c src/record/player.h \
	src/record/recorder.c src/record/recorder.h \
	src/record/recording.c src/record/recording.h \
	src/record/recording_delta.c src/record/recording_delta.h \
	src/record/recording_kept.c src/record/recording_kept.h \
	src/record/recording_entry.c src/record/recording_entry.h \
	src/record/recording_writer.c src/record/recording_writer.h
librecord_a_CFLAGS = $(AM_CFLAGS) $(OPENSSL_CFLAGS) $(ZSTD_CFLAGS)

libui_a_SOURCES = \
	src/ui/ack_command.c \
	src/ui/attention.c src/ui/attention.h \
	src/ui/crash.c src/ui/crash.h \
	src/ui/key_first.c src/ui/key_first.h \
	src/ui/picture_command.c \
	src/ui/report_command.c \
	src/ui/ui.c src/ui/ui.h \
	src/ui/ui_clients.c \
	src/ui/ui_command.c \
	src/ui/ui_drain.c \
	src/ui/ui_give_back.c \
	src/ui/ui_life.c \
	src/ui/ui_line.c src/ui/ui_line.h \
	src/ui/ui_line_commands.c \
	src/ui/ui_load.c src/ui/ui_load.h \
	src/ui/ui_menu.c src/ui/ui_menu.h \
	src/ui/ui_mouse.c src/ui/ui_mouse.h \
	src/ui/ui_open.c \
	src/ui/ui_private.h \
	src/ui/ui_past.c src/ui/ui_past.h \
	src/ui/ui_replay.c src/ui/ui_replay.h \
	src/ui/ui_roll.c src/ui/ui_roll.h \
	src/ui/ui_screens.c \
	src/ui/ui_aim.c \
	src/ui/ui_sheet.c \
	src/ui/ui_theme.c src/ui/ui_theme.h

bin_PROGRAMS = redoubt
redoubt_SOURCES = src/about.c src/about.h src/main.c
nodist_redoubt_SOURCES = about_texts.c
redoubt_LDADD = libui.a libapp.a liboutput.a libconfig.a libdemo.a libviews.a libdoctor.a libtui.a libaction.a librecord.a libnet.a libkept.a libredis.a libmodel.a libbase.a \
	$(CURSES_LIBS) $(INIH_LIBS) $(JANSSON_LIBS) $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(ZSTD_LIBS) $(MICROHTTPD_LIBS) $(EV_LIBS)

themesdir = $(pkgdatadir)/themes
dist_themes_DATA = themes/default.theme themes/light.theme themes/mono.theme themes/colourblind.theme \
	themes/nord.theme themes/solarized-dark.theme themes/gruvbox.theme

# All themes are compiled in, so that the program needs no file to look right.
tui/theme_builtin.c: $(dist_themes_DATA) scripts/embed
	$(AM_V_GEN)$(MKDIR_P) tui && (cd $(srcdir) && $(SHELL) scripts/embed theme_builtin $(dist_themes_DATA)) > $@.tmp && mv $@.tmp $@
CLEANFILES = tui/theme_builtin.c
# It knows the folder of the themes, which changes when configure runs again with another --prefix.
tui/libtui_a-theme_files.$(OBJEXT): Makefile

# So are the man page and the completions, for who has the program only.
COMPLETIONS = completions/redoubt.bash completions/_redoubt completions/redoubt.fish
about_texts.c: docs/redoubt.1 $(COMPLETIONS) scripts/embed
	$(AM_V_GEN)(cd $(srcdir) && $(SHELL) scripts/embed manual docs/redoubt.1 && \
		$(SHELL) scripts/embed completion $(COMPLETIONS)) > $@.tmp && mv $@.tmp $@

# Looked at each time, written when it changed. Where git does not answer (root in another's checkout), the last word holds.
commit.h: FORCE
	@commit=`$(srcdir)/scripts/commit 2>/dev/null` || test ! -f $@ || exit 0; \
	echo "#define COMMIT \"$$commit\"" > $@.tmp; \
	if cmp -s $@.tmp $@; then rm -f $@.tmp; else mv $@.tmp $@; fi
FORCE:
src/about.$(OBJEXT): commit.h
CLEANFILES += about_texts.c commit.h

EXTRA_DIST = LICENSE NEWS README.md run scripts tests .clang-format .clang-format-ignore .clang-tidy
EXTRA_DIST += .flake8 .lint-ignore

# --- tests -------------------------------------------------------------------------------------
check_PROGRAMS =
SOURCE_CHECKS = scripts/check-calls scripts/check-dist scripts/check-layers scripts/check-port scripts/check-words
TESTS = $(SOURCE_CHECKS)
AM_TESTS_ENVIRONMENT = REDOUBT_SRCDIR='$(abs_srcdir)'; export REDOUBT_SRCDIR;
AM_TESTS_ENVIRONMENT += REDOUBT=$${REDOUBT:-'$(abs_builddir)/redoubt'}; export REDOUBT;
TEST_EXTENSIONS = .sh
SH_LOG_DRIVER = env AM_TAP_AWK='$(AWK)' $(SHELL) $(top_srcdir)/build-aux/tap-driver.sh
AM_SH_LOG_DRIVER_FLAGS = --comments
SH_LOG_COMPILER = $(top_srcdir)/tests/run-script

# --- live tests --------------------------------------------------------------------------------
# `make check` leaves them out unless TESTS names them. The longest start first; the soak and the torture are run manually.
LONG_LIVE_TESTS = acl failover doctor lab actions screen probe drills applications kept same_word plain failovers reshard \
	switchover_faults record partition doctor_rules containers kept_prefetch deployments members promotion agreement alerts \
	kept_limits faults comeback drain cluster scripts history sentinel nearby give_back_differential takeover
.PHONY: check-unit check-core check-live check-large
check-unit:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="tests/golden/golden $(UNIT_TESTS)"
check-core:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="`cd $(srcdir) && echo tests/live/core_*.sh`"
check-live:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS="`cd $(srcdir) && \
		{ printf 'tests/live/%s.sh\n' $(LONG_LIVE_TESTS); ls tests/live/*.sh; } | \
		$(AWK) '!seen[$$0]++ && !/\/(lib|rack|soak|torture)\.sh$$/ { printf "%s ", $$0 }'`"
# Watching 1,000 nodes under the sanitizers takes a whole core, so this test runs alone.
check-large:
	@$(MAKE) $(AM_MAKEFLAGS) check TESTS=tests/live/rack.sh
clean-local:
	rm -f tests/live/*.log tests/live/*.trs

# --- unit tests --------------------------------------------------------------------------------
# A test is a file and a line here; automake's defaults and LDADD do the rest (tests/unit/README).
if HAVE_CMOCKA
# The longest one first: it waits for half a minute, while others run beside it.
UNIT_TESTS = \
	tests/unit/test_watch \
	tests/unit/test_watch_clients \
	tests/unit/test_action \
	tests/unit/test_action_cluster \
	tests/unit/test_election \
	tests/unit/test_doctor \
	tests/unit/test_kept_acks \
	tests/unit/test_kept \
	tests/unit/test_plan \
	tests/unit/test_rewrite \
	tests/unit/test_key_rules \
	tests/unit/test_changes \
	tests/unit/test_parting \
	tests/unit/test_kept_offsets \
	tests/unit/test_progress \
	tests/unit/test_domains \
	tests/unit/test_doctor_ahead \
	tests/unit/test_doctor_settings \
	tests/unit/test_metrics \
	tests/unit/test_action_sentinel \
	tests/unit/test_actions_forget \
	tests/unit/test_actions_members \
	tests/unit/test_actions_node \
	tests/unit/test_actions_slots \
	tests/unit/test_actions_reset \
	tests/unit/test_actions_set \
	tests/unit/test_addresses \
	tests/unit/test_adopted \
	tests/unit/test_adopted_gap \
	tests/unit/test_advice \
	tests/unit/test_agreement \
	tests/unit/test_agreement_masters \
	tests/unit/test_agreement_view \
	tests/unit/test_alerts \
	tests/unit/test_app_actions \
	tests/unit/test_archive \
	tests/unit/test_archive_spare \
	tests/unit/test_background_job \
	tests/unit/test_attention \
	tests/unit/test_base \
	tests/unit/test_cluster \
	tests/unit/test_census \
	tests/unit/test_client_errors tests/unit/test_clients_shut_out \
	tests/unit/test_clients tests/unit/test_comeback \
	tests/unit/test_cluster_events \
	tests/unit/test_cluster_move \
	tests/unit/test_config \
	tests/unit/test_contact \
	tests/unit/test_credentials \
	tests/unit/test_dashboard \
	tests/unit/test_demote \
	tests/unit/test_event \
	tests/unit/test_event_words \
	tests/unit/test_events_view \
	tests/unit/test_failover \
	tests/unit/test_failover_coordinated \
	tests/unit/test_failover_forms \
	tests/unit/test_failover_sheet \
	tests/unit/test_failovers \
	tests/unit/test_failovers_cluster \
	tests/unit/test_failovers_view \
	tests/unit/test_file_replace \
	tests/unit/test_fleet \
	tests/unit/test_forecast \
	tests/unit/test_forecast_cluster \
	tests/unit/test_forecast_cost \
	tests/unit/test_header \
	tests/unit/test_headline \
	tests/unit/test_health \
	tests/unit/test_hearsay \
	tests/unit/test_history_limits \
	tests/unit/test_gates \
	tests/unit/test_host \
	tests/unit/test_nearby \
	tests/unit/test_one_verdict \
	tests/unit/test_http_server \
	tests/unit/test_info \
	tests/unit/test_journal_file \
	tests/unit/test_key_first \
	tests/unit/test_keyframe \
	tests/unit/test_keyframe_tables \
	tests/unit/test_keymap \
	tests/unit/test_lag \
	tests/unit/test_large \
	tests/unit/test_link \
	tests/unit/test_link_greeting \
	tests/unit/test_list \
	tests/unit/test_loss \
	tests/unit/test_many \
	tests/unit/test_menu_view \
	tests/unit/test_migrations \
	tests/unit/test_model_cluster \
	tests/unit/test_model_discovery \
	tests/unit/test_model_identity \
	tests/unit/test_model_limits \
	tests/unit/test_model_members \
	tests/unit/test_mono \
	tests/unit/test_names \
	tests/unit/test_nodes \
	tests/unit/test_nodes_folds \
	tests/unit/test_on_alert \
	tests/unit/test_output \
	tests/unit/test_outlook \
	tests/unit/test_outputs_agree \
	tests/unit/test_pane \
	tests/unit/test_past \
	tests/unit/test_probe \
	tests/unit/test_problems \
	tests/unit/test_quiet_faults \
	tests/unit/test_first_look \
	tests/unit/test_kept_writes \
	tests/unit/test_kept_outputs \
	tests/unit/test_promotion tests/unit/test_prompt \
	tests/unit/test_readiness \
	tests/unit/test_recording \
	tests/unit/test_recording_damage \
	tests/unit/test_recording_file \
	tests/unit/test_older_words \
	tests/unit/test_recording_format \
	tests/unit/test_replication_view \
	tests/unit/test_reply \
	tests/unit/test_report \
	tests/unit/test_resolver \
	tests/unit/test_run \
	tests/unit/test_screen \
	tests/unit/test_second_master \
	tests/unit/test_outages \
	tests/unit/test_sentinel \
	tests/unit/test_sentinels \
	tests/unit/test_series tests/unit/test_shards \
	tests/unit/test_slot_heat \
	tests/unit/test_slot_keys \
	tests/unit/test_slot_text \
	tests/unit/test_slots \
	tests/unit/test_slots_view \
	tests/unit/test_socks \
	tests/unit/test_starter \
	tests/unit/test_switchover \
	tests/unit/test_switchover_answers \
	tests/unit/test_switchover_fence \
	tests/unit/test_switchover_promoted \
	tests/unit/test_switchover_silence \
	tests/unit/test_successor \
	tests/unit/test_successor_moves \
	tests/unit/test_load_past \
	tests/unit/test_slow \
	tests/unit/test_slow_hints \
	tests/unit/test_slow_log \
	tests/unit/test_surges \
	tests/unit/test_svg \
	tests/unit/test_sync \
	tests/unit/test_table \
	tests/unit/test_tail \
	tests/unit/test_takeover \
	tests/unit/test_proof \
	tests/unit/test_recovery \
	tests/unit/test_rescue \
	tests/unit/test_restart \
	tests/unit/test_roll \
	tests/unit/test_returned \
	tests/unit/test_takeover_answers \
	tests/unit/test_takeover_silence \
	tests/unit/test_takeover_ways \
	tests/unit/test_terminal \
	tests/unit/test_theme \
	tests/unit/test_theme_colours \
	tests/unit/test_timeline \
	tests/unit/test_tls \
	tests/unit/test_tls_link \
	tests/unit/test_tls_stream \
	tests/unit/test_topology_view \
	tests/unit/test_typed \
	tests/unit/test_ui_line \
	tests/unit/test_unfinished \
	tests/unit/test_views \
	tests/unit/test_versions \
	tests/unit/test_way \
	tests/unit/test_writer \
	tests/unit/test_writes \
	tests/unit/test_writes_in_cluster
check_PROGRAMS += $(UNIT_TESTS)
TESTS += $(UNIT_TESTS)
check_LIBRARIES = libunit.a
libunit_a_SOURCES = tests/unit/contradictions.c tests/unit/link_owner.c tests/unit/live.c tests/unit/moment.c \
	tests/unit/recorded.c tests/unit/rules_of_failovers.c tests/unit/rules_of_health.c \
	tests/unit/rules_of_events.c tests/unit/rules_of_sentences.c tests/unit/secure.c tests/unit/statement_rows.c \
	tests/unit/statement_words.c tests/unit/statements.c
LDADD = libunit.a $(redoubt_LDADD) $(CMOCKA_LIBS) -lm
# Counts calls between the model's files.
tests_unit_test_large_LDFLAGS = $(AM_LDFLAGS) -Wl,--wrap=endpoint_format -Wl,--wrap=deployment_get \
	-Wl,--wrap=model_next_member -Wl,--wrap=member_at -Wl,--wrap=endpoint_equal \
	-Wl,--wrap=node_row_fill -Wl,--wrap=slots_owner_fill
endif

# --- measurements ------------------------------------------------------------------------------
# Ratios against other programs, never a verdict of the tests. BENCH=quick: under three minutes.
BENCH_TOOLS = bench/poll bench/pty bench/thinlink bench/timed
EXTRA_PROGRAMS = $(BENCH_TOOLS)
bench_poll_SOURCES = bench/poll.c
bench_poll_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
bench_poll_LDADD = $(HIREDIS_LIBS)
bench_pty_SOURCES = bench/pty.c bench/vt.c bench/vt.h
bench_pty_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
bench_pty_LDADD = $(HIREDIS_LIBS)
bench_thinlink_SOURCES = bench/thinlink.c
bench_thinlink_LDADD =
bench_timed_SOURCES = bench/timed.c
bench_timed_LDADD =
CLEANFILES += $(EXTRA_PROGRAMS)
EXTRA_DIST += bench/large.sh bench/load bench/replay bench/run bench/scrape.sh bench/servers.sh bench/thin

.PHONY: bench bench-thin
bench: redoubt $(BENCH_TOOLS) tests/sim/sim
	@REDOUBT=./redoubt BENCH_TOOLS=./bench $(srcdir)/bench/run
bench-thin: redoubt bench/pty bench/thinlink
	@REDOUBT=./redoubt BENCH_TOOLS=./bench $(srcdir)/bench/thin

# Tools of the live tests.
check_PROGRAMS += tests/tools/client tests/tools/gate tests/tools/hostile tests/tools/judge tests/tools/ptytool tests/tools/relay tests/tools/tail
check_PROGRAMS += tests/tools/unpack
tests_tools_unpack_SOURCES = tests/tools/unpack.c
tests_tools_unpack_LDADD = $(ZSTD_LIBS)
tests_tools_client_SOURCES = tests/tools/client.c
tests_tools_client_LDADD =
tests_tools_hostile_SOURCES = tests/tools/hostile.c
tests_tools_hostile_LDADD =
tests_tools_judge_SOURCES = tests/tools/judge.c
tests_tools_judge_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
tests_tools_judge_LDADD = $(HIREDIS_LIBS)
tests_tools_ptytool_SOURCES = tests/tools/ptytool.c
tests_tools_ptytool_LDADD =
tests_tools_tail_SOURCES = tests/tools/tail.c
tests_tools_tail_LDADD = libnet.a libredis.a libmodel.a libbase.a $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(EV_LIBS) -lm
# Simulated servers, for tests and measurements of large deployments.
check_PROGRAMS += tests/sim/sim
tests_sim_sim_SOURCES = tests/sim/sim.c tests/sim/answers.h tests/sim/clients.c tests/sim/cluster.c \
	tests/sim/cluster_life.c tests/sim/commands.c tests/sim/figures.c tests/sim/figures.h \
	tests/sim/info.c tests/sim/info_text.h tests/sim/script.c tests/sim/sentinel.c \
	tests/sim/sentinel_life.c tests/sim/world.c tests/sim/world.h
tests_sim_sim_CFLAGS = $(AM_CFLAGS) $(HIREDIS_CFLAGS)
tests_sim_sim_LDADD = libbase.a $(HIREDIS_LIBS) $(EV_LIBS) -lm
EXTRA_PROGRAMS += tests/tools/longrec
tests_tools_longrec_SOURCES = tests/tools/longrec.c
tests_tools_longrec_LDADD = $(redoubt_LDADD)

# --- style -------------------------------------------------------------------------------------
.PHONY: style
style:
	@printf '%s\n' -std=c11 $(DEFS) $(DEFAULT_INCLUDES) $(AM_CPPFLAGS) $(CPPFLAGS) >compile_flags.txt
	@$(srcdir)/scripts/check-style
CLEANFILES += compile_flags.txt

# --- fuzzing -----------------------------------------------------------------------------------
# The corpora run in `make check` with any compiler; `make fuzz` and `make fuzz-smoke` need clang.
FUZZ_SOURCES = tests/fuzz/fuzz.c tests/fuzz/fuzz.h tests/fuzz/fuzz_base.c tests/fuzz/fuzz_config.c \
	tests/fuzz/fuzz_facts.c tests/fuzz/fuzz_facts.h tests/fuzz/fuzz_kept.c tests/fuzz/fuzz_model.c \
	tests/fuzz/fuzz_model.h tests/fuzz/fuzz_model_check.c tests/fuzz/fuzz_model_cluster.c \
	tests/fuzz/fuzz_model_sentinel.c tests/fuzz/fuzz_model_steps.c \
	tests/fuzz/fuzz_journal.c \
	tests/fuzz/fuzz_parsers.c tests/fuzz/fuzz_recording.c tests/fuzz/fuzz_reply.c tests/fuzz/fuzz_socks.c \
	tests/fuzz/fuzz_roll.c tests/fuzz/fuzz_state.c tests/fuzz/fuzz_tui.c tests/fuzz/fuzz_typed.c \
	tests/fuzz/fuzz_verdicts.c
FUZZ_CFLAGS = $(AM_CFLAGS) $(JANSSON_CFLAGS) -I$(srcdir)/tests/fuzz
FUZZ_LIBS = libui.a libapp.a liboutput.a libconfig.a libdemo.a libviews.a libdoctor.a libtui.a libaction.a librecord.a libnet.a libkept.a libredis.a libmodel.a libbase.a $(CURSES_LIBS) $(INIH_LIBS) \
	$(JANSSON_LIBS) $(HIREDIS_LIBS) $(OPENSSL_LIBS) $(ZSTD_LIBS) -lm
check_PROGRAMS += tests/fuzz/run_corpus
TESTS += tests/fuzz/run_corpus
tests_fuzz_run_corpus_SOURCES = tests/fuzz/run_corpus.c $(FUZZ_SOURCES)
tests_fuzz_run_corpus_CFLAGS = $(FUZZ_CFLAGS)
tests_fuzz_run_corpus_LDADD = $(FUZZ_LIBS)
EXTRA_PROGRAMS += tests/fuzz/fuzzer
tests_fuzz_fuzzer_SOURCES = tests/fuzz/fuzzer.c $(FUZZ_SOURCES)
tests_fuzz_fuzzer_CFLAGS = $(FUZZ_CFLAGS)
tests_fuzz_fuzzer_LDFLAGS = $(AM_LDFLAGS) -fsanitize=fuzzer
tests_fuzz_fuzzer_LDADD = $(FUZZ_LIBS)

.PHONY: fuzz fuzz-smoke
fuzz:
	@$(srcdir)/tests/fuzz/run.sh build || test $$? -eq 77
fuzz-smoke:
	@$(srcdir)/tests/fuzz/run.sh smoke || test $$? -eq 77

# --- valgrind ----------------------------------------------------------------------------------
# A build of its own, in the folder valgrind: memcheck cannot look into what has sanitizers.
.PHONY: check-valgrind
check-valgrind:
	@$(srcdir)/tests/valgrind.sh || test $$? -eq 77

# --- documents from the tables -----------------------------------------------------------------
# Options, keys, keys of the configuration, events: `make docs` writes the man page, the page of
# options and the completions from the program's tables. They are committed; a test compares.
check_PROGRAMS += redoubt-docs
redoubt_docs_SOURCES = src/docs/docs.c src/docs/docs.h src/docs/docs_doctor.c src/docs/docs_markdown.c \
	src/docs/docs_lists.c src/docs/docs_shells.c
redoubt_docs_LDADD = $(redoubt_LDADD)
TESTS += tests/docs.sh tests/metrics.sh tests/schema.sh
AM_TESTS_ENVIRONMENT += REDOUBT_BUILDDIR='$(abs_builddir)'; export REDOUBT_BUILDDIR;

.PHONY: docs
docs: redoubt-docs$(EXEEXT) redoubt$(EXEEXT)
	@REDOUBT_SRCDIR='$(abs_srcdir)' $(SHELL) $(srcdir)/scripts/make-docs ./redoubt-docs$(EXEEXT) \
		./redoubt$(EXEEXT) $(srcdir)

# --- installation ------------------------------------------------------------------------------
dist_man1_MANS = docs/redoubt.1
dist_pkgdata_SCRIPTS = scripts/demo-break
# With their folder: README.md's links to them hold.
nobase_dist_doc_DATA = LICENSE NEWS README.md docs/acl.md docs/actions.md docs/agreement.md docs/alerts.md \
	docs/architecture.md docs/bench.md docs/building.md docs/config.md docs/connecting.md docs/contributing.md \
	docs/dashboard.svg docs/demo.md docs/deployments.md docs/doctor.md docs/failover.md docs/glossary.md \
	docs/incidents.md docs/kubernetes.md docs/options.md docs/packaging.md docs/probe.md docs/clients.md docs/slow.md \
	docs/questions.md docs/recording.md docs/redoubt.schema.json docs/scripting.md docs/screens.md docs/themes.md \
	docs/upgrade.md
# The examples lie beside the pages as they do in the source, so the paths in the pages hold there too.
examplesdir = $(docdir)
nobase_examples_DATA = contrib/Containerfile contrib/ansible/reboot.yml contrib/ansible/roll.yml \
	contrib/compose/cluster.yaml contrib/compose/sentinel.yaml contrib/grafana/redoubt.json \
	contrib/kubernetes/pre-stop.yaml contrib/kubernetes/redoubt.yaml contrib/kubernetes/roll-hook.yaml \
	contrib/prometheus/redoubt.rules.yml contrib/prometheus/redoubt.test.yml \
	contrib/systemd/redoubt.service contrib/systemd/shared-history.conf
nobase_examples_SCRIPTS = contrib/alerts/chat contrib/alerts/mail contrib/kubernetes/forward \
	contrib/kubernetes/pre-stop contrib/kubernetes/roll-hook scripts/demo-break
EXTRA_DIST += completions contrib docs/options.md.in docs/redoubt.1.in
TESTS += tests/install.sh tests/sources.sh

# Each shell looks for a name and in a folder of its own; `make install zshcompdir=...` for another.
bashcompdir = $(datadir)/bash-completion/completions
zshcompdir = $(datadir)/zsh/site-functions
fishcompdir = $(datadir)/fish/vendor_completions.d

install-data-local:
	$(MKDIR_P) '$(DESTDIR)$(bashcompdir)' '$(DESTDIR)$(zshcompdir)' '$(DESTDIR)$(fishcompdir)'
	$(INSTALL_DATA) $(srcdir)/completions/redoubt.bash '$(DESTDIR)$(bashcompdir)/redoubt'
	$(INSTALL_DATA) $(srcdir)/completions/_redoubt '$(DESTDIR)$(zshcompdir)/_redoubt'
	$(INSTALL_DATA) $(srcdir)/completions/redoubt.fish '$(DESTDIR)$(fishcompdir)/redoubt.fish'

install-data-hook:
	$(SHELL) $(srcdir)/scripts/put-paths '$(pkgdatadir)' '$(docdir)' '$(DESTDIR)$(mandir)/man1/redoubt.1' \
		'$(DESTDIR)$(docdir)/README.md' '$(DESTDIR)$(docdir)'/docs/*.md

# Folders of ours go too when nothing is left in them; those of others stay.
uninstall-hook:
	rm -f '$(DESTDIR)$(bashcompdir)/redoubt' '$(DESTDIR)$(zshcompdir)/_redoubt' \
		'$(DESTDIR)$(fishcompdir)/redoubt.fish'
	rmdir '$(DESTDIR)$(docdir)'/contrib/*/ 2>/dev/null || true
	for dir in '$(docdir)/contrib' '$(docdir)/scripts' '$(docdir)/docs' '$(docdir)' '$(themesdir)' '$(pkgdatadir)'; do \
		rmdir "$(DESTDIR)$$dir" 2>/dev/null || true; \
	done

# check is a file and a target: in EXTRA_DIST it would run the tests. A build leaves its products in folders of
# these names.
dist-hook:
	cp -p $(srcdir)/check '$(distdir)/check'
	$(srcdir)/scripts/commit > '$(distdir)/COMMIT'
	find '$(distdir)' \( -name '*.o' -o -name '*.log' -o -name '*.trs' -o -name .dirstamp \) -type f -exec rm -f {} +
	rm -f '$(distdir)/contrib/compose/.env' # passwords of who tried it
	find '$(distdir)' -name .deps -type d -prune -exec rm -rf {} +
	cd '$(distdir)' && rm -f $(check_PROGRAMS) $(EXTRA_PROGRAMS)

# --- a release ---------------------------------------------------------------------------------
.PHONY: release
release: redoubt$(EXEEXT)
	@REDOUBT_SRCDIR='$(abs_srcdir)' $(srcdir)/scripts/make-release

# --- golden screens ----------------------------------------------------------------------------
# From recordings of real incidents; `tests/golden/golden --update` writes them anew.
check_PROGRAMS += tests/golden/golden
TESTS += tests/golden/golden
tests_golden_golden_SOURCES = tests/golden/golden.c tests/golden/cases.h tests/golden/frame.c \
	tests/golden/frame.h
tests_golden_golden_CFLAGS = $(AM_CFLAGS) $(INIH_CFLAGS) $(CURSES_CFLAGS) -I$(srcdir)/tests/golden \
	-DGOLDEN_SRCDIR='"$(abs_srcdir)"'
tests_golden_golden_LDADD = $(redoubt_LDADD)
