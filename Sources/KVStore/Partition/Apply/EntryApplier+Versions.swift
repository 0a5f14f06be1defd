import Raft

/// Reads and writes of versions, transaction records and intents, in the engine and the pending batch.
extension EntryApplier {
    // MARK: Reading

    /// Returns the latest versions of the keys.
    ///
    /// - Parameter vacantAt: See ``OneRoundCommit/vacantAt``.
    mutating func find(
        _ uses: [Footprint.Use],
        vacantAt: LogIndex? = nil
    ) throws(StateMachineError) -> FoundVersions {
        var found = FoundVersions()
        // Read from the property once, not for each key.
        let versions = versions
        for index in uses.indices {
            if index % Self.prefetchBatchSize == 0, uses.count - index > 1 {
                versions.prefetch(uses[index..<min(uses.count, index + Self.prefetchBatchSize)], in: keys.partition)
            }
            let key = uses[index].key
            if uses[index].isNew {
                versions.forget(key, in: keys.partition)
            } else if let vacantAt, case .insert = uses[index].change, !writtenKeys.mayHave(key, after: vacantAt) {
                continue
            } else {
                let isWhole = uses[index].mode == .exclusive && uses[index].change != nil
                let latest = try find(key, whole: isWhole, isRemembered: uses[index].isRemembered)
                if let latest { found.add(latest, at: index) }
            }
        }
        return found
    }

    /// The number of keys prefetched together.
    private static var prefetchBatchSize: Int { 16 }

    private mutating func find(
        _ key: ArraySlice<UInt8>,
        whole: Bool,
        isRemembered: Bool = true
    ) throws(StateMachineError) -> LatestVersion? {
        if isRemembered, let known = versions.latest(of: key, in: keys.partition) { return known }
        if let cut = replacedValues.cutVersion(of: key) { return cut }
        try writeEarlier(changing: key)
        if isRemembered {
            let latest = try cacheOnly { () throws(StateMachineError) in
                try versions.read(key, whole: whole, keys, from: engine)
            }
            return try limited(latest, of: key)
        }
        guard let row = try read(keys.current(key)) else { return nil }
        return try limited(damaged { () throws(FieldError) in try LatestVersion(row: row) }, of: key)
    }

    /// Returns the latest versions of the keys that a transaction writes, in the order of its intents.
    mutating func findReplaced(by id: TransactionID) throws(StateMachineError) -> [LatestVersion?] {
        var found: [LatestVersion?] = []
        for part in intents.parts(of: id) {
            for intent in part.intents where intent.change != nil {
                if intent.isVacant {
                    // A key that was wrongly declared new may be cached.
                    versions.forget(intent.key[...], in: keys.partition)
                    found.append(nil)
                } else {
                    found.append(try find(intent.key[...], whole: intent.addition == nil))
                }
            }
        }
        return found
    }

    /// Returns a transaction's record under `key`, if any.
    mutating func record(
        of id: TransactionID,
        at key: ArraySlice<UInt8>
    ) throws(StateMachineError) -> TransactionRecord? {
        if key.isEmpty { return nil }
        try writeEarlier(changingRecordOf: id)
        guard let row = try read(keys.record(key, id)) else { return nil }
        return try damaged { () throws(FieldError) in try TransactionRecord(row: row[...]) }
    }

    private func read(_ engineKey: [UInt8]) throws(StateMachineError) -> [UInt8]? {
        try callEngine { () throws(EngineError) in
            try cacheOnly { () throws(EngineError) in try engine.value(of: engineKey, upTo: .max) }
        }
    }

    // MARK: Writing

    mutating func put(
        _ record: TransactionRecord,
        of id: TransactionID,
        at key: ArraySlice<UInt8>
    ) throws(StateMachineError) {
        scratchRow.removeAll(keepingCapacity: true)
        try damaged { () throws(FieldError) in try record.encode(into: &scratchRow) }
        garbage.records += 1
        batch.put(recordOf: id, at: key, scratchRow[...], in: keys.partition)
        noteChange(ofRecordOf: id)
    }

    /// Writes intents for all keys and ranges of a step.
    mutating func hold(_ footprint: Footprint, _ found: FoundVersions, _ prepare: TransactionPrepare, floor: Timestamp)
    {
        let holder = IntentHolder(
            id: prepare.id,
            age: prepare.age,
            primary: prepare.primary,
            expires: prepare.expires
        )
        let step = HeldStep(holder: holder, step: prepare.step, floor: floor, deadline: prepare.deadline)
        if prepare.isPacked, holdPacked(IntentTable.Part(packing: footprint, found, step)) { return }
        for use in footprint.uses {
            let intent = KeyIntent(step, use)
            batch.put(keys.intent(intent), intent.row)
            intents.insert(intent)
        }
        for range in footprint.ranges {
            let intent = RangeIntent(step, range)
            batch.put(keys.intent(intent), intent.row)
            intents.insert(intent)
        }
    }

    /// Writes a step's intents as one row. Returns false if there are none, or if the row would be too long.
    private mutating func holdPacked(_ part: IntentTable.Part) -> Bool {
        guard let row = part.packedRow else { return false }
        batch.put(keys.packed(part), row)
        intents.insert(part)
        return true
    }

    /// Removes a transaction's intents. If it committed, its changes become versions.
    ///
    /// - Parameter replaced: For a committed transaction, the result of ``findReplaced(by:)``.
    mutating func release(
        _ id: TransactionID,
        _ fate: TransactionFate,
        over replaced: [LatestVersion?]
    ) throws(StateMachineError) {
        var counters: WrittenCounters = [:]
        try release(id, fate, over: replaced, counters: &counters)
    }

    /// The counters that the current entry has written, which supersede the versions that it read. No other key can
    /// have write intents of two transactions. Never iterated.
    typealias WrittenCounters = [[UInt8]: LatestVersion]

    mutating func release(
        _ id: TransactionID,
        _ fate: TransactionFate,
        over replaced: [LatestVersion?],
        counters: inout WrittenCounters
    ) throws(StateMachineError) {
        var index = 0
        for part in intents.remove(id) {
            deleteRows(of: part)
            for intent in part.intents {
                guard case .committed(let timestamp) = fate, let change = intent.change else { continue }
                if let addition = intent.addition {
                    let found = counters[intent.key] ?? replaced[index]
                    counters[intent.key] = try add(addition, to: intent.key[...], over: found, at: timestamp)
                } else {
                    try write(KeyChange(change), of: intent.key[...], over: replaced[index], at: timestamp)
                }
                index += 1
            }
        }
    }

    private mutating func deleteRows(of part: IntentTable.Part) {
        if part.isPacked { return batch.delete(keys.packed(part)) }
        for intent in part.intents { batch.delete(keys.intent(intent)) }
        for intent in part.ranges { batch.delete(keys.intent(intent)) }
    }

    /// Writes a validated change as a new version.
    mutating func write(
        _ change: KeyChange,
        of key: ArraySlice<UInt8>,
        over found: LatestVersion?,
        at timestamp: Timestamp
    ) throws(StateMachineError) {
        var sizes = SizeChange()
        switch change {
        case .put(let value), .insert(let value):
            sizes.new = RowSize(version: timestamp, valueBytes: value.count)
            if let found {
                sizes.old = keepWhole(found, of: key)
                setCurrent(key, LatestVersion(value, timestamp))
            } else {
                // A key's first version needs no cache update; see ``VersionCache``.
                batch.putCurrent(key, value, timestamp, in: keys.partition)
            }
        case .delete:
            guard let found, found.version.exists else { return }
            sizes.old = keepWhole(found, of: key)
            setCurrent(key, LatestVersion(CurrentVersion(.tombstone, timestamp)))
        case .add(let addition):
            _ = try add(addition, to: key, over: found, at: timestamp)
            return
        }
        noteChange(of: key)
        recorder?.note(key, timestamp)
        journal?.note(key, timestamp, sizes, in: keys.partition)
        if isIndexed(key) { batch.put(timelineRowOf: key, at: timestamp, in: keys.partition) }
    }

    /// Writes a validated addition, and returns the counter's new version.
    private mutating func add(
        _ addition: TransactionDraft.Addition,
        to key: ArraySlice<UInt8>,
        over found: LatestVersion?,
        at timestamp: Timestamp
    ) throws(StateMachineError) -> LatestVersion {
        let counter = try counter(found, of: key, plus: addition, at: timestamp)
        let latest = LatestVersion(CurrentVersion(.counter(counter), max(timestamp, newestAddition(found))))
        setCurrent(key, latest)
        var entry = HistoryEntry(.addition(addition), timestamp)
        if isIndexed(key) {
            batch.put(timelineRowOf: key, at: timestamp, in: keys.partition)
            if timestamp < latest.version.timestamp {
                try correctSums(of: key, after: timestamp, by: addition.delta)
            } else {
                entry.runningSum = counter.sum
            }
        }
        put(entry, of: key)
        noteChange(of: key)
        recorder?.note(key, timestamp)
        let sizes = SizeChange(old: found.flatMap { RowSize($0) }, new: RowSize(latest))
        journal?.note(key, timestamp, sizes, in: keys.partition)
        return latest
    }

    private func newestAddition(_ found: LatestVersion?) -> Timestamp {
        guard let version = found?.version, case .counter = version.kind else { return .zero }
        return version.timestamp
    }

    /// Returns the counter after an addition. A tombstone that the counter replaces moves to the history.
    private mutating func counter(
        _ found: LatestVersion?,
        of key: ArraySlice<UInt8>,
        plus addition: TransactionDraft.Addition,
        at timestamp: Timestamp
    ) throws(StateMachineError) -> CounterState {
        guard let found else { return CounterState(sum: addition.delta, born: timestamp, base: .zero) }
        switch found.version.kind {
        case .tombstone:
            keep(found, of: key)
            return CounterState(sum: addition.delta, born: timestamp, base: found.version.timestamp)
        case .counter(var counter):
            let (sum, overflows) = counter.sum.addingReportingOverflow(addition.delta)
            guard !overflows else { throw .damaged(FieldError("counter", "must fit in 64 bits")) }
            counter.sum = sum
            counter.born = min(counter.born, timestamp)
            return counter
        case .bytes: throw .damaged(FieldError("counter", "must not hold bytes"))
        }
    }

    /// Moves a key's latest version to its history.
    mutating func keep(_ found: LatestVersion, of key: ArraySlice<UInt8>) {
        let content: HistoryEntry.Content =
            switch found.version.kind {
            case .tombstone: .tombstone
            case .bytes: .bytes(found.row.dropFirst(CurrentVersion.headerBytes))
            case .counter(let counter): .counterEnd(counter)
            }
        put(HistoryEntry(content, found.version.timestamp), of: key)
    }

    /// Adds a row to a key's history.
    mutating func put(_ entry: HistoryEntry, of key: ArraySlice<UInt8>) {
        garbage.versions += 1
        if case .bytes(let value) = entry.content {
            garbage.versionBytes += value.count
            batch.put(entry, value, of: key, in: keys.partition)
        } else {
            scratchRow.removeAll(keepingCapacity: true)
            entry.appendValue(to: &scratchRow)
            if entry.runningSum != nil { unwrittenSums[key, default: [:]][entry.timestamp] = entry }
            batch.put(entry, scratchRow[...], of: key, in: keys.partition)
        }
    }

    /// Sets a key's latest version and caches it for later readers, unless it is a tombstone.
    private mutating func setCurrent(_ key: ArraySlice<UInt8>, _ latest: LatestVersion) {
        batch.putCurrent(key, latest, in: keys.partition)
        if latest.version.exists {
            versions.set(latest, of: key, in: keys.partition)
        } else {
            versions.forget(key, in: keys.partition)
        }
    }
}

extension Footprint.Use {
    /// Whether to use the version cache. Inserted and deleted keys are almost never in it.
    var isRemembered: Bool {
        switch change {
        case .insert, .delete: false
        default: true
        }
    }
}
