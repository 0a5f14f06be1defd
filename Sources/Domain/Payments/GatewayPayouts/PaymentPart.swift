package import DomainCore
package import KVStore

/// What one fund of an event has received of a donation or a reservation.
package struct PaymentPart: Hashable, Sendable {
    package let event: EventID
    package let fund: Fund
    /// The id by which organizers know it: a gift's transaction, or a reservation.
    package let subject: UInt64
    package let amount: Int64
    package var refunded: Int64 = 0
    package var isAnonymous = false
    /// Nil if a wallet paid.
    package var payment: PaymentID?

    package init(_ event: EventID, _ fund: Fund, subject: some Identifier, amount: Int64) {
        self.event = event
        self.fund = fund
        self.subject = subject.rawValue
        self.amount = amount
    }
}

/// The capability that traces card payments to events, for the lines of the gateway's payouts.
package protocol PaymentPartProvider: Capability {
    /// Returns the parts of each payment, in the order in which its fee is divided.
    static func parts(of payments: [Payment], in snapshot: Snapshot) async throws -> [[PaymentPart]]
}
