package import DomainCore

/// Where a user's device was at some time.
package struct UserPosition: Hashable, Sendable {
    package let user: UserID
    package let point: GeoPoint
    package let accuracyMeters: Int
    /// The time of the measurement on the device's clock. It orders a user's positions.
    package let at: Instant
    /// The same time in cluster time, and no later than the report. It determines the position's age.
    let measuredAt: Instant

    /// Returns the whole seconds from the measurement to a cluster time.
    package func ageSeconds(at now: Instant) -> Int { max(0, Int(now.duration(since: measuredAt).components.seconds)) }
}

/// A user's position, and its distance from the center of a search.
package struct NearbyUser: Hashable, Sendable {
    package let position: UserPosition
    package let distanceMeters: Double

    package var user: UserID { position.user }
}

package enum PositionLimits {
    /// How long a position counts after its measurement.
    package static let lifetimeSeconds = 120
    /// How far a device's clock may be ahead.
    package static let maxLeadSeconds = 60
    /// The number of users whose positions a node holds.
    package static let maxUsers = 200_000
    package static let maxAccuracyMeters = 10_000_000

    /// Returns whether a measurement at `time` is still valid. A time far ahead is not: a node's estimate of cluster
    /// time steps back after an outage, which must not extend a position's life by the length of that outage.
    static func isCurrent(_ time: Instant, at now: Instant) -> Bool {
        let age = Int64(now.milliseconds) - Int64(time.milliseconds)
        return age <= Int64(lifetimeSeconds) * 1_000 && age >= Int64(maxLeadSeconds) * -1_000
    }
}

extension DomainError {
    package static let stalePosition = DomainError(
        .invalid,
        "stale-position",
        "The position is more than 120 seconds old. Check the device's clock against the Date header.",
        faults: [Fault("/at", "stale-position", "must be at most 120 seconds in the past")]
    )

    package static let futurePosition = DomainError(
        .invalid,
        "future-position",
        "The position is more than 60 seconds ahead. Check the device's clock against the Date header.",
        faults: [Fault("/at", "future-position", "must be at most 60 seconds in the future")]
    )
}
