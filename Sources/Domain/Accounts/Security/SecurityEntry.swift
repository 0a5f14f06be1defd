package import DomainCore
import KVStore

/// An entry of the security log, which admins read. It names people only by id, and holds no body or query of a
/// request.
package struct SecurityEntry: Record, Hashable {
    /// Anybody can cause refusals, so they have their own list and cannot bury the actions.
    package enum List: UInt64, Sendable, CaseIterable {
        case actions = 1
        case refusals = 2

        package var name: String { "\(self)" }

        var retention: Duration { .days(self == .actions ? 400 : 30) }

        /// Returns the prefix of the entries that name a user, or of all entries.
        func keys(of user: UserID?) -> DomainKey {
            let table = user.map(SecurityEntry.keys(of:)) ?? DomainKey(.securityLog, in: Bucket(of: "security-log"))
            return table.appending(byte: UInt8(rawValue))
        }
    }

    package let action: ActivityAction
    package let list: List
    /// The account that acted, or that a refused login named. Nil if there is none.
    package let actor: UserID?
    /// The start of the transaction that wrote the entry.
    let timestamp: UInt64
    package internal(set) var at: Instant
    package internal(set) var organization: OrganizationID?
    /// The id of the record that the action concerns. Its type depends on the action.
    package internal(set) var subject: UInt64?
    /// The API key that the actor used, if any.
    package internal(set) var keyID: UInt64?
    /// The client's IP address. The actor's erasure removes it.
    package internal(set) var client: String?
    /// The number of occurrences. The time and the client are those of the last.
    package internal(set) var count: UInt64 = 1
    package var unknownFields = UnknownFields()

    init(_ action: ActivityAction, in list: List, by actor: UserID?, at timestamp: Timestamp) {
        self.action = action
        self.list = list
        self.actor = actor
        self.timestamp = timestamp.rawValue
        at = timestamp.instant
    }

    init(_ tally: SecurityLog.Tally, at timestamp: Timestamp) {
        self.init(tally.action, in: tally.list, by: tally.actor, at: timestamp)
        at = tally.last ?? at
        keyID = tally.keyID
        client = tally.client
        count = tally.count
    }

    /// The subject, if it is a user.
    package var affectedUser: UserID? {
        action.concernsMember || action.name.hasPrefix("user-") ? subject.map { UserID($0) } : nil
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        action = ActivityAction(try reader.text(1), try reader.text(2))
        list = try reader.choice(3)
        actor = try reader.id(ifPresent: 4)
        timestamp = try reader.number(5)
        at = try reader.instant(6)
        organization = try reader.id(ifPresent: 7)
        subject = try reader.number(ifPresent: 8)
        keyID = try reader.number(ifPresent: 9)
        client = try reader.text(ifPresent: 10)
        count = try reader.number(11)
    }

    package func write(to writer: inout RecordWriter) {
        writer.text(1, action.name)
        writer.text(2, action.phrase)
        writer.choice(3, list)
        writer.id(4, actor)
        writer.number(5, timestamp)
        writer.instant(6, at)
        writer.id(7, organization)
        writer.number(8, subject)
        writer.number(9, keyID)
        writer.text(10, client)
        writer.number(11, count)
    }
}

extension Table {
    fileprivate static let securityLog = Table.extended(290)
    fileprivate static let securityLogOfUsers = Table.extended(291)
}

extension SecurityEntry: TableRecord {
    package static let table = RecordTable<SecurityEntry>(
        TableDeclaration(
            .securityLog,
            "security-log",
            key: "list │ newest first │ actor │ organization │ subject │ action",
            value: .record(SecurityEntry.self),
            personalData: .erased("the client's address is removed; ids remain until the entry expires")
        ),
        indexes: [ofUsers],
        key: { $0.key(of: nil) }
    )

    private static let ofUsers = TableIndex<SecurityEntry>(
        .securityLogOfUsers,
        "security-log-of-users",
        key: "actor or affected user │ the entry's key",
        value: .record(SecurityEntry.self),
        entries: { entry in entry.users.map { IndexEntry(entry.key(of: $0), entry) } },
        record: { try $0.record(SecurityEntry.self).key(of: nil) }
    )

    package var users: [UserID] { [actor, affectedUser == actor ? nil : affectedUser].compactMap(\.self) }

    @Sendable static func keys(of user: UserID) -> DomainKey { Table.securityLogOfUsers.rows(of: user) }

    /// Returns the key in a user's list or, for nil, in the whole log. The timestamp alone is not unique: transactions
    /// may share it, and one may write several entries.
    func key(of user: UserID?) -> DomainKey {
        let prefix = list.keys(of: user).appendingNewestFirst(timestamp).appending(actor?.rawValue ?? 0)
        return prefix.appending(organization?.rawValue ?? 0).appending(subject ?? 0).appending(action.name)
    }
}
