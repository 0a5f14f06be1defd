import KVStoreSamples
import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Messages between stores: encoding.
@Suite struct StoreMessageTests {
    @Test(arguments: 0..<20)
    func messagesRoundTrip(seed: UInt64) throws {
        var messages = RandomMessages(using: SplitMix(seed: seed))
        for round in 0..<50 {
            let sent = (1...RandomMessages<SplitMix>.kinds).map { messages.next(kind: $0) }
            try expectEqual(decode(encode(sent)).messages, sent, "seed \(seed), round \(round)")
        }
    }

    @Test(arguments: GoldenMessage.all)
    func theFormatHasNotChanged(_ sample: GoldenMessage) throws {
        try expectEqual(encode([sample.message]), sample.bytes)
        try expectEqual(decode(sample.bytes).messages, [sample.message])
    }

    @Test func everyMessageKindHasAGoldenSampleAndANumber() throws {
        var messages = RandomMessages(using: SplitMix(seed: 1))
        expectEqual(MessageKind.allCases.map(\.rawValue), Array(1...UInt8(RandomMessages<SplitMix>.kinds)))
        for kind in MessageKind.allCases {
            let bytes = try encode([messages.next(kind: Int(kind.rawValue))])
            var reader = FieldReader(bytes)
            _ = try reader.number("length")
            try expectEqual(reader.byte("kind"), kind.rawValue)
        }
        expectEqual(Set(GoldenMessage.all.map { $0.bytes[1] }).count, RandomMessages<SplitMix>.kinds)
    }

    @Test func aHeartbeatAmongManyTakesAFewBytes() throws {
        let items = (0..<1_000).map { place in
            let heartbeat = Heartbeat(commit: LogIndex(UInt64(1_000_000 + place)), readRound: ReadRound(17))
            return HeartbeatBundle.Item(partition: PartitionID(UInt64(3 * place)), term: Term(9), payload: heartbeat)
        }
        let bundle = HeartbeatBundle(from: NodeID(1), to: NodeID(2), heartbeats: items, replies: [])
        try expectComparison(encode([.heartbeats(bundle)]).count, <, 6_100)
    }

    @Test func anyTruncationIsDetected() throws {
        var messages = RandomMessages(using: SplitMix(seed: 2))
        for kind in 1...RandomMessages<SplitMix>.kinds {
            let bytes = try encode([messages.next(kind: kind).untraced])
            for count in 1..<bytes.count {
                expectThrows(FieldError.self, "kind \(kind), \(count) bytes") { try decode(Array(bytes[..<count])) }
            }
            let fields = fields(of: bytes)
            for count in fields.indices {
                expectThrows(FieldError.self, "kind \(kind), \(count) bytes") {
                    try StoreMessage(fields: fields[..<count])
                }
            }
        }
    }

    @Test(arguments: 1...RandomMessages<SplitMix>.kinds)
    func noInputCrashesTheDecoderAndDecodedValuesCanBeEncoded(kind: Int) throws {
        var messages = RandomMessages(using: SplitMix(seed: UInt64(kind)))
        let bytes = try encode([messages.next(kind: kind)])
        var accepted = 0
        forEachMutation(of: bytes, seed: 4) { bytes in
            var batch = MessageBatch(bytes[...])
            while let message = try? batch.next() {
                accepted += 1
                expectEqual((try? encode([message])).flatMap { try? decode($0).messages }, [message])
            }
            expectEqual(batch.remainingBytes, 0)
        }
        expectComparison(accepted, >, 0)
    }

    @Test(arguments: 1...26)
    func extensionFieldsOfAKnownKindAreSkippedAndOtherTrailingBytesAreRejected(kind: Int) throws {
        var messages = RandomMessages(using: SplitMix(seed: 5))
        let sent = messages.next(kind: kind)
        let fields = fields(of: try encode([sent]))
        try expectEqual(StoreMessage(fields: fields + [2, 2, 0xFF, 0xFF, 5, 0]), sent)
        for tail: [UInt8] in [[0], [2], [2, 1], [2, 2, 9], [3, 0, 2, 0]] {
            expectEqual(field { try StoreMessage(fields: fields + tail) }, "later field", "\(tail)")
        }
    }

    @Test(arguments: GoldenMessage.all)
    func theFirstExtensionFieldIsATraceIdOnlyInRequests(_ sample: GoldenMessage) throws {
        guard case .forwarded(let message) = sample.message else { return }
        let fields = fields(of: sample.bytes)
        switch message.content {
        case .command, .request:
            guard message.trace == nil else { return }
            let traced = try StoreMessage(fields: fields + [1, 2, 0x61, 0x62])
            guard case .forwarded(let read)? = traced else { return expect(Bool(false), "it is another message") }
            expectEqual(read.trace, "ab")
            expectEqual(read.content, message.content)
            expectEqual(field { try StoreMessage(fields: fields + [1, 0]) }, "trace")
            expectEqual(field { try StoreMessage(fields: fields + [1, 1, 0xFF]) }, "trace")
            let longest = [UInt8](repeating: 0x61, count: 128)
            expectNoThrow { try StoreMessage(fields: fields + [1, 0x80, 1] + longest) }
            expectEqual(field { try StoreMessage(fields: fields + [1, 0x81, 1] + longest + [0x61]) }, "trace")
        case .answer, .refused, .response:
            try expectEqual(StoreMessage(fields: fields + [1, 2, 0xFF, 0xFF]), sample.message)
        }
    }

    @Test func aTraceIdThatCannotBeEncodedIsOmitted() {
        func trace(_ content: ForwardedMessage.Content, _ trace: String) -> String? {
            let from = NodeID(1)
            let to = NodeID(2)
            return ForwardedMessage(from: from, to: to, incarnation: 1, number: 1, content: content, trace: trace).trace
        }
        expectEqual(trace(.request(PartitionID(1), []), "a"), "a")
        expectNil(trace(.request(PartitionID(1), []), ""))
        expectNil(trace(.command(PartitionID(1), []), String(repeating: "a", count: 129)))
        expectNil(trace(.response([]), "a"))
    }

    @Test func kindsOfANewerVersionAreSkippedAndCounted() throws {
        var messages = RandomMessages(using: SplitMix(seed: 6))
        let sent = [messages.next(), messages.next()]
        let later: [[UInt8]] = [[1, 27], [3, 0, 9, 9], [5, 0xFF, 0xFF, 0x03, 1, 2]]
        var bytes = later[0] + (try encode([sent[0]])) + later[1]
        bytes += later[2] + (try encode([sent[1]])) + later[0]
        let read = try decode(bytes)
        expectEqual(read.messages, sent)
        expectEqual(read.skipped, 4)
    }

    @Test func anErrorEndsABatchAndEarlierMessagesAreIntact() throws {
        var messages = RandomMessages(using: SplitMix(seed: 7))
        let sent = messages.next()
        let wrong: [UInt8] = [2, MessageKind.heartbeats.rawValue, 1]
        var batch = MessageBatch((try encode([sent]) + wrong + encode([sent]))[...])
        try expectEqual(batch.next(), sent)
        let error = expectThrows(FieldError.self) { try batch.next() }
        expectEqual(error, FieldError("to", "must be complete"))
        try expectNil(batch.next())
        expectEqual(batch.remainingBytes, 0)
    }
}

extension StoreMessage {
    /// The message without its optional trace id.
    fileprivate var untraced: StoreMessage {
        guard case .forwarded(let message) = self else { return self }
        return .forwarded(
            ForwardedMessage(
                from: message.from,
                to: message.to,
                incarnation: message.incarnation,
                number: message.number,
                content: message.content
            )
        )
    }
}

/// Concatenates messages as in a frame.
func encode(_ messages: [StoreMessage]) throws -> [UInt8] {
    var bytes: [UInt8] = []
    for message in messages { try message.encode(into: &bytes) }
    return bytes
}

/// All messages of a frame, and the number skipped.
func decode(_ bytes: [UInt8]) throws -> (messages: [StoreMessage], skipped: Int) {
    var batch = MessageBatch(bytes[...])
    var messages: [StoreMessage] = []
    while let message = try batch.next() { messages.append(message) }
    return (messages, batch.skipped)
}

/// A message's bytes after its length prefix.
func fields(of message: [UInt8]) -> ArraySlice<UInt8> {
    message.drop { $0 >= 0x80 }.dropFirst()
}
