"""A transfer refuses a node of a release before 0.5.0 by name, and sends it no write."""

import socketserver
import threading

from integration.lib.transfer import Program
from integration.test_restore import RestoreCase, rdb, string

NODE_ID = "a" * 40


class OldNode(socketserver.StreamRequestHandler):
    """Answers the questions about itself, and knows no other command."""

    def handle(self):
        port = self.connection.getsockname()[1]
        answers = {"CLUSTER NODES": f"{NODE_ID} 127.0.0.1:{port}@0 myself,master - 0 0 1 connected 0-16383\n",
                   "CLUSTER MYID": NODE_ID, "INFO server": "# Server\r\nguccho_version:0.4.0\r\n"}
        for head in self.rfile:
            lines = [self.rfile.readline().strip().decode() for _ in range(2 * int(head[1:]))]
            answer = answers.get(" ".join(lines[1::2]))
            self.wfile.write((f"${len(answer)}\r\n{answer}\r\n" if answer else "-ERR unknown command\r\n").encode())


class OldRelease(RestoreCase):
    def test_each_command_that_changes_a_cluster_names_the_release(self):
        server = socketserver.ThreadingTCPServer(("127.0.0.1", 0), OldNode)
        threading.Thread(target=server.serve_forever).start()
        self.addCleanup(server.server_close)
        self.addCleanup(server.shutdown)
        old, source = f"127.0.0.1:{server.server_address[1]}", f"127.0.0.1:{self.node.port}"
        file, refusal = self.place(rdb(string(b"k"))), f"{old} runs Guccho 0.4.0, and this program needs 0.5.0 or later"
        for words in (("restore", "--from", file, "--replace"), ("restore", "--from", file, "--match", "k"),
                      ("import", "--from", source, "--replace"), ("takeover",)):
            with self.subTest(words[0]):
                self.assertIn(refusal, Program(*words, "--to", old).error())
        self.assertIn(refusal, Program("recover", "--to", old).end()["result"]["nodesNotSearched"][0])
