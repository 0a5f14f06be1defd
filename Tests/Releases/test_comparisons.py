#!/usr/bin/env python3
"""Plants changes in an OpenAPI document and in a Swift module, and checks which of them are reported."""
import copy
import json
import pathlib
import shutil
import subprocess
import tempfile
import unittest

from compatibility import libraries, openapi, symbols, texts
from compatibility.folder import Folder

REMOVED = object()
BODY = "/post/requestBody/content/json/schema"
EVENT = "/post/responses/201/content/json/schema"


class OpenAPITests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        document = Folder(pathlib.Path(__file__).parent / "a32339c").read("openapi.json.xz")
        events = openapi.resolved(document["paths"]["/v1/events"], document)
        # Without a slash, the media type can be part of a pointer.
        cls.events = json.loads(json.dumps(events).replace("application/json", "json"))

    def changes(self, pointer, value):
        changed = copy.deepcopy(self.events)
        parent, _, name = pointer.rpartition("/")
        if value is REMOVED:
            del texts.at(changed, parent)[name]
        else:
            texts.at(changed, parent)[name] = value
        old, new = ({"paths": {"/v1/events": each}} for each in (self.events, changed))
        return "\n".join(f"{location} {change}" for _, location, change in openapi.breaks(old, new))

    def test_breaks_are_reported(self):
        for pointer, value, report in (
            ("/post", REMOVED, "operation was removed"),
            ("/get/parameters", [], "query limit was removed"),
            ("/get/parameters/0/required", True, "is now required"),
            ("/get/security", [{"token": []}], "now needs a token"),
            (BODY + "/properties/location", REMOVED, "request/location was removed"),
            (BODY + "/required", ["location"], "request/location is now required"),
            (BODY + "/properties/name/maxLength", 10, "maxLength was 200, and is 10"),
            (BODY + "/properties/name/enum", ["A"], "request/name enum was null"),
            (BODY + "/properties/location/type", "string", "no longer accepts the type null"),
            ("/post/responses/201", REMOVED, "201 was removed"),
            ("/post/responses/201/headers/Location", REMOVED, "header Location was removed"),
            (EVENT + "/properties/name", REMOVED, "201/name was removed"),
            (EVENT + "/required", [], "201/name can now be absent"),
            (EVENT + "/properties/name/type", ["string", "null"], "can now have the type null"),
            (EVENT + "/properties/status/enum", ["open"], 'has lost the value "closed"'),
            (EVENT + "/properties/status", {"type": "string", "x-extensible-enum": ["open"]}, 'the value "closed"'),
            ("/post/responses/401", {"x-problem-codes": ["other"], "content": {"application/problem+json": {
                "schema": {"type": "object", "properties": {"code": {"type": "string"}}}}}},
             '401/code has lost the value "unauthenticated"'),
            ("/get/responses/200/content/json/schema/properties/items/items/properties/id/type", "integer",
             "200/items/*/id can now have the type integer"),
        ):
            with self.subTest(report):
                self.assertIn(report, self.changes(pointer, value))

    def test_extensions_are_allowed(self):
        for pointer, value in (
            ("/post/summary", "Other words."),
            ("/post/responses/418", {}),
            (BODY + "/properties/colour", {"type": "string"}),
            (BODY + "/properties/name", {"anyOf": [{"type": "string", "maxLength": 999}, {"type": "null"}]}),
            (BODY + "/required", []),
            (EVENT + "/properties/colour", {"type": "string"}),
        ):
            with self.subTest(pointer):
                self.assertEqual("", self.changes(pointer, value))


# The released source, the current one, and the path that must be reported.
SWIFT_CHANGES = (
    ("public func gone() {}", "", "gone()"),
    ("public func hidden() {}", "package func hidden() {}", "hidden()"),
    ("public func testable() {}", "func testable() {}", "testable()"),
    ("public func typed(a: Int) {}", "public func typed(a: UInt) {}", "typed(a:)"),
    ("public func labelled(a: Int) {}", "public func labelled(b a: Int) {}", "labelled(a:)"),
    ("public func failing() {}", "public func failing() throws {}", "failing()"),
    ("public func strict(a: Int = 1) {}", "public func strict(a: Int) {}", "strict(a:)"),
    ("public func longer() {}", "public func longer(a: Int) {}", "longer()"),
    ("public struct A { public var a = 1 }", "public struct A { public internal(set) var a = 1 }", "A.a"),
    ("public struct B: Equatable {}", "public struct B {}", "B"),
    ("public enum C { case a }", "public enum C { case a, b }", "C.b"),
    ("public protocol D {}", "public protocol D { func a() }", "D.a()"),
    ("public protocol E {}", "public protocol E: Hashable {}", "E"),
    ("public protocol F { func a() }; extension F { public func a() {} }", "public protocol F { func a() }", "F.a()"),
    ("public protocol G {}", "public protocol G { func a() }; extension G where Self: Error { public func a() {} }",
     "G.a()"),
    ("public protocol H {}", "public protocol H { func a() }; extension H { public func a() {} }", None),
    ("public struct I { public let a = 1 }", "public struct I: Hashable { public var a = 1 }", None),
    ("public struct J { public let a: [J] }", "public struct K { public let a: [K] }; public typealias J = K", None),
    ("public func wider(_ a: Int = 1) {}", "public func wider(_ b: Int = 1 << 2, c: () -> Int = { 1 }) {}", None),
    ("", "public enum L { case a }; public protocol M { func a() }", None),
)


class LibraryTests(unittest.TestCase):
    def declarations(self, **modules):
        compiler = shutil.which("swiftc")
        target = json.loads(subprocess.check_output([compiler, "-print-target-info"]))["target"]["triple"]
        with tempfile.TemporaryDirectory() as directory:
            for name, source in modules.items():
                options = ["-emit-module", "-module-name", name, "-package-name", "sample", "-enable-testing", "-I."]
                subprocess.run([compiler, *options, "-"], input=source, text=True, cwd=directory, check=True)
            command = {"executable": compiler, "importPath": directory, "otherArguments": ["-target", target]}
            return {"Shop": symbols.of_graphs(symbols.extract({**command, "moduleName": "Shop"}, modules), modules)}

    def test_only_breaks_are_reported_when_all_moves_to_a_reexported_module(self):
        before, after, paths = zip(*SWIFT_CHANGES, strict=True)
        old = self.declarations(Shop="\n".join(before))
        new = self.declarations(Core="\n".join(after), Shop="@_exported import Core")
        self.assertEqual(set(paths) - {None}, {path for _, path, _ in libraries.breaks(old, new)})


if __name__ == "__main__":
    unittest.main()
