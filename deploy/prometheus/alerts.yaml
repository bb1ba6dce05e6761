# Alerts on RedisClusters and their operator. Every series carries the labels namespace, cluster and pod.
groups:
  - name: guccho
    rules:
      - alert: GucchoSlotsNotServed
        expr: max by (namespace, cluster) (16384 - redis_cluster_slots_ok) > 0
        for: 30s
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} slots are not served'
          description: A primary is gone and no replica took over. See `kubectl describe rdc {{ $labels.cluster }}`.
      - alert: GucchoNoReplicaInSync
        expr: >-
          (count by (namespace, cluster) ((guccho_slots_owned > 0)
          unless on (namespace, pod) (redis_connected_slave_lag_seconds{slave_state="online"} < 10)))
          and on (namespace, cluster) (guccho_cluster_replicas_wanted > 0)
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} primaries have no replica in sync'
          description: The next failure of one of them loses its data.
      - alert: GucchoMemoryNearLimit
        expr: max by (namespace, cluster, pod) (redis_memory_used_bytes / (redis_memory_max_bytes > 0)) > 0.9
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its maxmemory'
          description: Soon it evicts keys or refuses writes. Add primaries, or raise spec.resources.limits.memory.
      - alert: GucchoFailover
        expr: sum by (namespace, cluster) (increase(guccho_failovers_total[10m])) > 0
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a replica took its primary''s role'
          description: The cluster healed by itself. See why the former primary went.
      - alert: GucchoSlotsMoveStuck
        expr: >-
          (guccho_cluster_slots_to_move > 0)
          and (min_over_time(guccho_cluster_slots_to_move[15m]) >= max_over_time(guccho_cluster_slots_to_move[15m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} slots wait to be moved, and none moves'
          description: The resource's conditions say what it waits for.
      - alert: GucchoFilesNotWritten
        expr: max by (namespace, cluster, pod) (guccho_persistence_failing) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} cannot write its data files'
          description: A primary may refuse writes. The condition PersistenceFailing has the reason.
      - alert: GucchoCertificateEnds
        expr: min by (namespace, cluster, pod) (guccho_tls_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.namespace }}/{{ $labels.pod }}: a certificate ends in {{ $value | humanizeDuration }}'
          description: The operator renews its own with 30 days left. Is it running, and is the Secret's writer?
      - alert: GucchoOperatorWithoutLeader
        expr: absent(guccho_operator_leader == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: No Guccho operator leads
          description: The clusters go on and elect new primaries. Nothing replaces lost pods' places or follows changes.
