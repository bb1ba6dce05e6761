# Alerts on RedisClusters and their operator. docs/kubernetes/alerts.md has an entry for each, and names the labels that
# the series need.
#
# Each rule aggregates by namespace and cluster, and some by pod. The other labels name the scraped target, and an alert
# that kept them would begin to wait again when the operator's pod changes. A rule on a redis_ series also asks for
# guccho_slots_owned, since redis_exporter gives other servers the same names.
groups:
  - name: guccho
    rules:
      # A rollout may restart a node without replicas from its files. Its slots are not served meanwhile. The condition
      # Hibernated is present from the first stop until the wake-up has ended.
      - record: namespace_cluster:guccho_planned_pause:count
        expr: >-
          count by (namespace, cluster) (time() - guccho_pod_last_end_timestamp_seconds{reason="Rollout"} < 600)
          and on (namespace, cluster) guccho_cluster_replicas_wanted == 0
          or count by (namespace, cluster) (guccho_cluster_condition{condition="Hibernated"})

      # Clients get errors, or data is lost.

      # Without the operator's count, Prometheus' own scrapes of the nodes decide.
      - alert: GucchoAllPodsDown
        expr: >-
          (max by (namespace, cluster) (guccho_cluster_instances_ready)
          or max by (namespace, cluster) (up{job=~".+-nodes", container="node", cluster!=""})) == 0
          unless on (namespace, cluster) guccho_slots_owned
          unless on (namespace, cluster) guccho_cluster_shards == 0
          unless on (namespace, cluster) namespace_cluster:guccho_planned_pause:count
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoallpodsdown
          dashboard_url: /d/guccho-cluster?viewPanel=63&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: no node answers'
          description: See `kubectl -n {{ $labels.namespace }} describe pods -l guccho.io/cluster={{ $labels.cluster }}`.
      - alert: GucchoClusterNotReady
        expr: >-
          max by (namespace, cluster) (guccho_cluster_condition{condition="Ready"}) == 0
          unless on (namespace, cluster) guccho_cluster_shards == 0
          unless on (namespace, cluster) namespace_cluster:guccho_planned_pause:count
        for: 2m
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoclusternotready
          dashboard_url: /d/guccho-cluster?viewPanel=50&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: >-
            {{ $labels.namespace }}/{{ $labels.cluster }} is not Ready
            {{- with printf `guccho_cluster_condition_reason{namespace=%q, cluster=%q, condition="Ready"}`
            $labels.namespace $labels.cluster | query }}: {{ . | first | label "reason" }}{{ end }}
          description: &describe See `kubectl -n {{ $labels.namespace }} describe rdc {{ $labels.cluster }}`.
      # The best view counts: a node that is new or cut off sees unserved slots in a cluster that serves them.
      - alert: GucchoSlotsNotServed
        expr: >-
          min by (namespace, cluster) (16384 - redis_cluster_slots_ok
          and on (namespace, pod) guccho_slots_owned
          unless on (namespace, pod) redis_cluster_slots_assigned == 0) > 0
          unless on (namespace, cluster) namespace_cluster:guccho_planned_pause:count
        for: 30s
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoslotsnotserved
          dashboard_url: /d/guccho-cluster?viewPanel=50&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} slots are not served'
          description: *describe
      - alert: GucchoShardDown
        expr: >-
          max by (namespace, cluster, shard, reason, command) (guccho_cluster_shard_down) == 1
          unless on (namespace, cluster) namespace_cluster:guccho_planned_pause:count
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchosharddown
          dashboard_url: /d/guccho-cluster?viewPanel=50&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: shard {{ $labels.shard }} needs a person: {{ $labels.reason }}'
          description: >-
            Bring the missing nodes back. If they have stopped for good, and you accept the loss of their last writes:
            `{{ $labels.command }}`
      - alert: GucchoDataLost
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="DataLost"}) == 1
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchodatalost
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a shard lost data, or may have'
          description: *describe
      - alert: GucchoFilesNotWritten
        expr: max by (namespace, cluster, pod) (guccho_persistence_failing == 1 or guccho_state_not_saved == 1)
        for: 1m
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchofilesnotwritten
          dashboard_url: /d/guccho-cluster?viewPanel=36&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} cannot write its files'
          description: See `kubectl -n {{ $labels.namespace }} logs {{ $labels.pod }}`.
      # A failover or a restart of the deciding shard leaves transactions in doubt for a short time.
      - alert: GucchoTransactionsInDoubt
        expr: max by (namespace, cluster, pod) (guccho_transactions_in_doubt) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchotransactionsindoubt
          dashboard_url: /d/guccho-cluster?viewPanel=47&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} has transactions in doubt, and their slots are locked'
          description: See `kubectl -n {{ $labels.namespace }} exec {{ $labels.pod }} -- guccho-cli cluster transactions`.

      # The cluster serves, and is at risk.

      - alert: GucchoNoReplicaInSync
        expr: >-
          count by (namespace, cluster) (max by (namespace, cluster, pod) (guccho_slots_owned) > 0
          unless on (namespace, pod) redis_connected_slave_lag_seconds{slave_state="online"} < 10
          unless on (namespace, pod) (redis_connected_slave_lag_seconds{slave_state!="online"}
          and on (namespace, cluster) guccho_cluster_condition{condition="Reconciling"} == 1))
          and on (namespace, cluster) guccho_cluster_replicas_wanted > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchonoreplicainsync
          dashboard_url: /d/guccho-cluster?viewPanel=13&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} primaries have no replica in sync'
          description: *describe
      - alert: GucchoOneCopy
        expr: >-
          max by (namespace, cluster, pod)
          (guccho_acknowledge_copies == 1 and guccho_slots_owned > 0 and redis_cluster_known_nodes > redis_cluster_size)
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoonecopy
          dashboard_url: /d/guccho-cluster?viewPanel=42&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} acknowledges writes that only it has'
          description: *describe
      - alert: GucchoNodeIncomplete
        expr: >-
          max by (namespace, cluster, pod, reason) (guccho_incomplete_seconds > 3600
          or (guccho_incomplete_seconds > 0 and on (namespace, pod) guccho_incomplete_stalled > 0))
          unless on (namespace, cluster) guccho_cluster_condition{condition="Ready"} == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchonodeincomplete
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} stays incomplete: {{ $labels.reason }}'
          description: *describe
      - alert: GucchoClusterDegraded
        expr: >-
          max by (namespace, cluster) (guccho_cluster_condition{condition="Degraded"}) == 1
          unless on (namespace, cluster) guccho_cluster_condition{condition="Ready"} == 0
          unless on (namespace, cluster) guccho_cluster_condition{condition="Reconciling"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoclusterdegraded
          dashboard_url: /d/guccho-cluster?viewPanel=51&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: >-
            {{ $labels.namespace }}/{{ $labels.cluster }} is degraded
            {{- with printf `guccho_cluster_condition_reason{namespace=%q, cluster=%q, condition="Degraded"}`
            $labels.namespace $labels.cluster | query }}: {{ . | first | label "reason" }}{{ end }}
          description: *describe
      - alert: GucchoForeignKeys
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="ForeignKeys"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoforeignkeys
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a node holds keys that clients cannot reach'
          description: *describe
      - alert: GucchoCopySetAside
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="CopySetAside"}) == 1
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchocopysetaside
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a node has set keys aside that no primary had'
          description: See `kubectl guccho recover -n {{ $labels.namespace }} {{ $labels.cluster }}`.
      - alert: GucchoClockSkew
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="ClockSkew"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoclockskew
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: the clocks of its nodes differ'
          description: *describe
      # A full node is healthy while it can evict.
      - alert: GucchoMemoryNearLimit
        expr: >-
          max by (namespace, cluster, pod)
          (redis_memory_used_bytes / (guccho_memory_data_limit_bytes > 0)) > 0.9
          and on (namespace, pod) guccho_slots_owned > 0
          unless on (namespace, pod) redis_instance_info{maxmemory_policy=~"allkeys-.*"}
          unless on (namespace, pod) (redis_instance_info{maxmemory_policy=~"volatile-.*"} and on (namespace, pod)
          sum by (namespace, pod) (redis_db_keys_expiring) / sum by (namespace, pod) (redis_db_keys) > 0.1)
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchomemorynearlimit
          dashboard_url: /d/guccho-cluster?viewPanel=56&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} uses {{ $value | humanizePercentage }} of its room for data'
          description: It will soon refuse writes. Add primaries, or raise spec.resources.limits.memory.
      - alert: GucchoPodOutOfMemory
        expr: >-
          time() - max by (namespace, cluster, pod) (guccho_pod_last_end_timestamp_seconds{reason="OOMKilled"}) < 3600
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchopodoutofmemory
          dashboard_url: /d/guccho-cluster?viewPanel=27&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}&var-pod={{ $labels.pod }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} was killed for lack of memory'
          description: The cluster's dashboard shows the parts of its memory before that.
      - alert: GucchoPodRestartsOften
        expr: >-
          max by (namespace, cluster, pod) (increase(guccho_pod_restarts_total[30m])) >= 3
          unless on (namespace, pod) guccho_pod_last_end_timestamp_seconds{reason=~"Rollout|Moved|PodReplaced"}
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchopodrestartsoften
          dashboard_url: /d/guccho-cluster?viewPanel=23&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }} restarts again and again'
          description: See `kubectl -n {{ $labels.namespace }} logs --previous {{ $labels.pod }}`.
      # Nodes count planned hand-overs too. A failure shows as a node that crashed, or as a silent node that no planned
      # restart or removal explains.
      - alert: GucchoFailover
        expr: >-
          sum by (namespace, cluster) (increase(guccho_failovers_total[10m])) > 0
          and on (namespace, cluster) (
          time() - guccho_pod_last_end_timestamp_seconds{reason=~"OOMKilled|Error"} < 900
          or (increase(guccho_suspicions_total[10m]) > 0
          unless on (namespace, cluster) changes(guccho_cluster_instances_wanted[15m]) > 0
          unless on (namespace, cluster)
          time() - guccho_pod_last_end_timestamp_seconds{reason=~"Rollout|Moved|PodReplaced"} < 900))
        for: 2m
        labels: {severity: info}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchofailover
          dashboard_url: /d/guccho-cluster?viewPanel=63&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a primary failed, and its replica took over'
          description: *describe
      - alert: GucchoCertificateEnds
        expr: min by (namespace, cluster, pod) (guccho_tls_certificate_expiry_timestamp_seconds) - time() < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchocertificateends
          dashboard_url: /d/guccho-cluster?viewPanel=68&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.pod }}: a certificate ends in {{ $value | humanizeDuration }}'
          description: Check that the operator runs and can update the cluster's Secrets.

      # A change does not end.

      - alert: GucchoChangeStalled
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="Stalled"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchochangestalled
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: >-
            {{ $labels.namespace }}/{{ $labels.cluster }}: a change needs a person
            {{- with printf `guccho_cluster_condition_reason{namespace=%q, cluster=%q, condition="Stalled"}`
            $labels.namespace $labels.cluster | query }}: {{ . | first | label "reason" }}{{ end }}
          description: *describe
      - alert: GucchoDrainBlocked
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="DrainBlocked"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchodrainblocked
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }} keeps a machine from being drained'
          description: *describe
      - alert: GucchoChangeWithoutProgress
        expr: >-
          max by (namespace, cluster) (guccho_cluster_condition{condition="Reconciling"}) == 1
          unless on (namespace, cluster) guccho_cluster_condition{condition=~"Stalled|Paused"} == 1
          unless on (namespace, cluster) guccho_cluster_shards == 0
          unless on (namespace, cluster) guccho_cluster_slots_to_move > 0
          unless on (namespace, cluster)
          time() - guccho_pod_last_end_timestamp_seconds{reason=~"Rollout|Moved|PodReplaced"} < 300
        for: 30m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchochangewithoutprogress
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a change makes no progress'
          description: *describe
      - alert: GucchoSlotsMoveStuck
        expr: >-
          max by (namespace, cluster) (guccho_cluster_slots_to_move) > 0
          unless on (namespace, cluster) changes(guccho_cluster_slots_to_move[15m]) > 0
          unless on (namespace, cluster) guccho_cluster_condition{condition=~"Stalled|Paused"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoslotsmovestuck
          dashboard_url: /d/guccho-cluster?viewPanel=6&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: {{ $value }} slots wait to be moved, and none moves'
          description: *describe
      - alert: GucchoClusterNotFormed
        expr: >-
          max by (namespace, cluster) (guccho_cluster_shards) == 0
          unless on (namespace, cluster) guccho_cluster_condition{condition=~"Stalled|Paused"} == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoclusternotformed
          dashboard_url: /d/guccho-cluster?viewPanel=21&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: the new cluster does not form'
          description: *describe

      # Backups and copies are too old.

      - alert: GucchoBackupTooOld
        expr: time() - min by (namespace, cluster) (guccho_backup_due_timestamp_seconds) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchobackuptooold
          dashboard_url: /d/guccho-cluster?viewPanel=67&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: a scheduled backup is more than an hour late'
          description: See `kubectl -n {{ $labels.namespace }} get redisbackups -o wide`.
      # A schedule that names no time is never late.
      - alert: GucchoBackupFailing
        expr: max by (namespace, cluster) (guccho_cluster_condition{condition="BackupFailing"}) == 1
        for: 30m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchobackupfailing
          dashboard_url: /d/guccho-cluster?viewPanel=51&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: backups fail or cannot start'
          description: *describe
      - alert: GucchoArchiveTooOld
        expr: min by (namespace, cluster) (guccho_cluster_checkpoint_age_seconds) > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoarchivetooold
          dashboard_url: /d/guccho-cluster?viewPanel=67&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: the archive is more than 5 minutes behind'
          description: *describe
      - alert: GucchoArchiveGap
        expr: time() - max by (namespace, cluster) (guccho_cluster_archive_gap_end_timestamp_seconds > 0) < 3600
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoarchivegap
          dashboard_url: /d/guccho-cluster?viewPanel=67&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: the archive got a gap in the last hour'
          description: *describe
      # The first copy has no age yet.
      - alert: GucchoCopyTooOld
        expr: >-
          max by (namespace, cluster) (guccho_follow_lag_seconds and on (namespace, pod) guccho_slots_owned > 0
          unless on (namespace, pod) guccho_intake_partial == 1) > 60
        for: 5m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchocopytooold
          dashboard_url: /d/guccho-operator?viewPanel=12
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }} is more than a minute behind the source that it follows'
          description: *describe

      # The operator does not work.

      # The second part is for one of several installations.
      - alert: GucchoOperatorWithoutLeader
        expr: >-
          absent(guccho_operator_leader == 1)
          or (max by (namespace, job) (guccho_operator_leader) == 0 and on () guccho_operator_leader == 1)
        for: 2m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchooperatorwithoutleader
          dashboard_url: /d/guccho-operator?viewPanel=1
          summary: No Guccho operator leads{{ with $labels.job }} in {{ . }}{{ end }}
          description: The clusters serve and elect new primaries. Changes, repairs and most alerts wait for an operator.
      - alert: GucchoOperatorFailing
        expr: >-
          max by (namespace, cluster) (guccho_operator_last_round_failed) == 1
          unless on (namespace, cluster) guccho_cluster_condition{condition="Stalled"} == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchooperatorfailing
          dashboard_url: /d/guccho-operator?viewPanel=7
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: each round of the operator fails'
          description: *describe
      - alert: GucchoNodesNotScraped
        expr: >-
          max by (namespace, cluster) (up{job=~".+-nodes", container="node", cluster!=""}) == 0
          and on (namespace, cluster) guccho_cluster_instances_ready > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchonodesnotscraped
          dashboard_url: /d/guccho-cluster?viewPanel=63&var-namespace={{ $labels.namespace }}&var-cluster={{ $labels.cluster }}
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: its nodes run, and Prometheus reads none of them'
          description: Check that spec.networkPolicy.metricsFrom, or another NetworkPolicy, admits Prometheus to port 9121.
      - alert: GucchoClusterNotWatched
        expr: >-
          count by (namespace, cluster) (guccho_slots_owned{cluster!=""})
          and on () guccho_operator_leader == 1
          unless on (namespace, cluster) guccho_operator_rounds_total
        for: 10m
        labels: {severity: warning}
        annotations:
          runbook_url: docs/kubernetes/alerts.md#gucchoclusternotwatched
          dashboard_url: /d/guccho-operator?viewPanel=14
          summary: '{{ $labels.namespace }}/{{ $labels.cluster }}: its nodes run, and no operator reports on it'
          description: Check the operator's watchNamespaces, and that Prometheus scrapes it with honorLabels.
