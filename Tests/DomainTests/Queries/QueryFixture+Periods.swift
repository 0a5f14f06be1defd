import Domain
import DomainHarness
import KVStore
import ModelStore
import TestAssertions
import Testing

func cheque(_ amount: Int64, on day: CalendarDate) -> OfflineSale.Entry {
    OfflineSale.Entry(amount: amount, method: .cheque, date: day, reference: nil)
}

extension QueryFixture {
    /// No period or event can be derived from a test that this follows, and it selects no row.
    static let fullScan = " or at is null"

    /// Builds the indexes that shorten a query's reads. A new fixture has none, like a cluster at level 8.
    func buildIndexes() async throws {
        let wanted = [
            "sale-times", "orders-of-events", "order-chargebacks", "recurring-gifts-by-start", "offline-gift-returns",
            "event-bookings", "meeting-answer-times",
        ]
        var backfills = Backfills(database, capabilities: Capabilities.all)
        let others = try await backfills.statuses().map(\.backfill.name).filter { !wanted.contains($0) }
        while try await !backfills.step(skipping: others) {}
    }

    /// Adds a staff order for two places.
    func order(
        _ seat: (event: EventID, type: TicketTypeID),
        _ settlement: StaffOrders.Draft.Settlement
    ) async throws -> Reservation {
        let orders = node.registry[StaffOrders.self]
        let item = ReservationDraft.Item(type: seat.type, quantity: 2)
        let draft = StaffOrders.Draft(item, name: "Acme", email: "acme@example.org", settlement)
        let id = try await send(as: owner) { key, respond in
            try await orders.add(draft, to: seat.event, once: key) { respond($0.reservation.id.rawValue) }
        }
        return try await orders.sale(ReservationID(id), for: owner).reservation
    }

    /// Changes an offline gift or the offline payment of an order.
    func change(_ id: some Identifier, _ change: PaymentChange) async throws {
        let target = OfflinePayments.Target(id, of: .personal(owner))
        try await send(as: owner) { key, respond in
            try await node.registry[OfflinePayments.self].apply(change, to: target, by: owner, once: key) { _ in
                respond(1)
            }
        }
    }

    /// Returns the scope of some days that begin at a time.
    func scope(from start: Instant, days: Int) -> QueryScope {
        var period = scope
        period.from = start
        period.to = start.advanced(by: .hours(24 * days))
        return period
    }

    func rows(
        _ query: String,
        _ scope: QueryScope,
        _ limits: QueryLimits = .report
    ) async throws -> [[QueryValue]] {
        var run = try await queries.start(QueryPlan(query), scope, in: node.database.snapshot(), limits: limits)
        var rows: [[QueryValue]] = []
        while let batch = try await run.next() { rows += batch.rows }
        return rows
    }

    func rowsResumingAfterEachBatch(_ query: String, _ scope: QueryScope) async throws -> [[QueryValue]] {
        let snapshot = try await node.database.snapshot()
        let plan = try QueryPlan(query)
        var run = try queries.start(plan, scope, in: snapshot, limits: .small(entries: 4))
        var rows: [[QueryValue]] = []
        while let batch = try await run.next() {
            rows += batch.rows
            guard !batch.isLast, !batch.rows.isEmpty else { continue }
            run = try queries.start(plan, scope, in: snapshot, limits: .small(entries: 4), after: batch.cursor)
        }
        return rows
    }

    func rowsRead(_ query: String, _ scope: QueryScope) async throws -> Int {
        let before = model.rowsRead
        _ = try await rows(query, scope)
        return model.rowsRead - before
    }

    /// Checks that a query has the rows of a full scan, also if it is resumed after each batch.
    func expectResultOfFullScan(_ query: String, _ scope: QueryScope) async throws {
        let all = try await rows(query + Self.fullScan, scope)
        try await expectEqual(rows(query, scope), all, "\(query)")
        try await expectEqual(rowsResumingAfterEachBatch(query, scope), all, "resumed: \(query)")
    }
}
