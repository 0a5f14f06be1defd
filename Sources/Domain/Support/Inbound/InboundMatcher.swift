internal import DomainAccounts
internal import DomainCore
internal import DomainNotifications
internal import KVStore

/// Finds the case that an inbound message answers, provided that its sender is that case's requester.
///
/// Anybody can forge a sender. A message joins the case of an account, in that account's name, only with a token that
/// shows that it answers a mail about the case. The case of an address can also be named by an earlier message's id or
/// by its number, because a forger gains nothing over opening a case in that name.
struct InboundMatcher: Sendable {
    let cases: SupportCases
    let tokens: MailTokens
    let secrets: any SecretMaker

    private static let tokenPurpose = "case"
    /// The most references and recipients that are looked at.
    private static let cluesLimit = 20

    struct Match {
        let caseID: SupportCaseID
        let author: SupportParty
    }

    /// Returns the cases whose tokens are in the recipients or the references.
    func signedCases(in message: InboundMessage) -> [SupportCaseID] {
        let tagged = (message.recipients + message.references).filter { $0.contains("+") }.prefix(Self.cluesLimit)
        return tagged.compactMap { tokens.numbers(Self.tokenPurpose, inAddress: $0)?.first.map { SupportCaseID($0) } }
    }

    func match(_ message: InboundMessage, _ view: some RecordView) async throws -> Match? {
        for id in signedCases(in: message) {
            guard let found = try await view.supportCase(following: id), found.status != .archived else { continue }
            if found.requester == message.sender { return Match(caseID: found.id, author: message.sender) }
            guard !message.isSuspect, let user = try await requester(of: found, at: message.sender, view) else {
                continue
            }
            return Match(caseID: found.id, author: .user(user))
        }
        for id in try await namedCases(in: message, view) {
            guard let found = try await view.supportCase(following: id), found.status != .archived else { continue }
            if found.requester == message.sender { return Match(caseID: found.id, author: message.sender) }
        }
        return nil
    }

    /// Returns the user with the sender's address, among the requesters who get the case's mail.
    private func requester(
        of found: SupportCase,
        at sender: SupportParty,
        _ view: some RecordView
    ) async throws -> UserID? {
        let thread = try await view.record(SupportThread.self, at: SupportKeys.thread(of: found.id))?.record
        for user in [found.requester.user].compactMap({ $0 }) + (thread?.followers ?? []) {
            guard let account = try await view.user(user),
                sender == .mail(account.address.text), try await !view.isErased(user)
            else { continue }
            if try await cases.isRequester(user, of: found, view) { return user }
        }
        return nil
    }

    private func namedCases(in message: InboundMessage, _ view: some RecordView) async throws -> [SupportCaseID] {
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
        if !message.isSuspect, let number = message.caseNumber, let found = try await view.supportCase(number: number) {
            ids.append(found.record.id)
        }
        return ids
    }
}
