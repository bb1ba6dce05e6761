# For promtool: each alert fires with its text, but not too early, and not for a cluster that only looks alike.
# tests/integration/test_alerts.py plays whole stories, such as a rollout, against all alerts at once.
rule_files: [ALERTS]
evaluation_interval: 30s
tests:
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_instances_ready{namespace="web", cluster="shop"}', values: '2x4 0x20'}
      - {series: 'guccho_cluster_instances_ready{namespace="web", cluster="new"}', values: '0x25'}
      - {series: 'guccho_cluster_shards{namespace="web", cluster="new"}', values: '0x25'}
      - {series: 'guccho_cluster_instances_ready{namespace="web", cluster="loading"}', values: '0x25'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="loading"}', values: '16384x25'}
      - series: 'up{namespace="web", cluster="unwatched", job="ops/guccho-operator-nodes", container="node"}'
        values: '1x4 0x20'
      - {series: 'up{namespace="web", cluster="firewalled", job="ops/guccho-operator-nodes", container="node"}', values: '0x25'}
      - {series: 'guccho_cluster_instances_ready{namespace="web", cluster="firewalled"}', values: '2x25'}
      - {series: 'up{namespace="web", cluster="foreign", job="web/other", container="node"}', values: '0x25'}
    alert_rule_test:
      - {eval_time: 5m, alertname: GucchoAllPodsDown}
      - eval_time: 6m
        alertname: GucchoAllPodsDown
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: no node answers'
              description: See `kubectl -n web describe pods -l guccho.io/cluster=shop`.
          - exp_labels: {severity: critical, namespace: web, cluster: unwatched}
            exp_annotations:
              summary: 'web/unwatched: no node answers'
              description: See `kubectl -n web describe pods -l guccho.io/cluster=unwatched`.
      - {eval_time: 9m, alertname: GucchoNodesNotScraped}
      - eval_time: 20m
        alertname: GucchoNodesNotScraped
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: firewalled}
            exp_annotations:
              summary: 'web/firewalled: its nodes run, and Prometheus reads none of them'
              description: Check that spec.networkPolicy.metricsFrom, or another NetworkPolicy, admits Prometheus to port 9121.
  - interval: 1m
    input_series:
      - series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Ready", pod="old-operator"}'
        values: '1x4 0 stale'
      - series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Ready", pod="new-operator"}'
        values: '_x6 0x5 1x10'
      - series: 'guccho_cluster_condition_reason{namespace="web", cluster="shop", condition="Ready", reason="OwnerSilent"}'
        values: '1x60'
      - {series: 'guccho_cluster_condition{namespace="web", cluster="new", condition="Ready"}', values: '0x25'}
      - {series: 'guccho_cluster_shards{namespace="web", cluster="new"}', values: '0x25'}
    alert_rule_test:
      - {eval_time: 6m, alertname: GucchoClusterNotReady}
      - eval_time: 7m
        alertname: GucchoClusterNotReady
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop is not Ready: OwnerSilent'
              description: See `kubectl -n web describe rdc shop`.
      - {eval_time: 13m, alertname: GucchoClusterNotReady}
  - interval: 1m
    input_series:
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="shop", pod="shop-0-0"}', values: '16384x2 10923x4 16384x8'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0"}', values: '5461x20'}
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="growing", pod="growing-0-0"}', values: '16384x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="growing", pod="growing-0-0"}', values: '16384x20'}
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="growing", pod="growing-1-0"}', values: '0x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="growing", pod="growing-1-0"}', values: '0x20'}
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="new", pod="new-0-0"}', values: '0x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="new", pod="new-0-0"}', values: '0x20'}
      - {series: 'redis_cluster_slots_assigned{namespace="web", cluster="new", pod="new-0-0"}', values: '0x20'}
      - {series: 'redis_cluster_slots_ok{namespace="web", cluster="foreign", pod="redis-0"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 3m, alertname: GucchoSlotsNotServed}
      - eval_time: 4m
        alertname: GucchoSlotsNotServed
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 5461 slots are not served'
              description: See `kubectl -n web describe rdc shop`.
      - {eval_time: 9m, alertname: GucchoSlotsNotServed}
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="DataLost"}', values: '0x4 1x10'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="other", condition="DataLost"}', values: '0x15'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoDataLost}
      - eval_time: 5m
        alertname: GucchoDataLost
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a shard lost data, or may have'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_persistence_failing{namespace="web", cluster="shop", pod="shop-0-0"}', values: '0 1x10'}
      - {series: 'guccho_persistence_failing{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0 0 1 0x6'}
      - {series: 'guccho_persistence_failing{namespace="web", cluster="shop", pod="shop-2-0"}', values: '0x10'}
      - {series: 'guccho_state_not_saved{namespace="web", cluster="shop", pod="shop-2-0"}', values: '0 1x10'}
    alert_rule_test:
      - {eval_time: 1m, alertname: GucchoFilesNotWritten}
      - eval_time: 150s
        alertname: GucchoFilesNotWritten
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 cannot write its files
              description: See `kubectl -n web logs shop-0-0`.
          - exp_labels: {severity: critical, namespace: web, cluster: shop, pod: shop-2-0}
            exp_annotations:
              summary: web/shop-2-0 cannot write its files
              description: See `kubectl -n web logs shop-2-0`.
  - interval: 1m
    input_series:
      - {series: 'guccho_transactions_in_doubt{namespace="web", cluster="shop", pod="shop-0-0"}', values: '0 2x10'}
      - {series: 'guccho_transactions_in_doubt{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0 3 1 0 2 1 1 1 0'}
    alert_rule_test:
      - {eval_time: 5m, alertname: GucchoTransactionsInDoubt}
      - eval_time: 7m
        alertname: GucchoTransactionsInDoubt
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 has transactions in doubt, and their slots are locked
              description: See `kubectl -n web exec shop-0-0 -- guccho-cli cluster transactions`.
  - interval: 1m
    input_series:
      - series: 'guccho_cluster_shard_down{namespace="web", cluster="shop", shard="2", reason="NoMember", command="guccho-cli X"}'
        values: 1x5
    alert_rule_test:
      - {eval_time: 0m, alertname: GucchoShardDown}
      - eval_time: 2m
        alertname: GucchoShardDown
        exp_alerts:
          - exp_labels: {severity: critical, namespace: web, cluster: shop, shard: "2", reason: NoMember, command: guccho-cli X}
            exp_annotations:
              summary: 'web/shop: shard 2 needs a person: NoMember'
              description: >-
                Bring the missing nodes back. If they have stopped for good, and you accept the loss of their last writes:
                `guccho-cli X`
  - interval: 1m
    input_series:
      - {series: 'guccho_acknowledge_copies{namespace="web", cluster="shop", pod="shop-0-0"}', values: '2 1x10'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0"}', values: '16384x11'}
      - {series: 'guccho_acknowledge_copies{namespace="web", cluster="shop", pod="shop-1-0"}', values: '1x11'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0x11'}
      - {series: 'redis_cluster_known_nodes{namespace="web", cluster="shop", pod="shop-0-0"}', values: '2x11'}
      - {series: 'redis_cluster_size{namespace="web", cluster="shop", pod="shop-0-0"}', values: '1x11'}
      # A cluster without replicas.
      - {series: 'guccho_acknowledge_copies{namespace="web", cluster="solo", pod="solo-0-0"}', values: '1x11'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="solo", pod="solo-0-0"}', values: '16384x11'}
      - {series: 'redis_cluster_known_nodes{namespace="web", cluster="solo", pod="solo-0-0"}', values: '1x11'}
      - {series: 'redis_cluster_size{namespace="web", cluster="solo", pod="solo-0-0"}', values: '1x11'}
    alert_rule_test:
      - {eval_time: 2m, alertname: GucchoOneCopy}
      - eval_time: 4m
        alertname: GucchoOneCopy
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 acknowledges writes that only it has
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0", job="one"}', values: '8192x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0", job="two"}', values: '8192x20'}
      - series: 'redis_connected_slave_lag_seconds{namespace="web", cluster="shop", pod="shop-0-0", slave_state="send_bulk"}'
        values: '0x20'
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-1-0"}', values: '8192x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-1-1"}', values: '0x20'}
      - series: 'redis_connected_slave_lag_seconds{namespace="web", cluster="shop", pod="shop-1-0", slave_state="online"}'
        values: '0x20'
      - {series: 'guccho_cluster_replicas_wanted{namespace="web", cluster="shop"}', values: '1x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="alone", pod="alone-0-0"}', values: '16384x20'}
      - {series: 'guccho_cluster_replicas_wanted{namespace="web", cluster="alone"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoNoReplicaInSync}
      - eval_time: 6m
        alertname: GucchoNoReplicaInSync
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 1 primaries have no replica in sync'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Degraded"}', values: '1x20'}
      - series: 'guccho_cluster_condition_reason{namespace="web", cluster="shop", condition="Degraded", reason="InstanceSilent"}'
        values: '1x60'
      - {series: 'guccho_cluster_condition{namespace="web", cluster="rolling", condition="Degraded"}', values: '1x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="rolling", condition="Reconciling"}', values: '1x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="down", condition="Degraded"}', values: '1x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="down", condition="Ready"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 14m, alertname: GucchoClusterDegraded}
      - eval_time: 15m
        alertname: GucchoClusterDegraded
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop is degraded: InstanceSilent'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="ForeignKeys"}', values: '1x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="moving", condition="ForeignKeys"}', values: '1x3 0 1x15'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoForeignKeys}
      - eval_time: 10m
        alertname: GucchoForeignKeys
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a node holds keys that clients cannot reach'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="CopySetAside"}', values: '0 0 1x5'}
    alert_rule_test:
      - {eval_time: 1m, alertname: GucchoCopySetAside}
      - eval_time: 2m
        alertname: GucchoCopySetAside
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a node has set keys aside that no primary had'
              description: See `kubectl guccho recover -n web shop`.
  - interval: 1m
    input_series:
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="shop", pod="shop-0-0"}', values: '95x20'}
      - {series: 'guccho_memory_data_limit_bytes{namespace="web", cluster="shop", pod="shop-0-0"}', values: '100x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0"}', values: '1x20'}
      - series: 'redis_instance_info{namespace="web", cluster="shop", pod="shop-0-0", maxmemory_policy="noeviction"}'
        values: '1x20'
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="tight", pod="tight-0-0"}', values: '95x20'}
      - {series: 'redis_memory_max_bytes{namespace="web", cluster="tight", pod="tight-0-0"}', values: '200x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="tight", pod="tight-0-0"}', values: '1x20'}
      - series: 'redis_instance_info{namespace="web", cluster="tight", pod="tight-0-0", maxmemory_policy="noeviction"}'
        values: '1x20'
      - {series: 'guccho_memory_data_limit_bytes{namespace="web", cluster="tight", pod="tight-0-0"}', values: '100x20'}
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="endless", pod="endless-0-0"}', values: '95x20'}
      - {series: 'redis_memory_max_bytes{namespace="web", cluster="endless", pod="endless-0-0"}', values: '0x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="endless", pod="endless-0-0"}', values: '1x20'}
      - series: 'redis_instance_info{namespace="web", cluster="endless", pod="endless-0-0", maxmemory_policy="noeviction"}'
        values: '1x20'
      - {series: 'guccho_memory_data_limit_bytes{namespace="web", cluster="endless", pod="endless-0-0"}', values: '0x20'}
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="lasting", pod="lasting-0-0"}', values: '95x20'}
      - {series: 'guccho_memory_data_limit_bytes{namespace="web", cluster="lasting", pod="lasting-0-0"}', values: '100x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="lasting", pod="lasting-0-0"}', values: '1x20'}
      - series: 'redis_instance_info{namespace="web", cluster="lasting", pod="lasting-0-0", maxmemory_policy="volatile-lru"}'
        values: '1x20'
      - {series: 'redis_db_keys{namespace="web", cluster="lasting", pod="lasting-0-0"}', values: '100x20'}
      - {series: 'redis_db_keys_expiring{namespace="web", cluster="lasting", pod="lasting-0-0"}', values: '2x20'}
      - {series: 'redis_memory_used_bytes{namespace="web", cluster="cache", pod="cache-0-0"}', values: '95x20'}
      - {series: 'guccho_memory_data_limit_bytes{namespace="web", cluster="cache", pod="cache-0-0"}', values: '100x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="cache", pod="cache-0-0"}', values: '1x20'}
      - series: 'redis_instance_info{namespace="web", cluster="cache", pod="cache-0-0", maxmemory_policy="volatile-lru"}'
        values: '1x20'
      - {series: 'redis_db_keys{namespace="web", cluster="cache", pod="cache-0-0"}', values: '100x20'}
      - {series: 'redis_db_keys_expiring{namespace="web", cluster="cache", pod="cache-0-0"}', values: '90x20'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoMemoryNearLimit}
      - eval_time: 6m
        alertname: GucchoMemoryNearLimit
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 uses 95% of its room for data
              description: It will soon refuse writes. Add primaries, or raise spec.resources.limits.memory.
          - exp_labels: {severity: warning, namespace: web, cluster: tight, pod: tight-0-0}
            exp_annotations:
              summary: web/tight-0-0 uses 95% of its room for data
              description: It will soon refuse writes. Add primaries, or raise spec.resources.limits.memory.
          - exp_labels: {severity: warning, namespace: web, cluster: lasting, pod: lasting-0-0}
            exp_annotations:
              summary: web/lasting-0-0 uses 95% of its room for data
              description: It will soon refuse writes. Add primaries, or raise spec.resources.limits.memory.
  - interval: 1m
    input_series:
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="shop", pod="shop-0-0", reason="OOMKilled"}'
        values: '_x5 300x70'
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="shop", pod="shop-0-1", reason="Rollout"}'
        values: '_x5 300x70'
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoPodOutOfMemory}
      - eval_time: 5m
        alertname: GucchoPodOutOfMemory
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 was killed for lack of memory
              description: The cluster's dashboard shows the parts of its memory before that.
      - {eval_time: 66m, alertname: GucchoPodOutOfMemory}
  - interval: 1m
    input_series:
      - {series: 'guccho_pod_restarts_total{namespace="web", cluster="shop", pod="shop-0-0"}', values: '0x30 1 2 3x40'}
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="shop", pod="shop-0-0", reason="Error"}'
        values: '1x80'
      - {series: 'guccho_pod_restarts_total{namespace="web", cluster="shop", pod="shop-0-1"}', values: '0x30 1x40'}
      - {series: 'guccho_pod_restarts_total{namespace="web", cluster="shop", pod="shop-1-0"}', values: '0x30 1 2 3x40'}
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="shop", pod="shop-1-0", reason="Rollout"}'
        values: '1x80'
    alert_rule_test:
      - {eval_time: 32m, alertname: GucchoPodRestartsOften}
      - eval_time: 34m
        alertname: GucchoPodRestartsOften
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: web/shop-0-0 restarts again and again
              description: See `kubectl -n web logs --previous shop-0-0`.
      - {eval_time: 65m, alertname: GucchoPodRestartsOften}
  - interval: 1m
    input_series:
      - {series: 'guccho_failovers_total{namespace="web", cluster="shop"}', values: '0x5 1x20'}
      - {series: 'guccho_suspicions_total{namespace="web", cluster="shop"}', values: '0x5 1x20'}
      - {series: 'guccho_failovers_total{namespace="web", cluster="crashed"}', values: '0x5 1x20'}
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="crashed", pod="crashed-0-0", reason="Error"}'
        values: '_x6 360x20'
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="crashed", pod="crashed-1-0", reason="Rollout"}'
        values: '_x6 360x20'
      - {series: 'guccho_failovers_total{namespace="web", cluster="spread"}', values: '0x5 1x20'}
      - {series: 'guccho_failovers_total{namespace="web", cluster="drained"}', values: '0x5 1x20'}
      - {series: 'guccho_suspicions_total{namespace="web", cluster="drained"}', values: '0x5 1x20'}
      - series: 'guccho_pod_last_end_timestamp_seconds{namespace="web", cluster="drained", pod="drained-0-0", reason="PodReplaced"}'
        values: '_x7 360x20'
      - {series: 'guccho_failovers_total{namespace="web", cluster="shrunk"}', values: '0x5 1x20'}
      - {series: 'guccho_suspicions_total{namespace="web", cluster="shrunk"}', values: '0x5 1x20'}
      - {series: 'guccho_cluster_instances_wanted{namespace="web", cluster="shrunk"}', values: '9x4 6x20'}
    alert_rule_test:
      - {eval_time: 5m, alertname: GucchoFailover}
      - eval_time: 9m
        alertname: GucchoFailover
        exp_alerts:
          - exp_labels: {severity: info, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a primary failed, and its replica took over'
              description: See `kubectl -n web describe rdc shop`.
          - exp_labels: {severity: info, namespace: web, cluster: crashed}
            exp_annotations:
              summary: 'web/crashed: a primary failed, and its replica took over'
              description: See `kubectl -n web describe rdc crashed`.
      - {eval_time: 20m, alertname: GucchoFailover}
  - interval: 1m
    input_series:
      - series: 'guccho_tls_certificate_expiry_timestamp_seconds{namespace="web", cluster="shop", pod="shop-0-0"}'
        values: '867600x70'
      - series: 'guccho_tls_certificate_expiry_timestamp_seconds{namespace="web", cluster="shop", pod="shop-1-0"}'
        values: '7776000x70'
    alert_rule_test:
      - {eval_time: 59m, alertname: GucchoCertificateEnds}
      - eval_time: 1h
        alertname: GucchoCertificateEnds
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: shop-0-0}
            exp_annotations:
              summary: 'web/shop-0-0: a certificate ends in 10d 0h 0m 0s'
              description: Check that the operator runs and can update the cluster's Secrets.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Stalled"}', values: '1x20'}
      - series: 'guccho_cluster_condition_reason{namespace="web", cluster="shop", condition="Stalled", reason="NotEnoughMemory"}'
        values: '1x60'
      - {series: 'guccho_cluster_condition{namespace="web", cluster="other", condition="Stalled"}', values: '1x5 0x15'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoChangeStalled}
      - eval_time: 10m
        alertname: GucchoChangeStalled
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a change needs a person: NotEnoughMemory'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="DrainBlocked"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoDrainBlocked}
      - eval_time: 10m
        alertname: GucchoDrainBlocked
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: web/shop keeps a machine from being drained
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Reconciling"}', values: '1x40'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="paused", condition="Reconciling"}', values: '1x40'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="paused", condition="Paused"}', values: '1x40'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="moving", condition="Reconciling"}', values: '1x40'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="moving"}', values: '500-5x40'}
    alert_rule_test:
      - {eval_time: 29m, alertname: GucchoChangeWithoutProgress}
      - eval_time: 30m
        alertname: GucchoChangeWithoutProgress
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a change makes no progress'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="shop", pod="operator"}', values: '500x20'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="moving"}', values: '500-5x20'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="still"}', values: '0x20'}
      - {series: 'guccho_cluster_slots_to_move{namespace="web", cluster="paused"}', values: '500x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="paused", condition="Paused"}', values: '1x20'}
    alert_rule_test:
      - {eval_time: 14m, alertname: GucchoSlotsMoveStuck}
      - eval_time: 15m
        alertname: GucchoSlotsMoveStuck
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: 500 slots wait to be moved, and none moves'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_shards{namespace="web", cluster="shop"}', values: '0x20'}
      - {series: 'guccho_cluster_shards{namespace="web", cluster="other"}', values: '0x5 3x15'}
    alert_rule_test:
      - {eval_time: 14m, alertname: GucchoClusterNotFormed}
      - eval_time: 15m
        alertname: GucchoClusterNotFormed
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: the new cluster does not form'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_operator_leader{pod="a"}', values: '1x2 0 stale'}
      - {series: 'guccho_operator_leader{pod="b"}', values: '0x3 stale'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoOperatorWithoutLeader}
      - eval_time: 5m
        alertname: GucchoOperatorWithoutLeader
        exp_alerts:
          - exp_labels: {severity: warning}
            exp_annotations:
              summary: No Guccho operator leads
              description: The clusters serve and elect new primaries. Changes, repairs and most alerts wait for an operator.
  - interval: 1m
    input_series:
      - {series: 'guccho_operator_leader{namespace="a", job="a/guccho", pod="leads"}', values: '1x10'}
      - {series: 'guccho_operator_leader{namespace="a", job="a/guccho", pod="standby"}', values: '0x10'}
      - {series: 'guccho_operator_leader{namespace="b", job="b/guccho"}', values: '1x2 0x10'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoOperatorWithoutLeader}
      - eval_time: 5m
        alertname: GucchoOperatorWithoutLeader
        exp_alerts:
          - exp_labels: {severity: warning, namespace: b, job: b/guccho}
            exp_annotations:
              summary: No Guccho operator leads in b/guccho
              description: The clusters serve and elect new primaries. Changes, repairs and most alerts wait for an operator.
  - interval: 1m
    input_series:
      - {series: 'guccho_operator_last_round_failed{namespace="web", cluster="shop"}', values: '1x20'}
      - {series: 'guccho_operator_last_round_failed{namespace="web", cluster="other"}', values: '1x4 0 1x15'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoOperatorFailing}
      - eval_time: 10m
        alertname: GucchoOperatorFailing
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: each round of the operator fails'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_operator_leader{pod="a"}', values: '1x12 0x5'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop"}', values: '1x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="other"}', values: '1x20'}
      - {series: 'guccho_operator_rounds_total{namespace="web", cluster="other"}', values: '0+12x20'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoClusterNotWatched}
      - eval_time: 10m
        alertname: GucchoClusterNotWatched
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: its nodes run, and no operator reports on it'
              description: Check the operator's watchNamespaces, and that Prometheus scrapes it with honorLabels.
      - {eval_time: 14m, alertname: GucchoClusterNotWatched}
  - interval: 1m
    input_series:
      - {series: 'guccho_backup_due_timestamp_seconds{namespace="web", cluster="shop"}', values: '60x80'}
      - {series: 'guccho_backup_due_timestamp_seconds{namespace="web", cluster="slow"}', values: '60x50 86460x30'}
    alert_rule_test:
      - {eval_time: 65m, alertname: GucchoBackupTooOld}
      - eval_time: 67m
        alertname: GucchoBackupTooOld
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: a scheduled backup is more than an hour late'
              description: See `kubectl -n web get redisbackups -o wide`.
  - interval: 1m
    input_series:
      - {series: 'guccho_follow_lag_seconds{namespace="web", cluster="shop", pod="shop-0-0"}', values: '0+60x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="shop", pod="shop-0-0"}', values: '16384x20'}
      - {series: 'guccho_follow_lag_seconds{namespace="web", cluster="demoted", pod="demoted-0-0"}', values: '0+60x20'}
      - {series: 'guccho_slots_owned{namespace="web", cluster="demoted", pod="demoted-0-0"}', values: '0x20'}
    alert_rule_test:
      - {eval_time: 6m, alertname: GucchoCopyTooOld}
      - eval_time: 8m
        alertname: GucchoCopyTooOld
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: web/shop is more than a minute behind the source that it follows
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="BackupFailing"}', values: '1x40'}
    alert_rule_test:
      - {eval_time: 29m, alertname: GucchoBackupFailing}
      - eval_time: 31m
        alertname: GucchoBackupFailing
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: backups fail or cannot start'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_checkpoint_age_seconds{namespace="web", cluster="shop"}', values: '0+60x20'}
      - {series: 'guccho_cluster_checkpoint_age_seconds{namespace="web", cluster="slow-base"}', values: '0+60x9 1x10'}
    alert_rule_test:
      - {eval_time: 10m, alertname: GucchoArchiveTooOld}
      - eval_time: 12m
        alertname: GucchoArchiveTooOld
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: the archive is more than 5 minutes behind'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_archive_gap_end_timestamp_seconds{namespace="web", cluster="shop"}', values: '0x9 600x70'}
    alert_rule_test:
      - {eval_time: 5m, alertname: GucchoArchiveGap}
      - eval_time: 12m
        alertname: GucchoArchiveGap
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: the archive got a gap in the last hour'
              description: See `kubectl -n web describe rdc shop`.
      - {eval_time: 75m, alertname: GucchoArchiveGap}
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="ClockSkew"}', values: '1x10'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoClockSkew}
      - eval_time: 6m
        alertname: GucchoClockSkew
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop}
            exp_annotations:
              summary: 'web/shop: the clocks of its nodes differ'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_incomplete_seconds{namespace="web", cluster="shop", pod="a", reason="IndexMissing"}', values: '1+60x10'}
      - {series: 'guccho_incomplete_seconds{namespace="web", cluster="shop", pod="a", reason="Loading"}', values: '0x10'}
      - {series: 'guccho_incomplete_stalled{namespace="web", cluster="shop", pod="a"}', values: '1x10'}
      - {series: 'guccho_incomplete_seconds{namespace="web", cluster="shop", pod="b", reason="Syncing"}', values: '1+60x10'}
      - {series: 'guccho_incomplete_stalled{namespace="web", cluster="shop", pod="b"}', values: '0x10'}
    alert_rule_test:
      - {eval_time: 4m, alertname: GucchoNodeIncomplete}
      - eval_time: 6m
        alertname: GucchoNodeIncomplete
        exp_alerts:
          - exp_labels: {severity: warning, namespace: web, cluster: shop, pod: a, reason: IndexMissing}
            exp_annotations:
              summary: 'web/a stays incomplete: IndexMissing'
              description: See `kubectl -n web describe rdc shop`.
  - interval: 1m
    input_series:
      - {series: 'guccho_cluster_instances_ready{namespace="web", cluster="shop"}', values: '0x20'}
      - {series: 'guccho_cluster_shards{namespace="web", cluster="shop"}', values: '3x20'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Hibernated"}', values: '1x10 0x10'}
      - {series: 'guccho_cluster_condition{namespace="web", cluster="shop", condition="Ready"}', values: '_x11 0x9'}
    alert_rule_test:
      - {eval_time: 9m, alertname: GucchoAllPodsDown}
      - {eval_time: 19m, alertname: GucchoAllPodsDown}
      - {eval_time: 19m, alertname: GucchoClusterNotReady}
