package import DomainCore
import KVStore

/// An event and a home in which it needs to accept donations.
package struct EventHome: Hashable, Sendable {
    package let event: EventID
    package let home: Home

    package init(event: EventID, home: Home) {
        self.event = event
        self.home = home
    }
}

extension Database {
    /// An event's homes change only a few times in total, so losing this many races indicates another problem.
    private static let maxOpenAttempts = 10
    /// The maximum number of homes added to an event at once.
    private static let maxHomesPerOpen = 16

    /// Returns the initial homes of a new event. Opening them lazily would cost the first donor in each partition a
    /// retry.
    func firstHomes(of event: EventID) -> CauseHomes {
        var homes = CauseHomes(of: event)
        for home in homesToAdd(to: homes, with: EventHome(event: event, home: Home(of: event)), Self.maxHomesPerOpen) {
            homes.insert(home)
        }
        return homes
    }

    /// Opens events for donations in more homes. Skips events that accept no donations, have the home, or have no room
    /// for it.
    ///
    /// Also returns normally if the outcome is unknown. The next attempt to donate finds out.
    package func open(_ targets: [EventHome]) async throws {
        // Each event needs two checks and a write of its home list, and all events of a donation share one transaction.
        let limit = min(Self.maxHomesPerOpen, TransactionLimits.operations / max(1, targets.count) - 3)
        let events = targets.map { EventKeys.event($0.event) }
        let homes = targets.map { EventKeys.homes($0.event) }
        for _ in 0..<Self.maxOpenAttempts {
            let found = try await snapshot().get((events + homes).map(\.bytes))
            do {
                _ = try await transact { txn in
                    for (number, target) in targets.enumerated() {
                        let event = (events[number], found[number])
                        try open(target, event, (homes[number], found[targets.count + number]), limit, txn)
                    }
                }
                return
            } catch TransactionError.refused(.checkFailed, _) {
                // One of the events was opened in another home or closed concurrently.
                continue
            } catch TransactionError.unknown {
                return
            }
        }
    }

    private func open(
        _ target: EventHome,
        _ event: (key: DomainKey, entry: StoredEntry?),
        _ homes: (key: DomainKey, entry: StoredEntry?),
        _ limit: Int,
        _ txn: Transaction
    ) throws(TransactionError) {
        guard let entry = event.entry else { return }
        let stored = try Stored<Event>(entry, at: event.key.bytes)
        var all = CauseHomes(of: target.event)
        if let entry = homes.entry { all = try Stored(entry, at: homes.key.bytes).record }
        guard stored.record.acceptsDonations, all.canInsert(target.home) else { return }
        // Closing the event writes the first key and reads the second, so it conflicts with this transaction.
        txn.check(event.key.bytes, .hasVersion(stored.version))
        txn.check(homes.key.bytes, homes.entry.map { .hasVersion($0.version) } ?? .isAbsent)
        for home in homesToAdd(to: all, with: target, limit) {
            all.insert(home)
            let key = EventKeys.openCause(target.event, stored.record.currency, in: home)
            txn.put(EventKeys.open, at: key.bytes)
        }
        txn.put(all, at: homes.key)
        if target.home.slice != nil { UsedSlices.insert(target.home, in: txn) }
    }

    /// Returns the requested home plus those that gifts from other partitions will need, since more donors are likely
    /// to follow. A slice is opened alone.
    private func homesToAdd(to homes: CauseHomes, with wanted: EventHome, _ limit: Int) -> [Home] {
        var added = [wanted.home]
        if wanted.home.slice != nil { return added }
        var partition = PartitionHomes(around: wanted.home.firstBucket, in: self)
        for _ in 0..<Home.count where added.count < limit {
            partition = PartitionHomes(around: partition.next ?? Bucket(0), in: self)
            // Another home in the partition does not help: an event opened below level 3 has different ones.
            let home = partition.home(for: Bucket(of: wanted.event))
            if !partition.numbers.isEmpty, !homes.contains(home), !added.contains(home) { added.append(home) }
        }
        return added
    }
}
