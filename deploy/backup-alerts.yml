# Prometheus alerts for Quorate's backups. They assume one job for each cluster.
groups:
  - name: quorate-backup
    rules:
      - alert: QuorateBackupLate
        expr: time() - max by (job) (quorate_backup_last_success_timestamp_seconds) > 60
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: Recent writes of {{ $labels.job }} are in no backup.
          description: Run quorate doctor, and search the writer's log for "backup failed".
      - alert: QuorateBackupMissing
        expr: max by (job) (max_over_time(quorate_backup_active[1d])) unless max by (job) (quorate_backup_active)
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: No process of {{ $labels.job }} reports a backup any more.
          description: Start quorate backup, or give the members their backup flags.
      - alert: QuorateBackupSnapshotLate
        expr: time() - max by (job) (quorate_backup_next_snapshot_timestamp_seconds > 0) > 3600
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: A scheduled snapshot of {{ $labels.job }} is an hour late.
          description: Check the free space in the scratch folder and in the store.
      - alert: QuorateBackupGap
        expr: sum by (job) (increase(quorate_backup_gaps_total[1h])) > 0
        labels:
          severity: warning
        annotations:
          summary: Some revisions of {{ $labels.job }} were compacted before they were backed up.
          description: quorate backup list shows the gap. Keep more history when you compact.
