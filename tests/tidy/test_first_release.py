"""The linters skip the files in first-release.txt. That list may shrink and follow a move, but it takes no new file.

The check needs no history, so it works in a shallow clone and in a source archive. The list itself records each change:

    new/path.cc                      a moved file has its present path,
    # old/path.cc -> new/path.cc     and a line with the path that it had in the list at first
    # other/path.cc ->               a file that was deleted, or that now passes the linters

With these changes undone, the list must have the digest ORIGINAL_DIGEST.
"""

import hashlib
import re
import unittest
from collections import Counter
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
ORIGINAL_DIGEST = "7355df44e428ea5aac68a0d8a57abe947b4413f865f518ed1ed5b22db65eebfa"  # it never changes
CHANGE = re.compile(r"# (\S+) ->(?: (\S+))?")


def digest_of(paths):
    return hashlib.sha256("".join(f"{path}\n" for path in sorted(paths)).encode()).hexdigest()


def problems(lines, is_file, original_digest):
    changes = [match.groups() for match in map(CHANGE.fullmatch, lines) if match]
    listed = Counter(line for line in lines if not CHANGE.fullmatch(line))
    moved = Counter(new for _, new in changes if new)
    found = [f"'{path}' is no file: record its move or deletion" for path in listed if not is_file(path)]
    found += [f"'{path}' is listed twice" for path, count in listed.items() if count > 1]
    found += [f"'{path}' is the end of a move, and needs a line of its own" for path in moved - listed]
    if digest_of([*(listed - moved).elements(), *(old for old, _ in changes)]) != original_digest:
        found.append("the list has a new file, or lacks the record of a move or deletion")
    return found


class FirstRelease(unittest.TestCase):
    def test_the_list_has_only_files_of_the_first_release(self):
        lines = (ROOT / "tests/tidy/first-release.txt").read_text().splitlines()
        found = problems(lines, lambda path: (ROOT / path).is_file(), ORIGINAL_DIGEST)
        if found:
            self.fail("\n".join([*(f"first-release.txt: {problem}" for problem in found), "", __doc__]))

    def problems_of(self, *lines):
        """The original list is a and b. The files a, b, c and d exist."""
        return problems(lines, {"a", "b", "c", "d"}.__contains__, digest_of(["a", "b"]))

    def test_a_file_may_move_or_leave(self):
        for lines in (["b", "a"], ["a", "# b ->"], ["a", "c", "# b -> c"], ["b", "c", "# a -> b", "# b -> c"]):
            with self.subTest(lines):
                self.assertEqual(self.problems_of(*lines), [])

    def test_other_changes_are_found(self):
        for lines, problem in ((["a", "b", "c"], "a new file"),
                               (["a", "c"], "a new file"),
                               (["a", "c", "# b ->"], "a new file"),
                               (["a", "b", "c", "# b -> c"], "a new file"),
                               (["a", "c", "d", "# b -> c", "# b -> d"], "a new file"),
                               (["a", "b", "c", "# never -> c"], "a new file"),
                               (["a"], "lacks the record"),
                               (["a", "a", "# b -> a"], "'a' is listed twice"),
                               (["a", "# b -> c"], "'c' is the end of a move"),
                               (["a", "gone", "# b -> gone"], "'gone' is no file")):
            with self.subTest(lines):
                self.assertIn(problem, "\n".join(self.problems_of(*lines)))
