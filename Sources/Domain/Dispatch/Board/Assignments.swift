import DomainAccounts
import DomainConfiguration
package import DomainCore
import KVStore

/// Managers' offers to chosen associates, and the answers. Repeating an operation changes nothing.
package struct Assignments: Sendable {
    private let context: DispatchContext
    private var services: Services { context.services }

    init(_ context: DispatchContext) { self.context = context }

    // MARK: Managers

    /// Offers a request to an associate, in place of any open offer or other assignment. The request must be scheduled
    /// or searching, or its search must have ended unserved within the last day.
    ///
    /// - Throws: ``DomainError`` (`not-found`, `illegal-transition`, `associate-unavailable`, `unknown-promo-code`,
    ///   `promo-exhausted`), or a store error.
    @discardableResult
    package func assign(
        _ id: DispatchRequestID,
        to user: UserID,
        by manager: UserID
    ) async throws -> DispatchRequestView {
        try await services.database.transact { txn in
            var editor = try await DispatchRequestEditor(id, in: txn)
            let request = editor.request
            try await services.requireManager(manager, of: request.terms.organization, txn)
            if try await Self.associate(of: request, txn) != user {
                guard request.isAssignable(at: editor.now) else { throw request.illegalTransition }
                if let obstacle = try await txn.obstacle(toAssigning: request, to: user, context) {
                    throw DomainError(.conflict, "associate-unavailable", "The associate \(obstacle.phrase).")
                }
                try await editor.assign(to: user, by: manager)
                try await editor.save()
            }
            return DispatchRequestView(editor.request, for: manager)
        }.value
    }

    /// Takes an assignment back, which leaves the request to the automatic search.
    ///
    /// - Throws: ``DomainError`` (`not-found`; `illegal-transition` once there is an order), or a store error.
    package func unassign(_ id: DispatchRequestID, by manager: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            var editor = try await DispatchRequestEditor(id, in: txn)
            try await services.requireManager(manager, of: editor.request.terms.organization, txn)
            if editor.request.status == .matched { throw editor.request.illegalTransition }
            try await editor.endAssignment(as: .assignmentRevoked, by: manager)
            try await editor.save()
        }
    }

    // MARK: Associates

    /// Accepts an assignment. If the work is due and the associate is free, the same commit creates the order.
    ///
    /// - Throws: `not-found` unless the request is assigned to the user now, or a store error.
    @discardableResult
    package func accept(_ id: DispatchRequestID, by user: UserID) async throws -> AssignmentView {
        try await services.database.transact { txn in
            var editor = try await DispatchRequestEditor(id, in: txn)
            guard try await Self.associate(of: editor.request, txn) == user else { throw DomainError.notFound }
            if let assignment = editor.request.assignment, !assignment.isAccepted {
                guard editor.now < assignment.answerBy, try await txn.mayServe(editor.request, user) else {
                    throw DomainError.notFound
                }
                try await editor.acceptAssignment(by: user, context)
            }
            return AssignmentView(editor.request)
        }.value
    }

    /// Declines an assignment, or withdraws from an accepted one, which leaves the request to the automatic search.
    /// Does nothing if the user has no such assignment.
    ///
    /// - Throws: `illegal-transition` once it has become an order, or a store error.
    package func decline(_ id: DispatchRequestID, by user: UserID) async throws {
        _ = try await services.database.transact { txn in
            txn.allowDiskReserve()
            guard let request = try await txn.dispatchRequest(id)?.record,
                try await Self.associate(of: request, txn) == user
            else { return }
            if request.status == .matched { throw request.illegalTransition }
            var editor = try await DispatchRequestEditor(id, in: txn)
            try await editor.dropAssignment(by: user)
            try await editor.save()
        }
    }

    /// Returns the associate who has the request's assignment, or its order.
    private static func associate(of request: DispatchRequest, _ txn: Transaction) async throws -> UserID? {
        guard request.status == .matched, let order = request.order else { return request.assignment?.associate }
        return try await txn.order(order)?.record.associate
    }
}

extension DispatchRequest {
    var illegalTransition: DomainError { .illegalTransition(from: status.name, possible: []) }
}

/// Why a request cannot be assigned to an associate.
package enum AssignmentObstacle: Hashable, Sendable {
    case notEngaged
    case isRequester
    case unqualified
    /// The associate owes this amount, which exceeds the limit. Only the charity that owns the site is told.
    case inDebt(Money)
    /// A block, a debt or too many assignments. The cause is hidden, because it may concern another organization.
    case unavailable

    /// Continues a sentence about the associate.
    package var phrase: String {
        switch self {
        case .notEngaged: "has not accepted an engagement with this organization"
        case .isRequester: "made this request"
        case .unqualified: "lacks a required skill, or does not work in this zone"
        case .inDebt: "owes more than the site allows"
        case .unavailable: "cannot take this work at present"
        }
    }
}

extension RecordView {
    func obstacle(
        toAssigning request: DispatchRequest,
        to user: UserID,
        _ context: DispatchContext
    ) async throws -> AssignmentObstacle? {
        guard let engagement = try await engagement(of: user, in: request.terms.organization), engagement.isAccepted,
            let associate = try await associate(user)?.record
        else { return .notEngaged }
        if user == request.requester { return .isRequester }
        guard Qualification(engagement).covers(request) else { return .unqualified }
        let debtLimit = Int64(context.settings[.dispatchDebtLimit])
        if let balance = try await associateBalances(of: user).first(where: { $0.amount < -debtLimit }) {
            let ownsSite = try await siteCharity() == request.terms.organization
            return ownsSite ? .inDebt(Money(-balance.amount, balance.currency)) : .unavailable
        }
        guard associate.assignments.count < MatchingLimits.assignments, try await mayServe(request, user)
        else { return .unavailable }
        return nil
    }
}
