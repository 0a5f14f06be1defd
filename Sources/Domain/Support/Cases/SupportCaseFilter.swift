import DomainAccounts
package import DomainCore

/// Selects cases. A nil field selects all.
package struct SupportCaseFilter: Sendable {
    package var statuses: [SupportCase.Status]?
    package var category: String?
    package var priority: SupportCase.Priority?
    package var team: String?
    /// `.some(nil)` selects unassigned cases.
    package var assignee: UserID??
    package var isEscalated: Bool?
    package var organization: OrganizationID?
    /// A case's number, or words that must all occur in its subject, category, requester's name or address, or
    /// messages.
    package var words: String?
    /// Whether an agent gets only the cases of which they are a requester, as any other user does.
    package var isOwnOnly = false
    package var order = Order.newest

    package enum Order: Hashable, Sendable, CaseIterable {
        case newest
        /// Only active cases: the earliest deadline first, those without one last, and then by number.
        case deadline

        package var name: String { "\(self)" }

        func cursor(after found: SupportCase) -> [UInt8] {
            switch self {
            case .newest: SupportKeys.numbers.place(of: SupportKeys.numbers.appendingNewestFirst(found.number).bytes)
            case .deadline:
                SupportKeys.deadlines.place(of: SupportKeys.deadline(of: found, in: SupportKeys.deadlines).bytes)
            }
        }
    }

    package init() {}

    func coversAllRequesters(for actor: Actor) -> Bool { actor.roles.handlesCases && !isOwnOnly }

    func matchesFields(of found: SupportCase) -> Bool {
        (statuses?.contains(found.status) ?? true) && (priority ?? found.priority) == found.priority
            && (category.map { $0.searchable == found.category?.searchable } ?? true)
            && (team.map { $0.searchable == found.team.searchable } ?? true)
            && (assignee ?? found.assignee) == found.assignee && (isEscalated ?? found.isEscalated) == found.isEscalated
            && (organization == nil || organization == found.organization)
            && (order != .deadline || found.status.isActive)
    }
}
