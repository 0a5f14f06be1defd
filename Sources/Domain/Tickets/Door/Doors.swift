import DomainAccounts
public import DomainCore
import DomainEvents
import KVStore

/// Scans tickets at an event's entrances. Only staff may do so: the members of the event's organization, or the event's
/// owner if it has no organization.
public struct Doors: Sendable {
    /// The maximum number of attempts for a scan if the ticket changes concurrently.
    private static let maxAttempts = 8

    let context: TicketContext

    private var services: Services { context.services }

    init(_ context: TicketContext) { self.context = context }

    // MARK: Scanning

    /// Scans a ticket. Exactly one scan of a valid ticket returns `valid`, however many scanners there are. A scan that
    /// is resent with the same nonce gets its earlier result. Neither the event's dates nor an unpaid invoice prevent
    /// admission.
    ///
    /// - Throws: ``TransactionError``. After `unknown`, the same scan can safely be resent.
    public func scan(_ scan: Scan, by user: UserID) async throws -> ScanResult {
        guard let (code, signature) = try await code(of: scan, by: user) else { return .unknown }
        var attempts = 0
        while true {
            attempts += 1
            do {
                return try await self.scan(scan, code, signature, by: user)
            } catch TransactionError.refused(_, let key) {
                // The ticket has changed since it was read, or the same scan has arrived twice.
                guard attempts < Self.maxAttempts else { throw TransactionError.conflict(key: key) }
            }
        }
    }

    private func code(of scan: Scan, by user: UserID) async throws -> (TicketCode, [UInt8])? {
        if let (code, signature) = TicketCode.read(scan.code) { return (code, signature) }
        guard let id = scan.event, let short = ShortTicketCode(scan.code) else { return nil }
        // Only staff may use short codes. Other users must not learn whether a guessed code is right.
        let snapshot = try await services.database.snapshot()
        guard let event = try await snapshot.event(id),
            try await context.isStaff(user, event, in: snapshot)
        else { return nil }
        return try await context.fullCode(of: short, at: id)
    }

    private func scan(
        _ scan: Scan,
        _ code: TicketCode,
        _ signature: [UInt8],
        by user: UserID
    ) async throws -> ScanResult {
        let snapshot = try await services.database.snapshot()
        let keys = [
            TicketKeys.sales(of: code.event), TicketKeys.ticket(code.ticket, of: code.event),
            EventKeys.event(code.event), TicketKeys.scan(scan.nonce, of: code.ticket, at: code.event),
        ]
        let found = try await snapshot.get(keys.map(\.bytes))
        guard let salesEntry = found[0], let ticketEntry = found[1], let eventEntry = found[2] else { return .unknown }
        let sales = try Stored<TicketSales>(salesEntry, at: keys[0].bytes)
        guard context.signer.isSigned(code.bytes, signature, by: sales.record.publicKey) else { return .unknown }
        let event = try Stored<Event>(eventEntry, at: keys[2].bytes).record
        guard scan.event ?? event.id == event.id, try await context.isStaff(user, event, in: snapshot) else {
            return .wrongEvent
        }
        if let earlier = found[3] { return .known(try Stored<CheckIn>(earlier, at: keys[3].bytes).record) }
        let ticket = try Stored<Ticket>(ticketEntry, at: keys[1].bytes)
        return .known(try await record(scan, code, ticket, sales, by: user, at: snapshot.timestamp.instant))
    }

    /// Records a scan, and marks the ticket as used if the scan is valid.
    private func record(
        _ scan: Scan,
        _ code: TicketCode,
        _ stored: Stored<Ticket>,
        _ sales: Stored<TicketSales>,
        by user: UserID,
        at now: Instant
    ) async throws -> CheckIn {
        let id = CheckInID(try await services.ids.mint(at: [Home(of: code.event)])[0])
        let result = Self.result(code, stored.record, sales.record)
        let checkIn = CheckIn(id: id, scan, of: stored.record, by: user, result, at: now)
        _ = try await services.database.transact { txn in
            let key = TicketKeys.ticket(code.ticket, of: code.event)
            txn.check(key.bytes, .hasVersion(stored.version))
            txn.check(TicketKeys.sales(of: code.event).bytes, .hasVersion(sales.version))
            if result == .valid {
                var ticket = stored.record
                ticket.status = .used
                ticket.use = Ticket.Use(gate: scan.gate, at: now)
                try await txn.save(ticket, replacing: stored.record)
                try TicketCounts.addUse(of: ticket, in: txn)
                // The job of an earlier admission that was undone may still be scheduled under the same key.
                let job = TicketCheckedIn(checkIn)
                let due = services.now
                txn.cancel(job, at: Home(of: code.event), due: due)
                try txn.schedule(job, at: Home(of: code.event), due: due)
            }
            try await txn.insert(checkIn)
        }
        return checkIn
    }

    private static func result(_ code: TicketCode, _ ticket: Ticket, _ sales: TicketSales) -> CheckIn.Result {
        if sales.status == .cancelled { return .cancelled(.eventCancelled) }
        if code.revision != ticket.revision { return .cancelled(.transferred) }
        switch ticket.status {
        case .valid: return .valid
        case .refunded: return .cancelled(.refunded)
        case .cancelled, .suspended: return .cancelled(.disputed)
        case .used: return ticket.use.map { .alreadyRedeemed($0) } ?? .cancelled(.disputed)
        }
    }

    // MARK: Lists

    /// One page of the data that a scanner needs to work offline.
    public struct DoorList: Sendable {
        /// The 32-byte Ed25519 key that verifies the event's ticket codes.
        public let publicKey: [UInt8]
        /// The tickets, oldest first.
        public let tickets: Page<Ticket>
    }

    /// Returns a page of an event's tickets and the key that verifies their codes.
    ///
    /// - Throws: ``DomainError`` `not-found`, also if the user is not staff; or ``TransactionError``.
    public func list(of event: EventID, for user: UserID, _ page: PageRequest) async throws -> DoorList {
        let snapshot = try await services.database.snapshot()
        try await context.requireStaff(user, event, in: snapshot)
        let sales = try await snapshot.record(TicketSales.self, at: TicketKeys.sales(of: event))
        guard let sales = sales?.record else { throw DomainError.notFound }
        let found: Page<Stored<Ticket>> = try await snapshot.records(under: TicketKeys.tickets(of: event), page)
        let tickets = found.items.map { stored in
            var ticket = stored.record
            if sales.status == .cancelled { ticket.status = .cancelled }
            return ticket
        }
        return DoorList(
            publicKey: sales.publicKey,
            tickets: Page(items: tickets, places: found.places, next: found.next)
        )
    }

    /// Returns an event's scans, newest first.
    ///
    /// - Parameter isFlagged: Whether to return only the offline scans whose tickets proved to be used or invalid.
    /// - Throws: ``DomainError`` `not-found`, also if the user is not staff; or ``TransactionError``.
    public func checkIns(
        at event: EventID,
        isFlagged: Bool,
        for user: UserID,
        _ page: PageRequest
    ) async throws -> Page<CheckIn> {
        let snapshot = try await services.database.snapshot()
        try await context.requireStaff(user, event, in: snapshot)
        let list = TicketKeys.checkIns(at: event, isFlagged: isFlagged)
        return try await snapshot.page(isFlagged ? CheckIn.flagged : CheckIn.ofEvent, under: list, page).map(\.record)
    }
}

extension TicketContext {
    /// Returns whether a user may scan tickets for an event.
    func isStaff(_ user: UserID, _ event: Event, in view: some RecordView) async throws(TransactionError) -> Bool {
        guard ActingKey.reaches(event.organizationID) else { return false }
        guard let organization = event.organization else { return user == event.owner }
        return try await organizers.isMember(user, of: organization, in: view)
    }

    func requireStaff(_ user: UserID, _ event: EventID, in view: some RecordView) async throws {
        guard let event = try await view.event(event),
            try await isStaff(user, event, in: view)
        else { throw DomainError.notFound }
    }
}
