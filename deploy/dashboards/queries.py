"""The PromQL that several panels share."""

from panels import leading

CLUSTER = 'namespace="$namespace", cluster="$cluster"'
CHOSEN = f'{CLUSTER}, shard=~"$shard", pod=~"$pod"'
GOOD_CONDITIONS = "Ready|ClusterFormed|SlotsAssigned"
# These describe a cluster's setup or use, and Progressing repeats Reconciling.
ROUTINE_CONDITIONS = "CrossSlotCommands|Deletion.*|NoCpuRequest|NoMemoryLimit|PlacementLimited|Progressing|WritesAtRisk"


def every(metric: str, matchers: str = "") -> str:
    """Of the whole cluster."""
    return f"{metric}{{{CLUSTER}{matchers and ', '}{matchers}}}"


def chosen(metric: str) -> str:
    """Of the shards and pods that the variables select."""
    return f"{metric}{{{CHOSEN}}}"


def rate(series: str) -> str:
    return f"rate({series}[$__rate_interval])"


def total_rate(metric: str) -> str:
    return f"sum({rate(chosen(metric))})"


def pods(query: str) -> dict[str, str]:
    return {"{{pod}}": leading(f"max by (pod) ({query})", "pod")}


def shards(query: str) -> dict[str, str]:
    return {"shard {{shard}}": leading(f"max by (shard) ({query})", "shard")}


def first_of(label: str, cases: dict[int, str]) -> str:
    """For each value of the label, the number of the first query that has it."""
    return " or ".join(f"group by ({label}) ({query}) * {number}" for number, query in cases.items())


def unusual_conditions(matchers: str) -> str:
    """A good condition that does not hold gets the prefix Not."""
    series = f"guccho_cluster_condition_reason{{{matchers}, "
    return (f'{series}condition!~"{GOOD_CONDITIONS}|{ROUTINE_CONDITIONS}", status="True"}} or label_replace('
            f'{series}condition=~"{GOOD_CONDITIONS}", status!="True"}}, "condition", "Not $1", "condition", "(.+)")')


PRIMARIES = f"({every('guccho_slots_owned')} > 0 unless {every('guccho_awaiting_data')} == 1)"
SYNCED_REPLICAS = f"{every('redis_master_link_up')} == 1"
# Prometheus knows the pods that it cannot scrape, and the operator also those that do not exist.
OUT_OF_SYNC = every("guccho_pod_out_of_sync_seconds")
TARGETS = every("up", 'shard!=""')
ALL_PODS = f"group by (shard, pod) ({TARGETS} or {OUT_OF_SYNC})"
SILENT_PODS = f"{ALL_PODS} unless on (pod) {every('redis_up')}"
LAGGING_PODS = f"{every('redis_master_link_up')} == 0"
FULLNESS = f"{every('redis_memory_used_bytes')} / ({every('guccho_memory_data_limit_bytes')} > 0)"
CPU = f"{rate(every('redis_cpu_user_seconds_total'))} + {rate(every('redis_cpu_sys_seconds_total'))}"
UNCONFIRMED_BYTES = (f"max by (shard, pod) ({every('redis_master_repl_offset')}) - "
                     f"min by (shard, pod) ({every('redis_connected_slave_offset_bytes')})")


def of_primaries(query: str) -> str:
    """A replica repeats its primary's keys and writes."""
    return f"{query} and on (pod) {PRIMARIES}"


def narrowed(query: str) -> str:
    """A query of the whole cluster, for the shards and pods that the variables select."""
    return query.replace(CLUSTER, CHOSEN)
