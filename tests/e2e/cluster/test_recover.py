"""From the alert GucchoCopySetAside to the keys, by the lines of its runbook."""

import re

from e2e.cluster.test_persistence import STORAGE
from e2e.lib.clusters import ClusterCase
from e2e.lib.kubernetes import until
from e2e.lib.manual import MANUAL, type_lines, typed_lines

COUNT = 200


class Recover(ClusterCase):
    def at(self, pod: str, *command: str) -> str:
        return self.kubernetes.execute(self.pod(pod), "guccho-cli", *command).strip()

    def test_the_runbook_brings_the_keys_back_and_lets_a_scale_in_go_on(self) -> None:
        self.make("demo", primaries=2, replicasPerPrimary=0, persistence={"mode": "log", "storage": STORAGE})
        keys = [f"{{a}}{n}" for n in range(COUNT)]
        self.at("demo-1-0", "mset", *(word for key in keys for word in (key, "kept")))
        self.at("demo-0-0", "cluster", "bumpepoch")  # first, or a ping of the owner takes the slot back
        self.at("demo-0-0", "cluster", "setslot", self.at("demo-0-0", "cluster", "keyslot", "a"), "node",
                self.at("demo-0-0", "cluster", "myid"))
        until(lambda: (self.condition("CopySetAside", "demo") or {}).get("status") == "True", 60, "the condition is set")
        self.patch("demo", primaries=1)
        until(lambda: (self.condition("ScaleInBlocked", "demo") or {}).get("reason") == "KeysSetAside", 120, "the scale-in waits")

        runbook = (MANUAL / "alerts.md").read_text().split("### GucchoCopySetAside")[1].split("###")[0]
        look, apply, discard = typed_lines(runbook)
        self.assertIn(f"{COUNT} absent from the cluster", type_lines(self, [look]))
        name = re.findall(r"--discard (\S+)", type_lines(self, [apply]))[-1]
        self.assertEqual(self.at("demo-0-0", "mget", *keys).split(), ["kept"] * COUNT)
        type_lines(self, [discard.replace("NAME", name)])
        until(lambda: len(self.status("demo")["nodes"]) == 1, 120, "the scale-in ends")
        self.assertIsNone(self.condition("CopySetAside", "demo"))
