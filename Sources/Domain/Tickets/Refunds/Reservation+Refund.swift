public import DomainCore
import DomainPayments

extension Reservation {
    /// A refund of a reservation: the money returned to the buyer and the tickets invalidated.
    public struct Refund: Record, Hashable {
        /// If money is refunded, the top-level refund record with this id has its status.
        public let id: RefundID
        /// The amount in minor units, or 0 if tickets ended and Gala returned no money.
        public let amount: Int64
        /// The invalidated tickets. Empty if only money was refunded.
        public let tickets: [TicketID]
        public let at: Instant
        /// The reason given by whoever asked for the refund. The buyer can read it.
        public internal(set) var reason: String?
        /// Whether this records a final chargeback. The bank took the money through the gateway, so the amount is 0.
        public let isByBank: Bool
        /// The amount that was charged back at the time of this refund. It is set only if the tickets ended for less
        /// than their price, so that a later chargeback is not counted as their repayment.
        var knownChargeback: Int64?
        /// If one refund was divided among several ``Reservation/cardParts``, each part has its own record. The first
        /// has the tickets, and the others have its id here.
        var firstPart: RefundID?
        public var unknownFields = UnknownFields()

        init(
            id: RefundID,
            amount: Int64,
            tickets: [TicketID],
            at time: Instant,
            reason: String?,
            isByBank: Bool
        ) {
            self.id = id
            self.amount = amount
            self.tickets = tickets
            at = time
            self.reason = reason
            self.isByBank = isByBank
        }

        public init(from reader: inout RecordReader) throws(RecordError) {
            id = try reader.id(1)
            amount = try reader.signed(2)
            tickets = try reader.numbers(3).map { TicketID($0) }
            at = try reader.instant(4)
            reason = try reader.text(ifPresent: 5)
            isByBank = try reader.flag(ifPresent: 6) ?? false
            knownChargeback = try reader.signed(ifPresent: 7)
            firstPart = try reader.id(ifPresent: 8)
        }

        public func write(to writer: inout RecordWriter) {
            writer.id(1, id)
            writer.signed(2, amount)
            writer.numbers(3, tickets.map(\.rawValue))
            writer.instant(4, at)
            writer.text(5, reason)
            writer.flag(6, isByBank ? true : nil)
            writer.signed(7, knownChargeback)
            writer.id(8, firstPart)
        }
    }

    /// The maximum number of refunds per reservation. A refund that ends the last tickets or returns the remaining
    /// money is always allowed, and so is one that the gateway has already made.
    static let refundsLimit = 200
}
