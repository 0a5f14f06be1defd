import HistoryFiles
import Simulation
import TestAssertions
import Testing

/// JSON lines of a register history.
@Suite struct RegisterHistoryJSONLinesTests {
    private static let everyKind = #"""
        {"call":-5,"op":{"f":"put","k":"x","v":"1"},"out":{},"p":0,"ret":10}
        {"call":5,"op":{"e":"1","f":"cas","k":"x","v":"2"},"out":{},"p":1,"ret":null}
        {"call":20,"op":{"f":"get","k":"x"},"out":{"v":"1"},"p":2,"ret":30}
        {"call":31,"op":{"f":"get","k":"y"},"out":{"v":null},"p":2,"ret":32}
        {"call":33,"op":{"e":null,"f":"cas","k":"y","v":"3"},"out":{"ok":true},"p":2,"ret":34}
        {"call":35,"op":{"e":"4","f":"cas","k":"y","v":null},"out":{"ok":false},"p":2,"ret":36}
        {"call":37,"op":{"f":"del","k":"y"},"out":{},"p":2,"ret":9223372036854775807}

        """#

    private func read(_ text: String) throws(HistoryFormatError) -> RegisterHistory {
        try RegisterHistory(jsonLines: Array(text.utf8))
    }

    @Test func areParsedCorrectly() throws {
        let entries = try read(Self.everyKind).entries
        expectEqual(entries.count, 7)
        expectEqual(entries[0].operation, .init(key: "x", action: .put("1")))
        expectEqual(entries[0].completion, .init(response: .done, returnNs: 10))
        expectEqual(entries[1].operation, .init(key: "x", action: .cas(expected: "1", new: "2")))
        expectNil(entries[1].completion)
        expectEqual(entries[2].completion, .init(response: .value("1"), returnNs: 30))
        expectEqual(entries[3].completion, .init(response: .value(nil), returnNs: 32))
        expectEqual(entries[4].operation, .init(key: "y", action: .cas(expected: nil, new: "3")))
        expectEqual(entries[5].completion, .init(response: .swapped(false), returnNs: 36))
        expectEqual(entries[6].operation, .init(key: "y", action: .del))
    }

    @Test func areWrittenAsTheyWereRead() throws {
        expectEqual(String(decoding: try read(Self.everyKind).jsonLines, as: UTF8.self), Self.everyKind)
    }

    @Test func toleratesSpacesEmptyLinesOtherLineEndsOtherFieldsAndNoLastLineEnd() throws {
        let text =
            "\r\n { \"node\" : [1, {\"a\": true}], \"p\": 1, \"call\": 1, \"ret\": 2, "
            + "\"op\": {\"f\": \"get\", \"k\": \"x\"}, \"out\": {\"v\": null}}\r\n\n"
            + #"{"p":1,"call":3,"ret":null,"op":{"f":"get","k":"x"}}"#
        let entries = try read(text).entries
        expectEqual(entries.map(\.callNs), [1, 3])
        expectNil(entries[1].completion)
    }

    @Test(arguments: ["", "\"", "\\", "a/b", "\u{0}\u{1F}\n\t", "é", "e\u{301}", "\u{1F600}", "\u{7F}", "{\"a\":[1]}"])
    func keepEveryText(text: String) throws {
        let entry = RegisterHistory.Entry(
            client: 1,
            operation: .init(key: text, action: .cas(expected: text, new: text)),
            callNs: 0,
            completion: nil
        )
        let entries = try RegisterHistory(jsonLines: RegisterHistory(entries: [entry]).jsonLines).entries
        expectEqual(entries, [entry])
        expectEqual(entries.first.map { Array($0.operation.key.utf8) }, Array(text.utf8))
    }

    @Test func mayEscapeAnyCharacter() throws {
        let text = #"{"p":1,"call":1,"ret":null,"op":{"f":"get","k":"\u0041\/\b\f\n\r\t\"\\\ud83d\ude00"}}"#
        try expectEqual(read(text).entries.first?.operation.key, "A/\u{8}\u{C}\n\r\t\"\\\u{1F600}")
    }

    @Test(arguments: [
        (#"{"call":1,"ret":2,"op":{"f":"get","k":"x"},"out":{"v":null}}"#, "p"),
        (#"{"p":"1","call":1,"ret":2,"op":{"f":"get","k":"x"},"out":{"v":null}}"#, "p"),
        (#"{"p":1,"call":null,"ret":2,"op":{"f":"get","k":"x"},"out":{"v":null}}"#, "call"),
        (#"{"p":1,"call":1,"op":{"f":"get","k":"x"},"out":{"v":null}}"#, "ret"),
        (#"{"p":1,"call":3,"ret":2,"op":{"f":"get","k":"x"},"out":{"v":null}}"#, "ret"),
        (#"{"p":1,"call":1,"ret":2,"out":{"v":null}}"#, "op"),
        (#"{"p":1,"call":1,"ret":2,"op":"get","out":{"v":null}}"#, "op"),
        (#"{"p":1,"call":1,"ret":2,"op":{"k":"x"},"out":{"v":null}}"#, "op.f"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"inc","k":"x"},"out":{"v":null}}"#, "op.f"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"get","k":7},"out":{"v":null}}"#, "op.k"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"put","k":"x","v":null},"out":{}}"#, "op.v"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"cas","k":"x","v":"1"},"out":{"ok":true}}"#, "op.e"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"get","k":"x"}}"#, "out"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"get","k":"x"},"out":{}}"#, "out.v"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"get","k":"x"},"out":{"v":1}}"#, "out.v"),
        (#"{"p":1,"call":1,"ret":2,"op":{"f":"cas","k":"x","e":null,"v":"1"},"out":{"ok":1}}"#, "out.ok"),
    ])
    func areRefusedWithLineAndField(line: String, field: String) throws {
        let good = #"{"p":9,"call":1,"ret":null,"op":{"f":"get","k":"x"}}"#
        let error = expectThrows(HistoryFormatError.self) { try read("\(good)\n\n\(line)\n\(good)\n") }
        expectEqual(error?.line, 3)
        expectEqual(error?.field, field)
        expectEqual(error?.description.hasPrefix("line 3, field \(field): "), true)
    }

    @Test(arguments: ["{", "{}}", "[1]", "nul", "7", #"{"a" 1}"#])
    func areRejectedWithTheirLineIfTheyAreNoJSONObjects(line: String) throws {
        let error = expectThrows(HistoryFormatError.self) { try read("\n\(line)") }
        expectEqual(error?.description.hasPrefix("line 2: "), true, "\(String(describing: error))")
    }
}
