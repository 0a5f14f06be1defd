import DomainCore
import DomainEvents
import DomainPayments
import KVStore

/// Ends every reservation of a cancelled event, and refunds the paid ones.
typealias SaleCancelled = FanOut<ReservationCancelled>

/// Ends one reservation of a cancelled event. The job is stored in the holder's home.
struct ReservationCancelled: FanOutPart {
    static let kind = JobKind(37, "reservation-cancelled")
    /// Schedules a job for each reservation of a cancelled event.
    static let fanOut = JobKind(36, "sale-cancelled")
    let reservation: ReservationID
    let holder: UserID
    let event: EventID
    var subject: UInt64 { reservation.rawValue }
    var home: Home { Home(of: holder) }
    var unknownFields = UnknownFields()

    init(_ holder: ReservationHolder, at event: EventID) {
        reservation = holder.reservation
        self.holder = holder.user
        self.event = event
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        event = try reader.id(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.id(3, event)
    }

    static func list(of event: EventID) -> DomainKey { TicketKeys.reservations(of: event) }

    static func key(of reservation: UInt64, in list: DomainKey) -> DomainKey { list.appendingNewestFirst(reservation) }

    static func handler(_ context: TicketContext) -> JobHandler {
        JobHandler.commit(ReservationCancelled.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.holder)
            guard let stored = try await run.snapshot.record(Reservation.self, at: key) else {
                throw RecordError("reservation \(job.reservation) is missing")
            }
            if stored.record.isHeld {
                return { txn in
                    // Read in the transaction, which may be shared with the job that expires this hold.
                    guard let held = try await txn.record(Reservation.self, at: key)?.record, held.isHeld else {
                        return
                    }
                    try await held.abandon(.cancel, at: run.now, in: txn)
                    try TicketNews(.cancelled, of: held.event, for: held.holder, about: held.id)
                        .schedule(at: run.now, in: txn)
                }
            }
            guard stored.record.isSold else { return { _ in } }
            return try await context.refund(stored, run)
        }
    }
}

extension TicketContext {
    /// Ends a reservation's tickets, even used ones, and refunds the remaining money to its payment source. After a
    /// chargeback, the money goes to the wallet. Offline money and an added gift are not refunded.
    fileprivate func refund(_ stored: Stored<Reservation>, _ run: JobRun) async throws -> JobChanges {
        let reservation = stored.record
        let tickets: [Stored<Ticket>] = try await run.snapshot.records(
            at: reservation.tickets.map { TicketKeys.ticket($0, of: reservation.event) }
        )
        let balance = try await run.snapshot.saleBalance(of: reservation)
        // This job is scheduled again when the dispute ends.
        if balance.chargeback.isOpen { return { txn in try reservation.scheduleReceipt(at: run.now, in: txn) } }
        let left = balance.left
        // A reservation whose tickets have all ended may still have money to refund.
        guard reservation.status == .paid || left > 0 else { return { _ in } }
        let ending = tickets.filter { $0.record.status == .valid || $0.record.status == .used }
        var owed = try RefundPlan(stored, balance, ending: ending, amount: left)
        // Buyers are repaid even if the money was paid out. The event then has a debt.
        owed.isOwed = true
        let plan = owed
        guard left > 0 else {
            let id = RefundID(try await services.ids.mint(at: [Home(of: reservation.event)])[0])
            return { txn in _ = try await plan.write(as: id, at: run.now, in: txn) }
        }
        let order = try await plan.order(services)
        return try await refunds.give(order) { refund, txn in
            _ = try await plan.write(as: refund.id, followedBy: order.further.map(\.id), at: run.now, in: txn)
        }
    }
}
