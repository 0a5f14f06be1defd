package import DomainAccounts
package import DomainCore
package import DomainPositions
import KVStore

/// An order as one of its parties follows it, at one snapshot.
package struct OrderTracking: Sendable {
    package let view: OrderView
    let timestamp: Timestamp

    /// The other party. ``Order/sharedPosition(of:_:)`` decides whether their position is shown.
    package var counterpart: UserID { view.role == .requester ? view.order.associate : view.order.requester }

    package var isOver: Bool { view.order.endedAt != nil }

    /// Returns the states of the order after a revision, oldest first, so that a client misses no status.
    package func states(after revision: UInt64) -> [OrderView] {
        guard revision < view.order.revision else { return [] }
        let earlier = view.order.earlierStates.filter { $0.revision > revision }.map { order in
            var state = view
            state.order = order
            return state
        }
        return earlier + [view]
    }
}

/// The position of an order's party.
package struct TrackedPosition: Hashable, Sendable {
    package let position: UserPosition
    package let ageSeconds: Int
    /// The time from the position to the order's place.
    package let arrivalMinutes: Int
}

extension Orders {
    /// Begins to follow an order.
    ///
    /// - Throws: `not-found`, `forbidden` for a manager, `order-over`, or a store error.
    package func tracking(of id: OrderID, for actor: Actor) async throws -> OrderTracking {
        let tracking = try await read(id, for: actor)
        if let refusal = tracking.refusal { throw refusal }
        return tracking
    }

    /// Waits until the order changes or `wait` has passed, and returns its state then.
    package func tracking(after last: OrderTracking, for actor: Actor, wait: Duration) async throws -> OrderTracking {
        let id = last.view.order.id
        let changes = try await database.changes(in: OrderKeys.order(id).range, after: last.timestamp, wait: wait)
        if changes.entries.isEmpty { return OrderTracking(view: last.view, timestamp: changes.next) }
        return try await read(id, for: actor)
    }

    /// Returns the other party's current position. Nil if there is none, or if the reader may not see it.
    package func position(in tracking: OrderTracking) -> TrackedPosition? {
        guard let place = tracking.view.order.details.place,
            let position = tracking.view.order.sharedPosition(of: tracking.counterpart, positions)
        else { return nil }
        return TrackedPosition(
            position: position,
            ageSeconds: position.ageSeconds(at: positions.now),
            arrivalMinutes: TrackedPosition.minutes(toTravel: position.point.distanceMeters(to: place))
        )
    }

    private func read(_ id: OrderID, for actor: Actor) async throws -> OrderTracking {
        let snapshot = try await database.snapshot()
        let (found, role) = try await snapshot.order(id, for: actor, context)
        let view = try await snapshot.orderView(of: found.record, as: role)
        return OrderTracking(view: view, timestamp: snapshot.timestamp)
    }
}

extension OrderTracking {
    fileprivate var refusal: DomainError? { view.role == .manager ? .forbidden : isOver ? .orderOver : nil }
}

extension TrackedPosition {
    /// Returns the minutes that a distance takes at 20 km/h, rounded up.
    package static func minutes(toTravel meters: Double) -> Int { Int((meters * 60 / 20_000).rounded(.up)) }
}

extension Order {
    /// The states before this one in which the order had not ended. Until then, only its steps change an order, so they
    /// can be derived from its times.
    fileprivate var earlierStates: [Order] {
        var state = self
        state.billing = OrderBilling(terms.prices, minutes: details.minutes, promo: billing.promo)
        state.outcome = nil
        state.minutes = nil
        state.stoppedAt = nil
        state.isFeeDue = false
        state.arrivedAt = nil
        state.startedAt = nil
        state.endedAt = nil
        state.releasedAt = nil
        state.closedAt = nil
        state.status = .accepted
        state.revision = 1
        var states = [state]
        if let arrivedAt {
            state.status = .arrived
            state.revision = 2
            state.arrivedAt = arrivedAt
            states.append(state)
        }
        if let startedAt {
            state.status = .started
            state.revision = 3
            state.startedAt = startedAt
            states.append(state)
        }
        return states.filter { $0.revision < revision }
    }
}
