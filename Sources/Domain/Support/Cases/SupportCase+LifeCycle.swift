package import DomainCore

extension SupportCase {
    package enum Status: UInt64, Hashable, Sendable, CaseIterable {
        /// No agent has taken the case.
        case new = 1
        case open = 2
        /// The requester has to answer.
        case pending = 3
        case closed = 4
        case archived = 5

        package var name: String { "\(self)" }

        /// Whether the case is in the agents' queue.
        package var isActive: Bool { self != .closed && self != .archived }
    }

    /// What happened to a case, as its history names it.
    package enum Event: UInt64, Hashable, Sendable, CaseIterable {
        case created = 1
        case claimed = 2
        /// An agent changed the category, priority, team, assignee or requester, or a former agent was unassigned.
        case edited = 3
        /// An agent wrote a visible message.
        case answered = 4
        /// A requester or a correspondent wrote a message.
        case replied = 5
        /// An agent wrote an internal message.
        case noted = 6
        /// An agent set the case to `pending`.
        case waiting = 7
        case reopened = 8
        case closed = 9
        case merged = 10
        /// Another case was merged into this one.
        case absorbed = 11
        /// The case was pending for too long.
        case expired = 12
        case archived = 13
        /// The case missed its target for the first answer or for closing.
        case overdue = 14
        case rated = 15
        /// An agent erased the case, or the requester's account was erased.
        case erased = 16
        /// The email with an answer did not reach the requester.
        case undelivered = 17

        package var name: String { "\(self)" }
    }

    /// The events that change the status. An event without a transition leaves the status as it is. So do an edit that
    /// assigns nobody, an automatic reply, and `undelivered` if a bounce had already blocked the address of a requester
    /// who has an account.
    static let lifeCycle = LifeCycle<Status, Event>([
        .init(.new, .claimed, .open), .init(.new, .edited, .open), .init(.new, .answered, .open),
        .init(.open, .waiting, .pending),
        .init(.pending, .replied, .open), .init(.pending, .reopened, .open),
        .init(.closed, .replied, .open), .init(.closed, .reopened, .open),
        .init(.new, .closed, .closed), .init(.open, .closed, .closed), .init(.pending, .closed, .closed),
        .init(.new, .merged, .closed), .init(.open, .merged, .closed), .init(.pending, .merged, .closed),
        .init(.new, .erased, .closed), .init(.open, .erased, .closed), .init(.pending, .erased, .closed),
        .init(.pending, .undelivered, .open), .init(.closed, .undelivered, .open),
        .init(.pending, .expired, .closed), .init(.closed, .archived, .archived),
    ])

    /// Returns the status that an event leads to, or nil if it changes none.
    static func status(after event: Event, from status: Status) -> Status? {
        lifeCycle.steps.first { $0.from == status && $0.event == event }?.to
    }

    var illegalTransition: DomainError {
        let possible = Self.lifeCycle.possible(from: status).filter { mergedInto == nil || $0 != .open }
        return .illegalTransition(from: status.name, possible: possible.map(\.name))
    }
}

extension DomainError {
    /// `possible` holds the assignee's id, so that a replay of the refusal names them too.
    static func alreadyClaimed(by assignee: UserID) -> DomainError {
        DomainError(.conflict, "already-claimed", "Another agent has the case.", possible: [assignee.description])
    }

    static func notMergeable(_ detail: String) -> DomainError { DomainError(.conflict, "not-mergeable", detail) }

    static func requesterFixed(_ detail: String) -> DomainError { DomainError(.conflict, "requester-fixed", detail) }

    static let alreadyRated = DomainError(.conflict, "already-rated", "The case has been rated.")
    static let caseNotClosed = DomainError(.conflict, "not-closed", "Only a closed case can be rated.")
    static let tooManyCases = DomainError(
        .conflict,
        "too-many-cases",
        "A user can raise at most \(SupportLimits.casesPerDay) cases a day."
    )
    package static let caseFull = DomainError(
        .conflict,
        "case-full",
        "A case holds at most \(SupportLimits.messages) messages. Continue in a new case."
    )
}
