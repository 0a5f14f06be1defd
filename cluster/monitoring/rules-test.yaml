# promtool test rules rules-test.yaml: each alert fires when it should, and not before.
rule_files: [rules.yaml]
evaluation_interval: 30s
tests:
  - name: a sound cluster of three nodes
    interval: 30s
    input_series:
      - {series: 'gala_ready{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_ready{job="gala", instance="b"}', values: '0x5 1x300'}
      - {series: 'gala_nodes_down{job="gala", instance="a"}', values: '1x5 0x300'}
      - {series: 'gala_partitions_leaderless{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_partitions_leaderless{job="gala", instance="b"}', values: '17x300'}
      - {series: 'gala_verification_breaches{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_verification_timestamp_seconds{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_partitions_underreplicated{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_replicas_damaged{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_engine_damaged_tables{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_node_stalling{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_disk_full{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_disk_level{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_disk_free_bytes{job="gala", instance="a"}', values: '8589934592x300'}
      - {series: 'gala_clock_unconfirmed{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_clock_skew_seconds{job="gala", instance="a"}', values: '-3x300'}
      - {series: 'gala_log_sync_seconds_bucket{job="gala", instance="a", le="0.065536"}', values: '0+1000x300'}
      - {series: 'gala_log_sync_seconds_bucket{job="gala", instance="a", le="+Inf"}', values: '0+1001x300'}
      - {series: 'gala_jobs_dead{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_jobs_overdue_seconds{job="gala", instance="a"}', values: '50x300'}
      - {series: 'gala_top_ups_processing{job="gala", instance="a"}', values: '20x300'}
      - {series: 'gala_http_requests_total{job="gala", route="/readyz", status="503"}', values: '0+100x300'}
      - {series: 'gala_http_requests_total{job="gala", route="/v1/events", status="503"}', values: '0+1x300'}
      - {series: 'gala_http_requests_total{job="gala", route="/v1/events", status="200"}', values: '0+1000x300'}
      - {series: 'gala_http_connections_refused_total{job="gala", instance="a"}', values: '7x300'}
      - {series: 'gala_gateway_errors_total{job="gala", instance="a", class="key-refused"}', values: '3x300'}
      - {series: 'gala_gateway_mode_mismatch{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_reconciliation_differences{job="gala", instance="a", kind="unmatched"}', values: '1x10 0x300'}
      - {series: 'gala_reconciliation_failing{job="gala", instance="a"}', values: '1x10 0x300'}
      - {series: 'gala_event_card_declines_total{job="gala", instance="a", event="7"}', values: '0+1x300'}
      - {series: 'gala_mail_waiting_seconds{job="gala", instance="a"}', values: '900x300'}
      # 22 days.
      - {series: 'gala_certificate_end_timestamp_seconds{job="gala", instance="a", setting="node.certificate"}', values: '1900800+30x300'}
    alert_rule_test:
      - {eval_time: 2h, alertname: GalaMoneyDoesNotAddUp}
      - {eval_time: 2h, alertname: GalaMoneyNotVerified}
      - {eval_time: 2h, alertname: GalaNoLeader}
      - {eval_time: 2h, alertname: GalaNodeNotReady}
      - {eval_time: 2h, alertname: GalaNodesDown}
      - {eval_time: 2h, alertname: GalaPartitionsUnderreplicated}
      - {eval_time: 2h, alertname: GalaReplicasDamaged}
      - {eval_time: 2h, alertname: GalaTablesDamaged}
      - {eval_time: 2h, alertname: GalaDiskLow}
      - {eval_time: 2h, alertname: GalaDiskTight}
      - {eval_time: 2h, alertname: GalaDiskFull}
      - {eval_time: 2h, alertname: GalaClockUnconfirmed}
      - {eval_time: 2h, alertname: GalaClockSkew}
      - {eval_time: 2h, alertname: GalaSlowDisk}
      - {eval_time: 2h, alertname: GalaNodeStalling}
      - {eval_time: 2h, alertname: GalaJobsGivenUp}
      - {eval_time: 2h, alertname: GalaJobsWait}
      - {eval_time: 2h, alertname: GalaPaymentsWait}
      - {eval_time: 2h, alertname: GalaGatewayRefuses}
      - {eval_time: 2h, alertname: GalaWrongMode}
      - {eval_time: 2h, alertname: GalaLedgerDiffers}
      - {eval_time: 2h, alertname: GalaReconciliationFails}
      - {eval_time: 2h, alertname: GalaCardTesting}
      - {eval_time: 2h, alertname: GalaMailWaits}
      - {eval_time: 2h, alertname: GalaOverloaded}
      - {eval_time: 2h, alertname: GalaConnectionsRefused}
      - {eval_time: 2h, alertname: GalaCertificateEnds}

  - name: everything is wrong
    interval: 30s
    input_series:
      - {series: 'gala_ready{job="gala", instance="a"}', values: '0x300'}
      - {series: 'gala_nodes_down{job="gala", instance="a"}', values: '2x300'}
      - {series: 'gala_partitions_leaderless{job="gala", instance="a"}', values: '3x300'}
      - {series: 'gala_partitions_leaderless{job="gala", instance="b"}', values: '17x300'}
      - {series: 'gala_verification_breaches{job="gala", instance="a"}', values: '0x10 4x300'}
      - {series: 'gala_partitions_underreplicated{job="gala", instance="a"}', values: '5x300'}
      - {series: 'gala_replicas_damaged{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_engine_damaged_tables{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_node_stalling{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_disk_full{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_disk_level{job="gala", instance="a"}', values: '2x300'}
      - {series: 'gala_disk_free_bytes{job="gala", instance="a"}', values: '471859200x300'}
      - {series: 'gala_clock_unconfirmed{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_clock_skew_seconds{job="gala", instance="a"}', values: '-120x300'}
      - {series: 'gala_log_sync_seconds_bucket{job="gala", instance="a", le="0.262144"}', values: '0+900x300'}
      - {series: 'gala_log_sync_seconds_bucket{job="gala", instance="a", le="0.524288"}', values: '0+1000x300'}
      - {series: 'gala_log_sync_seconds_bucket{job="gala", instance="a", le="+Inf"}', values: '0+1000x300'}
      - {series: 'gala_jobs_dead{job="gala", instance="a"}', values: '2x300'}
      - {series: 'gala_jobs_dead{job="gala", instance="b"}', values: '3x300'}
      - {series: 'gala_jobs_overdue_seconds{job="gala", instance="a"}', values: '0+30x300'}
      - {series: 'gala_top_ups_processing{job="gala", instance="a"}', values: '21x300'}
      - {series: 'gala_gateway_errors_total{job="gala", instance="a", class="key-refused"}', values: '0+1x300'}
      - {series: 'gala_gateway_mode_mismatch{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_reconciliation_differences{job="gala", instance="a", kind="unmatched"}', values: '1x300'}
      - {series: 'gala_reconciliation_failing{job="gala", instance="a"}', values: '1x300'}
      - {series: 'gala_event_card_declines_total{job="gala", instance="a", event="7"}', values: '0+2x300'}
      - {series: 'gala_mail_waiting_seconds{job="gala", instance="a"}', values: '3600x300'}
      - {series: 'gala_http_requests_total{job="gala", route="/v1/events", status="503"}', values: '0+500x300'}
      - {series: 'gala_http_requests_total{job="gala", route="/v1/events", status="200"}', values: '0+500x300'}
      - {series: 'gala_http_connections_refused_total{job="gala", instance="a"}', values: '0+1x300'}
      - {series: 'gala_certificate_end_timestamp_seconds{job="gala", instance="a", setting="node.certificate"}', values: '872400x300'}
    alert_rule_test:
      - eval_time: 2h
        alertname: GalaMoneyDoesNotAddUp
        exp_alerts:
          - exp_labels: {job: gala, severity: critical}
            exp_annotations: {summary: 4 ledger invariants are violated in gala}
      - eval_time: 2h
        alertname: GalaNoLeader
        exp_alerts:
          - exp_labels: {job: gala, severity: critical}
            exp_annotations: {summary: "3 partitions of gala have no leader: their keys cannot be read or written"}
      - eval_time: 2h
        alertname: GalaNodeNotReady
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: a is not ready}
      - eval_time: 2h
        alertname: GalaNodesDown
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: 2 nodes of gala are down}
      - eval_time: 2h
        alertname: GalaPartitionsUnderreplicated
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: 5 partitions of gala have too few working voters}
      - eval_time: 2h
        alertname: GalaReplicasDamaged
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: critical}
            exp_annotations: {summary: 1 replicas on a are damaged}
      - eval_time: 2h
        alertname: GalaTablesDamaged
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: critical}
            exp_annotations: {summary: 1 tables on a are damaged}
      - eval_time: 2h
        alertname: GalaDiskLow
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: a has 450MiB of disk space left}
      - eval_time: 2h
        alertname: GalaDiskTight
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: critical}
            exp_annotations: {summary: "a has no disk space for applications' new data"}
      - eval_time: 2h
        alertname: GalaDiskFull
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: critical}
            exp_annotations: {summary: a rejects writes for lack of disk space}
      - eval_time: 2h
        alertname: GalaClockUnconfirmed
        exp_alerts:
          - exp_labels: {job: gala, severity: critical}
            exp_annotations: {summary: "The clocks are far ahead of cluster time, and timers wait for a confirmation"}
      - eval_time: 2h
        alertname: GalaClockSkew
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: The clock of a differs from cluster time by 2m 0s}
      - eval_time: 2h
        alertname: GalaNodeStalling
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: a cannot keep up with its load}
      - eval_time: 2h
        alertname: GalaSlowDisk
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: The p99 log sync latency of a is 498.1ms}
      - eval_time: 2h
        alertname: GalaJobsGivenUp
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: 5 jobs of gala are dead}
      - eval_time: 2h
        alertname: GalaJobsWait
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: A job of gala is overdue by 2h 0m 0s}
      - eval_time: 2h
        alertname: GalaPaymentsWait
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: 21 top-ups of gala are waiting for the payment gateway}
      - eval_time: 2h
        alertname: GalaGatewayRefuses
        exp_alerts:
          - exp_labels: {job: gala, class: "key-refused", severity: critical}
            exp_annotations: {summary: "The payment gateway refuses payments of gala: key-refused"}
      - eval_time: 2h
        alertname: GalaWrongMode
        exp_alerts:
          - exp_labels: {job: gala, instance: "a", severity: critical}
            exp_annotations: {summary: "a refuses payments: its gateway does not have the ledger's mode"}
      - eval_time: 2h
        alertname: GalaLedgerDiffers
        exp_alerts:
          - exp_labels: {job: gala, kind: "unmatched", severity: critical}
            exp_annotations: {summary: "The ledger of gala differs from the payment gateway: unmatched"}
      - eval_time: 2h
        alertname: GalaReconciliationFails
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: "gala cannot read the payment gateway's balance transactions"}
      - eval_time: 2h
        alertname: GalaCardTesting
        exp_alerts:
          - exp_labels: {job: gala, event: "7", severity: warning}
            exp_annotations: {summary: "Many cards are declined for event 7 of gala"}
      - eval_time: 2h
        alertname: GalaMailWaits
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: "Mail of gala has waited for 1h 0m 0s"}
      - eval_time: 2h
        alertname: GalaOverloaded
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: gala refuses 50% of all requests}
      - eval_time: 2h
        alertname: GalaConnectionsRefused
        exp_alerts:
          - exp_labels: {job: gala, instance: a, severity: warning}
            exp_annotations: {summary: a is at its HTTP connection limit}
      - eval_time: 2h
        alertname: GalaCertificateEnds
        exp_alerts:
          - exp_labels: {job: gala, instance: a, setting: node.certificate, severity: warning}
            exp_annotations: {summary: node.certificate of a expires in 10d 0h 20m 0s}

  - name: verified once, and never again
    interval: 1h
    input_series:
      - {series: 'gala_verification_timestamp_seconds{job="gala", instance="a"}', values: '3600x4 0x100'}
    alert_rule_test:
      - {eval_time: 49h, alertname: GalaMoneyNotVerified}
      - eval_time: 51h
        alertname: GalaMoneyNotVerified
        exp_alerts:
          - exp_labels: {job: gala, severity: warning}
            exp_annotations: {summary: The ledger of gala has not been verified for two days}

  - name: a continuous backup that keeps up, and one whose destination is down
    interval: 1m
    input_series:
      - {series: 'gala_backup_lag_seconds{job="current", instance="a"}', values: '8x20'}
      - {series: 'gala_backup_lag_seconds{job="down", instance="a"}', values: '0+60x20'}
    alert_rule_test:
      - {eval_time: 10m, alertname: GalaBackupLags}
      - eval_time: 12m
        alertname: GalaBackupLags
        exp_alerts:
          - exp_labels: {job: down, severity: warning}
            exp_annotations: {summary: The continuous backup of down is 12m 0s behind}

  - name: a destination that is damaged for a moment, and one that stays unverified
    interval: 1m
    input_series:
      - {series: 'gala_backup_destinations{job="cut", instance="a", state="damaged"}', values: '0 0 1 0x400'}
      - {series: 'gala_backup_destinations{job="cut", instance="a", state="unverified"}', values: '1x30 0x400'}
      - {series: 'gala_backup_destinations{job="unread", instance="a", state="unverified"}', values: '1x400'}
    alert_rule_test:
      - eval_time: 2m
        alertname: GalaBackupDamaged
        exp_alerts:
          - exp_labels: {job: cut, severity: warning}
            exp_annotations: {summary: A destination of the continuous backup of cut is damaged}
      - {eval_time: 4m, alertname: GalaBackupDamaged}
      - {eval_time: 5h, alertname: GalaBackupUnverified}
      - eval_time: 6h10m
        alertname: GalaBackupUnverified
        exp_alerts:
          - exp_labels: {job: unread, severity: warning}
            exp_annotations: {summary: A destination of the continuous backup of unread has not been read back}

  - name: a fresh backup, an old one, and none
    interval: 1m
    input_series:
      - {series: 'gala_verification_timestamp_seconds{job="fresh", instance="a"}', values: '0x1600'}
      - {series: 'gala_backup_age_seconds{job="fresh", instance="a"}', values: '3600x1600'}
      - {series: 'gala_backup_age_seconds{job="old", instance="a"}', values: '200000+60x1600'}
      - {series: 'gala_verification_timestamp_seconds{job="none", instance="a"}', values: '0x1600'}
    alert_rule_test:
      - {eval_time: 23h, alertname: GalaBackupMissing}
      - eval_time: 25h
        alertname: GalaBackupMissing
        exp_alerts:
          - exp_labels: {job: none, severity: warning}
            exp_annotations: {summary: none has no recent backup}
          - exp_labels: {job: old, severity: warning}
            exp_annotations: {summary: old has no recent backup}

  - name: a sound namespace, one near its quota, and one in trouble
    interval: 1m
    input_series:
      - {series: 'gala_namespace_used_bytes{job="gala", instance="a", namespace="sound"}', values: '790x20'}
      - {series: 'gala_namespace_quota_bytes{job="gala", instance="a", namespace="sound"}', values: '1000x20'}
      - {series: 'gala_namespace_waiting{job="gala", instance="a", namespace="sound"}', values: '0x20'}
      - {series: 'gala_namespace_requests_shed_total{job="gala", instance="a", namespace="sound"}', values: '0+6x20'}
      - {series: 'gala_namespace_used_bytes{job="gala", instance="a", namespace="near"}', values: '900x20'}
      - {series: 'gala_namespace_quota_bytes{job="gala", instance="a", namespace="near"}', values: '1000x20'}
      - {series: 'gala_namespace_used_bytes{job="gala", instance="a", namespace="full"}', values: '1000x20'}
      - {series: 'gala_namespace_quota_bytes{job="gala", instance="a", namespace="full"}', values: '1000x20'}
      - {series: 'gala_namespace_waiting{job="gala", instance="a", namespace="full"}', values: '1x20'}
      - {series: 'gala_namespace_requests_shed_total{job="gala", instance="a", namespace="full"}', values: '0+600x20'}
    alert_rule_test:
      - {eval_time: 14m, alertname: GalaNamespaceNearQuota}
      - eval_time: 16m
        alertname: GalaNamespaceNearQuota
        exp_alerts:
          - exp_labels: {job: gala, namespace: near, severity: warning}
            exp_annotations: {summary: Namespace near of gala uses 90% of its quota}
      - eval_time: 2m
        alertname: GalaNamespaceOverQuota
        exp_alerts:
          - exp_labels: {job: gala, namespace: full, severity: critical}
            exp_annotations: {summary: "Namespace full of gala is over its quota, and refuses new data"}
      - eval_time: 2m
        alertname: GalaNamespaceWaits
        exp_alerts:
          - exp_labels: {job: gala, namespace: full, severity: warning}
            exp_annotations: {summary: Namespace full of gala grants no lease or lock after a restore or recovery}
      - eval_time: 16m
        alertname: GalaNamespaceShed
        exp_alerts:
          - exp_labels: {job: gala, namespace: full, severity: warning}
            exp_annotations: {summary: Namespace full of gala has 10 requests a second refused}
