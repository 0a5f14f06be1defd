import Raft

/// An entry's predicted read set. It is only a hint for prefetching.
struct EntryReads {
    /// Engine keys.
    private(set) var rows: [[UInt8]] = []
    /// The ranges that are validated by reading them.
    private(set) var walks: [RangeWalk] = []
    private(set) var collection: CollectionBatch?
    private(set) var tenant = ReadTenant.site
    private let machine: StateMachine

    init(of entry: DecodedEntry, in machine: StateMachine) {
        self.machine = machine
        switch entry.content {
        case .oneRound(let head, let step):
            add(step.footprint, vacantAt: step.vacantAt)
            if !step.participants.isEmpty { addRecord(of: TransactionID(head.id.rawValue), at: step.footprint.anchor) }
            for settlement in step.settlements { addRecord(of: settlement.id, at: settlement.primary) }
        case .cleanup(let cleanup):
            for resolution in cleanup.resolutions { addReplaced(by: resolution.id) }
            for settlement in cleanup.settlements { addRecord(of: settlement.id, at: settlement.primary) }
        case .command(let command):
            if case .transaction(let step) = command.content { add(step) }
        case .noop, .configuration, .repartition: break
        }
    }

    private mutating func add(_ step: TransactionCommand) {
        switch step {
        case .prepare(let prepare):
            let footprint = Footprint(prepare.draft)
            add(footprint, vacantAt: prepare.vacantAt)
            addRecord(of: prepare.id, at: prepare.primary)
            if footprint.anchor != prepare.primary { addRecord(of: prepare.id, at: footprint.anchor) }
        case .commit(let commit):
            addRecord(of: commit.id, at: commit.primary)
            addReplaced(by: commit.id)
        case .resolve(let id, let anchor, let fate):
            addRecord(of: id, at: anchor)
            if fate != .rolledBack { addReplaced(by: id) }
        case .decide(let id, let primary, _, _), .settle(let id, let primary):
            addRecord(of: id, at: primary)
        case .collect(let safePoint, let records, let from, let limit):
            collection = CollectionBatch(safePoint: safePoint, records: records, from: from, limit: limit)
        case .commitOnce, .reserveTimestamps, .describe: break
        }
    }

    private mutating func add(_ footprint: Footprint, vacantAt: LogIndex?) {
        tenant = ReadTenant(key: footprint.anchorPart)
        for use in footprint.uses where !use.isNew {
            if vacantAt != nil, case .insert = use.change { continue }
            addVersion(of: use.key, usesCache: use.isRemembered)
        }
        if let start = footprint.start { walks += machine.validationWalks(over: footprint.ranges, since: start) }
    }

    private mutating func addReplaced(by id: TransactionID) {
        for part in machine.intents.parts(of: id) {
            tenant = ReadTenant(key: part.anchor)
            for intent in part.intents where intent.change != nil && !intent.isVacant {
                addVersion(of: intent.key[...], usesCache: true)
            }
        }
    }

    private mutating func addVersion(of key: ArraySlice<UInt8>, usesCache: Bool) {
        if usesCache, machine.versions.latest(of: key, in: machine.keys.partition) != nil { return }
        rows.append(machine.keys.current(key))
    }

    private mutating func addRecord(of id: TransactionID, at key: [UInt8]) {
        if !key.isEmpty, machine.facts.owns(key) { rows.append(machine.keys.record(key, id)) }
    }
}
