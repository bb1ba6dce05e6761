"""The first screen of a cluster's dashboard says whether something is wrong, and where. It always shows all shards."""

import queries as q
from panels import FILLED, TINTED, Column, Json, Panel, leading, steps, words
from queries import every, of_primaries, rate

SLOTS_SERVED = f"(sum(max by (shard) {q.PRIMARIES}) or count({q.ALL_PODS}) * 0)"
COMMANDS = of_primaries(rate(every("redis_commands_processed_total")))
KEYS = of_primaries(every("redis_db_keys"))
TURNS = rate(every("guccho_loop_turn_seconds_bucket"))
LONGEST_TURN = f"histogram_quantile(1, sum by (shard, le) ({TURNS}))"
HOTTEST_KEY = f"max by (shard) ({every('guccho_hot_key_calls_per_second')})"
FAILING_BACKUPS = f"{every('guccho_backup_failing')} == 1"
EVICTING = f"{rate(every('redis_evicted_keys_total'))} > 0 or " + every("redis_instance_info", 'maxmemory_policy=~"allkeys.*"')
FULL_PRIMARIES = of_primaries(f"{q.FULLNESS} > 0.9 unless on (pod) ({EVICTING})")
# Redirections are routine for cluster clients.
ERRORS = rate(every("redis_errors_total", 'err!~"MOVED|ASK"'))
SHARD_LINK = "/d/guccho-cluster?${datasource:queryparam}&${namespace:queryparam}&var-cluster=$cluster&${__url_time_range}"


def shard_state() -> Column:
    unserved = f"{q.ALL_PODS} unless on (shard) {q.PRIMARIES}"
    states = {
        "Down": ("red", f"{every('guccho_cluster_shard_down')} == 1 or ({unserved} and on () {SLOTS_SERVED} < 16384)"),
        "Memory full": ("red", FULL_PRIMARIES),
        "Degraded": ("orange", f"({q.SILENT_PODS}) or {q.LAGGING_PODS}"),
        "Slow": ("orange", f"{LONGEST_TURN} > 0.1 or {every('guccho_worker_turn_age_seconds')} > 2"),
        "Hot key": ("yellow", f"({HOTTEST_KEY} > 1000) / sum by (shard) ({COMMANDS}) > 0.2"),
        "No slots": ("blue", unserved),
        "OK": ("green", f"{q.ALL_PODS} or {q.PRIMARIES}"),
    }
    return Column("State", q.first_of("shard", dict(enumerate(query for _, query in states.values()))), width=105,
                  look=FILLED | words({name: colour for name, (colour, _) in states.items()}) | {"custom.align": "left"})


def shard_table() -> Json:
    link = {"title": "Show only this shard in the rows below", "url": SHARD_LINK + "&var-shard=${__value.raw}"}
    copies = f"count by (shard) ({q.PRIMARIES} or {q.SYNCED_REPLICAS}) or group by (shard) ({q.ALL_PODS}) * 0"
    return Panel(50, "Shards", "The worst state comes first. Slow: a worker's loop turn took over 67 ms. Hot key: one key has "
                 "over 1,000 calls a second, and a fifth of the shard's. Lag: the time since a copy was last in sync.",
                 17, 8).table([
        Column("Shard", width=62, look={"links": [link]}),
        shard_state(),
        Column("Primary", label="pod", width=150),
        Column("Slots", f"max by (shard, pod) {q.PRIMARIES}", width=65),
        Column("In sync", copies, look=TINTED | steps("red", {1: "text"}), width=72),
        Column("Lag", f"max by (shard) ({q.OUT_OF_SYNC} or {every('redis_connected_slave_lag_seconds')})", "s",
               TINTED | steps("text", {3: "orange"}) | {"decimals": 0}),
        Column("Keys", f"sum by (shard) ({KEYS})", "short"),
        Column("Memory", f"max by (shard) ({of_primaries(every('redis_memory_used_bytes'))})", "bytes"),
        Column("Full", f"max by (shard) ({of_primaries(q.FULLNESS)})", "percentunit", {"decimals": 0}, 62),
        Column("Calls/s", f"sum by (shard) ({COMMANDS})", "short"),
        Column("Top key/s", HOTTEST_KEY, "short"),
        Column("CPU", f"max by (shard) ({q.CPU})", "percentunit", {"decimals": 0}, 62),
    ], "State")


def problem_table() -> Json:
    def named(query: str, label: str, reason: str = "") -> str:
        query = f'label_replace({query}, "subject", "$1", "{label}", "(.+)")'
        return f'label_replace({query}, "reason", "{reason}", "", "")' if reason else query

    cases = {0: named(q.SILENT_PODS, "pod", "NoAnswer") + " or " + named(FULL_PRIMARIES, "pod", "MemoryFull"),
             1: named(FAILING_BACKUPS, "backup"), 2: named(q.LAGGING_PODS, "pod", "NotInSync"),
             3: named(q.unusual_conditions(f'{q.CLUSTER}, condition!~"Reconciling|RolloutPending"'), "condition")}
    kinds = words({"Node": "red", "Backup": "red", "Replica": "orange", "Cluster": "orange"})
    return Panel(51, "Problems", "Nodes, backups and conditions. `kubectl describe rdc` has the messages.", 7, 8).table([
        Column("Kind", q.first_of("subject, reason", cases), look=FILLED | kinds | {"custom.align": "left"}, width=75),
        Column("Name", label="subject"), Column("Reason")], "Kind", "None")


def panels() -> list[Json]:
    ready = every("guccho_cluster_condition", 'condition="Ready"')
    backup_age = f"time() - {every('guccho_backup_last_timestamp_seconds')}"
    failing = {"mappings": [{"type": "value", "options": {"-1": {"text": "Failing", "color": "red"}}}]}
    return [
        Panel(19, "Ready", "The condition Ready, as the operator reports it").stat(
            f"max({ready})", look=words({"No": "red", "Yes": "green"})),
        Panel(1, "Slots served", "The slots of the primaries that Prometheus reaches").stat(
            SLOTS_SERVED, "none", steps("text", {0: "red", 16384: "green"})),
        Panel(20, "Nodes down", "Pods that are absent, or that Prometheus cannot scrape").stat(
            f"count({q.SILENT_PODS}) or count({q.ALL_PODS}) * 0", look=steps("text", {0: "green", 1: "red"})),
        Panel(52, "Calls/s", "At the primaries").stat(f"sum({COMMANDS})"),
        Panel(53, "Errors/s", "Without MOVED and ASK").stat(
            f"sum({ERRORS}) or count({every('redis_up')}) * 0", look=steps("text", {1: "orange"})),
        Panel(4, "Keys").stat(f"sum({KEYS})"),
        Panel(5, "Memory", "The data of all copies").stat(f"sum({every('redis_memory_used_bytes')})", "bytes"),
        Panel(54, "Last backup", "The age of the newest backup, or of the archive's last checkpoint").stat(
            f"-max({FAILING_BACKUPS}) or min(max({backup_age}) or {every('guccho_cluster_checkpoint_age_seconds')})", "s",
            failing | {"noValue": "None", "decimals": 0}),
        shard_table(),
        problem_table(),
        Panel(7, "Calls a second", "The six busiest shards", 6, 8).graph("short", q.shards(COMMANDS)),
        Panel(17, "Errors a second, by kind", "The six most frequent ones, without MOVED and ASK", 6, 8).graph(
            "short", {"{{err}}": leading(f"sum by (err) ({ERRORS})", "err")}),
        Panel(55, "Latency", "A command waits for a loop turn of its worker. The longest turn is rounded up, and 1 s also "
              "stands for longer ones.", 6, 8).graph("s", {
                  name: f"histogram_quantile({share}, sum by (le) ({TURNS}))"
                  for name, share in (("median", 0.5), ("99 %", 0.99), ("longest", 1))
              }, {"min": None, "noValue": None,
                  "custom": {"showPoints": "never", "scaleDistribution": {"type": "log", "log": 10}}}),
        Panel(56, "Memory for data, in use", "The six fullest shards. A full one evicts keys or refuses writes.", 6, 8).graph(
            "percentunit", q.shards(q.FULLNESS), {"noValue": "No memory limit"}),
    ]
