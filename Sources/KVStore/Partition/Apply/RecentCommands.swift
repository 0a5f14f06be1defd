import Raft

/// A ring buffer of a partition's most recent commands, used for deduplication.
///
///     slot      0   1   2   3   …            command number n is stored in slot n mod capacity
///     number    8   9   2   3   …
///                   ▲   ▲
///            newest ┘   └ oldest; `forgottenThrough` is the index of the one that 9 has replaced
///
/// The ring is part of the replicated data, with one key per slot, so it needs no cleanup. This is its in-memory copy.
struct RecentCommands {
    static let capacity = CommandLimits.rememberedCommands

    /// A compact outcome. Almost all commands are applied or committed.
    private enum ShortOutcome {
        case applied
        case committed(Timestamp)
        /// The outcome is stored in ``others``.
        case other
    }

    /// By slot. Stored separately, because most lookups need only the ids.
    private var ids: [CommandID] = []
    /// By slot: the log index of the command's first copy, and its outcome.
    private var ends: [(index: LogIndex, outcome: ShortOutcome)] = []
    /// By slot. Never iterated.
    private var others: [Int: CommandOutcome] = [:]
    /// The hash buckets: one plus the newest slot in each chain, or 0 if it is empty.
    private var latest: [UInt16] = []
    /// By slot: one plus the next older slot in the same chain, or 0.
    private var earlier: [UInt16] = []
    /// The total number of commands ever added.
    private(set) var count: UInt64 = 0
    /// The log index of the last evicted command.
    private(set) var forgottenThrough = LogIndex.zero

    init() {}

    /// Loads the ring that belongs to an applied state.
    init(_ state: AppliedState, keys: PartitionKeys, from reader: any EngineReader) throws(StateMachineError) {
        count = state.rememberedCount
        forgottenThrough = state.forgottenThrough
        let expected = state.rememberedNow
        ids.reserveCapacity(expected)
        ends.reserveCapacity(expected)
        do {
            let iterator = try reader.iterator(over: keys.remembered, caching: .bypass)
            var found = try iterator.seekToFirst()
            while found {
                guard ids.count < expected, iterator.key == keys.remembered(slot: ids.count) else {
                    throw FieldError("remembered commands", "must match the applied state's count")
                }
                append(try RememberedCommand(encoded: iterator.value[...]))
                found = try iterator.next()
            }
        } catch {
            throw StateMachineError(error)
        }
        guard ids.count == expected else {
            throw .damaged(FieldError("remembered commands", "must match the applied state's count"))
        }
        linkAll()
    }

    func find(_ id: CommandID) -> RememberedCommand? {
        if ids.isEmpty { return nil }
        var link = Int(latest[hash(of: id)])
        while link > 0 {
            if ids[link - 1] == id { return command(at: link - 1) }
            link = Int(earlier[link - 1])
        }
        return nil
    }

    private func command(at slot: Int) -> RememberedCommand {
        let outcome: CommandOutcome
        switch ends[slot].outcome {
        case .applied: outcome = .applied
        case .committed(let timestamp): outcome = .transaction(.committed(timestamp))
        case .other:
            guard let other = others[slot] else { preconditionFailure("a remembered command has an outcome") }
            outcome = other
        }
        return RememberedCommand(id: ids[slot], index: ends[slot].index, outcome: outcome)
    }

    /// Whether the ring would contain any copy of the command that was applied before `index`.
    func covers(mintedAt: LogIndex, at index: LogIndex) -> Bool { forgottenThrough <= mintedAt && mintedAt < index }

    /// Adds a command, evicting the oldest if the ring is full, and returns its slot.
    mutating func remember(_ command: RememberedCommand) -> Int {
        let slot = Int(count % UInt64(Self.capacity))
        count += 1
        if slot < ids.count {
            forgottenThrough = ends[slot].index
            unlink(slot)
            if case .other = ends[slot].outcome { others[slot] = nil }
            let outcome = keep(command.outcome, at: slot)
            ids[slot] = command.id
            ends[slot] = (command.index, outcome)
            link(slot)
        } else {
            append(command)
            if ids.count <= latest.count {
                earlier.append(0)
                link(slot)
            } else {
                linkAll()
            }
        }
        return slot
    }

    private mutating func append(_ command: RememberedCommand) {
        let outcome = keep(command.outcome, at: ids.count)
        ids.append(command.id)
        ends.append((command.index, outcome))
    }

    private mutating func keep(_ outcome: CommandOutcome, at slot: Int) -> ShortOutcome {
        switch outcome {
        case .applied: return .applied
        case .transaction(.committed(let timestamp)): return .committed(timestamp)
        default:
            others[slot] = outcome
            return .other
        }
    }

    // MARK: Hash index

    /// Multiplicative hashing, because most of a node's ids are sequential from a random start.
    private func hash(of id: CommandID) -> Int {
        let mixed = UInt64(truncatingIfNeeded: id.rawValue ^ (id.rawValue >> 64)) &* 0x9E37_79B9_7F4A_7C15
        // The high bits of the product depend on all input bits. The bucket count is a power of two.
        return Int(mixed >> (latest.count.leadingZeroBitCount + 1))
    }

    private mutating func link(_ slot: Int) {
        let hash = hash(of: ids[slot])
        earlier[slot] = latest[hash]
        latest[hash] = UInt16(slot + 1)
    }

    private mutating func unlink(_ slot: Int) {
        let hash = hash(of: ids[slot])
        var link = Int(latest[hash])
        if link == slot + 1 {
            latest[hash] = earlier[slot]
            return
        }
        while Int(earlier[link - 1]) != slot + 1 { link = Int(earlier[link - 1]) }
        earlier[link - 1] = earlier[slot]
    }

    /// Rebuilds the index with at least twice as many buckets as commands.
    private mutating func linkAll() {
        var size = 16
        while size < 2 * ids.count { size *= 2 }
        latest = [UInt16](repeating: 0, count: size)
        earlier = [UInt16](repeating: 0, count: ids.count)
        for slot in ids.indices { link(slot) }
    }
}
