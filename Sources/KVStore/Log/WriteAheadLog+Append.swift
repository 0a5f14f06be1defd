import Raft

extension WriteAheadLog {
    /// Adds one group's records to the pending batch, or to a new one if they do not all fit.
    func add(_ records: [LogRecord]) throws(LogError) {
        guard let id = records.first?.group else { return }
        for record in records {
            precondition(record.group == id, "records of groups \(id) and \(record.group) in one call")
            try options.check(record)
        }
        try roster.admit(records)
        let group = group(id)
        let bytes = options.storedBytes(of: records)
        if bytes <= options.batchBytes { return addUnit(records, upTo: bytes, to: group) }
        for unit in options.units(of: records) { addUnit(unit, upTo: options.storedBytes(of: unit), to: group) }
    }

    /// Validates a record against the group's pending state and adds it to the pending batch.
    func add(_ record: LogRecord) throws(LogError) {
        try options.check(record)
        try roster.admit([record])
        addChecked(record, to: group(record.group))
    }

    /// Adds the creation of a replica, together with its first records, to one batch.
    func add(creating id: PartitionID, generation: UInt32, _ records: [LogRecord]) throws(LogError) {
        precondition(generation > 0 && level >= Topology.level, "generations must be allowed by the log's level")
        for record in records { try options.check(record) }
        try roster.admit([.create(id)] + records)
        let group = group(id)
        precondition(group.pending.lifecycle != .live, "group \(id) already has a replica here")
        pending.beginUnit(upTo: options.storedBytes(of: [.create(id)] + records))
        group.pending.reset(.live, to: .origin)
        addSmall(.createdGeneration(id, generation), to: group)
        for record in records { addChecked(record, to: group) }
        pending.endUnit()
    }

    private func group(_ id: PartitionID) -> LogGroup {
        if let known = groups[id] { return known }
        let new = LogGroup(id)
        groups[id] = new
        return new
    }

    private func addUnit(_ records: [LogRecord], upTo bytes: Int, to group: LogGroup) {
        pending.beginUnit(upTo: bytes)
        for record in records { addChecked(record, to: group) }
        pending.endUnit()
    }

    private func addChecked(_ record: LogRecord, to group: LogGroup) {
        let id = group.id
        if case .create = record {
            precondition(group.pending.lifecycle != .live, "group \(id) already has a replica here")
        } else {
            precondition(group.pending.lifecycle == .live, "group \(id) has no replica here")
        }
        switch record {
        case .entries(_, let entries):
            add(entries, to: group)
        case .create:
            group.pending.reset(.live, to: .origin)
            addSmall(.created(id), to: group)
        case .hardState(_, let hardState):
            addSmall(.hardState(id, hardState), to: group)
        case .install(_, let metadata):
            group.pending.reset(.live, to: metadata.position)
            addSmall(.installed(id, metadata), to: group)
        case .compact(_, let index):
            guard index > group.pending.base.index else { return }
            guard let term = group.term(at: index) else {
                preconditionFailure("group \(id) has no entry \(index) to compact through")
            }
            let position = LogPosition(term: term, index: index)
            group.pending.compact(through: position)
            addSmall(.compacted(id, position), to: group)
        case .destroy:
            group.pending.reset(.destroyed, to: .origin)
            addSmall(.destroyed(id), to: group)
        case .repaired:
            addSmall(.repaired(id), to: group)
        }
    }

    private func addSmall(_ record: StoredRecord, to group: LogGroup) {
        pending.add(to: group, from: .zero, upTo: 256, limits: options) { bytes in
            record.encodeSmall(into: &bytes)
            return record
        }
    }

    private func add(_ entries: [Entry], to group: LogGroup) {
        guard let first = entries.first else { return }
        let id = group.id
        precondition(first.index > group.pending.base.index, "entry \(first.index) of group \(id) is already compacted")
        guard var term = group.term(at: first.index.previous) else {
            preconditionFailure("entry \(first.index) of group \(id) would leave a gap")
        }
        for (offset, entry) in entries.enumerated() {
            precondition(entry.index == first.index + offset, "entries of group \(id) are not consecutive")
            precondition(entry.term >= term, "terms of group \(id) decrease")
            term = entry.term
        }
        options.forEachPart(of: entries) { part, _ in
            guard let head = part.first else { return }
            let before = group.term(at: head.index.previous) ?? .zero
            group.pending.append(part)
            addEntries(part, after: before, to: group, from: head.index, kind: .entries)
        }
    }

    /// Adds entries to the pending batch as one record.
    func addEntries(
        _ entries: ArraySlice<Entry>,
        after term: Term,
        to group: LogGroup,
        from: LogIndex,
        kind: StoredRecord.Kind
    ) {
        let size = entries.reduce(64) { $0 + $1.payload.storedBytes }
        pending.add(to: group, from: from, upTo: size, limits: options) { bytes in
            bytes.append(kind.rawValue)
            let header = EntriesRecord.encode(
                entries,
                of: group.id,
                after: term,
                compressionBytes: options.compressionBytes,
                into: &bytes
            )
            let configurations = entries.compactMap { entry -> PlacedConfiguration? in
                guard case .configuration(let configuration) = entry.payload else { return nil }
                return PlacedConfiguration(index: entry.index, configuration: configuration)
            }
            return kind == .entries ? .entries(header, configurations) : .relocated(header, configurations)
        }
    }
}
