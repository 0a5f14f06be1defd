import DomainAccounts
import DomainCore
import DomainNotifications
import KVStore

/// Turns a ``SupportFact`` into notifications: for the requesters, and for the assignee or else the team. If the team
/// has no member who may handle the case, all agents are notified. Of an organization's requesters, only the one who
/// raised the case and its subscribers are notified.
///
/// Roles are checked when the job runs, so a former agent or organizer gets nothing.
struct SupportNotifier: Sendable {
    let cases: SupportCases
    let notifier: Notifier

    /// The agents that one commit notifies.
    private static let batchSize = 20

    var handler: JobHandler { JobHandler.commit(SupportFact.self) { fact, run in try await plan(fact, run) } }

    private func plan(_ fact: SupportFact, _ run: JobRun) async throws -> JobChanges {
        guard let found = try await run.snapshot.supportCase(fact.caseID)?.record else {
            throw RecordError("support case \(fact.caseID) is missing")
        }
        var changes: [JobChanges] = []
        var users: [UserID] = []
        // What is left for another job.
        var rest: SupportFact?
        if fact.audience != .requesters {
            let batch = try await agents(for: fact, found, run.snapshot)
            users = batch.agents
            rest = batch.next.map(fact.continued)
        }
        let notice = SupportNotices.notice(for: fact.news)
        let about = NoticeSubject(SupportNotices.subjectType, found.id.rawValue)
        let mailNumber = try await run.mint(1)[0]
        let takesReplies = notifier.settings.receivesMail
        let facts = {
            SupportNotices.facts(
                fact.message,
                news: $0,
                number: found.number,
                mailNumber: mailNumber,
                takesReplies: takesReplies
            )
        }
        if fact.audience != .agents {
            users += try await requesters(for: fact, found, run.snapshot)
            if let address = try await address(for: fact, found, run.snapshot) {
                let thread = try await run.snapshot.record(SupportThread.self, at: SupportKeys.thread(of: found.id))
                let mail = AddressMail(
                    to: address,
                    notice: notice,
                    subject: about,
                    facts: facts(fact.news == .created ? SupportNotices.received : "\(fact.news)"),
                    language: thread?.record.language ?? .english,
                    // Only an agent's own words are exempt from the limit, because anybody can forge a sender.
                    isLimited: fact.news != .message,
                    cause: fact.news == .message ? .staff : .visitor,
                    tracking: fact.message?.tracking
                )
                changes.append(try await notifier.notify([mail], run.group))
            }
        }
        users.removeAll { $0 == fact.actor }
        let messages = users.map { user in
            let tracking = found.requester == .user(user) && fact.audience != .agents ? fact.message?.tracking : nil
            return Notifier.Message(
                user: user,
                notice: notice,
                subject: about,
                facts: facts("\(fact.news)"),
                cause: .recipient,
                tracking: tracking
            )
        }
        changes.append(try await notify(messages, run))
        let writes = changes
        let next = rest
        return { txn in
            for write in writes { try await write(txn) }
            if let next { try txn.schedule(next, at: run.home, due: run.now) }
        }
    }

    private func notify(_ messages: [Notifier.Message], _ run: JobRun) async throws -> JobChanges {
        let users = messages.map(\.user)
        let keys = Notifier.keys(of: users)
        let found = try await run.snapshot.entries(at: keys)
        let recipients = try await notifier.recipients(users, keys[...], found[...], of: .cases, run.snapshot)
        return try await notifier.notify(messages, recipients, run.group)
    }

    // MARK: Recipients

    private func address(for fact: SupportFact, _ found: SupportCase, _ snapshot: Snapshot) async throws -> String? {
        // Until an agent has answered, the sender may be forged: closing spam must not email its subject to them.
        guard let address = found.requester.mailAddress, fact.news == .created || found.answeredAt != nil else {
            return nil
        }
        if let actor = fact.actor, try await snapshot.isRequester(actor, of: found) { return nil }
        return address
    }

    private func requesters(for fact: SupportFact, _ found: SupportCase, _ snapshot: Snapshot) async throws -> [UserID]
    {
        var users: [UserID] = []
        for user in [found.requester.user].compactMap(\.self) + fact.subscribers
        where try await snapshot.isRequester(user, of: found) {
            users.append(user)
        }
        return users
    }

    /// Returns some agents, and the cursor after them if there are more.
    private func agents(
        for fact: SupportFact,
        _ found: SupportCase,
        _ snapshot: Snapshot
    ) async throws -> (agents: [UserID], next: [UInt8]?) {
        if let assignee = fact.assignee {
            if assignee == fact.actor { return ([], next: nil) }
            if try await cases.mayHandle(assignee, found, snapshot) { return ([assignee], next: nil) }
        }
        // Teams and the index are both read in the order of ids, so one cursor serves either.
        let place = AgentIndex.cursor(after:)
        let team = try await snapshot.record(SupportTeam.self, at: SupportKeys.team(fact.team))?.record
        let members = try await eligible(team?.members.sorted() ?? [], found, snapshot)
        if !members.isEmpty {
            let left = members.filter { user in fact.after?.lexicographicallyPrecedes(place(user)) ?? true }
            let batch = Array(left.prefix(Self.batchSize))
            return (batch, next: left.count > batch.count ? batch.last.map(place) : nil)
        }
        let page = try await snapshot.agents(PageRequest(limit: Self.batchSize, after: fact.after))
        return (try await eligible(page.items, found, snapshot), next: page.next)
    }

    private func eligible(_ ids: [UserID], _ found: SupportCase, _ snapshot: Snapshot) async throws -> [UserID] {
        var agents: [UserID] = []
        // The two batched reads fill the cache for the checks of single users.
        let snapshot = snapshot.remembering()
        for user in try await snapshot.existingUsers(snapshot.unblocked(ids)) {
            if try await cases.mayHandle(user.id, found, snapshot) { agents.append(user.id) }
        }
        return agents
    }
}

extension SupportFact {
    /// The job for the agents who remain. The first job has notified the requesters.
    fileprivate func continued(after cursor: [UInt8]) -> SupportFact {
        var next = self
        next.audience = .agents
        next.round = round + 1
        next.after = cursor
        return next
    }
}
