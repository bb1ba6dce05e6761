"""Takes the cluster core of the last release from git, so that one program can link it beside the present core.

  extract.py FOLDER    writes FOLDER/released/{bus,cluster}, in the namespace guccho::released, and the units that compile them
"""

import io
import re
import sys
import tarfile
from pathlib import Path

sys.path.insert(0, str(Path(__file__).resolve().parents[3]))
from compat import last_release

FOLDERS = ("bus", "cluster")
UNITS = 8  # as CMakeLists.txt expects


def renamed(source: str) -> str:
    either = "|".join(FOLDERS)
    source = re.sub(rf'#include "node/({either})/', r'#include "released/\1/', source)
    return re.sub(rf"\bguccho::({either})\b", r"guccho::released::\1", source)


def write_if_changed(path: Path, text: str) -> None:
    if not path.exists() or path.read_text() != text:
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text)


def main(out: Path) -> None:
    units: list[list[str]] = []
    for folder in FOLDERS:
        with tarfile.open(fileobj=io.BytesIO(last_release.archive(f"node/{folder}"))) as archive:
            files = {Path(member.name).name: file.read().decode() for member in archive if (file := archive.extractfile(member))}
        for name, text in files.items():
            write_if_changed(out / "released" / folder / name, renamed(text))
        apart = " ".join(re.findall(r"guccho_compile_apart\((.*?)\)", files["CMakeLists.txt"], re.DOTALL)).split()
        units.append([f"{folder}/{name}" for name in sorted(files) if name.endswith(".cc") and name not in apart])
        units += [[f"{folder}/{name}"] for name in apart]
    if len(units) > UNITS:
        sys.exit(f"the release needs {len(units)} units: raise UNITS, here and in CMakeLists.txt")
    for number, names in enumerate(units + [[]] * (UNITS - len(units))):
        write_if_changed(out / f"unit_{number}.cc", "".join(f'#include "released/{name}"\n' for name in names))


if __name__ == "__main__":
    main(Path(sys.argv[1]))
