package import DomainCore

/// The amount that a payment has credited to one fund of an event, before fees and returns.
package struct PaymentCredit: Hashable, Sendable {
    package let event: EventID
    package let fund: Fund
    /// In minor units.
    package let amount: Int64
    package let transfer: TransferID
    /// The id by which organizers know the credit: that of a gift's transaction, or of a reservation.
    package let subject: UInt64
    package var refunded: Int64 = 0
    package var isAnonymous = false
    /// The home that was credited, or nil for the event's own.
    package var home: Home?

    package init(_ event: EventID, _ fund: Fund, amount: Int64, transfer: TransferID, subject: some Identifier) {
        self.event = event
        self.fund = fund
        self.amount = amount
        self.transfer = transfer
        self.subject = subject.rawValue
    }
}

/// A purpose whose money goes to events.
package protocol CreditingPurpose: PaymentPurpose {
    /// Returns the payment's credits, in the order in which fees are divided. The list is empty unless the payment has
    /// succeeded and its money was kept.
    func credits(of payment: Payment, in view: some RecordView) async throws -> [PaymentCredit]
}

extension PaymentPurpose {
    func eventCredits(of payment: Payment, in view: some RecordView) async throws -> [PaymentCredit] {
        guard let purpose = self as? any CreditingPurpose else { return [] }
        return try await purpose.credits(of: payment, in: view)
    }
}
