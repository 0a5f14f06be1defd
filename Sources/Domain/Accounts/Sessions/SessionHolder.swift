package import DomainCore
package import KVStore

/// A capability with records that end when the session that made them is signed out or revoked, but not when it expires.
///
/// Signing out and revoking delete a session's record. A login deletes the records of expired sessions too, except those
/// that are held. An expired session that is held admits nobody.
package protocol SessionHolder: Capability {
    /// Returns the sessions whose records must stay. There may be only a few, because no limit evicts them.
    static func heldSessions(of user: UserID, in txn: Transaction) async throws -> [SessionID]
}

extension RecordView {
    /// Returns whether a session that a ``SessionHolder`` holds was signed out or revoked.
    package func isSignedOut(_ session: SessionID, of user: UserID) async throws(TransactionError) -> Bool {
        try await get(DomainKey.session(session, of: user).bytes) == nil
    }
}
