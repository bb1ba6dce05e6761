# A cluster to try, with Prometheus and Grafana. docs/containers.md says how to use it.
name: guccho

services:
  cluster:
    build: ../..
    image: guccho
    pull_policy: build
    init: true
    # The nodes listen on the container's address, which is known only once it runs.
    entrypoint:
      - sh
      - -ec
      - |
        (umask 077 && printenv GUCCHO_PASSWORD >/tmp/password)
        sed "s/ADDRESS/$$(hostname -I | cut -d" " -f1)/" /etc/guccho/cluster.yaml >/tmp/cluster.yaml
        exec guccho up -f /tmp/cluster.yaml --metrics-port 9402
    environment:
      GUCCHO_PASSWORD: ${GUCCHO_PASSWORD:?set it to the password that clients must give}
      XDG_STATE_HOME: /tmp
    tmpfs: [/tmp]
    ports: ['127.0.0.1:6380:7400']
    volumes: ['./cluster.yaml:/etc/guccho/cluster.yaml:ro']

  prometheus:
    image: prom/prometheus:v2.53.0
    ports: ['127.0.0.1:9090:9090']
    volumes:
      - ./prometheus.yaml:/etc/prometheus/prometheus.yml:ro

  grafana:
    image: grafana/grafana:11.1.0
    environment:
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/cluster.json
    ports: ['127.0.0.1:3000:3000']
    volumes:
      - ./datasource.yaml:/etc/grafana/provisioning/datasources/prometheus.yaml:ro
      - ../helm/guccho-operator/files/dashboards/cluster.json:/etc/grafana/cluster.json:ro
