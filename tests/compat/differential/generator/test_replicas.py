"""After random commands of all kinds, a redis-server 7.0 replica and one of ours hold what our primary holds."""

import os
import random

from compat.differential.generator import campaign, servers
from compat.differential.generator.player import Player, encode
from compat.differential.generator.units import Generator
from integration.lib.case import Case
from integration.lib.data import Writer
from integration.lib.marks import slow
from integration.lib.payloads import of_version
from integration.lib.server import GUCCHO, REDIS, Kind

COMMANDS = int(os.environ.get("GUCCHO_TEST_COMMANDS", "40000"))
# The writes that Redis 7.0 does not know, which the generator leaves out, and what they work on. "?" is a small number.
NEWER = ["SET {n}s? ? IFEQ ?", "SET {n}s? ? IFEQ ? GET KEEPTTL", "SET {n}s? ? IFEQ ? PXAT 9999999999999", "DELIFEQ {n}s? ?",
         "HSETEX {n}h? FNX FIELDS 1 ? ?", "HSETEX {n}h? FXX KEEPTTL FIELDS 1 ? ?", "HSETEX {n}h? PXAT 1 FIELDS 1 ? ?",
         "HGETDEL {n}h? FIELDS 2 ? ?", "HGETEX {n}h? PERSIST FIELDS 1 ?", "HGETEX {n}h? EXAT 1 FIELDS 1 ?",
         "HPEXPIRE {n}h? 0 FIELDS 1 ?", "HEXPIREAT {n}h? 1 FIELDS 1 ?", "HPERSIST {n}h? FIELDS 1 ?",
         "SORT {n}set? BY {n}s* DESC STORE {n}l?", "SORT {n}set? GET {n}h*->? GET # STORE {n}l?",
         "SORT {n}set? BY {n}s* BY nosort STORE {n}l?", "SORT {n}none GET # STORE {n}l?",
         "EVAL redis.call('BLMOVE',KEYS[1],KEYS[2],'LEFT','RIGHT',0) 2 {n}l? {n}l?",
         "MSETEX 2 {n}s? ? {n}s? ? XX PX 9999999", "MSETEX 1 {n}s? ? KEEPTTL", "SET {n}s? ? IFNE ?", "DELEX {n}s? IFNE ?",
         "HSETEX {n}h? NX FIELDS 1 ? ?", "BITOP DIFF {n}b? {n}s? {n}s?", "BITOP ONE {n}b? {n}s? {n}s? {n}b?",
         "GEOADD {n}g ? ? p?", "GEOSEARCHSTORE {n}found {n}g BYPOLYGON 3 -1 -1 4 -1 ? 4", "CLUSTER FLUSHSLOT 118?",
         "XADD {n}x ACKED MAXLEN 1? 1-* f v", "XADD {n}x KEEPREF MAXLEN ~ 2? 1-* f v", "XTRIM {n}x MAXLEN ? DELREF",
         "XDELEX {n}x DELREF IDS 2 1-? 1-?", "XACKDEL {n}x g ACKED IDS 1 1-?",
         "INCREX {n}s? BYINT ? UBOUND 5 SATURATE PERSIST", "ZUNIONSTORE {n}z 2 {n}set? {n}set? AGGREGATE COUNT",
         "LMOVEM {n}l? {n}l? LEFT LEFT COUNT 3 BULK", "LMOVEM {n}l? {n}l? RIGHT LEFT EXACTLY 2 OBO",
         "SET {n}s? ?", "HSET {n}h? ? ? ? ?", "SADD {n}set? ? ?"]


def with_workers(count):
    return Kind(GUCCHO.name, GUCCHO.executable, {**GUCCHO.directives, "io-threads": count})


def contents(server):
    held = Writer.held_by(server, read_counts=False)
    with server.connect() as connection:
        connection.call("READONLY")
        for key, value in held.items():
            kind, expiry = connection.pipeline([("TYPE", key), ("PEXPIRETIME", key)])
            if kind == "string" and value.startswith(b"HYLL"):
                value = value[:8] + value[16:]  # without the cached count
            held[key] = kind, expiry, value
        held["functions"] = sorted(library[-1] for library in connection.call("FUNCTION", "LIST", "WITHCODE"))
    return held


@slow
class Replicas(Case):
    def test_they_hold_the_same_data(self):
        # The partitions of the two nodes have different slots.
        cluster = self.cluster(1, 2, kinds=[with_workers(4), REDIS, with_workers(3)], cluster_node_timeout=15000,
                               **campaign.SETTINGS)
        primary, old, ours = cluster.servers
        values, functions = servers.payloads(primary)
        values.append(b"\x14\x0d\x0d\0\0\0\x02\0\x81a\x02\x81b\x02\xff" + bytes(10))  # a set as Redis 7.2 packs it
        values = [of_version(value, version) for value in values for version in (11, 12)] + values[:-1]
        generator, dice = Generator(201, (values, of_version(functions, 12)), 2), random.Random(201)
        player, played = Player(primary.port, 2), 0
        self.addCleanup(player.close)
        while played < COMMANDS:
            requests = [step.words for unit in campaign.gather(generator.next)[0] for step in unit.steps]
            player.send(b"".join(map(encode, requests)))
            player.replies()
            with primary.connect() as client:
                for form in dice.choices(NEWER, k=20):
                    client.call(*"".join(dice.choice("012") if letter == "?" else letter for letter in form).split())
                self.assertEqual(client.call("WAIT", 2, 15000), 2)
            played += len(requests) + 20
            wanted = contents(primary)
            for replica in (old, ours):
                held = contents(replica)
                for key in wanted.keys() | held.keys():
                    self.assertEqual(held.get(key), wanted.get(key), f"{key} on {replica} after {played} commands")
        self.assertEqual(old.info("stats")["unexpected_error_replies"], "0")
        self.assertEqual(primary.log().count("Full resync requested"), 2)
