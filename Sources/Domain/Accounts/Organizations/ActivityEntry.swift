package import DomainCore
package import KVStore

/// A kind of entry in an organization's activity log. Each capability declares its own.
package struct ActivityAction: Hashable, Sendable {
    /// The name used in the API, such as `gift-refunded`.
    package let name: String
    /// The English words after the name of the person, such as "refunded a gift".
    package let phrase: String

    package init(_ name: String, _ phrase: String) {
        self.name = name
        self.phrase = phrase
    }
}

/// One action of a user on behalf of an organization. It names people only by id, so an erasure deletes only the log of
/// the user's personal organization. The organization's managers and owners, and the site's admins, can read the log.
package struct ActivityEntry: Record, Hashable {
    package let action: ActivityAction
    package let actor: UserID
    package let at: Instant
    package let event: EventID?
    /// The id of the record that the action concerns. Its type depends on the action.
    package let subject: UInt64?
    package let amount: Money?
    /// The number of rows or recipients.
    package let count: Int?
    /// The API key that the actor used. The name is copied, because a revoked key has no record.
    package let keyID: UInt64?
    package let keyName: String?
    package var unknownFields = UnknownFields()

    init(
        _ action: ActivityAction,
        actor: UserID,
        at: Instant,
        event: EventID?,
        subject: UInt64?,
        amount: Money?,
        count: Int?
    ) {
        self.action = action
        self.actor = actor
        self.at = at
        self.event = event
        self.subject = subject
        self.amount = amount
        self.count = count
        keyID = ActingKey.current?.id
        keyName = ActingKey.current?.name
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        action = ActivityAction(try reader.text(1), try reader.text(2))
        actor = try reader.id(3)
        at = try reader.instant(4)
        event = try reader.id(ifPresent: 5)
        subject = try reader.number(ifPresent: 6)
        amount = try reader.money(ifPresent: 7)
        count = try reader.signed(ifPresent: 8).map { Int($0) }
        keyID = try reader.number(ifPresent: 9)
        keyName = try reader.text(ifPresent: 10)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, action.name)
        writer.text(2, action.phrase)
        writer.id(3, actor)
        writer.instant(4, at)
        writer.id(5, event)
        writer.number(6, subject)
        writer.money(7, amount)
        writer.signed(8, count.map { Int64($0) })
        writer.number(9, keyID)
        writer.text(10, keyName)
    }

    /// The actor, whose name may be shown unless the action was to decline an invitation.
    package var namedActor: NamedUser {
        NamedUser(actor, action.name == ActivityAction.memberDeclined.name ? .invited : .accepted)
    }

    package static func keys(of organization: OrganizationID) -> DomainKey {
        DomainKey(.activity, in: Bucket(of: organization)).appending(organization)
    }
}

extension Services {
    /// Adds an entry to an organization's activity log, in the transaction of the action.
    package func recordActivity(
        _ action: ActivityAction,
        by actor: UserID,
        for organization: OrganizationID,
        event: EventID? = nil,
        subject: UInt64? = nil,
        amount: Money? = nil,
        count: Int? = nil,
        in txn: Transaction
    ) async throws(TransactionError) {
        let start = try await txn.startTimestamp()
        let entry = ActivityEntry(
            action,
            actor: actor,
            at: start.instant,
            event: event,
            subject: subject,
            amount: amount,
            count: count
        )
        // Transactions may share a start timestamp, and one may record several actions.
        let key = ActivityEntry.keys(of: organization).appendingNewestFirst(start.rawValue).appending(actor)
        txn.put(entry, at: key.appending(subject ?? 0).appending(event?.rawValue ?? 0).appending(action.name))
    }

    /// Records an action that changes nothing else, such as an export.
    package func recordActivity(
        _ action: ActivityAction,
        by actor: UserID,
        for organization: OrganizationID,
        event: EventID? = nil,
        subject: UInt64? = nil,
        amount: Money? = nil,
        count: Int? = nil
    ) async throws {
        _ = try await database.transact { txn in
            try await recordActivity(
                action,
                by: actor,
                for: organization,
                event: event,
                subject: subject,
                amount: amount,
                count: count,
                in: txn
            )
        }
    }
}

extension ActivityAction {
    static let organizationRenamed = ActivityAction("organization-renamed", "renamed the organization")
    static let memberLeft = ActivityAction("member-left", "left the team")
    static let memberDeclined = ActivityAction("member-declined", "declined to join the team")

    /// Whether the entry's subject is a user.
    package var concernsMember: Bool { name.hasPrefix("member-") }
}

extension OrganizationRole {
    /// The English name on pages.
    package var title: String { self == .member ? "door staff" : name }
}
