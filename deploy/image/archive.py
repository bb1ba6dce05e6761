"""Writes an image in the format of `docker save`, which docker, podman and containerd load."""

import hashlib
import io
import json
import tarfile
from collections.abc import Mapping, Sequence
from pathlib import Path


def digest(path: Path) -> str:
    with open(path, "rb") as file:
        return hashlib.file_digest(file, "sha256").hexdigest()


def layer(out: Path, files: Mapping[str, Path]) -> None:
    """An uncompressed layer of programs: path in the image -> file here. The same files make the same bytes."""
    with tarfile.open(out, "w") as archive:
        for inside, source in sorted(files.items()):
            member = tarfile.TarInfo(inside.lstrip("/"))
            member.size, member.mode = source.stat().st_size, 0o755
            with open(source, "rb") as content:
                archive.addfile(member, content)


def write(out: Path, name: str, architecture: str, config: Mapping[str, object],
          layers: Sequence[tuple[Path, str]]) -> None:
    """Puts the layers, lowest first and each with its digest, together. The file appears when it is whole."""
    files = {"type": "layers", "diff_ids": [f"sha256:{each}" for _, each in layers]}
    description = json.dumps({"architecture": architecture, "os": "linux", "config": config, "rootfs": files}).encode()
    own = f"{hashlib.sha256(description).hexdigest()}.json"
    manifest = [{"Config": own, "RepoTags": [name], "Layers": [f"{each}/layer.tar" for _, each in layers]}]
    new = out.with_suffix(".new")
    with tarfile.open(new, "w") as archive:
        # Small ones first, so that a reader finds them without reading the layers.
        for inside, content in (("manifest.json", json.dumps(manifest).encode()), (own, description)):
            member = tarfile.TarInfo(inside)
            member.size, member.mode = len(content), 0o644
            archive.addfile(member, io.BytesIO(content))
        for path, each in layers:
            member = tarfile.TarInfo(f"{each}/layer.tar")
            member.size, member.mode = path.stat().st_size, 0o644
            with open(path, "rb") as source:
                archive.addfile(member, source)
    new.replace(out)
