/// The possible states of a gift or a reservation of 40 dollars.
enum PaymentState: CaseIterable {
    case paid, partlyRefunded, refunded, refundedToWallet
    /// The card could not take the refund, so it went to the wallet.
    case refusedByCard
    case disputed, disputeWon, disputeLost
    /// The event was cancelled.
    case cancelled
    /// Only reservations can be free.
    case free, freeAndReturned, freeAndCancelled

    var isFree: Bool { self == .free || self == .freeAndReturned || self == .freeAndCancelled }

    var endsInWallet: Bool { self == .refundedToWallet || self == .refusedByCard }

    /// The payment source for a card that leads to this state.
    var card: String { #"{"type": "card", "token": "\#(self == .refusedByCard ? "tok_refund_fails" : "tok_ok")"}"# }
}
