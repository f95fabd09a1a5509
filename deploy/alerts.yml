# Prometheus alerting rules. See docs/operations/observability.md for how to respond to each alert.
groups:
  - name: muster-cluster
    rules:
      - alert: MusterNodeDown
        expr: up{job=~".*muster.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "Prometheus cannot scrape {{ $labels.instance }}"}
      - alert: MusterNoMetrics
        expr: absent(muster_ready) and absent(up{job=~".*muster.*"})
        for: 5m
        labels: {severity: critical}
        annotations: {summary: "Prometheus has no Muster targets, so no other alert can fire"}
      - alert: MusterNotReady
        expr: muster_ready == 0
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is not ready; see /readyz for the reason"}
      - alert: MusterNodeSick
        expr: max by (job, name, cause) (muster_cluster_sick) > 0
        labels: {severity: warning}
        annotations: {summary: "Node {{ $labels.name }} in {{ $labels.job }} is sick: {{ $labels.cause }}"}
      - alert: MusterCoreMissing
        expr: max by (job) (muster_cluster_cores_missing) > 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "A core node in {{ $labels.job }} is down or unreachable"}
      - alert: MusterUnderReplicated
        expr: max by (job) (muster_cluster_shards_under_replicated) > 0
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} shards in {{ $labels.job }} have fewer live voters than the chosen copies"}
      - alert: MusterFailover
        expr: sum by (job) (increase(muster_raft_failovers_total[10m])) > 0
        labels: {severity: warning}
        annotations: {summary: "Shards in {{ $labels.job }} failed over to a new leader"}
      - alert: MusterNoLeader
        expr: max by (job) (muster_cluster_shards_without_leader) > 0
          or max by (job) (muster_raft_shards_without_leader) > 0
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "{{ $value }} shards in {{ $labels.job }} have no leader"}
      - alert: MusterReplicaBehind
        expr: muster_raft_lag_entries > 1000
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A replica of a shard led by {{ $labels.instance }} is {{ $value }} entries behind"}
      - alert: MusterVersionsDiffer
        expr: sum by (job) (increase(muster_cluster_skipped_total[10m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "Nodes in {{ $labels.job }} run different versions and are skipping messages"}
  - name: muster-disk
    rules:
      - alert: MusterSlowDisk
        expr: histogram_quantile(0.99, rate(muster_store_sync_seconds_bucket[2m])) > 0.05
        for: 2m
        labels: {severity: warning}
        annotations: {summary: "p99 disk sync latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"}
      - alert: MusterSlowCommits
        expr: histogram_quantile(0.99, rate(muster_core_commit_seconds_bucket[2m])) > 0.5
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "p99 commit latency on {{ $labels.instance }} is {{ $value | humanizeDuration }}"}
      - alert: MusterDiskBehind
        expr: muster_store_behind == 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The disk on {{ $labels.instance }} cannot keep up with writes"}
      - alert: MusterDiskFull
        expr: muster_store_low == 1
        labels: {severity: critical}
        annotations: {summary: "The disk on {{ $labels.instance }} is nearly full"}
      - alert: MusterDataDamaged
        expr: muster_store_damaged_files > 0
        labels: {severity: critical}
        annotations: {summary: "Stored data on {{ $labels.instance }} is damaged"}
  - name: muster-clients
    rules:
      - alert: MusterBackupOverdue
        expr: >
          time() - max by (job) (muster_backup_last_success_timestamp_seconds)
          > max by (job) (muster_backup_max_age_seconds)
        for: 15m
        labels: {severity: critical}
        annotations: {summary: "The cluster {{ $labels.job }} has no recent backup"}
      - alert: MusterBackupFilesBehind
        expr: max by (job) (muster_backup_files_waiting) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The backups of {{ $labels.job }} lack attachments"}
      - alert: MusterBackupsNotDeleted
        expr: max by (job) (muster_backup_retention_problem) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The expired backups of {{ $labels.job }} are not really deleted"}
      - alert: MusterTwoOwners
        expr: max by (job) (muster_ownership_contested) > 0
        labels: {severity: critical}
        annotations: {summary: "Another cluster uses the buckets of {{ $labels.job }}"}
      - alert: MusterLedgerBehind
        expr: muster_backup_ledger_delay_seconds > 300
        labels: {severity: warning}
        annotations: {summary: "Erasures or revocations on {{ $labels.instance }} are not recorded at the backup location"}
      - alert: MusterReadersDropped
        expr: increase(muster_edge_slow_total[5m]) > 5 + muster_edge_conns / 100
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is disconnecting clients that read too slowly"}
      - alert: MusterConnectsWaiting
        expr: muster_edge_connects_waiting > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Clients are connecting to {{ $labels.instance }} faster than it can admit them"}
      - alert: MusterOverloaded
        expr: rate(muster_edge_shed_total[1m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is overloaded and rejects commands"}
      - alert: MusterConnectionsRefused
        expr: increase(muster_refused_connections_total[5m]) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is low on file descriptors and refusing connections ({{ $labels.port }})"}
      - alert: MusterMemoryFull
        expr: max_over_time(muster_memory_full[5m]) > 0
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} is near its memory limit"}
  - name: muster-outward
    rules:
      - alert: MusterWebhookBehind
        expr: muster_hooks_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Webhook delivery from {{ $labels.instance }} is more than 5 minutes behind"}
      - alert: MusterWebPushBehind
        expr: muster_webpush_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Web Push delivery from {{ $labels.instance }} to {{ $labels.service }} is more than 5 minutes behind"}
      - alert: MusterWebPushRejected
        expr: >
          sum by (service) (increase(muster_webpush_pushes_total{outcome=~"refused|failed"}[15m]))
          > 2 + 0.2 * sum by (service) (increase(muster_webpush_pushes_total{outcome=~"sent|refused|failed"}[15m]))
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "More than 20% of the Web Push notifications to {{ $labels.service }} are rejected or fail"}
      - alert: MusterPushMisconfigured
        expr: >
          sum by (service) (increase(muster_nativepush_setup_errors_total[30m])) > 0
          or sum by (service) (increase(muster_webpush_setup_errors_total[30m])) > 0
        labels: {severity: warning}
        annotations: {summary: "Some devices get no push notifications from {{ $labels.service }}, probably because of its configuration"}
      - alert: MusterNativePushStopped
        expr: muster_nativepush_stopped == 1
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "{{ $labels.instance }} sends no push notifications for {{ $labels.service }}, because its key or options were rejected"}
      - alert: MusterNativePushBehind
        expr: muster_nativepush_lag_seconds > 300
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Push delivery from {{ $labels.instance }} for {{ $labels.service }} is more than 5 minutes behind"}
      - alert: MusterNativePushRejected
        expr: >
          sum by (service) (increase(muster_nativepush_pushes_total{outcome=~"bad_token|refused|failed"}[15m]))
          > 2 + 0.2 * sum by (service) (increase(muster_nativepush_pushes_total{outcome=~"sent|bad_token|refused|failed"}[15m]))
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "More than 20% of the push notifications for {{ $labels.service }} are rejected or fail"}
      - alert: MusterFileStoreFailing
        expr: increase(muster_files_operations_total{outcome="error"}[5m]) > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The operation {{ $labels.operation }} on the file store keeps failing on {{ $labels.instance }}"}
      - alert: MusterFileStoreProblem
        expr: muster_files_store_problem > 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "The probe of the file store on {{ $labels.instance }} reports {{ $labels.cause }}"}
      - alert: MusterSettingsDiffer
        expr: max by (job, setting) (muster_setting_differs) > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The setting {{ $labels.setting }} differs between nodes; run muster cluster"}
      - alert: MusterReloadFailed
        expr: muster_reload_failed > 0
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} could not reload its configuration, and still uses its old keys"}
      - alert: MusterLogDropped
        expr: increase(muster_log_dropped_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} is dropping log lines because the log collector is too slow"}
  - name: muster-faults
    rules:
      - alert: MusterDataLost
        expr: muster_core_resume_ahead_total > 0
        labels: {severity: critical}
        annotations: {summary: "Acknowledged outbox entries were lost on {{ $labels.instance }}"}
      - alert: MusterLobbyBroken
        expr: muster_lobby_broken_total > 0 or muster_core_listed_without_lobby_total > 0
        labels: {severity: warning}
        annotations: {summary: "A lobby on {{ $labels.instance }} violated an invariant"}
      - alert: MusterGhosts
        expr: muster_audit_findings > 0
        for: 15m
        labels: {severity: warning}
        annotations: {summary: "The ghost audit on {{ $labels.instance }} found {{ $value }} users with incorrect presence ({{ $labels.kind }})"}
      - alert: MusterPanics
        expr: increase(muster_core_panics_total[10m]) > 0
          or increase(muster_edge_panics_total[10m]) > 0
          or increase(muster_api_panics_total[10m]) > 0
        labels: {severity: warning}
        annotations: {summary: "{{ $labels.instance }} recovered from a panic"}
