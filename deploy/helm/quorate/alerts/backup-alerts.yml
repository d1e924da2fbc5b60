# Prometheus alerts for Quorate's backups. They assume one job for each cluster.
groups:
  - name: quorate-backup
    rules:
      # Remembers each job that has ever reported a backup, by renewing its own last sample.
      - record: job:quorate_backup_expected
        expr: |
          group by (job) (quorate_backup_active)
          or group by (job) (last_over_time(job:quorate_backup_expected[7d]))
      - alert: QuorateBackupLate
        # A time in the future comes from a wrong clock, and proves nothing.
        expr: |
          time() - max by (job) (
            quorate_backup_last_success_timestamp_seconds < time() + 60
            or 0 * quorate_backup_last_success_timestamp_seconds
          )
          > 60 + max by (job) (quorate_backup_interval_seconds or 0 * quorate_backup_active)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Recent writes to {{ $labels.job }} have not been backed up.
          description: Run quorate doctor, check the clock of the process that writes the backup, and search its log for "backup failed".
      - alert: QuorateBackupMissing
        expr: job:quorate_backup_expected unless on (job) quorate_backup_active
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No process of {{ $labels.job }} is reporting backup metrics any more.
          description: Start quorate backup, or set the backup flags on the members.
      - alert: QuorateBackupSnapshotLate
        expr: time() - max by (job) (quorate_backup_snapshot_due_timestamp_seconds > 0) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A scheduled snapshot of {{ $labels.job }} is an hour late.
          description: Check the free space in the temporary directory and in the backup storage.
      - alert: QuorateBackupGap
        expr: time() - max by (job) (quorate_backup_last_gap_timestamp_seconds > 0) < 86400
        labels:
          severity: warning
        annotations:
          summary: Some revisions of {{ $labels.job }} cannot be restored.
          description: They were compacted before they were uploaded, or the backup storage lost them. Run quorate backup list to see the gap.
      - alert: QuorateBackupFolderShared
        expr: max by (job) (quorate_backup_other_clusters) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Another cluster is writing to the backup location of {{ $labels.job }}.
          description: Run quorate backup list to see both clusters. Give each cluster its own backup location.
      - alert: QuorateDataLoss
        # The window bridges a change of the leader.
        expr: max by (job) (max_over_time(quorate_backup_data_loss[3m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has lost data: its backup contains writes that are missing from the cluster."
          description: Run quorate doctor. Restore the backup, or run quorate backup acknowledge if the loss is intended.
