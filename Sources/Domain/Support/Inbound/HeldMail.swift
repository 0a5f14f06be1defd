package import DomainAttachments
package import DomainCore
import KVStore

/// An email that Gala cannot apply without a guess. It waits until an agent releases or discards it.
package struct HeldMail: Record, Hashable {
    package enum Reason: UInt64, Hashable, Sendable, CaseIterable {
        case noSender = 1
        /// The sender is Gala's own mailbox, and `Reply-To` names no other address.
        case ownAddress = 2
        /// The sender's automatic emails have opened too many cases today.
        case automaticLimit = 3
        /// A program, such as an out-of-office responder, answered an email, and the reply could not join a case.
        case automaticReply = 4
        /// The email looks like an agent's reply, but Gala could not verify it or add it to its case.
        case unverifiedAgent = 5
        /// See ``InboundMessage/isReport``.
        case report = 6
        case spam = 7
        /// An agent's answer could not be separated from the notification that it quotes.
        case unclearQuotation = 8
        /// See ``AgentReply/hasMaskedLink``.
        case maskedLink = 9

        package var name: String {
            switch self {
            case .noSender: "no-sender"
            case .ownAddress: "own-address"
            case .automaticLimit: "automatic-limit"
            case .automaticReply: "automatic-reply"
            case .unverifiedAgent: "unverified-agent"
            case .report: "report"
            case .spam: "spam"
            case .unclearQuotation: "unclear-quotation"
            case .maskedLink: "masked-link"
            }
        }
    }

    /// The id of the held email. If its release opens a case, the case gets the same id.
    package let id: SupportCaseID
    package let reason: Reason
    package let sender: SupportParty
    package let subject: String
    /// The beginning of the text or, for an agent's reply, all that the agent wrote.
    package private(set) var excerpt: String
    package let original: AttachmentID
    /// The digest under which the release stores the email's ``InboundReceipt``.
    let digest: String
    package let createdAt: Instant
    /// The case of an agent's reply. The original no longer has the token that names it.
    package private(set) var caseID: SupportCaseID?
    /// Whether an agent's reply was written as a note, or had a ``SupportAnswerObjection`` when it arrived.
    package private(set) var isNote = false
    package var unknownFields = UnknownFields()

    /// The ``AttachmentOwner`` part that marks a held email's original. No message has this id.
    static let ownerPart: UInt64 = 0
    private static let excerptCharacters = 2_000

    init(
        _ id: SupportCaseID,
        _ message: InboundMessage,
        _ reason: Reason,
        original: AttachmentID,
        digest: String,
        at now: Instant
    ) {
        self.id = id
        self.reason = reason
        sender = message.requester
        subject = InboundText.line(message.subject, limit: SupportLimits.subjectCharacters)
        excerpt = InboundText.cut(InboundText.lines(message.text), limit: Self.excerptCharacters)
        self.original = original
        self.digest = digest
        createdAt = now
    }

    mutating func setReply(_ message: InboundMessage, _ claim: InboundMatcher.Match) {
        caseID = claim.caseID
        isNote = claim.kind == .note
        let text = message.fromAgent(as: claim.kind).replyText ?? message.text
        excerpt = InboundText.cut(InboundText.lines(text), limit: SupportLimits.textCharacters)
    }

    var owner: AttachmentOwner { AttachmentOwner(.supportMessage, id, part: Self.ownerPart) }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        reason = try reader.choice(2)
        sender = try reader.party(3)
        subject = try reader.text(6)
        excerpt = try reader.text(7)
        original = try reader.id(8)
        digest = try reader.text(9)
        createdAt = try reader.instant(10)
        caseID = try reader.id(ifPresent: 11)
        isNote = try reader.flag(ifPresent: 12) ?? false
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.choice(2, reason)
        writer.party(3, sender)
        writer.text(6, subject)
        writer.text(7, excerpt)
        writer.id(8, original)
        writer.text(9, digest)
        writer.instant(10, createdAt)
        writer.id(11, caseID)
        writer.flag(12, isNote ? true : nil)
    }
}

extension HeldMail: TableRecord {
    package static let table = RecordTable<Self>(
        TableDeclaration(
            .heldMails,
            "support-held-mails",
            key: "newest first",
            value: .record(Self.self),
            personalData: .erased("deleted if they are from the confirmed address")
        ),
        indexes: [ofSender],
        key: { SupportKeys.heldMail($0.id) }
    )

    static let ofSender = TableIndex<Self>(
        .heldMailsOfSenders,
        "support-held-mails-of-senders",
        key: "address │ digest of the mail's id",
        value: .record(SupportCaseEntry.self),
        entries: { [IndexEntry(SupportKeys.heldMails(from: $0.sender).appending($0.digest), SupportCaseEntry($0.id))] },
        record: { SupportKeys.heldMail(try $0.record(SupportCaseEntry.self).id) }
    )
}

extension Transaction {
    /// Returns false if there is no such email.
    func removeHeldMail(_ id: SupportCaseID) async throws -> Bool {
        guard let held = try await record(HeldMail.self, at: SupportKeys.heldMail(id))?.record else { return false }
        try await remove(held)
        try await removeAttachments([held.original])
        return true
    }
}
