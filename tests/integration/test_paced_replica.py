"""A replica that pauses between its reads still has each write that its killed primary has acknowledged."""

import contextlib
import socket
import threading

import redis

from integration.lib.router import RouterCase
from integration.lib.wait import until


class PacedReplica(RouterCase):
    def test_a_kill_under_a_dense_stream_loses_no_acknowledged_write(self):
        nodes = self.routed(1, 1, acknowledge="primary", cluster_allow_reads_when_down="yes")
        primary, replica = sorted(nodes.servers, key=lambda server: server.info("replication")["role"] != "master")
        # The replica makes no pause in the first second after a request for its acknowledgement.
        killer = threading.Timer(1.3, primary.kill)
        acknowledged = 0
        with socket.create_connection(("127.0.0.1", primary.port), 30) as client, client.makefile("rb") as replies:
            killer.start()
            with contextlib.suppress(ConnectionError):
                client.sendall(b"INCR k\r\n")
                for reply in replies:
                    acknowledged = int(reply[1:])
                    client.sendall(b"INCR k\r\n")
        killer.join()
        self.assertGreater(acknowledged, 0)
        until(lambda: replica.info("replication")["master_link_status"] == "down", 30, "the stream has ended")
        reader = self.enterContext(redis.Redis(port=replica.port, single_connection_client=True))
        reader.execute_command("READONLY")
        until(lambda: int(reader.get("k")) >= acknowledged, 5, f"the replica has {acknowledged} writes")
