import DomainAccounts
import DomainCore
import DomainEvents
import DomainNotifications
import KVStore

/// Notifies the managers that an order was not paid in time. The order stays valid, and the managers decide what to do.
struct OrderOverdue: Job {
    static let kind = JobKind(225, "order-overdue")
    static let timer = RecordTimer<Reservation> { (order: Reservation) -> (job: OrderOverdue, due: Instant)? in
        guard order.isUnpaid, let terms = order.staffOrder, !terms.isReportedOverdue else { return nil }
        return terms.payBy.map { (OrderOverdue(reservation: order.id, holder: order.holder), $0) }
    }

    let reservation: ReservationID
    let holder: UserID
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    static let handler = JobHandler.commit(Self.self) { job, run in
        guard let seen = try await run.snapshot.reservation(job.reservation, of: job.holder) else { return { _ in } }
        let event = try await run.snapshot.requiredEvent(seen.event)
        let managers = try await run.snapshot.staff(of: event.organizationID, atLeast: .manager).map(\.user)
        let revision = try await run.mint(1)[0]
        return { txn in
            // Staff may have moved the due date since the snapshot.
            guard let old = try await txn.reservation(job.reservation, of: job.holder), old.isOverdue(at: run.now),
                old.staffOrder?.isReportedOverdue == false
            else { return }
            var order = old
            order.staffOrder?.isReportedOverdue = true
            try await txn.save(order, replacing: old)
            try txn.notify(
                managers,
                Notices.orderOverdue,
                about: NoticeSubject("reservation", order.id.rawValue),
                facts: [
                    NoticeArgument("event", .text(event.details.name)), NoticeArgument("total", .money(order.due)),
                ],
                revision: revision,
                at: run.now
            )
        }
    }
}

extension OrderOverdue {
    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
    }
}
