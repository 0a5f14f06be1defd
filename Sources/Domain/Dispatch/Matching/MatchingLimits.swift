import DomainCore

package enum MatchingLimits {
    package static let nameCharacters = 1...200
    package static let zones = 1...50
    package static let skills = 0...20
    package static let skillCharacters = 1...50
    package static let addressCharacters = 1...500
    package static let noteCharacters = 1...2_000
    /// The upper bound is more than half of the earth's circumference.
    package static let meters = 1...20_100_000
    package static let searchSeconds = 1...Int.secondsPerDay
    package static let offerSeconds = 5...60
    /// For `freeCancelSeconds`, `noShowSeconds` and `paymentSeconds`.
    package static let graceSeconds = 0...Int.secondsPerDay
    package static let daysAhead = 366
    /// The most scheduled and searching requests of one user, including those that a manager has entered for callers.
    /// Concurrent requests may exceed it slightly.
    package static let openRequests = 200

    /// A scheduled request begins its search this long before the work should start.
    package static let searchLead = Duration.minutes(30)
    /// An associate must answer an assignment by the time the search would begin, but gets at least and at most this
    /// long.
    static let answerTime = Duration.minutes(10)...Duration.days(1)
    /// How long after the start an accepted assignment waits for an associate who is on another order.
    static let busyTimeout = Duration.minutes(30)
    /// A request whose start and timer were missed by this much, in an outage or before a restore, ends as unserved.
    static let maxTimerDelay = Duration.hours(1)
    /// How long after its search an unserved request can be assigned.
    static let reopeningTime = Duration.days(1)
    /// The most assignments of one associate. Removing the associate ends them in one commit.
    static let assignments = 50
    /// Distances within the same multiple of this count as equal.
    static let bandMeters = 250.0
    /// The rating of an associate who has none.
    static let defaultRating = 4.0
    /// This many expired offers in a row take an associate offline.
    static let expiries = 3
    /// Bounds the list of asked associates in a request's record.
    static let offersPerSearch = 1_000
    /// The most free associates that are counted for a service.
    static let countedAssociates = 10
}
