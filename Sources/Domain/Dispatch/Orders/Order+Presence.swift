import DomainAccounts
package import DomainCore
package import DomainPositions

/// What a position proves about a party's presence at an order's place. Steps, fees and pages all use this one rule.
package enum Presence: Hashable, Sendable {
    /// Both the distance and the accuracy are within ``OrderLimits/arrivalMeters``.
    case atPlace
    case away
    /// The position may be at the place, but it was typed or is too inaccurate.
    case unconfirmed

    package init(_ position: UserPosition, at place: GeoPoint) {
        let meters = position.point.distanceMeters(to: place)
        let isNear = meters <= Double(OrderLimits.arrivalMeters)
        if position.isAccurate {
            self = isNear ? .atPlace : .away
        } else {
            let coversPlace = !position.isTyped && meters <= Double(position.accuracyMeters)
            self = isNear || coversPlace ? .unconfirmed : .away
        }
    }
}

extension UserPosition {
    /// A typed position was not measured, so it is reported with the worst accuracy.
    package static let typedAccuracyMeters = PositionLimits.maxAccuracyMeters

    package var isTyped: Bool { accuracyMeters == Self.typedAccuracyMeters }
    package var isAccurate: Bool { accuracyMeters <= OrderLimits.arrivalMeters }
}

extension Order {
    /// Whether the associate arrived by ``arriveBy``. Otherwise no fee is due for a cancellation or a no-show.
    package var arrivedInTime: Bool { arrivedAt.map { $0 <= arriveBy } ?? false }

    /// Returns a party's position if the other party may see it. A requester may have ordered for somebody else, so
    /// theirs is shared only at the place. The caller must check that the reader is a party.
    package func sharedPosition(of user: UserID, _ positions: Positions) -> UserPosition? {
        guard endedAt == nil, let place = details.place,
            let position = NamedUser.acting(user).disclose(positions.position(of:))
        else { return nil }
        return user == associate || Presence(position, at: place) == .atPlace ? position : nil
    }

    func isAssociatePresent(_ positions: Positions) -> Bool {
        guard let place = details.place, let position = sharedPosition(of: associate, positions) else { return false }
        return Presence(position, at: place) == .atPlace
    }
}
