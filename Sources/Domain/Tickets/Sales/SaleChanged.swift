package import DomainCore
package import KVStore

/// The capability that books sales, and issues their receipts and invoices.
package protocol SaleObserver: Capability {
    /// Runs in the transaction that records or changes the payment.
    static func offlineSaleChanged(_ sale: OfflineSale, from old: OfflineSale?, in txn: Transaction) async throws

    /// Runs in the transaction that sets a sale's ``BillingDetails``.
    static func billingChanged(of sale: Reservation, _ services: Services, in txn: Transaction) async throws

    /// Plans the documents of sales with a price that were made, paid, refunded or disputed.
    ///
    /// - Parameter snapshot: The snapshot that the sales were read from.
    static func salesChanged(_ sales: [Reservation], _ snapshot: Snapshot, _ group: JobGroup) async throws -> JobChanges
}

extension [any SaleObserver.Type] {
    func salesChanged(_ all: [Reservation], _ snapshot: Snapshot, _ group: JobGroup) async throws -> JobChanges {
        let sales = all.filter(\.isPricedSale)
        var planned: [JobChanges] = []
        for observer in self where !sales.isEmpty {
            planned.append(try await observer.salesChanged(sales, snapshot, group))
        }
        let changes = planned
        return { txn in for change in changes { try await change(txn) } }
    }
}

/// Updates the documents of a sale whose money has changed. ``TicketsBought`` issues them for a new sale.
struct SaleChanged: Job {
    static let kind = JobKind(144, "ticket-receipt")
    let reservation: ReservationID
    let holder: UserID
    let revision: UInt64
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    fileprivate init(_ reservation: Reservation) {
        self.reservation = reservation.id
        holder = reservation.holder
        revision = UInt64(reservation.refunds.count)
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        revision = try reader.number(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.number(3, revision)
    }

    static func handler(_ observers: [any SaleObserver.Type]) -> JobHandler {
        JobHandler.together(Self.self) { jobs, group in
            let snapshot = group.snapshot.remembering()
            let sales = try await snapshot.reservations(withIDs: jobs.map { (id: $0.reservation, holder: $0.holder) })
            return try await observers.salesChanged(sales.compactMap(\.self), snapshot, group)
        }
    }
}

extension Reservation {
    /// Whether one of the reservation's ticket types states the value that the buyer receives.
    package var hasStatedValue: Bool { items.contains { $0.valueReceived != nil } }

    /// Schedules ``SaleChanged``, which updates the sale's documents. It does nothing for a hold or for free tickets.
    func scheduleReceipt(at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard isPricedSale else { return }
        // The same job may be waiting already.
        txn.cancel(SaleChanged(self), at: Home(of: holder), due: now)
        try txn.schedule(SaleChanged(self), at: Home(of: holder), due: now)
    }
}

extension Snapshot {
    package func reservations(heldBy user: UserID, _ page: PageRequest) async throws -> Page<Reservation> {
        try await records(under: TicketKeys.reservations(of: user), page).map(\.record)
    }
}
