"""One cluster of this machine: its folder, its names, and the files that its first processes and programs read.

Inside of its namespaces the folder is HOME and the programs are in PROGRAMS, wherever they are outside.
"""

import hashlib
import json
import os
import shlex
import sys
from collections.abc import Sequence
from dataclasses import dataclass
from pathlib import Path

from . import control_plane
from .credentials import Credentials

HOME = Path("/mnt/cluster")
PROGRAMS = Path("/mnt/programs")
KUBERNETES = str(PROGRAMS / "kubernetes")
BOX_ADDRESS = "198.18.0.1"
PORT = 6443
SERVER = f"https://{BOX_ADDRESS}:{PORT}"
PAUSE_IMAGE = "localhost/pause:1"
DNS_SECONDS = 30  # CoreDNS keeps an answer for this long, as in most clusters
GONE_AFTER_SECONDS = 20  # a silent node is NotReady then, and its pods are evicted as long after


@dataclass(frozen=True)
class Node:
    number: int

    @property
    def name(self) -> str:
        return f"n{self.number}"

    @property
    def zone(self) -> str:
        return f"z{self.number}"

    @property
    def address(self) -> str:
        return f"198.18.0.{10 + self.number}"

    @property
    def pods(self) -> str:
        return f"198.18.{100 + self.number}.0/24"


NODES = [Node(number) for number in (1, 2, 3)]


def node_named(name: str) -> Node:
    for node in NODES:
        if node.name == name:
            return node
    raise LookupError(f"no node {name}: there are {', '.join(node.name for node in NODES)}")


class Instance:
    def __init__(self, folder: Path) -> None:
        self.folder = folder.absolute()
        # Control groups are the machine's, so their name tells the clusters of several checkouts apart.
        self.group = f"guccho-e2e-{hashlib.sha256(str(self.folder).encode()).hexdigest()[:8]}"

    @property
    def kubeconfig(self) -> Path:
        return self.folder / "kubeconfig"

    @property
    def state(self) -> Path:
        return self.folder / "state.json"

    def node_folder(self, node: Node) -> Path:
        return self.folder / "nodes" / node.name

    def write(self) -> None:
        """All files of a new cluster."""
        for name in ("services", "log", "users"):
            (self.folder / name).mkdir(parents=True)
        credentials = Credentials(self.folder / "credentials", ["127.0.0.1", BOX_ADDRESS, "198.19.0.1"])
        credentials.add_user(self.kubeconfig, SERVER, "admin", "system:masters")
        for user in ("kube-controller-manager", "kube-scheduler", "kube-proxy"):
            credentials.add_user(self._user(user), SERVER, f"system:{user}")
        for user in ("coredns", "storage"):
            credentials.add_user(self._user(user), SERVER, user, "system:masters")
        self._write_control_plane()
        for node in NODES:
            credentials.add_user(self._user(node.name), SERVER, f"system:node:{node.name}", "system:nodes")
            self._write_node(node)
        credentials.write_tokens()

    def _user(self, name: str) -> Path:
        return self.folder / "users" / name

    def _service(self, folder: Path, name: str, command: Sequence[str]) -> None:
        path = folder / name
        path.write_text(f"#!/bin/sh\nexec {shlex.join(command)}\n")
        path.chmod(0o755)

    def _write_control_plane(self) -> None:
        keys, users, services = HOME / "credentials", HOME / "users", self.folder / "services"
        place = control_plane.Place(Path(KUBERNETES), HOME / "etcd", keys, BOX_ADDRESS, PORT, 2379, 2380)
        self._service(services, "etcd", control_plane.etcd(place))
        self._service(services, "kube-apiserver", control_plane.api_server(
            place, "--authorization-mode=Node,RBAC", "--enable-admission-plugins=NodeRestriction",
            "--enable-aggregator-routing=true",  # no kube-proxy runs beside it that would know a service's address
            f"--default-not-ready-toleration-seconds={GONE_AFTER_SECONDS}",
            f"--default-unreachable-toleration-seconds={GONE_AFTER_SECONDS}"))
        self._service(services, "kube-controller-manager", [
            KUBERNETES, "kube-controller-manager", f"--kubeconfig={users}/kube-controller-manager",
            "--leader-elect=false", f"--root-ca-file={keys}/ca.crt", "--flex-volume-plugin-dir=/run/volume-plugins",
            f"--service-account-private-key-file={keys}/tokens.key",
            f"--cluster-signing-cert-file={keys}/ca.crt", f"--cluster-signing-key-file={keys}/ca.key",
            "--use-service-account-credentials=true", "--node-monitor-period=2s",
            f"--node-monitor-grace-period={GONE_AFTER_SECONDS}s", "--profiling=false"])
        self._service(services, "kube-scheduler", [
            KUBERNETES, "kube-scheduler", f"--kubeconfig={users}/kube-scheduler", "--leader-elect=false",
            "--profiling=false"])
        self._service(services, "storage", [
            os.path.realpath(sys.executable), f"{HOME}/storage.py", f"{users}/storage", f"{HOME}/nodes"])
        self._service(services, "coredns", [KUBERNETES, "coredns", "-conf", f"{HOME}/Corefile"])
        # The refusals have a block of their own: within one, `template` comes first and would answer everything.
        (self.folder / "Corefile").write_text(f"""cluster.local:53 in-addr.arpa:53 {{
  bind {BOX_ADDRESS}
  errors
  cache {DNS_SECONDS}
  kubernetes cluster.local in-addr.arpa {{
    kubeconfig {users}/coredns
    ttl {DNS_SECONDS}
  }}
}}
.:53 {{
  bind {BOX_ADDRESS}
  template ANY ANY {{
    rcode NXDOMAIN
  }}
}}
""")

    def _write_node(self, node: Node) -> None:
        folder, home = self.node_folder(node), HOME / "nodes" / node.name
        for name in ("services", "network", "log", "kubelet", "volumes"):
            (folder / name).mkdir(parents=True)
        services = folder / "services"
        self._service(services, "containerd", ["containerd", "--config", f"{home}/containerd.toml"])
        self._service(services, "kubelet", [
            KUBERNETES, "kubelet", f"--config={home}/kubelet.json", f"--kubeconfig={HOME}/users/{node.name}",
            f"--hostname-override={node.name}", f"--node-ip={node.address}",
            f"--node-labels=topology.kubernetes.io/zone={node.zone},topology.kubernetes.io/region=r1"])
        self._service(services, "kube-proxy", [KUBERNETES, "kube-proxy", f"--config={home}/kube-proxy.json"])
        (folder / "containerd.toml").write_text(CONTAINERD.format(pause=PAUSE_IMAGE, networks=f"{home}/network"))
        for name, content in (("network/10-e2e.conflist", _pod_network(node)), ("kubelet.json", self._kubelet(node)),
                              ("kube-proxy.json", _proxy(node))):
            (folder / name).write_text(json.dumps(content, indent=1))
        routes = [f"{other.pods} via {other.address}" for other in NODES if other != node]
        (folder / "routes").write_text("".join(f"{route}\n" for route in routes))
        (folder / "address").write_text(f"{node.address}\n")

    def _kubelet(self, node: Node) -> dict[str, object]:
        return {
            "apiVersion": "kubelet.config.k8s.io/v1beta1", "kind": "KubeletConfiguration",
            "volumePluginDir": "/run/volume-plugins",  # the default would make a folder in the machine's /usr
            "authentication": {"anonymous": {"enabled": False}, "webhook": {"enabled": False},
                               "x509": {"clientCAFile": f"{HOME}/credentials/ca.crt"}},
            "authorization": {"mode": "AlwaysAllow"},
            "cgroupDriver": "cgroupfs", "cgroupRoot": f"/{self.group}/{node.name}", "failCgroupV1": False,
            "failSwapOn": False, "enforceNodeAllocatable": [],
            # A machine's disk that is nearly full is no reason for tests to lose pods.
            "evictionHard": {"imagefs.available": "0%", "nodefs.available": "0%", "nodefs.inodesFree": "0%",
                             "imagefs.inodesFree": "0%", "memory.available": "1Mi"},
            "imageGCHighThresholdPercent": 100,
            "clusterDomain": "cluster.local", "clusterDNS": [BOX_ADDRESS], "resolvConf": "/run/resolv.conf",
            "containerRuntimeEndpoint": "unix:///run/containerd/containerd.sock", "maxPods": 100,
        }


def _pod_network(node: Node) -> dict[str, object]:
    return {"cniVersion": "0.4.0", "name": "e2e", "plugins": [
        {"type": "bridge", "bridge": "cni0", "isDefaultGateway": True, "hairpinMode": True, "ipMasq": False,
         "ipam": {"type": "host-local", "ranges": [[{"subnet": node.pods}]]}},
        {"type": "portmap", "capabilities": {"portMappings": True}, "snat": True}]}


def _proxy(node: Node) -> dict[str, object]:
    return {
        "apiVersion": "kubeproxy.config.k8s.io/v1alpha1", "kind": "KubeProxyConfiguration", "mode": "iptables",
        "clusterCIDR": "198.18.0.0/16", "hostnameOverride": node.name,
        "clientConnection": {"kubeconfig": f"{HOME}/users/kube-proxy"},
        # Zeros: the machine's settings stay as they are.
        "conntrack": {"maxPerCore": 0, "min": 0, "tcpEstablishedTimeout": "0s", "tcpCloseWaitTimeout": "0s"},
    }


# restrict_oom_score_adj: a process without CAP_SYS_RESOURCE may not lower what it inherited, and its pods would fail.
CONTAINERD = """version = 2
root = "/var/lib/containerd"
state = "/run/containerd"
disabled_plugins = ["io.containerd.snapshotter.v1.aufs", "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper", "io.containerd.snapshotter.v1.zfs", "io.containerd.internal.v1.opt",
  "io.containerd.tracing.processor.v1.otlp", "io.containerd.internal.v1.tracing"]
[grpc]
  address = "/run/containerd/containerd.sock"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "{pause}"
  disable_apparmor = true
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = "overlayfs"
    default_runtime_name = "runc"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        SystemdCgroup = false
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = "/usr/lib/cni"
    conf_dir = "{networks}"
"""
