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
          summary: Recent writes of {{ $labels.job }} are in no backup.
          description: Run quorate doctor, check the writer's clock, and search its log for "backup failed".
      - alert: QuorateBackupMissing
        expr: job:quorate_backup_expected unless on (job) quorate_backup_active
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No process of {{ $labels.job }} reports a backup any more.
          description: Start quorate backup, or give the members their backup flags.
      - alert: QuorateBackupSnapshotLate
        expr: time() - max by (job) (quorate_backup_snapshot_due_timestamp_seconds > 0) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A scheduled snapshot of {{ $labels.job }} is an hour late.
          description: Check the free space in the scratch folder and in the store.
      - alert: QuorateBackupGap
        expr: time() - max by (job) (quorate_backup_last_gap_timestamp_seconds > 0) < 86400
        labels:
          severity: warning
        annotations:
          summary: Some revisions of {{ $labels.job }} cannot be restored.
          description: They were compacted before their upload, or the store lost them. quorate backup list shows the gap.
      - alert: QuorateBackupFolderShared
        expr: max by (job) (quorate_backup_other_clusters) > 0
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: Another cluster backs up into the folder of {{ $labels.job }}.
          description: quorate backup list shows both. Give each cluster a folder of its own.
      - alert: QuorateDataLoss
        # The window bridges a change of the leader.
        expr: max by (job) (max_over_time(quorate_backup_data_loss[3m])) > 0
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.job }} has lost data: its backup holds writes that it lacks."
          description: Run quorate doctor. Restore the backup, or run quorate backup acknowledge if the loss is intended.
