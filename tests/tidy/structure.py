"""Checks that knowledge stays in its home: value types, command names, the layers of a worker, and the state of the core."""

import re
from collections.abc import Iterator
from itertools import pairwise

from tidy import rules

Sources = dict[str, str]

TYPE = r"(?<!\w)Type::k(String|List|Set|Zset|Hash|Stream)\b"
# The ways to compare a text with literals.
COMPARISONS = [r'[=!]=\s*("[^"\n]*")', r'("[^"\n]*")\s*[=!]=',
               r'\b(?:equals\w*|same_word|is|is_\w+|\w+_is|find_command|find_by_full_name)\(((?:[^()]|\(\))*)\)']
BY_PART_OF_NAME = r"\b(?:spec|command|last_command)(?:\.|->)(?:full_)?name\.(?:starts_with|ends_with|contains)\("


def line_of(text: str, position: int) -> int:
    return text.count("\n", 0, position) + 1


def without_comments(text: str) -> str:
    return re.sub(r"(?m)(^|\s)//.*", r"\1", text)


def switches_over_types(sources: Sources) -> Iterator[str]:
    """A case for a type, or comparisons with two different types within one function."""
    for name, whole in sources.items():
        if name.startswith(rules.TYPES + "/"):
            continue
        text = without_comments(whole)
        found = list(re.finditer(rf"\bcase (?:\w+::)*{TYPE}|\bswitch \(\S*entry\w*(?:\.|->)type\(\)\)", text))
        for first, second in pairwise(re.finditer(rf"[=!]=\s*(?:\w+::)*{TYPE}", text)):
            ends_function = re.search(r"(?m)^}|; }$", text[first.end():second.start()])
            if first[1] != second[1] and not ends_function:
                found.append(second)
        for match in found:
            yield f"{name}:{line_of(text, match.start())}: tells value types apart; ask the type's Definition"


def comparisons_of_command_names(sources: Sources) -> Iterator[str]:
    """One line for each name that is compared. An option that is spelled like a command counts too."""
    names: set[str] = set()
    for name, text in sources.items():
        if name.endswith("_records.cc"):
            names.update(re.findall(r'\.name = "([^"]+)"', text.rpartition("Records[] = {")[2]))
    for name, whole in sources.items():
        if not name.startswith(tuple(rules.USERS_OF_COMMANDS)):
            continue
        text = without_comments(whole)
        for match in re.finditer("|".join(COMPARISONS), text):
            of_record = re.search(r"(spec|command)(\.|->)(full_)?name\s*$", text[max(0, match.start() - 40):match.start()])
            for word in re.findall(r'"([^"]*)"', match[0]):
                if of_record or word.lower().split("|")[0] in names:
                    yield f"{name}:{line_of(text, match.start())}: compares a command's name with '{word}'"
        for match in re.finditer(BY_PART_OF_NAME, text):
            yield f"{name}:{line_of(text, match.start())}: compares a part of a command's name"


def includes_of_higher_layers(sources: Sources) -> Iterator[str]:
    for folder, layers in rules.LAYERS.items():
        for name, text in sources.items():
            layer, slash, _ = name.removeprefix(folder + "/").partition("/")
            if not name.startswith(folder + "/") or not slash:
                continue
            if layer not in layers:
                yield f"{name}:1: this folder is no layer in tests/tidy/rules.py"
                continue
            higher = layers[layers.index(layer) + 1:] + rules.ABOVE_ALL_LAYERS[folder]
            for match in re.finditer(rf'#include "{folder}/([^/"]+)', text):
                if match[1] in higher:
                    yield f"{name}:{line_of(text, match.start())}: the layer {layer} may not include {match[1]}"
            if "worker.h" not in higher and (at := text.find(f'#include "{rules.WHOLE_WORKER}"')) >= 0:
                yield f"{name}:{line_of(text, at)}: takes the whole worker; list the parts that it needs"


def tangles_of_the_core(sources: Sources) -> Iterator[str]:
    """The compiler keeps each protocol's state private and const, unless a file takes one of these ways around it."""
    for name, whole in sources.items():
        if not name.startswith(rules.CORE + "/"):
            continue
        text = without_comments(whole)
        if (core := re.search(r'/core\.h"', text)) and name != rules.USER_OF_WHOLE_CORE:
            yield f"{name}:{line_of(text, core.start())}: takes the whole core; use the context"
        for loophole in re.finditer(r"\b(friend class|mutable|const_cast)\b", text):
            if name.count("/") > 2 and loophole[1] != rules.LOOPHOLES_OF_CORE.get(name):
                yield f"{name}:{line_of(text, loophole.start())}: `{loophole[1]}` opens a protocol's state"
