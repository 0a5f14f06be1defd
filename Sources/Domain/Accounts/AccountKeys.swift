package import DomainCore

extension DomainKey {
    package static func user(_ user: UserID) -> DomainKey { DomainKey(.users, in: Bucket(of: user)).appending(user) }

    package static func credentials(_ user: UserID) -> DomainKey {
        DomainKey(.credentials, in: Bucket(of: user)).appending(user)
    }

    package static func username(_ name: Username) -> DomainKey {
        DomainKey(.usernames, in: Bucket(of: name.folded)).appending(name.folded)
    }

    /// Returns the prefix of a user's sessions.
    static func sessions(_ user: UserID) -> DomainKey { DomainKey(.sessions, in: Bucket(of: user)).appending(user) }

    static func session(_ session: SessionID, of user: UserID) -> DomainKey { sessions(user).appending(session) }
}
