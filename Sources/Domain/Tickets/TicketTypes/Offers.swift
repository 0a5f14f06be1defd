import DomainCore
import KVStore

/// What an event has on sale: a snapshot of its ``TicketSales`` record and its ticket types. This type is unrelated to
/// the offer of places to a waitlist entry.
struct Offer: Sendable {
    let sales: TicketSales
    /// The version of ``sales``. The whole snapshot is valid for as long as this version is current.
    let version: Timestamp
    /// The ticket types, in order of creation.
    let types: [TicketType]

    func type(_ id: TicketTypeID) -> TicketType? { types.first { $0.id == id } }

    /// Adds a commit-time check that the offer is still current. Such checks do not conflict with each other.
    func check(in txn: Transaction) { txn.check(TicketKeys.sales(of: sales.event).bytes, .hasVersion(version)) }
}

/// A cache of offers, so that a sale needs no reads. A stale entry is harmless, because every sale checks the offer's
/// version at commit.
///
/// A refusal commits nothing and so checks no version. A node therefore reloads the offer before it refuses a request
/// because of cached data.
actor Offers {
    /// The maximum number of cached events.
    private static let capacity = 1_000

    private let database: Database
    private var cache: [EventID: Offer] = [:]

    init(_ database: Database) { self.database = database }

    /// Returns an event's offer, or nil if it has no ticket types.
    ///
    /// - Parameter stale: A version known to be out of date, which is not served from the cache.
    func offer(of event: EventID, insteadOf stale: Timestamp?) async throws(TransactionError) -> Offer? {
        if let found = cache[event], found.version != stale { return found }
        let found = try await Self.read(event, try await database.snapshot())
        guard let found else { return nil }
        // A concurrent call may have cached a newer version.
        if let other = cache[event], other.version > found.version { return other }
        if cache.count >= Self.capacity { cache = [:] }
        cache[event] = found
        return found
    }

    /// Reads an event's offer from `view`, bypassing the cache.
    static func read(_ event: EventID, _ view: some RecordView) async throws(TransactionError) -> Offer? {
        guard let sales = try await view.record(TicketSales.self, at: TicketKeys.sales(of: event)) else {
            return nil
        }
        let types: [Stored<TicketType>] = try await view.allRecords(under: TicketKeys.types(of: event))
        return Offer(sales: sales.record, version: sales.version, types: types.map(\.record))
    }
}
