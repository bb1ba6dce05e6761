"""A plain model of one JSON document, which makes random commands and knows their replies."""

import copy
import json
import random

NAMES = ["a", "b", "c", "", 'q"\\\n', "গুচ্ছ"]
SCALARS = [None, True, False, 0, 7, -300, 70_000, 2**40, 0.5, -1.0, 19.99, 0.1 + 0.2, "", "x", 'tab\t"\x01', "é" * 70]
KINDS = {type(None): "null", bool: "boolean", int: "integer", float: "number", str: "string", list: "array", dict: "object"}
REFUSED = "an error"


def text(value):
    return json.dumps(value, ensure_ascii=False, separators=(",", ":")).encode()


def is_number(value):
    return type(value) in (int, float)


def keys_in(value):
    return list(value) if isinstance(value, dict) else list(range(len(value))) if isinstance(value, list) else []


def merged(value, patch):
    if not isinstance(patch, dict):
        return copy.deepcopy(patch)
    value = value if isinstance(value, dict) else {}
    for name, inner in patch.items():
        if inner is None:
            value.pop(name, None)
        else:
            value[name] = merged(value.get(name), inner)
    return value


class Model:
    """A place is the tuple of keys that leads to a value. Each `command_` method returns a request and its RESP3 reply."""

    def __init__(self, key, seed):
        self.key, self.rng, self.holder = key, random.Random(seed), []
        self.commands = [getattr(self, name) for name in dir(self) if name.startswith("command_")]

    def reset(self):
        self.holder = [{name: self.value(3) for name in NAMES}]
        return ("JSON.SET", self.key, "$", text(self.holder[0])), "OK"

    def read_all(self):
        return ("JSON.GET", self.key), text(self.holder[0])

    def step(self):
        name, *words, reply = self.rng.choice(self.commands)()
        return (f"JSON.{name}", self.key, *words), reply

    def value(self, depth):
        """Some values are longer than a chunk."""
        if depth == 0 or self.rng.random() < 0.25:
            return "long" * 400 if self.rng.random() < 0.003 else self.rng.choice(SCALARS)
        size = self.rng.choice([0, 1, 2, 3, 4, 5, 300 if depth > 1 else 6])
        items = [self.value(depth - 1 if size < 10 else self.rng.choice([0, 0, 1])) for _ in range(size)]
        return items if self.rng.random() < 0.5 else dict(zip([*NAMES, *map(str, range(size))], items, strict=False))

    def at(self, place):
        value = self.holder
        for key in place:
            value = value[key]
        return value

    def put(self, place, value):
        self.at(place[:-1])[place[-1]] = value
        return value

    def descendants(self, place):
        return [place, *(inner for key in keys_in(self.at(place)) for inner in self.descendants((*place, key)))]

    def selector(self, sample):
        """Returns its text, and a function that gives the keys which it selects in a value."""
        chance, key = self.rng.random(), self.rng.choice(keys_in(sample) or ["a", 0])
        if chance < 0.1:
            return "*", keys_in
        if chance < 0.15:
            return "?@>0", lambda value: [each for each in keys_in(value) if is_number(value[each]) and value[each] > 0]
        if chance < 0.3 and isinstance(key, int):
            bounds = [self.rng.choice([None, key, -key, 1, -1]) for _ in range(2)] + [self.rng.choice([None, 2, -1, -3])]
            return (":".join("" if bound is None else str(bound) for bound in bounds),
                    lambda value: keys_in(value)[slice(*bounds)] if isinstance(value, list) else [])
        return json.dumps(key), lambda value: [key] if key in keys_in(value) else []

    def path(self, kind=object):
        """Returns a path below the root and its matches, of which one has the kind if that is easy to find."""
        for _ in range(8):
            path, places = "$", [(0,)]
            for _ in range(self.rng.randint(1, 3)):
                selectors = [self.selector(self.at(places[0]) if places else None) for _ in range(self.rng.choice([1, 1, 1, 2]))]
                if self.rng.random() < 0.03:
                    path, places = f"{path}..", [inner for place in places for inner in self.descendants(place)]
                path += f"[{','.join(written for written, _ in selectors)}]"
                places = [(*place, key) for place in places for _, select in selectors for key in select(self.at(place))]
            if any(isinstance(self.at(place), kind) for place in places):
                break
        return path, places

    def each(self, places, kinds, change):
        """Inner values change first, and each value changes once."""
        results = {place: change(place, self.at(place)) for place in sorted(dict.fromkeys(places), key=len, reverse=True)
                   if type(self.at(place)) in kinds}
        return [results.get(place) for place in places]

    @staticmethod
    def outermost(places):
        known = set(places)
        return sorted((place for place in known if not any(place[:size] in known for size in range(len(place)))), reverse=True)

    def new_value(self, places):
        return self.value(2 if len(places) < 3 else 0)

    def command_get(self):
        path, places = self.path()
        return "GET", path, text([self.at(place) for place in places])

    def command_type(self):
        path, places = self.path()
        return "TYPE", path, [[KINDS[type(self.at(place))].encode() for place in places]]

    def command_measure(self):
        name, kind, measure = self.rng.choice([("ARRLEN", list, len), ("OBJLEN", dict, len),
                                               ("STRLEN", str, lambda value: len(value.encode())),
                                               ("OBJKEYS", dict, lambda value: [key.encode() for key in value])])
        path, places = self.path(kind)
        return name, path, self.each(places, [kind], lambda _, value: measure(value))

    def command_arrindex(self):
        (path, places), wanted = self.path(list), text(self.rng.choice(SCALARS))
        return "ARRINDEX", path, wanted, self.each(
            places, [list], lambda _, items: next((index for index, item in enumerate(items) if text(item) == wanted), -1))

    def command_replace(self):
        path, places = self.path()
        value = self.new_value(places)
        for place in self.outermost(places):
            self.put(place, copy.deepcopy(value))
        return "SET", path, text(value), "XX", "OK" if places else None

    def command_add_member(self):
        place = self.rng.choice([(0,), *self.path(dict)[1][:2]])
        parent, name, value = self.at(place), self.rng.choice([*NAMES, str(self.rng.randrange(999))]), self.value(3)
        if is_new := isinstance(parent, dict) and name not in parent:
            parent[name] = value
        path = "$" + "".join(f"[{json.dumps(key)}]" for key in (*place[1:], name))
        return "SET", path, text(value), "NX", "OK" if is_new else None

    def command_merge(self):
        path, places = self.path(dict)
        path, places = (path, places) if places else ("$", [(0,)])
        patch = {name: self.rng.choice([None, self.new_value(places)]) for name in self.rng.sample([*NAMES, "17", "200"], 3)}
        self.each(places, KINDS, lambda place, value: self.put(place, merged(value, patch)))
        return "MERGE", path, text(patch), "OK"

    def command_refused_mset(self):
        return "MSET", self.path()[0], "[]", self.key, "$", "1", self.key, "$[0]", "2", REFUSED

    def command_del(self):
        path, places = self.path()
        return "DEL", path, len([self.at(place[:-1]).pop(place[-1]) for place in self.outermost(places)])

    def command_clear(self):
        path, places = self.path()
        empty = {int: int, float: int, list: list, dict: dict}
        return "CLEAR", path, len([self.put(place, empty[type(self.at(place))]()) for place in self.outermost(places)
                                   if type(self.at(place)) in empty and self.at(place)])

    def command_compute(self):
        (path, places), factor, summand = self.path((int, float)), self.rng.choice([1, 1, -1, 2]), self.rng.choice([1, -64, 2.25])
        results = self.each(places, [int, float],
                            lambda place, old: self.put(place, old + summand if factor == 1 else old * factor))
        return ("NUMINCRBY", path, str(summand), results) if factor == 1 else ("NUMMULTBY", path, factor, results)

    def command_toggle(self):
        path, places = self.path(bool)
        return "TOGGLE", path, self.each(places, [bool], lambda place, old: int(self.put(place, not old)))

    def command_strappend(self):
        path, places = self.path(str)
        more = "ü\n" * self.rng.choice([0, 1, 400 if len(places) < 3 else 2])
        return "STRAPPEND", path, text(more), self.each(
            places, [str], lambda place, old: len(self.put(place, old + more).encode()))

    def command_insert(self):
        path, places = self.path(list)
        index = self.rng.choice([None, None, 0, 1, -1, 130])
        values = [self.new_value(places) for _ in range(self.rng.randint(1, 3))]
        words = ["ARRAPPEND", path] if index is None else ["ARRINSERT", path, index]

        def insert(_, items):
            items[len(items) if index is None else index:index] = copy.deepcopy(values)
            return len(items)

        is_outside = any(self.each(places, [list], lambda _, items: abs(index or 0) > len(items)))
        return *words, *map(text, values), REFUSED if is_outside else self.each(places, [list], insert)

    def command_arrpop(self):
        (path, places), index = self.path(list), self.rng.choice([0, -1, 2, 128, -200])
        return "ARRPOP", path, index, self.each(
            places, [list], lambda _, items: text(items.pop(max(-len(items), min(index, len(items) - 1)))) if items else None)

    def command_arrtrim(self):
        (path, places), start, stop = self.path(list), self.rng.choice([0, 1, 40, -150]), self.rng.choice([1, 250, 999])
        return "ARRTRIM", path, start, stop, self.each(
            places, [list], lambda place, old: len(self.put(place, old[start:stop + 1])))
