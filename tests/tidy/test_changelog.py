"""The sections of released versions in CHANGELOG.md do not change, since users read there what their version has."""

import hashlib
import re
import unittest
from pathlib import Path

CHANGELOG = Path(__file__).resolve().parents[2] / "CHANGELOG.md"
# The digest of each section but the first. A release adds its line when it begins the next version's section.
RELEASED = {
    "0.5.0": "6bbe91e108c026c7",
    "0.4.0": "8dfad993f9faa263",
    "0.3.0": "aca6f13ac2668c1b",
    "0.2.0": "da8e26e3108beab2",
    "0.1.0": "3936c3c093dddfc9",
}


def sections(changelog: str) -> list[tuple[str, str]]:
    """Returns the version and the text of each section, in the order of the file."""
    return [(text.split()[0], text) for text in re.split(r"(?m)^## ", changelog)[1:]]


def digest(section: str) -> str:
    """Ignores line breaks and the targets of links, so that a link can follow a page that has moved."""
    words = re.sub(r"\]\([^)\s]*\)", "]", section).split()
    return hashlib.sha256(" ".join(words).encode()).hexdigest()[:16]


def problems(changelog: str, released: dict[str, str]) -> list[str]:
    found, listed = [], sections(changelog)
    for index, (version, text) in enumerate(listed):
        if version in released and digest(text) != released[version]:
            found.append(f"CHANGELOG.md: the section of {version} has changed, but that version is released. Undo the change: "
                         "a new entry belongs in the first section, which is that of the version in development.")
        elif version not in released and index > 0:
            found.append(f"CHANGELOG.md: the section of {version} has no recorded digest. A release records its finished "
                         f'section: add "{version}": "{digest(text)}" to RELEASED in tests/tidy/test_changelog.py.')
    present = dict(listed)
    return found + [f"CHANGELOG.md: the section of the released version {version} is missing."
                    for version in released if version not in present]


class Changelog(unittest.TestCase):
    def test_the_released_sections_are_unchanged(self) -> None:
        if found := problems(CHANGELOG.read_text(), RELEASED):
            self.fail("\n".join(found))


class PlantedFaults(unittest.TestCase):
    SAMPLE = ("# Changelog\n\n## 3.0.0 (in development)\n\n- A new command.\n\n"
              "## 2.0.0\n\n### Fixed\n\n- A [backup](docs/backup.md) lost keys.\n\n## 1.0.0\n\n- The first node.\n")

    def after(self, old: str, new: str) -> list[str]:
        self.assertIn(old, self.SAMPLE)
        recorded = {version: digest(text) for version, text in sections(self.SAMPLE)[1:]}
        return problems(self.SAMPLE.replace(old, new), recorded)

    def test_a_changed_section_is_named(self) -> None:
        for version, old, new in (("2.0.0", "lost keys.\n", "lost keys.\n- A later fix.\n"), ("2.0.0", "[backup]", "[restore]"),
                                  ("2.0.0", "### Fixed", "### Added"), ("1.0.0", "- The first node.\n", "")):
            with self.subTest(new):
                (problem,) = self.after(old, new)
                self.assertRegex(problem, f"section of {version} has changed.*a new entry belongs in the first section")

    def test_a_removed_section_is_named(self) -> None:
        (problem,) = self.after("## 1.0.0\n\n- The first node.\n", "")
        self.assertIn("version 1.0.0 is missing", problem)

    def test_a_release_must_record_its_section(self) -> None:
        (problem,) = self.after("## 3.0.0 (in development)", "## 4.0.0 (in development)\n\n## 3.0.0")
        wanted = digest("3.0.0 - A new command.")
        self.assertRegex(problem, f'section of 3.0.0 has no recorded digest.*add "3.0.0": "{wanted}" to RELEASED')

    def test_the_first_section_link_targets_and_line_breaks_may_change(self) -> None:
        for old, new in (("A new command.", "Two new commands."), (" (in development)", ""),
                         ("docs/backup.md", "docs/files.md#backups"), ("lost keys", "lost\n  keys")):
            with self.subTest(new):
                self.assertEqual(self.after(old, new), [])
