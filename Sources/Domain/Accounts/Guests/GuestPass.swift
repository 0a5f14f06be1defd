package import DomainCore
package import KVStore

/// What a guest may do. It is not stored: the API signs it and hands it out as a token.
package struct GuestPass: Record, Hashable {
    package static let lifetime = Duration.days(1)

    package let user: UserID
    package let scope: Scope
    /// Identifies the visit. The gifts and reservations that the pass creates store a copy.
    package let mark: GuestMark
    package let expiresAt: Instant
    /// The account that acts as its guest user with this pass. Such a pass is never signed or handed out.
    package fileprivate(set) var account: UserID?
    package var unknownFields = UnknownFields()

    package enum Scope: Hashable, Sendable {
        /// The holder has typed the address. They can give and reserve, and see what they have made that way.
        case visit
        /// The holder has opened the link to one ``GuestOrigin/root``. The pass also opens what belongs to that record,
        /// such as a reservation's tickets, payments and refunds.
        case object(GuestObject)
        /// The holder has used a sign-in link, or is the account that has confirmed the address.
        case address
    }

    package init(_ user: UserID, _ scope: Scope, _ mark: GuestMark, from now: Instant) {
        self.user = user
        self.scope = scope
        self.mark = mark
        expiresAt = now.advanced(by: Self.lifetime)
    }

    /// The user's block and record, which ``Snapshot/isValid(_:)`` reads.
    package var validityKeys: [DomainKey] { [UserBlock.key(user), .user(user)] }

    package init(from reader: inout RecordReader) throws(RecordError) {
        user = try reader.id(1)
        mark = try reader.record(2)
        expiresAt = try reader.instant(3)
        switch try reader.number(4) {
        case 1: scope = .visit
        case 2: scope = .object(GuestObject(try reader.choice(5), try reader.number(6)))
        case 3: scope = .address
        default: throw RecordError("a guest's pass has an unknown scope")
        }
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, user)
        writer.record(2, mark)
        writer.instant(3, expiresAt)
        switch scope {
        case .visit: writer.number(4, 1)
        case .object(let object):
            writer.number(4, 2)
            writer.choice(5, object.kind)
            writer.number(6, object.id)
        case .address: writer.number(4, 3)
        }
    }
}

extension Snapshot {
    /// Returns false once a pass has expired or its guest user is erased or blocked. Once an account has claimed the
    /// guest user, only that account's passes are valid, because the guest's address is a former one.
    package func isValid(_ pass: GuestPass) async throws(TransactionError) -> Bool {
        guard timestamp.instant < pass.expiresAt else { return false }
        let found = try await entries(at: pass.validityKeys)
        guard found[0] == nil, let user = found[1] else { return false }
        if pass.account != nil { return true }
        return try Stored<User>(user, at: DomainKey.user(pass.user).bytes).record.hasOwnAddress
    }

    /// Returns the passes with which an account acts as its guest users.
    package func guestPasses(of account: UserID) async throws(TransactionError) -> [GuestPass] {
        try await unblockedGuestUsers(of: account).map { guest in
            var pass = GuestPass(guest, .address, GuestMark(visit: 0, isConfirmed: true), from: timestamp.instant)
            pass.account = account
            return pass
        }
    }
}
