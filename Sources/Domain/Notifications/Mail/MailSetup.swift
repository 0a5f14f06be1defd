package import DomainAccounts
package import DomainCore
import KVStore
import Synchronization  // impure: one flag, which jobs read without suspending

/// Compares a node's email settings with those that the cluster has been using.
///
/// Nodes with a mail server leave a record in the store. From it, a node without one learns to queue email instead of
/// dropping it, and a node that was set up for a restore learns that it lacks the key of the links already sent.
package final class MailSetup: Sendable {
    private static let refreshInterval = Duration.hours(1)
    /// After this time without a refresh, the operator has removed the mail server from all nodes.
    private static let lifetime = Duration.hours(3)

    private let services: Services
    private let hasMail: Bool
    /// One for each link key, in order.
    private let fingerprints: [UInt64]
    private let isUsedElsewhere = Atomic(false)

    package init(_ services: Services, _ settings: NotificationSettings, secrets: any SecretMaker) {
        self.services = services
        hasMail = settings.hasMail
        fingerprints = settings.linkKeys.map { LinkTokens.number(secrets.digest(Array("fingerprint".utf8), key: $0)) }
    }

    /// Whether this node has no mail server, but another one had recently.
    package var othersHaveMail: Bool { isUsedElsewhere.load(ordering: .relaxed) }

    /// Reads the record, and updates it if necessary. Each node calls this about once a minute.
    package func synchronize() async throws {
        let snapshot = try await services.database.snapshot()
        let known = try await snapshot.record(MailSetupRecord.self, at: MailSetupRecord.key)?.record
        let now = snapshot.timestamp.instant
        let age = known.map { now.duration(since: $0.seenAt) } ?? Self.lifetime
        guard hasMail, let signing = fingerprints.first else {
            return isUsedElsewhere.store(age < Self.lifetime, ordering: .relaxed)
        }
        let isLost = known.map { !fingerprints.contains($0.signingKey) } ?? false
        guard isLost || age >= Self.refreshInterval else { return }
        _ = try await services.database.transact { txn in
            txn.put(MailSetupRecord(signingKey: signing, seenAt: now), at: MailSetupRecord.key)
            guard isLost else { return }
            try await txn.raise(Incident(.linkKeys, "A node lacks the key that signed them.", at: now))
        }
    }
}

private struct MailSetupRecord: Record {
    static let key = DomainKey(.settings, in: Bucket(0)).appending("mail")

    /// A digest from which the key cannot be derived.
    let signingKey: UInt64
    let seenAt: Instant
    var unknownFields = UnknownFields()

    init(signingKey: UInt64, seenAt: Instant) {
        self.signingKey = signingKey
        self.seenAt = seenAt
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        self.init(signingKey: try reader.number(1), seenAt: try reader.instant(2))
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, signingKey)
        writer.instant(2, seenAt)
    }
}

extension Incident.Kind {
    fileprivate static let linkKeys = Self(
        "link-keys",
        .warning,
        title: "The links in earlier mails do not work",
        remedy: "Unless the old key may have leaked, append it to linkKeys in the file of notifications.secrets on "
            + "every node, and restart them."
    )
}
