"""The dashboard of the operator, and of all clusters that it keeps."""

from panels import FILLED, Column, Json, Panel, dashboard, leading, steps, variable, words
from queries import first_of, rate, unusual_conditions

WATCHED = 'namespace=~"$namespace"'
LABELS = "namespace, cluster"
LEGEND = "{{namespace}}/{{cluster}}"


def watched(metric: str) -> str:
    return f"max by ({LABELS}) ({metric}{{{WATCHED}}})"


def condition(name: str) -> str:
    return f'max by ({LABELS}) (guccho_cluster_condition{{{WATCHED}, condition="{name}"}})'


MISSING = f"clamp_min({watched('guccho_cluster_instances_wanted')} - {watched('guccho_cluster_instances_ready')}, 0)"


def cluster_table() -> Json:
    link = {"title": "The dashboard of this cluster", "url": "/d/guccho-cluster?${datasource:queryparam}&${__url_time_range}"
            "&var-namespace=${__data.fields.Namespace}&var-cluster=${__value.raw}"}
    state = first_of(LABELS, {0: f"{condition('Ready')} == 0", 1: f"{condition('Degraded')} == 1", 2: condition("Ready")})
    # The chart may rename the label `cluster` in queries, so the column takes a copy of it.
    def named(query: str) -> str:
        return f'label_replace({query}, "name", "$1", `cluster`, "(.+)")'

    return Panel(14, "Clusters", width=12, height=9).table([
        Column("Namespace"), Column("Name", look={"links": [link]}),
        Column("State", named(state), look=FILLED | words({"Not ready": "red", "Degraded": "orange", "Ready": "green"})),
        Column("Shards", named(watched("guccho_cluster_shards"))), Column("Nodes missing", named(MISSING))], "State")


def board() -> Json:
    def trouble(colour: str) -> Json:
        return steps("text", {0: "green", 1: colour})

    def ages(query: str) -> dict[str, str]:
        return {LEGEND: leading(query, LABELS)}

    rounds, planned = (rate(f"guccho_operator_{name}_total{{{WATCHED}}}") for name in ("rounds", "steps"))
    lag = f"guccho_follow_lag_seconds{{{WATCHED}}} > 0 and on (namespace, pod) guccho_slots_owned > 0"
    return dashboard("operator", [variable("namespace", "guccho_cluster_condition", many=True)], [
        Panel(1, "Leaders").stat("sum(guccho_operator_leader) or vector(0)", look=steps("red", {1: "green"})),
        Panel(2, "Clusters").stat(f"count({condition('Ready')})"),
        Panel(3, "Not ready").stat(f"sum(1 - {condition('Ready')})", look=trouble("red")),
        Panel(4, "Degraded").stat(f"sum({condition('Degraded')})", look=trouble("orange")),
        Panel(5, "Nodes missing").stat(f"sum({MISSING})", look=trouble("orange")),
        Panel(15, "Backups failing").stat(f"sum({watched('guccho_backup_failing')})", look=trouble("red")),
        Panel(16, "Reconciles failing").stat(f"sum({watched('guccho_operator_last_round_failed')})", look=trouble("red")),
        Panel(6, "Slots to move").stat(f"sum({watched('guccho_cluster_slots_to_move')})"),
        cluster_table(),
        Panel(10, "Conditions", "Those that a healthy cluster at rest does not have", 12, 9).timeline(
            {LEGEND + " {{condition}}": f"max by ({LABELS}, condition) ({unusual_conditions(WATCHED)})"}, {}),
        Panel(7, "Reconciles a second").graph("short", {"{{result}}": f"sum by (result) ({rounds})"}),
        Panel(8, "Time of a reconcile").graph("s", {
            name: f"histogram_quantile({share}, sum by (le) ({rate('guccho_operator_round_seconds_bucket')}))"
            for name, share in (("median", 0.5), ("99 %", 0.99))}),
        Panel(9, "Steps a minute").graph("short", {"{{step}}": leading(f"sum by (step) ({planned}) * 60", "step")}),
        Panel(11, "Age of the newest backup").graph("s", ages(f"time() - {watched('guccho_backup_last_timestamp_seconds')}")),
        Panel(12, "Age of a copy that follows a source").graph("s", ages(f"max by ({LABELS}) ({lag})")),
        Panel(13, "Age of the archive's last checkpoint").graph("s", ages(watched("guccho_cluster_checkpoint_age_seconds"))),
    ])
