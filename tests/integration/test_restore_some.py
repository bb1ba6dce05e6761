"""--match and --db bring some keys into a cluster that serves."""

import itertools
import subprocess

from integration.lib import moves
from integration.lib.archive_case import write
from integration.lib.marks import slow
from integration.lib.resp import Connection
from integration.lib.server import REDIS
from integration.lib.transfer import Program, everything, expect_same, fill, uri
from integration.lib.transfer_case import TransferCase


def keys_of(servers, *databases):
    return {name: value for name, value in everything(servers).items() if name[0] in databases}


class SomeKeys(TransferCase):
    def setUp(self):
        super().setUp()
        self.source, (self.target, self.port), self.place = self.server(cluster=False), self.routed(2), self.folder()

    def back_up(self, *commands):
        write(self.source.port, *commands)
        Program("backup", "--from", uri(self.source), "--to", self.place, "--compress").result()

    def restore(self, *flags, **environment):
        return self.start("restore", "--from", self.place, "--to", uri(self.target.servers[0]), *flags, **environment)

    @slow
    def test_existing_keys_stay_unless_they_are_to_be_overwritten(self):
        fill(self.source.port, scale=30)
        self.back_up()
        write(self.port, ("SET", "big list", "newer"), ("SET", "own", 1))
        own, saved = everything(self.target.servers), keys_of([self.source], "db0")
        for flags, wanted in ((["--dry-run"], own), ([], saved | own)):
            result = self.restore("--db", 0, *flags).result()
            self.assertEqual((result["keys"], result["kept"]), (len(saved) - 1, 1))
            expect_same(everything(self.target.servers), wanted)
        result = self.restore("--match", "[a,b]ig lis[t]", "--match", "long", "--overwrite").result()
        self.assertEqual((result["keys"], result["overwritten"]), (3, 2))
        expect_same(everything(self.target.servers), own | keys_of([self.source], "db0", "db5"))

    def test_a_refusal_comes_before_the_first_write(self):
        self.back_up(*(("SET", f"{kind}:{n}", "x" * 100_000) for kind in "ab" for n in range(50)))
        write(self.port, *(("SET", f"own:{n}", "x" * 100_000) for n in range(100)))
        self.assertIn('"c:*" matches no key', self.restore("--match", "a:*", "--match", "c:*").error())
        self.assertIn("no key in database 7", self.restore("--db", 7).error())
        for server in self.target.servers:
            server.call("ACL", "SETUSER", "narrow", "on", ">p", "+@all", "~a:*", "%R~*")
        self.assertIn("NOPERM", self.restore("--db", 0, GUCCHO_USER="narrow", GUCCHO_PASSWORD="p").error())
        self.target.servers[1].call("CONFIG", "SET", "maxmemory", "9mb", "maxmemory-policy", "noeviction")
        self.assertIn("for these keys, and has", self.restore("--db", 0).error())
        for flags in (["--match", "a:*", "--replace"], ["--match", "", "--replace"], ["--overwrite"], ["--db", ""]):
            run = subprocess.run([Program.executable, "restore", "--from", self.place, "--to", uri(self.target.servers[0]),
                                  *flags], capture_output=True, check=False)
            self.assertEqual(run.returncode, 2, flags)
        self.assertEqual(sum(server.call("DBSIZE") for server in self.target.servers), 100)

    @slow
    def test_keys_appear_whole_while_slots_move(self):
        self.back_up(("RPUSH", "list", *range(200_000)), *(("SET", n, n) for n in range(50_000)))
        program, lengths = self.restore("--match", "*"), set()
        with Connection(self.port) as client:
            for giver, taker in itertools.islice(itertools.cycle(itertools.permutations(self.target.servers)), 200):
                moves.move(giver, taker, 0, 3000)
                lengths.update(client.call("LLEN", "list") for _ in range(100))
                if program.process.poll() is not None:
                    break
            self.assertEqual(program.result()["keys"], 50_001)
            self.assertEqual(lengths - {0} | {client.call("LLEN", "list")}, {200_000})
            self.assertEqual(client.call("MGET", *range(50_000)), [b"%d" % n for n in range(50_000)])

    @slow
    def test_from_a_running_redis_and_from_its_aof(self):
        redis = self.server(REDIS, cluster=False, appendonly="yes", appendfsync="always")
        fill(redis.port, scale=30, timed_fields=False)
        Program("import", "--from", uri(redis), "--to", uri(self.target.servers[0]), "--db", 0).result()
        expect_same(everything(self.target.servers), keys_of([redis], "db0"))
        self.place = f"{redis.directory}/appendonlydir"
        self.assertEqual(self.restore("--db", 5).result()["keys"], 1)
        expect_same(everything(self.target.servers), keys_of([redis], "db0", "db5"))
