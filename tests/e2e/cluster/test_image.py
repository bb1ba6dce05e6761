"""The project's image, under Kubernetes' strictest rules for pods."""

from e2e.lib.case import Case
from e2e.lib.kubectl import Refused
from e2e.lib.pods import pod, sleeper
from integration.lib import resp


class Image(Case):
    def test_the_images_own_command_serves_others_only_with_a_password(self) -> None:
        self.apply(pod("node"))
        running = self.wait_pod_ready("node")

        def connect(port: int) -> resp.Connection:
            with self.kubernetes.network():
                return resp.Connection(port, host=running["status"]["podIP"])

        for port in (6379, 6380):
            with connect(port) as stranger:
                self.assertRegex(str(stranger.ask("PING")), "^DENIED")
        self.kubernetes.execute(running, "redis-cli", "CONFIG", "SET", "requirepass", "chosen")
        with connect(6379) as connection:
            self.assertRegex(str(connection.ask("PING")), "^NOAUTH")
            connection.call("AUTH", "chosen")
            self.assertEqual(connection.call("CONFIG", "GET", "dir"), [b"dir", b"/data"])

    def test_all_programs_find_their_libraries(self) -> None:
        self.apply(sleeper("programs"))
        running = self.wait_pod_ready("programs")
        for program in ("guccho-node", "guccho-operator", "guccho"):
            with self.subTest(program):
                self.assertRegex(self.kubernetes.execute(running, program, "--version"), r"\d+\.\d+\.\d+")

    def test_its_user_is_no_root_and_owns_the_data_alone(self) -> None:
        """Of the image itself, without the volume that pods put over its data directory."""
        bare = pod("bare", "sleep", "3600")
        container = bare["spec"]["containers"][0]
        del bare["spec"]["volumes"], bare["spec"]["securityContext"]["fsGroup"], container["volumeMounts"]
        container["securityContext"]["readOnlyRootFilesystem"] = False
        self.apply(bare)
        running = self.wait_pod_ready("bare")
        self.assertEqual(self.kubernetes.execute(running, "id", "-u").strip(), "10001")
        self.assertEqual(self.kubernetes.execute(running, "id", "-G").strip(), "10001")
        self.kubernetes.execute(running, "touch", "/data/file")
        with self.assertRaisesRegex(Refused, "Permission denied"):
            self.kubernetes.execute(running, "touch", "/usr/local/bin/file")
