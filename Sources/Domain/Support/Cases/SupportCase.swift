package import DomainCore

package struct SupportCaseID: Identifier {
    package let rawValue: UInt64
    package init(_ rawValue: UInt64) { self.rawValue = rawValue }
}

/// A request for help.
///
///     new ──▶ open ◀──▶ pending
///      │       │ ▲         │
///      │       ▼ │         │
///      └────▶ closed ◀─────┘
///               └──▶ archived
///
/// A case is `new` until an agent claims, assigns or answers it, and `pending` while the requester has to answer. A
/// requester's reply reopens a pending or closed case, unless the reply is automatic. An undelivered answer can reopen
/// it too. At ``statusDue``, a pending case is closed and a closed case is archived. An archived case takes no more
/// messages, so a requester's email opens a new case.
///
/// ``answerClock`` and ``closeClock`` measure working time against the targets of the case's priority. Missing a target
/// escalates the case, and does not change its status.
///
/// A merge closes a case and sets ``mergedInto``. Later messages go to that other case, which lists it in ``sources``.
///
/// Requesters see this record and its version. Internal messages therefore never write it: see ``SupportThread``.
package struct SupportCase: Record, Hashable {
    package let id: SupportCaseID
    /// A short, ascending number for people to quote.
    package let number: UInt64
    package internal(set) var subject: String
    package internal(set) var requester: SupportParty
    /// The name that a requester without an account gave. It is not verified.
    package internal(set) var requesterName: String?
    /// If set, the organization's current managers and owners are the requesters. The user in ``requester`` loses
    /// access when they lose that role.
    package internal(set) var organization: OrganizationID?
    package internal(set) var status = Status.new
    package internal(set) var category: String?
    package internal(set) var priority = Priority.normal
    package internal(set) var team = SupportTeam.general
    package internal(set) var assignee: UserID?
    package let createdAt: Instant
    package internal(set) var updatedAt: Instant
    /// Runs while the case is active and has no visible answer.
    package internal(set) var answerClock = SupportClock()
    /// Runs while the case is `new` or `open`, so the time spent waiting for the requester does not count.
    package internal(set) var closeClock = SupportClock()
    package internal(set) var answeredAt: Instant?
    /// When a pending case closes, or a closed one is archived.
    package internal(set) var statusDue: Instant?
    package internal(set) var mergedInto: SupportCaseID?
    /// The cases that were merged into this one, directly or through others.
    package internal(set) var sources: [SupportCaseID] = []
    package internal(set) var rating: SupportRating?
    /// Other addresses whose replies join the case: those that a requester copied, and former requesters. Gala sends
    /// them no emails.
    package internal(set) var correspondents: [String] = []
    /// How often the requester was set by an agent, a merge or an erasure. A link to a file is valid only until this
    /// number changes.
    var requesterRevision: UInt64 = 0
    package var unknownFields = UnknownFields()

    package enum Priority: UInt64, Hashable, Sendable, CaseIterable {
        case urgent = 1
        case high = 2
        case normal = 3
        case low = 4

        package var name: String { "\(self)" }
    }

    init(
        _ id: SupportCaseID,
        number: UInt64,
        subject: String,
        organization: OrganizationID?,
        from first: SupportMessageDraft,
        at now: Instant
    ) {
        self.id = id
        self.number = number
        self.subject = subject
        self.organization = organization
        requester = first.author
        requesterName = first.authorName
        createdAt = now
        updatedAt = now
    }

    /// A case that a user raised keeps that requester, so that erasing the user finds the case. An organization's case
    /// never changes its requester.
    package var canChangeRequester: Bool { organization == nil && (requester.user == nil || requesterRevision > 0) }

    mutating func addCorrespondents(_ addresses: [String]) {
        for address in addresses where correspondents.count < SupportLimits.correspondents {
            if requester != .mail(address), !correspondents.contains(address) { correspondents.append(address) }
        }
    }

    package var isEscalated: Bool { answerClock.isMissed || closeClock.isMissed }

    /// The earlier due time of the running clocks, even if it has passed.
    package var nextDeadline: Instant? { [answerClock.due, closeClock.due].compactMap { $0 }.min() }

    /// The due time of the case's one timer, or nil if it needs none.
    var timerDue: Instant? { [answerClock.alarm, closeClock.alarm, statusDue].compactMap { $0 }.min() }

    package init(from reader: inout RecordReader) throws(RecordError) {
        id = try reader.id(1)
        number = try reader.number(2)
        subject = try reader.text(3)
        requester = try reader.party(4)
        requesterName = try reader.text(ifPresent: 7)
        organization = try reader.id(ifPresent: 8)
        status = try reader.choice(9)
        category = try reader.text(ifPresent: 10)
        priority = try reader.choice(11)
        team = try reader.text(12)
        assignee = try reader.id(ifPresent: 13)
        createdAt = try reader.instant(14)
        updatedAt = try reader.instant(15)
        answerClock = try reader.record(16)
        closeClock = try reader.record(17)
        answeredAt = try reader.instant(ifPresent: 18)
        statusDue = try reader.instant(ifPresent: 19)
        mergedInto = try reader.id(ifPresent: 20)
        sources = try reader.numbers(21).map { SupportCaseID($0) }
        rating = try reader.record(ifPresent: 22)
        correspondents = try reader.texts(23)
        requesterRevision = try reader.number(ifPresent: 24) ?? 0
    }

    package func write(to writer: inout RecordWriter) {
        writer.id(1, id)
        writer.number(2, number)
        writer.text(3, subject)
        writer.party(4, requester)
        writer.text(7, requesterName)
        writer.id(8, organization)
        writer.choice(9, status)
        writer.text(10, category)
        writer.choice(11, priority)
        writer.text(12, team)
        writer.id(13, assignee)
        writer.instant(14, createdAt)
        writer.instant(15, updatedAt)
        writer.record(16, answerClock)
        writer.record(17, closeClock)
        writer.instant(18, answeredAt)
        writer.instant(19, statusDue)
        writer.id(20, mergedInto)
        writer.numbers(21, sources.map(\.rawValue))
        writer.record(22, rating)
        writer.texts(23, correspondents)
        if requesterRevision > 0 { writer.number(24, requesterRevision) }
    }
}

/// A requester's verdict on a closed case.
package struct SupportRating: Record, Hashable {
    package let score: Int
    package internal(set) var comment: String?
    package var unknownFields = UnknownFields()

    package static let scores = 1...5

    package init(score: Int, comment: String?) {
        self.score = score
        self.comment = comment
    }

    package init(from reader: inout RecordReader) throws(RecordError) {
        score = Int(clamping: try reader.number(1))
        comment = try reader.text(ifPresent: 2)
    }

    package func write(to writer: inout RecordWriter) {
        writer.number(1, UInt64(clamping: score))
        writer.text(2, comment)
    }
}

package enum SupportLimits {
    package static let subjectCharacters = 200
    package static let textCharacters = 20_000
    package static let nameCharacters = 200
    package static let categoryCharacters = 100
    package static let commentCharacters = 2_000
    /// The most visible messages of one case. Internal ones are counted separately, against the same limit.
    package static let messages: UInt64 = 1_000
    /// The most cases that can be merged into one. This also bounds the length of a chain of merges.
    package static let mergedCases = 50
    /// Cases that one user may raise in a day. Each notifies a whole team.
    package static let casesPerDay = 100
    /// Organizers, other than the one who raised a case, who are notified because they wrote in it.
    static let subscribers = 20
    static let correspondents = 20
    static let requesterChanges: UInt64 = 20
    /// Cases that visitors may open in one address's name in a day.
    package static let visitorCasesPerAddress = 5
}
