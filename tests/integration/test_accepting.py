"""A busy worker keeps no connection in the kernel's queue."""

import contextlib
import socket

from integration.lib.case import Case
from integration.lib.resp import encode


class Accepting(Case):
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
