"""Panels, variables and their layout, as the JSON of Grafana."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import Any

Json = dict[str, Any]
SOURCE = {"type": "prometheus", "uid": "${datasource}"}
GRID_WIDTH = 24
# By the last digit of a shard: a shade for its even pods, and one for its odd pods. Red is left to faults.
SHADES = [("#3274d9", "#a5c8ff"), ("#e0b400", "#f5e79b"), ("#37a23d", "#b0e5a8"), ("#a352cc", "#deb6f2"), ("#ff780a", "#ffcb9d"),
          ("#12a5b0", "#9de5eb"), ("#e55fb0", "#f9c2e2"), ("#a5754d", "#d9bda5"), ("#808090", "#c7c7d1"), ("#8fa01e", "#d2dc8c")]


def steps(first: str, later: Mapping[float, str] | None = None) -> Json:
    """Colours by thresholds."""
    found = [{"color": colour, "value": value} for value, colour in (later or {}).items()]
    return {"thresholds": {"mode": "absolute", "steps": [{"color": first, "value": None}, *found]}}


def words(states: Mapping[str, str]) -> Json:
    """Texts and their colours for the values 0, 1, 2 and so on."""
    options = {str(value): {"text": text, "color": colour} for value, (text, colour) in enumerate(states.items())}
    return {"mappings": [{"type": "value", "options": options}]}


FILLED = {"custom.cellOptions": {"type": "color-background", "mode": "basic"}}
TINTED = {"custom.cellOptions": {"type": "color-text"}}


def line_colours(legend: str) -> list[Json]:
    """Grafana's palettes go by a line's position, and the one by name gives all of Prometheus' lines one colour in 11.1."""
    colours = {
        "{{pod}}": {f"{digit}-[0-9]*[{ordinals}]": shade for digit, shades in enumerate(SHADES)
                    for ordinals, shade in zip(("02468", "13579"), shades, strict=True)},
        "shard {{shard}}": {str(digit): shades[0] for digit, shades in enumerate(SHADES)},
        "{{result}}": {"ok": "green", "failed": "red"},
    }.get(legend, {})
    settings: dict[str, Json] = {end: {"id": "color", "value": {"mode": "fixed", "fixedColor": colour}}
                                 for end, colour in colours.items()}
    if legend == "{{pod}}":
        settings["-[2-9]"] = {"id": "custom.lineStyle", "value": {"fill": "dash", "dash": [6, 4]}}
    return [{"matcher": {"id": "byRegexp", "options": f"/{end}$/"}, "properties": [each]} for end, each in settings.items()]


@dataclass
class Column:
    title: str
    query: str = ""  # empty: the column shows the label that is its title in lower case
    unit: str = "none"
    look: Json = field(default_factory=dict)
    width: int = 0  # in pixels; 0: a share of the rest
    label: str = ""  # if it is not the title


@dataclass
class Panel:
    number: int  # links and bookmarks use it, so it never changes
    title: str
    description: str = ""
    width: int = 8
    height: int = 7

    def _json(self, kind: str, targets: Sequence[Json], defaults: Json, options: Json) -> Json:
        return {"id": self.number, "type": kind, "title": self.title, "description": self.description, "datasource": SOURCE,
                "gridPos": {"w": self.width, "h": self.height},
                "targets": [{"refId": chr(ord("A") + index), **target} for index, target in enumerate(targets)],
                "fieldConfig": {"defaults": defaults, "overrides": []}, "options": options}

    def stat(self, query: str, unit: str = "short", look: Json | None = None) -> Json:
        """Grafana paints a missing value in the first colour, so that one is neutral."""
        self.width, self.height = 3, 3
        return self._json("stat", [{"expr": query, "instant": True}],
                          {"unit": unit, "noValue": "unknown", **steps("text"), **(look or {})},
                          {"reduceOptions": {"calcs": ["lastNotNull"]}, "colorMode": "value", "graphMode": "none"})

    def graph(self, unit: str, lines: Mapping[str, str], look: Json | None = None) -> Json:
        """`lines` has the queries by their legends."""
        defaults = {"unit": unit, "min": 0, "noValue": "None", "custom": {"showPoints": "never"},
                    "color": {"mode": "palette-classic"}, **(look or {})}
        panel = self._json("timeseries", [{"expr": query, "legendFormat": legend} for legend, query in lines.items()], defaults,
                           {"legend": {"displayMode": "list", "placement": "bottom", "showLegend": True},
                            "tooltip": {"mode": "multi", "sort": "desc"}})
        panel["fieldConfig"]["overrides"] = [each for legend in lines for each in line_colours(legend)]
        return panel

    def timeline(self, lines: Mapping[str, str], look: Json) -> Json:
        return self._json("state-timeline", [{"expr": query, "legendFormat": legend} for legend, query in lines.items()],
                          {"noValue": "None", "color": {"mode": "fixed", "fixedColor": "orange"}, **look},
                          {"showValue": "never", "mergeValues": True, "legend": {"showLegend": "mappings" in look}})

    def table(self, columns: Sequence[Column], order: str, empty: str = "-") -> Json:
        """The queries are joined by their common labels. `order` is a column's title, with a leading minus for the
        greatest value first."""
        queries = [column.query for column in columns if column.query]

        def source(column: Column) -> str:
            if not column.query:
                return column.label or column.title.lower()
            return f"Value #{chr(ord('A') + queries.index(column.query))}" if len(queries) > 1 else "Value"

        def properties(column: Column) -> list[Json]:
            settings = {"unit": column.unit if column.query else "string", **column.look}
            settings |= {"custom.width": column.width} if column.width else {}
            return [{"id": name, "value": value} for name, value in settings.items()]

        panel = self._json("table", [{"expr": query, "instant": True, "format": "table"} for query in queries],
                           {"noValue": empty, "custom": {"minWidth": 60}, **steps("text")},
                           {"cellHeight": "sm", "sortBy": [{"displayName": order.lstrip("-"), "desc": order.startswith("-")}]})
        titles = {source(column): column.title for column in columns}
        panel["transformations"] = [
            {"id": "merge", "options": {}},
            {"id": "convertFieldType", "options": {"conversions": [{"targetField": "shard", "destinationType": "number"}]}},
            {"id": "sortBy", "options": {"sort": [{"field": source(columns[0])}]}},
            {"id": "filterFieldsByName", "options": {"include": {"names": list(titles)}}},
            {"id": "organize", "options": {"indexByName": {name: index for index, name in enumerate(titles)},
                                           "renameByName": titles, "excludeByName": {}}}]
        panel["fieldConfig"]["overrides"] = [
            {"matcher": {"id": "byName", "options": column.title}, "properties": properties(column)} for column in columns]
        return panel


def row(number: int, title: str) -> Json:
    return {"id": number, "type": "row", "title": title, "datasource": SOURCE, "collapsed": False, "panels": [],
            "gridPos": {"w": GRID_WIDTH, "h": 1}}


def leading(query: str, labels: str) -> str:
    """The six series with the greatest peaks of the shown time. topk() alone would choose again at each point."""
    return f"({query}) and on ({labels}) topk(6, max_over_time(({query})[$__range:$__interval] @ end()))"


def variable(name: str, series: str, many: bool = False) -> Json:
    return {"name": name, "label": name.title(), "type": "query", "datasource": SOURCE, "refresh": 2,
            "query": {"query": f"label_values({series}, {name})", "refId": name}, "sort": 3 if name == "shard" else 1,
            "includeAll": many, "multi": many, "allValue": ".*" if many else None}


def dashboard(name: str, variables: Sequence[Json], panels: Sequence[Json], annotations: Sequence[Json] = ()) -> Json:
    """The panels fill the grid from left to right."""
    left = top = bottom = 0
    for panel in panels:
        place = panel["gridPos"]
        if left + place["w"] > GRID_WIDTH:
            left, top = 0, bottom
        place |= {"x": left, "y": top}
        left, bottom = left + place["w"], max(bottom, top + place["h"])
    source = {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus", "refresh": 1}
    return {"uid": f"guccho-{name}", "title": f"Guccho {name}", "tags": ["guccho"], "schemaVersion": 38, "version": 3,
            "editable": True, "timezone": "", "refresh": "15s", "time": {"from": "now-1h", "to": "now"}, "graphTooltip": 1,
            "templating": {"list": [source, *variables]}, "annotations": {"list": list(annotations)}, "panels": list(panels)}
