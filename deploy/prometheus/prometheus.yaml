# Scrapes the pods of deploy/kubernetes. For an existing Prometheus, copy the job and the rules into its configuration.
global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files:
  - rules.yaml
scrape_configs:
  - job_name: grove
    dns_sd_configs:
      # The headless Service's SRV record lists every pod, ready or not, and requires no Kubernetes API permissions.
      # Replace `default` with your namespace.
      - names: [_http._tcp.grove-peers.default.svc.cluster.local]
        type: SRV
        refresh_interval: 15s
    relabel_configs:
      # Label by pod name instead of address, so that a replica keeps its series when its pod is rescheduled.
      - source_labels: [__address__]
        regex: ([^.]+)[.].*
        target_label: instance
      # Alertmanager's usual routes on Kubernetes select alerts by namespace.
      - source_labels: [__meta_dns_name]
        regex: _http[.]_tcp[.][^.]+[.]([^.]+)[.].*
        target_label: namespace
