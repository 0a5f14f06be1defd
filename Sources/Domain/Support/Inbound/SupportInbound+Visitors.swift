import DomainAccounts
import DomainConfiguration
import DomainCore
package import DomainNotifications
import KVStore

/// A request for help from somebody who is not signed in.
package struct SupportQuestion: Sendable {
    let email: String
    let name: String?
    let subject: String
    let text: String
    /// The language of the emails to the visitor.
    package var language: Language?

    package init(email: String, name: String?, subject: String, text: String, language: Language? = nil) {
        self.email = email
        self.name = name
        self.subject = subject
        self.text = text
        self.language = language
    }
}

extension SupportInbound {
    /// Opens a case for an address, and returns its number. The same question on the same day opens no second one.
    ///
    /// The address proves nothing, so the visitor gets no access to the case, and the question joins no other.
    ///
    /// - Throws: ``DomainError`` (`invalid`), ``TooManyAttempts``, or a store error.
    package func ask(_ question: SupportQuestion) async throws -> UInt64 {
        let isOwn = FoldedAddress(question.email).mailbox == ownMailbox
        if let rule = isOwn ? "must be your own address" : Profile.violatedRule(ofNewAddress: question.email) {
            throw DomainError.invalid("/email", "no-address", rule)
        }
        let day = try await services.database.snapshot().timestamp.instant.milliseconds / .millisecondsPerDay
        let content = "\(day)\n\(question.subject)\n\(question.text)"
        let message = InboundMessage(
            .form,
            id: content,
            from: question.email,
            subject: question.subject,
            text: question.text
        )
        let ids = try await services.ids.mint(2)
        let number = SupportCaseNumber()
        var draft = SupportMessageDraft(SupportMessageID(ids[0]), text: question.text, author: message.sender)
        draft.authorName = question.name
        draft.language = question.language
        draft.envelope = SupportEnvelope(.form)
        let outcome = try await commit(message) { txn in
            try await Allowance.messages(to: "visitors", perDay: settings[.supportVisitorCases]).require(
                at: txn.now(),
                txn
            )
            try await open(SupportCaseID(ids[1]), number, for: message, draft, in: txn)
            return .added(to: SupportCaseID(ids[1]))
        }
        guard let id = outcome.caseID, let found = try await services.database.snapshot().supportCase(id) else {
            throw TransactionError.unreadable("a visitor's question has no case")
        }
        return found.record.number
    }
}
