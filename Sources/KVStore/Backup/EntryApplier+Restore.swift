import Raft

extension EntryApplier {
    /// Writes the keys of a restore with their original versions, or returns the outcome that prevents it.
    ///
    /// A key must be new, or have that version already, so that a batch can be repeated. Earlier versions are not in
    /// the backup, so the safe point rises to its timestamp.
    mutating func restore(
        _ footprint: Footprint,
        from origin: DraftOrigin,
        over found: FoundVersions,
        _ id: TransactionID,
        at timestamp: Timestamp
    ) throws(StateMachineError) -> TransactionOutcome? {
        if let (holder, key) = intents.conflict(with: footprint, except: id) { return .blocked(key: key, by: holder) }
        guard origin.timestamp < timestamp else { return .refused(.checkFailed, key: footprint.anchor) }
        if let other = found.all.first(where: { $0.latest.version.timestamp != origin.versions[$0.index] }) {
            return .refused(.checkFailed, key: Array(footprint.uses[other.index].key))
        }
        // These versions are in the past of every feed and count.
        recentCounts = RecentCounts()
        let feed = (recorder, journal)
        recorder = nil
        journal = nil
        defer { (recorder, journal) = feed }
        for index in footprint.uses.indices where found[index] == nil {
            guard let change = footprint.uses[index].change else { continue }
            try write(change, of: footprint.uses[index].key, over: nil, at: origin.versions[index])
        }
        if facts.safePoint < origin.timestamp { facts.safePoint = origin.timestamp }
        return nil
    }
}
