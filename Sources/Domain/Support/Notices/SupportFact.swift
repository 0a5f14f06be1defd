import DomainCore

/// Notifies each recipient once of a change of a case. It is committed with the change. See ``SupportNotifier``.
struct SupportFact: Job {
    static let kind = JobKind(151, "support-news")

    /// The names are stored in notifications.
    enum News: UInt64, Hashable {
        case created = 1
        case message = 2
        case note = 3
        case assigned = 4
        case edited = 5
        case waiting = 6
        case closed = 7
        case reopened = 8
        case merged = 9
        case answerOverdue = 10
        case closeOverdue = 11
        case undelivered = 12
        /// The case was unassigned because its assignee is no longer an agent.
        case handedOver = 13
    }

    enum Audience: UInt64, Hashable {
        case agents = 1
        case requesters = 2
        case everybody = 3
    }

    let caseID: SupportCaseID
    /// The history entry of the change.
    let sequence: UInt64
    let news: News
    /// The user who made the change, and is not notified.
    let actor: UserID?
    var audience: Audience
    let message: SupportMessageLocator?
    /// The assignee, the team and the subscribers when the change was made.
    let assignee: UserID?
    let team: String
    let subscribers: [UserID]
    /// Counts the jobs of a fact that needs several.
    var round: UInt64 = 0
    /// The cursor in the list of all agents, once some of them have been notified.
    var after: [UInt8]?
    var unknownFields = UnknownFields()

    var subject: UInt64 { caseID.rawValue }
    var revision: UInt64 { sequence << 32 | round }

    init(
        _ changed: SupportCase,
        _ thread: SupportThread,
        _ news: News,
        actor: UserID?,
        _ audience: Audience,
        _ message: SupportMessageLocator?
    ) {
        precondition(message?.isInternal != true || audience == .agents, "an internal message is for agents only")
        caseID = changed.id
        sequence = thread.historyCount
        self.news = news
        self.actor = actor
        self.audience = audience
        self.message = message
        assignee = changed.assignee
        team = changed.team
        subscribers = thread.subscribers
    }

    init(from reader: inout RecordReader) throws(RecordError) {
        caseID = try reader.id(1)
        sequence = try reader.number(2)
        news = try reader.choice(3)
        actor = try reader.id(ifPresent: 4)
        audience = try reader.choice(5)
        message = try reader.record(ifPresent: 6)
        assignee = try reader.id(ifPresent: 7)
        team = try reader.text(8)
        round = try reader.number(9)
        after = try reader.bytes(ifPresent: 10)
        subscribers = try reader.numbers(11).map { UserID($0) }
    }

    func write(to writer: inout RecordWriter) {
        writer.id(1, caseID)
        writer.number(2, sequence)
        writer.choice(3, news)
        writer.id(4, actor)
        writer.choice(5, audience)
        writer.record(6, message)
        writer.id(7, assignee)
        writer.text(8, team)
        writer.number(9, round)
        writer.bytes(10, after)
        writer.numbers(11, subscribers.map(\.rawValue))
    }
}
