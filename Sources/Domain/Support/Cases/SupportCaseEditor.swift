import DomainAttachments
import DomainConfiguration
import DomainCore
import DomainNotifications
import KVStore

/// Changes one case in one transaction. It keeps the history, the clocks and the search texts in step with them.
///
/// Keys that a concurrent change would also choose are written without a condition. The reads already make one of the
/// two conflict and run again, whereas a failed insert would refuse it for good.
struct SupportCaseEditor {
    var current: SupportCase
    private(set) var thread: SupportThread
    let now: Instant
    /// Nil for a new case.
    private let original: SupportCase?
    /// The case as of the last history entry.
    private var recorded: SupportCase
    private let originalThread: SupportThread
    private let settings: ClusterSettings
    private let txn: Transaction
    /// Whether the assignee of a closed case is no longer an agent. Reopening the case then unassigns it.
    private var hasFormerAssignee = false

    /// - Parameter earliest: A lower bound for the time of the change, because clocks of nodes differ.
    init(
        _ found: SupportCase,
        _ settings: ClusterSettings,
        notBefore earliest: Instant? = nil,
        in txn: Transaction
    ) async throws {
        guard let thread = try await txn.record(SupportThread.self, at: SupportKeys.thread(of: found.id))?.record else {
            throw TransactionError.unreadable("support case \(found.id) has no thread")
        }
        let now = try await txn.now()
        self.init(found, original: found, thread, settings, at: max(now, earliest ?? now), txn)
        if found.status == .closed, let assignee = found.assignee {
            hasFormerAssignee = try await txn.isFormerAgent(assignee)
        }
    }

    init(new: SupportCase, _ settings: ClusterSettings, in txn: Transaction) {
        self.init(new, original: nil, .init(), settings, at: new.createdAt, txn)
    }

    private init(
        _ current: SupportCase,
        original: SupportCase?,
        _ thread: SupportThread,
        _ settings: ClusterSettings,
        at now: Instant,
        _ txn: Transaction
    ) {
        self.current = current
        self.original = original
        recorded = current
        self.thread = thread
        originalThread = thread
        self.settings = settings
        self.now = now
        self.txn = txn
    }

    // MARK: Events

    /// Applies the transition that an event causes, if any, and appends it to the history together with the changes
    /// made to ``current`` since the last entry.
    ///
    /// - Parameter keepsStatus: Whether to skip the transition.
    mutating func record(
        _ event: SupportCase.Event,
        by actor: UserID?,
        about subject: SupportHistoryEntry.Change? = nil,
        keepsStatus: Bool = false
    ) throws {
        if event == .noted { return try append(event, by: actor, [subject].compactMap { $0 }) }
        let next = keepsStatus ? nil : SupportCase.status(after: event, from: current.status)
        if hasFormerAssignee, next?.isActive == true, current.assignee == original?.assignee { current.assignee = nil }
        let changes = changesSinceLastEntry + [subject].compactMap { $0 }
        // A target that passed before this change counts as missed, even if the timer has not run yet.
        try recordMisses()
        if let next { enter(next) }
        current.updatedAt = now
        updateClocks()
        try append(event, by: actor, changes)
        recorded = current
    }

    mutating func recordMisses() throws {
        if current.answerClock.detectMiss(at: now) { try recordMiss(of: "answerDue") }
        if current.closeClock.detectMiss(at: now) { try recordMiss(of: "closeDue") }
    }

    private mutating func recordMiss(of target: String) throws {
        current.updatedAt = now
        try append(.overdue, by: nil, [.init("target", target)])
        try announce(target == "answerDue" ? .answerOverdue : .closeOverdue, by: nil, to: .agents)
    }

    /// Schedules the notifications about the last history entry.
    func announce(
        _ news: SupportFact.News,
        by actor: UserID?,
        to audience: SupportFact.Audience,
        message: SupportMessage? = nil
    ) throws {
        let fact = SupportFact(current, thread, news, actor: actor, audience, message?.locator)
        try txn.scheduleUnconditionally(fact, at: Home(of: current.id), due: now)
    }

    private mutating func append(
        _ event: SupportCase.Event,
        by actor: UserID?,
        _ changes: [SupportHistoryEntry.Change]
    ) throws {
        thread.historyCount += 1
        let sequence = thread.historyCount
        let entry = SupportHistoryEntry(
            sequence,
            event,
            status: current.status,
            actor: actor,
            at: now,
            changes: changes
        )
        txn.put(entry, at: SupportKeys.history(of: current.id).appending(sequence))
    }

    private var changesSinceLastEntry: [SupportHistoryEntry.Change] {
        zip(recorded.trackedFields, current.trackedFields).filter { $0 != $1 }.map(\.1)
    }

    private mutating func enter(_ status: SupportCase.Status) {
        current.status = status
        let days: Int? =
            switch status {
            case .pending: settings[.supportPendingDays]
            case .closed: settings[.supportArchiveDays]
            case .new, .open, .archived: nil
            }
        current.statusDue = days.map { now.advanced(by: .days($0)) }
    }

    private mutating func updateClocks() {
        let hours = settings[.supportHours]
        let target = settings[.supportTargets][current.priority]
        let awaitsAnswer = current.status.isActive && current.answeredAt == nil
        let awaitsClose = current.status.isActive && current.status != .pending
        current.answerClock.set(running: awaitsAnswer, targetMinutes: target.answerMinutes, hours, at: now)
        current.closeClock.set(running: awaitsClose, targetMinutes: target.closeMinutes, hours, at: now)
        guard current.priority != recorded.priority else { return }
        current.answerClock.retarget(minutes: target.answerMinutes, hours)
        current.closeClock.retarget(minutes: target.closeMinutes, hours)
    }

    // MARK: Messages

    /// Stores a message. The caller records the event.
    mutating func store(_ draft: SupportMessageDraft, as kind: SupportMessage.Kind) async throws -> SupportMessage {
        guard current.status != .archived else { throw current.illegalTransition }
        let count = kind == .note ? thread.internalCount : thread.visibleCount
        guard count < SupportLimits.messages else { throw DomainError.caseFull }
        // A transaction that locks may have taken its timestamp before the last message was committed.
        let position = max(try await txn.startTimestamp().rawValue, thread.visiblePosition + 1)
        if kind != .note { thread.visiblePosition = position }
        let message = SupportMessage(draft, kind, in: current.id, position: position, at: now)
        if !draft.attachments.isEmpty {
            let owner = AttachmentOwner(.supportMessage, current.id, part: draft.id.rawValue)
            try await txn.bindAttachments(draft.attachments, to: owner, by: draft.author.user)
            txn.put(message.locator, at: SupportKeys.fileOwner(owner))
        }
        if let file = draft.envelope?.original {
            let owner = AttachmentOwner.original(file, in: current.id)
            try await txn.bindAttachments([file], to: owner, by: nil)
            txn.put(message.locator, at: SupportKeys.fileOwner(owner))
        }
        if draft.author == current.requester { current.addCorrespondents(draft.envelope?.copies ?? []) }
        try txn.insert(message, at: message.locator.key)
        try await txn.index(SupportSearchText(message, in: current), isNew: true)
        if kind == .note { thread.internalCount += 1 } else { thread.visibleCount += 1 }
        if let mailID = draft.mailID, kind == .request, !draft.isAutomatic { thread.mailID = mailID }
        if original == nil, draft.language != .english { thread.language = draft.language }

        let colleague = kind == .request && draft.author != current.requester ? draft.author.user : nil
        if let colleague, current.organization != nil { follow([colleague]) }
        for user in [current.requester.user, colleague].compactMap({ $0 }) {
            let list = SupportKeys.messages(concerning: user, internal: message.isInternal)
            txn.put(message.locator, at: list.appending(message.id))
        }
        return message
    }

    /// Subscribes organizers to the case's notifications, and drops the oldest subscribers beyond the limit.
    mutating func follow(_ users: [UserID]) {
        for user in users where !thread.subscribers.contains(user) { thread.subscribers.append(user) }
        thread.subscribers = Array(thread.subscribers.suffix(SupportLimits.subscribers))
    }

    mutating func forgetMailID() { thread.mailID = nil }

    // MARK: Saving

    /// Writes what has changed.
    func save() async throws {
        if thread != originalThread { txn.put(thread, at: SupportKeys.thread(of: current.id)) }
        guard current != original else { return }
        if let original {
            try await txn.save(current, replacing: original)
        } else {
            try await txn.insert(current)
            try await txn.indexRequester(of: current, isNew: true)
        }
        let subject = SupportSearchText(subjectOf: current)
        if subject != original.map(SupportSearchText.init(subjectOf:)) {
            try await txn.index(subject, isNew: original == nil)
        }
    }
}

extension Transaction {
    /// Schedules a job whose key a concurrent change of the same case may also choose.
    func scheduleUnconditionally(_ job: some Job, at home: Home, due: Instant) throws {
        // An insert after a deletion has no condition.
        cancel(job, at: home, due: due)
        try schedule(job, at: home, due: due)
    }
}

extension SupportCase {
    fileprivate var trackedFields: [SupportHistoryEntry.Change] {
        [
            .init("category", category), .init("priority", priority.name), .init("team", team),
            .init("assigneeId", assignee?.description), .init("mergedInto", mergedInto?.description),
        ]
    }
}
