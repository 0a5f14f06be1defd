#!/usr/bin/env python3
"""Tests that the checks of the manual detect what they are for."""
import tempfile
import unittest
from pathlib import Path

import extension_points
import links
from sources import DeclarationError, Source


class LinkTests(unittest.TestCase):
    def errors(self, files: dict[str, str]) -> list[str]:
        with tempfile.TemporaryDirectory() as folder:
            root = Path(folder).resolve()
            (root / "docs").mkdir()
            for name, text in files.items():
                (root / name).write_text(text)
            return list(links.errors(root))

    def test_accepts_repeated_headings_urls_and_code(self):
        text = "# A `b`, c\n# A b c\n[1](#a-b-c) [2](#a-b-c-1) [3](https://example.org) `f[0](x)`\n```\n[4](y)\n```\n"
        self.assertEqual(self.errors({"docs/README.md": text}), [])

    def test_reports_missing_files_and_anchors(self):
        self.assertEqual(
            self.errors({"docs/README.md": "```\n# comment\n```\n[`a`](a.md)\n[b](#comment)"}),
            ["docs/README.md:4: docs/a.md does not exist", "docs/README.md:5: docs/README.md has no heading #comment"],
        )

    def test_reports_paths_in_sources_and_units(self):
        self.assertEqual(
            self.errors({"a.swift": "// docs/decisions/0001", "b.service": "file:///usr/share/doc/gala/b.md.gz"}),
            ["a.swift:1: docs/decisions/0001 does not exist", "b.service:1: docs/b.md does not exist"],
        )

    def test_reports_unlisted_pages(self):
        self.assertEqual(self.errors({"docs/a.md": ""}), ["docs/a.md: no README.md of the manual links to it"])


class ExtensionPointTests(unittest.TestCase):
    OBSERVER = "/// Observes.\npackage protocol Observer: Capability {}"
    TICKETS = "extension TicketsCapability: Sendable,\n    Observer\n{}"

    def page(self, *declarations: str) -> str:
        return extension_points.page([Source("a.swift", text) for text in declarations])

    def test_a_lost_conformance_changes_the_page(self):
        gifts = "package enum GiftsCapability: Observer {}"
        self.assertIn("| Observes. | Gifts, Tickets |", self.page(self.OBSERVER, self.TICKETS, gifts))
        self.assertIn("| Observes. | Gifts |", self.page(self.OBSERVER, gifts))

    def test_a_cast_makes_a_protocol_an_extension_point(self):
        declarations = "/// Traces.\nprotocol Tracing {}\nfinal class Mail: Tracing {}"
        self.assertNotIn("Tracing", self.page(declarations))
        self.assertIn("| Traces. | Mail |", self.page(declarations, "transport as? any Tracing"))

    def test_a_protocol_needs_a_comment_and_a_conformance(self):
        self.assertRaisesRegex(DeclarationError, "no type conforms", self.page, self.OBSERVER)
        undocumented = "protocol Observer: Capability {}"
        self.assertRaisesRegex(DeclarationError, "doc comment", self.page, undocumented, self.TICKETS)


if __name__ == "__main__":
    unittest.main()
