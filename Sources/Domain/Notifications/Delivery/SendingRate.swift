import DomainCore

/// Which email goes first when the mail server cannot take all of it.
enum MailPriority: Int, Sendable {
    /// Invitations, messages to donors, and anything else that goes to many at once.
    case bulk
    /// Receipts, tickets, and other responses to something that the recipient did.
    case transactional
    /// Sign-in links and other account email.
    case account
}

/// A token bucket whose rate adapts to a mail server's throttling.
///
/// Only the operator's limit, if any, applies until the server throttles. The rate then starts at what the server took
/// in the last second, falls with each second that has a refusal, and rises ever faster without one. So nodes share a
/// server's rate without coordination, as TCP connections share a link.
///
/// A higher priority may overdraw the bucket further. Lower ones wait until that is paid back.
///
/// Each node paces its own emails, because one rate for the cluster would need a contended write for each email. Bulk
/// email has job kinds of its own, so a receipt never queues behind it.
struct SendingRate {
    /// Emails a second.
    private static let minRate = 0.1
    private static let decrease = 0.9
    /// The relative growth in the first second after a decrease. It is twice that in the next second, and so on.
    private static let growth = 0.03
    /// The bucket holds a little more than accrues between two polls of a job worker.
    private static let burstSeconds = 0.25
    /// The time without throttling after which the learned rate is forgotten.
    private static let memory = Duration.minutes(2)

    private struct Limit {
        var perSecond: Double
        let decreasedAt: Instant
        var hasAccepted = false
    }

    private var learned: Limit?
    private var tokens = 0.0
    private var filledAt = Instant(milliseconds: 0)
    private var recentlyAccepted: [Instant] = []

    /// Returns how many of the wanted emails may be sent now, and counts them.
    ///
    /// - Parameter maxPerMinute: The operator's limit for this node, or 0 for none.
    mutating func admit(_ wanted: Int, _ priority: MailPriority, maxPerMinute: Int, at now: Instant) -> Int {
        if let limit = learned, now.duration(since: limit.decreasedAt) > Self.memory { learned = nil }
        let rate = min(learned?.perSecond ?? .infinity, maxPerMinute > 0 ? Double(maxPerMinute) / 60 : .infinity)
        guard rate.isFinite else { return wanted }
        let capacity = rate * Self.burstSeconds + 1
        tokens = min(capacity, tokens + rate * Self.seconds(from: filledAt, to: now))
        filledAt = now
        let overdraft = Double(priority.rawValue) * (capacity + 1)
        let admitted = Int(max(0, min(Double(wanted), tokens + overdraft)))
        tokens -= Double(admitted)
        return admitted
    }

    mutating func recordAccepted(at now: Instant) {
        recentlyAccepted.removeAll { now.duration(since: $0) >= .seconds(1) }
        recentlyAccepted.append(now)
        guard var limit = learned else { return }
        let step = Self.growth * (1 + Self.seconds(from: limit.decreasedAt, to: now))
        limit.perSecond += min(step, limit.perSecond / 4)
        limit.hasAccepted = true
        learned = limit
    }

    mutating func recordThrottled(at now: Instant) {
        let observed = Double(recentlyAccepted.count { now.duration(since: $0) < .seconds(1) })
        guard let limit = learned else {
            learned = Limit(perSecond: max(2, observed), decreasedAt: now)
            tokens = min(tokens, 0)
            filledAt = now
            return
        }
        // Emails that were in flight together are refused together.
        guard now.duration(since: limit.decreasedAt) >= .seconds(1) else { return }
        // The rate may have grown far beyond what was actually sent.
        let lowered = min(limit.perSecond * (limit.hasAccepted ? Self.decrease : 0.5), max(2, 2 * observed))
        learned = Limit(perSecond: max(Self.minRate, lowered), decreasedAt: now)
    }

    /// Returns the token of an email whose recipient was refused, so that bad addresses do not slow down good ones.
    mutating func refund() { tokens += 1 }

    /// A node's estimate of cluster time can step back.
    private static func seconds(from start: Instant, to end: Instant) -> Double {
        max(0, end.duration(since: start) / .seconds(1))
    }
}
