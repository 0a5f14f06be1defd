import DomainAccounts
package import DomainCore
package import KVStore

extension Transaction {
    /// Notifies an organization's owners after the commit, apart from blocked ones and those in `notified`.
    ///
    /// - Parameter facts: They must not hold a user's name, which erasure would not find in other users' inboxes.
    package func notifyOwners(
        of organization: OrganizationID,
        _ notice: Notice,
        about topic: NoticeSubject,
        facts: [NoticeArgument],
        except notified: [UserID] = [],
        at now: Instant
    ) async throws {
        var job = OwnersFanOut(organization, OwnerMessage(notice, about: topic, facts))
        job.notified = notified
        try await schedule(job, inLine: organization.rawValue, at: Home(of: organization), due: now)
    }

    /// Notifies the given users after the commit. They may be members of an organization, admins or any other users.
    /// Their roles are not checked, and blocked users are not left out.
    ///
    /// The first 200 cost one write each. Jobs notify the others.
    ///
    /// - Parameter revision: A new id, which distinguishes this message from others to the same users.
    package func notify(
        _ members: [UserID],
        _ notice: Notice,
        about topic: NoticeSubject,
        facts: [NoticeArgument],
        revision: UInt64,
        at now: Instant
    ) throws(TransactionError) {
        let message = OwnerMessage(notice, about: topic, facts)
        for start in stride(from: 0, to: members.count, by: MembersFanOut.batchSize) {
            let batch = MembersFanOut(members[start...].prefix(MembersFanOut.batchSize), message, revision: revision)
            if start == 0 {
                try batch.run(at: now, in: self)
            } else {
                try schedule(batch, at: Home(of: members[start]), due: now)
            }
        }
    }
}

/// The content of an ``OwnerNotification``.
struct OwnerMessage: Record {
    let notice: UInt64
    let topic: NoticeSubject
    let facts: [NoticeArgument]
    var unknownFields = UnknownFields()

    init(_ notice: Notice, about topic: NoticeSubject, _ facts: [NoticeArgument]) {
        self.notice = notice.rawValue
        self.topic = topic
        self.facts = facts
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        notice = try reader.number(1)
        topic = NoticeSubject(try reader.text(2), try reader.number(3))
        facts = try reader.records(4)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, notice)
        writer.text(2, topic.type)
        writer.number(3, topic.id)
        writer.records(4, facts)
    }
}

/// Schedules an ``OwnerNotification`` for each owner. An organization's messages share a serial queue.
struct OwnersFanOut: Job {
    static let kind = JobKind(106, "owner-notices")
    let organization: OrganizationID
    let message: OwnerMessage
    /// The owners who have got the message in another way.
    var notified: [UserID] = []
    var subject: UInt64 { organization.rawValue }
    var unknownFields = UnknownFields()

    init(_ organization: OrganizationID, _ message: OwnerMessage) {
        self.organization = organization
        self.message = message
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        organization = try reader.id(1)
        message = try reader.record(2)
        notified = try reader.numbers(3).map { UserID($0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, organization)
        writer.record(2, message)
        writer.numbers(3, notified.map(\.rawValue))
    }

    static func handler() -> JobHandler {
        JobHandler.commit(OwnersFanOut.self) { job, run in
            let owners = try await run.snapshot.staff(of: job.organization, atLeast: .owner, for: .warning)
            let recipients = owners.filter { !job.notified.contains($0.user) }
            let revision = try await run.mint(1)[0]
            return { txn in
                for owner in recipients {
                    var notification = OwnerNotification(owner.user, job.message, revision: revision)
                    notification.inviter = owner.addedBy
                    try txn.schedule(notification, at: Home(of: owner.user), due: run.now)
                }
            }
        }
    }
}

/// Notifies one user, and is stored in that user's home. Despite its name, it also serves other members and admins.
struct OwnerNotification: Job {
    static let kind = JobKind(107, "owner-notice")
    let owner: UserID
    let message: OwnerMessage
    /// The user who added the owner, unless the owner has accepted. The email counts against the inviter's quota.
    var inviter: UserID?
    /// Stored only in the job's key.
    private(set) var revision: UInt64 = 0
    var subject: UInt64 { owner.rawValue }
    var unknownFields = UnknownFields()

    init(_ owner: UserID, _ message: OwnerMessage, revision: UInt64) {
        self.owner = owner
        self.message = message
        self.revision = revision
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        owner = try reader.id(1)
        message = try reader.record(2)
        inviter = try reader.id(ifPresent: 3)
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, owner)
        writer.record(2, message)
        writer.id(3, inviter)
    }

    static func handler(_ notifier: Notifier, _ templates: TemplateCatalog) -> JobHandler {
        JobHandler.commit(OwnerNotification.self) { job, run in
            let message = job.message
            guard let notice = templates[message.notice] else { throw RecordError("unknown notice \(message.notice)") }
            return try await notifier.notify(
                .init(
                    user: job.owner,
                    notice: notice,
                    subject: message.topic,
                    facts: message.facts,
                    cause: job.inviter.map { .account($0) } ?? .recipient
                ),
                run
            )
        }
    }
}
