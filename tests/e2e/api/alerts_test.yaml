# Each alert fires when it shall, and not before. For promtool.
rule_files: [ALERTS]
evaluation_interval: 30s
tests:
  - interval: 30s
    input_series:
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="shop", pod="shop-0-0"}', values: '16384x4 10923x8 16384x8'}
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="other", pod="other-0-0"}', values: '16384x20'}
    alert_rule_test:
      - {eval_time: 2m, alertname: GucchoSlotsNotServed}
      - eval_time: 4m
        alertname: GucchoSlotsNotServed
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 5461 slots are not served'
              description: A primary is gone and no replica took over. See `kubectl describe rdc shop`.
      - {eval_time: 9m, alertname: GucchoSlotsNotServed}
  - interval: 1m
    input_series:
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0"}', values: '8192x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-1-0"}', values: '8192x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-1-1"}', values: '0x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="alone", pod="alone-0-0"}', values: '16384x20'}
      - series: 'redis_connected_slave_lag_seconds{namespace="web", cluster="shop", pod="shop-1-0", slave_state="online"}'
        values: '0x20'
      - {series: 'guccho_cluster_replicas_wanted{namespace="web", cluster="shop"}', values: '1x20'}
      - {series: 'guccho_cluster_replicas_wanted{namespace="web", cluster="alone"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoNoReplicaInSync}
      - eval_time: 6m
        alertname: GucchoNoReplicaInSync
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 1 primaries have no replica in sync'
              description: The next failure of one of them loses its data.
  - interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="shop", pod="shop-0-0"}', values: '95x20'}
      - {series: 'redis_memory_max_bytes{namespace="web", cluster="shop", pod="shop-0-0"}', values: '100x20'}
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="shop", pod="shop-1-0"}', values: '95x20'}
      - {series: 'redis_memory_max_bytes{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0x20'}
    alert_rule_test:
      - eval_time: 6m
        alertname: GucchoMemoryNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 uses 95% of its maxmemory
              description: Soon it evicts keys or refuses writes. Add primaries, or raise spec.resources.limits.memory.
  - interval: 1m
    input_series:
      - {series: 'guccho_failovers_total{namespace="web", cluster="shop", pod="shop-0-1"}', values: '0x5 1x20'}
      - {series: 'guccho_failovers_total{namespace="web", cluster="shop", pod="shop-1-1"}', values: '0x25'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoFailover}
      - eval_time: 8m
        alertname: GucchoFailover
        exp_alerts:
          - exp_labels: {severity: info, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a replica took its primary''s role'
              description: The cluster healed by itself. See why the former primary went.
      - {eval_time: 20m, alertname: GucchoFailover}
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="shop"}', values: '500x60'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="moving"}', values: '500-5x60'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="still"}', values: '0x60'}
    alert_rule_test:
      - eval_time: 40m
        alertname: GucchoSlotsMoveStuck
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 500 slots wait to be moved, and none moves'
              description: The resource's conditions say what it waits for.
  - interval: 1m
    input_series:
      - series: 'guccho_tls_certificate_expiry_timestamp_seconds{namespace="web", cluster="shop", pod="shop-0-0"}'
        values: '871200x200'
      - series: 'guccho_tls_certificate_expiry_timestamp_seconds{namespace="web", cluster="shop", pod="shop-1-0"}'
        values: '7776000x200'
    alert_rule_test:
      - eval_time: 2h
        alertname: GucchoCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: 'web/shop-0-0: a certificate ends in 10d 0h 0m 0s'
              description: The operator renews its own with 30 days left. Is it running, and is the Secret's writer?
  - interval: 30s
    input_series:
      - {series: 'guccho_persistence_failing{namespace="web", cluster="shop", pod="shop-0-0"}', values: '0 1x10'}
      - {series: 'guccho_persistence_failing{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0x4 1 0x6'}
    alert_rule_test:
      - eval_time: 150s
        alertname: GucchoFilesNotWritten
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 cannot write its data files
              description: A primary may refuse writes. The condition PersistenceFailing has the reason.
  - interval: 30s
    input_series:
      - {series: 'guccho_operator_leader{pod="a"}', values: '1x4 0x10'}
      - {series: 'guccho_operator_leader{pod="b"}', values: '0x14'}
    alert_rule_test:
      - {eval_time: 3m, alertname: GucchoOperatorWithoutLeader}
      - eval_time: 5m
        alertname: GucchoOperatorWithoutLeader
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No Guccho operator leads
              description: The clusters go on and elect new primaries. Nothing replaces lost pods' places or follows changes.
