package import DomainCore
package import KVStore

extension Services {
    /// Checks the caller's login, and logs and announces an action in its transaction. Check permissions first, and
    /// call this before the action changes the caller's session.
    ///
    /// - Throws: `recent-login-needed`, `second-factor-needed`, `waiting-period`, or a store error.
    package func recordSensitive(
        _ action: SensitiveAction,
        by actor: UserID,
        for organization: OrganizationID? = nil,
        event: EventID? = nil,
        subject: UInt64? = nil,
        amount: Money? = nil,
        in txn: Transaction
    ) async throws {
        let login = ActingLogin.current
        if action.isOnlyUnderLogin, login == nil { return }
        try await login?.require(action.proof, for: organization, txn)
        if let organization, action.isInActivityLog {
            try await recordActivity(
                action.activity,
                by: actor,
                for: organization,
                event: event,
                subject: subject,
                amount: amount,
                in: txn
            )
        }
        var entry = SecurityEntry(action.activity, in: .actions, by: actor, at: try await txn.startTimestamp())
        entry.organization = organization
        entry.subject = subject ?? event?.rawValue
        entry.keyID = ActingKey.current?.id
        entry.client = login?.client
        try await txn.save(entry, replacing: nil)
        login?.note(entry)
        if let announcement = action.announcement {
            try txn.schedule(SecurityChange(announcement, entry), at: Home(of: actor), due: now)
        }
    }

    /// Checks the caller's login for an action, and writes nothing.
    package func requireLogin(for action: SensitiveAction) async throws {
        guard let login = ActingLogin.current else { return }
        _ = try await database.transact { try await login.require(action.proof, for: nil, $0) }
    }

    /// Checks and logs an action that changes nothing else, such as an export.
    package func recordSensitive(
        _ action: SensitiveAction,
        by actor: UserID,
        for organization: OrganizationID? = nil,
        event: EventID? = nil,
        subject: UInt64? = nil
    ) async throws {
        _ = try await database.transact { txn in
            try await recordSensitive(action, by: actor, for: organization, event: event, subject: subject, in: txn)
        }
    }
}

/// Emails the announcement of a ``SensitiveAction``.
package struct SecurityChange: Job {
    package static let kind = JobKind(101, "security-change")
    package let announcement: String
    /// The log entry, without the client's IP address, which an erasure would not find here.
    package private(set) var entry: SecurityEntry
    package var subject: UInt64 { entry.subject ?? entry.organization?.rawValue ?? 0 }
    package var revision: UInt64 { entry.timestamp }
    package var unknownFields = UnknownFields()

    init(_ announcement: SensitiveAction.Announcement, _ entry: SecurityEntry) {
        self.announcement = announcement.rawValue
        self.entry = entry
        self.entry.client = nil
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        announcement = try reader.text(1)
        entry = try reader.record(2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, announcement)
        writer.record(2, entry)
    }
}
