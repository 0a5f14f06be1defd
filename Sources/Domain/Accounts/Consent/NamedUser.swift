package import DomainCore
package import KVStore

/// Whether a user has agreed to a record that names them.
package enum Consent: String, Hashable, Sendable, CaseIterable {
    /// Somebody else named the user, who has neither accepted nor acted since.
    case invited
    case accepted
}

/// A user as an organization's record names them, for example as a member or a ticket holder.
///
/// Anybody can found an organization and name any user in it, so an id alone entitles it to nothing.
package struct NamedUser: Hashable, Sendable {
    package let id: UserID
    package let consent: Consent

    package init(_ id: UserID, _ consent: Consent) {
        self.id = id
        self.consent = consent
    }

    /// A user whose own request made the record: a donor who is not anonymous, a buyer, a requester or an author.
    package static func acting(_ id: UserID) -> NamedUser { NamedUser(id, .accepted) }

    /// Reads something personal about the user for the organization. Returns nil, without reading, if they are invited.
    ///
    /// Code that shows a named user's name, address or position to an organization must read it through this function.
    package func disclose<Value>(_ read: (UserID) -> Value?) -> Value? { consent == .accepted ? read(id) : nil }

    /// English text in place of a name that is undisclosed or erased.
    package var placeholder: String { consent == .invited ? "Invited user \(id.hint)" : "A former user" }
}

extension UserID {
    /// Distinguishes the rows of a list whose names may not be shown.
    package var hint: String { "(ID ending in \(description.suffix(4)))" }
}

/// What an organization may know about a named user.
package struct DisclosedUser: Hashable, Sendable {
    package let id: UserID
    package let consent: Consent
    /// The name and ``email`` are nil if the user has not accepted, is erased or is an operator. The address is also nil
    /// after a partial erasure.
    package let name: String?
    package let email: String?

    fileprivate init(_ named: NamedUser, _ account: User?) {
        id = named.id
        consent = named.consent
        name = account?.profile.name
        email = account?.remainingAddress
    }

    /// The name, or an English placeholder.
    package var label: String { name ?? NamedUser(id, consent).placeholder }
}

extension RecordView {
    package func disclose(_ named: NamedUser) async throws(TransactionError) -> DisclosedUser {
        guard let key = named.disclose(DomainKey.user) else { return DisclosedUser(named, nil) }
        return DisclosedUser(named, try await record(at: key)?.record)
    }
}

extension Snapshot {
    /// Returns one element per argument, in order. Each account is read once.
    package func disclose(_ named: [NamedUser]) async throws(TransactionError) -> [DisclosedUser] {
        let ids = Set(named.compactMap { $0.disclose { $0 } }).sorted()
        let accounts = Dictionary(uniqueKeysWithValues: try await users(ids).compactMap(\.self).map { ($0.id, $0) })
        return named.map { user in DisclosedUser(user, user.disclose { accounts[$0] }) }
    }
}
