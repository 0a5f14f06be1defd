import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Finds the case that an inbound message answers, provided that its sender may write in it.
///
/// Anybody can forge a sender. A message joins the case of an account, in that account's name, only with a token that
/// shows that it answers an email about the case. The case of an address can also be named by an earlier message's id
/// or by its number, because a forger gains nothing over opening a case in that name. A reply from one of a case's
/// ``SupportCase/correspondents`` joins it in the sender's own name.
///
/// An agent's reply needs the token that only their own notification had, and must also come from their address.
///
/// An organizer counts as a requester of their organization's case once they have written in it. A failed SPF or DMARC
/// check alone does not hold a requester's email.
struct InboundMatcher: Sendable {
    let cases: SupportCases
    let tokens: MailTokens
    let secrets: any SecretMaker

    /// The most references and recipients that are looked at.
    private static let cluesLimit = 20

    struct Match {
        let caseID: SupportCaseID
        let author: SupportParty
        var kind = SupportMessage.Kind.request
        /// For an agent's answer, what the agent knew of the case.
        var seen = SeenSupportCase.uncertain
    }

    /// Returns the cases whose tokens are in the recipients or the references.
    func signedCases(in message: InboundMessage) -> [SupportCaseID] {
        let tagged = (message.recipients + message.references).filter { $0.contains("+") }.prefix(Self.cluesLimit)
        return tagged.compactMap { tokens.numbers(SupportToken.thread, inAddress: $0)?.first.map { SupportCaseID($0) } }
    }

    func match(_ message: InboundMessage, _ view: some RecordView) async throws -> Match? {
        if let match = try await agentsReply(message, view) { return match }
        let signed = try await writable(signedCases(in: message), view)
        for found in signed {
            if let match = requestersReply(message, to: found) { return match }
            if !message.isSuspect, let user = try await requester(of: found, at: message.sender, view) {
                return Match(caseID: found.id, author: .user(user))
            }
        }
        let answered = try await writable(answeredCases(in: message, view), view)
        if let match = answered.lazy.compactMap({ requestersReply(message, to: $0) }).first { return match }
        guard !message.isSuspect else { return nil }
        // Anybody can guess a number, and no mail server checks `Reply-To`, so only `From` counts here.
        if let number = message.caseNumber, let id = try await view.supportCase(number: number)?.record.id,
            let found = try await writable([id], view).first, found.requester == message.sender
        {
            return Match(caseID: found.id, author: message.sender)
        }
        guard let address = message.sender.mailAddress, agentTokens(in: message).isEmpty else { return nil }
        let copied = try await writable(copiedCases(in: message, view), view)
        return (signed + answered + copied).first { $0.correspondents.contains(address) }.map {
            Match(caseID: $0.id, author: message.sender)
        }
    }

    private func requestersReply(_ message: InboundMessage, to found: SupportCase) -> Match? {
        [message.sender, message.requester].contains(found.requester)
            ? Match(caseID: found.id, author: found.requester) : nil
    }

    private func writable(_ ids: [SupportCaseID], _ view: some RecordView) async throws -> [SupportCase] {
        var cases: [SupportCase] = []
        for id in ids {
            if let found = try await view.supportCase(following: id), found.status != .archived { cases.append(found) }
        }
        return cases
    }

    // MARK: Agents

    /// Returns what a message claims to be if it looks like an agent's reply, rightly or not.
    func claimOfAgent(_ message: InboundMessage, _ view: some RecordView) async throws -> Match? {
        if let claim = agentTokens(in: message).first { return claim }
        guard message.channel == .mail, let id = signedCases(in: message).first,
            let address = message.sender.mailAddress,
            let user = try await view.userID(confirmed: FoldedAddress(address)),
            try await view.isAgent(user, for: .standingGrant)
        else { return nil }
        return Match(caseID: id, author: .user(user), kind: .note)
    }

    private func agentsReply(_ message: InboundMessage, _ view: some RecordView) async throws -> Match? {
        guard !message.isSuspect, !message.isAutomatic, let claim = agentTokens(in: message).first,
            let id = claim.author.user,
            let agent = try await view.user(id), message.sender == .mail(agent.address.text),
            let found = try await writable([claim.caseID], view).first, try await cases.mayHandle(id, found, view)
        else { return nil }
        return claim
    }

    /// Returns what the recipients' tokens would allow, notes first.
    private func agentTokens(in message: InboundMessage) -> [Match] {
        let tagged = message.recipients.filter { $0.contains("+") }.prefix(Self.cluesLimit)
        return [SupportToken.note, SupportToken.answer].flatMap { purpose in
            tagged.compactMap { address -> Match? in
                guard let numbers = tokens.numbers(purpose, inAddress: address), numbers.count == 2 else { return nil }
                let isNote = purpose == SupportToken.note || message.isMarkedAsNote
                return Match(
                    caseID: SupportCaseID(numbers[0]),
                    author: .user(UserID(numbers[1])),
                    kind: isNote ? .note : .answer
                )
            }
        }
    }

    // MARK: Requesters

    /// Returns the user with the sender's address, among the requesters who get the case's emails.
    private func requester(
        of found: SupportCase,
        at sender: SupportParty,
        _ view: some RecordView
    ) async throws -> UserID? {
        let thread = try await view.record(SupportThread.self, at: SupportKeys.thread(of: found.id))?.record
        for user in [found.requester.user].compactMap({ $0 }) + (thread?.subscribers ?? []) {
            guard let account = try await view.user(user),
                sender == .mail(account.address.text), try await !view.isErased(user), try await !view.isBlocked(user)
            else { continue }
            if try await view.isRequester(user, of: found) { return user }
        }
        return nil
    }

    /// Returns the cases of the sender's earlier messages that this one refers to.
    private func answeredCases(in message: InboundMessage, _ view: some RecordView) async throws -> [SupportCaseID] {
        var ids: [SupportCaseID] = []
        for reference in message.references.prefix(Self.cluesLimit) {
            for channel in [InboundMessage.Channel.mail, .chat] {
                let key = InboundReceipt.key(reference, channel, from: message.sender, secrets)
                if let receipt = try await view.record(InboundReceipt.self, at: key) {
                    ids.append(receipt.record.caseID)
                }
            }
            if message.channel == .chat, let id = SupportCaseID(reference) { ids.append(id) }
        }
        return ids
    }

    /// Returns the cases of the emails that a reply to all refers to. Their sender is among its first addressees.
    private func copiedCases(in message: InboundMessage, _ view: some RecordView) async throws -> [SupportCaseID] {
        var ids: [SupportCaseID] = []
        for reference in message.references.prefix(3) + message.references.dropFirst(3).suffix(1) {
            for address in message.addressees.prefix(5) {
                let key = InboundReceipt.key(reference, .mail, from: .mail(FoldedAddress(address).text), secrets)
                if let receipt = try await view.record(InboundReceipt.self, at: key) {
                    ids.append(receipt.record.caseID)
                }
            }
        }
        return ids
    }
}
