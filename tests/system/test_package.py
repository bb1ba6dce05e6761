"""The Debian package in a bare Debian without the sources: README.md's lines as typed, an upgrade, the removal."""

import platform
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path

from integration.lib.server import ROOT
from system.isolation import run

STARTS_FIRST = True
PACKAGE = "build/guccho.deb"
READY = "until guccho status 2>/dev/null | grep -q ': Ready'; do sleep .2; done"
NODES = "guccho status --json | grep incarnation"


def typed_lines():
    """The commands of the chapter. This checkout stands for the clone, and the tier has run ./dev package in it."""
    chapter = Path(ROOT, "README.md").read_text().split("\n## On one machine\n")[1].split("\n## ")[0]
    lines = [re.sub(r" +#.*", "", line.strip()) for line in chapter.splitlines() if line.startswith("    ")]
    assert lines[0] == "./dev package", lines
    return lines[1:]


class Package(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory(prefix="guccho-package-")))
        self.root.chmod(0o755)
        run("unshare", "--mount", "mmdebstrap", "--quiet", "--variant=minbase", "--include=sudo", "--skip=cleanup/apt/lists",
            "--dpkgopt=force-unsafe-io", '--aptopt=APT::Get::Assume-Yes "true"', '--aptopt=APT::Install-Recommends "false"',
            platform.freedesktop_os_release()["VERSION_CODENAME"], self.root)
        (self.root / "build").mkdir()
        shutil.copy(Path(ROOT, PACKAGE), self.root / PACKAGE)

    def type(self, *lines, network=False):
        """In one shell, with which all its processes end. Without `network` there is only a loopback of its own."""
        enter = f'mount -t proc proc {self.root}/proc && exec chroot {self.root} bash -eo pipefail -c "$0"'
        done = subprocess.run(["unshare", "--mount", "--pid", "--fork", "--kill-child", *([] if network else ["--net"]),
                               "sh", "-c", enter if network else f"ip link set lo up && {enter}", "\n".join([*lines, ":"])],
                              env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/srv"}, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=200, check=False)
        self.assertEqual(done.returncode, 0, f"{lines}\n{done.stdout[-6000:]}")
        return done.stdout

    def test_from_installation_to_removal(self):
        install, *use = typed_lines()
        self.type(install, network=True)
        # A reader sees that the cluster is ready before the next line.
        use = [f"{line}\n{READY}" if line.endswith("&") else line for line in use]
        self.assertRegex(self.type(*use), r"(?m)^OK\nhello\nworld\n2\nhello$")

        unit = (self.root / "lib/systemd/system/guccho-operator@.service").read_text()
        operator = re.search(r"^ExecStart=(.*)", unit, re.MULTILINE)[1].replace("%i", "demo").replace("%S", "/var/lib")
        self.type("cp /usr/share/guccho/samples/demo.yaml /etc/guccho", "export XDG_STATE_HOME=/var/lib",
                  "install -d -o guccho /var/lib/guccho/demo",
                  f"setpriv --reuid guccho --regid guccho --clear-groups {operator} &", READY,
                  "redis-cli -p 7400 set greeting hello", f"before=$({NODES})",
                  f"dpkg --install {PACKAGE}", f'[ "$({NODES})" = "$before" ]',
                  "guccho kill 0-0", "sleep 1", READY, f'[ "$({NODES})" != "$before" ]',
                  '[ "$(redis-cli -p 7400 get greeting)" = hello ]', "guccho down --yes", "rm /etc/guccho/demo.yaml")

        completed = self.type(". /usr/share/bash-completion/completions/guccho",
                              "COMP_WORDS=(guccho scale --pri) COMP_CWORD=2; _guccho; echo ${COMPREPLY[*]}")
        self.assertEqual(completed, "--primaries\n")
        self.assertIn("maxmemory", self.type("zcat /usr/share/man/man1/guccho-node.1.gz"))

        self.type("apt-get purge guccho")
        left = self.type("find / -xdev -name '*guccho*' -print -prune").split()
        self.assertEqual(sorted(left), [f"/{PACKAGE}", "/guccho.log", "/srv/.local/state/guccho", "/var/lib/guccho"])
