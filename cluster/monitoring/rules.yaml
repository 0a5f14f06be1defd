# Alerts for Prometheus. docs/operating/troubleshooting.md says for each what to do.
#
# prometheus.yml: a job for each cluster, with all of its nodes.
#
#   rule_files: [/usr/share/doc/gala/examples/rules.yaml]
#   scrape_configs:
#     - job_name: gala
#       static_configs: [{targets: ["127.0.0.1:7001"]}]
groups:
  - name: gala
    rules:
      - alert: GalaMoneyDoesNotAddUp
        expr: max by (job) (gala_verification_breaches) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} ledger invariants are violated in {{ $labels.job }}"
      - alert: GalaMoneyNotVerified
        expr: time() - max by (job) (max_over_time(gala_verification_timestamp_seconds[3d])) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "The ledger of {{ $labels.job }} has not been verified for two days"
      - alert: GalaNoLeader
        # All scraped nodes must agree. An isolated node triggers GalaNodeNotReady instead.
        expr: min by (job) (gala_partitions_leaderless) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have no leader: their keys cannot be read or written"
      - alert: GalaNodeNotReady
        expr: gala_ready == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is not ready"
      - alert: GalaNodesDown
        expr: max by (job) (gala_nodes_down) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} nodes of {{ $labels.job }} are down"
      - alert: GalaPartitionsUnderreplicated
        expr: max by (job) (gala_partitions_underreplicated) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} partitions of {{ $labels.job }} have too few working voters"
      - alert: GalaReplicasDamaged
        expr: gala_replicas_damaged > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} replicas on {{ $labels.instance }} are damaged"
      - alert: GalaTablesDamaged
        expr: gala_engine_damaged_tables > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $value }} tables on {{ $labels.instance }} are damaged"
      - alert: GalaDiskLow
        expr: gala_disk_free_bytes and gala_disk_level >= 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left"
      - alert: GalaDiskTight
        expr: gala_disk_level == 2
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} has no disk space for applications' new data"
      - alert: GalaDiskFull
        expr: gala_disk_full > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} rejects writes for lack of disk space"
      - alert: GalaClockUnconfirmed
        expr: max by (job) (gala_clock_unconfirmed) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The clocks are far ahead of cluster time, and timers wait for a confirmation
      - alert: GalaClockSkew
        expr: abs(gala_clock_skew_seconds) > 60
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The clock of {{ $labels.instance }} differs from cluster time by {{ $value | humanizeDuration }}"
      - alert: GalaSlowDisk
        expr: histogram_quantile(0.99, sum by (job, instance, le) (rate(gala_log_sync_seconds_bucket[5m]))) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The p99 log sync latency of {{ $labels.instance }} is {{ $value | humanizeDuration }}"
      - alert: GalaNodeStalling
        expr: gala_node_stalling > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot keep up with its load"
      - alert: GalaJobsGivenUp
        expr: sum by (job) (gala_jobs_dead) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} jobs of {{ $labels.job }} are dead"
      - alert: GalaJobsWait
        expr: max by (job) (gala_jobs_overdue_seconds) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "A job of {{ $labels.job }} is overdue by {{ $value | humanizeDuration }}"
      - alert: GalaPaymentsWait
        expr: sum by (job) (gala_top_ups_processing) > 20
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} top-ups of {{ $labels.job }} are waiting for the payment gateway"
      - alert: GalaGatewayRefuses
        expr: sum by (job, class) (increase(gala_gateway_errors_total{class=~"key-refused|account-refused|wrong-mode|checkout-refused|amount-mismatch"}[15m])) > 0
        labels: {severity: critical}
        annotations:
          summary: "The payment gateway refuses payments of {{ $labels.job }}: {{ $labels.class }}"
      - alert: GalaWrongMode
        expr: gala_gateway_mode_mismatch > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} refuses payments: its gateway does not have the ledger's mode"
      - alert: GalaLedgerDiffers
        expr: max by (job, kind) (gala_reconciliation_differences) > 0
        for: 15m
        labels: {severity: critical}
        annotations:
          summary: "The ledger of {{ $labels.job }} differs from the payment gateway: {{ $labels.kind }}"
      - alert: GalaReconciliationFails
        expr: max by (job) (gala_reconciliation_failing) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} cannot read the payment gateway's balance transactions"
      - alert: GalaCardTesting
        expr: sum by (job, event) (increase(gala_event_card_declines_total[10m])) > 30
        labels: {severity: warning}
        annotations:
          summary: "Many cards are declined for event {{ $labels.event }} of {{ $labels.job }}"
      - alert: GalaMailWaits
        expr: max by (job) (gala_mail_waiting_seconds) > 1800
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Mail of {{ $labels.job }} has waited for {{ $value | humanizeDuration }}"
      - alert: GalaBackupMissing
        expr: |
          min by (job) (gala_backup_age_seconds) > 2 * 86400
            or count by (job) (gala_verification_timestamp_seconds) * 0 unless on (job) gala_backup_age_seconds
        for: 1d
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no recent backup"
      - alert: GalaBackupLags
        expr: min by (job) (gala_backup_lag_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "The continuous backup of {{ $labels.job }} is {{ $value | humanizeDuration }} behind"
      - alert: GalaBackupDamaged
        expr: max by (job) (gala_backup_destinations{state="damaged"}) > 0
        labels: {severity: warning}
        annotations:
          summary: "A destination of the continuous backup of {{ $labels.job }} is damaged"
      - alert: GalaBackupUnverified
        expr: min by (job) (gala_backup_destinations{state="unverified"}) > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "A destination of the continuous backup of {{ $labels.job }} has not been read back"
      - alert: GalaOverloaded
        expr: |
          sum by (job) (rate(gala_http_requests_total{status="503", route!="/readyz"}[5m]))
            / sum by (job) (rate(gala_http_requests_total{route!="/readyz"}[5m])) > 0.01
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} refuses {{ $value | humanizePercentage }} of all requests"
      - alert: GalaConnectionsRefused
        expr: rate(gala_http_connections_refused_total[5m]) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} is at its HTTP connection limit"
      - alert: GalaCertificateEnds
        expr: gala_certificate_end_timestamp_seconds - time() < 21 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.setting }} of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}"
      - alert: GalaNamespaceNearQuota
        expr: |
          max by (job, namespace) (gala_namespace_used_bytes / gala_namespace_quota_bytes) >= 0.8
            unless max by (job, namespace) (gala_namespace_used_bytes / gala_namespace_quota_bytes) >= 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} of {{ $labels.job }} uses {{ $value | humanizePercentage }} of its quota"
      - alert: GalaNamespaceOverQuota
        expr: max by (job, namespace) (gala_namespace_used_bytes / gala_namespace_quota_bytes) >= 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "Namespace {{ $labels.namespace }} of {{ $labels.job }} is over its quota, and refuses new data"
      - alert: GalaNamespaceWaits
        expr: max by (job, namespace) (gala_namespace_waiting) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} of {{ $labels.job }} grants no lease or lock after a restore or recovery"
      - alert: GalaNamespaceShed
        expr: sum by (job, namespace) (rate(gala_namespace_requests_shed_total[5m])) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Namespace {{ $labels.namespace }} of {{ $labels.job }} has {{ $value | humanize }} requests a second refused"
