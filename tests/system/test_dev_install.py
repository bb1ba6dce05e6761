"""./dev installs packages in a bare Debian: it enables no service, removes no package, and survives Ctrl-C."""

import platform
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

from integration.lib.server import ROOT
from system.isolation import run

SERVICES = "find /etc/systemd /etc/rc?.d /usr/sbin -path '*.wants/*' -o -name 'S[0-9]*' -o -name policy-rc.d | sort"
# apt runs this just before dpkg. The signal goes to the script's process group, as a terminal sends it.
INTERRUPT = 'DPkg::Pre-Invoke {"/bin/bash -c \'kill -INT -- -$(cat /group)\'";};'


class Install(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.root = Path(cls.enterClassContext(tempfile.TemporaryDirectory(prefix="guccho-install-")))
        cls.root.chmod(0o755)
        run("unshare", "--mount", "mmdebstrap", "--quiet", "--variant=apt", "--skip=cleanup/apt/lists",
            "--dpkgopt=force-unsafe-io", platform.freedesktop_os_release()["VERSION_CODENAME"], cls.root)
        for name in ("c++", "cmake", "python3.14"):  # nothing is built, so these only have to be new enough
            (tool := cls.root / "usr/bin" / name).write_text("#!/bin/sh\necho 99\n")
            tool.chmod(0o755)

    def shell(self, script):
        return subprocess.run(["unshare", "--pid", "--fork", "--kill-child", f"--root={self.root}",
                               "bash", "-c", f"{script}\nexit"],
                              env={"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "HOME": "/srv"}, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, timeout=300, check=False).stdout

    def dev(self, words, packages=""):
        """The real script with a shorter list of packages: the whole list takes minutes."""
        text, count = re.subn(r"(?ms)^BUILD_PACKAGES=\(.*?\)$", f"BUILD_PACKAGES=({packages})", Path(ROOT, "dev").read_text())
        self.assertEqual(count, 1)
        (self.root / "srv/dev").write_text(text)
        return self.shell(f"env --default-signal=INT setsid --fork --wait sh -c 'echo $$ >/group; exec bash /srv/dev {words}'\n"
                          'echo "exit $?"')

    def status(self, package):
        return self.shell(f"dpkg-query -W -f '${{db:Status-Status}}' {package}")

    def test_no_service_is_enabled_even_after_ctrl_c(self):
        before = self.shell(SERVICES)
        hook = self.root / "etc/apt/apt.conf.d/interrupt"
        hook.write_text(INTERRUPT)
        output = self.dev("deps build", "redis-server")
        hook.unlink()
        self.assertTrue(output.startswith("installing 1 packages and their dependencies, as root: redis-server"), output)
        self.assertEqual(self.status("redis-server"), "installed", output)
        self.assertNotIn("invoke-rc.d", output)
        self.assertEqual(self.shell(SERVICES), before)

        self.shell("apt-get install -y --reinstall redis-server")
        self.assertEqual(self.shell(SERVICES), before, "an upgrade enabled the service")
        self.shell("apt-get purge -y redis-server; apt-get install -y redis-server")
        self.assertIn("redis-server.service", self.shell(SERVICES), "the user's own installs must enable services as before")

    def test_a_conflicting_package_stays(self):
        (self.root / "rival/DEBIAN").mkdir(parents=True)
        (self.root / "rival/DEBIAN/control").write_text(
            "Package: rival\nVersion: 1\nArchitecture: all\nMaintainer: test\nDescription: test\nConflicts: patch\n")
        self.shell("dpkg-deb --build /rival && dpkg --install /rival.deb")
        self.assertRegex(self.dev("deps build", "patch"), r"nothing was installed.*\nexit 1")
        self.assertEqual(self.status("rival"), "installed")

    def test_another_linux_gets_a_warning_and_no_image(self):
        release = self.root / "usr/lib/os-release"
        self.addCleanup(release.write_text, release.read_text())
        release.write_text('ID=ubuntu\nVERSION_ID="24.04"\n')
        self.assertRegex(self.dev("deps build", "bash"), r"(?s)warning: .* this is ubuntu 24.04.*exit 0")
        self.assertRegex(self.dev("image"), r"the image needs Debian 12 or 13.*docker build.*\nexit 1")
