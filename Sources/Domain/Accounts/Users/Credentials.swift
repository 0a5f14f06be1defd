package import DomainCore

/// A user's password hash and token epochs.
///
/// **Epochs.** Every access token carries the epoch in which it was issued. Revoking earlier tokens starts a new epoch.
/// A password change spares the session in which it was made. A role change spares none, but the sessions continue and
/// their next tokens carry the new roles.
///
///     floor          epoch
///       │ only kept    │
///     ──┼──────────────┼──────▶     below the floor no token is valid; in between, only the kept session's
package struct Credentials: Record {
    /// The password hash, which is opaque to this module.
    var passwordHash: String
    /// The current epoch, starting at 1.
    private(set) var epoch: UInt64
    /// Tokens from before this epoch are invalid in every session.
    package private(set) var floor: UInt64
    /// The session whose tokens are valid from the floor on.
    private(set) var keptSession: SessionID?
    /// When the user last became an admin, and who appointed them. Nil if that was below feature level 6.
    var promotedAt: Instant?
    var promotedBy: UserID?
    /// It has ended each ``PersonalGrant`` that the user had set up until then.
    var recovery: Recovery?
    package var unknownFields = UnknownFields()

    init(passwordHash: String) {
        self.passwordHash = passwordHash
        epoch = 1
        floor = 1
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        passwordHash = try reader.text(1)
        epoch = try reader.number(2)
        floor = try reader.number(3)
        keptSession = try reader.id(ifPresent: 4)
        promotedAt = try reader.instant(ifPresent: 5)
        promotedBy = try reader.id(ifPresent: 6)
        let recoveredAt = try reader.instant(ifPresent: 7)
        let endsEveryGrant = try reader.flag(ifPresent: 8) ?? false
        recovery = recoveredAt.map { Recovery(time: $0, endsEveryGrant: endsEveryGrant) }
        guard floor <= epoch else { throw RecordError("credentials have a floor above their epoch") }
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, passwordHash)
        writer.number(2, epoch)
        writer.number(3, floor)
        writer.id(4, keptSession)
        writer.instant(5, promotedAt)
        writer.id(6, promotedBy)
        writer.instant(7, recovery?.time)
        writer.flag(8, recovery?.endsEveryGrant == true ? true : nil)
    }

    /// Returns whether a session's token from the given epoch is valid.
    func admits(_ epoch: UInt64, _ session: SessionID) -> Bool {
        epoch >= self.epoch || (epoch >= floor && session == keptSession)
    }

    /// Revokes all tokens except those of one session.
    mutating func beginEpoch(keeping session: SessionID?) {
        epoch += 1
        keptSession = session
    }

    /// Revokes all tokens.
    mutating func beginEpoch() {
        epoch += 1
        floor = epoch
        keptSession = nil
    }
}
