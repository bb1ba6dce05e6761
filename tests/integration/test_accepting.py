"""New connections get their socket options, and a busy worker keeps none in the kernel's queue."""

import contextlib
import socket
from pathlib import Path

from integration.lib.case import Case
from integration.lib.resp import encode
from integration.lib.wait import until


def keepalive_seconds(server_port, client_port):
    """What is left on the timer of the server's socket. None: it has no keepalive timer."""
    for line in Path("/proc/net/tcp").read_text().splitlines()[1:]:
        _, local, remote, _, _, timer, *_ = line.split()
        if local.endswith(f":{server_port:04X}") and remote.endswith(f":{client_port:04X}"):
            kind, ticks = timer.split(":")
            return round(int(ticks, 16) / 100, -2) if kind == "02" else None
    raise LookupError("the connection is not listed")


class Accepting(Case):
    def test_each_new_connection_gets_the_present_keepalive(self):
        server = self.server(cluster=False)
        for seconds in (300, 1000, 0, 500):
            server.call("CONFIG", "SET", "tcp-keepalive", seconds)
            for _ in range(3):
                with socket.create_connection(("127.0.0.1", server.port), timeout=10) as client:
                    client.sendall(encode("PING"))
                    self.assertEqual(client.recv(100), b"+PONG\r\n")
                    # The timer of retransmission comes first, until the reply is acknowledged.
                    until(lambda seconds=seconds: keepalive_seconds(server.port, client.getsockname()[1]) == (seconds or None),
                          5, f"the timer has {seconds} s")

    def test_connections_are_accepted_while_the_only_worker_is_busy(self):
        server = self.server(cluster=False, io_threads=1, tcp_backlog=128, enable_debug_command="yes")
        with contextlib.ExitStack() as stack:
            busy = stack.enter_context(server.connect())
            busy.send(encode("DEBUG", "SLEEP", 3))
            # With a full queue the kernel drops the handshake, and the client repeats it only after a second.
            clients = []
            for _ in range(400):
                clients.append(stack.enter_context(socket.create_connection(("127.0.0.1", server.port), timeout=1.5)))
                clients[-1].sendall(encode("PING"))
            self.assertEqual(busy.read(), "OK")
            for client in clients:
                client.settimeout(10)
                self.assertEqual(client.recv(100), b"+PONG\r\n")

    def test_the_only_worker_takes_a_new_client_beside_a_busy_script(self):
        server = self.server(cluster=False, io_threads=1, busy_reply_threshold=10)
        busy = self.enterContext(server.connect())
        busy.send(encode("EVAL", "while true do end", 0))

        def answer_to_newcomer(*command):
            with server.connect() as client:
                return str(client.pipeline([command])[0])

        until(lambda: answer_to_newcomer("GET", "k").startswith("BUSY"), 10, "the script is busy")
        for _ in range(50):
            self.assertRegex(answer_to_newcomer("GET", "k"), "^BUSY")
        self.assertEqual(answer_to_newcomer("SCRIPT", "KILL"), "OK")
        self.assertRegex(str(busy.read()), "killed")
