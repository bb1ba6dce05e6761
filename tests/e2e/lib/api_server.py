"""An API server with its etcd as plain processes on loopback. It needs no root and is there after seconds: for tests of
schemas, of rights, and of clients of the API, which need no node that runs pods."""

import os
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Sequence
from pathlib import Path
from types import TracebackType

from e2e.kubernetes import control_plane, programs
from e2e.kubernetes.credentials import Credentials
from integration.lib import ports
from integration.lib.server import die_with_parent

from .kubectl import Kubectl

START_SECONDS = 120  # three seconds, when nobody else uses the machine


class ApiServer:
    """Use it as `with ApiServer() as server:`; `server.kubectl` is its administrator."""

    def __init__(self, *flags: str) -> None:
        self._flags = flags  # more for kube-apiserver
        self.folder = Path(tempfile.mkdtemp(prefix="guccho-api-"))
        self._processes: list[subprocess.Popen[bytes]] = []
        self.port, etcd, peers = ports.take(3)
        self._credentials = Credentials(self.folder / "credentials", ["127.0.0.1"])
        self.kubeconfig = self.folder / "kubeconfig"
        self._credentials.add_user(self.kubeconfig, self.url, "admin", "system:masters")
        self.kubectl = Kubectl(self.kubeconfig)
        self._place = control_plane.Place(programs.program("kubernetes"), self.folder / "etcd",
                                          self.folder / "credentials", "127.0.0.1", self.port, etcd, peers)

    @property
    def url(self) -> str:
        return f"https://127.0.0.1:{self.port}"

    @property
    def authority(self) -> Path:
        """The certificate by which clients know the server."""
        return self.folder / "credentials" / "ca.crt"

    def start(self) -> ApiServer:
        self._credentials.write_tokens()
        self._run("etcd", control_plane.etcd(self._place))
        self._run("kube-apiserver", control_plane.api_server(
            self._place, "--bind-address=127.0.0.1", "--authorization-mode=RBAC", f"--cert-dir={self.folder}", *self._flags,
            "--endpoint-reconciler-type=none",  # nobody could reach 127.0.0.1 as the service `kubernetes`
            "--disable-admission-plugins=ServiceAccount"))  # no controller makes the accounts that it waits for
        deadline = time.monotonic() + START_SECONDS
        while self.kubectl.attempt("get", "--raw", "/readyz").stdout != "ok":
            if time.monotonic() > deadline or any(process.poll() is not None for process in self._processes):
                raise RuntimeError(f"the API server did not start\n{self.logs(30)}")
            time.sleep(0.1)
        return self

    def _run(self, name: str, command: Sequence[str]) -> None:
        with open(self.folder / f"{name}.log", "ab") as log:
            self._processes.append(subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log,
                                                    preexec_fn=die_with_parent))  # noqa: PLW1509, it calls prctl alone

    def logs(self, lines: int) -> str:
        return "\n".join("\n".join([f"--- {path.name}", *path.read_text(errors="replace").splitlines()[-lines:]])
                         for path in sorted(self.folder.glob("*.log")))

    def stop(self) -> None:
        for process in reversed(self._processes):
            process.kill()
            process.wait()
        self._processes.clear()
        shutil.rmtree(self.folder, ignore_errors=True)

    def __enter__(self) -> ApiServer:
        try:
            return self.start()
        except BaseException:
            self.stop()
            raise

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None,
                 trace: TracebackType | None) -> None:
        self.stop()


if __name__ == "__main__":  # for a program that is tried by hand: api_server COMMAND...
    with ApiServer() as api:
        environment = {**os.environ, "KUBECONFIG": str(api.kubeconfig)}
        sys.exit(subprocess.run(sys.argv[1:], env=environment, check=False).returncode)
