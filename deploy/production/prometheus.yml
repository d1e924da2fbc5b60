# Prometheus for the cluster of docs/production.md. The rules need one job for each cluster.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [cluster-alerts.yml, backup-alerts.yml]
scrape_configs:
  - job_name: etcd
    static_configs:
      - targets: ["10.0.0.1:2381", "10.0.0.2:2381", "10.0.0.3:2381"]
alerting:
  alertmanagers:
    - static_configs:
        - targets: ["localhost:9093"]
