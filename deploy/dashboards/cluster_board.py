"""The dashboard of one cluster. The rows below its first screen follow the variables shard and pod."""

import first_screen
import queries as q
from panels import SOURCE, Column, Json, Panel, dashboard, leading, row, variable, words
from queries import chosen, every, narrowed, pods, rate, total_rate

POD_ENDS = "max by (pod, reason) (" + every("guccho_pod_last_end_timestamp_seconds", 'pod=~"$pod"') + " > 0) * 1000"
COUNTS: Json = {"custom": {"showPoints": "never", "axisSoftMax": 4}}


def commands() -> list[Json]:
    seconds, calls = (rate(chosen(f"redis_commands_{name}total")) for name in ("duration_seconds_", ""))
    cpu, count = (f"sum by (shard, cmd) ({each})" for each in (seconds, calls))
    costliest = f"topk(20, {cpu} > 0)"
    slowest = narrowed(every("redis_latency_percentiles_usec", 'quantile=~"0.99|99"'))
    hits, misses = total_rate("redis_keyspace_hits_total"), total_rate("redis_keyspace_misses_total")
    return [
        row(29, "Commands"),
        Panel(31, "Costliest commands", "At all copies. The percentile counts from a node's start. `guccho top` shows slow "
              "calls with their arguments.", 10).table([
            Column("Command", label="cmd", width=150), Column("Shard"), Column("CPU", costliest, "percentunit", {"decimals": 1}),
            Column("Calls/s", f"{count} and {costliest}", "short"), Column("Mean", f"{costliest} / {count}", "s"),
            Column("99 %", f"max by (shard, cmd) ({slowest}) and {costliest}", "\u00b5s")], "-CPU"),
        Panel(57, "CPU by command", width=7).graph("percentunit", {"{{cmd}}": leading(f"sum by (cmd) ({seconds})", "cmd")}),
        Panel(8, "Hit rate", width=7).graph("percentunit", {"hits": f"{hits} / ({hits} + {misses})"}, {"max": 1}),
    ]


def hot_keys() -> list[Json]:
    def keys(number: int, title: str, metric: str, amount: str, unit: str) -> Json:
        unnamed = f'label_replace({chosen(metric)} > 0, "key", "(run guccho top)", "key", "")'
        named = f'label_replace(label_join({unnamed}, "both", " ", "db", "key"), "key", "$1", "both", "(db[1-9].*)")'
        return Panel(number, title, "Names of keys appear with the directive metrics-key-names.", 6).table([
            Column("Key"), Column("Shard", width=62),
            Column(amount, f"topk(10, max by (shard, key) ({named}))", unit, width=100)], f"-{amount}", "None")

    return [
        row(58, "Hot and big keys"),
        keys(59, "Keys by calls", "guccho_hot_key_calls_per_second", "Calls/s", "short"),
        keys(60, "Keys by CPU", "guccho_hot_key_cpu_ratio", "CPU", "percentunit"),
        keys(61, "Keys by traffic", "guccho_hot_key_bytes_per_second", "Traffic", "Bps"),
        keys(62, "Largest keys", "guccho_big_key_bytes", "Memory", "bytes"),
    ]


def replication() -> list[Json]:
    state = narrowed(q.first_of("pod", {3: q.SILENT_PODS, 2: q.LAGGING_PODS, 0: q.SYNCED_REPLICAS, 1: every("redis_up")}))
    trouble = f"sum_over_time(clamp_min(({state}) - 1, 0)[$__range:$__interval] @ end())"
    return [
        row(34, "Replication and failovers"),
        Panel(63, "Nodes", "Twelve pods at most: first those with the longest trouble", 12, 8).timeline(
            {"{{pod}}": f"({state}) and on (pod) topk(12, {trouble})"},
            words({"Replica": "blue", "Primary": "green", "Not in sync": "orange", "No answer": "red"})),
        Panel(21, "Conditions", "Those that a healthy cluster at rest does not have", 12, 8).timeline(
            {"{{condition}}: {{reason}}": f"max by (condition, reason) ({q.unusual_conditions(q.CLUSTER)})"}, {}),
        Panel(13, "Time out of sync", "It grows while a node is absent, frozen or syncing").graph(
            "s", pods(narrowed(q.OUT_OF_SYNC)), COUNTS),
        Panel(64, "Bytes that a replica has not confirmed", "By default, replicas confirm once a second").graph(
            "bytes", q.shards(narrowed(q.UNCONFIRMED_BYTES))),
        Panel(14, "Failovers and elections in 5 minutes", "Planned hand-overs count too").graph("short", {
            name: f"round(sum(increase({chosen(f'guccho_{metric}_total')}[5m])))"
            for name, metric in (("failovers", "failovers"), ("elections", "elections_started"))}, COUNTS),
        Panel(6, "Slots to move").graph("none", {"slots": f"max({every('guccho_cluster_slots_to_move')})"}, COUNTS),
        Panel(42, "Copies that an OK stands for", "In the shard with the fewest").graph(
            "short", {"copies": f"min({chosen('guccho_acknowledge_copies')} > 0)"}, COUNTS | {"noValue": "Only the primary"}),
        Panel(43, "Bytes that wait for in-sync replicas", "Replies wait for them").graph(
            "bytes", pods(chosen("guccho_unacknowledged_bytes"))),
    ]


def memory() -> list[Json]:
    kernel, limit = chosen("guccho_memory_kernel_bytes"), f"{chosen('guccho_memory_limit_bytes')} > 0"
    return [
        row(65, "Memory"),
        Panel(10, "Memory of data", "maxmemory bounds it").graph("bytes", pods(chosen("redis_memory_used_bytes"))),
        Panel(26, "Resident memory against the limit", "A full node rests near 80 %. At 100 % the kernel kills it.").graph(
            "percentunit", pods(f"({chosen('redis_memory_used_rss_bytes')} + {kernel}) / ({limit})"),
            {"noValue": "No memory limit"}),
        Panel(27, "Resident memory by its parts", "Choose one pod to see which part grew before it ended.").graph("bytes", {
            "{{part}}": f"sum by (part) ({chosen('guccho_memory_account_bytes')})", "kernel": f"sum({kernel})"}),
        Panel(28, "Waits and refusals for memory, a second", width=12).graph(
            "short", {name: total_rate(f"guccho_memory_{name}_total") for name in ("waits", "refusals")}),
        Panel(11, "Evicted and expired keys a second", width=12).graph(
            "short", {name: total_rate(f"redis_{name}_keys_total") for name in ("evicted", "expired")}),
    ]


def router() -> list[Json]:
    return [
        row(44, "The router and transactions"),
        Panel(15, "Router port, a second", width=6).graph("short", {
            "commands": total_rate("guccho_router_commands_total"),
            "commits over several primaries": total_rate("guccho_transaction_commits_total")}),
        Panel(66, "Delayed commands a second", "Clients get an error for timeouts and for uncertain writes", 6).graph(
            "short", {name: total_rate(f"guccho_router_{name}_total") for name in ("waits", "retries", "timeouts", "uncertain")}),
        Panel(46, "Aborts a second, by cause", "An aborted attempt has written nothing. The node tries it again, or the "
              "client gets an error.", 6).graph(
            "short", {"{{cause}}": f"sum by (cause) ({rate(chosen('guccho_transaction_aborts_total'))})"}),
        Panel(47, "Transactions in doubt", "They are prepared, and wait for the answer of their deciding shard.", 6).graph(
            "short", pods(chosen("guccho_transactions_in_doubt")), COUNTS),
    ]


def search() -> list[Json]:
    def of_queries(metric: str) -> str:
        series = every(metric, 'shard=~"$shard",pod=~"$pod",cmd=~"ft.search|ft.aggregate"')
        return f"sum({rate(series)})"

    queries = of_queries("redis_commands_total")
    return [
        row(90, "Search"),
        Panel(91, "Queries a second", "A query is repeated when a slot changes its owner", 6).graph("short", {
            "queries": queries, **{name: total_rate(f"guccho_search_{name}_total") for name in ("retries", "timeouts")}}),
        Panel(92, "Mean time of a query", "It includes the wait for all shards", 6).graph(
            "s", {"mean": f"{of_queries('redis_commands_duration_seconds_total')} / ({queries} > 0)"}, {"noValue": "No queries"}),
        Panel(93, "Memory of indexes", width=6).graph("bytes", pods(chosen("guccho_search_memory_bytes"))),
        Panel(94, "Unfinished indexing", "Queries wait for builds, fail without memory, and scan the vector backlog", 6).graph(
            "short", {name.replace("_", " "): f"sum({chosen(f'guccho_search_{name}')})"
                      for name in ("builds", "builds_without_memory", "vector_backlog")}, COUNTS),
    ]


def backups() -> list[Json]:
    return [
        row(35, "Backups and data files"),
        Panel(67, "Age of backups", width=6).graph("s", {
            "newest backup": f"time() - max({every('guccho_backup_last_timestamp_seconds')})",
            "archive": f"min({every('guccho_cluster_checkpoint_age_seconds')})"}, {"noValue": "No backups"}),
        Panel(36, "Files that cannot be written", "1: the data files or nodes.conf; 2: both", 6).graph(
            "none", pods(f"{chosen('guccho_persistence_failing')} + {chosen('guccho_state_not_saved')}"), COUNTS),
        Panel(37, "Age of the last snapshot", "The time since the start, if the node has saved none", 6).graph(
            "s", pods(f"time() - {chosen('redis_rdb_last_save_timestamp_seconds')}")),
        Panel(38, "Writes since the last snapshot", "With persistence mode snapshot, a crash of the whole shard loses these",
              6).graph("short", pods(chosen("redis_rdb_changes_since_last_save"))),
        Panel(39, "Size of the append-only file").graph("bytes", pods(chosen("redis_aof_current_size_bytes"))),
        Panel(40, "Bytes that wait for the append-only file", "They grow while the disk is slower than the writes").graph(
            "bytes", pods(chosen("redis_aof_buffer_length"))),
        Panel(41, "Slow syncs of the append-only file", "Syncs that took more than a second, in 5 minutes").graph(
            "short", pods(f"increase({chosen('redis_aof_delayed_fsync')}[5m])"), COUNTS),
    ]


def restarts() -> list[Json]:
    return [
        row(22, "Restarts"),
        Panel(23, "Last end of each pod", "Rollout and Moved: the operator restarted it. PodReplaced: its pod was deleted or "
              "evicted. OOMKilled: the kernel killed it. Error: `kubectl logs --previous` tells why.").table(
            [Column("Pod"), Column("Reason"), Column("Ended", POD_ENDS, "dateTimeFromNow")], "-Ended", "None"),
        Panel(24, "Restarts", "As the operator counts them").graph(
            "short", pods(every("guccho_pod_restarts_total", 'pod=~"$pod"')), COUNTS),
        Panel(25, "Time since the last start of a node").graph("s", {"newest": f"min({chosen('redis_uptime_in_seconds')})"}),
    ]


def processes() -> list[Json]:
    turns = f"sum by (pod, le) ({rate(chosen('guccho_loop_turn_seconds_bucket'))})"
    return [
        row(30, "Processes"),
        Panel(12, "CPU", "100 % is one core").graph("percentunit", pods(narrowed(q.CPU))),
        Panel(32, "Turn of a worker, 99th percentile").graph("s", pods(f"histogram_quantile(0.99, {turns})")),
        Panel(33, "Time with all workers parked", "FLUSHALL, CONFIG SET and changes of slots run while all "
              "workers wait").graph("percentunit", pods(rate(chosen("guccho_exclusive_seconds_total")))),
        Panel(9, "Connected clients").graph("short", pods(chosen("redis_connected_clients")), COUNTS),
        Panel(16, "Network").graph("Bps", {name: total_rate(f"redis_net_{name}put_bytes_total") for name in ("in", "out")}),
        Panel(68, "Time until a certificate ends").graph("s", {
            "{{certificate}}": f"min by (certificate) ({chosen('guccho_tls_certificate_expiry_timestamp_seconds')}) - time()"}),
    ]


def board() -> Json:
    variables = [variable("namespace", "guccho_slots_owned"), variable("cluster", 'guccho_slots_owned{namespace="$namespace"}'),
                 variable("shard", every("guccho_slots_owned"), many=True),
                 variable("pod", every("guccho_slots_owned", 'shard=~"$shard"'), many=True)]
    ends = {"name": "Ends of pods", "datasource": SOURCE, "enable": True, "iconColor": "orange", "expr": POD_ENDS, "step": "1m",
            "useValueForTime": True, "titleFormat": "{{pod}}", "textFormat": "{{reason}}"}
    parts = (first_screen.panels, commands, hot_keys, replication, memory, router, search, backups, restarts, processes)
    return dashboard("cluster", variables, [panel for part in parts for panel in part()], [ends])
