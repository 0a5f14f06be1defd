import APIPageFramework
import APIRequestHandling
import APISiteServices

/// A capability that repeats donations. Without one, the donation form offers single gifts only.
protocol GiftRepetitionProvider: Capability {
    /// The choices that the donation form offers besides a single gift.
    static var repetitions: [GiftRepetition] { get }

    /// How `donation` relates to the series that it is part of, or nil if it is not part of one.
    ///
    /// - Parameter pass: Set if the caller acts as a guest user.
    static func series(
        of donation: Donation,
        for pass: GuestPass?,
        _ platform: Platform
    ) async throws -> DonationSeries?
}

/// One choice of how often to give.
struct GiftRepetition: Sendable {
    static let provider = Assembly.parts(as: (any GiftRepetitionProvider.Type).self).first
    static let all = provider?.repetitions ?? []

    /// The value of the form field: `monthly`.
    let name: String
    /// The catalogue key of ``words``.
    let wordsKey: String
    /// An upper bound on the time between two gifts.
    let maxLength: Duration
    /// Starts the series. The location of the recorded response must be that of the first donation.
    let start: @Sendable (Gift, CardSource?, RequestKey, Platform) async throws -> IdempotentResult

    /// The text that donors read: `every month`.
    var words: String { tr(key: wordsKey) }

    /// Returns the choices for an event. A series stops when its event is over, so each choice must repeat before then.
    /// An event that has yet to begin, such as a concert, offers none.
    static func offered(for event: EventDetails, at now: Instant) -> [GiftRepetition] {
        if let starts = event.starts, now < starts { return [] }
        return all.filter { !event.isOver(at: now.advanced(by: $0.maxLength)) }
    }
}

/// The part of a donation's page that describes its series.
struct DonationSeries: Sendable {
    /// What the donor can do after the donation was declined.
    enum Retry: Sendable {
        /// Give again, as after a single gift.
        case once
        /// Start the series again, with the repetition of this name.
        case restart(String)
        /// Nothing on this page: the series is either active and retries by itself, or paused.
        case automatic
    }

    /// The view for the provider's template `series`, or nil to show nothing.
    let view: (any Sendable)?
    let retry: Retry
}
