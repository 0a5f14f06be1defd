import DomainCore
public import KVStore

/// Deletes deliveries older than ``Deliveries/kept``, in small steps.
public struct DeliveryGarbageCollector: Sendable {
    private static let pageEntries = 200
    private let database: Database

    public init(_ database: Database) { self.database = database }

    /// The position at which a pass resumes.
    public struct Place: Hashable, Sendable {
        fileprivate let home: Home
        fileprivate let after: [UInt8]?
    }

    /// Runs one bounded step of a pass.
    ///
    /// - Parameter place: The cursor from the previous step, or nil to start a pass.
    /// - Returns: The number of records deleted, and the next cursor, which is nil once the pass is complete.
    public func step(from place: Place? = nil) async throws -> (removed: Int, next: Place?) {
        let place = place ?? Place(home: Home(0), after: nil)
        let snapshot = try await database.snapshot()
        let now = snapshot.timestamp.instant
        let page = try await snapshot.entries(
            under: NotificationKeys.deliveries(at: place.home),
            PageRequest(limit: Self.pageEntries, after: place.after)
        )
        var old: [EntryPage.Entry] = []
        for item in page.items {
            // Leave an unreadable record for verification to report.
            guard let delivery = try? Stored<Delivery>(item.entry, at: item.key).record,
                now.duration(since: delivery.createdAt) > Deliveries.kept
            else { continue }
            old.append(item)
            for key in (Delivery.ofWebhook.entries(delivery) + Delivery.toAddress.entries(delivery)).map(\.key.bytes) {
                if let entry = try await snapshot.get(key) { old.append(EntryPage.Entry(key: key, entry: entry)) }
            }
        }
        let removed = try await database.removeUnchanged(old)
        if let after = page.next { return (removed, Place(home: place.home, after: after)) }
        guard Int(place.home.number) + 1 < Home.count else { return (removed, nil) }
        return (removed, Place(home: Home(place.home.number + 1), after: nil))
    }
}
