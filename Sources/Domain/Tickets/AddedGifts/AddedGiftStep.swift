import DomainCore
import DomainPayments
import KVStore

/// Begins the gift that was added to a purchase, or waits for the gateway's decision on the gift.
struct AddedGiftStep: Job {
    static let kind = JobKind(154, "added-gift")
    let reservation: ReservationID
    let holder: UserID
    /// The card payment for the places, or nil if the wallet paid.
    let payment: PaymentID?
    private(set) var revision: UInt64 = 0
    var subject: UInt64 { payment?.rawValue ?? reservation.rawValue }
    var unknownFields = UnknownFields()

    var key: DomainKey { TicketKeys.reservation(reservation, of: holder) }

    /// The job that checks the gift's card payment again later.
    var next: AddedGiftStep {
        var job = self
        job.revision += 1
        return job
    }

    init(_ reservation: Reservation, paidBy payment: PaymentID?) {
        self.reservation = reservation.id
        holder = reservation.holder
        self.payment = payment
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        reservation = try reader.id(1)
        holder = try reader.id(2)
        payment = try reader.id(ifPresent: 3)
        revision = try reader.number(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, reservation)
        writer.id(2, holder)
        writer.id(3, payment)
        writer.number(4, revision)
    }
}

extension Reservation {
    /// Schedules the job for a gift that is a second payment. The caller is the transaction that takes the money for
    /// the places.
    func scheduleAddedGift(paidBy payment: Payment?, at now: Instant, in txn: Transaction) throws(TransactionError) {
        guard addedGift != nil && !includesGift || payment?.keepsCard == true else { return }
        try txn.schedule(AddedGiftStep(self, paidBy: payment?.id), at: Home(of: holder), due: now)
    }
}
