public import DomainCore

/// A node's in-memory view of revocations, used to validate access tokens.
public struct RevocationView: Sendable {
    /// Tokens from before `epoch` are revoked, except those of the `kept` session from epoch `floor` on.
    private struct Epochs {
        var epoch: UInt64
        var floor: UInt64
        var kept: SessionID?
        var seenAt: Instant
    }

    /// Includes the user, so that nobody can revoke another user's session by its id.
    private struct Session: Hashable {
        let id: SessionID
        let user: UserID
    }

    private var epochs: [UserID: Epochs] = [:]
    private var sessions: [Session: Instant] = [:]
    /// The time up to which the log was read, or nil before the first read.
    public private(set) var readUpTo: Instant?

    public init() {}

    /// The time from which to read the log next, or nil to read all of it.
    public var nextRead: Instant? { readUpTo?.advanced(by: .zero - RevocationLog.overlap) }

    /// Applies entries read from the log. Duplicates are harmless.
    public mutating func take(_ revocations: [Revocation], upTo moment: Instant) {
        readUpTo = max(readUpTo ?? moment, moment)
        for revocation in revocations { note(revocation, at: moment) }
    }

    /// Applies one revocation, such as one that this node has just committed.
    public mutating func note(_ revocation: Revocation, at moment: Instant) {
        switch revocation.scope {
        case .session(let id):
            let session = Session(id: id, user: revocation.user)
            sessions[session] = max(sessions[session] ?? moment, moment)
        case .epoch(let epoch, let floor, let kept):
            let known = epochs[revocation.user]
            if let known, known.epoch > epoch { return }
            let seenAt = max(known?.seenAt ?? moment, moment)
            epochs[revocation.user] = Epochs(epoch: epoch, floor: floor, kept: kept, seenAt: seenAt)
        }
    }

    /// Drops revocations last seen before `moment`, whose tokens have all expired.
    public mutating func forget(before moment: Instant) {
        sessions = sessions.filter { $0.value >= moment }
        epochs = epochs.filter { $0.value.seenAt >= moment }
    }

    /// Returns whether an access token is revoked.
    public func isRevoked(user: UserID, session: SessionID, epoch: UInt64) -> Bool {
        if sessions[Session(id: session, user: user)] != nil { return true }
        guard let known = epochs[user], epoch < known.epoch else { return false }
        return epoch < known.floor || session != known.kept
    }
}
