"""What administrators and their tools do with a node, and files as their editors save them."""

import socket
import time
from pathlib import Path
from unittest import mock

from integration.lib.case import Case
from integration.lib.tls import Certificates
from integration.lib.wait import until

FORMS = [("utf-8", "\r\n"), ("utf-8", "\r"), ("utf-8-sig", "\r\n"), ("latin-1", "\n")]


class Daemon(Case):
    def stopped(self):
        server = self.server()
        server.kill()
        return server

    def test_the_log_goes_on_in_a_new_file_after_rotation(self):
        server = self.server(logfile="node.log")
        log = Path(server.directory, "node.log")
        log.rename(f"{log}.1")
        server.terminate()
        self.assertIn("User requested shutdown", log.read_text())

    def test_systemd_hears_that_it_serves(self):
        server = self.stopped()
        path = f"{server.directory}/notify"
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as manager, mock.patch.dict("os.environ", NOTIFY_SOCKET=path):
            manager.bind(path)
            manager.settimeout(10)
            server.start(wait=False, arguments=["--supervised", "auto"])
            self.assertIn(b"READY=1", manager.recv(4096).splitlines())
        self.assertEqual(server.info("server")["process_supervised"], "systemd")

    def test_the_command_line_takes_lists_and_paths_and_hides_passwords(self):
        server = self.stopped()
        state = Path(server.directory, "state")
        state.mkdir()
        server.start(arguments=["--requirepass", "sEcReT", "--masterauth sEcReT", "--user", "u", "on", ">sEcReT",
                                "--bind", "127.0.0.1 -::1", "--cluster-config-file", f"{state}/nodes.conf"])
        self.assertNotIn(b"sEcReT", Path(f"/proc/{server.process.pid}/cmdline").read_bytes())
        self.assertEqual(server.call("AUTH", "u", "sEcReT"), "OK")
        self.assertIn("myself", (state / "nodes.conf").read_text())
        until((state / "admin" / "admin.sock").exists, 10, "the admin socket is beside it")

    def test_files_as_editors_save_them(self):
        server = self.stopped()
        more, users = Path(server.directory, "more.conf"), Path(server.directory, "users.acl")
        server.directives.update(include=more, aclfile=users)
        for encoding, newline in FORMS:
            with self.subTest(encoding=encoding, newline=newline):
                more.write_text("HZ 20\n\n# für uns\nmaxmemory\t'1GB' \n", encoding, newline=newline)
                users.write_text("USER  team\ton >word +@all\n\n# für uns\n", encoding, newline=newline)
                server.start()
                info = server.info("everything")
                self.assertEqual((info["hz"], info["maxmemory"]), ("20", str(1 << 30)))
                self.assertEqual(server.call("AUTH", "team", "word"), "OK")
                server.kill()

    def test_a_file_in_utf16_is_refused_by_name(self):
        server = self.stopped()
        more, users = Path(server.directory, "more.conf"), Path(server.directory, "users.acl")
        more.write_text("hz 20\n")
        users.write_text("user team on >word +@all\n")
        tls = Certificates(server.directory)
        server.directives.update(tls.directives() | {"tls-cluster": "no"}, include=more, aclfile=users, appendonly="yes")
        server.start().terminate()
        manifest = next(Path(server.directory).glob("*/*.manifest"))
        for file in (more, users, manifest, Path(tls.certificate), Path(tls.key), Path(tls.ca)):
            text = file.read_text()
            for encoding in ("utf-16", "utf-16-le", "utf-16-be"):
                with self.subTest(file=file.name, encoding=encoding):
                    file.write_text(text, encoding, newline="\r\n")
                    server.start(wait=False)
                    self.assertEqual(server.process.wait(20), 1)
                    self.assertRegex(server.log().splitlines()[-1], f"{file.name}.*save it as UTF-8")
            file.write_text(text, "utf-8-sig", newline="\r\n")
        server.start()
        self.assertEqual(server.call("AUTH", "team", "word"), "OK")

    def test_a_rewrite_leaves_a_configuration_in_utf16_alone(self):
        server = self.server()
        file = Path(server.directory, "redis.conf")
        saved = file.read_text().encode("utf-16")
        file.write_bytes(saved)
        self.assertRegex(str(server.ask("CONFIG", "REWRITE")), "redis.conf.*save it as UTF-8")
        self.assertEqual(file.read_bytes(), saved)

    def test_a_rewritten_configuration_stays_private_and_linked(self):
        server = self.server()
        link, file = Path(server.directory, "redis.conf"), Path(server.directory, "real.conf")
        link.rename(file)
        link.symlink_to(file)
        file.chmod(0o600)
        server.call("CONFIG", "SET", "hz", 30)
        server.call("CONFIG", "REWRITE")
        self.assertIn("hz 30", file.read_text())
        self.assertEqual(link.stat().st_mode & 0o777, 0o600)

    def test_a_stopping_primary_does_not_wait_for_a_replica_that_is_gone(self):
        primary, voter, other, replica = self.cluster(3, 1, cluster_node_timeout=15000).servers[:4]
        voter.freeze()
        other.freeze()
        primary.process.terminate()
        until(lambda: "Starting a failover election" in replica.log(), 10, "the hand-over is under way")
        begin = time.monotonic()
        replica.kill()
        self.assertEqual(primary.process.wait(20), 0)
        self.assertLess(time.monotonic() - begin, 5)
