"""The checks: each takes a Tree and returns what violates it, as "file:line: text" lines."""

import os
import re
import subprocess
import tempfile

from tidy import markdown, rules, structure


class Tree:
    """The project's files below a root: tracked ones and new ones, without what .gitignore names."""

    def __init__(self, root):
        self.root = root
        with tempfile.TemporaryDirectory(prefix="guccho-tidy-") as empty:
            git = ["git", "-C", root]
            if not os.path.exists(os.path.join(root, ".git")):  # a source archive: an empty repository reads .gitignore
                subprocess.run(["git", "init", "-q", empty], check=True)
                git += [f"--git-dir={empty}/.git", "--work-tree=."]
            listed = subprocess.run([*git, "ls-files", "-co", "--exclude-standard", "-z"], check=True,
                                    capture_output=True).stdout.decode()
        self.files = sorted(name for name in listed.split("\0") if name and os.path.isfile(os.path.join(root, name)))
        self._texts = {}

    def text(self, name):
        if name not in self._texts:
            with open(os.path.join(self.root, name), errors="replace") as file:
                self._texts[name] = file.read()
        return self._texts[name]

    def cpp(self):
        return [name for name in self.files if name.endswith((".cc", ".h")) and name.startswith(("node/", "operator/"))]


def folder_of(name, folders):
    """The longest of the folders that the file lies in, or None."""
    matches = [folder for folder in folders if name == folder or name.startswith(folder + "/")]
    return max(matches, key=len, default=None)


def allows(allowed, target):
    return any(target == folder or target.startswith(folder + "/") for folder in allowed)


def without_comments_and_strings(text):
    """The code alone, with the lines kept in place."""
    def blank(match):
        return re.sub(r"[^\n]", " ", match.group())
    return re.sub(r'//[^\n]*|/\*.*?\*/|R"\((?:.|\n)*?\)"|"(?:\\.|[^"\\\n])*"|\'(?:\\.|[^\'\\\n])+\'', blank, text,
                  flags=re.DOTALL)


def includes(text):
    """(line number, header, in quotes) of each include."""
    for number, line in enumerate(text.splitlines(), 1):
        match = re.match(r'\s*#\s*include\s*([<"])([^>"]+)[>"]', line)
        if match:
            yield number, match.group(2), match.group(1) == '"'


def includes_follow_the_rule(tree):
    bad = []
    for name in tree.cpp():
        folder = folder_of(name, rules.ALLOWED)
        if folder is None:
            bad.append(f"{name}:1: this folder has no entry in tests/tidy/rules.py")
            continue
        for number, header, quoted in includes(tree.text(name)):
            if not header.startswith(("node/", "operator/")):
                continue
            if not quoted:
                bad.append(f"{name}:{number}: include our own headers in quotes")
            target = folder_of(header, rules.ALLOWED)
            if target is None or target != folder and not allows(rules.ALLOWED[folder], target):
                bad.append(f"{name}:{number}: {folder} may not include {header}")
            part = folder_of(name, rules.WALLS)
            if part and folder_of(header, rules.WALLS[part]):
                bad.append(f"{name}:{number}: {part} may not include {header}")
    return bad


class Links:
    """What the CMakeLists.txt files say: target -> (folder, sources, what it links)."""

    def __init__(self, tree):
        self.targets = {}
        for name in tree.files:
            if os.path.basename(name) == "CMakeLists.txt" and name.startswith(("node/", "operator/")):
                self._read(os.path.dirname(name), tree.text(name))

    def _read(self, folder, text):
        text = re.sub(r"#[^\n]*", "", text)
        for call, body in re.findall(r"\b(guccho_library|guccho_executable|guccho_program_objects|add_library|target_link_libraries)\s*\(([^)]*)\)",
                                     text):
            words = body.split()
            target = words.pop(0)
            folder_, sources, links = self.targets.get(target, (folder, [], []))
            if call.startswith("guccho_"):
                at = words.index("DEPS") if "DEPS" in words else len(words)
                sources = sources + [word for word in words[:at] if word not in ("COLD", "SOURCES")]
                links = links + words[at + 1:]
            elif call == "target_link_libraries":
                links = links + [word for word in words if word not in ("PUBLIC", "PRIVATE", "INTERFACE")]
            self.targets[target] = (folder_, sources, links)

    def direct(self, folder):
        """The folders that the targets of this folder link."""
        found = set()
        for home, _, links in self.targets.values():
            if home == folder or home.startswith(folder + "/") and folder_of(home, rules.ALLOWED) == folder:
                found |= {self.targets[link][0] for link in links if link in self.targets}
        return found - {folder}

    def reachable(self, folder):
        """... and what those link in turn."""
        seen, pending = set(), [folder]
        while pending:
            for each in self.direct(pending.pop()):
                if each not in seen:
                    seen.add(each)
                    pending.append(each)
        return seen


def links_follow_the_rule(tree):
    links, bad = Links(tree), []
    for folder, allowed in rules.ALLOWED.items():
        for target in sorted(links.direct(folder)):
            if folder_of(target, rules.ALLOWED) != folder and not allows(allowed, target):
                bad.append(f"{folder}/CMakeLists.txt:1: {folder} may not link {target}")
    return bad


def includes_are_linked(tree):
    """A folder that is included but not linked would work by accident of the order of libraries only."""
    links, bad = Links(tree), []
    reachable = {folder: links.reachable(folder) for folder in rules.ALLOWED}
    for name in tree.cpp():
        folder = folder_of(name, rules.ALLOWED)
        if folder is None:
            continue
        for number, header, _ in includes(tree.text(name)):
            target = folder_of(header, rules.ALLOWED) if header.startswith(("node/", "operator/")) else None
            if target and target != folder and not any(folder_of(each, rules.ALLOWED) == target
                                                       for each in reachable[folder]):
                bad.append(f"{name}:{number}: {folder} includes {header} but does not link {target}")
    return bad


def sources_are_built(tree):
    links, bad = Links(tree), []
    built = {os.path.normpath(os.path.join(folder, source)) for folder, sources, _ in links.targets.values()
             for source in sources}
    for name in tree.cpp():
        by_pattern = re.fullmatch(rf"({rules.TYPES}/(registry|\w+/(commands/)?\w+)|{rules.CORE}/\w+/\w+)\.cc", name)
        if name.endswith(".cc") and name not in built and not by_pattern and not name.startswith(rules.BUILT_WITHOUT_LIST):
            bad.append(f"{name}:1: no CMakeLists.txt builds it")
    return bad


def pure_folders_are_pure(tree):
    bad = []
    for name in tree.cpp():
        folder = folder_of(name, rules.PURE)
        if folder is None or re.match(rules.NOT_VALUES, name):
            continue
        for number, header, quoted in includes(tree.text(name)):
            if (name, header) in rules.PURE_HEADER_EXCEPTIONS:
                continue
            if header in rules.IMPURE_BASE_HEADERS:
                bad.append(f"{name}:{number}: {folder} is pure and may not include {header}")
            if not quoted and (header in rules.IMPURE_HEADERS or re.search(r"[/.]", header)
                               and not header.startswith(rules.PURE_LIBRARIES)):
                bad.append(f"{name}:{number}: {folder} is pure and may not include <{header}>")
        for number, line in enumerate(without_comments_and_strings(tree.text(name)).splitlines(), 1):
            for word in rules.IMPURE_WORDS:
                match = re.search(word, line)
                if match and (name, match.group()) not in rules.PURE_EXCEPTIONS:
                    bad.append(f"{name}:{number}: {folder} is pure and may not say '{match.group()}'")
    return bad


def third_party_headers_stay_confined(tree):
    bad = []
    for name in tree.cpp():
        for number, header, _ in includes(tree.text(name)):
            for prefix, folders in rules.CONFINED.items():
                if header.startswith(prefix) and not allows(folders, name):
                    bad.append(f"{name}:{number}: <{header}> is for {', '.join(folders)} only")
    return bad


def runtime_types_do_not_leak(tree):
    bad = []
    for name in tree.cpp():
        if allows(rules.RUNTIME_USERS, name):
            continue
        for number, line in enumerate(without_comments_and_strings(tree.text(name)).splitlines(), 1):
            if re.search(r"\bruntime::", line):
                bad.append(f"{name}:{number}: names a type of the runtime")
    return bad


def only_one_file_prefetches(tree):
    """g++ takes a function that does nothing else for one without effect (node/base/prefetch.h)."""
    return [f"{name}:{number}: use prefetch() of node/base/prefetch.h" for name in tree.cpp()
            if name != "node/base/prefetch.h"
            for number, line in enumerate(without_comments_and_strings(tree.text(name)).splitlines(), 1)
            if "__builtin_prefetch" in line]


def keys_leave_by_the_door(tree: Tree) -> list[str]:
    """A node drops keys only with a Permit, and few places may give the proof for one."""
    return [f"{name}:{number}: drops keys or gives a proof; see node/discard/door.h" for name in tree.cpp()
            if name.startswith("node/") and not name.startswith(rules.ERASE_FOR_CLIENTS)
            for number, line in enumerate(without_comments_and_strings(tree.text(name)).splitlines(), 1)
            if any(name not in files and re.search(call, line) for call, files in rules.DOOR_CALLS.items())]


def results_of_parsers_are_checked(tree: Tree) -> list[str]:
    """An empty optional or Result has no value, and * and -> do not check that. value() does."""
    call = r"(?:[\w.:]*[.:])?(?:parse|decode)\w*\("
    unchecked = re.compile(rf"(?<![\w)\]] )\*{call}|\b{call}(?:[^()]|\([^()]*\))*\)->")
    return [f"{name}:{structure.line_of(text, match.start())}: the result of a parser is used without a check"
            for name, source in _sources(tree).items() for text in [without_comments_and_strings(source)]
            for match in unchecked.finditer(text)]


def files_say_what_they_are_for(tree):
    bad = []
    for name in tree.files:
        if not name.endswith(rules.SOURCE_SUFFIXES) and name not in rules.SOURCE_NAMES:
            continue
        lines = tree.text(name).splitlines()
        if lines and lines[0].startswith("#!"):
            lines = lines[1:]
        first = lines[0] if lines else ""
        opening = r"//+|/\*+" if name.endswith(rules.SLASH_COMMENTS) else r'#+|"""'
        comment = re.match(rf"(?:{opening})\s*(.*)", first)
        if not comment or len(comment.group(1).split()) < 2:
            bad.append(f"{name}:1: the first line does not say what the file is for")
    return bad


def _lines_matching(tree, patterns, what):
    bad = []
    expression = re.compile("|".join(patterns))
    for name in tree.files:
        for number, line in enumerate(tree.text(name).splitlines(), 1):
            match = expression.search(line)
            if match:
                bad.append(f"{name}:{number}: {what}: {match.group()}")
    return bad


def nothing_is_marked_unfinished(tree):
    return _lines_matching(tree, [rf"\b{word}" for word in rules.UNFINISHED], "marks unfinished work")


def no_path_of_one_machine(tree):
    return _lines_matching(tree, rules.MACHINE_PATHS, "exists on one machine only")


def nothing_cites_what_readers_lack(tree):
    """A page may number its own rules. Any other file must name the page whose rule it cites."""
    outside_pages = _lines_matching(tree, rules.CITATIONS_WITHOUT_PAGE, "name the page, or state the fact")
    return [*_lines_matching(tree, rules.CITATIONS, "state the fact instead of citing"),
            *(found for found in outside_pages if not found.partition(":")[0].endswith(".md"))]


def markdown_links_resolve(tree: Tree) -> list[str]:
    return list(markdown.broken_links(tree.files, tree.text))


def markdown_source_paths_exist(tree: Tree) -> list[str]:
    return list(markdown.stale_paths(tree.files, tree.text))


def _sources(tree: Tree) -> structure.Sources:
    return {name: tree.text(name) for name in tree.cpp()}


def only_types_tell_types_apart(tree: Tree) -> list[str]:
    return list(structure.switches_over_types(_sources(tree)))


def few_command_names_are_compared(tree: Tree) -> list[str]:
    found = list(structure.comparisons_of_command_names(_sources(tree)))
    if len(found) <= rules.MOST_NAME_COMPARISONS:
        return []
    return ["\n".join([*found, f"at most {rules.MOST_NAME_COMPARISONS} are allowed; let the command's record say it"])]


def layers_look_down(tree: Tree) -> list[str]:
    return list(structure.includes_of_higher_layers(_sources(tree)))


def core_has_no_tangle(tree: Tree) -> list[str]:
    return list(structure.tangles_of_the_core(_sources(tree)))


CHECKS = [includes_follow_the_rule, links_follow_the_rule, includes_are_linked, sources_are_built, pure_folders_are_pure,
          third_party_headers_stay_confined, runtime_types_do_not_leak, only_one_file_prefetches,
          files_say_what_they_are_for, nothing_is_marked_unfinished, no_path_of_one_machine, markdown_links_resolve,
          markdown_source_paths_exist, only_types_tell_types_apart, few_command_names_are_compared, layers_look_down,
          core_has_no_tangle, nothing_cites_what_readers_lack, keys_leave_by_the_door, results_of_parsers_are_checked]
