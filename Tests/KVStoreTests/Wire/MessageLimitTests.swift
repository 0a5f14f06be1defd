import Raft
import TestAssertions
import Testing

@testable import KVStore
@testable import KVStoreHarness

/// Messages between stores: limits.
@Suite struct MessageLimitTests {
    private static let huge: [UInt8] = [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 1]
    /// One more than the maximum term and index.
    private static let beyond: [UInt8] = [0x81, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x40]

    private func refused(_ kind: MessageKind, _ fields: [UInt8]...) -> String? {
        field { try StoreMessage(fields: ([kind.rawValue] + fields.flatMap(\.self))[...]) }
    }

    @Test func theDecoderValidatesEveryNumber() {
        let head: [UInt8] = [1, 1, 2]
        expectEqual(refused(.wakeRequest, head, Self.beyond), "term")
        expectEqual(refused(.preVoteRequest, head, [7], Self.beyond), "prospective term")
        expectEqual(refused(.preVoteRequest, head, [7, 8, 1], Self.beyond), "last entry")
        expectEqual(refused(.voteReply, head, [7, 2]), "granted")
        expectEqual(refused(.voteRequest, head, [7, 1, 1, 2]), "transfer")
        expectEqual(refused(.appended, head, [7], Self.beyond), "match")
        expectEqual(refused(.appended, head, [7], Self.huge + [1]), "match")
        expectEqual(refused(.appendRejected, head, [7, 1, 1], Self.beyond), "hint")
        expectEqual(refused(.heartbeat, head, [7], Self.beyond, [0]), "commit")
        expectEqual(refused(.readReply, head, [7], [0, 0, 0, 0, 0, 0, 0, 0, 1], Self.beyond), "read index")
        expectEqual(refused(.wakeRequest, head, [0x87, 0]), "term", "a number has one encoding")
    }

    @Test func aCountLargerThanTheInputIsRejectedBeforeAllocation() {
        let append: [UInt8] = [1, 1, 2, 7, 5, 9, 8]
        expectEqual(refused(.append, append, Self.huge), "entries")
        expectEqual(refused(.append, append, [0x81, 0x80, 4]), "entries", "one more than there may be")
        expectEqual(refused(.append, append, [0x80, 0x80, 4], [UInt8](repeating: 0, count: 131_071)), "entries")
        expectEqual(refused(.append, append, [2, 0, 0, 0]), "entries")
        expectEqual(refused(.append, append, [1, 0], Self.huge), "entry")
        expectEqual(refused(.append, append, [1, 0, 9, 1]), "entry")
        expectEqual(refused(.append, append, [1, 0, 3]), "entry")
        expectEqual(refused(.append, append, [1, 0, 4, 1]), "entry")
        expectEqual(refused(.append, append, [1, 0, 4 * 2 + 2, 1, 1]), "outgoing voters")
        expectEqual(refused(.append, append, [1], Self.huge, [0]), "entry term")
        expectEqual(refused(.append, [1, 1, 2, 7, 5], Self.maximum, [8, 1, 0, 0]), "entries")
        expectEqual(refused(.heartbeats, [1, 2], Self.huge), "heartbeats")
        expectEqual(refused(.heartbeats, [1, 2, 2, 0, 0, 0, 0, 0, 0, 0]), "heartbeats")
        expectEqual(refused(.heartbeats, [1, 2, 0, 2, 0, 0, 0, 0, 0]), "replies")
        expectEqual(refused(.installSnapshot, [1, 1, 2, 7, 7, 9], Self.huge), "voters")
        expectEqual(refused(.installSnapshot, [1, 1, 2, 7, 7, 9, 2, 3, 3]), "voters")
        expectEqual(refused(.chunk, [1, 1, 2, 7, 9], Self.huge), "chunk")
        expectEqual(refused(.chunk, [1, 1, 2, 7, 9, 2, 0]), "chunk")
    }

    /// The greatest index.
    private static let maximum: [UInt8] = [0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x80, 0x40]

    @Test func messageLengthIsLimited() {
        var batch = MessageBatch((Self.huge + [0])[...])
        expectEqual(field { try batch.next() }, "message")
        batch = MessageBatch([3, 6, 1])
        expectEqual(field { try batch.next() }, "message")
        batch = MessageBatch([0])
        expectEqual(field { try batch.next() }, "kind")
    }

    private func append(_ entries: [Entry]) -> StoreMessage {
        let request = AppendRequest(previous: .origin, entries: entries, commit: .zero)
        let term = Term(1)
        return .raft(
            Envelope(partition: PartitionID(1), from: NodeID(1), to: NodeID(2), term: term, message: .append(request))
        )
    }

    @Test func theEncoderEnforcesTheSameLimitsAndWritesNothingOnFailure() throws {
        func refused(_ message: StoreMessage) -> String? {
            var bytes: [UInt8] = [9]
            let name = field { try message.encode(into: &bytes) }
            expect(name == nil || bytes == [9])
            return name
        }
        let longest = [UInt8](repeating: 1, count: CommandLimits.commandBytes)
        let entry = Entry(1, .command(longest))
        expectNil(refused(append([entry])))
        try expectEqual(decode(encode([append([entry])])).messages, [append([entry])])
        expectEqual(refused(append([Entry(1, .command(longest + [1]))])), "command")
        expectEqual(refused(append([entry, Entry(2, .command(longest))])), "message")
        let many = (1...WireLimits.entries + 1).map { Entry(UInt64($0)) }
        try expectEqual(decode(encode([append(many.dropLast())])).messages, [append(many.dropLast())])
        expectEqual(refused(append(many)), "entries")
        expectEqual(refused(append([Entry(2)])), "entries")
        expectEqual(refused(append([Entry(1, term: 2), Entry(2, term: 1)])), "entry term")
        let chunk = [UInt8](repeating: 1, count: SnapshotMessage.chunkBytes)
        expectNil(refused(snapshot(.chunk(chunk))))
        try expectEqual(decode(encode([snapshot(.chunk(chunk))])).messages, [snapshot(.chunk(chunk))])
        expectEqual(refused(snapshot(.chunk(chunk + [1]))), "chunk")
        let request = [UInt8](repeating: 1, count: WireLimits.requestBytes)
        expectNil(refused(forwarded(.request(PartitionID(.max), request))))
        expectEqual(refused(forwarded(.request(PartitionID(.max), request + [1]))), "request")
        let response = [UInt8](repeating: 1, count: WireLimits.responseBytes)
        expectNil(refused(forwarded(.response(response))))
        expectEqual(refused(forwarded(.response(response + [1]))), "response")
    }

    @Test func oversizedLengthsOfRequestsAndResponsesAreRejectedBeforeAllocation() {
        let head: [UInt8] = [1, 2, 0, 0, 0, 0, 0, 0, 0, 0, 1]
        expectEqual(refused(.request, head, [1], Self.huge), "request")
        expectEqual(refused(.request, head, [1, 2, 0]), "request")
        expectEqual(refused(.response, head, Self.huge), "response")
        expectEqual(refused(.response, head, [2, 0]), "response")
    }

    /// All envelope fields have their maximum length.
    private func forwarded(_ content: ForwardedMessage.Content) -> StoreMessage {
        .forwarded(
            ForwardedMessage(
                from: NodeID(.max),
                to: NodeID(.max),
                incarnation: .max,
                number: .max,
                content: content,
                trace: String(repeating: "a", count: WireLimits.traceBytes)
            )
        )
    }

    private func snapshot(_ content: SnapshotMessage.Content) -> StoreMessage {
        .snapshot(
            SnapshotMessage(
                partition: PartitionID(1),
                from: NodeID(1),
                to: NodeID(2),
                position: position(1, 1),
                content: content
            )
        )
    }

    @Test func heartbeatsOfVeryManyGroupsBetweenTwoNodesAreSplitIntoParts() throws {
        func items(_ count: Int) -> [HeartbeatBundle.Item<Heartbeat>] {
            (0..<count).map { place in
                let heartbeat = Heartbeat(commit: .max, readRound: ReadRound(.max))
                return .init(
                    partition: PartitionID(.max - UInt64(place % 2) * (.max / 2)),
                    term: .max,
                    payload: heartbeat
                )
            }
        }
        let replies = items(WireLimits.bundleItems + 1).map { item in
            HeartbeatBundle.Item(
                partition: item.partition,
                term: item.term,
                payload: HeartbeatReply(readRound: item.payload.readRound)
            )
        }
        let bundle = HeartbeatBundle(
            from: NodeID(.max),
            to: NodeID(.max),
            heartbeats: items(2 * WireLimits.bundleItems + 5),
            replies: replies
        )
        expectEqual(field { try encode([.heartbeats(bundle)]) }, "heartbeats")
        var encoder = FrameEncoder()
        try encoder.append(.heartbeats(bundle))
        let received = try receivedMessages(in: encoder.takeBytes())
        expectEqual(received.count, 3)
        expectEqual(received.flatMap(\.heartbeats), bundle.heartbeats)
        expectEqual(received.flatMap(\.replies), bundle.replies)
    }
}

extension StoreMessage {
    fileprivate var heartbeats: [HeartbeatBundle.Item<Heartbeat>] {
        if case .heartbeats(let bundle) = self { bundle.heartbeats } else { [] }
    }
    fileprivate var replies: [HeartbeatBundle.Item<HeartbeatReply>] {
        if case .heartbeats(let bundle) = self { bundle.replies } else { [] }
    }
}
