package import DomainAccounts
package import DomainCore

package struct PushSubscriptionID: Identifier {
    package let rawValue: UInt64

    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A browser that receives a user's notifications until the session that registered it is signed out or revoked. It
/// outlasts the expiry of that session.
package struct PushSubscription: Record, Hashable {
    package let id: PushSubscriptionID
    package let session: SessionID
    package let address: WebPushAddress
    package let createdAt: Instant
    package var unknownFields = UnknownFields()

    /// The maximum number per user. Adding another replaces the oldest.
    package static let limit = 10

    init(id: PushSubscriptionID, session: SessionID, address: WebPushAddress, createdAt: Instant) {
        self.id = id
        self.session = session
        self.address = address
        self.createdAt = createdAt
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        session = try reader.id(2)
        address = WebPushAddress(
            endpoint: try reader.text(3),
            publicKey: try reader.bytes(4),
            secret: try reader.bytes(5)
        )
        createdAt = try reader.instant(6)
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.id(2, session)
        writer.text(3, address.endpoint)
        writer.bytes(4, address.publicKey)
        writer.bytes(5, address.secret)
        writer.instant(6, createdAt)
    }

    @Sendable static func keys(of user: UserID) -> DomainKey { Table.pushSubscriptions.rows(of: user) }

    static func key(_ id: PushSubscriptionID, of user: UserID) -> DomainKey { keys(of: user).appending(id) }
}

/// The P-256 key that identifies the cluster to push services (RFC 8292). It never changes, because each subscription is
/// bound to it.
struct VAPIDKey: Record {
    let privateKey: [UInt8]
    let publicKey: [UInt8]
    var unknownFields = UnknownFields()

    static let key = DomainKey(.vapidKey, in: Bucket(0))

    init(privateKey: [UInt8], publicKey: [UInt8]) {
        self.privateKey = privateKey
        self.publicKey = publicKey
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        privateKey = try reader.bytes(1)
        publicKey = try reader.bytes(2)
    }

    func write(to writer: inout RecordWriter) {
        writer.bytes(1, privateKey)
        writer.bytes(2, publicKey)
    }
}

/// Checks that each subscription is stored under its id, and that the key to send to it exists.
struct PushSubscriptionRule: VerificationRule {
    func check(_ item: ScannedEntry, _ report: inout VerificationReport) throws -> [Expectation]? {
        guard item.table == .pushSubscriptions else { return nil }
        let subscription: PushSubscription = try item.record()
        var key = item.key
        try item.require(PushSubscription.key(subscription.id, of: UserID(try key.number())))
        return [
            Expectation("web-push", VAPIDKey.key, "the VAPID key of subscription \(subscription.id)") {
                (found: VAPIDKey) in found.privateKey.count == 32
            }
        ]
    }
}
