import Domain
import IDGen

/// A key of the domain and its value.
struct Row: Hashable {
    let key: [UInt8]
    let value: [UInt8]

    var home: Home { Home(of: Bucket(UInt16(key[1]) << 8 | UInt16(key[2]))) }
}

/// The stored form of a user. The domain's own sign-up would take more time than the store, mostly to validate the
/// profile, so ``BulkLoader`` runs it only for some users, and compares.
extension SyntheticUser {
    private static let addressListings = Table(0x17)
    private static let usernames = Table(0x11)
    private static let userList = Table(0x15)
    private static let userListShards: UInt16 = 8
    private static let welcomeNotice: UInt64 = 1

    /// The rows of a sign-up, except for its job.
    var signUpRows: [Row] {
        let entry = UsernameEntry(id).encoded
        let keys = [
            DomainKey(Self.usernames, in: Bucket(of: username)).appending(username),
            DomainKey(Self.addressListings, in: Bucket(of: profile.email)).appending(profile.email).appending(id),
            DomainKey(Self.userList, in: Bucket(Bucket(of: id).rawValue % Self.userListShards)).appendingNewestFirst(
                id
            ),
        ]
        return [userRow, credentialsRow] + keys.map { Row(key: $0.bytes, value: entry) }
    }

    /// The notification that the sign-up's job leaves on a cluster without mail.
    var welcomeRow: Row {
        let minted = Self.snowflake(of: number, delayMilliseconds: 1 + number % 97)
        // Sequence numbers from 64 on belong to no user.
        let notification = NotificationID(minted.rawValue | UInt64(Home.count) | UInt64(Home(of: id).number))
        return Self.row(at: NotificationKeys.notification(notification, of: id)) { writer in
            writer.id(1, notification)
            writer.id(2, id)
            writer.number(3, Self.welcomeNotice)
            writer.text(4, "user")
            writer.number(5, id.rawValue)
            writer.records(
                6,
                [NoticeArgument("name", .text(profile.name)), NoticeArgument("username", .text(username))]
            )
            writer.instant(8, Instant(milliseconds: minted.millisecondsSince1970))
        }
    }

    private var userRow: Row {
        Self.row(at: .user(id)) { writer in
            writer.id(1, id)
            writer.text(2, username)
            writer.text(3, profile.name)
            writer.text(4, profile.email)
            writer.text(5, profile.dateOfBirth?.description)
            writer.text(6, profile.location)
            writer.number(7, Roles.donor.rawValue)
            writer.instant(8, createdAt)
            writer.instant(9, createdAt)
            writer.choice(10, AddressStatus.unconfirmed)
        }
    }

    private var credentialsRow: Row {
        let firstEpoch: UInt64 = 1
        return Self.row(at: .credentials(id)) { writer in
            writer.text(1, passwordHash)
            writer.number(2, firstEpoch)
            writer.number(3, firstEpoch)
        }
    }

    private static func row(at key: DomainKey, _ fields: @escaping @Sendable (inout RecordWriter) -> Void) -> Row {
        Row(key: key.bytes, value: WrittenRecord(fields).encoded)
    }
}

/// A record that can only be written.
private struct WrittenRecord: Record {
    private let fields: @Sendable (inout RecordWriter) -> Void
    var unknownFields = UnknownFields()

    init(_ fields: @escaping @Sendable (inout RecordWriter) -> Void) { self.fields = fields }

    init(from reader: inout RecordReader) throws(RecordError) { throw RecordError("the record cannot be read") }

    func write(to writer: inout RecordWriter) { fields(&writer) }
}
