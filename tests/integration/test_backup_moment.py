"""All shards of a backup are of one moment, while slots move and primaries die."""

import binascii
import contextlib
import json
import random
import re
import shutil
import threading
import time

from compat.moving import Client
from integration.lib import moves
from integration.lib.cluster import covers
from integration.lib.marks import length, slow
from integration.lib.resp import ReplyError
from integration.lib.transfer import uri
from integration.lib.transfer_case import TransferCase
from integration.lib.wait import until

GONE = (OSError, EOFError, ReplyError)


def links_in(folder):
    """The numbers of the chain in a backup. Short names stand in an RDB file as they are."""
    numbers = set()
    for file in json.loads((folder / "manifest.json").read_text())["files"]:
        slots = {slot for slot in range(16384) if covers(file["slots"].split(), slot)}
        names = re.findall(rb"link:\d+;", (folder / file["name"]).read_bytes())
        numbers |= {int(name[5:-1]) for name in names if binascii.crc_hqx(name, 0) % 16384 in slots}
    return numbers


class OneMoment(TransferCase):
    def write_chain(self):
        """Each link is written after the one before it was acknowledged."""
        number = 0
        while not self.ended.is_set():
            with contextlib.closing(Client(random.choice(self.nodes.servers).port)) as client, contextlib.suppress(*GONE):
                while not self.ended.is_set():
                    client.call(f"link:{number};", "SET", f"link:{number};", 1)
                    number += 1
            time.sleep(0.01)

    def move_slots(self):
        while not self.ended.wait(0.2):
            with contextlib.suppress(*GONE, ValueError, IndexError):
                first = random.randrange(0, 16384, 128)
                source = self.nodes.owner_of(first)
                target = random.choice([each for each in self.nodes.current_primaries() if each is not source])
                if source is not None:
                    moves.begin(source, target, first, first + 63)
                    self.moves += 1

    def kill_a_primary(self):
        self.nodes.wait_healthy(60)
        victim = random.choice(self.nodes.current_primaries())
        victim.kill()
        return victim

    @slow
    def test_a_chain_has_no_gap_that_the_cluster_did_not_have(self):
        self.nodes, place = self.cluster(3, 1), self.folder()
        self.ended, self.moves = threading.Event(), 0
        threads = [threading.Thread(target=work) for work in (self.write_chain, self.move_slots)]
        for thread in threads:
            thread.start()
            self.addCleanup(thread.join)
        self.addCleanup(self.ended.set)
        count, made, gaps, longest = length("GUCCHO_CHAIN_BACKUPS", 20, 100), 0, set(), 0
        for number in range(count):
            program = self.start("backup", "--from", uri(self.nodes.servers[number % 6]), "--to", place, "--id", number)
            time.sleep(random.uniform(0, 0.05))
            victim = self.kill_a_primary() if number % 5 == 4 else None
            if "result" in program.end():
                made += 1
                links = links_in(place / str(number))
                longest = max(links, default=0)
                gaps |= set(range(longest)) - links
                shutil.rmtree(place / str(number))
            if victim:
                until(lambda: len(self.nodes.current_primaries()) == 3, 30, "a replica has taken over")
                victim.restart()
        self.ended.set()
        for thread in threads:
            thread.join()
        self.nodes.wait_healthy(60)
        with contextlib.closing(Client(self.nodes.servers[0].port)) as client:
            self.assertEqual([gap for gap in sorted(gaps) if client.call(f"link:{gap};", "EXISTS", f"link:{gap};")], [])
        print(f"figure   {made} of {count} backups, {longest} links, {self.moves} moves, "
              f"{count // 5} kills, {len(gaps)} gaps of the cluster's own")
        self.assertGreaterEqual(made, 0.8 * count)
        self.assertGreater(min(longest, self.moves), 0)
