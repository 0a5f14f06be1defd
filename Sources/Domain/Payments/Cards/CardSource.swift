package import DomainCore

/// How a payer provides their card.
package enum CardSource: Hashable, Sendable {
    /// A token that the client obtained from the gateway. Without a URL, the payment is declined if the bank asks the
    /// payer to confirm it.
    case token(String, returnURL: String?)
    /// The payer enters the card on the gateway's page, which then redirects to the URL.
    case checkout(returnURL: String)

    /// The text that is stored as the source of a payment or top-up.
    package var name: String { if case .token(let token, _) = self { token } else { "checkout" } }

    package var returnURL: String? {
        switch self {
        case .token(_, let url): url
        case .checkout(let url): url
        }
    }

    package var isCheckout: Bool { if case .checkout = self { true } else { false } }
}

/// The state of a *checkout*: a payment that is made on the gateway's hosted page.
package struct Checkout: Record, Hashable {
    /// The line item shown on the page.
    let item: String
    /// The gateway's session id. It is stored together with the page's URL, so no other session is ever shown.
    package internal(set) var session: String?
    /// When the session may be created, if the gateway's rate limit did not allow its creation at once.
    var turn: Instant?
    /// When the latest claim to create the session expires.
    var claimedUntil: Instant?
    /// When the extra poll before ``CardOrder/deadline`` is due, or nil if there is no such poll.
    var lastPoll: Instant?
    package var unknownFields = UnknownFields()

    init(item: String) { self.item = item }

    package init(from reader: inout RecordReader) throws(RecordError) {
        item = try reader.text(1)
        session = try reader.text(ifPresent: 2)
        turn = try reader.instant(ifPresent: 4)
        claimedUntil = try reader.instant(ifPresent: 5)
        lastPoll = try reader.instant(ifPresent: 6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, item)
        writer.text(2, session)
        writer.instant(4, turn)
        writer.instant(5, claimedUntil)
        writer.instant(6, lastPoll)
    }
}

extension CardOrder {
    /// Creates an order that is paid with a token or on the gateway's page.
    ///
    /// - Parameter item: The line item shown on the gateway's page.
    package init(payer: UserID, money: Money, source: CardSource, item: String, for purpose: Payment.Purpose) {
        self.init(payer: payer, money: money, source: source.name, returnURL: source.returnURL, for: purpose)
        guard source.isCheckout else { return }
        // Stripe accepts 250 characters.
        checkout = Checkout(item: String(String.UnicodeScalarView(item.unicodeScalars.prefix(200))))
    }
}
