import DomainAccounts
public import DomainCore
import DomainDonations
public import DomainEvents
public import KVStore

/// Manages events' ticket types and reports their availability. Only an event's organizers may create or change types.
/// The methods that read check no permission.
public struct TicketTypes: Sendable {
    let context: TicketContext
    private let requests: Requests

    private var services: Services { context.services }

    init(_ context: TicketContext) {
        self.context = context
        requests = Requests(context.services)
    }

    // MARK: Reading

    /// Returns an event's ticket types, oldest first.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func list(of event: EventID, _ page: PageRequest) async throws -> Page<Stored<TicketType>> {
        let snapshot = try await services.database.snapshot()
        guard try await snapshot.event(event) != nil else { throw DomainError.notFound }
        return try await snapshot.records(under: TicketKeys.types(of: event), page)
    }

    /// Returns all ticket types of an event, oldest first.
    package func all(of event: EventID) async throws -> [Stored<TicketType>] {
        try await ListCursor { try await list(of: event, $0) }.collect()
    }

    /// Returns a ticket type.
    ///
    /// - Throws: ``DomainError`` `not-found`, or ``TransactionError``.
    public func type(_ id: TicketTypeID, of event: EventID) async throws -> Stored<TicketType> {
        let snapshot = try await services.database.snapshot()
        guard let found: Stored<TicketType> = try await snapshot.record(at: TicketKeys.type(id, of: event)) else {
            throw DomainError.notFound
        }
        return found
    }

    // MARK: Changing

    /// Creates a ticket type. A closed event accepts one: `event-closed` means that the event is cancelled.
    ///
    /// - Parameters:
    ///   - details: Returns the type's fields, given its event.
    ///   - answer: Builds the response.
    /// - Returns: The outcome. Refusals: `capacity-below-sold`, `too-many-ticket-types`, `event-closed`.
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `invalid`; or ``TransactionError``.
    public func make(
        of event: EventID,
        by user: UserID,
        once key: RequestKey?,
        _ details: (Event) throws -> TicketTypeDetails,
        answer: (TicketType) -> RecordedResponse
    ) async throws -> IdempotentResult {
        let id: TicketTypeID = try await services.ids.mint()
        let secret = context.secrets.random(32)
        let publicKey = context.signer.publicKey(of: secret)
        return try await requests.run(key, .init(.event, event)) { txn in
            let event = try await context.event(event, organizedBy: user, or: .forbidden, in: txn)
            let details = try checked(details(event))
            guard event.status != .cancelled else { throw DomainError.salesClosed(event.status) }
            let salesKey = TicketKeys.sales(of: event.id)
            let known = try await txn.record(TicketSales.self, at: salesKey)?.record
            var sales = known ?? TicketSales(of: event, secret: secret, publicKey: publicKey)
            guard sales.typeCount < TicketType.limit else { throw DomainError.tooManyTypes }
            sales.typeCount += 1
            sales.ends = event.details.overAt
            let type = TicketType(id: id, of: event, details, made: try await txn.now())
            try txn.putOnSale([type], of: sales, isFirst: known == nil)
            txn.put(sales, at: salesKey)
            let owner = event.organizationID
            try await services.recordActivity(.ticketTypeCreated, by: user, for: owner, event: event.id, in: txn)
            return answer(type)
        } explaining: { reason, key in
            TransactionError.refused(reason, key: key).isCapacityBelowSold ? .capacityBelowSold : nil
        }
    }

    /// Updates a ticket type. Places that are already held or sold keep their price. Their terms can improve, but not
    /// get worse (see ``TicketTerms``).
    ///
    /// - Parameters:
    ///   - version: The version that the organizer last read.
    ///   - change: Returns the new fields, given the current type.
    /// - Throws: ``DomainError``: `not-found`, `forbidden`, `precondition-failed` if the version is stale, `invalid`,
    ///   `capacity-below-sold`; or ``TransactionError``.
    public func change(
        _ id: TicketTypeID,
        of event: EventID,
        seen version: Timestamp,
        by user: UserID,
        _ change: (TicketType) throws -> TicketTypeDetails
    ) async throws -> Stored<TicketType> {
        do {
            let committed = try await services.database.transact { txn in
                let owner = try await context.event(event, organizedBy: user, or: .forbidden, in: txn).organizationID
                try await services.recordActivity(.ticketTypeChanged, by: user, for: owner, event: event, in: txn)
                let key = TicketKeys.type(id, of: event)
                let salesKey = TicketKeys.sales(of: event)
                guard let stored = try await txn.record(TicketType.self, at: key),
                    let sales = try await txn.record(TicketSales.self, at: salesKey)
                else { throw DomainError.notFound }
                guard stored.version == version else { throw DomainError.stale }
                var type = stored.record
                let old = type.details
                type.details = try checked(change(type))
                guard type.details.admits == old.admits else {
                    throw DomainError.invalid("/admits", "unchangeable", "cannot be changed: add another ticket type")
                }
                type.keepTerms(of: old, after: .edit)
                let blocked = type.details.blockedPlaces - old.blockedPlaces
                if blocked != 0 { type.usedBlocked = 0 }
                let size = type.details.sizeInPlaces - old.sizeInPlaces
                let hasWaitlist = sales.record.hasWaitlist
                if blocked != 0 { try txn.change(places: -blocked, of: event, hasWaitlist: hasWaitlist) }
                if size != blocked { try txn.change(places: size - blocked, of: event, id, hasWaitlist: hasWaitlist) }
                txn.put(type, at: key)
                txn.put(sales.record, at: salesKey)
                if hasWaitlist {
                    try txn.schedule(PlacesReturned(event, cause: id.rawValue), at: Home(of: event), due: services.now)
                }
                return type
            }
            return Stored(committed.value, version: committed.timestamp)
        } catch let error as TransactionError where error.isCapacityBelowSold {
            throw DomainError.capacityBelowSold
        }
    }

    private func checked(_ details: TicketTypeDetails) throws -> TicketTypeDetails {
        var faults = ValidationErrorCollector()
        details.validate(&faults)
        try faults.finish()
        return details
    }
}

extension Transaction {
    /// Inserts new ticket types of one event, and their places.
    ///
    /// - Parameter isFirst: Whether the event had no types, and therefore no counter of free places.
    func putOnSale(_ types: [TicketType], of sales: TicketSales, isFirst: Bool) throws(TransactionError) {
        let blocked = types.reduce(0) { $0 + $1.details.blockedPlaces }
        let capacity = isFirst ? sales.capacity ?? TicketSales.unlimited : 0
        try add(capacity - blocked, to: TicketKeys.places(.free, of: sales.event).bytes, floor: 0)
        for type in types {
            let free = type.details.sizeInPlaces - type.details.blockedPlaces
            try add(free, to: TicketKeys.places(.free, of: sales.event, type.id).bytes, floor: 0)
            try insert(type, at: TicketKeys.type(type.id, of: sales.event))
        }
    }
}

extension DomainError {
    /// Returns the error for an event that no longer sells tickets.
    static func salesClosed(_ status: Event.Status) -> DomainError {
        DomainError(.conflict, "event-closed", "The event is \(status.name) and sells no tickets.")
    }

    fileprivate static let tooManyTypes = DomainError(
        .conflict,
        "too-many-ticket-types",
        "An event has at most \(TicketType.limit) ticket types."
    )
}
