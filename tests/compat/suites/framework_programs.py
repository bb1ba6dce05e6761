"""Installs the frameworks of ../frameworks into build/suites. Each function returns the command of a program."""

import functools
import os
import shutil
import sys
from pathlib import Path

from . import fetch

SOURCES = Path(__file__).resolve().parent.parent / "frameworks"


def once(name, sources, install):
    """A folder with copies of the sources, in which install(folder) has run since they changed."""
    folder = Path(fetch.SUITES, f"frameworks-{name}")
    wanted = "".join((SOURCES / source).read_text() for source in sources)
    mark = folder / "installed"
    if not mark.exists() or mark.read_text() != wanted:
        shutil.rmtree(folder, ignore_errors=True)
        folder.mkdir(parents=True)
        for source in sources:
            shutil.copy(SOURCES / source, folder)
        install(folder)
        mark.write_text(wanted)
    return folder


def python(requirements):
    def install(folder):
        fetch.run(sys.executable, "-m", "venv", str(folder))
        fetch.run(f"{folder}/bin/pip", "install", "-q", "--no-compile", "-r", f"{folder}/{requirements}.txt")
    folder = once(requirements, [f"python/{requirements}.txt"], install)
    return [folder / "bin/python", "-X", f"pycache_prefix={folder}/cache", SOURCES / "python/jobs.py"]


def node(name, packages, program="node/jobs.mjs"):
    def install(folder):
        fetch.run("npm", "install", "--silent", "--no-audit", "--no-fund", "--ignore-scripts", cwd=folder)
    folder = once(name, [packages, program], install)
    return ["node", folder / Path(program).name]


def go(name="go", program="go/main.go"):
    def install(folder):
        fetch.run(fetch.GO, "build", "-buildvcs=false", "-o", "jobs", cwd=folder, env=dict(os.environ, GOTOOLCHAIN="local"))
    return [once(name, ["go/go.mod", "go/go.sum", program], install) / "jobs"]


def java(name="java", sources="java", main="Jobs"):
    def install(folder):
        fetch.run("mvn", "-q", "-B", "dependency:copy-dependencies", "-DoutputDirectory=.", cwd=folder)
        fetch.run("javac", "--release", "25", "-cp", "*", f"{main}.java", cwd=folder)
    folder = once(name, [f"{sources}/pom.xml", f"{sources}/{main}.java"], install)
    return ["java", "-XX:TieredStopAtLevel=1", "-cp", f"{folder}:{folder}/*", main]


PROGRAMS = {
    **{name: functools.partial(python, name) for name in ("celery-and-django", "arq", "schedulers-and-caches", "others")},
    "node": functools.partial(node, "node", "node/package.json"),
    # Apart, since `./dev test system` installs the packages above.
    "rsmq-and-keyv": functools.partial(node, "rsmq-and-keyv", "node/rsmq-and-keyv/package.json"),
    "go": go, "java": java,
    # Debian has these.
    "ruby": lambda: ["ruby", SOURCES / "ruby/jobs.rb"],
    "php": lambda: ["php", SOURCES / "php/jobs.php"],
}
