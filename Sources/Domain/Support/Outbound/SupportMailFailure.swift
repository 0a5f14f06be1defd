import DomainConfiguration
import DomainCore
import DomainNotifications
import KVStore

/// Records that an answer did not reach the requester, reopens its case, and notifies the agents.
/// An archived case is not reopened, nor is a user's case if the email was withheld from their blocked address.
struct SupportMailFailure: Job {
    static let kind = JobKind(160, "support-mail-failure")

    /// The id of the case.
    let subject: UInt64
    /// The message's position.
    let revision: UInt64
    private let fate: MailFate
    var unknownFields = UnknownFields()

    init(_ status: MailStatus) {
        subject = status.tracking.owner
        revision = status.tracking.part
        fate = status.fate
    }

    static func handler(_ settings: ClusterSettings) -> JobHandler {
        JobHandler.commit(Self.self) { job, run in
            let key = SupportKeys.messages(of: SupportCaseID(job.subject), internal: false).appending(job.revision)
            let messages: [Stored<SupportMessage>] = try await run.snapshot.allRecords(under: key)
            // Acknowledgements of spam bounce all the time, and must not reopen it.
            guard let answer = messages.first?.record, answer.kind == .answer, answer.text != SupportMessage.erasedText
            else { return { _ in } }
            return { try await job.record(answer, settings, $0) }
        }
    }

    private func record(_ answer: SupportMessage, _ settings: ClusterSettings, _ txn: Transaction) async throws {
        guard let found = try await txn.supportCase(following: answer.caseID) else { return }
        var editor = try await SupportCaseEditor(found, settings, in: txn)
        // The agent was warned of the blocked address, and a user can read the answer on the site.
        let keepsStatus = fate == .blocked && found.requester.user != nil
        try editor.record(
            .undelivered,
            by: nil,
            about: .init("messageId", answer.id.description),
            keepsStatus: keepsStatus
        )
        try editor.announce(.undelivered, by: nil, to: .agents)
        try await editor.save()
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        subject = try reader.number(1)
        revision = try reader.number(2)
        fate = try reader.choice(3)
    }

    func write(to writer: inout RecordWriter) {
        writer.number(1, subject)
        writer.number(2, revision)
        writer.choice(3, fate)
    }
}
