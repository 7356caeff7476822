# Every aggregation keeps `namespace`, by which Alertmanager routes alerts on Kubernetes.
# Every alert needs a summary, and a description that ends with a remedy. `npm run fix` generates docs/reference/alerts.md from them.
groups:
  - name: grove
    rules:
      - alert: GroveClusterDown
        # The range remembers the labels of targets that have left discovery. The Helm chart fills in the namespace for the last case.
        expr: >-
          max by (job, namespace) (max_over_time(up{job="grove"}[1d])) unless on (job, namespace) up{job="grove"} == 1
          or label_replace(absent_over_time(up{job="grove"}[1d]), "namespace", "", "", "")
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: No replica is up.
          description: "The cluster serves no clients, or Prometheus cannot scrape it. Remedy: Check that the replicas are running, and then Prometheus' list of targets. In Kubernetes, the NetworkPolicy must admit Prometheus (`networkPolicy.scrapers`)."

      - alert: GroveReplicaDown
        expr: up{job="grove"} == 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} is down."
          description: "The cluster stays available while a majority of replicas is up. Remedy: Read the replica's last log lines, which give the cause of an exit, and restart it. See docs/operations/troubleshooting.md#a-replica-exits."

      - alert: GroveReplicaMissing
        # Compare with the cluster's member count, because Prometheus has no target for a pod that does not exist.
        # GroveClusterDown and GroveNoLeader report a quorum that is already lost.
        expr: >-
          count by (job, namespace) (up{job="grove"} == 1) < max by (job, namespace) (grove_members{job="grove"})
          unless max by (job, namespace) (grove_has_leader{job="grove"}) == 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Fewer replicas are up than the cluster has members.
          description: "One more failure may cause a loss of quorum. Remedy: Run `grove check` to identify the missing replica. Start it, or replace it if its machine is lost."

      - alert: GroveNoLeader
        expr: max by (job, namespace) (grove_has_leader{job="grove"}) == 0
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: The cluster has no leader.
          description: "Writes and session renewals are failing. Remedy: Check whether a majority of replicas is running and can reach each other on the peer port. See docs/operations/troubleshooting.md#no-leader."

      - alert: GroveRequestsFailing
        # The results that are left out are ordinary answers, or follow from a cancellation or a graceful shutdown.
        # The operations that are left out come from port scanners, and from a console that polls without the superuser's credentials.
        # Streams lose their connection in every rolling restart.
        # The range spans the pauses of a job that runs every five minutes.
        # `for` is longer than the range, so that one burst of errors does not fire the alert.
        expr: >-
          sum by (job, namespace, operation, result) (rate(grove_requests_total{job="grove",
          result!~"OK|NONODE|NODEEXISTS|BADVERSION|NOTEMPTY|NOWATCHER|CANCELLED|UNAVAILABLE",
          operation!~"unknown|Examine|ListTraffic|ListSessions|Relay"}[6m]))
          / on (job, namespace, operation) group_left
          sum by (job, namespace, operation) (rate(grove_requests_total{job="grove"}[6m])) > 0.05
          unless on (job, namespace, operation, result)
          grove_requests_total{job="grove", operation=~"Session|Watch|FollowHolders", result="CONNECTIONLOSS"}
        for: 8m
        labels:
          severity: warning
        annotations:
          summary: "{{ $value | humanizePercentage }} of {{ $labels.operation }} requests fail with {{ $labels.result }}."
          description: "More than 5% of the operation's requests fail with this error, continuously or in bursts up to five minutes apart. For the errors that do not count, see docs/operations/monitoring.md#requests. Remedy: Look up the error in docs/reference/errors.md. grove_requests_total shows the protocol and the replica, and `grove top` shows the busiest clients."

      - alert: GroveNotReady
        expr: grove_ready{job="grove"} == 0
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Replica {{ $labels.instance }} is running but not ready."
          description: "The replica has no leader, is catching up, is rebuilding its state, or has a disk that does not respond. Remedy: Check /readyz for the reason. See docs/operations/troubleshooting.md#a-replica-disconnects-its-clients."

      - alert: GroveReplicasDiffer
        expr: increase(grove_digest_differences_total{job="grove"}[1h]) > 0
        labels:
          severity: critical
        annotations:
          summary: "The state of {{ $labels.instance }} differs from that of a peer at the same zxid."
          description: "This indicates faulty memory or a bug in Grove. A replica that disagrees with a majority, or with a replay of its own log, exits and is rebuilt when it restarts. If neither check decides, both replicas keep running. Remedy: Save the replicas' logs, and follow docs/operations/troubleshooting.md#replicas-have-different-data."

      - alert: GroveLeaderUnstable
        # A rolling restart causes up to three leader changes. `floor` removes the fraction that `increase` extrapolates.
        expr: max by (job, namespace) (floor(increase(grove_leader_changes_total{job="grove"}[15m]))) > 6
        labels:
          severity: warning
        annotations:
          summary: The leader changed more than six times in 15 minutes.
          description: "Writes pause during each election. Remedy: Check for a slow disk (grove_fsync_seconds), CPU starvation (grove_event_loop_lag_p99_seconds) and packet loss."

      - alert: GroveSlowDisk
        expr: histogram_quantile(0.99, sum by (job, namespace, instance, le) (rate(grove_fsync_seconds_bucket{job="grove"}[5m]))) > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The p99 fsync latency on {{ $labels.instance }} is above 100 ms."
          description: "Every write waits for an fsync on a majority of replicas, so slow disks increase write latency. Remedy: Move other I/O off the disk, or move the data directory to a faster one."

      - alert: GroveDiskStalled
        # A replica serves its clients through a stall of its own disk, so no latency shows that the cluster has lost its spare.
        # A pause of the process lengthens an fsync too. If it outlasts a scrape, that failed scrape takes the lag's peak with it.
        expr: |
          increase(grove_fsync_seconds_count{job="grove"}[10m]) - ignoring (le) increase(grove_fsync_seconds_bucket{job="grove", le="2.5"}[10m]) > 0
          unless max_over_time(grove_event_loop_lag_max_seconds{job="grove"}[11m]) > 2
          unless min_over_time(up{job="grove"}[11m]) == 0
        labels:
          severity: warning
        annotations:
          summary: "An fsync on {{ $labels.instance }} took over 2.5 s in the last 10 minutes."
          description: "The other replicas commit without this disk, but one more slow disk would stop all writes. Remedy: Check the volume and the node's kernel log."

      - alert: GroveDiskHangs
        # A hung fsync never completes, so it does not appear in grove_fsync_seconds.
        expr: grove_disk_waiting_seconds{job="grove"} > 5
        for: 15s
        labels:
          severity: critical
        annotations:
          summary: "The disk of {{ $labels.instance }} has not completed a write for {{ $value | humanizeDuration }}."
          description: "A write has been waiting for over 5 s. The replica cannot acknowledge writes or remain leader, and exits if the disk returns an error. Remedy: Check the volume and the node's kernel log."

      - alert: GroveDiskFilling
        # The next snapshot needs about as much disk space as the data uses in memory.
        expr: grove_disk_free_bytes{job="grove"} < 2 * grove_disk_reserve_bytes{job="grove"} + grove_memory_bytes{job="grove"}
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The data volume of {{ $labels.instance }} has {{ $value | humanize1024 }}B left."
          description: "Free space is below twice --disk-reserve-bytes plus the next snapshot, which is estimated by grove_memory_bytes. Remedy: Expand the volume or delete unneeded data."

      - alert: GroveDiskLow
        expr: grove_disk_low{job="grove"} == 1
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} is nearly full."
          description: "The cluster keeps working while a majority of replicas has free space. At half of the disk reserve, this replica stops accepting log entries and serving clients until space is freed. Remedy: Expand the volume or delete unneeded data. The replica then catches up automatically."

      - alert: GroveMemoryFilling
        expr: grove_memory_bytes{job="grove"} > 0.8 * grove_memory_max_bytes{job="grove"} and grove_memory_max_bytes{job="grove"} > 0
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Data uses {{ $value | humanize1024 }}B of memory on {{ $labels.instance }}, more than 80% of the limit."
          description: "At the limit, the entire cluster refuses writes that grow the data. Remedy: Delete unneeded data or give all replicas more memory."

      - alert: GroveWritesRefused
        expr: max by (job, namespace) (grove_refused_for_memory{job="grove"}) == 1 or max by (job, namespace) (grove_refused_for_disk{job="grove"}) == 1
        labels:
          severity: critical
        annotations:
          summary: The cluster refuses writes that grow its data.
          description: "A replica has reached its memory limit, or too few replicas have free disk space. Deletes, locks and queue takes still work, and writes resume automatically once space is freed. Remedy: Check /readyz on any replica for the cause and the affected replicas. Delete data, or add memory or disk space."

      - alert: GroveQuotaFilling
        expr: max by (job, namespace, quota, resource) (grove_quota_used{job="grove"} / ignoring (kind) grove_quota_limit{job="grove", kind="hard"}) > 0.9
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The quota {{ $labels.quota }} uses {{ $value | humanizePercentage }} of its limit on {{ $labels.resource }}."
          description: "At the limit, writes that add data to its subtree fail with QUOTAEXCEEDED. Remedy: Find the subtree with `grove quota list`. Have its team delete data, or raise the limit with `grove quota set`."

      - alert: GroveApplyBehind
        expr: grove_commit_index{job="grove"} - grove_applied_index{job="grove"} > 10000
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has not applied {{ $value }} committed entries."
          description: "The replica is more than 10,000 entries behind. If the lag exceeds --lag-max-ms, its local reads wait and it sends its clients away. Remedy: Check the replica for CPU starvation (grove_event_loop_lag_p99_seconds), and run `grove top` to find the busiest clients."

      - alert: GroveEventLoopLate
        expr: grove_event_loop_lag_p99_seconds{job="grove"} > 0.1
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The p99 event loop lag of {{ $labels.instance }} is {{ $value | humanizeDuration }}."
          description: "The lag is above 100 ms. It delays heartbeats and can trigger a leader election. Remedy: Check for CPU starvation, a CPU limit or a heap that is too small."

      - alert: GroveSessionsExpiring
        expr: sum by (job, namespace) (floor(increase(grove_sessions_expired_total{job="grove"}[5m]))) > 10
        labels:
          severity: info
        annotations:
          summary: More than ten sessions expired within 5 minutes.
          description: "Their ephemeral znodes were deleted and their locks released. The clients crashed or could not reach any replica. Remedy: Check the clients, their network, and the replicas' grove_event_loop_lag_p99_seconds."

      - alert: GroveBackupStale
        # Only the leader reports the age. The range bridges leader changes, which would otherwise reset `for`.
        expr: min by (job, namespace) (min_over_time(grove_backup_age_seconds{job="grove"}[2m])) > 120
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The continuous backup is out of date.
          description: "The backup is over two minutes behind. If all data directories are lost now, the recent writes cannot be recovered. Remedy: Fix the cause, which the leader logs as `continuous backup failed`. Shipping resumes automatically once the storage works."

      - alert: GroveBackupFailing
        expr: sum by (job, namespace) (increase(grove_backup_failures_total{job="grove"}[10m])) > 0
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: Requests of the continuous backup keep failing.
          description: "If only deletions fail, the backup stays current but grows without limit. Remedy: Fix the cause that the leader's log names. For the permissions that S3 needs, see docs/operations/backup.md#s3-storage."

      - alert: GroveBackupNotRunning
        expr: max by (job, namespace) (grove_backup_enabled{job="grove"} * grove_has_leader{job="grove"}) == 1 unless on (job, namespace) grove_backup_age_seconds{job="grove"}
        for: 10m
        labels:
          severity: critical
        annotations:
          summary: No replica is writing the continuous backup.
          description: "The leader has no --backup-url, although another replica has. Remedy: Give every replica the same --backup-* settings."

      - alert: GroveScheduledBackupOverdue
        # The newest record counts, because a replica may have missed a report. Without any record, the longest wait counts.
        # The ranges bridge restarts, which would otherwise reset `for`.
        expr: >-
          (min by (job, namespace) (min_over_time(grove_scheduled_backup_age_seconds{job="grove", recorded="true"}[5m]))
          or max by (job, namespace) (max_over_time(grove_scheduled_backup_age_seconds{job="grove", recorded="false"}[5m])))
          > max by (job, namespace) (max_over_time(grove_scheduled_backup_max_age_seconds{job="grove"}[5m]))
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: The scheduled backup is overdue.
          description: "No `grove backup save --dir` has succeeded within --scheduled-backup-max-age-hours. Remedy: Check the schedule and the log of the backup job, and run the job again."

      - alert: GroveCertificateExpires
        expr: grove_certificate_expiry_timestamp_seconds{job="grove"} - time() < clamp_max(grove_certificate_lifetime_seconds{job="grove"} / 4, 21 * 86400)
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          description: "Less than a quarter of its lifetime, and less than 21 days, is left. Remedy: Renew the certificate files; the replica reloads them within seconds. If they are already renewed, check the replica's log for a reload error."

      - alert: GroveClientCertificateExpires
        expr: min by (job, namespace) (grove_caller_certificate_expiry_timestamp_seconds{job="grove"} - time() < clamp_max(grove_caller_certificate_lifetime_seconds{job="grove"} / 4, 21 * 86400))
        labels:
          severity: warning
        annotations:
          summary: "The certificate of a client expires in {{ $value | humanizeDuration }}."
          description: "Less than a quarter of its lifetime, and less than 21 days, is left. After expiry, that client cannot connect again. Remedy: Run `grove check`, which names the client. Renew its certificate with `grove tls renew`, and restart the client."

      - alert: GroveCertificateExpired
        # Fires early, because new peer or client connections fail once the certificate expires.
        expr: grove_certificate_expiry_timestamp_seconds{job="grove"} - time() < clamp_max(grove_certificate_lifetime_seconds{job="grove"} / 10, 86400)
        labels:
          severity: critical
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} has expired or is about to expire."
          description: "Less than a tenth of its lifetime, and less than one day, is left. After expiry, existing connections keep working but new ones fail. Remedy: Renew the certificate files, which needs no restart. Do not restart a replica first, or it will be unable to reach the leader."
