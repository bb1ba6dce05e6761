"""The script of the project: paths on its command line mean the caller's directory, wherever the script lies."""

import os
import shutil
import subprocess
import tempfile
import unittest

from integration.lib.server import ROOT

SHOWS = '#!/bin/sh\necho "$PWD: $*"\n'


def program(path, text):
    os.makedirs(os.path.dirname(path), exist_ok=True)
    with open(path, "w") as file:
        file.write(text)
    os.chmod(path, 0o755)


class Help(unittest.TestCase):
    def test_asking_for_it_does_nothing_else(self):
        with tempfile.TemporaryDirectory(prefix="guccho-dev-") as project:
            dev = shutil.copy(os.path.join(ROOT, "dev"), project)
            for words in (["--help"], ["build", "--help"], ["up", "x", "-h"]):
                self.assertIn("./dev test", subprocess.check_output([dev, *words], text=True, timeout=30))
            self.assertEqual(os.listdir(project), ["dev"])

    def test_a_system_without_apt_gets_help_and_the_way_by_container(self):
        with tempfile.TemporaryDirectory(prefix="guccho-dev-") as tools:
            for name in ("bash", "dirname", "cat"):
                os.symlink(shutil.which(name), os.path.join(tools, name))
            helped, ran = (subprocess.run([os.path.join(ROOT, "dev"), word], env={"PATH": tools, "HOME": tools}, text=True,
                                          capture_output=True, timeout=30) for word in ("help", "run"))
        self.assertEqual((helped.returncode, helped.stderr), (0, ""))
        self.assertEqual(ran.returncode, 1)
        self.assertIn("docker build", ran.stderr)


class Up(unittest.TestCase):
    def test_files_are_found_where_the_caller_stands(self):
        directory = os.path.realpath(tempfile.mkdtemp(prefix="guccho-dev-"))
        self.addCleanup(shutil.rmtree, directory)
        project, here = os.path.join(directory, "project"), os.path.join(directory, "here")
        os.makedirs(here)
        os.makedirs(project)
        for name in ("dev", "CMakePresets.json"):
            shutil.copy(os.path.join(ROOT, name), project)
        program(os.path.join(project, "build", "release", "bin", "guccho"), SHOWS)
        for tool in ("cmake", "ninja"):  # nothing is built, and an empty cache has no other CMake
            program(os.path.join(directory, "bin", tool), "#!/bin/sh\necho version 99\n")
        done = subprocess.run([os.path.join(project, "dev"), "up", "demo.yaml", "--state", "s"], cwd=here, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=30,
                              env={**os.environ, "PATH": f"{directory}/bin:{os.environ['PATH']}", "XDG_CACHE_HOME": directory})
        self.assertEqual(done.stdout.splitlines()[-1:], [f"{here}: up -f demo.yaml --state s"], done.stderr)


class Tools(unittest.TestCase):
    def test_an_old_compiler_without_micromamba_is_named_before_anything_is_built(self):
        with tempfile.TemporaryDirectory(prefix="guccho-dev-") as project:
            dev = shutil.copy(os.path.join(ROOT, "dev"), project)
            program(os.path.join(project, "bin", "c++"), "#!/bin/sh\necho 15.2.0\n")
            for name in "bash dirname readlink nproc apt-get dpkg-query sort mkdir flock uname".split():
                os.symlink(shutil.which(name), os.path.join(project, "bin", name))
            done = subprocess.run([dev, "build"], env={"PATH": f"{project}/bin", "HOME": project}, text=True,
                                  capture_output=True, timeout=30)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, "GCC 16 is not on the PATH.*micromamba")
            self.assertNotIn("build", os.listdir(project))
