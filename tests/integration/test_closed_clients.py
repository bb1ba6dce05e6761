"""A client sends commands and closes its connection without waiting for the replies."""

import socket
import tempfile

from integration.lib.marks import slow
from integration.lib.resp import encode
from integration.lib.router import RouterCase, key_in
from integration.lib.server import Server
from integration.lib.tls import Certificates
from integration.lib.wait import until

Command = tuple[object, ...]


def send_and_close(port: int, commands: list[Command]) -> None:
    with socket.create_connection(("127.0.0.1", port), 20) as client:
        client.sendall(b"".join(encode(*command) for command in commands))


def send_and_half_close(port: int, commands: list[Command]) -> bytes:
    """Returns all that the node sends before it closes the connection."""
    with socket.create_connection(("127.0.0.1", port), 20) as client:
        client.sendall(b"".join(encode(*command) for command in commands))
        client.shutdown(socket.SHUT_WR)
        return b"".join(iter(lambda: client.recv(65536), b""))


class ClosedClients(RouterCase):
    def check_writes(self, node: Server, port: int, tags: list[str]) -> None:
        reader = self.raw(node)
        for tag in tags:
            key = f"{{{tag}}}:count:{port}"
            unit: list[Command] = [("INCR", key), ("MULTI",), ("INCR", key), ("EXEC",), ("PING",), ("INCR", key)]
            # The first reply resets the connection while most of the commands are still unread.
            send_and_close(port, unit * 150)
            until(lambda key=key: reader.call("GET", key) == b"450", 10, f"all writes to {key} are done")

    def check_blocking(self, node: Server, port: int, tags: list[str]) -> None:
        other = self.raw(node)
        for tag in tags:
            key = f"{{{tag}}}:list"
            pop: Command = ("BLPOP", key, 0)
            # The first pop need not wait. The second one ends the connection, also with much input behind it.
            commands = [("RPUSH", key, "job"), pop, ("ECHO", "on"), pop, ("RPUSH", key, "x" * 20000)]
            expected = b":1\r\n" + encode(key, "job") + b"$2\r\non\r\n"
            self.assertEqual(send_and_half_close(port, commands), expected)
            self.assertEqual(other.pipeline([("RPUSH", key, "kept"), ("LPOP", key, 9)]), [1, [b"kept"]])
        self.assertEqual(send_and_half_close(port, [("PING",), ("WAIT", 5, 0), ("PING",)])[:7], b"+PONG\r\n")

    def test_received_commands_run_on_both_ports(self) -> None:
        node = self.routed(2, 0, io_threads=3).servers[0]
        here = [key_in(slot, slot) for slot in (30, 31, 32)]
        for port, tags in ((node.port, here), (node.router_port, [*here, key_in(9000, 16383)])):
            with self.subTest(router=port == node.router_port):
                self.check_writes(node, port, tags)
                self.check_blocking(node, port, tags)

        listener = self.raw(node)
        listener.call("SUBSCRIBE", "news")
        for number in range(10):
            send_and_close(node.router_port, [("PUBLISH", "news", number)])
            self.assertEqual(listener.read(), [b"message", b"news", b"%d" % number])
        until(lambda: b"cmd=publish" not in node.call("CLIENT", "LIST"), 10, "the connections end")

    @slow
    def test_a_forwarded_pop_over_tls(self) -> None:
        directory = tempfile.TemporaryDirectory()
        self.addCleanup(directory.cleanup)
        node = self.routed(2, 0, io_threads=3, tls=Certificates(directory.name)).servers[0]
        self.check_blocking(node, node.router_port, [key_in(slot, slot) for slot in (9000, 9001, 9002)])

    def test_client_pause_drops_the_write_of_a_client_that_gave_up(self) -> None:
        node = self.routed(1, 0).servers[0]
        node.call("CLIENT", "PAUSE", 60000, "WRITE")
        self.assertEqual(send_and_half_close(node.port, [("PING",), ("SET", "key", 1)]), b"+PONG\r\n")
        node.call("CLIENT", "UNPAUSE")
        self.assertIsNone(node.call("GET", "key"))
