"""Starts and ends a cluster of this machine, its nodes, and what they run. Needs root."""

import contextlib
import fcntl
import json
import os
import shutil
import signal
import subprocess
import time
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from . import groups, images, processes, programs
from .instance import HOME, NODES, Instance, Node
from .processes import Process

NAMESPACES = ["--mount", "--net", "--uts", "--ipc", "--pid", "--fork", "--kill-child", "--mount-proc"]
READY_SECONDS = 180
PODS_WEIGHT = 8  # By default all pods together would weigh as much as one test client, and miss their heartbeats.
END_SECONDS = 30
IMPORT_SECONDS = 120
IMPORT = """until ctr version >/dev/null 2>&1; do sleep .05; done
exec ctr --namespace k8s.io images import /mnt/cluster/image.tar"""
SCRIPTS = ("box.sh", "node.sh", "keep.sh", "storage.py")


class Cluster:
    def __init__(self, folder: Path) -> None:
        self.instance = Instance(folder)

    # What runs of it is written down, so that each command and each test finds it.

    def _read_state(self) -> dict[str, Process]:
        try:
            state = json.loads(self.instance.state.read_text())
        except FileNotFoundError:
            return {}
        return {name: Process(*identity) for name, identity in state.items()}

    def _write_state(self, **changes: Process | None) -> None:
        # Nodes start in threads, and tests in other processes switch them off and on. Without the lock one loses its entry.
        with open(self.instance.state.with_suffix(".lock"), "w") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            state = {**self._read_state(), **changes}
            new = self.instance.state.with_suffix(".new")
            new.write_text(json.dumps({name: [one.pid, one.start_time] for name, one in state.items() if one}))
            new.replace(self.instance.state)

    def first_process(self, name: str = "box") -> Process | None:
        """Of the whole cluster or of a node; None when it is off."""
        found = self._read_state().get(name)
        return found if found and found.runs() else None

    def is_up(self) -> bool:
        return self.first_process() is not None

    def enter(self, *namespaces: str, name: str = "box") -> list[str]:
        """What to put before a command so that it runs in these namespaces, "all" or some, of the box or of a node."""
        first = self.first_process(name)
        if first is None:
            raise RuntimeError(f"{name} is off: ./dev e2e up starts a cluster")
        chosen = namespaces if namespaces != ("all",) else ("mount", "net", "uts", "ipc", "pid")
        return ["nsenter", f"--target={first.pid}", *(f"--{namespace}" for namespace in chosen), "--"]

    def kubectl(self, *arguments: str) -> subprocess.CompletedProcess[str]:
        command = [*self.enter("net"), str(programs.program("kubectl")), f"--kubeconfig={self.instance.kubeconfig}",
                   *arguments]
        return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)

    def up(self, archive: Path) -> None:
        """From nothing to nodes that take pods, with this image."""
        if self.is_up():
            raise RuntimeError(f"a cluster runs already: {self.instance.folder}")
        self.down()  # what one left that was not ended
        image = images.Archive(archive)
        template = images.template(image)
        try:
            self.instance.write()
            for script in SCRIPTS:
                shutil.copy(Path(__file__).with_name(script), self.instance.folder)
            for node in NODES:
                groups.create(f"{self.instance.group}/{node.name}")
            groups.set_cpu_weight(self.instance.group, PODS_WEIGHT)
            self._start_box()
            with ThreadPoolExecutor() as pool:
                list(pool.map(lambda node: self._first_start(node, template), NODES))
            self.load(archive)
            self.wait_ready(NODES)
        except BaseException:
            print(self.logs(20), flush=True)
            self.down()
            raise

    def _first_start(self, node: Node, template: Path) -> None:
        root = self.instance.node_folder(node) / "containerd"
        root.mkdir()
        images.fill(root, template)
        self.power_on(node)

    def _start_box(self) -> None:
        folder = self.instance.folder
        routes = [f"{node.pods} via {node.address}" for node in NODES]
        command = ["bash", f"{folder}/box.sh", str(folder), str(programs.folder()), *routes]
        self._launch("box", ["unshare", *NAMESPACES, *command])

    def _launch(self, name: str, command: Sequence[str]) -> Process:
        with open(self.instance.folder / "log" / f"{name}.log", "ab") as log:
            # Not to be waited for: it lives on when this program ends.
            launcher = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                        start_new_session=True)
        first = processes.first_of_new_namespace(launcher.pid)
        self._write_state(**{name: first})
        return first

    def power_on(self, node: Node) -> None:
        if self.first_process(node.name):
            raise RuntimeError(f"{node.name} runs already")
        # A kubelet looks for pods that ran before in these groups, for half a minute.
        groups.remove(f"{self.instance.group}/{node.name}/kubepods")
        script = str(HOME / "node.sh")
        first = self._launch(node.name, [*self.enter("all"), "unshare", *NAMESPACES, "bash", script, node.name])
        # Until the box has its bridge, and the kernel has removed the link of the node's last run. The kernel removes both ends
        # with the node's namespace, a moment after its end. Fixed addresses keep the neighbours' tables right.
        deadline = time.monotonic() + END_SECONDS
        name, last = f"node{node.number}", f"{node.number:02x}"
        command = [*self.enter("net"), "ip", "link", "add", name, "master", "nodes", "up", "address",
                   f"02:00:c6:12:00:{last}", "type", "veth", "peer", "name", "eth0", "address", f"02:00:c6:12:01:{last}",
                   "netns", str(first.pid)]
        while (done := subprocess.run(command, capture_output=True, text=True, check=False)).returncode != 0:
            if time.monotonic() > deadline:
                raise RuntimeError(f"{node.name} has no network: {done.stderr}")
            time.sleep(0.05)

    def power_off(self, node: Node) -> None:
        """All its processes end at once, as if somebody had pulled the plug."""
        first = self.first_process(node.name)
        if first is None:
            raise RuntimeError(f"{node.name} is off already")
        self._kill(first)
        self._write_state(**{node.name: None})

    def _kill(self, first: Process) -> None:
        """With the first process, the kernel ends all others of its namespace before it reports the end."""
        os.kill(first.pid, signal.SIGKILL)
        deadline = time.monotonic() + END_SECONDS
        while first.runs():
            if time.monotonic() > deadline:
                raise RuntimeError(f"process {first.pid} does not end")
            time.sleep(0.01)

    def wait_ready(self, nodes: Sequence[Node], seconds: float = READY_SECONDS) -> None:
        """Until pods can be scheduled there: the taint of a node that was not ready goes seconds after it became so."""
        wanted = {node.name for node in nodes}
        deadline = time.monotonic() + seconds
        status = '{.status.conditions[?(@.type=="Ready")].status}{.spec.taints}'
        template = f'jsonpath={{range .items[*]}}{{.metadata.name}} {status}{{"\\n"}}{{end}}'
        while True:
            done = self.kubectl("get", "nodes", "-o", template)
            ready = {line.split()[0] for line in done.stdout.splitlines() if line.endswith(" True")}
            if wanted <= ready:
                return
            if not self.is_up():
                raise RuntimeError("the cluster's first process ended")
            if time.monotonic() > deadline:
                missing = ", ".join(sorted(wanted - ready))
                raise RuntimeError(f"after {seconds:.0f} s not ready: {missing}\n{done.stderr}")
            time.sleep(0.1)

    def load(self, archive: Path, whole: bool = False) -> None:
        """Gives an image to all nodes that run. `whole`: with its layer of packages, which the nodes may lack."""
        part = self.instance.folder / "image.tar"
        if whole:
            shutil.copy(archive, part)
        else:
            images.changed_part(images.Archive(archive), part)
        running = [node for node in NODES if self.first_process(node.name)]
        with ThreadPoolExecutor() as pool:
            list(pool.map(self._import, running))
        part.unlink()

    def _import(self, node: Node) -> None:
        command = [*self.enter("all", name=node.name), "sh", "-c", IMPORT]
        done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False,
                              timeout=IMPORT_SECONDS)
        if done.returncode != 0:
            raise RuntimeError(f"{node.name} does not take the image: {done.stdout}{done.stderr}")

    def logs(self, lines: int) -> str:
        """The last lines of each program's log."""
        parts = []
        for path in sorted([*self.instance.folder.glob("log/*.log"), *self.instance.folder.glob("nodes/*/log/*.log")]):
            text = path.read_text(errors="replace").splitlines()[-lines:]
            parts.append("\n".join([f"--- {path.relative_to(self.instance.folder)}", *text]))
        return "\n".join(parts)

    def down(self) -> None:
        """Ends everything and leaves nothing behind."""
        if (first := self.first_process()) is not None:
            self._kill(first)
        groups.remove(self.instance.group)
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(self.instance.folder)
