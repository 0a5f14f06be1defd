import Raft

/// An entry with its command decoded.
struct DecodedEntry {
    enum Content {
        case noop
        case configuration(Configuration)
        case command(Command)
        /// A fast path for one-round transactions, the most common command.
        case oneRound(Command.Head, OneRoundStep)
        case repartition(RepartitionStep)
        case cleanup(CleanupBatch)
    }

    let position: LogPosition
    let content: Content

    init(_ entry: Entry) throws(StateMachineError) {
        position = entry.position
        switch entry.payload {
        case .noop: content = .noop
        case .configuration(let configuration): content = .configuration(configuration)
        case .command(let bytes):
            do {
                content = try Self.read(bytes)
            } catch {
                throw .unreadableEntry(entry.index, error)
            }
        }
    }

    private static func read(_ bytes: [UInt8]) throws(FieldError) -> Content {
        // The bytes have left the CPU caches while the entry waited to be committed.
        bytes.withUnsafeBytes { $0.prefetch(0..<prefetchedBytes) }
        if bytes.first == RepartitionStep.version { return .repartition(try RepartitionStep(encoded: bytes)) }
        if bytes.first == CleanupBatch.version { return .cleanup(try CleanupBatch(encoded: bytes)) }
        var reader = FieldReader(bytes)
        let head = try Command.Head(from: &reader)
        if head.version == Command.transactionVersion, let step = try OneRoundStep(whole: &reader) {
            return .oneRound(head, step)
        }
        return .command(try Command(head, from: &reader))
    }

    /// Enough for a small transaction. More would evict other data, possibly for a value that is only copied.
    private static let prefetchedBytes = 1 << 10

    var hasConditions: Bool {
        guard case .command(let command) = content else { return false }
        return command.operations.contains { operation in
            if case .compareAndSet = operation { true } else { false }
        }
    }
}

/// A ``OneRoundCommit`` decoded for applying. It has a footprint instead of a draft, so keys and values are not copied.
struct OneRoundStep {
    let head: OneRoundHead
    let footprint: Footprint
    /// See ``OneRoundCommit/vacantAt``.
    let vacantAt: LogIndex?
    /// See ``OneRoundCommit/participants``.
    var participants: [[UInt8]] = []
    var settlements: [CleanupBatch.Settlement] = []
}
