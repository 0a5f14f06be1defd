#!/usr/bin/env python3
"""Plants changes in an OpenAPI document, and checks which of them are reported."""
import copy
import json
import pathlib
import unittest

from compatibility import openapi, texts
from compatibility.folder import Folder

REMOVED = object()
BODY = "/post/requestBody/content/json/schema"
EVENT = "/post/responses/201/content/json/schema"


class OpenAPITests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        document = Folder(pathlib.Path(__file__).parent / "4c69735c").read("openapi.json.xz")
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

    def test_only_the_temporary_code_may_go(self):
        def document(*codes):
            schema = {"type": "object", "properties": {"code": {"type": "string"}}}
            conflict = {"x-problem-codes": list(codes), "content": {"application/problem+json": {"schema": schema}}}
            return {"paths": {"/": {"post": {"operationId": "a", "responses": {"409": conflict} if codes else {}}}}}

        both = (openapi.TEMPORARY_CODE, "sold-out")
        for before, after, count in ((both[:1], (), 0), (both, both[1:], 0), (both, both[:1], 1), (both, (), 1)):
            with self.subTest(before=before, after=after):
                self.assertEqual(count, len(list(openapi.breaks(document(*before), document(*after)))))


if __name__ == "__main__":
    unittest.main()
