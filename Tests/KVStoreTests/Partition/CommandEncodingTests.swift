import KVStore
import Raft
import TestAssertions
import Testing

@testable import KVStoreHarness

@Suite struct CommandEncodingTests {
    static let sample = command(
        0x0102_0304_0506_0708_090A_0B0C_0D0E_0F10,
        mintedAt: 300,
        put("k", "v"),
        delete("d"),
        compare("c", nil, set: "n"),
        compare("c", "n", set: nil),
        delete(from: "a", upTo: "b"),
        delete(from: "z", upTo: nil)
    )

    @Test func theFormatHasNotChanged() throws {
        let expected: [UInt8] =
            [1, 0x10, 0x0F, 0x0E, 0x0D, 0x0C, 0x0B, 0x0A, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0xAC, 2, 6]
            + [1, 1, 0x6B, 1, 0x76] + [2, 1, 0x64] + [3, 1, 0x63, 0, 1, 1, 0x6E] + [3, 1, 0x63, 1, 1, 0x6E, 0]
            + [4, 1, 0x61, 1, 1, 0x62] + [4, 1, 0x7A, 0]
        try expectEqual(Self.sample.encoded(), expected)
        try expectEqual(Command(encoded: expected), Self.sample)
    }

    @Test(arguments: 0..<20)
    func commandsRoundTrip(seed: UInt64) throws {
        var history = CommandHistory(seed: seed)
        for _ in 0..<100 {
            let command = history.nextCommand()
            try expectEqual(Command(encoded: try command.encoded()), command)
        }
    }

    @Test func extensionFieldsAreSkippedButOtherTrailingBytesAreRejected() throws {
        let bytes = try Self.sample.encoded()
        try expectEqual(Command(encoded: bytes + [1, 2, 0xFF, 0xFF, 5, 0]), Self.sample)
        for tail: [UInt8] in [[0], [1], [1, 1], [1, 2, 9], [0, 0], [2, 0, 1, 0], [1, 0, 1, 0]] {
            expectEqual(field { try Command(encoded: bytes + tail) }, "later field", "\(tail)")
        }
    }

    @Test func aNewerVersionIsRefusedByName() throws {
        var bytes = try Self.sample.encoded()
        bytes[0] = 3
        let error = expectThrows(FieldError.self) { try Command(encoded: bytes) }
        expectEqual(error?.description, "command version: 3 is newer than 2, the newest that this program reads")
        bytes[0] = 0
        expectEqual(field { try Command(encoded: bytes) }, "command version")
    }

    @Test func limitsApplyToEncoding() throws {
        let key = [UInt8](repeating: 1, count: CommandLimits.keyBytes)[...]
        let value = [UInt8](repeating: 1, count: CommandLimits.valueBytes)[...]
        func encode(_ operations: Command.Operation...) throws -> [UInt8] {
            try Command(id: CommandID(1), mintedAt: .zero, operations: operations).encoded()
        }
        _ = try encode(.put(key: key, value: value))
        expectEqual(field { try encode(.put(key: key + [1], value: [])) }, "key")
        expectEqual(field { try encode(.put(key: [], value: value + [1])) }, "value")
        expectEqual(field { try encode(.delete(key: key + [1])) }, "key")
        expectEqual(field { try encode(.compareAndSet(key: [], expected: value + [1], new: nil)) }, "value")
        expectEqual(field { try encode(.compareAndSet(key: [], expected: nil, new: value + [1])) }, "value")
        expectEqual(field { try encode(.deleteRange(from: [], upTo: key + [1])) }, "key")
        expectEqual(field { try encode(.deleteRange(from: [2], upTo: [1])) }, "up to")
        expectEqual(field { try encode() }, "operations")
        let four = Command.Operation.put(key: [], value: value)
        expectEqual(field { try encode(four, four, four, four) }, "command")
        let many = [Command.Operation](repeating: .delete(key: []), count: CommandLimits.operations + 1)
        expectEqual(field { try Command(id: CommandID(1), mintedAt: .zero, operations: many).encoded() }, "operations")
        let late = Command(id: CommandID(1), mintedAt: LogIndex(.max), operations: [four])
        expectEqual(field { try late.encoded() }, "minted at")
    }

    @Test func limitsApplyToDecodingBeforeAnyAllocation() {
        let head: [UInt8] = [1] + [UInt8](repeating: 0, count: 16) + [0]
        let huge: [UInt8] = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1]
        expectEqual(field { try Command(encoded: head + huge) }, "operations")
        expectEqual(field { try Command(encoded: head + [0]) }, "operations")
        expectEqual(field { try Command(encoded: head + [0x80, 0x40, 2, 0]) }, "operation")
        expectEqual(field { try Command(encoded: head + [1, 9]) }, "operation")
        expectEqual(field { try Command(encoded: head + [1, 1] + huge) }, "key")
        expectEqual(field { try Command(encoded: head + [1, 1, 0] + huge) }, "value")
        expectEqual(field { try Command(encoded: head + [1, 3, 0, 1] + huge) }, "expected")
        expectEqual(field { try Command(encoded: head + [1, 3, 0, 2]) }, "expected")
        expectEqual(field { try Command(encoded: head + [1, 4, 1, 5, 1, 1, 4]) }, "up to")
        expectEqual(field { try Command(encoded: head + [1, 1] + [0x81, 0x20] + [1]) }, "key")
        expectEqual(field { try Command(encoded: head + [1, 2, 0x80, 0]) }, "key")
        expectEqual(
            field { try Command(encoded: [UInt8](repeating: 1, count: CommandLimits.commandBytes + 1)) },
            "command"
        )
    }

    @Test func noInputCrashesTheDecoderAndDecodedValuesCanBeEncoded() throws {
        var accepted = 0
        let sample = try Self.sample.encoded()
        forEachMutation(of: sample, seed: 1) { bytes in
            guard let command = try? Command(encoded: bytes) else { return }
            accepted += 1
            let again = (try? command.encoded()).flatMap { try? Command(encoded: $0) }
            expectEqual(again, command)
        }
        expectComparison(accepted, >, 0)
    }
}

/// The field that an error names.
func field<R>(_ body: () throws -> R) -> String? {
    do {
        _ = try body()
        return nil
    } catch {
        return (error as? FieldError)?.field
    }
}
