import DomainCore
import KVStore

/// Expires a hold. The job is stored in the holder's home and is cancelled if the hold ends earlier.
struct HoldExpiry: Job {
    static let kind = JobKind(32, "hold-expiry")
    let reservation: ReservationID
    let holder: UserID
    let revision: UInt64
    var subject: UInt64 { reservation.rawValue }
    var unknownFields = UnknownFields()

    init(_ reservation: Reservation) {
        self.reservation = reservation.id
        holder = reservation.holder
        revision = reservation.revision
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

    static func handler() -> JobHandler {
        JobHandler.commit(HoldExpiry.self) { job, run in
            let key = TicketKeys.reservation(job.reservation, of: job.holder)
            return { txn in
                // Read the hold in the transaction, because the job that ends the holds of a cancelled event may share
                // that transaction.
                guard let held = try await txn.record(Reservation.self, at: key)?.record, held.isHeld,
                    held.revision == job.revision
                else { return }
                try await held.abandon(.expire, at: run.now, in: txn)
            }
        }
    }
}
