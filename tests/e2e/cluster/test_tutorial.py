"""The tutorial, line by line as a reader types it: a killed pod, a scale-out, a backup and a restore."""

from e2e.lib.clusters import ClusterCase
from e2e.lib.kubernetes import ROOT, until
from e2e.lib.manual import type_lines, typed_lines

STARTS_FIRST = True
NUMBERS = range(1, 1001)


def chapters() -> dict[str, list[str]]:
    """Returns the typed lines of each chapter that has some, by its title."""
    texts = (ROOT / "docs" / "tutorial.md").read_text().split("\n## ")[1:]
    return {text.partition("\n")[0]: lines for text in texts if (lines := typed_lines(text))}


class Tutorial(ClusterCase):
    def expect_all_values(self, pod: str) -> None:
        values = self.kubernetes.execute(self.pod(pod), "guccho-cli", "-p", "6380", "mget", *(f"key:{n}" for n in NUMBERS))
        self.assertEqual(values.split(), [f"value-{n}" for n in NUMBERS])

    def roles(self) -> list[str]:
        return sorted(pod["metadata"]["labels"].get("guccho.io/role", "") for pod in self.pods("guccho.io/cluster=demo"))

    def test_its_lines_keep_every_key(self) -> None:
        left = chapters()

        def follow(title: str) -> str:
            return type_lines(self, left.pop(title))

        # Other tests share the operator, so only test_readme.py types the line that installs it.
        install = next(line for line in typed_lines((ROOT / "README.md").read_text()) if line.startswith("helm install "))
        self.assertEqual(left.pop("Install the operator"), ["kind create cluster", install])

        follow("Start a cluster")
        self.assertEqual(follow("Write keys").split(), ["1000", "value-1", "value-3", "value-4"])

        # Unlike kind, the harness has several Nodes, and the operator may still be spreading the primaries over them.
        self.wait_settled(6, "demo")
        until(lambda: self.roles() == ["primary"] * 3 + ["replica"] * 3, 60, "each pod has its role")
        primary = self.node("primary", name="demo")
        self.assertIn("1000", follow("Kill a primary's pod").splitlines())
        self.wait_replaced(primary, "demo")
        self.expect_all_values("demo-1-0")

        own, total = map(int, follow("Add a shard").split()[-2:])
        self.assertAlmostEqual(own, 250, delta=50)
        self.assertEqual((total, self.slots("demo")), (1000, [4096] * 4))
        self.expect_all_values("demo-3-0")

        self.assertRegex(follow("Make a backup"), r"first +demo +Completed +1000 ")
        self.assertEqual(follow("Lose the cluster, and restore it").split()[-1], "1000")
        self.expect_all_values("restored-0-0")
        self.assertEqual(left, {}, "no test types these chapters")
