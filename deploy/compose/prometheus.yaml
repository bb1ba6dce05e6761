# Scrapes `guccho up --metrics-port 9402`, and the nodes that it lists with their labels.
global:
  scrape_interval: 5s
scrape_configs:
  - job_name: guccho-operator
    honor_labels: true
    static_configs: [{targets: ['cluster:9402']}]
  - job_name: guccho-nodes
    http_sd_configs: [{url: 'http://cluster:9402/targets', refresh_interval: 5s}]
