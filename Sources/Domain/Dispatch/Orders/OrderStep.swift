package import DomainCore

/// A step that a party or a manager takes in an order's life cycle. Payments are not steps: see ``OrderPayments``.
package enum OrderStep: Hashable, Sendable {
    /// Without a code, the associate needs a current position at the place.
    case arrive(code: String?)
    case start(code: String)
    case stop
    case cancel
    case noShow
    case waive(reason: String)
    /// Takes the order from its associate. The given one gets the first offer of the new search.
    case reassign(to: UserID?)
    case correct(BillCorrection)

    /// The raw values are the names used in the API.
    package enum Kind: String, Hashable, Sendable, CaseIterable {
        case arrive, start, stop, cancel, waive
        case noShow = "no-show"
        case reassign, correct

        var event: Order.Event {
            switch self {
            case .arrive: .arrived
            case .start: .started
            case .stop: .stopped
            case .cancel: .cancelled
            case .noShow: .noShow
            case .waive: .waived
            case .reassign: .reassigned
            case .correct: .corrected
            }
        }

        func isAllowed(on order: Order, for role: Order.Role, isManager: Bool) -> Bool {
            switch self {
            case .arrive, .start: role == .associate || isManager && order.details.isForCaller
            case .cancel, .noShow: role == .associate
            case .stop: true
            case .waive, .reassign, .correct: isManager
            }
        }
    }

    package var kind: Kind {
        switch self {
        case .arrive: .arrive
        case .start: .start
        case .stop: .stop
        case .cancel: .cancel
        case .noShow: .noShow
        case .waive: .waive
        case .reassign: .reassign
        case .correct: .correct
        }
    }

    /// The entered code, without the spaces that people type between its digits.
    var code: String? {
        switch self {
        case .arrive(let code?), .start(let code): code.filter { !$0.isWhitespace }
        case .arrive: nil
        case .stop, .cancel, .noShow, .waive, .reassign, .correct: nil
        }
    }

    var reason: String? {
        switch self {
        case .waive(let reason): reason
        case .correct(let correction): correction.reason
        case .arrive, .start, .stop, .cancel, .noShow, .reassign: nil
        }
    }
}

extension Order {
    /// Returns whether the status allows a step's event. The correction of an ongoing order finishes it.
    func allows(_ event: Event) -> Bool {
        Self.status(after: event == .corrected && endedAt == nil ? .finished : event, from: status) != nil
    }

    /// Returns the steps that the status allows a user in this role to take.
    func possibleSteps(for role: Role, isManager: Bool) -> [OrderStep.Kind] {
        OrderStep.Kind.allCases.filter { allows($0.event) && $0.isAllowed(on: self, for: role, isManager: isManager) }
    }

    func illegalTransition(for role: Role?, isManager: Bool = false) -> DomainError {
        let possible = role.map { possibleSteps(for: $0, isManager: isManager) } ?? []
        return .illegalTransition(from: status.name, possible: possible.map(\.rawValue))
    }
}

/// The associate has entered too many wrong codes, and must wait.
package struct TooManyOrderCodes: Error {
    package let retryAfterSeconds: Int
}

extension DomainError {
    static let wrongOrderCode = DomainError(
        .invalid,
        "wrong-code",
        "The code is wrong. Ask the requester for the four digits of this order.",
        faults: [Fault("/code", "wrong-code", "must be the four digits that the requester sees")]
    )

    static let tooFar = DomainError(
        .conflict,
        "too-far",
        "No current position is within \(OrderLimits.arrivalMeters) m of the place, and that accurate. "
            + "Send one, or the requester's code."
    )

    static func tooEarlyForNoShow(until time: Instant) -> DomainError {
        DomainError(.conflict, "too-early", "A no-show can be reported from \(time).")
    }

    package static let orderOver = DomainError(.gone, "order-over", "The order has ended, and so has its tracking.")

    static let openOrders = DomainError(
        .conflict,
        "open-orders",
        "The account has orders that are neither closed nor cancelled. Finish, pay or cancel them first."
    )
}
