#!/usr/bin/env python3
"""Gives claims of the storage classes `local` and `local-too` their volumes, as a cloud does. A volume is a folder of a node.

It runs in the box of a cluster: storage.py KUBECONFIG NODES, where NODES has a folder for each node. A claim may grow:
the new size is noted, since a folder has none. A volume goes with its claim, unless its policy says Retain.
"""

import base64
import http.client
import json
import shutil
import ssl
import sys
import time
import traceback
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

Object = dict[str, Any]
PROVISIONER = "guccho.io/local"
POLL_SECONDS = 0.3
SELECTED_NODE = "volume.kubernetes.io/selected-node"
PROVISIONED_BY = "pv.kubernetes.io/provisioned-by"
CLASS_NAME = "local"
CLASS = {
    "apiVersion": "storage.k8s.io/v1", "kind": "StorageClass",
    "metadata": {"name": CLASS_NAME, "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}},
    "provisioner": PROVISIONER, "volumeBindingMode": "WaitForFirstConsumer", "allowVolumeExpansion": True,
    "reclaimPolicy": "Delete",
}
OTHER_CLASS = {**CLASS, "metadata": {"name": "local-too"}}


class Api:
    """One connection to the API server, as the user of a kubeconfig."""

    def __init__(self, kubeconfig: Path) -> None:
        config = json.loads(kubeconfig.read_text())
        cluster = config["clusters"][0]["cluster"]
        context = ssl.create_default_context(cadata=base64.b64decode(cluster["certificate-authority-data"]).decode())
        server = urlsplit(cluster["server"])
        self._connection = http.client.HTTPSConnection(server.hostname or "", server.port, context=context, timeout=30)
        self._token = config["users"][0]["user"]["token"]

    def call(self, method: str, path: str, body: Object | None = None) -> Object:
        kind = "application/merge-patch+json" if method == "PATCH" else "application/json"
        headers = {"Authorization": f"Bearer {self._token}", "Content-Type": kind}
        self._connection.request(method, path, json.dumps(body) if body else None, headers)
        answer = self._connection.getresponse()
        text = answer.read()
        # Somebody else was faster: the next round sees what is left to do.
        if answer.status >= 400 and answer.status not in (404, 409):
            raise RuntimeError(f"{method} {path}: {answer.status} {text.decode(errors='replace')}")
        found: Object = json.loads(text)
        return found


class Storage:
    def __init__(self, api: Api, nodes: Path) -> None:
        self._api = api
        self._nodes = nodes

    def round(self) -> None:
        """Does all that there is to do now."""
        found = self._api.call("GET", "/api/v1/persistentvolumes")["items"]
        volumes = {volume["metadata"]["name"]: volume for volume in found}
        for claim in self._api.call("GET", "/api/v1/persistentvolumeclaims")["items"]:
            if claim["spec"].get("storageClassName") not in (CLASS_NAME, "local-too") or "deletionTimestamp" in claim["metadata"]:
                continue
            name = f"pvc-{claim['metadata']['uid']}"
            if name not in volumes:
                self._provide(name, claim)
            elif claim["status"].get("phase") == "Bound":
                self._resize(name, volumes[name], claim)
        for name, volume in volumes.items():
            if volume["metadata"].get("annotations", {}).get(PROVISIONED_BY) == PROVISIONER:
                self._reclaim(name, volume)

    def _provide(self, name: str, claim: Object) -> None:
        node = claim["metadata"].get("annotations", {}).get(SELECTED_NODE)
        if node is None:  # no pod uses it yet
            return
        (self._nodes / node / "volumes" / name).mkdir(exist_ok=True)
        (self._nodes / node / "volumes" / name).chmod(0o777)
        metadata, spec = claim["metadata"], claim["spec"]
        place = {"key": "kubernetes.io/hostname", "operator": "In", "values": [node]}
        self._api.call("POST", "/api/v1/persistentvolumes", {
            "apiVersion": "v1", "kind": "PersistentVolume",
            "metadata": {"name": name, "annotations": {PROVISIONED_BY: PROVISIONER}},
            "spec": {
                "capacity": {"storage": spec["resources"]["requests"]["storage"]}, "accessModes": spec["accessModes"],
                "persistentVolumeReclaimPolicy": "Delete", "storageClassName": spec["storageClassName"],
                "claimRef": {"apiVersion": "v1", "kind": "PersistentVolumeClaim", "namespace": metadata["namespace"],
                             "name": metadata["name"], "uid": metadata["uid"]},
                "local": {"path": f"/var/lib/volumes/{name}"},
                "nodeAffinity": {"required": {"nodeSelectorTerms": [{"matchExpressions": [place]}]}}}})

    def _resize(self, name: str, volume: Object, claim: Object) -> None:
        """Kubernetes lets a claim only grow, so any difference is growth."""
        wanted = {"storage": claim["spec"]["resources"]["requests"]["storage"]}
        if volume["spec"]["capacity"] != wanted:
            self._api.call("PATCH", f"/api/v1/persistentvolumes/{name}", {"spec": {"capacity": wanted}})
        if claim["status"].get("capacity") != wanted:
            path = "/api/v1/namespaces/{namespace}/persistentvolumeclaims/{name}/status".format(**claim["metadata"])
            self._api.call("PATCH", path, {"status": {"capacity": wanted}})

    def _reclaim(self, name: str, volume: Object) -> None:
        if volume["status"].get("phase") == "Released" and volume["spec"]["persistentVolumeReclaimPolicy"] == "Delete":
            for folder in self._nodes.glob(f"*/volumes/{name}"):
                shutil.rmtree(folder, ignore_errors=True)
            self._api.call("DELETE", f"/api/v1/persistentvolumes/{name}")


def main() -> None:
    kubeconfig, nodes = map(Path, sys.argv[1:])
    api = Api(kubeconfig)
    for each in (CLASS, OTHER_CLASS):
        api.call("POST", "/apis/storage.k8s.io/v1/storageclasses", each)
    storage = Storage(api, nodes)
    while True:
        try:
            storage.round()
        except (OSError, http.client.HTTPException, RuntimeError):  # the API server may be away for a while
            traceback.print_exc()
            time.sleep(1)
            storage = Storage(Api(kubeconfig), nodes)
        time.sleep(POLL_SECONDS)


if __name__ == "__main__":
    main()
