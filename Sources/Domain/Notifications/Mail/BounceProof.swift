import DomainCore

/// What an email's header proves to ``Bounces``: which delivery it was, and to which address it went.
///
/// A bounce counts only with this `Gala-Proof` header. A `Message-ID` can be guessed, and not every mail server accepts
/// a different sender address for each email.
struct BounceProof {
    private static let purpose = "bounce"

    /// The fingerprint of the exact address.
    let address: UInt64
    /// Nil in an untracked email to an address that an earlier release has sent.
    let delivery: DeliveryID?
    let tracking: MailTracking?

    init(_ delivery: Delivery, to mailbox: MailboxID) {
        address = mailbox.address
        self.delivery = delivery.id
        tracking = delivery.tracking
    }

    /// Returns nil unless the text is a valid result of ``signed(with:)``.
    init?(_ text: String, _ tokens: MailTokens) {
        guard let numbers = tokens.verify(Self.purpose, text), let first = numbers.first else { return nil }
        address = first
        delivery = numbers.count > 1 ? DeliveryID(numbers[1]) : nil
        tracking = numbers.count == 4 ? MailTracking(owner: numbers[2], part: numbers[3]) : nil
    }

    func signed(with tokens: MailTokens) -> String? {
        tokens.sign(Self.purpose, [address, delivery?.rawValue, tracking?.owner, tracking?.part].compactMap(\.self))
    }
}
