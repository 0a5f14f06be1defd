/// The name and the visit under which a guest (a visitor without an account) has made a gift or a reservation.
///
/// Anybody can type any address, so the guest user identifies a mailbox and not a caller. The visit identifies the
/// caller: it owns the idempotency keys and the limits, and decides which records a token may read.
package struct GuestMark: Record, Hashable {
    package let visit: UInt64
    package let name: String
    /// The language of the emails about the record, as an ISO 639-1 code.
    package let language: String?
    /// Whether the caller has proved that they read the mailbox.
    package var isConfirmed: Bool
    package var unknownFields = UnknownFields()

    package init(visit: UInt64, name: String = "", language: String? = nil, isConfirmed: Bool = false) {
        self.visit = visit
        self.name = name
        self.language = language
        self.isConfirmed = isConfirmed
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        visit = try reader.number(1)
        name = try reader.text(2)
        language = try reader.text(ifPresent: 3)
        isConfirmed = try reader.flag(ifPresent: 4) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, visit)
        writer.text(2, name)
        writer.text(3, language)
        writer.flag(4, isConfirmed ? true : nil)
    }

    /// Ends the route of each of the visit's idempotency keys. A request's path cannot contain its space.
    package var keyScope: String { Self.keyScopePrefix + String(visit) }

    package static let keyScopePrefix = " guest:"
}

extension UserID {
    /// The high 16 bits of a guest user's id. Minted ids reach them 69 years after their epoch.
    private static let guestPrefix: UInt64 = 0x7F47

    /// Whether this is the id of a guest user: the owner of all that was given or bought with one address and no account.
    package var isGuest: Bool { rawValue >> 48 == Self.guestPrefix }

    /// Returns a guest user's id. It is random, because a minted id would reveal when the address was first used.
    package static func guest(_ random: UInt64) -> UserID { UserID(guestPrefix << 48 | random & (1 << 48 - 1)) }
}

extension DomainError {
    /// A guest user's wallet holds only refunds that a card could not take, which no visit may spend.
    package static func guestHasNoWallet(_ pointer: String = "/source/type") -> DomainError {
        .invalid(pointer, "unsupported-source", "must not be the wallet: guests have none")
    }
}
