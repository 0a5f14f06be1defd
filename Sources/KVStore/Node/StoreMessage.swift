public import Raft

/// A message between stores. Loss, duplication and reordering are harmless.
public enum StoreMessage: Hashable, Sendable {
    /// From one replica of a group to another.
    case raft(Envelope)
    /// The heartbeats of all groups that two nodes share.
    case heartbeats(HeartbeatBundle)
    /// Part of a snapshot transfer.
    case snapshot(SnapshotMessage)
    /// A forwarded command or request, or its result. Handled by the node's loop.
    case forwarded(ForwardedMessage)

    /// The sending node. The payload may name one of its replicas.
    public var from: NodeID {
        switch self {
        case .raft(let envelope): envelope.from.node
        case .heartbeats(let bundle): bundle.from.node
        case .snapshot(let message): message.from.node
        case .forwarded(let message): message.from
        }
    }

    /// The receiving node. The payload may name one of its replicas.
    public var to: NodeID {
        switch self {
        case .raft(let envelope): envelope.to.node
        case .heartbeats(let bundle): bundle.to.node
        case .snapshot(let message): message.to.node
        case .forwarded(let message): message.to
        }
    }
}

/// Collects a turn's messages. Heartbeats between the same two ids are bundled and sent last.
struct Outbox {
    private var messages: [StoreMessage] = []
    /// Sorted by recipient, then by sender.
    private var bundles: [HeartbeatBundle] = []

    mutating func add(_ message: StoreMessage) { messages.append(message) }

    mutating func add(_ envelope: Envelope) {
        if !bundle(envelope) { messages.append(.raft(envelope)) }
    }

    /// Removes and returns all messages.
    mutating func takeAll() -> [StoreMessage] {
        for bundle in bundles { messages.append(.heartbeats(bundle)) }
        defer { self = Outbox() }
        return messages
    }

    private mutating func bundle(_ envelope: Envelope) -> Bool {
        switch envelope.message {
        case .heartbeat, .heartbeatReply: break
        default: return false
        }
        let index = bundles.firstIndex { ($0.to, $0.from) >= (envelope.to, envelope.from) } ?? bundles.count
        if index == bundles.count || bundles[index].to != envelope.to || bundles[index].from != envelope.from {
            bundles.insert(HeartbeatBundle(from: envelope.from, to: envelope.to), at: index)
        }
        return bundles[index].add(envelope)
    }
}
