#!/usr/bin/env python3
"""Makes manual pages and completions from what the programs' --help prints, and the systemd units.

  generate.py BUILT_PROGRAMS INSTALLED_PROGRAMS OUT
"""

import gzip
import re
import subprocess
import sys
from dataclasses import dataclass, field
from pathlib import Path

TEMPLATES = Path(__file__).parent
PROGRAMS = {"guccho": "run Redis-compatible clusters on this machine",
            "guccho-node": "one node of a Redis-compatible in-memory cluster",
            "guccho-operator": "keep clusters as RedisCluster resources describe them"}
# Directives whose default --help takes from the machine that it runs on.
OF_THE_MACHINE = re.compile(r"^(  --(?:io-threads|maxmemory)) \(.*\)$", re.MULTILINE)


@dataclass
class Help:
    prose: list[str] = field(default_factory=list)
    options: dict[str, str] = field(default_factory=dict)  # as it is written -> what it means
    commands: dict[str, str] = field(default_factory=dict)

    def words(self) -> str:
        return " ".join([*self.commands, *(name for text in self.options for name in re.findall(r"--[\w-]+", text))])


def read_help(*command: str | Path) -> Help:
    text = subprocess.check_output([*command, "--help"], text=True)
    text = OF_THE_MACHINE.sub(r"\1 (by the machine)", re.sub(r" Excludes: \S+", "", text))
    found = Help()
    entries, last = found.options, ""
    for line in text.splitlines():
        if entry := re.fullmatch(r"  (\S.*?)(?:  +(.*))?", line):
            last = entry[1]
            entries[last] = entry[2] or ""
        elif line.startswith(" ") and last:
            entries[last] += ("; " if entries[last] else "") + line.strip()
        elif line.endswith(":"):
            entries = found.commands if line == "Subcommands:" else found.options
        else:
            found.prose.append(line)
            last = ""
    return found


def filled(template: str, **values: str) -> str:
    return re.sub(r"@([A-Z]+)@", lambda name: values[name[1]], (TEMPLATES / template).read_text())


def roff(text: str) -> str:
    return r"\&" + text.strip().replace("\\", r"\e").replace("-", r"\-")


def listed(options: dict[str, str]) -> list[str]:
    return [f".TP\n\\fB{roff(name)}\\fR\n{roff(meaning)}" for name, meaning in options.items()]


def manual(program: Path, main: Help, commands: dict[str, Help]) -> str:
    usages = [line for line in main.prose if line.startswith(("Usage: ", " "))]
    lines = [".SH SYNOPSIS", "\n.br\n".join(roff(line.removeprefix("Usage: ")) for line in usages), ".SH DESCRIPTION"]
    lines += [roff(line) if line else ".PP" for line in main.prose if line not in usages]
    lines += [".SH OPTIONS", *listed(main.options), *([".SH COMMANDS"] if commands else [])]
    for name, command in commands.items():
        own = {option: meaning for option, meaning in command.options.items() if option not in main.options}
        lines += [f".SS {name}", roff(main.commands[name]), *listed(own)]
    version = subprocess.check_output([program, "--version"], text=True).split()[1]
    return filled("page.1.in", TITLE=program.name.upper(), VERSION=version, PROGRAM=program.name,
                  SUMMARY=PROGRAMS[program.name], SECTIONS="\n".join(lines))


def completion(program: str, main: Help, commands: dict[str, Help]) -> str:
    cases = {"1:*": main, **{f"*:{name}": command for name, command in commands.items()}} if commands else {"*": main}
    lines = [f'    {pattern}) words="{found.words()}" ;;' for pattern, found in cases.items()]
    return filled("completion.bash.in", PROGRAM=program, CASES="\n".join(lines))


def generate(built: Path, installed: Path, out: Path) -> None:
    for folder in ("man1", "completions", "system"):
        (out / folder).mkdir(parents=True, exist_ok=True)
    for program in PROGRAMS:
        main = read_help(built / program)
        commands = {name: read_help(built / program, name) for name in main.commands}
        page = manual(built / program, main, commands)
        (out / "man1" / f"{program}.1.gz").write_bytes(gzip.compress(page.encode(), mtime=0))
        (out / "completions" / program).write_text(completion(program, main, commands))
    for unit in TEMPLATES.glob("*.service.in"):
        (out / "system" / unit.stem).write_text(filled(unit.name, BINDIR=str(installed.absolute())))


if __name__ == "__main__":
    generate(*map(Path, sys.argv[1:]))
