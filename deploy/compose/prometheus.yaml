# Scrapes the six nodes, and adds the labels by which the dashboard selects them.
global:
  scrape_interval: 5s
scrape_configs:
  - job_name: guccho-nodes
    static_configs:
      - targets: ['cluster:9121', 'cluster:9122', 'cluster:9123', 'cluster:9124', 'cluster:9125', 'cluster:9126']
        labels: {namespace: compose, cluster: demo}
    relabel_configs:
      - {source_labels: [__address__], target_label: pod}
