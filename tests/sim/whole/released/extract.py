"""Takes the cluster core of the last release from git, so that one program can link it beside the present core.

  extract.py FOLDER

FOLDER gets the release's sources in released/, in a namespace of their own, and the units that compile them.
released/release.h calls that namespace guccho::released.
"""

import io
import re
import sys
import tarfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))
from compat import last_release

FOLDERS = ("bus", "cluster", "timelines")
UNITS = 8  # as CMakeLists.txt expects
HEADER = """#pragma once
namespace guccho {{
namespace {namespace} {{
inline constexpr const char* kVersion = "{version}";
}}
namespace released = {namespace};
}}
"""


def renamed(source: str, namespace: str) -> str:
    either = "|".join(FOLDERS)
    source = re.sub(rf'#include "node/({either})/', r'#include "released/\1/', source)
    return re.sub(rf"\bguccho::({either})\b", rf"guccho::{namespace}::\1", source)


def write_if_changed(path: Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def sources() -> dict[str, str]:
    """The text of each file of FOLDERS, by its path below node/."""
    with tarfile.open(fileobj=io.BytesIO(last_release.archive("node"))) as archive:
        return {member.name.removeprefix("node/"): file.read().decode() for member in archive
                if member.name.startswith(tuple(f"node/{folder}/" for folder in FOLDERS))
                and (file := archive.extractfile(member))}


def units_of(files: dict[str, str]) -> list[list[str]]:
    """One unit for each folder, and one for each file that the release compiles apart."""
    units: list[list[str]] = []
    for folder in FOLDERS:
        listed = re.findall(r"guccho_compile_apart\((.*?)\)", files.get(f"{folder}/CMakeLists.txt", ""), re.DOTALL)
        apart = [f"{folder}/{name}" for name in " ".join(listed).split()]
        units.append([name for name in sorted(files)
                      if name.startswith(f"{folder}/") and name.endswith(".cc") and name not in apart])
        units += [[name] for name in apart]
    return [names for names in units if names]


def extract(out: Path) -> None:
    version = last_release.VERSION
    namespace, files = "release_" + version.replace(".", "_"), sources()
    for name, text in files.items():
        write_if_changed(out / "released" / name, renamed(text, namespace))
    write_if_changed(out / "released/release.h", HEADER.format(namespace=namespace, version=version))
    units = units_of(files)
    if len(units) > UNITS:
        sys.exit(f"release {version} needs {len(units)} units: raise UNITS, here and in CMakeLists.txt")
    for number, names in enumerate(units + [[]] * (UNITS - len(units))):
        write_if_changed(out / f"unit_{number}.cc", "".join(f'#include "released/{name}"\n' for name in names))


if __name__ == "__main__":
    extract(Path(sys.argv[1]))
