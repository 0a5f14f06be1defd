import Raft

/// Point reads on the state machine's thread. Recently used keys are served from the version cache.
extension StateMachine {
    /// Reads one key of a ``PartitionRequest/read(keys:at:attempt:valueBytes:)``.
    func lookUp(_ key: [UInt8], at timestamp: Timestamp?, valueBytes: Int?) throws(StateMachineError) -> StoredEntry? {
        guard let timestamp else { return try latest(of: key)?.truncated(to: valueBytes) }
        guard let valueBytes else { return try entry(of: key, at: timestamp) }
        return try entry(of: key, at: timestamp, valueBytes: valueBytes)
    }

    /// Returns a key's latest entry, like ``PartitionReader/latest(of:)``.
    func latest(of key: [UInt8]) throws(StateMachineError) -> StoredEntry? {
        try PartitionReader.check(key)
        return try find(key[...])?.entry
    }

    /// Returns a key's entry at a timestamp, like ``PartitionReader/entry(of:at:)``.
    func entry(of key: [UInt8], at timestamp: Timestamp) throws(StateMachineError) -> StoredEntry? {
        try PartitionReader.check(key)
        let latest = try find(key[...])
        if let latest, latest.version.timestamp <= timestamp { return latest.entry }
        return try entry(of: key, at: timestamp, before: latest?.version)
    }

    /// Like ``entry(of:at:)``, but copies only the first bytes of a long value.
    func entry(of key: [UInt8], at timestamp: Timestamp, valueBytes: Int) throws(StateMachineError) -> StoredEntry? {
        if versions.latest(of: key[...], in: keys.partition) != nil {
            return try entry(of: key, at: timestamp)?.truncated(to: valueBytes)
        }
        try PartitionReader.check(key)
        let latest = try reader.latest(of: key, valueBytes: valueBytes)
        if let latest, latest.version.timestamp <= timestamp { return latest.entry }
        return try entry(of: key, at: timestamp, before: latest?.version)?.truncated(to: valueBytes)
    }

    private func entry(
        of key: [UInt8],
        at timestamp: Timestamp,
        before latest: CurrentVersion?
    ) throws(StateMachineError) -> StoredEntry? {
        let safePoint = facts.safePoint
        guard timestamp >= safePoint else { throw .belowSafePoint(safePoint) }
        guard let latest else { return nil }
        return try reader.entry(of: key, at: timestamp, before: latest)
    }

    private func find(_ key: ArraySlice<UInt8>) throws(StateMachineError) -> LatestVersion? {
        if let known = versions.latest(of: key, in: keys.partition) { return known }
        return try versions.read(key, keys, from: engine)
    }

    /// Returns the applied index if the keys that a draft inserts were looked up and found absent. See
    /// ``OneRoundCommit/vacantAt``.
    func vacancy(of draft: DraftParts) -> LogIndex? {
        var engineKey: [UInt8] = []
        for number in draft.changes.indices {
            guard case .insert = draft.changes[number].change else { continue }
            let key = draft.changes[number].key
            if draft.changes[number].isNew, !draft.readsOrChecks(key) { continue }
            engineKey.removeAll(keepingCapacity: true)
            engineKey.reserveCapacity(Self.typicalEngineKeyBytes)
            engineKey.append(contentsOf: keys.currentPrefix)
            engineKey.append(contentsOf: key)
            do throws(EngineError) {
                guard try engine.value(of: engineKey, upTo: 0) == nil else { return nil }
            } catch {
                // Applying the entry repeats the lookup.
                return nil
            }
        }
        return engineKey.isEmpty ? nil : state.position.index
    }

    /// Few engine keys are longer.
    private static var typicalEngineKeyBytes: Int { 80 }
}

extension DraftParts {
    /// Whether the draft reads or checks `key`. Replicas look up such a key even if it is marked as new.
    fileprivate func readsOrChecks(_ key: ArraySlice<UInt8>) -> Bool {
        for read in reads where KeyOrder.compare(read, key) == 0 { return true }
        for index in checks.indices where KeyOrder.compare(checks[index].key, key) == 0 { return true }
        return false
    }
}
