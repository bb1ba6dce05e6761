"""Images for the nodes, without a registry.

What a node's containerd holds at first is made once and hard-linked into each node: its blobs and layers are never
written in place. It has the image of the pods' first process, and the first layer of the project's image, the packages.
An import then brings only the layers that containerd lacks.
"""

import hashlib
import io
import json
import shutil
import subprocess
import tarfile
import tempfile
import time
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path

from . import programs
from .instance import PAUSE_IMAGE

FORMAT = 1  # of what a template holds
UNUSED_SECONDS = 7 * 24 * 3600
LAYER_TYPE = "application/vnd.oci.image.layer.v1.tar"
MANIFEST_TYPE = "application/vnd.oci.image.manifest.v1+json"
CONFIG_TYPE = "application/vnd.oci.image.config.v1+json"

TEMPLATE = """set -e
root=$1; shift
mount -t tmpfs tmpfs /run
cat >/run/config <<END
version = 2
root = "$root"
state = "/run/containerd"
disabled_plugins = ["io.containerd.internal.v1.opt",
  "io.containerd.grpc.v1.cri"]
END
containerd --config /run/config >/run/log 2>&1 &
for attempt in $(seq 200); do ctr version >/dev/null 2>&1 && break; sleep .05; done
for archive; do ctr --namespace k8s.io images import "$archive" || { cat /run/log; exit 1; }; done
kill $!
wait $! || true
"""


@dataclass(frozen=True)
class Layer:
    digest: str
    path: Path


class Archive:
    """An image in the format of `docker save` with uncompressed layers, as ./dev image writes it."""

    def __init__(self, path: Path) -> None:
        self.path = path
        with tarfile.open(path) as archive:
            manifest, = json.loads(_read(archive, "manifest.json"))
            self.name: str = manifest["RepoTags"][0]
            self.config = _read(archive, manifest["Config"])
            self._members: list[str] = manifest["Layers"]
            self.digests: list[str] = json.loads(self.config)["rootfs"]["diff_ids"]
            self.sizes = {digest: archive.getmember(member).size
                          for digest, member in zip(self.digests, self._members, strict=True)}

    def layers(self, folder: Path, wanted: Iterable[str]) -> list[Layer]:
        """Unpacks those layers into the folder."""
        found = []
        with tarfile.open(self.path) as archive:
            for digest, member in zip(self.digests, self._members, strict=True):
                if digest in wanted:
                    source = archive.extractfile(member)
                    assert source is not None
                    layer = Layer(digest, folder / digest.removeprefix("sha256:"))
                    with open(layer.path, "wb") as target:
                        shutil.copyfileobj(source, target, 1 << 20)
                    found.append(layer)
        return found


def _read(archive: tarfile.TarFile, name: str) -> bytes:
    member = archive.extractfile(name)
    if member is None:
        raise ValueError(f"{name} in {archive.name!r} is no file")
    return member.read()


def write_archive(out: Path, name: str, config: bytes, sizes: dict[str, int], present: Iterable[Layer]) -> None:
    """An OCI archive. It has those layers that are given; containerd must have the others."""
    def describe(kind: str, digest: str, size: int) -> dict[str, object]:
        return {"mediaType": kind, "digest": digest, "size": size}

    manifest = json.dumps({
        "schemaVersion": 2, "mediaType": MANIFEST_TYPE, "config": describe(CONFIG_TYPE, _digest(config), len(config)),
        "layers": [describe(LAYER_TYPE, digest, size) for digest, size in sizes.items()],
    }).encode()
    index = json.dumps({"schemaVersion": 2, "manifests": [{
        **describe(MANIFEST_TYPE, _digest(manifest), len(manifest)),
        "annotations": {"io.containerd.image.name": name},
    }]}).encode()
    with tarfile.open(out, "w") as archive:
        def add(path: str, content: bytes) -> None:
            member = tarfile.TarInfo(path)
            member.size = len(content)
            archive.addfile(member, io.BytesIO(content))

        add("oci-layout", b'{"imageLayoutVersion": "1.0.0"}')
        for blob in (config, manifest):
            add(_blob(_digest(blob)), blob)
        for layer in present:
            archive.add(layer.path, _blob(layer.digest), filter=_plain)
        add("index.json", index)


def _digest(content: bytes) -> str:
    return f"sha256:{hashlib.sha256(content).hexdigest()}"


def _blob(digest: str) -> str:
    return "blobs/" + digest.replace(":", "/")


def _plain(member: tarfile.TarInfo) -> tarfile.TarInfo:
    member.uid = member.gid = 0
    member.uname = member.gname = ""
    return member


def _one_layer(out: Path, name: str, layer: Layer, config: dict[str, object]) -> Path:
    files = {"type": "layers", "diff_ids": [layer.digest]}
    description = json.dumps({"architecture": "amd64", "os": "linux", "config": config, "rootfs": files}).encode()
    write_archive(out, name, description, {layer.digest: layer.path.stat().st_size}, [layer])
    return out


def _pause(folder: Path) -> Path:
    """The image of the first process of every pod."""
    layer = folder / "pause.layer"
    with tarfile.open(layer, "w") as content:
        content.add(programs.program("pause"), "pause", filter=_plain)
    found = Layer(_digest(layer.read_bytes()), layer)
    return _one_layer(folder / "pause.tar", PAUSE_IMAGE, found, {"Entrypoint": ["/pause"], "User": "65535:65535"})


def _packages(folder: Path, image: Archive) -> Path:
    """An image of the first layer alone, which keeps it in containerd."""
    layer, = image.layers(folder, image.digests[:1])
    return _one_layer(folder / "packages.tar", "localhost/packages:1", layer, {})


def template(image: Archive) -> Path:
    """What every node's containerd begins with, made when it is not there yet."""
    key = hashlib.sha256(f"{FORMAT} {programs.folder().name} {image.digests[0]}".encode()).hexdigest()[:16]
    wanted = programs.cache() / f"containerd-{key}"
    if wanted.exists():
        wanted.touch()
        return wanted
    _forget_unused()
    with tempfile.TemporaryDirectory(prefix=f"{wanted.name}.", dir=programs.cache()) as work:
        folder, root = Path(work), Path(work) / "root"
        root.mkdir()
        namespaces = ["unshare", "--mount", "--net", "--pid", "--fork", "--kill-child", "--mount-proc"]
        done = subprocess.run([*namespaces, "sh", "-c", TEMPLATE, "sh", root, _pause(folder), _packages(folder, image)],
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              check=False)
        if done.returncode != 0:
            raise RuntimeError(f"containerd did not take the images:\n{done.stdout}")
        try:
            root.rename(wanted)
        except OSError:
            if not wanted.exists():  # another one was faster, or else it is an error
                raise
    return wanted


def _forget_unused() -> None:
    for path in programs.cache().glob("containerd-*"):
        if time.time() - path.stat().st_mtime > UNUSED_SECONDS:
            shutil.rmtree(path, ignore_errors=True)


def fill(root: Path, source: Path) -> None:
    """Makes a node's containerd folder from the template."""
    done = subprocess.run(["cp", "-al", f"{source}/.", root], capture_output=True, check=False)
    if done.returncode != 0:  # another file system
        subprocess.run(["cp", "-a", f"{source}/.", root], check=True)
        return
    for path in root.rglob("*.db"):  # these alone are written in place
        copy = path.with_suffix(".copy")
        shutil.copy2(path, copy)
        copy.rename(path)


def changed_part(image: Archive, out: Path) -> None:
    """The image for nodes that have its first layer."""
    with tempfile.TemporaryDirectory(dir=out.parent) as folder:
        layers = image.layers(Path(folder), image.digests[1:])
        write_archive(out, image.name, image.config, image.sizes, layers)
