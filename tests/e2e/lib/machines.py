"""Node objects and pod statuses with the size and the shape that a managed Kubernetes gives them."""

import hashlib
import time

from .kubectl import Object

IMAGES = 50  # the most that a kubelet reports
CONDITIONS = ("MemoryPressure", "DiskPressure", "PIDPressure", "NetworkUnavailable", "KernelDeadlock", "ReadonlyFilesystem")
BOOTED = "2024-01-01T00:00:00Z"


def _digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()


def _now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def machine_name(number: int) -> str:
    return f"pool-general-12345678-vmss{number:06}"


def heartbeat() -> Object:
    """The part of a Node that its kubelet writes again while nothing happens."""
    return {"status": {"conditions": [
        {"type": kind, "status": str(kind == "Ready"), "reason": f"Kubelet{kind}", "message": f"the kubelet checked {kind}",
         "lastHeartbeatTime": _now(), "lastTransitionTime": BOOTED} for kind in (*CONDITIONS, "Ready")]}}


def machine(number: int) -> Object:
    name = machine_name(number)
    labels = {"kubernetes.io/hostname": name, "topology.kubernetes.io/zone": f"zone-{number % 3}",
              **{f"cloud.example.com/property-{each}": _digest(str(each))[:20] for each in range(25)}}
    room = {"cpu": "16", "memory": "65839024Ki", "ephemeral-storage": "129886128Ki", "pods": "110", "hugepages-2Mi": "0"}
    images = [{"names": [f"registry.example.com/team/application-{each}@sha256:{_digest(str(each))}",
                         f"registry.example.com/team/application-{each}:v1.{each}.0"], "sizeBytes": 100_000_000 + each}
              for each in range(IMAGES)]
    system = {"bootID": _digest(name)[:36], "machineID": _digest(name)[:32], "systemUUID": _digest(name)[:36],
              "kernelVersion": "6.1.0", "osImage": "Debian GNU/Linux 12", "containerRuntimeVersion": "containerd://1.7.0",
              "kubeletVersion": "v1.30.0", "operatingSystem": "linux", "architecture": "amd64"}
    return {"metadata": {"name": name, "labels": labels,
                         "annotations": {f"cloud.example.com/note-{each}": _digest(name) for each in range(6)}},
            "spec": {"providerID": f"example:///subscriptions/{_digest(name)}/machines/{name}"},
            "status": {"capacity": room, "allocatable": room, "images": images, "nodeInfo": system,
                       "addresses": [{"type": "Hostname", "address": name}], **heartbeat()["status"]}}


def running(pod: Object, address: str) -> Object:
    """The status that a kubelet gives a pod whose container is ready."""
    container, now = pod["spec"]["containers"][0], _now()
    kinds = ("PodReadyToStartContainers", "Initialized", "Ready", "ContainersReady", "PodScheduled")
    return {"status": {
        "phase": "Running", "podIP": address, "podIPs": [{"ip": address}], "startTime": now,
        "hostIP": "127.0.0.1", "hostIPs": [{"ip": "127.0.0.1"}],
        "conditions": [{"type": kind, "status": "True", "lastTransitionTime": now} for kind in kinds],
        "containerStatuses": [{
            "name": container["name"], "ready": True, "started": True, "restartCount": 0,
            "state": {"running": {"startedAt": now}}, "image": container["image"], "resources": container["resources"],
            "imageID": f"registry.example.com/guccho@sha256:{_digest('image')}",
            "containerID": f"containerd://{_digest(pod['metadata']['uid'])}",
            "volumeMounts": [{"name": each["name"], "mountPath": each["mountPath"]} for each in container["volumeMounts"]]}]}}
