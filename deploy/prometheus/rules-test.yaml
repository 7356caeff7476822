# promtool test rules deploy/prometheus/rules-test.yaml
rule_files:
  - rules.yaml
evaluation_interval: 15s
tests:
  - name: a dead replica and two healthy ones
    interval: 15s
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 1x20
      - series: up{job="grove", instance="grove-2"}
        values: 1 0x19
      - series: grove_has_leader{job="grove", instance="grove-0"}
        values: 1x20
    alert_rule_test:
      - eval_time: 45s
        alertname: GroveReplicaDown
      - eval_time: 2m
        alertname: GroveReplicaDown
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-2 }
            exp_annotations:
              summary: Replica grove-2 is down.
              description: "The cluster stays available while a majority of replicas is up. Remedy: Read the replica's last log lines, which give the cause of an exit, and restart it. See docs/operations/troubleshooting.md#a-replica-exits."
      - eval_time: 2m
        alertname: GroveNoLeader
  # Three members until minute 10, then two, then five, one of which has no pod.
  - name: a member without a scrape target
    interval: 15s
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 1x120
      - series: up{job="grove", instance="grove-1"}
        values: 1x120
      - series: up{job="grove", instance="grove-2"}
        values: _x80 1x40
      - series: up{job="grove", instance="grove-3"}
        values: _x80 1x40
      - series: grove_members{job="grove", instance="grove-0"}
        values: 3x40 2x40 5x40
      - series: grove_members{job="grove", instance="grove-1"}
        values: 3x40 2x40 5x40
    alert_rule_test:
      - eval_time: 4m
        alertname: GroveReplicaMissing
      - eval_time: 8m
        alertname: GroveReplicaMissing
        exp_alerts: &one-missing
          - exp_labels: { severity: warning, job: grove }
            exp_annotations:
              summary: Fewer replicas are up than the cluster has members.
              description: "One more failure may cause a loss of quorum. Remedy: Run `grove check` to identify the missing replica. Start it, or replace it if its machine is lost."
      - eval_time: 19m
        alertname: GroveReplicaMissing
      - eval_time: 29m
        alertname: GroveReplicaMissing
        exp_alerts: *one-missing
  - name: all replicas are down
    interval: 15s
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 0x40
    alert_rule_test:
      - eval_time: 45s
        alertname: GroveClusterDown
      - eval_time: 1m
        alertname: GroveClusterDown
        exp_alerts: &cluster-down
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: No replica is up.
              description: "The cluster serves no clients, or Prometheus cannot scrape it. Remedy: Check that the replicas are running, and then Prometheus' list of targets. In Kubernetes, the NetworkPolicy must admit Prometheus (`networkPolicy.scrapers`)."
      - eval_time: 8m
        alertname: GroveReplicaMissing
  - name: all targets leave discovery for five minutes
    interval: 15s
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 1x7 stale _x19 1x10
      - series: up{job="grove", instance="grove-1"}
        values: 1x3 stale
    alert_rule_test:
      - eval_time: 2m45s
        alertname: GroveClusterDown
      - eval_time: 3m
        alertname: GroveClusterDown
        exp_alerts: *cluster-down
      - eval_time: 8m
        alertname: GroveClusterDown
  - name: no target was ever discovered
    interval: 15s
    alert_rule_test:
      - eval_time: 1m
        alertname: GroveClusterDown
        exp_alerts: *cluster-down
  - name: one of three replicas is left
    interval: 15s
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 1x40
      - series: grove_members{job="grove", instance="grove-0"}
        values: 3x40
      - series: grove_has_leader{job="grove", instance="grove-0"}
        values: 0x40
    promql_expr_test:
      - expr: count by (alertname, severity) (ALERTS)
        eval_time: 8m
        exp_samples:
          - { labels: '{alertname="GroveNoLeader", severity="critical"}', value: 1 }
  - name: denied writes among many reads, ordinary errors, and one burst of errors
    interval: 15s
    input_series:
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="session", operation="SetData", result="NOAUTH"}
        values: 0+10x40
      - series: grove_requests_total{job="grove", instance="grove-1", protocol="grpc", operation="SetData", result="OK"}
        values: 0+10x40
      - series: grove_requests_total{job="grove", instance="grove-1", protocol="grpc", operation="SetData", result="BADVERSION"}
        values: 0+20x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="session", operation="GetData", result="OK"}
        values: 0+90000x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="session", operation="GetData", result="NOAUTH"}
        values: 0+10x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="zookeeper", operation="Exists", result="NONODE"}
        values: 0+500x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="zookeeper", operation="Create", result="NODEEXISTS"}
        values: 0+500x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="session", operation="Delete", result="CONNECTIONLOSS"}
        values: 0 500x40
      - series: grove_requests_total{job="grove", instance="grove-0", protocol="grpc", operation="Watch", result="CONNECTIONLOSS"}
        values: 0+5x40
    alert_rule_test:
      - eval_time: 8m
        alertname: GroveRequestsFailing
      - eval_time: 9m
        alertname: GroveRequestsFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, operation: SetData, result: NOAUTH }
            exp_annotations:
              summary: 25% of SetData requests fail with NOAUTH.
              description: "More than 5% of the operation's requests fail with this error, continuously or in bursts up to five minutes apart. For the errors that do not count, see docs/operations/monitoring.md#requests. Remedy: Look up the error in docs/reference/errors.md. grove_requests_total shows the protocol and the replica, and `grove top` shows the busiest clients."
  - name: jobs whose writes all fail, every three and every five minutes
    interval: 15s
    input_series:
      - series: grove_requests_total{job="grove", operation="SetData", result="NOAUTH"}
        values: 0x11 200x11 400x11 600x11 800x11 1000x11
      - series: grove_requests_total{job="grove", operation="Create", result="NOAUTH"}
        values: 0x11 200x19 400x19 600x19
    promql_expr_test:
      - expr: count(ALERTS{alertname="GroveRequestsFailing", alertstate="firing"})
        eval_time: 15m
        exp_samples:
          - { labels: "{}", value: 2 }
  - name: no replica has a leader
    interval: 15s
    input_series:
      - series: grove_has_leader{job="grove", instance="grove-0"}
        values: 1 0x9
      - series: grove_has_leader{job="grove", instance="grove-1"}
        values: 0x10
    alert_rule_test:
      - eval_time: 1m
        alertname: GroveNoLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: The cluster has no leader.
              description: "Writes and session renewals are failing. Remedy: Check whether a majority of replicas is running and can reach each other on the peer port. See docs/operations/troubleshooting.md#no-leader."
  - name: a replica whose state differs
    interval: 1m
    input_series:
      - series: grove_digest_differences_total{job="grove", instance="grove-0"}
        values: 0x5 1x20
      - series: grove_digest_differences_total{job="grove", instance="grove-1"}
        values: 0x25
    alert_rule_test:
      - eval_time: 4m
        alertname: GroveReplicasDiffer
      - eval_time: 10m
        alertname: GroveReplicasDiffer
        exp_alerts:
          - exp_labels: { severity: critical, job: grove, instance: grove-0 }
            exp_annotations:
              summary: The state of grove-0 differs from that of a peer at the same zxid.
              description: "This indicates faulty memory or a bug in Grove. A replica that disagrees with a majority, or with a replay of its own log, exits and is rebuilt when it restarts. If neither check decides, both replicas keep running. Remedy: Save the replicas' logs, and follow docs/operations/troubleshooting.md#replicas-have-different-data."
  - name: a disk that fills up
    interval: 1m
    input_series:
      - series: grove_disk_free_bytes{job="grove", instance="grove-0"}
        values: 4096 1024x10
      - series: grove_disk_reserve_bytes{job="grove", instance="grove-0"}
        values: 400x10
      - series: grove_memory_bytes{job="grove", instance="grove-0"}
        values: 300x10
      - series: grove_disk_low{job="grove", instance="grove-0"}
        values: 0 0 0 0 1x10
    alert_rule_test:
      - eval_time: 3m
        alertname: GroveDiskFilling
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: The data volume of grove-0 has 1kiB left.
              description: "Free space is below twice --disk-reserve-bytes plus the next snapshot, which is estimated by grove_memory_bytes. Remedy: Expand the volume or delete unneeded data."
      - eval_time: 3m
        alertname: GroveDiskLow
        exp_alerts: []
      - eval_time: 6m
        alertname: GroveDiskLow
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: The disk of grove-0 is nearly full.
              description: "The cluster keeps working while a majority of replicas has free space. At half of the disk reserve, this replica stops accepting log entries and serving clients until space is freed. Remedy: Expand the volume or delete unneeded data. The replica then catches up automatically."
  - name: memory that fills up
    interval: 1m
    input_series:
      - series: grove_memory_bytes{job="grove", instance="grove-0"}
        values: 700 900x4 1000x10
      - series: grove_memory_max_bytes{job="grove", instance="grove-0"}
        values: 1000x15
      - series: grove_memory_bytes{job="grove", instance="grove-1"}
        values: 900x15
      - series: grove_memory_max_bytes{job="grove", instance="grove-1"}
        values: 0x15
      - series: grove_refused_for_memory{job="grove", instance="grove-0"}
        values: 0x4 1x10
      - series: grove_refused_for_memory{job="grove", instance="grove-1"}
        values: 0x4 1x10
      - series: grove_refused_for_disk{job="grove", instance="grove-0"}
        values: 0x15
    alert_rule_test:
      - eval_time: 3m
        alertname: GroveMemoryFilling
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: Data uses 900B of memory on grove-0, more than 80% of the limit.
              description: "At the limit, the entire cluster refuses writes that grow the data. Remedy: Delete unneeded data or give all replicas more memory."
      - eval_time: 3m
        alertname: GroveWritesRefused
        exp_alerts: []
      - eval_time: 7m
        alertname: GroveWritesRefused
        exp_alerts:
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: The cluster refuses writes that grow its data.
              description: "A replica has reached its memory limit, or too few replicas have free disk space. Deletes, locks and queue takes still work, and writes resume automatically once space is freed. Remedy: Check /readyz on any replica for the cause and the affected replicas. Delete data, or add memory or disk space."
  - name: a slow disk
    interval: 1m
    input_series:
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-0", le="0.1"}
        values: 0+90x20
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-0", le="0.25"}
        values: 0+100x20
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-0", le="+Inf"}
        values: 0+100x20
    alert_rule_test:
      - eval_time: 15m
        alertname: GroveSlowDisk
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: The p99 fsync latency on grove-0 is above 100 ms.
              description: "Every write waits for an fsync on a majority of replicas, so slow disks increase write latency. Remedy: Move other I/O off the disk, or move the data directory to a faster one."
  - name: a pause of the process, which shows as lag or as a failed scrape, is not a stall of the disk
    interval: 1m
    input_series:
      - series: grove_fsync_seconds_count{job="grove", instance="grove-0"}
        values: 0+100x20
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-0", le="2.5"}
        values: 0+100x4 499+100x15
      - series: grove_event_loop_lag_max_seconds{job="grove", instance="grove-0"}
        values: 0x4 3 0x14
      - series: grove_fsync_seconds_count{job="grove", instance="grove-1"}
        values: 0+100x3 stale 500+100x15
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-1", le="2.5"}
        values: 0+100x3 stale 499+100x15
      - series: up{job="grove", instance="grove-1"}
        values: 1x3 0 1x15
    alert_rule_test:
      - eval_time: 6m
        alertname: GroveDiskStalled
      - eval_time: 12m
        alertname: GroveDiskStalled
  - name: the disk stalls once
    interval: 1m
    input_series:
      - series: up{job="grove", instance="grove-0"}
        values: 1x20
      - series: grove_fsync_seconds_count{job="grove", instance="grove-0"}
        values: 0+100x20
      - series: grove_fsync_seconds_bucket{job="grove", instance="grove-0", le="2.5"}
        values: 0+100x4 499+100x15
    alert_rule_test:
      - eval_time: 4m
        alertname: GroveDiskStalled
      - eval_time: 6m
        alertname: GroveDiskStalled
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: An fsync on grove-0 took over 2.5 s in the last 10 minutes.
              description: "The other replicas commit without this disk, but one more slow disk would stop all writes. Remedy: Check the volume and the node's kernel log."
      - eval_time: 16m
        alertname: GroveDiskStalled
  - name: the disk hangs
    interval: 15s
    input_series:
      - series: grove_disk_waiting_seconds{job="grove", instance="grove-0"}
        values: 0 0.3 0 0.2 0 10 25 40
      - series: grove_disk_waiting_seconds{job="grove", instance="grove-1"}
        values: 0 8 0 0 0 0 0 0
    alert_rule_test:
      - eval_time: 30s
        alertname: GroveDiskHangs
      - eval_time: 1m30s
        alertname: GroveDiskHangs
        exp_alerts:
          - exp_labels: { severity: critical, job: grove, instance: grove-0 }
            exp_annotations:
              summary: The disk of grove-0 has not completed a write for 25s.
              description: "A write has been waiting for over 5 s. The replica cannot acknowledge writes or remain leader, and exits if the disk returns an error. Remedy: Check the volume and the node's kernel log."
  - name: a replica that is not ready
    interval: 30s
    input_series:
      - series: grove_ready{job="grove", instance="grove-0"}
        values: 1 0x10
      - series: grove_ready{job="grove", instance="grove-1"}
        values: 1 0 0 1x10
    alert_rule_test:
      - eval_time: 4m
        alertname: GroveNotReady
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: Replica grove-0 is running but not ready.
              description: "The replica has no leader, is catching up, is rebuilding its state, or has a disk that does not respond. Remedy: Check /readyz for the reason. See docs/operations/troubleshooting.md#a-replica-disconnects-its-clients."
  # Scraped every 14 s and evaluated every 15 s, so that `increase` extrapolates beyond its samples.
  - name: two rolling restarts
    interval: 14s
    input_series:
      # Each of the three restarts changes the leader and resets that replica's counter to 0.
      - series: grove_leader_changes_total{job="grove", instance="grove-0"}
        values: 0x30 1x3 2x3 3x10 4x3 5x3 6x100
      - series: grove_leader_changes_total{job="grove", instance="grove-1"}
        values: 0x30 1x3 0x3 1x10 2x3 0x3 1x100
    alert_rule_test:
      - eval_time: 15m
        alertname: GroveLeaderUnstable
      - eval_time: 18m
        alertname: GroveLeaderUnstable
  - name: frequent leader changes
    interval: 14s
    input_series:
      - series: grove_leader_changes_total{job="grove", instance="grove-0"}
        values: 0x30 1 2 3 4 5 6 7x100
    alert_rule_test:
      - eval_time: 15m
        alertname: GroveLeaderUnstable
        exp_alerts:
          - exp_labels: { severity: warning, job: grove }
            exp_annotations:
              summary: The leader changed more than six times in 15 minutes.
              description: "Writes pause during each election. Remedy: Check for a slow disk (grove_fsync_seconds), CPU starvation (grove_event_loop_lag_p99_seconds) and packet loss."
  - name: ten sessions expire, and later eleven
    interval: 14s
    input_series:
      - series: grove_sessions_expired_total{job="grove", instance="grove-0"}
        values: 0x30 10x50 21x30
    alert_rule_test:
      - eval_time: 9m
        alertname: GroveSessionsExpiring
      - eval_time: 21m
        alertname: GroveSessionsExpiring
        exp_alerts:
          - exp_labels: { severity: info, job: grove }
            exp_annotations:
              summary: More than ten sessions expired within 5 minutes.
              description: "Their ephemeral znodes were deleted and their locks released. The clients crashed or could not reach any replica. Remedy: Check the clients, their network, and the replicas' grove_event_loop_lag_p99_seconds."
  - name: one replica with apply lag and one with event loop lag
    interval: 30s
    input_series:
      - series: grove_commit_index{job="grove", instance="grove-0"}
        values: 50000x20
      - series: grove_applied_index{job="grove", instance="grove-0"}
        values: 39000x20
      - series: grove_commit_index{job="grove", instance="grove-1"}
        values: 50000x20
      - series: grove_applied_index{job="grove", instance="grove-1"}
        values: 40000x20
      - series: grove_event_loop_lag_p99_seconds{job="grove", instance="grove-0"}
        values: 0.1x20
      - series: grove_event_loop_lag_p99_seconds{job="grove", instance="grove-1"}
        values: 0.25x20
    alert_rule_test:
      - eval_time: 2m
        alertname: GroveApplyBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0 }
            exp_annotations:
              summary: grove-0 has not applied 11000 committed entries.
              description: "The replica is more than 10,000 entries behind. If the lag exceeds --lag-max-ms, its local reads wait and it sends its clients away. Remedy: Check the replica for CPU starvation (grove_event_loop_lag_p99_seconds), and run `grove top` to find the busiest clients."
      - eval_time: 4m
        alertname: GroveEventLoopLate
      - eval_time: 6m
        alertname: GroveEventLoopLate
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-1 }
            exp_annotations:
              summary: The p99 event loop lag of grove-1 is 250ms.
              description: "The lag is above 100 ms. It delays heartbeats and can trigger a leader election. Remedy: Check for CPU starvation, a CPU limit or a heap that is too small."
  # At time 0, the first certificate expires in 21 days and 10 minutes. The second expires in 1 day and 10 minutes, until it is renewed.
  - name: one quota fills up, and another exceeds only its soft limit
    interval: 1m
    input_series:
      - series: grove_quota_used{job="grove", instance="grove-0", quota="billing", resource="znodes"}
        values: 80x5 95x10
      - series: grove_quota_limit{job="grove", instance="grove-0", quota="billing", resource="znodes", kind="hard"}
        values: 100x16
      - series: grove_quota_used{job="grove", instance="grove-0", quota="search", resource="bytes"}
        values: 500x16
      - series: grove_quota_limit{job="grove", instance="grove-0", quota="search", resource="bytes", kind="soft"}
        values: 100x16
    alert_rule_test:
      - eval_time: 9m
        alertname: GroveQuotaFilling
      - eval_time: 12m
        alertname: GroveQuotaFilling
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, quota: billing, resource: znodes }
            exp_annotations:
              summary: The quota billing uses 95% of its limit on znodes.
              description: "At the limit, writes that add data to its subtree fail with QUOTAEXCEEDED. Remedy: Find the subtree with `grove quota list`. Have its team delete data, or raise the limit with `grove quota set`."
  - name: a client's certificate has less than 21 days left
    interval: 1m
    input_series:
      - series: grove_caller_certificate_expiry_timestamp_seconds{job="grove", instance="grove-0", certificate="client"}
        values: 1815000x40
      - series: grove_caller_certificate_lifetime_seconds{job="grove", instance="grove-0", certificate="client"}
        values: 31536000x40
    alert_rule_test:
      - eval_time: 9m
        alertname: GroveClientCertificateExpires
      - eval_time: 30m
        alertname: GroveClientCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: grove }
            exp_annotations:
              summary: The certificate of a client expires in 20d 23h 40m 0s.
              description: "Less than a quarter of its lifetime, and less than 21 days, is left. After expiry, that client cannot connect again. Remedy: Run `grove check`, which names the client. Renew its certificate with `grove tls renew`, and restart the client."
  - name: expiring certificates, one of which is renewed
    interval: 1m
    input_series:
      - series: grove_certificate_expiry_timestamp_seconds{job="grove", instance="grove-0", certificate="client"}
        values: 1815000x40
      - series: grove_certificate_expiry_timestamp_seconds{job="grove", instance="grove-0", certificate="peer"}
        values: 87000x15 7776000x25
      - series: grove_certificate_lifetime_seconds{job="grove", instance="grove-0", certificate="client"}
        values: 7776000x40
      - series: grove_certificate_lifetime_seconds{job="grove", instance="grove-0", certificate="peer"}
        values: 7776000x40
    alert_rule_test:
      - eval_time: 9m
        alertname: GroveCertificateExpired
      - eval_time: 12m
        alertname: GroveCertificateExpired
        exp_alerts:
          - exp_labels: { severity: critical, job: grove, instance: grove-0, certificate: peer }
            exp_annotations:
              summary: The peer certificate of grove-0 has expired or is about to expire.
              description: "Less than a tenth of its lifetime, and less than one day, is left. After expiry, existing connections keep working but new ones fail. Remedy: Renew the certificate files, which needs no restart. Do not restart a replica first, or it will be unable to reach the leader."
      - eval_time: 18m
        alertname: GroveCertificateExpires
      - eval_time: 30m
        alertname: GroveCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0, certificate: client }
            exp_annotations:
              summary: The client certificate of grove-0 expires in 20d 23h 40m 0s.
              description: "Less than a quarter of its lifetime, and less than 21 days, is left. Remedy: Renew the certificate files; the replica reloads them within seconds. If they are already renewed, check the replica's log for a reload error."
  - name: a two-hour certificate that is not renewed
    interval: 5m
    input_series:
      - series: grove_certificate_expiry_timestamp_seconds{job="grove", instance="grove-0", certificate="peer"}
        values: 7200x24
      - series: grove_certificate_lifetime_seconds{job="grove", instance="grove-0", certificate="peer"}
        values: 7200x24
    alert_rule_test:
      - eval_time: 85m
        alertname: GroveCertificateExpires
      - eval_time: 105m
        alertname: GroveCertificateExpires
        exp_alerts:
          - exp_labels: { severity: warning, job: grove, instance: grove-0, certificate: peer }
            exp_annotations:
              summary: The peer certificate of grove-0 expires in 15m 0s.
              description: "Less than a quarter of its lifetime, and less than 21 days, is left. Remedy: Renew the certificate files; the replica reloads them within seconds. If they are already renewed, check the replica's log for a reload error."
      - eval_time: 106m
        alertname: GroveCertificateExpired
      - eval_time: 110m
        alertname: GroveCertificateExpired
        exp_alerts:
          - exp_labels: { severity: critical, job: grove, instance: grove-0, certificate: peer }
            exp_annotations:
              summary: The peer certificate of grove-0 has expired or is about to expire.
              description: "Less than a tenth of its lifetime, and less than one day, is left. After expiry, existing connections keep working but new ones fail. Remedy: Renew the certificate files, which needs no restart. Do not restart a replica first, or it will be unable to reach the leader."
  - name: a storage outage during which the leader changes
    interval: 1m
    input_series:
      - series: grove_backup_age_seconds{job="grove", instance="grove-0"}
        values: 1x9 60+60x4 stale
      - series: grove_backup_age_seconds{job="grove", instance="grove-1"}
        values: _x15 Inf Inf Inf Inf Inf Inf 1x9
    alert_rule_test:
      - eval_time: 17m
        alertname: GroveBackupStale
      - eval_time: 20m
        alertname: GroveBackupStale
        exp_alerts:
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: The continuous backup is out of date.
              description: "The backup is over two minutes behind. If all data directories are lost now, the recent writes cannot be recovered. Remedy: Fix the cause, which the leader logs as `continuous backup failed`. Shipping resumes automatically once the storage works."
      - eval_time: 22m
        alertname: GroveBackupStale
  - name: a continuous backup that has never succeeded
    interval: 1m
    input_series:
      - series: grove_backup_age_seconds{job="grove", instance="grove-0"}
        values: Inf Inf Inf Inf Inf Inf Inf
      - series: grove_backup_failures_total{job="grove", instance="grove-0"}
        values: 0+30x40
    alert_rule_test:
      - eval_time: 4m
        alertname: GroveBackupStale
      - eval_time: 6m
        alertname: GroveBackupStale
        exp_alerts:
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: The continuous backup is out of date.
              description: "The backup is over two minutes behind. If all data directories are lost now, the recent writes cannot be recovered. Remedy: Fix the cause, which the leader logs as `continuous backup failed`. Shipping resumes automatically once the storage works."
      - eval_time: 25m
        alertname: GroveBackupFailing
      - eval_time: 35m
        alertname: GroveBackupFailing
        exp_alerts:
          - exp_labels: { severity: warning, job: grove }
            exp_annotations:
              summary: Requests of the continuous backup keep failing.
              description: "If only deletions fail, the backup stays current but grows without limit. Remedy: Fix the cause that the leader's log names. For the permissions that S3 needs, see docs/operations/backup.md#s3-storage."
  - name: a scheduled backup that has never run, with a replaced replica, until the first success
    interval: 1m
    input_series:
      - series: grove_scheduled_backup_max_age_seconds{job="grove", instance="grove-0"}
        values: 3600x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-0", recorded="false"}
        values: 3000+60x20 stale
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-1", recorded="false"}
        values: 0+60x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-0", recorded="true"}
        values: _x21 0+60x9
    alert_rule_test:
      - eval_time: 10m
        alertname: GroveScheduledBackupOverdue
      - eval_time: 17m
        alertname: GroveScheduledBackupOverdue
        exp_alerts: &overdue
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: The scheduled backup is overdue.
              description: "No `grove backup save --dir` has succeeded within --scheduled-backup-max-age-hours. Remedy: Check the schedule and the log of the backup job, and run the job again."
      - eval_time: 21m
        alertname: GroveScheduledBackupOverdue
  - name: a failing scheduled backup, with a replaced replica
    interval: 1m
    input_series:
      - series: grove_scheduled_backup_max_age_seconds{job="grove", instance="grove-0"}
        values: 3600x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-0", recorded="true"}
        values: 3000+60x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-1", recorded="false"}
        values: 0+60x30
    alert_rule_test:
      - eval_time: 10m
        alertname: GroveScheduledBackupOverdue
      - eval_time: 22m
        alertname: GroveScheduledBackupOverdue
        exp_alerts: *overdue
  - name: replicas that missed the report of a scheduled backup
    interval: 1m
    input_series:
      - series: grove_scheduled_backup_max_age_seconds{job="grove", instance="grove-0"}
        values: 3600x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-0", recorded="true"}
        values: 0+60x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-1", recorded="true"}
        values: 9000+60x30
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-2", recorded="false"}
        values: 9000+60x30
    alert_rule_test:
      - eval_time: 30m
        alertname: GroveScheduledBackupOverdue
  - name: an overdue scheduled backup on a replica that keeps restarting, until the schedule is disabled
    interval: 1m
    input_series:
      - series: grove_scheduled_backup_max_age_seconds{job="grove", instance="grove-0"}
        values: 3600 stale _ 3600 stale _ 3600 0x9
      - series: grove_scheduled_backup_age_seconds{job="grove", instance="grove-0", recorded="true"}
        values: 9000 stale _ 9180 stale _ 9360 stale
    alert_rule_test:
      - eval_time: 6m
        alertname: GroveScheduledBackupOverdue
        exp_alerts: *overdue
      - eval_time: 13m
        alertname: GroveScheduledBackupOverdue
  - name: a leader without the settings for the continuous backup
    interval: 1m
    input_series:
      - series: grove_backup_enabled{job="grove", instance="grove-0"}
        values: 1x40
      - series: grove_backup_enabled{job="grove", instance="grove-1"}
        values: 0x40
      - series: grove_has_leader{job="grove", instance="grove-0"}
        values: 1x40
      - series: grove_has_leader{job="grove", instance="grove-1"}
        values: 1x40
      - series: grove_backup_age_seconds{job="grove", instance="grove-0"}
        values: 1x15 stale
    alert_rule_test:
      - eval_time: 15m
        alertname: GroveBackupNotRunning
      - eval_time: 27m
        alertname: GroveBackupNotRunning
        exp_alerts:
          - exp_labels: { severity: critical, job: grove }
            exp_annotations:
              summary: No replica is writing the continuous backup.
              description: "The leader has no --backup-url, although another replica has. Remedy: Give every replica the same --backup-* settings."
